//! The JSON of messages. The order of the fields is chosen for human readers. Programs do not depend on it.

use super::alerts::AlertJson;
use super::calls::CallJson;
use super::plain_json::{self, PlainStr};
use super::polls::PollJson;
use super::{Id, Instant};
use lockstep_chat::threads::deleted::living_replies;
use lockstep_chat::{
    ChannelName, File, FileInfo, Forward, Growing, Label, Message, Note, Preview, Reaction, StreamEnd, UserName,
};
use lockstep_parse::json_guard::has_reserved_key;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::page::MessageRef;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::ops::Not;
use utoipa::ToSchema;

/// The usual JSON overhead of a message, on top of its text.
pub const MESSAGE_BYTES: usize = 256;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Message)]
pub struct MessageJson<'a> {
    pub id: Id,
    #[schema(value_type = String)]
    pub channel: PlainStr<'a>,
    /// The author's username.
    #[schema(value_type = String)]
    pub user: PlainStr<'a>,
    /// Empty if the message is deleted.
    #[schema(value_type = String)]
    pub text: PlainStr<'a>,
    /// The true time, also if the id is ahead of it.
    pub posted_at: Instant,
    /// Sorted by name. Events of private conversations leave it out.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<String>>)]
    pub starred_by: Option<Cow<'a, [UserName]>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edited_at: Option<Instant>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted_at: Option<Instant>,
    /// The oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reactions: Vec<ReactionJson<'a>>,
    /// For a reply: the first message of its thread. A reply to a reply joins the same thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thread: Option<Id>,
    /// For a reply: whether the channel shows it, too.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub broadcast: bool,
    /// For the first message of a thread. Like `last_reply_at`, it includes deleted replies. Both are updated in
    /// responses and later events, but not in the event of the reply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reply_count: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_reply_at: Option<Instant>,
    /// Beside `reply_count`: the replies that are not deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub living_reply_count: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_living_reply_at: Option<Instant>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<FileJson<'a>>,
    /// The JSON object that a program attached to the message. The web app draws cards from its `text`, `blocks` and
    /// `attachments`, unless they lack a word of the message's text, or exceed 1,000 JSON values or 32 KiB. Slack's API
    /// and the export show these keys only if they match the text.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Object>)]
    pub extras: Option<Cow<'a, RawValue>>,
    /// The copy of the message that this one forwards. The copy mentions nobody, and outlasts its source. Forwarding a
    /// forward with a comment copies that comment and quotes the inner copy. A forwarded message of the bot "Lockstep"
    /// names the forwarding user as its author.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forwarded: Option<ForwardJson<'a>>,
    /// The preview of the message's first link. It arrives later than the message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preview: Option<PreviewJson<'a>>,
    /// The call that the message has started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call: Option<CallJson<'a>>,
    /// The alert that the message shows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alert: Option<Box<AlertJson>>,
    /// The poll whose question is the text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub poll: Option<PollJson<'a>>,
    /// The name of the assistant that has written the message for its author.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub via: Option<&'a str>,
    /// The id that the message had before it moved to this channel.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<Id>,
    /// For a message that is or was streamed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stream: Option<StreamJson<'a>>,
}

#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = Stream)]
pub struct StreamJson<'a> {
    /// `growing`, `finished`, `stopped` or `abandoned`.
    pub state: &'a str,
    /// While it grows: how many chunks it has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pieces: Option<u32>,
    /// While it grows: what its author is doing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped_by: Option<&'a str>,
}

impl<'a> From<&'a Growing> for StreamJson<'a> {
    fn from(growing: &'a Growing) -> Self {
        let status = growing.status.as_ref().map(Label::as_str);
        Self { state: "growing", pieces: Some(growing.pieces), status, stopped_by: None }
    }
}

impl<'a> From<&'a StreamEnd> for StreamJson<'a> {
    fn from(end: &'a StreamEnd) -> Self {
        let (state, stopped_by) = match end {
            StreamEnd::Finished => ("finished", None),
            StreamEnd::StoppedBy(user) => ("stopped", Some(user.as_str())),
            StreamEnd::Abandoned => ("abandoned", None),
        };
        Self { state, stopped_by, ..Self::default() }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Forwarded)]
pub struct ForwardJson<'a> {
    pub id: Id,
    /// Null for a private conversation, and for a channel that the caller cannot see.
    pub channel: Option<&'a str>,
    pub user: &'a str,
    pub posted_at: Instant,
    pub text: &'a str,
    /// The files stay with the source.
    pub file_count: u32,
}

impl<'a> From<&'a Forward> for ForwardJson<'a> {
    fn from(Forward { id, channel, user, posted_at, text, file_count }: &'a Forward) -> Self {
        Self {
            id: Id(*id),
            channel: channel.as_ref().map(ChannelName::as_str),
            user: user.as_str(),
            posted_at: Instant(*posted_at),
            text: text.as_str(),
            file_count: *file_count,
        }
    }
}

/// Its texts come from another site. Show them as plain text.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Preview)]
pub struct PreviewJson<'a> {
    pub url: &'a str,
    /// The host that responded.
    pub site: &'a str,
    pub title: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<PreviewPicture>,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct PreviewPicture {
    /// On this server.
    pub path: String,
    pub width: u32,
    pub height: u32,
}

