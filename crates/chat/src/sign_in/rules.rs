//! The team's rules: its provider, the use of passwords, and whether a password needs a second factor.

use super::{Concealed, ensure, factor, identity, key, record};
use crate::accounts::{self, Token};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::caller::TokenKind;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::sign_in::{PasswordUse, SignInAct, SignInRefusal};
use serde::{Deserialize, Serialize};

/// A provider of OpenID Connect, and the people whom it may let in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Provider {
    /// For the button of the sign-in.
    pub name: Label,
    pub issuer: String,
    pub client_id: String,
    pub client_secret: Concealed<String>,
    /// In addition to `openid`, `email` and `profile`.
    pub scopes: Vec<String>,
    /// In lower case. A person needs one of the domains or one of the groups.
    pub domains: Vec<String>,
    pub groups: Vec<String>,
    pub groups_claim: String,
    pub allows_anyone: bool,
    /// Whether an address counts as verified if the provider says nothing about it.
    pub trusts_addresses: bool,
}

impl Provider {
    /// Without domains and groups, nobody is outside of them.
    pub fn has_restrictions(&self) -> bool {
        !(self.domains.is_empty() && self.groups.is_empty())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignInRules {
    pub provider: Option<Provider>,
    /// Always `On` without a provider.
    pub passwords: PasswordUse,
    pub requires_factor: bool,
}

pub(crate) fn stored(store: &Overlay<'_>) -> Result<SignInRules> {
    Ok(store.read(&key("r", ""))?.unwrap_or_default())
}

/// Whether the people of the provider may have passkeys.
pub(crate) fn allows_sso_passkeys(store: &Overlay<'_>) -> Result<bool> {
    store.has(&key("k", ""))
}

fn set_sso_passkeys(context: &mut Context<'_, '_, '_>, is_on: bool) -> Result<Done, Failure> {
    if allows_sso_passkeys(context.store)? == is_on {
        return Ok(context.done());
    }

    context.store.set(key("k", ""), is_on.then(Vec::new));
    record(context, None, SignInAct::SsoPasskeys(is_on))
}

/// Idempotent. Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ChangeSignIn {
    /// `None` also switches passwords on. Only an operator sets it, because gateways then contact its host.
    Provider(Option<Box<Provider>>),
    Passwords(PasswordUse),
    /// True also ends the sessions of all users who have a password and no second factor.
    RequiresFactor(bool),
    /// Whether the people of the provider may have passkeys for its outages. It ends with single sign-on.
    SsoPasskeys(bool),
}

fn sign_out_unprotected(store: &mut Overlay<'_>) -> Result<()> {
    for Token { user, id, kind, .. } in store.records::<Token>(&keys::all_tokens())? {
        if kind == TokenKind::Browser
            && accounts::find(store, &user)?.is_some_and(|account| account.password.is_some())
            && factor::find(store, &user)?.is_none()
        {
            accounts::revoke(store, &user, id)?;
        }
    }
    Ok(())
}

impl Operation for ChangeSignIn {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeSignIn", self)
    }

    fn right(&self) -> Right<'_> {
        match self {
            Self::Provider(_) => Right::Operator,
            Self::Passwords(_) | Self::RequiresFactor(_) | Self::SsoPasskeys(_) => Right::Admin,
        }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        if let Self::Passwords(passwords @ (PasswordUse::Admins | PasswordUse::Off)) = self {
            let rules = stored(store)?;
            ensure(rules.provider.is_some(), SignInRefusal::NoProvider)?;
            let keeps_access = passwords.allows(true) || *user == UserName::operator();
            ensure(keeps_access || identity::is_connected(store, &rules, user)?, SignInRefusal::NotConnected)?;
        }
        if *self == Self::SsoPasskeys(true) {
            ensure(stored(store)?.provider.is_some(), SignInRefusal::NoProvider)?;
        }
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let old = stored(context.store)?;
        let (new, act) = match *self {
            Self::Provider(Some(ref provider)) => {
                (SignInRules { provider: Some((**provider).clone()), ..old }, SignInAct::ProviderSet)
            }
            Self::Provider(None) => {
                context.store.delete_if_present(key("k", ""))?;
                (SignInRules { provider: None, passwords: PasswordUse::On, ..old }, SignInAct::ProviderRemoved)
            }
            Self::Passwords(passwords) => (SignInRules { passwords, ..old.clone() }, SignInAct::Passwords(passwords)),
            Self::RequiresFactor(requires_factor) => {
                (SignInRules { requires_factor, ..old.clone() }, SignInAct::RequiresFactor(requires_factor))
            }
            Self::SsoPasskeys(is_on) => return set_sso_passkeys(context, is_on),
        };
        if new == old {
            return Ok(context.done());
        }
        context.store.put(key("r", ""), encode(&new));
        if *self == Self::RequiresFactor(true) {
            sign_out_unprotected(context.store)?;
        }
        record(context, None, act)
    }
}
