//! `GET /v1/socket`: a WebSocket that carries events to the client, and the client's requests to the cluster.
//!
//! The client numbers its requests. Many can be in flight, and each is answered under its number as soon as it is done.
//! So one connection does the work of many HTTP connections, and one write to it carries many responses.
//!
//! A socket with `events=false` gets no keep-alives. The acceptor closes it if its client sends no requests or pings.
//!
//! A client that does not read holds little memory. Both its waiting requests and their responses have a limit in
//! bytes.
//!
//! Not here: frames (`http/websocket.rs`), one request (`socket/requests.rs`), and which events come next (`events`).

mod requests;
mod settings;

use super::events::Filter;
use actix_http::ws::CloseCode;
use actix_web::http::{Method, StatusCode};
use actix_web::web;
use bytestring::ByteString;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::reply::{Answer, RawAnswer};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::events::{StreamItem, Subscription};
use lockstep_gateway::http::caller;
use lockstep_gateway::http::queue::Closed;
use lockstep_gateway::http::websocket::{self, Incoming, Reader, Writer};
use lockstep_gateway::limits::cpu::in_steps;
use lockstep_gateway::limits::slots::Slot;
use lockstep_gateway::limits::table::{SOCKET_REQUESTS_BYTES_MAX, SOCKET_REQUESTS_MAX};
use lockstep_gateway::service::Caller;
use lockstep_gateway::state::ClientApi;
use requests::{Client, Ready};
use serde_json::json;
use settings::{Setting, Takes};
use std::collections::VecDeque;
use std::pin::pin;
use std::rc::Rc;
use std::time::{Duration, Instant};
use utoipa::openapi::Content;

/// About the memory of a request in flight, beside its text.
const WAITING_BYTES: usize = 6 << 10;
/// How often a socket without events checks its caller. Each of its requests is checked anyway.
const CHECK_INTERVAL: Duration = Duration::from_secs(4);
const ITEMS_KEPT: usize = 4;

type Api = web::Data<ClientApi>;

/// The source of the messages that are not responses.
enum Update {
    Events(Box<Subscription>),
    /// A socket without events is only notified that it must close.
    End {
        last: LocalBoxFuture<'static, StreamItem>,
        _slot: Slot,
    },
}

struct Socket {
    client: Rc<Client>,
    writer: Writer,
    update: Update,
    takes: Takes,
    in_flight: FuturesUnordered<LocalBoxFuture<'static, Ready>>,
    /// The responses that became ready while the client did not read.
    ready: VecDeque<Ready>,
    /// The size of the requests in `in_flight` and `ready`.
    request_bytes: usize,
}

parameters! {
    /// Opens a WebSocket for events and requests.
    ///
    /// Every message is a JSON object. A request has `n`, `path` (with the query), and optionally `method` (default
    /// `GET`), `key` (the idempotency key) and `body`. Other fields are refused. The response has the type `answer`,
    /// the request's `n`, the HTTP `status` and `body`, and the headers `view`, `index`, `copies` and `retry_after`.
    /// Responses arrive in any order. The gateway works on all posts at once, but only on 8 list reads, or 32 other
    /// requests that return a message. A message may have 1 MiB in at most 65,536 fragments, and a `path` may have 16
    /// KiB.
    ///
    /// `hello` has the position, the user, and the version of the web app in `page`. A message of the type `position`
    /// is sent after about 5 s without an event.
    ///
    /// A message with exactly one of the fields `follow`, `people` and `presence` changes the socket's settings. It
    /// counts as a request, and its value may have 48 KiB. Only a refusal gets an `answer`, without `n`, and the old
    /// setting then stays. `hello` lists `people` and `presence` in `takes` if this socket accepts them. `follow` and
    /// `people` need `joined=true`, and apply before your next request.
    ///
    /// `{"follow": ["general"]}` replaces the named channels (up to 100 keys).
    ///
    /// `{"people": ["ada"]}` limits `user_changed` to up to 500 users, yourself and guests (and guests who become
    /// members, unless the socket is far behind). Null means everybody again. Skipped events are not replayed, so name
    /// a user before you read the profile. The usernames are not checked, and a guest gets no events of people whom the
    /// guest may not see.
    ///
    /// `{"presence": {...}}` takes the fields of `PUT /v1/me/clients/{client}`. It needs `signals`, and a session, a
    /// sign-in proxy or the scope `all`. The state is always `lasting`, so repeat it every 4 minutes and on each new
    /// socket. Once the stream has caught up, the gateway responds with
    /// `{"type": "present", "people": [...], "active": [...]}`.
    ///
    /// The caller is determined at the handshake. A socket without events also accepts the scope `post`. After a
    /// revocation, the socket refuses requests at once, and sends `signed_out` within about 5 s. A gateway that shuts
    /// down sends `stopping`, reads no further requests, and responds to the pending ones for up to 5 s after its port
    /// has closed. The close codes are 1001 (shutdown), 1002 (invalid frame), 1007 (invalid UTF-8), 1008 (after
    /// `signed_out`), 1009 (message too large) and 1013 (memory limit).
    pub(super) struct Open {
        filter: Filter,
        /// `false` makes a socket that carries only requests.
        events: Option<bool>,
    }
}

