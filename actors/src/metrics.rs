//! Metrics of the actors and the storage. An event costs at most two relaxed atomic operations.
//!
//! No decision depends on a metric. A reading may be a few events old, and two metrics may be inconsistent. The
//! machines keep their own counts in `lockstep_protocol::tally`.

use lockstep_protocol::tally::Histogram;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

#[derive(Debug, Default)]
pub struct Counter(AtomicU64);

impl Counter {
    pub fn add(&self, count: u64) {
        self.0.fetch_add(count, Ordering::Relaxed);
    }

    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

#[derive(Debug, Default)]
pub struct Gauge(AtomicU64);

impl Gauge {
    /// Raises the gauge until the returned guard is dropped.
    pub fn enter(&self) -> Entered<'_> {
        self.raise();
        Entered(self)
    }

    pub fn raise(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    pub fn lower(&self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }

    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// Lowers its [`Gauge`] when it is dropped.
#[derive(Debug)]
pub struct Entered<'a>(&'a Gauge);

impl Drop for Entered<'_> {
    fn drop(&mut self) {
        self.0.lower();
    }
}

/// A [`Histogram`] that any thread adds to.
#[derive(Debug)]
pub struct SharedHistogram {
    bounds: &'static [u64],
    counts: Box<[AtomicU64]>,
    sum: AtomicU64,
}

impl SharedHistogram {
    /// `bounds` must be ascending.
    pub fn new(bounds: &'static [u64]) -> Self {
        let counts = std::iter::repeat_with(AtomicU64::default).take(bounds.len() + 1).collect();
        Self { bounds, counts, sum: AtomicU64::default() }
    }

    pub fn add(&self, value: u64) {
        if let Some(count) = self.counts.get(Histogram::bucket(self.bounds, value)) {
            count.fetch_add(1, Ordering::Relaxed);
        }
        self.sum.fetch_add(value, Ordering::Relaxed);
    }

    /// Adds a duration in microseconds.
    pub fn add_duration(&self, duration: Duration) {
        self.add(u64::try_from(duration.as_micros()).unwrap_or(u64::MAX));
    }

    pub fn read(&self) -> Histogram {
        let counts = self.counts.iter().map(|count| count.load(Ordering::Relaxed)).collect();
        Histogram::of(self.bounds, counts, self.sum.load(Ordering::Relaxed))
    }
}

/// The upper bounds of the buckets for flush durations.
const FLUSH_BOUNDS_US: &[u64] = &[
    100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000,
    10_000_000,
];

/// The upper bounds of the buckets for the number of requests in a group.
const GROUP_BOUNDS: &[u64] = &[1, 4, 16, 64, 256];

/// The labels of `GROUP_BOUNDS`, in the order of [`StorageMetrics::flush_us`].
pub const GROUPS: [&str; 6] = ["1", "2-4", "5-16", "17-64", "65-256", "more"];

#[derive(Debug)]
pub struct StorageMetrics {
    /// Flush durations, by the size of the group of requests. See [`GROUPS`].
    pub flush_us: [SharedHistogram; GROUPS.len()],
    /// A moving average of the last few flushes. 0 before the first one.
    pub recent_flush_us: AtomicU64,
    /// The number of requests in each group, flushed or not.
    pub group_requests: SharedHistogram,
}

impl Default for StorageMetrics {
    fn default() -> Self {
        Self {
            flush_us: std::array::from_fn(|_| SharedHistogram::new(FLUSH_BOUNDS_US)),
            recent_flush_us: AtomicU64::default(),
            group_requests: SharedHistogram::new(GROUP_BOUNDS),
        }
    }
}

impl StorageMetrics {
    /// Records a served group, and the durations of its flushes.
    pub fn served(&self, requests: usize, flushes: impl IntoIterator<Item = Duration>) {
        let requests = requests as u64;
        self.group_requests.add(requests);
        let group = self.flush_us.get(Histogram::bucket(GROUP_BOUNDS, requests));
        for took in flushes {
            group.iter().for_each(|group| group.add_duration(took));
            let took_us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
            let before_us = Some(self.recent_flush_us.load(Ordering::Relaxed)).filter(|us| *us > 0).unwrap_or(took_us);
            self.recent_flush_us.store(before_us - before_us / 4 + took_us / 4, Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flush_is_told_apart_by_its_group() {
        let metrics = StorageMetrics::default();
        metrics.served(1, []);
        metrics.served(16, [Duration::from_micros(700)]);
        metrics.served(999, [Duration::from_secs(60); 2]);
        let flushes: Vec<_> = metrics.flush_us.iter().map(|group| group.read().count()).collect();
        assert_eq!(flushes, [0, 0, 1, 0, 0, 2]);
        assert_eq!(metrics.flush_us[2].read().cumulative().find(|(_, count)| *count > 0), Some((1_000, 1)));
        let groups = metrics.group_requests.read();
        assert_eq!((groups.count(), groups.sum()), (3, 1_016));
    }

    #[test]
    fn a_level_falls_when_its_guards_are_dropped() {
        let gauge = Gauge::default();
        let (one, other) = (gauge.enter(), gauge.enter());
        assert_eq!(gauge.get(), 2);
        drop((one, other));
        assert_eq!(gauge.get(), 0);
    }
}
