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
//! `events`.

mod chat;
pub mod content;
mod conversations;
mod destination;
mod discord;
mod envelopes;
mod events;
mod history;
pub mod json;
mod markdown;
mod marks;
pub mod parameters;
mod plain;
pub mod refused;
mod request;
pub mod socket;
mod table;
mod users;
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

pub fn routes() -> Vec<Route> {
    let route = |spec, foreign| Route { spec, handler: Handler::Foreign(foreign) };
    // The secret or the ticket in the path is the proof, so these routes need no check of the host.
    let hook = |label, path| Spec::new(label, Method::POST, path, Rights::Everybody).for_any_host();
    let socket = Spec::new("slack_socket", Method::GET, "/rtm/{ticket}", Rights::Ticket).for_any_host();
    vec![
        route(Spec::new("slack", Method::POST, "/api/{method}", Rights::Post), METHOD),
        route(Spec::new("slack_get", Method::GET, "/api/{method}", Rights::Read), METHOD),
        route(socket.statuses(&[StatusCode::SWITCHING_PROTOCOLS]), SOCKET),
        route(hook("webhook", "/services/{team}/{bot}/{secret}"), WEBHOOK),
        route(hook("webhook_by_secret", "/hooks/{secret}"), WEBHOOK),
    ]
}

const METHOD: Foreign = Foreign { serve: method, refuse: refuse_method };
const SOCKET: Foreign = Foreign { serve: open_socket, refuse: |error| error.error_response() };
const WEBHOOK: Foreign = Foreign { serve: hook, refuse: |error| webhook::refusal(&error.into()) };

fn method(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        let answered = table::call(api, &variables.get("method").unwrap_or_default(), request, payload).await;
        answered.map_or_else(|refused| refused.response(), |json| HttpResponse::Ok().json(json))
    })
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
