//! Events tell clients about the changes that a log entry made.
//!
//! A stored event names the change and holds no text. Its [`Subject`] is read on sending. So the record stays
//! small, and a client never sees a text that was deleted meanwhile.
//!
//! The crate `protocol` decides the order of events, and how long they are kept.

use crate::overlay::damaged;
use crate::{
    Account, AccountChange, Channel, ChannelName, Details, Emoji, Found, Invalid, Message, Note, Overlay, Page, Query,
    ReadKv, Result, TableError, Text, Timestamp, UserName, accounts, channels, export, keys,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::sync::LazyLock;

/// The cluster version that introduced events.
pub const SINCE: u16 = 9;

/// How many messages are read ahead. A channel's messages are stored together, and events are mostly read in sequence.
const READ_AHEAD: u32 = 100;

/// The change that one operation made. A repeated star, reaction or membership has no event. `ChangeChannel` and
/// `ChangeUser` emit one even if the value is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The timestamp of the operation. For a post, this is the message id.
    pub at: Timestamp,
    /// The acting user.
    pub user: UserName,
    pub change: Change,
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// `is_first` means that the post created the channel.
    MessagePosted {
        channel: ChannelName,
        is_first: bool,
    },
    MessageStarred {
        channel: ChannelName,
        id: Timestamp,
    },
    MessageUnstarred {
        channel: ChannelName,
        id: Timestamp,
    },
    /// Not emitted if a post created the channel.
    ChannelCreated {
        channel: ChannelName,
    },
    ChannelRemoved {
        channel: ChannelName,
    },
    /// Gateways use it themselves, and do not pass it on to clients.
    Account(AccountChange),
    /// A private conversation began.
    ConversationOpened {
        channel: ChannelName,
        members: Vec<UserName>,
    },
    MemberAdded {
        channel: ChannelName,
        member: UserName,
    },
    MemberRemoved {
        channel: ChannelName,
        member: UserName,
    },
    /// A field of the channel's `Details` changed.
    ChannelChanged {
        channel: ChannelName,
    },
    /// The display name changed.
    UserChanged {
        user: UserName,
    },
    MessageEdited {
        channel: ChannelName,
        id: Timestamp,
    },
    MessageDeleted {
        channel: ChannelName,
        id: Timestamp,
    },
    /// A reaction was added (`on`) or removed.
    MessageReacted {
        channel: ChannelName,
        id: Timestamp,
        name: Emoji,
        on: bool,
    },
    /// `reader` has read the conversation up to message `id`. Sent only to this user.
    ConversationRead {
        channel: ChannelName,
        reader: UserName,
        id: Timestamp,
    },
    MessagesImported {
        channel: ChannelName,
    },
}

/// The pseudo-channel of account events.
pub static ACCOUNTS: LazyLock<ChannelName> = LazyLock::new(ChannelName::accounts);

impl Change {
    pub fn account(&self) -> Option<&AccountChange> {
        if let Self::Account(change) = self { Some(change) } else { None }
    }

    /// A stable name for programs.
    pub fn name(&self) -> &'static str {
        match self {
            Self::MessagePosted { .. } => "message_posted",
            Self::MessageStarred { .. } => "message_starred",
            Self::MessageUnstarred { .. } => "message_unstarred",
            Self::MessageEdited { .. } => "message_edited",
            Self::MessageDeleted { .. } => "message_deleted",
            Self::MessageReacted { on: true, .. } => "reaction_added",
            Self::MessageReacted { on: false, .. } => "reaction_removed",
            Self::ChannelCreated { .. } => "channel_created",
            Self::ChannelRemoved { .. } => "channel_removed",
            Self::Account(change) => change.name(),
            Self::ConversationOpened { .. } => "conversation_opened",
            Self::MemberAdded { .. } => "member_added",
            Self::MemberRemoved { .. } => "member_removed",
            Self::ChannelChanged { .. } => "channel_changed",
            Self::UserChanged { .. } => "user_changed",
            Self::ConversationRead { .. } => "conversation_read",
            Self::MessagesImported { .. } => "messages_imported",
        }
    }

    pub fn channel(&self) -> &ChannelName {
        match self {
            Self::MessagePosted { channel, .. }
            | Self::MessageStarred { channel, .. }
            | Self::MessageUnstarred { channel, .. }
            | Self::MessageEdited { channel, .. }
            | Self::MessageDeleted { channel, .. }
            | Self::MessageReacted { channel, .. }
            | Self::ChannelCreated { channel }
            | Self::ChannelRemoved { channel }
            | Self::ConversationOpened { channel, .. }
            | Self::MemberAdded { channel, .. }
            | Self::MemberRemoved { channel, .. }
            | Self::ChannelChanged { channel }
            | Self::MessagesImported { channel }
            | Self::ConversationRead { channel, .. } => channel,
            Self::Account(_) | Self::UserChanged { .. } => &ACCOUNTS,
        }
    }
}

/// The object that an event refers to, in its state when the event was read. See [`Subject::as_of`] for exceptions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Subject {
    Message(Message, Vec<Note>),
    Channel(Channel),
    /// The event itself holds all data of an account change.
    Account,
    WithDetails(Channel, Details),
    User(Account),
}

