//! Sets the address of an account. One confirmed address belongs to one account, because it can replace a password.

use super::links::{self, LinkKind, Nonce};
use crate::accounts::attributes::{self, AccountAttribute, Profile};
use crate::accounts::{self, audit};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::audit::AccountChange;
use crate::types::caller::TokenKind;
use crate::types::feature::Feature;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, EmailAddress, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

fn key(address: &EmailAddress) -> Vec<u8> {
    compose(Family::Address, &[&address.as_str().to_ascii_lowercase()], None)
}

/// Marks an address that a removed account had.
pub(crate) fn removed_key(address: &EmailAddress) -> Vec<u8> {
    compose(Family::FormerAddress, &[&address.as_str().to_ascii_lowercase()], None)
}

/// Since cluster version 14, the mark names the account.
pub(crate) fn mark_removed(context: &mut Context<'_, '_, '_>, address: &EmailAddress, user: &UserName) {
    let value = if context.has(Feature::Suspensions) { encode(user) } else { Vec::new() };
    context.store.put(removed_key(address), value);
}

/// The removed account that had this address, if that is known.
pub(crate) fn former_owner(store: &Overlay<'_>, address: &EmailAddress) -> Result<Option<UserName>> {
    let key = removed_key(address);
    store.get(&key)?.filter(|value| !value.is_empty()).map(|value| decode(&key, &value)).transpose()
}

/// Parts the address from an account that has or had it, so that its new owner can get another account.
pub(crate) fn release(context: &mut Context<'_, '_, '_>, user: &UserName, address: &EmailAddress) -> Result<()> {
    context.store.delete(removed_key(address));
    context.store.delete(invited_key(address));
    set(context, user, None)
}

fn invited_key(address: &EmailAddress) -> Vec<u8> {
    compose(Family::InvitedAddress, &[&address.as_str().to_ascii_lowercase()], None)
}

/// The account that an admin has made for this address, unless it has another one by now. It proves no ownership.
pub(crate) fn invitee(store: &Overlay<'_>, address: &EmailAddress) -> Result<Option<UserName>> {
    let Some(user) = store.read::<UserName>(&invited_key(address))? else { return Ok(None) };
    let known = attributes::of(store, &user)?;
    Ok(known.email.or(known.new_email).is_none_or(|named| key(&named) == key(address)).then_some(user))
}

pub(crate) fn owner(store: &Overlay<'_>, address: &EmailAddress) -> Result<Option<UserName>> {
    store.read(&key(address))
}

/// Sets or removes a confirmed address. No other account may have it. A password link may have gone to an earlier
/// address, so it ends.
pub(crate) fn set(context: &mut Context<'_, '_, '_>, user: &UserName, new: Option<&EmailAddress>) -> Result<()> {
    let known = attributes::of(context.store, user)?;
    if [known.email, known.new_email].iter().flatten().any(|old| Some(old) != new) {
        accounts::revoke_all(context.store, user, |kind| *kind == TokenKind::Link)?;
    }
    put(context, user, new)
}

/// Runs for a new password link. An admin's address counts for one link, because no other admin can check it.
pub(crate) fn end_proposal(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    let is_unused = accounts::find_account(context.store, user)?.is_some_and(|account| !account.was_used());
    attributes::set(context, user, is_unused.then_some(AccountAttribute::NewEmail(None)))
}

fn put(context: &mut Context<'_, '_, '_>, user: &UserName, new: Option<&EmailAddress>) -> Result<()> {
    if let Some(old) = attributes::of(context.store, user)?.email {
        context.store.delete(key(&old));
    }
    if let Some(new) = new {
        context.store.put(key(new), encode(user));
    }
    links::end_reset(context.store, user)?;
    attributes::set(context, user, [AccountAttribute::Email(new.cloned()), AccountAttribute::NewEmail(None)])
}

/// The account that has this address, or that was invited at it. For gateways, which let people sign in with it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAddressOwner {
    pub address: EmailAddress,
}

impl Read for ReadAddressOwner {
    type Output = Option<UserName>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<UserName>, Failure> {
        Ok(owner(store, &self.address)?.or(invitee(store, &self.address)?))
    }
}

/// The confirmed addresses of these users, by which an import matches people. Only the first `PAGE_MAX` count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAddresses {
    pub users: Vec<UserName>,
}

