//! The emails about a link: invitations, confirmations of an email address, password resets, and warnings.
//!
//! The store never has a link's secret. Gateways derive it from the cluster's secret and the email's `Nonce`.
//!
//! An account can cause at most three confirmations and three password reset emails at once, and then one every 20
//! minutes. The gateway also limits each IP address to ten requests, and then one a minute. Only an account that has a
//! password gets a reset email, but the response is the same for known and unknown email addresses.

use super::addresses;
use crate::accounts::attributes::{self, AccountAttribute, Profile};
use crate::accounts::{self, Token, audit};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::audit::AccountChange;
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, EmailAddress, Label, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The rate limit for each account and kind of mail: a burst of this many, and then one in each `QUOTA_STEP_US`.
const QUOTA: u64 = 3;
const QUOTA_STEP_US: u64 = 20 * 60 * 1_000_000;

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum LinkKind {
    Invitation,
    Confirmation,
    Reset,
    /// A warning that an admin has made a password link.
    Made,
    /// A warning that such a link was used.
    Used,
}

impl LinkKind {
    /// A warning has no secret. It goes out also if the account has lost its address since.
    pub fn is_warning(self) -> bool {
        matches!(self, Self::Made | Self::Used)
    }
}

/// Chosen by the gateway that takes the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Nonce {
    pub random: [u8; 16],
    /// By the gateway's clock, because ids stay ahead after a wrong clock.
    pub at: Timestamp,
}

/// A later mail of the same kind and user replaces this one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LinkMail {
    pub user: UserName,
    pub kind: LinkKind,
    pub address: EmailAddress,
    pub nonce: Nonce,
    /// The name of the admin who invites, or who has made the link. `None` for the operator.
    pub inviter: Option<Label>,
}

fn key(family: Family, user: &UserName, kind: LinkKind) -> Vec<u8> {
    compose(family, &[user.as_str()], Some(kind as u64))
}

/// An unconfirmed address gets a password link only for an account that nobody has used.
fn address_for(kind: LinkKind, Profile { account, attributes }: Profile) -> Option<EmailAddress> {
    match kind {
        LinkKind::Invitation if account.was_used() => attributes.email,
        LinkKind::Invitation => attributes.email.or(attributes.new_email),
        LinkKind::Confirmation => attributes.new_email,
        LinkKind::Reset | LinkKind::Made | LinkKind::Used => attributes.email,
    }
}

/// When the quota is full again, after one more mail.
fn full_at(store: &Overlay<'_>, user: &UserName, kind: LinkKind, Nonce { at, .. }: &Nonce) -> Result<Timestamp> {
    let stored: Timestamp = store.read(&key(Family::LinkMailQuota, user, kind))?.unwrap_or_default();
    // A time beyond the whole quota comes from a wrong clock.
    let is_plausible = stored.0.saturating_sub(at.0) <= (QUOTA + 1) * QUOTA_STEP_US;
    Ok(Timestamp(if is_plausible { stored.max(*at) } else { *at }.0.saturating_add(QUOTA_STEP_US)))
}

pub(super) fn require_quota(store: &Overlay<'_>, user: &UserName, kind: LinkKind, now: &Nonce) -> Result<(), Failure> {
    require(full_at(store, user, kind, now)?.0 - now.at.0 <= QUOTA * QUOTA_STEP_US, Refusal::TooManyMails)
}

pub(super) fn queue(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    kind: LinkKind,
    address: &EmailAddress,
    nonce: &Nonce,
) -> Result<()> {
    if kind == LinkKind::Invitation && attributes::of(context.store, user)?.spoken().is_none() {
        let of_admin = attributes::of(context.store, context.user)?.spoken().cloned();
        attributes::set(context, user, [AccountAttribute::BrowserLanguage(of_admin)])?;
    }
    let store = &mut *context.store;
    let caller = accounts::find(store, context.user)?;
    let inviter = if kind == LinkKind::Invitation
        && let Some(admin) = caller
    {
        admin.display_name.or_else(|| Label::new(context.user.as_str()).ok())
    } else {
        None
    };
    let mail = LinkMail { user: user.clone(), kind, address: address.clone(), nonce: *nonce, inviter };
    store.put(key(Family::LinkMail, user, kind), encode(&mail));
    store.put(key(Family::LinkMailQuota, user, kind), encode(&full_at(store, user, kind, nonce)?));
    Ok(())
}

/// It has no quota, or an admin could use the quota up first. It names the handle, because an admin chooses the name.
pub(super) fn queue_warning(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    kind: LinkKind,
    address: &EmailAddress,
) {
    let nonce = Nonce { random: u128::from(context.at.0).to_be_bytes(), at: context.wall };
    let inviter = if *context.user == UserName::operator() { None } else { Label::new(context.user.as_str()).ok() };
    let mail = LinkMail { user: user.clone(), kind, address: address.clone(), nonce, inviter };
    context.store.put(key(Family::LinkMail, user, kind), encode(&mail));
}

