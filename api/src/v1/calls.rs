//! The calls that work both over HTTP and over a web socket. Each call parses, asks the cluster and answers. Arguments
//! and results are plain values, so a call does the same on both.
//!
//! Not here: the routes (`routes.rs`), HTTP itself (`v1.rs`), and error responses (`error.rs`).

use crate::call::routes::Call;
use crate::error::ApiError;
use crate::http::caller::{self, Caller};
use crate::json::change_json::ChangesJson;
use crate::json::cluster_json::ClusterJson;
use crate::json::messages::Body;
use crate::parse::names;
use crate::parse::posted::PostBody;
use crate::parse::query;
use crate::service::{ClientService, Failure};
use actix_web::http::StatusCode;
use bytes::Bytes;
use futures_util::future::join;
use lockstep_protocol::operation::{
    Action, CreateChannel, DeleteMessage, EditMessage, Operation, OperationError, Outcome, Post, Proof, Query, React,
    ReadChannel, ReadMessage, Receipt, RemoveChannel, RichPost, ScopedKey, Star, Unstar,
};
use serde::Serialize;
use serde_json::json;

/// A request without its body.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The channel or the message that the path names.
    pub subject: &'a str,
    pub query: &'a str,
    pub caller: &'a Caller<'a>,
    /// The caller's idempotency key.
    pub key: Option<&'a str>,
    pub rules: ChannelPolicy,
}

/// The settings `[channels]` of a gateway.
#[derive(Clone, Copy, Debug, Default)]
pub struct ChannelPolicy {
    /// Whether a post or an upload creates an unknown public channel. Slack's API and webhooks ignore this.
    pub creates: bool,
    /// Whether authors may edit and delete messages even if their names are not verified.
    pub edits: bool,
}

