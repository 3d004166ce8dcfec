//! Retention: some channels keep their messages only for a limited time.
//!
//! A message's age counts from its `posted_at`. If the clock was behind when the message was posted, its age counts
//! from the cluster's last write before the clock went back. The cutoff comes from the log, so all replicas remove the
//! same messages.
//!
//! An expired message is removed with its related records, except its import record. Its id is never reused. If it
//! begins a thread that still has replies, it leaves a placeholder (`threads/expired.rs`), which keeps the author and
//! the time, accepts new replies, and is removed with the last reply. An open alert stays, with the other messages of
//! its block.

mod imported;
mod moved;
pub mod ops;
pub mod reads;
mod removal;

use crate::channels::conversations::{self, Details};
use crate::files::uploads;
use crate::request::context::Context;
use crate::request::operation::Done;
use crate::table::failure::Failure;
use crate::table::kv::{ReadKv, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::{blocks, keys, notes, scan};
use crate::threads;
use crate::types::feature::Feature;
use crate::types::model::MessageKey;
use crate::types::names::ChannelName;
use crate::types::time::Timestamp;
use crate::{alerts, imports, lifecycle, system_messages};
use removal::Removal;
use std::collections::BTreeSet;

/// Roughly how many messages one operation removes. Limited because nothing else is applied meanwhile.
const REMOVED_MAX: usize = 1_000;

/// From when the age of a message counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Age {
    SincePosted,
    /// Cluster version 9: since its id, unless the message was imported.
    SinceId,
}

impl Age {
    /// A `posted_at` before the id means that ids were ahead, or that the clock was behind. Only an id in the future
    /// proves the first. In doubt, the message stays longer.
    fn begins(self, kv: &dyn ReadKv, (channel, id): MessageKey<'_>, now: Timestamp) -> Result<Timestamp> {
        match self {
            Self::SincePosted if id > now => Ok(notes::posted_at(id, &notes::of(&Overlay::new(kv), channel, id)?)),
            Self::SincePosted | Self::SinceId => imports::retained_since(kv, channel, id),
        }
    }
}

/// Removes abandoned uploads, and the expired messages of a channel. It also goes on with the erasure of a deleted one.
pub(crate) fn expire(
    context: &mut Context<'_, '_, '_>,
    channel: &ChannelName,
    now: Timestamp,
    age: Age,
) -> Result<Done, Failure> {
    uploads::remove_abandoned(context.store, now)?;
    if lifecycle::is_due_for_erasure(context.store, channel, now)? {
        lifecycle::erase_some(context, channel)?;
    } else {
        remove_old(context, channel, now, age)?;
    }
    Ok(context.done())
}

/// Removes the expired messages of a channel in whole blocks, oldest first. Stops at a block with an unexpired message.
/// Once no whole block is left, it removes single imported and moved messages.
fn remove_old(context: &mut Context<'_, '_, '_>, channel: &ChannelName, now: Timestamp, age: Age) -> Result<()> {
    let store = &mut *context.store;
    let Some(retention_us) = conversations::details(store, channel)?.retention_us else { return Ok(()) };
    let cutoff = Timestamp(now.0.saturating_sub(retention_us));
    let kv = store.kv();
    let kept = kept_in(store, channel)?;
    let old = blocks::old_blocks(kv, channel, cutoff, &kept, |id| age.begins(kv, (channel, id), now), REMOVED_MAX)?;

    let mut removal = Removal::of(channel);
    for block in &old {
        for (id, author) in blocks::remove_block(store, block)? {
            removal.remove_records(store, id, author)?;
        }
    }
    if old.is_empty() && age == Age::SincePosted {
        imported::remove(store, &mut removal, cutoff, REMOVED_MAX)?;
        moved::remove(store, &mut removal, cutoff, REMOVED_MAX)?;
    }
    system_messages::remove_until(store, channel, cutoff, REMOVED_MAX)?;

    if context.has(Feature::ExpiredThreads) {
        removal.repair_threads(context.store, context.at)?;
    }
    Ok(())
}

/// The messages that stay regardless of their age: open alerts, and the placeholders of threads.
fn kept_in(store: &Overlay<'_>, channel: &ChannelName) -> Result<BTreeSet<Timestamp>> {
    let mut kept = alerts::open_in(store, channel)?;
    kept.extend(threads::expired::placeholders(store, channel)?);
    Ok(kept)
}

/// The channels that have work for `expire`, and the channel of at most one abandoned upload.
pub(crate) fn expired(kv: &dyn ReadKv, now: Timestamp, age: Age) -> Result<Vec<ChannelName>> {
    let mut names = Vec::from_iter(uploads::abandoned_in(&Overlay::new(kv), now)?);
    names.extend(lifecycle::due_for_erasure(&Overlay::new(kv), now)?);
    let read = |key: &[u8], value: &[u8]| {
        Ok((keys::name_of(key, 1, ChannelName::new)?, decode::<Details>(key, value)?.retention_us))
    };
    for (channel, retention_us) in scan::all(kv, &keys::all_details(), read)? {
        let Some(retention_us) = retention_us else { continue };
        let cutoff = Timestamp(now.0.saturating_sub(retention_us));
        let store = Overlay::new(kv);
        let kept = kept_in(&store, &channel)?;
        if !blocks::old_blocks(kv, &channel, cutoff, &kept, |id| age.begins(kv, (&channel, id), now), 1)?.is_empty()
            || age == Age::SincePosted && !imported::due(&store, &channel, cutoff, 1)?.is_empty()
            || !moved::due(&store, &channel, cutoff, 1)?.is_empty()
            || system_messages::has_until(&store, &channel, cutoff)?
        {
            names.push(channel);
        }
    }
    Ok(names)
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod thread_tests;
