//! Sends peer messages to other nodes: the [`Outbox`] of a data node or a witness.
//!
//! - Each address and lane has one task. So a snapshot never delays a heartbeat, and the messages of a lane stay in
//!   order.
//! - The task sends all queued messages as one bundle. Bundles grow with the load, and a single message goes at once.
//! - The first bundle is an HTTP request, whose answer says whether and why the peer refuses messages. Later bundles
//!   are unacknowledged frames of a stream. When the stream ends, the task starts again with a request.
//! - A refused or reset connection loses messages, and is reported to the node (`unreachable`). A restart of the peer
//!   may have closed an idle connection, so the request is first retried on a new one. This can duplicate messages.
//! - If a stream ends soon after a send, the task probes the peer at once.
//! - A bundle that times out is lost without a report. TCP needs about 15 minutes to notice that all packets are lost.
//!   So the task pings the stream, and drops it if no pong comes. The receiver also sends pongs while it reads a large
//!   frame, so the timeout counts from its last progress.
//! - A stream carries no second copy of a large entry that may still be on its way (`copies.rs`).
//!
//! Not here: recovery from losses. The machines resend the messages that matter.

use crate::copies::Copies;
use crate::frames::PROGRESS;
use crate::http::{self as peer_http, Refusals, RequestFailed};
use crate::key::PeerKey;
use crate::lanes::LaneMetrics;
use crate::line::{Line, LineEvent, Stream};
use crate::server::STREAM_BEAT;
use actix_rt::ArbiterHandle;
use actix_rt::time::{interval, sleep, timeout};
use awc::ws;
use bytes::Bytes;
use futures_util::StreamExt;
use lockstep_actors::runtime::executor::Outbox;
use lockstep_actors::runtime::queue_again;
use lockstep_actors::{Arbiters, Node};
use lockstep_protocol::ids::Address;
use lockstep_protocol::message::{Envelope, Lane};
use lockstep_protocol::wire::Wire;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::MissedTickBehavior;

/// The queue length of a lane. Further messages are dropped.
const LANE_MESSAGES_MAX: usize = 4_096;

/// A bundle takes no more messages once it has this size.
const REQUEST_BYTES: usize = 4 << 20;

/// A larger bundle waits for a stream, because a request reports no progress.
const LARGE_BUNDLE_BYTES: usize = 64 << 10;

/// The timeout for a request and for a pong, outside the bulk lane. In all lanes, it limits opening a stream. A
/// stream that ends within this time after a send causes a probe, which is a request without messages.
const TIMEOUT: Duration = Duration::from_secs(2);
/// The timeout in the bulk lane, which carries snapshots.
const BULK_TIMEOUT: Duration = Duration::from_secs(20);

/// A watch is reopened after this time of silence, which means two missed keep-alives. Silence does not prove that the
/// process ended.
const WATCH_TIMEOUT: Duration = Duration::from_secs(12);

/// The wait before a peer that refuses connections is tried again.
const REFUSED_PAUSE: Duration = Duration::from_millis(25);

/// The number of dropped messages for each log line.
const LOSSES_PER_LINE: u64 = 1_000;

/// Receives reports of network failures.
pub trait NetworkObserver: Send + Sync {
    /// A connection to this address was refused or reset.
    fn unreachable(&self, address: &Address);

    /// The node at this address has read more bytes of a large entry.
    fn progress(&self, address: &Address);

    /// The request kept open at this address ended.
    fn watch_ended(&self, address: &Address);
}

/// Reports are dropped until the node runs.
impl NetworkObserver for OnceLock<Node> {
    fn unreachable(&self, address: &Address) {
        if let Some(node) = self.get() {
            node.unreachable(address);
        }
    }

    fn progress(&self, address: &Address) {
        if let Some(node) = self.get() {
            node.progress(address);
        }
    }

    fn watch_ended(&self, address: &Address) {
        if let Some(node) = self.get() {
            node.watch_ended(address);
        }
    }
}

pub struct PeerClient {
    context: Arc<LaneContext>,
    arbiters: Arbiters,
    lanes: Mutex<BTreeMap<(Address, Lane), mpsc::Sender<Envelope>>>,
    losses: AtomicU64,
    watched: watch::Sender<Option<Address>>,
}

