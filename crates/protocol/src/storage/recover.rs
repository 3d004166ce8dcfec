//! Recovery from the disk at startup (section 9).
//!
//! - An empty directory gets an identity. A directory of another voter, or with an unknown layout, is refused.
//! - The vote and the tail of the log are written and flushed again before they are used. Reason: a flush
//!   that failed before the crash must not count as successful.
//! - The *tail* is the log after the last applied entry. It is applied up to the highest commit index in its records.
//! - An incomplete snapshot is dropped, together with the log. The vote stays.
//!
//! `replica.rs` and `bootstrap.rs` decide the node's next steps.

use crate::ids::{Hash, Incarnation, Index, Voter};
use crate::log::{LogRecord, seal, unseal};
use crate::machine::Limits;
use crate::storage::abort::Marks;
use crate::storage::backlog::Backlog;
use crate::storage::slots::{LogTable, checked_tail};
use crate::storage::{Identity, LAYOUTS, PaxosState, Recovered, Storage, StorageError};
use crate::store::{self, Hints};
use crate::version::FIRST;
use crate::view::View;
use lockstep_chat::table::kv::{Kv, ReadKv, Table, TableError, WriteBatch};
use serde::Deserialize;

pub(super) const IDENTITY: &[u8] = b"identity";
/// The layout number of the directory.
pub(super) const LAYOUT: &[u8] = b"format";
pub(super) const VOTE: &[u8] = b"vote";
/// Present while a snapshot is being installed.
pub(super) const INSTALLING: &[u8] = b"installing";

/// The limit of `Recovered::recent`. A running replica remembers the same number (`RECENT_MAX` in `replica/slots.rs`).
const RECENT_ENTRIES_MAX: u64 = 64;

pub(super) fn read_meta<K: ReadKv, T: for<'a> Deserialize<'a>>(kv: &K, key: &[u8]) -> Result<Option<T>, TableError> {
    let damaged = |error: crate::log::RecordError| TableError::Damaged {
        place: String::from_utf8_lossy(key).into_owned(),
        reason: error.to_string(),
    };
    kv.get(Table::Meta, key)?.map(|bytes| unseal(&bytes).map_err(damaged)).transpose()
}

/// Writes one key in a batch of its own. `None` deletes the key.
pub(super) fn write_meta<K: Kv>(kv: &mut K, key: &[u8], value: Option<Vec<u8>>) -> Result<(), TableError> {
    kv.write(WriteBatch { writes: vec![(Table::Meta, key.to_vec(), value)] })
}

/// Reads and checks the identity of the directory. A new directory gets `new_incarnation`.
fn identify<K: Kv>(kv: &mut K, voter: Voter, new_incarnation: Incarnation) -> Result<Identity, StorageError> {
    if let Some(identity) = read_meta::<K, Identity>(kv, IDENTITY)? {
        check_layout(kv)?;
        return match identity.voter == voter {
            true => Ok(identity),
            false => Err(StorageError::Owner { theirs: identity.voter, ours: voter }),
        };
    }
    refuse_without_identity(kv)?;
    let identity = Identity { voter, incarnation: new_incarnation };
    let mut batch = WriteBatch::default();
    batch.put(Table::Meta, IDENTITY.to_vec(), seal(&identity));
    batch.put(Table::Meta, LAYOUT.to_vec(), seal(LAYOUTS.start()));
    kv.write(batch)?;
    kv.flush()?;
    Ok(identity)
}

/// A directory without a layout number counts as layout 0, and is refused.
pub(super) fn check_layout<K: ReadKv>(kv: &K) -> Result<(), StorageError> {
    let theirs = read_meta(kv, LAYOUT)?.unwrap_or_default();
    if LAYOUTS.contains(&theirs) { Ok(()) } else { Err(StorageError::Format { theirs }) }
}

/// The identity is flushed before any other write. So a directory without one must be empty.
fn refuse_without_identity<K: Kv>(kv: &K) -> Result<(), TableError> {
    let is_empty = LogTable::find(kv, Index(0))? == LogTable::after(Index(0))
        && kv.get(Table::Meta, VOTE)?.is_none()
        && store::state(kv)? == store::State::default();
    let lost = || TableError::Damaged { place: "identity".into(), reason: "the data has no owner".into() };
    is_empty.then_some(()).ok_or_else(lost)
}

/// The last decided view on this disk.
pub fn last_view<K: ReadKv>(kv: &K) -> Result<Option<View>, TableError> {
    Ok(read_meta::<K, PaxosState>(kv, VOTE)?.map(|vote| vote.view))
}