impl<'a> PreviewJson<'a> {
    fn new(id: Timestamp, Preview { url, site, title, description, pixels }: &'a Preview) -> Self {
        // An edit can bring another preview, whose picture needs another path.
        let path = || format!("/v1/messages/{id}/preview/picture?v={}", &blake3::hash(url.as_bytes()).to_hex()[..8]);
        let picture = pixels.map(|(width, height)| PreviewPicture { path: path(), width, height });
        Self { url, site, title, description: description.as_deref(), picture }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Reaction)]
pub struct ReactionJson<'a> {
    pub name: &'a str,
    pub count: u32,
    /// The first 50 users, and fewer on a long page.
    #[schema(value_type = Vec<String>)]
    pub users: Cow<'a, [UserName]>,
}

impl<'a> From<&'a Reaction> for ReactionJson<'a> {
    fn from(Reaction { name, count, users }: &'a Reaction) -> Self {
        Self { name: name.as_str(), count: *count, users: users.into() }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Attachment)]
pub struct FileJson<'a> {
    pub id: Id,
    pub name: &'a str,
    /// The media type.
    pub r#type: &'a str,
    /// In bytes.
    pub size: u32,
    /// For an image, in pixels. For a rotated photo, it is that of the upright picture.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub width: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u32>,
}

impl<'a> From<&'a File> for FileJson<'a> {
    fn from(File { id, info }: &'a File) -> Self {
        let (width, height) = info.pixels.unzip();
        let FileInfo { name, kind, bytes, .. } = info;
        Self { id: Id(id.0), name: name.as_str(), r#type: kind.as_str(), size: *bytes, width, height }
    }
}

impl<'a> MessageJson<'a> {
    pub fn new(message: MessageRef<'a>, notes: &'a [Note]) -> Self {
        let MessageRef { id, channel, user, text, starred_by } = message;
        let living = living_replies(notes);
        let mut json = Self {
            id: Id(id),
            channel: PlainStr(channel.as_str()),
            user: PlainStr(user),
            text: PlainStr(text),
            posted_at: Instant(id),
            starred_by: Some(starred_by.into()),
            edited_at: None,
            deleted_at: None,
            reactions: Vec::new(),
            thread: None,
            broadcast: false,
            reply_count: None,
            living_reply_count: living.map(|(count, _)| count),
            last_living_reply_at: living.and_then(|(_, at)| at).map(Instant),
            last_reply_at: None,
            files: Vec::new(),
            extras: None,
            forwarded: None,
            preview: None,
            call: None,
            alert: None,
            poll: None,
            via: None,
            moved_from: None,
            stream: None,
        };
        for note in notes {
            match note {
                Note::PostedAt(at) => json.posted_at = Instant(*at),
                Note::EditedAt(at) => json.edited_at = Some(Instant(*at)),
                Note::DeletedAt(at) => json.deleted_at = Some(Instant(*at)),
                Note::Reactions(all) => json.reactions = all.iter().map(ReactionJson::from).collect(),
                Note::Thread { first, is_shown } => (json.thread, json.broadcast) = (Some(Id(*first)), *is_shown),
                Note::Replies { count, last_at } => {
                    json.reply_count = Some(*count);
                    json.last_reply_at = Some(Instant(*last_at));
                }
                Note::DeletedReplies { .. } => {}
                Note::Files(files) => json.files = files.iter().map(FileJson::from).collect(),
                // Release 0.2.0 stored such extras. They would crash a client that is written in Rust.
                Note::Extras(extras) if has_reserved_key(extras.as_str()) => {}
                Note::Extras(extras) => json.extras = serde_json::from_str(extras.as_str()).ok().map(Cow::Borrowed),
                Note::Forward(forward) => json.forwarded = Some(ForwardJson::from(&**forward)),
                Note::Preview(preview) => json.preview = Some(PreviewJson::new(id, preview)),
                Note::Call(call) => json.call = Some(CallJson::from(&**call)),
                Note::Alert(alert) => json.alert = Some(Box::new(AlertJson::from(&**alert))),
                Note::Poll(poll) => json.poll = Some(PollJson::from(&**poll)),
                Note::Via(name) => json.via = Some(name.as_str()),
                Note::MovedFrom(former) => json.moved_from = Some(Id(*former)),
                Note::Growing(growing) => json.stream = Some(StreamJson::from(&**growing)),
                Note::Streamed(end, _) => json.stream = Some(end.into()),
                Note::HasReactions | Note::HasExtras | Note::HasForward | Note::NoPreview => {} // They are for the store.
            }
        }
        json
    }

    pub fn of(message: &'a Message, notes: &'a [Note]) -> Self {
        Self::new(message.into(), notes)
    }

    /// A message as events show it. Events of private conversations omit the stars.
    pub fn in_event(message: &'a Message, notes: &'a [Note]) -> Self {
        let starred_by = (!message.channel.is_generated()).then_some(Cow::Borrowed(&message.starred_by[..]));
        Self { starred_by, ..Self::of(message, notes) }
    }
}

/// One message as a line of JSON for an export, without the line break.
pub fn line(message: MessageRef<'_>, notes: &[Note]) -> serde_json::Result<Vec<u8>> {
    plain_json::write(&MessageJson::new(message, notes), MESSAGE_BYTES + message.text.len())
}
