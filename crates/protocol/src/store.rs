//! The replicated state: the messaging domain (`lockstep_chat`), idempotency keys, members, views and events. [`apply`]
//! changes it deterministically, in the tables of `storage.rs`.
//!
//! - Equal histories produce byte-equal tables (S5). This module reads no clock. Idempotency keys expire by the clock
//!   in the log, a bounded number per entry.
//! - The table stores its own last applied index ([`State`]), so a snapshot needs only the pairs of this table.
//! - [`validate`] keeps an operation out of the log if its key was already used or aborted. So no replica checks
//!   keys again (S3, S4).
//! - An operation that has become invalid since R-2 has no effect on any replica. For example, earlier operations may
//!   have reached a message's limit on stars.
//!
//! `replica.rs` decides which entries are committed, `lock.rs` manages locks, and `lockstep_chat` defines the
//! operations.

mod answers;
pub(crate) mod events;
pub(crate) mod keys;
mod members;
#[cfg(test)]
mod tests;
mod views;

pub use lockstep_chat::{Hints, Segment};
pub use members::all as members;
pub use views::{VIEWS_MAX, last as view_changes, served_in};

use crate::change::Reason;
use crate::ids::{Hash, Index, Timestamp, ViewNumber};
use crate::log::{Batch, Entry};
use crate::operation::{Operation, OperationError};
use crate::panic_boundaries::{self, PanicBoundary, Panicked};
use crate::storage::Verdict;
use crate::version::FIRST;
use answers::NewKeys;
use lockstep_chat::files::recovery;
use lockstep_chat::table::keys::{LAST_OF_VERSION_9, LAST_OF_VERSION_11};
use lockstep_chat::table::kv::{Direction, KeyRange, Table, WriteBatch};
use lockstep_chat::table::overlay::{decode, encode};
use lockstep_chat::{
    Applier, Authorizer, Failure, Feature, Found, OldRule, Outcome, Overlay, Query, ReadKv, Result, StoredOutcome,
};
use lockstep_chat::{restoring, threads};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// The last applied entry, and the values that `apply` carries from one entry to the next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    /// The last applied entry.
    pub index: Index,
    pub hash: Hash,
    /// The highest timestamp of all applied entries.
    pub last_timestamp: Timestamp,
    /// The clock of idempotency keys: the highest `keys_at` of all applied entries (section 4).
    pub keys_at: Timestamp,
    /// No idempotency key is older, so the expiry scan starts here. Otherwise the engine would scan the tombstones of
    /// dropped keys, which takes seconds after a day and a restart.
    pub keys_from: Timestamp,
    /// The segment (section 4) that takes new messages.
    pub segment: Segment,
}

/// The effect of an entry, not yet written.
#[derive(Debug)]
pub struct Applied {
    /// Must be written atomically.
    pub changes: WriteBatch,
    /// The state after the entry.
    pub state: State,
    /// One result per operation, in order. Empty for other kinds of batches.
    pub outcomes: Vec<Outcome>,
    /// The cluster version before the entry.
    pub version: u16,
}

/// An empty store has the default state.
pub fn state<K: ReadKv>(kv: &K) -> Result<State> {
    Ok(Overlay::new(kv).read(keys::STATE)?.unwrap_or_default())
}

/// The cluster version.
pub fn version<K: ReadKv + ?Sized>(kv: &K) -> Result<u16> {
    let bytes = kv.get(Table::Store, keys::VERSION)?;
    Ok(bytes.map(|bytes| decode(keys::VERSION, &bytes)).transpose()?.unwrap_or(FIRST))
}

