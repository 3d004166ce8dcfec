//! The JSON of messages, channels and pages, as `docs/build/api.md` describes it.
//!
//! The order of the fields is chosen for human readers. Programs do not depend on it.

use crate::jobs::retention;
use crate::json::plain_json::{self, PlainStr};
use crate::parse::query;
use jiff::fmt::StdFmtWrite;
use jiff::fmt::temporal::DateTimePrinter;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    Channel, ChannelName, Details, File, FileInfo, Found, Label, Message, Note, Notes, Outcome, Query, Reaction, Topic,
    UserName,
};
use lockstep_protocol::page::{MessageRef, Messages};
use serde::{Serialize, Serializer};
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Not;

/// RFC 3339, always with microseconds, so that the texts sort as the instants do.
const INSTANT: DateTimePrinter = DateTimePrinter::new().precision(Some(6));

/// An instant in RFC 3339, UTC.
pub fn instant(at: Timestamp) -> String {
    Instant(at).to_string()
}

/// Formats like `instant`, without allocating a string.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Instant(pub(crate) Timestamp);

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(at) = self;
        let instant = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
        match instant {
            Some(instant) => INSTANT.print_timestamp(&instant, StdFmtWrite(f)).map_err(|_| fmt::Error),
            None => at.fmt(f),
        }
    }
}

impl Serialize for Instant {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The id of a message or a file, as a string such as `1700000000.000123`.
#[derive(Clone, Copy, Debug)]
pub struct Id(pub(crate) Timestamp);

impl Serialize for Id {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

#[derive(Debug, Serialize)]
pub struct MessageJson<'a> {
    id: Id,
    channel: PlainStr<'a>,
    user: PlainStr<'a>,
    text: PlainStr<'a>,
    posted_at: Instant,
    /// Omitted in events of private conversations.
    #[serde(skip_serializing_if = "Option::is_none")]
    starred_by: Option<&'a [UserName]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    edited_at: Option<Instant>,
    #[serde(skip_serializing_if = "Option::is_none")]
    deleted_at: Option<Instant>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    reactions: &'a [Reaction],
    /// For a reply: the first message of its thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    thread: Option<Id>,
    #[serde(skip_serializing_if = "Not::not")]
    broadcast: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    reply_count: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_reply_at: Option<Instant>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    files: Vec<FileJson<'a>>,
    /// The JSON object that a program attached to the message. Its control characters have become spaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    extras: Option<&'a RawValue>,
}

#[derive(Debug, Serialize)]
pub struct FileJson<'a> {
    id: Id,
    name: &'a str,
    r#type: &'a str,
    size: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    width: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    height: Option<u32>,
}

impl<'a> From<&'a File> for FileJson<'a> {
    fn from(File { id, info }: &'a File) -> Self {
        let (width, height) = info.pixels.unzip();
        let FileInfo { name, kind, bytes, .. } = info;
        Self { id: Id(*id), name: name.as_str(), r#type: kind.as_str(), size: *bytes, width, height }
    }
}

impl<'a> MessageJson<'a> {
    fn new(message: MessageRef<'a>, notes: &'a [Note]) -> Self {
        let MessageRef { id, channel, user, text, starred_by } = message;
        let mut json = Self {
            id: Id(id),
            channel: PlainStr(channel.as_str()),
            user: PlainStr(user),
            text: PlainStr(text),
            posted_at: Instant(id),
            starred_by: Some(starred_by),
            edited_at: None,
            deleted_at: None,
            reactions: &[],
            thread: None,
            broadcast: false,
            reply_count: None,
            last_reply_at: None,
            files: Vec::new(),
            extras: None,
        };
        for note in notes {
            match note {
                Note::PostedAt(at) => json.posted_at = Instant(*at),
                Note::EditedAt(at) => json.edited_at = Some(Instant(*at)),
                Note::DeletedAt(at) => json.deleted_at = Some(Instant(*at)),
                Note::Reactions(all) => json.reactions = all,
                Note::Thread { first, is_shown } => (json.thread, json.broadcast) = (Some(Id(*first)), *is_shown),
                Note::Replies { count, last_at } => {
                    (json.reply_count, json.last_reply_at) = (Some(*count), Some(Instant(*last_at)));
                }
                Note::Files(files) => json.files = files.iter().map(FileJson::from).collect(),
                Note::Extras(extras) => json.extras = serde_json::from_str(extras.as_str()).ok(),
                Note::HasReactions | Note::HasExtras => {} // Only the store sees them.
            }
        }
        json
    }

