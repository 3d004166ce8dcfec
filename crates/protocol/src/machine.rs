//! The interface of a state machine: an input in, effects out. A machine acts only through the effects listed here.
//!
//! A machine never waits, reads a clock or uses the system's randomness. It gets time as [`Now`], randomness as a seed,
//! and durability as an input. Effects are carried out in order.
//!
//! Not here: the receivers of a [`Note`] (`route.rs`), and carrying out effects (the actors, or the simulator).

use crate::change::{Decision, Leave, LeaveCause, Reason, Suspicion};
use crate::delay::Wait;
use crate::disk_level::DiskLevel;
use crate::ids::{Address, Hash, Index, Millis, NodeId, Now, Peer, RequestId, SessionId, Timestamp, ViewNumber, Voter};
use crate::lock::{LockOwner, Mode, Resource};
use crate::log::Entry;
use crate::log_report::LogReport;
use crate::member::Members;
use crate::message::{PeerMessage, SyncFrom};
use crate::operation::{Answer, Operation};
use crate::operator::OperatorRequest;
use crate::status::NodeStatus;
use crate::storage::{StorageEvent, StorageRequest};
use crate::version::KnownVersions;
use crate::view::View;
use lockstep_chat::Query;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A state machine that decides one thing.
pub trait Machine {
    /// Takes one input. Must not panic on data from the network or the disk.
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects);

    /// When [`Machine::on_deadline`] is due, if at all.
    fn deadline(&self) -> Option<Millis>;

    /// Called at its deadline or later. Called too early, it does nothing.
    fn on_deadline(&mut self, now: Now, out: &mut Effects);

    /// Asserts the machine's invariants. Runs after every step, also in a release build, so it must be cheap. A failure
    /// ends the process before any effect of that step is carried out.
    fn check(&self);

    /// Fills in this machine's part of the node's status.
    fn observe(&self, status: &mut NodeStatus);

    fn step(&mut self, now: Now, input: Input) -> Effects {
        let mut out = Effects::default();
        self.on_input(now, input, &mut out);
        self.check();
        out
    }

    fn tick(&mut self, now: Now) -> Effects {
        let mut out = Effects::default();
        self.on_deadline(now, &mut out);
        self.check();
        out
    }
}

/// An event for a machine. `route.rs` lists the machines that get each kind.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// A peer message and its sender, which may be this node.
    Peer(Peer, PeerMessage),
    /// A message from another machine of this node.
    Note(Note),
    /// An answer of the storage.
    Storage(StorageEvent),
    /// Clients' writes that arrived together, in order.
    Writes(Vec<(RequestId, Operation)>),
    /// Clients' queries that arrived together.
    Reads(Vec<(RequestId, Query)>),
    /// An operator's call: a removal, a drain, or the preparation of a shutdown.
    Operator { request: RequestId, call: OperatorRequest },
    /// raise the cluster version. `versions` are the processes that this node heard from recently. Without a
    /// `request`, the input only tells a node without a view whether to found its cluster with the newest version.
    Upgrade { request: Option<RequestId>, versions: KnownVersions },
    /// Section 11: the sender of a peer message knows another view than this node.
    ViewMismatch { from: Peer, view: ViewNumber },
    /// A connection to this address was refused or reset. A message that only timed out counts as lost instead.
    Unreachable { address: Address },
    /// the node at this address has just read more bytes of a large entry, and does not have all of it yet.
    Progress { address: Address },
    /// The request that [`Effect::Watch`] kept open has ended.
    WatchEnded { address: Address },
}

/// `route.rs` and a machine disagree. That is a bug, which the simulator finds at the first such input.
#[track_caller]
pub(crate) fn misrouted(input: &Input) -> ! {
    unreachable!("a machine gets only the inputs that it handles, not {input:?}")
}

