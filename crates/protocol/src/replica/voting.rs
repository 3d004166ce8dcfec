//! A replica's votes on entries, and their commits (R-4..R-6, R-9).
//!
//! A replica takes the locks, writes the entry, and then votes. The primary votes in the same way, but its coordinator
//! holds the locks.
//!
//! Not here: which entry may fill a slot (`slots.rs`).

use super::slots::{Judgement, Slot};
use super::{AfterWrite, Replica};
use crate::ids::{Attempt, Hash, Index, Millis, Now, Peer, Timestamp, ViewNumber};
use crate::lock::LockOwner;
use crate::log::{Entry, LogRecord};
use crate::log_report::CommitPoint;
use crate::machine::{Effects, Note};
use crate::message::{PeerMessage, Refusal, SyncFrom};
use crate::storage::StorageRequest;
use crate::view::View;
use std::sync::Arc;

/// How long applying a committed entry may be delayed while the next entry waits for its locks.
const APPLY_WITHIN_MS: u64 = 10;

/// A vote request.
#[derive(Clone, Debug)]
pub(super) struct Prepare {
    pub from: Peer,
    pub view: ViewNumber,
    pub attempt: Attempt,
    pub entry: Arc<Entry>,
    pub commit_index: Index,
}

/// An entry whose locks this node waits for; nothing in the log has changed for it yet.
#[derive(Clone, Debug)]
pub(super) struct LockWait {
    prepare: Prepare,
    lock: u64,
    since: Millis,
    /// When the wait fails.
    pub until: Millis,
}

impl Replica {
    /// the reasons to vote no that depend on neither the log nor the entry.
    fn refusal(&self, prepare: &Prepare) -> Option<Refusal> {
        if prepare.view < self.view_number() || self.adopting.is_some() {
            return Some(Refusal::StaleView);
        }
        if let Some((ballot, _)) = &self.accepted {
            return Some(Refusal::Accepted(*ballot));
        }
        self.diverged.then_some(Refusal::Storage)
    }

    pub(super) fn on_prepare(&mut self, now: Now, prepare: Prepare, out: &mut Effects) {
        assert!(prepare.view <= self.view_number(), "a request of a later view waits for that view (R-5)");
        let Some(known) = &self.view else { return };
        let is_malformed = || prepare.from != self.me && !prepare.entry.is_intact();
        let refusal = self.refusal(&prepare).or_else(|| is_malformed().then_some(Refusal::Malformed));
        // Only the view's primary gets a vote, but an earlier primary learns that it is behind.
        if refusal != Some(Refusal::StaleView) && !(known.is_primary(&prepare.from) && known.lists_replica(&self.me)) {
            return;
        }
        if refusal.is_some() {
            return vote(&prepare, refusal, out);
        }
        let judgement = self.slots.judge(prepare.view, prepare.attempt, &prepare.entry);
        if judgement == Judgement::Put && !prepare.entry.has_files_at(self.me.incarnation) {
            return vote(&prepare, Some(Refusal::Storage), out);
        }
        if !matches!(judgement, Judgement::Refuse(_)) && prepare.commit_index < prepare.entry.index {
            self.commit_through(now, prepare.commit_index, out); // `prev_hash` matches, so earlier entries do.
        }
        match judgement {
            Judgement::Refuse(refusal) => vote(&prepare, Some(refusal), out),
            Judgement::Committed => vote(&prepare, None, out),
            Judgement::Repeated => {
                // The first vote may have been lost. A slot that is being written votes after its flush.
                if self.slots.slot_mut(prepare.entry.index).is_some_and(|slot| slot.durable) {
                    vote(&prepare, None, out)
                }
            }
            Judgement::Restamp => self.restamp(&prepare, out),
            Judgement::Put => self.lock_then_put(now, prepare, out),
        }
    }

    /// Makes the new attempt durable before the repeated yes. Otherwise a late copy of an earlier attempt could replace
    /// the entry.
    fn restamp(&mut self, prepare: &Prepare, out: &mut Effects) {
        if let Some(slot) = self.slots.slot_mut(prepare.entry.index) {
            assert_eq!(slot.entry.hash, prepare.entry.hash, "a new attempt is recorded only for the same entry (R-5)");
            assert!(slot.stamp.0 != prepare.view || slot.stamp.1 < prepare.attempt, "a slot's attempt grows (R-5)");
            slot.stamp = (prepare.view, prepare.attempt);
            slot.durable = false;
            slot.is_recovered = false;
        }
        self.write(prepare, out)
    }

    fn lock_then_put(&mut self, now: Now, prepare: Prepare, out: &mut Effects) {
        let known = self.waiting.as_ref().map(|waiting| &waiting.prepare);
        if known.is_some_and(|known| known.view == prepare.view && known.attempt >= prepare.attempt) {
            return; // This attempt, or a later one, already waits for its locks.
        }
        self.stop_waiting(out);
        let locks = prepare.entry.locks();
        self.unlock_from(prepare.entry.index, out);
        if prepare.from == self.me || locks.is_empty() {
            return self.put(prepare, None, out);
        }
        self.last_lock += 1;
        let lock = self.last_lock;
        out.notify(Note::Acquire { owner: LockOwner::Slot(lock), locks });
        self.waiting =
            Some(LockWait { prepare, lock, since: now.elapsed, until: now.elapsed.plus(self.lock_timeout_ms) });
    }

