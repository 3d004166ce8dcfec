//! Disables the accounts on which the backup and the newer data disagree, and lists the changes of all others.
//!
//! They disagree only if an earlier restore has made them diverge. An admin then decides about the account.

use crate::accounts::{self, Account, suspension};
use crate::channels::memberships;
use crate::request::context::Context;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::{later, leavers, on_call};
use std::collections::BTreeSet;

/// A change of one account since the backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AccountDifference {
    Removed,
    Added,
    Enabled,
    BecameAdmin,
    LostAdmin,
    OtherPassword,
    /// The restore disables it.
    Disputed,
}

/// Runs after the families of access were replaced. `diverged` are the states that `newer` does not continue.
pub(super) fn settle(
    context: &mut Context<'_, '_, '_>,
    backup: &Overlay<'_>,
    newer: &Overlay<'_>,
    diverged: &[Overlay<'_>],
) -> Result<BTreeSet<(AccountDifference, UserName)>> {
    let mut differences = BTreeSet::new();
    for user in all_users(backup)?.union(&all_users(newer)?) {
        if is_disputed(backup, newer, diverged, user)? {
            disable(context, backup, user)?;
            differences.insert((AccountDifference::Disputed, user.clone()));
        } else {
            differences.extend(difference(backup, newer, user)?.map(|difference| (difference, user.clone())));
        }

        if suspension::is_removed(context.store, user)? {
            later::remove_all(context.store, user)?;
        }
    }
    Ok(differences)
}

fn all_users(store: &Overlay<'_>) -> Result<BTreeSet<UserName>> {
    store.pairs(&keys::accounts(None))?.keys().map(|key| keys::name_of(key, 0, UserName::new)).collect()
}

fn is_disputed(backup: &Overlay<'_>, newer: &Overlay<'_>, diverged: &[Overlay<'_>], user: &UserName) -> Result<bool> {
    if *user == UserName::own_bot() || *user == UserName::webhook() {
        return Ok(false); // No person can use these accounts.
    }

    let old = accounts::find_account(backup, user)?;
    let has_conversations = || memberships::private_of(backup.kv(), user).map(|private| !private.is_empty());
    match accounts::find_account(newer, user)? {
        // Its name must stay taken. The only account that a history ever loses is the unused `admin` of a new server.
        None => Ok(*user != UserName::first_account() || old.is_some_and(|old| old.was_used()) || has_conversations()?),
        Some(Account { is_disabled: true, .. }) => Ok(false),
        // A namesake must not inherit the conversations.
        Some(new) if old.is_some_and(|old| old.added_at != new.added_at) && has_conversations()? => Ok(true),
        Some(new) => is_removed_in_any(diverged, &new),
    }
}

fn is_removed_in_any(states: &[Overlay<'_>], account: &Account) -> Result<bool> {
    for state in states {
        let other = accounts::find_account(state, &account.user)?;
        if other.is_some_and(|other| other.is_disabled && other.added_at == account.added_at) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn disable(context: &mut Context<'_, '_, '_>, backup: &Overlay<'_>, user: &UserName) -> Result<()> {
    if !context.store.has(&keys::account(user))? {
        for key in [keys::account(user), keys::account_attributes(user), keys::reach(user)] {
            context.store.set(key.clone(), backup.get(&key)?);
        }
    }

    // It refuses only an account that does not exist.
    let _ = Failure::separate_fatal(leavers::end_access(context, user))?;
    on_call::hooks::drop_leaver(context, user)
}

/// The most important change.
fn difference(backup: &Overlay<'_>, newer: &Overlay<'_>, user: &UserName) -> Result<Option<AccountDifference>> {
    let Some(new) = accounts::find(newer, user)? else { return Ok(None) };
    let Some(old) = accounts::find(backup, user)? else {
        return Ok((!new.is_disabled).then_some(AccountDifference::Added));
    };

    Ok(match ((old.is_disabled, new.is_disabled), (old.is_admin, new.is_admin)) {
        ((true, true), _) => None,
        ((false, true), _) => Some(AccountDifference::Removed),
        ((true, false), _) => Some(AccountDifference::Enabled),
        (_, (false, true)) => Some(AccountDifference::BecameAdmin),
        (_, (true, false)) => Some(AccountDifference::LostAdmin),
        _ => (old.password != new.password).then_some(AccountDifference::OtherPassword),
    })
}