/// The state that the tasks of all lanes share.
struct LaneContext {
    key: PeerKey,
    own_name: String,
    observer: Arc<dyn NetworkObserver>,
    refusals: Refusals,
    metrics: Arc<LaneMetrics>,
}

impl PeerClient {
    /// Reports network failures to `observer`. The tasks run on `arbiters`.
    pub fn new(
        key: impl Into<PeerKey>,
        own_name: &str,
        observer: Arc<dyn NetworkObserver>,
        arbiters: Arbiters,
    ) -> Arc<Self> {
        let key = key.into();
        let own_name = own_name.to_owned();
        let context =
            Arc::new(LaneContext { key, own_name, observer, refusals: Refusals::default(), metrics: Arc::default() });
        let (watched, watching) = watch::channel(None);
        let watch_context = context.clone();
        arbiters.vital.spawn_fn(move || {
            actix_rt::spawn(keep_watch(watch_context, watching));
        });
        Arc::new(Self { context, arbiters, lanes: Mutex::default(), losses: AtomicU64::new(0), watched })
    }

    /// The counters of sent and failed messages.
    pub fn lane_counters(&self) -> Arc<LaneMetrics> {
        self.context.metrics.clone()
    }

    /// A lane's task shares a thread with the actor that sends most of its messages.
    fn arbiter(&self, lane: Lane) -> &ArbiterHandle {
        match lane {
            Lane::Vital => &self.arbiters.vital,
            Lane::Work => &self.arbiters.work,
            Lane::Bulk => &self.arbiters.bulk,
        }
    }

    fn lane(&self, to: &Address, lane: Lane) -> mpsc::Sender<Envelope> {
        let mut lanes = self.lanes.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(sender) = lanes.get(&(to.clone(), lane)) {
            return sender.clone();
        }
        let (sender, envelopes) = mpsc::channel(LANE_MESSAGES_MAX);
        lanes.insert((to.clone(), lane), sender.clone());
        let context = self.context.clone();
        let to = to.clone();
        self.arbiter(lane).spawn_fn(move || {
            actix_rt::spawn(run_lane(context, to, lane, envelopes));
        });
        sender
    }
}

impl Outbox for PeerClient {
    fn send(&self, to: &Address, envelope: Envelope) {
        let lane = envelope.message.lane();
        if self.lane(to, lane).try_send(envelope).is_err() {
            self.context.metrics.add(lane, false, 1);
            let count = self.losses.fetch_add(1, Ordering::Relaxed);
            if count.is_multiple_of(LOSSES_PER_LINE) {
                log::warn!("the queue of peer messages to {to} is full ({lane:?}): {} lost", count + 1);
            }
        }
    }

    fn watch(&self, address: Option<Address>) {
        // Notify the task even if the address is unchanged, so that it reopens a watch that has ended.
        self.watched.send_replace(address);
    }
}

/// The encoded messages for one request or frame.
#[derive(Debug)]
struct Bundle {
    count: usize,
    /// Begins with `COUNT_BYTES_MAX` unused bytes, so that `body` need not copy the messages.
    encoded: Vec<u8>,
}

/// Postcard needs this many bytes for the largest `usize`.
const COUNT_BYTES_MAX: usize = 10;

impl Default for Bundle {
    fn default() -> Self {
        let mut encoded = Vec::with_capacity(256); // Enough for a vote and an acknowledgement.
        encoded.resize(COUNT_BYTES_MAX, 0);
        Self { count: 0, encoded }
    }
}

impl Bundle {
    /// Appends a message. A message that is too large for any request is logged and dropped.
    fn push(&mut self, envelope: &Envelope) {
        let start = self.encoded.len();
        self.encoded.reserve(envelope.size_hint());
        match envelope.append_to(&mut self.encoded).map(|()| self.encoded.len() - start) {
            Ok(bytes) if bytes < crate::server::BODY_BYTES_MAX => return self.count += 1,
            Ok(bytes) => log::error!("dropped a peer message of {bytes} bytes: too large"),
            Err(error) => log::error!("cannot encode a peer message: {error}"),
        }
        self.encoded.truncate(start);
    }