#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Send a peer message, which may be lost. A message to this node's own address is delivered locally.
    Send { to: Address, message: PeerMessage },
    /// Notify the machines of this node that [`crate::route`] names.
    Tell(Note),
    /// Ask the storage, which serves in order.
    Storage(StorageRequest),
    /// Answer the request of a client or an operator, once.
    Answer { request: RequestId, answer: Answer },
    /// Keep one request open at this address, replacing any other. `None` closes it. `WatchEnded` reports its end.
    Watch(Option<Address>),
    /// Log one line for operators.
    Log(String),
    /// An invariant is violated: report it, and end the process before it does harm.
    Halt(String),
    /// This data directory was removed from the cluster: report it, and end the process. This is not a fault.
    Retire(String),
}

/// A message between the machines of one node. In a request to the campaign or a report of its failure, `view` is the
/// view whose voters decide. In `Learnt` and `Decided`, it is the view that they have decided.
#[derive(Clone, Debug, PartialEq)]
pub enum Note {
    /// Replica to all other machines but the lock table: this decided view is durable here and in force.
    ViewChanged { view: Arc<View> },
    /// Replica to coordinator, right after `ViewChanged`: the view names this node as primary, and this process may
    /// lead it (section 2, R-37). `tail` holds the entries above `committed`, in order. No timestamp in the log or in
    /// `tail` is above `last_timestamp`.
    Lead { view: Arc<View>, tail: Vec<Arc<Entry>>, committed: (Index, Hash), last_timestamp: Timestamp },
    /// Coordinator to others: the view entry is committed, this primary serves.
    Serving { view: ViewNumber },
    /// Coordinator or replica to others: this node is no longer the primary of `view`. `can_lead` says
    /// whether it may be a candidate again at once: true after a restart, false after a step-down.
    NotServing { view: ViewNumber, can_lead: bool },
    /// Heartbeat to replica, election and coordinator: the primary of this view is suspected.
    Suspected { view: ViewNumber, suspicion: Suspicion },
    /// Heartbeat to replica, election and coordinator: the primary answers that it leads, so it is not suspected.
    Trusted { view: ViewNumber },
    /// Heartbeat to coordinator: for `ms`, the voter sent no heartbeat of this view with `is_answered`.
    Silent { view: ViewNumber, voter: Voter, ms: u64 },
    /// Election to campaign: stand for primary of the next view. `suspicion` is `None` if only a lower node's
    /// election caused this.
    Campaign { view: ViewNumber, suspicion: Option<Suspicion> },
    /// Coordinator, read or sync to campaign: decide a next view without the voters in `reasons`, even if they promise
    /// . `Reason::Unfinished` does not exclude its voter. It starts an ordinary campaign, which finishes a
    /// half-decided view if a promise reports one.
    ChangeView { view: ViewNumber, reasons: Vec<Reason> },
    /// Sync to campaign: add this replica to the next view. The store was locked in `view`, and stays locked
    /// until either `ViewChanged` or `AddFailed`.
    AddReplica { view: ViewNumber, peer: Peer, locked_at: Millis },
    /// Campaign to sync: this `AddReplica` failed, and no later proposal acts on it. `CampaignFailed` does not promise
    /// that, because it may be about an earlier campaign.
    AddFailed { view: ViewNumber, peer: Peer },
    /// Heartbeat to campaign: add this witness to the next view, if there is room.
    AddWitness { view: ViewNumber, peer: Peer },
    /// A stopping process (SIGTERM) to coordinator: hand over to the highest other replica, and leave.
    /// Only the fuzzer sets `to`. This node then stays in the view. A primary that does not serve ignores the note, and
    /// a secondary only notifies the primary.
    HandOver { to: Option<NodeId> },
    /// Coordinator to campaign, when nothing is in flight: make `to` the next primary. With `leaves`, the view
    /// omits this node, so that no vote of it is awaited. Writes are stopped from `since` on.
    HandOverNow { view: ViewNumber, to: NodeId, leaves: Option<Leave>, since: Millis },
    /// Campaign to coordinator, when its decided view comes into force: the facts for the view's record. A `Victory`
    /// with a decision also becomes this note, possibly before `ViewChanged`.
    Decided { view: ViewNumber, decision: Decision },
    /// Campaign to election and coordinator: the campaign gave up. `cannot_lead` means that too few voters answered, or
    /// that this node's history has diverged. A primary then steps down. `reason` is for operators.
    CampaignFailed { view: ViewNumber, cannot_lead: bool, reason: String },
    /// Campaign, bootstrap or a peer message, to replica: this view is decided.
    Learnt { view: View },
    /// Campaign to replica, before the proposal: another replica has reported this log with its promise.
    LogReported { log: LogReport },
    /// Campaign to replica: this process has built this proposal itself, and has not taken it over from a voter.
    Proposed { view: View },
    /// Replica to campaign: this node lacks a committed entry, so it must not lead.
    Behind { view: ViewNumber },
    /// Owner to lock table: take these locks, and wait if necessary. Each owner asks once.
    Acquire { owner: LockOwner, locks: Vec<(Resource, Mode)> },
    /// Owner to lock table: release all locks, held or awaited. An unknown owner is ignored.
    Release { owner: LockOwner },
    /// Lock table to owner: all requested locks are held.
    Granted { owner: LockOwner },
    /// Heartbeat to replica: the primary says that this is committed; applied only where the hash agrees.
    CommitSeen { index: Index, hash: Hash },
    /// The primary's replica to coordinator: the store was asked to apply the entries up to `index`. It serves in
    /// order, so all later requests see them.
    Applying { index: Index },
    /// Replica to heartbeat and sync: the last index of the log, and the last committed entry.
    LogPosition { log_end: Index, committed: (Index, Hash) },
    /// Sync to replica: has this node accepted a view after this one? `SyncOk` waits for the answer.
    AskAccepted { view: ViewNumber, session: SessionId },
    /// Replica to sync, the answer to `AskAccepted`: whether a later view is known or accepted, durably or not.
    HasAccepted { view: ViewNumber, session: SessionId, accepted: bool },
    /// Sync to replica: `SyncOk` came. The entries above the commit index are dropped, or all entries for a
    /// snapshot.
    SyncBegan { from: SyncFrom },
    /// Sync to replica: the log ends here now, committed and durable. Sent before `EndSync` goes out.
    Synced { index: Index, hash: Hash, last_timestamp: Timestamp },
    /// Sync to coordinator: pause between batches, so that a joiner catches up. 0 ends the pacing.
    Pace { delay_ms: u64 },
    /// Coordinator to read: send this answer after a confirmation that begins now or later. The answer depends on this
    /// node's state, so a deposed primary must not send it.
    AnswerWhenConfirmed { request: RequestId, answer: Answer },
    /// Replica to sync, when a view leaves this node out: its history has diverged, so it needs a snapshot.
    Diverged,
    /// Replica to coordinator, heartbeat, campaign and sync, at the start: the members on disk. The storage reports
    /// later changes.
    Members { members: Members },
    /// Replica to coordinator, at the start: the cluster version on disk. The storage reports
    /// later changes.
    Version { version: u16 },
    /// The node to the coordinator, after its backup: raise the cluster version to `OLDEST_SERVED`.
    Raise,
    /// Coordinator to heartbeat and sync: this node is to leave the view and stay out, or may come back.
    Draining { on: bool },
    /// Coordinator to campaign: keep the view in force, or campaign again.
    PrepareShutdown { on: bool },
    /// Coordinator to heartbeat: an entry has waited for this secondary alone, and may still wait.
    Waited { view: ViewNumber, wait: Wait },
    /// The storage's thread to heartbeat: a flush took this long. Flushes within the limit need no report.
    Flushed { ms: u64 },
    /// Heartbeat to replica: flush something, unless a write is under way.
    TestDisk,
    /// Heartbeat to coordinator: this replica stands out as slow. It may be the primary.
    SetAside { view: ViewNumber, node: NodeId, fault: LeaveCause },
    /// Heartbeat to sync, once an interval: the learners whose clean period is over.
    Clean { view: ViewNumber, nodes: BTreeSet<NodeId> },
    /// The guard of the disk to coordinator, after each change: how full this node's disk is.
    DiskLevel { disk_level: DiskLevel },
    /// The indexer to election, after each change: whether this node's search index lacks many messages.
    IndexLags { on: bool },
}

