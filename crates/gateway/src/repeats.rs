//! The occurrences of a repeating reminder, on the calendar of its time zone.
//!
//! Each occurrence is counted from the first, so a late or moved one shifts no other. A month without the first occurrence's day has
//! its occurrence on its last day. A time that the clocks skip comes later by the length of the gap, and a double one comes once.

use jiff::Span;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use lockstep_chat::{Label, Repeat, RepeatUnit, Timestamp};

fn local(zone: &TimeZone, at: Timestamp) -> Option<DateTime> {
    Some(zone.to_datetime(jiff::Timestamp::from_microsecond(at.0.try_into().ok()?).ok()?))
}

/// The rule that repeats `first` in each unit. `None` for an unknown zone.
pub fn starting(first: Timestamp, unit: RepeatUnit, zone: Label) -> Option<Repeat> {
    let start = local(&TimeZone::get(zone.as_str()).ok()?, first)?;
    let minute = u16::try_from(i32::from(start.hour()) * 60 + i32::from(start.minute())).ok()?;
    let weekdays = if unit == RepeatUnit::Week { 1_u8 << start.weekday().to_monday_zero_offset() } else { 0 };
    Some(Repeat { unit, interval: 1, weekdays, first, minute, zone })
}

/// The days with an occurrence, in the interval that has `today` and in the next one.
fn days_around(repeat: &Repeat, first: Date, today: Date) -> Option<Vec<Date>> {
    let days = first.until(today).ok()?.get_days();
    let months = i32::from(today.year() - first.year()) * 12 + i32::from(today.month() - first.month());
    let since_monday = i32::from(first.weekday().to_monday_zero_offset());

    let starts = |elapsed: i32, unit: i32| {
        let step = unit * i32::from(repeat.interval.max(1));
        let start = elapsed.max(0) / step * step;
        [start, start + step].into_iter()
    };
    let after_days = |count: i32| first.checked_add(Span::new().try_days(count).ok()?).ok();
    let after_months = |count: i32| first.checked_add(Span::new().try_months(count).ok()?).ok();
    let week = |start: i32| repeat.days().into_iter().map(move |day| start - since_monday + i32::from(day) - 1);

    match repeat.unit {
        RepeatUnit::Day => starts(days, 1).map(after_days).collect(),
        RepeatUnit::Week => starts(days + since_monday, 7).flat_map(week).map(after_days).collect(),
        RepeatUnit::Month => starts(months, 1).map(after_months).collect(),
        RepeatUnit::Year => starts(months, 12).map(after_months).collect(),
    }
}

/// The first occurrence that is later than `after`. `None` if the zone is unknown, or the rule has no occurrences.
pub fn next(repeat: &Repeat, after: Timestamp) -> Option<Timestamp> {
    let zone = TimeZone::get(repeat.zone.as_str()).ok()?;
    let time = Time::new((repeat.minute / 60).try_into().ok()?, (repeat.minute % 60).try_into().ok()?, 0, 0).ok()?;
    let first = local(&zone, repeat.first)?.date();
    let days = days_around(repeat, first, local(&zone, after)?.date())?;

    let occurrence = |day: Date| u64::try_from(zone.to_timestamp(day.to_datetime(time)).ok()?.as_microsecond()).ok();
    days.into_iter().filter(|day| *day >= first).filter_map(occurrence).map(Timestamp).find(|at| *at > after)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_parse::instants::rfc_3339;

    fn at(utc: &str) -> Timestamp {
        rfc_3339(&format!("{utc}:00Z")).expect("a time")
    }

    fn in_berlin(unit: RepeatUnit, first: &str) -> Repeat {
        starting(at(first), unit, Label::new("Europe/Berlin").expect("a label")).expect("a rule")
    }

    #[track_caller]
    fn assert_occurrences(repeat: &Repeat, expected: &[&str]) {
        let mut last = repeat.first;
        for occurrence in expected {
            last = next(repeat, last).expect("a turn");
            assert_eq!(last, at(occurrence), "{occurrence}");
        }
    }

    #[test]
    fn occurrences_keep_their_local_time_and_day() {
        assert_occurrences(&in_berlin(RepeatUnit::Day, "2027-03-27T01:30"), &["2027-03-28T01:30", "2027-03-29T00:30"]);
        assert_occurrences(&in_berlin(RepeatUnit::Day, "2027-10-30T00:30"), &["2027-10-31T00:30", "2027-11-01T01:30"]);
        assert_occurrences(&in_berlin(RepeatUnit::Week, "2027-01-03T23:30"), &["2027-01-10T23:30"]);
        assert_occurrences(
            &in_berlin(RepeatUnit::Month, "2027-01-31T08:00"),
            &["2027-02-28T08:00", "2027-03-31T07:00"],
        );

        let leap = Repeat { interval: 2, ..in_berlin(RepeatUnit::Year, "2028-02-29T08:00") };
        assert_occurrences(&leap, &["2030-02-28T08:00", "2032-02-29T08:00"]);
    }

    #[test]
    fn an_outage_or_a_moved_occurrence_shifts_no_week() {
        let repeat = Repeat { interval: 2, weekdays: 0b1001, ..in_berlin(RepeatUnit::Week, "2027-01-07T08:00") };
        assert_occurrences(&repeat, &["2027-01-18T08:00", "2027-01-21T08:00", "2027-02-01T08:00"]);

        assert_eq!(next(&repeat, at("2027-02-09T12:00")), Some(at("2027-02-15T08:00")));
        assert_eq!(next(&repeat, at("2026-11-01T12:00")), Some(repeat.first));
        assert_eq!(next(&repeat, Timestamp(u64::MAX)), None);
        assert_eq!(next(&Repeat { zone: Label::new("Mars").expect("a label"), ..repeat }, Timestamp(0)), None);
    }
}
