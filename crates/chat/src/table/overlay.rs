//! An overlay on the store table that buffers the writes of one log entry.
//!
//! Each operation of a batch sees the writes of the earlier ones, except when it reads through `Overlay::kv`.
//! New messages enter the overlay only after the last operation (`ops/apply.rs`). All writes reach the disk atomically.

use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table, TableError, WriteBatch};
use crate::table::memo::Memo;
use crate::table::scan;
use crate::types::names::Invalid;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub struct Overlay<'a> {
    kv: &'a dyn ReadKv,
    writes: BTreeMap<Vec<u8>, Written>,
    /// While there is a savepoint: each key written since, with its former place in `writes`.
    undo: Option<Vec<(Vec<u8>, Option<Written>)>>,
}

pub type DecodeError = postcard::DeserializerError<postcard::UnexpectedEnd, !>;

/// `None` is a deletion.
type Written = Option<Vec<u8>>;

/// The error for a corrupt value.
pub fn damaged(key: &[u8], reason: impl ToString) -> TableError {
    TableError::Damaged { place: format!("store key \"{}\"", key.escape_ascii()), reason: reason.to_string() }
}

/// The initial buffer capacity, enough for most records.
const RECORD_BYTES: usize = 64;

/// Postcard's encoding is deterministic, so equal stores have equal bytes.
pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    let bytes = postcard::serialize_with_flavor(value, Vec::with_capacity(RECORD_BYTES)).unwrap_or_default();
    debug_assert!(!bytes.is_empty(), "a stored record must encode to at least one byte");
    bytes
}

pub fn decode<'b, T: Deserialize<'b>>(key: &[u8], bytes: &'b [u8]) -> Result<T> {
    postcard::from_bytes(bytes).map_err(|error| damaged(key, error))
}

impl<'a> Overlay<'a> {
    pub fn new(kv: &'a dyn ReadKv) -> Self {
        Self { kv, writes: BTreeMap::new(), undo: None }
    }

    pub(crate) fn set_savepoint(&mut self) {
        self.undo = Some(Vec::new());
    }

    pub(crate) fn release_savepoint(&mut self) {
        self.undo = None;
    }

    /// Drops the writes since the savepoint. Returns how many there were.
    pub(crate) fn roll_back(&mut self) -> usize {
        let undo = self.undo.take().unwrap_or_default();
        let count = undo.len();

        for (key, former) in undo.into_iter().rev() {
            match former {
                Some(written) => self.writes.insert(key, written),
                None => self.writes.remove(&key),
            };
        }
        count
    }

    /// The buffered write to a key, if any. `Some(None)` is a deletion.
    pub(crate) fn written(&self, key: &[u8]) -> Option<Option<&[u8]>> {
        self.writes.get(key).map(Option::as_deref)
    }

    pub fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.writes.get(key) {
            Some(written) => Ok(written.clone()),
            None => self.kv.get(Table::Store, key),
        }
    }

    pub fn has(&self, key: &[u8]) -> Result<bool> {
        Ok(self.get(key)?.is_some())
    }

    pub fn read<T: for<'b> Deserialize<'b>>(&self, key: &[u8]) -> Result<Option<T>> {
        self.get(key)?.map(|bytes| decode(key, &bytes)).transpose()
    }

    /// Reads a value that is stored as plain text. A missing value is an empty text.
    pub(crate) fn text<T>(&self, key: &[u8], parse: fn(&str) -> Result<T, Invalid>) -> Result<T> {
        let text = String::from_utf8(self.get(key)?.unwrap_or_default()).map_err(|error| damaged(key, error))?;
        parse(&text).map_err(|invalid| damaged(key, invalid))
    }

    /// Loads all pairs of a range into memory, so the range must be small.
    pub fn pairs(&self, range: &KeyRange) -> Result<BTreeMap<Vec<u8>, Vec<u8>>> {
        self.first_pairs(range, usize::MAX)
    }

    /// Like `pairs`, but returns only the decoded values.
    pub(crate) fn records<T: for<'b> Deserialize<'b>>(&self, range: &KeyRange) -> Result<Vec<T>> {
        self.pairs(range)?.iter().map(|(key, value)| decode(key, value)).collect()
    }

    /// The first `limit` pairs of a range. The rest of the range is not read.
    pub(crate) fn first_pairs(&self, range: &KeyRange, limit: usize) -> Result<BTreeMap<Vec<u8>, Vec<u8>>> {
        let written = self.writes.range(range.from.clone()..);
        let written = written.take_while(|(key, _)| range.to.as_ref().is_none_or(|to| *key < to));
        // Each buffered write may hide one stored pair.
        let wanted = (limit.saturating_add(written.clone().count()), Direction::Forward);
        let stored = scan::take(self.kv, range, wanted, |key, value| Ok((key.to_vec(), value.to_vec())))?;
        let mut pairs = BTreeMap::from_iter(stored);
        for (key, value) in written {
            match value {
                Some(value) => drop(pairs.insert(key.clone(), value.clone())),
                None => drop(pairs.remove(key)),
            }
        }
        while pairs.len() > limit {
            pairs.pop_last();
        }
        Ok(pairs)
    }

    pub fn put(&mut self, key: Vec<u8>, value: Vec<u8>) {
        self.set(key, Some(value));
    }

    /// `None` deletes the key.
    pub(crate) fn set(&mut self, key: Vec<u8>, value: Option<Vec<u8>>) {
        match &mut self.undo {
            Some(undo) => undo.push((key.clone(), self.writes.insert(key, value))),
            None => drop(self.writes.insert(key, value)),
        }
    }

    pub fn delete(&mut self, key: Vec<u8>) {
        self.set(key, None);
    }

    /// Returns whether the key was there. Unlike `delete`, it writes nothing for a missing key.
    pub(crate) fn delete_if_present(&mut self, key: Vec<u8>) -> Result<bool> {
        let is_present = self.has(&key)?;
        if is_present {
            self.delete(key);
        }
        Ok(is_present)
    }

    /// Gives a record another key. Returns whether the record exists.
    pub(crate) fn rename(&mut self, from: Vec<u8>, to: Vec<u8>) -> Result<bool> {
        let Some(value) = self.get(&from)? else { return Ok(false) };
        self.delete(from);
        self.put(to, value);
        Ok(true)
    }

    /// The table without the changes.
    pub fn kv(&self) -> &'a dyn ReadKv {
        self.kv
    }

    /// `None` once there are changes, because the memo does not know them.
    pub(crate) fn memo(&self) -> Option<&'a Memo> {
        if self.writes.is_empty() { self.kv.memo() } else { None }
    }

    pub fn into_batch(self) -> WriteBatch {
        WriteBatch { writes: self.writes.into_iter().map(|(key, value)| (Table::Store, key, value)).collect() }
    }
}