impl Read for ReadAddresses {
    type Output = Vec<(UserName, EmailAddress)>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut all = Vec::new();
        for user in self.users.iter().take(PAGE_MAX as usize) {
            all.extend(attributes::of(store, user)?.email.map(|address| (user.clone(), address)));
        }
        Ok(all)
    }
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum EmailChange {
    /// Mails a code to the address. The old address stays in use until `Confirm`.
    Request(EmailAddress, Nonce),
    /// The gateway has checked the code.
    Confirm(EmailAddress),
    /// The operator vouches for the address.
    Assign(EmailAddress),
    Remove,
    /// An admin names the address for the invitation of an unused account. The user must still confirm it. Otherwise
    /// the admin could keep the account after the end of the role.
    Propose(EmailAddress),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeEmail {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub change: Box<EmailChange>,
}

impl Operation for ChangeEmail {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        match &*self.change {
            EmailChange::Request(address, _) => whole_request(b"RequestEmail", &(&self.user, address)),
            EmailChange::Confirm(_) | EmailChange::Assign(_) | EmailChange::Remove | EmailChange::Propose(_) => {
                whole_request(b"ChangeEmail", self)
            }
        }
    }

    fn right(&self) -> Right<'_> {
        match *self.change {
            EmailChange::Assign(_) => Right::Operator,
            EmailChange::Propose(_) => Right::Admin,
            EmailChange::Request(..) | EmailChange::Confirm(_) | EmailChange::Remove => Right::OwnerOrAdmin(&self.user),
        }
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_known(store, &self.user)?;
        let profile = Profile::find(store, &self.user)?.ok_or_else(|| Refusal::UserNotFound(self.user.clone()))?;
        match &*self.change {
            // The refusal of a taken address comes only with the code. So nobody learns who has an account.
            EmailChange::Request(_, nonce) => links::require_quota(store, &self.user, LinkKind::Confirmation, nonce)?,
            EmailChange::Confirm(address) => {
                let known = [profile.attributes.new_email, profile.attributes.email];
                require(known.iter().flatten().any(|known| known == address), Refusal::EmailNotRequested)?;
            }
            EmailChange::Propose(_) => require(!profile.account.was_used(), Refusal::AccountInUse(self.user.clone()))?,
            EmailChange::Assign(_) | EmailChange::Remove => {}
        }
        if let EmailChange::Confirm(address) | EmailChange::Assign(address) = &*self.change {
            require(owner(store, address)?.is_none_or(|owner| owner == self.user), Refusal::EmailTaken)?;
        }
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        match &*self.change {
            EmailChange::Request(address, nonce) => {
                attributes::set(context, &self.user, [AccountAttribute::NewEmail(Some(address.clone()))])?;
                links::queue(context, &self.user, LinkKind::Confirmation, address, nonce)?;
                return Ok(context.done());
            }
            EmailChange::Confirm(address) => {
                set(context, &self.user, Some(address))?;
                // The users of a sign-in proxy leave no other sign that their accounts are in use.
                let is_wanted = attributes::of(context.store, &self.user)?.missed_mail.or(Some(true));
                attributes::set(context, &self.user, [AccountAttribute::MissedMail(is_wanted)])?;
            }
            EmailChange::Assign(address) => set(context, &self.user, Some(address))?,
            EmailChange::Propose(address) => {
                put(context, &self.user, None)?;
                context.store.put(invited_key(address), encode(&self.user));
                attributes::set(context, &self.user, [AccountAttribute::NewEmail(Some(address.clone()))])?;
            }
            EmailChange::Remove => set(context, &self.user, None)?,
        }
        audit::add(context, AccountChange::EmailChanged { user: self.user.clone() })?;
        Ok(context.done())
    }
}

/// Removes the invitations and the waiting mails of a user, which name addresses. Reads all invitations.
pub(crate) fn forget(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    for (key, invitee) in store.pairs(&under(&compose(Family::InvitedAddress, &[], None), None))? {
        if invitee == encode(user) {
            store.delete(key);
        }
    }
    for (key, former_owner) in store.pairs(&under(&compose(Family::FormerAddress, &[], None), None))? {
        if former_owner == encode(user) {
            store.put(key, Vec::new());
        }
    }
    links::forget(store, user);
    Ok(())
}
