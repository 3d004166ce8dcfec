//! Slack's Web API at `/api/METHOD`, for programs that were written for Slack: bots, senders of alerts, build servers.
//! They only need another address.
//!
//! Each method uses the operations and queries of our own API, so no rule is written twice.
//! Unlike in `/v1`, a post never creates a public channel, and the gateway retries an aborted write with a new key.
//! The format differs, too:
//!
//! - `parameters` come in the query, as a form, as JSON or as multipart/form-data.
//! - Errors are HTTP 200 with `"ok": false` and one of Slack's codes (`refused`). The rate limit gives 429.
//! - Channels and users have ids (`lockstep_chat::slack`).
//!
//! Reading order: `request` (one request), `table` (all methods), then a file for each group of methods.
//! `destination` finds the channel of a post. `content` splits a post into a text and extras; `plain` turns blocks and
//! attachments into text. `webhook` is for programs that only post. A `socket` carries
//! `events`. `json` renders records, and `view` adds the forms that bots expect.

pub mod blocks;
pub(crate) mod chat;
pub mod content;
mod conversations;
mod destination;
mod discord;
pub(crate) mod envelopes;
pub mod events;
mod files;
mod history;
pub mod json;
mod links;
mod markdown;
mod marks;
mod members;
pub mod parameters;
mod plain;
pub mod refused;
pub(crate) mod request;
mod search;
pub mod socket;
mod stream;
pub(crate) mod table;
pub mod upload;
mod users;
pub mod view;
pub mod webhook;

use actix_web::http::{Method, StatusCode};
use actix_web::{HttpResponse, ResponseError};
use futures_util::future::LocalBoxFuture;
use lockstep_api::call::route::{Foreign, ForeignRequest, Handler};
use lockstep_api::call::{Rights, Route, Spec};
use lockstep_api::error::ApiError;
use refused::SlackError;

/// The id of the only team.
pub const TEAM: &str = lockstep_protocol::operation::slack::TEAM;
/// For a team that has chosen no name.
const TEAM_NAME: &str = "Lockstep";
/// Frameworks choose their protocol by this list. The token's own scope decides what it may do.
const SCOPES: &str = "app_mentions:read,channels:history,channels:join,channels:manage,channels:read,chat:write,\
    chat:write.customize,chat:write.public,commands,emoji:read,files:read,files:write,groups:history,groups:read,\
    groups:write,im:history,im:read,im:write,mpim:history,mpim:read,mpim:write,pins:read,pins:write,reactions:read,\
    reactions:write,search:read,team:read,usergroups:read,users.profile:read,users:read,users:read.email";

pub fn routes() -> Vec<Route> {
    let route = |spec, foreign| Route { spec, handler: Handler::Foreign(foreign) };
    // The secret or the ticket in the path is the proof, so these routes need no check of the host.
    let hook = |label, path| Spec::new(label, Method::POST, path, Rights::Everybody).for_any_host();
    let socket = Spec::new("slack_socket", Method::GET, "/rtm/{ticket}", Rights::Ticket).for_any_host();
    let link = |label, path| Spec::new(label, Method::GET, path, Rights::Everybody).statuses(&[StatusCode::FOUND]);
    vec![
        route(Spec::new("slack", Method::POST, "/api/{method}", Rights::Post), METHOD),
        route(Spec::new("slack_get", Method::GET, "/api/{method}", Rights::Read), METHOD),
        route(socket.statuses(&[StatusCode::SWITCHING_PROTOCOLS]), SOCKET),
        route(Spec { takes_file: true, ..hook("slack_upload", "/api/upload/{code}") }, UPLOAD),
        route(link("slack_channel_link", "/archives/{channel}"), LINK),
        route(link("slack_permalink", "/archives/{channel}/{message}"), LINK),
        route(hook("webhook_by_query", "/services/hooks/incoming-webhook"), WEBHOOK),
        route(hook("webhook", "/services/{team}/{bot}/{secret}"), WEBHOOK),
        route(hook("webhook_by_secret", "/hooks/{secret}"), WEBHOOK),
    ]
}

const METHOD: Foreign = Foreign { serve: method, refuse: refuse_method };
const UPLOAD: Foreign = Foreign { serve: take_file, refuse: |error| upload::refusal(&error.into()) };
const LINK: Foreign = Foreign { serve: follow_link, refuse: |error| error.error_response() };
const SOCKET: Foreign = Foreign { serve: open_socket, refuse: |error| error.error_response() };
const WEBHOOK: Foreign = Foreign { serve: hook, refuse: |error| webhook::refusal(&error.into()) };

fn method(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        let answered = table::call(api, &variables.get("method").unwrap_or_default(), request, payload).await;
        answered.map_or_else(
            |refused| refused.response(),
            |json| HttpResponse::Ok().insert_header(("x-oauth-scopes", SCOPES)).json(json),
        )
    })
}

fn take_file(
    ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>,
) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        match upload::store(api, &variables.get("code").unwrap_or_default(), request, payload).await {
            Ok(bytes) => HttpResponse::Ok().content_type("text/plain").body(format!("OK - {bytes}")),
            Err(refused) => upload::refusal(&refused),
        }
    })
}

fn follow_link(ForeignRequest { variables, request, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    let (channel, message) = (variables.get("channel").unwrap_or_default(), variables.get("message"));
    Box::pin(std::future::ready(links::redirect(&channel, message.as_deref(), request.query_string())))
}

fn refuse_method(error: ApiError) -> HttpResponse {
    match error {
        ApiError::ForeignHost => SlackError::because("access_denied", error.detail()).response(),
        error => SlackError::from(error).response(),
    }
}

fn open_socket(
    ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>,
) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        let opened = socket::open(api, &variables.get("ticket").unwrap_or_default(), request, payload).await;
        opened.unwrap_or_else(|error| error.error_response())
    })
}

fn hook(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move { webhook::answer(api, &variables.get("secret").unwrap_or_default(), request, payload).await })
}
