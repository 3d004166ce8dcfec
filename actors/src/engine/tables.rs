//! Maps keys to the keyspaces of the engine.
//!
//! A keyspace is a log-structured merge (LSM) tree, whose files are SSTables. In this module, a "table" is an SSTable,
//! and a "merge" is a compaction. The type `Table` is one of the protocol's logical tables. The "journal" is the engine's
//! write-ahead log, and the "log" is the replication log.
//!
//! Compaction never rewrites keys that arrive in order, but it rewrites other keys repeatedly. So each frequent kind of
//! key, which its first byte identifies, has its own keyspace. Messages and other keys that grow with time are then
//! written once, and only random idempotency keys are rewritten.
//!
//! Old records of the log are dropped as whole SSTables, because single deletes would leave tombstones.
//!
//! `lockstep_protocol::store` defines the meaning of the keys.

use super::fault::engine_error;
use fjall::compaction::Leveled;
use fjall::config::{CompressionPolicy, FilterPolicy};
use fjall::{AbstractTree, CompressionType, Database, Keyspace, KeyspaceCreateOptions};
use lockstep_protocol::storage::kv::{Direction, KeyRange, TABLES, Table, TableError};
use std::ops::RangeBounds;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

/// A merge takes about 16 tables at a time, and no memtable is written out meanwhile.
const TABLE_BYTES: u64 = 8 << 20;
/// The number of level-0 tables that starts a merge, and the size of level 1 in tables. A higher number rewrites level
/// 1 less often, but reads must search more tables. The engine stalls writes at 20.
const UNMERGED_MAX: u8 = 8;
/// Turns off the engine's own memtable limit. Above that limit, every batch queues another request for the worker. Once
/// the queue is full, the worker deadlocks when it adds a request itself.
const ENGINE_BUFFER_BYTES: u64 = u64::MAX;
/// The memtable size for the state of Paxos and for the number of flushes, which changes with every flush.
const META_BUFFER_BYTES: u64 = 4 << 20;
/// The memtable size for the log. Flushes of the journal wait while the disk writes a table, so tables are small.
const LOG_BUFFER_BYTES: u64 = 4 << 20;
/// The memtable size for all rare kinds of keys.
const REST_BUFFER_BYTES: u64 = 4 << 20;
/// A memtable may exceed its size by this much while two others wait for the worker, as during a long merge. Once four wait, the engine
/// stops all writes.
const OVERFLOW_BYTES: u64 = 16 << 20;
/// The frequent kinds of keys, sorted: first byte, keyspace, memtable size in bytes. Up to four full memtables of each
/// may wait.
const KINDS: [(u8, &str, u64); 7] = [
    (FILE_PARTS, "store-files", 8 << 20),
    (b'e', "store-e", 4 << 20),
    (b'i', "store-i", 3 << 20),
    (b'k', "store-k", 8 << 20),
    (b'm', "store-m", 8 << 20),
    (b't', "store-t", 8 << 20),
    (b'x', "store-x", 4 << 20),
];

/// The first bytes of the keys that cluster version 9 added: parts of files, and events.
/// Each keyspace is created with its first key. Until then,
/// the first release can still open the directory.
const LATER: &[u8] = b"Pe";

const FILE_PARTS: u8 = b'P';
/// The kind of the blocks of messages.
const MESSAGES: &[u8] = b"m";
/// Fewer bytes of messages are cheaper to merge than to write out early.
const MANY_MESSAGES_BYTES: u64 = 1 << 20;

/// An unused key. A journal is deleted only when every keyspace has a table as recent as its data in that journal. A
/// tombstone for this key gives an empty keyspace such a table.
const NO_KEY: &[u8] = b"\0";

fn open(database: &Database, name: &str, options: KeyspaceCreateOptions) -> Result<Keyspace, TableError> {
    let merging = Leveled::default().with_l0_threshold(UNMERGED_MAX).with_table_target_size(TABLE_BYTES);
    let options = || options.max_memtable_size(ENGINE_BUFFER_BYTES).compaction_strategy(Arc::new(merging));
    database.keyspace(name, options).map_err(engine_error)
}

/// Drops the tables that are entirely inside the range. Only the underlying tree has a call for this.
fn drop_tables<'a>(keyspace: &Keyspace, range: impl RangeBounds<&'a [u8]>) -> Result<(), TableError> {
    keyspace.tree.drop_range(range).map_err(|error| engine_error(error.into()))
}

/// The size of the tables, and of the newest data, which is still in memory and in the journal.
pub(super) fn bytes_of(keyspace: &Keyspace) -> u64 {
    keyspace.disk_space() + keyspace.tree.active_memtable().size()
}

