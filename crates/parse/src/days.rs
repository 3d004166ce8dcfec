//! Reads the days in a search, such as `2026-03-01`, `today` or `march`.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use lockstep_chat::Timestamp;
use std::ops::Range;

const MONTHS: &str = "january february march april may june july august september october november december";

fn today(zone: &TimeZone, now: Timestamp) -> Option<Date> {
    Some(zone.to_datetime(jiff::Timestamp::from_microsecond(now.0.try_into().ok()?).ok()?).date())
}

fn date(typed: &str) -> Option<Date> {
    // With a short year, the order of the numbers would be a guess.
    Date::strptime("%Y-%m-%d", typed.replace('/', "-")).ok().filter(|day| day.year() >= 1_000)
}

/// Both days are included.
fn instants(first: Date, last: Date, zone: &TimeZone) -> Option<Range<Timestamp>> {
    let start = |day: Date| {
        let micros = day.to_zoned_datetime(zone.clone()).ok()?.timestamp().as_microsecond();
        Some(Timestamp(micros.try_into().unwrap_or(0)))
    };
    Some(start(first)?..start(last.tomorrow().ok()?)?)
}

/// The instants of a day in this time zone.
pub fn parse(typed: &str, zone: &TimeZone, now: Timestamp) -> Option<Range<Timestamp>> {
    let day = match typed.to_ascii_lowercase().as_str() {
        "today" => today(zone, now)?,
        "yesterday" => today(zone, now)?.yesterday().ok()?,
        typed => date(typed)?,
    };
    instants(day, day, zone)
}

/// The first day of the latest month with this name that has begun.
fn named_month(name: &str, today: Date) -> Option<Date> {
    let (_, month) = MONTHS.split(' ').zip(1_i8..).find(|(known, _)| known.eq_ignore_ascii_case(name))?;
    Date::new(today.year() - i16::from(month > today.month()), month, 1).ok()
}

/// The instants of a year, a month or a day in this time zone.
pub fn during(typed: &str, zone: &TimeZone, now: Timestamp) -> Option<Range<Timestamp>> {
    if let Some(first) = date(&format!("{typed}-01-01")) {
        return instants(first, first.last_of_year(), zone);
    }
    match named_month(typed, today(zone, now)?).or_else(|| date(&format!("{typed}-01"))) {
        Some(first) => instants(first, first.last_of_month(), zone),
        None => parse(typed, zone, now),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::instants::rfc_3339;

    #[test]
    fn during_takes_a_year_a_month_or_a_day() {
        let start = |day: &str| rfc_3339(&format!("{day}T00:00:00+09:00")).expect("a time");
        let zone = TimeZone::get("Asia/Tokyo").expect("a zone");
        let now = start("2026-03-01");

        for (typed, first, next) in [
            ("2025", "2025-01-01", "2026-01-01"),
            ("2024/2", "2024-02-01", "2024-03-01"),
            ("March", "2026-03-01", "2026-04-01"),
            ("april", "2025-04-01", "2025-05-01"),
            ("2025-05-06", "2025-05-06", "2025-05-07"),
        ] {
            assert_eq!(during(typed, &zone, now), Some(start(first)..start(next)), "{typed}");
        }
        for typed in ["", "lunch", "26", "2026-13", "9999"] {
            assert_eq!(during(typed, &zone, now), None, "{typed}");
        }
    }
}
