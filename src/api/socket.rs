//! `GET /v1/socket`: a web socket that carries events to the client, and the client's requests to the cluster.
//!
//! The client numbers its requests. Many can be in flight, and each is answered under its number as soon as it is done.
//! So one connection does the work of many HTTP connections, and one write to it carries many answers.
//!
//! A socket with `events=false` gets no keep-alives. The acceptor closes it if its client sends no requests or pings.
//!
//! Not here: what a call does (`calls.rs`) and which events come next (`events`).

use crate::acceptor;
use crate::api::caller::{self, Caller};
use crate::api::calls::{self, CallResult, Request};
use crate::api::error::ApiError;
use crate::api::events::{StreamItem, Subscription};
use crate::api::media_type::MediaType;
use crate::api::rates::Sender;
use crate::api::routes;
use crate::api::v1::ClientApi;
use crate::api::{ignored, posted, query, web as page};
use actix_web::{HttpRequest, HttpResponse, web};
use actix_ws::{AggregatedMessage, AggregatedMessageStream, CloseCode, CloseReason, Closed, Session};
use bytes::Bytes;
use bytestring::ByteString;
use futures_util::StreamExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::FuturesUnordered;
use lockstep_protocol::operation::Receipt;
use serde::Deserialize;
use serde_json::json;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::pin::pin;
use std::time::Instant;

/// How many requests of one socket may be in flight. At this limit, the socket is not read.
const REQUESTS_MAX: usize = 1_000;

/// A request as the client sends it.
#[derive(Deserialize)]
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

type Api = web::Data<ClientApi>;

struct Socket {
    api: Api,
    caller: Caller<'static>,
    sender: Sender,
    session: Session,
    events: Option<Subscription>,
    in_flight: FuturesUnordered<LocalBoxFuture<'static, ByteString>>,
}

pub async fn open(api: &Api, request: &HttpRequest, body: web::Payload) -> Result<HttpResponse, ApiError> {
    api.origins.refuse_cross_site(request.headers())?;
    let caller = caller::of(api, request).await?.into_owned();
    let wanted = query::events(request.query_string(), None)?;
    let events = match wanted.has_events {
        true => Some(api.events.follow(caller.clone(), wanted.after, wanted.channels).await?),
        false => None,
    };
    let sender = Sender::of(api, request);
    let (response, session, frames) = actix_ws::handle(request, body)
        .map_err(|error| ApiError::Malformed(format!("this path is for web sockets: {error}")))?;
    let bytes_max = api.limits.body_bytes_max;
    let frames = frames.max_frame_size(bytes_max).aggregate_continuations().max_continuation_size(bytes_max);
    let socket = Socket { api: api.clone(), caller, sender, session, events, in_flight: FuturesUnordered::new() };
    actix_rt::spawn(socket.serve(frames));
    Ok(response.map_body(|_, body| acceptor::keep_alive(body)).map_into_boxed_body())
}

impl Socket {
    async fn serve(mut self, frames: AggregatedMessageStream) {
        let reason = self.serve_until_closed(frames).await.unwrap_or_default();
        let _ = self.session.close(reason).await; // The client may have gone.
    }

    /// Returns the close reason, or an error if the client has disconnected.
    async fn serve_until_closed(&mut self, mut frames: AggregatedMessageStream) -> Result<Option<CloseReason>, Closed> {
        let hello = json!({
            "type": "hello",
            "position": self.events.as_ref().map(|events| events.position().to_string()),
            "user": self.caller.user,
            "page": page::version(),
        });
        self.session.text(hello.to_string()).await?;
        let mut items = Vec::new();
        let api = self.api.clone();
        let mut stopping = pin!(api.events.until_stopping());
        loop {
            tokio::select! {
                frame = frames.next(), if self.in_flight.len() < REQUESTS_MAX => match frame {
                    Some(Ok(AggregatedMessage::Text(text))) => self.in_flight.push(self.ask(text)),
                    Some(Ok(AggregatedMessage::Binary(bytes))) => match ByteString::try_from(bytes) {
                        Ok(text) => self.in_flight.push(self.ask(text)),
                        Err(_) => return Ok(Some(CloseCode::Invalid.into())),
                    },
                    Some(Ok(AggregatedMessage::Ping(asked))) => self.session.pong(&asked).await?,
                    Some(Ok(AggregatedMessage::Pong(_))) => {}
                    Some(Ok(AggregatedMessage::Close(_))) | None => return Ok(None),
                    Some(Err(_)) => return Ok(Some(CloseCode::Protocol.into())),
                },
                Some(answer) = self.in_flight.next() => self.session.text(answer).await?,
                () = next(&mut self.events, &mut stopping, &mut items) => {
                    for item in items.drain(..) {
                        self.session.text(item.message()).await?;
                        match item {
                            StreamItem::Stopping => return self.drain().await,
                            StreamItem::SignedOut => return Ok(Some(CloseCode::Policy.into())),
                            StreamItem::Event(_) | StreamItem::Position(_) | StreamItem::Reset(_) => {}
                        }
                    }
                }
            }
        }
    }