/// Computes the effect of an entry. The entry must follow the last applied one.
///
/// The operations at the ascending positions `marked` are aborted, and none of their code runs (`storage/abort.rs`).
pub fn apply<K: ReadKv>(kv: &K, state: &State, entry: &Entry, marked: &[usize], hints: &mut Hints) -> Result<Applied> {
    assert!(entry.prev_hash == state.hash && entry.index == state.index.next(), "entries must be applied in log order");
    let mut changes = Overlay::new(kv);
    let mut segment = state.segment;
    let mut keys_from = state.keys_from;
    let version = version(kv)?;
    let outcomes = match &entry.batch {
        Batch::Operations { operations, keys_at, expire_keys_before } => {
            keys_from = answers::expire(&mut changes, keys_from, *expire_keys_before, operations.len(), version)?;
            let mut new_keys = NewKeys::of(entry.index, *keys_at);
            let mut applier = Applier::new(state.last_timestamp, version);
            let mut outcomes = Vec::with_capacity(operations.len());
            for (position, logged) in operations.iter().enumerate() {
                let Operation { owner, action, .. } = &logged.operation;
                if marked.binary_search(&position).is_ok() {
                    new_keys.put(&mut changes, keys::stored_key(owner), StoredOutcome::Halted);
                    outcomes.push(Outcome::Aborted);
                    continue;
                }

                panic_boundaries::plant("apply", action);
                let outcome = applier.apply(&mut changes, hints, (&owner.user, logged.at), action)?;
                let first = StoredOutcome::of(&changes, action, &outcome)?;
                new_keys.put(&mut changes, keys::stored_key(owner), first);
                outcomes.push(outcome);
            }
            let emitted;
            (segment, emitted) = applier.finish(&mut changes, segment, hints);
            events::put(&mut changes, entry.index, &emitted, version)?;
            new_keys.finish(&mut changes);
            outcomes
        }
        Batch::Abort { keys, keys_at } => {
            let mut new_keys = NewKeys::of(entry.index, *keys_at);
            keys.iter().try_for_each(|(owner, _)| answers::abort(&mut changes, &mut new_keys, owner))?;
            new_keys.finish(&mut changes);
            Vec::new()
        }
        Batch::View(view) => {
            members::listed(&mut changes, view)?;
            views::begin(&mut changes, view)?;
            let is_recovery = view.cause.reasons.iter().any(|reason| matches!(reason, Reason::Recovered { .. }));
            if is_recovery && !OldRule::NoRecoveryGaps.holds_in(version) {
                recovery::record(&mut changes, state.last_timestamp, view.cause.at)?;
            }
            if !OldRule::NoEvents.holds_in(version) {
                events::begin_view(&mut changes, entry.index, view.number)?;
            }
            Vec::new()
        }
        Batch::ViewStats(all_stats) => views::complete(&mut changes, all_stats).map(|()| Vec::new())?,
        Batch::Remove(voter) => members::remove(&mut changes, voter).map(|()| Vec::new())?,
        Batch::Upgrade(to) => upgrade(kv, &mut changes, state, *to).map(|()| Vec::new())?,
    };
    let last_timestamp = state.last_timestamp.max(entry.last_timestamp().unwrap_or_default());
    let new_keys_at = entry.keys_at();
    let keys_at = state.keys_at.max(new_keys_at.unwrap_or_default());
    let keys_from = new_keys_at.map_or(keys_from, |at| keys_from.min(at));
    let state = State { index: entry.index, hash: entry.hash, last_timestamp, keys_at, keys_from, segment };
    changes.put(keys::STATE.to_vec(), encode(&state));
    Ok(Applied { changes: changes.into_batch(), state, outcomes, version })
}

/// Raises the cluster version in the entry after `state`, and records where each new feature begins.
fn upgrade<K: ReadKv>(kv: &K, changes: &mut Overlay<'_>, state: &State, to: u16) -> Result<()> {
    let version = version(kv)?;
    if to > version {
        changes.put(keys::VERSION.to_vec(), encode(&to));
    }
    if OldRule::NoInbox.ends_between(version, to) {
        changes.put(LAST_OF_VERSION_9.to_vec(), encode(&state.last_timestamp));
    }
    if OldRule::NoReadRevisions.ends_between(version, to) {
        changes.put(LAST_OF_VERSION_11.to_vec(), encode(&state.last_timestamp));
    }
    if OldRule::NoDeletedReplyCounts.ends_between(version, to) || Feature::ExpiredThreads.begins_between(version, to) {
        threads::deleted::begin_count(changes)?;
    }
    restoring::migrate_access(changes, version, to)?;
    if OldRule::NoEvents.ends_between(version, to) {
        let view = views::last(kv, 1)?.first().map_or(ViewNumber(0), |change| change.view);
        events::begin(changes, state.index.next(), view)?;
    }
    Ok(())
}

