//! Follow the company's directory, and end an admin's block.

use super::{Listing, Person, blocked_key, find, forget, id_key, login_key, returns, withheld};
use crate::accounts::suspension::SuspensionReason;
use crate::accounts::{self, Record, attributes, audit};
use crate::leavers::suspend;
use crate::mail::addresses;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::sign_in::waiting;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::{PeopleRefusal, Reach, Source};
use crate::types::refusal::Refusal;
use crate::{groups, guests, team};
use serde::{Deserialize, Serialize};

/// The most changes in one operation. Each new person may join 20 channels, and other writes wait meanwhile.
pub const PEOPLE_STEP_MAX: usize = 25;

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PersonChange {
    /// Finds or adds the account. `wish` is the handle of a new one, and gets a number if it is taken.
    List { person: Person, wish: UserName, is_guest: bool },
    /// Replaces the listing of an account. It is refused with `LeaseLost` unless `replaces` is its present `data`.
    Update { person: Person, user: UserName, is_guest: bool, replaces: String },
    /// Suspends the account, and forgets the listing.
    Delete(UserName),
    /// Hands the account over to the admins, as it is.
    Release(UserName),
    /// Blocks an account whose listing may now be another person's. Only a cluster of version 13 needs it.
    Hold(UserName),
}

impl PersonChange {
    fn person(&self) -> Option<&Person> {
        match self {
            Self::List { person, .. } | Self::Update { person, .. } => Some(person),
            Self::Delete(_) | Self::Release(_) | Self::Hold(_) => None,
        }
    }

    /// The account, which may be new.
    fn account(&self, store: &Overlay<'_>, source: Source) -> Result<UserName, Failure> {
        let user = match self {
            Self::List { person, wish, .. } => {
                matched(store, source, person)?.map_or_else(|| accounts::free_handle(store, wish), Ok)?
            }
            Self::Update { user, .. } | Self::Delete(user) | Self::Release(user) | Self::Hold(user) => {
                let listing = find(store, user)?.filter(|listing| listing.source == source);
                let listing = listing.ok_or_else(|| Refusal::UserNotFound(user.clone()))?;
                let is_outdated = matches!(self, Self::Update { replaces, .. } if *replaces != listing.person.data);
                require(!is_outdated, Refusal::LeaseLost).map(|()| listing.user)?
            }
        };
        // SCIM asks for a refusal of a name or an id that is in use. A sync of LDAP lists known people again.
        if source == Source::Scim
            && let Some(person) = self.person()
        {
            let is_update = matches!(self, Self::Update { .. });
            for index in [login_key(source, &person.login), id_key(source, &person.id)] {
                let is_free = store.read::<UserName>(&index)?.is_none_or(|owner| is_update && owner == user);
                require(is_free, PeopleRefusal::Duplicate.into())?;
            }
        }
        Ok(user)
    }

    fn carry_out(&self, context: &mut Context<'_, '_, '_>, source: Source, user: UserName) -> Result<(), Failure> {
        let known = find(context.store, &user)?;
        match (self, known) {
            (Self::List { person, is_guest, .. } | Self::Update { person, is_guest, .. }, known) => {
                let is_blocked = match known {
                    Some(known) => known.is_blocked,
                    None => {
                        adopt(context, source, &user, person, *is_guest)?;
                        take_block(context.store, blocked_key(source, &person.id), &user)?
                    }
                };
                let listing = Listing { user, source, person: person.clone(), is_blocked };
                listing.put(context.store)?;
                if let Some(key) = listing.sharer_key()
                    && !context.replays(OldRule::NoSharedIds)
                {
                    context.store.put(key, encode(&listing.user));
                }
                if *is_guest && !reach::is_guest(context.store, &listing.user)? {
                    groups::roles::make_guest(context, &listing.user)?;
                }
                listing.reconcile(context)
            }
            (Self::Delete(_), Some(known)) => {
                withheld::keep(context, source, &user)?;
                Listing { is_blocked: true, ..known }.reconcile(context)?;
                let keeps_other_groups = context.has(Feature::Suspensions);
                groups::leave(context, &user, |group| !keeps_other_groups || group.origin.source == source)?;
                Ok(forget(context.store, &user)?)
            }
            (Self::Release(_), Some(known)) => {
                if known.is_blocked && !known.person.id.is_empty() {
                    context.store.put(blocked_key(source, &known.person.id), encode(&user));
                }
                Ok(forget(context.store, &user)?)
            }
            (Self::Hold(_), Some(known)) => {
                withheld::keep(context, source, &user)?;
                let blocked = Listing { is_blocked: true, ..known };
                blocked.put(context.store)?;
                blocked.reconcile(context)
            }
            (Self::Delete(_) | Self::Release(_) | Self::Hold(_), None) => Ok(()),
        }
    }
}

