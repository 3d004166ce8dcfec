//! The durable state of one node: its vote, its log and its store, in ordered key-value tables (section 4).
//! Here "the vote" means the [`PaxosState`], not a vote on an entry.
//!
//! Requests are served in order. Writes that need a flush share one, and are answered after it. A failed write or flush
//! is never retried: the node shuts down, and recovery reads the disk (section 9).
//!
//! `replica.rs` and `sync/` decide which writes are allowed. `store.rs` applies entries.
//!
//! - [`abort`] marks an operation that halts every replica.
//! - `backlog` lists the files that the node lacks.
//! - `recover` opens the disk at startup.
//! - [`scan`] reads a snapshot for `lockstep verify` and for backups.
//! - `serve` handles requests.
//! - `slots` stores the log.
//! - `snapshot` reads and installs snapshots for joins. `lockstep restore` also installs one.

pub mod abort;
mod backlog;
mod recover;
pub mod scan;
mod serve;
pub mod sim_disk;
mod slots;
mod snapshot;
#[cfg(test)]
pub(crate) mod tests;

pub use backlog::BacklogSummary;
pub use lockstep_chat::table::kv;
pub use recover::{is_half_installed, last_view, owner};
pub use serve::Storage;

use crate::ids::{Ballot, Hash, Incarnation, Index, RequestId, SessionId, Timestamp, ViewNumber, Voter, WriteId};
use crate::log::{Entry, LogRecord};
use crate::member::Members;
use crate::message::Pair;
use crate::operation::{Operation, OperationError};
use crate::version::{FIRST, LAYOUT_FIRST, NEWEST};
use crate::view::View;
use lockstep_chat::table::kv::TableError;
use lockstep_chat::{ChannelName, Found, Mentions, Outcome, Query};
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The durable Paxos state of a voter (section 2).
/// The vote on a log entry is stored by `WriteLog`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaxosState {
    /// The last decided view that the voter knows.
    pub view: View,
    /// The highest ballot promised for the next view.
    pub promised: Option<Ballot>,
    /// The accepted proposal for the next view.
    pub accepted: Option<(Ballot, View)>,
}

/// The owner of a data directory, fixed when the directory is created.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    pub voter: Voter,
    pub incarnation: Incarnation,
}

/// The state found on disk at startup, after it was flushed again (section 9).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered {
    pub identity: Identity,
    /// `None` until the node knows a view.
    pub vote: Option<PaxosState>,
    /// The last entry that this disk knows to be committed. All entries up to it are applied.
    pub committed: (Index, Hash),
    /// The view of the last applied view entry, or 0.
    pub served_in: ViewNumber,
    /// The last committed entries in the log, oldest first, at most 64. They identify repeated peer messages.
    pub recent: Vec<(Index, Hash)>,
    /// The records above the commit index, in order.
    pub tail: Vec<LogRecord>,
    /// The highest timestamp in the log and the store.
    pub last_timestamp: Timestamp,
    /// All past and present voters, as of the last applied entry.
    pub members: Members,
    /// The cluster version, as of the last applied entry.
    pub version: u16,
    /// Whether the node lacks files, or has to erase.
    pub has_backlog: bool,
}

/// The result of validating an operation before it is logged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The operation may enter a batch, and locks this channel. Account operations lock a pseudo-channel.
    /// The mentions of its text go into the log with it.
    Valid(ChannelName, Mentions),
    /// A repeated request: the first result and its entry.
    Known(Outcome, Index),
    /// The error is not stored under the idempotency key.
    Failed(OperationError),
}

/// A request from a state machine, `lockstep recover` or `lockstep restore`. The answer repeats its `write`, `request`,
/// `round` or `session`. A stale request may get no answer (`serve.rs`).
#[derive(Clone, Debug, PartialEq)]
pub enum StorageRequest {
    /// Replaces the Paxos state. Answered by `Durable`.
    WritePaxosState { write: WriteId, vote: PaxosState },
    /// Writes the record into its slot. Drops all later records, unless the slot holds the same entry already. Answered
    /// by `Durable`.
    WriteLog { write: WriteId, record: LogRecord },
    /// Applies the next committed entry. Not flushed; answered by `Applied`.
    Apply { entry: Arc<Entry> },
    /// Validates each operation on its own. The operations are in order of arrival. Answered by `Validated`.
    Validate { round: u64, operations: Vec<Operation> },
    /// Answered by `Queried`.
    Query { request: RequestId, query: Query },
    /// Pins a snapshot of the store, and the log after it. Replaces any earlier snapshot. Answered by `Pinned`.
    Pin { session: SessionId },
    /// Reads the pinned snapshot after the key `cursor`. Only a single pair may exceed `bytes_max`. Answered by
    /// `ChunkRead`.
    ReadChunk { session: SessionId, cursor: Option<Vec<u8>>, bytes_max: usize },
    /// Releases the snapshot and the log, if this session pinned them.
    Unpin { session: SessionId },
    /// Reads committed entries. Only a single entry may exceed `bytes_max`. Answered by `LogRead`.
    ///
    /// Also releases the session's snapshot, which the joiner has received by then. The log stays pinned.
    ReadLog { session: SessionId, after: Index, bytes_max: usize },
    /// drops the log above the last applied entry. Durable before the next request is answered.
    DropTail,
    /// keeps a durable copy of the store outside of the tables, because the cluster lacks some of its entries.
    Salvage,
    /// drops the store and the log, to install a snapshot. A restart before `InstallEnd` finds both empty.
    InstallBegin,
    /// puts a chunk's pairs. Answered by `Durable`.
    InstallChunk { write: WriteId, pairs: Vec<Pair> },
    /// completes the snapshot. Answered by `Durable`, or by `Mismatch` if the snapshot does not end at this
    /// entry.
    InstallEnd { write: WriteId, index: Index, hash: Hash },
    /// logs and applies committed entries, and skips those that are applied already. The rest must follow the
    /// last applied entry without a gap. Answered by `Durable`, or by `Mismatch` if they do not follow.
    WriteCommitted { write: WriteId, entries: Vec<Arc<Entry>> },
}

