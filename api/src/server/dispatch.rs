//! The client API over HTTP, version 1. `docs/build/api.md` describes it.
//!
//! One handler serves all requests: it finds the route, has the call carried out, and turns the result into a response.
//!
//! Not here: the port (`listener.rs`), the calls (`calls.rs`, `accounts.rs`), events (`events`, `socket.rs`), the web
//! page (`web.rs`).

use crate::call::ignored::{self, IGNORED};
use crate::call::metrics::CallMetrics;
use crate::call::routes::{self, Call, Match};
use crate::error::ApiError;
use crate::events::{Events, stream};
use crate::guards::limits::{ClientLimits, announced_bytes};
use crate::guards::origins::Origins;
use crate::guards::passwords::Passwords;
use crate::guards::proxies::Proxies;
use crate::guards::rates::{Rates, Sender};
use crate::http::body;
use crate::http::caller::{self, Caller};
use crate::http::hosts;
use crate::parse::media_type::MediaType;
use crate::parse::names::{KEY_HEADER, single};
use crate::parse::posted;
use crate::parse::posted::PostBody;
use crate::service::ClientService;
use crate::service::tokens::SessionLimits;
use crate::slack::refused::SlackError;
use crate::slack::tickets::Tickets;
use crate::slack::{self, webhook};
use crate::v1::accounts;
use crate::v1::calls::{self, ChannelPolicy, Reply, Request};
use crate::v1::files;
use crate::v1::session;
use crate::v1::socket;
use actix_web::body::{BodySize, MessageBody};
use actix_web::http::header::{
    CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, ContentType, HeaderMap, HeaderName, HeaderValue,
    STRICT_TRANSPORT_SECURITY, X_CONTENT_TYPE_OPTIONS,
};
use actix_web::http::{ConnectionType, Method, Version};
use actix_web::{HttpRequest, HttpResponse, ResponseError, web};
use futures_util::future::LocalBoxFuture;
use lockstep_actors::gateway::GatewayHandle;
use lockstep_net::Connections;
use lockstep_net::acceptor::Serving;
use lockstep_protocol::operation::Receipt;
use lockstep_web as page;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The shared state of the handler.
#[derive(Clone)]
pub struct ClientApi {
    pub service: ClientService,
    pub limits: ClientLimits,
    pub stop_delay: Duration,
    /// Whether the client port has closed for a stop. This is unrelated to a closed cluster.
    pub(crate) is_port_closed: Arc<AtomicBool>,
    pub clients: Connections,
    pub gateway: Arc<dyn GatewayHandle>,
    pub(crate) rules: ChannelPolicy,
    /// The limit on the total size of all files.
    pub(crate) files_bytes_max: u64,
    pub(crate) origins: Origins,
    pub events: Events,
    pub(crate) passwords: Passwords,
    pub(crate) rates: Rates,
    pub proxies: Proxies,
    pub(crate) tickets: Tickets,
    /// The URL at which browsers reach this gateway. Links begin with it. With `https`, cookies are `Secure`.
    pub(crate) url: Arc<str>,
    pub calls: Arc<CallMetrics>,
    /// Answers `/metrics`. Without it, the path is unknown.
    pub metrics: Option<MetricsPage>,
}

pub type MetricsPage = Arc<dyn Fn() -> LocalBoxFuture<'static, HttpResponse> + Send + Sync>;

/// The settings of a client port.
pub struct Options {
    pub limits: ClientLimits,
    pub stop_delay: Duration,
    pub sessions: SessionLimits,
    /// 0 selects the default.
    pub requests_per_second_max: u32,
    /// Signs tickets. All gateways of a cluster need the same one.
    pub secret: String,
    pub proxies: Proxies,
    pub origins: Origins,
    pub url: String,
    pub files_bytes_max: u64,
    pub rules: ChannelPolicy,
}

impl ClientApi {
    pub fn new(gateway: Arc<dyn GatewayHandle>, options: Options) -> Self {
        // Event subscriptions leave a quarter of the connections to other requests, above all to health checks.
        let streams_max = (options.limits.connections_max / 4 * 3).max(1);
        let service = ClientService::new(gateway.clone(), options.sessions);
        Self {
            limits: options.limits,
            stop_delay: options.stop_delay,
            is_port_closed: Arc::default(),
            clients: Connections::default(),
            events: Events::new(gateway.clone(), service.clone(), streams_max),
            service,
            passwords: Passwords::default(),
            rates: Rates::new(options.requests_per_second_max),
            tickets: Tickets::new(&options.secret),
            proxies: options.proxies,
            url: options.url.trim_end_matches('/').into(),
            gateway,
            files_bytes_max: options.files_bytes_max,
            rules: options.rules,
            origins: options.origins,
            calls: Arc::default(),
            metrics: None,
        }
    }

