//! Decides which account has an address of the directory.
//!
//! An address belongs to one account at most. That account keeps it until its listing names another one, or it is
//! suspended or removed. Any other person with this address has none, and waits for it. The last person who began to wait gets it when
//! the directory frees it. A source that sees all its entries at once, as LDAP does, leaves a shared address out of new listings.

use super::{Listing, find, index_key};
use crate::accounts::{self, attributes, audit, suspension};
use crate::mail::addresses;
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::encode;
use crate::types::audit::AccountChange;
use crate::types::names::{EmailAddress, UserName};
use crate::types::people::Source;

fn waiting_key(source: Source, address: &EmailAddress) -> Vec<u8> {
    index_key("w", source, &address.as_str().to_ascii_lowercase())
}

/// The account that keeps the address from other people. A suspended one has it only until somebody else needs it.
fn active_owner(context: &mut Context<'_, '_, '_>, address: &EmailAddress) -> Result<Option<UserName>> {
    match addresses::owner(context.store, address)? {
        Some(owner) if suspension::exists(context.store, &owner)? => {
            addresses::set(context, &owner, None).map(|()| None)
        }
        owner => Ok(owner),
    }
}

/// Gives the account the address of its listing, or lets it wait.
pub(super) fn claim(context: &mut Context<'_, '_, '_>, listing: &Listing) -> Result<()> {
    let Listing { user, source, person, .. } = listing;
    let Some(address) = &person.address else { return Ok(()) };
    let owner = active_owner(context, address)?;
    let wanted = owner.is_none_or(|owner| owner == *user).then_some(address);
    if wanted.is_none() {
        context.store.put(waiting_key(*source, address), encode(user));
    }
    if attributes::of(context.store, user)?.email.as_ref() != wanted {
        addresses::set(context, user, wanted)?;
        audit::add(context, AccountChange::EmailChanged { user: user.clone() })?;
    }
    Ok(())
}

/// Gives the address to the person who waits for it, if it is free.
pub(super) fn pass_on(context: &mut Context<'_, '_, '_>, source: Source, address: &EmailAddress) -> Result<()> {
    let key = waiting_key(source, address);
    let Some(next) = context.store.read::<UserName>(&key)? else { return Ok(()) };
    if active_owner(context, address)?.is_some() {
        return Ok(());
    }
    context.store.delete(key);
    match find(context.store, &next)? {
        Some(listing) if accounts::find_active(context.store, &next)?.is_some() => claim(context, &listing),
        Some(_) | None => Ok(()),
    }
}