impl Subject {
    /// In a private conversation, hides the content that came after `event`, because a former member can still get
    /// earlier events. The time of a later edit or deletion stays visible.
    ///
    /// Current members get a new text with the event of the edit. Stars, reactions and the reply count are always
    /// hidden, because the subject does not tell their state at the time of the event.
    #[must_use]
    pub fn as_of(mut self, event: &Event) -> Self {
        if let Self::Message(message, notes) = &mut self
            && message.channel.is_private()
        {
            if notes.iter().any(|note| matches!(note, Note::EditedAt(at) if *at > event.at)) {
                message.text = Text::deleted();
                notes.retain(|note| !matches!(note, Note::Extras(_)));
            }
            message.starred_by.clear();
            notes.retain(|note| !matches!(note, Note::Reactions(_) | Note::HasReactions | Note::Replies { .. }));
        }
        self
    }
}

/// Reads the subjects of events from one state of the table.
pub struct Subjects<'k> {
    kv: &'k dyn ReadKv,
    /// Messages that were read ahead, oldest first.
    ahead: BTreeMap<ChannelName, VecDeque<(Message, Vec<Note>)>>,
}

impl<'k> Subjects<'k> {
    pub fn of(kv: &'k dyn ReadKv) -> Self {
        Self { kv, ahead: BTreeMap::new() }
    }

    /// The event must come from this table. Returns `None` if its message has expired.
    pub fn read(&mut self, event: &Event) -> Result<Option<Subject>> {
        Ok(self.read_now(event)?.map(|subject| subject.as_of(event)))
    }

    fn read_now(&mut self, event: &Event) -> Result<Option<Subject>> {
        let store = Overlay::new(self.kv);
        let missing = |key: &[u8]| damaged(key, "an event needs this missing record");
        Ok(Some(match &event.change {
            Change::MessagePosted { channel, .. } => return self.posted(channel, event.at),
            Change::MessageStarred { channel, id }
            | Change::MessageUnstarred { channel, id }
            | Change::MessageEdited { channel, id }
            | Change::MessageDeleted { channel, id }
            | Change::MessageReacted { channel, id, .. } => {
                let Ok(found) = export::query(self.kv, &Query::Message { id: *id })? else { return Ok(None) };
                let (found, mut notes) = found.split();
                let Found::Message(message) = found else { return Err(gone(channel, *id)) };
                Subject::Message(message, notes.remove(id).unwrap_or_default())
            }
            Change::ChannelCreated { channel }
            | Change::ChannelRemoved { channel }
            | Change::ConversationOpened { channel, .. }
            | Change::MemberAdded { channel, .. }
            | Change::MemberRemoved { channel, .. }
            | Change::ChannelChanged { channel }
            | Change::MessagesImported { channel }
            | Change::ConversationRead { channel, .. } => {
                let found = channels::find_including_removed(&store, channel)?
                    .ok_or_else(|| missing(&keys::channel(channel)))?;
                // A removed member may still read this event, and must not see a newer title.
                let details = if channel.is_private() { None } else { store.read(&keys::details(channel))? };
                match details {
                    Some(details) => Subject::WithDetails(found, details),
                    None => Subject::Channel(found),
                }
            }
            Change::UserChanged { user } => {
                Subject::User(accounts::find_account(&store, user)?.ok_or_else(|| missing(&keys::account(user)))?)
            }
            Change::Account(_) => Subject::Account,
        }))
    }

    fn posted(&mut self, channel: &ChannelName, id: Timestamp) -> Result<Option<Subject>> {
        let next = self.ahead.get(channel).and_then(VecDeque::front);
        if next.is_none_or(|(message, _)| message.id != id) {
            let ahead = self.read_ahead(channel, id)?;
            self.ahead.insert(channel.clone(), ahead);
        }
        let next = self.ahead.get_mut(channel).and_then(|ahead| ahead.pop_front_if(|(message, _)| message.id == id));
        Ok(next.map(|(message, notes)| Subject::Message(message, notes)))
    }

    /// Reads up to `READ_AHEAD` messages, starting at `id`.
    fn read_ahead(&self, channel: &ChannelName, id: Timestamp) -> Result<VecDeque<(Message, Vec<Note>)>> {
        let after = id.0.checked_sub(1).map(Timestamp);
        let page = Page { limit: READ_AHEAD, before: None, after, ascending: true };
        let found = export::query(self.kv, &Query::History { channel: channel.clone(), page })?;
        // The undo of an import can remove a channel whose other messages have expired.
        let Ok(found) = found else { return Ok(VecDeque::new()) };
        let (found, mut notes) = found.split();
        let Found::Messages { messages, .. } = found else { return Err(gone(channel, id)) };
        let all = messages.iter().map(|one| Ok((one.to_message()?, notes.remove(&one.id).unwrap_or_default())));
        all.collect::<Result<_, Invalid>>().map_err(|invalid| damaged(&keys::channel(channel), invalid))
    }
}

fn gone(channel: &ChannelName, id: Timestamp) -> TableError {
    damaged(&keys::segment(channel, id), "an event refers to a missing message")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::names::Extras;

    #[test]
    fn a_private_event_shows_no_extras_of_a_later_edit() {
        let (channel, user, id) = (ChannelName::of_private(Default::default()), UserName::anonymous(), Timestamp(1));
        let event = Event {
            at: Timestamp(2),
            user: user.clone(),
            change: Change::MessageEdited { channel: channel.clone(), id },
        };
        let message = Message { id, channel, user, text: Text::new("secret").expect("a text"), starred_by: Vec::new() };
        let notes = vec![Note::EditedAt(Timestamp(3)), Note::Extras(Extras::new(r#"{"secret":1}"#).expect("JSON"))];
        assert!(!format!("{:?}", Subject::Message(message, notes).as_of(&event)).contains("secret"));
    }
}
