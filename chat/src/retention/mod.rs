//! Retention: some channels keep their messages only for a limited time.
//!
//! An expired message is removed with its related records, except its import record. Its id is never reused. Replies
//! can outlive the first message of their thread. The cutoff comes from the log, so all replicas remove the same
//! messages.

use crate::overlay::decode;
use crate::{
    ChannelName, Details, Found, MessageKey, Note, Overlay, ReadKv, Result, Timestamp, conversations, files, imports,
    keys, mentions, messages, notes, reactions, scan, stars, threads, uploads,
};

/// Roughly how many messages one operation removes. Limited because nothing else is applied meanwhile.
const REMOVED_MAX: usize = 1_000;

/// From when the age of a message counts.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Age {
    SincePosted,
    /// Cluster version 9: since its id, unless the message was imported.
    SinceId,
}

impl Age {
    pub(crate) fn begins(self, kv: &dyn ReadKv, channel: &ChannelName, id: Timestamp) -> Result<Timestamp> {
        match self {
            Self::SincePosted => Ok(notes::posted_at(id, &notes::of(&Overlay::new(kv), channel, id)?)),
            Self::SinceId => imports::retained_since(kv, channel, id),
        }
    }
}

/// Removes the expired messages of a channel in whole blocks, oldest first. Stops at a block with an unexpired message.
pub(crate) fn remove_old(store: &mut Overlay<'_>, channel: &ChannelName, now: Timestamp, age: Age) -> Result<()> {
    let Some(retention_us) = conversations::details(store, channel)?.retention_us else { return Ok(()) };
    let cutoff = Timestamp(now.0.saturating_sub(retention_us));
    for block in messages::old_blocks(store.kv(), channel, (cutoff, age), REMOVED_MAX)? {
        for id in messages::remove_block(store, &block)? {
            remove(store, (channel, id))?;
        }
    }
    Ok(())
}

/// Removes the records that belong to a message.
pub(crate) fn remove(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    for note in notes::of(store, channel, id)? {
        match note {
            Note::Files(all) => all.iter().try_for_each(|file| files::remove(store, file.id))?,
            Note::Thread { first, .. } => {
                store.delete(keys::reply(channel, first, id));
                threads::forget(store, channel, id)?;
            }
            _ => {} // The records of other notes, if any, are removed below.
        }
    }
    mentions::remove(store, (channel, id))?;
    reactions::clear(store, (channel, id))?;
    stars::clear(store, (channel, id))?;
    for key in [keys::notes(channel, id), keys::text(channel, id), keys::extras(channel, id)] {
        store.delete(key);
    }
    Ok(())
}

/// The channels that hold a whole block of expired messages, and the channel of at most one abandoned upload.
pub(crate) fn expired(kv: &dyn ReadKv, now: Timestamp, age: Age) -> Result<Found> {
    let mut names = Vec::from_iter(uploads::abandoned_in(&Overlay::new(kv), now)?);
    let read = |key: &[u8], value: &[u8]| {
        Ok((keys::name_of(key, 1, ChannelName::new)?, decode::<Details>(key, value)?.retention_us))
    };
    for (channel, retention_us) in scan::all(kv, &keys::all_details(), read)? {
        let Some(retention_us) = retention_us else { continue };
        if !messages::old_blocks(kv, &channel, (Timestamp(now.0.saturating_sub(retention_us)), age), 1)?.is_empty() {
            names.push(channel);
        }
    }
    Ok(Found::ChannelsToExpire(names))
}
