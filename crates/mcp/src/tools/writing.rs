//! The tools that write. Each takes a key. Without one, a repeat within a minute has no second effect.

use super::messages::{Replies, link, time};
use super::{Outcome, Refused, Session, Tool, arguments, id, optional_id};
use lockstep_actors::wall_clock;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Action, AgentRefusal, ChannelName, Destination, Invalid, Label, MARKED_MAX, Mark, MarkItems, MarkThreadRead, Note,
    Once, Opening, Post, PostPart, React, ReadMessage, Refusal, RichPost, Token, TokenKind, TypedWrite, thread_of,
};
use lockstep_gateway::actions::conversations::open_operation;
use lockstep_gateway::actions::messages::missed_replies;
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::headers;
use lockstep_gateway::json::Id;
use lockstep_gateway::service::namesakes::TypedChannel;
use lockstep_parse::instants::due_at;
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};
use utoipa::ToSchema;

const REPEATED: &str = "You made the same call a moment ago. This is its result, and nothing was done again.";

impl Session<'_> {
    /// Two assistants of one person may choose the same key, or send the same text.
    fn digest(&self, request: &[u8]) -> blake3::Hash {
        let token = self.token.as_ref().map_or(0, |token| token.id.0.0);
        blake3::Hasher::new().update(&token.to_be_bytes()).update(request).finalize()
    }

    async fn write<W: TypedWrite + Clone>(&self, key: Option<&str>, write: W) -> Result<W::Answer, ApiError> {
        let key = key.filter(|key| !key.is_empty()).map(|key| self.digest(key.as_bytes()).to_hex());
        let owner = headers::scoped_key(self.context.me()?, key.as_deref())?;
        Ok(self.context.api.service.write_past_aborts(owner, self.context.caller.proof, write).await?.0)
    }

    /// Like `write`. The first message to `@ada` opens the direct conversation.
    async fn write_to<W: TypedWrite + Clone>(
        &self,
        to: &str,
        key: Option<&str>,
        write: W,
    ) -> Result<W::Answer, ApiError> {
        match (self.write(key, write.clone()).await, to.trim().strip_prefix('@')) {
            (Err(error), Some(other)) if error.code() == Code::ChannelNotFound => {
                let members = vec![self.context.me()?, names::handle(other)?];
                self.write(None, open_operation(Opening { title: None, members })?).await?;
                self.write(key, write).await
            }
            (written, _) => written,
        }
    }

    /// The conversation for a message with these parts. Fails if the person may mean a private channel instead.
    async fn unambiguous(&self, to: &str, parts: &[PostPart]) -> Result<ChannelName, ApiError> {
        self.context.unambiguous(TypedChannel::new(to, self.conversation(to)?).with_parts(parts)).await
    }

    /// The parts that each message has: its thread, and the mark of the assistant.
    fn parts(&self, thread: Option<&str>) -> Result<Vec<PostPart>, Invalid> {
        let name = match &self.token {
            Some(Token { kind: TokenKind::Assistant(name), .. }) => name.clone(),
            // The name of a program's token is private.
            Some(_) | None => Label::new("Assistant")?,
        };
        let reply = optional_id("thread_id", thread)?.map(|to| PostPart::Reply { to, is_shown: false });
        Ok(reply.into_iter().chain([PostPart::Via(name)]).collect())
    }

    /// The part that refuses a repeat, for a write without a key.
    fn once(&self, key: Option<&str>, write: impl Into<Action>) -> Option<PostPart> {
        let hash = key.is_none_or(str::is_empty).then(|| self.digest(&write.into().request_identity()))?;
        Some(PostPart::Once(Once { digest: *hash.as_bytes().first_chunk()?, sent_at: now() }))
    }
}

/// The id that a write has made, and whether an earlier call has made it.
fn first_result(written: Result<Timestamp, ApiError>) -> Result<(Timestamp, bool), ApiError> {
    match written.as_ref().err().and_then(ApiError::refusal) {
        Some(Refusal::Agent(AgentRefusal::Repeated(id))) => Ok((*id, true)),
        _ => written.map(|id| (id, false)),
    }
}

