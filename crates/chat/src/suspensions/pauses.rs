//! Pauses the people whom the provider of single sign-on no longer confirms. `lockstep_jobs::single_sign_on` asks it.
//!
//! A pause suspends the person's sessions and tokens, and stops their pushes and emails. It often has a harmless cause,
//! such as an expired refresh token. So alerts still ring, webhooks still post, and the person ends the pause themselves
//! by signing in at the provider. A password or a passkey does not end it, because a leaver still has those.

use crate::accounts::{self, suspension};
use crate::mail::links;
use crate::on_call;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::confirmations::{self, Confirmation, RefreshToken};
use crate::sign_in::{self, ensure, identity, rules};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::timers::AccountNotice;
use crate::types::caller::TokenHash;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::sign_in::{SignInAct, SignInRefusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Refuses a paused person, unless the account has no provider any more at which they could sign in.
pub(crate) fn require_admitted(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    let needs_provider =
        suspension::is_paused(store, user)? && identity::is_connected(store, &rules::stored(store)?, user)?;
    ensure(!needs_provider, SignInRefusal::ProviderNeeded)
}

/// Only an admin's link replaces the provider. A leaver may still get the link for a forgotten password.
pub(crate) fn require_admitting_link(store: &Overlay<'_>, link: &TokenHash) -> Result<(), Failure> {
    match accounts::token(store, link)? {
        Some(link) if links::is_reset(store, &link)? => require_admitted(store, &link.user),
        Some(_) | None => Ok(()),
    }
}

fn begin(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    confirmations::forget(context.store, user)?;
    suspension::put_pause(context.store, user, context.wall);
    if !on_call::teams_naming(context.store, user)?.is_empty() {
        AccountNotice::PausedOnCall(user.clone()).notify_admins(context.store);
    }
    Ok(suspension::settle_own_tokens(context.store, user)?)
}

/// Returns whether the user was paused.
pub(crate) fn end(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<bool, Failure> {
    let was_paused = suspension::delete_pause(context.store, user)?;
    if was_paused {
        suspension::settle_own_tokens(context.store, user)?;
    }
    Ok(was_paused)
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ProviderVerdict {
    /// The person has just signed in there.
    SignedIn {
        refresh_token: Option<RefreshToken>,
    },
    /// `follows` is the time of the confirmation that the check began with. A sign-in since then overrules the check.
    Confirmed {
        follows: Option<Timestamp>,
        refresh_token: Option<RefreshToken>,
    },
    Refused {
        follows: Timestamp,
    },
}

/// Stores what the provider has said about a person.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RecordProviderVerdict {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub verdict: Box<ProviderVerdict>,
}

impl Operation for RecordProviderVerdict {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never; // The provider may have invalidated the former refresh token.
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"RecordProviderVerdict", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let user = &self.user;
        ensure(identity::is_connected(store, &rules::stored(store)?, user)?, SignInRefusal::Removed)?;

        let follows = match *self.verdict {
            ProviderVerdict::SignedIn { .. } => return Ok(ChannelName::accounts()),
            ProviderVerdict::Confirmed { follows, .. } => follows,
            ProviderVerdict::Refused { follows } => Some(follows),
        };
        let is_current =
            confirmations::find(store, user)?.map(|last| last.at) == follows && !suspension::is_paused(store, user)?;
        require(is_current, Refusal::LeaseLost).map(|()| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let user = &self.user;
        match &*self.verdict {
            ProviderVerdict::SignedIn { refresh_token } | ProviderVerdict::Confirmed { refresh_token, .. } => {
                confirmations::renew(context, user, refresh_token.as_ref())?;
                if end(context, user)? {
                    sign_in::record(context, Some(user), SignInAct::Resumed)?;
                }
            }
            ProviderVerdict::Refused { .. } => {
                begin(context, user)?;
                sign_in::record(context, Some(user), SignInAct::Paused)?;
            }
        }
        Ok(context.done())
    }
}

/// An active person who signs in at the provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderUser {
    pub user: UserName,
    /// Whether SCIM or LDAP has listed the person.
    pub is_listed: bool,
    /// Whether the person is a guest to whom the allowed domains and groups do not apply.
    pub is_exempt: bool,
    /// `None` during a pause, and for a person who has not been checked since the upgrade or their last pause.
    pub confirmation: Option<Confirmation>,
    pub is_paused: bool,
}

/// The people of the provider, by name. The answer has their refresh tokens.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadProviderUsers {
    pub after: Option<UserName>,
}

/// A refresh token can have a few kilobytes.
const USERS_MAX: usize = 100;

impl Read for ReadProviderUsers {
    type Output = Vec<ProviderUser>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let describe = |user: UserName| {
            Ok(ProviderUser {
                is_listed: store.has(&keys::listing(&user))?,
                is_exempt: identity::is_exempt(store, &user)?,
                confirmation: confirmations::find(store, &user)?,
                is_paused: suspension::is_paused(store, &user)?,
                user,
            })
        };
        identity::connected_users(store, self.after.as_ref(), USERS_MAX)?.into_iter().map(describe).collect()
    }
}

/// The active people who are paused, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPauses;

impl Read for ReadPauses {
    type Output = Vec<Pause>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut pauses = Vec::new();
        for (user, since) in suspension::pauses(store)? {
            if accounts::find_active(store, &user)?.is_some() {
                pauses.push(Pause { user, since });
            }
        }
        Ok(pauses)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    pub user: UserName,
    pub since: Timestamp,
}

#[cfg(test)]
mod tests;
