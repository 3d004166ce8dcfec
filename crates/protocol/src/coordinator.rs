//! The primary's side of two-phase commit (R-1..R-10), and the start of a view.
//!
//! One entry is out for votes at a time. Meanwhile the store validates the operations of the next batch. That batch is
//! sent as soon as the local store was asked to apply the decided entry, without waiting for acknowledgements. So each
//! replica has only one slot in doubt.
//!
//! An entry is *decided* when all replicas have voted yes. Each replica *commits* it on learning that decision.
//! The primary's own machine `replica` does so too, so its commit index can lag behind `last_decided`.
//!
//! Votes and acknowledgements count only for the view and attempt of their request. A view change sets a silent replica
//! offline, and the entry continues in the new view. A primary may abort only batches that it formed itself.
//!
//! - `queue.rs`: waiting writes and their locks.
//! - `flight.rs`: the entry in flight.
//! - `sending.rs`: its votes and acknowledgements.
//! - `lead.rs`: the start and the end of a view.
//! - `leaving.rs`: hand-over, removal and drain.
//! - `view_stats.rs`: the choice of the next entry, and the statistics of a view change.
//! - `slow.rs`: the replicas that writes wait for.
//! - `disk_level.rs`: disks that fill up.
//! - `upgrade.rs`: raising the cluster version.
//!
//! Not here: this node's own vote, which is cast like any other (`replica.rs`), and deciding the next view
//! (`campaign.rs`).
//!
//! Source: Gray, "Notes on Data Base Operating Systems", 1978, for two-phase commit; Liskov, Cowling, "Viewstamped
//! Replication Revisited", 2012, for a primary that first finishes its log.

mod disk_level;
mod flight;
mod lead;
mod leaving;
mod queue;
mod sending;
mod slow;
#[cfg(test)]
mod tests;
mod upgrade;
mod view_stats;

use crate::change::Leave;
use crate::delay::Stall;
use crate::ids::{
    Attempt, Hash, Index, Millis, NodeId, Now, Peer, RequestId, TIMESTAMP_MAX, Timestamp, ViewNumber, Voter,
};
use crate::log::{Batch, Entry};
use crate::machine::{Effects, Input, Limits, Machine, Note, Setup, Timing, misrouted};
use crate::message::PeerMessage as P;
use crate::operation::{Answer, LoggedOperation, Operation, OperationError, Receipt, ScopedKey};
use crate::status::{NodeStatus, Role};
use crate::storage::{StorageEvent, StorageRequest, Verdict};
use crate::tally::Tally;
use crate::view::View;
use disk_level::DiskLevels;
use flight::{Flight, Stage};
use leaving::Leaving;
use lockstep_chat::{Outcome, Proof, Refusal};
use queue::{Clients, Pending, Queue};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use upgrade::Upgrade;
use view_stats::UnloggedStats;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    /// This node does not lead, or waits for `Lead` in a new view.
    NotLeading,
    /// commits the inherited entries, then the view entry.
    Recovering,
    /// Takes writes.
    Serving,
    /// finishes the entries in flight. The next view will name `to` as primary.
    HandingOver { to: NodeId, leaves: Option<Leave>, since: Millis },
}

/// No entry is sent for votes while this many decided entries wait for acknowledgements.
const COMMITTING_MAX: usize = 4;

/// An operation also stores the wall time if its id is more than this ahead of the wall clock.
const AHEAD_US_MAX: u64 = 1_000_000;

/// How many decided entries of this view are kept for a replica with a gap. A larger gap sets it offline.
const RECENTLY_DECIDED_MAX: usize = 8;

