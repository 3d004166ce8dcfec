//! Reads the changes of a channel that its history does not show.

use actix_web::http::Method;
use lockstep_chat::{ChannelName, ReadSystemMessages, SystemChange, SystemMessage, UserName};
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::{Id, Instant};
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use utoipa::ToSchema;

parameters! {
    /// Lists the changes of a channel's members, topic and privacy, and the threads that have left it, the newest first, in pages.
    ///
    /// System messages are not part of the history, the search, unread counts or exports, and they expire with the
    /// channel's messages. A guest gets only the names of people whom the guest knows.
    pub(super) struct List {
        /// The channel's name.
        channel: ChannelName,
        /// The maximum number of changes on the page. One change can have several system messages.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = SystemMessage)]
struct SystemMessageJson<'a> {
    /// It sorts among the ids of the channel's messages. The system messages of one change share it.
    id: Id,
    at: Instant,
    /// `members_added`, `members_removed`, `topic_changed`, `made_private` or `thread_moved`. Ignore the types that you do not know.
    r#type: &'static str,
    /// The user who made the change. Null for an operator, a directory or a timer.
    user: Option<&'a str>,
    /// The first 10 users who were added or removed.
    members: Vec<&'a str>,
    /// How many further users were added or removed.
    others: u32,
    /// For `thread_moved`: the former id of the thread's first message.
    thread: Option<Id>,
}

impl<'a> From<&'a SystemMessage> for SystemMessageJson<'a> {
    fn from(SystemMessage { id, at, change, by, members, others }: &'a SystemMessage) -> Self {
        Self {
            id: Id(*id),
            at: Instant(*at),
            r#type: match change {
                SystemChange::MembersAdded => "members_added",
                SystemChange::MembersRemoved => "members_removed",
                SystemChange::TopicChanged => "topic_changed",
                SystemChange::MadePrivate => "made_private",
                SystemChange::ThreadMoved(_) => "thread_moved",
            },
            user: by.as_ref().map(UserName::as_str),
            members: members.iter().map(UserName::as_str).collect(),
            others: *others,
            thread: if let SystemChange::ThreadMoved(former) = change { Some(Id(*former)) } else { None },
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct SystemMessageList<'a> {
    system_messages: Vec<SystemMessageJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<String>,
    has_more: bool,
}

impl Endpoint for List {
    const SPEC: Spec =
        Spec::new("system_messages", Method::GET, "/v1/channels/{channel}/system-messages", Rights::Read)
            .errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = SystemMessageList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let before = self.cursor.decode(|text| Timestamp::parse(text).ok())?;
        let read = ReadSystemMessages { channel: self.channel, limit: self.limit.0, before };
        let page = context.read_if_known(read).await?.unwrap_or_default();
        Reply::of(&SystemMessageList {
            system_messages: page.messages.iter().map(SystemMessageJson::from).collect(),
            next: page.next.map(|next| next.to_string()),
            has_more: page.next.is_some(),
        })
    }
}
