//! Becoming primary, staying primary across a view change, and stepping down (R-10, R-16, section 2).

use super::{Coordinator, Flight, Phase, Stage};
use crate::ids::{Attempt, Hash, Index, Millis, Now, ViewNumber};
use crate::lock::LockOwner;
use crate::log::{Batch, Entry};
use crate::machine::{Effects, Note};
use crate::operation::{Answer, OperationError};
use crate::version::NEWEST;
use crate::view::View;
use std::sync::Arc;

impl Coordinator {
    /// Unanswered writes wait for `Lead` if the new view directly follows the old one, and names this node as primary.
    /// Otherwise this node gives them up.
    pub(super) fn on_view_changed(&mut self, view: Arc<View>, out: &mut Effects) {
        let was = self.view_number();
        let names_me = view.is_primary(&self.me);
        let number = view.number;
        if !names_me || number != was.next() {
            self.stop_leading(out);
        } else if self.is_leading() {
            self.led = Some(was);
        }
        assert!(number >= was, "the view in force never goes back (section 2)");
        self.upgrade.founding &= number == ViewNumber(1);
        self.unlogged.interrupted(self.oldest_sent_at());
        self.unlogged.view_changed(was, number, names_me);
        // Send nothing until `Lead` arrives: the attempts in flight belong to the old view.
        self.committing.iter_mut().chain(&mut self.flight).for_each(Flight::pause);
        self.leaving.view_changed();
        self.queue.hold();
        self.phase = Phase::NotLeading;
        self.view = Some(view);
        self.campaign_until = None;
    }

    fn oldest_sent_at(&self) -> Option<Millis> {
        self.committing.iter().chain(&self.flight).find_map(|flight| flight.sent_at)
    }

    /// This node's batches keep their clients only if it led the previous view until its end.
    pub(super) fn on_lead(&mut self, now: Now, tail: Vec<Arc<Entry>>, committed: (Index, Hash), out: &mut Effects) {
        let goes_on = self.led.take().is_some_and(|led| led.next() == self.view_number());
        if !goes_on {
            self.stop_leading(out);
            self.keys_clock_base = None;
        }
        self.unlogged.led_at = now.elapsed;
        self.phase = Phase::Recovering;
        self.await_learner(now);
        self.attempt = Attempt(0);
        self.is_view_entry_sent = false;
        self.recently_decided.clear();
        self.last_decided = committed;
        self.inherit(tail, committed, out);
        self.advance(now, out);
    }

    /// Queues the entries to commit again, in order. This node's uncommitted batches keep their clients. The clients of
    /// its committed batches wait for the view entry. A flight with clients matches an entry of `tail` by index alone.
    /// Reason: the flight may already be an abort, while the log still holds the batch.
    ///
    /// The locks of all inherited entries are requested at once. Clients get locks only when this primary serves, or
    /// they could deadlock with these entries.
    fn inherit(&mut self, tail: Vec<Arc<Entry>>, committed: (Index, Hash), out: &mut Effects) {
        let in_flight = self.committing.drain(..).chain(self.flight.take());
        let mut known: Vec<Flight> = in_flight.chain(self.inherited.drain(..)).collect();
        for flight in &mut known {
            flight.stage = Stage::Unsent;
            if flight.entry.index <= committed.0
                && let Some(clients) = flight.clients.take()
            {
                self.settled.push((flight.entry.index, clients));
            }
        }
        let mut end = committed;
        for entry in tail {
            let same = |flight: &Flight| {
                flight.entry.index == entry.index && flight.clients.is_some() || flight.entry == entry
            };
            let at = known.iter().position(same);
            let flight = at.map_or_else(|| Flight::new(entry.clone(), None), |at| known.remove(at));
            end = (flight.entry.index, flight.entry.hash);
            self.inherited.push_back(flight);
        }
        // Sent by this node, but not yet in its own log when the view changed.
        for flight in known {
            if flight.clients.is_some() && flight.entry.index == end.0.next() && flight.entry.prev_hash == end.1 {
                end = (flight.entry.index, flight.entry.hash);
                self.inherited.push_back(flight);
            } else {
                out.release(flight.entry_lock);
            }
        }
        for flight in &mut self.inherited {
            let locks = flight.entry.locks();
            if flight.clients.is_none() && flight.entry_lock.is_none() && !locks.is_empty() {
                let owner = LockOwner::Ticket(self.queue.new_ticket());
                flight.entry_lock = Some(owner);
                out.notify(Note::Acquire { owner, locks });
            }
        }
    }

