//! `GET /rtm/{ticket}`: the WebSocket of Slack's Real Time Messaging and of Slack's Socket Mode.
//!
//! Python's client does not reassemble frames, so each event is one frame. That client also disconnects unless a pong
//! echoes the payload of its ping. A client that reconnects gets no missed events. It reads the history after its last
//! message instead.
//!
//! Not here: the sockets of apps, whose events wait (`apps/socket.rs`).

mod envelopes;

use crate::apps::socket::{AppSocket, is_of_app};
use crate::methods::refused::SlackError;
use crate::methods::request::SlackRequest;
use crate::methods::table::{Answer, Kind};
use crate::methods::{DEFAULT_APP_ID, events, view};
use actix_http::ws::CloseCode;
use actix_web::{HttpRequest, HttpResponse, web};
use envelopes::Envelopes;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Caller as QueryCaller, ChannelName, Refusal, UserName};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::events::{StreamItem, Subscription, Wanted};
use lockstep_gateway::http::caller::{admit, client_key};
use lockstep_gateway::http::queue::{self, Closed};
use lockstep_gateway::http::websocket::{self, Incoming, Reader, Writer};
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::limits::memory::{Budget, Claim};
use lockstep_gateway::service::Caller;
use lockstep_gateway::state::ClientApi;
use lockstep_parse::json_guard;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::PanicBoundary;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::borrow::Cow;
use std::pin::pin;
use std::time::{Duration, Instant};
use tokio::time::{interval, interval_at};

/// How many bytes of one client's posts may be queued.
const POSTS_BYTES_MAX: u32 = 256 * 1_024;
/// A longer ping is ignored. Its pong repeats it, and parsed JSON takes many times the memory of its text.
const PING_BYTES_MAX: usize = 16 * 1_024;
/// The interval of the check for unacknowledged events.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The client port closes a silent connection. Slack's Node.js clients expect the next ping within 30 s.
const PING: Duration = Duration::from_secs(10);

type Api = web::Data<ClientApi>;

/// The fields that tell the messages of a client apart.
#[derive(Deserialize)]
struct Head {
    r#type: Option<String>,
    envelope_id: Option<String>,
}

struct Socket {
    api: Api,
    me: UserName,
    writer: Writer,
    events: Subscription,
    /// The envelopes of Socket Mode. None marks a socket of Real Time Messaging.
    envelopes: Option<Envelopes>,
    posts: queue::Sender<(String, Claim)>,
    budget: Budget,
}

pub async fn open(
    api: &Api,
    ticket: &str,
    request: &HttpRequest,
    body: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let (me, caller, kind) = caller_of(api, ticket)?;
    let budget = admit(api, request, caller.client_key())?;
    let is_app = kind == Kind::App && is_of_app(api, &me, &caller).await?;
    let channels = is_app.then(ChannelName::accounts).into_iter().collect();
    let wanted = Wanted { is_joined: false, channels, is_session_only: is_app };
    let events = api.events.follow(caller.clone(), None, wanted, &budget).await?;
    let (response, writer, reader) = websocket::accept(request, body, api.limits.body_bytes_max, &budget)?;
    if is_app && let Some(client) = caller.client_key() {
        api.spawn_for(client, AppSocket::new(api, &me, writer, budget.claim(0)).serve(reader, events));
    } else {
        start(api, request, me, caller, kind, (writer, reader), (events, budget));
    }
    Ok(response)
}

fn start(
    api: &Api,
    request: &HttpRequest,
    me: UserName,
    caller: Caller<'static>,
    kind: Kind,
    (writer, reader): (Writer, Reader),
    (events, budget): (Subscription, Budget),
) {
    let (posts, queue) = queue::channel(POSTS_BYTES_MAX);
    let client = caller.client_key().unwrap_or_else(|| client_key(api, request));
    api.spawn_for(client.clone(), post_all(api.clone(), caller, me.clone(), client.clone(), queue, writer.clone()));
    let envelopes = (kind == Kind::App).then(|| Envelopes::new(me.clone()));
    let socket = Socket { api: api.clone(), me, writer, events, envelopes, posts, budget };
    api.spawn_for(client, socket.serve(reader));
}

