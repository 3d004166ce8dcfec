//! The peer messages that nodes exchange (section 11).
//!
//! Messages go one way. An answer is a message of its own, and repeats the fields that identify its request. Any
//! message may be lost, delayed, repeated or reordered. This module imports types, never machines.

use crate::change::{Decision, Symptom};
use crate::delay::OwnDelays;
use crate::disk_level::DiskLevel;
use crate::ids::{
    Address, Attempt, Ballot, ClusterId, Hash, Incarnation, Index, Millis, Peer, SessionId, Timestamp, ViewNumber,
};
use crate::log::Entry;
use crate::log_report::{CommitPoint, LogReport};
use crate::view::View;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The version of the envelope. Any other value is refused. New messages need
/// a new cluster version (`version.rs`).
pub const PROTOCOL_VERSION: u16 = 8;

/// A peer message with its sender.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// The sender's protocol version; first, so that it can be read whatever follows.
    pub version: u16,
    /// The sender's cluster; none before it knows one.
    pub cluster: Option<ClusterId>,
    pub from: Peer,
    /// The number of the view in force at the sender; 0 for none.
    pub view: ViewNumber,
    pub message: PeerMessage,
}

/// Why a replica votes no, or a voter does not confirm a view (section 6).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// The replica knows a later view, which it sends in a separate message.
    StaleView,
    /// The replica has accepted a next view under this ballot.
    Accepted(Ballot),
    /// The replica voted in this slot under a higher attempt of this view, or has committed another entry there.
    StaleAttempt,
    /// The replica needs the entries after this index.
    Gap(Index),
    /// The replica did not get the entry's locks in time.
    LockTimeout,
    /// The replica's committed history has diverged, or it lacks a file of the entry. A failed write ends
    /// the process instead.
    Storage,
    /// The entry's hash does not match its contents.
    Malformed,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BallotAnswer {
    /// The voter has durably promised or accepted. A promise also reports the view accepted earlier, if any.
    Yes(Option<(Ballot, View)>),
    /// The voter has promised this higher ballot.
    Outbid(Ballot),
    /// R-37, from cluster version 14 on: a replica's promise, which is `Yes` with a report of its log.
    YesWithLog(Option<(Ballot, View)>, Box<LogReport>),
}

/// The data that a joiner needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SyncFrom {
    /// Only the entries after its own commit index.
    Log(Index),
    /// A snapshot of the store at entry `index`, then the entries after it. `last_timestamp` is the highest in the
    /// snapshot.
    Snapshot { index: Index, hash: Hash, last_timestamp: Timestamp },
}

/// Why the source refuses a new session, or ends a running one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SyncRefusal {
    /// Another node is joining, or a campaign to add a replica is running; wait.
    Busy,
    /// The view lists this id, under this incarnation or another, until it is set offline.
    Listed,
    /// The node does not serve as primary, or has accepted a next view.
    NotPrimary,
    /// The session is unknown, or the source has ended it: begin again.
    NoSession,
    /// From cluster version 13 on: the cluster's history lacks the joiner's committed entry with this index.
    Diverged(Index),
}

