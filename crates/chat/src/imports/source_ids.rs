//! Finds the id that an imported message had at its source.

use super::id_of;
use crate::table::kv::{Direction, KeyRange, ReadKv, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::{keys, notes, scan};
use crate::types::model::MessageKey;
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use std::collections::BTreeMap;

const AHEAD_MAX: usize = 1_000;

fn posted_at(notes: &[Note]) -> Option<Timestamp> {
    notes.iter().find_map(|note| if let Note::PostedAt(at) = note { Some(*at) } else { None })
}

/// None for a message that was posted in this channel. A moved message was posted under this id in another one.
pub(crate) fn source_id(kv: &dyn ReadKv, (channel, id): MessageKey<'_>, notes: &[Note]) -> Result<Option<Timestamp>> {
    let Some(posted_at) = posted_at(notes) else { return Ok(None) };
    if notes::moved_from(notes).is_some() {
        return Ok(Some(posted_at));
    }
    let known = id_of(&Overlay::new(kv), channel, posted_at)?;
    Ok(known.filter(|known| *known == id).map(|_| posted_at))
}

/// Like `source_id`, for a walk through one channel. It reads ahead, because a scan costs a fraction of the lookups.
pub struct SourceIds<'c> {
    channel: &'c ChannelName,
    /// The local id for each id at the source.
    ahead: BTreeMap<Timestamp, Timestamp>,
    /// No scan goes back, so messages in another order cost no more than their lookups.
    scanned_through: Timestamp,
}

impl<'c> SourceIds<'c> {
    pub fn new(channel: &'c ChannelName) -> Self {
        Self { channel, ahead: BTreeMap::new(), scanned_through: Timestamp(0) }
    }

    /// For the next message of the walk.
    pub fn of_next(&mut self, kv: &dyn ReadKv, id: Timestamp, notes: &[Note]) -> Result<Option<Timestamp>> {
        if let Some(posted_at) = posted_at(notes).filter(|posted_at| *posted_at > self.scanned_through) {
            self.scan_from(kv, posted_at)?;
        }
        self.of(kv, id, notes)
    }

    /// For any message of the channel.
    pub fn of(&self, kv: &dyn ReadKv, id: Timestamp, notes: &[Note]) -> Result<Option<Timestamp>> {
        let scanned = posted_at(notes).filter(|posted_at| self.ahead.get(posted_at) == Some(&id));
        if scanned.is_some() { Ok(scanned) } else { source_id(kv, (self.channel, id), notes) }
    }

    fn scan_from(&mut self, kv: &dyn ReadKv, first: Timestamp) -> Result<()> {
        let from = keys::imported(self.channel, first);
        let range = KeyRange { from, to: Some(keys::imported(self.channel, Timestamp(u64::MAX))) };
        let pair = |key: &[u8], value: &[u8]| Ok((Timestamp(keys::number_of(key)?), decode(key, value)?));
        let found = scan::take(kv, &range, (AHEAD_MAX, Direction::Forward), pair)?;

        self.scanned_through = found.get(AHEAD_MAX - 1).map_or(Timestamp(u64::MAX), |(last, _)| *last);
        self.ahead = BTreeMap::from_iter(found);
        Ok(())
    }
}