#[derive(Clone, Debug)]
pub struct Coordinator {
    me: Peer,
    timing: Timing,
    limits: Limits,
    view: Option<Arc<View>>,
    phase: Phase,
    /// Set only between `ViewChanged` and `Lead`: the previous view, if this process led it until its end.
    led: Option<ViewNumber>,
    attempt: Attempt,
    /// The last decided entry.
    last_decided: (Index, Hash),
    last_timestamp: Timestamp,
    /// The idempotency keys' clock when this primary first read it, and the time of that read (section 4).
    keys_clock_base: Option<(Timestamp, Millis)>,
    queue: Queue,
    /// The entry that is out for votes, or waits for its locks.
    flight: Option<Flight>,
    /// Decided entries whose acknowledgements come in, in order.
    committing: VecDeque<Flight>,
    /// entries of the log that are still to be committed again, in order.
    inherited: VecDeque<Flight>,
    is_view_entry_sent: bool,
    /// Batches that were committed here, but unanswered when the view changed. They wait for the view entry.
    settled: Vec<(Index, Clients)>,
    /// The latest decided entries of this view, each with the attempt that decided it.
    recently_decided: VecDeque<(Attempt, Arc<Entry>)>,
    /// Until this time, a requested campaign counts as running. A hand-over waits, and a vote `accepted` is ignored.
    /// Requests to leave out a voter are still sent.
    campaign_until: Option<Millis>,
    /// until then this single replica confirms no write, because a learner may bring the second copy.
    awaits_learner_until: Option<Millis>,
    /// when each replica last voted yes, or acknowledged an entry.
    answered_at: BTreeMap<NodeId, Millis>,
    /// The entry that was sent for votes last.
    last_sent: Option<Arc<Entry>>,
    /// The newest first.
    stalls: VecDeque<Stall>,
    pace_ms: u64,
    paced_until: Millis,
    unlogged: UnloggedStats,
    tally: Tally,
    leaving: Leaving,
    disk_levels: DiskLevels,
    upgrade: Upgrade,
}

impl Coordinator {
    pub fn new(setup: &Setup) -> Self {
        Self {
            me: setup.me.clone(),
            timing: setup.timing.clone(),
            limits: setup.limits.clone(),
            view: None,
            phase: Phase::NotLeading,
            led: None,
            attempt: Attempt(0),
            last_decided: (Index(0), Hash::default()),
            last_timestamp: Timestamp(0),
            keys_clock_base: None,
            queue: Queue::default(),
            flight: None,
            committing: VecDeque::new(),
            inherited: VecDeque::new(),
            is_view_entry_sent: false,
            settled: Vec::new(),
            recently_decided: VecDeque::new(),
            campaign_until: None,
            awaits_learner_until: None,
            last_sent: None,
            answered_at: BTreeMap::new(),
            stalls: VecDeque::new(),
            pace_ms: 0,
            paced_until: Millis(0),
            unlogged: UnloggedStats::default(),
            tally: Tally::default(),
            leaving: Leaving::default(),
            disk_levels: DiskLevels::default(),
            upgrade: Upgrade::default(),
        }
    }

    fn view_number(&self) -> ViewNumber {
        self.view.as_ref().map_or(ViewNumber(0), |view| view.number)
    }

    fn is_leading(&self) -> bool {
        self.phase != Phase::NotLeading
    }

    fn not_primary(&self) -> OperationError {
        let primary = self.view.as_ref().map(|view| view.primary);
        let primary = primary.filter(|id| Voter::Replica(*id) != self.me.voter);
        OperationError::NotPrimary { view: self.view_number(), primary }
    }

    /// The reason to refuse an operation before it is queued, if any.
    fn refusal(&self) -> Option<OperationError> {
        let (Some(view), Phase::Recovering | Phase::Serving) = (&self.view, &self.phase) else {
            return Some(self.not_primary());
        };
        let replicas = u32::try_from(view.replicas.len()).unwrap_or(u32::MAX);
        let needed = self.limits.replicas_min.max(if self.awaits_learner_until.is_some() { 2 } else { 1 });
        if replicas < needed {
            return Some(OperationError::TooFewReplicas { replicas, needed });
        }
        (self.queue.len() >= self.limits.queue_ops_max).then_some(OperationError::Overloaded)
    }

