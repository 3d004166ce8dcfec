//! Schedules messages and reminders with a text, and lists, changes and sends them.

use super::repeats::RepeatJson;
use crate::v1::messages::WrittenJson;
use crate::v1::paging::CursorState;
use actix_web::http::{Method, StatusCode};
use lockstep_actors::wall_clock;
use lockstep_chat::{
    ChangeScheduled, ChannelName, Destination, Invalid, PostPart, ReadScheduled, ReadScheduledPage, ReminderPlan,
    ScheduleMessage, Scheduled, ScheduledChange, ScheduledId, ScheduledPage, Text, Unsent,
};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::{Id, Instant};
use lockstep_gateway::service::namesakes::TypedChannel;
use lockstep_parse::instants::due_at;
use lockstep_parse::names;
use lockstep_parse::post_options::PostOptions;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

const PATH: &str = "/v1/scheduled/{id}";
const OF_POST: &[Code] = &[
    Code::ChannelNotFound,
    Code::ChannelArchived,
    Code::ChannelReadOnly,
    Code::MessageNotFound,
    Code::ThreadElsewhere,
    Code::FileNotFound,
    Code::FileIncomplete,
    Code::FileTaken,
    Code::TooManyKept,
    Code::ScheduledNotFound,
    Code::ChangedMeanwhile,
];

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::of::<List>(),
        Route::of::<Schedule>(),
        Route::of::<Remind>(),
        Route::of::<Change>(),
        Route::of::<Delete>(),
        Route::of::<SendNow>(),
    ]
}

parameters! {
    /// Lists the caller's scheduled messages and reminders with a text, in the order of their creation, in pages.
    struct List {
        /// The maximum number of items on the page. A page of long messages has fewer.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }

    /// Schedules a message. It is posted once, with the rights that the caller has at that time.
    ///
    /// A time in the past is due at once. The message is never posted early. It usually appears within 3 s, or else
    /// after an outage. The median of the machines' clocks decides. A user has at most 500 scheduled messages and text
    /// reminders, which are sent in the order of their times and then of their creation. Each change causes
    /// `later_changed`.
    ///
    /// If the post is refused, the message stays in the list with a `failure`, and the bot "Lockstep" notifies the
    /// author. A full disk only delays it. Scheduled messages are deleted when the account loses access or an app gets
    /// new secrets, but not when a token is revoked.
    struct Schedule {
        /// The channel's name. Without `#`, it is refused if it also fits an older private channel of the caller.
        channel: TypedChannel,
    }

    /// Sets a reminder with a text, which may repeat. Without a `channel`, the server's own bot writes it to the caller.
    ///
    /// The bot puts "Reminder: " in the user's language before the text, and truncates the result to 40,000 characters.
    /// That message is saved, and enters the inbox with the reason `reminder`. To remind another person, open the
    /// direct message first.
    struct Remind {}

    /// Changes the text or the time of a scheduled message. If the message has failed, a new time retries it.
    struct Change {
        /// The id of the scheduled message.
        id: ScheduledId,
    }

    /// Deletes a scheduled message, with its files.
    struct Delete {
        /// The id of the scheduled message.
        id: ScheduledId,
    }

    /// Posts a scheduled message now. A repeated request gets `scheduled_not_found`, and posts nothing. Reminders are
    /// refused.
    struct SendNow {
        /// The id of the scheduled message.
        id: ScheduledId,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = SendFailure)]
struct FailureJson<'a> {
    code: &'a str,
    detail: &'a str,
}

#[derive(Serialize, ToSchema)]
#[schema(as = Scheduled)]
pub struct ScheduledJson<'a> {
    id: Id,
    at: Instant,
    text: &'a str,
    /// Null for a reminder to the caller.
    channel: Option<&'a str>,
    /// True for a reminder that has a `channel` or a `repeat`.
    #[serde(skip_serializing_if = "Not::not")]
    reminder: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    repeat: Option<RepeatJson>,
    #[serde(skip_serializing_if = "Option::is_none")]
    thread: Option<Id>,
    #[serde(skip_serializing_if = "Not::not")]
    broadcast: bool,
    files: Vec<Id>,
    /// Why it could not be sent. It then waits until its author changes or deletes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<FailureJson<'a>>,
}

