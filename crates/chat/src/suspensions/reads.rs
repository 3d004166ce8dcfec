//! The admins' list of all that is suspended, and of the people who wait for a confirmation.

use crate::accounts::suspension::{self, SuspendedToken, SuspensionReason, TokenCause};
use crate::accounts::{self, Account, Record, attributes};
use crate::apps;
use crate::provisioning::{self, Listing, withheld};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::waiting;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::stamps::{LISTINGS, PEOPLE};
use crate::types::names::{EmailAddress, Label, UserName};
use crate::types::people::Source;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A person whom the directory or the provider of single sign-on sends to an account that is closed to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitingPerson {
    pub source: Source,
    pub name: Option<Label>,
    pub address: Option<EmailAddress>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuspendedAccount {
    pub account: Account,
    pub is_app: bool,
    /// Empty for a removed or unused account, which is listed only while somebody waits for it.
    pub reasons: Vec<SuspensionReason>,
    /// When the account is removed.
    pub until: Option<Timestamp>,
    /// The directory lists the person as inactive, so nobody can resume the account.
    pub is_inactive: bool,
    pub waiting: Option<WaitingPerson>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suspensions {
    /// By name.
    pub accounts: Vec<SuspendedAccount>,
    /// The suspended tokens of active accounts, the oldest first. Each has whether its account is an app's.
    pub tokens: Vec<(SuspendedToken, bool)>,
    /// The unused accounts whose email address needs a confirmation, and for which nobody waits yet.
    pub unconfirmed: Vec<UserName>,
}

fn waiting_person(store: &Overlay<'_>, account: &Account, listing: Option<Listing>) -> Result<Option<WaitingPerson>> {
    let Some(listing) = listing else {
        let visitor = waiting::visitor_of(store, &account.user)?;
        return Ok(visitor.map(|one| WaitingPerson { source: Source::Provider, name: one.name, address: one.address }));
    };

    let is_waiting = account.is_disabled && listing.admits(store)?;
    let Listing { source, person, .. } = listing;
    Ok(is_waiting.then_some(WaitingPerson { source, name: person.name, address: person.address }))
}

/// `None` if the account needs no decision.
fn describe(store: &Overlay<'_>, account: &Account) -> Result<Option<SuspendedAccount>> {
    let user = &account.user;
    let (reasons, until) = match (suspension::find(store, user)?, withheld::until(store, user)?) {
        (Some(record), _) => (Vec::from_iter(record.reasons), record.until),
        (None, Some(until)) => (vec![SuspensionReason::Directory], Some(until)),
        (None, None) if account.was_used() && !account.is_disabled => return Ok(None),
        (None, None) => (Vec::new(), None),
    };

    let listing = provisioning::find(store, user)?;
    let is_inactive = listing.as_ref().is_some_and(|listing| !listing.person.is_active);
    let waiting = waiting_person(store, account, listing)?;
    if reasons.is_empty() && waiting.is_none() {
        return Ok(None);
    }

    let is_app = apps::exists(store, user)?;
    Ok(Some(SuspendedAccount { account: account.clone(), is_app, reasons, until, is_inactive, waiting }))
}

/// The accounts that can need a decision. A suspended one is disabled, and the directory confirms its own unused ones.
fn unsettled(store: &Overlay<'_>) -> Result<Vec<UserName>> {
    memo::recall_with(store.memo(), Fact::UnsettledAccounts, PEOPLE, &[LISTINGS], || {
        let mut users = Vec::new();
        for (key, value) in store.pairs(&keys::accounts(None))? {
            let account = decode::<Record>(&key, &value)?.named(keys::name_of(&key, 0, UserName::new)?);
            if account.is_disabled || !(account.was_used() || store.has(&keys::listing(&account.user))?) {
                users.push(account.user);
            }
        }
        Ok(users)
    })
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSuspensions;

impl Read for ReadSuspensions {
    type Output = Suspensions;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Suspensions, Failure> {
        let mut all = Suspensions::default();
        for user in BTreeSet::from_iter(unsettled(store)?.into_iter().chain(withheld::users(store)?)) {
            let Some(account) = accounts::find_account(store, &user)? else { continue };
            if let Some(described) = describe(store, &account)? {
                all.accounts.push(described);
            } else if !account.was_used()
                && attributes::of(store, &account.user)?.email.is_some()
                && waiting::is_unconfirmed(store, &account.user)?
            {
                all.unconfirmed.push(account.user);
            }
        }

        for one in suspension::all_tokens(store)? {
            if one.cause != TokenCause::Account && !suspension::exists(store, &one.token.user)? {
                let is_of_app = apps::exists(store, &one.token.user)?;
                all.tokens.push((one, is_of_app));
            }
        }
        all.tokens.sort_by_key(|(one, _)| one.token.id);
        Ok(all)
    }
}