    fn body(mut self) -> Bytes {
        // Postcard writes a list as its length and then its elements.
        let mut count = [0; COUNT_BYTES_MAX];
        let count = postcard::to_slice(&self.count, &mut count).unwrap_or_default();
        let start = COUNT_BYTES_MAX - count.len();
        self.encoded[start..COUNT_BYTES_MAX].copy_from_slice(count);
        Bytes::from(self.encoded).split_off(start)
    }
}

/// One lane to one address.
struct LaneTask {
    context: Arc<LaneContext>,
    to: Address,
    lane: Lane,
    client: peer_http::Client,
    /// The client for the retry after a broken connection. It has a short connect timeout.
    retry_client: peer_http::Client,
    envelopes: mpsc::Receiver<Envelope>,
}

async fn run_lane(context: Arc<LaneContext>, to: Address, lane: Lane, envelopes: mpsc::Receiver<Envelope>) {
    let client = peer_http::client(&context.key, &context.own_name, 1);
    let retry_client = peer_http::reconnecting_client(&context.key, &context.own_name);
    let mut task = LaneTask { context, to, lane, client, retry_client, envelopes };
    let mut copies = Copies::default();
    while let Some(first) = task.envelopes.recv().await {
        copies.reset();
        let mut bundle = task.bundle(&first, &mut copies);
        let is_large = lane == Lane::Work && bundle.encoded.len() > LARGE_BUNDLE_BYTES;
        let mut requested = Bundle::default();
        if !is_large {
            std::mem::swap(&mut requested, &mut bundle);
            copies.reset();
        }
        if !task.request(requested).await {
            task.context.metrics.add(lane, false, bundle.count as u64);
            continue;
        }
        let must_probe = match task.open().await {
            Some(stream) => task.stream(stream, bundle, &mut copies).await,
            None => is_large && !task.request(bundle).await,
        };
        if must_probe {
            task.request(Bundle::default()).await;
        }
    }
}

impl LaneTask {
    /// Bundles `first` with the messages that are queued behind it.
    fn bundle(&mut self, first: &Envelope, copies: &mut Copies) -> Bundle {
        let mut bundle = Bundle::default();
        if copies.admits(&first.message) {
            bundle.push(first);
        }
        while bundle.encoded.len() < REQUEST_BYTES
            && let Ok(next) = self.envelopes.try_recv()
        {
            if copies.admits(&next.message) {
                bundle.push(&next);
            }
        }
        bundle
    }

    fn timeout(&self) -> Duration {
        if self.lane == Lane::Bulk { BULK_TIMEOUT } else { TIMEOUT }
    }

    /// Posts a bundle. Returns whether the peer accepted it.
    async fn request(&self, bundle: Bundle) -> bool {
        let url = peer_http::url(&self.to, "letters");
        let count = bundle.count as u64;
        let posted = post_twice([&self.client, &self.retry_client], &url, bundle.body(), self.timeout()).await;
        self.context.metrics.add(self.lane, posted.is_ok(), count);
        if let Err(RequestFailed::Tls(reason)) = &posted {
            self.context.refusals.log_tls(&self.to, reason);
        }
        match posted {
            Ok(_) => return true,
            Err(RequestFailed::ConnectFailed | RequestFailed::Tls(_) | RequestFailed::Broken) => {
                self.context.observer.unreachable(&self.to);
                sleep(REFUSED_PAUSE).await;
            }
            Err(RequestFailed::Silent | RequestFailed::NotReady) => {
                log::debug!("{} timed out or is not ready; peer messages are lost ({:?})", self.to, self.lane);
            }
            Err(RequestFailed::Denied(reason)) => self.context.refusals.log(&self.to, &reason),
        }
        false
    }

    async fn open(&self) -> Option<Stream> {
        let opening = self.client.ws(peer_http::url(&self.to, "stream")).connect();
        match timeout(TIMEOUT, opening).await {
            Ok(Ok((_, stream))) => Some(stream),
            Ok(Err(error)) => {
                log::debug!("cannot open a peer stream to {}: {error}", self.to);
                None
            }
            Err(_) => None,
        }
    }

