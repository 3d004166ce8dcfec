//! The records of read positions: how far each user has read each conversation.
//!
//! A record is the id of a message. From `Feature::ReadRevisions` on, its revision follows: the timestamp of the operation
//! that wrote it. A later entry has higher revisions. `unread/ops.rs` moves positions.

use crate::request::context::Context;
use crate::table::keys;
use crate::table::kv::{Direction, ReadKv, Result, Table};
use crate::table::overlay::{Overlay, damaged, decode, encode};
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use std::ops::ControlFlow;

/// So many positions are looked up one by one. A scan would also visit all of the user's positions between them.
const LOOKUPS_MAX: usize = 12;

tagged! {
    /// This encoding is for answers and idempotency keys. The record has its own.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct StoredPosition;
    Id(id: Timestamp),
    /// `None` if it was stored before cluster version 12.
    Revision(revision: Option<Timestamp>) = None,
}

impl StoredPosition {
    fn of_record(key: &[u8], record: &[u8]) -> Result<Self> {
        let (id, rest) = postcard::take_from_bytes(record).map_err(|error| damaged(key, error))?;
        let revision = if rest.is_empty() { None } else { Some(decode(key, rest)?) };
        Ok(Self { id, revision })
    }
}

/// One result for each of these sorted conversations. Takes a few lookups, or one scan. Checks no access.
pub(crate) fn of_each(
    kv: &dyn ReadKv,
    user: &UserName,
    channels: &[ChannelName],
) -> Result<Vec<Option<StoredPosition>>> {
    if channels.len() <= LOOKUPS_MAX {
        let store = Overlay::new(kv);
        return channels.iter().map(|channel| of(&store, user, channel)).collect();
    }

    let mut found = vec![None; channels.len()];
    let (Some(first), Some(last)) = (channels.first(), channels.last()) else { return Ok(found) };
    let range = keys::inclusive(keys::read_position(user, first), &keys::read_position(user, last));

    kv.scan(Table::Store, &range, Direction::Forward, &mut |key, record| {
        let name = key.rsplit(|byte| *byte == 0).nth(1).unwrap_or_default();
        if let Ok(place) = channels.binary_search_by(|channel| channel.as_str().as_bytes().cmp(name)) {
            found[place] = Some(StoredPosition::of_record(key, record)?);
        }
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(found)
}

/// Also sees the writes of the current entry.
pub(crate) fn of(store: &Overlay<'_>, user: &UserName, channel: &ChannelName) -> Result<Option<StoredPosition>> {
    let key = keys::read_position(user, channel);
    store.get(&key)?.map(|record| StoredPosition::of_record(&key, &record)).transpose()
}

/// The only writer of these records. Emits nothing.
pub(crate) fn put(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    channel: &ChannelName,
    id: Timestamp,
) -> StoredPosition {
    let revision = context.has(Feature::ReadRevisions).then_some(context.at);
    let record = match revision {
        Some(revision) => encode(&(id, revision)),
        None => encode(&id),
    };

    context.store.put(keys::read_position(user, channel), record);
    StoredPosition { id, revision }
}