    /// Whether browsers reach this gateway with TLS, its own or a proxy's.
    pub(crate) fn is_https(&self) -> bool {
        self.url.starts_with("https:")
    }
}

/// Serves all paths of the client API.
pub fn configure(config: &mut web::ServiceConfig) {
    config.default_service(web::to(serve));
}

type Api = web::Data<ClientApi>;

/// Answers a request, and counts it.
async fn serve(api: Api, request: HttpRequest, body: web::Payload) -> HttpResponse {
    let (_serving, begun) = (Serving::begins(), Instant::now());
    let found = routes::find(request.method(), request.path());
    let index = found.as_ref().map(|found| found.index);
    let call = found.as_ref().map(|found| found.route.call);
    // The route's own path, because a request can spell it in several ways.
    let path = found.as_ref().map_or(request.path(), |found| found.route.path);
    let answered = match admit(&api, &request, call, path).await {
        Ok(()) => answer(&api, &request, found, body).await,
        Err(error) => Err(error),
    };
    let mut response = answered.unwrap_or_else(|error| refusal(call, error));
    api.calls.answered(index, response.status(), begun);
    add_headers(&api, &request, &mut response);
    response
}

/// The checks that come before any work for a request.
async fn admit(api: &ClientApi, request: &HttpRequest, call: Option<Call>, path: &str) -> Result<(), ApiError> {
    api.limits.check(request, call)?;
    check_rate_limit(api, request, path)?;
    // The page's files are the same for everybody.
    let Some(call) = call else { return Ok(()) };
    hosts::check(api, request, call).await
}

/// An error in the form that the client of this call knows.
fn refusal(call: Option<Call>, error: ApiError) -> HttpResponse {
    match call {
        Some(Call::Slack) if error == ApiError::ForeignHost => {
            SlackError::because("access_denied", error.detail()).response()
        }
        Some(Call::Slack) => SlackError::from(error).response(),
        Some(Call::Webhook) => webhook::refusal(&error.into()),
        _ => error.error_response(),
    }
}

/// The rate limit applies to these paths. Health checks must always be answered.
const COUNTED: [&str; 4] = ["/v1/", "/api/", "/services/", "/hooks/"];