    /// Sends `first`, and then all messages until the stream ends. Returns whether to probe the peer, because recent
    /// messages may be lost.
    async fn stream(&mut self, stream: Stream, first: Bundle, copies: &mut Copies) -> bool {
        let mut line = Line::new(stream, copies);
        let mut beat = interval(STREAM_BEAT);
        beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut is_open = line.push(first.count, first.body());
        while is_open {
            let has_space = line.unwritten == 0;
            is_open = tokio::select! {
                biased;
                event = line.next() => self.on_event(&mut line, event),
                _ = beat.tick() => line.ping(self.timeout()),
                next = self.envelopes.recv(), if has_space => {
                    let Some(first) = next else { return false };
                    // Yield, so that messages from the same event share a bundle, such as a commit and the next entry.
                    queue_again().await;
                    let bundle = self.bundle(&first, line.copies);
                    line.push(bundle.count, bundle.body())
                }
            };
        }
        log::debug!("a stream to {} has ended, or does not answer ({:?})", self.to, self.lane);
        self.context.metrics.add(self.lane, false, line.unwritten);
        let is_silent = line.asked_at.is_some_and(|at| at.elapsed() >= self.timeout());
        line.unwritten > 0 || (!is_silent && line.sent_at.is_some_and(|at| at.elapsed() < TIMEOUT))
    }

    /// Returns whether the stream is still open.
    fn on_event(&self, line: &mut Line<'_>, event: LineEvent) -> bool {
        match event {
            LineEvent::Written => self.context.metrics.add(self.lane, true, std::mem::take(&mut line.unwritten)),
            LineEvent::Frame(ws::Frame::Pong(payload)) => {
                line.asked_at = None;
                line.copies.on_pong(&payload);
                if payload == PROGRESS && line.copies.counts_progress() {
                    self.context.observer.progress(&self.to);
                }
            }
            LineEvent::Frame(ws::Frame::Ping(_)) => {}
            // The peer reports every problem by closing the stream.
            LineEvent::Frame(_) | LineEvent::Ended => return false,
        }
        true
    }
}

async fn post_twice(
    [client, retry_client]: [&peer_http::Client; 2],
    url: &str,
    body: Bytes,
    timeout: Duration,
) -> Result<Bytes, RequestFailed> {
    match peer_http::post(client, url, body.clone(), timeout).await {
        // If the retry times out, the broken connection is still reported.
        Err(RequestFailed::Broken) => match peer_http::post(retry_client, url, body, timeout).await {
            Err(RequestFailed::Silent) => Err(RequestFailed::Broken),
            other => other,
        },
        other => other,
    }
}

/// Keeps one request open at the watched address, and reports when it ends.
async fn keep_watch(context: Arc<LaneContext>, mut watched: watch::Receiver<Option<Address>>) {
    let client = peer_http::client(&context.key, &context.own_name, 1);
    loop {
        let address = watched.borrow_and_update().clone();
        if let Some(address) = &address {
            let ended = hold_open(&context, &client, address);
            tokio::select! {
                () = ended => {
                    context.observer.watch_ended(address);
                    sleep(REFUSED_PAUSE).await; // Prevents a busy loop if the node reopens it at once.
                }
                has_changed = address_changed(&mut watched, address) => if has_changed { continue } else { return },
            }
        }
        if watched.changed().await.is_err() {
            return;
        }
    }
}

/// Waits until the watched address changes. Returns false if the sender was dropped.
async fn address_changed(watched: &mut watch::Receiver<Option<Address>>, address: &Address) -> bool {
    watched.wait_for(|now| now.as_ref() != Some(address)).await.is_ok()
}

/// Returns when the other process ended, cannot be reached, or refuses the watch.
async fn hold_open(context: &LaneContext, client: &peer_http::Client, address: &Address) {
    while falls_silent(context, client, address).await {
        log::debug!("the watch at {address} timed out; reopening it");
    }
}

