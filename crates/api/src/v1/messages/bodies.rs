//! The bodies of a post and of an edit. They may be JSON, a form or plain text, so `parse::posted` reads them, and not
//! serde. Their schemas show the JSON.

use actix_web::HttpRequest;
use lockstep_actors::wall_clock;
use lockstep_chat::{ExtrasEdit, KnownEdit, PostPart, Text};
use lockstep_gateway::endpoint::bodies::{Source, json_body};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::{Body, Context, unknown};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::gzip;
use lockstep_gateway::http::posted::{self, Posted};
use lockstep_parse::markdown;
use lockstep_parse::polls::NewPollJson;
use lockstep_parse::post_options::{OF_EDIT, OF_POST};
use serde::Deserialize;
use utoipa::ToSchema;
use utoipa::openapi::Required;
use utoipa::openapi::request_body::RequestBody;

const EXAMPLE: &str = r#"{"text": "hello"}"#;

pub struct NewMessage {
    pub text: Text,
    pub parts: Vec<PostPart>,
}

#[derive(ToSchema, Deserialize)]
#[serde(deny_unknown_fields)]
#[schema(as = NewMessage)]
#[expect(dead_code, reason = "only the schema is used")]
struct NewMessageJson {
    /// Lockstep never changes it, unless `from_markdown` is true.
    #[schema(min_length = 1, max_length = 40_000)]
    text: String,
    /// The id of the message that this one replies to.
    thread: Option<String>,
    /// For a reply: whether the channel shows it, too.
    broadcast: Option<bool>,
    /// The ids of up to 10 files that the caller has uploaded to this channel.
    #[schema(max_items = 10)]
    files: Option<Vec<String>>,
    /// The id of a message, which this one then carries as a copy. It needs the scope `all`. `text` is the comment. For
    /// no comment, send "Forwarded message", which the web app hides. To forward files, copy them with
    /// `POST /v1/files/{id}/copies`.
    forward: Option<String>,
    /// With `forward`: that message's `text` as you read it. The post is refused if it has another text by now.
    forward_text: Option<String>,
    /// For a reply: the id of the newest message of the thread that the caller has read. The post is refused if there
    /// is a later reply. Edits do not count, but the caller's own replies do. An id that is not one of the replies
    /// counts as the first message. This field and `answers_item` each work alone, and need a token that may also read.
    last_seen_id: Option<String>,
    /// The id of an inbox item. The post marks it as done, and is refused if it is done already.
    answers_item: Option<String>,
    /// Whether the text is streamed in chunks. The first chunk replaces the text `…`. While the message grows, it
    /// mentions nobody and is in no inbox. Deleting it returns its `answers_item` to the inbox, and an app can get that
    /// deletion without an earlier event. A streamed message has no `edited_at`.
    streaming: Option<bool>,
    /// With `streaming`: what the author is doing. It is cut at 80 characters.
    streaming_status: Option<String>,
    /// Whether to convert the text from Markdown. Tables stay tables, and an escaped character such as `\*` stays
    /// literal. For a streamed message, set this field when you finish it.
    from_markdown: Option<bool>,
    /// Makes the text the question of a poll. It needs the scope `all`. A poll has 2 to 10 options, and at most 10,000
    /// voters. It cannot be streamed or scheduled, or forward a message. Assistants can only read polls, and Slack's
    /// API shows only the question.
    poll: Option<NewPollJson>,
    /// For programs: any JSON object of up to 32 KiB.
    #[schema(value_type = Option<Object>)]
    extras: (),
}

impl Body for NewMessage {
    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let Posted { text, options, .. } = read(context, source, OF_POST).await?;
        let text = if options.is_markdown()? { markdown::text_of(text.as_str())? } else { text };
        Ok(Self { text, parts: options.parts(wall_clock::now())? })
    }

    fn describe(schemas: &mut Schemas) -> Option<RequestBody> {
        Some(json_body::<NewMessageJson>(schemas, EXAMPLE).required(Some(Required::True)).build())
    }
}

pub struct MessageEdit {
    pub text: Text,
    pub known_edit: KnownEdit,
    pub extras: ExtrasEdit,
}

#[derive(ToSchema, Deserialize)]
#[serde(deny_unknown_fields)]
#[schema(as = MessageEdit)]
#[expect(dead_code, reason = "only the schema is used")]
struct MessageEditJson {
    #[schema(min_length = 1, max_length = 40_000)]
    text: String,
    /// The message's `edited_at` as you read it, or null if it had none. The edit is refused if another one came since.
    edited_at: Option<String>,
    /// Replaces the extras. Null removes them. If the field is absent, the edit removes the keys `text`, `blocks` and
    /// `attachments`, which repeat the old text, and keeps the others.
    #[schema(value_type = Option<Object>)]
    extras: (),
}

impl Body for MessageEdit {
    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let Posted { text, options, .. } = read(context, source, OF_EDIT).await?;
        Ok(Self { text, known_edit: options.known_edit()?, extras: options.extras()? })
    }

    fn describe(schemas: &mut Schemas) -> Option<RequestBody> {
        Some(json_body::<MessageEditJson>(schemas, EXAMPLE).required(Some(Required::True)).build())
    }
}

/// Reads the text and these `fields`, after the cross-site check. Refuses any other field.
async fn read(context: &Context<'_>, source: Source<'_>, fields: &[&str]) -> Result<Posted, ApiError> {
    let kind = source.media_type();
    let request = if let Source::Http(request, _) = &source { Some(*request) } else { None };
    let headers = request.map(HttpRequest::headers);
    if let Some(headers) = headers {
        context.api.origins.check(headers, kind)?;
    }
    let posted = posted::parse(source.bytes(context).await?, kind).await;
    // An unknown `Content-Encoding` is refused only if the body cannot be parsed.
    let mut posted = posted.map_err(|error| headers.and_then(|all| gzip::is_declared(all).err()).unwrap_or(error))?;
    posted.keep(fields);
    match posted.ignored.first() {
        Some(name) => Err(unknown::refusal(name).into()),
        None => Ok(posted),
    }
}