fn check_rate_limit(api: &ClientApi, request: &HttpRequest, path: &str) -> Result<(), ApiError> {
    let is_counted = COUNTED.iter().any(|counted| path.starts_with(counted));
    if !api.rates.is_on(api.service.is_closed()) || !is_counted {
        return Ok(());
    }
    api.rates.count(Sender::of(api, request), Instant::now())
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

async fn answer(
    api: &Api,
    request: &HttpRequest,
    found: Option<Match<'_>>,
    body: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let Some(found) = found else { return no_route(api, request) };
    let has_body = announced_bytes(request) > 0;
    let ignored = RefCell::new(ignored::unused_parameters(found.route, request.query_string(), has_body)?);
    if found.route.call.is_http_only() {
        return Box::pin(answer_http_only(api, request, &found, body)).await;
    }
    let caller = caller(api, request, &found).await?;
    let text = text(api, request, (found.route.call, body), &ignored);
    let request = without_body(api, request, &found, &caller)?;
    let answered = calls::answer(&api.service, found.route.call, request, text).await;
    let mut response = answered.map_or_else(|error| error.error_response(), response);
    add_ignored_header(&mut response, &ignored.into_inner());
    Ok(response)
}

fn add_ignored_header(response: &mut HttpResponse, names: &BTreeSet<String>) {
    if let Some(names) = ignored::header(names) {
        response.headers_mut().insert(IGNORED, names);
    }
}

/// Executes a call that works over HTTP only. Such calls are rare, so the caller boxes this future to keep its own
/// small.
async fn answer_http_only(
    api: &Api,
    request: &HttpRequest,
    found: &Match<'_>,
    body: web::Payload,
) -> Result<HttpResponse, ApiError> {
    match found.route.call {
        Call::Metrics => Ok(api.metrics.as_ref().ok_or(ApiError::NotFound)?().await),
        Call::Events => stream::answer(api, request).await,
        Call::Socket => socket::open(api, request, body).await,
        Call::Session | Call::SignIn | Call::SignOut | Call::SetPassword => {
            session::answer(api, found.route.call, request, body).await
        }
        Call::Upload | Call::File => files::answer(api, found, request, body).await,
        Call::Slack => Ok(slack::answer(api, found, request, body).await),
        Call::SlackSocket => slack::socket::open(api, &found.subject, request, body).await,
        Call::Webhook => Ok(webhook::answer(api, found, request, body).await),
        _ => accounts::answer(api, found, request, body).await,
    }
}

fn no_route(api: &ClientApi, request: &HttpRequest) -> Result<HttpResponse, ApiError> {
    if let Some(page) = page::answer(request) {
        return Ok(page);
    }
    let allow = routes::allowed(request.path()).ok_or(ApiError::NotFound)?;
    if *request.method() == Method::OPTIONS {
        return Ok(api.origins.options(request.headers(), &allow));
    }
    Err(ApiError::MethodNotAllowed { allow })
}

/// The caller of a request. A read without a token is anonymous, except for `/v1/stars` and requests from a sign-in
/// proxy.
async fn caller<'a>(api: &ClientApi, request: &'a HttpRequest, found: &Match<'_>) -> Result<Caller<'a>, ApiError> {
    let (headers, is_read) = (request.headers(), found.route.method == Method::GET);
    let is_named = found.route.call == Call::OwnStars || api.proxies.signs_in(request);
    if is_read && !is_named && caller::token(api, headers).is_none() {
        return Ok(Caller::default());
    }
    let caller = caller::of(api, request).await?;
    if !is_read && caller.needs_origin_check {
        api.origins.refuse_cross_site(headers)?;
    }
    Ok(caller)
}

fn without_body<'a>(
    api: &ClientApi,
    request: &'a HttpRequest,
    found: &'a Match<'_>,
    caller: &'a Caller<'a>,
) -> Result<Request<'a>, ApiError> {
    let key = if found.route.method == Method::GET { None } else { single(request.headers(), KEY_HEADER)? };
    let (subject, query) = (&*found.subject, request.query_string());
    Ok(Request { subject, query, caller, key, rules: api.rules })
}

/// Reads the text and the other fields of a post or an edit, after the cross-site check.
async fn text(
    api: &ClientApi,
    request: &HttpRequest,
    (call, body): (Call, web::Payload),
    ignored: &RefCell<BTreeSet<String>>,
) -> Result<PostBody, ApiError> {
    let kind = request.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
    let kind = MediaType(kind.unwrap_or_default());
    api.origins.check(request.headers(), kind)?;
    let body = body::read(body, &api.limits).await?;
    let posted = posted::parse(body, kind, api.limits.body_bytes_max).await;
    let posted = posted.map_err(|error| encoding_error(request.headers()).unwrap_or(error))?;
    Ok(posted.read_by(call, &mut ignored.borrow_mut()))
}

/// The error for a `Content-Encoding` other than gzip or identity. It is used only if the body cannot be parsed.
fn encoding_error(headers: &HeaderMap) -> Option<ApiError> {
    let encoding = headers.get(CONTENT_ENCODING)?.to_str().ok()?;
    let is_read = ["gzip", "x-gzip", "identity"].iter().any(|known| encoding.eq_ignore_ascii_case(known));
    (!is_read).then_some(ApiError::UnsupportedMediaType("the only Content-Encoding that is read is gzip"))
}

const VIEW: HeaderName = HeaderName::from_static("lockstep-view");
const INDEX: HeaderName = HeaderName::from_static("lockstep-index");
const COPIES: HeaderName = HeaderName::from_static("lockstep-copies");

fn response(reply: Reply) -> HttpResponse {
    let mut response = HttpResponse::build(reply.status);
    if let Some(Receipt { view, index, copies }) = reply.receipt {
        response.insert_header((VIEW, view.0)).insert_header((INDEX, index.0));
        if copies > 0 {
            response.insert_header((COPIES, copies));
        }
    }
    response.content_type(ContentType::json()).body(reply.json)
}
