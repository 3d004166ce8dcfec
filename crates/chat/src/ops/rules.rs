//! The rules that one feature adds to the operations of another, from `Feature::People` on.
//!
//! They run before an operation's own checks, whose refusals could tell a guest what exists.

use crate::accounts::attributes::{self, AccountAttribute};
use crate::accounts::{self, UserChange};
use crate::channels::conversations::{self, DIRECT_MEMBERS_MAX};
use crate::mail::addresses::EmailChange;
use crate::ops::{Action, AppChange};
use crate::request::reach::{self, Reader};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::Overlay;
use crate::types::feature::Feature;
use crate::types::names::UserName;
use crate::types::people::{PeopleRefusal, Reach, Source};
use crate::types::refusal::Refusal;
use crate::{guests, later, provisioning};

pub(super) fn check(action: &Action, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
    match action {
        _ if Feature::People.is_in(version) => {
            if let Action::RichPost(rich) = action {
                rich.ticket().map(|ticket| later::require_current(store, ticket)).transpose()?;
            }
            check_reach(action, store, user)?;
            check_account(action, store, user)
        }
        Action::ChangeChannel(change) if change.is_topic() => {
            conversations::require_changeable(store, &change.channel, user)
        }
        _ => Ok(()),
    }
}

/// A guest takes part in conversations, and shapes none. No limited account makes a public channel.
fn check_reach(action: &Action, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    let is_allowed = match action {
        Action::CreateChannel(_) => reach::of(store, user)? == Reach::Team,
        Action::ChangeChannel(_) | Action::SetChannelAttribute(_) | Action::RemoveChannel(_) => {
            !reach::is_guest(store, user)?
        }
        Action::RemoveMember(remove) => remove.member == *user || !reach::is_guest(store, user)?,
        Action::AddMember(add) if add.member != *user => {
            require(!reach::is_guest(store, user)?, PeopleRefusal::Restricted.into())?;
            // The members of a private channel decide who reads it. For a public one, that is the admins' decision.
            let needs_admin = !add.channel.is_private() && reach::is_guest(store, &add.member)?;
            return require(!needs_admin || accounts::is_admin(store, user)?, Refusal::AdminNeeded);
        }
        Action::OpenConversation(open) if reach::is_guest(store, user)? => {
            for member in &open.opening.members {
                require(Reader::user(user).knows(store, member)?, Refusal::UserNotFound(member.clone()))?;
            }
            open.channel.is_direct() && know_each_other(store, &open.opening.members)?
        }
        _ => true,
    };
    require(is_allowed, PeopleRefusal::Restricted.into())
}

/// A guest must not introduce anybody to another guest.
fn know_each_other(store: &Overlay<'_>, members: &[UserName]) -> Result<bool, Failure> {
    for member in members.iter().take(DIRECT_MEMBERS_MAX) {
        for other in members {
            if !Reader::user(member).knows(store, other)? {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

fn check_account(action: &Action, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    match action {
        Action::AddUser(add) => require_no_group(store, &add.user),
        Action::AddGuest(guest) => require_no_group(store, &guest.add.user),
        Action::UseJoinLink(_) => require_no_group(store, user),
        Action::ChangeApp(app) if matches!(*app.change, AppChange::Add { .. }) => require_no_group(store, &app.name),
        Action::LimitApp(limit) => require_no_group(store, &limit.change.name),
        Action::CreatePasswordLink(link) => {
            require(!guests::has_ended(store, &link.user)?, PeopleRefusal::AccessEnded(link.user.clone()).into())?;
            provisioning::require_unmanaged(store, &link.user, |listing| !listing.person.is_active)
        }
        // A mailbox must not replace the password that the directory can lock.
        Action::RequestReset(reset) => {
            provisioning::require_unmanaged(store, &reset.account(store)?.0, |listing| listing.source == Source::Ldap)
        }
        Action::ChangeUser(changed) => match *changed.change {
            UserChange::DisplayName(_) => {
                provisioning::require_unmanaged(store, &changed.user, |listing| listing.person.name.is_some())
            }
            UserChange::Admin(is_admin) => {
                let is_limited = reach::of(store, &changed.user)? != Reach::Team;
                require(!(is_admin && is_limited), PeopleRefusal::GuestAsAdmin(changed.user.clone()).into())
            }
        },
        // Bots see addresses, and post to read-only channels.
        Action::SetAccountAttribute(set) if matches!(*set.attribute, AccountAttribute::Kind(_)) => {
            require(!reach::is_guest(store, &set.user)?, PeopleRefusal::GuestAsBot(set.user.clone()).into())
        }
        Action::ChangeEmail(changed) => {
            provisioning::require_unmanaged(store, &changed.user, |listing| listing.person.address.is_some())?;
            if *changed.change == EmailChange::Remove { Ok(()) } else { require_person(store, &changed.user) }
        }
        Action::AddDevice(_) => require_person(store, user),
        Action::SignOn(sign_on) => sign_on.check_account(store),
        _ => Ok(()),
    }
}

fn require_no_group(store: &Overlay<'_>, handle: &UserName) -> Result<(), Failure> {
    let is_free = !store.has(&keys::group_handle(handle))? || store.has(&keys::account(handle))?;
    require(is_free, PeopleRefusal::HandleTaken(handle.clone()).into())
}

/// An address or a device would outlast the bot's token.
fn require_person(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    require(!attributes::is_bot(store, user)?, PeopleRefusal::NoPerson(user.clone()).into())
}
