//! Caches the few records that nearly every call looks up: tokens, accounts, channels and the cluster's state.
//!
//! A lookup in the engine asks up to a dozen tables. Only the storage thread uses this cache, and it makes all writes.

use lockstep_protocol::storage::kv::{Table, TableError};
use std::cell::RefCell;
use std::collections::HashMap;

/// The first letters of the cached keys.
const KINDS: &[u8] = b"DbcdglpyzC";
/// A full cache begins anew.
const BYTES_MAX: usize = 16 << 20;
const ROW_BYTES: usize = 100;

type Value = Option<Vec<u8>>;
type ByKey = HashMap<Box<[u8]>, Value>;

/// The rows, also the absent ones, and their size.
#[derive(Default)]
pub struct Rows(RefCell<(ByKey, usize)>);

fn is_cached(table: Table, key: &[u8]) -> bool {
    table == Table::Store && key.first().is_some_and(|kind| KINDS.contains(kind))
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
        if !is_cached(table, key) {
            return read();
        }
        let (rows, bytes) = &mut *self.0.borrow_mut();
        if let Some(known) = rows.get(key) {
            return Ok(known.clone());
        }
        if *bytes > BYTES_MAX {
            (*rows, *bytes) = Default::default();
        }
        let value = read()?;
        *bytes += size(key, &value);
        rows.insert(key.into(), value.clone());
        Ok(value)
    }

    pub fn forget(&mut self, table: Table, key: &[u8]) {
        let (rows, bytes) = self.0.get_mut();
        if is_cached(table, key) {
            *bytes -= rows.remove(key).map_or(0, |value| size(key, &value));
        }
    }
}