/// The segment, if this is the key of a block of messages.
pub(super) fn segment_of(table: Table, key: &[u8]) -> Option<u64> {
    if table != Table::Store {
        return None;
    }
    let rest = key.strip_prefix(MESSAGES)?;
    rest.first_chunk().copied().map(u64::from_be_bytes)
}

/// The engine's keyspaces. Clones share them.
#[derive(Clone)]
pub(super) struct Tables {
    pub meta: Keyspace,
    log: Keyspace,
    rest: Keyspace,
    /// In the order of `KINDS`. Shared, so that earlier clones also see keyspaces that are created later.
    kinds: Arc<[OnceLock<Keyspace>; KINDS.len()]>,
    /// The folder of the keyspace that `compact` works on.
    compacting: Arc<Mutex<Option<PathBuf>>>,
    /// Held during `compact`.
    compaction: Arc<Mutex<()>>,
}

impl Tables {
    pub fn open(database: &Database) -> Result<Self, TableError> {
        assert!(KINDS.is_sorted(), "the kinds of keys are sorted, because scans follow their order");
        let open = |name: &str, options| open(database, name, options);
        let usual = KeyspaceCreateOptions::default;
        let log = usual()
            .data_block_compression_policy(CompressionPolicy::all(CompressionType::None))
            .filter_policy(FilterPolicy::disabled());
        let mut kinds = KINDS.map(|_| OnceLock::new());
        for ((kind, name, _), keyspace) in KINDS.iter().zip(&mut kinds) {
            if !LATER.contains(kind) || database.keyspace_exists(name) {
                *keyspace = open(name, usual())?.into();
            }
        }
        let kinds = Arc::new(kinds);
        Ok(Self {
            meta: open("meta", usual())?,
            log: open("log", log)?,
            rest: open("store", usual())?,
            kinds,
            compacting: Arc::default(),
            compaction: Arc::default(),
        })
    }

    /// Creates the keyspace for a key of the store, if it is missing, and calls `before` first. Returns whether it was
    /// missing.
    pub fn create_for(&self, database: &Database, key: &[u8], before: impl FnOnce()) -> Result<bool, TableError> {
        for ((kind, name, _), keyspace) in KINDS.iter().zip(&*self.kinds) {
            if key.first() == Some(kind) && keyspace.get().is_none() {
                before();
                return Ok(keyspace.set(open(database, name, KeyspaceCreateOptions::default())?).is_ok());
            }
        }
        Ok(false)
    }

    /// The kinds that have their own keyspace, sorted, with their memtable sizes.
    fn kinds(&self) -> impl Iterator<Item = (u8, &Keyspace, u64)> {
        KINDS.iter().zip(&*self.kinds).filter_map(|((kind, _, bytes), keyspace)| Some((*kind, keyspace.get()?, *bytes)))
    }

    pub fn all(&self) -> impl Iterator<Item = &Keyspace> {
        TABLES.into_iter().flat_map(|table| self.all_of(table))
    }

    /// All keyspaces, with their memtable sizes.
    fn buffers(&self) -> impl Iterator<Item = (&Keyspace, u64)> {
        let others = [(&self.meta, META_BUFFER_BYTES), (&self.log, LOG_BUFFER_BYTES), (&self.rest, REST_BUFFER_BYTES)];
        others.into_iter().chain(self.kinds().map(|(_, keyspace, bytes)| (keyspace, bytes)))
    }

    pub fn has_full(&self) -> bool {
        self.full_bytes() > 0
    }

    /// The size of the full memtables. Their tables take no more than that.
    pub fn full_bytes(&self) -> u64 {
        let sizes = self.buffers().map(|(keyspace, limit)| (keyspace.tree.active_memtable().size(), limit));
        sizes.filter(|(bytes, limit)| bytes > limit).map(|(bytes, _)| bytes).sum()
    }

    /// Whether a memtable can wait no longer.
    pub fn has_overflowing(&self) -> bool {
        self.buffers().any(|(keyspace, bytes)| keyspace.tree.active_memtable().size() > bytes + OVERFLOW_BYTES)
    }

    /// Starts to write out the full memtables. Their data must be durable in the journal, and no write may run
    /// meanwhile. Otherwise a table could hold part of a batch that the journal may lose. Returns whether it has started any.
    pub fn write_out_full(&self) -> Result<bool, TableError> {
        let mut has_started = false;
        for (keyspace, buffer_bytes) in self.buffers() {
            // After the write-out, the engine's only worker would wait for the end of the compaction.
            let is_compacting = || crate::lock(&self.compacting).as_deref() == Some(keyspace.path());
            let bytes = keyspace.tree.active_memtable().size();
            let may_overflow = || bytes <= buffer_bytes + OVERFLOW_BYTES && keyspace.sealed_memtable_count() >= 2;
            if bytes > buffer_bytes && !may_overflow() && !is_compacting() {
                has_started |= keyspace.rotate_memtable().map_err(engine_error)?;
            }
        }
        Ok(has_started)
    }