    /// The writes share one validation. Otherwise the first would form a batch alone, and the others would wait for it.
    fn on_writes(&mut self, writes: Vec<(RequestId, Operation)>, out: &mut Effects) {
        for (request, operation) in writes {
            self.on_write(request, operation, out);
        }
        self.validate(out);
    }

    fn on_write(&mut self, request: RequestId, mut operation: Operation, out: &mut Effects) {
        let unquoted = operation.owner.key.unquoted();
        let mut quoted = None;
        if let Some(key) = unquoted {
            quoted = Some(std::mem::replace(&mut operation.owner.key, key));
        }

        let needs_upgrade = operation.action.since() > self.upgrade.version;
        if let Some(error) = self.refusal().or_else(|| needs_upgrade.then_some(OperationError::UpgradeUnfinished)) {
            return out.answer(request, Answer::Failed(error));
        }
        if let Some(pending) = self.sent_with_key(&operation.owner) {
            if pending.operation.proof != operation.proof {
                // The store checks this proof on a retry, after the first operation is done.
                out.answer(request, Answer::Failed(OperationError::OutcomeUnknown));
            } else if pending.operation.action.is_same_request(&operation.action) {
                pending.requests.push(request);
            } else {
                let answer = Answer::Failed(OperationError::KeyReused);
                out.notify(Note::AnswerWhenConfirmed { request, answer });
            }
        } else if let Some(pending) = self.queue.with_key(&operation.owner) {
            let is_same = pending.operation.proof == operation.proof
                && pending.operation.action.is_same_request(&operation.action);
            if is_same {
                pending.requests.push(request);
            } else {
                // The key may still turn out to belong to either request.
                out.answer(request, Answer::Failed(OperationError::OutcomeUnknown));
            }
        } else {
            self.queue.push(request, operation, quoted);
        }
    }

    /// the operation with this key that was sent but not answered yet.
    fn sent_with_key(&mut self, key: &ScopedKey) -> Option<&mut Pending> {
        let flights = self.committing.iter_mut().chain(&mut self.flight).chain(&mut self.inherited);
        let settled = self.settled.iter_mut().map(|(_, clients)| clients);
        let mut batches = flights.filter_map(|flight| flight.clients.as_mut()).chain(settled);
        batches.find_map(|clients| clients.with_key(key))
    }

    /// Asks the store to validate the new operations.
    fn validate(&mut self, out: &mut Effects) {
        if let Some((round, operations)) = self.queue.next_validation(&self.limits) {
            out.storage(StorageRequest::Validate { round, operations });
        }
    }

    /// valid operations wait for their locks. The others are answered.
    fn on_validated(&mut self, now: Now, round: u64, verdicts: Vec<Verdict>, keys_at: Timestamp, out: &mut Effects) {
        if !self.is_leading() {
            return;
        }
        self.keys_clock_base.get_or_insert((keys_at, now.elapsed));
        let disk_level = self.disk_level(now);
        let no_space = |operation: &Operation| disk_level.refusal(|| operation.action.growth());
        let refused =
            self.queue.on_verdicts(round, verdicts, no_space, now.elapsed.plus(self.timing.lock_timeout_ms), out);
        for (pending, verdict) in refused {
            let answer = match verdict {
                Verdict::Known(outcome, index) => self.answer(Some(outcome), index),
                Verdict::Failed(error) => Answer::Failed(error),
                Verdict::Valid(..) => continue, // It waits for its locks.
            };
            // The store may be out of date: a later primary may have changed the message of a repeated post.
            for request in pending.requests {
                out.notify(Note::AnswerWhenConfirmed { request, answer: answer.clone() });
            }
        }
        self.validate(out);
        self.form_batch(now, out);
    }