/// The response that turns the connection into a WebSocket.
pub(super) struct Handshake;

impl RawAnswer for Handshake {}

impl Answer for Handshake {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        Vec::new()
    }
}

impl Endpoint for Open {
    const SPEC: Spec = Spec::new("socket", Method::GET, "/v1/socket", Rights::Read)
        .statuses(&[StatusCode::SWITCHING_PROTOCOLS])
        .errors(&[Code::TooManyStreams]);
    type Body = Http<web::Payload>;
    type Answer<'a> = Handshake;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        context.api.origins.refuse_cross_site(request.headers())?;
        let caller = context.named()?.clone().into_owned();
        let budget = caller::budget(context.api, &request);
        let update = match self.events {
            Some(false) => Update::without_events(&context.site.api, &caller).await?,
            Some(true) | None => Update::Events(self.filter.follow(context, None, &budget).await?.into()),
        };
        let takes = update.takes(context).await?;

        let (response, writer, reader) = websocket::accept(&request, body, context.api.limits.body_bytes_max, &budget)?;
        let key = caller::client_key(context.api, &request);
        let client = Client::new(context, caller, key.clone(), budget);
        let socket = Socket::new(client, writer, update, takes);
        socket.greet().await;
        context.api.spawn_for(key, socket.serve(reader));
        Ok(Reply::raw(response))
    }
}

impl Update {
    /// Takes a slot, and checks the caller.
    async fn without_events(api: &Api, caller: &Caller<'static>) -> Result<Self, ApiError> {
        let _slot = api.events.socket_slot(caller)?;
        api.service.may_enter(caller).await?;
        Ok(Self::End { last: Box::pin(last_item(api.clone(), caller.clone())), _slot })
    }

    /// Cancel-safe. It must not be called after an item that ends the stream.
    async fn next(&mut self, items: &mut Vec<StreamItem>) {
        match self {
            Self::Events(events) => events.next(items).await,
            Self::End { last, .. } => items.push(last.await),
        }
    }