impl Request<'_> {
    /// The caller's name with the idempotency key.
    fn scoped_key(&self) -> Result<ScopedKey, ApiError> {
        names::scoped_key(self.caller.user.as_deref(), self.key)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reply {
    pub status: StatusCode,
    /// The state of the store that the reply shows. None for `MarkRead`, and for the cluster's state and health.
    /// Its `copies` counts the replicas that have a write, and is 0 for a read.
    pub receipt: Option<Receipt>,
    pub json: Bytes,
}

pub type CallResult = Result<Reply, ApiError>;

/// Executes a call. `sent` reads the text of a post or an edit. It is awaited only after the rest of the request is
/// validated.
pub async fn answer(
    service: &ClientService,
    call: Call,
    request: Request<'_>,
    sent: impl Future<Output = Result<PostBody, ApiError>>,
) -> CallResult {
    match call {
        Call::History => read(service, request, query::history(request.query, names::channel(request.subject)?)?).await,
        Call::Stars => read(service, request, query::stars(request.query, names::channel(request.subject)?)?).await,
        Call::OwnStars => {
            read(service, request, query::own_stars(request.query, names::user(request.caller.user.as_deref())?)?).await
        }
        Call::Post => post(service, request, sent).await,
        Call::EditMessage => edit(service, request, sent).await,
        Call::React | Call::Unreact => {
            let (id, name) = (names::id(request.subject)?, query::reaction(request.query)?);
            write(service, request, React { id, name, on: call == Call::React, refuse_if_unchanged: false }.into())
                .await
        }
        Call::DeleteMessage => {
            let id = names::id(request.subject)?;
            may_edit(service, request.caller.proof, request.rules).await?;
            write(service, request, DeleteMessage { id }.into()).await
        }
        Call::Star => write(service, request, Action::Star(Star { id: names::id(request.subject)? })).await,
        Call::Unstar => write(service, request, Action::Unstar(Unstar { id: names::id(request.subject)? })).await,
        Call::Message => read(service, request, Query::Message(ReadMessage { id: names::id(request.subject)? })).await,
        Call::Search => read(service, request, query::search(request.query)?).await,
        Call::Replies => read(service, request, query::replies(request.query, names::id(request.subject)?)?).await,
        Call::CreateChannel => {
            write(service, request, Action::CreateChannel(CreateChannel { channel: names::channel(request.subject)? }))
                .await
        }
        Call::MarkRead => mark_read(service, request).await,
        Call::RemoveChannel => {
            write(service, request, RemoveChannel { channel: names::channel(request.subject)? }.into()).await
        }
        Call::Channel => {
            read(service, request, Query::Channel(ReadChannel { channel: names::channel(request.subject)? })).await
        }
        Call::Channels => read(service, request, query::channels(request.query)?).await,
        Call::Cluster => {
            let (report, allowed) = join(service.cluster(), caller::may_see_cluster(service, request.caller)).await;
            allowed?;
            json_reply(&ClusterJson::from(&report))
        }
        Call::ClusterChanges => view_changes(service, request).await,
        Call::Healthz => json_reply(&json!({ "status": "ok" })),
        Call::Readyz => ready(service).await,
        // The other calls work over HTTP only.
        _ => Err(ApiError::Internal("the call reached the wrong handler")),
    }
}

async fn mark_read(service: &ClientService, request: Request<'_>) -> CallResult {
    let (channel, id) = (names::channel(request.subject)?, query::last_read(request.query)?);
    let reader = (names::user(request.caller.user.as_deref())?, request.caller.proof);
    service.mark_read(reader, channel.clone(), id).await?;
    let json = json!({ "channel": channel.as_str(), "read": id.to_string() });
    Ok(Reply { status: StatusCode::ACCEPTED, ..json_reply(&json)? })
}

async fn post(
    service: &ClientService,
    request: Request<'_>,
    sent: impl Future<Output = Result<PostBody, ApiError>>,
) -> CallResult {
    let (channel, owner) = (names::channel(request.subject)?, request.scoped_key()?);
    let PostBody { text, options } = sent.await?;
    let post = Post { channel, text, create_channel: request.rules.creates };
    let with = options.parts()?;
    // The first release does not know `RichPost`.
    let action = if with.is_empty() { post.into() } else { RichPost { post: post.into(), with }.into() };
    execute(service, request, owner, action).await
}

async fn edit(
    service: &ClientService,
    request: Request<'_>,
    sent: impl Future<Output = Result<PostBody, ApiError>>,
) -> CallResult {
    let (id, owner) = (names::id(request.subject)?, request.scoped_key()?);
    may_edit(service, request.caller.proof, request.rules).await?;
    let PostBody { text, options } = sent.await?;
    let (known_edit, extras) = (options.known_edit()?, options.extras()?.map(Box::new));
    execute(service, request, owner, EditMessage { id, text: text.into(), known_edit, extras }.into()).await
}

/// In an open cluster anybody can claim to be the author, so edits and deletions without a proof need the setting
/// `channels.edit`.
pub(crate) async fn may_edit(service: &ClientService, proof: Proof, rules: ChannelPolicy) -> Result<(), ApiError> {
    let is_allowed = proof != Proof::Claimed || rules.edits;
    // In a closed cluster, the primary refuses a caller without a proof. That error tells the caller to sign in.
    if is_allowed || service.refresh_is_closed().await { Ok(()) } else { Err(ApiError::EditsOff) }
}

async fn write(service: &ClientService, request: Request<'_>, action: Action) -> CallResult {
    execute(service, request, request.scoped_key()?, action).await
}

async fn execute(service: &ClientService, request: Request<'_>, owner: ScopedKey, action: Action) -> CallResult {
    let (is_post, key) = (matches!(action, Action::Post(_) | Action::RichPost(_)), owner.key.clone());
    let written = service.write(Operation::new(owner, action).with_proof(request.caller.proof)).await;
    let (outcome, receipt) = written.map_err(|failure| ApiError::of_write(failure, key))?;
    let is_new = is_post || matches!(outcome, Outcome::Channel { created: true, .. });
    let status = if is_new { StatusCode::CREATED } else { StatusCode::OK };
    let body = Body::written(&outcome, &[]).ok_or(ApiError::Internal("an aborted write has no answer"))?;
    let json = body.json().map_err(|_| NO_JSON)?.into();
    Ok(Reply { status, receipt: Some(receipt), json })
}

async fn read(service: &ClientService, request: Request<'_>, query: Query) -> CallResult {
    let by_ids = query::dates_as_ids(&query);
    let reading = match (service.read(request.caller.attach_if_authenticated(query)?).await, by_ids) {
        (Err(Failure::Operation(OperationError::UpgradeUnfinished)), Some(by_ids)) => {
            service.read(request.caller.attach_if_authenticated(by_ids)?).await?
        }
        (reading, _) => reading?,
    };
    let json = reading.json().ok_or(NO_JSON)?;
    Ok(Reply { status: StatusCode::OK, receipt: Some(reading.receipt), json })
}

async fn view_changes(service: &ClientService, request: Request<'_>) -> CallResult {
    caller::may_see_cluster(service, request.caller).await?;
    let changes = service.view_changes(query::limit(request.query)?).await?;
    json_reply(&ChangesJson::from(&changes[..]))
}

async fn ready(service: &ClientService) -> CallResult {
    service.ready().await?;
    json_reply(&json!({ "status": "ready" }))
}

const NO_JSON: ApiError = ApiError::Internal("cannot serialize the answer as JSON");

/// A 200 answer without a receipt.
fn json_reply(body: &impl Serialize) -> CallResult {
    let json = serde_json::to_vec(body).map_err(|_| NO_JSON)?.into();
    Ok(Reply { status: StatusCode::OK, receipt: None, json })
}
