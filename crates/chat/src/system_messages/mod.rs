//! System messages inform the readers of a channel that its members, its topic or its privacy have changed, or that a
//! thread has left it.
//!
//! They are stored apart from the channel's messages. So they are unread for nobody, and no history, search or export has
//! them. They hold no text of a user, and they expire with the channel's messages.

use crate::channels;
use crate::request::context::Context;
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{compose, inclusive, number_of};
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::events::{Change, ChannelEdit};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One operation can add a whole group. Its message names only the first members.
const NAMED_MAX: usize = 10;

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SystemChange {
    MembersAdded,
    MembersRemoved,
    TopicChanged,
    MadePrivate,
    /// It holds the former id of the first message, which leads only the readers of the new channel there.
    ThreadMoved(Timestamp),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SystemMessage {
    /// The timestamp of the operation, which sorts among the ids of messages. One operation can cause several.
    pub id: Timestamp,
    pub at: Timestamp,
    pub change: SystemChange,
    /// `None` for the operator, and for a person whom the reader does not know.
    pub by: Option<UserName>,
    pub members: Vec<UserName>,
    /// How many further members the change concerns.
    pub others: u32,
}

fn key(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::SystemMessages, &[channel.as_str()], Some(id.0))
}

fn until(channel: &ChannelName, last: Timestamp) -> KeyRange {
    inclusive(key(channel, Timestamp(0)), &key(channel, last))
}

fn change_of(change: &Change) -> Option<(SystemChange, Option<&UserName>)> {
    match change {
        Change::MemberAdded { member, .. } => Some((SystemChange::MembersAdded, Some(member))),
        Change::MemberRemoved { member, .. } => Some((SystemChange::MembersRemoved, Some(member))),
        Change::ChannelEdited { edit: ChannelEdit::Topic, .. } => Some((SystemChange::TopicChanged, None)),
        Change::ChannelHidden { .. } => Some((SystemChange::MadePrivate, None)),
        Change::MessagesMoved { thread, has_arrived: false, .. } => Some((SystemChange::ThreadMoved(*thread), None)),
        _ => None,
    }
}

/// Runs after each operation, and derives its system messages from its events. So no operation can forget one.
pub(crate) fn record(context: &mut Context<'_, '_, '_>) {
    let mut by_channel = BTreeMap::<&ChannelName, BTreeMap<SystemChange, Vec<&UserName>>>::new();
    for event in context.own_events() {
        if let Some((change, member)) = change_of(&event.change)
            && !event.change.channel().is_direct()
        {
            by_channel.entry(event.change.channel()).or_default().entry(change).or_default().extend(member);
        }
    }

    let message = |(change, members): (SystemChange, Vec<&UserName>)| SystemMessage {
        id: context.at,
        at: context.wall,
        change,
        by: (*context.user != UserName::operator()).then(|| context.user.clone()),
        others: u32::try_from(members.len().saturating_sub(NAMED_MAX)).unwrap_or(u32::MAX),
        members: members.into_iter().take(NAMED_MAX).cloned().collect(),
    };
    let records = Vec::from_iter(by_channel.into_iter().map(|(channel, changes)| {
        (key(channel, context.at), encode(&Vec::from_iter(changes.into_iter().map(message))))
    }));
    for (key, record) in records {
        context.store.put(key, record);
    }
}

pub(crate) fn has_until(store: &Overlay<'_>, channel: &ChannelName, last: Timestamp) -> Result<bool> {
    Ok(!store.first_pairs(&until(channel, last), 1)?.is_empty())
}

/// Removes those of the oldest `limit` operations up to the timestamp `last`.
pub(crate) fn remove_until(
    store: &mut Overlay<'_>,
    channel: &ChannelName,
    last: Timestamp,
    limit: usize,
) -> Result<()> {
    for key in store.first_pairs(&until(channel, last), limit)?.into_keys() {
        store.delete(key);
    }
    Ok(())
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SystemMessagePage {
    /// The newest first.
    pub messages: Vec<SystemMessage>,
    /// The `before` of the next page, if there is one.
    pub next: Option<Timestamp>,
}

/// The system messages of the newest `limit` operations before an id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSystemMessages {
    pub channel: ChannelName,
    pub limit: u32,
    pub before: Option<Timestamp>,
}

impl Read for ReadSystemMessages {
    type Output = SystemMessagePage;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<SystemMessagePage, Failure> {
        channels::require_visible(store, reader, &self.channel)?;
        let range = until(&self.channel, Timestamp(self.before.map_or(u64::MAX, |before| before.0.saturating_sub(1))));
        let entry =
            |key: &[u8], value: &[u8]| Ok((Timestamp(number_of(key)?), decode::<Vec<SystemMessage>>(key, value)?));
        let (records, has_more) = scan::page(store.kv(), &range, (self.limit, Direction::Reverse), entry)?;
        let next = if has_more { records.last().map(|(id, _)| *id) } else { None };

        let mut messages = Vec::from_iter(records.into_iter().flat_map(|(_, all)| all.into_iter().rev()));
        if let Some(known) = reader.known_people(store)? {
            // A guest does not know former members.
            messages.retain_mut(|message| {
                let had_members = !message.members.is_empty();
                message.by.take_if(|by| !known.contains(by));
                message.members.retain(|member| known.contains(member));
                !had_members || !message.members.is_empty()
            });
        }
        Ok(SystemMessagePage { messages, next })
    }
}

#[cfg(test)]
mod tests;
