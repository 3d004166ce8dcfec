//! Logs how a view began, as a [`ViewStats`] in an entry of its own (section 12). Also chooses the next entry: a
//! removal, an upgrade, a batch or these statistics (`send_next`).
//!
//! - The primary writes the entry when it serves and is idle. Under constant load it writes the entry a little later.
//! - The entry takes IX on the store like any write: nothing may be committed during the last round of a join.
//! - The entry answers no client, but a write may wait behind it. If this node stops being primary first, the record
//!   says that the statistics are unknown.
//! - The time without service is unknown if the primary missed the start of the outage, for example by a restart.
//!
//! Not here: measuring the decision (`campaign/stats.rs`), and storing the record (`store/views.rs`).

use super::{Coordinator, Flight, Phase, Stage};
use crate::change::{Decision, LIST_MAX, Suspicion, ViewStats};
use crate::ids::{Millis, Now, ViewNumber};
use crate::lock::LockOwner;
use crate::log::{Batch, Entry};
use crate::machine::{Effects, Note};

/// Under load, the entry waits for an idle moment for at most this multiple of `resend_ms`.
const BUSY_WAITS: u64 = 10;

/// When writes stopped. The minimum of several observations is the one that counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum OutageStart {
    Unknown,
    At(Millis),
}

/// The outage that this node will end as primary, as far as it knows.
#[derive(Clone, Debug, Default)]
struct Outage {
    /// Comes from interrupted entries, and from earlier views of the outage.
    start: Option<OutageStart>,
    /// This node's present suspicion of the primary of a view.
    suspicion: Option<(ViewNumber, Suspicion)>,
    /// The view in force names this node as primary, and has not served yet.
    is_awaiting_service: bool,
}

impl Outage {
    fn began_by(&mut self, start: Option<OutageStart>) {
        self.start = self.start.into_iter().chain(start).min();
    }
}

/// Views whose statistics are not committed yet.
#[derive(Clone, Debug, Default)]
pub(super) struct UnloggedStats {
    /// The latest view whose decision was reported here, that decision, and the start of the outage according to it.
    decision: Option<(ViewNumber, Decision, Millis)>,
    outage: Outage,
    /// When this node began to lead the view, and when it had committed the inherited entries.
    pub led_at: Millis,
    pub finished_at: Millis,
    /// The view, the start of its service, and the start of the outage before it. Its decision may still be on its way.
    served: Option<(ViewNumber, Millis, Option<OutageStart>)>,
    waiting: Vec<ViewStats>,
    /// When the statistics may be logged, and when they get priority over batches.
    due_at: Option<(Millis, Millis)>,
}

impl UnloggedStats {
    /// Records how a view was decided. The view may be in force already.
    pub fn decided(&mut self, now: Millis, view: ViewNumber, decision: Decision) {
        if self.decision.as_ref().is_none_or(|(known, ..)| *known < view) {
            let stalled_since = Millis(now.0.saturating_sub(decision.stalled_ms));
            self.decision = Some((view, decision, stalled_since));
        }
    }

    /// `None` withdraws the suspicion.
    pub fn suspected(&mut self, view: ViewNumber, suspicion: Option<Suspicion>) {
        self.outage.suspicion = suspicion.map(|suspicion| (view, suspicion));
    }

    /// `sent_at` is the send time of the oldest entry that a view change or a step-down interrupts, if any.
    pub fn interrupted(&mut self, sent_at: Option<Millis>) {
        self.outage.began_by(sent_at.map(OutageStart::At));
    }

    /// Ends the view `was`. If that view never served, its outage continues in the `next` one.
    pub fn view_changed(&mut self, was: ViewNumber, next: ViewNumber, names_me: bool) {
        self.close();
        let mut outage = std::mem::take(&mut self.outage);
        if let Some((_, suspicion)) = outage.suspicion.filter(|(of, _)| *of == was) {
            let start = if suspicion.saw_start { OutageStart::At(suspicion.served_at) } else { OutageStart::Unknown };
            outage.began_by(Some(start));
        }
        let unserved = self.decision.as_ref().filter(|(of, ..)| *of == was && outage.is_awaiting_service);
        outage.began_by(unserved.map(|(.., at)| OutageStart::At(*at)));
        // Otherwise another primary serves next, or may have served in between.
        let start = if names_me && next == was.next() { outage.start } else { None };
        self.outage = Outage { start, suspicion: None, is_awaiting_service: names_me };
    }

    /// Records the start of service. Returns the milliseconds since the view came into force.
    pub fn serves(&mut self, now: Millis, view: ViewNumber, wait_ms: u64) -> u64 {
        self.served = Some((view, now, std::mem::take(&mut self.outage).start));
        self.postpone(now, wait_ms);
        now.since(self.led_at)
    }

    fn postpone(&mut self, now: Millis, wait_ms: u64) {
        self.due_at = Some((now.plus(wait_ms), now.plus(wait_ms.saturating_mul(BUSY_WAITS))));
    }