impl<'a> ScheduledJson<'a> {
    /// `None` for a notice of the program.
    pub fn of(Scheduled { id, due_at, text, destination, unsent, .. }: &'a Scheduled) -> Option<Self> {
        if destination.is_notice() {
            return None;
        }

        let reply = |part: &PostPart| {
            if let PostPart::Reply { to, is_shown } = part { Some((Id(*to), *is_shown)) } else { None }
        };
        let (thread, is_shown) = destination.parts().iter().find_map(reply).unzip();
        Some(Self {
            id: Id(id.0),
            at: Instant(*due_at),
            text: text.as_str(),
            channel: destination.channel().map(ChannelName::as_str),
            reminder: matches!(destination, Destination::Planned(_)),
            repeat: destination.repeat().map(RepeatJson::from),
            thread,
            broadcast: is_shown == Some(true),
            files: destination.files().map(|id| Id(id.0)).collect(),
            failure: unsent.as_ref().map(|Unsent { code, detail }| FailureJson { code, detail }),
        })
    }
}

#[derive(Serialize, ToSchema)]
pub(in crate::v1) struct ScheduledList<'a> {
    scheduled: Vec<ScheduledJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<String>,
    has_more: bool,
}

impl<'a> From<&'a ScheduledPage> for ScheduledList<'a> {
    fn from(page: &'a ScheduledPage) -> Self {
        let last = if page.has_more { page.all.last() } else { None };
        let next = last.and_then(|last| CursorState::Scheduled { after: last.id.0 }.encode());
        let scheduled = page.all.iter().filter_map(ScheduledJson::of).collect();
        Self { scheduled, next, has_more: page.has_more }
    }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("scheduled", Method::GET, "/v1/scheduled", Rights::Read);
    type Body = ();
    type Answer<'a> = ScheduledList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let decode = |text: &str| {
            if let CursorState::Scheduled { after } = CursorState::decode(text)? {
                Some(ScheduledId(after))
            } else {
                None
            }
        };
        let read = ReadScheduledPage { user: context.me()?, limit: self.limit.0, after: self.cursor.decode(decode)? };
        let page = context.read_own(read).await?;
        Reply::of(&ScheduledList::from(&page))
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = ScheduledId)]
struct ScheduledIdJson {
    id: Id,
}

