//! Records that a channel was made private, or was deleted. Most channels have no such record.
//!
//! The channel keeps its key and its messages, so either change is one write, whatever the size of the channel. Reads and
//! writes ask for the record in `reach.rs`. Gateways keep a copy of all records, by which they filter events.
//! `lifecycle` has the operations.

use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::events::{ACCOUNTS, Change, Event};
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How long an admin can restore a deleted channel.
const RESTORABLE_US: u64 = 30 * 24 * 3_600 * 1_000_000;

const CHANGED_AT: &[u8] = Family::RestrictionsChangedAt.prefix();

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restriction {
    /// The channel was public, and now only its members see it.
    pub is_private: bool,
    /// Nobody sees a deleted channel.
    pub deletion: Option<Deletion>,
    /// When the key went to a new channel. Earlier events belong to an erased one, and nobody gets them.
    pub reused_at: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deletion {
    pub at: Timestamp,
    pub by: UserName,
    pub stage: DeletionStage,
}

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeletionStage {
    Restorable,
    /// Some messages are gone already.
    Erasing,
    /// Nothing is left. The channel's names are free, except for the key of one that was made private.
    Erased,
}

impl Deletion {
    pub fn restorable_until(&self) -> Timestamp {
        Timestamp(self.at.0.saturating_add(RESTORABLE_US))
    }
}

impl Restriction {
    /// Whether every member of the team may see the channel.
    pub fn is_open(&self) -> bool {
        !self.is_private && self.deletion.is_none()
    }

    /// The deletion of a channel that still has data, and still holds its names.
    pub(crate) fn unfinished_deletion(&self) -> Option<&Deletion> {
        self.deletion.as_ref().filter(|deletion| deletion.stage != DeletionStage::Erased)
    }

    /// Refuses a new channel under this channel's key. The refusal repeats `name`, so it does not reveal the key behind a
    /// further name.
    ///
    /// The key of a private channel never becomes free. Webhooks, scheduled messages, imports and backups name a channel by
    /// its key, so they would carry private content into a later, public channel.
    pub(crate) fn require_free(&self, name: &ChannelName) -> Result<(), Refusal> {
        if self.is_private {
            Err(Refusal::NameTaken(name.clone()))
        } else if self.unfinished_deletion().is_some() {
            Err(Refusal::NameOfDeletedChannel(name.clone()))
        } else {
            Ok(())
        }
    }

    pub(crate) fn is_restorable(&self) -> bool {
        self.deletion.as_ref().is_some_and(|deletion| deletion.stage == DeletionStage::Restorable)
    }
}

/// The restrictions of all channels.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restrictions {
    /// `None` if no channel ever had a restriction.
    pub changed_at: Option<Timestamp>,
    pub by_channel: BTreeMap<ChannelName, Restriction>,
}

impl Restrictions {
    /// Whether a user who could otherwise see this channel may still see it.
    pub fn allow_channel(&self, channel: &ChannelName, is_member: bool) -> bool {
        self.by_channel.get(channel).is_none_or(|own| own.deletion.is_none() && (is_member || !own.is_private))
    }

    /// The same for an event. It is judged by today's restriction, so nobody catches up on a channel after losing it.
    pub fn allow_event(&self, event: &Event, is_member: bool) -> bool {
        let channel = event.change.channel();
        let Some(own) = self.by_channel.get(channel) else { return true };
        match event.change {
            Change::ChannelHidden { .. } => !is_member,
            Change::ChannelDeleted { .. } => is_member || !own.is_private,
            _ => self.allow_channel(channel, is_member) && Some(event.at) >= own.reused_at,
        }
    }

    /// Whether this change may have outdated the copy.
    pub fn are_changed_by(&self, change: &Change) -> bool {
        let may_return = change.creates_channel() || matches!(change, Change::ConversationOpened { .. });
        change.takes_channel_away() || (may_return && self.by_channel.contains_key(change.channel()))
    }

    /// Whether only members see this conversation.
    pub fn is_private(&self, channel: &ChannelName) -> bool {
        channel.is_generated() || self.by_channel.get(channel).is_some_and(|own| own.is_private)
    }

    /// The channels that were made private and are not deleted, by key.
    pub fn made_private(&self) -> impl Iterator<Item = &ChannelName> {
        self.by_channel.iter().filter(|(_, own)| own.is_private && own.deletion.is_none()).map(|(key, _)| key)
    }
}

fn key(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Restriction, &[channel.as_str()], None)
}

pub(crate) fn of(store: &Overlay<'_>, channel: &ChannelName) -> Result<Restriction> {
    if channel.is_direct() || *channel == *ACCOUNTS {
        return Ok(Restriction::default());
    }
    memo::recall(store.memo(), Fact::Restriction, channel, || Ok(store.read(&key(channel))?.unwrap_or_default()))
}

/// Whether only members see this conversation.
pub(crate) fn is_private(store: &Overlay<'_>, channel: &ChannelName) -> Result<bool> {
    Ok(channel.is_generated() || of(store, channel)?.is_private)
}

pub(crate) fn is_deleted(store: &Overlay<'_>, channel: &ChannelName) -> Result<bool> {
    Ok(of(store, channel)?.deletion.is_some())
}

pub(crate) fn put(store: &mut Overlay<'_>, channel: &ChannelName, restriction: &Restriction, at: Timestamp) {
    store.set(key(channel), (*restriction != Restriction::default()).then(|| encode(restriction)));
    store.put(CHANGED_AT.to_vec(), encode(&at));
}

pub(crate) fn changed_at(store: &Overlay<'_>) -> Result<Option<Timestamp>> {
    store.read(CHANGED_AT)
}

pub(crate) fn all(store: &Overlay<'_>) -> Result<Restrictions> {
    let mut by_channel = BTreeMap::new();
    for (key, value) in store.pairs(&under(Family::Restriction.prefix(), None))? {
        by_channel.insert(keys::name_of(&key, 1, ChannelName::new)?, decode(&key, &value)?);
    }
    Ok(Restrictions { changed_at: changed_at(store)?, by_channel })
}
