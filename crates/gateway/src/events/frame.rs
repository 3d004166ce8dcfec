//! An event as clients receive it. A buffered event is serialized once for all `/v1` clients, on first use.

use super::StreamItem;
use crate::json::accounts::AttributesJson;
use crate::json::channels::ChannelJson;
use crate::json::messages::MessageJson;
use crate::json::plain_json::{self, PlainStr};
use crate::json::{Id, Instant};
use crate::signals::{AgentStatus, Notice, StatusLocation};
use bytes::Bytes;
use bytestring::ByteString;
use lockstep_chat::{ChannelName, Label, Note, Profile, thread_of};
use lockstep_protocol::feed::{Change, FeedEvent, Subject};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary, Panicked};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::ops::Not;
use std::sync::{Arc, OnceLock};
use utoipa::ToSchema;

/// Most events fit into a buffer of this size.
const EVENT_BYTES: usize = 512;

/// An event, for WebSockets and for server-sent events.
#[derive(Clone, Debug)]
pub struct Frame(Arc<(FeedEvent, OnceLock<Encoded>, usize)>);

#[derive(Debug)]
struct Encoded {
    /// A slice of `stream`.
    json: ByteString,
    stream: Bytes,
}

/// Every event has `id`, `type`, `at` and `user`. The other fields depend on its type. The notice `reset` has only `type`
/// and `position`, from which the stream continues.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Event)]
pub struct EventJson<'a> {
    /// The position of the event, such as `3-1207-0`.
    pub id: &'a str,
    /// Such as `message_posted`. Ignore the types that you do not know.
    pub r#type: &'a str,
    pub at: Instant,
    /// The user who caused the event. For `poll_changed`, it is always the poll's author.
    #[schema(value_type = String)]
    pub user: PlainStr<'a>,
    /// The message as it is when the event is sent, so earlier events show an edited text (in private conversations, no
    /// text). In a private conversation it lacks `poll` or `alert` if that has changed again since.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<MessageJson<'a>>,
    /// With `message_posted`: true if the post created the channel.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub channel_created: bool,
    /// For a private conversation, it has no title, topic or purpose. After `channel_removed`, you get none of the
    /// channel's earlier events. `messages_moved` does not name the other channel.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channel: Option<ChannelJson<'a>>,
    /// The user who was added or removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<&'a str>,
    /// The first handle of the group that changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<&'a str>,
    /// The reaction that was added or removed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reaction: Option<&'a str>,
    /// The last message that the user has read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read: Option<Id>,
    /// The revision of `read`. Of two positions in one conversation, the one with the higher revision is the newer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_revision: Option<Id>,
    /// The thread that has left the channel: the id that its first message had there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_out: Option<Id>,
    /// The thread that has arrived in the channel: the new id of its first message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_in: Option<Id>,
    /// The user whose display name or attribute changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<NameJson<'a>>,
    /// With `joined=true`: the message names the caller, or is in a thread that the caller follows or followed.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub for_you: bool,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ChangedAccount)]
pub struct NameJson<'a> {
    pub handle: &'a str,
    pub display_name: Option<&'a str>,
    #[serde(flatten)]
    pub attributes: AttributesJson,
}

impl Frame {
    /// The message that the event shows, if it shows one.
    pub fn message(&self) -> Option<Timestamp> {
        if let Subject::Message(message, _) = &self.0.0.subject { Some(message.id) } else { None }
    }

    /// A copy of this event that shows the message as it is in the event `later`.
    /// In a private conversation, `as_of` hides a text that was edited after this event, and also stars, reactions and
    /// the reply count.
    #[must_use]
    pub fn with_message_from(&self, later: &Self) -> Self {
        let FeedEvent { id, event, concerned, .. } = self.0.0.clone();
        let subject = later.0.0.subject.clone().as_of(&event);
        // Thousands of events can show one message. Measuring its text for each would block the gateway.
        let bytes = if subject.bytes() == later.0.0.subject.bytes() { later.0.2 } else { bytes_of(&subject) };
        Self(Arc::new((FeedEvent { id, event, subject, concerned }, OnceLock::new(), bytes)))
    }