async fn schedule(context: &Context<'_>, text: &str, at: &str, to: Destination) -> Result<ScheduledIdJson, ApiError> {
    let schedule =
        ScheduleMessage { due_at: due_at(at, wall_clock::now())?, text: Text::new(text)?, destination: to.into() };
    Ok(ScheduledIdJson { id: Id(context.write(schedule).await?.at) })
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewScheduled {
    #[schema(min_length = 1, max_length = 40_000)]
    text: String,
    /// At most 366 days ahead.
    #[schema(format = DateTime)]
    at: String,
    /// The id of the message that this one replies to.
    thread: Option<String>,
    /// For a reply: whether the channel shows it, too.
    broadcast: Option<bool>,
    /// The ids of files that the caller has uploaded to this channel.
    #[schema(max_items = 10)]
    files: Option<Vec<String>>,
}

impl JsonBody for NewScheduled {
    const EXAMPLE: &str = r#"{"text": "Good morning", "at": "2026-12-01T09:00:00Z"}"#;
}

impl Endpoint for Schedule {
    const SPEC: Spec = Spec::new("schedule", Method::POST, "/v1/channels/{channel}/scheduled", Rights::Post)
        .statuses(&[StatusCode::CREATED])
        .errors(OF_POST)
        .answer_bytes(0);
    type Body = NewScheduled;
    type Answer<'a> = ScheduledIdJson;

    async fn handle(self, context: &Context<'_>, new: NewScheduled) -> Answered<Self> {
        let parts = PostOptions::of_post(new.thread, new.broadcast, new.files).parts(wall_clock::now())?;
        let channel = context.unambiguous(self.channel.with_parts(&parts)).await?;
        Reply::of(&schedule(context, &new.text, &new.at, Destination::Conversation(channel, parts)).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewReminder {
    #[schema(min_length = 1, max_length = 40_000)]
    text: String,
    /// At most 366 days ahead.
    #[schema(format = DateTime)]
    at: String,
    /// The conversation in which the caller posts the reminder, with the rights of that time.
    channel: Option<String>,
    /// Makes the reminder a series, with `at` as its first occurrence.
    repeat: Option<RepeatJson>,
}

impl NewReminder {
    async fn destination(&self, context: &Context<'_>) -> Result<Destination, ApiError> {
        if self.channel.is_none() && self.repeat.is_none() {
            return Ok(Destination::Reminder);
        }

        let first = due_at(&self.at, wall_clock::now())?;
        let channel = match &self.channel {
            Some(typed) => Some(context.unambiguous(TypedChannel::new(typed, names::channel(typed)?)).await?),
            None => None,
        };
        let repeat = self.repeat.as_ref().map(|rule| rule.starting(first)).transpose()?;
        Ok(Destination::Planned(Box::new(ReminderPlan { channel, repeat })))
    }
}

impl JsonBody for NewReminder {
    const EXAMPLE: &str = r#"{"text": "water the plants", "at": "2026-12-01T09:00:00Z"}"#;
}

impl Endpoint for Remind {
    const SPEC: Spec = Spec::new("remind", Method::POST, "/v1/reminders", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::TooManyKept,
            Code::ClusterOpen,
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::ChannelReadOnly,
        ])
        .answer_bytes(0);
    type Body = NewReminder;
    type Answer<'a> = ScheduledIdJson;

    async fn handle(self, context: &Context<'_>, new: NewReminder) -> Answered<Self> {
        Reply::of(&schedule(context, &new.text, &new.at, new.destination(context).await?).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ScheduledPatch {
    #[schema(min_length = 1, max_length = 40_000)]
    text: Option<String>,
    #[schema(format = DateTime)]
    at: Option<String>,
}

impl JsonBody for ScheduledPatch {
    const EXAMPLE: &str = r#"{"text": "Good evening"}"#;
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_scheduled", Method::PATCH, PATH, Rights::All)
        .errors(&[Code::ScheduledNotFound])
        .answer_bytes(0);
    type Body = ScheduledPatch;
    type Answer<'a> = ScheduledIdJson;

    async fn handle(self, context: &Context<'_>, patch: ScheduledPatch) -> Answered<Self> {
        let text = patch.text.as_deref().map(Text::new).transpose()?;
        let change = ScheduledChange::Edit {
            text,
            due_at: patch.at.as_deref().map(|at| due_at(at, wall_clock::now())).transpose()?,
        };
        context.write(ChangeScheduled { id: self.id, change: change.into() }).await?;
        Reply::of(&ScheduledIdJson { id: Id(self.id.0) })
    }
}

impl Endpoint for Delete {
    const SPEC: Spec = Spec::new("delete_scheduled", Method::DELETE, PATH, Rights::All)
        .errors(&[Code::ScheduledNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ScheduledIdJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(ChangeScheduled { id: self.id, change: ScheduledChange::Delete.into() }).await?;
        Reply::of(&ScheduledIdJson { id: Id(self.id.0) })
    }
}

impl Endpoint for SendNow {
    const SPEC: Spec = Spec::new("send_scheduled", Method::POST, "/v1/scheduled/{id}/send", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(OF_POST)
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let user = context.me()?;
        context.check_writer(None).await?;
        let scheduled = context.read_own(ReadScheduled { user: user.clone(), id: self.id }).await?;
        let Destination::Conversation(channel, _) = &scheduled.destination else {
            return Err(Invalid::new("id", "names a reminder; change its time instead").into());
        };
        let post = scheduled.post(&user, channel.clone(), scheduled.text.clone());
        Reply::of(&WrittenJson::from(&context.write(post).await?))
    }
}
