//! The interface of a storage engine: ordered key-value tables that hold all durable data.
//!
//! An engine must guarantee:
//!
//! - A [`WriteBatch`] is atomic. It survives a crash only if all earlier batches survive.
//! - Flushed data survives a power loss.
//! - After a restart, the first successful flush also makes the existing data durable. An earlier flush may have
//!   failed.

use crate::table::memo::Memo;
use crate::types::index::SearchIndex;
use crate::types::manifest::CopyName;
use crate::types::time::Timestamp;
use std::ops::ControlFlow;

pub type Result<T, E = TableError> = std::result::Result<T, E>;

/// A fatal storage error. The process exits, and reads the disk again at its next start.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TableError {
    /// After space is freed, the node can restart with its data.
    #[error("the storage engine failed: {0}")]
    DiskFull(String),
    /// A device error or a failed flush. After the cause is fixed, the node can restart with its data.
    #[error("the storage engine failed: {0}")]
    Engine(String),
    /// The data is corrupt, so the directory is unusable ([`TableError::remedy`]).
    #[error("{place} is damaged: {reason}")]
    Damaged { place: String, reason: String },
}

impl TableError {
    /// Advice for the operator, to append to the error text. Empty if that text is enough.
    pub fn remedy(&self) -> &'static str {
        match self {
            Self::DiskFull(_) | Self::Engine(_) => "",
            Self::Damaged { .. } => {
                "; while another data node serves, put this data directory aside and start with an empty one: it joins, and \
                 copies everything"
            }
        }
    }
}

/// The keys of each table are ordered bytewise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Table {
    /// Local to this node: identity, vote, and the revisions for its search index.
    Meta,
    /// Local to this node: log records by index.
    Log,
    /// Replicated: equal histories produce equal bytes.
    Store,
}

pub const TABLES: [Table; 3] = [Table::Meta, Table::Log, Table::Store];

/// The half-open range `from..to`. Without `to`, it reaches the end of the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRange {
    pub from: Vec<u8>,
    pub to: Option<Vec<u8>>,
}

impl KeyRange {
    pub fn all() -> Self {
        Self { from: Vec::new(), to: None }
    }

    /// The keys after this one.
    pub fn after(key: &[u8]) -> Self {
        let mut from = key.to_vec();
        from.push(0);
        Self { from, to: None }
    }

    pub fn is_empty(&self) -> bool {
        self.to.as_ref().is_some_and(|to| *to <= self.from)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Smallest key first.
    Forward,
    /// Largest key first.
    Reverse,
}

/// Called with each key and value of a scan. `Break` or an error ends the scan.
pub type Visit<'a> = &'a mut dyn FnMut(&[u8], &[u8]) -> Result<ControlFlow<()>>;

/// Table, key and new value. `None` deletes the key.
pub type Write = (Table, Vec<u8>, Option<Vec<u8>>);

/// Writes that are applied atomically and in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteBatch {
    pub writes: Vec<Write>,
}

impl WriteBatch {
    pub fn put(&mut self, table: Table, key: Vec<u8>, value: Vec<u8>) {
        self.writes.push((table, key, Some(value)));
    }

    /// A missing key is not an error.
    pub fn delete(&mut self, table: Table, key: Vec<u8>) {
        self.writes.push((table, key, None));
    }
}

/// Read access to an engine or to a snapshot of it.
pub trait ReadKv {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>>;

    /// Visits pairs until the visitor breaks or fails. The scan is lazy: unvisited pairs cost nothing.
    /// `visit` must not read the table: the simulator's disk is locked during a scan.
    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()>;

    fn memo(&self) -> Option<&Memo> {
        None
    }

    /// The time by which rights end (`access/ends.rs`). An engine has none, so apply cannot depend on it.
    fn team_time(&self) -> Option<Timestamp> {
        None
    }

    /// Without an index, a search scans the messages.
    fn search_index(&self) -> Option<&dyn SearchIndex> {
        None
    }
}

/// A storage engine. After an error it gets no further calls, because the node shuts down.
pub trait Kv: ReadKv {
    /// Whether a search index may follow this store (`search/revisions.rs`).
    const KEEPS_REVISIONS: bool = false;

    /// The batch is not durable before the next flush.
    fn write(&mut self, batch: WriteBatch) -> Result<()>;

    /// Empties a table. After a crash before the next flush, the result is unknown.
    fn clear(&mut self, table: Table) -> Result<()>;

    /// Allows the engine to drop the log below the key `before`. `bytes` is the amount retired since the last call.
    ///
    /// The engine may drop the pairs at any time after all earlier writes are durable. Until then, and after a crash,
    /// the newest retired pairs may still exist.
    fn retire_log(&mut self, before: Vec<u8>, bytes: u64);

    /// Makes all earlier writes durable. A failed flush must not be retried.
    fn flush(&mut self) -> Result<()>;

    /// Takes a snapshot of the store table for [`Kv::scan_pinned`]. It replaces any earlier snapshot.
    fn pin(&mut self) -> Result<()>;

    /// Scans the pinned snapshot forward. Visits nothing if there is none.
    fn scan_pinned(&self, range: &KeyRange, visit: Visit<'_>) -> Result<()>;

    /// Releases the pinned snapshot, if any.
    fn unpin(&mut self);

    /// Keeps a durable copy of the store and its files for an operator. The store is dropped next.
    fn salvage(&mut self) -> Result<()> {
        Ok(())
    }

    /// Whether the bytes of a file are beside the tables, whole and durable.
    fn has_copy(&self, _name: &CopyName) -> bool {
        false
    }

    /// The approximate size of the store table, or 0 if unknown.
    fn store_bytes(&self) -> u64;
}

/// A store with the aids of reads and validations: the time, and the derived data that makes long reads fast.
pub struct Assisted<'a> {
    pub store: &'a dyn ReadKv,
    pub team_time: Option<Timestamp>,
    pub memo: Option<&'a Memo>,
    pub index: Option<&'a dyn SearchIndex>,
}

impl ReadKv for Assisted<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.store.get(table, key)
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        self.store.scan(table, range, direction, visit)
    }

    fn memo(&self) -> Option<&Memo> {
        self.memo
    }

    fn team_time(&self) -> Option<Timestamp> {
        self.team_time
    }

    fn search_index(&self) -> Option<&dyn SearchIndex> {
        self.index
    }
}