    /// The thread of the reply that the event shows.
    pub fn thread(&self) -> Option<Timestamp> {
        let Subject::Message(_, notes) = &self.0.0.subject else { return None };
        thread_of(notes).map(|(first, _)| first)
    }

    /// A copy of this event without its message. No stream passes it on.
    #[must_use]
    pub fn withdrawn(&self) -> Self {
        Self::of(FeedEvent { subject: Subject::Account, ..self.0.0.clone() })
    }

    pub fn is_withdrawn(&self) -> bool {
        matches!(self.0.0.subject, Subject::Account) && self.0.0.event.message().is_some()
    }

    pub fn of(feed_event: FeedEvent) -> Self {
        let bytes = bytes_of(&feed_event.subject);
        Self(Arc::new((feed_event, OnceLock::new(), bytes)))
    }

    pub fn channel(&self) -> &ChannelName {
        self.0.0.event.change.channel()
    }

    /// The event as the data node sent it, or as `with_message_from` revised it.
    pub fn feed_event(&self) -> &FeedEvent {
        &self.0.0
    }

    pub fn change(&self) -> &Change {
        &self.0.0.event.change
    }

    fn written(&self) -> &Encoded {
        let (feed_event, written, _) = &*self.0;

        // A stream that ended here would meet the event again after each reconnect.
        let reset = |Panicked| {
            let item = StreamItem::Reset(feed_event.id);
            Encoded { json: item.message(), stream: item.server_sent() }
        };
        written.get_or_init(|| PanicBoundary::Stream.catch(|| Encoded::of(feed_event)).unwrap_or_else(reset))
    }

    /// The approximate memory use.
    pub fn bytes(&self) -> usize {
        self.0.2 + size_of_val(self.0.0.concerned.as_slice())
    }
}

/// The subject counts twice: as it is, and as JSON. In JSON, a control character takes up to six bytes.
fn bytes_of(subject: &Subject) -> usize {
    const OVERHEAD_BYTES: usize = 600;
    let Subject::Message(message, notes) = subject else { return OVERHEAD_BYTES + 2 * subject.bytes() };
    let text = message.text.as_str();
    let stars = message.starred_by.iter().map(|name| name.as_str().len() + 16).sum::<usize>();
    let escapes = 5 * text.bytes().filter(u8::is_ascii_control).count();
    OVERHEAD_BYTES + 2 * (notes.iter().map(Note::bytes).sum::<usize>() + text.len() + stars) + escapes
}

impl Encoded {
    fn of(feed_event: &FeedEvent) -> Self {
        panic_boundaries::plant("event", feed_event);

        let (message, channel) = match &feed_event.subject {
            Subject::Message(message, notes) => (Some(MessageJson::in_event(message, notes)), None),
            Subject::Channel(channel) => (None, Some(ChannelJson::of(channel, None))),
            Subject::WithDetails(channel, details) => (None, Some(ChannelJson::of(channel, Some(details)))),
            Subject::DescribedChannel(one) => (None, Some(ChannelJson::from(&**one))),
            Subject::Account | Subject::User(_) | Subject::Profile(_) => (None, None),
        };
        let profile = feed_event.subject.profile();
        let (id, change) = (feed_event.id.to_string(), &feed_event.event.change);
        let moved = |is_in: bool| match change {
            Change::MessagesMoved { thread, has_arrived, .. } if *has_arrived == is_in => Some(Id(*thread)),
            _ => None,
        };
        let event = EventJson {
            id: &id,
            r#type: change.name(),
            at: Instant(feed_event.event.at),
            user: PlainStr(feed_event.event.user.as_str()),
            message,
            for_you: false,
            channel_created: matches!(change, Change::MessagePosted { is_first: true, .. }),
            channel,
            group: if let Change::GroupChanged { group } = change { Some(group.as_str()) } else { None },
            member: match change {
                Change::MemberAdded { member, .. } | Change::MemberRemoved { member, .. } => Some(member.as_str()),
                _ => None,
            },
            reaction: match change {
                Change::MessageReacted { name, .. } => Some(name.as_str()),
                _ => None,
            },
            read: match change {
                Change::ConversationRead { id, .. } => Some(Id(*id)),
                _ => None,
            },
            read_revision: matches!(change, Change::ConversationRead { .. }).then_some(Id(feed_event.event.at)),
            moved_out: moved(false),
            moved_in: moved(true),
            account: profile.as_ref().map(|Profile { account, attributes }| NameJson {
                handle: account.user.as_str(),
                display_name: account.display_name.as_ref().map(Label::as_str),
                attributes: attributes.into(),
            }),
        };
        let json = plain_json::write(&event, EVENT_BYTES).unwrap_or_default();
        debug_assert!(!json.is_empty(), "every event has JSON");
        let stream = server_sent(&id, &json);
        let begin = stream.len() - json.len() - b"\n\n".len();
        let json = ByteString::try_from(stream.slice(begin..begin + json.len())).unwrap_or_default();
        Self { json, stream }
    }
}

