//! Reads the days in a search, such as `2026-03-01` or `today`.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use lockstep_protocol::ids::Timestamp;
use std::ops::Range;

/// The instants of a day in this time zone.
pub fn parse(typed: &str, zone: &TimeZone, now: Timestamp) -> Option<Range<Timestamp>> {
    let today = zone.to_datetime(jiff::Timestamp::from_microsecond(now.0.try_into().ok()?).ok()?).date();
    let day = match typed.to_ascii_lowercase().as_str() {
        "today" => today,
        "yesterday" => today.yesterday().ok()?,
        // With a short year, the order of the numbers would be a guess.
        typed => Date::strptime("%Y-%m-%d", typed.replace('/', "-")).ok().filter(|day| day.year() >= 1_000)?,
    };
    let start = |day: Date| {
        let micros = day.to_zoned(zone.clone()).ok()?.timestamp().as_microsecond();
        Some(Timestamp(micros.try_into().unwrap_or(0)))
    };
    Some(start(day)?..start(day.tomorrow().ok()?)?)
}