fn outcome(mut result: Value, is_repeat: bool, channel: ChannelName, message: Option<Timestamp>) -> Outcome {
    if is_repeat {
        result["repeated"] = json!(REPEATED);
    }
    Outcome { channel: Some(channel), message, ..Outcome::of(&result) }
}

/// Posts a message as the person. Everybody sees that an assistant wrote it. To answer in a thread, call read_thread
/// first, and pass `thread_id` and `last_seen_id`. If further replies have come, nothing is posted, and you get them.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SendMessage {
    /// A `channel` from a result, such as `general`. `@ada` is the direct conversation with that person.
    channel: String,
    /// Markdown, with tables. `@ada` mentions a person.
    text: String,
    /// For a reply: the `id` of any message of the thread.
    thread_id: Option<String>,
    /// For a reply: the `last_seen_id` of read_thread.
    last_seen_id: Option<String>,
    /// The `id` of the inbox item that you answer. It is then done, and refuses a second answer.
    answers_item: Option<String>,
    /// Any text that is unique for this message. A call with the same key posts nothing more, for 24 hours.
    key: Option<String>,
}

impl SendMessage {
    fn post(&self, session: &Session<'_>) -> Result<RichPost, ApiError> {
        let mut with = session.parts(self.thread_id.as_deref())?;
        let last_seen = optional_id("last_seen_id", self.last_seen_id.as_deref())?;
        if last_seen.is_some() && !matches!(with.first(), Some(PostPart::Reply { .. })) {
            return Err(Invalid::new("last_seen_id", "is for replies; also pass `thread_id`").into());
        }
        with.extend(optional_id("answers_item", self.answers_item.as_deref())?.map(PostPart::Answers));
        let text = arguments::message_text(&self.text)?;
        let post = Post { channel: session.conversation(&self.channel)?, text, create_channel: false };
        let mut post = RichPost { post: post.into(), with };
        // A model that has lost the result reads the thread again. So its repeat has another `last_seen_id`.
        post.with.extend(session.once(self.key.as_deref(), post.clone()));
        post.with.extend(last_seen.map(PostPart::LastSeen));
        Ok(post)
    }
}

impl Tool for SendMessage {
    const NAME: &str = "send_message";
    const TITLE: &str = "Send a message";
    const IS_WRITE: bool = true;

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let url = &session.context.api.url;
        let post = self.post(session)?;
        let channel = session.unambiguous(&self.channel, &post.with).await?;
        let last_seen = post.last_seen().unwrap_or_default();
        let written = session.write_to(&self.channel, self.key.as_deref(), post).await;
        let notes: Vec<Note> =
            written.iter().flat_map(|written| &written.message).flat_map(|noted| noted.notes.clone()).collect();
        let (id, is_repeat) = match first_result(written.map(|written| written.id)) {
            Ok(first) => first,
            Err(error) => {
                let missed = missed_replies(&session.context, &error).await;
                let data = missed.map(|page| Outcome::of(&Replies::of(url, &page, last_seen)).json);
                return Err(Refused { error, data });
            }
        };
        let result = json!({ "posted": true, "id": Id(id), "link": link(url, &channel, id, &notes) });
        Ok(outcome(result, is_repeat, channel, Some(id)))
    }
}

/// Schedules a message as the person. The person can change or delete it under Later, until it is posted.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ScheduleMessage {
    /// A `channel` from a result, such as `general`. `@ada` is the direct conversation with that person.
    channel: String,
    /// Markdown, with tables. `@ada` mentions a person.
    text: String,
    /// RFC 3339 with an offset, such as `2027-03-09T09:00:00+01:00`. read_person gives the person's time zone.
    at: String,
    /// For a reply: the `id` of any message of the thread.
    thread_id: Option<String>,
    /// Any text that is unique for this message. A call with the same key schedules nothing more, for 24 hours.
    key: Option<String>,
}

