//! Answers an HTTP request: finds its route, checks the limits, identifies the caller, and runs the endpoint.
//!
//! Not here: the port (`listener.rs`), and requests on a WebSocket (`v1/socket.rs`).

use crate::endpoint::bodies::Source;
use crate::endpoint::parameters::Sent;
use crate::endpoint::reply::Output;
use crate::endpoint::route::{Erased, ForeignRequest, Handler};
use crate::endpoint::site::Match;
use crate::endpoint::{Context, Rights, Route, Site, Spec, unknown};
use crate::error::ApiError;
use crate::headers::{KEY_HEADER, single};
use crate::http::{caller, hosts, metered};
use crate::limits::memory::Budget;
use crate::server::{admission, exposure};
use crate::service::Caller;
use crate::state::ClientApi;
use actix_web::body::{BodySize, MessageBody};
use actix_web::http::header::{
    CACHE_CONTROL, HeaderName, HeaderValue, SET_COOKIE, STRICT_TRANSPORT_SECURITY, X_CONTENT_TYPE_OPTIONS,
};
use actix_web::http::{ConnectionType, Method, Version};
use actix_web::{HttpRequest, HttpResponse, ResponseError, web};
use lockstep_net::acceptor::Serving;
use lockstep_protocol::operation::Receipt;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::pin::{Pin, pin};
use std::sync::atomic::Ordering;
use std::time::Instant;

/// Serves all paths of a [`Site`], which must be in the app's data.
pub fn configure(config: &mut web::ServiceConfig) {
    config.default_service(web::to(serve));
}

/// This outer panic boundary is for the code that reads the path and the headers.
async fn serve(site: web::Data<Site>, request: HttpRequest, body: web::Payload) -> HttpResponse {
    let served = PanicBoundary::Request.around(pin!(answer_and_count(site, request, body))).await;
    served.unwrap_or_else(|panicked| refusal(None, panicked.into()))
}

/// After a panic of the endpoint, the response still has the form of its route, and all headers.
async fn answer_and_count(site: web::Data<Site>, request: HttpRequest, body: web::Payload) -> HttpResponse {
    let _serving = Serving::begins();
    let begun = Instant::now();
    let found = site.routes.find(request.method(), request.path());
    let answering = pin!(answer_within_limits(&site, &request, found, body));
    let answering = pin!(caller::with_client(&site.api, &request, answering));
    let answered = PanicBoundary::Request.try_around(answering).await;

    let mut response = answered.unwrap_or_else(|error| refusal(found.map(|found| found.route), error));
    site.endpoints.answered(found.map(|found| found.index), response.status(), begun);
    add_headers(&site.api, &request, &mut response);
    response
}

async fn answer_within_limits(
    site: &web::Data<Site>,
    request: &HttpRequest,
    found: Option<Match<'_>>,
    body: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let route = found.map(|found| found.route);
    admit(&site.api, request, route).await?;
    let response = match found {
        Some(found) => {
            within_cpu_quota(&site.api, request, found.route, pin!(answer(site, request, found, body))).await?
        }
        None => no_route(site, request)?,
    };
    // A refusal must not hide that a write took effect. `answer` stops the writes of a client that holds too much.
    let may_refuse = route.is_some_and(|route| route.spec.is_read() && route.endpoint().is_some());
    metered::response(response, || budget(&site.api, request, route), may_refuse)
}

/// Nobody checks the token of such a request, so it may be revoked. The request counts for its address.
fn is_public(route: &Route) -> bool {
    route.spec.rights == Rights::Everybody && !route.spec.is_arrival
}

/// A public endpoint that writes gets no caller.
fn has_caller(spec: &Spec) -> bool {
    spec.rights != Rights::Everybody || spec.is_read()
}

fn budget(api: &ClientApi, request: &HttpRequest, route: Option<&Route>) -> Budget {
    match route.is_none_or(is_public) {
        true => api.memory.budget(caller::address_key(api, request)),
        false => caller::budget(api, request),
    }
}

