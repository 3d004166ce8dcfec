//! Checks the events that clients get against those that the oracle derives from the decided log (S6).
//!
//! Not here: the clients (`followers.rs`).

use super::checker::Checker;
use super::followers::EventKey;
use super::reference::Reference;
use lockstep_chat::{Channel, ChannelName, Found, Note, NotedMessage, Query, ReadMessage, Text, UserName};
use lockstep_protocol::feed::{ACCOUNTS, Change, Event, FeedEvent, Page, Position, Subject};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::operation::OperationError;
use std::collections::BTreeMap;

/// The events of a run, and which view each entry belongs to.
#[derive(Clone, Debug, Default)]
pub(super) struct Events {
    all: BTreeMap<EventKey, Event>,
    views: BTreeMap<Index, ViewNumber>,
    /// The first entry that raised the cluster version. No feed can begin before it.
    began: Option<Index>,
    /// For each channel, the last entry whose event reached a client.
    delivered: BTreeMap<ChannelName, Index>,
}

impl Events {
    /// Entries belong to this view from now on.
    pub(super) fn view(&mut self, entry: Index, view: ViewNumber) {
        self.views.insert(entry, view);
    }

    /// There are events from now on.
    pub(super) fn begin(&mut self, entry: Index) {
        self.began.get_or_insert(entry);
    }

    /// An operation changed something.
    pub(super) fn push(&mut self, entry: Index, event: Event) {
        let number = self.all.range((entry, 0)..).count();
        self.all.insert((entry, u32::try_from(number).unwrap_or(u32::MAX)), event);
    }

    /// Expects the events of the reference's last entry.
    pub(super) fn take_from(&mut self, reference: &Reference) -> Checked {
        let Some(view) = self.view_of(reference.state.index.before()) else { return Ok(()) };
        self.all.extend(reference.last_events(view)?.into_iter().map(|item| (item.id.sort_key(), item.event)));
        Ok(())
    }

    /// The last entry whose event in this channel reached a client. `None` stands for all channels.
    pub(super) fn known(&self, channel: Option<&ChannelName>) -> Index {
        match channel {
            Some(channel) => self.delivered.get(channel).copied().unwrap_or_default(),
            None => self.delivered.values().max().copied().unwrap_or_default(),
        }
    }

    fn view_of(&self, entry: Index) -> Option<ViewNumber> {
        self.views.range(..=entry).next_back().map(|(_, view)| *view)
    }

    /// Whether the user was a member of a private conversation after this event, as the events say.
    fn is_member(&self, channel: &ChannelName, user: &UserName, key: EventKey) -> bool {
        let changes = self.all.range(..=key).rev().map(|(_, event)| &event.change);
        let mut changes = changes.filter(|change| change.channel() == channel);
        let is = changes.find_map(|change| match change {
            Change::ConversationOpened { members, .. } => Some(members.contains(user)),
            Change::MemberAdded { member, .. } if member == user => Some(true),
            Change::MemberRemoved { member, .. } if member == user => Some(false),
            _ => None,
        });
        is.unwrap_or(false)
    }

    pub(super) fn after(&self, position: Position) -> impl Iterator<Item = (&EventKey, &Event)> {
        self.all.range((std::ops::Bound::Excluded(position.sort_key()), std::ops::Bound::Unbounded))
    }
}

/// A former member may still get earlier events. These show no text that was written later, and no star, reaction or
/// reply.
fn without_later_changes(found: Found, at: Timestamp) -> Found {
    let (mut found, mut notes) = found.split();
    if let Found::Message(message) = &mut found
        && message.channel.is_generated()
    {
        if notes.values().flatten().any(|note| matches!(note, Note::EditedAt(edited) if *edited > at)) {
            message.text = Text::deleted();
            notes.values_mut().for_each(|about| about.retain(|note| !matches!(note, Note::Extras(_))));
        }
        message.starred_by.clear();
        for about in notes.values_mut() {
            about.retain(|note| {
                !matches!(note, Note::Reactions(_) | Note::Replies { .. } | Note::DeletedReplies { .. })
            });
        }
        notes.retain(|_, about| !about.is_empty());
    }
    if notes.is_empty() { found } else { Found::WithNotes(found.into(), notes) }
}

impl Checker {
    /// Whether the event's message has expired. Clients may or may not get such an event.
    fn lacks_message(&self, event: &Event) -> bool {
        match &self.reference {
            Some(reference) => reference.lacks_subject(event),
            None => event.message().is_some_and(|id| self.oracle.is_removed(id)),
        }
    }

