//! The report that a replica gives about its log when it promises a ballot.
//!
//! Every replica of a view holds every committed entry, unless its disk was replaced with an older copy, such as the
//! snapshot of a virtual machine. The replica cannot notice that by itself, so a candidate compares its log with these
//! reports before it leads.
//!
//! Not here: judging the candidate's log (`replica/rollback.rs`), and collecting the reports (`campaign/rollback.rs`).

use crate::ids::{Attempt, Hash, Index, ViewNumber};
use crate::log::Entry;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The last entry that a replica knows to be committed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommitPoint {
    /// The view of the last view entry up to this entry.
    pub view: ViewNumber,
    pub index: Index,
    pub hash: Hash,
}

impl CommitPoint {
    /// The view counts first, because a node with an older disk may have served alone and written a longer log.
    pub fn is_before(&self, other: &Self) -> bool {
        (self.view, self.index) < (other.view, other.index)
    }
}

/// A slot above the commit point.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SlotInDoubt {
    pub index: Index,
    pub hash: Hash,
    /// The view and the attempt of the replica's last vote for this slot.
    pub stamp: (ViewNumber, Attempt),
    /// An entry can be large, so only the answer to `PromiseWithEntries` contains it.
    pub entry: Option<Arc<Entry>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogReport {
    pub committed: CommitPoint,
    pub in_doubt: Vec<SlotInDoubt>,
    /// This process has taken part in a commit of a serving primary, so its log lacks no committed entry.
    pub is_verified: bool,
}

impl LogReport {
    /// Whether this log lacks an entry that was committed before the report was made.
    pub fn lacks(&self, committed: &CommitPoint) -> bool {
        self.committed.is_before(committed) && !self.holds(committed.hash)
    }

    /// Whether `other` names an entry in doubt that this log lacks, without including that entry.
    pub fn needs_entries_of(&self, other: &Self) -> bool {
        let is_missing = |slot: &SlotInDoubt| slot.index > self.committed.index && !self.holds(slot.hash);
        other.in_doubt.iter().any(|slot| slot.entry.is_none() && is_missing(slot))
    }

    fn holds(&self, hash: Hash) -> bool {
        self.committed.hash == hash || self.in_doubt.iter().any(|slot| slot.hash == hash)
    }
}
