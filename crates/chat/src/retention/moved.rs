//! Removes expired messages that have moved into a channel. They lie behind younger ones, so an index by time finds them.

use super::removal::Removal;
use crate::table::keys;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::Overlay;
use crate::types::names::ChannelName;
use crate::types::time::Timestamp;

/// The ids of the earliest such messages that were posted by `cutoff`.
pub(super) fn due(
    store: &Overlay<'_>,
    channel: &ChannelName,
    cutoff: Timestamp,
    limit: usize,
) -> Result<Vec<Timestamp>> {
    let from = keys::moved_by_time(channel, Timestamp(0), Timestamp(0));
    let range = KeyRange { from, to: Some(keys::moved_by_time(channel, cutoff, Timestamp(u64::MAX))) };
    store.first_pairs(&range, limit)?.keys().map(|key| keys::number_of(key).map(Timestamp)).collect()
}

pub(super) fn remove(
    store: &mut Overlay<'_>,
    removal: &mut Removal<'_>,
    cutoff: Timestamp,
    limit: usize,
) -> Result<()> {
    for id in due(store, removal.channel, cutoff, limit)? {
        removal.remove_one(store, id)?;
    }
    Ok(())
}