    /// Answers the requests in flight, and reads no new ones.
    async fn drain(&mut self) -> Result<Option<CloseReason>, Closed> {
        while let Some(answer) = self.in_flight.next().await {
            self.session.text(answer).await?;
        }
        Ok(Some(CloseCode::Away.into()))
    }

    fn ask(&self, text: ByteString) -> LocalBoxFuture<'static, ByteString> {
        let (api, caller, sender) = (self.api.clone(), self.caller.clone(), self.sender.clone());
        Box::pin(async move { answer(&api, &caller, sender, &text).await })
    }
}

async fn next(events: &mut Option<Subscription>, stopping: impl Future<Output = ()>, items: &mut Vec<StreamItem>) {
    match events {
        Some(events) => events.next(items).await,
        None => {
            stopping.await;
            items.push(StreamItem::Stopping);
        }
    }
}

async fn answer(api: &ClientApi, caller: &Caller<'_>, sender: Sender, text: &str) -> ByteString {
    let begun = Instant::now();
    let asked: SocketRequest<'_> = match serde_json::from_str(text) {
        Ok(asked) => asked,
        Err(error) => {
            let reason = format!(
                "a request is JSON such as {{\"n\": 1, \"method\": \"GET\", \"path\": \"/v1/channels\"}}: {error}"
            );
            return message(None, &Err(ApiError::Malformed(reason)), &BTreeSet::new());
        }
    };
    let mut ignored = BTreeSet::new();
    let counted = if api.rates.is_on(api.service.is_closed()) { api.rates.count(sender, begun) } else { Ok(()) };
    let (route, answered) = match counted {
        Ok(()) => execute(api, caller, &asked, &mut ignored).await,
        Err(error) => (None, Err(error)),
    };
    let status = answered.as_ref().map_or_else(ApiError::status, |reply| reply.status);
    api.calls.answered(route, status, begun);
    message(Some(asked.n), &answered, &ignored)
}

/// Executes the request. Also returns its index in the table of routes.
async fn execute(
    api: &ClientApi,
    caller: &Caller<'_>,
    asked: &SocketRequest<'_>,
    ignored: &mut BTreeSet<String>,
) -> (Option<usize>, CallResult) {
    let (path, query) = asked.path.split_once('?').unwrap_or((&asked.path, ""));
    let mut method = Cow::Borrowed(asked.method.as_deref().unwrap_or("GET"));
    if method.bytes().any(|byte| byte.is_ascii_lowercase()) {
        method.to_mut().make_ascii_uppercase();
    }
    let Some(found) = method.parse().ok().and_then(|method| routes::find(&method, path)) else {
        let error = routes::allowed(path).map_or(ApiError::NotFound, |allow| ApiError::MethodNotAllowed { allow });
        return (None, Err(error));
    };
    let index = Some(found.index);
    if found.route.call.is_http_only() {
        return (index, Err(ApiError::Malformed("this call works over HTTP only".to_owned())));
    }
    match ignored::unused_parameters(found.route, query, asked.body.is_some()) {
        Ok(mut names) => ignored.append(&mut names),
        Err(invalid) => return (index, Err(invalid.into())),
    }
    let body = asked.body.map_or(Bytes::new(), |body| Bytes::copy_from_slice(body.get().as_bytes()));
    let text = async {
        let posted = posted::parse(body, MediaType("application/json"), api.limits.body_bytes_max).await?;
        Ok(posted.read_by(found.route.call, ignored))
    };
    let request = Request { subject: &found.subject, query, caller, key: asked.key.as_deref(), rules: api.rules };
    (index, calls::answer(&api.service, found.route.call, request, text).await)
}

/// An answer with the same body as over HTTP. The status and the headers become fields.
fn message(n: Option<u64>, answered: &CallResult, ignored: &BTreeSet<String>) -> ByteString {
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
    if !ignored.is_empty() {
        let _ = write!(text, r#","ignored":{}"#, json!(ignored));
    }
    text.push_str(r#","body":"#);
    text.push_str(&body);
    text.push('}');
    text.into()
}