    pub fn of(message: &'a Message, notes: &'a [Note]) -> Self {
        let Message { id, channel, user, text, starred_by } = message;
        Self::new(MessageRef { id: *id, channel, user: user.as_str(), text: text.as_str(), starred_by }, notes)
    }

    /// A message as events show it. Events of private conversations omit the stars.
    pub fn in_event(message: &'a Message, notes: &'a [Note]) -> Self {
        let starred_by = (!message.channel.is_private()).then_some(&message.starred_by[..]);
        Self { starred_by, ..Self::of(message, notes) }
    }
}

/// One message as a line of JSON for an export, without the line break.
pub fn line(message: MessageRef<'_>, notes: &[Note]) -> serde_json::Result<Vec<u8>> {
    plain_json::write(&MessageJson::new(message, notes), MESSAGE_BYTES + message.text.len())
}

pub fn notes_about(id: Timestamp, notes: Option<&Notes>) -> &[Note] {
    notes.and_then(|notes| notes.get(&id)).map_or(&[], Vec::as_slice)
}

/// A page of messages with their notes: optional data, such as the edit time or reactions.
#[derive(Debug)]
pub struct MessagesJson<'a>(pub &'a Messages, pub Option<&'a Notes>);

impl Serialize for MessagesJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(|message| MessageJson::new(message, notes_about(message.id, self.1))))
    }
}

#[derive(Debug, Serialize)]
pub struct ChannelJson<'a> {
    name: &'a str,
    created_at: Instant,
    created_by: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    title: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    topic: Option<&'a str>,
    #[serde(skip_serializing_if = "Not::not")]
    archived: bool,
    /// How long messages are kept, if not for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    retention_days: Option<u64>,
}

impl<'a> From<&'a Channel> for ChannelJson<'a> {
    fn from(channel: &'a Channel) -> Self {
        Self::of(channel, None)
    }
}

impl<'a> ChannelJson<'a> {
    pub fn of(channel: &'a Channel, details: Option<&'a Details>) -> Self {
        Self {
            name: channel.name.as_str(),
            created_at: Instant(channel.created_at),
            created_by: channel.created_by.as_str(),
            title: details.and_then(|details| details.title.as_ref()).map(Label::as_str),
            topic: details.and_then(|details| details.topic.as_ref()).map(Topic::as_str),
            archived: details.is_some_and(|details| details.is_archived),
            retention_days: details.and_then(retention::days),
        }
    }
}

/// An answer about stored data; [`Body::json`] serializes it. In a page, `next` is the cursor of the next page.
/// Messages are in the requested order, and channels are sorted by name.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum Body<'a> {
    Message {
        message: MessageJson<'a>,
        /// Whether a post created the channel.
        #[serde(skip_serializing_if = "Not::not")]
        channel_created: bool,
    },
    Channel {
        channel: ChannelJson<'a>,
    },
    /// A write's timestamp, or only the message's id if a retry finds the message expired or inaccessible.
    Done {
        id: Id,
    },
    Messages {
        messages: MessagesJson<'a>,
        next: Option<String>,
        has_more: bool,
    },
    /// A page of messages of several channels.
    MessagesAcrossChannels {
        messages: Vec<MessageJson<'a>>,
        next: Option<String>,
        has_more: bool,
    },
    Channels {
        channels: Vec<ChannelJson<'a>>,
        next: Option<String>,
        has_more: bool,
    },
}

/// Most answers fit into a buffer of this size.
const BODY_BYTES: usize = 1_024;

/// The usual JSON overhead of a message, on top of its size in a page.
const MESSAGE_BYTES: usize = 256;

