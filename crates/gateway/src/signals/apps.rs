//! The signals of apps: requests to a socket at any gateway, changes of the records of encrypted tokens, and notices for a person.
//!
//! Unlike presence, they are sent at once, and none replaces another.

use super::token_records::{Serial, Step, Surface, TokenRecords, Verdict};
use super::{ClientId, Notice, Signal, Signals, State, packet};
use crate::error::{ApiError, ServiceError};
use lockstep_actors::gateway::GatewayHandle;
use lockstep_chat::UserName;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

/// The sender that these packets name. It is no gateway's id, so a gateway hears its own packets in the relay's order.
pub(super) const SENDER: u64 = 0;
/// A socket counts as closed if it has not announced itself for this time.
const SOCKET_SILENCE: Duration = Duration::from_secs(5);
const STEP_TIMEOUT: Duration = Duration::from_secs(3);
/// Signals are dropped while this many bytes wait to be sent.
const UNSENT_BYTES_MAX: usize = 8 << 20;
/// A packet takes no further signal once it has this size.
const PACKET_BYTES: usize = 256 << 10;
const REQUESTS_MAX: usize = 128;

/// An event that a socket wants to send again.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Repeat {
    pub id: u64,
    /// Always 0. It keeps the encoding of 0.6.0.
    pub number: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum SocketRequest {
    /// The socket answers at once.
    Events {
        /// Ids and payloads, in order.
        new: Vec<(u64, String)>,
        /// Always empty. It keeps the encoding of 0.6.0.
        repeats: Vec<(Repeat, Option<String>)>,
    },
    /// The socket answers when the app has acknowledged the envelope.
    Interaction { kind: String, payload: String },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum SocketReply {
    /// The ids of the events that were finished since the last such reply.
    Events {
        acknowledged: Vec<u64>,
        /// Always empty. It keeps the encoding of 0.6.0.
        given_up: Vec<u64>,
        /// The events whose try has failed.
        due: Vec<Repeat>,
        is_open: bool,
        /// Further events must wait.
        is_full: bool,
        /// The app has long acknowledged nothing, so another socket may do better.
        is_stalled: bool,
    },
    /// The payload of the acknowledgement. It may be empty.
    Acknowledged(String),
    Closed,
}

/// JSON for one client of a user, or for all of them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Shown {
    pub user: UserName,
    pub client: Option<ClientId>,
    pub json: String,
}

/// Sent between gateways: add new variants at the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum AppSignal {
    Socket { socket: Serial, app: UserName, is_open: bool },
    Request { socket: Serial, call: u64, request: SocketRequest },
    Reply { call: u64, reply: SocketReply },
    Step { call: u64, step: Step, shown: Option<Shown> },
    AppsChanged,
}

#[derive(Default)]
pub(super) struct Apps {
    token_records: TokenRecords,
    /// The sockets at all gateways, with their last announcement.
    sockets: BTreeMap<Serial, (UserName, Instant)>,
    own_sockets: BTreeMap<Serial, mpsc::Sender<(u64, SocketRequest)>>,
    replies: BTreeMap<u64, oneshot::Sender<SocketReply>>,
    verdicts: BTreeMap<u64, oneshot::Sender<Verdict>>,
    unsent: VecDeque<(Signal, usize)>,
    unsent_bytes: usize,
}

impl Apps {
    pub(super) fn sweep(&mut self, now: Instant) {
        self.sockets.retain(|_, (_, at)| now.duration_since(*at) < SOCKET_SILENCE);
        self.own_sockets.retain(|_, socket| !socket.is_closed());
        self.replies.retain(|_, caller| !caller.is_closed());
        self.verdicts.retain(|_, caller| !caller.is_closed());
    }

    fn next_packet(&mut self) -> Option<Vec<u8>> {
        let mut signals = Vec::new();
        let before = self.unsent_bytes;
        while before - self.unsent_bytes < PACKET_BYTES
            && let Some((signal, bytes)) = self.unsent.pop_front()
        {
            self.unsent_bytes -= bytes;
            signals.push(signal);
        }
        if signals.is_empty() { None } else { packet::encode(SENDER, signals) }
    }
}

/// The caller may be at another gateway, or may have given up.
fn answer<T>(callers: &mut BTreeMap<u64, oneshot::Sender<T>>, call: u64, answer: T) {
    callers.remove(&call).map(|caller| caller.send(answer));
}

