//! Decides which account a person gets who signs in through the single sign-on provider.
//!
//! The issuer and the subject identify a person. An email address finds an account only at the first sign-in, because
//! it can change its owner. The username and the display name never follow later changes at the provider.
//!
//! A new password does not remove an account's connection to the provider. "Connect again" and a link replace the
//! connection, and removing the account ends it. A removed account that had no email address cannot be recognized, so
//! its owner must also be disabled at the provider. A person who is deactivated in an imported Slack export is treated
//! as removed.

use super::rules::{self, Provider, SignInRules};
use super::{address, confirmations, ensure, factor, key, record, remove_passkeys, waiting};
use crate::accounts::attributes::AccountAttribute;
use crate::accounts::{self, Record, attributes, audit};
use crate::mail::{addresses, links};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, decode, encode};
use crate::team;
use crate::types::audit::AccountChange;
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, EmailAddress, Label, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::PeopleRefusal;
use crate::types::refusal::Refusal;
use crate::types::sign_in::{SignInAct, SignInRefusal};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// A hash of the claims `iss` and `sub`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SubjectHash(pub [u8; 32]);

#[derive(Serialize, Deserialize)]
struct Identity {
    issuer: String,
    subject: SubjectHash,
    /// The person came with an admin's link from outside the allowed domains and groups, which therefore do not apply.
    /// Only a guest gets this exemption, and it ends with a sign-in from inside.
    is_guest: bool,
    /// The person came with a link or a session. Without domains and groups, only these people get in.
    is_vouched: bool,
    /// The account was disabled since. The record stays, or the person would get a new account.
    is_suspended: bool,
}

impl Identity {
    fn is_current(&self, rules: &SignInRules) -> bool {
        !self.is_suspended && rules.provider.as_ref().is_some_and(|provider| provider.issuer == self.issuer)
    }
}

fn subject_key(subject: &SubjectHash) -> Vec<u8> {
    [&key("s", "")[..], &subject.0].concat()
}

fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Identity>> {
    store.read(&key("u", user.as_str()))
}

pub(super) fn owner(store: &Overlay<'_>, subject: &SubjectHash) -> Result<Option<UserName>> {
    store.read(&subject_key(subject))
}

pub(crate) fn is_connected(store: &Overlay<'_>, rules: &SignInRules, user: &UserName) -> Result<bool> {
    Ok(find(store, user)?.is_some_and(|identity| identity.is_current(rules)))
}

/// The first connected users after this one, by name.
pub(crate) fn connected_users(store: &Overlay<'_>, after: Option<&UserName>, limit: usize) -> Result<Vec<UserName>> {
    let rules = rules::stored(store)?;
    let range = under(&compose(Family::SignIn, &["u"], None), after.map(|user| key("u", user.as_str())));
    let mut users = Vec::new();
    store.kv().scan(Table::Store, &range, Direction::Forward, &mut |key, value| {
        if decode::<Identity>(key, value)?.is_current(&rules) {
            users.push(keys::name_of(key, 2, UserName::new)?);
        }
        Ok(if users.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
    })?;
    Ok(users)
}

/// An identity is suspended with its account. After a removal, it returns only for a person of the company's directory.
pub(crate) fn set_suspended(store: &mut Overlay<'_>, user: &UserName, is_suspended: bool) -> Result<()> {
    if let Some(identity) = find(store, user)? {
        store.put(key("u", user.as_str()), encode(&Identity { is_suspended, ..identity }));
    }
    Ok(())
}

/// The person of the provider then gets an account of their own.
pub(crate) fn disconnect(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    if let Some(identity) = find(store, user)? {
        store.delete(subject_key(&identity.subject));
        store.delete(key("u", user.as_str()));
    }
    confirmations::forget(store, user)
}

/// Whether the allowed domains and groups do not apply to the user.
pub(crate) fn is_exempt(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(find(store, user)?.is_some_and(|identity| identity.is_guest && !identity.is_suspended))
}

/// A person whose ID token a gateway has checked.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Visitor {
    pub issuer: String,
    pub subject: SubjectHash,
    pub address: Option<EmailAddress>,
    pub is_verified: bool,
    /// Whether the person is in an allowed domain or group.
    pub is_allowed: bool,
    /// For a new account. It leaves room for four digits.
    pub handle: UserName,
    pub name: Option<Label>,
    /// A password link or a session, whose account the person gets. The gateway has checked its second factor.
    pub voucher: Option<TokenHash>,
}

impl Visitor {
    fn is_outside(&self, rules: &SignInRules) -> bool {
        !self.is_allowed && rules.provider.as_ref().is_some_and(Provider::has_restrictions)
    }

    fn not_allowed(&self) -> SignInRefusal {
        if self.address.is_some() && !self.is_verified { SignInRefusal::Unverified } else { SignInRefusal::NotAllowed }
    }

