//! The record of recent faults of data nodes, and the probation that follows from it.
//!
//! The candidate derives the records of the next view from those of the last one, and from the next view's cause. They
//! travel among the reasons of the cause, because the encoding of a view cannot get a new field.
//!
//! Not here: measuring the clean period (`delay/`), and keeping a learner out until it ends (`sync/source.rs`).

use crate::change::{LIST_MAX, Leave, LeaveCause, Reason, Symptom};
use crate::ids::{Address, NodeId, Peer, Timestamp, Voter};
use crate::machine::Timing;
use crate::view::{Seat, View, machine_of};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The longest clean period, in first periods. The views remember the faults of a node that has returned for as long.
const PERIODS_MAX: u64 = 30;
/// The views forget a node that stays away for this many first periods: a day by default. It may have been removed.
const ABSENT_PERIODS_MAX: u64 = 2_880;

/// The recent faults of one data node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Record {
    pub node: NodeId,
    pub seat: Seat,
    /// 0 after a first crash, which costs no probation. Each further fault adds 1.
    pub probations: u8,
    /// Whether the node has returned since its last fault. A clean stop then does not repeat the probation.
    pub has_returned: bool,
    /// The last fault, or the return after it. By the wall clock of the candidate, so a wrong clock only costs time.
    pub at: Timestamp,
}

impl Record {
    pub fn peer(&self) -> Peer {
        self.seat.peer(Voter::Replica(self.node))
    }

    pub fn is_on_probation(&self) -> bool {
        self.probations > 0 && !self.has_returned
    }

    /// For how long the node must show no delay before it returns.
    pub fn period_ms(&self, timing: &Timing) -> u64 {
        let Some(doublings) = self.probations.checked_sub(1) else { return 0 };
        let periods = 1_u64.checked_shl(doublings.into()).map_or(PERIODS_MAX, |periods| periods.min(PERIODS_MAX));
        timing.probation_ms.saturating_mul(periods)
    }

    /// For how long the node still asks for no takeover.
    pub fn takeover_pause_ms(&self, now: Timestamp, timing: &Timing) -> u64 {
        let pause_ms = if self.probations > 0 { timing.probation_ms.saturating_mul(PERIODS_MAX) } else { 0 };
        pause_ms.saturating_sub(self.age_ms(now))
    }

    fn age_ms(&self, now: Timestamp) -> u64 {
        now.0.saturating_sub(self.at.0) / 1_000
    }
}

