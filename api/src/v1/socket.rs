//! `GET /v1/socket`: a web socket that carries events to the client, and the client's requests to the cluster.
//!
//! The client numbers its requests. Many can be in flight, and each is answered under its number as soon as it is done.
//! So one connection does the work of many HTTP connections, and one write to it carries many answers.
//!
//! A socket with `events=false` gets no keep-alives. The acceptor closes it if its client sends no requests or pings.
//!
//! A client that does not read holds little memory. Both its waiting requests and their answers have a limit in bytes.
//!
//! Not here: frames (`websocket.rs`), what a call does (`calls.rs`), and which events come next (`events`).

use crate::call::ignored;
use crate::call::routes::{self, Call};
use crate::error::ApiError;
use crate::events::{SocketSlot, StreamItem, Subscription};
use crate::guards::rates::Sender;
use crate::http::caller::{self, Caller};
use crate::http::queue::Closed;
use crate::http::websocket::{self, Incoming, Reader, Writer};
use crate::parse::media_type::MediaType;
use crate::parse::posted;
use crate::parse::query;
use crate::server::dispatch::ClientApi;
use crate::v1::calls::{self, CallResult, Request};
use actix_http::ws::CloseCode;
use actix_web::{HttpRequest, HttpResponse, web};
use bytes::Bytes;
use bytestring::ByteString;
use futures_util::StreamExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::FuturesUnordered;
use lockstep_protocol::operation::Receipt;
use lockstep_web as page;
use serde::Deserialize;
use serde_json::json;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;

/// How many requests of one socket may be in flight. At this limit, the socket is not read.
const REQUESTS_MAX: usize = 1_000;
/// The same limit, in bytes of requests.
const REQUESTS_BYTES_MAX: usize = 2 << 20;
/// The room for the answers that the cluster prepares for one socket. Further requests wait for their turn.
const ANSWERS_BYTES_MAX: usize = 8 << 20;
/// About the largest page, and the largest message with its stars and reactions.
const PAGE_BYTES: u32 = 1 << 20;
const MESSAGE_BYTES: u32 = 256 << 10;
/// How often a socket without events checks its caller. Each of its requests is checked anyway.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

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

/// The state that the requests of one socket share.
struct Client {
    api: Api,
    caller: Caller<'static>,
    sender: Sender,
    /// The free bytes of `ANSWERS_BYTES_MAX`.
    room: Semaphore,
}

/// The source of the messages that are no answers.
enum News {
    Events(Box<Subscription>),
    /// A socket without events hears only of its end.
    End {
        last: LocalBoxFuture<'static, StreamItem>,
        _slot: SocketSlot,
    },
}

struct Socket {
    client: Rc<Client>,
    writer: Writer,
    news: News,
    /// Each request gives its answer, and its own size.
    in_flight: FuturesUnordered<LocalBoxFuture<'static, (ByteString, usize)>>,
    in_flight_bytes: usize,
}

pub async fn open(api: &Api, request: &HttpRequest, body: web::Payload) -> Result<HttpResponse, ApiError> {
    api.origins.refuse_cross_site(request.headers())?;
    let caller = caller::of(api, request).await?.into_owned();
    let news = News::of(api, &caller, request.query_string()).await?;
    let (response, writer, reader) = websocket::accept(request, body, api.limits.body_bytes_max)?;
    let (sender, room) = (Sender::of(api, request), Semaphore::new(ANSWERS_BYTES_MAX));
    let client = Rc::new(Client { api: api.clone(), caller, sender, room });
    let socket = Socket { client, writer, news, in_flight: FuturesUnordered::new(), in_flight_bytes: 0 };
    actix_rt::spawn(socket.serve(reader));
    Ok(response)
}

impl News {
    /// Takes a slot, and checks the caller.
    async fn of(api: &Api, caller: &Caller<'static>, query: &str) -> Result<Self, ApiError> {
        let wanted = query::events(query, None)?;
        if wanted.has_events {
            return Ok(Self::Events(api.events.follow(caller.clone(), wanted.after, wanted.channels).await?.into()));
        }
        let _slot = api.events.socket_slot()?;
        caller::may_enter(&api.service, caller).await?;
        Ok(Self::End { last: Box::pin(last_item(api.clone(), caller.clone())), _slot })
    }

    /// Cancel-safe. It must not be called after an item that ends the stream.
    async fn next(&mut self, items: &mut Vec<StreamItem>) {
        match self {
            Self::Events(events) => events.next(items).await,
            Self::End { last, .. } => items.push(last.await),
        }
    }

    fn position(&self) -> Option<String> {
        match self {
            Self::Events(events) => Some(events.position().to_string()),
            Self::End { .. } => None,
        }
    }
}

