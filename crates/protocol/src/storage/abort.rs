//! Marks an operation as aborted whose apply halts every replica. Only `lockstep abort-write` does so, on stopped nodes.
//!
//! - Each data node replays its log in memory, and gives a [`Statement`].
//! - A mark needs the statements of all data nodes. None may have applied the entry, or be able to.
//! - The stored index alone would prove too little, because a crash can lose an apply that a client has heard of.
//!   But apply is deterministic, so an entry that panics in the replay has never had a result.
//! - A mark changes neither the log nor the store. The protocol still decides whether the entry commits.
//! - Jobs and clients send the write again under new keys. So validation refuses it while the same release runs.
//! - Marks are local. So joiners and backups never get a marked entry: they get a snapshot with its result.
//!
//! `replay` finds the operation, and `store.rs` leaves it out.
//!
//! The replay detects only panics. It cannot find a stack overflow, a failed allocation or an endless loop.

mod replay;

pub use replay::{inspect, with_tail};

use crate::ids::{ClusterId, Hash, Incarnation, Index, NodeId};
use crate::log::{Entry, seal};
use crate::operation::{Operation, OperationError};
use crate::storage::recover::{read_meta, write_meta};
use crate::storage::{StorageError, Verdict};
use lockstep_chat::recall::{Fingerprint, fingerprint_of_tries};
use lockstep_chat::table::kv::{Kv, ReadKv, TableError};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const MARKS: &[u8] = b"marks";
const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// The operations of one entry that panic.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Mark {
    pub index: Index,
    hash: Hash,
    /// Ascending, from 0.
    positions: Vec<usize>,
    attributes: Vec<MarkAttribute>,
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum MarkAttribute {
    /// This release must not log the write again. Another one may have mended the bug.
    Bar { release: String, write: Fingerprint },
}

impl MarkAttribute {
    fn bar(operation: &Operation) -> Self {
        Self::Bar { release: RELEASE.to_owned(), write: fingerprint_of_tries(&operation.owner.user, &operation.action) }
    }
}

/// At most one for each entry. A mark is never changed or removed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Marks(Vec<Mark>);

impl Marks {
    pub(super) fn read<K: ReadKv>(kv: &K) -> Result<Self, TableError> {
        Ok(read_meta(kv, MARKS)?.unwrap_or_default())
    }

    /// The hash covers the index. Another entry may take the slot of one that was never committed.
    pub(super) fn of(&self, entry: &Entry) -> &[usize] {
        self.0.iter().find(|mark| mark.hash == entry.hash).map(|mark| mark.positions.as_slice()).unwrap_or_default()
    }

    /// Refuses each new try of a marked write like a panic of its validation. So a job sets its item aside.
    pub(super) fn refuse_repeats(&self, operations: &[Operation], verdicts: &mut [Verdict]) {
        let mut attributes = self.0.iter().flat_map(|mark| &mark.attributes);
        if !attributes.any(|MarkAttribute::Bar { release, .. }| release == RELEASE) {
            return;
        }

        for (operation, verdict) in operations.iter().zip(verdicts) {
            let bar = MarkAttribute::bar(operation);
            if matches!(verdict, Verdict::Valid(..)) && self.0.iter().any(|mark| mark.attributes.contains(&bar)) {
                *verdict = Verdict::Failed(OperationError::Panicked);
            }
        }
    }

    pub(super) fn any_between(&self, after: Index, last: Index) -> bool {
        self.0.iter().any(|mark| after < mark.index && mark.index <= last)
    }
}

/// The result of one node's replay. Of what users wrote, it holds only hashes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Statement {
    cluster: ClusterId,
    node: NodeId,
    incarnation: Incarnation,
    marks: Marks,
    /// The last committed entry that the node has applied, or applies at its next start.
    applied: Index,
    /// The later entries that apply without a panic.
    in_doubt: Vec<Hash>,
    halt: Option<Mark>,
    /// The data nodes as of the halt, each with the directories that may speak for it.
    members: BTreeMap<NodeId, BTreeSet<Incarnation>>,
}

impl Statement {
    fn check(&self, mark: &Mark) -> Result<(), AbortError> {
        if self.marks.0.contains(mark) {
            return Ok(());
        }

        if self.applied >= mark.index || self.in_doubt.contains(&mark.hash) {
            return Err(AbortError::Applied(self.node, mark.index));
        }
        if self.halt.iter().chain(&self.marks.0).any(|own| own.hash == mark.hash && own != mark) {
            return Err(AbortError::Differs(self.node, mark.index));
        }
        Ok(())
    }
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum AbortError {
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error("this data directory never was in a cluster. Name the settings of a data node that was")]
    NoCluster,
    #[error(
        "entry {0} panics outside of any write, so no abort helps. Report the bug, and install a release that fixes it"
    )]
    NoOperation(Index),
    #[error("entry {0} panics, but its cluster version is too old for an abort. Start the previous release again")]
    OldVersion(Index),
    #[error("the statement of node {0} is from another cluster. Leave it out")]
    Foreign(NodeId),
    #[error("no statement names a write that halts this program, so there is nothing to abort. Start the nodes")]
    NoHalt,
    #[error("node {0} may have applied the write. Add its statement, from the data directory that it had at the halt")]
    Missing(NodeId),
    #[error(
        "node {0} has applied entry {1}, or can apply it, so its writes may be confirmed. Keep that node's data, and see \"Check and repair data\" in the manual"
    )]
    Applied(NodeId, Index),
    #[error("node {0} halts at other writes of entry {1}. Make all statements with the program that halted")]
    Differs(NodeId, Index),
}

impl From<TableError> for AbortError {
    fn from(error: TableError) -> Self {
        Self::Storage(error.into())
    }
}

/// Flushes the mark on which all statements agree. A repetition changes nothing.
///
/// `own` must be fresh from [`inspect`], because the node may have run since it gave its statement.
pub fn mark<K: Kv>(kv: &mut K, own: &Statement, given: &[Statement]) -> Result<Index, AbortError> {
    if let Some(foreign) = given.iter().find(|statement| statement.cluster != own.cluster) {
        return Err(AbortError::Foreign(foreign.node));
    }
    let mark = agreed(given)?;
    own.check(mark)?;

    let mut marks = Marks::read(kv)?;
    if !marks.0.contains(mark) {
        marks.0.push(mark.clone());
    }
    write_meta(kv, MARKS, Some(seal(&marks)))?;
    kv.flush()?;
    Ok(mark.index)
}

/// The earliest halt that may be marked. A node that was away can halt at an entry that the others have replaced.
fn agreed(statements: &[Statement]) -> Result<&Mark, AbortError> {
    let halts = BTreeSet::from_iter(statements.iter().filter_map(|statement| statement.halt.as_ref()));
    let verdicts = halts.into_iter().map(|mark| check_all(statements, mark).map(|()| mark));
    verdicts.reduce(Result::or).unwrap_or(Err(AbortError::NoHalt))
}

fn check_all(statements: &[Statement], mark: &Mark) -> Result<(), AbortError> {
    statements.iter().try_for_each(|statement| statement.check(mark))?;

    // Only these nodes know the members as of the entry.
    let halted = statements.iter().filter(|statement| statement.halt.as_ref() == Some(mark));
    for (node, incarnations) in halted.flat_map(|statement| &statement.members) {
        if !statements.iter().any(|given| given.node == *node && incarnations.contains(&given.incarnation)) {
            return Err(AbortError::Missing(*node));
        }
    }
    Ok(())
}
