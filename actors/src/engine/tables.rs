//! Maps keys to the keyspaces of the engine.
//!
//! A keyspace is a log-structured merge tree. Keys that arrive in order are never merged, and other keys are merged
//! repeatedly. So each frequent kind of key has its own keyspace. Messages of busy channels and keys in posting order
//! are then written once. Only random idempotency keys are merged.
//!
//! The log is never merged either. Its old records are dropped as whole tables, because single deletes would leave
//! tombstones.
//!
//! `lockstep_protocol::store` defines the meaning of the keys.

use super::fault::engine_error;
use fjall::compaction::Leveled;
use fjall::config::{CompressionPolicy, FilterPolicy};
use fjall::{AbstractTree, CompressionType, Database, Keyspace, KeyspaceCreateOptions};
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::kv::{Direction, KeyRange, TABLES, Table};
use std::ops::RangeBounds;
use std::sync::{Arc, OnceLock};

/// A merge takes about 16 tables at a time, and no memtable is written out meanwhile.
const TABLE_BYTES: u64 = 8 << 20;
/// The number of level-0 tables that starts a merge, and the size of level 1 in tables. A higher number rewrites level
/// 1 less often, but reads must search more tables. The engine stalls writes at 20.
const UNMERGED_MAX: u8 = 8;
/// Turns off the engine's own memtable limit. Above that limit, every batch queues another request for the worker. Once
/// the queue is full, the worker deadlocks when it adds a request itself.
const ENGINE_BUFFER_BYTES: u64 = u64::MAX;
/// The memtable size for the vote and the flush count, which changes with every flush.
const META_BUFFER_BYTES: u64 = 4 << 20;
/// The memtable size for the log, which is seldom read.
const LOG_BUFFER_BYTES: u64 = 16 << 20;
/// The memtable size for all rare kinds of keys.
const REST_BUFFER_BYTES: u64 = 4 << 20;
/// The frequent kinds of keys, sorted: first byte, keyspace, memtable size in bytes. Up to four full memtables of each
/// may wait.
const KINDS: [(u8, &str, u64); 5] = [
    (b'i', "store-i", 3 << 20),
    (b'k', "store-k", 8 << 20),
    (b'm', "store-m", 8 << 20),
    (b't', "store-t", 8 << 20),
    (b'x', "store-x", 4 << 20),
];

/// Like `KINDS`, for the kinds of cluster version 9: parts of files, and events. Each keyspace is created with its
/// first key. Until then, the first release can still open the directory.
const LATER: [(u8, &str, u64); 2] = [(b'P', "store-files", 8 << 20), (b'e', "store-e", 4 << 20)];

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

/// The engine's keyspaces. Clones share them.
#[derive(Clone)]
pub(super) struct Tables {
    pub meta: Keyspace,
    log: Keyspace,
    rest: Keyspace,
    kinds: [(u8, Keyspace); KINDS.len()],
    /// Shared, so that earlier clones also see keyspaces that are created later.
    later: Arc<[OnceLock<Keyspace>; LATER.len()]>,
}

impl Tables {
    pub fn open(database: &Database) -> Result<Self, TableError> {
        let open = |name: &str, options| open(database, name, options);
        let usual = KeyspaceCreateOptions::default;
        let log = usual()
            .data_block_compression_policy(CompressionPolicy::all(CompressionType::None))
            .filter_policy(FilterPolicy::disabled());
        let [i, k, m, t, x] = KINDS.map(|(kind, name, _)| Ok((kind, open(name, usual())?)));
        let tables = Self {
            meta: open("meta", usual())?,
            log: open("log", log)?,
            rest: open("store", usual())?,
            kinds: [i?, k?, m?, t?, x?],
            later: Arc::default(),
        };
        for (kind, name, _) in LATER {
            if database.keyspace_exists(name) {
                tables.add(database, kind)?;
            }
        }
        Ok(tables)
    }

    /// The kind of a key that cannot be written before [`Tables::add`].
    pub fn lack(&self, key: &[u8]) -> Option<u8> {
        let kinds = LATER.iter().zip(&*self.later);
        let mut missing = kinds.filter(|(_, keyspace)| keyspace.get().is_none()).map(|((kind, ..), _)| *kind);
        missing.find(|kind| key.first() == Some(kind))
    }

    /// Opens or creates the keyspace of a kind in `LATER`.
    pub fn add(&self, database: &Database, kind: u8) -> Result<(), TableError> {
        for ((_, name, _), keyspace) in LATER.iter().zip(&*self.later).filter(|((known, ..), _)| *known == kind) {
            // If the cell is set already, it holds the same keyspace.
            let _ = keyspace.set(open(database, name, KeyspaceCreateOptions::default())?);
        }
        Ok(())
    }

    /// The kinds that have their own keyspace, sorted, with their memtable sizes.
    fn kinds(&self) -> impl DoubleEndedIterator<Item = (u8, &Keyspace, u64)> {
        let later = LATER.iter().zip(&*self.later);
        let later = later.filter_map(|((kind, _, bytes), keyspace)| Some((*kind, keyspace.get()?, *bytes)));
        let kinds = self.kinds.iter().zip(KINDS).map(|((kind, keyspace), (_, _, bytes))| (*kind, keyspace, bytes));
        later.chain(kinds)
    }

    /// Starts to write out the full memtables. Their data must be durable in the journal, and no write may run
    /// meanwhile. Otherwise a table could hold part of a batch that the journal may lose.
    pub fn write_out_full(&self) -> Result<(), TableError> {
        let kinds = self.kinds().map(|(_, keyspace, bytes)| (keyspace, bytes));
        let others = [(&self.meta, META_BUFFER_BYTES), (&self.log, LOG_BUFFER_BYTES), (&self.rest, REST_BUFFER_BYTES)];
        for (keyspace, buffer_bytes) in others.into_iter().chain(kinds) {
            if keyspace.tree.active_memtable().size() > buffer_bytes {
                keyspace.rotate_memtable().map_err(engine_error)?;
            }
        }
        Ok(())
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
        let idle = TABLES.into_iter().flat_map(|table| self.all_of(table));
        let mut idle = idle.filter(|keyspace| keyspace.tree.active_memtable().is_empty());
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
        let mut parts = Vec::new();
        if table != Table::Store {
            parts.push((self.of(table, &range.from), range.clone()));
            parts.retain(|(_, part)| !part.is_empty());
            return parts;
        }
        let mut from = range.from.clone();
        for (kind, keyspace, _) in self.kinds() {
            for (end, keyspace) in [(kind, &self.rest), (kind + 1, keyspace)] {
                let end = vec![end];
                if from < end {
                    let to = range.to.clone().filter(|to| *to < end).unwrap_or_else(|| end.clone());
                    parts.push((keyspace, KeyRange { from: std::mem::replace(&mut from, end), to: Some(to) }));
                }
            }
        }
        parts.push((&self.rest, KeyRange { from, to: range.to.clone() }));
        parts.retain(|(_, part)| !part.is_empty());
        if direction == Direction::Reverse {
            parts.reverse();
        }
        parts
    }
}
