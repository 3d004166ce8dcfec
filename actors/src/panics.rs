//! Counts the panics that the panic boundaries of this process have caught (`lockstep_protocol::panic_boundaries`).

use crate::wall_clock::now;
use lockstep_protocol::panic_boundaries::PanicBoundary;
use std::sync::atomic::{AtomicU64, Ordering};

/// A panic is a problem for an hour. So one that repeats is reported only once.
const PROBLEM_US: u64 = 3_600_000_000;

static COUNTS: [AtomicU64; PanicBoundary::NAMES.len()] = [const { AtomicU64::new(0) }; _];
static LAST_AT_US: AtomicU64 = AtomicU64::new(0);

/// Takes no lock, because the panic hook calls it.
pub fn record(boundary: PanicBoundary) {
    COUNTS[boundary as usize].fetch_add(1, Ordering::Relaxed);
    LAST_AT_US.store(now().0, Ordering::Relaxed);
}

pub fn counts() -> impl Iterator<Item = (&'static str, u64)> {
    PanicBoundary::NAMES.into_iter().zip(COUNTS.iter().map(|count| count.load(Ordering::Relaxed)))
}

pub fn is_recent() -> bool {
    now().0.abs_diff(LAST_AT_US.load(Ordering::Relaxed)) < PROBLEM_US
}
