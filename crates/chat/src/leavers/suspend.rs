//! Suspends an account and opens it again. The tokens that it owns or has made follow each change.

use crate::accounts::suspension::{self, Suspension, SuspensionReason};
use crate::accounts::{self, attributes, audit, links};
use crate::request::context::Context;
use crate::request::reach;
use crate::sign_in::identity;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::timers::{AccountNotice, Task, Timer};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::names::UserName;
use crate::types::people::PeopleAct;
use crate::types::time::Timestamp;

/// A suspended person is removed after this time.
const WEEK_US: u64 = 7 * 24 * 3_600 * 1_000_000;

fn timer(user: &UserName, due_at: Timestamp) -> Timer {
    Timer { due_at, task: Task::EndSuspension(user.clone()) }
}

/// Adds a reason to the account's suspension. A removed account stays as it is.
pub(crate) fn begin(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    reason: SuspensionReason,
) -> Result<(), Failure> {
    let mut account = accounts::require_known(context.store, user)?;
    let mut record = match suspension::find(context.store, user)? {
        Some(known) if known.reasons.contains(&reason) => return Ok(()),
        Some(known) => known,
        None if account.is_disabled => return Ok(()),
        None => Suspension { user: user.clone(), reasons: [].into(), until: None },
    };

    // Nobody has used an unconfirmed account, so it has nothing to destroy, and knows no link.
    if reason != SuspensionReason::Unconfirmed && record.until.is_none() && !attributes::is_bot(context.store, user)? {
        let until = Timestamp(context.wall.0.saturating_add(WEEK_US));
        timer(user, until).start(context.store);
        record.until = Some(until);
        if !reach::is_guest(context.store, user)? {
            links::revoke_made_by(context, user)?;
        }
    }
    record.reasons.insert(reason);
    suspension::put(context.store, &record);

    account.is_disabled = true;
    accounts::put(context.store, user, &account);
    identity::set_suspended(context.store, user, true)?;
    audit::add_and_emit(context, AccountChange::People { user: user.clone(), act: PeopleAct::Suspended })?;
    context.emit(Change::UserChanged { user: user.clone() });
    settle_tokens(context, user)
}

/// Removes the suspension's record, and returns whether there was one. The account stays disabled.
pub(crate) fn forget(store: &mut Overlay<'_>, user: &UserName) -> Result<bool> {
    let Some(record) = suspension::find(store, user)? else { return Ok(false) };
    if let Some(until) = record.until {
        timer(user, until).cancel(store);
    }
    suspension::delete(store, user);
    Ok(true)
}

/// Enables a suspended or removed account, with all that it has kept.
pub(crate) fn reopen(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    let mut account = accounts::require_known(context.store, user)?;
    account.is_disabled = false;
    accounts::put(context.store, user, &account);
    if forget(context.store, user)? {
        identity::set_suspended(context.store, user, false)?;
    }
    context.emit(Change::UserChanged { user: user.clone() });
    settle_tokens(context, user)
}

/// Runs when the timer of a suspension fires.
pub(crate) fn expire(context: &mut Context<'_, '_, '_>, user: &UserName, due_at: Timestamp) -> Result<(), Failure> {
    if suspension::find(context.store, user)?.is_some_and(|record| record.until == Some(due_at)) {
        super::end_access(context, user)?;
    }
    Ok(())
}

/// Runs after the account was suspended, removed or enabled.
pub(crate) fn settle_tokens(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    suspension::settle_own_tokens(context.store, user)?;
    for (owner, id, maker) in suspension::made_tokens(context.store)? {
        if maker == *user && suspension::settle_token(context.store, &owner, id, None)? {
            audit::add_and_emit(context, AccountChange::People { user: owner, act: PeopleAct::TokenSuspended })?;
            AccountNotice::TokensSuspended(maker).notify_admins(context.store);
        }
    }
    Ok(())
}

/// Suspends the reading tokens whose makers were removed before cluster version 14. A step of that upgrade.
pub(crate) fn suspend_tokens_of_leavers(store: &mut Overlay<'_>) -> Result<()> {
    for (owner, id, maker) in suspension::made_tokens(store)? {
        if suspension::settle_token(store, &owner, id, None)? {
            AccountNotice::TokensSuspended(maker).notify_admins(store);
        }
    }
    Ok(())
}
