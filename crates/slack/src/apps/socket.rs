//! One socket of an app. It passes on the events and interactions that any gateway hands to it.
//!
//! Not here: the pace of the frames (`outbox.rs`), when a try has failed (`unacknowledged.rs`), and when the event comes
//! again (`delivery/socket.rs`).

use super::app::{ACK_TIMEOUT, ANSWER_BYTES_MAX, App};
use super::outbox::{Kind, Outbox};
use super::unacknowledged::Unacknowledged;
use crate::methods::json::app_id;
use actix_http::ws::CloseCode;
use lockstep_chat::{ChannelName, CheckWriter, ReadApps, Refusal, UserName};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::events::{StreamItem, Subscription};
use lockstep_gateway::headers::fresh_key;
use lockstep_gateway::http::queue::Closed;
use lockstep_gateway::http::websocket::{Incoming, Reader, Writer};
use lockstep_gateway::limits::memory::Claim;
use lockstep_gateway::service::Caller;
use lockstep_gateway::signals::{Repeat, SocketLine, SocketReply, SocketRequest};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::operation::OperationError;
use serde::Deserialize;
use serde_json::json;
use serde_json::value::RawValue;
use std::collections::{HashMap, HashSet};
use std::mem::take;
use std::time::{Duration, Instant};
use tokio::time::{interval, interval_at, timeout};

/// For each app, at all gateways together.
const SOCKETS_MAX: usize = 10;
const TICK: Duration = Duration::from_secs(1);
const PING: Duration = Duration::from_secs(4);
/// A socket without even a pong for this time is closed, so that another one gets its events.
const SILENCE_MAX: Duration = Duration::from_secs(30);
/// A closed socket still reports its last acknowledgements for this time. Those events are then not repeated.
const LINGER: Duration = Duration::from_secs(5);

#[derive(Deserialize)]
struct Acknowledgement<'a> {
    envelope_id: String,
    #[serde(borrow)]
    payload: Option<&'a RawValue>,
}

pub(crate) struct AppSocket {
    line: SocketLine,
    writer: Writer,
    /// None if other sockets were opened at the same time, and this one is too many.
    hello: Option<String>,
    outbox: Outbox,
    unacknowledged: Unacknowledged,
    /// The events from their request to the report of their try's end. A new worker hands them over again.
    events: HashSet<u64>,
    /// Not reported yet.
    acknowledged: Vec<u64>,
    /// The requests that wait for an acknowledgement, by envelope.
    interactions: HashMap<String, (u64, Instant)>,
    claim: Claim,
}

/// Whether the caller is an app. A claimed name is not enough, nor is a token that may only read.
pub(crate) async fn is_of_app(api: &ClientApi, me: &UserName, caller: &Caller<'_>) -> Result<bool, ApiError> {
    if caller.proven().is_none() || App::find(api, ReadApps::Named(me.clone())).await?.is_empty() {
        return Ok(false);
    }
    match api.service.read(caller.asks_as(me, CheckWriter { channel: ChannelName::accounts() })).await {
        Err(ServiceError::Operation(OperationError::Refused(Refusal::TokenTooWeak))) => return Ok(false),
        checked => checked?,
    };
    let streams = api.signals.sockets_of(me).len();
    if streams < SOCKETS_MAX { Ok(true) } else { Err(ApiError::TooManyOwnStreams { streams }) }
}

impl AppSocket {
    pub(crate) fn new(api: &ClientApi, me: &UserName, writer: Writer, claim: Claim) -> Self {
        let line = api.signals.add_socket(me.clone());
        let count = api.signals.sockets_of(me).len();
        let hello = json!({ "type": "hello", "num_connections": count, "connection_info": { "app_id": app_id(me) } });
        Self {
            line,
            writer,
            hello: (count <= SOCKETS_MAX).then(|| hello.to_string()),
            outbox: Outbox::default(),
            unacknowledged: Unacknowledged::new(),
            events: HashSet::new(),
            acknowledged: Vec::new(),
            interactions: HashMap::new(),
            claim,
        }
    }

    /// `session` only tells when the token is revoked, or when the gateway stops.
    pub(crate) async fn serve(mut self, reader: Reader, session: Subscription) {
        let code = self.serve_until_closed(reader, session).await.unwrap_or_default();
        self.line.announce(false);
        let writer = self.writer.clone();
        let _ = timeout(LINGER, async { tokio::join!(writer.close(code), self.linger()) }).await; // It never ends sooner.
    }

    async fn linger(&mut self) {
        while let Some((call, request)) = self.line.requests.recv().await {
            match request {
                SocketRequest::Events { .. } => self.report(call, None),
                SocketRequest::Interaction { .. } => self.line.reply(call, SocketReply::Closed),
            }
        }
    }