impl Note {
    /// Whether this note only reports the current state. An actor may delay such a note until the receiver gets
    /// another input. A newer note replaces a delayed one.
    pub fn is_state(&self) -> bool {
        matches!(self, Self::LogPosition { .. })
    }
}

/// The effects of a step, in order. Dropping them loses messages.
#[must_use]
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Effects(Vec<Effect>);

impl Effects {
    pub fn push(&mut self, effect: Effect) {
        self.0.push(effect);
    }

    pub fn send(&mut self, to: &Address, message: PeerMessage) {
        self.push(Effect::Send { to: to.clone(), message });
    }

    pub fn notify(&mut self, note: Note) {
        self.push(Effect::Tell(note));
    }

    pub fn storage(&mut self, request: StorageRequest) {
        self.push(Effect::Storage(request));
    }

    pub fn answer(&mut self, request: RequestId, answer: Answer) {
        self.push(Effect::Answer { request, answer });
    }

    pub fn answer_all(&mut self, requests: impl IntoIterator<Item = RequestId>, answer: &Answer) {
        requests.into_iter().for_each(|request| self.answer(request, answer.clone()));
    }

    pub fn release(&mut self, owners: impl IntoIterator<Item = LockOwner>) {
        owners.into_iter().for_each(|owner| self.notify(Note::Release { owner }));
    }

