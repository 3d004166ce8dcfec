//! Events notify clients of the changes that a log entry made.
//!
//! A stored event names the change and holds no text. Its [`Subject`] is read on sending. So the record stays
//! small, and a client never sees a text that was deleted meanwhile.
//!
//! The crate `protocol` decides the order of events, and how long they are kept.

use crate::accounts::Account;
use crate::accounts::attributes::Profile;
use crate::channels::attributes::ChannelAttributes;
use crate::channels::conversations::Details;
use crate::channels::reads::DescribedChannel;
use crate::messages::answers::{MessagePage, NotedMessage};
use crate::messages::reads::{ReadHistory, ReadMessage};
use crate::request::restrictions;
use crate::table::kv::{ReadKv, Result, TableError};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, damaged, encode};
use crate::table::{keys, notes, scan};
use crate::types::extras;
use crate::types::model::{Channel, Message, Page};
use crate::types::names::{ChannelName, Invalid, Text, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use crate::{channels, export, inbox};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

pub use crate::types::events::{ACCOUNTS, Change, Event};

/// How many messages are read ahead, from a channel's second post on. Its messages are stored together, but a page
/// takes about six scans, and a single message only one.
const READ_AHEAD: u32 = 100;
/// After this many bytes, messages are read one by one. Otherwise events of many channels would each read and keep a
/// full page.
const READ_AHEAD_BYTES_MAX: usize = 2 << 20;

/// The object that an event refers to, in its state when the event was read. See [`Subject::as_of`] for exceptions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Subject {
    Message(Message, Vec<Note>),
    Channel(Channel),
    /// The event itself holds all data of a change of an account or of the team.
    Account,
    WithDetails(Channel, Details),
    User(Account),
    /// A channel that has attributes.
    DescribedChannel(Box<DescribedChannel>),
    /// An account that has public attributes.
    Profile(Box<Profile>),
}

impl From<DescribedChannel> for Subject {
    fn from(described: DescribedChannel) -> Self {
        match described {
            DescribedChannel { ref attributes, .. } if !attributes.is_empty() => {
                Self::DescribedChannel(described.into())
            }
            DescribedChannel { channel, details: Some(details), .. } => Self::WithDetails(channel, details),
            DescribedChannel { channel, details: None, .. } => Self::Channel(channel),
        }
    }
}

impl From<Profile> for Subject {
    fn from(profile: Profile) -> Self {
        if profile.attributes.is_empty() { Self::User(profile.account) } else { Self::Profile(profile.into()) }
    }
}

impl Subject {
    /// The subject of an event about a conversation, whichever variant carries it.
    pub fn channel(&self) -> Option<DescribedChannel> {
        let (channel, details) = match self {
            Self::DescribedChannel(described) => return Some((**described).clone()),
            Self::Channel(channel) => (channel.clone(), None),
            Self::WithDetails(channel, details) => (channel.clone(), Some(details.clone())),
            Self::Message(..) | Self::Account | Self::User(_) | Self::Profile(_) => return None,
        };
        Some(DescribedChannel { channel, details, attributes: Default::default() })
    }

    /// The subject of an event about a user, whichever variant carries it.
    pub fn profile(&self) -> Option<Profile> {
        match self {
            Self::Profile(profile) => Some((**profile).clone()),
            Self::User(account) => Some(Profile { account: account.clone(), attributes: Default::default() }),
            Self::Message(..)
            | Self::Channel(_)
            | Self::Account
            | Self::WithDetails(..)
            | Self::DescribedChannel(_) => None,
        }
    }

    /// Whether the message has a name of its own. It may then be new for its author (`inbox/senders.rs`).
    pub fn has_sender_name(&self) -> bool {
        let Self::Message(_, notes) = self else { return false };
        let is_name =
            |note: &Note| matches!(note, Note::Extras(json) if extras::has_sender_name(json.as_str().as_bytes()));
        notes.iter().any(is_name)
    }

    /// The channel that the message's forwarded copy names. A reader with a limited reach may not see it.
    pub fn forwarded_from(&self) -> Option<&ChannelName> {
        let Self::Message(_, notes) = self else { return None };
        notes.iter().find_map(|note| if let Note::Forward(copy) = note { copy.channel.as_ref() } else { None })
    }

    /// Removes the channel of `forwarded_from`.
    pub fn hide_source(&mut self) {
        let Self::Message(_, notes) = self else { return };
        for note in notes {
            if let Note::Forward(copy) = note {
                copy.channel = None;
            }
        }
    }

