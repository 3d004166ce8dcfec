//! The host names at which a gateway responds to browsers: former names, and those of a cluster without accounts.
//!
//! A website can point its own name at 127.0.0.1 or at an IP address of the intranet (DNS rebinding). The browser then
//! treats the gateway as part of that website, but the header `Host` still has the website's name. A cluster without
//! accounts therefore responds to browsers only at an IP address, at `localhost`, and at the hosts of `gateway.url` and
//! `gateway.allowed_origins`. A cluster with accounts needs no such check, because the website has no token.
//!
//! A browser is recognized by `User-Agent`, `Sec-Fetch-Site` and, except for WebSockets, `Origin`. A browser that lets
//! pages change `User-Agent` can still read over plain HTTP, and only accounts prevent that.

use crate::auth::origins::FETCH_SITE;
use crate::error::ApiError;
use crate::state::ClientApi;
use actix_web::http::header::{ACCEPT, HOST, HeaderMap, LOCATION, ORIGIN, USER_AGENT};
use actix_web::{HttpRequest, HttpResponse};
use lockstep_net::forms::public_name;

/// The public name in the header `Host`.
pub fn asked_name(headers: &HeaderMap) -> Option<String> {
    public_name(&format!("http://{}", headers.get(HOST)?.to_str().ok()?))
}

/// Whether a browser opens this address, rather than a script or a program.
pub fn wants_html(headers: &HeaderMap) -> bool {
    headers.get(ACCEPT).and_then(|kinds| kinds.to_str().ok()).is_some_and(|kinds| kinds.contains("text/html"))
}

/// The same path at `gateway.url`.
pub fn own_address(api: &ClientApi, request: &HttpRequest) -> String {
    let path = request.uri().path_and_query().map_or("", |path| path.as_str());
    format!("{}/{}", api.url, path.trim_start_matches('/'))
}

/// Sends a browser that opens the web app at a former name to today's. Programs stay, because most would drop their
/// token at a redirect. It is temporary, because browsers keep a permanent one after the operator has gone back.
pub fn leave_former_name(api: &ClientApi, request: &HttpRequest) -> Option<HttpResponse> {
    let is_former = api.former_hosts.get()?.contains(&asked_name(request.headers())?);
    let redirect = || HttpResponse::TemporaryRedirect().insert_header((LOCATION, own_address(api, request))).finish();
    (is_former && wants_html(request.headers())).then(redirect)
}

/// Refuses a browser's request to a cluster without accounts, if the settings do not know its host.
pub async fn check(api: &ClientApi, request: &HttpRequest, is_socket: bool) -> Result<(), ApiError> {
    let headers = request.headers();
    if api.service.has_accounts() || !is_from_browser(headers, is_socket) {
        return Ok(());
    }
    let is_machine = |name: &str| api.machine_url.as_deref().and_then(public_name).is_some_and(|own| own == name);
    let is_foreign = asked_name(headers).is_some_and(|name| !api.origins.has_host(&name) && !is_machine(&name));
    if is_foreign && !Box::pin(api.service.learn_of_accounts()).await { Err(ApiError::ForeignHost) } else { Ok(()) }
}

/// Over plain HTTP, only `User-Agent` marks a page's read of its own origin. The WebSocket libraries of some programs
/// send `Origin`. So `User-Agent` decides for a socket, where a script cannot change it.
fn is_from_browser(headers: &HeaderMap, is_socket: bool) -> bool {
    let agent = headers.get(USER_AGENT).and_then(|agent| agent.to_str().ok()).unwrap_or_default();
    let has_engine = agent.contains("AppleWebKit/") || agent.contains("Gecko/");
    has_engine || headers.contains_key(FETCH_SITE) || (!is_socket && headers.contains_key(ORIGIN))
}