impl View {
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.cause.reasons.iter().filter_map(Reason::record)
    }

    /// A node with a new disk has no record.
    pub fn record_of(&self, peer: &Peer) -> Option<&Record> {
        let is_of_peer =
            |record: &&Record| peer.voter == Voter::Replica(record.node) && peer.incarnation == record.seat.incarnation;
        self.records().find(is_of_peer)
    }

    /// The nodes on probation.
    pub fn learners(&self) -> impl Iterator<Item = &Record> {
        self.records().filter(|record| record.is_on_probation() && !self.replicas.contains_key(&record.node))
    }

    /// whether this view keeps the slow primary of the view before as a secondary.
    pub fn has_replica_on_probation(&self) -> bool {
        self.records().any(|record| record.is_on_probation() && self.replicas.contains_key(&record.node))
    }

    /// whether the machine at this address has a learner, and no replica.
    pub fn is_machine_aside(&self, address: &Address) -> bool {
        let is_there = |seat: &Seat| machine_of(&seat.address) == machine_of(address);
        self.learners().any(|record| is_there(&record.seat)) && !self.replicas.values().any(is_there)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Lapse {
    Crash,
    /// Writes have waited for a node that was alive.
    Stall,
}

/// Adds the records to a proposed view.
pub(crate) fn add_records(before: &View, next: &mut View, timing: &Timing) {
    let at = next.cause.at;
    let is_remembered = |record: &&Record| {
        let periods = if record.has_returned { PERIODS_MAX } else { ABSENT_PERIODS_MAX };
        let is_replaced = next.replicas.contains_key(&record.node) && !next.lists(&record.peer());
        record.age_ms(at) < timing.probation_ms.saturating_mul(periods) && !is_replaced
    };
    let mut records: BTreeMap<NodeId, Record> =
        before.records().filter(is_remembered).map(|record| (record.node, record.clone())).collect();
    for record in records.values_mut().filter(|record| !record.has_returned && next.lists(&record.peer())) {
        record.has_returned = true;
        record.at = at;
    }
    for (&node, seat) in &before.replicas {
        let Some(failure) = failure_of(node, next) else { continue };
        let first = u8::from(failure == Lapse::Stall);
        let probations = records.get(&node).map_or(first, |record| record.probations.saturating_add(1));
        records.insert(node, Record { node, seat: seat.clone(), probations, has_returned: false, at });
    }
    let reasons = &mut Arc::make_mut(&mut next.cause).reasons;
    let space = LIST_MAX.saturating_sub(reasons.len());
    reasons.extend(records.into_values().take(space).map(Reason::Faulted));
}

/// The failure of a replica that led to the view `next`, if any.
fn failure_of(node: NodeId, next: &View) -> Option<Lapse> {
    let cause = &next.cause;
    let is_stall = |(_, sign): &(Voter, Symptom)| matches!(sign, Symptom::Silent { .. } | Symptom::SteppedDown);
    let failure = |reason: &Reason| match reason {
        // If the primary was elected again, the others had failed, and not the primary.
        Reason::PrimaryLost { primary } if *primary == node && next.primary != node => {
            Some(if cause.seen.iter().any(is_stall) { Lapse::Stall } else { Lapse::Crash })
        }
        Reason::SetOffline { voter, fault } if voter.node() == Some(node) => match fault {
            LeaveCause::Slow { .. } | LeaveCause::Late { .. } | LeaveCause::Lagging { .. } => Some(Lapse::Stall),
            LeaveCause::Reset
            | LeaveCause::Silent { .. }
            | LeaveCause::Storage
            | LeaveCause::Malformed
            | LeaveCause::Gap => Some(Lapse::Crash),
        },
        Reason::HandedOver { from, leaves: Some(Leave::Lags(_)), .. } if *from == node => Some(Lapse::Stall),
        Reason::Founded
        | Reason::Recovered { .. }
        | Reason::Restored { .. }
        | Reason::PrimaryLost { .. }
        | Reason::SetOffline { .. }
        | Reason::NodeJoined { .. }
        | Reason::WitnessJoined { .. }
        | Reason::HandedOver { .. }
        | Reason::Unfinished { .. }
        | Reason::Left { .. }
        | Reason::Faulted(_) => None,
    };
    let unheard = cause.unheard.contains(&Voter::Replica(node)).then_some(Lapse::Crash);
    cause.reasons.iter().filter_map(failure).chain(unheard).max()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::change::Cause;
    use crate::ids::Incarnation;
    use crate::testing::{node, view};

    const MINUTE_US: u64 = 60_000_000;
    const STALL: LeaveCause = LeaveCause::Lagging { part: None, ms: 500 };

    fn follow(before: &View, minute: u64, replicas: &[u32], reason: Reason) -> View {
        let mut next = view(before.number.0 + 1, 3, replicas, 0);
        next.cause = Cause::new(Timestamp(minute * MINUTE_US), NodeId(3), vec![reason]).into();
        add_records(before, &mut next, &Timing::default());
        next
    }

    fn fails(before: &View, minute: u64, fault: LeaveCause) -> View {
        follow(before, minute, &[2, 3], Reason::SetOffline { voter: node(1).voter, fault })
    }

    fn returns(before: &View, minute: u64) -> View {
        follow(before, minute, &[1, 2, 3], Reason::NodeJoined { node: NodeId(1) })
    }

    fn period_s(view: &View) -> u64 {
        view.record_of(&node(1)).expect("a record").period_ms(&Timing::default()) / 1_000
    }

    #[test]
    fn r31_a_first_crash_is_free_and_each_further_fault_doubles_the_period() {
        let mut whole = view(1, 3, &[1, 2, 3], 0);
        assert_eq!(period_s(&fails(&whole, 0, STALL)), 30);
        for expected in [0, 30, 60, 120, 240, 480, 900, 900] {
            let without = fails(&whole, 0, LeaveCause::Reset);
            assert_eq!((period_s(&without), without.learners().count()), (expected, usize::from(expected > 0)));
            whole = returns(&without, 0);
            assert_eq!(whole.learners().count(), 0);
        }
    }

    #[test]
    fn r31_faults_are_forgotten_15_minutes_after_the_return() {
        let back = returns(&fails(&view(1, 3, &[1, 2, 3], 0), 0, STALL), 60);
        assert_eq!(period_s(&fails(&back, 74, STALL)), 60);
        assert_eq!(period_s(&fails(&back, 75, STALL)), 30);
        let record = back.record_of(&node(1)).expect("a record");
        let pause_ms = |minute| record.takeover_pause_ms(Timestamp(minute * MINUTE_US), &Timing::default());
        assert_eq!([pause_ms(0), pause_ms(74), pause_ms(75)], [900_000, 60_000, 0], "also with a clock that went back");
    }

    #[test]
    fn r31_a_clean_stop_does_not_repeat_a_probation() {
        let back = returns(&fails(&view(1, 3, &[1, 2, 3], 0), 0, STALL), 1);
        let stopped = follow(&back, 2, &[2, 3], Reason::Left { voter: node(1).voter, why: Leave::Stops });
        assert_eq!(stopped.learners().count(), 0);
        assert_eq!(period_s(&fails(&returns(&stopped, 3), 4, STALL)), 60, "the fault is remembered");
    }

    #[test]
    fn r31_a_drain_is_no_fault_and_a_new_disk_has_no_record() {
        let whole = view(1, 3, &[1, 2, 3], 0);
        let drained = follow(&whole, 0, &[2, 3], Reason::Left { voter: node(1).voter, why: Leave::Drained });
        assert_eq!(drained.records().count(), 0);
        assert_eq!(fails(&whole, 0, STALL).record_of(&Peer { incarnation: Incarnation(9), ..node(1) }), None);
    }
}