    /// The approximate memory use of the texts and lists in the subject.
    pub fn bytes(&self) -> usize {
        match self {
            Self::Message(message, notes) => message_bytes(message, notes),
            Self::WithDetails(_, details) => details.bytes(),
            Self::DescribedChannel(described) => encode(described).len(),
            Self::Profile(profile) => encode(profile).len(),
            Self::Channel(_) | Self::Account | Self::User(_) => 0,
        }
    }

    /// Whether [`Self::as_of`] hides the text.
    pub fn hides_text(&self, event: &Event) -> bool {
        let Self::Message(message, notes) = self else { return false };
        message.channel.is_generated() && notes::text_changed_at(notes) > Some(event.at)
    }

    /// Whether the event brings a whole new message. A streamed message arrives with its end, and not with its post.
    pub fn arrives_with(&self, event: &Event) -> bool {
        let Self::Message(_, notes) = self else { return false };
        match event.change {
            Change::MessagePosted { .. } => notes::growing(notes).is_none() && notes::stream_end(notes).is_none(),
            _ => matches!(event.change, Change::MessageFinished { .. }),
        }
    }

    /// In a private conversation, hides the content that came after `event`, because a former member can still get
    /// earlier events. The time of a later edit or deletion stays visible.
    ///
    /// Current members get a new text with the event of the edit. Stars, reactions and the reply count are always
    /// hidden, because the subject does not reveal their state at the time of the event.
    #[must_use]
    pub fn as_of(mut self, event: &Event) -> Self {
        let hides_text = self.hides_text(event);
        if let Self::Message(message, notes) = &mut self
            && message.channel.is_generated()
        {
            if hides_text {
                message.text = Text::deleted();
                notes.retain(|note| !matches!(note, Note::Extras(_) | Note::Preview(_)));
            }
            message.starred_by.clear();
            notes.retain(|note| !matches!(note, Note::Alert(alert) if alert.changed_at > event.at));
            notes.retain(|note| !matches!(note, Note::Poll(poll) if poll.changed_at > event.at));
            for note in notes.iter_mut() {
                match note {
                    Note::Call(call) => call.hide_after(event.at),
                    Note::Growing(growing) if hides_text => growing.status = None,
                    _ => {}
                }
            }
            notes.retain(|note| !matches!(note, Note::Reactions(_) | Note::HasReactions));
            notes.retain(|note| !matches!(note, Note::Replies { .. } | Note::DeletedReplies { .. }));
        }
        self
    }
}

fn message_bytes(message: &Message, notes: &[Note]) -> usize {
    const STAR_BYTES: usize = 24;
    message.text.as_str().len() + STAR_BYTES * message.starred_by.len() + notes.iter().map(Note::bytes).sum::<usize>()
}

/// The users whose inbox a post, an edit or a deletion may change, sorted: those whom the message names, and those who
/// follow or followed its thread. For a restored channel, its members. Some of them may not read the event.
/// The key of a mentioned group stands for its members. With `only`, it looks up that user alone.
pub fn concerned(kv: &dyn ReadKv, event: &Event, only: Option<&UserName>) -> Result<Vec<UserName>> {
    let store = Overlay::new(kv);
    let channel = event.change.channel();
    let mut users = Vec::new();
    if let Change::MessagePosted { .. }
    | Change::MessageEdited { .. }
    | Change::MessageDeleted { .. }
    | Change::MessageFinished { .. } = event.change
        && let Some(id) = event.message()
    {
        users.extend(inbox::mentions::named_by(&store, (channel, id))?.into_iter().flatten());
        match only {
            Some(user) => users.extend(inbox::group_mentions::reaches(&store, user, id)?.then(|| user.clone())),
            None => users.extend(inbox::group_mentions::named_by(&store, id)?),
        }
        if let Some((thread, _)) = notes::thread(&notes::of(&store, channel, id)?) {
            let followers = inbox::keys::participants(thread);
            match only {
                Some(user) => users.extend(store.has(&followers.key(user))?.then(|| user.clone())),
                None => users.extend(followers.users(kv, None, usize::MAX)?),
            }
        }
    }
    if event.change.creates_channel() {
        users.extend(scan::all(kv, &keys::members(channel, None), |key, _| keys::member_of(key))?);
    }
    users.retain(|user| only.is_none_or(|only| only == user));
    users.sort_unstable();
    users.dedup();
    Ok(users)
}