type Annotations<'a> = (Option<&'a Notes>, Option<&'a BTreeMap<ChannelName, Details>>);

impl<'a> Body<'a> {
    /// The answer to a query about messages or channels. None when it is about something else.
    pub fn found(query: &Query, found: &'a Found) -> Option<Self> {
        let (found, last) =
            if let Found::ScanStoppedAt(found, last) = found { (&**found, Some(*last)) } else { (found, None) };
        match found {
            Found::WithNotes(found, notes) => Self::noted(query, (found, last), (Some(notes), None)),
            Found::WithDetails(found, details) => Self::noted(query, (found, last), (None, Some(details))),
            found => Self::noted(query, (found, last), (None, None)),
        }
    }

    /// Like `found`, with the notes of messages and the details of channels. `last` is where a scan stopped early.
    fn noted(
        query: &Query,
        (found, last): (&'a Found, Option<Timestamp>),
        (notes, details): Annotations<'a>,
    ) -> Option<Self> {
        let next = query::next(query.split().1, found, last);
        let json = |message: &'a Message| MessageJson::of(message, notes_about(message.id, notes));
        let described =
            |channel: &'a Channel| ChannelJson::of(channel, details.and_then(|details| details.get(&channel.name)));
        Some(match found {
            Found::Messages { messages, has_more } => {
                Self::Messages { messages: MessagesJson(messages, notes), next, has_more: *has_more }
            }
            Found::Channels { channels, has_more } => {
                Self::Channels { channels: channels.iter().map(described).collect(), next, has_more: *has_more }
            }
            Found::MessagesAcrossChannels { messages, has_more } => Self::MessagesAcrossChannels {
                messages: messages.iter().map(json).collect(),
                next,
                has_more: *has_more,
            },
            Found::Message(message) => Self::Message { message: json(message), channel_created: false },
            Found::Channel(channel) => Self::Channel { channel: described(channel) },
            Found::WithNotes(..)
            | Found::WithDetails(..)
            | Found::WithAttributes(..)
            | Found::ScanStoppedAt(..)
            | Found::Access { .. }
            | Found::Token(_)
            | Found::Password(_)
            | Found::Accounts { .. }
            | Found::Tokens(_)
            | Found::Conversations(_)
            | Found::Members { .. }
            | Found::File { .. }
            | Found::FilePart(_)
            | Found::ChannelsToExpire(_)
            | Found::Imports(_)
            | Found::Audit { .. } => return None,
        })
    }

    /// The answer to a write. None for an aborted write and for an import.
    pub fn written(outcome: &'a Outcome, notes: &'a [Note]) -> Option<Self> {
        let message =
            |message, channel_created| Self::Message { message: MessageJson::of(message, notes), channel_created };
        match outcome {
            Outcome::Message(posted) => Some(message(posted, false)),
            Outcome::FirstMessage(posted) => Some(message(posted, true)),
            Outcome::Channel { channel, .. } => Some(Self::Channel { channel: channel.into() }),
            Outcome::WithNotes(outcome, notes) => Self::written(outcome, notes),
            Outcome::Done(id) => Some(Self::Done { id: Id(*id) }),
            Outcome::Aborted | Outcome::Imported(_) => None,
        }
    }

    pub fn json(&self) -> serde_json::Result<Vec<u8>> {
        plain_json::write(self, self.size_hint())
    }

    /// The estimated size of the JSON in bytes. Without it, a growing page would be copied twice.
    fn size_hint(&self) -> usize {
        match self {
            Self::Messages { messages: MessagesJson(page, _), .. } => {
                BODY_BYTES + page.bytes() + page.len() * MESSAGE_BYTES
            }
            Self::MessagesAcrossChannels { messages, .. } => {
                BODY_BYTES + messages.iter().map(|message| MESSAGE_BYTES + message.text.0.len()).sum::<usize>()
            }
            Self::Message { .. } | Self::Channel { .. } | Self::Done { .. } | Self::Channels { .. } => BODY_BYTES,
        }
    }
}