fn caller_of(api: &ClientApi, ticket: &str) -> Result<(UserName, Caller<'static>, Kind), ApiError> {
    let refused = || ApiError::Operation { error: OperationError::Refused(Refusal::Unauthenticated), key: None };
    let (QueryCaller { user: me, proof }, kind) = api.tickets.take(ticket, now()).ok_or_else(refused)?;
    let caller = Caller { user: Some(Cow::Owned(me.as_str().to_owned())), proof, needs_origin_check: false };
    Ok((me, caller, kind))
}

/// The id of a client's message, which the response repeats. Clients count their messages with it.
#[derive(Deserialize)]
struct Numbered<'a> {
    #[serde(borrow)]
    id: Option<&'a RawValue>,
}

const ID_BYTES_MAX: usize = 1 << 10;

/// Posts the messages of one client, one after the other, so that they keep their order.
async fn post_all(
    api: Api,
    caller: Caller<'static>,
    me: UserName,
    client: ClientKey,
    mut queue: queue::Receiver<(String, Claim)>,
    writer: Writer,
) {
    while let Some((text, claim)) = queue.recv().await {
        let Ok(Numbered { id }) = serde_json::from_str(&text) else { continue };
        let id: Value = id
            .filter(|id| id.get().len() <= ID_BYTES_MAX)
            .and_then(|id| json_guard::tree(id.get()))
            .unwrap_or_default();
        let posted =
            PanicBoundary::Request.try_around(pin!(post(&api, &caller, &me, &client, &text, claim.budget()))).await;
        let answer = match posted {
            Ok(json) => {
                json!({ "ok": true, "reply_to": id, "ts": json["ts"], "text": json["message"]["text"] })
            }
            Err(refused) => json!({ "ok": false, "reply_to": id, "error": { "code": 2, "msg": refused.code } }),
        };
        if writer.text(answer.to_string()).await.is_err() {
            return;
        }
    }
}

async fn post(
    api: &Api,
    caller: &Caller<'static>,
    me: &UserName,
    client: &ClientKey,
    text: &str,
    budget: &Budget,
) -> Answer {
    api.count_request(client.clone(), Instant::now())?;
    api.service.note_use(caller.proof).await?;
    let parameters = Parameters::of_json(text)?;
    SlackRequest {
        api,
        parameters,
        caller: caller.clone(),
        me: me.clone(),
        key: None,
        host: None,
        budget: budget.clone(),
    }
    .post()
    .await
}

async fn reread(api: &ClientApi, me: &UserName, bare: &FeedEvent) -> Result<Vec<Value>, SlackError> {
    match events::with_message(api, me, bare).await? {
        Some(change) => events::for_reader(api, me, &change).await,
        None => Ok(Vec::new()),
    }
}

impl Socket {
    async fn serve(mut self, reader: Reader) {
        let code = self.serve_until_closed(reader).await.unwrap_or_default();
        self.writer.close(code).await;
    }

    /// Returns the close code, or an error if the client has disconnected.
    async fn serve_until_closed(&mut self, mut reader: Reader) -> Result<Option<CloseCode>, Closed> {
        let mut items = Vec::new();
        let mut poll = interval(POLL_INTERVAL);
        let mut ping = interval_at((Instant::now() + PING).into(), PING);
        let info = json!({ "app_id": DEFAULT_APP_ID });
        self.writer.text(json!({ "type": "hello", "num_connections": 1, "connection_info": info }).to_string()).await?;
        let mut unacknowledged = self.budget.claim(0);
        loop {
            unacknowledged.set(self.envelopes.as_ref().map_or(0, Envelopes::bytes));
            tokio::select! {
                incoming = reader.next() => match incoming {
                    Ok(Incoming::Text(text)) => self.on_message(text).await?,
                    Ok(Incoming::Ping(asked)) => self.writer.pong(asked).await?,
                    Ok(Incoming::Binary(_)) => {}
                    Ok(Incoming::Close) => return Ok(None),
                    Err(code) => return Ok(Some(code)),
                },
                () = self.events.next(&mut items) => for item in items.drain(..) {
                    unacknowledged.set(self.envelopes.as_ref().map_or(0, Envelopes::bytes));
                    if let Some(code) = self.send_item(item).await? {
                        return Ok(Some(code));
                    }
                },
                _ = ping.tick() => self.writer.ping().await?,
                _ = poll.tick() => self.repeat(reader.heard_at).await?,
            }
        }
    }

