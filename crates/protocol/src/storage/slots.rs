//! The log table: one record with a checksum per index, without gaps.
//!
//! - Writing a new entry drops all later records in the same atomic write. So no stale tail follows a new entry.
//! - An upgrade record is written together with the directory's new layout number. So a program that cannot read
//!   the record refuses the directory.
//! - Applied entries beyond `log_retain_entries` or `log_retain_bytes` are retired. The last applied one stays, as do
//!   the entries after a pinned snapshot.
//! - The engine drops retired records later, in bulk. Until then, a restart, a scan or a backup can still find them.
//!
//! `replica.rs` decides when a record may replace another.

use crate::ids::{Attempt, Hash, Index, ViewNumber};
use crate::log::{Batch, Entry, LogRecord, seal, seal_record, unseal};
use crate::machine::Limits;
use crate::storage::recover::LAYOUT;
use crate::store::State;
use crate::version::layout;
use lockstep_chat::table::kv::{Direction, KeyRange, Kv, ReadKv, Table, TableError, WriteBatch};
use std::collections::VecDeque;
use std::ops::ControlFlow;
use std::sync::Arc;

/// The filled slots are `first..=end`. In an empty log, `end` is directly before `first`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LogTable {
    pub first: Index,
    pub end: Index,
    /// The hash of the last entry, if `put` wrote it and no `cut` dropped a record since. It saves a read in `hash_at`.
    end_hash: Option<Hash>,
    /// The size of each record in bytes, oldest first. `bytes` is their sum.
    sizes: VecDeque<u32>,
    bytes: u64,
}

fn key(index: Index) -> Vec<u8> {
    index.0.to_be_bytes().to_vec()
}

fn damaged(index: Index, reason: impl Into<String>) -> TableError {
    TableError::Damaged { place: format!("log record {index}"), reason: reason.into() }
}

fn index_of(key: &[u8]) -> Result<Index, TableError> {
    let bytes = key.try_into().map_err(|_| damaged(Index(0), "the key is not an index"))?;
    Ok(Index(u64::from_be_bytes(bytes)))
}

fn decode(index: Index, bytes: &[u8]) -> Result<LogRecord, TableError> {
    let record: LogRecord = unseal(bytes).map_err(|error| damaged(index, error.to_string()))?;
    if record.entry.index != index {
        return Err(damaged(index, format!("the record holds entry {}", record.entry.index)));
    }
    Ok(record)
}

/// Visits the records after `after` in order, each with its size in bytes.
fn scan<K: ReadKv>(
    kv: &K,
    after: Index,
    visit: &mut dyn FnMut(LogRecord, usize) -> Result<ControlFlow<()>, TableError>,
) -> Result<(), TableError> {
    let range = KeyRange { from: key(after.next()), to: None };
    kv.scan(Table::Log, &range, Direction::Forward, &mut |key, value| {
        visit(decode(index_of(key)?, value)?, value.len())
    })
}

impl LogTable {
    /// An empty log, whose next record follows `applied`.
    pub(super) fn after(applied: Index) -> Self {
        Self { first: applied.next(), end: applied, end_hash: None, sizes: VecDeque::new(), bytes: 0 }
    }