/// Runs the work of a request within its client's quota of time.
async fn within_cpu_quota<T>(
    api: &ClientApi,
    request: &HttpRequest,
    route: &Route,
    work: Pin<&mut impl Future<Output = T>>,
) -> T {
    let (Some(cpu), true) = (api.cpu(), route.spec.has_limits) else { return work.await };
    let client =
        || if is_public(route) { caller::address_key(api, request) } else { caller::client_key(api, request).whole() };
    cpu.run(client, caller::confirm_token(api, request), work).await
}

fn own_body_limit(route: &Route) -> Option<usize> {
    if route.spec.takes_file { Some(usize::MAX) } else { route.endpoint()?.body_bytes_max }
}

/// The checks that come before any work for a request.
async fn admit(api: &ClientApi, request: &HttpRequest, route: Option<&Route>) -> Result<(), ApiError> {
    panic_boundaries::plant("request", request.uri());
    api.limits.check(request, route.and_then(own_body_limit))?;
    if let Some(route) = route
        && route.spec.has_limits
    {
        count(api, request, route).await?;
    }
    exposure::check(api, request, route).await?;
    match route {
        Some(Route { spec, .. }) if !spec.is_for_any_host => hosts::check(api, request, spec.opens_socket()).await,
        // The web app's files are the same for everybody.
        _ => Ok(()),
    }
}

/// Counts a request for the rate of its client.
async fn count(api: &ClientApi, request: &HttpRequest, route: &Route) -> Result<(), ApiError> {
    if let Some(token) = caller::unseen_token()
        && route.endpoint().is_some()
        && has_caller(&route.spec)
        && api.rates.is_on(api.service.has_accounts())
    {
        // Boxed to keep the usual future small.
        return Box::pin(admission::count_unseen(api, request, &route.spec, token)).await;
    }

    api.count_request(caller::client_key(api, request), Instant::now())
}

/// An error in the form that the clients of this route know.
fn refusal(route: Option<&Route>, error: ApiError) -> HttpResponse {
    match route.map(|route| &route.handler) {
        Some(Handler::Foreign(foreign)) => (foreign.refuse)(error),
        Some(Handler::Endpoint(_)) | None => error.error_response(),
    }
}

/// Browsers use only HTTPS for this host for a year. Subdomains are not included: they may belong to others.
const HTTPS_ONLY: HeaderValue = HeaderValue::from_static("max-age=31536000");

fn add_headers(api: &ClientApi, request: &HttpRequest, response: &mut HttpResponse) {
    let headers = response.headers_mut();
    // A cache between client and gateway would break linearizable reads. Page files and downloads set their own.
    if !headers.contains_key(CACHE_CONTROL) {
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    }
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    api.origins.add_cors_headers(request.headers(), headers);
    if api.is_https() && hosts::asked_name(request.headers()).is_some() {
        headers.insert(STRICT_TRANSPORT_SECURITY, HTTPS_ONLY);
    }
    // HTTP/1.0 has no chunks (RFC 9112, section 6.1), so a stream ends with its connection.
    let is_unframed = request.version() < Version::HTTP_11 && response.body().size() == BodySize::Stream;
    if is_unframed {
        response.head_mut().no_chunking(true);
    }
    if is_unframed || api.is_port_closed.load(Ordering::Relaxed) {
        response.head_mut().set_connection_type(ConnectionType::Close);
    }
}

/// The web app's files have no limits: they cost little, and an office loads hundreds at once.
fn no_route(site: &Site, request: &HttpRequest) -> Result<HttpResponse, ApiError> {
    if let Some(page) = (site.page.answer)(request, site.api.machine_url.as_ref().map(|_| &*site.api.url)) {
        return Ok(hosts::leave_former_name(&site.api, request).unwrap_or(page));
    }

    site.api.count_request(caller::client_key(&site.api, request), Instant::now())?;
    let allow = site.routes.allowed(request.path()).ok_or(ApiError::NotFound)?;
    if *request.method() == Method::OPTIONS {
        return Ok(site.api.origins.options(request.headers(), &allow));
    }
    Err(ApiError::MethodNotAllowed { allow })
}

