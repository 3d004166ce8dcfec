//! Checks the records of view changes (section 12). Each view that served has one record, which fits the views around
//! it.
//!
//! Not here: whether all replicas keep the same records (S5, the store's digest).

use super::{Checked, Invariant, require};
use crate::change::{Cause, Change, Leave, LeaveCause, Reason, Symptom, ViewStats};
use crate::delay::COPIES_MIN;
use crate::ids::{NodeId, ViewNumber, Voter};
use crate::machine::Timing;
use crate::store::VIEWS_MAX;
use crate::view::View;
use std::collections::BTreeMap;

/// The records that follow from the decided log.
#[derive(Clone, Debug, Default)]
pub struct Records(BTreeMap<ViewNumber, Change>);

impl Records {
    /// Records a decided view entry. Each view has only one.
    pub fn begun(&mut self, view: &View) -> Checked {
        let before = self.0.insert(view.number, Change::new(view));
        require(before.is_none(), Invariant::BadRecord, || format!("view {} begins twice", view.number))
    }

    /// Records how a view was decided. Its view entry must be decided. The promises and the acceptances must each be a
    /// quorum of the view `before`, if that is known.
    pub fn add_stats(&mut self, stats: &ViewStats, before: Option<&View>) -> Checked {
        let view = stats.view;
        let Some(change) = self.0.get_mut(&view) else {
            return require(false, Invariant::BadRecord, || format!("view {view} has a record, but never served"));
        };
        change.stats.get_or_insert_with(|| stats.clone());
        let (Some(before), Some(decision)) = (before, &stats.decision) else { return Ok(()) };
        let votes = before.voters().count();
        let decides = before.is_quorum(&decision.accepted) && before.is_quorum(&decision.promised);
        require(decides && decision.votes as usize == votes, Invariant::BadRecord, || {
            format!("view {view} is said to be decided by {decision:?}, out of {votes} votes")
        })
    }

    /// The records that every store must keep, oldest first.
    pub fn last(&self) -> impl Iterator<Item = &Change> {
        self.0.values().skip(self.0.len().saturating_sub(VIEWS_MAX))
    }

    /// Checks that a store keeps exactly these records.
    pub fn check_equal(&self, who: &Voter, kept: &[Change]) -> Checked {
        require(self.last().eq(kept), Invariant::BadRecord, || {
            let expected: Vec<_> = self.last().collect();
            format!("{who} keeps the records {kept:?}, and should keep {expected:?}")
        })
    }
}

/// Checks that the cause of a view is plausible, and names every voter that joined or left. A witness may leave unnamed
/// if `after` has no room for it (section 3).
pub fn cause_fits(before: &View, after: &View, timing: &Timing) -> Checked {
    let wrong = |what: &str| format!("view {}, after {before:?}, is {what}: {after:?}", after.number);
    let cause = &after.cause;
    let is_full = after.witnesses.len() + 1 == after.replicas.len();
    for peer in before.voters().filter(|peer| !after.lists(peer)) {
        let crowded = peer.voter.node().is_none() && is_full;
        require(crowded || names_left(cause, &peer.voter), Invariant::BadRecord, || {
            wrong("missing the reason why a voter left")
        })?;
    }
    for peer in after.voters().filter(|peer| !before.lists(peer)) {
        let joined = cause.reasons.iter().any(|reason| match reason {
            Reason::NodeJoined { node } => Voter::Replica(*node) == peer.voter,
            Reason::WitnessJoined { name } => Voter::Witness(name.clone()) == peer.voter,
            _ => false,
        });
        require(joined, Invariant::BadRecord, || wrong("missing the reason why a voter joined"))?;
    }
    require(
        after.replicas.len() >= COPIES_MIN || !cause.reasons.iter().any(|reason| is_slowness(reason, timing)),
        Invariant::OneCopy,
        || wrong("left with one replica by slowness"),
    )?;
    let is_true = cause.reasons.iter().all(|reason| can_be(reason, before, after, timing));
    let is_plausible =
        |(_, sign): &(Voter, Symptom)| !matches!(sign, Symptom::Silent { ms } if *ms < timing.heartbeat_timeout_ms);
    let observers_are_voters = cause.seen.iter().all(|(voter, _)| before.seat(voter).is_some());
    require(is_true && observers_are_voters && cause.seen.iter().all(is_plausible), Invariant::BadRecord, || {
        wrong("recorded with an impossible cause")
    })
}

fn is_slowness(reason: &Reason, timing: &Timing) -> bool {
    matches!(reason, Reason::HandedOver { leaves: Some(Leave::Lags(_)), .. })
        || matches!(reason, Reason::SetOffline { fault, .. } if fault.is_slowness(timing))
}