    /// forms and sends the next batch, if an entry may be sent and an operation holds its locks.
    fn form_batch(&mut self, now: Now, out: &mut Effects) {
        let busy = self.phase != Phase::Serving || !self.may_send() || self.paced_until > now.elapsed;
        if busy || !self.queue.is_ready() {
            return;
        }
        let until = now.elapsed.plus(self.timing.lock_timeout_ms);
        let mut clients = self.queue.pick(&self.limits, until, out);
        assert!(!clients.operations.is_empty(), "a batch has an operation (R-1)");
        self.refuse_uncopied_files(&mut clients, out);
        if clients.operations.is_empty() {
            return out.release(clients.tickets); // If more operations are ready, the next tick is due at once.
        }
        assert!(clients.operations.len() <= self.limits.batch_ops_max.max(1), "a batch is within its limit (R-1)");
        assert!(!clients.tickets.is_empty(), "a batch holds the locks of its channels (section 6)");
        assert!(self.is_view_entry_sent, "the view entry comes before the first batch (R-16)");
        let copies = self.view.as_ref().map_or(0, |view| view.replicas.len());
        assert!(copies >= self.copies_min(), "a batch is formed only in a view with enough replicas (section 3)");
        let mut logged = Vec::with_capacity(clients.operations.len());
        for (channel, pending) in &clients.operations {
            let at = self.next_timestamp(now, pending.operation.action.id_count());
            // Drop the proof, so that this entry equals the entry that other replicas decode.
            let mut operation = pending.operation.clone().with_proof(Proof::Claimed);
            // Ids only grow, so they can be ahead of the wall clock, for example after it was set back.
            let is_ahead = at.0 > now.wall.0.saturating_add(AHEAD_US_MAX);
            operation.action.enrich_with(pending.mentions.clone(), is_ahead.then_some(now.wall));
            logged.push(LoggedOperation { operation, channel: channel.clone(), at });
        }
        let keys_at = self.keys_clock(now);
        let expire_keys_before = Timestamp(keys_at.0.saturating_sub(self.limits.idempotency_retention_us));
        let batch = Batch::Operations { operations: logged, keys_at, expire_keys_before };
        let entry = Entry::new(self.last_decided.0.next(), self.last_decided.1, batch);
        self.send_for_votes(now, Flight::new(entry.into(), Some(clients)), out);
    }

    /// This cannot be part of the validation, because a replica may join while an operation waits for its locks.
    fn refuse_uncopied_files(&self, clients: &mut Clients, out: &mut Effects) {
        clients.operations.retain(|(_, Pending { operation, requests, .. })| {
            let mut seats = self.view.iter().flat_map(|view| view.replicas.values());
            let Some(id) = seats.find_map(|seat| operation.action.file_not_held_by(seat.incarnation.0)) else {
                return true;
            };
            out.answer_all(requests.iter().copied(), &Answer::Failed(Refusal::FileNotCopied(id).into()));
            false
        });
    }

    /// timestamps are unique and increase in log order, across failovers and clock jumps. Reserves `count`
    /// consecutive ids, and returns the last one. An import needs one id for each of its messages.
    fn next_timestamp(&mut self, now: Now, count: u64) -> Timestamp {
        let at = now.wall.0.max(self.last_timestamp.0.saturating_add(count));
        self.last_timestamp = Timestamp(at.min(TIMESTAMP_MAX.0));
        self.last_timestamp
    }

    /// Section 4: the clock of the idempotency keys. It continues from the log's value, and advances while this node
    /// leads. It ignores wall clocks, so no key expires early (S3).
    fn keys_clock(&self, now: Now) -> Timestamp {
        let (base, since) = self.keys_clock_base.expect("the store reports the clock when it validates a batch");
        let elapsed_us = now.elapsed.since(since).saturating_mul(1_000);
        Timestamp(base.0.saturating_add(elapsed_us))
    }