    /// The account of a voucher. A voucher that people can get by themselves (a session or a reset link) admits no new
    /// guest.
    fn vouched(&self, store: &Overlay<'_>, rules: &SignInRules, voucher: &TokenHash) -> Result<UserName, Failure> {
        let token =
            accounts::token(store, voucher)?.filter(|token| matches!(token.kind, TokenKind::Link | TokenKind::Browser));
        let token = token.ok_or(Refusal::SignIn(SignInRefusal::Stale))?;
        let is_reset = links::is_reset(store, &token)?;
        // Otherwise the mailbox alone would open an account that only the provider may open.
        ensure(
            !is_reset || rules.passwords.allows(accounts::is_admin(store, &token.user)?),
            SignInRefusal::PasswordsOff,
        )?;
        let is_invited = token.kind == TokenKind::Link && !is_reset;
        let is_guest = is_exempt(store, &token.user)?;
        ensure(is_invited || is_guest || !self.is_outside(rules), self.not_allowed()).map(|()| token.user)
    }

    /// The account to connect, which may be new. `None` if the person has an account already.
    pub(super) fn account(&self, store: &Overlay<'_>) -> Result<Option<UserName>, Failure> {
        let rules = rules::stored(store)?;
        ensure(rules.provider.as_ref().is_some_and(|provider| provider.issuer == self.issuer), SignInRefusal::Stale)?;
        let owner = owner(store, &self.subject)?;
        let known = owner.as_ref().map(|user| find(store, user)).transpose()?.flatten();
        if let Some(voucher) = &self.voucher {
            let user = self.vouched(store, &rules, voucher)?;
            if let Some((other, identity)) = owner.zip(known) {
                ensure(other == user || identity.is_suspended, SignInRefusal::OtherAccount(other))?;
            }
            return Ok(Some(user));
        }
        let is_kept = known
            .as_ref()
            .is_some_and(|identity| identity.is_guest || (identity.is_vouched && !self.is_outside(&rules)));
        ensure(self.is_allowed || is_kept, self.not_allowed())?;
        match known {
            Some(identity) if identity.is_suspended => self.successor(store, &rules).map(Some),
            Some(_) => Ok(None),
            None => {
                self.claimed(store, &rules)?.map_or_else(|| accounts::free_handle(store, &self.handle), Ok).map(Some)
            }
        }
    }

    /// The new account of a removed person whom the company's directory has listed again.
    fn successor(&self, store: &Overlay<'_>, rules: &SignInRules) -> Result<UserName, Failure> {
        match Failure::separate_fatal(self.claimed(store, rules))? {
            Ok(Some(user)) if store.has(&keys::listing(&user))? => Ok(user),
            Ok(_) | Err(_) => Err(Refusal::SignIn(SignInRefusal::Removed).into()),
        }
    }

    /// The account with the person's address.
    fn claimed(&self, store: &Overlay<'_>, rules: &SignInRules) -> Result<Option<UserName>, Failure> {
        let Some(address) = &self.address else { return Ok(None) };
        let Some(user) = addresses::owner(store, address)? else {
            if let Some(invitee) = addresses::invitee(store, address)? {
                ensure(accounts::find_active(store, &invitee)?.is_some(), SignInRefusal::Removed)?;
                ensure(is_connected(store, rules, &invitee)?, SignInRefusal::Invited)?;
            }
            // Users can ask for any address, so an unconfirmed address counts only together with the handle.
            let named = attributes::of(store, &self.handle)?.new_email;
            ensure(
                !named.is_some_and(|named| named.as_str().eq_ignore_ascii_case(address.as_str())),
                SignInRefusal::Invited,
            )?;
            return ensure(!store.has(&addresses::removed_key(address))?, SignInRefusal::Removed).map(|()| None);
        };
        ensure(self.is_verified, SignInRefusal::Unverified)?;
        ensure(accounts::find_active(store, &user)?.is_some(), SignInRefusal::Removed)?;
        ensure(!is_connected(store, rules, &user)?, SignInRefusal::AddressTaken)?;
        // Otherwise the mailbox alone would open the account.
        ensure(factor::find(store, &user)?.is_none(), SignInRefusal::Protected)?;
        Ok(Some(user))
    }

    /// A link replaces the password, which may be stolen. The owner also notices if somebody else used the link.
    fn use_link(&self, store: &mut Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        let voucher = self.voucher.map(|hash| accounts::token(store, &hash)).transpose()?.flatten();
        if voucher.is_some_and(|token| token.kind == TokenKind::Link) {
            let mut account = accounts::require_known(store, user)?;
            account.password = None;
            store.delete(key("f", user.as_str())); // A second factor guards only the password.
            remove_passkeys(store, user)?;
            accounts::put(store, user, &account);
            accounts::revoke_all(store, user, TokenKind::is_of_session)?;
        }
        Ok(())
    }

