//! The rule of a repeating reminder, in requests and responses.

use lockstep_chat::{Invalid, Repeat, RepeatUnit, Timestamp};
use lockstep_gateway::repeats;
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const INTERVAL_MAX: u8 = 99;

#[derive(Clone, Copy, Deserialize, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = RepeatUnit)]
enum UnitJson {
    Day,
    Week,
    Month,
    Year,
}

/// The rule of a series of reminders.
///
/// A series keeps its id, counts as one scheduled message, and is stopped by `DELETE`. A new `at` moves the next
/// occurrence, and the regular ones follow it. All occurrences that an outage has missed give one post, and a refused
/// post pauses the series until it gets a new `at`. A month without the day uses its last day. A skipped local time
/// comes later, and a repeated one comes once.
#[derive(Deserialize, Serialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Repeat)]
pub(super) struct RepeatJson {
    every: UnitJson,
    /// 1 to 99. For example, 2 means every second day, week, month or year. The default is 1.
    #[schema(minimum = 1, maximum = 99)]
    interval: Option<u8>,
    /// Only for weeks: 1 is Monday, and 7 is Sunday. The default is the day of the first occurrence.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 7)]
    weekdays: Option<Vec<u32>>,
    /// A name such as Europe/Berlin. Each occurrence has the local time of the first.
    time_zone: String,
}

impl From<&Repeat> for RepeatJson {
    fn from(repeat: &Repeat) -> Self {
        let every = match repeat.unit {
            RepeatUnit::Day => UnitJson::Day,
            RepeatUnit::Week => UnitJson::Week,
            RepeatUnit::Month => UnitJson::Month,
            RepeatUnit::Year => UnitJson::Year,
        };
        let weekdays = (repeat.unit == RepeatUnit::Week).then(|| repeat.days().into_iter().map(u32::from).collect());
        Self { every, interval: Some(repeat.interval), weekdays, time_zone: repeat.zone.as_str().to_owned() }
    }
}

fn weekday_bits(unit: RepeatUnit, days: &[u32]) -> Result<u8, Invalid> {
    if unit != RepeatUnit::Week {
        return Err(Invalid::new("weekdays", "is only for weeks; leave it out"));
    }
    if !(1..=7).contains(&days.len()) || days.iter().any(|day| !(1..=7).contains(day)) {
        return Err(Invalid::new("weekdays", "must have 1 to 7 numbers from 1 (Monday) to 7 (Sunday)"));
    }
    Ok(days.iter().fold(0, |bits, day| bits | (1_u8 << (day - 1))))
}

impl RepeatJson {
    pub(super) fn starting(&self, first: Timestamp) -> Result<Repeat, Invalid> {
        let unit = match self.every {
            UnitJson::Day => RepeatUnit::Day,
            UnitJson::Week => RepeatUnit::Week,
            UnitJson::Month => RepeatUnit::Month,
            UnitJson::Year => RepeatUnit::Year,
        };
        let interval = self.interval.unwrap_or(1);
        if !(1..=INTERVAL_MAX).contains(&interval) {
            return Err(Invalid::new("interval", format!("must be from 1 to {INTERVAL_MAX}")));
        }

        let rule = repeats::starting(first, unit, names::time_zone(&self.time_zone)?)
            .ok_or_else(|| Invalid::new("at", "is not on the calendar of this time zone; choose another time"))?;
        let weekdays = self.weekdays.as_deref().map_or(Ok(rule.weekdays), |days| weekday_bits(unit, days))?;
        Ok(Repeat { interval, weekdays, ..rule })
    }
}