fn server_sent(id: &str, json: &[u8]) -> Bytes {
    [b"id: ", id.as_bytes(), b"\ndata: ", json, b"\n\n"].concat().into()
}

impl StreamItem {
    /// The approximate memory use.
    pub fn bytes(&self) -> usize {
        if let Self::Event(frame) | Self::ForYou(frame) = self { frame.bytes() } else { 0 }
    }

    /// As a message of a WebSocket.
    pub fn message(&self) -> ByteString {
        match self {
            Self::Event(frame) => frame.written().json.clone(),
            Self::ForYou(frame) => {
                [frame.written().json.strip_suffix('}').unwrap_or_default(), r#","for_you":true}"#].concat().into()
            }
            Self::Position(position) => format!(r#"{{"position":"{position}","type":"position"}}"#).into(),
            Self::Present { people, active } => {
                json!({ "type": "present", "people": people, "active": active }).to_string().into()
            }
            Self::Reset(position) => json!({ "type": "reset", "position": position.to_string() }).to_string().into(),
            Self::Signal(Notice::Presence { user, is_active }) => {
                json!({ "type": "presence", "user": user, "active": is_active }).to_string().into()
            }
            Self::Signal(Notice::Typing { user, channel, thread }) => {
                json!({ "type": "typing", "user": user, "conversation": channel, "thread": thread.map(Id) })
                    .to_string()
                    .into()
            }
            Self::Signal(Notice::Status { status, lasts }) => {
                let AgentStatus { place: StatusLocation { channel, thread, user }, text, prompts } = &**status;
                let json = json!({
                    "type": "agent_status", "user": user, "conversation": channel, "thread": thread.map(Id),
                    "status": text, "prompts": prompts, "seconds": lasts.as_secs(),
                });
                json.to_string().into()
            }
            Self::Signal(Notice::OfApp { json, .. }) => json.clone(),
            Self::Signal(Notice::AppsChanged) => json!({ "type": "apps_changed" }).to_string().into(),
            Self::Stopping => json!({ "type": "stopping" }).to_string().into(),
            Self::SignedOut => json!({ "type": "signed_out" }).to_string().into(),
        }
    }

    /// As a part of a stream of server-sent events.
    pub fn server_sent(&self) -> Bytes {
        match self {
            Self::Event(frame) => frame.written().stream.clone(),
            Self::ForYou(frame) => server_sent(&frame.feed_event().id.to_string(), self.message().as_bytes()),
            // Browsers remember the id, and fire no event.
            Self::Position(position) => format!("id: {position}\n:\n\n").into(),
            Self::Reset(position) => server_sent(&position.to_string(), self.message().as_bytes()),
            Self::Signal(_) | Self::Present { .. } | Self::Stopping | Self::SignedOut => {
                format!("data: {}\n\n", self.message()).into()
            }
        }
    }
}
