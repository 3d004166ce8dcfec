//! The end of a replica's log: the commit index, the slots in doubt, and the entries that may fill them.
//!
//! Not here: locks, the disk and peer messages (`voting.rs`).

use crate::ids::{Attempt, Hash, Index, Timestamp, ViewNumber};
use crate::log::{Batch, Entry};
use crate::log_report::CommitPoint;
use crate::message::Refusal;
use crate::storage::Recovered;
use std::collections::VecDeque;
use std::sync::Arc;

/// How many committed hashes are kept, to distinguish a repeated message from a wrong one. For an older entry, a
/// `Prepare` gets `StaleAttempt` and a `Commit` no answer. Its sender no longer waits.
const RECENT_MAX: usize = 64;

/// A slot in doubt: its entry is in the log, but this node does not know yet whether it is committed.
#[derive(Clone, Debug)]
pub(super) struct Slot {
    pub entry: Arc<Entry>,
    /// The view and attempt of the last vote.
    pub stamp: (ViewNumber, Attempt),
    /// Entry and stamp are flushed.
    pub durable: bool,
    /// An earlier process cast the last vote.
    pub is_recovered: bool,
    /// The number of the `LockOwner::Slot` that holds or awaits the entry's locks, if any. On the primary, the
    /// coordinator owns these locks instead.
    pub lock: Option<u64>,
}

/// The verdict of R-5 on an entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Judgement {
    /// Vote no.
    Refuse(Refusal),
    /// It is committed already: vote yes at once.
    Committed,
    /// The slot holds the entry under this attempt: vote as soon as it is durable.
    Repeated,
    /// The slot holds the entry under an earlier attempt or view: write the new attempt, then vote.
    Restamp,
    /// Put the entry into its slot, and drop the old entries from there on.
    Put,
}

#[derive(Clone, Debug)]
pub(super) struct LogTail {
    /// The last committed entry.
    pub committed: (Index, Hash),
    /// The view of the last committed view entry.
    pub served_in: ViewNumber,
    /// The last entry that the store has applied.
    pub applied: Index,
    /// The view of the last view entry in the store. During a join, the store is ahead of `committed`.
    pub applied_view: ViewNumber,
    /// At least the highest timestamp in the log. Dropping entries does not lower it.
    pub last_timestamp: Timestamp,
    recent: VecDeque<(Index, Hash)>,
    /// The entries above the commit index, in order.
    pub tail: VecDeque<Slot>,
}

impl LogTail {
    pub fn new(recovered: &Recovered) -> Self {
        let slot = |record: &crate::log::LogRecord| Slot {
            entry: record.entry.clone(),
            stamp: (record.view, record.attempt),
            durable: true,
            is_recovered: true,
            lock: None,
        };
        Self {
            committed: recovered.committed,
            served_in: recovered.served_in,
            applied: recovered.committed.0,
            applied_view: recovered.served_in,
            last_timestamp: recovered.last_timestamp,
            recent: recovered.recent.iter().copied().collect(),
            tail: recovered.tail.iter().map(slot).collect(),
        }
    }

    pub fn end(&self) -> (Index, Hash) {
        self.tail.back().map_or(self.committed, |slot| (slot.entry.index, slot.entry.hash))
    }

    pub fn commit_point(&self) -> CommitPoint {
        CommitPoint { view: self.served_in, index: self.committed.0, hash: self.committed.1 }
    }

    /// Whether this log lacks an entry that another replica has committed.
    pub fn lacks(&self, committed: &CommitPoint) -> bool {
        self.commit_point().is_before(committed) && self.hash_at(committed.index) != Some(committed.hash)
    }

    /// The slot in doubt at this index.
    pub fn slot_mut(&mut self, index: Index) -> Option<&mut Slot> {
        self.tail.iter_mut().find(|slot| slot.entry.index == index)
    }

    /// The hash at an index, if it is still known.
    pub fn hash_at(&self, index: Index) -> Option<Hash> {
        if index == self.committed.0 {
            return Some(self.committed.1);
        }
        let in_tail = self.tail.iter().find(|slot| slot.entry.index == index).map(|slot| slot.entry.hash);
        in_tail.or_else(|| self.recent.iter().find(|(at, _)| *at == index).map(|(_, hash)| *hash))
    }

    /// R-5, as far as the log decides it.
    pub fn judge(&self, view: ViewNumber, attempt: Attempt, entry: &Entry) -> Judgement {
        let end = self.end().0;
        if entry.index <= self.committed.0 {
            let same = self.hash_at(entry.index) == Some(entry.hash);
            return if same { Judgement::Committed } else { Judgement::Refuse(Refusal::StaleAttempt) };
        }
        if entry.index > end.next() {
            return Judgement::Refuse(Refusal::Gap(end));
        }
        if self.hash_at(entry.index.before()) != Some(entry.prev_hash) {
            // The previous entry differs, so ask for it too.
            return Judgement::Refuse(Refusal::Gap(entry.index.before().before()));
        }
        let Some(slot) = self.tail.iter().find(|slot| slot.entry.index == entry.index) else { return Judgement::Put };
        let same = slot.entry.hash == entry.hash;
        let voted = if slot.stamp.0 == view { Some(slot.stamp.1) } else { None };
        match voted {
            Some(voted) if voted > attempt || (voted == attempt && !same) => Judgement::Refuse(Refusal::StaleAttempt),
            Some(voted) if voted == attempt => Judgement::Repeated,
            Some(_) | None if same => Judgement::Restamp,
            Some(_) | None => Judgement::Put,
        }
    }

    /// Puts an entry into its slot. Removes and returns the old slots from there on.
    pub fn put(&mut self, slot: Slot) -> Vec<Slot> {
        let keep = self.tail.iter().take_while(|known| known.entry.index < slot.entry.index).count();
        let dropped = self.tail.drain(keep..).collect();
        assert_eq!(self.end().0.next(), slot.entry.index, "an entry extends the log");
        self.last_timestamp = self.last_timestamp.max(slot.entry.last_timestamp().unwrap_or_default());
        self.tail.push_back(slot);
        dropped
    }

    /// Commits the slots in doubt up to and including this index, if any. Returns them in order.
    pub fn commit_to(&mut self, index: Index) -> Vec<Slot> {
        let count = self.tail.iter().take_while(|slot| slot.entry.index <= index).count();
        let slots: Vec<Slot> = self.tail.drain(..count).collect();
        for slot in &slots {
            assert_eq!(self.committed.0.next(), slot.entry.index, "commits leave no gap");
            assert_eq!(self.committed.1, slot.entry.prev_hash, "commits follow the chain");
            self.recent.push_back(self.committed);
            if self.recent.len() > RECENT_MAX {
                self.recent.pop_front();
            }
            self.committed = (slot.entry.index, slot.entry.hash);
            if let Batch::View(view) = &slot.entry.batch {
                self.served_in = view.number;
            }
        }
        slots
    }

    /// The log ends here now, all of it committed and applied.
    pub fn reset(&mut self, committed: (Index, Hash), last_timestamp: Timestamp) {
        assert!(self.tail.back().is_none_or(|slot| slot.lock.is_none()), "a dropped entry has released its locks");
        self.tail.clear();
        self.recent.clear();
        self.committed = committed;
        self.applied = committed.0;
        self.served_in = if committed.0 == Index(0) { ViewNumber(0) } else { self.applied_view };
        // The joiner knows only the timestamps that it received, not those applied before the sync.
        self.last_timestamp = self.last_timestamp.max(last_timestamp);
    }
}
