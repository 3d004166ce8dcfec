//! Channels: one record each, under its name.

use crate::changes::encode;
use crate::{Changes, Channel, ChannelName, Failure, Refusal, Result, Timestamp, UserName, keys};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ChannelRecord {
    created_at: Timestamp,
    created_by: UserName,
}

impl ChannelRecord {
    pub(crate) fn named(self, name: ChannelName) -> Channel {
        Channel { name, created_at: self.created_at, created_by: self.created_by }
    }
}

pub(crate) fn find(store: &Changes<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    let known = find_or_removed(store, name)?;
    let is_removed = known.is_some() && store.has(&keys::removed(name))?;
    Ok(known.filter(|_| !is_removed))
}

pub(crate) fn require_known(store: &Changes<'_>, name: &ChannelName) -> Result<Channel, Failure> {
    find(store, name)?.ok_or_else(|| Refusal::ChannelNotFound(name.clone()).into())
}

/// Also finds a removed channel, because the answer to a repeated request may refer to it.
pub(crate) fn find_or_removed(store: &Changes<'_>, name: &ChannelName) -> Result<Option<Channel>> {
    Ok(store.read::<ChannelRecord>(&keys::channel(name))?.map(|record| record.named(name.clone())))
}

/// Marks a channel as removed. Its record stays.
pub(crate) fn remove(store: &mut Changes<'_>, name: &ChannelName) {
    store.put(keys::removed(name), Vec::new());
}

/// Returns the channel, and whether it was missing. A removed channel is restored with its old record.
pub(crate) fn find_or_create(
    store: &mut Changes<'_>,
    name: &ChannelName,
    user: &UserName,
    at: Timestamp,
) -> Result<(Channel, bool)> {
    if let Some(channel) = find_or_removed(store, name)? {
        let is_removed = store.has(&keys::removed(name))?;
        if is_removed {
            store.delete(keys::removed(name));
        }
        return Ok((channel, is_removed));
    }
    let record = ChannelRecord { created_at: at, created_by: user.clone() };
    store.put(keys::channel(name), encode(&record));
    Ok((record.named(name.clone()), true))
}
