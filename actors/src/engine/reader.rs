//! Snapshots for the thread that answers queries, with a cache of rows of its own (`rows.rs`).

use super::rows::Rows;
use super::{Freezer, Frozen};
use lockstep_protocol::panic_boundaries::halting;
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table, TableError, Visit};

pub struct Reader {
    freezer: Freezer,
    rows: Rows,
}

impl Reader {
    /// An engine can have only one reader, because the reader takes the list of changed rows.
    pub fn new(freezer: Freezer) -> Self {
        Self { freezer, rows: Rows::default() }
    }

    /// Waits for a running write, but not for a flush.
    pub fn snapshot(&mut self) -> CachedSnapshot<'_> {
        let (frozen, changed) = {
            let mut changed = crate::lock(&self.freezer.writing);
            (self.freezer.freeze_between_writes(), std::mem::take(&mut *changed))
        };
        self.rows.forget_changed(changed);
        CachedSnapshot { frozen, rows: &self.rows }
    }
}

pub struct CachedSnapshot<'a> {
    pub frozen: Frozen,
    rows: &'a Rows,
}

impl ReadKv for CachedSnapshot<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        halting(|_| self.rows.get(table, key, || self.frozen.get(table, key)))
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<(), TableError> {
        self.frozen.scan(table, range, direction, visit)
    }
}