    /// Creates the account if it is new, and fills in a missing name and address.
    fn complete(&self, context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
        let found = accounts::find(context.store, user)?;
        let mut account = found.clone().unwrap_or_else(|| Record::new(context.at, false));
        account.display_name = account.display_name.or_else(|| self.name.clone());
        // The first use of the session sets `seen_at`. A person whom a group makes a guest before that has seen no join
        // link.
        if context.replays(OldRule::SignOnCountsAsSeen) {
            account.seen_at = Some(context.wall);
        }
        accounts::put(context.store, user, &account);
        if found.is_none() {
            audit::add_and_emit(context, AccountChange::Added { user: user.clone(), is_admin: false })?;
            team::welcome(context, user)?;
        }
        context.emit(Change::UserChanged { user: user.clone() });
        if self.is_verified
            && let Some(address) = &self.address
            && attributes::of(context.store, user)?.email.is_none()
            && addresses::owner(context.store, address)?.is_none()
        {
            addresses::set(context, user, Some(address))?;
        }
        Ok(())
    }

    /// Makes the account this person's. It may be new.
    pub(crate) fn take_account(&self, context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
        self.use_link(context.store, user)?;
        self.complete(context, user)?;
        self.connect(context.store, user)?;
        record(context, Some(user), SignInAct::Connected).map(drop)
    }

    /// Ends the account's links. The sessions of a replaced identity end, too.
    fn connect(&self, store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
        if let Some(earlier) = owner(store, &self.subject)? {
            store.delete(key("u", earlier.as_str()));
            confirmations::forget(store, &earlier)?;
        }
        if let Some(replaced) = find(store, user)? {
            store.delete(subject_key(&replaced.subject));
            confirmations::forget(store, user)?;
            remove_passkeys(store, user)?;
            accounts::revoke_all(store, user, TokenKind::is_of_session)?;
        }
        let issuer = self.issuer.clone();
        let subject = self.subject;
        let identity = Identity {
            issuer,
            subject,
            is_guest: self.is_outside(&rules::stored(store)?),
            is_vouched: self.voucher.is_some(),
            is_suspended: false,
        };
        store.put(key("u", user.as_str()), encode(&identity));
        store.put(subject_key(&subject), encode(user));
        accounts::revoke_all(store, user, |kind| *kind == TokenKind::Link)
    }
}

/// Lets a person of the provider in. `ReadSignIn::Subject` then names the account.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SignOn {
    /// Boxed to keep `Action` small.
    pub visitor: Box<Visitor>,
}

impl SignOn {
    /// Nobody enters a bot's account, and only a guest gets a new exemption.
    pub(crate) fn check_account(&self, store: &Overlay<'_>) -> Result<(), Failure> {
        let visitor = &self.visitor;
        let connected = visitor.account(store)?;
        if visitor.voucher.is_some()
            && let Some(user) = &connected
        {
            let is_outside = visitor.is_outside(&rules::stored(store)?);
            ensure(!is_outside || reach::is_guest(store, user)? || is_exempt(store, user)?, SignInRefusal::NoGuest)?;
        }
        let Some(user) = connected.or(owner(store, &visitor.subject)?) else { return Ok(()) };
        require(!attributes::is_bot(store, &user)?, PeopleRefusal::NoPerson(user).into())
    }

    fn note_sign_in(&self, context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
        if let Some(identity) = find(context.store, user)?.filter(|one| one.is_guest && self.visitor.is_allowed) {
            context.store.put(key("u", user.as_str()), encode(&Identity { is_guest: false, ..identity }));
        }
        attributes::set(context, user, [AccountAttribute::SignedOnAt(Some(context.wall))])
    }
}

impl Operation for SignOn {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never; // The provider decides the size of a sign-in.
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SignOn", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.visitor.account(store).map(|_| ChannelName::accounts())
    }

    fn check_limits(&self, store: &Overlay<'_>, _: &UserName, version: u16) -> Result<(), Failure> {
        let must_wait =
            Feature::Suspensions.is_in(version) && waiting::awaited_account(store, &self.visitor)?.is_some();
        ensure(!must_wait, SignInRefusal::Unconfirmed)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let connected = self.visitor.account(context.store)?;
        if let Some(user) = &connected {
            self.visitor.take_account(context, user)?;
        }
        if !context.replays(OldRule::NoProviderAddress)
            && let Some(user) = owner(context.store, &self.visitor.subject)?
        {
            // The company's directory decides the address of its people.
            if !context.store.has(&keys::listing(&user))? {
                address::follow(context, &user, &self.visitor, connected.is_none())?;
            }
            self.note_sign_in(context, &user)?;
        }
        Ok(context.done())
    }
}
