//! Gives the members of a group its role and its default channels. When a group changes, its current members get only
//! the newly added channels, and the role only if the role is new.
//!
//! A member of a group of guests becomes a guest, and leaves the public channels that no such group has. Leaving the
//! group never makes a guest a member, because that would open all public channels. A guest gets neither the admin role
//! nor the channels of another kind of group. An admin role that came from a group is revoked when the user leaves the
//! last such group, unless the user is the last admin.

use super::{Group, GroupRole, key, records_of};
use crate::accounts::ops::set_admin;
use crate::accounts::{self, attributes};
use crate::channels::memberships;
use crate::channels::ops::admit_at_end;
use crate::guests;
use crate::request::context::Context;
use crate::request::reach;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::Reach;

pub(super) fn is_active_person(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(accounts::find_active(store, user)?.is_some() && !attributes::is_bot(store, user)?)
}

/// Runs for a new member, and for all members after a change of the role.
pub(super) fn give(context: &mut Context<'_, '_, '_>, group: &Group, user: &UserName) -> Result<(), Failure> {
    if !is_active_person(context.store, user)? {
        return Ok(());
    }
    match group.role {
        Some(GroupRole::Guest) => make_guest(context, user)?,
        Some(GroupRole::Admin) => settle_admin(context, user)?,
        None => {}
    }
    give_channels(context, group, &group.channels, user)
}

pub(super) fn give_channels(
    context: &mut Context<'_, '_, '_>,
    group: &Group,
    channels: &[ChannelName],
    user: &UserName,
) -> Result<(), Failure> {
    if group.role == Some(GroupRole::Guest) || !reach::is_guest(context.store, user)? {
        for channel in channels {
            let space = memberships::require_space(context.store, channel, user, user, context.version);
            if Failure::separate_fatal(space)?.is_ok() {
                admit_at_end(context, channel, user)?;
            }
        }
    }
    Ok(())
}

/// For a person whose access begins again. The groups may have changed meanwhile.
pub(crate) fn give_all(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    let mut all = records_of(context.store, user)?;
    all.sort_by_key(|group| group.role != Some(GroupRole::Guest));
    all.iter().try_for_each(|group| give(context, group, user))
}

/// The last admin stays an admin.
pub(crate) fn make_guest(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    if reach::is_guest(context.store, user)? || accounts::is_last_admin(context.store, user)? {
        return Ok(());
    }
    let of_guests = records_of(context.store, user)?.into_iter().filter(|group| group.role == Some(GroupRole::Guest));
    let kept = Vec::from_iter(of_guests.flat_map(|group| group.channels));
    guests::demote(context, user, |_, channel| Ok(kept.contains(channel)))
}

pub(crate) fn settle_admin(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    let Some(account) = accounts::find_active(context.store, user)? else { return Ok(()) };
    let is_given = reach::of(context.store, user)? == Reach::Team
        && !attributes::is_bot(context.store, user)?
        && records_of(context.store, user)?.iter().any(|group| group.role == Some(GroupRole::Admin));
    if is_given && !account.is_admin {
        context.store.put(key("a", &[user]), Vec::new());
        set_admin(context, user, true)?;
    } else if !is_given && is_admin_by_group(context.store, user)? {
        forget_admin(context.store, user);
        if account.is_admin && accounts::has_other_admin(context.store, user)? {
            set_admin(context, user, false)?;
        }
    }
    Ok(())
}

/// The group no longer makes admins, and its members lose the role that it has given them.
pub(crate) fn end_admin_role(context: &mut Context<'_, '_, '_>, group: &UserName) -> Result<(), Failure> {
    let Some(group) = super::find(context.store, group)?.filter(|group| group.role == Some(GroupRole::Admin)) else {
        return Ok(());
    };
    let members = super::all_members(context.store, &group.key)?;
    Group { role: None, ..group }.save(context);
    members.iter().try_for_each(|user| settle_admin(context, user))
}

pub(crate) fn is_admin_by_group(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    store.has(&key("a", &[user]))
}

/// The user's role no longer depends on a group, for example after an admin has set it.
pub(crate) fn forget_admin(store: &mut Overlay<'_>, user: &UserName) {
    store.delete(key("a", &[user]));
}