/// The voter whose directory this is.
pub fn owner<K: ReadKv>(kv: &K) -> Result<Option<Voter>, TableError> {
    Ok(read_meta::<K, Identity>(kv, IDENTITY)?.map(|identity| identity.voter))
}

/// Whether a snapshot is only partly installed. The log and the store are unusable then.
pub fn is_half_installed<K: ReadKv>(kv: &K) -> Result<bool, TableError> {
    Ok(kv.get(Table::Meta, INSTALLING)?.is_some())
}

fn drop_half_installed<K: Kv>(kv: &mut K) -> Result<(), TableError> {
    if !is_half_installed(kv)? {
        return Ok(());
    }
    kv.clear(Table::Log)?;
    kv.clear(Table::Store)?;
    kv.flush()?;
    write_meta(kv, INSTALLING, None)
}

/// Section 9: flushes the vote and the tail as if they were new.
fn rewrite<K: Kv>(kv: &mut K, vote: Option<&PaxosState>, tail: &[LogRecord]) -> Result<(), TableError> {
    let mut batch = WriteBatch::default();
    if let Some(vote) = vote {
        batch.put(Table::Meta, VOTE.to_vec(), seal(vote));
    }
    tail.iter().for_each(|record| LogTable::restamp(&mut batch, record));
    kv.write(batch)?;
    kv.flush()
}

pub(super) fn known_commit_index(tail: &[LogRecord]) -> Index {
    tail.iter().map(|record| record.commit_index.min(record.entry.index)).max().unwrap_or_default()
}

impl<K: Kv> Storage<K> {
    /// Initializes an empty disk, or recovers an existing one.
    ///
    /// # Errors
    /// If the disk belongs to another voter, has an unknown layout, is damaged, or fails.
    pub fn open(
        mut kv: K,
        voter: Voter,
        new_incarnation: Incarnation,
        limits: &Limits,
    ) -> Result<(Self, Recovered), StorageError> {
        let identity = identify(&mut kv, voter, new_incarnation)?;
        drop_half_installed(&mut kv)?;
        let marks = Marks::read(&kv)?;
        let vote = read_meta(&kv, VOTE)?;
        let state = store::state(&kv)?;
        let slots = LogTable::find(&kv, state.index)?;
        let tail = checked_tail(&kv, &slots, &state)?;
        rewrite(&mut kv, vote.as_ref(), &tail)?;
        let mut storage = Self {
            kv,
            limits: limits.clone(),
            state,
            slots,
            pinned: None,
            installing: false,
            hints: Hints::default(),
            team_time: None,
            is_dirty: false,
            must_report_metadata: false,
            reported_version: FIRST,
            backlog: Backlog::default(),
            marks,
        };
        let tail = storage.apply_committed(tail)?;
        storage.assert_invariants();
        storage.must_report_metadata = false; // `Recovered` reports the members and the version.
        let (version, members) = (store::version(&storage.kv)?, store::members(&storage.kv)?);
        storage.reported_version = version;
        let (committed, recent) = (storage.applied(), storage.recent()?);
        assert!(tail.first().is_none_or(|record| record.entry.prev_hash == committed.1), "the tail follows the store");
        let timestamps = tail.iter().filter_map(|record| record.entry.last_timestamp());
        let last_timestamp = timestamps.fold(storage.state.last_timestamp, Ord::max);
        storage.backlog.read(&storage.kv)?;
        let has_backlog = storage.backlog.exists();
        storage.backlog.is_reported = has_backlog;
        let served_in = store::served_in(&storage.kv)?.unwrap_or_default();
        let recovered = Recovered {
            identity,
            vote,
            committed,
            served_in,
            recent,
            tail,
            last_timestamp,
            members,
            version,
            has_backlog,
        };
        Ok((storage, recovered))
    }

    /// Applies and flushes the committed part of the tail. Returns the records in doubt.
    fn apply_committed(&mut self, mut tail: Vec<LogRecord>) -> Result<Vec<LogRecord>, TableError> {
        let commit_index = known_commit_index(&tail);
        let in_doubt = tail.split_off(tail.partition_point(|record| record.entry.index <= commit_index));
        for record in &tail {
            self.apply_entry(&record.entry, WriteBatch::default())?;
        }
        self.kv.flush()?;
        Ok(in_doubt)
    }

    fn recent(&self) -> Result<Vec<(Index, Hash)>, TableError> {
        let oldest = Index(self.state.index.0.saturating_sub(RECENT_ENTRIES_MAX)).next().max(self.slots.first);
        let mut recent = Vec::new();
        for index in (oldest.0..=self.state.index.0).map(Index) {
            recent.extend(self.log_record(index)?.map(|record| (index, record.entry.hash)));
        }
        Ok(recent)
    }
}