impl State {
    pub(super) fn hear_of_app(&mut self, signal: AppSignal) {
        let Self { apps, clients, .. } = self;
        match signal {
            AppSignal::Socket { socket, app, is_open: true } => {
                drop(apps.sockets.insert(socket, (app, Instant::now())))
            }
            AppSignal::Socket { socket, is_open: false, .. } => drop(apps.sockets.remove(&socket)),
            AppSignal::Request { socket, call, request } => {
                apps.own_sockets.get(&socket).map(|socket| socket.try_send((call, request)));
            }
            AppSignal::Reply { call, reply } => answer(&mut apps.replies, call, reply),
            AppSignal::Step { call, step, shown } => {
                let app = if let Step::Put { surface, .. } = &step { Some(surface.app.clone()) } else { None };
                let verdict = apps.token_records.apply(step);
                if verdict == Verdict::Done
                    && let Some(Shown { user, client, json }) = shown
                {
                    clients.notify(&Notice::OfApp { app, user, client, json: json.into() });
                }
                answer(&mut apps.verdicts, call, verdict);
            }
            AppSignal::AppsChanged => clients.notify(&Notice::AppsChanged),
        }
    }
}

impl Signals {
    fn relay(&self, signal: AppSignal) {
        self.send_at_once(Signal::App(signal.into()));
    }

    pub(super) fn send_at_once(&self, signal: Signal) {
        let bytes = postcard::serialized_size(&signal).unwrap_or(UNSENT_BYTES_MAX);
        let apps = &mut self.state().apps;
        if apps.unsent_bytes + bytes < UNSENT_BYTES_MAX {
            apps.unsent_bytes += bytes;
            apps.unsent.push_back((signal, bytes));
            self.0.has_unsent_of_apps.notify_one();
        }
    }

    fn pass(&self, is_for_this_gateway: bool, signal: AppSignal) {
        if is_for_this_gateway { self.state().hear_of_app(signal) } else { self.relay(signal) }
    }

    pub(super) async fn send_for_apps(&self, gateway: &dyn GatewayHandle) {
        loop {
            let packet = self.state().apps.next_packet();
            match packet {
                Some(packet) => gateway.send_signals(packet).await,
                None => self.0.has_unsent_of_apps.notified().await,
            }
        }
    }

    /// Applies a step at all gateways. If it is done, they pass `shown` on.
    pub async fn agree(&self, step: Step, shown: Option<Shown>) -> Result<Verdict, ApiError> {
        let call = fastrand::u64(..);
        let (notify, verdict) = oneshot::channel();
        self.state().apps.verdicts.insert(call, notify);
        self.relay(AppSignal::Step { call, step, shown });
        let verdict = timeout(STEP_TIMEOUT, verdict).await.ok().and_then(Result::ok);
        verdict.ok_or_else(|| ServiceError::Operation(OperationError::Overloaded).into())
    }

    /// The newest open surface that fits.
    pub async fn surface(&self, fits: impl Fn(&Surface) -> bool) -> Result<Option<Surface>, ApiError> {
        self.agree(Step::CatchUp, None).await?;
        Ok(self.state().apps.token_records.open_surfaces().find(|surface| fits(surface)).cloned())
    }

    pub fn apps_changed(&self) {
        self.relay(AppSignal::AppsChanged);
    }

    /// The sockets of an app at all gateways, the newest last.
    pub fn sockets_of(&self, app: &UserName) -> Vec<Serial> {
        let state = self.state();
        let open = state.apps.sockets.iter().filter(|(_, (owner, at))| owner == app && at.elapsed() < SOCKET_SILENCE);
        open.map(|(socket, _)| *socket).collect()
    }

    /// `None` if no reply comes in time. The socket may have got the request.
    pub async fn ask_socket(&self, socket: Serial, request: SocketRequest, wait_max: Duration) -> Option<SocketReply> {
        let call = fastrand::u64(..);
        let (notify, reply) = oneshot::channel();
        self.state().apps.replies.insert(call, notify);
        let is_own = self.state().apps.own_sockets.contains_key(&socket);
        self.pass(is_own, AppSignal::Request { socket, call, request });
        timeout(wait_max, reply).await.ok()?.ok()
    }

    /// Makes a socket of this gateway known to all gateways.
    pub fn add_socket(&self, app: UserName) -> SocketLine {
        let socket = Serial::fresh();
        let (sender, requests) = mpsc::channel(REQUESTS_MAX);
        self.state().apps.own_sockets.insert(socket, sender);
        let line = SocketLine { signals: self.clone(), socket, app, requests };
        line.announce(true);
        line
    }
}

/// Connects one socket of an app with all gateways.
pub struct SocketLine {
    signals: Signals,
    socket: Serial,
    app: UserName,
    /// Each comes with the number for its reply.
    pub requests: mpsc::Receiver<(u64, SocketRequest)>,
}

impl SocketLine {
    /// An open socket must repeat this every second.
    pub fn announce(&self, is_open: bool) {
        let signal = AppSignal::Socket { socket: self.socket, app: self.app.clone(), is_open };
        self.signals.state().hear_of_app(signal.clone());
        self.signals.relay(signal);
    }

    pub fn reply(&self, call: u64, reply: SocketReply) {
        let is_own = self.signals.state().apps.replies.contains_key(&call);
        self.signals.pass(is_own, AppSignal::Reply { call, reply });
    }
}
