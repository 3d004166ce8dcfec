//! The records of read positions: how far each user has read each conversation.
//!
//! A record is the id of a message and its revision: the timestamp of the operation that wrote it. A later entry has
//! higher revisions. A record from before cluster version 12 has only the id. `unread/ops.rs` moves positions.

use crate::request::context::Context;
use crate::table::kv::{ReadKv, Result};
use crate::table::overlay::{Overlay, damaged, decode, encode};
use crate::table::{keys, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;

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
    let keys = Vec::from_iter(channels.iter().map(|channel| keys::read_position(user, channel)));
    scan::each_with(kv, &keys, StoredPosition::of_record)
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
    let revision = if context.replays(OldRule::NoReadRevisions) { None } else { Some(context.at) };
    let record = match revision {
        Some(revision) => encode(&(id, revision)),
        None => encode(&id),
    };

    context.store.put(keys::read_position(user, channel), record);
    StoredPosition { id, revision }
}
