//! The host names at which an open cluster answers browsers.
//!
//! A website can point its own name at 127.0.0.1 or at an address of the intranet (DNS rebinding). The browser then
//! takes the gateway for a part of that website. The header `Host` still has the website's name, so the gateway refuses
//! it. A closed cluster needs no such check, because the website has no token.

use crate::auth::origins::FETCH_SITE;
use crate::error::ApiError;
use crate::state::ClientApi;
use actix_web::HttpRequest;
use actix_web::http::header::{HOST, HeaderMap, ORIGIN, USER_AGENT};
use lockstep_net::forms::public_name;

/// The public name in the header `Host`.
pub fn asked_name(headers: &HeaderMap) -> Option<String> {
    public_name(&format!("http://{}", headers.get(HOST)?.to_str().ok()?))
}

/// Refuses a browser's request to an open cluster, if the settings do not know its host.
pub async fn check(api: &ClientApi, request: &HttpRequest, is_socket: bool) -> Result<(), ApiError> {
    let headers = request.headers();
    if api.service.is_closed() || !is_from_browser(headers, is_socket) {
        return Ok(());
    }
    let is_foreign = asked_name(headers).is_some_and(|name| !api.origins.has_host(&name));
    if is_foreign && !Box::pin(api.service.learn_closed()).await { Err(ApiError::ForeignHost) } else { Ok(()) }
}

/// Over plain HTTP, only `User-Agent` marks a page's read of its own origin. The web socket libraries of some programs
/// send `Origin`. So `User-Agent` decides for a socket, where a script cannot change it.
fn is_from_browser(headers: &HeaderMap, is_socket: bool) -> bool {
    let agent = headers.get(USER_AGENT).and_then(|agent| agent.to_str().ok()).unwrap_or_default();
    let has_engine = agent.contains("AppleWebKit/") || agent.contains("Gecko/");
    has_engine || headers.contains_key(FETCH_SITE) || (!is_socket && headers.contains_key(ORIGIN))
}