    /// Sends the retries that are due. Each event is read again, so the current text and rights apply.
    async fn repeat(&mut self, heard_at: Instant) -> Result<(), Closed> {
        let Some(envelopes) = &mut self.envelopes else { return Ok(()) };
        for attempt in envelopes.due(heard_at, Instant::now(), now()) {
            let text = match reread(&self.api, &self.me, &attempt.change).await {
                Ok(all) => envelopes.repeat(&attempt, &all, Instant::now()),
                Err(_) => {
                    envelopes.postpone(&attempt, Instant::now() + POLL_INTERVAL);
                    None
                }
            };
            if let Some(text) = text {
                self.writer.text(text).await?;
            }
        }
        Ok(())
    }

    /// Handles a ping, a message or an acknowledgement. Ignores the rest, such as typing notices.
    async fn on_message(&mut self, text: String) -> Result<(), Closed> {
        let Ok(head) = serde_json::from_str::<Head>(&text) else { return Ok(()) };
        let kind = head.r#type.as_deref();
        let bytes = text.len();
        if let (Some(id), Some(envelopes)) = (&head.envelope_id, &mut self.envelopes) {
            envelopes.acknowledge(id, Instant::now());
        } else if kind == Some("message") {
            self.posts.send((text, self.budget.claim(bytes)), bytes).await?;
        } else if kind == Some("ping")
            && bytes <= PING_BYTES_MAX
            && let Some(mut sent @ Value::Object(_)) = json_guard::tree(&text)
        {
            sent["type"] = json!("pong");
            sent["reply_to"] = sent["id"].take();
            self.writer.text(sent.to_string()).await?;
        }
        Ok(())
    }

    async fn render(&self, change: &FeedEvent) -> Result<Vec<Value>, SlackError> {
        let mut all = events::for_reader(&self.api, &self.me, change).await?;
        // Slack's RTM has no such event. Plain tokens have always got it.
        let is_mention = |event: &Value| event["type"] == "app_mention";
        if self.envelopes.is_none() && all.iter().any(is_mention) && view::is_bot(&self.api, &self.me).await? {
            all.retain(|event| !is_mention(event));
        }
        Ok(all)
    }

    /// Sends one item of the event stream. Returns a close code if the stream ends. The client then reconnects at any
    /// gateway.
    async fn send_item(&mut self, item: StreamItem) -> Result<Option<CloseCode>, Closed> {
        match item {
            StreamItem::Position(_) | StreamItem::Signal(_) | StreamItem::Present { .. } => {}
            StreamItem::SignedOut => return Ok(Some(CloseCode::Policy)),
            StreamItem::Stopping | StreamItem::Reset(_) => {
                let is_app = self.envelopes.is_some();
                let last =
                    json!({ "type": if is_app { "disconnect" } else { "goodbye" }, "reason": "refresh_requested" });
                self.writer.text(last.to_string()).await?;
                return Ok(Some(CloseCode::Away));
            }
            StreamItem::Event(frame) | StreamItem::ForYou(frame) => {
                let all = loop {
                    match self.render(frame.feed_event()).await {
                        Ok(all) => break all,
                        Err(SlackError { code: "invalid_auth", .. }) => return Ok(Some(CloseCode::Policy)),
                        Err(_) => self.writer.ping().await?,
                    }
                    tokio::time::sleep(POLL_INTERVAL).await;
                };
                let texts = match &mut self.envelopes {
                    Some(envelopes) => envelopes.wrap(frame.feed_event(), &all, Instant::now()),
                    None => all.iter().map(Value::to_string).collect(),
                };
                // No parsed event waits for a client that does not read.
                drop(all);
                for text in texts {
                    self.writer.text(text).await?;
                }
            }
        }
        Ok(None)
    }
}
