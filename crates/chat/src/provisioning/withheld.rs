//! Keeps for a week what a deactivation by SCIM takes in cluster version 13: the role, the password, passkeys and tokens.
//!
//! Later versions suspend the account instead, and only return or destroy the records that are left. A block, an erasure
//! and the reset of a stolen account destroy such a record at once.

use super::find;
use crate::accounts;
use crate::accounts::ops::set_admin;
use crate::accounts::suspension::{self, Suspension, SuspensionReason};
use crate::groups::roles;
use crate::leavers::suspend;
use crate::request::context::Context;
use crate::request::reach;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Task, Timer};
use crate::types::caller::TokenHash;
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::names::{Password, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::{PeopleRefusal, Source};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const WEEK_US: u64 = 7 * 24 * 3_600 * 1_000_000;

/// Keys and values of the store, as they were.
type Pairs = Vec<(Vec<u8>, Vec<u8>)>;

/// They come back only together. A password without its second factor would be weaker than before.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Credentials {
    password: Option<Password>,
    factor_and_passkeys: Pairs,
}

#[derive(Serialize, Deserialize)]
struct Record {
    user: UserName,
    until: Timestamp,
    is_admin: bool,
    credentials: Credentials,
    /// The records of each token of a program or a webhook.
    tokens: Vec<Pairs>,
}

fn key(user: &UserName) -> Vec<u8> {
    compose(Family::Withheld, &[user.as_str()], None)
}

fn copy(store: &Overlay<'_>, keys: impl IntoIterator<Item = Vec<u8>>) -> Result<Pairs> {
    let mut pairs = Pairs::new();
    for key in keys {
        pairs.extend(store.get(&key)?.map(|value| (key, value)));
    }
    Ok(pairs)
}

fn put_back(store: &mut Overlay<'_>, pairs: Pairs) {
    for (key, value) in pairs {
        store.put(key, value);
    }
}

impl Credentials {
    fn of(store: &Overlay<'_>, user: &UserName) -> Result<Self> {
        let password = accounts::find(store, user)?.and_then(|account| account.password);
        Ok(Self { password, factor_and_passkeys: copy(store, sign_in::credential_keys(user))? })
    }

    fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

fn lasting_tokens(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Pairs>> {
    let mut all = Vec::new();
    for token in accounts::tokens(store, user)? {
        let index = keys::token_of(user, token.id);
        if token.kind.is_lasting()
            && let Some(hash) = store.read::<TokenHash>(&index)?
        {
            let own = [keys::token(&hash), index, keys::token_maker(user, token.id), keys::webhook_secret(token.id)];
            all.push(copy(store, own)?);
        }
    }
    Ok(all)
}

impl Record {
    fn timer(&self) -> Timer {
        Timer { due_at: self.until, task: Task::DestroyWithheld(self.user.clone()) }
    }
}

/// Removes the record with its timer.
fn take(store: &mut Overlay<'_>, user: &UserName) -> Result<Option<Record>> {
    let record = store.read::<Record>(&key(user))?;
    if let Some(record) = &record {
        record.timer().cancel(store);
        store.delete(key(user));
    }
    Ok(record)
}

pub(crate) fn destroy(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    take(store, user).map(drop)
}

/// Runs before the directory ends an access. A second wrong run must not replace what the first one has taken.
pub(super) fn keep(context: &mut Context<'_, '_, '_>, source: Source, user: &UserName) -> Result<()> {
    if source != Source::Scim || context.has(Feature::Suspensions) || context.replays(OldRule::NoWithheldAccess) {
        return Ok(());
    }

    let store = &mut *context.store;
    let mut record = Record {
        user: user.clone(),
        until: Timestamp(context.wall.0.saturating_add(WEEK_US)),
        is_admin: accounts::is_admin(store, user)? && !roles::is_admin_by_group(store, user)?,
        credentials: Credentials::of(store, user)?,
        tokens: lasting_tokens(store, user)?,
    };
    if !record.is_admin && record.credentials.is_empty() && record.tokens.is_empty() {
        return Ok(());
    }

    if let Some(earlier) = take(store, user)? {
        record.is_admin |= earlier.is_admin;
        record.tokens.extend(earlier.tokens);
        if record.credentials.is_empty() {
            record.credentials = earlier.credentials;
        }
    }
    record.timer().start(store);
    store.put(key(user), encode(&record));
    Ok(())
}

pub(crate) fn exists(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    store.has(&key(user))
}

fn records(store: &Overlay<'_>) -> Result<Vec<Record>> {
    store.records(&under(&compose(Family::Withheld, &[], None), None))
}

pub(crate) fn users(store: &Overlay<'_>) -> Result<Vec<UserName>> {
    Ok(records(store)?.into_iter().map(|record| record.user).collect())
}

pub(crate) fn until(store: &Overlay<'_>, user: &UserName) -> Result<Option<Timestamp>> {
    Ok(store.read::<Record>(&key(user))?.map(|record| record.until))
}

/// The conditions of `BringBack` in cluster version 13.
pub(crate) fn require_returnable(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    let account = accounts::require_known(store, user)?;
    require(exists(store, user)?, PeopleRefusal::NothingWithheld(user.clone()).into())?;
    require(!account.is_disabled, PeopleRefusal::StillInactive(user.clone()).into())
}

/// Gives an active person back what SCIM has taken. A password or a passkey that the person has got since stays.
pub(crate) fn give_back(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    let Some(record) = take(context.store, user)? else { return Ok(()) };

    // A person of LDAP has only the password of LDAP.
    let is_of_ldap = find(context.store, user)?.is_some_and(|listing| listing.source == Source::Ldap);
    if !is_of_ldap && Credentials::of(context.store, user)?.is_empty() {
        let mut account = accounts::require_known(context.store, user)?;
        account.password = record.credentials.password;
        accounts::put(context.store, user, &account);
        put_back(context.store, record.credentials.factor_and_passkeys);
        context.emit(Change::UserChanged { user: user.clone() });
    }

    put_back(context.store, record.tokens.concat());
    if context.has(Feature::Suspensions) {
        suspend::settle_tokens(context, user)?;
    }
    if record.is_admin && !reach::is_guest(context.store, user)? {
        roles::forget_admin(context.store, user);
        set_admin(context, user, true)?;
    }
    Ok(())
}

/// The things that `BringBack` would return to one person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WithheldAccess {
    pub user: UserName,
    pub until: Timestamp,
    /// The directory lists the person as active again.
    pub is_active: bool,
    pub is_admin: bool,
    /// A password, or passkeys.
    pub has_credentials: bool,
    pub tokens: u32,
}

/// All people whom a directory has suspended, or whose access is withheld, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadWithheld;

impl Read for ReadWithheld {
    type Output = Vec<WithheldAccess>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut all = BTreeMap::new();
        for Suspension { user, reasons, until } in suspension::all(store)? {
            let Some(until) = until else { continue };
            if !reasons.contains(&SuspensionReason::Directory) {
                continue;
            }

            let access = WithheldAccess {
                is_active: is_listed_as_active(store, &user)?,
                is_admin: accounts::require_known(store, &user)?.is_admin,
                has_credentials: !Credentials::of(store, &user)?.is_empty(),
                tokens: lasting_tokens(store, &user)?.len() as u32,
                until,
                user: user.clone(),
            };
            all.insert(user, access);
        }

        for record in records(store)? {
            let user = record.user;
            let access = WithheldAccess {
                is_active: accounts::find_active(store, &user)?.is_some() || is_listed_as_active(store, &user)?,
                is_admin: record.is_admin,
                has_credentials: !record.credentials.is_empty(),
                tokens: record.tokens.len() as u32,
                until: record.until,
                user: user.clone(),
            };
            all.insert(user, access);
        }
        Ok(all.into_values().collect())
    }
}

fn is_listed_as_active(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    find(store, user)?.map_or(Ok(false), |listing| listing.admits(store))
}

#[cfg(test)]
mod tests;