    /// Scans the whole log table. If it is empty, the next record follows `applied`.
    pub(super) fn find<K: ReadKv>(kv: &K, applied: Index) -> Result<Self, TableError> {
        let mut found = Self::after(applied);
        kv.scan(Table::Log, &KeyRange::all(), Direction::Forward, &mut |key, value| {
            let index = index_of(key)?;
            if found.sizes.is_empty() {
                found.first = index;
            } else if index != found.end.next() {
                return Err(damaged(found.end.next(), "the record is missing, but later records exist"));
            }
            found.end = index;
            found.grow(value);
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(found)
    }

    fn grow(&mut self, record: &[u8]) {
        let size = u32::try_from(record.len()).unwrap_or(u32::MAX);
        self.sizes.push_back(size);
        self.bytes += u64::from(size);
    }

    /// Whether `index` is a filled slot, or directly follows the last one.
    pub(super) fn may_hold(&self, index: Index) -> bool {
        self.first <= index && index <= self.end.next()
    }

    /// Writes a record, and drops all later ones.
    pub(super) fn put(&mut self, batch: &mut WriteBatch, record: &LogRecord) {
        let index = record.entry.index;
        assert!(self.may_hold(index), "the log has no gaps");
        self.cut(batch, index.before());
        let bytes = seal_record(record);
        if let Batch::Upgrade(version) = record.entry.batch {
            batch.put(Table::Meta, LAYOUT.to_vec(), seal(&layout(version)));
        }
        self.grow(&bytes);
        batch.put(Table::Log, key(index), bytes);
        (self.end, self.end_hash) = (index, Some(record.entry.hash));
        assert!(self.end.0 - self.first.0 == self.sizes.len() as u64 - 1, "each log record has one size");
    }

    /// Rewrites the same entry, under another attempt or after a restart (section 9). Later records stay in doubt,
    /// because they may be the last copy of a confirmed write.
    pub(super) fn restamp(batch: &mut WriteBatch, record: &LogRecord) {
        batch.put(Table::Log, key(record.entry.index), seal_record(record));
    }

    /// Drops all records after `last`.
    pub(super) fn cut(&mut self, batch: &mut WriteBatch, last: Index) {
        let last = last.max(self.first.before());
        self.end_hash.take_if(|_| self.end > last);
        while self.end > last {
            batch.delete(Table::Log, key(self.end));
            self.end = self.end.before();
            self.bytes -= u64::from(self.sizes.pop_back().unwrap_or_default());
        }
        assert!(!self.sizes.is_empty() || self.bytes == 0, "an empty log has no bytes");
    }

    /// Retires the oldest records that exceed the limits (section 4). Keeps `applied`, and all records after `pinned`.
    pub(super) fn retire<K: Kv>(&mut self, kv: &mut K, applied: Index, pinned: Option<Index>, limits: &Limits) {
        let is_over =
            |log: &Self| applied.0 - log.first.0 >= limits.log_retain_entries || log.bytes > limits.log_retain_bytes;
        self.retire_while(kv, applied, pinned, is_over);
    }

    /// Retires all records before the applied entry `before`, but none after `pinned`.
    pub(super) fn retire_before<K: Kv>(&mut self, kv: &mut K, before: Index, pinned: Option<Index>) {
        self.retire_while(kv, before, pinned, |_| true);
    }

    fn retire_while<K: Kv>(
        &mut self,
        kv: &mut K,
        applied: Index,
        pinned: Option<Index>,
        is_over: impl Fn(&Self) -> bool,
    ) {
        let needed = pinned.map_or(applied, |pinned| applied.min(pinned.next()));
        let first = self.first;
        let bytes = self.bytes;
        while self.first < needed
            && is_over(self)
            && let Some(size) = self.sizes.pop_front()
        {
            self.first = self.first.next();
            self.bytes -= u64::from(size);
        }
        if self.first > first {
            assert!(self.first <= self.end, "the newest log record is never retired");
            assert!(self.first <= applied, "only applied entries are retired (section 4)");
            kv.retire_log(key(self.first), bytes - self.bytes);
        }
    }

    pub(super) fn read<K: ReadKv>(&self, kv: &K, index: Index) -> Result<Option<LogRecord>, TableError> {
        if index < self.first || index > self.end {
            return Ok(None);
        }
        kv.get(Table::Log, &key(index))?.map(|bytes| decode(index, &bytes)).transpose()
    }

    /// The hash of an entry in the log, or of the entry directly before the first one. Otherwise `None`.
    pub(super) fn hash_at<K: Kv>(&self, kv: &K, index: Index) -> Result<Option<Hash>, TableError> {
        if index == self.end
            && let Some(hash) = self.end_hash
        {
            return Ok(Some(hash));
        }
        match self.read(kv, index)? {
            Some(record) => Ok(Some(record.entry.hash)),
            None if index.next() == self.first => Ok(self.read(kv, self.first)?.map(|record| record.entry.prev_hash)),
            None => Ok(None),
        }
    }
}

/// Checks that the log continues the history of the store. Returns the records above the last applied entry.
pub(super) fn checked_tail<K: ReadKv>(kv: &K, slots: &LogTable, state: &State) -> Result<Vec<LogRecord>, TableError> {
    let State { index: applied, hash, .. } = *state;
    if slots.end < applied {
        return Err(damaged(applied, format!("the record is missing; the log ends at {}", slots.end)));
    }
    if slots.read(kv, applied)?.is_some_and(|record| record.entry.hash != hash) {
        return Err(damaged(applied, format!("the store has applied a different entry ({hash})")));
    }
    let mut end = (applied, hash);
    let mut records = Vec::new();
    scan(kv, applied, &mut |record, _| {
        let entry = &record.entry;
        if !entry.is_intact() || (entry.index.before(), entry.prev_hash) != end {
            return Err(damaged(entry.index, format!("the record does not follow entry {} ({})", end.0, end.1)));
        }
        end = (entry.index, entry.hash);
        records.push(record);
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(records)
}

/// The entries after `after` up to `last`, limited to `bytes_max` in total. A single entry may be larger.
pub(super) fn entries<K: ReadKv>(
    kv: &K,
    after: Index,
    last: Index,
    bytes_max: usize,
) -> Result<Vec<Arc<Entry>>, TableError> {
    let mut entries = Vec::new();
    let mut bytes = 0_usize;
    scan(kv, after, &mut |record, size| {
        bytes = bytes.saturating_add(size);
        if record.entry.index > last || (bytes > bytes_max && !entries.is_empty()) {
            return Ok(ControlFlow::Break(()));
        }
        entries.push(record.entry);
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(entries)
}

/// The record for an entry that arrived already committed. Its view and attempt are 0, because it records no vote.
pub(super) fn committed(entry: &Arc<Entry>) -> LogRecord {
    LogRecord { entry: Arc::clone(entry), view: ViewNumber(0), attempt: Attempt(0), commit_index: entry.index }
}

/// Checks the hash chain of the whole log, and that it matches the last applied entry. Returns the first and the last
/// index.
pub(super) fn check_chain<K: ReadKv>(kv: &K, applied: Index, hash: Hash) -> Result<(Index, Index), TableError> {
    let mut span = None;
    let mut before: Option<Hash> = None;
    scan(kv, Index(0), &mut |record, _| {
        let entry = &record.entry;
        let (first, end) = span.unwrap_or((entry.index, entry.index.before()));
        if entry.index != end.next() {
            return Err(damaged(end.next(), "the record is missing, but later records exist"));
        }
        if !entry.is_intact() || before.is_some_and(|before| entry.prev_hash != before) {
            return Err(damaged(entry.index, format!("the record does not follow entry {end}")));
        }
        let differs =
            entry.index == applied && entry.hash != hash || entry.index.before() == applied && entry.prev_hash != hash;
        if differs {
            return Err(damaged(entry.index, format!("the store has applied a different entry ({hash})")));
        }
        (span, before) = (Some((first, entry.index)), Some(entry.hash));
        Ok(ControlFlow::Continue(()))
    })?;
    let (first, end) = span.unwrap_or((applied.next(), applied));
    if end < applied {
        return Err(damaged(applied, format!("the record is missing; the log ends at {end}")));
    }
    Ok((first, end))
}
