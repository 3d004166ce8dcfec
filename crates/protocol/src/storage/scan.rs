//! Reads a snapshot of all tables, called *frozen*: whole for `lockstep verify`, and part by part for a backup.
//!
//! Not here: taking the snapshot (the storage engine), and comparing replicas (`verify.rs`).

use crate::backup::{Copied, CopyFrom, Pairs};
use crate::ids::Hash;
use crate::log::Entry;
use crate::storage::abort::Marks;
use crate::storage::slots;
use crate::store::{self, State};
use crate::verify::Scan;
use lockstep_chat::table::kv::{Direction, KeyRange, ReadKv, Table, TableError};
use std::ops::ControlFlow;
use std::sync::Arc;

/// Reads the whole store and log, and checks that both have the same history. Too slow for the storage thread.
pub fn scan<R: ReadKv>(frozen: &R) -> Result<Scan, TableError> {
    let State { index, hash, .. } = store::state(frozen)?;
    let (log_first, log_end) = slots::check_chain(frozen, index, hash)?;
    let mut hasher = blake3::Hasher::new();
    let mut content = Content::default();
    let (mut pairs, mut bytes) = (0, 0);
    frozen.scan(Table::Store, &KeyRange::all(), Direction::Forward, &mut |key, value| {
        store::digest_pair(&mut hasher, key, value);
        content.add(key, value);
        pairs += 1;
        bytes += (key.len() + value.len()) as u64;
        Ok(ControlFlow::Continue(()))
    })?;
    let digest = Hash(*hasher.finalize().as_bytes());
    Ok(Scan { index, hash, digest, pairs, bytes, log_first, log_end, content: Some(content.digest()) })
}

/// BLAKE3 is several times faster on long inputs, so pairs are hashed in chunks of about this size.
const HASHED_BYTES: usize = 128 << 10;

/// A digest of the users' data. It leaves out all keys of `store/keys.rs`, because a restored cluster changes them.
#[derive(Debug, Default)]
pub struct Content {
    hasher: blake3::Hasher,
    waiting: Pairs,
}

impl Content {
    /// Adds the next pair, in order of key.
    pub fn add(&mut self, key: &[u8], value: &[u8]) {
        if !store::is_replication_key(key) {
            self.waiting.push(key, value);
        }
        if self.waiting.bytes().len() >= HASHED_BYTES {
            self.hasher.update(std::mem::take(&mut self.waiting).bytes());
        }
    }

    /// Like `add` for each pair, but mostly without a copy.
    pub fn add_all(&mut self, pairs: &Pairs) {
        if pairs.iter().any(|(key, _)| store::is_replication_key(key)) {
            return pairs.iter().for_each(|(key, value)| self.add(key, value));
        }
        self.hasher.update(std::mem::take(&mut self.waiting).bytes()).update(pairs.bytes());
    }

    pub fn digest(mut self) -> Hash {
        Hash(*self.hasher.update(self.waiting.bytes()).finalize().as_bytes())
    }
}

/// The next part of a backup, of about `bytes_max`.
pub fn copy<R: ReadKv>(frozen: &R, from: &CopyFrom, bytes_max: usize) -> Result<Copied, TableError> {
    match from {
        CopyFrom::Pair(after) => {
            let range = after.as_deref().map_or_else(KeyRange::all, KeyRange::after);
            let mut pairs = Pairs::with_capacity(bytes_max + bytes_max / 4); // The last pair may exceed the limit.
            frozen.scan(Table::Store, &range, Direction::Forward, &mut |key, value| {
                pairs.push(key, value);
                Ok(if pairs.bytes().len() < bytes_max { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
            })?;
            let is_last = pairs.bytes().len() < bytes_max;
            Ok(Copied::Pairs(pairs, is_last))
        }
        CopyFrom::Entry(after, hash) => {
            let end = store::state(frozen)?;
            if *after == end.index {
                return Ok(if *hash == end.hash { Copied::Entries(Vec::new(), true) } else { Copied::Gone });
            }
            if Marks::read(frozen)?.any_between(*after, end.index) {
                return Ok(Copied::Gone);
            }
            let entries = slots::entries(frozen, *after, end.index, bytes_max)?;
            let follows = |first: &Arc<Entry>| first.index == after.next() && first.prev_hash == *hash;
            let is_last = entries.last().is_some_and(|last| last.index == end.index);
            Ok(if entries.first().is_some_and(follows) { Copied::Entries(entries, is_last) } else { Copied::Gone })
        }
    }
}