impl StorageRequest {
    /// Whether a later query must see the effect of this request.
    pub fn changes_store(&self) -> bool {
        match self {
            Self::Apply { .. }
            | Self::InstallBegin
            | Self::InstallChunk { .. }
            | Self::InstallEnd { .. }
            | Self::WriteCommitted { .. } => true,
            Self::WritePaxosState { .. }
            | Self::WriteLog { .. }
            | Self::DropTail
            | Self::Salvage
            | Self::Validate { .. }
            | Self::Query { .. }
            | Self::Pin { .. }
            | Self::ReadChunk { .. }
            | Self::Unpin { .. }
            | Self::ReadLog { .. } => false,
        }
    }

    /// Whether this request must be durable before any later request is answered.
    pub fn needs_flush(&self) -> bool {
        match self {
            Self::WritePaxosState { .. }
            | Self::WriteLog { .. }
            | Self::DropTail
            | Self::Salvage
            | Self::InstallBegin
            | Self::InstallChunk { .. }
            | Self::InstallEnd { .. }
            | Self::WriteCommitted { .. } => true,
            Self::Apply { .. }
            | Self::Validate { .. }
            | Self::Query { .. }
            | Self::Pin { .. }
            | Self::ReadChunk { .. }
            | Self::Unpin { .. }
            | Self::ReadLog { .. } => false,
        }
    }
}

/// An answer or a notification from the storage.
#[derive(Clone, Debug, PartialEq)]
pub enum StorageEvent {
    /// This write and all earlier ones are flushed.
    Durable { write: WriteId, by: Writer },
    /// `outcomes` has one result per operation, in order. It is empty for other kinds of batches, and if a join has
    /// already applied the entry.
    Applied { index: Index, outcomes: Vec<Outcome> },
    /// One verdict per operation, in order, and the clock of idempotency keys (section 4). Both are as of the last
    /// applied entry. `verdicts` is empty while a snapshot is being installed.
    Validated { round: u64, verdicts: Vec<Verdict>, keys_at: Timestamp },
    /// The result of a query, in the state after entry `index`.
    Queried { request: RequestId, found: Result<Found, OperationError>, index: Index },
    /// The snapshot ends at entry `index`, and its highest timestamp is `last_timestamp`. `bytes` is its approximate
    /// size, or 0 if unknown.
    Pinned { session: SessionId, index: Index, hash: Hash, bytes: u64, last_timestamp: Timestamp },
    /// `chunk` holds the pairs after `cursor` in key order, and whether they are the last. It is `None` if the snapshot
    /// is not pinned.
    ChunkRead { session: SessionId, cursor: Option<Vec<u8>>, chunk: Option<(Vec<Pair>, bool)> },
    /// Committed entries in order, and the last applied index. `hash` is the hash of entry `after`, or `None` if the
    /// store has not applied that entry, or the log no longer knows its hash, or a marked entry follows ([`abort`]).
    /// `entries` is empty then. `version` is the cluster version.
    LogRead { session: SessionId, after: Index, hash: Option<Hash>, entries: Vec<Arc<Entry>>, applied: Index },
    /// all members, after a request that may have changed them. Sent before the answer to that request.
    Members { members: Members },
    /// the view of the last applied view entry, after a request that may have changed it.
    ViewApplied { view: ViewNumber },
    /// the cluster version has changed.
    Version { version: u16 },
    /// the snapshot did not end at the announced entry, or entries do not follow the store.
    Mismatch { write: WriteId },
    /// a backlog has begun or ended. Sent before the answer to the request that caused it.
    Backlog { exists: bool },
    /// a flush took longer than `slow_replica_limit_ms`. The caller of [`Storage`] adds it, because it has a clock.
    Flushed { ms: u64 },
}

/// The state machine that waits for a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Writer {
    Replica,
    Sync,
}

/// The layouts of a data directory that this program reads.
pub const LAYOUTS: RangeInclusive<u16> = LAYOUT_FIRST..=LAYOUT_FIRST + NEWEST - FIRST;

/// Why a data directory cannot be opened.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StorageError {
    #[error(transparent)]
    Table(#[from] TableError),
    #[error("this data directory belongs to {theirs}, and the settings say {ours}")]
    Owner { theirs: Voter, ours: Voter },
    #[error(
        "this data directory has layout {theirs}, and this program reads the layouts {} to {}; start the version that wrote it",
        LAYOUTS.start(), LAYOUTS.end()
    )]
    Format { theirs: u16 },
}

impl StorageError {
    /// Advice for the operator, to append to the error text. Empty if that text is enough.
    pub fn remedy(&self) -> &'static str {
        match self {
            Self::Table(error) => error.remedy(),
            Self::Owner { .. } | Self::Format { .. } => "",
        }
    }
}
