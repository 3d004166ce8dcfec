//! Counts latencies, errors and violations during the load.
//!
//! An operation counts if it was due before the window ended, and answered after the window began. So the latencies
//! include a stall that outlasts the window. The rate counts only answers inside the window. Errors have no latency.
//! Violations always count.

use super::violation::Violation;
use super::work::{KINDS, Kind};
use hdrhistogram::Histogram;
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::{Duration, Instant};

/// Longer latencies are recorded as this value.
const LATENCY_US_MAX: u64 = 600_000_000;
/// Significant digits of a latency.
const DIGITS: u8 = 3;
/// How many violations are listed. All are counted.
const VIOLATIONS_REPORTED_MAX: usize = 20;

/// In microseconds.
pub type Latencies = Histogram<u64>;

pub fn latencies() -> Latencies {
    Histogram::new_with_bounds(1, LATENCY_US_MAX, DIGITS).expect("constant bounds")
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Violations {
    /// The first violations, each with its gateway.
    pub told: Vec<String>,
    pub count: u64,
}

impl Violations {
    pub fn add(&mut self, gateway: &str, violation: &Violation) {
        self.count += 1;
        if self.told.len() < VIOLATIONS_REPORTED_MAX {
            self.told.push(format!("{gateway}: {violation}"));
        }
    }
}

/// The successful operations of one kind.
pub struct Done {
    pub latencies: Latencies,
    /// How many were answered while the window was open.
    pub in_window: u64,
}

impl Done {
    pub fn new() -> Self {
        Self { latencies: latencies(), in_window: 0 }
    }
}

pub struct Tally {
    window: Range<Instant>,
    by_kind: [Done; KINDS.len()],
    /// The delay between due time and sending, because all clients or this process were busy.
    pub sent_late: Latencies,
    /// Errors, by status and code.
    pub errors: BTreeMap<String, u64>,
    pub reconnects: u64,
    pub violations: Violations,
}

impl Tally {
    pub fn new(window: Range<Instant>) -> Self {
        Self {
            by_kind: KINDS.map(|_| Done::new()),
            sent_late: latencies(),
            errors: BTreeMap::new(),
            reconnects: 0,
            violations: Violations::default(),
            window,
        }
    }

    pub fn sent(&mut self, due: Instant, sent: Instant) {
        if self.counts(due, sent) {
            self.sent_late.saturating_record(micros(sent.saturating_duration_since(due)));
        }
    }

    pub fn done(&mut self, kind: Kind, due: Instant, done: Instant) {
        if self.counts(due, done) {
            let of = &mut self.by_kind[kind as usize];
            of.latencies.saturating_record(micros(done.saturating_duration_since(due)));
            of.in_window += u64::from(done < self.window.end);
        }
    }

    /// `known` is the time at which the client learned of the failure.
    pub fn failed(&mut self, due: Instant, known: Instant, why: String) {
        if self.counts(due, known) {
            *self.errors.entry(why).or_default() += 1;
        }
    }

    fn counts(&self, due: Instant, answered: Instant) -> bool {
        answered >= self.window.start && due < self.window.end
    }

    pub fn of(&self, kind: Kind) -> &Done {
        &self.by_kind[kind as usize]
    }

    pub fn all(&self) -> Done {
        let mut all = Done::new();
        for of in &self.by_kind {
            all.latencies.add(&of.latencies).expect("the same bounds");
            all.in_window += of.in_window;
        }
        all
    }
}

fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operation_that_overlaps_the_window_counts_with_its_whole_latency() {
        let begin = Instant::now();
        let at = |ms| begin + Duration::from_millis(ms);
        let mut tally = Tally::new(at(100)..at(200));
        tally.done(Kind::Post, at(98), at(99));
        tally.done(Kind::Post, at(99), at(150));
        tally.done(Kind::Post, at(100), at(103));
        tally.done(Kind::Star, at(199), at(299));
        tally.done(Kind::Star, at(200), at(201));
        tally.failed(at(50), at(60), "503 no_primary".into());
        tally.failed(at(150), at(151), "503 no_primary".into());
        tally.failed(at(199), at(999), "503 no_primary".into());
        let counts = |of: &Done| (of.latencies.len(), of.in_window);
        assert_eq!((counts(tally.of(Kind::Post)), counts(tally.of(Kind::Star))), ((2, 2), (1, 0)));
        assert_eq!(counts(&tally.all()), (3, 2));
        assert_eq!(tally.errors, BTreeMap::from([("503 no_primary".to_owned(), 2)]));
        let max = tally.all().latencies.max();
        assert!((100_000..100_100).contains(&max), "{max} us, within three digits");
    }

    #[test]
    fn a_latency_beyond_all_bounds_is_counted_as_the_longest() {
        let begin = Instant::now();
        let mut tally = Tally::new(begin..begin + Duration::from_secs(1));
        tally.done(Kind::Post, begin, begin + Duration::from_secs(100_000));
        let latencies = tally.all().latencies;
        assert!(latencies.max() >= LATENCY_US_MAX && latencies.len() == 1);
    }

    #[test]
    fn all_broken_promises_are_counted_and_the_first_told() {
        let mut violations = Violations::default();
        for _ in 0..VIOLATIONS_REPORTED_MAX + 5 {
            violations.add("g:1", &Violation::Unreadable("x".into()));
        }
        assert_eq!(
            (violations.told.len(), violations.count),
            (VIOLATIONS_REPORTED_MAX, VIOLATIONS_REPORTED_MAX as u64 + 5)
        );
        assert_eq!(violations.told[0], "g:1: an answer cannot be read: x");
    }
}
