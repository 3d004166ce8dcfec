//! The coordinator's counters of batches, votes and attempts since the process started.
//!
//! They are copied into the node's status for operators. No rule reads them.
//!
//! Not here: the actors' counters (flushes, requests), and the presentation.

use crate::message::Refusal;

/// Bucket bounds for the operations in a batch.
const OPERATIONS_BOUNDS: &[u64] = &[1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000];
/// Bucket bounds for the bytes of texts and file contents in a batch.
const BYTES_BOUNDS: &[u64] = &[64, 256, 1 << 10, 4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20, 4 << 20];
/// Bucket bounds for the duration of an entry.
const ENTRY_MS_BOUNDS: &[u64] = &[1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];

/// The actors use this type for their metrics, too.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Histogram {
    bounds: &'static [u64],
    /// One bucket per inclusive upper bound, and one for larger values. Not cumulative.
    counts: Vec<u64>,
    sum: u64,
}

impl Histogram {
    /// The bounds must increase.
    pub fn new(bounds: &'static [u64]) -> Self {
        Self { bounds, counts: vec![0; bounds.len() + 1], sum: 0 }
    }

    /// Wraps existing counts: one per bound, and one for larger values.
    pub fn of(bounds: &'static [u64], counts: Vec<u64>, sum: u64) -> Self {
        assert!(counts.len() == bounds.len() + 1, "one count more than bounds");
        Self { bounds, counts, sum }
    }

    /// The index of the value's bucket.
    pub fn bucket(bounds: &[u64], value: u64) -> usize {
        bounds.partition_point(|bound| *bound < value)
    }

    pub fn add(&mut self, value: u64) {
        if let Some(count) = self.counts.get_mut(Self::bucket(self.bounds, value)) {
            *count += 1;
        }
        self.sum = self.sum.saturating_add(value);
    }

    /// Each bound with its cumulative count.
    pub fn cumulative(&self) -> impl Iterator<Item = (u64, u64)> + '_ {
        let mut total = 0;
        self.bounds.iter().zip(&self.counts).map(move |(bound, count)| {
            total += count;
            (*bound, total)
        })
    }

    pub fn count(&self) -> u64 {
        self.counts.iter().sum()
    }

    pub fn sum(&self) -> u64 {
        self.sum
    }
}

/// The names of the votes, in the order of [`Tally::votes`].
pub const VOTES: [&str; 8] =
    ["yes", "stale_view", "accepted", "stale_attempt", "gap", "lock_timeout", "storage", "malformed"];

fn bucket(refusal: Option<&Refusal>) -> usize {
    match refusal {
        None => 0,
        Some(Refusal::StaleView) => 1,
        Some(Refusal::Accepted(_)) => 2,
        Some(Refusal::StaleAttempt) => 3,
        Some(Refusal::Gap(_)) => 4,
        Some(Refusal::LockTimeout) => 5,
        Some(Refusal::Storage) => 6,
        Some(Refusal::Malformed) => 7,
    }
}

/// The counters of this node's time as primary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// Client batches that were committed and answered.
    pub committed: u64,
    /// Client batches that were aborted and answered.
    pub aborted: u64,
    /// Operations of each committed batch.
    pub operations: Histogram,
    /// The bytes of texts and file contents in each committed batch.
    pub bytes: Histogram,
    /// From an entry's first vote request until every replica acknowledged its commit.
    pub entry_ms: Histogram,
    /// Voting attempts. A repeated message is not a new attempt.
    pub attempts: u64,
    /// Client batches that took more than a second.
    pub stalls: u64,
    /// Votes for the requested view, attempt and slot, by kind ([`VOTES`]). A repeated yes counts once.
    pub votes: [u64; VOTES.len()],
}

impl Default for Tally {
    fn default() -> Self {
        Self {
            committed: 0,
            aborted: 0,
            operations: Histogram::new(OPERATIONS_BOUNDS),
            bytes: Histogram::new(BYTES_BOUNDS),
            entry_ms: Histogram::new(ENTRY_MS_BOUNDS),
            attempts: 0,
            stalls: 0,
            votes: [0; VOTES.len()],
        }
    }
}

impl Tally {
    pub fn vote(&mut self, refusal: Option<&Refusal>) {
        self.votes[bucket(refusal)] += 1;
    }

    /// Counts a batch whose clients are answered.
    pub fn finished(&mut self, aborted: bool, operations: usize, bytes: usize) {
        if aborted {
            self.aborted += 1;
            return;
        }
        self.committed += 1;
        self.operations.add(operations as u64);
        self.bytes.add(bytes as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_counted_up_to_every_bound_that_it_is_not_above() {
        let mut sizes = Histogram::new(&[1, 10, 100]);
        [0, 1, 2, 10, 101].into_iter().for_each(|value| sizes.add(value));
        assert_eq!(sizes.cumulative().collect::<Vec<_>>(), [(1, 2), (10, 4), (100, 4)]);
        assert_eq!((sizes.count(), sizes.sum()), (5, 114));
    }

    #[test]
    fn every_vote_has_a_name_of_its_own() {
        use crate::ids::Index;
        let mut tally = Tally::default();
        tally.vote(None);
        tally.vote(Some(&Refusal::Gap(Index(7))));
        tally.vote(Some(&Refusal::Malformed));
        let named: Vec<_> = VOTES.into_iter().zip(tally.votes).filter(|(_, count)| *count > 0).collect();
        assert_eq!(named, [("yes", 1), ("gap", 1), ("malformed", 1)]);
    }

    #[test]
    fn batches_are_counted_by_their_end_and_measured_when_they_took_effect() {
        let mut tally = Tally::default();
        tally.finished(false, 3, 100);
        tally.finished(false, 1, 5);
        tally.finished(true, 9, 900);
        assert_eq!((tally.committed, tally.aborted), (2, 1));
        assert_eq!((tally.operations.count(), tally.operations.sum(), tally.bytes.sum()), (2, 4, 105));
    }
}