    fn put(&mut self, prepare: Prepare, lock: Option<u64>, out: &mut Effects) {
        assert!(self.waiting.is_none(), "an older request cannot overwrite this entry later (R-5)");
        let stamp = (prepare.view, prepare.attempt);
        let dropped =
            self.slots.put(Slot { entry: prepare.entry.clone(), stamp, durable: false, is_recovered: false, lock });
        assert!(dropped.iter().all(|slot| slot.lock.is_none()), "a replaced entry has released its locks (R-5)");
        self.write(&prepare, out);
        self.log_position(out);
    }

    fn write(&mut self, prepare: &Prepare, out: &mut Effects) {
        assert_eq!(prepare.view, self.view_number(), "a replica votes only in the view in force (R-5)");
        assert!(self.view.as_ref().is_some_and(|view| view.lists_replica(&self.me)), "only a replica votes (R-5)");
        assert!(self.adopting.is_none(), "a replica logs no entry after it learnt a later view (R-5)");
        assert!(self.accepted.is_none(), "a replica logs no entry after it accepted the next view (R-14)");
        assert!(prepare.entry.index > self.slots.committed.0, "a committed entry is never replaced (S5)");
        assert!(!self.diverged, "a replica with a diverged history does not vote (R-11)");
        let commit_index = prepare.commit_index.min(prepare.entry.index.before());
        let record =
            LogRecord { entry: prepare.entry.clone(), view: prepare.view, attempt: prepare.attempt, commit_index };
        let write = self.remember_write(AfterWrite::Vote(prepare.clone()));
        out.storage(StorageRequest::WriteLog { write, record });
        self.apply_committed(out);
    }

    /// Votes now that the entry and its attempt are durable, unless the slot or the view has changed. Votes no if a
    /// next view was accepted.
    pub(super) fn on_logged(&mut self, prepare: &Prepare, out: &mut Effects) {
        if prepare.view != self.view_number() || self.adopting.is_some() {
            return;
        }
        let slot =
            self.slots.slot_mut(prepare.entry.index).filter(|slot| slot.stamp == (prepare.view, prepare.attempt));
        let Some(slot) = slot else { return };
        slot.durable = true;
        let refusal = self.accepted.as_ref().map(|(ballot, _)| Refusal::Accepted(*ballot));
        vote(prepare, refusal, out);
    }

    pub(super) fn on_granted(&mut self, owner: LockOwner, out: &mut Effects) {
        // Other grants are for a logged entry, or for a cancelled wait.
        let waited = self.waiting.take_if(|waiting| LockOwner::Slot(waiting.lock) == owner);
        let Some(LockWait { prepare, lock, .. }) = waited else { return };
        assert_eq!(prepare.view, self.view_number(), "a wait for locks ends with its view (section 6)");
        if let Some(refusal) = self.refusal(&prepare) {
            out.notify(Note::Release { owner });
            return vote(&prepare, Some(refusal), out);
        }
        if self.slots.judge(prepare.view, prepare.attempt, &prepare.entry) != Judgement::Put {
            return out.notify(Note::Release { owner }); // The log has changed meanwhile.
        }
        self.put(prepare, Some(lock), out)
    }

    /// Applies committed entries, unless the next entry has waited for its locks for less than `APPLY_WITHIN_MS`.
    pub(super) fn on_apply_deadline(&mut self, now: Now, out: &mut Effects) {
        if self.apply_at.is_none_or(|at| at > now.elapsed) {
            return;
        }
        match &self.waiting {
            Some(waiting) if now.elapsed < waiting.since.plus(APPLY_WITHIN_MS) => {
                self.apply_at = Some(waiting.since.plus(APPLY_WITHIN_MS))
            }
            Some(_) | None => self.apply_committed(out),
        }
    }

    /// a lock timeout leaves the log unchanged.
    pub(super) fn on_lock_deadline(&mut self, now: Now, out: &mut Effects) {
        let Some(waiting) = self.waiting.take_if(|waiting| waiting.until <= now.elapsed) else { return };
        out.notify(Note::Release { owner: LockOwner::Slot(waiting.lock) });
        vote(&waiting.prepare, Some(Refusal::LockTimeout), out);
    }

    fn stop_waiting(&mut self, out: &mut Effects) {
        out.release(self.waiting.take().map(|waiting| LockOwner::Slot(waiting.lock)));
    }

    /// releases the locks of the entries that are about to be replaced.
    fn unlock_from(&mut self, index: Index, out: &mut Effects) {
        let behind = self.slots.tail.iter_mut().filter(|slot| slot.entry.index >= index);
        out.release(behind.filter_map(|slot| slot.lock.take()).map(LockOwner::Slot));
    }

