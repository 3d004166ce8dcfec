//! `GET /rtm/{ticket}`: the web socket of Slack's Real Time Messaging and of Slack's Socket Mode.
//!
//! Python's client does not reassemble frames, so each event is one frame. That client also disconnects unless a pong
//! echoes the payload of its ping. A client that reconnects gets no missed events. It reads the history after its last
//! message instead.

use super::envelopes::Envelopes;
use super::events;
use super::json::Renderer;
use super::methods::Answer;
use super::parameters::Parameters;
use super::request::SlackRequest;
use super::tickets::Kind;
use crate::acceptor;
use crate::api::caller::Caller;
use crate::api::error::ApiError;
use crate::api::events::{StreamItem, Subscription};
use crate::api::instants::now;
use crate::api::rates::Sender;
use crate::api::v1::ClientApi;
use actix_web::{HttpRequest, HttpResponse, web};
use actix_ws::{AggregatedMessage, AggregatedMessageStream, CloseCode, CloseReason, Closed, Session};
use futures_util::StreamExt;
use lockstep_protocol::operation::{
    Caller as QueryCaller, ChannelName, Found, OperationError, Proof, Query, Refusal, UserName, slack,
};
use serde_json::{Value, json};
use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;
use tokio::time::{interval, interval_at};

/// How many posts of one client may be queued.
const POSTS_MAX: usize = 100;
/// The interval of the check for unacknowledged events.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The client port closes a silent connection. Slack's Node.js clients expect the next ping within 30 s.
const PING: Duration = Duration::from_secs(10);

type Api = web::Data<ClientApi>;

struct Socket {
    api: Api,
    me: UserName,
    session: Session,
    events: Subscription,
    /// The envelopes of Socket Mode. None marks a socket of Real Time Messaging.
    envelopes: Option<Envelopes>,
    posts: mpsc::Sender<Value>,
    /// Caches `is_group`. The members of a direct conversation never change.
    groups: HashMap<ChannelName, bool>,
}

pub async fn open(
    api: &Api,
    ticket: &str,
    request: &HttpRequest,
    body: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let (me, caller, kind) = caller_of(api, ticket)?;
    let events = api.events.follow(caller.clone(), None, BTreeSet::new()).await?;
    let (response, session, frames) = actix_ws::handle(request, body)
        .map_err(|error| ApiError::Malformed(format!("this path is for web sockets: {error}")))?;
    let sender = if let Proof::Token(hash) = caller.proof { Sender::Token(hash) } else { Sender::of(api, request) };
    let (posts, queue) = mpsc::channel(POSTS_MAX);
    actix_rt::spawn(post_all(api.clone(), (caller, me.clone(), sender), queue, session.clone()));
    let envelopes = (kind == Kind::App).then(Envelopes::default);
    let socket = Socket { api: api.clone(), me, session, events, envelopes, posts, groups: HashMap::new() };
    let bytes_max = api.limits.body_bytes_max;
    let frames = frames.max_frame_size(bytes_max).aggregate_continuations().max_continuation_size(bytes_max);
    actix_rt::spawn(socket.serve(frames));
    Ok(response.map_body(|_, body| acceptor::keep_alive(body)).map_into_boxed_body())
}

fn caller_of(api: &ClientApi, ticket: &str) -> Result<(UserName, Caller<'static>, Kind), ApiError> {
    let refused = || ApiError::Operation { error: OperationError::Refused(Refusal::Unauthenticated), key: None };
    let (QueryCaller { user: me, proof }, kind) = api.tickets.take(ticket, now()).ok_or_else(refused)?;
    let caller = Caller { user: Some(Cow::Owned(me.as_str().to_owned())), proof, needs_origin_check: false };
    Ok((me, caller, kind))
}

