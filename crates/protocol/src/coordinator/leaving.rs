//! Planned departures: hand-over, permanent removal and temporary drain.
//!
//! - A removal is first a log entry, and then a view change. The entry is final. Every later primary finds it in its
//!   store, and changes the view if that is still needed.
//! - A leaving voter is left out like a failed one. A leaving primary hands over.
//! - A replica leaves only if `replication.min_replicas` replicas would remain, and at least one. Otherwise it stays an
//!   ordinary replica until another node has joined. This is checked before the campaign, which also leaves out every
//!   replica that does not promise. So the next view can still have fewer than `replication.min_replicas`.
//! - A removal entry takes IX on the store like any write, so it cannot commit in the last round of a join.
//!
//! Not here: keeping removed nodes out (`sync/source.rs`, `heartbeat.rs`), and the behaviour of a removed or drained
//! node (`heartbeat.rs`, `sync/joiner.rs`).

use super::{Coordinator, Phase};
use crate::change::{Leave, LeaveCause, Reason};
use crate::ids::{Millis, NodeId, Now, Peer, RequestId, ViewNumber, Voter};
use crate::log::Batch;
use crate::machine::{Effects, Note};
use crate::member::Members;
use crate::message::PeerMessage;
use crate::operation::{Answer, OperationError};
use crate::operator::{OperatorAnswer, OperatorRefusal, OperatorRequest};
use crate::version::KnownVersions;
use crate::view::View;
use std::collections::BTreeSet;

/// The most unanswered requests for a removal. One more gets `overloaded`.
const WAITING_MAX: usize = 16;

/// The planned departures that this node knows of.
#[derive(Clone, Debug, Default)]
pub(super) struct Leaving {
    pub members: Members,
    /// Unanswered removals. The first may be in flight.
    waiting: Vec<(RequestId, Voter)>,
    /// Drained replicas that sent `LetMeGo` in the view in force.
    drained: BTreeSet<NodeId>,
    /// Secondaries that sent `Stopping` in the view in force.
    stopping: BTreeSet<NodeId>,
    /// This node itself is drained.
    draining: bool,
    /// When to retry the view change for voters that have not left yet.
    pub retry_at: Option<Millis>,
}

impl Leaving {
    /// Drained replicas must ask again in each view.
    pub fn view_changed(&mut self) {
        self.drained.clear();
        self.stopping.clear();
        self.retry_at = None;
    }

    /// a secondary that has announced its end has not crashed. It stays listed until it is missed, so a quick
    /// restart needs no view change.
    pub fn reason(&self, voter: Voter, fault: LeaveCause) -> Reason {
        let has_ended = matches!(fault, LeaveCause::Reset | LeaveCause::Silent { .. });
        match has_ended && voter.node().is_some_and(|id| self.stopping.contains(&id)) {
            true => Reason::Left { voter, why: Leave::Stops },
            false => Reason::SetOffline { voter, fault },
        }
    }

    /// Whether a removal is unanswered: it waits to be sent, or is in flight.
    pub fn is_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// Answers waiting removals with an unknown outcome. Their callers ask the next primary.
    pub fn give_up(&mut self, out: &mut Effects) {
        let requests = std::mem::take(&mut self.waiting).into_iter().map(|(request, _)| request);
        out.answer_all(requests, &Answer::Failed(OperationError::OutcomeUnknown))
    }

    fn done(&mut self, voter: &Voter, answer: &OperatorAnswer, out: &mut Effects) {
        let requests = self.waiting.extract_if(.., |(_, removed)| removed == voter).map(|(request, _)| request);
        out.answer_all(requests, &Answer::Operator(answer.clone()))
    }
}

impl Coordinator {
    pub(super) fn copies_min(&self) -> usize {
        usize::try_from(self.limits.replicas_min).unwrap_or(usize::MAX).max(1)
    }

    /// The reason why this peer should leave, if any.
    fn leave_reason(&self, peer: &Peer) -> Option<Leave> {
        let is_me = peer.voter == self.me.voter;
        let has_asked = peer.voter.node().is_some_and(|id| self.leaving.drained.contains(&id));
        match self.leaving.members.is_removed(peer) {
            true => Some(Leave::Removed),
            false => (has_asked || (is_me && self.leaving.draining)).then_some(Leave::Drained),
        }
    }

