//! Idempotency keys and their first results. A repeated request gets that result, and has no effect (S3, S4, R-2).
//!
//! Keys expire by a clock that is stored in the log (section 4). The keys of one entry expire together. Each
//! `Operations` entry drops a bounded number of expired keys, the same ones on every replica.
//!
//! The coordinator tracks the keys in flight.

use super::events;
use super::keys::{self, StoredKey};
use crate::ids::{Index, Timestamp};
use crate::operation::{Operation, OperationError, ScopedKey};
use crate::storage::Verdict;
use lockstep_chat::table::keys::number_of;
use lockstep_chat::table::kv::{Direction, KeyRange, Table};
use lockstep_chat::table::overlay::{damaged, encode};
use lockstep_chat::table::scan::stop_if;
use lockstep_chat::{OldRule, Overlay, Result, StoredOutcome, recall};
use serde::{Deserialize, Serialize};

/// An entry stops dropping expired keys after this many, plus two for each of its operations. So keys can expire faster
/// than operations add them. The limit may be exceeded, because the keys of one old entry are dropped together.
const EXPIRY_BUDGET_BASE: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct KeyRecord {
    /// The time of entry `index`, by the clock of idempotency keys (section 4).
    at: Timestamp,
    index: Index,
    first: StoredOutcome,
}

/// For a known key, returns the first result and its entry, or `KeyReused` if the request differs. An aborted key
/// matches every request.
pub(super) fn known(store: &Overlay<'_>, operation: &Operation) -> Result<Option<Verdict>> {
    let Some(record) = record_of(store, &operation.owner)? else { return Ok(None) };
    if record.first == StoredOutcome::Halted {
        // After `Aborted`, clients would send it with a new key, and so halt the cluster again.
        return Ok(Some(Verdict::Failed(OperationError::Panicked)));
    }
    if !record.first.matches_request(&operation.action) {
        return Ok(Some(Verdict::Failed(OperationError::KeyReused)));
    }
    Ok(Some(Verdict::Known(recall(store, &operation.owner.user, &record.first)?, record.index)))
}

/// Looks up the key as given, because older versions stored quotes. Then tries it without them.
fn record_of(store: &Overlay<'_>, owner: &ScopedKey) -> Result<Option<KeyRecord>> {
    let record = store.read(&keys::stored_key(owner))?;
    match owner.key.unquoted() {
        Some(key) if record.is_none() => store.read(&keys::stored_key(&ScopedKey { user: owner.user.clone(), key })),
        Some(_) | None => Ok(record),
    }
}

/// The idempotency keys that one entry adds.
#[derive(Debug)]
pub(super) struct NewKeys {
    index: Index,
    at: Timestamp,
    stored_keys: Vec<StoredKey>,
}

impl NewKeys {
    pub(super) fn of(entry: Index, at: Timestamp) -> Self {
        Self { index: entry, at, stored_keys: Vec::new() }
    }

    pub(super) fn put(&mut self, changes: &mut Overlay<'_>, stored_key: StoredKey, first: StoredOutcome) {
        let record = KeyRecord { at: self.at, index: self.index, first };
        changes.put(stored_key.to_vec(), encode(&record));
        self.stored_keys.push(stored_key);
    }

    /// Writes one expiry record for all these keys.
    pub(super) fn finish(self, changes: &mut Overlay<'_>) {
        if !self.stored_keys.is_empty() {
            changes.put(keys::expiry(self.at, self.index), self.stored_keys.concat());
        }
    }
}

/// Marks a key as aborted, so that its request never takes effect. An earlier result of the key stays.
pub(super) fn abort(changes: &mut Overlay<'_>, new: &mut NewKeys, owner: &ScopedKey) -> Result<()> {
    let stored_key = keys::stored_key(owner);
    if changes.get(&stored_key)?.is_none() {
        new.put(changes, stored_key, StoredOutcome::Aborted);
    }
    Ok(())
}

/// Drops the oldest keys that are older than `before`. `EXPIRY_BUDGET_BASE` explains the limit. From cluster
/// version 9 on, the events of the same entries are dropped, too.
///
/// Must run first in an entry, because it ignores buffered changes. No key is older than `from`. Returns the new value
/// of this bound.
pub(super) fn expire(
    changes: &mut Overlay<'_>,
    mut from: Timestamp,
    before: Timestamp,
    operations: usize,
    version: u16,
) -> Result<Timestamp> {
    let range = KeyRange { from: keys::expiry_from(from), to: Some(keys::expiry_from(before)) };
    let count_max = operations.saturating_mul(2).saturating_add(EXPIRY_BUDGET_BASE);
    let (mut old, mut count) = (Vec::new(), 0);
    changes.kv().scan(Table::Store, &range, Direction::Forward, &mut |key, value| {
        let (stored_keys, rest): (&[StoredKey], _) = value.as_chunks();
        if !rest.is_empty() {
            return Err(damaged(key, "the list of idempotency keys is truncated"));
        }
        count += stored_keys.len();
        old.push((key.to_vec(), stored_keys.to_vec()));
        Ok(stop_if(count >= count_max))
    })?;
    for (key, stored_keys) in old {
        for stored_key in stored_keys {
            changes.delete(stored_key.to_vec());
        }
        from = keys::expiry_time_of(&key)?;
        if !OldRule::NoEvents.holds_in(version) {
            events::drop_of(changes, Index(number_of(&key)?))?;
        }
        changes.delete(key);
    }
    Ok(from)
}
