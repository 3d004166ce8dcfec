//! Decides whether a user wants no notification now. `crates/web/app/store/quiet.js` does the same for an open page.

use jiff::tz::TimeZone;
use lockstep_chat::{AccountAttributes, QuietHours};
use lockstep_protocol::ids::Timestamp;

pub(super) fn is_quiet(attributes: &AccountAttributes, now: Timestamp) -> bool {
    let is_paused = attributes.paused_until.is_some_and(|until| now < until);
    is_paused || attributes.quiet_hours.as_ref().and_then(|hours| is_within(hours, now)) == Some(true)
}

fn is_within(QuietHours { from, to, zone }: &QuietHours, now: Timestamp) -> Option<bool> {
    let now = jiff::Timestamp::from_microsecond(now.0.try_into().ok()?).ok()?;
    let local = TimeZone::get(zone.as_str()).ok()?.to_datetime(now);
    let minute = u16::try_from(i16::from(local.hour()) * 60 + i16::from(local.minute())).ok()?;
    Some(if from <= to { (*from..*to).contains(&minute) } else { !(*to..*from).contains(&minute) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::instants::rfc_3339;
    use lockstep_chat::Label;

    #[test]
    fn quiet_hours_span_midnight_and_follow_summer_time() {
        let hours = QuietHours { from: 22 * 60, to: 7 * 60, zone: Label::new("Europe/Berlin").expect("a name") };
        let paused_until = rfc_3339("2026-01-01T13:00:00Z");
        let attributes = AccountAttributes { quiet_hours: Some(hours), paused_until, ..Default::default() };
        let quiet = |time: &str| is_quiet(&attributes, rfc_3339(&format!("2026-{time}:00Z")).expect("a time"));
        assert_eq!(["01-01T12:59", "01-01T21:00", "01-02T05:59", "07-01T20:00"].map(quiet), [true; 4]);
        assert_eq!(["01-01T13:00", "01-01T20:59", "01-02T06:00", "07-02T05:00"].map(quiet), [false; 4]);
    }
}