    /// A missing outcome is reported as unknown.
    fn answer(&self, outcome: Option<Outcome>, index: Index) -> Answer {
        let copies = self.view.as_ref().map_or(0, |view| u32::try_from(view.replicas.len()).unwrap_or(u32::MAX));
        let receipt = Receipt { view: self.view_number(), index, copies };
        match outcome {
            None => Answer::Failed(OperationError::OutcomeUnknown),
            Some(Outcome::Aborted) => Answer::Failed(OperationError::Aborted),
            Some(outcome) => Answer::Written(outcome, receipt),
        }
    }

    /// Answers the clients of a batch that all replicas committed. Its locks are already released, unless the batch
    /// comes from `settled`.
    fn answer_batch(&mut self, index: Index, clients: Clients, out: &mut Effects) {
        assert!(self.is_leading(), "only the primary of the view in force confirms a write (R-7)");
        self.tally.finished(clients.aborted, clients.operations.len(), clients.bytes());
        out.release(clients.tickets);
        let outcomes = clients.outcomes.expect("clients are answered after the batch is applied (R-7)");
        for (at, (_, pending)) in clients.operations.iter().enumerate() {
            let outcome = if self.awaits_learner_until.is_some() {
                None // The gateway asks again.
            } else if clients.aborted {
                Some(Outcome::Aborted)
            } else {
                outcomes.get(at).cloned()
            };
            out.answer_all(pending.requests.iter().copied(), &self.answer(outcome, index));
        }
    }

    /// Whether the store was asked to apply every entry in `committing`.
    fn is_apply_requested(&self) -> bool {
        self.committing.iter().all(|flight| flight.is_apply_requested)
    }

    /// Whether another entry may be sent for votes. A removal or an upgrade waits until all earlier entries are
    /// acknowledged, and other entries wait behind it.
    fn may_send(&self) -> bool {
        let committing_max =
            if self.leaving.is_waiting() || self.upgrade.wanted.is_some() { 1 } else { COMMITTING_MAX };
        self.flight.is_none() && self.is_apply_requested() && self.committing.len() < committing_max
    }

    /// Whether this node serves, and no entry holds locks that a client could wait for.
    fn is_idle(&self) -> bool {
        self.phase == Phase::Serving && self.flight.is_none() && self.is_apply_requested()
    }

    /// Takes the next step if no entry is out for votes. The start and the end of a view also wait for all
    /// acknowledgements.
    fn advance(&mut self, now: Now, out: &mut Effects) {
        if self.flight.is_some() {
            return;
        }
        match self.phase {
            Phase::NotLeading => {}
            Phase::Serving => self.send_next(now, out),
            Phase::Recovering | Phase::HandingOver { .. } if !self.committing.is_empty() => {}
            Phase::Recovering => self.recover(now, out),
            Phase::HandingOver { .. } if self.campaign_until.is_some() => {}
            Phase::HandingOver { to, leaves, since } => {
                self.campaign_until = Some(now.elapsed.plus(self.timing.vote_timeout_ms.max(1)));
                out.notify(Note::HandOverNow { view: self.view_number(), to, leaves, since });
            }
        }
    }
}

