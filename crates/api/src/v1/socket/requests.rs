//! Answers one request of a WebSocket, with the same endpoint as over HTTP.

use actix_web::http::StatusCode;
use actix_web::web;
use bytes::Bytes;
use bytestring::ByteString;
use lockstep_gateway::endpoint::bodies::{Source, http_only};
use lockstep_gateway::endpoint::parameters::Sent;
use lockstep_gateway::endpoint::reply::Output;
use lockstep_gateway::endpoint::site::Match;
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Context, Rights, Site, unknown};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::limits::memory::{Budget, Claim};
use lockstep_gateway::limits::table::SOCKET_ANSWERS_BYTES_MAX;
use lockstep_gateway::service::Caller;
use lockstep_protocol::operation::Receipt;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use serde::Deserialize;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::fmt::Write as _;
use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// A response needs no reserved memory if it exceeds its request's body by less than this.
const FREE_BYTES: usize = 4_096;

/// A request as the client sends it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SocketRequest<'a> {
    n: u64,
    #[serde(borrow, default)]
    method: Option<Cow<'a, str>>,
    #[serde(borrow)]
    path: Cow<'a, str>,
    #[serde(borrow, default)]
    key: Option<Cow<'a, str>>,
    #[serde(borrow, default)]
    body: Option<&'a RawValue>,
}

/// The number of a malformed request, so that its client does not wait for the response in vain.
#[derive(Deserialize)]
struct Numbered {
    n: u64,
}

/// The state that the requests of one socket share.
pub struct Client {
    pub site: web::Data<Site>,
    pub caller: Caller<'static>,
    pub budget: Budget,
    key: ClientKey,
    address: Option<IpAddr>,
    /// The free bytes of `SOCKET_ANSWERS_BYTES_MAX`.
    space: Arc<Semaphore>,
}

/// A response that waits for the client.
pub struct Ready {
    pub answer: ByteString,
    pub request_bytes: usize,
    pub space: Option<OwnedSemaphorePermit>,
    pub claim: Claim,
}

/// The traces of a request, also of one that failed.
#[derive(Default)]
struct Traces {
    /// The index in the table of routes.
    route: Option<usize>,
    space: Option<OwnedSemaphorePermit>,
}

struct Success {
    status: StatusCode,
    receipt: Option<Receipt>,
    json: Bytes,
}

impl Client {
    pub fn new(context: &Context<'_>, caller: Caller<'static>, key: ClientKey, budget: Budget) -> Self {
        let space = Arc::new(Semaphore::new(SOCKET_ANSWERS_BYTES_MAX));
        Self { site: context.site.clone(), caller, budget, key, address: context.address, space }
    }