pub(super) fn forget(store: &mut Overlay<'_>, user: &UserName) {
    for kind in [LinkKind::Invitation, LinkKind::Confirmation, LinkKind::Reset, LinkKind::Made, LinkKind::Used] {
        store.delete(key(Family::LinkMail, user, kind));
    }
}

fn reset_key(user: &UserName) -> Vec<u8> {
    compose(Family::RequestedLink, &[user.as_str()], None)
}

/// Whether a link comes from `RequestReset`, and not from an admin.
pub(crate) fn is_reset(store: &Overlay<'_>, link: &Token) -> Result<bool> {
    Ok(store.read(&reset_key(&link.user))? == Some(link.id))
}

/// Revokes the link of the last `RequestReset`. The links of admins stay.
pub(super) fn end_reset(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    if let Some(id) = store.read(&reset_key(user))? {
        accounts::revoke(store, user, id)?;
        store.delete(reset_key(user));
    }
    Ok(())
}

/// Mails a password link that exists already, and whose secret follows from `nonce`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MailInvitation {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub nonce: Box<Nonce>,
}

impl MailInvitation {
    fn address(&self, store: &Overlay<'_>) -> Result<EmailAddress, Failure> {
        accounts::require_active(store, &self.user)?;
        let address = Profile::find(store, &self.user)?.and_then(|profile| address_for(LinkKind::Invitation, profile));
        Ok(address.ok_or_else(|| Refusal::NoEmail(self.user.clone()))?)
    }
}

impl Operation for MailInvitation {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MailInvitation", &self.user)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.address(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let address = self.address(context.store)?;
        queue(context, &self.user, LinkKind::Invitation, &address, &self.nonce)?;
        Ok(context.done())
    }
}

/// Makes and mails a password link for the account with this address. The account must have a password. So the link
/// opens no account that an admin has not opened.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RequestReset {
    pub address: EmailAddress,
    /// Boxed to keep `Action` small.
    pub link: Box<(TokenHash, Nonce)>,
}

impl RequestReset {
    /// The user, and the address as the account spells it.
    pub(crate) fn account(&self, store: &Overlay<'_>) -> Result<(UserName, EmailAddress), Failure> {
        let unknown = || Refusal::NoEmail(UserName::anonymous());
        let user = addresses::owner(store, &self.address)?.ok_or_else(unknown)?;
        require(accounts::require_active(store, &user)?.password.is_some(), unknown())?;
        require_quota(store, &user, LinkKind::Reset, &self.link.1)?;
        let address = attributes::of(store, &user)?.email.ok_or_else(unknown)?;
        Ok((user, address))
    }
}

impl Operation for RequestReset {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"RequestReset", &self.address)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.account(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let ((user, address), (link, nonce)) = (self.account(context.store)?, &*self.link);
        end_reset(context.store, &user)?;
        accounts::put_token(context.store, *link, &Token::new(user.clone(), TokenId(context.at), TokenKind::Link));
        context.store.put(reset_key(&user), encode(&context.at));
        queue(context, &user, LinkKind::Reset, &address, nonce)?;
        audit::add(context, AccountChange::ResetRequested { user })?;
        Ok(context.done())
    }
}

/// Removes a mail that was sent or given up, unless a later one has replaced it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FinishLinkMail {
    /// Boxed to keep `Action` small.
    pub mail: Box<LinkMail>,
}

impl Operation for FinishLinkMail {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"FinishLinkMail", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let key = key(Family::LinkMail, &self.mail.user, self.mail.kind);
        if context.store.read::<LinkMail>(&key)?.as_ref() == Some(&self.mail) {
            context.store.delete(key);
        }
        Ok(context.done())
    }
}

/// A page of the waiting mails. Each says whether its account is active, and still has its address.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLinkMails {
    pub after: Option<(UserName, LinkKind)>,
}

impl Read for ReadLinkMails {
    type Output = Vec<(LinkMail, bool)>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let range = under(
            &compose(Family::LinkMail, &[], None),
            self.after.as_ref().map(|(user, kind)| key(Family::LinkMail, user, *kind)),
        );
        let page = (PAGE_MAX as usize, Direction::Forward);
        let mut all = Vec::new();
        for mail in scan::take(store.kv(), &range, page, |key, value| decode::<LinkMail>(key, value))? {
            let is_wanted = mail.kind.is_warning()
                || Profile::find(store, &mail.user)?.is_some_and(|profile| {
                    !profile.account.is_disabled && address_for(mail.kind, profile).as_ref() == Some(&mail.address)
                });
            all.push((mail, is_wanted));
        }
        Ok(all)
    }
}

/// The tag of the language of a user's mails.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLanguage {
    pub user: UserName,
}

impl Read for ReadLanguage {
    type Output = Option<Label>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<Label>, Failure> {
        Ok(attributes::of(store, &self.user)?.spoken().cloned())
    }
}
