//! Removes expired messages of imports one by one.
//!
//! An import packs messages of many days into one block, and can put old ones behind young ones. So they are found by
//! their import records, which are sorted by the time of posting. These records stay, so a cursor skips the used ones.

use super::removal::Removal;
use crate::imports::records;
use crate::table::keys;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::names::ChannelName;
use crate::types::time::Timestamp;

/// The time of posting and the id of the next messages that were posted by `cutoff`. Some may be gone already.
pub(super) fn due(
    store: &Overlay<'_>,
    channel: &ChannelName,
    cutoff: Timestamp,
    limit: usize,
) -> Result<Vec<(Timestamp, Timestamp)>> {
    let from: Timestamp = store.read(&records::expired_before(channel))?.unwrap_or_default();
    if from > cutoff {
        return Ok(Vec::new());
    }
    let end = Timestamp(cutoff.0.saturating_add(1));
    let range = KeyRange { from: keys::imported(channel, from), to: Some(keys::imported(channel, end)) };
    let found = store.first_pairs(&range, limit)?;
    found.iter().map(|(key, id)| Ok((Timestamp(keys::number_of(key)?), decode(key, id)?))).collect()
}

pub(super) fn remove(
    store: &mut Overlay<'_>,
    removal: &mut Removal<'_>,
    cutoff: Timestamp,
    limit: usize,
) -> Result<()> {
    let channel = removal.channel;
    for (posted_at, id) in due(store, channel, cutoff, limit)? {
        // Every imported message has notes until it is removed.
        if store.has(&keys::notes(channel, id))? && !removal.remove_one(store, id)? {
            break;
        }
        store.put(records::expired_before(channel), encode(&Timestamp(posted_at.0.saturating_add(1))));
    }
    Ok(())
}