/// Polls instead of following the feed, because the feed would cost the gateway work for every write of the cluster.
async fn last_item(api: Api, caller: Caller<'static>) -> StreamItem {
    let signed_out = async {
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            if caller::may_enter(&api.service, &caller).await.is_err_and(|error| error.is_unauthenticated()) {
                return;
            }
        }
    };
    tokio::select! {
        () = api.events.until_stopping() => StreamItem::Stopping,
        () = signed_out => StreamItem::SignedOut,
    }
}

impl Socket {
    async fn serve(mut self, reader: Reader) {
        let code = self.serve_until_closed(reader).await.unwrap_or_default();
        self.writer.close(code).await;
    }

    /// Returns the close code, or an error if the client has disconnected.
    async fn serve_until_closed(&mut self, mut reader: Reader) -> Result<Option<CloseCode>, Closed> {
        let (position, user) = (self.news.position(), &self.client.caller.user);
        let hello = json!({ "type": "hello", "position": position, "user": user, "page": page::version() });
        self.writer.text(hello.to_string()).await?;
        let mut items = Vec::new();
        loop {
            let has_room = self.in_flight.len() < REQUESTS_MAX && self.in_flight_bytes < REQUESTS_BYTES_MAX;
            tokio::select! {
                incoming = reader.next(), if has_room => match incoming {
                    Ok(Incoming::Text(text)) => self.ask(text),
                    Ok(Incoming::Binary(bytes)) => match String::from_utf8(bytes) {
                        Ok(text) => self.ask(text),
                        Err(_) => return Ok(Some(CloseCode::Invalid)),
                    },
                    Ok(Incoming::Ping(asked)) => self.writer.pong(asked).await?,
                    Ok(Incoming::Close) => return Ok(None),
                    Err(code) => return Ok(Some(code)),
                },
                Some((answer, request_bytes)) = self.in_flight.next() => {
                    self.in_flight_bytes -= request_bytes;
                    self.writer.text(answer).await?;
                }
                () = self.news.next(&mut items) => {
                    for item in items.drain(..) {
                        self.writer.text(item.message()).await?;
                        match item {
                            StreamItem::Stopping => return self.drain().await,
                            StreamItem::SignedOut => return Ok(Some(CloseCode::Policy)),
                            StreamItem::Event(_) | StreamItem::Position(_) | StreamItem::Reset(_) => {}
                        }
                    }
                }
            }
        }
    }

    /// Answers the requests in flight, and reads no new ones.
    async fn drain(&mut self) -> Result<Option<CloseCode>, Closed> {
        while let Some((answer, _)) = self.in_flight.next().await {
            self.writer.text(answer).await?;
        }
        Ok(Some(CloseCode::Away))
    }

    fn ask(&mut self, text: String) {
        let client = self.client.clone();
        self.in_flight_bytes += text.len();
        self.in_flight.push(Box::pin(async move { (answer(&client, &text).await, text.len()) }));
    }
}

/// How much larger than its request an answer can be.
fn answer_bytes(call: Call) -> u32 {
    match call {
        Call::Post
        | Call::MarkRead
        | Call::CreateChannel
        | Call::RemoveChannel
        | Call::Channel
        | Call::Healthz
        | Call::Readyz => 0,
        Call::Message
        | Call::Star
        | Call::Unstar
        | Call::React
        | Call::Unreact
        | Call::EditMessage
        | Call::DeleteMessage => MESSAGE_BYTES,
        _ => PAGE_BYTES,
    }
}

async fn answer(client: &Client, text: &str) -> ByteString {
    let Client { api, sender, .. } = client;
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
    let counted =
        if api.rates.is_on(api.service.is_closed()) { api.rates.count(sender.clone(), begun) } else { Ok(()) };
    let (route, answered) = match counted {
        Ok(()) => execute(client, &asked, &mut ignored).await,
        Err(error) => (None, Err(error)),
    };
    let status = answered.as_ref().map_or_else(ApiError::status, |reply| reply.status);
    api.calls.answered(route, status, begun);
    message(Some(asked.n), &answered, &ignored)
}

/// Executes the request. Also returns its index in the table of routes.
async fn execute(
    Client { api, caller, room, .. }: &Client,
    asked: &SocketRequest<'_>,
    ignored: &mut BTreeSet<String>,
) -> (Option<usize>, CallResult) {
    if asked.path.len() > api.limits.header_bytes_max {
        return (None, Err(ApiError::HeaderTooLarge { bytes_max: api.limits.header_bytes_max }));
    }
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
    let _room = match answer_bytes(found.route.call) {
        0 => None,
        bytes => room.acquire_many(bytes).await.ok(),
    };
    if let Err(failure) = api.service.note_use(caller.proof).await {
        return (index, Err(failure.into()));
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