    /// Queues the statistics of the view that this node has led, if that view served.
    fn close(&mut self) {
        let Some((view, served_at, start)) = self.served.take() else { return };
        let known = self.decision.take_if(|(of, ..)| *of == view);
        let (decision, stalled_at) = known.map(|(_, decision, at)| (decision, at)).unzip();
        let stall_ms = stalled_at.and_then(|at| match start {
            Some(OutageStart::Unknown) => None,
            Some(OutageStart::At(start)) => Some(served_at.since(at.min(start))),
            None => Some(served_at.since(at)),
        });
        let finish_ms = self.finished_at.since(self.led_at);
        let serve_ms = served_at.since(self.finished_at);
        if self.waiting.len() < LIST_MAX {
            self.waiting.push(ViewStats { view, decision, finish_ms, serve_ms, stall_ms });
        }
    }

    /// Drops the waiting statistics that a committed entry contains.
    pub fn on_decided(&mut self, batch: &Batch) {
        if let Batch::ViewStats(logged) = batch {
            self.waiting.retain(|stats| logged.iter().all(|known| known.view != stats.view));
        }
    }

    /// Drops the statistics, because this node does not continue as primary.
    pub fn forget(&mut self) {
        // The decision and the outage may belong to the next view.
        let decision = self.decision.take();
        let outage = std::mem::take(&mut self.outage);
        *self = Self { decision, outage, ..Self::default() };
    }

    pub fn deadline(&self) -> Option<Millis> {
        self.due_at.map(|(idle, _)| idle)
    }
}

impl Coordinator {
    /// Chooses the next entry. A removal comes first, then an upgrade, then a batch, then statistics that are due.
    /// Overdue statistics come before a batch.
    pub(super) fn send_next(&mut self, now: Now, out: &mut Effects) {
        if !self.may_send() {
            return; // Otherwise a decided but unanswered removal would be sent again.
        }
        if self.leaving.is_waiting() {
            return self.form_removal(now, out);
        }
        if let Some(version) = self.upgrade.wanted {
            return self.form_upgrade(now, version, out);
        }
        let Some((idle, busy)) = self.unlogged.due_at else { return self.form_batch(now, out) };
        if now.elapsed < busy {
            self.form_batch(now, out);
        }
        if idle <= now.elapsed && self.may_log_stats() {
            self.unlogged.due_at = None;
            self.unlogged.close();
            if !self.unlogged.waiting.is_empty() {
                self.lock_then_log(now, Batch::ViewStats(self.unlogged.waiting.clone()), out);
            }
        }
    }

    pub(super) fn may_log_stats(&self) -> bool {
        self.is_idle() && self.may_send()
    }

    /// Requests the lock for an entry without client operations. The entry is sent once the lock is held.
    pub(super) fn lock_then_log(&mut self, now: Now, batch: Batch, out: &mut Effects) {
        assert!(self.inherited.is_empty(), "new entries follow the inherited ones (R-16)");
        assert!(self.is_view_entry_sent, "the view entry is the first new entry of a view (R-16)");
        assert!(self.flight.is_none(), "a new entry never replaces the one in flight (R-1)");
        let mut flight = Flight::new(Entry::new(self.last_decided.0.next(), self.last_decided.1, batch).into(), None);
        let owner = LockOwner::Ticket(self.queue.new_ticket());
        flight.entry_lock = Some(owner);
        flight.schedule_resend(now, self.timing.resend_ms);
        out.notify(Note::Acquire { owner, locks: flight.entry.locks() });
        self.flight = Some(flight);
    }

    /// Lets a ready batch overtake an entry that has waited `resend_ms` for its lock. That lock may be queued behind a
    /// join, which waits for the batch's locks.
    pub(super) fn yield_to_batch(&mut self, now: Now, out: &mut Effects) {
        let waits = |flight: &Flight| flight.stage == Stage::Unsent && flight.resend_at <= now.elapsed;
        let Some(flight) = self.flight.as_ref().filter(|flight| waits(flight)) else { return };
        if self.phase != Phase::Serving || !self.queue.is_ready() {
            return;
        }
        if let Batch::ViewStats(_) = flight.entry.batch {
            self.unlogged.postpone(now.elapsed, self.timing.resend_ms);
        }
        self.cancel_unsent(out);
        self.form_batch(now, out);
    }

    /// Drops an unsent `ViewStats`, `Remove` or `Upgrade`. A hand-over does this too, so that a join that locks
    /// the store cannot delay it.
    pub(super) fn cancel_unsent(&mut self, out: &mut Effects) {
        let unsent = |flight: &mut Flight| {
            flight.stage == Stage::Unsent
                && matches!(flight.entry.batch, Batch::ViewStats(_) | Batch::Remove(_) | Batch::Upgrade(_))
        };
        let unsent = self.flight.take_if(unsent);
        assert!(unsent.as_ref().is_none_or(|flight| flight.sent_at.is_none()), "a sent entry is never dropped (R-9)");
        out.release(unsent.and_then(|flight| flight.entry_lock))
    }
}
