//! A person's passkeys, and the rule for when they work.
//!
//! A passkey stands in for another way into the account: a password, or a provider that is down. So it is never the last way.
//!
//! Not here: challenges and signatures, which gateways check, and the removal with an account's recovery (`sign_in`).

pub mod ops;
pub mod session;

use crate::accounts::attributes;
use crate::provisioning;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::{ReadSignIn, rules};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::PasskeyId;
use crate::types::names::{Label, UserName};
use crate::types::passkeys::{PasskeyCredential, PasskeyOwner, PasskeyRefusal};
use crate::types::people::Source;
use crate::types::refusal::Refusal;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const PASSKEYS_MAX: usize = 20;
/// A user's challenges may finish out of order by this many.
const CHALLENGES_KEPT: usize = 32;

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub struct Passkey;
    Id(id: PasskeyId),
    Name(name: Label),
    Credential(credential: PasskeyCredential),
    AddedAt(added_at: Timestamp),
    UsedAt(used_at: Option<Timestamp>) = None,
}

tagged! {
    /// The record of one user.
    pub struct Keyring;
    User(user: UserName),
    /// The oldest first.
    Passkeys(passkeys: Vec<Passkey>),
    /// The times of the newest used challenges, in ascending order.
    Challenges(challenges: Vec<Timestamp>),
}

impl Keyring {
    pub(crate) fn of(store: &Overlay<'_>, user: &UserName) -> Result<Self> {
        let found = store.read::<Self>(&keys::passkeys(PasskeyOwner::of(user)))?;
        Ok(found.unwrap_or_else(|| Self { user: user.clone(), passkeys: Vec::new(), challenges: Vec::new() }))
    }

    fn put(&self, store: &mut Overlay<'_>) {
        store.put(keys::passkeys(PasskeyOwner::of(&self.user)), encode(self));
    }

    fn find(&mut self, id: PasskeyId, missing: PasskeyRefusal) -> Result<&mut Passkey, Refusal> {
        self.passkeys.iter_mut().find(|passkey| passkey.id == id).ok_or_else(|| missing.into())
    }

    /// A full list also refuses all challenges before it. So none works twice, with any clock.
    fn use_challenge(&mut self, at: Timestamp) -> Result<(), Failure> {
        let is_full = self.challenges.len() >= CHALLENGES_KEPT;
        let index = self.challenges.partition_point(|used| *used < at);
        let is_used = self.challenges.get(index) == Some(&at) || (is_full && index == 0);
        require(!is_used, PasskeyRefusal::ChallengeEnded.into())?;

        self.challenges.insert(index, at);
        if is_full {
            self.challenges.remove(0);
        }
        Ok(())
    }
}

/// When a person's passkeys work. Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PasskeyUse {
    #[default]
    Never,
    InOutage,
    Always,
}

impl PasskeyUse {
    /// A stable name for programs.
    pub fn name(self) -> &'static str {
        match self {
            Self::Never => "never",
            Self::InOutage => "in_outage",
            Self::Always => "always",
        }
    }

    fn of(store: &Overlay<'_>, user: &UserName) -> Result<Self, Failure> {
        let state = ReadSignIn::User(user.clone()).answer(store, Reader::Unrestricted)?;
        if state.account.as_ref().is_none_or(|account| account.is_disabled) || attributes::is_bot(store, user)? {
            return Ok(Self::Never);
        }

        // A passkey asks no directory. So with a password of LDAP, the provider still decides about its people.
        let is_of_ldap = provisioning::find(store, user)?.is_some_and(|listing| listing.source == Source::Ldap);
        if state.uses_password() || (is_of_ldap && state.allows_password() && !state.is_connected) {
            return Ok(Self::Always);
        }
        Ok(if state.is_connected && rules::allows_sso_passkeys(store)? { Self::InOutage } else { Self::Never })
    }

    /// Refuses a further passkey of a user who has `count`.
    pub fn admit(self, count: usize) -> Result<(), Refusal> {
        if self == Self::Never {
            return Err(PasskeyRefusal::Off.into());
        }
        if count < PASSKEYS_MAX { Ok(()) } else { Err(PasskeyRefusal::TooMany.into()) }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasskeyState {
    /// Whether the people of the provider may have passkeys.
    pub allows_sso: bool,
    pub user: Option<UserName>,
    pub works: PasskeyUse,
    /// The oldest first.
    pub passkeys: Vec<Passkey>,
}

/// The team's rule, and the passkeys of one account.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReadPasskeys {
    Rule,
    User(UserName),
    Owner(PasskeyOwner),
}

impl Read for ReadPasskeys {
    type Output = Box<PasskeyState>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(match self {
            Self::User(user) => Right::OwnerOrAdmin(user),
            Self::Rule | Self::Owner(_) => Right::Operator,
        })
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut state = PasskeyState { allows_sso: rules::allows_sso_passkeys(store)?, ..PasskeyState::default() };
        let keyring = match self {
            Self::Rule => None,
            Self::User(user) => Some(Keyring::of(store, user)?),
            Self::Owner(owner) => store.read::<Keyring>(&keys::passkeys(*owner))?,
        };

        if let Some(Keyring { user, passkeys, .. }) = keyring {
            state.works = PasskeyUse::of(store, &user)?;
            state.user = Some(user);
            state.passkeys = passkeys;
        }
        Ok(state.into())
    }
}

#[cfg(test)]
mod tests;