    async fn takes(&self, context: &Context<'_>) -> Result<Takes, ApiError> {
        match self {
            Self::Events(events) => Takes::of(context, events).await,
            Self::End { .. } => Ok(Takes::default()),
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
            if api.service.may_enter(&caller).await.is_err_and(|error| error.is_unauthenticated()) {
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
    fn new(client: Client, writer: Writer, update: Update, takes: Takes) -> Self {
        Self {
            client: Rc::new(client),
            writer,
            update,
            takes,
            in_flight: FuturesUnordered::new(),
            ready: VecDeque::new(),
            request_bytes: 0,
        }
    }

    /// Comes before the handshake's response, so that one write carries both.
    async fn greet(&self) {
        let position = self.update.position();
        let user = &self.client.caller.user;
        let mut hello =
            json!({ "type": "hello", "position": position, "user": user, "page": self.client.site.page.version });
        let takes = self.takes.names();
        if !takes.is_empty() {
            hello["takes"] = json!(takes);
        }

        let _ = self.writer.text(hello.to_string()).await; // A new writer is open.
    }

    async fn serve(mut self, mut reader: Reader) {
        let writer = self.writer.clone();
        let code = writer.directly(pin!(self.serve_until_closed(&mut reader))).await.unwrap_or_default();
        drop(reader);
        writer.close(code).await;
    }

    /// Returns the close code, or an error if the client has disconnected.
    async fn serve_until_closed(&mut self, reader: &mut Reader) -> Result<Option<CloseCode>, Closed> {
        let mut items = Vec::new();
        loop {
            self.send_ready().await?;
            // Most sockets are idle, and must not keep the buffer capacity of their busiest moment.
            items.shrink_to(ITEMS_KEPT);
            let is_busy = !self.in_flight.is_empty();
            let has_space = !is_busy
                || self.in_flight.len() < SOCKET_REQUESTS_MAX
                    && self.request_bytes < SOCKET_REQUESTS_BYTES_MAX
                    && !self.client.budget.is_full();
            tokio::select! {
                incoming = reader.next(), if has_space => match incoming {
                    Ok(Incoming::Text(text)) => self.hear(text).await,
                    Ok(Incoming::Binary(bytes)) => match String::from_utf8(bytes) {
                        Ok(text) => self.hear(text).await,
                        Err(_) => return Ok(Some(CloseCode::Invalid)),
                    },
                    Ok(Incoming::Ping(asked)) => meanwhile(self.writer.pong(asked), &mut self.in_flight, &mut self.ready).await?,
                    Ok(Incoming::Close) => return Ok(None),
                    Err(code) => return Ok(Some(code)),
                },
                Some(ready) = self.in_flight.next(), if is_busy => self.ready.push_back(ready),
                () = self.update.next(&mut items) => {
                    for item in items.drain(..) {
                        self.send(item.message()).await?;
                        match item {
                            StreamItem::Stopping => return self.drain().await,
                            StreamItem::SignedOut => return Ok(Some(CloseCode::Policy)),
                            _ => {}
                        }
                    }
                }
            }
        }
    }

    /// Answers the requests in flight, and reads no new ones.
    async fn drain(&mut self) -> Result<Option<CloseCode>, Closed> {
        loop {
            self.send_ready().await?;
            let Some(ready) = self.in_flight.next().await else { return Ok(Some(CloseCode::Away)) };
            self.ready.push_back(ready);
        }
    }

    async fn hear(&mut self, text: String) {
        if let Some(setting) = settings::parse(&text) {
            // Boxed to keep the task of each socket small.
            if let Err(error) = Box::pin(self.set(setting)).await {
                self.ready.push_back(self.client.refusal(error));
            }
            return;
        }
        self.ask(text);
    }

    /// A setting counts as a request, also as a use of the session. A hidden browser tab may send nothing else.
    async fn set(&mut self, setting: Setting<'_>) -> Result<(), ApiError> {
        self.client.count(Instant::now())?;
        let noted = pin!(self.client.site.api.service.note_use(self.client.caller.proof));
        let _ = meanwhile(in_steps(noted), &mut self.in_flight, &mut self.ready).await; // The stream ends with its session.

        let events = if let Update::Events(events) = &mut self.update { Some(&mut **events) } else { None };
        setting.apply(self.takes, events)
    }

    fn ask(&mut self, text: String) {
        let client = self.client.clone();
        self.request_bytes += text.len();
        let claim = client.budget.claim(text.len() + WAITING_BYTES);
        let mut answer = async move { in_steps(pin!(client.answer(&text, claim))).await }.boxed_local();

        // The request of a quiet socket is mostly a probe, which need not wait.
        if self.in_flight.is_empty()
            && let Some(ready) = answer.as_mut().now_or_never()
        {
            self.ready.push_back(ready);
        } else {
            self.in_flight.push(answer);
        }
    }

    async fn send_ready(&mut self) -> Result<(), Closed> {
        while let Some(Ready { answer, request_bytes, space, claim }) = self.ready.pop_front() {
            drop(claim); // The writer counts the answer from here on.
            self.send(answer).await?;
            self.request_bytes -= request_bytes;
            drop(space);
        }
        Ok(())
    }

    async fn send(&mut self, text: ByteString) -> Result<(), Closed> {
        meanwhile(self.writer.text(text), &mut self.in_flight, &mut self.ready).await
    }
}

/// Lets the requests continue while a write waits for the client. Only then can they drop responses that exceed the
/// memory limit.
async fn meanwhile<T>(
    write: impl Future<Output = T>,
    in_flight: &mut FuturesUnordered<LocalBoxFuture<'static, Ready>>,
    ready: &mut VecDeque<Ready>,
) -> T {
    let mut write = pin!(write);
    loop {
        tokio::select! {
            biased;
            written = &mut write => return written,
            Some(next) = in_flight.next() => ready.push_back(next),
        }
    }
}
