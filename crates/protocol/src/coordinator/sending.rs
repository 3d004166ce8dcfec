//! An entry's way through votes, decision and acknowledgements (R-4..R-9).

use super::{Coordinator, Flight, RECENTLY_DECIDED_MAX, Stage};
use crate::change::{LeaveCause, Reason};
use crate::ids::{Address, Attempt, Index, Millis, NodeId, Now, Peer, ViewNumber, Voter};
use crate::lock::LockOwner;
use crate::log::Batch;
use crate::machine::{Effects, Note};
use crate::message::{PeerMessage, Refusal};
use crate::view::View;
use lockstep_chat::Outcome;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The retry interval grows to at most `vote_timeout_ms / RESENDS_MIN`, unless `resend_ms` is longer.
const RESENDS_MIN: u64 = 4;
/// A node was frozen if it notices a deadline late by `vote_timeout_ms / FREEZE_DIVISOR` or more.
const FREEZE_DIVISOR: u64 = 20;

impl Coordinator {
    /// Sends an entry for votes under the next attempt. Aborts a batch after `attempts_max` attempts.
    pub(super) fn send_for_votes(&mut self, now: Now, mut flight: Flight, out: &mut Effects) {
        assert!(self.is_leading(), "only the primary of the view in force asks for votes (R-4)");
        assert!(self.flight.is_none(), "one entry is out for votes at a time (R-1)");
        assert!(flight.entry_lock.is_none() || flight.lock_held, "an entry is sent under its locks (section 6)");
        assert!(self.is_apply_requested(), "the store gets the decided entries before the next is sent (section 12)");
        let attempts = flight.clients.as_ref().map_or(0, |clients| clients.attempts);
        if flight.may_abort() && attempts >= self.limits.attempts_max {
            flight.abort();
        }
        if let Some(clients) = &mut flight.clients {
            clients.attempts += 1;
        }
        self.attempt = self.attempt.next();
        self.tally.attempts += 1;
        self.last_sent = Some(flight.entry.clone());
        flight.attempt = self.attempt;
        self.enter(now, &mut flight, Stage::Voting, out);
        self.flight = Some(flight);
    }

    /// Enters a stage and sends its peer messages.
    fn enter(&self, now: Now, flight: &mut Flight, stage: Stage, out: &mut Effects) {
        flight.stage = stage;
        flight.sent_at.get_or_insert(now.elapsed);
        flight.heard.clear();
        flight.progress_at.clear();
        (flight.asked_at, flight.heard_at) = (now.elapsed, now.elapsed);
        flight.schedule_resend(now, self.timing.resend_ms);
        (flight.deadline, flight.waits_again) = (now.elapsed.plus(self.timing.vote_timeout_ms), false);
        self.send_stage(flight, out)
    }

    /// Sends the stage's message to every replica that has not voted yes or acknowledged, including this node.
    fn send_stage(&self, flight: &Flight, out: &mut Effects) {
        let Some(view) = &self.view else { return };
        let Some(peer_message) = flight.peer_message(view.number, self.last_decided.0) else { return };
        for (_, seat) in view.replicas.iter().filter(|(id, _)| !flight.heard.contains(id)) {
            out.send(&seat.address, peer_message.clone());
        }
    }

    /// The sender's id, if it is a replica of the view that this node leads.
    pub(super) fn voting_replica(&self, from: &Peer, view: ViewNumber) -> Option<NodeId> {
        let leads = |known: &&Arc<View>| self.is_leading() && known.number == view && known.lists_replica(from);
        self.view.as_ref().filter(leads).and(from.voter.node())
    }

    pub(super) fn on_vote(&mut self, now: Now, from: NodeId, refusal: Option<Refusal>, out: &mut Effects) {
        let Some(refusal) = refusal else { return self.on_yes(now, from, out) };
        self.tally.vote(Some(&refusal));
        match refusal {
            // The later view arrives in a separate message. `StaleAttempt` is ignored: if no yes follows, the vote
            // times out.
            Refusal::StaleView | Refusal::StaleAttempt => {}
            // finish the half-decided view, unless that was requested recently. This vote is not a fault.
            Refusal::Accepted(_) if self.campaign_until.is_some() => {}
            Refusal::Accepted(_) => {
                self.ask_next_view(now, vec![Reason::Unfinished { voter: Voter::Replica(from) }], out)
            }
            Refusal::Gap(end) => self.fill_gap(now, from, end, out),
            // a primary aborts only its own batches. Any other entry may be committed, so it is sent again.
            Refusal::LockTimeout | Refusal::Malformed if self.may_abort() => self.abort(now, out),
            Refusal::LockTimeout => {
                if let Some(flight) = &mut self.flight {
                    flight.deadline = now.elapsed.plus(self.timing.vote_timeout_ms);
                }
            }
            Refusal::Storage => self.set_offline(now, &[from], LeaveCause::Storage, out),
            Refusal::Malformed => self.set_offline(now, &[from], LeaveCause::Malformed, out),
        }
    }

