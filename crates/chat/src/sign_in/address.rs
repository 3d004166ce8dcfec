//! Lets an account's address follow the provider. An old address may get a new owner, who must not get the mails.
//!
//! Each sign-in records the provider's address. If the account had the recorded one, it takes the new one. If that one
//! is unverified or belongs to another account, the account has no address until a later sign-in. Any other address
//! was chosen here, and stays.

use super::identity::Visitor;
use super::key;
use crate::accounts::attributes::{self, AccountAttributes};
use crate::accounts::audit;
use crate::mail::addresses;
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::encode;
use crate::types::audit::AccountChange;
use crate::types::names::{EmailAddress, UserName};

fn is_same(one: Option<&EmailAddress>, other: Option<&EmailAddress>) -> bool {
    let lower = |address: &EmailAddress| address.as_str().to_ascii_lowercase();
    one.map(lower) == other.map(lower)
}

/// Guesses for an account of cluster version 10, which has no record. A user who has confirmed an address has the
/// attribute `missed_mail`. An address of the provider's domain can get a new owner in any case.
fn came_from_provider(known: &AccountAttributes, offered: &EmailAddress) -> bool {
    let domain = |address: &EmailAddress| address.as_str().rsplit('@').next().map(str::to_ascii_lowercase);
    known.email.as_ref().is_some_and(|address| known.missed_mail.is_none() || domain(address) == domain(offered))
}

/// `was_connected` is false for the sign-in that connects the account.
pub(super) fn follow(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    visitor: &Visitor,
    was_connected: bool,
) -> Result<()> {
    let known = attributes::of(context.store, user)?;
    let mut offered = if visitor.is_verified { visitor.address.as_ref() } else { None };
    let is_of_provider = match context.store.read::<Option<EmailAddress>>(&key("a", user.as_str()))? {
        Some(_) if visitor.address.is_none() => return Ok(()),
        Some(recorded) => is_same(recorded.as_ref(), known.email.as_ref()),
        None if !was_connected => false,
        None => match offered {
            Some(offered) => came_from_provider(&known, offered),
            None => return Ok(()),
        },
    };
    if is_of_provider && is_same(visitor.address.as_ref(), known.email.as_ref()) {
        offered = known.email.as_ref();
    } else if is_of_provider {
        let owner = offered.map(|address| addresses::owner(context.store, address)).transpose()?.flatten();
        if owner.is_some() {
            offered = None;
        }
        if !is_same(offered, known.email.as_ref()) {
            addresses::set(context, user, offered)?;
            audit::add(context, AccountChange::EmailChanged { user: user.clone() })?;
        }
    }
    context.store.put(key("a", user.as_str()), encode(&offered));
    Ok(())
}
