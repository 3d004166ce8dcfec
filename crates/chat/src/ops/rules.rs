//! The rules that one feature adds to the operations of another.
//!
//! They run before an operation's own checks, whose refusals could reveal to a guest what exists. An operation's line
//! in `operations!` names its rule. An operation that takes a handle, or changes what a directory manages, needs one.

use crate::access::{Authorizer, ends};
use crate::accounts::UserChange;
use crate::accounts::attributes::{self, AccountAttribute};
use crate::channels::conversations::ChannelChange;
use crate::mail::addresses::EmailChange;
use crate::ops::{
    Action, AddDevice, AddGuest, AddUser, AppChange, ChangeApp, ChangeChannel, ChangeEmail, ChangeOnCallTeam,
    ChangeUser, CreatePasswordLink, CreateToken, DeleteMessage, EditMessage, LimitApp, OnCallChange, RemoveChannel,
    RemoveMember, RequestReset, ResetStolen, ResetStolenSince, RichEdit, SetAccountAttribute, SignOn, UseJoinLink,
    UsePasskey, UsePasswordLink,
};
use crate::request::operation::Operation;
use crate::request::reach::{self, Reader};
use crate::request::restrictions;
use crate::suspensions::pauses;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::Overlay;
use crate::types::caller::Proof;
use crate::types::feature::Feature;
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;
use crate::types::on_call::OnCallRefusal;
use crate::types::people::{PeopleRefusal, Reach, Source};
use crate::{accounts, alerts, guests, later, on_call, provisioning};

type Checked = Result<(), Failure>;

impl Authorizer<'_> {
    /// Checks the caller's permission for an operation. The log has no proofs, so this runs only before the log.
    pub fn check_action(&mut self, (user, proof): (&UserName, Proof), action: &Action) -> Result<(), Failure> {
        self.check((user, proof), action.right())?;
        self.check_reading_write((user, proof), action)?;
        // A gateway sends a scheduled message with the operator's proof.
        if matches!(action, Action::RichPost(rich) if rich.ticket().is_some()) {
            ends::require_access(self.store, user)?;
        }

        let Some(terms) = self.terms(proof)? else { return Ok(()) };
        action.check_grant(self.store, Reader::Assistant(user, &terms.channels))
    }
}

pub(super) fn check(action: &Action, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
    if OldRule::NoAddedRules.holds_in(version) {
        return action.check_rules_of_version_10(store, user);
    }

    if let Action::RichPost(rich) = action {
        later::check_post(store, rich)?;
    }
    if let Action::RemoveMember(removal) = action
        && Feature::Suspensions.is_in(version)
    {
        keep_somebody_to_ring(removal, store, user)?;
    }
    action.check_reach(store, user)?;
    action.check_rule(store, user)
}

pub(super) fn unpaused_owner(create: &CreateToken, store: &Overlay<'_>, _: &UserName) -> Checked {
    if create.kind.acts_as_person() { pauses::require_admitted(store, &create.user) } else { Ok(()) }
}

pub(super) fn unpaused_caller(_: &UsePasskey, store: &Overlay<'_>, user: &UserName) -> Checked {
    pauses::require_admitted(store, user)
}

pub(super) fn link_of_admin_if_paused(used: &UsePasswordLink, store: &Overlay<'_>, _: &UserName) -> Checked {
    pauses::require_admitting_link(store, &used.link)
}

pub(super) fn free_handle_of_user(add: &AddUser, store: &Overlay<'_>, _: &UserName) -> Checked {
    require_no_group(store, &add.user)
}

pub(super) fn free_handle_of_guest(guest: &AddGuest, store: &Overlay<'_>, _: &UserName) -> Checked {
    require_no_group(store, &guest.add.user)
}

pub(super) fn free_handle_of_caller(_: &UseJoinLink, store: &Overlay<'_>, user: &UserName) -> Checked {
    require_no_group(store, user)
}

pub(super) fn free_handle_of_app(app: &ChangeApp, store: &Overlay<'_>, _: &UserName) -> Checked {
    if matches!(*app.change, AppChange::Add { .. }) { require_no_group(store, &app.name) } else { Ok(()) }
}

pub(super) fn free_handle_of_limited_app(limit: &LimitApp, store: &Overlay<'_>, _: &UserName) -> Checked {
    require_no_group(store, &limit.change.name)
}

pub(super) fn link_needs_access(link: &CreatePasswordLink, store: &Overlay<'_>, _: &UserName) -> Checked {
    require(!guests::has_ended(store, &link.user)?, PeopleRefusal::AccessEnded(link.user.clone()).into())?;
    provisioning::require_unmanaged(store, &link.user, |listing| !listing.person.is_active)
}

/// A mailbox must not replace the password that the directory can lock.
pub(super) fn no_reset_past_directory(reset: &RequestReset, store: &Overlay<'_>, _: &UserName) -> Checked {
    provisioning::require_unmanaged(store, &reset.account(store)?.0, |listing| listing.source == Source::Ldap)
}

pub(super) fn own_password(ResetStolen(link): &ResetStolen, store: &Overlay<'_>, _: &UserName) -> Checked {
    require_own_password(store, &link.user)
}