/// Posts the messages of one client, one after the other, so that they keep their order.
async fn post_all(
    api: Api,
    (caller, me, sender): (Caller<'static>, UserName, Sender),
    mut queue: mpsc::Receiver<Value>,
    mut session: Session,
) {
    while let Some(sent) = queue.recv().await {
        let posted = post(&api, (&caller, &me, &sender), &sent).await;
        let answer = match posted {
            Ok(json) => {
                json!({ "ok": true, "reply_to": sent["id"], "ts": json["ts"], "text": json["message"]["text"] })
            }
            Err(refused) => json!({ "ok": false, "reply_to": sent["id"], "error": { "code": 2, "msg": refused.code } }),
        };
        if session.text(answer.to_string()).await.is_err() {
            return;
        }
    }
}

async fn post(api: &Api, (caller, me, sender): (&Caller<'static>, &UserName, &Sender), sent: &Value) -> Answer {
    if api.rates.is_on(api.service.is_closed()) {
        api.rates.count(sender.clone(), Instant::now())?;
    }
    let parameters = Parameters::of_json(&sent.to_string())?;
    SlackRequest { api, parameters, caller: caller.clone(), me: me.clone(), key: None, host: None }.post().await
}

impl Socket {
    async fn serve(mut self, frames: AggregatedMessageStream) {
        let reason = self.serve_until_closed(frames).await.unwrap_or_default();
        let _ = self.session.close(reason).await; // The client may have gone.
    }

    /// Returns the close reason, or an error if the client has disconnected.
    async fn serve_until_closed(&mut self, mut frames: AggregatedMessageStream) -> Result<Option<CloseReason>, Closed> {
        let (mut items, mut look) = (Vec::new(), interval(POLL_INTERVAL));
        let mut ping = interval_at((Instant::now() + PING).into(), PING);
        let info = json!({ "app_id": "ALOCKSTEP" });
        self.session
            .text(json!({ "type": "hello", "num_connections": 1, "connection_info": info }).to_string())
            .await?;
        loop {
            tokio::select! {
                frame = frames.next() => match frame {
                    Some(Ok(AggregatedMessage::Text(text))) => self.hear(&text).await?,
                    Some(Ok(AggregatedMessage::Ping(asked))) => self.session.pong(&asked).await?,
                    Some(Ok(AggregatedMessage::Binary(_) | AggregatedMessage::Pong(_))) => {}
                    Some(Ok(AggregatedMessage::Close(_))) | None => return Ok(None),
                    Some(Err(_)) => return Ok(Some(CloseCode::Protocol.into())),
                },
                () = self.events.next(&mut items) => for item in items.drain(..) {
                    if let Some(reason) = self.tell(item).await? {
                        return Ok(Some(reason));
                    }
                },
                _ = ping.tick() => self.session.ping(b"").await?,
                _ = look.tick() => for again in self.overdue() {
                    self.session.text(again).await?;
                },
            }
        }
    }

    fn overdue(&mut self) -> Vec<String> {
        self.envelopes.as_mut().map_or_else(Vec::new, |envelopes| envelopes.overdue(Instant::now()))
    }

    /// Handles a ping, a message or an acknowledgement. Ignores the rest, such as typing notices.
    async fn hear(&mut self, text: &str) -> Result<(), Closed> {
        let Ok(mut sent) = serde_json::from_str::<Value>(text) else { return Ok(()) };
        if let (Some(id), Some(envelopes)) = (sent["envelope_id"].as_str(), &mut self.envelopes) {
            envelopes.acknowledge(id);
        } else if sent["type"] == "ping" {
            sent["type"] = json!("pong");
            sent["reply_to"] = sent["id"].take();
            self.session.text(sent.to_string()).await?;
        } else if sent["type"] == "message" {
            self.posts.send(sent).await.map_err(|_| Closed)?;
        }
        Ok(())
    }

    /// Whether a channel is a direct conversation with more than two members. False if the cluster does not answer.
    async fn is_group(&mut self, channel: &ChannelName) -> bool {
        if channel.is_direct() && !self.groups.contains_key(channel) {
            let caller = QueryCaller { user: self.me.clone(), proof: Proof::Gateway };
            let query = Query::Members { channel: channel.clone(), limit: 2, after: None };
            if let Ok(reading) = self.api.service.read(Query::By(caller, query.into())).await {
                self.groups.insert(channel.clone(), matches!(reading.found, Found::Members { has_more: true, .. }));
            }
        }
        self.groups.get(channel) == Some(&true)
    }

    /// Sends one item of the event stream. Returns a close reason if the stream ends. The client then reconnects at any
    /// gateway.
    async fn tell(&mut self, item: StreamItem) -> Result<Option<CloseReason>, Closed> {
        match item {
            StreamItem::Position(_) => {}
            StreamItem::SignedOut => return Ok(Some(CloseCode::Policy.into())),
            StreamItem::Stopping | StreamItem::Reset(_) => {
                let is_app = self.envelopes.is_some();
                let last =
                    json!({ "type": if is_app { "disconnect" } else { "goodbye" }, "reason": "refresh_requested" });
                self.session.text(last.to_string()).await?;
                return Ok(Some(CloseCode::Away.into()));
            }
            StreamItem::Event(frame) => {
                let is_group = self.is_group(frame.feed_event().event.change.channel()).await;
                let renderer = Renderer { me: &self.me, url: &self.api.url };
                for event in events::of(renderer, frame.feed_event(), is_group) {
                    let text = match &mut self.envelopes {
                        Some(envelopes) => envelopes.wrap(&event, &slack::user_id(self.me.as_str()), Instant::now()),
                        None => event.to_string(),
                    };
                    self.session.text(text).await?;
                }
            }
        }
        Ok(None)
    }
}