/// Whether a block from an earlier use of the directory still holds.
fn take_block(store: &mut Overlay<'_>, key: Vec<u8>, user: &UserName) -> Result<bool> {
    Ok(store.delete_if_present(key)? && accounts::find_active(store, user)?.is_none())
}

/// The account with this stable id. Or else the person's account with this confirmed address, if no directory has it.
fn matched(store: &Overlay<'_>, source: Source, person: &Person) -> Result<Option<UserName>> {
    if let Some(user) = store.read(&id_key(source, &person.id))? {
        return Ok(Some(user));
    }
    let owner = person.address.as_ref().map(|address| addresses::owner(store, address)).transpose()?.flatten();
    let Some(user) = store.read(&blocked_key(source, &person.id))?.or(owner) else { return Ok(None) };
    Ok((find(store, &user)?.is_none() && !attributes::is_bot(store, &user)?).then_some(user))
}

/// Adds the account if it is new. A person of LDAP then has only the password of LDAP.
fn adopt(
    context: &mut Context<'_, '_, '_>,
    source: Source,
    user: &UserName,
    person: &Person,
    is_guest: bool,
) -> Result<(), Failure> {
    if let Some(mut account) = accounts::find(context.store, user)? {
        account.password.take_if(|_| source == Source::Ldap);
        accounts::put(context.store, user, &account);
        if context.has(Feature::Suspensions) && waiting::is_unconfirmed(context.store, user)? {
            suspend::begin(context, user, SuspensionReason::Unconfirmed)?;
        }
        return Ok(());
    }
    let mut account = Record::new(context.at, false);
    account.display_name.clone_from(&person.name);
    account.is_disabled = !person.is_active;
    accounts::put(context.store, user, &account);
    audit::add_and_emit(context, AccountChange::Added { user: user.clone(), is_admin: false })?;
    if is_guest { guests::set_reach(context, user, Reach::Guest, None).map(drop) } else { team::welcome(context, user) }
}

/// Only the first `PEOPLE_STEP_MAX` changes count. A refusal of the first one refuses all, and a later one is skipped.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangePeople {
    pub source: Source,
    pub changes: Vec<PersonChange>,
}

impl Operation for ChangePeople {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never; // A full disk must not keep a leaver in the team.
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        let people = self.changes.iter().filter_map(PersonChange::person);
        people.map(|person| person.id.len() + person.login.len() + person.data.len()).sum()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangePeople", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_accounts(store)?;
        self.changes.first().map(|first| first.account(store, self.source)).transpose()?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        for change in self.changes.iter().take(PEOPLE_STEP_MAX) {
            if let Ok(user) = Failure::separate_fatal(change.account(context.store, self.source))? {
                change.carry_out(context, self.source, user)?;
            }
        }
        Ok(context.done())
    }
}

/// Ends an admin's block, and resumes the account if the directory lists its person as active.
/// It also ends the wait after a guest's new date.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UnblockUser {
    pub user: UserName,
}

impl UnblockUser {
    fn listing(&self, store: &Overlay<'_>) -> Result<Listing, Failure> {
        let listing = find(store, &self.user)?.ok_or_else(|| Refusal::UserNotFound(self.user.clone()))?;
        require(!guests::has_ended(store, &self.user)?, PeopleRefusal::AccessEnded(self.user.clone()).into())?;
        Ok(Listing { is_blocked: false, ..listing })
    }
}

impl Operation for UnblockUser {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"UnblockUser", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.listing(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let listing = self.listing(context.store)?;
        listing.put(context.store)?;
        if context.has(Feature::Suspensions) {
            returns::follow_unblock(context, &listing)?;
        } else {
            listing.reconcile(context)?;
        }
        Ok(context.done())
    }
}