    /// Resets the locks of the entries in doubt for a new view (section 6). An ordinary replica takes them again here,
    /// and the primary in its coordinator. A node that is left out only releases them.
    pub(super) fn reset_locks(&mut self, view: &View, out: &mut Effects) {
        self.stop_waiting(out);
        self.unlock_from(Index(0), out);
        if !view.lists_replica(&self.me) || view.is_primary(&self.me) {
            return;
        }
        for slot in &mut self.slots.tail {
            let locks = slot.entry.locks();
            if !locks.is_empty() {
                self.last_lock += 1;
                slot.lock = Some(self.last_lock);
                out.notify(Note::Acquire { owner: LockOwner::Slot(self.last_lock), locks });
            }
        }
    }

    /// a commit is final, but applies only if the hash matches. Returns whether to acknowledge it.
    pub(super) fn on_commit(&mut self, now: Now, index: Index, hash: Hash, out: &mut Effects) -> bool {
        let is_known = self.slots.hash_at(index) == Some(hash);
        if is_known {
            self.commit_through(now, index, out);
        }
        is_known
    }

    /// the primary's commit index, in an answer to a heartbeat.
    pub(super) fn on_commit_seen(&mut self, now: Now, index: Index, hash: Hash, out: &mut Effects) {
        match self.slots.hash_at(index) {
            Some(known) if known == hash => self.commit_through(now, index, out),
            Some(_) if index == self.slots.committed.0 && !self.diverged => {
                self.diverged = true;
                out.log(format!(
                    "this node's history is not the primary's at index {index}: it stops voting, and joins from \
                     scratch once it is set offline (R-11)"
                ));
            }
            Some(_) | None => {}
        }
        self.note_commit_elsewhere(CommitPoint { view: self.slots.served_in, index, hash }, out);
    }

    /// Commits the entries up to and including this index, in order.
    fn commit_through(&mut self, now: Now, index: Index, out: &mut Effects) {
        let committed = self.slots.commit_to(index);
        let Some(last) = committed.last().map(|slot| slot.entry.index) else { return };
        self.verify_log(&committed);
        self.unapplied.extend(committed.iter().map(|slot| slot.entry.clone()));
        self.apply_at.get_or_insert(now.elapsed);
        let leads = self.view.as_ref().is_some_and(|view| view.is_primary(&self.me));
        if leads {
            self.apply_committed(out);
        }
        // Only the primary serves clients, and it has asked the store to apply these entries.
        out.release(committed.iter().filter_map(|slot| slot.lock).map(LockOwner::Slot));
        if leads {
            out.notify(Note::Applying { index: last });
        }
        self.log_position(out);
    }

    /// Asks the store to apply the committed entries.
    ///
    /// The primary does this at once, because its clients wait. Another replica first writes the next entry if it came
    /// with the commit, because its vote is awaited. It always applies before a view change or a join.
    pub(super) fn apply_committed(&mut self, out: &mut Effects) {
        self.apply_at = None;
        for entry in self.unapplied.drain(..) {
            out.storage(StorageRequest::Apply { entry });
        }
    }

    /// Section 6: is this still the view, and is no next one accepted?
    pub(super) fn on_confirm(&self, from: &Peer, view: ViewNumber, round: u64, out: &mut Effects) {
        let Some(known) = &self.view else { return };
        if known.number == view && !known.is_primary(from) {
            return;
        }
        let refusal = match &self.accepted {
            _ if known.number != view || self.adopting.is_some() => Some(Refusal::StaleView),
            Some((ballot, _)) => Some(Refusal::Accepted(*ballot)),
            None => None,
        };
        out.send(&from.address, PeerMessage::Confirmed { view, round, refusal });
    }

    /// moves the end of the log. A listed node ignores this, because it may have voted since.
    pub(super) fn on_synced(&mut self, committed: (Index, Hash), last_timestamp: Timestamp, out: &mut Effects) {
        let views = [self.view.as_deref(), self.adopting.as_ref()];
        if views.into_iter().flatten().any(|view| view.lists(&self.me)) {
            return;
        }
        self.apply_committed(out);
        self.unlock_from(Index(0), out);
        assert!(self.waiting.is_none(), "no vote request waits while a join moves the log (R-21)");
        self.slots.reset(committed, last_timestamp);
        self.log_position(out);
    }

    /// drops the entries in doubt, or the whole log for a snapshot. Only an unlisted node acts on `SyncOk`.
    pub(super) fn on_sync_began(&mut self, from: SyncFrom, out: &mut Effects) {
        self.apply_committed(out);
        self.stop_waiting(out);
        self.unlock_from(Index(0), out);
        self.slots.tail.clear();
        self.diverged = false;
        if let SyncFrom::Snapshot { .. } = from {
            self.slots.reset((Index(0), Hash::default()), Timestamp(0));
        }
        self.log_position(out);
    }
}

fn vote(prepare: &Prepare, refusal: Option<Refusal>, out: &mut Effects) {
    let (view, attempt, index) = (prepare.view, prepare.attempt, prepare.entry.index);
    out.send(&prepare.from.address, PeerMessage::Vote { view, attempt, index, refusal });
}
