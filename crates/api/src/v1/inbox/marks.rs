//! Marks messages as done, and saves them for later. Only the caller sees these marks.

use actix_web::http::Method;
use lockstep_chat::{Invalid, MARKED_MAX, Mark, MarkItems};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const DONE: &str = "/v1/messages/{id}/done";
const SAVED: &str = "/v1/messages/{id}/saved";
const ERRORS: &[Code] = &[Code::MessageNotFound];

parameters! {
    /// Marks a message as done. It then leaves the caller's inbox.
    pub(super) struct AddDone {
        /// The message's id.
        id: Timestamp,
    }

    /// Removes the mark "done". The message is new again, unless the caller has seen it.
    pub(super) struct RemoveDone {
        /// The message's id.
        id: Timestamp,
    }

    /// Saves a message for later.
    pub(super) struct AddSaved {
        /// The message's id.
        id: Timestamp,
    }

    /// Removes a message from the caller's saved messages.
    pub(super) struct RemoveSaved {
        /// The message's id.
        id: Timestamp,
    }

    /// Marks several messages as done. It skips those that are gone.
    pub(super) struct AddManyDone {}
}

#[derive(Serialize, ToSchema)]
pub(super) struct Marked {
    /// Whether the messages have the mark now.
    marked: bool,
}

async fn mark(context: &Context<'_>, ids: Vec<Timestamp>, mark: Mark, is_on: bool) -> Result<Marked, ApiError> {
    context.write(MarkItems { ids, mark, is_on }).await.map(|_| Marked { marked: is_on })
}

impl Endpoint for AddDone {
    const SPEC: Spec = Spec::new("mark_done", Method::PUT, DONE, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Marked;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&mark(context, vec![self.id], Mark::Done, true).await?)
    }
}

impl Endpoint for RemoveDone {
    const SPEC: Spec = Spec::new("unmark_done", Method::DELETE, DONE, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Marked;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&mark(context, vec![self.id], Mark::Done, false).await?)
    }
}

impl Endpoint for AddSaved {
    const SPEC: Spec = Spec::new("save", Method::PUT, SAVED, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Marked;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&mark(context, vec![self.id], Mark::Saved, true).await?)
    }
}

impl Endpoint for RemoveSaved {
    const SPEC: Spec = Spec::new("unsave", Method::DELETE, SAVED, Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Marked;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&mark(context, vec![self.id], Mark::Saved, false).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MessageIds {
    #[schema(min_items = 1, max_items = 100)]
    ids: Vec<String>,
}

impl JsonBody for MessageIds {
    const EXAMPLE: &str = r#"{"ids": ["1700000000.000002"]}"#;
}

impl Endpoint for AddManyDone {
    const SPEC: Spec =
        Spec::new("mark_many_done", Method::POST, "/v1/inbox/done", Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = MessageIds;
    type Answer<'a> = Marked;

    async fn handle(self, context: &Context<'_>, MessageIds { ids }: MessageIds) -> Answered<Self> {
        if !(1..=MARKED_MAX).contains(&ids.len()) {
            return Err(Invalid::new("ids", format!("has 1 to {MARKED_MAX} ids; send more in further requests")).into());
        }
        let ids = ids.iter().map(|id| names::id(id)).collect::<Result<_, _>>()?;
        Reply::of(&mark(context, ids, Mark::Done, true).await?)
    }
}
