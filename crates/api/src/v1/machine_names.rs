//! Copies a browser session to the host names of single machines, so that the web app can continue there when its
//! gateway fails.
//!
//! A cookie belongs to one host name, and scripts cannot read it. The web app therefore gets a ticket for each machine,
//! and exchanges it there for that name's `HttpOnly` cookie. A ticket is the encrypted token of the session, and works
//! once, for a minute, at one name. All these cookies have the same token, so they expire with the session.
//!
//! The web app fetches tickets when it starts, after a failure or a change of machine, and at most hourly when it gets
//! the focus. It polls `/readyz?strict=true` every 5 s. If that fails or the gateway is silent, it asks all other
//! machines, and continues at the first one that passes. The service worker covers a reload. Sign-ins and password
//! changes always use the team's host name. While a machine waits for a quorum after its start, its subdomain has no
//! certificate.
//!
//! A script that runs in the web app could use a ticket to learn the session's token. Only the content security policy
//! keeps such scripts out.

use actix_web::http::Method;
use actix_web::http::header::HeaderMap;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Invalid, TokenKind};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::caller::cookie_secret;
use lockstep_gateway::http::cookies::{self, Identity};
use lockstep_gateway::http::hosts::asked_name;
use lockstep_gateway::service::no_primary;
use lockstep_gateway::state::ClientApi;
use lockstep_net::forms::public_name;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

const LIFE_US: u64 = 60_000_000;

#[derive(Serialize, Deserialize)]
struct Ticket {
    token: String,
    url: String,
    ends_at: Timestamp,
}

impl EncryptedToken for Ticket {
    const PURPOSE: &str = "ticket for a machine";
}

parameters! {
    /// Gives the web app a ticket for each machine that has its own host name. The list is empty without a session
    /// cookie. Only the web app at `gateway.url` may use the copied cookie at the machines' names.
    pub(super) struct CreateTickets {}
}

#[derive(Serialize, ToSchema)]
pub(super) struct MachineTickets {
    machines: Vec<MachineTicket>,
}

#[derive(Serialize, ToSchema)]
struct MachineTicket {
    /// Such as `https://2.chat.example.com`.
    url: String,
    /// For `PUT /v1/session/ticket` at this URL. It works once, and for a minute.
    ticket: String,
}

impl Endpoint for CreateTickets {
    const SPEC: Spec = Spec::new("create_session_tickets", Method::POST, "/v1/session/tickets", Rights::Everybody);
    type Body = Http<()>;
    type Answer<'a> = MachineTickets;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        let machines = match session_token(context.api, request.headers()).await? {
            Some(token) => tickets(context.api, &token).await?,
            None => Vec::new(),
        };
        Reply::of(&MachineTickets { machines })
    }
}

/// The token in the cookie, if it is that of a session.
async fn session_token(api: &ClientApi, headers: &HeaderMap) -> Result<Option<String>, ApiError> {
    let Some(token) = cookie_secret(api, headers) else { return Ok(None) };
    match api.service.token(secrets::hash(&token)).await {
        Ok(stored) => Ok((stored.kind == TokenKind::Browser).then_some(token)),
        Err(failure) if failure.is_unauthenticated() => Ok(None),
        Err(failure) => Err(failure.into()),
    }
}

/// A machine that is down gets a ticket, too. The web app forgets each name that is not listed.
async fn tickets(api: &ClientApi, token: &str) -> Result<Vec<MachineTicket>, ApiError> {
    let report = api.service.recent_cluster().await;
    report.gateway_contacts().next().ok_or_else(no_primary)?;
    let of_team = report.gateway_contacts().filter(|gateway| gateway.url.as_deref() == Some(&api.url));
    let urls = BTreeSet::from_iter(of_team.filter_map(|gateway| gateway.machine_url.clone()));
    let issue = |url: String| {
        let ticket = Ticket { token: token.to_owned(), url: url.clone(), ends_at: Timestamp(now().0 + LIFE_US) };
        Ok(MachineTicket { url, ticket: api.token_cipher.encrypt(&ticket)? })
    };
    urls.into_iter().map(issue).collect()
}

parameters! {
    /// Exchanges a ticket for the session cookie at this machine's own host name.
    pub(super) struct UseTicket {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct OfferedTicket {
    ticket: String,
}

impl JsonBody for OfferedTicket {
    const EXAMPLE: &str = r#"{"ticket": "Xq3fT0"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct UsedTicket {
    /// The URL at which the browser is now signed in.
    url: String,
}

impl Endpoint for UseTicket {
    const SPEC: Spec = Spec::new("use_session_ticket", Method::PUT, "/v1/session/ticket", Rights::Everybody);
    type Body = Http<OfferedTicket>;
    type Answer<'a> = UsedTicket;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        let rule =
            "is used, older than a minute, or for another machine. Get a new one, and compare the machines' clocks";
        let Ticket { token, url, .. } =
            redeem(context.api, request.headers(), &body.ticket).ok_or_else(|| Invalid::new("ticket", rule))?;
        Ok(Reply::of(&UsedTicket { url })?.with_cookies(cookies::set(context.api, Identity::Token(&token))))
    }
}

/// Only the gateway of the ticket's name takes it, so its own record of used tickets is enough. A listed website must
/// not sign the browser in as somebody else.
fn redeem(api: &ClientApi, headers: &HeaderMap, sealed: &str) -> Option<Ticket> {
    let ticket: Ticket = api.token_cipher.open(sealed)?;
    let is_here = api.machine_url.as_ref() == Some(&ticket.url) && asked_name(headers) == public_name(&ticket.url);
    let is_valid = is_here
        && !api.origins.is_listed_website(headers)
        && api.tickets.use_once(blake3::hash(sealed.as_bytes()), ticket.ends_at, now());
    is_valid.then_some(ticket)
}
