//! The audit log: account changes, messages that admins deleted, and the acts of operators. Gateways also get the
//! account changes as events.

use crate::request::context::Context;
use crate::request::operation::Done;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// How many entries the trail keeps, however old they are.
const ENTRIES_KEPT: u64 = 100_000;
/// How long the trail keeps every entry. So no user can push entries out by causing new ones.
const KEPT_US: u64 = 365 * 24 * 3_600 * 1_000_000;
/// How many old entries a new one drops at most. More than one, so that the trail shrinks again.
const DROPPED_MAX: u64 = 2;
/// How many of the newest entries `amend` searches.
const AMENDABLE: u64 = 1_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// Counted from 1.
    pub number: u64,
    pub at: Timestamp,
    /// The acting user, or `operator`.
    pub by: UserName,
    pub change: AccountChange,
}

/// Adds an entry, and drops old ones.
pub(crate) fn add(context: &mut Context<'_, '_, '_>, change: AccountChange) -> Result<()> {
    let is_old_entry = context.replays(OldRule::ShortAuditLog);
    let Context { ref mut store, user: by, wall: at, .. } = *context;
    let number = store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default() + 1;
    store.put(keys::LAST_AUDIT_NUMBER.to_vec(), encode(&number));
    store.put(keys::audit(number), encode(&AuditEntry { number, at, by: by.clone(), change }));
    match number.checked_sub(ENTRIES_KEPT) {
        Some(last) if is_old_entry => store.delete(keys::audit(last)),
        Some(last) => drop_old(store, last, at)?,
        None => {}
    }
    Ok(())
}

/// Replaces the change of the recent entry about the new token `id`. Does nothing if too many entries have followed it.
pub(crate) fn amend(store: &mut Overlay<'_>, id: TokenId, change: AccountChange) -> Result<()> {
    let is_meant = |entry: &AuditEntry| {
        entry.at == id.0 || matches!(entry.change, AccountChange::TokenCreated { id: created, .. } if created == id)
    };
    let last = store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default();
    for key in (last.saturating_sub(AMENDABLE)..=last).rev().map(keys::audit) {
        if let Some(entry) = store.read::<AuditEntry>(&key)?.filter(is_meant) {
            store.put(key, encode(&AuditEntry { change, ..entry }));
            break;
        }
    }
    Ok(())
}

/// Drops the oldest entries up to the number `last`, if they are older than `KEPT_US`.
fn drop_old(store: &mut Overlay<'_>, last: u64, now: Timestamp) -> Result<()> {
    let mut first = store.read(keys::FIRST_AUDIT_NUMBER)?.unwrap_or(last);
    let last = last.min(first + DROPPED_MAX - 1);
    while first <= last {
        let entry: Option<AuditEntry> = store.read(&keys::audit(first))?;
        if entry.is_some_and(|entry| now.0.saturating_sub(entry.at.0) < KEPT_US) {
            break;
        }
        store.delete(keys::audit(first));
        first += 1;
    }
    store.put(keys::FIRST_AUDIT_NUMBER.to_vec(), encode(&first));
    Ok(())
}

/// Finishes an account operation: adds the change to the trail, and emits an event for gateways.
pub(crate) fn add_and_emit(context: &mut Context<'_, '_, '_>, change: AccountChange) -> Result<Done, Failure> {
    add(context, change.clone())?;
    context.emit(Change::Account(change));
    Ok(context.done())
}
