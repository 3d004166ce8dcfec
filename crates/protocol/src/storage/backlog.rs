//! The work that a data node owes beside its log: files that it lacks, and a request to erase. A node
//! with a backlog does not finish its join.
//!
//! Not here: fetching and erasing, which need I/O. Their callers report the results.

use super::recover::{read_meta, write_meta};
use super::{Storage, StorageEvent};
use crate::ids::{Index, Timestamp};
use crate::log::seal;
use lockstep_chat::files::stored;
use lockstep_chat::search::revisions;
use lockstep_chat::table::keys::ERASE_REQUEST;
use lockstep_chat::table::kv::{Kv, Table, TableError, WriteBatch};
use lockstep_chat::{FileId, Manifest, Overlay};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Bound;

/// The key in the meta table of the last request to erase that this node has carried out.
const ERASED: &[u8] = b"erased";
/// How many lost files a summary names.
const NAMED_MAX: usize = 10;

#[derive(Clone, Debug, Default)]
pub(super) struct Backlog {
    lacking: BTreeSet<FileId>,
    /// Lacking files that no replica has intact. They do not hold up a join.
    lost: BTreeSet<FileId>,
    erase_request: Timestamp,
    erased: Timestamp,
    /// The last request to erase that failed here. It no longer holds up a join, because another replica matters more.
    erase_failed: Timestamp,
    /// The snapshot that is being installed is the first data of this directory, so there is nothing to erase.
    is_first_snapshot: bool,
    /// Whether the machines believe that there is a backlog.
    pub is_reported: bool,
}

/// The backlog of a node, for operators and for the tasks that work it off.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BacklogSummary {
    pub lacking_files: u64,
    pub lost_files: u64,
    /// The oldest lost files.
    pub lost_ids: Vec<FileId>,
    /// The last request to erase in the store, and the last one that the node has carried out. 0 stands for none.
    pub erase_request: Timestamp,
    pub erased: Timestamp,
}

impl BacklogSummary {
    pub fn must_erase(&self) -> bool {
        self.erase_request > self.erased
    }
}

impl Backlog {
    pub(super) fn exists(&self) -> bool {
        !self.lacking.is_empty() || self.erase_request > self.erased.max(self.erase_failed)
    }

    /// Compares a whole store with the disk.
    pub(super) fn read<K: Kv>(&mut self, kv: &K) -> Result<(), TableError> {
        let mut names = Vec::new();
        stored::for_each_manifest(kv, |manifest| names.push(manifest.name()))?;
        self.lacking = names.into_iter().filter(|name| !kv.has_copy(name)).map(|name| name.id).collect();
        self.lost.clear();
        self.erased = read_meta(kv, ERASED)?.unwrap_or_default();
        self.read_erase_request(kv)
    }

    fn read_erase_request<K: Kv>(&mut self, kv: &K) -> Result<(), TableError> {
        self.erase_request = Overlay::new(kv).read(ERASE_REQUEST)?.unwrap_or_default();
        Ok(())
    }
}

impl<K: Kv> Storage<K> {
    /// Must run before the store is replaced. Each snapshot advances the revisions, also one that was never finished.
    pub(super) fn begin_backlog_of_snapshot(&mut self) -> Result<(), TableError> {
        let is_first_snapshot = self.state.index == Index(0) && revisions::next(&self.kv)? == 0;
        let Backlog { erased, is_reported, .. } = self.backlog;
        self.backlog = Backlog { erased, is_reported, is_first_snapshot, ..Backlog::default() };
        Ok(())
    }

    pub(super) fn end_backlog_of_snapshot(&mut self) -> Result<(), TableError> {
        self.backlog.read(&self.kv)?;
        if std::mem::take(&mut self.backlog.is_first_snapshot) {
            self.record_erased(self.backlog.erase_request)?;
        }
        Ok(())
    }

    /// Writes the changes of an entry, and notes those that concern the backlog.
    pub(super) fn write_changes(&mut self, batch: WriteBatch) -> Result<(), TableError> {
        let keys = batch.writes.iter().filter(|(table, ..)| *table == Table::Store).map(|(_, key, _)| key);
        let files = Vec::from_iter(keys.clone().filter_map(|key| stored::id_of_manifest(key)));
        let asks_to_erase = keys.clone().any(|key| key == ERASE_REQUEST);
        self.kv.write(batch)?;
        if asks_to_erase {
            self.backlog.read_erase_request(&self.kv)?;
        }
        files.into_iter().try_for_each(|id| self.check_file(id))
    }

    /// The event for the machines, if a backlog has begun or ended since the last call.
    pub fn backlog_event(&mut self) -> Option<StorageEvent> {
        let exists = self.backlog.exists();
        (std::mem::replace(&mut self.backlog.is_reported, exists) != exists).then_some(StorageEvent::Backlog { exists })
    }

    pub fn backlog(&self) -> BacklogSummary {
        let Backlog { lacking, lost, erase_request, erased, .. } = &self.backlog;
        BacklogSummary {
            lacking_files: lacking.len() as u64,
            lost_files: lost.len() as u64,
            lost_ids: lost.iter().take(NAMED_MAX).copied().collect(),
            erase_request: *erase_request,
            erased: *erased,
        }
    }

    /// The first lacking files after this id.
    pub fn lacking_files(&self, after: FileId, limit: usize) -> Result<Vec<Manifest>, TableError> {
        let ids = self.backlog.lacking.range((Bound::Excluded(after), Bound::Unbounded)).take(limit);
        ids.filter_map(|id| stored::manifest(&self.kv, *id).transpose()).collect()
    }

    /// Compares one file of the store with the disk, after either has changed.
    pub fn check_file(&mut self, id: FileId) -> Result<(), TableError> {
        let manifest = stored::manifest(&self.kv, id)?;
        let Backlog { lacking, lost, .. } = &mut self.backlog;
        if self.installing || manifest.is_none_or(|manifest| self.kv.has_copy(&manifest.name())) {
            lacking.remove(&id);
            lost.remove(&id);
        } else if !lost.contains(&id) {
            lacking.insert(id);
        }
        Ok(())
    }

    /// Every replica has said that it lacks one chunk of this file.
    pub fn give_up_file(&mut self, id: FileId) {
        if self.backlog.lacking.remove(&id) {
            self.backlog.lost.insert(id);
        }
    }

    /// The lost files count as lacking again, because another replica may have them by now.
    pub fn retry_lost_files(&mut self) {
        let Backlog { lacking, lost, .. } = &mut self.backlog;
        lacking.append(lost);
    }

    /// Retires the log before an applied entry, as far as no join needs it. Returns the first entry that stays.
    pub fn cut_log(&mut self, before: Index) -> Index {
        let pinned = self.pinned.map(|pinned| pinned.index);
        self.slots.retire_before(&mut self.kv, before.min(self.state.index), pinned);
        self.assert_invariants();
        self.slots.first
    }

    pub fn record_erase_failure(&mut self, request: Timestamp) {
        self.backlog.erase_failed = request;
    }

    /// Needs no flush: a crash only makes the node erase again.
    pub fn record_erased(&mut self, request: Timestamp) -> Result<(), TableError> {
        if request > self.backlog.erased {
            write_meta(&mut self.kv, ERASED, Some(seal(&request)))?;
            self.backlog.erased = request;
        }
        Ok(())
    }
}
