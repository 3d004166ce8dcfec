//! The cluster's record of its backups in one repository, and the rule that thins them out.
//!
//! The rule counts the days, weeks and months that have a backup, and reads no clock. So neither a wrong clock nor a long
//! outage makes good backups expire.

use crate::objects::Ancestors;
use crate::reader::BackupName;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::Offset;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const DAYS_KEPT: usize = 7;
const WEEKS_KEPT: usize = 4;
/// A backup before a risky step must outlast the backup after it.
const LAST_KEPT: usize = 3;

/// The year of a day, and the number of its day, week or month.
type Period = fn(Date) -> (i16, i16);

/// One finished backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Made {
    /// Counted from 1 within the series.
    pub number: u64,
    /// Seconds since 1970.
    pub at_s: i64,
    /// The size of all its objects, also of those that it shares.
    pub bytes: u64,
    pub sent_bytes: u64,
    /// An object was missing or changed at a later check.
    pub is_damaged: bool,
    pub(crate) list: Vec<String>,
    /// The number of the backup that first missed this one's list.
    pub(crate) listless_since: Option<u64>,
}

impl Made {
    pub fn at(&self) -> Timestamp {
        Timestamp::from_second(self.at_s).unwrap_or_default()
    }

    fn day(&self) -> Date {
        Offset::UTC.to_datetime(self.at()).date()
    }

    /// The name of its head.
    pub(crate) fn name(&self, series: &str) -> String {
        format!("{}_{series}_{}.age", time_in_name(self.at_s), self.number)
    }
}

/// These texts sort as their times do.
pub(crate) fn time_in_name(at_s: i64) -> String {
    Timestamp::from_second(at_s).unwrap_or_default().strftime("%Y-%m-%dT%H-%M-%SZ").to_string()
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Catalog {
    /// Part of the name of each object. A cluster deletes only within its own series.
    pub(crate) series: String,
    /// The oldest first.
    pub backups: Vec<Made>,
    /// The list of the parts that an unfinished backup has sent.
    pub(crate) partial: Vec<String>,
    /// The number of the last head that a writer was about to store.
    pub(crate) last_head: u64,
    /// Release 4 drops this field. A restore then warns of more series than it must.
    #[serde(skip_serializing_if = "Ancestors::is_empty")]
    pub(crate) ancestors: Ancestors,
}

impl Catalog {
    /// Begins a new series.
    pub fn new(random: u64) -> Self {
        Self { series: format!("{random:016x}"), ..Self::default() }
    }

    /// Begins a new series for the data that holds this catalog.
    pub fn successor(&self, random: u64) -> Self {
        let mut ancestors = self.ancestors.clone();
        if self.last_head > 0 {
            ancestors.insert(self.series.clone(), self.last_head);
        }
        Self { ancestors, ..Self::new(random) }
    }

    /// Whether the data that holds this catalog has written this series, or descends from the data that has.
    pub fn knows(&self, series: &str) -> bool {
        self.series == series || self.ancestors.contains_key(series)
    }

    /// The catalog within a backup was copied before that backup was finished. A restore adds it.
    pub fn add_restored(&mut self, made: Made) {
        self.last_head = made.number;
        self.backups.push(made);
    }

    /// Whether a backup was made after the data that holds this catalog. Only an unknown series needs the clocks.
    pub fn is_behind(&self, name: &BackupName, last_write_s: i64) -> bool {
        if self.owns(name) {
            return name.number > self.last_head;
        }
        !self.ancestors.contains_key(&name.series) && name.time >= time_in_name(last_write_s)
    }

    /// The next backup then deletes their objects. Returns false, and changes nothing, unless `kept` is listed as whole.
    pub fn drop_before(&mut self, kept: &Made) -> bool {
        let is_whole = !kept.is_damaged && self.backups.contains(kept);
        if is_whole {
            self.backups.retain(|made| made.number >= kept.number);
        }
        is_whole
    }

    pub fn owns(&self, name: &BackupName) -> bool {
        name.series == self.series
    }

    /// Keeps the last backup of each of the last 7 days, 4 weeks and `months` months. A damaged one displaces none, but
    /// stays by the same rule: one lost part of a file damages all backups, whose messages are still whole.
    pub(crate) fn thin_out(&mut self, months: usize) {
        let mut kept = BTreeSet::from_iter(self.backups.iter().rev().take(LAST_KEPT).map(|made| made.number));
        let week = |day: Date| (day.iso_week_date().year(), day.iso_week_date().week().into());
        let periods: [(Period, usize); 3] = [
            (|day| (day.year(), day.day_of_year()), DAYS_KEPT),
            (week, if months == 0 { 0 } else { WEEKS_KEPT }),
            (|day| (day.year(), day.month().into()), months),
        ];
        for ((period, count), with_damaged) in periods.into_iter().flat_map(|one| [(one, false), (one, true)]) {
            let mut seen = BTreeSet::new();
            let candidates = self.backups.iter().rev().filter(|made| with_damaged || !made.is_damaged);
            kept.extend(candidates.filter(|made| seen.insert(period(made.day()))).take(count).map(|made| made.number));
        }
        self.backups.retain(|made| kept.contains(&made.number));
    }

    /// How many calendar months have a backup.
    pub fn month_count(&self) -> usize {
        BTreeSet::from_iter(self.backups.iter().map(|made| made.day().first_of_month())).len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(days: impl IntoIterator<Item = i64>, is_damaged: fn(i64) -> bool) -> Vec<i64> {
        let mut catalog = Catalog::new(1);
        for (number, day) in (1..).zip(days) {
            catalog.backups.push(Made { number, at_s: day * 86_400, is_damaged: is_damaged(day), ..Made::default() });
            catalog.thin_out(3);
        }
        catalog.backups.iter().map(|made| made.at_s / 86_400).collect()
    }

    #[test]
    fn old_backups_are_thinned_out() {
        // Day 199 is Sunday, 19 July 1970.
        assert_eq!(after(0..200, |_| false), [150, 178, 180, 185, 192, 193, 194, 195, 196, 197, 198, 199]);
    }

    #[test]
    fn neither_a_wrong_clock_nor_damage_nor_repeats_displace_good_backups() {
        assert_eq!(after([1, 2, 3, 9_000, 4, 4, 4, 4, 4, 4, 4], |_| false), [1, 2, 3, 9_000, 4, 4, 4]);
        assert_eq!(after(1..30, |day| day > 3), [1, 2, 3, 10, 17, 23, 24, 25, 26, 27, 28, 29]);
    }
}