    fn on_yes(&mut self, now: Now, from: NodeId, out: &mut Effects) {
        let (Some(view), Some(mut flight)) = (self.view.clone(), self.flight.take()) else { return };
        assert!(view.replicas.contains_key(&from), "only replicas of the view vote (R-9)");
        if self.hear(now, &view, &mut flight, from, out) {
            self.tally.vote(None);
        }
        if flight.is_complete(&view) { self.decide(now, flight, out) } else { self.flight = Some(flight) }
    }

    /// Records a yes vote or an acknowledgement. Returns false for a repeated one.
    fn hear(&mut self, now: Now, view: &View, flight: &mut Flight, from: NodeId, out: &mut Effects) -> bool {
        if !flight.heard.insert(from) {
            return false;
        }
        if flight.is_complete(view) {
            self.report_wait(now, flight, from, out);
        }
        flight.heard_at = now.elapsed;
        self.answered_at.insert(from, now.elapsed);
        true
    }

    /// the entry is decided. The decision needs no record of its own.
    fn decide(&mut self, now: Now, mut flight: Flight, out: &mut Effects) {
        assert_eq!(flight.stage, Stage::Voting, "only votes decide an entry (R-6)");
        assert!(self.me.voter.node().is_some_and(|id| flight.heard.contains(&id)), "the primary has voted too (R-6)");
        assert_eq!(flight.attempt, self.attempt, "only votes on the latest attempt decide (R-9)");
        assert!(self.view.as_ref().is_some_and(|view| flight.is_complete(view)), "all replicas have voted yes (R-6)");
        flight.decided = true;
        self.last_decided = (flight.entry.index, flight.entry.hash);
        self.recently_decided.push_back((flight.attempt, flight.entry.clone()));
        if self.recently_decided.len() > RECENTLY_DECIDED_MAX {
            self.recently_decided.pop_front();
        }
        self.unlogged.on_decided(&flight.entry.batch);
        self.paced_until = if self.pace_ms > 0 { now.elapsed.plus(self.pace_ms) } else { Millis(0) };
        self.enter(now, &mut flight, Stage::Committing, out);
        self.committing.push_back(flight);
    }

    pub(super) fn may_abort(&self) -> bool {
        self.flight.as_ref().is_some_and(Flight::may_abort)
    }

    fn abort(&mut self, now: Now, out: &mut Effects) {
        let Some(mut flight) = self.flight.take() else { return };
        flight.abort();
        out.log(format!("batch at index {} is aborted: a replica could not vote for it", flight.entry.index));
        self.send_for_votes(now, flight, out);
    }

    /// sends the missing entries under their attempts of this view, and then the entry in flight again.
    fn fill_gap(&mut self, now: Now, from: NodeId, end: Index, out: &mut Effects) {
        let Some(view) = self.view.clone() else { return };
        let Some(seat) = view.replicas.get(&from) else { return };
        let missing: Vec<_> = self.recently_decided.iter().filter(|(_, entry)| entry.index > end).cloned().collect();
        if missing.first().is_none_or(|(_, entry)| entry.index != end.next()) {
            return self.set_offline(now, &[from], LeaveCause::Gap, out);
        }
        for (attempt, entry) in missing {
            let commit_index = entry.index.before();
            out.send(&seat.address, PeerMessage::Prepare { view: view.number, attempt, entry, commit_index });
        }
        if let Some(peer_message) =
            self.flight.as_ref().and_then(|flight| flight.peer_message(view.number, self.last_decided.0))
        {
            out.send(&seat.address, peer_message);
        }
    }

    pub(super) fn on_committed(&mut self, now: Now, from: NodeId, asked: (Attempt, Index), out: &mut Effects) {
        let Some(view) = self.view.clone() else { return };
        let of =
            |flight: &&mut Flight| (flight.attempt, flight.entry.index) == asked && flight.stage == Stage::Committing;
        let mut committing = std::mem::take(&mut self.committing);
        if let Some(flight) = committing.iter_mut().find(of) {
            self.hear(now, &view, flight, from, out);
        }
        self.committing = committing;
        self.finish_complete(now, out)
    }

