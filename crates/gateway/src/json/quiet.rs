//! The JSON of the hours in which a user gets no notification.

use lockstep_chat::{Invalid, QuietDays, QuietHours};
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
pub const DAY_MINUTES: u16 = 24 * 60;

/// The minutes after midnight, up to `24:00`.
pub fn minutes(text: &str) -> Option<u16> {
    let (hour, minute) = text.trim().split_once(':')?;
    let (hour, minute): (u8, u8) = (hour.parse().ok()?, minute.parse().ok()?);
    Some(u16::from(hour) * 60 + u16::from(minute)).filter(|all| minute < 60 && *all <= DAY_MINUTES)
}

pub fn clock(minutes: u16) -> String {
    format!("{:02}:{:02}", minutes / 60, minutes % 60)
}

/// The hours of each day without notifications. They may span midnight.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = QuietHours)]
pub struct QuietHoursJson {
    /// Such as `22:00`.
    from: String,
    to: String,
    /// Such as `Europe/Berlin`.
    time_zone: String,
}

impl From<&QuietHours> for QuietHoursJson {
    fn from(QuietHours { from, to, zone }: &QuietHours) -> Self {
        Self { from: clock(*from), to: clock(*to), time_zone: zone.to_string() }
    }
}

impl TryFrom<QuietHoursJson> for QuietHours {
    type Error = Invalid;

    fn try_from(QuietHoursJson { from, to, time_zone }: QuietHoursJson) -> Result<Self, Invalid> {
        let [from, to] = [from, to].map(|text| Some(minutes(&text)? % DAY_MINUTES));
        let times = from.zip(to).filter(|(from, to)| from != to);
        let (from, to) =
            times.ok_or_else(|| Invalid::new("quiet_hours", "needs two different times, such as 22:00 and 07:00"))?;
        Ok(Self { from, to, zone: names::time_zone(&time_zone)? })
    }
}

/// `00:00` to `24:00` is the whole day, and equal times mean never. `22:00` to `07:00` is the day's morning and evening.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct QuietDay {
    from: String,
    to: String,
}

/// Quiet hours for single days of the week. A listed day ignores `quiet_hours`.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = QuietDays)]
pub struct QuietDaysJson {
    /// Under `mon`, `tue`, `wed`, `thu`, `fri`, `sat` and `sun`.
    days: BTreeMap<String, QuietDay>,
    /// Such as `Europe/Berlin`.
    time_zone: String,
}

impl From<&QuietDays> for QuietDaysJson {
    fn from(QuietDays { days, zone }: &QuietDays) -> Self {
        let day = |(name, times): (&str, &Option<_>)| {
            times.map(|(from, to)| (name.to_owned(), QuietDay { from: clock(from), to: clock(to) }))
        };
        Self { days: DAYS.into_iter().zip(days).filter_map(day).collect(), time_zone: zone.to_string() }
    }
}

impl TryFrom<QuietDaysJson> for QuietDays {
    type Error = Invalid;

    fn try_from(json: QuietDaysJson) -> Result<Self, Invalid> {
        let mut days = [None; 7];
        for (name, QuietDay { from, to }) in &json.days {
            let day = DAYS.iter().position(|known| known == name).zip(minutes(from).zip(minutes(to)));
            let rule = "has the days mon to sun, each with two times such as 00:00 and 24:00";
            let (number, times) = day.ok_or_else(|| Invalid::new("quiet_days", rule))?;
            days[number] = Some(times);
        }
        Ok(Self { days, zone: names::time_zone(&json.time_zone)? })
    }
}