    /// Returns a refusal if too few replicas would remain without this replica and all others that will leave.
    fn min_replicas_refusal(&self, view: &View, voter: &Voter) -> Option<OperatorRefusal> {
        let goes = |peer: &Peer| {
            let is_asked_for = self.leaving.waiting.iter().any(|(_, whom)| *whom == peer.voter);
            peer.voter == *voter || is_asked_for || self.leave_reason(peer).is_some()
        };
        let left = view.replica_peers().filter(|peer| !goes(peer)).count();
        let needed = self.copies_min();
        let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        let voter = voter.clone();
        match left {
            _ if view.seat(&voter).is_none() || voter.node().is_none() || left >= needed => None,
            0 => Some(OperatorRefusal::LastCopy { voter }),
            _ => Some(OperatorRefusal::TooFew { voter, left: number(left), needed: number(needed) }),
        }
    }

    /// The reason to refuse a removal, if any.
    fn removal_refusal(&self, view: &View, voter: &Voter) -> Option<OperatorRefusal> {
        let is_known = self.leaving.members.knows(voter) || view.seat(voter).is_some();
        if is_known {
            self.min_replicas_refusal(view, voter)
        } else {
            Some(OperatorRefusal::Unknown { voter: voter.clone() })
        }
    }

    pub(super) fn on_operator(&mut self, now: Now, request: RequestId, call: OperatorRequest, out: &mut Effects) {
        match call {
            OperatorRequest::Remove { voter } => self.on_remove(now, request, voter, out),
            OperatorRequest::Drain { on } => self.on_drain(now, request, on, out),
            OperatorRequest::PrepareShutdown { on } => {
                out.log(if on { "prepared for a shutdown" } else { "not prepared for a shutdown any more" });
                out.notify(Note::PrepareShutdown { on });
                out.answer(request, Answer::Operator(OperatorAnswer::Prepared { on }))
            }
            // The actors send `Input::Upgrade` instead, which has the versions of the other processes.
            OperatorRequest::Upgrade => self.on_upgrade(now, request, &KnownVersions::new(), out),
        }
    }

    /// A refusal or a repeated answer depends on this primary's state, so the view is confirmed first, as for a
    /// read.
    fn on_remove(&mut self, now: Now, request: RequestId, voter: Voter, out: &mut Effects) {
        let leads = matches!(self.phase, Phase::Serving | Phase::Recovering);
        let view = match &self.view {
            Some(view) if leads => view.clone(),
            _ => return out.answer(request, Answer::Failed(self.not_primary())),
        };
        if self.leaving.waiting.len() >= WAITING_MAX {
            return out.answer(request, Answer::Failed(OperationError::Overloaded));
        }
        let known = match self.leaving.members.has_left(&voter) {
            true => Some(OperatorAnswer::Removed),
            false => self.removal_refusal(&view, &voter).map(OperatorAnswer::Refused),
        };
        if let Some(answer) = known {
            return out.notify(Note::AnswerWhenConfirmed { request, answer: Answer::Operator(answer) });
        }
        self.leaving.waiting.push((request, voter));
        if self.phase == Phase::Serving {
            self.advance(now, out);
        }
    }

    /// Starts the next removal. Its entry is sent once its lock is held.
    pub(super) fn form_removal(&mut self, now: Now, out: &mut Effects) {
        assert!(self.committing.is_empty(), "a removal waits until all earlier entries are acknowledged (R-25)");
        while let Some((_, voter)) = self.leaving.waiting.first().cloned() {
            let refusal = self.view.as_ref().and_then(|view| self.removal_refusal(view, &voter));
            let answer = match refusal {
                // An entry from an earlier view has removed the voter. Every replica of this view holds that entry.
                _ if self.leaving.members.has_left(&voter) => OperatorAnswer::Removed,
                // Since the request, the view has shrunk, or has lost a voter that no view entry ever listed.
                Some(refusal) => OperatorAnswer::Refused(refusal),
                None => return self.lock_then_log(now, Batch::Remove(voter), out),
            };
            self.leaving.done(&voter, &answer, out);
        }
        self.advance(now, out);
    }

    /// Answers the callers of a removal or an upgrade that every replica has committed.
    pub(super) fn answer_operator(&mut self, batch: &Batch, out: &mut Effects) {
        match batch {
            Batch::Remove(voter) => self.leaving.done(voter, &OperatorAnswer::Removed, out),
            Batch::Upgrade(version) => self.upgrade.done(*version, out),
            Batch::Operations { .. } | Batch::Abort { .. } | Batch::View(_) | Batch::ViewStats(_) => {}
        }
    }

    pub(super) fn on_members(&mut self, now: Now, members: Members, out: &mut Effects) {
        self.leaving.members = members;
        self.evict_leavers(now, out)
    }

