//! Channels: one record each, under its name.

use crate::kv::{Direction, Table};
use crate::overlay::{decode, encode};
use crate::scan::Capacity;
use crate::{
    Channel, ChannelName, Failure, Found, Overlay, ReadKv, Refusal, Result, Timestamp, UserName, conversations, keys,
    memberships, scan,
};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Joins the name, which is in the key, with the stored record.
fn named(name: ChannelName, (created_at, created_by): (Timestamp, UserName)) -> Channel {
    Channel { name, created_at, created_by }
}

pub(crate) fn find(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    let known = find_including_removed(store, name)?;
    let is_removed = known.is_some() && store.has(&keys::removed(name))?;
    Ok(known.filter(|_| !is_removed))
}

pub(crate) fn require_known(store: &Overlay<'_>, name: &ChannelName) -> Result<Channel, Failure> {
    find(store, name)?.ok_or_else(|| Refusal::ChannelNotFound(name.clone()).into())
}

/// Also finds a removed channel, because the answer to a repeated request may refer to it.
pub(crate) fn find_including_removed(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    Ok(store.read(&keys::channel(name))?.map(|record| named(name.clone(), record)))
}

/// Returns the channel, and whether it was missing. A removed channel is restored with its old record.
pub(crate) fn find_or_create(
    store: &mut Overlay<'_>,
    name: &ChannelName,
    user: &UserName,
    at: Timestamp,
) -> Result<(Channel, bool)> {
    if let Some(channel) = find_including_removed(store, name)? {
        let is_removed = store.has(&keys::removed(name))?;
        if is_removed {
            store.delete(keys::removed(name));
            memberships::set_listed_for_all(store, name, true)?;
        }
        return Ok((channel, is_removed));
    }
    let record = (at, user.clone());
    store.put(keys::channel(name), encode(&record));
    Ok((named(name.clone(), record), true))
}

/// A page of public channels, by name.
pub(crate) fn list(kv: &dyn ReadKv, limit: u32, after: Option<&ChannelName>) -> Result<Found> {
    let removed = BTreeSet::from_iter(scan::all(kv, &keys::all_removed(after), |key, _| Ok(key[1..].to_vec()))?);
    let (mut channels, mut room) = (Vec::new(), Capacity::of(limit));
    kv.scan(Table::Store, &keys::channels(after), Direction::Forward, &mut |key, value| {
        if removed.contains(&key[1..]) {
            return Ok(ControlFlow::Continue(()));
        }
        let taken = room.take(value.len());
        if taken.is_continue() {
            channels.push(named(keys::name_of(key, 0, ChannelName::new)?, decode(key, value)?));
        }
        Ok(taken)
    })?;
    let names = Vec::from_iter(channels.iter().map(|channel| channel.name.clone()));
    conversations::with_details(kv, Found::Channels { channels, has_more: room.has_more }, &names)
}
