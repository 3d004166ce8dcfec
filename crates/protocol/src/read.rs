//! Reads: a confirmation of the view, then the store (section 6).
//!
//! A primary that was deposed without knowing it would answer from a stale store. So a quorum, including this node,
//! must confirm the view before a read is answered. A voter confirms if the view is still its own and it has accepted
//! no next view. One round serves every read that arrived before the round began.
//!
//! A read takes no lock, so it neither waits for an entry that is out for votes, nor delays one. It still sees every
//! entry that was decided before it arrived (S6). The coordinator has sent that entry's `Commit` to this node's own
//! replica, which handles its own node's messages in order. So the store gets the entry before the replica confirms.
//!
//! - The next round begins when the last one ends, or after `OVERLAP_MS`. So a distant quorum costs one round trip.
//! - "No such message" needs a confirmation too. So do answers that the coordinator read from the store.
//! - The primary asks only the quorum that answered fastest in the last full round. It asks all voters if one of that
//!   quorum is late or refuses, and once every `heartbeat_interval_ms`.
//! - An answer counts only for the view and round of its request. `accepted` never turns into a yes in this view. So
//!   the campaign is asked periodically to finish the half-decided view: the next view that a voter has accepted.
//! - A read fails with `not_primary` after `heartbeat_timeout_ms` without a confirmation.
//! - A new view or a step-down fails every read with `not_primary`, even if this node leads again. The caller retries.
//!
//! Not here: running a query (`store.rs`), and a voter's answer (`replica/voting.rs`).

use crate::change::Reason;
use crate::ids::{Index, Millis, Now, Peer, RequestId, ViewNumber, Voter};
use crate::machine::{Effects, Input, Machine, Note, Setup, misrouted};
use crate::message::{PeerMessage, PeerMessage as P, Refusal};
use crate::operation::{Answer, OperationError, Receipt};
use crate::status::NodeStatus;
use crate::storage::{StorageEvent, StorageRequest};
use crate::view::View;
use lockstep_chat::{Found, Query};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Reads wait this long for a running round. On a fast network they then share the next one.
const OVERLAP_MS: u64 = 5;
const ROUNDS_MAX: usize = 16;

#[derive(Clone, Debug)]
enum Stage {
    /// Waits for a confirmation.
    Query(Query),
    /// The answer is known, and waits for a confirmation.
    Answer(Answer),
    /// The store runs the query.
    Reading,
}

/// An unanswered read, or an answer of the coordinator that waits for a confirmation.
#[derive(Clone, Debug)]
struct Read {
    stage: Stage,
    /// The timeout. `None` while the store runs the query.
    until: Option<Millis>,
}

/// One confirmation of the view.
#[derive(Clone, Debug)]
struct Round {
    number: u64,
    /// `None` means all voters.
    asked: Option<BTreeSet<Voter>>,
    answered: BTreeSet<Voter>,
    yes: BTreeSet<Voter>,
    reads: Vec<RequestId>,
    began_at: Millis,
    resend_at: Millis,
}

#[derive(Clone, Debug)]
pub struct Reads {
    setup: Setup,
    view: Option<Arc<View>>,
    serving: Option<ViewNumber>,
    reads: BTreeMap<RequestId, Read>,
    timers: BTreeSet<(Millis, RequestId)>,
    /// Reads that wait for the next round.
    ready: Vec<RequestId>,
    /// The oldest first.
    rounds: Vec<Round>,
    /// The quorum that answered fastest in the last full round, and the time of the next full round.
    quickest: Option<(BTreeSet<Voter>, Millis)>,
    /// Counts rounds over the process's lifetime, so that an answer of an older one never counts.
    round_count: u64,
    /// The view whose half-decided successor the campaign was asked to finish, and when to ask again.
    finish_requested: Option<(ViewNumber, Millis)>,
}

