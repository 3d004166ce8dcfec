//! The ways into an account beyond its password: the team's rules, single sign-on, and the second factor.
//!
//! Gateways check codes and ID tokens. The store has all state, so each step of a sign-in may reach another gateway.
//!
//! | key, after `G` `sign-in` | value |
//! | --- | --- |
//! | `r` | the team's rules |
//! | `k` | nothing: the people of the provider may have passkeys |
//! | `f`, user | the user's second factor |
//! | `u`, user | the user's identity at the provider |
//! | `a`, user | the address that the provider gave at the user's last sign-in |
//! | `s`, subject | the user with this identity |

mod address;
pub mod confirmations;
pub mod factor;
pub mod identity;
pub mod rules;
pub mod waiting;

use crate::accounts::{self, Account, attributes, audit, suspension};
use crate::mail::addresses;
use crate::request::context::Context;
use crate::request::operation::Done;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::audit::AccountChange;
use crate::types::names::UserName;
use crate::types::passkeys::PasskeyOwner;
use crate::types::refusal::Refusal;
use crate::types::sign_in::{SignInAct, SignInRefusal};
use factor::Factor;
use identity::SubjectHash;
use rules::SignInRules;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A secret that `Debug` leaves out.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Concealed<T>(pub T);

impl<T> fmt::Debug for Concealed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Concealed(..)")
    }
}

fn key(kind: &str, name: &str) -> Vec<u8> {
    compose(Family::SignIn, &[kind, name], None)
}

pub(crate) fn ensure(is_fine: bool, refusal: SignInRefusal) -> Result<(), Failure> {
    require(is_fine, Refusal::SignIn(refusal))
}

/// The event makes the streams of `user` check their sessions. Without a user, all streams do.
pub(crate) fn record(
    context: &mut Context<'_, '_, '_>,
    user: Option<&UserName>,
    act: SignInAct,
) -> Result<Done, Failure> {
    audit::add_and_emit(context, AccountChange::SignIn { user: user.cloned(), act })
}

/// Runs for a disabled account, before it loses its address. A thief may have set the factor or the identity.
pub(crate) fn disable(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    context.store.delete(key("f", user.as_str()));
    remove_passkeys(context.store, user)?;
    confirmations::forget(context.store, user)?;
    suspension::delete_pause(context.store, user)?;
    let known = attributes::of(context.store, user)?;
    if let Some(address) = known.email.or(known.new_email) {
        addresses::mark_removed(context, &address, user);
    }
    identity::set_suspended(context.store, user, true)
}

/// The keys of the user's second factor and passkeys.
pub(crate) fn credential_keys(user: &UserName) -> [Vec<u8>; 2] {
    [key("f", user.as_str()), keys::passkeys(PasskeyOwner::of(user))]
}

/// Runs whenever an account is closed or recovered, because a thief may have added a passkey.
pub(crate) fn remove_passkeys(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    store.delete_if_present(keys::passkeys(PasskeyOwner::of(user))).map(drop)
}

/// Removes the address that the provider gave.
pub(crate) fn forget(store: &mut Overlay<'_>, user: &UserName) {
    store.delete(key("a", user.as_str()));
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignInState {
    pub rules: SignInRules,
    pub account: Option<Account>,
    pub factor: Option<Factor>,
    /// Whether the account has an identity at the current provider.
    pub is_connected: bool,
}

impl SignInState {
    pub fn allows_password(&self) -> bool {
        self.rules.passwords.allows(self.account.as_ref().is_some_and(|account| account.is_admin))
    }

    /// Whether the account has a password that signs it in.
    pub fn uses_password(&self) -> bool {
        self.allows_password() && self.account.as_ref().is_some_and(|account| account.has_password)
    }
}

/// The team's rules, and the state of one account. The answer has secrets, which gateways must not pass on.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReadSignIn {
    Rules,
    User(UserName),
    Subject(SubjectHash),
}

impl Read for ReadSignIn {
    type Output = Box<SignInState>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(match self {
            Self::User(user) => Right::OwnerOrAdmin(user),
            Self::Rules | Self::Subject(_) => Right::Operator,
        })
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut state = SignInState { rules: rules::stored(store)?, ..SignInState::default() };
        let user = match self {
            Self::Rules => None,
            Self::User(user) => Some(user.clone()),
            Self::Subject(subject) => identity::owner(store, subject)?,
        };
        if let Some(user) = user {
            state.account = accounts::find_account(store, &user)?;
            state.factor = factor::find(store, &user)?;
            state.is_connected = identity::is_connected(store, &state.rules, &user)?;
        }
        Ok(state.into())
    }
}

#[cfg(test)]
pub(crate) mod tests;