    pub fn log(&mut self, text: impl Into<String>) {
        self.push(Effect::Log(text.into()));
    }

    pub fn retire(&mut self, why: impl Into<String>) {
        self.push(Effect::Retire(why.into()));
    }

    pub fn halt(&mut self, why: impl Into<String>) {
        self.push(Effect::Halt(why.into()));
    }

    /// The views that this step brings into force. Record them before carrying out any effect, so that no message names
    /// an older view.
    pub fn views(&self) -> impl Iterator<Item = &View> {
        self.0.iter().filter_map(|effect| match effect {
            Effect::Tell(Note::ViewChanged { view }) => Some(&**view),
            _ => None,
        })
    }

    pub fn as_slice(&self) -> &[Effect] {
        &self.0
    }
}

impl IntoIterator for Effects {
    type Item = Effect;
    type IntoIter = std::vec::IntoIter<Effect>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

/// The protocol's timeouts. No safety rule depends on them: a wrong value only costs time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timing {
    /// How often a replica or a witness sends a heartbeat, and a confirmation asks all voters (section 6).
    pub heartbeat_interval_ms: u64,
    /// How long a node may be silent, and how long a read waits for its confirmation (section 6).
    pub heartbeat_timeout_ms: u64,
    /// How long the primary waits for a vote or a commit's acknowledgement before it sets a replica offline. It
    /// also limits a campaign's stages. The last round of a join may take twice this time.
    pub vote_timeout_ms: u64,
    /// Shorter delays do not count. The allowance, a stall and a slow round of a join are multiples of it.
    pub slow_replica_limit_ms: u64,
    /// The budget of delay of a data node, and the unit of time in which its accounts fade.
    pub slow_replica_window_ms: u64,
    /// The first clean period of a learner. With 0, the views hold no records of faults.
    pub probation_ms: u64,
    /// The retry interval for `Prepare`, `Commit`, `Confirm` and the requests of a sync session. A large `Prepare` backs
    /// off from this value. A campaign retries after a third of `gather_timeout_ms` instead. `resend_ms` is also
    /// the delay of a `ViewStats` entry, and the longest back-off of an outbid primary.
    pub resend_ms: u64,
    /// How long a write or a join waits for its locks (section 6), and a join before it locks again.
    pub lock_timeout_ms: u64,
    /// How long a candidate waits for `Alive`.
    pub election_answer_timeout_ms: u64,
    /// How long a candidate that heard `Alive` waits for `Victory`. A takeover request also waits at least
    /// this time after a view change.
    pub election_victory_timeout_ms: u64,
    /// The longest back-off before the next election. `can_lead` stays false for this time plus
    /// `heartbeat_interval_ms`. Also the retry interval for the view change of a removal or a drain.
    pub election_retry_ms: u64,
    /// The minimum time between takeover requests, and after a join.
    pub takeover_backoff_ms: u64,
    /// How long a candidate waits for further promises if it has a quorum, and for its trial after an election.
    pub gather_timeout_ms: u64,
    /// How long a candidate waits for the other data nodes after its own restart.
    pub restart_timeout_ms: u64,
    /// How long a sync session's other side may be silent.
    pub sync_timeout_ms: u64,
    /// The retry interval for `Hello` and `BeginSync`, and the base of a joiner's back-off.
    pub seek_interval_ms: u64,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            heartbeat_interval_ms: 1_000,
            heartbeat_timeout_ms: 3_000,
            vote_timeout_ms: 2_000,
            slow_replica_limit_ms: 50,
            slow_replica_window_ms: 3_000,
            probation_ms: 30_000,
            resend_ms: 100,
            lock_timeout_ms: 1_000,
            election_answer_timeout_ms: 300,
            election_victory_timeout_ms: 1_500,
            election_retry_ms: 1_000,
            takeover_backoff_ms: 30_000,
            gather_timeout_ms: 300,
            restart_timeout_ms: 5_000,
            sync_timeout_ms: 10_000,
            seek_interval_ms: 500,
        }
    }
}