    /// Whether the position belongs to this history, and events were already recorded there.
    pub(super) fn has_events_after(&self, position: Position) -> bool {
        self.events.began.is_some_and(|began| began <= position.index)
            && self.events.view_of(position.index) == Some(position.view)
    }

    /// Checks the events that a data node read in the state after `applied`.
    pub(super) fn read_events(&self, page: &Page, applied: Index) -> Checked {
        page.events.iter().try_for_each(|item| {
            let channel = item.event.change.channel();
            let expected = match item.event.message() {
                Some(id) => self.oracle.query_all(&Query::Message(ReadMessage { id }), applied),
                None if *channel == *ACCOUNTS => return Ok(()), // The oracle does not model the subjects of accounts.
                None => {
                    let known = self.oracle.channel_or_removed(channel).cloned();
                    // Events of private conversations show no titles.
                    let shown = |known: Channel| match channel.is_generated() {
                        true => Found::Channel(known),
                        false => self.oracle.access.described(&known, applied).into(),
                    };
                    known.map(shown).ok_or_else(|| OperationError::ChannelNotFound { channel: channel.clone() })
                }
            };
            let shown = match &item.subject {
                Subject::Message(message, notes) => {
                    NotedMessage { message: message.clone(), notes: notes.clone() }.into()
                }
                other => match other.channel() {
                    Some(channel) => Found::from(channel),
                    None => return Ok(()),
                },
            };
            let expected = expected.map(|found| without_later_changes(found, item.event.at));
            require(expected.as_ref() == Ok(&shown), Invariant::Missed, || {
                format!("event {} shows {shown:?} in slot {applied}, and should show {expected:?}", item.id)
            })
        })
    }

    /// Checks that this event is the next one for a client at `before`.
    pub(super) fn check_next_event(&mut self, before: Position, item: &FeedEvent) -> Checked {
        let is_due = |(key, event): &(&EventKey, &Event)| **key == item.id.sort_key() || !self.lacks_message(event);
        let Some((key, event)) = self.events.after(before).find(is_due) else {
            return Err(Violation::new(
                Invariant::Missed,
                format!("a client at {before} gets the unknown event {item:?}"),
            ));
        };
        require((*key, event) == (item.id.sort_key(), &item.event), Invariant::Missed, || {
            format!("a client at {before} is told {item:?}, and {key:?} {event:?} comes next")
        })?;
        let view = self.events.view_of(item.id.index);
        require(view == Some(item.id.view), Invariant::Missed, || format!("{} belongs to view {view:?}", item.id))?;
        let known = self.events.delivered.entry(item.event.change.channel().clone()).or_default();
        *known = (*known).max(item.id.index);
        Ok(())
    }

    /// Checks a gateway's decision to show or hide an event. The gateway read the user's conversations at `as_of`.
    pub(super) fn shown_event(&self, user: &UserName, as_of: Index, item: &FeedEvent, is_shown: bool) -> Checked {
        let change = &item.event.change;
        let is_new = item.id.index > as_of;
        let until = if is_new { item.id.sort_key() } else { (as_of, u32::MAX) };
        let is_removed = is_new && matches!(change, Change::MemberRemoved { member, .. } if member == user);
        let channel = change.channel();
        let is_foreign = matches!(change, Change::ConversationRead { reader: one, .. } | Change::ConversationClosed { by: one, .. } | Change::InboxChanged { user: one } if one != user);
        let is_readable = !channel.is_generated() || is_removed || self.events.is_member(channel, user, until);
        let may_know = is_readable && !is_foreign;
        let rule = if may_know { Invariant::Missed } else { Invariant::WrongAnswer };
        require(is_shown == may_know, rule, || {
            let what = if is_shown { "is shown" } else { "is not shown" };
            format!("{user}, whose conversations were read after {as_of}, {what} {item:?}")
        })
    }

    /// Checks that a client skips no event when it moves from `before` to `after`.
    pub(super) fn passed_over(&self, before: Position, after: Position) -> Checked {
        let mut between = self.events.after(before).take_while(|(key, _)| **key <= after.sort_key());
        let missed = between.find(|(_, event)| !self.lacks_message(event));
        require(missed.is_none(), Invariant::Missed, || {
            format!("a client at {before} goes on from {after}, and misses {missed:?}")
        })
    }
}
