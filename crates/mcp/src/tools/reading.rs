//! The tools that read a channel, a thread and the inbox.

use super::messages::{Brief, Form, Replies};
use super::{Outcome, Refused, Session, Tool, id, limit, optional_id};
use lockstep_chat::{Annotated, Invalid, Page, ReadMessage, ReadReplies, ReadWithoutHiddenReplies, thread_of};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Id;
use lockstep_gateway::json::inbox::{REASONS, reason_name};
use serde::{Deserialize, Serialize};
use serde_json::json;
use utoipa::ToSchema;

#[derive(Serialize)]
pub struct Listed<'a, C> {
    pub messages: Vec<Brief<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<C>,
}

impl<C: Serialize> Listed<'_, C> {
    pub(super) fn outcome(&self) -> Outcome {
        Outcome { count: self.messages.len(), ..Outcome::of(self) }
    }
}

/// Reads the messages of a channel or a direct conversation, the newest first. A message with `replies` begins a
/// thread. read_thread gives these replies, and the whole of a truncated text.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadChannel {
    /// A `channel` from a result, such as `general`. `@ada` is the direct conversation with that person.
    channel: String,
    /// Only messages after the one with this id, such as the `last_read_id` of list_conversations.
    after_id: Option<String>,
    /// The most messages, up to 100. The default is 20.
    #[serde(default, deserialize_with = "super::arguments::number")]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

impl Tool for ReadChannel {
    const NAME: &str = "read_channel";
    const TITLE: &str = "Read a conversation";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let channel = session.conversation(&self.channel)?;
        let before = optional_id("cursor", self.cursor.as_deref())?;
        let after = optional_id("after_id", self.after_id.as_deref())?;
        let page = Page { limit: limit(self.limit), before, after, ascending: false };
        let page = match session.context.read(ReadWithoutHiddenReplies { channel: channel.clone(), page }).await {
            // Some frameworks give up after two errors, and this is none.
            Err(error) if error.code() == Code::ChannelNotFound && self.channel.trim().starts_with('@') => {
                let note = "The person has no conversation with this handle, or has not given it to you.";
                return Ok(Outcome::of(&json!({ "messages": [], "note": note })));
            }
            page => page?,
        };
        let messages = Brief::all(&session.context.api.url, &page, Form::InChannel);
        Ok(Outcome { channel: Some(channel), ..Listed { messages, next_cursor: page.next().map(Id) }.outcome() })
    }
}

/// Reads a message and its whole thread, the oldest reply first. Follow `next_cursor` until a page has
/// `last_seen_id`. Pass that to send_message when you answer.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadThread {
    /// The `id` or the `link` of any message of the thread.
    message_id: String,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

#[derive(Serialize)]
struct Thread<'a> {
    channel: &'a str,
    /// Only on the first page.
    #[serde(skip_serializing_if = "Option::is_none")]
    first: Option<Brief<'a>>,
    #[serde(flatten)]
    page: Replies<'a>,
}

impl Tool for ReadThread {
    const NAME: &str = "read_thread";
    const TITLE: &str = "Read a thread";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let context = &session.context;
        let after = optional_id("cursor", self.cursor.as_deref())?;
        let page = Page { limit: 50, before: None, after, ascending: true };
        let read =
            async |id| tokio::try_join!(context.read(ReadMessage { id }), context.read(ReadReplies { id, page }));
        let mut found = read(id("message_id", &self.message_id)?).await?;
        if let Some((first, _)) = thread_of(&found.0.notes) {
            found = read(first).await?;
        }
        let (noted, replies) = &found;
        let message = &noted.message;
        let first = after.is_none().then(|| Brief::new(&context.api.url, message.into(), &noted.notes, Form::InThread));
        let page = Replies::of(&context.api.url, replies, after.unwrap_or(message.id));
        let count = page.replies.len() + usize::from(first.is_some());
        let thread = Thread { channel: message.channel.as_str(), first, page };
        Ok(Outcome { channel: Some(message.channel.clone()), message: Some(message.id), count, ..Outcome::of(&thread) })
    }
}

/// Reads what is new for the person, the newest first: mentions, direct messages, and replies in followed threads.
/// Reading changes nothing. An item leaves after mark_read, mark_done, or send_message with `answers_item`. Follow
/// `next_cursor` also after an empty page.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadInbox {
    /// Only items with this reason: mention, direct, reply, everyone, channel, keyword or reminder.
    reason: Option<String>,
    /// The most items, up to 100. The default is 20.
    #[serde(default, deserialize_with = "super::arguments::number")]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

impl Tool for ReadInbox {
    const NAME: &str = "read_inbox";
    const TITLE: &str = "Read the inbox";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let context = &session.context;
        let named = self.reason.as_deref().filter(|name| !name.is_empty());
        let reasons = Vec::from_iter(REASONS.into_iter().filter(|reason| Some(reason_name(*reason)) == named));
        if named.is_some() && reasons.is_empty() {
            return Err(
                Invalid::new("reason", format!("must be one of {}", REASONS.map(reason_name).join(", "))).into()
            );
        }
        let before = optional_id("cursor", self.cursor.as_deref())?;
        let read = lockstep_chat::ReadInbox { user: context.me()?, reasons, limit: limit(self.limit), before };
        let Annotated { page, by_id } = context.read_own(read).await?;
        let mut messages = Brief::all(&context.api.url, &page, Form::Hit);
        messages.iter_mut().for_each(|item| item.reason = by_id.get(&item.id()).copied().map(reason_name));
        Ok(Listed { messages, next_cursor: page.next().map(Id) }.outcome())
    }
}