    /// sends the inherited entries, then the view entry, and then serves. A new cluster also raises its version
    /// before it serves.
    pub(super) fn recover(&mut self, now: Now, out: &mut Effects) {
        assert!(self.flight.is_none() && self.committing.is_empty(), "inherited entries commit one by one (R-16)");
        if let Some(flight) = self.inherited.pop_front() {
            // Strict two-phase locking: an inherited entry is sent once its locks are held.
            if flight.entry_lock.is_none() || flight.lock_held {
                return self.send_for_votes(now, flight, out);
            }
            self.flight = Some(flight);
            return;
        }
        let Some(view) = self.view.clone() else { return };
        if !self.is_view_entry_sent {
            self.is_view_entry_sent = true;
            self.unlogged.finished_at = now.elapsed;
            let entry = Entry::new(self.last_decided.0.next(), self.last_decided.1, Batch::View(view.as_ref().clone()));
            return self.send_for_votes(now, Flight::new(entry.into(), None), out);
        }
        if std::mem::take(&mut self.upgrade.founding) {
            self.upgrade.wanted = Some(NEWEST); // No client may see the older version.
            return self.form_upgrade(now, NEWEST, out);
        }
        self.phase = Phase::Serving;
        let took_ms = self.unlogged.serves(now.elapsed, view.number, self.timing.resend_ms);
        out.log(format!("serves as primary of view {} ({took_ms} ms after it was in force)", view.number));
        out.notify(Note::Serving { view: view.number });
        self.answer_settled(out);
        if let Some(error @ OperationError::TooFewReplicas { .. }) = self.refusal() {
            self.reject_queued(&Answer::Failed(error), out);
        }
        self.queue.serve(now.elapsed.plus(self.timing.lock_timeout_ms));
        self.validate(out);
        self.send_next(now, out);
        self.evict_leavers(now, out);
    }

    /// answers the clients of the batches in `settled` once this primary's next view entry is committed.
    pub(super) fn answer_settled(&mut self, out: &mut Effects) {
        if !matches!(self.phase, Phase::Serving | Phase::HandingOver { .. }) {
            return;
        }
        // An applied abort has an empty list of outcomes.
        let applied: Vec<_> = self.settled.extract_if(.., |(_, clients)| clients.outcomes.is_some()).collect();
        for (index, clients) in applied {
            self.answer_batch(index, clients, out);
        }
    }

    /// unsent operations never took effect. Sent ones may have.
    fn stop_leading(&mut self, out: &mut Effects) {
        self.reject_queued(&Answer::Failed(self.not_primary()), out);
        let flights = self.committing.drain(..).chain(self.flight.take()).chain(self.inherited.drain(..));
        let mut batches: Vec<_> = self.settled.drain(..).map(|(_, clients)| clients).collect();
        for flight in flights {
            out.release(flight.entry_lock);
            batches.extend(flight.clients);
        }
        for clients in batches {
            out.release(clients.tickets);
            let requests = clients.operations.into_iter().flat_map(|(_, pending)| pending.requests);
            out.answer_all(requests, &Answer::Failed(OperationError::OutcomeUnknown));
        }
        self.leaving.give_up(out);
        self.upgrade.give_up(out);
        self.led = None;
        self.unlogged.forget();
        self.pace_ms = 0;
        self.paced_until = Millis(0);
    }

    /// Gives this answer to all unsent operations. They never took effect.
    pub(super) fn reject_queued(&mut self, answer: &Answer, out: &mut Effects) {
        let requests = self.queue.clear(out).into_iter().flat_map(|pending| pending.requests);
        out.answer_all(requests, answer);
    }

    pub(super) fn step_down(&mut self, reason: &str, out: &mut Effects) {
        if !self.is_leading() {
            return;
        }
        out.log(format!("is primary of view {} no more: {reason}", self.view_number()));
        // Announce this before any lock is released. A waiter, above all a join, must not treat this node as primary.
        out.notify(Note::NotServing { view: self.view_number(), can_lead: false });
        self.unlogged.interrupted(self.oldest_sent_at());
        self.stop_leading(out);
        self.phase = Phase::NotLeading;
    }

    pub(super) fn on_campaign_failed(&mut self, now: Now, cannot_lead: bool, reason: &str, out: &mut Effects) {
        let is_own = self.campaign_until.take().is_some();
        if cannot_lead {
            return self.step_down(reason, out);
        }
        // A failed campaign for a witness does not cancel a hand-over whose campaign has not begun.
        if is_own && let Phase::HandingOver { to, .. } = self.phase {
            out.log(format!("the hand-over to node {to} has failed, so this node serves again: {reason}"));
            self.phase = Phase::Serving;
        }
        self.advance(now, out)
    }
}