    /// Merges all tables of a keyspace, and drops the overwritten values below `watermark`. May take minutes.
    pub fn compact(&self, keyspace: &Keyspace, watermark: u64) -> Result<(), TableError> {
        let _compaction = self.exclude_compaction();
        *crate::lock(&self.compacting) = Some(keyspace.path().to_owned());
        let result = keyspace.tree.major_compact(TABLE_BYTES, watermark);
        *crate::lock(&self.compacting) = None;
        result.map_err(|error| engine_error(error.into()))
    }

    /// The result of a compaction must not enter a keyspace that was cleared meanwhile.
    pub fn exclude_compaction(&self) -> MutexGuard<'_, ()> {
        crate::lock(&self.compaction)
    }

    /// `None` before the first upload.
    pub fn files(&self) -> Option<&Keyspace> {
        self.kinds().find(|(kind, ..)| *kind == FILE_PARTS).map(|(_, keyspace, _)| keyspace)
    }

    pub fn has_many_messages(&self) -> bool {
        bytes_of(self.of(Table::Store, MESSAGES)) >= MANY_MESSAGES_BYTES
    }

    /// Starts to write out the memtable of the messages. The conditions of `write_out_full` apply.
    pub fn write_out_messages(&self) -> Result<(), TableError> {
        self.of(Table::Store, MESSAGES).rotate_memtable().map(drop).map_err(engine_error)
    }

    pub fn clear(keyspace: &Keyspace) -> Result<(), TableError> {
        // A clear alone leaves the files on the disk until the next start.
        drop_tables(keyspace, ..)?;
        keyspace.clear().map_err(engine_error)?;
        keyspace.remove(NO_KEY).map_err(engine_error)
    }

    /// Writes a tombstone into each empty memtable, because a merge may have removed the newest data of its keyspace.
    /// See `NO_KEY`.
    pub fn mark_idle(&self) -> Result<(), TableError> {
        let mut idle = self.all().filter(|keyspace| keyspace.tree.active_memtable().is_empty());
        idle.try_for_each(|keyspace| keyspace.remove(NO_KEY).map_err(engine_error))
    }

    /// Drops the log's tables that are entirely before this key.
    pub fn drop_log_before(&self, key: &[u8]) -> Result<(), TableError> {
        drop_tables(&self.log, ..key)
    }

    pub fn of(&self, table: Table, key: &[u8]) -> &Keyspace {
        match table {
            Table::Meta => &self.meta,
            Table::Log => &self.log,
            Table::Store => {
                let kind = self.kinds().find(|(kind, ..)| key.first() == Some(kind));
                kind.map_or(&self.rest, |(_, keyspace, _)| keyspace)
            }
        }
    }

    pub fn all_of(&self, table: Table) -> Vec<&Keyspace> {
        match table {
            Table::Meta => vec![&self.meta],
            Table::Log => vec![&self.log],
            Table::Store => std::iter::once(&self.rest).chain(self.kinds().map(|(_, kind, _)| kind)).collect(),
        }
    }

    /// Splits a range by keyspace, in the order of the scan.
    pub fn parts(&self, table: Table, range: &KeyRange, direction: Direction) -> Vec<(&Keyspace, KeyRange)> {
        // Nearly every range lies within one kind of key.
        if !range.is_empty() && range.to.as_ref().is_some_and(|to| to.first() == range.from.first()) {
            return vec![(self.of(table, &range.from), range.clone())];
        }

        let mut parts = Vec::new();
        let rest = self.of(table, NO_KEY);
        let mut from = range.from.clone();
        for (kind, keyspace, _) in self.kinds().take_while(|_| table == Table::Store) {
            for (end, keyspace) in [(kind, rest), (kind + 1, keyspace)] {
                let end = vec![end];
                if from < end {
                    let to = range.to.clone().filter(|to| *to < end).unwrap_or_else(|| end.clone());
                    parts.push((keyspace, KeyRange { from: std::mem::replace(&mut from, end), to: Some(to) }));
                }
            }
        }
        parts.push((rest, KeyRange { from, to: range.to.clone() }));
        parts.retain(|(_, part)| !part.is_empty());
        if direction == Direction::Reverse {
            parts.reverse();
        }
        parts
    }
}