    /// releases the locks early. The store serves requests in order, so the next lock owner sees the change.
    pub(super) fn on_applying(&mut self, now: Now, index: Index, out: &mut Effects) {
        let decided = self.committing.iter_mut().filter(|flight| flight.stage == Stage::Committing);
        for flight in decided.filter(|flight| flight.entry.index <= index) {
            flight.is_apply_requested = true;
            out.release(flight.locks_to_release());
        }
        self.queue.restart_waits(now.elapsed.plus(self.timing.lock_timeout_ms));
        self.advance(now, out);
    }

    pub(super) fn on_applied(&mut self, now: Now, index: Index, mut outcomes: Vec<Outcome>, out: &mut Effects) {
        let waiting = self.committing.iter_mut().chain(&mut self.flight).chain(&mut self.inherited);
        for flight in waiting.filter(|flight| flight.entry.index == index) {
            flight.applied = true;
            if let Some(clients) = &mut flight.clients {
                clients.outcomes.get_or_insert_with(|| std::mem::take(&mut outcomes));
            }
        }
        for (_, clients) in self.settled.iter_mut().filter(|(at, _)| *at == index) {
            clients.outcomes.get_or_insert_with(|| std::mem::take(&mut outcomes));
        }
        self.finish_complete(now, out);
        self.answer_settled(out);
    }

    /// clients are answered only after every replica of the view has acknowledged the commit.
    fn finish_complete(&mut self, now: Now, out: &mut Effects) {
        let Some(view) = self.view.clone() else { return };
        let is_done =
            |flight: &Flight| flight.stage == Stage::Committing && flight.is_complete(&view) && flight.applied;
        let done: VecDeque<Flight>;
        (done, self.committing) = std::mem::take(&mut self.committing).into_iter().partition(is_done);
        if done.is_empty() {
            return;
        }
        for mut flight in done {
            let ms = now.elapsed.since(flight.sent_at.unwrap_or(now.elapsed));
            self.tally.entry_ms.add(ms);
            self.record_stall(now, &flight, ms, out);
            out.release(flight.locks_to_release());
            self.answer_operator(&flight.entry.batch, out);
            if let Some(clients) = flight.clients {
                let is_abort = matches!(flight.entry.batch, Batch::Abort { .. });
                assert_eq!(clients.aborted, is_abort, "clients learn of an abort exactly if it was committed (S4)");
                self.answer_batch(flight.entry.index, clients, out);
            }
        }
        self.advance(now, out);
    }

    pub(super) fn on_granted(&mut self, now: Now, owner: LockOwner, out: &mut Effects) {
        let waiting = self.flight.iter_mut().chain(self.inherited.iter_mut());
        for flight in waiting.filter(|flight| flight.entry_lock == Some(owner)) {
            flight.lock_held = true;
        }
        let leads = self.is_leading();
        if let Some(flight) = self.flight.take_if(|flight| leads && flight.stage == Stage::Unsent && flight.lock_held) {
            return self.send_for_votes(now, flight, out);
        }
        match owner {
            LockOwner::Ticket(number) if self.queue.granted(number) => self.form_batch(now, out),
            // The ticket was given up meanwhile, or belongs to an entry that cannot be sent yet.
            LockOwner::Ticket(_) | LockOwner::Slot(_) | LockOwner::Test(_) | LockOwner::Join(_) => {}
        }
    }

    /// Repeats unanswered requests, and sets replicas offline that have not answered in time.
    pub(super) fn on_flight_deadlines(&mut self, now: Now, out: &mut Effects) {
        let Some(view) = self.view.clone() else { return };
        let mut idle_since = BTreeMap::new();
        let mut committing = std::mem::take(&mut self.committing);
        let mut voting = self.flight.take();
        for flight in committing.iter_mut().chain(&mut voting) {
            if self.is_timed_out(now, &view, flight, out) {
                for id in flight.missing(&view) {
                    idle_since.entry(id).or_insert(flight.idle_since(id));
                }
            }
        }
        (self.committing, self.flight) = (committing, voting);
        idle_since.retain(|_, since| now.elapsed.since(*since) >= self.timing.vote_timeout_ms);
        if idle_since.keys().any(|id| Voter::Replica(*id) == self.me.voter) {
            return self.step_down("this node's own vote failed", out);
        }
        let Some(&since) = idle_since.values().max() else { return };
        if let Some(fault) = self.timeout_fault(now, &view, idle_since.len(), since) {
            self.set_offline(now, &Vec::from_iter(idle_since.into_keys()), fault, out);
        }
    }