impl Reads {
    pub fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            view: None,
            serving: None,
            reads: BTreeMap::new(),
            timers: BTreeSet::new(),
            ready: Vec::new(),
            rounds: Vec::new(),
            quickest: None,
            round_count: 0,
            finish_requested: None,
        }
    }

    fn serving_view(&self) -> Option<&Arc<View>> {
        self.view.as_ref().filter(|view| self.serving == Some(view.number))
    }

    /// Names the primary to ask instead, but never this node: it may be the view's primary without serving.
    fn not_primary(&self) -> Answer {
        let me = self.setup.me.voter.node();
        let view = self.view.as_ref().map_or(ViewNumber(0), |view| view.number);
        let primary = self.view.as_ref().map(|view| view.primary).filter(|primary| Some(*primary) != me);
        Answer::Failed(OperationError::NotPrimary { view, primary })
    }

    /// The round begins after the last of these reads, so that they share it.
    fn on_reads(&mut self, now: Now, queries: Vec<(RequestId, Query)>, out: &mut Effects) {
        for (request, query) in queries {
            self.on_read(now, request, query, out);
        }
        self.begin_round(now, out);
    }

    fn on_read(&mut self, now: Now, request: RequestId, query: Query, out: &mut Effects) {
        if self.serving_view().is_none() {
            return out.answer(request, self.not_primary());
        }
        if self.reads.len() >= self.setup.limits.queue_ops_max {
            return out.answer(request, Answer::Failed(OperationError::Overloaded));
        }
        self.enqueue(now, request, Stage::Query(query));
    }

    fn on_answer_when_confirmed(&mut self, now: Now, request: RequestId, answer: Answer, out: &mut Effects) {
        if self.serving_view().is_none() {
            return out.answer(request, self.not_primary());
        }
        // `queue_ops_max` does not apply. The answer is already known, and `overloaded` would hide it from the caller.
        self.enqueue(now, request, Stage::Answer(answer));
        self.begin_round(now, out);
    }

    /// Makes the read wait for a confirmation that begins now or later.
    fn enqueue(&mut self, now: Now, request: RequestId, stage: Stage) {
        self.put(request, stage, Some(now.elapsed.plus(self.setup.timing.heartbeat_timeout_ms)));
        self.ready.push(request);
    }

    /// When the next round may begin, if a read waits for it.
    fn next_round_at(&self) -> Option<Millis> {
        let at = self.rounds.last().map_or(Millis(0), |round| round.began_at.plus(OVERLAP_MS));
        (!self.ready.is_empty() && self.rounds.len() < ROUNDS_MAX).then_some(at)
    }

    fn begin_round(&mut self, now: Now, out: &mut Effects) {
        if self.next_round_at().is_none_or(|at| now.elapsed < at) {
            return;
        }
        assert!(self.serving.is_some(), "only a serving primary confirms its view (section 6)");
        self.round_count += 1;
        self.rounds.push(Round {
            number: self.round_count,
            asked: self.quorum_to_ask(now),
            answered: BTreeSet::new(),
            yes: BTreeSet::new(),
            reads: std::mem::take(&mut self.ready),
            began_at: now.elapsed,
            resend_at: now.elapsed,
        });
        self.ask(now, self.rounds.len() - 1, out);
    }

    /// A quorum that is likely to answer soon. None when it is time to ask everybody.
    fn quorum_to_ask(&self, now: Now) -> Option<BTreeSet<Voter>> {
        let alone = BTreeSet::from([self.setup.me.voter.clone()]);
        if self.view.as_ref().is_some_and(|view| view.is_quorum(&alone)) {
            return Some(alone);
        }
        self.quickest.as_ref().filter(|(_, until)| now.elapsed < *until).map(|(quorum, _)| quorum.clone())
    }

    /// Asks the voters that have not answered this round. The local replica gets a message too, because only it knows
    /// what it has accepted.
    fn ask(&mut self, now: Now, round_index: usize, out: &mut Effects) {
        let (Some(view), Some(round)) = (&self.view, self.rounds.get_mut(round_index)) else { return };
        round.resend_at = now.elapsed.plus(self.setup.timing.resend_ms);
        let me = &self.setup.me;
        let is_asked = |peer: &Peer| {
            !round.answered.contains(&peer.voter)
                && round.asked.as_ref().is_none_or(|asked| asked.contains(&peer.voter))
        };
        for peer in view.voters().filter(is_asked) {
            let address = if peer.voter == me.voter { &me.address } else { &peer.address };
            out.send(address, PeerMessage::Confirm { view: view.number, round: round.number });
        }
    }

    fn on_confirmed(&mut self, now: Now, from: &Peer, number: u64, no: Option<Refusal>, out: &mut Effects) {
        let Some(view) = self.serving_view().filter(|view| view.lists(from)).cloned() else { return };
        let Some(round_index) = self.rounds.iter().position(|round| round.number == number) else { return };
        let round = &mut self.rounds[round_index];
        round.answered.insert(from.voter.clone());
        let are_others_needed = no.is_some() && round.asked.take().is_some();
        // After `StaleView`, the later view arrives in a separate message.
        if no.is_none() {
            round.yes.insert(from.voter.clone());
        }
        let is_confirmed = round.yes.contains(&self.setup.me.voter) && view.is_quorum(&round.yes);
        if let Some(Refusal::Accepted(_)) = no {
            self.on_half_decided(now, view.number, &from.voter, out);
        }
        if is_confirmed {
            self.finish_round(now, &view, round_index, out);
        } else if are_others_needed {
            self.ask(now, round_index, out);
        }
    }

    fn on_half_decided(&mut self, now: Now, view: ViewNumber, voter: &Voter, out: &mut Effects) {
        if self.finish_requested.is_some_and(|(asked, again)| asked == view && now.elapsed < again) {
            return;
        }
        // Again after a while: the campaign may have been outbid.
        self.finish_requested = Some((view, now.elapsed.plus(self.setup.timing.heartbeat_timeout_ms)));
        out.notify(Note::ChangeView { view, reasons: vec![Reason::Unfinished { voter: voter.clone() }] });
    }

    fn finish_round(&mut self, now: Now, view: &View, round_index: usize, out: &mut Effects) {
        let round = self.rounds.remove(round_index);
        assert!(round.yes.contains(&self.setup.me.voter), "the primary has confirmed its own view too (S2)");
        assert!(view.is_quorum(&round.yes), "a quorum confirms a read (S2)");
        // the witness of a machine that is set aside may be quick now, and freeze in the next round.
        let is_aside = |voter: &Voter| view.seat(voter).is_some_and(|seat| view.is_machine_aside(&seat.address));
        if round.asked.is_none() && !round.yes.iter().any(is_aside) {
            self.quickest = Some((round.yes, now.elapsed.plus(self.setup.timing.heartbeat_interval_ms)));
        }
        for request in round.reads {
            self.serve(request, out);
        }
        self.begin_round(now, out);
    }

    fn serve(&mut self, request: RequestId, out: &mut Effects) {
        match self.take(request) {
            Some(Stage::Query(query)) => {
                self.put(request, Stage::Reading, None);
                out.storage(StorageRequest::Query { request, query });
            }
            Some(Stage::Answer(answer)) => out.answer(request, answer),
            None | Some(Stage::Reading) => {} // Given up while the round ran.
        }
    }

    fn on_queried(&mut self, request: RequestId, found: Result<Found, OperationError>, at: Index, out: &mut Effects) {
        let (Some(view), Some(Read { stage: Stage::Reading, .. })) = (self.serving, self.reads.get(&request)) else {
            return;
        };
        self.take(request);
        let receipt = Receipt { view, index: at, copies: 0 };
        out.answer(request, found.map_or_else(Answer::Failed, |found| Answer::Read(found, receipt)));
    }

    fn on_view_changed(&mut self, view: Arc<View>, out: &mut Effects) {
        if self.view.as_ref().is_some_and(|known| known.number >= view.number) {
            return;
        }
        self.view = Some(view);
        self.fail_all(out)
    }

    fn fail_all(&mut self, out: &mut Effects) {
        self.serving = None;
        self.rounds.clear();
        self.quickest = None;
        self.ready.clear();
        self.timers.clear();
        out.answer_all(std::mem::take(&mut self.reads).into_keys(), &self.not_primary());
    }

    fn give_up_late(&mut self, now: Now, out: &mut Effects) {
        while let Some((_, request)) = self.timers.first().copied().filter(|(until, _)| *until <= now.elapsed) {
            self.take(request);
            out.answer(request, self.not_primary());
        }
        let reads = &self.reads;
        self.ready.retain(|request| reads.contains_key(request));
        self.rounds.retain(|round| round.reads.iter().any(|request| reads.contains_key(request)));
    }

    fn put(&mut self, request: RequestId, stage: Stage, until: Option<Millis>) {
        self.take(request);
        self.timers.extend(until.map(|until| (until, request)));
        self.reads.insert(request, Read { stage, until });
    }

    fn take(&mut self, request: RequestId) -> Option<Stage> {
        let Read { stage, until } = self.reads.remove(&request)?;
        if let Some(until) = until {
            let was_set = self.timers.remove(&(until, request));
            assert!(was_set, "each waiting read has its timer");
        }
        Some(stage)
    }
}

