//! The primary's side of slow replicas: reports for whom writes wait, and acts on the verdict.
//!
//! Not here: the accounts and the verdict (`delay/`).

use super::flight::{Flight, Stage};
use super::{Coordinator, Phase};
use crate::change::{Leave, LeaveCause};
use crate::delay::{Stall, Wait};
use crate::ids::{Millis, NodeId, Now, ViewNumber, Voter};
use crate::machine::{Effects, Note};
use crate::probation::Record;
use crate::view::View;

/// A batch that takes longer is recorded for operators.
const STALL_MS_MIN: u64 = 1_000;
const STALLS_MAX: usize = 50;

impl Coordinator {
    /// Reports that `node` is, or was, the only replica whose answer this stage lacks. Call it before that answer
    /// changes `heard_at`.
    pub(super) fn report_wait(&self, now: Now, flight: &mut Flight, node: NodeId, out: &mut Effects) {
        let limit_ms = self.timing.slow_replica_limit_ms;
        // If the timer for the resend has not fired in time, this node was frozen itself.
        let until = now.elapsed.min(flight.resend_at.plus(limit_ms));
        if until.since(flight.heard_at) <= limit_ms {
            return;
        }
        flight.slowest = flight.slowest.max(Some((until.since(flight.heard_at), node)));
        // An acknowledgement queues behind the next entry, so that entry's size counts too.
        let last_bytes = self.last_sent.as_ref().map_or(0, |last| last.size_hint());
        let from = flight.heard_at.plus((flight.entry.size_hint().max(last_bytes) >> 10) as u64);
        let last_vote = flight.last_vote.filter(|(id, _)| *id == node && flight.stage == Stage::Committing);
        let wait = Wait { node, from, until, earlier_ms: last_vote.map_or(0, |(_, ms)| ms) };
        if flight.stage == Stage::Voting {
            flight.last_vote = Some((node, until.since(from)));
        }
        if Voter::Replica(node) != self.me.voter {
            out.notify(Note::Waited { view: self.view_number(), wait });
        }
    }

    /// Reports a wait that goes on, at the time of a resend.
    pub(super) fn report_missing(&self, now: Now, view: &View, flight: &mut Flight, out: &mut Effects) {
        if now.elapsed > flight.resend_at.plus(self.timing.slow_replica_limit_ms) {
            flight.heard_at = now.elapsed; // This node was frozen, so the answer may be waiting unread.
        }
        if let [node] = flight.missing(view).collect::<Vec<_>>()[..] {
            self.report_wait(now, flight, node, out);
        }
    }

    /// the fault of replicas that have not answered since `since`, if they may be set offline for it.
    pub(super) fn timeout_fault(&self, now: Now, view: &View, silent: usize, since: Millis) -> Option<LeaveCause> {
        let ms = match view.replicas.len().saturating_sub(silent) >= self.limits.copies_floor() {
            true => self.timing.vote_timeout_ms,
            false => self.timing.dead_ms(),
        };
        (now.elapsed.since(since) >= ms).then_some(LeaveCause::Slow { ms })
    }

    /// The campaign checks the floor of copies again, because other replicas may fail meanwhile.
    pub(super) fn on_set_aside(
        &mut self,
        now: Now,
        view: ViewNumber,
        node: NodeId,
        fault: LeaveCause,
        out: &mut Effects,
    ) {
        if view != self.view_number() || !matches!(self.phase, Phase::Serving | Phase::Recovering) {
            return;
        }
        if Voter::Replica(node) != self.me.voter {
            self.set_offline(now, &[node], fault, out);
        } else if let LeaveCause::Lagging { part, .. } = fault {
            self.hand_over(now, None, Some(Leave::Lags(part)), out);
        }
    }

    /// called when this node begins to lead. A learner whose fault has caused this very view is not awaited.
    pub(super) fn await_learner(&mut self, now: Now) {
        let may_come = |view: &View, learner: &Record| {
            learner.at != view.cause.at && !self.leaving.members.is_removed(&learner.peer())
        };
        let has_learner = |view: &View| view.learners().any(|learner| may_come(view, learner));
        let is_awaited = self.view.as_deref().is_some_and(|view| view.replicas.len() == 1 && has_learner(view));
        self.awaits_learner_until = is_awaited.then(|| now.elapsed.plus(self.timing.dead_ms() / 2));
    }

    /// Records a finished batch for operators, if it took long.
    pub(super) fn record_stall(&mut self, now: Now, flight: &Flight, ms: u64, out: &mut Effects) {
        if ms <= STALL_MS_MIN || flight.clients.is_none() {
            return;
        }
        let node = flight.slowest.filter(|(waited_ms, _)| *waited_ms >= ms / 4).map(|(_, node)| node);
        let stall = Stall { at: now.wall, ms, node };
        out.log(stall.to_string());
        self.tally.stalls += 1;
        self.stalls.truncate(STALLS_MAX - 1);
        self.stalls.push_front(stall);
    }
}