/// Validates operations before they are logged. Only committed data counts, because other waiting operations may
/// still be aborted.
pub fn validate<K: ReadKv>(kv: &K, operations: &[Operation], hints: &Hints) -> Result<Vec<Verdict>> {
    let store = Overlay::new(kv);
    let mut authorizer = Authorizer::with_hints(&store, hints);
    let version = version(kv)?;

    let verdict = |operation| {
        let validated =
            PanicBoundary::Validation.catch(|| validate_one(&store, &mut authorizer, hints, version, operation));
        validated.unwrap_or_else(|Panicked| {
            authorizer = Authorizer::with_hints(&store, hints);
            Ok(Verdict::Failed(OperationError::Panicked))
        })
    };
    operations.iter().map(verdict).collect()
}

fn validate_one(
    store: &Overlay<'_>,
    authorizer: &mut Authorizer<'_>,
    hints: &Hints,
    version: u16,
    operation: &Operation,
) -> Result<Verdict> {
    let Operation { owner, action, proof } = operation;
    panic_boundaries::plant("validation", action);

    // The permission is checked first, also for a repeated request.
    if let Err(refusal) = Failure::separate_fatal(authorizer.check_action((&owner.user, *proof), action))? {
        // The first request may have revoked its own token. A retry must still learn that it succeeded.
        return Ok(match answers::known(store, operation)? {
            Some(known @ Verdict::Known(Outcome::Done(_), _)) if action.may_revoke_own_token() => known,
            _ => Verdict::Failed(refusal.into()),
        });
    }
    if let Some(verdict) = answers::known(store, operation)? {
        return Ok(verdict);
    }

    if let Some(channel) = action.known_valid(hints, &owner.user) {
        return Ok(Verdict::Valid(channel.clone(), action.mentions()));
    }
    Ok(match Failure::separate_fatal(action.validate(store, &owner.user, version))? {
        Ok(channel) => Verdict::Valid(channel, action.mentions()),
        Err(refusal) => Verdict::Failed(refusal.into()),
    })
}

pub fn query<K: ReadKv>(kv: &K, query: &Query) -> Result<Result<Found, OperationError>> {
    let read = || {
        panic_boundaries::plant("read", query);
        lockstep_chat::query(kv, query)
    };

    match within_boundary(kv, read) {
        Ok(found) => Ok(Failure::separate_fatal(found)?.map_err(Into::into)),
        Err(Panicked) => Ok(Err(OperationError::Panicked)),
    }
}

/// A read changes nothing but the memo.
pub fn within_boundary<T>(kv: &dyn ReadKv, read: impl FnOnce() -> T) -> Result<T, Panicked> {
    let result = PanicBoundary::Read.catch(read);
    if result.is_err()
        && let Some(memo) = kv.memo()
    {
        memo.clear();
    }
    result
}

/// The answer to a query when nothing at all is stored.
pub fn query_empty(query: &Query) -> Result<Found, OperationError> {
    lockstep_chat::query_empty(query).map_err(Into::into)
}

/// Reads and hashes the whole store table. The result is equal on replicas that applied the same entries.
pub fn digest<K: ReadKv>(kv: &K) -> Result<Hash> {
    let mut hasher = blake3::Hasher::new();
    kv.scan(Table::Store, &KeyRange::all(), Direction::Forward, &mut |key, value| {
        digest_pair(&mut hasher, key, value);
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(Hash(*hasher.finalize().as_bytes()))
}

/// Whether a key belongs to `keys.rs`, and not to `lockstep_chat`. Idempotency keys and events count, too.
pub(crate) fn is_replication_key(key: &[u8]) -> bool {
    key.first().is_some_and(|letter| keys::PREFIXES.contains(letter))
}

/// The last applied entry, if these pairs have the `State` record.
pub fn last_applied_in(pairs: &crate::backup::Pairs) -> Option<(Index, Hash)> {
    let (key, value) = pairs.iter().find(|(key, _)| *key == keys::STATE)?;
    let state: State = decode(key, value).ok()?;
    Some((state.index, state.hash))
}

/// Adds a pair to a digest of the store, or to the checksum of a chunk.
pub(crate) fn digest_pair(hasher: &mut blake3::Hasher, key: &[u8], value: &[u8]) {
    for part in [key, value] {
        hasher.update(&(part.len() as u64).to_be_bytes());
        hasher.update(part);
    }
}
