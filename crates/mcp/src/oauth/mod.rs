//! OAuth 2.1 for public clients: the flow with a code and PKCE, for the one resource `/mcp`.
//!
//! The id of a registered client, a request and a code are encrypted tokens, so nothing is stored before the token exists. The
//! token lasts as long as its grant, and the primary checks it at each request. So there is no refresh token.
//!
//! A registration lasts 400 days. A redirect URL must use HTTPS, loopback with any port, or a scheme such as
//! `com.example.app` or that of a common editor. A code works once, within 5 minutes. If a metadata document cannot be
//! read, only an admin learns why. A request with a foreign `Origin` is refused.

mod clients;
mod consent;
mod grants;
mod token;

use crate::endpoint;
use actix_web::http::header::{HOST, HeaderValue, RETRY_AFTER};
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpRequest, HttpResponse};
use futures_util::future::LocalBoxFuture;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::{ApiError, brief};
use lockstep_gateway::state::ClientApi;
use lockstep_net::forms::{origin, public_name};
use serde_json::{Value, json};
use std::future::ready;

const OF_RESOURCE: &str = "/.well-known/oauth-protected-resource/mcp";
const SCOPES: [&str; 2] = ["read", "write"];

pub fn routes() -> Vec<Route> {
    let route = |label, method, path, serve| Route {
        spec: Spec::new(label, method, path, Rights::Everybody),
        handler: Handler::Foreign(Foreign { serve, refuse: |error| OauthError::from(error).response() }),
    };
    vec![
        route("oauth_resource", Method::GET, OF_RESOURCE, resource_metadata),
        route("oauth_resource_root", Method::GET, "/.well-known/oauth-protected-resource", resource_metadata),
        route("oauth_server", Method::GET, "/.well-known/oauth-authorization-server", server_metadata),
        route("oauth_register", Method::POST, "/oauth/register", register),
        route("oauth_token", Method::POST, "/oauth/token", exchange),
        Route::of::<consent::Open>(),
        Route::of::<consent::Allow>(),
        Route::of::<grants::List>(),
        Route::of::<grants::Change>(),
    ]
}

/// The team's URL. A gateway without a public name has several, and a client compares with the one that it used.
fn issuer(api: &ClientApi, used: Option<String>) -> String {
    if let Some(used) = used
        && public_name(&api.url).is_none()
    {
        used
    } else {
        api.url.to_string()
    }
}

fn issuer_for(api: &ClientApi, request: &HttpRequest) -> String {
    let scheme = if api.is_https() { "https" } else { "http" };
    let host = request.headers().get(HOST).and_then(|host| host.to_str().ok());
    issuer(api, host.and_then(|host| origin(&format!("{scheme}://{host}"))))
}

/// Whether a client's `resource` names this server. Some send its origin, or a slash at the end.
fn is_own_resource(issuer: &str, resource: &str) -> bool {
    let resource = resource.trim_end_matches('/');
    origin(resource.strip_suffix(endpoint::PATH).unwrap_or(resource)).is_some_and(|named| Some(named) == origin(issuer))
}

/// The header `WWW-Authenticate` that leads a client to this flow.
pub fn challenge(api: &ClientApi, request: &HttpRequest) -> Option<HeaderValue> {
    let has_token = lockstep_gateway::http::caller::bearers(request.headers()).next().is_some();
    let error = if has_token { r#"error="invalid_token", "# } else { "" };
    HeaderValue::from_str(&format!(r#"Bearer {error}resource_metadata="{}{OF_RESOURCE}""#, issuer_for(api, request)))
        .ok()
}

fn resource_metadata(ForeignRequest { api, request, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    let issuer = issuer_for(api, request);
    Box::pin(ready(HttpResponse::Ok().json(json!({
        "resource": format!("{issuer}{}", endpoint::PATH),
        "resource_name": "Lockstep",
        "authorization_servers": [issuer],
        "scopes_supported": SCOPES,
        "bearer_methods_supported": ["header"],
    }))))
}

fn server_metadata(ForeignRequest { api, request, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    let issuer = issuer_for(api, request);
    Box::pin(ready(HttpResponse::Ok().json(json!({
        "issuer": issuer,
        "authorization_endpoint": format!("{issuer}/oauth/authorize"),
        "token_endpoint": format!("{issuer}/oauth/token"),
        "registration_endpoint": format!("{issuer}/oauth/register"),
        "scopes_supported": SCOPES,
        "response_types_supported": ["code"],
        "grant_types_supported": ["authorization_code"],
        "token_endpoint_auth_methods_supported": ["none"],
        "code_challenge_methods_supported": ["S256"],
        "authorization_response_iss_parameter_supported": true,
        "client_id_metadata_document_supported": true,
    }))))
}

fn register(ForeignRequest { api, request, payload, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move { respond(StatusCode::CREATED, clients::register(api, request, payload).await) })
}

fn exchange(ForeignRequest { api, request, payload, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move { respond(StatusCode::OK, token::exchange(api, request, payload).await) })
}

fn respond(status: StatusCode, answer: Result<Value, OauthError>) -> HttpResponse {
    answer.map_or_else(OauthError::response, |json| HttpResponse::build(status).json(json))
}

/// An error in the form of RFC 6749, section 5.2.
struct OauthError {
    status: StatusCode,
    code: &'static str,
    description: String,
    retry_after_s: Option<u64>,
}

impl OauthError {
    fn new(code: &'static str, description: impl Into<String>) -> Self {
        Self { status: StatusCode::BAD_REQUEST, code, description: description.into(), retry_after_s: None }
    }

    fn response(self) -> HttpResponse {
        let mut response = HttpResponse::build(self.status);
        if let Some(seconds) = self.retry_after_s {
            response.insert_header((RETRY_AFTER, seconds));
        }
        response.json(json!({ "error": self.code, "error_description": brief(&self.description) }))
    }
}

impl From<ApiError> for OauthError {
    fn from(error: ApiError) -> Self {
        let is_passing = error.status().is_server_error() || error.retry_after_s().is_some();
        let code = if is_passing { "temporarily_unavailable" } else { "invalid_request" };
        Self { status: error.status(), code, description: error.detail(), retry_after_s: error.retry_after_s() }
    }
}
