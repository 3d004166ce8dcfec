//! Sets and lists the reminders of messages.

use actix_web::http::Method;
use lockstep_actors::wall_clock;
use lockstep_chat::{LaterMarks, ReadLaterMarks, SetReminder};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::{Id, Instant};
use lockstep_parse::instants::due_at;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const PATH: &str = "/v1/messages/{id}/reminder";

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<GetLater>(), Route::of::<Set>(), Route::of::<Remove>()]
}

parameters! {
    /// Lists the caller's saved messages and waiting reminders, without the texts.
    struct GetLater {}

    /// Saves a message, and sets or moves its reminder. When it is due, the message enters the caller's inbox.
    ///
    /// A user has at most 1,000 reminders. Unsaving the message removes its reminder. If the message is deleted before
    /// the reminder is due, it is unsaved, and the bot "Lockstep" notifies the user.
    struct Set {
        /// The message's id.
        id: Timestamp,
    }

    /// Removes the caller's reminder of a message. The message stays saved.
    struct Remove {
        /// The message's id.
        id: Timestamp,
    }
}

#[derive(Serialize, ToSchema)]
struct Reminder {
    message: Id,
    /// Null after a removal.
    at: Option<Instant>,
}

#[derive(Serialize, ToSchema)]
pub(in crate::v1) struct Later {
    /// The newest 1,000, newest first.
    saved: Vec<Id>,
    /// Soonest first.
    reminders: Vec<Reminder>,
    /// Whether more messages are saved.
    has_more: bool,
}

impl From<LaterMarks> for Later {
    fn from(marks: LaterMarks) -> Self {
        let reminders = marks.reminders.into_iter().map(|(at, id)| Reminder { message: Id(id), at: Some(Instant(at)) });
        let saved = marks.saved.into_iter().map(Id).collect();
        Self { saved, reminders: reminders.collect(), has_more: marks.has_more }
    }
}

impl Endpoint for GetLater {
    const SPEC: Spec = Spec::new("later", Method::GET, "/v1/later", Rights::Read);
    type Body = ();
    type Answer<'a> = Later;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let marks = context.read_own(ReadLaterMarks { user: context.me()? }).await?;
        Reply::of(&Later::from(marks))
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ReminderTime {
    /// At most 366 days ahead.
    #[schema(format = DateTime)]
    at: String,
}

impl JsonBody for ReminderTime {
    const EXAMPLE: &str = r#"{"at": "2026-12-01T09:00:00Z"}"#;
}

impl Endpoint for Set {
    const SPEC: Spec = Spec::new("set_reminder", Method::PUT, PATH, Rights::All)
        .errors(&[Code::MessageNotFound, Code::TooManyKept])
        .answer_bytes(0);
    type Body = ReminderTime;
    type Answer<'a> = Reminder;

    async fn handle(self, context: &Context<'_>, ReminderTime { at }: ReminderTime) -> Answered<Self> {
        let due_at = Some(due_at(&at, wall_clock::now())?);
        context.write(SetReminder { id: self.id, due_at }).await?;
        Reply::of(&Reminder { message: Id(self.id), at: due_at.map(Instant) })
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_reminder", Method::DELETE, PATH, Rights::All)
        .errors(&[Code::MessageNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = Reminder;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(SetReminder { id: self.id, due_at: None }).await?;
        Reply::of(&Reminder { message: Id(self.id), at: None })
    }
}