/// One stored pair of a snapshot: key and value.
pub type Pair = (Vec<u8>, Vec<u8>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeerMessage {
    /// R-4, primary to replica: vote on this entry. Repeated until a yes comes. A higher attempt or view supersedes a
    /// late copy.
    Prepare { view: ViewNumber, attempt: Attempt, entry: Arc<Entry>, commit_index: Index },
    /// R-5, replica to primary. No refusal means yes: the entry is durable. Counts only for the last attempt sent.
    Vote { view: ViewNumber, attempt: Attempt, index: Index, refusal: Option<Refusal> },
    /// R-6, primary to replica. Final, but applied only if the hash matches. Repeated until acknowledged.
    Commit { view: ViewNumber, attempt: Attempt, index: Index, hash: Hash },
    /// R-6, replica to primary: committed, locks released.
    Committed { view: ViewNumber, attempt: Attempt, index: Index },
    /// Section 6, primary to voters: is this still your view, and have you accepted no next one?
    Confirm { view: ViewNumber, round: u64 },
    /// Section 6, voter to primary. `refusal` is `None` for yes, or else `StaleView` or `Accepted`.
    Confirmed { view: ViewNumber, round: u64, refusal: Option<Refusal> },
    /// R-11, replica or witness to primary, each `heartbeat_interval_ms`. `beat` counts the sender's heartbeats. `hash`
    /// belongs to `commit_index`. A witness sends 0 for both indexes. The primary ignores `hash`: the replica detects
    /// a diverged history itself, from the answer.
    ///
    /// `is_answered` says whether an answer came within `heartbeat_timeout_ms`. If not, the sender counts as silent.
    Heartbeat { view: ViewNumber, beat: u64, log_end: Index, commit_index: Index, hash: Hash, is_answered: bool },
    /// R-11, the answer, with the answering node's view. `serving` is the primary's commit index and hash. `None` means
    /// `not_primary`. A primary sends `Some` as soon as it leads, even before it serves.
    HeartbeatAnswer { view: ViewNumber, beat: u64, serving: Option<(Index, Hash)> },
    /// R-12, to replicas with a higher id: are you alive? The receiver adopts the sender's view if it is later.
    Election { view: View },
    /// R-12, the answer, with the answering node's view. `can_lead` says whether it may become primary now.
    Alive { view: ViewNumber, can_lead: bool },
    /// a decided view, from its decider or as a primary's answer to `Election`. Only the decider sends
    /// `decision`, for the new primary's record.
    Victory { view: View, decision: Option<Decision> },
    /// a higher replica that reaches every voter asks the primary to hand over.
    TakeOver { view: ViewNumber },
    /// R-13, candidate to voters: would you promise? Changes nothing. `campaign` counts the candidate's campaigns.
    Trial { view: ViewNumber, campaign: u64 },
    /// R-13, the answer. A voter is `willing` if it suspects the primary, or if the primary asks. The candidate starts
    /// above `promised`, the voter's highest ballot. `sign` is why the voter suspects the primary, for the view's
    /// record. A diverged candidate refuses its own trial.
    TrialAnswer { view: ViewNumber, campaign: u64, willing: bool, promised: Option<Ballot>, sign: Option<Symptom> },
    /// R-13, phase 1 for the view after `view`.
    Promise { view: ViewNumber, ballot: Ballot },
    /// R-13, the answer, durable.
    Promised { view: ViewNumber, ballot: Ballot, answer: BallotAnswer },
    /// R-14, phase 2 for the view after `view`.
    Accept { view: ViewNumber, ballot: Ballot, proposal: View },
    /// R-14, the answer, durable.
    Accepted { view: ViewNumber, ballot: Ballot, answer: BallotAnswer },
    /// Section 11: asks for the receiver's view. Also used to find a primary, and to probe voters.
    AskView,
    /// Section 11: the view in force at the sender. The receiver adopts it only if it is later than its own.
    ViewIs { view: View },
    /// R-18, joiner to primary. Repeated until `SyncOk`, then as a keep-alive. `nonce` is drawn at random for each
    /// requested session. `commit_index` is 0 if the joiner has no usable data. The hash `sync::SNAPSHOT_REQUEST_HASH`
    /// requests a snapshot.
    BeginSync { nonce: u64, commit_index: Index, hash: Hash },
    /// R-18, the answer, which ends the joiner's earlier sessions. It counts only for the same `nonce`, and only if the
    /// source's `view` is the joiner's. A late copy could make the joiner drop data that a next view relies on.
    SyncOk { nonce: u64, view: ViewNumber, session: SessionId, from: SyncFrom },
    /// refuses a new session, or ends `session`.
    SyncRefused { session: Option<SessionId>, reason: SyncRefusal },
    /// R-19, joiner to primary: send the chunk after the key `cursor`, or the first one. Repeated after a loss.
    GiveMeAllData { session: SessionId, cursor: Option<Vec<u8>> },
    /// pairs in key order, with their BLAKE3 checksum. The joiner drops a chunk for another `cursor` than it
    /// requested.
    Chunk { session: SessionId, cursor: Option<Vec<u8>>, pairs: Vec<Pair>, checksum: Hash, last: bool },
    /// R-20, joiner to primary: send the committed entries that follow `after`, the last durable one. Repeated after a
    /// loss.
    GiveEntries { session: SessionId, after: Index },
    /// the committed entries that follow `after`, possibly none. Copies are ignored. With `last`, the store
    /// is locked, and the joiner sends `EndSync` once the entries are durable.
    Entries { session: SessionId, after: Index, entries: Vec<Arc<Entry>>, last: bool },
    /// R-21, joiner to primary: all entries up to `index` are durable. After the lock was released or the view has
    /// changed, it only requests further entries.
    EndSync { session: SessionId, index: Index, hash: Hash },
    /// R-24, unlisted witness to primary: list me if there is room. Repeated until listed. `view` proves that the
    /// witness keeps up with views.
    ListMe { view: ViewNumber },
    /// R-25, primary to a node that sent `BeginSync`, `ListMe` or `LetMeGo`: this incarnation was removed for good. A
    /// late copy is still true, and does not affect a new disk at the same address.
    Removed { incarnation: Incarnation },
    /// R-26, drained replica to primary: decide the next view without me. Repeated during the whole drain, so that the
    /// sender learns of later views.
    LetMeGo { view: ViewNumber },
    /// Section 9: asks for the receiver's identity and view. Each process counts `round` from a random start, to detect
    /// answers meant for an earlier process. `seeds` are sorted.
    Hello { round: u64, seeds: Vec<Address> },
    /// Section 9, the answer, with the answering node's sorted seeds and last decided view.
    HelloAnswer { round: u64, seeds: Vec<Address>, view: Option<View> },
    /// R-28, between data nodes, from cluster version 11 on. `sent_at` is by the sender's clock. With `is_close`, the
    /// primary asks a secondary to ping the other secondaries and the learners.
    Ping { sent_at: Millis, is_close: bool },
    /// R-28, the answer. `best_link_ms` is the smallest account of the sender's links to those nodes, if it has pinged
    /// them for a window.
    Pong { sent_at: Millis, own: OwnDelays, best_link_ms: Option<u64> },
    /// R-31, secondary to primary, from cluster version 11 on: this process was asked to stop, so its end is no crash.
    Stopping { view: ViewNumber },
    /// R-33, secondary to primary, from cluster version 11 on: how full the sender's disk is.
    RoomIs { disk_level: DiskLevel },
    /// R-34, joiner to primary, from cluster version 11 on: like `GiveEntries`, but the joiner has a backlog. So the
    /// source must not lock the store for it.
    Follow { session: SessionId, after: Index },
    /// R-37, candidate to a replica that has reported its log: like `Promise`, but the report is to contain the entries
    /// in doubt.
    PromiseWithEntries { view: ViewNumber, ballot: Ballot },
    /// R-37, from cluster version 14 on: a data node sends this before its answer to `AskView`. So a candidate also
    /// learns of the entries of nodes that its view does not list. `view` is the sender's.
    CommittedIs { view: ViewNumber, committed: CommitPoint },
}

impl Envelope {
    /// An estimate of the encoded size of a `Prepare` in bytes; 0 for other messages.
    pub fn size_hint(&self) -> usize {
        if let PeerMessage::Prepare { entry, .. } = &self.message { entry.size_hint() } else { 0 }
    }
}

/// Each lane has its own connection, so that a snapshot never delays a heartbeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lane {
    /// Heartbeats, elections, views.
    Vital,
    /// Votes, commits, confirmations.
    Work,
    /// Snapshots and entries for a joining node.
    Bulk,
}