    /// `claim` counts the request, and then its response.
    pub async fn answer(&self, text: &str, mut claim: Claim) -> Ready {
        let begun = Instant::now();
        let mut traces = Traces::default();
        let answer = match serde_json::from_str::<SocketRequest<'_>>(text) {
            Ok(asked) => {
                let answered = PanicBoundary::Request.try_around(pin!(self.execute(&asked, begun, &mut traces))).await;
                let status = answered.as_ref().map_or_else(ApiError::status, |success| success.status);
                self.site.endpoints.answered(traces.route, status, begun);
                message(Some(asked.n), &answered)
            }
            Err(error) => {
                let example = r#"{"n": 1, "method": "GET", "path": "/v1/channels"}"#;
                let error = ApiError::Malformed(format!("a request is JSON such as {example}: {error}"));
                message(serde_json::from_str(text).ok().map(|Numbered { n }| n), &Err(error))
            }
        };
        claim.set(answer.len());
        Ready { answer, request_bytes: text.len(), space: traces.space, claim }
    }

    /// Applies the limit on requests.
    pub fn count(&self, now: Instant) -> Result<(), ApiError> {
        self.site.api.count_request(self.key.clone(), now)
    }

    /// The response to a message that has no number.
    pub fn refusal(&self, error: ApiError) -> Ready {
        let answer = message(None, &Err(error));
        Ready { claim: self.budget.claim(answer.len()), answer, request_bytes: 0, space: None }
    }

    async fn execute(
        &self,
        asked: &SocketRequest<'_>,
        begun: Instant,
        traces: &mut Traces,
    ) -> Result<Success, ApiError> {
        let api = &self.site.api;
        self.count(begun)?;
        self.budget.check()?;
        if asked.path.len() > api.limits.header_bytes_max {
            return Err(ApiError::HeaderTooLarge { bytes_max: api.limits.header_bytes_max });
        }
        let (path, query) = asked.path.split_once('?').unwrap_or((&asked.path, ""));
        let Match { index, route, variables } = self.find(asked.method.as_deref().unwrap_or("GET"), path)?;
        traces.route = Some(index);
        let call = route.endpoint().filter(|call| !call.needs_http).ok_or_else(http_only)?;
        unknown::check_query(&route.spec, call, query)?;
        api.exposure.admit(&api.service, self.address).await?;
        if route.spec.answer_bytes > 0 {
            traces.space = self.space.clone().acquire_many_owned(route.spec.answer_bytes).await.ok();
        }
        match api.service.note_use(self.caller.proof).await {
            Err(failure) if route.spec.rights != Rights::Everybody => return Err(failure.into()),
            Ok(()) | Err(_) => {}
        }
        let body = asked.body.map_or("", RawValue::get);

        panic_boundaries::plant("request", &asked.path);
        loop {
            let context = Context::new(&self.site, &self.caller, asked.key.as_deref(), self.address);
            let output = (call.run)(&context, Sent { variables, query }, Source::Socket(body)).await;
            let Output::Json { status, json, .. } = output? else { return Err(http_only()) };
            if route.spec.is_read() {
                self.budget.claim(0).try_set(json.len())?;
            }
            // A repeated post gets its message as it is now, which may be far larger. Its key makes it safe to ask again.
            if traces.space.is_none() && asked.key.is_some() && json.len() > body.len() + FREE_BYTES {
                traces.space = self.space.clone().try_acquire_many_owned(MESSAGE_BYTES).ok();
                if traces.space.is_none() {
                    drop(json);
                    traces.space = self.space.clone().acquire_many_owned(MESSAGE_BYTES).await.ok();
                    continue;
                }
            }
            return Ok(Success { status, receipt: context.receipt(), json });
        }
    }

    fn find<'a>(&'a self, method: &str, path: &'a str) -> Result<Match<'a>, ApiError> {
        let mut method = Cow::Borrowed(method);
        if method.bytes().any(|byte| byte.is_ascii_lowercase()) {
            method.to_mut().make_ascii_uppercase();
        }
        let routes = &self.site.routes;
        let found = method.parse().ok().and_then(|method| routes.find(&method, path));
        found.ok_or_else(|| {
            routes.allowed(path).map_or(ApiError::NotFound, |allow| ApiError::MethodNotAllowed { allow })
        })
    }
}

/// A response with the same body as over HTTP. The status and the headers become fields.
fn message(n: Option<u64>, answered: &Result<Success, ApiError>) -> ByteString {
    let mut text = String::with_capacity(answered.as_ref().map_or(512, |reply| reply.json.len() + 128));
    text.push_str(r#"{"type":"answer""#);
    let mut field = |name: &str, value: u64| {
        let _ = write!(text, r#","{name}":{value}"#); // Writing to a string cannot fail.
    };
    if let Some(n) = n {
        field("n", n);
    }
    let body = match answered {
        Ok(reply) => {
            field("status", reply.status.as_u16().into());
            if let Some(Receipt { view, index, copies }) = reply.receipt {
                field("view", view.0);
                field("index", index.0);
                if copies > 0 {
                    field("copies", copies.into());
                }
            }
            // The strict check is several times faster than the lossy one.
            str::from_utf8(&reply.json).map_or_else(|_| String::from_utf8_lossy(&reply.json), Cow::Borrowed)
        }
        Err(error) => {
            field("status", error.status().as_u16().into());
            if let Some(seconds) = error.retry_after_s() {
                field("retry_after", seconds);
            }
            Cow::Owned(error.json())
        }
    };
    text.push_str(r#","body":"#);
    text.push_str(&body);
    text.push('}');
    text.into()
}