pub(super) fn own_password_if_active(reset: &ResetStolenSince, store: &Overlay<'_>, _: &UserName) -> Checked {
    let user = &reset.link.user;
    if accounts::find_active(store, user)?.is_some() { require_own_password(store, user) } else { Ok(()) }
}

/// A thief who knows the password of LDAP would simply sign in again.
fn require_own_password(store: &Overlay<'_>, user: &UserName) -> Checked {
    let is_of_ldap = provisioning::find(store, user)?.is_some_and(|listing| listing.source == Source::Ldap);
    require(!is_of_ldap, PeopleRefusal::PasswordOfLdap(user.clone()).into())
}

pub(super) fn changeable_user(changed: &ChangeUser, store: &Overlay<'_>, _: &UserName) -> Checked {
    match *changed.change {
        UserChange::DisplayName(_) => {
            provisioning::require_unmanaged(store, &changed.user, |listing| listing.person.name.is_some())
        }
        UserChange::Admin(is_admin) => {
            let is_limited = reach::of(store, &changed.user)? != Reach::Team;
            require(!(is_admin && is_limited), PeopleRefusal::GuestAsAdmin(changed.user.clone()).into())
        }
    }
}

/// Bots see addresses, and post to read-only channels.
pub(super) fn no_guest_as_bot(set: &SetAccountAttribute, store: &Overlay<'_>, _: &UserName) -> Checked {
    let is_kind = matches!(*set.attribute, AccountAttribute::Kind(_));
    require(!(is_kind && reach::is_guest(store, &set.user)?), PeopleRefusal::GuestAsBot(set.user.clone()).into())
}

pub(super) fn changeable_address(changed: &ChangeEmail, store: &Overlay<'_>, _: &UserName) -> Checked {
    provisioning::require_unmanaged(store, &changed.user, |listing| listing.person.address.is_some())?;
    if *changed.change == EmailChange::Remove { Ok(()) } else { require_person(store, &changed.user) }
}

pub(super) fn caller_is_person(_: &AddDevice, store: &Overlay<'_>, user: &UserName) -> Checked {
    require_person(store, user)
}

pub(super) fn account_of_visitor(sign_on: &SignOn, store: &Overlay<'_>, _: &UserName) -> Checked {
    sign_on.check_account(store)
}

pub(super) fn keep_on_call_channel(remove: &RemoveChannel, store: &Overlay<'_>, user: &UserName) -> Checked {
    if on_call::uses_channel(store, &remove.channel)? { in_use(remove, store, user) } else { Ok(()) }
}

pub(super) fn keep_on_call_channel_open(changed: &ChangeChannel, store: &Overlay<'_>, user: &UserName) -> Checked {
    let archives = *changed.change == ChannelChange::Archived(true);
    if archives && on_call::uses_channel(store, &changed.channel)? { in_use(changed, store, user) } else { Ok(()) }
}

/// Taking somebody else's access is never refused.
fn keep_somebody_to_ring(removal: &RemoveMember, store: &Overlay<'_>, user: &UserName) -> Checked {
    let RemoveMember { channel, member } = removal;
    let is_last =
        member == user && restrictions::is_private(store, channel)? && on_call::is_last_to_ring(store, channel, user)?;
    let reason =
        "the alerts of this channel can ring only you; add another person to the channel and to its on-call team first";
    require(!is_last, OnCallRefusal::invalid(reason).into())
}

pub(super) fn keep_team_of_open_alerts(changed: &ChangeOnCallTeam, store: &Overlay<'_>, user: &UserName) -> Checked {
    if !alerts::has_open(store, changed.team)? {
        return Ok(());
    }
    if *changed.change == OnCallChange::Remove {
        return in_use(changed, store, user);
    }

    if changed.is_move(store)? {
        changed.validate(store, user)?;
        let reason = "a team with open alerts cannot change its channel; resolve them first";
        return Err(OnCallRefusal::invalid(reason).into());
    }
    Ok(())
}

pub(super) fn no_edit_of_open_alert(edit: &EditMessage, store: &Overlay<'_>, user: &UserName) -> Checked {
    if alerts::is_open(store, edit.id)? { in_use(edit, store, user) } else { Ok(()) }
}

pub(super) fn no_rich_edit_of_open_alert(rich: &RichEdit, store: &Overlay<'_>, user: &UserName) -> Checked {
    if alerts::is_open(store, rich.edit.id)? { in_use(rich, store, user) } else { Ok(()) }
}

pub(super) fn keep_open_alert(delete: &DeleteMessage, store: &Overlay<'_>, user: &UserName) -> Checked {
    if alerts::is_open(store, delete.id)? { in_use(delete, store, user) } else { Ok(()) }
}

/// The operation's own refusal wins, so that only a caller with the right learns of the team or the alert.
fn in_use(operation: &impl Operation, store: &Overlay<'_>, user: &UserName) -> Checked {
    operation.validate(store, user)?;
    Err(OnCallRefusal::InUse.into())
}

fn require_no_group(store: &Overlay<'_>, handle: &UserName) -> Result<(), Failure> {
    let is_free = !store.has(&keys::group_handle(handle))? || store.has(&keys::account(handle))?;
    require(is_free, PeopleRefusal::HandleTaken(handle.clone()).into())
}

/// An address or a device would outlast the bot's token.
fn require_person(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    require(!attributes::is_bot(store, user)?, PeopleRefusal::NoPerson(user.clone()).into())
}