/// Counts the body in its client's budget. A WebSocket counts its messages itself. A foreign handler checks the
/// budget itself, because its token may be in the path or the body.
async fn answer(
    site: &web::Data<Site>,
    request: &HttpRequest,
    found: Match<'_>,
    payload: web::Payload,
) -> Result<HttpResponse, ApiError> {
    if found.route.endpoint().is_some() && found.route.spec.has_limits {
        caller::admit(&site.api, request, None)?;
    }
    let is_upload = own_body_limit(found.route).is_some();
    let bytes_held = if is_upload { metered::UPLOAD_BYTES_HELD } else { usize::MAX };
    let is_socket = found.route.spec.opens_socket();
    let payload = if is_socket { payload } else { metered::payload(&site.api, request, payload, bytes_held).await? };

    match &found.route.handler {
        Handler::Endpoint(call) => run(site, request, found, call, payload).await,
        Handler::Foreign(foreign) => {
            Ok((foreign.serve)(ForeignRequest { api: &site.api, variables: found.variables, request, payload }).await)
        }
    }
}

async fn run(
    site: &web::Data<Site>,
    request: &HttpRequest,
    Match { route: Route { spec, .. }, variables, .. }: Match<'_>,
    call: &Erased,
    payload: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let query = request.query_string();
    unknown::check_query(spec, call, query)?;
    let (caller, caller_error) = identify(&site.api, request, spec).await?;
    admission::wait_for_turn(&site.api, request, spec, &caller).await?;

    let key = if spec.takes_key() { single(request.headers(), KEY_HEADER)? } else { None };
    let mut context = Context::new(site, &caller, key, site.api.proxies.client(request));
    context.caller_error = caller_error;
    let output = (call.run)(&context, Sent { variables, query }, Source::Http(request, payload)).await;
    Ok(response(output?, context.receipt()))
}

/// The caller of a request. A read that does not depend on its caller goes on anonymously after an error.
async fn identify<'a>(
    api: &ClientApi,
    request: &'a HttpRequest,
    spec: &Spec,
) -> Result<(Caller<'a>, Option<ApiError>), ApiError> {
    let headers = request.headers();
    let is_public = spec.rights == Rights::Everybody;
    let caller = if has_caller(spec) { caller::of(api, request).await } else { Ok(Caller::default()) };
    let has_proof = || api.proxies.signs_in(request) || caller::token(api, headers).is_some();
    let caller = match caller {
        Err(error) if spec.is_read() && (is_public || !has_proof()) => return Ok((Caller::default(), Some(error))),
        caller => caller?,
    };
    // Even without a cookie: a cluster without accounts takes anonymous uploads, and a browser sends them without a preflight.
    if !spec.is_read() && (caller.needs_origin_check || !spec.is_for_any_site) {
        api.origins.refuse_cross_site(headers)?;
    }
    Ok((caller, None))
}

/// Without the charset, Windows PowerShell reads a response as Latin-1.
const JSON_IN_UTF_8: HeaderValue = HeaderValue::from_static("application/json; charset=utf-8");
const VIEW: HeaderName = HeaderName::from_static("lockstep-view");
const INDEX: HeaderName = HeaderName::from_static("lockstep-index");
const COPIES: HeaderName = HeaderName::from_static("lockstep-copies");

fn response(output: Output, receipt: Option<Receipt>) -> HttpResponse {
    let mut response = match output {
        Output::Raw(response) => response,
        Output::Json { status, json, cookies } => {
            let mut response = HttpResponse::build(status);
            for cookie in cookies {
                response.append_header((SET_COOKIE, cookie));
            }
            response.content_type(JSON_IN_UTF_8).body(json)
        }
    };
    if let Some(Receipt { view, index, copies }) = receipt {
        let headers = response.headers_mut();
        headers.insert(VIEW, view.0.into());
        headers.insert(INDEX, index.0.into());
        if copies > 0 {
            headers.insert(COPIES, copies.into());
        }
    }
    response
}