fn names_left(cause: &Cause, who: &Voter) -> bool {
    let is = |id: &NodeId| Voter::Replica(*id) == *who;
    cause.unheard.contains(who)
        || cause.reasons.iter().any(|reason| match reason {
            Reason::PrimaryLost { primary } => is(primary),
            Reason::SetOffline { voter, .. } => voter == who,
            Reason::HandedOver { from, leaves, .. } => leaves.is_some() && is(from),
            Reason::Left { voter, .. } => voter == who,
            Reason::Founded
            | Reason::Recovered { .. }
            | Reason::Restored { .. }
            | Reason::NodeJoined { .. }
            | Reason::WitnessJoined { .. }
            | Reason::Unfinished { .. }
            | Reason::Faulted(_) => false,
        })
}

fn can_be(reason: &Reason, before: &View, after: &View, timing: &Timing) -> bool {
    match reason {
        // A founded view has no view before it. The simulator never runs `lockstep recover` or `lockstep restore`.
        Reason::Founded | Reason::Recovered { .. } | Reason::Restored { .. } => false,
        Reason::PrimaryLost { primary } => *primary == before.primary && !after.cause.seen.is_empty(),
        Reason::SetOffline { voter, fault } => {
            let long_enough = match fault {
                LeaveCause::Silent { ms } => *ms >= timing.heartbeat_timeout_ms,
                LeaveCause::Slow { ms } => *ms >= timing.vote_timeout_ms,
                LeaveCause::Late { ms, .. } | LeaveCause::Lagging { ms, .. } => {
                    *ms >= timing.stall_ms().min(timing.slow_replica_window_ms / 3)
                }
                LeaveCause::Reset | LeaveCause::Storage | LeaveCause::Malformed | LeaveCause::Gap => true,
            };
            long_enough && before.seat(voter).is_some()
        }
        Reason::NodeJoined { node } => !before.replicas.contains_key(node),
        Reason::WitnessJoined { name } => !before.witnesses.contains_key(name),
        Reason::HandedOver { from, to, leaves } => {
            let higher = leaves.is_some() || to > from;
            *from == before.primary && *to == after.primary && higher
        }
        Reason::Unfinished { voter } | Reason::Left { voter, .. } => before.seat(voter).is_some(),
        Reason::Faulted(record) => before.lists(&record.peer()) || before.record_of(&record.peer()).is_some(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::change::Decision;
    use crate::ids::{Ballot, Timestamp};
    use crate::testing::{view, witness};
    use std::collections::BTreeSet;

    fn caused(mut view: View, reasons: Vec<Reason>) -> View {
        view.cause = Cause::new(Timestamp(1), NodeId(3), reasons).into();
        view
    }

    #[test]
    fn section_12_a_cause_names_the_voters_that_joined_or_left() {
        let timing = Timing::default();
        let before = view(1, 3, &[1, 2, 3], 1);
        let offline = |fault| Reason::SetOffline { voter: Voter::Replica(NodeId(2)), fault };
        let fits = |after: &View| cause_fits(&before, after, &timing).is_ok();
        let without_2 = |reasons| caused(view(2, 3, &[1, 3], 1), reasons);
        assert!(fits(&without_2(vec![offline(LeaveCause::Reset)])));
        assert!(!fits(&without_2(Vec::new())), "who left is not named");
        assert!(!fits(&without_2(vec![offline(LeaveCause::Silent { ms: 9 })])), "nobody is silent after 9 ms");
        let join = || Reason::NodeJoined { node: NodeId(4) };
        assert!(fits(&caused(view(2, 3, &[1, 2, 3, 4], 1), vec![join()])));
        assert!(!fits(&caused(view(2, 3, &[1, 2, 3, 4], 1), Vec::new())), "who joined is not named");
        let lost = Reason::PrimaryLost { primary: NodeId(2) };
        assert!(!fits(&caused(view(2, 3, &[1, 2, 3], 1), vec![lost])), "that was not the primary");
    }

    #[test]
    fn section_12_a_record_needs_a_view_that_served_and_a_quorum_of_votes() {
        let before = view(1, 3, &[1, 2, 3], 0);
        let voters = |ids: &[u32]| ids.iter().map(|id| Voter::Replica(NodeId(*id))).collect::<BTreeSet<_>>();
        let stats = |accepted: &[u32]| {
            let ballot = Ballot { round: 1, node: NodeId(3) };
            let (promised, accepted) = (voters(&[1, 3]), voters(accepted));
            let (suspect_ms, trial_ms, promise_ms, accept_ms, stalled_ms) = (0, 0, 0, 0, 0);
            let decision = Some(Decision {
                ballot,
                votes: 3,
                promised,
                accepted,
                suspect_ms,
                trial_ms,
                promise_ms,
                accept_ms,
                stalled_ms,
            });
            ViewStats { view: ViewNumber(2), decision, finish_ms: 0, serve_ms: 0, stall_ms: Some(0) }
        };
        let mut records = Records::default();
        assert!(records.add_stats(&stats(&[1, 3]), Some(&before)).is_err(), "it never served");
        assert!(records.begun(&view(2, 3, &[1, 3], 0)).is_ok());
        assert!(records.add_stats(&stats(&[3]), Some(&before)).is_err(), "one of three decides nothing");
        assert!(records.check_equal(&witness(1).voter, &[]).is_err());
        assert!(records.begun(&view(2, 3, &[1, 3], 0)).is_err(), "twice");
    }
}