pub fn is_member(kv: &dyn ReadKv, channel: &ChannelName, user: &UserName) -> Result<bool> {
    channels::conversations::is_member(&Overlay::new(kv), channel, user)
}

fn missing(key: &[u8]) -> TableError {
    damaged(key, "an event needs this missing record")
}

/// Reads the subjects of events from one state of the table.
pub struct Subjects<'k> {
    kv: &'k dyn ReadKv,
    /// Messages that were read ahead, oldest first.
    ahead: BTreeMap<ChannelName, VecDeque<(Message, Vec<Note>)>>,
    /// The size of all that `read_ahead` has returned.
    read_bytes: usize,
    /// Many read positions of one page name the same conversation, and only one page at a time has the memo.
    conversations: BTreeMap<ChannelName, Subject>,
}

impl<'k> Subjects<'k> {
    pub fn of(kv: &'k dyn ReadKv) -> Self {
        Self { kv, ahead: BTreeMap::new(), read_bytes: 0, conversations: BTreeMap::new() }
    }

    /// The event must come from this table. Returns `None` if its message has expired or moved, if its account was deleted,
    /// or if a later piece of a streamed message has replaced it.
    pub fn read(&mut self, event: &Event) -> Result<Option<Subject>> {
        Ok(self.read_now(event)?.map(|subject| subject.as_of(event)))
    }

    fn read_now(&mut self, event: &Event) -> Result<Option<Subject>> {
        let store = Overlay::new(self.kv);
        Ok(Some(match &event.change {
            Change::MessagePosted { channel, .. } => return self.posted(channel, event.at),
            Change::MessageGrown { channel, id }
                if notes::text_changed_at(&notes::of(&store, channel, *id)?) != Some(event.at) =>
            {
                return Ok(None);
            }
            Change::MessageStarred { id, .. }
            | Change::MessageUnstarred { id, .. }
            | Change::MessageGrown { id, .. }
            | Change::MessageFinished { id, .. }
            | Change::MessageEdited { id, .. }
            | Change::MessageDeleted { id, .. }
            | Change::MessageReacted { id, .. }
            | Change::PreviewChanged { id, .. }
            | Change::AlertChanged { id, .. }
            | Change::PollChanged { id, .. }
            | Change::CallChanged { id, .. } => {
                return self.single(*id);
            }
            Change::ChannelCreated { channel }
            | Change::ChannelRemoved { channel }
            | Change::ChannelHidden { channel }
            | Change::ChannelDeleted { channel }
            | Change::ConversationOpened { channel, .. }
            | Change::MemberAdded { channel, .. }
            | Change::MemberRemoved { channel, .. }
            | Change::ChannelChanged { channel }
            | Change::ChannelEdited { channel, .. }
            | Change::MessagesImported { channel }
            | Change::MessagesMoved { channel, .. }
            | Change::ConversationClosed { channel, .. }
            | Change::ConversationRead { channel, .. } => self.conversation(channel)?,
            Change::UserChanged { user } => {
                return Ok(Profile::find(&store, user)?.map(|profile| profile.public().into()));
            }
            Change::Account(_)
            | Change::TeamChanged
            | Change::GroupChanged { .. }
            | Change::InboxChanged { .. }
            | Change::PreferencesChanged { .. }
            | Change::ListChanged { .. }
            | Change::ItemArrived { .. }
            | Change::OnCallChanged { .. }
            | Change::EmojiChanged => Subject::Account,
        }))
    }

    fn conversation(&mut self, channel: &ChannelName) -> Result<Subject> {
        if let Some(known) = self.conversations.get(channel) {
            return Ok(known.clone());
        }

        let store = Overlay::new(self.kv);
        let read = || -> Result<Subject> {
            let found =
                channels::find_including_removed(&store, channel)?.ok_or_else(|| missing(&keys::channel(channel)))?;
            // A removed member may still read this event, and must not see a newer title.
            let restriction = restrictions::of(&store, channel)?;
            Ok(if channel.is_generated() || restriction.deletion.is_some() {
                Subject::Channel(found)
            } else if restriction.is_private {
                let attributes = ChannelAttributes { made_private: Some(()), ..ChannelAttributes::default() };
                DescribedChannel { channel: found, details: None, attributes }.into()
            } else {
                DescribedChannel::of(&store, found)?.into()
            })
        };

        // A direct conversation takes one lookup and has few readers, so the memo would cost more than it saves.
        let memo = if channel.is_direct() { None } else { self.kv.memo() };
        let subject = memo::recall(memo, Fact::Subject, channel, read)?;
        self.conversations.insert(channel.clone(), subject.clone());
        Ok(subject)
    }