    /// drains this node, or ends its drain.
    fn on_drain(&mut self, now: Now, request: RequestId, on: bool, out: &mut Effects) {
        let me = self.me.clone();
        let refusal = match &self.view {
            _ if !on => None,
            _ if me.voter.node().is_none() => Some(OperatorRefusal::HoldsNothing { voter: me.voter.clone() }),
            Some(view) if view.lists(&me) => self.min_replicas_refusal(view, &me.voter),
            Some(_) | None => None,
        };
        if let Some(refusal) = refusal {
            return out.answer(request, Answer::Operator(OperatorAnswer::Refused(refusal)));
        }
        self.leaving.draining = on;
        out.log(if on { "drained: leaves the view, and stays out" } else { "not drained any more" });
        out.notify(Note::Draining { on });
        let answer = if on { OperatorAnswer::Draining } else { OperatorAnswer::DrainEnded };
        out.answer(request, Answer::Operator(answer));
        self.evict_leavers(now, out);
    }

    /// another replica is drained.
    pub(super) fn on_let_me_go(&mut self, now: Now, from: &Peer, view: ViewNumber, out: &mut Effects) {
        // a drained node outside the view does not ask to join, so it learns of its removal only here.
        let is_outside = self.phase == Phase::Serving && self.view.as_ref().is_some_and(|known| !known.lists(from));
        if is_outside && self.leaving.members.is_removed(from) {
            return out.send(&from.address, PeerMessage::Removed { incarnation: from.incarnation });
        }
        match self.voting_replica(from, view) {
            Some(id) if self.leaving.drained.insert(id) => self.evict_leavers(now, out),
            Some(_) | None => {} // Already leaving, or waiting until it can be spared.
        }
    }

    /// Requests a view without the leaving voters, as far as `copies_min` replicas remain. This node leaves last.
    pub(super) fn evict_leavers(&mut self, now: Now, out: &mut Effects) {
        let hands_over = matches!(self.phase, Phase::HandingOver { .. });
        self.leaving.retry_at = if hands_over { Some(now.elapsed.plus(self.timing.election_retry_ms)) } else { None };
        if self.phase != Phase::Serving {
            return;
        }

        let Some(view) = self.view.clone() else { return };
        let mut spare = view.replicas.len().saturating_sub(self.copies_min());
        let mut reasons = Vec::new();
        for peer in view.others(&self.me.voter) {
            let is_replica = peer.voter.node().is_some();
            let Some(why) = self.leave_reason(&peer) else { continue };
            if is_replica && spare == 0 {
                continue;
            }
            spare -= usize::from(is_replica);
            reasons.push(Reason::Left { voter: peer.voter, why });
        }
        let own = if spare > 0 { self.leave_reason(&self.me) } else { None };
        if reasons.is_empty() && own.is_none() {
            return;
        }
        self.leaving.retry_at = Some(now.elapsed.plus(self.timing.election_retry_ms));
        match own {
            Some(why) if reasons.is_empty() => self.hand_over(now, None, Some(why), out),
            _ => self.ask_next_view(now, reasons, out),
        }
    }

    /// finishes the entries in flight, then requests the next view. `None` picks the highest other replica.
    pub(super) fn hand_over(&mut self, now: Now, to: Option<NodeId>, leaves: Option<Leave>, out: &mut Effects) {
        if self.phase != Phase::Serving {
            return;
        }
        let Some(view) = self.view.clone() else { return };
        let others = || view.replicas.keys().copied().filter(|id| Voter::Replica(*id) != self.me.voter);
        let wanted = to.map_or_else(|| others().max(), |to| others().find(|id| *id == to));
        let Some(target) = wanted else { return };
        self.phase = Phase::HandingOver { to: target, leaves, since: now.elapsed };
        self.cancel_unsent(out);
        self.reject_queued(&Answer::Failed(self.not_primary()), out);
        out.log(format!("hands over to node {target}"));
        self.advance(now, out);
    }

    /// This process was asked to stop.
    pub(super) fn on_stop(&mut self, now: Now, out: &mut Effects) {
        let is_secondary = |view: &&View| view.lists_replica(&self.me) && !view.is_primary(&self.me);
        if let Some(primary) = self.view.as_deref().filter(is_secondary).and_then(View::primary_peer) {
            out.send(&primary.address, PeerMessage::Stopping { view: self.view_number() });
        }
        self.hand_over(now, None, Some(Leave::Stops), out)
    }

    pub(super) fn on_stopping(&mut self, from: &Peer, view: ViewNumber) {
        self.leaving.stopping.extend(self.voting_replica(from, view));
    }

    pub(super) fn on_take_over(&mut self, now: Now, from: &Peer, view: ViewNumber, out: &mut Effects) {
        if let Some(id) = self.voting_replica(from, view) {
            self.hand_over(now, Some(id), None, out);
        }
    }
}