impl Machine for Coordinator {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Writes(writes) => self.on_writes(writes, out),
            Input::Note(Note::Granted { owner }) => self.on_granted(now, owner, out),
            Input::Storage(StorageEvent::Validated { round, verdicts, keys_at }) => {
                self.on_validated(now, round, verdicts, keys_at, out)
            }
            Input::Peer(from, P::Vote { view, attempt, index, refusal }) => {
                let voting = self.flight.as_ref().filter(|flight| flight.stage == Stage::Voting);
                let is_asked = voting.is_some_and(|flight| (flight.attempt, flight.entry.index) == (attempt, index));
                if is_asked && let Some(id) = self.voting_replica(&from, view) {
                    self.on_vote(now, id, refusal, out);
                }
            }
            Input::Peer(from, P::Committed { view, attempt, index }) => {
                if let Some(id) = self.voting_replica(&from, view) {
                    self.on_committed(now, id, (attempt, index), out);
                }
            }
            Input::Note(Note::Applying { index }) => self.on_applying(now, index, out),
            Input::Storage(StorageEvent::Applied { index, outcomes }) => self.on_applied(now, index, outcomes, out),
            Input::Note(Note::ViewChanged { view }) => self.on_view_changed(view, out),
            Input::Note(Note::Lead { view, tail, committed, last_timestamp }) => {
                if self.view == Some(view) {
                    assert!(!self.is_leading(), "a view begins once, so no attempt is used twice (section 4)");
                    self.last_timestamp = self.last_timestamp.max(last_timestamp);
                    self.on_lead(now, tail, committed, out);
                }
            }
            Input::Note(Note::Silent { view, voter, ms }) => self.on_silent(now, view, voter, ms, out),
            Input::Note(Note::SetAside { view, node, fault }) => self.on_set_aside(now, view, node, fault, out),
            Input::Unreachable { address } => self.on_unreachable(now, &address, out),
            Input::Progress { address } => self.on_progress(now, &address),
            Input::Note(Note::CampaignFailed { view, cannot_lead, reason }) => {
                if view == self.view_number() && self.is_leading() {
                    self.on_campaign_failed(now, cannot_lead, &reason, out);
                }
            }
            Input::Note(Note::Decided { view, decision }) => self.unlogged.decided(now.elapsed, view, decision),
            Input::Note(Note::Suspected { view, suspicion }) => self.unlogged.suspected(view, Some(suspicion)),
            Input::Note(Note::Trusted { view }) => self.unlogged.suspected(view, None),
            Input::Note(Note::HandOver { to: None }) => self.on_stop(now, out),
            Input::Note(Note::HandOver { to }) => self.hand_over(now, to, None, out),
            Input::Peer(from, P::Stopping { view }) => self.on_stopping(&from, view),
            Input::Note(Note::DiskLevel { disk_level }) => self.on_own_disk_level(now, disk_level, out),
            Input::Peer(from, P::RoomIs { disk_level }) => self.on_disk_report(now, &from, disk_level),
            Input::Peer(from, P::TakeOver { view }) => self.on_take_over(now, &from, view, out),
            Input::Note(Note::Pace { delay_ms }) => self.pace_ms = delay_ms,
            Input::Operator { request, call } => self.on_operator(now, request, call, out),
            Input::Peer(from, P::LetMeGo { view }) => self.on_let_me_go(now, &from, view, out),
            Input::Note(Note::Members { members }) => self.on_members(now, members, out),
            Input::Note(Note::Version { version }) => self.upgrade.version = version,
            Input::Note(Note::Raise) => self.on_raise(now, out),
            Input::Upgrade { request: None, versions } => {
                self.upgrade.founding = self.view.is_none() && self.behind(&versions).is_empty()
            }
            Input::Upgrade { request: Some(request), versions } => self.on_upgrade(now, request, &versions, out),
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        let in_flight = self.committing.iter().chain(&self.flight);
        let flight = in_flight.flat_map(|flight| [flight.resend_at, flight.deadline]).min();
        let idle = self.is_idle();
        let locks = if idle { self.queue.deadline() } else { None };
        let paced = if idle && self.may_send() && self.queue.is_ready() { Some(self.paced_until) } else { None };
        let stats_due_at = match self.unlogged.deadline() {
            Some(due_at) if self.may_log_stats() => Some(due_at),
            _ => None,
        };
        let waits = [self.campaign_until, self.leaving.retry_at, self.awaits_learner_until, self.disk_levels.report_at];
        [flight, locks, paced, stats_due_at].into_iter().chain(waits).flatten().filter(|at| at.0 < u64::MAX).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        self.campaign_until.take_if(|until| *until <= now.elapsed);
        self.awaits_learner_until.take_if(|until| *until <= now.elapsed);
        self.yield_to_batch(now, out);
        self.on_flight_deadlines(now, out);
        if self.is_idle() {
            for pending in self.queue.expire(now.elapsed, out) {
                out.answer_all(pending.requests, &Answer::Failed(OperationError::Overloaded));
            }
        }
        self.advance(now, out);
        if self.leaving.retry_at.is_some_and(|at| at <= now.elapsed) {
            self.evict_leavers(now, out);
        }
        if self.disk_levels.report_at.is_some_and(|at| at <= now.elapsed) {
            self.report_disk_level(now, out);
        }
    }

    fn check(&self) {
        let is_primary = || self.view.as_ref().is_some_and(|view| Voter::Replica(view.primary) == self.me.voter);
        assert!(!self.is_leading() || is_primary(), "only the view's primary leads");
        assert!(self.committing.len() <= COMMITTING_MAX, "the pipeline is bounded");
        assert!(self.led.is_none() || !self.is_leading(), "a primary pauses between two views (R-16)");
        assert!(self.recently_decided.len() <= RECENTLY_DECIDED_MAX, "the entries kept for gaps are bounded");
        assert!(self.committing.iter().all(|flight| flight.decided), "only a decided entry is committed (R-6)");
        assert!(self.committing.iter().is_sorted_by_key(|flight| flight.entry.index), "entries commit in order");
        let is_paused = |flight: &Flight| flight.stage == Stage::Unsent;
        assert!(self.is_leading() || self.committing.iter().all(is_paused), "commits end with their view (R-16)");
        let kept = self.recently_decided.back().map(|(_, entry)| (entry.index, entry.hash));
        assert!(kept.is_none_or(|kept| kept == self.last_decided), "a gap is filled up to the last decision (R-8)");
        if !self.is_leading() && self.led.is_none() {
            let has_entries = self.flight.is_some() || !self.committing.is_empty() || !self.inherited.is_empty();
            assert!(!has_entries, "a former primary keeps no entry to send or abort (R-9)");
            assert!(self.queue.len() == 0 && self.settled.is_empty(), "a former primary has answered all (R-10)");
            assert!(
                !self.leaving.is_waiting() && self.upgrade.wanted.is_none(),
                "only a primary removes or upgrades (R-10)"
            );
        }
        if let Some(flight) = self.flight.as_ref().filter(|flight| flight.stage != Stage::Unsent) {
            assert!(self.is_leading(), "a primary that stepped down asks for no votes (R-10)");
            assert_eq!((flight.stage, flight.attempt), (Stage::Voting, self.attempt), "one attempt runs at a time");
            assert_eq!(
                flight.entry.index,
                self.last_decided.0.next(),
                "only the slot after the decided ones is in doubt"
            );
        }
        match self.phase {
            Phase::Serving => assert!(self.inherited.is_empty(), "a primary finishes its log before it serves (R-16)"),
            Phase::HandingOver { .. } => assert_eq!(self.queue.len(), 0, "a hand-over takes no writes (R-17)"),
            Phase::NotLeading | Phase::Recovering => {}
        }
        assert!(self.queue.len() <= self.limits.queue_ops_max, "waiting writes are bounded");
        self.queue.check();
    }

    fn observe(&self, status: &mut NodeStatus) {
        if let Phase::Serving | Phase::HandingOver { .. } = self.phase {
            status.serving = Some(self.view_number());
            status.role = Role::Primary;
        }
        status.members = self.leaving.members.clone();
        status.disk_level = self.disk_levels.own;
        status.replicas_min = self.limits.replicas_min;
        let in_flight = self.committing.iter().chain(&self.flight).filter_map(|flight| flight.clients.as_ref());
        let sent = in_flight.map(|clients| clients.operations.len()).sum::<usize>();
        status.writes_waiting = (self.queue.len() + sent) as u64;
        status.tally.clone_from(&self.tally);
        status.stalls = self.stalls.iter().copied().collect();
    }
}