/// Opens a watch. Returns true after `WATCH_TIMEOUT` of silence, and false if the watch ends or cannot be opened.
async fn falls_silent(context: &LaneContext, client: &peer_http::Client, address: &Address) -> bool {
    match client.get(peer_http::url(address, "watch")).send().await {
        Ok(mut response) if response.status().is_success() => loop {
            match timeout(WATCH_TIMEOUT, response.next()).await {
                Ok(Some(Ok(_))) => {}
                Ok(Some(Err(_)) | None) => return false,
                Err(_) => return true,
            }
        },
        Ok(mut response) => {
            let body = response.body().await.unwrap_or_default();
            if let RequestFailed::Denied(reason) = peer_http::denied(response.status(), &body) {
                context.refusals.log(address, &reason);
            }
        }
        Err(error) => log::debug!("no watch at {address}: {error}"),
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::copies::tests::prepare;
    use crate::frames::Frames;
    use actix_web::dev::ServerHandle;
    use actix_web::{App, HttpRequest, HttpResponse, HttpServer, web};
    use lockstep_protocol::ids::{Incarnation, NodeId, Peer, ViewNumber, Voter};
    use lockstep_protocol::message::{PROTOCOL_VERSION, PeerMessage};
    use std::io::{Read, Write};
    use std::net::{TcpListener, TcpStream};

    const SECRET: &str = "a secret of the cluster";

    /// Records the reports of network failures.
    #[derive(Default)]
    struct Heard(Mutex<Vec<String>>);

    impl Heard {
        fn all(&self) -> Vec<String> {
            self.0.lock().expect("no panic").clone()
        }
    }

    impl NetworkObserver for Heard {
        fn unreachable(&self, address: &Address) {
            self.0.lock().expect("no panic").push(format!("unreachable {address}"));
        }

        fn progress(&self, address: &Address) {
            self.0.lock().expect("no panic").push(format!("progress {address}"));
        }

        fn watch_ended(&self, address: &Address) {
            self.0.lock().expect("no panic").push(format!("watch ended {address}"));
        }
    }

    fn outbox(heard: &Arc<Heard>) -> Arc<PeerClient> {
        let here = actix_rt::Arbiter::current();
        let arbiters = Arbiters { work: here.clone(), vital: here.clone(), bulk: here };
        PeerClient::new(SECRET, "test", heard.clone(), arbiters)
    }

    /// The bundles that the fake peer received. The peer delays its answer to the first one.
    #[derive(Default)]
    struct Bundles {
        envelopes: Vec<Vec<Envelope>>,
        requests: usize,
    }
    type Got = Arc<Mutex<Bundles>>;

    async fn take(got: web::Data<Got>, body: Bytes) -> HttpResponse {
        let envelopes = Wire::decode(&body).expect("letters");
        let is_first = {
            let mut got = got.lock().expect("no panic");
            got.envelopes.push(envelopes);
            got.requests += 1;
            got.envelopes.len() == 1
        };
        if is_first {
            sleep(Duration::from_millis(30)).await;
        }
        HttpResponse::NoContent().insert_header((crate::versions::SPEAKS_HEADER, "14")).finish()
    }

    async fn take_frames(got: web::Data<Got>, request: HttpRequest, body: web::Payload) -> HttpResponse {
        let (response, session, mut frames) = actix_ws::handle(&request, body).expect("a web socket");
        actix_rt::spawn(async move {
            let _open = session;
            while let Some(Ok(frame)) = frames.next().await {
                if let actix_ws::Message::Binary(body) = frame {
                    got.lock().expect("no panic").envelopes.push(Wire::decode(&body).expect("letters"));
                }
            }
        });
        response
    }

    async fn watched() -> HttpResponse {
        let first = futures_util::stream::once(async { Ok::<_, actix_web::Error>(Bytes::from_static(b".")) });
        HttpResponse::Ok().streaming(first.chain(futures_util::stream::pending()))
    }

    fn peer() -> (Address, Got, ServerHandle) {
        peer_with(|| web::get().to(take_frames))
    }

    fn peer_with(stream: fn() -> actix_web::Route) -> (Address, Got, ServerHandle) {
        let (listener, got) = (TcpListener::bind("127.0.0.1:0").expect("a port"), Got::default());
        let address = Address::new(&listener.local_addr().expect("bound").to_string());
        let kept = got.clone();
        let server = HttpServer::new(move || {
            let app = App::new().app_data(web::Data::new(kept.clone()));
            app.route("/peer/v1/letters", web::post().to(take))
                .route("/peer/v1/stream", stream())
                .route("/peer/v1/watch", web::get().to(watched))
        });
        let server = server.workers(1).disable_signals().listen(listener).expect("listens").run();
        let handle = server.handle();
        actix_rt::spawn(server);
        (address, got, handle)
    }

    /// Polls for up to 5 s. After a timeout, the test fails at its own assertion.
    async fn until(is_so: impl Fn() -> bool) {
        for _ in 0..500 {
            if is_so() {
                return;
            }
            sleep(Duration::from_millis(10)).await;
        }
    }

    #[actix_rt::test]
    async fn letters_of_a_lane_stay_in_order_and_travel_together() {
        let (to, got, server) = peer();
        let heard = Arc::<Heard>::default();
        let outbox = outbox(&heard);
        let envelopes: Vec<Envelope> = (0..500).map(peer_message).collect();
        outbox.send(&to, envelopes[0].clone());
        until(|| !got.lock().expect("no panic").envelopes.is_empty()).await;
        envelopes[1..].iter().for_each(|envelope| outbox.send(&to, envelope.clone()));
        until(|| got.lock().expect("no panic").envelopes.concat().len() == envelopes.len()).await;
        let got = got.lock().expect("no panic").envelopes.clone();
        assert_eq!(got.concat(), envelopes);
        assert_eq!(got.len(), 2, "what waited went with one request");
        assert_eq!(heard.all(), Vec::<String>::new());
        server.stop(false).await;
    }

    #[actix_rt::test]
    async fn r11_a_refused_connection_is_told_at_once() {
        let (to, _, server) = peer();
        server.stop(false).await;
        let heard = Arc::<Heard>::default();
        outbox(&heard).send(&to, peer_message(1));
        until(|| !heard.all().is_empty()).await;
        assert_eq!(heard.all(), [format!("unreachable {to}")]);
    }

    #[actix_rt::test]
    async fn r11_a_process_that_dies_with_letters_on_their_way_is_told_at_once() {
        let (to, got, server) = peer();
        let heard = Arc::<Heard>::default();
        let outbox = outbox(&heard);
        for count in 1..=2 {
            outbox.send(&to, peer_message(count as u64));
            until(|| got.lock().expect("no panic").envelopes.concat().len() == count).await;
        }
        assert_eq!(heard.all(), Vec::<String>::new());
        // The second message was an unacknowledged frame of the stream, so it may have been lost.
        server.stop(false).await;
        until(|| !heard.all().is_empty()).await;
        assert_eq!(heard.all(), [format!("unreachable {to}")]);
    }

    #[actix_rt::test]
    async fn a_stream_that_leads_nowhere_is_given_up() {
        // The fake peer accepts frames but answers no ping. A network that drops all packets looks the same.
        let (to, got, server) = peer();
        let heard = Arc::<Heard>::default();
        let outbox = outbox(&heard);
        let requests = || got.lock().expect("no panic").requests;
        for count in 1..=500 {
            outbox.send(&to, peer_message(count));
            sleep(Duration::from_millis(20)).await;
            if requests() > 1 {
                break;
            }
        }
        assert_eq!(requests(), 2, "the peer is asked anew");
        assert_eq!(heard.all(), Vec::<String>::new(), "silence is no sign of a death");
        server.stop(false).await;
    }

    /// Like the real peer, it answers pings and reports its progress.
    async fn read_frames(got: web::Data<Got>, request: HttpRequest, body: web::Payload) -> HttpResponse {
        let (response, mut session, mut frames) = Frames::accept(&request, body).await.expect("a web socket");
        actix_rt::spawn(async move {
            while let Some(frame) = frames.next(&mut session).await {
                if let actix_ws::Message::Binary(body) = frame {
                    got.lock().expect("no panic").envelopes.push(Wire::decode(&body).expect("letters"));
                } else if let actix_ws::Message::Ping(asked) = frame {
                    let _ = session.pong(&asked).await; // The test may have ended.
                }
            }
        });
        response
    }

    /// Passes 20 KiB a second to this address.
    fn thin_link(to: Address) -> Address {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = Address::new(&listener.local_addr().expect("bound").to_string());
        std::thread::spawn(move || {
            for mut near in listener.incoming().map_while(Result::ok) {
                let mut far = TcpStream::connect(to.as_str()).expect("the peer");
                let mut back = (far.try_clone().expect("a handle"), near.try_clone().expect("a handle"));
                std::thread::spawn(move || std::io::copy(&mut back.0, &mut back.1));
                std::thread::spawn(move || {
                    let mut buffer = [0; 1_024];
                    while near.read(&mut buffer).is_ok_and(|count| count > 0 && far.write_all(&buffer[..count]).is_ok())
                    {
                        std::thread::sleep(Duration::from_millis(50));
                    }
                });
            }
        });
        address
    }

    #[actix_rt::test]
    async fn r8_an_entry_that_takes_longer_than_the_timeout_arrives_and_its_progress_is_told() {
        let (to, got, server) = peer_with(|| web::get().to(read_frames));
        let to = thin_link(to);
        let heard = Arc::<Heard>::default();
        let outbox = outbox(&heard);
        let large = Envelope { message: prepare(1, 12_000), ..peer_message(1) };
        let has_arrived = || got.lock().expect("no panic").envelopes.concat().contains(&large);
        // The coordinator repeats its request, too.
        for _ in (0..12).take_while(|_| !has_arrived()) {
            outbox.send(&to, large.clone());
            until(has_arrived).await;
        }
        assert!(has_arrived() && heard.all().contains(&format!("progress {to}")), "{:?}", heard.all());
        server.stop(false).await;
    }

    #[actix_rt::test]
    async fn a_restarted_peer_is_not_told_as_unreachable() {
        let (to, got, server) = peer();
        let heard = Arc::<Heard>::default();
        let outbox = outbox(&heard);
        outbox.send(&to, peer_message(1));
        until(|| got.lock().expect("no panic").envelopes.len() == 1).await;
        sleep(Duration::from_millis(50)).await; // Wait until the connection is idle.
        server.stop(false).await;
        let listener = TcpListener::bind(to.as_str()).expect("the port again");
        let again = got.clone();
        let server = HttpServer::new(move || {
            App::new().app_data(web::Data::new(again.clone())).route("/peer/v1/letters", web::post().to(take))
        });
        let server = server.workers(1).disable_signals().listen(listener).expect("listens").run();
        let handle = server.handle();
        actix_rt::spawn(server);
        outbox.send(&to, peer_message(2));
        // The first message is resent if the old process ended before it answered.
        until(|| got.lock().expect("no panic").envelopes.len() >= 2).await;
        assert_eq!(heard.all(), Vec::<String>::new());
        handle.stop(false).await;
    }

    #[actix_rt::test]
    async fn r11_the_end_of_a_watch_is_told_and_it_can_be_opened_again() {
        let (to, _, server) = peer();
        let heard = Arc::<Heard>::default();
        let outbox = outbox(&heard);
        outbox.watch(Some(to.clone()));
        sleep(Duration::from_millis(100)).await;
        assert_eq!(heard.all(), Vec::<String>::new(), "it is open");
        server.stop(false).await;
        until(|| !heard.all().is_empty()).await;
        assert_eq!(heard.all(), [format!("watch ended {to}")]);
        outbox.watch(Some(to.clone()));
        until(|| heard.all().len() == 2).await;
        assert_eq!(heard.all().len(), 2, "nobody is there, which is told again");
        outbox.watch(None);
        sleep(Duration::from_millis(100)).await;
        assert_eq!(heard.all().len(), 2);
    }

    fn peer_message(round: u64) -> Envelope {
        let address = Address::new("127.0.0.1:1");
        let from = Peer { voter: Voter::Replica(NodeId(1)), incarnation: Incarnation(1), address };
        let message = PeerMessage::Confirm { view: ViewNumber(1), round };
        Envelope { version: PROTOCOL_VERSION, cluster: None, from, view: ViewNumber(1), message }
    }

    #[test]
    fn a_bundle_is_a_list_of_letters_in_order() {
        let envelopes: Vec<Envelope> = (0..200).map(peer_message).collect();
        let mut bundle = Bundle::default();
        envelopes.iter().for_each(|envelope| bundle.push(envelope));
        let read: Vec<Envelope> = Wire::decode(&bundle.body()).expect("a list");
        assert_eq!(read, envelopes);
    }
}