impl PeerMessage {
    /// The lane that carries this message. A lane normally keeps its order, but no machine may rely on that.
    pub fn lane(&self) -> Lane {
        match self {
            Self::Prepare { .. } | Self::Vote { .. } | Self::Commit { .. } | Self::Committed { .. } => Lane::Work,
            Self::Confirm { .. } | Self::Confirmed { .. } => Lane::Work,
            Self::Heartbeat { .. } | Self::HeartbeatAnswer { .. } | Self::AskView | Self::ViewIs { .. } => Lane::Vital,
            Self::Election { .. } | Self::Alive { .. } | Self::Victory { .. } | Self::TakeOver { .. } => Lane::Vital,
            Self::Trial { .. } | Self::Promise { .. } | Self::Accept { .. } => Lane::Vital,
            Self::TrialAnswer { .. } | Self::Promised { .. } | Self::Accepted { .. } => Lane::Vital,
            Self::ListMe { .. } | Self::Removed { .. } | Self::LetMeGo { .. } | Self::Stopping { .. } => Lane::Vital,
            Self::RoomIs { .. } | Self::PromiseWithEntries { .. } | Self::CommittedIs { .. } => Lane::Vital,
            Self::Hello { .. } | Self::HelloAnswer { .. } | Self::Ping { .. } | Self::Pong { .. } => Lane::Vital,
            Self::BeginSync { .. } | Self::SyncOk { .. } | Self::SyncRefused { .. } | Self::EndSync { .. } => {
                Lane::Bulk
            }
            Self::GiveMeAllData { .. } | Self::Chunk { .. } => Lane::Bulk,
            Self::GiveEntries { .. } | Self::Follow { .. } | Self::Entries { .. } => Lane::Bulk,
        }
    }
}
