//! The durable state of a node's disk, against which its votes and promises are checked.

use lockstep_protocol::ids::{Attempt, Ballot, Hash, Index, ViewNumber};
use lockstep_protocol::log::{Entry, LogRecord};
use lockstep_protocol::storage::{PaxosState, Recovered, StorageRequest};
use std::collections::VecDeque;
use std::sync::Arc;

/// A slot of the log, as the disk holds it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Slot {
    index: Index,
    hash: Hash,
    view: ViewNumber,
    attempt: Attempt,
}

impl Slot {
    fn of(record: &LogRecord) -> Self {
        Self { index: record.entry.index, hash: record.entry.hash, view: record.view, attempt: record.attempt }
    }
}

/// The durable state of a disk, derived from the served requests. Outgoing peer messages are checked against it.
#[derive(Clone, Debug, Default)]
pub struct Mirror {
    slots: VecDeque<Slot>,
    /// The last applied entry.
    pub applied: Index,
    pub vote: Option<PaxosState>,
}

/// How many applied slots keep their attempt.
const SLOTS_KEPT: usize = 32;

impl Mirror {
    pub fn recovered(found: &Recovered) -> Self {
        Self { slots: found.tail.iter().map(Slot::of).collect(), applied: found.committed.0, vote: found.vote.clone() }
    }

    /// Records a served and flushed request. Returns the applied entries.
    pub fn served(&mut self, request: &StorageRequest) -> Vec<Arc<Entry>> {
        match request {
            StorageRequest::WritePaxosState { vote, .. } => self.vote = Some(vote.clone()),
            StorageRequest::WriteLog { record, .. } => self.put(Slot::of(record)),
            StorageRequest::Apply { entry } => {
                self.applied = entry.index;
                return vec![entry.clone()];
            }
            StorageRequest::DropTail => self.cut(self.applied),
            StorageRequest::InstallBegin => *self = Self { vote: self.vote.take(), ..Self::default() },
            StorageRequest::InstallEnd { index, .. } => self.applied = *index,
            StorageRequest::WriteCommitted { entries, .. } => {
                self.cut(self.applied);
                self.applied = entries.last().map_or(self.applied, |entry| entry.index);
                return entries.clone();
            }
            StorageRequest::Salvage
            | StorageRequest::Validate { .. }
            | StorageRequest::Query { .. }
            | StorageRequest::Pin { .. }
            | StorageRequest::ReadChunk { .. }
            | StorageRequest::Unpin { .. }
            | StorageRequest::ReadLog { .. }
            | StorageRequest::InstallChunk { .. } => {}
        }
        Vec::new()
    }

    /// Like the storage, keeps the later slots if the same entry is written again.
    fn put(&mut self, slot: Slot) {
        if let Some(known) = self.slots.iter_mut().find(|known| (known.index, known.hash) == (slot.index, slot.hash)) {
            *known = slot;
        } else {
            self.cut(slot.index.before());
            self.slots.push_back(slot);
        }
    }

    fn cut(&mut self, last: Index) {
        while self.slots.back().is_some_and(|slot| slot.index > last) {
            self.slots.pop_back();
        }
        while self.slots.len() > SLOTS_KEPT && self.slots.front().is_some_and(|slot| slot.index < self.applied) {
            self.slots.pop_front();
        }
    }

    /// Whether the log holds this entry. The hash of an applied entry was checked when it was applied.
    pub fn holds(&self, index: Index, hash: Hash) -> bool {
        index <= self.applied || self.slots.iter().any(|slot| slot.index == index && slot.hash == hash)
    }

    /// Whether the slot has this attempt or a later one.
    pub fn voted(&self, view: ViewNumber, attempt: Attempt, index: Index) -> bool {
        self.slots.iter().any(|slot| slot.index == index && (slot.view, slot.attempt) >= (view, attempt))
    }

    /// The last decided view on this disk.
    pub fn view(&self) -> ViewNumber {
        self.vote.as_ref().map_or(ViewNumber(0), |vote| vote.view.number)
    }

    /// Whether the promise of this ballot is on disk.
    pub fn promised(&self, view: ViewNumber, ballot: Ballot) -> bool {
        self.vote.as_ref().is_some_and(|vote| (vote.view.number, vote.promised) >= (view, Some(ballot)))
    }

    /// Whether the acceptance of this ballot, or of a higher one, is on disk.
    pub fn accepted(&self, view: ViewNumber, ballot: Ballot) -> bool {
        let accepted = |vote: &PaxosState| vote.accepted.as_ref().map(|(ballot, _)| *ballot);
        self.vote.as_ref().is_some_and(|vote| (vote.view.number, accepted(vote)) >= (view, Some(ballot)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r5_only_another_entry_drops_the_later_slots() {
        let slot = |index, hash, attempt| Slot {
            index: Index(index),
            hash: Hash([hash; 32]),
            view: ViewNumber(1),
            attempt: Attempt(attempt),
        };
        let (mut mirror, later) = (Mirror::default(), slot(2, 2, 2));
        mirror.put(slot(1, 1, 1));
        mirror.put(later);
        mirror.put(slot(1, 1, 3));
        assert!(mirror.voted(ViewNumber(1), Attempt(3), Index(1)));
        assert!(mirror.holds(later.index, later.hash));
        mirror.put(slot(1, 9, 4));
        assert!(!mirror.holds(later.index, later.hash));
    }
}