    async fn serve_until_closed(
        &mut self,
        mut reader: Reader,
        mut session: Subscription,
    ) -> Result<Option<CloseCode>, Closed> {
        let mut items = Vec::new();
        let mut tick = interval(TICK);
        let mut ping = interval_at((Instant::now() + PING).into(), PING);
        let Some(hello) = self.hello.take() else { return Ok(Some(CloseCode::Again)) };
        self.writer.text(hello).await?;
        loop {
            self.claim.set(self.unacknowledged.bytes() + self.outbox.bytes());
            self.flush(reader.last_pong()).await?;
            tokio::select! {
                biased;
                () = session.next(&mut items) => for item in items.drain(..) {
                    if matches!(item, StreamItem::SignedOut) {
                        return Ok(Some(CloseCode::Policy));
                    } else if matches!(item, StreamItem::Stopping) {
                        self.writer.text(json!({ "type": "disconnect", "reason": "refresh_requested" }).to_string()).await?;
                        return Ok(Some(CloseCode::Away));
                    }
                },
                incoming = reader.next_or_pong() => match incoming {
                    Ok(Some(Incoming::Text(text))) => self.on_message(text.as_bytes()),
                    Ok(Some(Incoming::Binary(bytes))) => self.on_message(&bytes),
                    Ok(Some(Incoming::Ping(asked))) => self.writer.pong(asked).await?,
                    Ok(Some(Incoming::Close)) => return Ok(None),
                    Ok(None) => {}
                    Err(code) => return Ok(Some(code)),
                },
                _ = ping.tick() => self.writer.numbered_ping(self.outbox.next_ping()).await?,
                _ = tick.tick() => match reader.heard_at.elapsed() > SILENCE_MAX {
                    true => return Ok(Some(CloseCode::Away)),
                    false => self.line.announce(true),
                },
                Some((call, request)) = self.line.requests.recv() => self.pass_on(call, request, reader.heard_at),
            }
        }
    }

    async fn flush(&mut self, last_pong: u64) -> Result<(), Closed> {
        self.interactions.retain(|_, (_, at)| at.elapsed() < ACK_TIMEOUT);
        self.outbox.expire(|id| self.interactions.contains_key(id));
        while let Some((kind, mut text)) = self.outbox.pop(last_pong) {
            if let Kind::Event(id) = kind {
                text = self.unacknowledged.send(id, &text, Instant::now());
            }
            self.writer.text(text).await?;
        }
        if self.outbox.needs_ping() {
            self.writer.numbered_ping(self.outbox.next_ping()).await?;
        }
        Ok(())
    }

    fn on_message(&mut self, message: &[u8]) {
        let Ok(Acknowledgement { envelope_id, payload }) = serde_json::from_slice(message) else { return };
        if let Some((call, _)) = self.interactions.remove(&envelope_id) {
            let text = payload.map_or("", RawValue::get);
            self.line
                .reply(call, SocketReply::Acknowledged(text[..text.ceil_char_boundary(ANSWER_BYTES_MAX)].to_owned()));
        } else {
            self.acknowledged.extend(self.unacknowledged.acknowledge(&envelope_id, Instant::now()));
        }
    }

    /// The clock for failures is `heard_at`. So a frozen app uses up no tries. A closed socket has none.
    fn report(&mut self, call: u64, heard_at: Option<Instant>) {
        let now = Instant::now();
        let acknowledged = take(&mut self.acknowledged);
        let failed = heard_at.map(|at| self.unacknowledged.failed(at)).unwrap_or_default();
        for id in acknowledged.iter().chain(&failed) {
            self.events.remove(id);
        }
        let reply = SocketReply::Events {
            acknowledged,
            given_up: Vec::new(),
            due: failed.into_iter().map(|id| Repeat { id, number: 0 }).collect(),
            is_open: heard_at.is_some(),
            is_full: self.outbox.is_full() || self.unacknowledged.is_full(now),
            is_stalled: self.unacknowledged.is_stalled(now),
        };
        self.line.reply(call, reply);
    }

    fn pass_on(&mut self, call: u64, request: SocketRequest, heard_at: Instant) {
        match request {
            SocketRequest::Events { new, .. } => {
                for (id, payload) in new {
                    if self.events.insert(id) {
                        self.outbox.push(Kind::Event(id), payload);
                    }
                }
                self.report(call, Some(heard_at));
            }
            SocketRequest::Interaction { kind, payload } => {
                let id = fresh_key();
                let text = format!(
                    r#"{{"type":"{kind}","envelope_id":"{id}","accepts_response_payload":true,"payload":{payload}}}"#
                );
                self.outbox.push(Kind::Interaction(id.clone()), text);
                self.interactions.insert(id, (call, Instant::now()));
            }
        }
    }
}