impl Tool for ScheduleMessage {
    const NAME: &str = "schedule_message";
    const TITLE: &str = "Schedule a message";
    const IS_WRITE: bool = true;

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        /// A model often has a wrong idea of the date. Its message must not go out at once for that.
        const PAST_US_MAX: u64 = 120_000_000;
        let due_at = due_at(&self.at, wall_clock::now())?;
        if due_at.0.saturating_add(PAST_US_MAX) < now().0 {
            return Err(Invalid::new("at", format!("has passed; it is {} now", time(now()))).into());
        }
        let mut parts = session.parts(self.thread_id.as_deref())?;
        let channel = session.unambiguous(&self.channel, &parts).await?;
        let text = arguments::message_text(&self.text)?;
        let with = |parts| {
            let destination = Destination::Conversation(channel.clone(), parts).into();
            lockstep_chat::ScheduleMessage { due_at, text: text.clone(), destination }
        };
        parts.extend(session.once(self.key.as_deref(), with(parts.clone())));
        let written = session.write_to(&self.channel, self.key.as_deref(), with(parts)).await;
        let (id, is_repeat) = first_result(written.map(|done| done.at))?;
        let link = format!("{}/later/scheduled", session.context.api.url);
        Ok(outcome(json!({ "scheduled_id": Id(id), "at": time(due_at), "link": link }), is_repeat, channel, None))
    }
}

/// Adds the person's reaction to a message.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AddReaction {
    /// The message's `id`.
    message_id: String,
    /// The emoji's name, such as `tada`, `eyes` or `+1`, or the emoji itself.
    emoji: String,
    /// Any text that is unique for this call. A call with the same key does nothing more, for 24 hours.
    key: Option<String>,
}

impl Tool for AddReaction {
    const NAME: &str = "add_reaction";
    const TITLE: &str = "Add a reaction";
    const IS_WRITE: bool = true;

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let id = id("message_id", &self.message_id)?;
        let name = arguments::emoji(&self.emoji)?;
        let result = json!({ "reacted": name, "id": Id(id) });
        let react = React { id, name, on: true, refuse_if_unchanged: true };
        let (noted, is_repeat) = match session.write(self.key.as_deref(), react).await {
            Err(error) if error.code() == Code::NothingToChange => (None, true),
            written => (written?.message, false),
        };
        let noted = if let Some(noted) = noted { noted } else { session.context.read(ReadMessage { id }).await? };
        Ok(outcome(result, is_repeat, noted.message.channel, Some(id)))
    }
}

/// Marks a conversation as read for the person, up to a message. For a reply, it marks that thread instead. Later
/// messages are unread afterwards.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MarkRead {
    /// The `id` of the newest message that counts as read.
    message_id: String,
    /// Any text that is unique for this call. A call with the same key does nothing more, for 24 hours.
    key: Option<String>,
}

impl Tool for MarkRead {
    const NAME: &str = "mark_read";
    const TITLE: &str = "Mark as read";
    const IS_WRITE: bool = true;

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let id = id("message_id", &self.message_id)?;
        let noted = session.context.read(ReadMessage { id }).await?;
        let channel = noted.message.channel;
        let key = self.key.as_deref();
        match thread_of(&noted.notes) {
            Some((thread, false)) => session.write(key, MarkThreadRead { thread, id }).await?,
            Some((_, true)) | None => {
                session.write(key, lockstep_chat::MarkRead { channel: channel.clone(), id }).await?
            }
        };
        Ok(outcome(json!({ "read_up_to": Id(id) }), false, channel, Some(id)))
    }
}

/// Takes items out of the person's inbox, without an answer. The person finds them under Done.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MarkDone {
    /// The `id` of each item.
    #[schema(min_items = 1, max_items = 100)]
    message_ids: Vec<String>,
    /// Any text that is unique for this call. A call with the same key does nothing more, for 24 hours.
    key: Option<String>,
}

impl Tool for MarkDone {
    const NAME: &str = "mark_done";
    const TITLE: &str = "Mark as done";
    const IS_WRITE: bool = true;

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let count = self.message_ids.len();
        if !(1..=MARKED_MAX).contains(&count) {
            return Err(Invalid::new("message_ids", format!("has 1 to {MARKED_MAX} ids")).into());
        }
        let ids = self.message_ids.iter().map(|text| id("message_ids", text)).collect::<Result<_, _>>()?;
        session.write(self.key.as_deref(), MarkItems { ids, mark: Mark::Done, is_on: true }).await?;
        Ok(Outcome { count, ..Outcome::of(&json!({ "done": count })) })
    }
}