    /// a commit may queue behind the large entry, so the progress counts for it, too.
    pub(super) fn on_progress(&mut self, now: Now, address: &Address) {
        let Some(id) = self.view.as_ref().and_then(|view| view.voter_at(address)?.node()) else { return };
        for flight in self.committing.iter_mut().chain(&mut self.flight) {
            flight.progress_at.insert(id, now.elapsed);
        }
    }

    /// Repeats the requests if that is due. Only a large entry backs off, because its copies make a slow link slower.
    /// On a link that loses messages, each longer pause delays all writes.
    fn is_timed_out(&self, now: Now, view: &View, flight: &mut Flight, out: &mut Effects) -> bool {
        let ms = self.timing.vote_timeout_ms;
        let resend_ms = self.timing.resend_ms;
        if flight.deadline <= now.elapsed {
            // If this node notices the deadline late, it was frozen itself. Votes may be waiting unread.
            let is_late = now.elapsed >= flight.deadline.plus((ms / FREEZE_DIVISOR).max(1)) && !flight.waits_again;
            (flight.deadline, flight.waits_again) = (now.elapsed.plus(ms), is_late);
            if is_late {
                flight.heard_at = now.elapsed;
                flight.schedule_resend(now, resend_ms);
                self.send_stage(flight, out);
            }
            return !is_late;
        }
        if flight.resend_at <= now.elapsed {
            self.report_missing(now, view, flight, out);
            let longer = if flight.is_large() { 2 } else { 1 };
            flight.schedule_resend(now, (longer * flight.resend_ms).min((ms / RESENDS_MIN).max(resend_ms)));
            self.send_stage(flight, out);
        }
        false
    }

    /// A primary whose own vote fails steps down.
    pub(super) fn set_offline(&mut self, now: Now, replicas: &[NodeId], fault: LeaveCause, out: &mut Effects) {
        if replicas.iter().any(|id| Voter::Replica(*id) == self.me.voter) {
            return self.step_down("this node's own vote failed", out);
        }
        let reason = |id: &NodeId| self.leaving.reason(Voter::Replica(*id), fault);
        self.ask_next_view(now, replicas.iter().map(reason).collect(), out)
    }

    /// Asks the campaign for the next view, and sets `campaign_until`.
    pub(super) fn ask_next_view(&mut self, now: Now, reasons: Vec<Reason>, out: &mut Effects) {
        if !self.is_leading() {
            return;
        }
        self.campaign_until = Some(now.elapsed.plus(self.timing.gather_timeout_ms));
        out.notify(Note::ChangeView { view: self.view_number(), reasons });
    }

    pub(super) fn on_silent(&mut self, now: Now, view: ViewNumber, voter: Voter, ms: u64, out: &mut Effects) {
        let listed = self.view.as_ref().is_some_and(|known| known.number == view && known.seat(&voter).is_some());
        // A dead node's last vote may be a little younger than its last heartbeat, so only a recent one counts.
        let answered_at = voter.node().and_then(|id| self.answered_at.get(&id));
        let still_answers = answered_at.is_some_and(|at| now.elapsed.since(*at) < ms / 2);
        if !listed || voter == self.me.voter || still_answers {
            return;
        }
        self.ask_next_view(now, vec![self.leaving.reason(voter, LeaveCause::Silent { ms })], out)
    }

    /// sets an unreachable replica offline if an entry waits for its vote or acknowledgement.
    pub(super) fn on_unreachable(&mut self, now: Now, address: &Address, out: &mut Effects) {
        let Some(view) = &self.view else { return };
        let sent = self.committing.iter().chain(&self.flight).filter(|flight| flight.stage != Stage::Unsent);
        let crashed = sent.flat_map(|flight| flight.missing(view)).find(|id| {
            let seat = view.replicas.get(id);
            Voter::Replica(*id) != self.me.voter && seat.is_some_and(|seat| seat.address == *address)
        });
        if let Some(id) = crashed {
            self.set_offline(now, &[id], LeaveCause::Reset, out);
        }
    }
}
