//! Detects a replica that slows down all writes: for a whole window, it votes long after all others.
//!
//! - Votes on the same entry are compared. The last vote is late if it comes long after the one before it.
//! - One vote in time clears the replica, so a disk may stall now and then.
//! - The rule never applies to the primary. It never leaves fewer than two copies, or fewer than
//!   `replication.min_replicas`.
//!
//! Not here: a replica that does not vote at all (`sending.rs`), and the back-off before it joins again
//! (`sync/joiner.rs`).

use super::Coordinator;
use crate::change::Fault;
use crate::ids::{Millis, NodeId, Now, Voter};
use crate::machine::{Effects, Timing};
use crate::view::View;

/// Fewer late votes prove nothing, however long they took.
const VOTES_MIN: u32 = 3;
/// This rule leaves at least this many copies, so that the data still survives the loss of one disk.
const COPIES_MIN: usize = 2;

/// The replica that voted last, and late, on the latest entries.
#[derive(Clone, Debug, Default)]
pub(super) struct Laggard {
    latest: Option<Late>,
}

#[derive(Clone, Debug)]
struct Late {
    replica: NodeId,
    since: Millis,
    last: Millis,
    votes: u32,
}

impl Laggard {
    /// Records that `replica` voted last, `behind_ms` after the previous vote. Returns true if it was late for a whole
    /// window.
    fn is_too_slow(&mut self, now: Millis, replica: NodeId, behind_ms: u64, timing: &Timing) -> bool {
        if behind_ms <= timing.slow_replica_limit_ms {
            self.latest = None;
            return false;
        }
        // Late votes from before a long pause in writes do not count.
        let goes_on = |late: &Late| late.replica == replica && now.since(late.last) <= timing.slow_replica_window_ms;
        let late = self.latest.take().filter(goes_on);
        let mut late =
            late.unwrap_or(Late { replica, since: Millis(now.0 - behind_ms.min(now.0)), last: now, votes: 0 });
        late.last = now;
        late.votes += 1;
        let is_too_slow = late.votes >= VOTES_MIN && now.since(late.since) >= timing.slow_replica_window_ms;
        self.latest = Some(late).filter(|_| !is_too_slow);
        is_too_slow
    }
}

impl Coordinator {
    /// Called when all votes are in. Sets the last voter offline if it was too slow for too long.
    pub(super) fn judge_slowness(&mut self, now: Now, view: &View, last: NodeId, before: Millis, out: &mut Effects) {
        let behind_ms = now.elapsed.since(before);
        let copies_min = COPIES_MIN.max(self.copies_min());
        let is_spared = Voter::Replica(last) == self.me.voter || view.replicas.len() <= copies_min;
        if !self.laggard.is_too_slow(now.elapsed, last, behind_ms, &self.timing) || is_spared {
            return;
        }
        let (limit_ms, ms) = (self.timing.slow_replica_limit_ms, self.timing.slow_replica_window_ms);
        self.set_offline(now, &[last], Fault::Late { limit_ms, ms }, out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Judges each vote, given as (last voter, time, delay).
    fn judged(votes: &[(u32, u64, u64)]) -> Vec<bool> {
        let (mut laggard, timing) = (Laggard::default(), Timing::default());
        let mut judge =
            |(replica, at, behind): (u32, u64, u64)| laggard.is_too_slow(Millis(at), NodeId(replica), behind, &timing);
        votes.iter().map(|vote| judge(*vote)).collect()
    }

    #[test]
    fn r8_late_for_the_whole_window_is_too_slow() {
        let late: Vec<_> = (0..8).map(|n| (1, 10_000 + n * 500, 60)).collect();
        assert_eq!(
            judged(&late),
            [false, false, false, false, false, false, true, false],
            "after 3 s, and from there anew"
        );
        let prompt: Vec<_> = (0..20).map(|n| (1, 10_000 + n * 500, 50)).collect();
        assert!(!judged(&prompt).contains(&true));
    }

    #[test]
    fn r8_one_vote_in_time_or_another_laggard_or_a_pause_clears_it() {
        let mut votes: Vec<_> = (0..20).map(|n| (1, 10_000 + n * 500, if n % 5 == 4 { 10 } else { 60 })).collect();
        assert!(!judged(&votes).contains(&true), "one in five is in time");
        votes = (0..20).map(|n| (u32::from(n % 5 == 4), 10_000 + n * 500, 60)).collect();
        assert!(!judged(&votes).contains(&true), "another one was last");
        votes = (0..20).map(|n| (1, 10_000 + n * 3_100, 60)).collect();
        assert!(!judged(&votes).contains(&true), "seldom written, seldom late");
        assert!(!judged(&[(1, 10_000, 60), (1, 13_000, 3_500)]).contains(&true), "two votes prove nothing");
    }
}
