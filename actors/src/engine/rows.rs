//! Caches the few records that nearly every call looks up: tokens, accounts with their groups, channels and the
//! cluster's state.
//!
//! A lookup in the engine asks up to a dozen tables. The storage thread and the reader each have their own cache.

use lockstep_chat::{hot_list_of, is_hot_key};
use lockstep_protocol::panic_boundaries;
use lockstep_protocol::storage::kv::{KeyRange, Table, TableError};
use std::cell::{Cell, RefCell};
use std::collections::HashMap;

/// The first bytes of the keys of the crate `protocol` that are cached.
const PROTOCOL_KINDS: &[u8] = b"bg";
/// The cache is cleared when it is full.
const BYTES_MAX: usize = 16 << 20;
const ROW_BYTES: usize = 100;
/// Only the primary reads, so the list of any other node must not grow.
const CHANGED_MAX: usize = 4_096;

type Value = Option<Vec<u8>>;

#[derive(Default)]
pub struct Rows {
    /// The cache also records that a row is absent. The prefix of an empty list counts as an absent row.
    by_key: RefCell<HashMap<Box<[u8]>, Value>>,
    bytes: Cell<usize>,
}

fn is_cached(table: Table, key: &[u8]) -> bool {
    table == Table::Store && (key.first().is_some_and(|kind| PROTOCOL_KINDS.contains(kind)) || is_hot_key(key))
}

/// The prefix of the cached list that has this key.
fn list_of(table: Table, key: &[u8]) -> Option<&[u8]> {
    if table == Table::Store { hot_list_of(key) } else { None }
}

/// The row of the cache that a write of this key outdates.
fn row_of(table: Table, key: &[u8]) -> Option<&[u8]> {
    if is_cached(table, key) { Some(key) } else { list_of(table, key) }
}

/// The rows that were written since the reader's last snapshot.
pub enum ChangedRows {
    Listed(Vec<Box<[u8]>>),
    All,
}

impl Default for ChangedRows {
    fn default() -> Self {
        Self::Listed(Vec::new())
    }
}

impl ChangedRows {
    pub fn add(&mut self, table: Table, key: &[u8]) {
        if let (Self::Listed(rows), Some(row)) = (&mut *self, row_of(table, key)) {
            rows.push(row.into());
            if rows.len() > CHANGED_MAX {
                *self = Self::All;
            }
        }
    }
}

fn size(key: &[u8], value: &Value) -> usize {
    ROW_BYTES + key.len() + value.as_ref().map_or(0, Vec::len)
}

impl Rows {
    pub fn get(
        &self,
        table: Table,
        key: &[u8],
        read: impl FnOnce() -> Result<Value, TableError>,
    ) -> Result<Value, TableError> {
        let read = || {
            panic_boundaries::plant("engine", &format_args!("{}", key.escape_ascii()));
            read()
        };
        if !is_cached(table, key) {
            return read();
        }
        if let Some(known) = self.by_key.borrow().get(key) {
            return Ok(known.clone());
        }
        let value = read()?;
        self.insert(key, value.clone());
        Ok(value)
    }

    /// True only if the range is empty. `has_pairs` asks the engine.
    pub fn is_empty(&self, table: Table, range: &KeyRange, has_pairs: impl FnOnce(&[u8]) -> bool) -> bool {
        let is_within = |list: &&[u8]| range.to.as_ref().is_some_and(|to| to.starts_with(list));
        let Some(list) = list_of(table, &range.from).filter(is_within) else { return false };
        if let Some(known) = self.by_key.borrow().get(list) {
            return known.is_none();
        }
        let has_pairs = has_pairs(list);
        self.insert(list, has_pairs.then(Vec::new));
        !has_pairs
    }

    fn insert(&self, key: &[u8], value: Value) {
        if self.bytes.get() > BYTES_MAX {
            self.by_key.take();
            self.bytes.set(0);
        }
        self.bytes.update(|bytes| bytes + size(key, &value));
        self.by_key.borrow_mut().insert(key.into(), value);
    }

    pub fn forget(&mut self, table: Table, key: &[u8]) {
        if let Some(row) = row_of(table, key) {
            self.remove(row);
        }
    }

    pub fn forget_changed(&mut self, changed: ChangedRows) {
        match changed {
            ChangedRows::Listed(rows) => rows.iter().for_each(|row| self.remove(row)),
            ChangedRows::All => *self = Self::default(),
        }
    }

    fn remove(&mut self, row: &[u8]) {
        *self.bytes.get_mut() -= self.by_key.get_mut().remove(row).map_or(0, |value| size(row, &value));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_is_known_to_be_empty_until_one_of_its_keys_is_written() {
        let mut rows = Rows::default();
        let range = |to: &[u8]| KeyRange { from: b"Ggroup\0u\0ada\0".to_vec(), to: Some(to.to_vec()) };
        let of_ada = range(b"Ggroup\0u\0ada\0\xff");
        assert!(rows.is_empty(Table::Store, &of_ada, |_| false));
        rows.forget(Table::Store, b"Ggroup\0u\0adam\0ops\0");
        assert!(rows.is_empty(Table::Store, &of_ada, |_| unreachable!("it is cached")));
        assert!(!rows.is_empty(Table::Store, &range(b"H"), |_| false), "this range goes beyond the list");
        rows.forget(Table::Store, b"Ggroup\0u\0ada\0ops\0");
        assert!(!rows.is_empty(Table::Store, &of_ada, |_| true));
    }
}
