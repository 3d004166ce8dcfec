//! The reader and the occurrences of a reminder. The store only keeps the rule: a gateway computes each next occurrence from it.

use crate::types::names::{ChannelName, Label};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct ReminderPlan;
    /// The author posts the text there. Without it, the program's own bot writes to the author.
    Channel(channel: Option<ChannelName>) = None,
    Repeat(repeat: Option<Repeat>) = None,
}

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum RepeatUnit {
    Day,
    Week,
    Month,
    Year,
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct Repeat;
    Unit(unit: RepeatUnit),
    /// 2 means every second unit.
    Interval(interval: u8) = 1,
    /// Only for weeks. The lowest bit is Monday.
    Weekdays(weekdays: u8) = 0,
    /// The first occurrence. The units count from its local day.
    First(first: Timestamp),
    /// The local time of each occurrence, from midnight.
    Minute(minute: u16),
    Zone(zone: Label),
}

impl Repeat {
    /// Its days of the week in their order. Monday is 1.
    pub fn days(&self) -> Vec<u8> {
        (1..=7_u8).filter(|day| self.weekdays & (1_u8 << (day - 1)) != 0).collect()
    }
}
