//! Slack's Web API at `/api/METHOD`, for programs that were written for Slack: bots, senders of alerts, build servers.
//! They only need another address.
//!
//! Each method uses the operations and queries of our own API, so no rule is written twice.
//! Unlike in `/v1`, a post never creates a public channel, and the gateway retries an aborted write with a new key.
//! The format differs, too:
//!
//! - `parameters` come in the query, as a form, as JSON or as multipart/form-data.
//! - Errors are HTTP 200 with `"ok": false` and one of Slack's codes (`refused`). The rate limit gives 429.
//! - Channels and users have ids (`lockstep_chat::types::slack`).
//!
//! Reading order: `request` (one request), `methods` (the table of methods), then a file for each group of methods.
//! `destination` finds the channel of a post. `content` splits a post into a text and extras; `plain` turns blocks and
//! attachments into text. `webhook` is for programs that only post. `tickets` let a client open a `socket`, which
//! carries `events`.

mod chat;
pub mod content;
mod conversations;
mod destination;
mod discord;
mod envelopes;
mod events;
mod history;
pub mod json;
mod marks;
mod methods;
pub mod parameters;
mod plain;
pub mod refused;
mod request;
pub mod socket;
pub mod tickets;
mod users;
pub mod webhook;

use crate::call::routes::Match;
use crate::server::dispatch::ClientApi;
use actix_web::{HttpRequest, HttpResponse, web};

/// The id of the only team.
pub const TEAM: &str = "TLOCKSTEP";
const TEAM_NAME: &str = "Lockstep";

/// Answers a method of Slack's Web API.
pub async fn answer(api: &ClientApi, found: &Match<'_>, request: &HttpRequest, payload: web::Payload) -> HttpResponse {
    match methods::call(api, &found.subject, request, payload).await {
        Ok(json) => HttpResponse::Ok().json(json),
        Err(refused) => refused.response(),
    }
}
