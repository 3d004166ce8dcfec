//! The requests to a server of calls, and its replies. Those for another gateway travel as questions.

use super::ClientId;
use super::call_figures::Figures;
use lockstep_chat::{CallLocation, CallRefusal, Caller, Label, UserName};
use lockstep_net::acceptor::WebPort;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock;
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::timeout;

pub(crate) const REQUESTS_MAX: usize = 128;
pub(crate) const HAND_OVER_MAX: Duration = Duration::from_secs(8);

/// One device that asks for a connection.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Applicant {
    pub caller: Caller,
    pub client: ClientId,
    /// The device returns without a click, so it must not displace another one.
    pub is_returning: bool,
    pub offer: String,
}

/// A server has admitted this device to a call. Sent between gateways.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Seated {
    pub(crate) server: Label,
    pub(crate) user: UserName,
    pub(crate) client: ClientId,
    pub(crate) is_returning: bool,
}

/// Sent between gateways, as the next three: add new variants at the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Request {
    /// It may name a call, for `Presence::is_reached`.
    Attendance(Option<Timestamp>),
    /// Only this server answers. Without a call, the connection is a test of the port.
    Admit { server: Label, call: Option<CallLocation>, applicant: Box<Applicant> },
    /// Only a server that objects answers. A gateway that cannot decode it ignores it.
    Seated(Seated),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Reply {
    Presence(Presence),
    Admitted(Welcome),
    Refused(CallRefusal),
    FaultyOffer(String),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Presence {
    pub server: Label,
    /// Why it carries no calls now.
    pub fault: Option<String>,
    /// Whether packets of somebody in the call arrive there.
    pub(crate) is_reached: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Welcome {
    /// The SDP for the browser.
    pub answer: String,
    pub addresses: Vec<SocketAddr>,
    pub is_in_container: bool,
}

pub(crate) type Asked = (Request, oneshot::Sender<Reply>);

/// The way from any thread to this gateway's host.
pub struct Media {
    requests: mpsc::Sender<Asked>,
    /// `media::host::run` takes it.
    inbox: Mutex<Option<mpsc::Receiver<Asked>>>,
    /// The host has a receiver until it has handed its calls over.
    is_stopping: watch::Sender<bool>,
    pub figures: Arc<Figures>,
    pub web_port: Arc<WebPort>,
}

impl Default for Media {
    fn default() -> Self {
        let (requests, inbox) = mpsc::channel(REQUESTS_MAX);
        Self {
            requests,
            inbox: Mutex::new(Some(inbox)),
            is_stopping: watch::Sender::new(false),
            figures: Arc::default(),
            web_port: Arc::default(),
        }
    }
}

impl Media {
    /// Moves this gateway's calls to another one, and admits nobody from now on. Takes 8 s at most, and no time
    /// without a call. Reads, writes, signals and events must work until it returns.
    pub async fn hand_over(&self) {
        self.is_stopping.send_replace(true);
        let _ = timeout(HAND_OVER_MAX, self.is_stopping.closed()).await; // Or the pages return as after a crash.
    }

    pub(crate) fn is_stopping(&self) -> bool {
        *self.is_stopping.borrow()
    }

    /// `hand_over` waits until the receiver is dropped.
    pub(crate) fn watch_stop(&self) -> watch::Receiver<bool> {
        self.is_stopping.subscribe()
    }

    pub(crate) fn take_inbox(&self) -> Option<mpsc::Receiver<Asked>> {
        lock(&self.inbox).take()
    }

    /// `None` if the request is for another server, or if the media process ends meanwhile.
    pub(crate) async fn ask(&self, request: Request) -> Option<Reply> {
        let (notify, reply) = oneshot::channel();
        self.requests.try_send((request, notify)).ok()?;
        reply.await.ok()
    }
}