    fn single(&self, id: Timestamp) -> Result<Option<Subject>> {
        let found = export::read(self.kv, &ReadMessage { id })?.ok();
        Ok(found.map(|NotedMessage { message, notes }| Subject::Message(message, notes)))
    }

    fn posted(&mut self, channel: &ChannelName, id: Timestamp) -> Result<Option<Subject>> {
        let Some(ahead) = self.ahead.get(channel) else {
            self.ahead.insert(channel.clone(), VecDeque::new());
            return self.single(id);
        };
        if ahead.front().is_none_or(|(message, _)| message.id != id) {
            let ahead = self.read_ahead(channel, id)?;
            self.read_bytes += ahead.iter().map(|(message, notes)| message_bytes(message, notes)).sum::<usize>();
            self.ahead.insert(channel.clone(), ahead);
        }
        let next = self.ahead.get_mut(channel).and_then(|ahead| ahead.pop_front_if(|(message, _)| message.id == id));
        // A deleted channel has no history to read ahead, but its events count again once it is restored.
        next.map_or_else(|| self.single(id), |(message, notes)| Ok(Some(Subject::Message(message, notes))))
    }

    /// Reads up to `READ_AHEAD` messages, starting at `id`.
    fn read_ahead(&self, channel: &ChannelName, id: Timestamp) -> Result<VecDeque<(Message, Vec<Note>)>> {
        let after = id.0.checked_sub(1).map(Timestamp);
        let limit = if self.read_bytes < READ_AHEAD_BYTES_MAX { READ_AHEAD } else { 1 };
        let page = Page { limit, before: None, after, ascending: true };
        let found = export::read(self.kv, &ReadHistory { channel: channel.clone(), page })?;
        // The undo of an import can remove a channel whose other messages have expired.
        let Ok(MessagePage { messages, mut notes, .. }) = found else { return Ok(VecDeque::new()) };
        let all = messages.iter().map(|one| Ok((one.to_message()?, notes.remove(&one.id).unwrap_or_default())));
        all.collect::<Result<_, Invalid>>().map_err(|invalid| damaged(&keys::channel(channel), invalid))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::prelude::*;

    #[test]
    fn events_of_many_channels_read_little_ahead() {
        let (mut cluster, mut firsts, long) = (Cluster::open(), Vec::new(), "x".repeat(40_000));
        for (at, name) in (1..=20).map(|number| (100 * number, format!("c{number}"))) {
            cluster.run(at, vec![posting("ada", &name, "short"); 2]);
            firsts.extend(cluster.events.clone());
            cluster.run(at + 1, vec![posting("ada", &name, &long); 10]);
        }
        let mut subjects = Subjects::of(&cluster.disk);
        assert!(subjects.read(&firsts[0]).expect("reads").is_some());
        assert_eq!(subjects.read_bytes, 0, "the first post of a channel is read alone");
        for event in &firsts[1..] {
            assert!(subjects.read(event).expect("reads").is_some());
        }
        assert!((1 << 20..2 * READ_AHEAD_BYTES_MAX).contains(&subjects.read_bytes), "{}", subjects.read_bytes);
    }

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

    /// A former member may still get the events from before the removal.
    #[test]
    fn edits_an_event_of_a_private_conversation_shows_nothing_later() {
        let shown = |channel: &str, at: u64| {
            let channel = ChannelName::new(channel).expect("a name");
            let event = Event {
                at: Timestamp(at),
                user: user("ada"),
                change: Change::MessageEdited { channel: channel.clone(), id: Timestamp(1) },
            };
            let starred_by = vec![user("bob")];
            let message = Message { id: Timestamp(1), channel, user: user("ada"), text: text("new"), starred_by };
            let reaction = Reaction { name: Emoji::new("tada").expect("a name"), count: 1, users: vec![user("bob")] };
            let notes = vec![Note::EditedAt(Timestamp(30)), Note::Reactions(vec![reaction])];
            match Subject::Message(message, notes).as_of(&event) {
                Subject::Message(message, notes) => (message.text.to_string(), message.starred_by.len(), notes.len()),
                other => panic!("{other:?}"),
            }
        };
        let private = "GABCDEFGHIJKLMNOPQRST";
        assert_eq!(shown(private, 10), (String::new(), 0, 1));
        assert_eq!(shown(private, 30), ("new".into(), 0, 1));
        assert_eq!(shown("general", 10), ("new".into(), 1, 2));
    }
}
