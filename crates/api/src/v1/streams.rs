//! Continues, finishes and stops a streamed message. A post with `streaming` begins one.

use super::messages::WrittenJson;
use actix_web::http::Method;
use lockstep_chat::{
    AddPiece, AgentRefusal, ExtrasEdit, FinishMessage, Invalid, ReadMessage, Refusal, StopMessage, StreamEnd,
    TextPiece, WrittenMessage, growing, stream_end,
};
use lockstep_gateway::actions::messages::may_edit;
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Id;
use lockstep_parse::{markdown, names};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU32;
use utoipa::ToSchema;

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<Append>(), Route::of::<Finish>(), Route::of::<Stop>()]
}

const ERRORS: &[Code] = &[
    Code::MessageNotFound,
    Code::NotAuthor,
    Code::EditsOff,
    Code::EditedMeanwhile,
    Code::ChannelArchived,
    Code::ChannelReadOnly,
    Code::StreamEnded,
    Code::StreamStopped,
    Code::StreamFull,
    Code::PieceMissing,
];

parameters! {
    /// Appends a chunk of text to one of the caller's streamed messages, or changes its status. An account can stream
    /// 1,000 messages at a time.
    struct Append {
        /// The message's id.
        id: Timestamp,
    }

    /// Finishes one of the caller's streamed messages. People and apps are notified only now. Repeating the request is
    /// not an error.
    struct Finish {
        /// The message's id.
        id: Timestamp,
    }

    /// Stops anybody's streamed message, in a conversation in which the caller may write. A stopped or abandoned text
    /// stays as it is, and mentions nobody.
    struct Stop {
        /// The message's id.
        id: Timestamp,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewPiece {
    /// The number of the chunk, counted from 1. A chunk with a number that the message already has is ignored.
    #[schema(value_type = Option<u32>, minimum = 1)]
    number: Option<NonZeroU32>,
    #[serde(default)]
    text: String,
    /// The status line, such as "Searching". It is cut at 80 characters. An empty text removes it.
    status: Option<String>,
}

impl JsonBody for NewPiece {
    const EXAMPLE: &str = r#"{"number": 1, "text": "The cause was"}"#;
}

#[derive(Serialize, ToSchema)]
struct AppendedPiece {
    /// The message's id.
    id: Id,
}

impl Endpoint for Append {
    const SPEC: Spec =
        Spec::new("append_piece", Method::POST, "/v1/messages/{id}/pieces", Rights::All).errors(ERRORS).answer_bytes(0);
    type Body = NewPiece;
    type Answer<'a> = AppendedPiece;

    async fn handle(self, context: &Context<'_>, NewPiece { number, text, status }: NewPiece) -> Answered<Self> {
        may_edit(context.api, context.caller.proof).await?;
        if text.contains('\0') {
            return Err(Invalid::new("text", "must not have the character NUL").into());
        }
        let status = status.as_deref().map(names::status);
        let piece = TextPiece { number: number.map(NonZeroU32::get), text, status, extras: ExtrasEdit::Keep };
        context.write_past_aborts(AddPiece { id: self.id, piece: piece.into() }).await?;
        Reply::of(&AppendedPiece { id: Id(self.id) })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct Ending {
    /// Whether to convert the text from Markdown.
    #[serde(default)]
    from_markdown: bool,
}

impl JsonBody for Ending {
    const EXAMPLE: &str = r#"{"from_markdown": true}"#;
}

async fn finish(context: &Context<'_>, id: Timestamp, is_markdown: bool) -> Result<WrittenMessage, ApiError> {
    context.check_writer(None).await?;
    let noted = context.read(ReadMessage { id }).await?;
    let refusal: Refusal = match (growing(&noted.notes), stream_end(&noted.notes)) {
        _ if noted.message.user != context.me()? => Refusal::NotAuthor(id),
        (Some(growing), _) => {
            let text = noted.message.text.clone();
            let text = if is_markdown { markdown::text_of(text.as_str())? } else { text };
            return context.write_past_aborts(FinishMessage::new(id, growing, text, ExtrasEdit::Keep)).await;
        }
        (None, Some(StreamEnd::Finished)) => {
            return Ok(WrittenMessage { id, message: Some(noted), created_channel: false });
        }
        (None, Some(StreamEnd::StoppedBy(user))) => AgentRefusal::Stopped(user.clone()).into(),
        (None, Some(StreamEnd::Abandoned) | None) => AgentRefusal::NotGrowing(id).into(),
    };
    Err(refusal.into())
}

impl Endpoint for Finish {
    const SPEC: Spec = Spec::new("finish_message", Method::POST, "/v1/messages/{id}/finish", Rights::All)
        .errors(ERRORS)
        .answer_bytes(MESSAGE_BYTES);
    type Body = Option<Ending>;
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, ending: Option<Ending>) -> Answered<Self> {
        may_edit(context.api, context.caller.proof).await?;
        Reply::of(&WrittenJson::from(
            &finish(context, self.id, ending.is_some_and(|ending| ending.from_markdown)).await?,
        ))
    }
}

impl Endpoint for Stop {
    const SPEC: Spec = Spec::new("stop_message", Method::POST, "/v1/messages/{id}/stop", Rights::All)
        .errors(&[
            Code::MessageNotFound,
            Code::ChannelArchived,
            Code::ChannelReadOnly,
            Code::StreamEnded,
            Code::StreamStopped,
        ])
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&WrittenJson::from(&context.write_past_aborts(StopMessage { id: self.id }).await?))
    }
}
