//! Messages in the short form that models read.

use lockstep_chat::threads::deleted::living_replies;
use lockstep_chat::{ChannelName, MessagePage, Note, StreamEnd, thread_of};
use lockstep_gateway::json::alerts::AlertStateJson;
use lockstep_gateway::json::polls::PollJson;
use lockstep_gateway::json::{Id, instant};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::page::MessageRef;
use serde::Serialize;
use std::collections::BTreeMap;
use std::ops::Not;

/// In a list of hits or of a channel. `read_thread` gives whole texts.
const EXCERPT_BYTES_MAX: usize = 2_000;
/// A page of a thread or of alerts ends after this much JSON, so that it fits into a model's context.
pub const PAGE_BYTES_MAX: usize = 40_000;

#[derive(Serialize)]
struct FileJson<'a> {
    id: Id,
    name: &'a str,
    bytes: u32,
}

#[derive(Serialize)]
pub struct Brief<'a> {
    id: Id,
    /// Left out if the whole result has one channel.
    #[serde(skip_serializing_if = "Option::is_none")]
    channel: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<&'static str>,
    from: &'a str,
    at: String,
    /// Markdown.
    text: String,
    #[serde(skip_serializing_if = "Not::not")]
    truncated: bool,
    #[serde(flatten)]
    more: More<'a>,
    link: String,
}

/// The fields that come from the notes of a message.
#[derive(Default, Serialize)]
struct More<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    thread_id: Option<Id>,
    #[serde(skip_serializing_if = "Option::is_none")]
    replies: Option<u32>,
    /// `edited`, `deleted`, `still_being_written` or `cut_off`.
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<&'static str>,
    /// `firing`, `acknowledged` or `resolved`.
    #[serde(skip_serializing_if = "Option::is_none")]
    alert: Option<AlertStateJson>,
    #[serde(skip_serializing_if = "Option::is_none")]
    poll: Option<PollJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    via_assistant: Option<&'a str>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    reactions: BTreeMap<&'a str, u32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    files: Vec<FileJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    forwarded: Option<BTreeMap<&'static str, String>>,
}

impl<'a> More<'a> {
    fn of(notes: &'a [Note], bytes_max: usize) -> Self {
        let mut more = Self::default();
        for note in notes {
            match note {
                Note::Thread { first, .. } => more.thread_id = Some(Id(*first)),
                Note::Replies { .. } => more.replies = living_replies(notes).map(|(count, _)| count),
                Note::EditedAt(_) => more.state = Some("edited"),
                Note::DeletedAt(_) => more.state = Some("deleted"),
                Note::Growing(_) => more.state = Some("still_being_written"),
                Note::Streamed(StreamEnd::StoppedBy(_) | StreamEnd::Abandoned, _) => more.state = Some("cut_off"),
                Note::Alert(alert) => more.alert = Some(alert.state().into()),
                Note::Poll(poll) => more.poll = Some(PollJson::from(&**poll)),
                Note::Via(name) => more.via_assistant = Some(name.as_str()),
                Note::Reactions(all) => more.reactions = all.iter().map(|one| (one.name.as_str(), one.count)).collect(),
                Note::Files(all) => {
                    more.files = all
                        .iter()
                        .map(|file| FileJson {
                            id: Id(file.id.0),
                            name: file.info.name.as_str(),
                            bytes: file.info.bytes,
                        })
                        .collect();
                }
                Note::Forward(copy) => {
                    more.forwarded = Some(
                        [("from", copy.user.to_string()), ("text", markdown(copy.text.as_str(), bytes_max))].into(),
                    );
                }
                Note::PostedAt(_) | Note::Extras(_) | Note::Preview(_) | Note::Call(_) | Note::Streamed(..) => {}
                Note::HasReactions | Note::HasExtras | Note::HasForward | Note::NoPreview => {}
                Note::DeletedReplies { .. } | Note::MovedFrom(_) => {}
            }
        }
        more
    }
}

fn markdown(stored: &str, bytes_max: usize) -> String {
    lockstep_text::parse(&stored[..stored.floor_char_boundary(bytes_max)]).markdown()
}

/// The URL of a message in the web app.
pub fn link(url: &str, channel: &ChannelName, id: Timestamp, notes: &[Note]) -> String {
    let thread = thread_of(notes).map(|(first, _)| format!("?thread={first}")).unwrap_or_default();
    format!("{url}/c/{channel}/{id}{thread}")
}

/// To the second.
pub fn time(at: Timestamp) -> String {
    let exact = instant(at);
    exact.split_once('.').map_or_else(|| exact.clone(), |(seconds, _)| format!("{seconds}Z"))
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// With its channel, and the beginning of a long text.
    Hit,
    InChannel,
    /// With its whole text.
    InThread,
}

impl<'a> Brief<'a> {
    pub fn new(url: &str, message: MessageRef<'a>, notes: &'a [Note], form: Form) -> Self {
        let MessageRef { id, channel, user, text, .. } = message;
        let bytes_max = if form == Form::InThread { usize::MAX } else { EXCERPT_BYTES_MAX };
        let posted_at = notes.iter().find_map(|note| if let Note::PostedAt(at) = note { Some(*at) } else { None });
        let is_cut = |note: &Note| matches!(note, Note::Forward(copy) if copy.text.as_str().len() > bytes_max);

        Self {
            id: Id(id),
            channel: (form == Form::Hit).then_some(channel.as_str()),
            reason: None,
            from: user,
            at: time(posted_at.unwrap_or(id)),
            text: markdown(text, bytes_max),
            truncated: text.len() > bytes_max || notes.iter().any(is_cut),
            more: More::of(notes, bytes_max),
            link: link(url, channel, id, notes),
        }
    }

    pub fn id(&self) -> Timestamp {
        self.id.0
    }

    pub fn all(url: &str, page: &'a MessagePage, form: Form) -> Vec<Self> {
        page.messages.iter().map(|message| Self::new(url, message, page.notes_of(message.id), form)).collect()
    }
}

/// A page of a thread.
#[derive(Serialize)]
pub struct Replies<'a> {
    /// The oldest first.
    pub replies: Vec<Brief<'a>>,
    /// Only on the last page, because an agent must have read the whole thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_seen_id: Option<Id>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_cursor: Option<Id>,
}

impl<'a> Replies<'a> {
    /// `after` is the message before the page.
    pub fn of(url: &str, page: &'a MessagePage, after: Timestamp) -> Self {
        let mut bytes = 0;
        let has_space = |reply: &Brief<'_>| {
            let had_space = bytes < PAGE_BYTES_MAX;
            bytes += serde_json::to_vec(reply).map_or(PAGE_BYTES_MAX, |json| json.len());
            had_space
        };
        let all = page.messages.iter().map(|reply| Brief::new(url, reply, page.notes_of(reply.id), Form::InThread));
        let replies = Vec::from_iter(all.take_while(has_space));
        let has_more = page.has_more || replies.len() < page.messages.len();
        let last = Id(replies.last().map_or(after, Brief::id));
        Self { replies, last_seen_id: (!has_more).then_some(last), next_cursor: has_more.then_some(last) }
    }
}