impl Machine for Reads {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Reads(queries) => self.on_reads(now, queries, out),
            Input::Peer(from, P::Confirmed { view, round, refusal }) => {
                if self.serving == Some(view) {
                    self.on_confirmed(now, &from, round, refusal, out);
                }
            }
            Input::Storage(StorageEvent::Queried { request, found, index }) => {
                self.on_queried(request, found, index, out)
            }
            Input::Note(Note::ViewChanged { view }) => self.on_view_changed(view, out),
            Input::Note(Note::Serving { view }) => {
                if self.view.as_ref().is_some_and(|known| known.number == view && known.is_primary(&self.setup.me)) {
                    self.serving = Some(view);
                }
            }
            Input::Note(Note::NotServing { view, .. }) if self.serving == Some(view) => self.fail_all(out),
            Input::Note(Note::NotServing { .. }) => {}
            Input::Note(Note::AnswerWhenConfirmed { request, answer }) => {
                self.on_answer_when_confirmed(now, request, answer, out)
            }
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        let first = self.timers.first().map(|(until, _)| *until);
        first.into_iter().chain(self.next_round_at()).chain(self.rounds.iter().map(|round| round.resend_at)).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        self.give_up_late(now, out);
        for round_index in 0..self.rounds.len() {
            if self.rounds[round_index].resend_at <= now.elapsed {
                self.rounds[round_index].asked = None; // Some voters are late, so ask all.
                self.ask(now, round_index, out);
            }
        }
        self.begin_round(now, out);
    }

    fn check(&self) {
        assert_eq!(self.serving.is_some(), self.serving_view().is_some(), "a primary serves only the view in force");
        assert!(self.serving_view().is_none_or(|view| view.is_primary(&self.setup.me)), "only the primary reads (S2)");
        assert!(self.serving.is_some() || self.reads.is_empty(), "no read outlives its view (S2)");
        assert!(self.serving.is_some() || self.quickest.is_none(), "a quorum counts only in its view");
        assert!(self.serving.is_some() || self.rounds.is_empty(), "no confirmation outlives its view (S2)");
        assert!(self.timers.len() <= self.reads.len(), "a finished read has no timeout");
        assert!(self.ready.is_empty() || !self.rounds.is_empty(), "a read waits only for a running confirmation");
        assert!(self.rounds.len() <= ROUNDS_MAX, "the confirmations are bounded");
        for round in &self.rounds {
            assert!(!round.reads.is_empty(), "a confirmation serves a read");
            let asks_me = round.asked.as_ref().is_none_or(|asked| asked.contains(&self.setup.me.voter));
            assert!(asks_me, "each confirmation asks the primary's own replica (section 6)");
            assert!(round.yes.len() <= round.answered.len(), "only a voter that answered has confirmed");
        }
    }

    fn observe(&self, status: &mut NodeStatus) {
        status.reads_waiting = self.reads.len() as u64;
    }
}

#[cfg(test)]
mod tests;