/// Limits on sizes, counts and retention.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The most operations in one batch, and in one validation request to the store.
    pub batch_ops_max: usize,
    /// The most bytes of text and returned messages (`Action::weight`) in one batch, unless one operation alone is
    /// larger. It also limits one validation request.
    pub batch_bytes_max: usize,
    /// The most operations, and the most reads, that may wait at a primary; one more gets `overloaded`.
    pub queue_ops_max: usize,
    /// Voting attempts before the primary aborts a batch. An entry that it may not abort has no limit.
    /// A batch gets one attempt in each view. A repeated `Prepare` is not a new attempt.
    pub attempts_max: u32,
    /// `replication.min_replicas` (section 3).
    pub replicas_min: u32,
    /// How long idempotency keys are kept (section 4).
    pub idempotency_retention_us: u64,
    /// The most applied entries that the log keeps. It also keeps all entries after a join's snapshot (section 4).
    pub log_retain_entries: u64,
    /// The size above which the log drops applied entries. The newest one stays, as do those after a join's snapshot.
    pub log_retain_bytes: u64,
    /// The size of a snapshot chunk and of a round of entries, unless a single pair or entry is larger.
    pub chunk_bytes: usize,
    /// Rounds without progress before the primary paces its batches. Also the limit on slow rounds.
    pub sync_rounds_max: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            batch_ops_max: 1_000,
            batch_bytes_max: 1 << 20,
            queue_ops_max: 10_000,
            attempts_max: 3,
            replicas_min: 1,
            idempotency_retention_us: 24 * 3_600 * 1_000_000,
            log_retain_entries: 100_000,
            log_retain_bytes: 256 << 20,
            chunk_bytes: 1 << 20,
            sync_rounds_max: 20,
        }
    }
}

/// A node's identity and settings, from which every machine but the lock table is built.
#[derive(Clone, Debug)]
pub struct Setup {
    pub me: Peer,
    /// `cluster.seeds`, sorted (section 9). For a witness, these are the data nodes in its gateway's settings.
    pub seeds: Vec<Address>,
    pub timing: Timing,
    pub limits: Limits,
    /// The random seed of all machines. Each process draws a new one.
    pub seed: u64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::suspicion;

    /// A state update may be delayed and replaced by the next one. For any other note, that would lose an event.
    #[test]
    fn r11_only_the_log_position_is_a_state_update() {
        let (index, hash, view) = (Index(1), Hash::default(), ViewNumber(1));
        assert!(Note::LogPosition { log_end: Index(2), committed: (index, hash) }.is_state());
        let told_each = [
            Note::Serving { view },
            Note::NotServing { view, can_lead: true },
            Note::Suspected { view, suspicion: suspicion() },
            Note::Trusted { view },
            Note::CommitSeen { index, hash },
            Note::Applying { index },
            Note::Pace { delay_ms: 0 },
            Note::Draining { on: true },
        ];
        for note in told_each {
            assert!(!note.is_state(), "{note:?}");
        }
    }
}
