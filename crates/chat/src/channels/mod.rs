//! Channels: one record each, under its name.

pub mod attributes;
pub mod bindings;
pub mod closing;
pub mod conversations;
pub mod memberships;
pub mod ops;
pub mod positions;
pub mod reads;
pub mod renames;
pub mod titles;

use crate::request::context::Context;
use crate::request::reach;
use crate::request::read::Reader;
use crate::request::restrictions::{self, Restriction};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::model::Channel;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;

/// Joins the name, which is in the key, with the stored record.
pub(crate) fn named(name: ChannelName, (created_at, created_by): (Timestamp, UserName)) -> Channel {
    Channel { name, created_at, created_by }
}

fn read(store: &Overlay<'_>, name: &ChannelName, key: fn(&ChannelName) -> Vec<u8>) -> Result<Option<Channel>> {
    Ok(store.read(&key(name))?.map(|record| named(name.clone(), record)))
}

pub(crate) fn find(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    let known = read(store, name, keys::channel)?;
    let is_removed = known.is_some() && store.has(&keys::removed(name))?;
    Ok(if is_removed { None } else { known })
}

/// Also finds a deleted channel until it is erased. Such a channel still holds its names.
pub(crate) fn find_including_deleted(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    let Some(channel) = read(store, name, keys::channel)? else { return Ok(None) };
    let is_kept = !store.has(&keys::removed(name))? || restrictions::of(store, name)?.unfinished_deletion().is_some();
    Ok(is_kept.then_some(channel))
}

/// Refuses the key of a deleted channel, and that of one which was made private. Every operation that may create a channel
/// must call this, unless it writes to an existing one.
pub(crate) fn require_free_key(store: &Overlay<'_>, key: &ChannelName) -> Result<(), Failure> {
    Ok(restrictions::of(store, key)?.require_free(key)?)
}

pub(crate) fn require_known(store: &Overlay<'_>, name: &ChannelName) -> Result<Channel, Failure> {
    if let Some(channel) = find(store, name)? {
        return Ok(channel);
    }
    renames::require_key(store, name)?;
    Err(Refusal::ChannelNotFound(name.clone()).into())
}

/// The sorted keys of these public channels, each once. Any name of a channel counts.
pub(crate) fn public_keys(store: &Overlay<'_>, names: &[ChannelName]) -> Result<Vec<ChannelName>, Failure> {
    let mut found = Vec::new();
    for name in names {
        let key = renames::key_of(store, name)?;
        require(!restrictions::is_private(store, &key)?, Refusal::ChannelNotFound(name.clone()))?;
        found.push(require_known(store, &key)?.name);
    }
    found.sort();
    found.dedup();
    Ok(found)
}

/// Also finds a removed channel, because the answer to a repeated request may refer to it.
pub(crate) fn find_including_removed(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    match read(store, name, keys::channel)? {
        None => read(store, name, keys::former_channel),
        known => Ok(known),
    }
}

/// Moves the record out of the list of channels.
pub(crate) fn set_aside(store: &mut Overlay<'_>, Channel { name, created_at, created_by }: &Channel) {
    store.delete(keys::channel(name));
    store.put(keys::former_channel(name), encode(&(created_at, created_by)));
}

/// Returns the channel, and whether it was missing. A removed channel is restored with its old record.
pub(crate) fn find_or_create(
    context: &mut Context<'_, '_, '_>,
    name: &ChannelName,
    user: &UserName,
) -> Result<(Channel, bool)> {
    if let Some(channel) = find(context.store, name)? {
        return Ok((channel, false));
    }
    // An erased channel does not return. Its key goes to a new one.
    if restrictions::is_deleted(context.store, name)? {
        context.store.delete(keys::former_channel(name));
        let restriction = Restriction { reused_at: Some(context.at), ..Restriction::default() };
        restrictions::put(context.store, name, &restriction, context.at);
    }

    if let Some(channel) = read(context.store, name, keys::channel)? {
        context.store.delete(keys::removed(name));
        restore(context, name, user)?;
        return Ok((channel, true));
    }
    let former = context.store.read(&keys::former_channel(name))?;
    if former.is_some() {
        context.store.delete(keys::former_channel(name));
        restore(context, name, user)?;
    }
    let record = former.unwrap_or_else(|| (context.at, user.clone()));
    context.store.put(keys::channel(name), encode(&record));
    Ok((named(name.clone(), record), true))
}

fn restore(context: &mut Context<'_, '_, '_>, name: &ChannelName, user: &UserName) -> Result<()> {
    if !context.replays(OldRule::NoNameTimes) && !name.is_generated() {
        context.store.put(keys::name_taken(name), encode(&context.at));
    }
    if !context.replays(OldRule::RestoreKeepsGuests) && !name.is_direct() {
        drop_limited_members(context, name)?;
    }
    memberships::relist_for_all(context.store, name, user)
}

/// No list shows a removed channel, so no admin could take it from a guest or an invited app.
fn drop_limited_members(context: &mut Context<'_, '_, '_>, name: &ChannelName) -> Result<()> {
    for member in memberships::all_members(context.store, name)? {
        if reach::of(context.store, &member)? != Reach::Team {
            memberships::remove_member(context.store, name, &member)?;
            // An open stream may still have the channel. `MemberRemoved` would reveal to its client the new one.
            context.emit_rights_of(&member);
        }
    }
    Ok(())
}

/// The conversation, if it exists and the reader may see it.
pub(crate) fn require_visible(store: &Overlay<'_>, reader: Reader<'_>, name: &ChannelName) -> Result<Channel, Failure> {
    let found = find(store, name)?;
    // The refusal of `require_known` names the key behind a further name, so it needs the same right.
    let key = if found.is_some() { name.clone() } else { renames::key_of(store, name)? };
    require(reader.may_see(store, &key)?, Refusal::ChannelNotFound(name.clone()))?;
    found.map_or_else(|| require_known(store, name), Ok)
}

/// Like `require_visible`. It hides a channel outside of the grant also behind another name.
pub(crate) fn require_granted(store: &Overlay<'_>, reader: Reader<'_>, name: &ChannelName) -> Result<(), Failure> {
    require(reader.is_granted(store, &renames::key_of(store, name)?)?, Refusal::ChannelNotFound(name.clone()))?;
    require_visible(store, reader, name).map(drop)
}

#[cfg(test)]
mod owner_tests;
#[cfg(test)]
mod tests;
