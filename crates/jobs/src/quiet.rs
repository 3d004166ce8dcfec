//! Decides whether a user wants no notification now. `crates/web/app/store/quiet.js` does the same for an open page.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use lockstep_chat::{AccountAttributes, Label, QuietDays, QuietHours};
use lockstep_protocol::ids::Timestamp;

pub(super) fn is_quiet(attributes: &AccountAttributes, now: Timestamp) -> bool {
    let is_paused = attributes.paused_until.is_some_and(|until| now < until);
    let of_day = attributes.quiet_days.as_ref().and_then(|QuietDays { days, zone }| {
        let local = local_time(zone, now)?;
        is_within(days[usize::try_from(local.weekday().to_monday_zero_offset()).ok()?]?, local)
    });
    let of_all_days = || {
        let QuietHours { from, to, zone } = attributes.quiet_hours.as_ref()?;
        is_within((*from, *to), local_time(zone, now)?)
    };
    is_paused || of_day.or_else(of_all_days) == Some(true)
}

fn local_time(zone: &Label, now: Timestamp) -> Option<DateTime> {
    let now = jiff::Timestamp::from_microsecond(now.0.try_into().ok()?).ok()?;
    Some(TimeZone::get(zone.as_str()).ok()?.to_datetime(now))
}

fn is_within((from, to): (u16, u16), local: DateTime) -> Option<bool> {
    let minute = u16::try_from(i16::from(local.hour()) * 60 + i16::from(local.minute())).ok()?;
    Some(if from <= to { (from..to).contains(&minute) } else { !(to..from).contains(&minute) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_parse::instants::rfc_3339;

    #[test]
    fn quiet_hours_span_midnight_and_follow_summer_time() {
        let hours = QuietHours { from: 22 * 60, to: 7 * 60, zone: Label::new("Europe/Berlin").expect("a name") };
        let paused_until = rfc_3339("2026-01-01T13:00:00Z");
        let attributes = AccountAttributes { quiet_hours: Some(hours), paused_until, ..Default::default() };
        let quiet = |time: &str| is_quiet(&attributes, rfc_3339(&format!("2026-{time}:00Z")).expect("a time"));
        assert_eq!(["01-01T12:59", "01-01T21:00", "01-02T05:59", "07-01T20:00"].map(quiet), [true; 4]);
        assert_eq!(["01-01T13:00", "01-01T20:59", "01-02T06:00", "07-02T05:00"].map(quiet), [false; 4]);
    }

    #[test]
    fn a_listed_day_replaces_the_usual_hours() {
        let zone = Label::new("Asia/Tokyo").expect("a name");
        let days = [Some((0, 0)), None, None, None, None, Some((0, 1_440)), None];
        let quiet_hours = Some(QuietHours { from: 22 * 60, to: 7 * 60, zone: zone.clone() });
        let attributes =
            AccountAttributes { quiet_hours, quiet_days: Some(QuietDays { days, zone }), ..Default::default() };
        let quiet = |time: &str| is_quiet(&attributes, rfc_3339(&format!("2026-01-{time}:00+09:00")).expect("a time"));
        // The third is a Saturday.
        assert_eq!(["03T12:00", "04T12:00", "04T23:00", "05T06:00"].map(quiet), [true, false, true, false]);
    }
}
