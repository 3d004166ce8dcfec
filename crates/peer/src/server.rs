//! The peer port: serves the requests of other nodes, gateways and operators (`docs/internals/protocol.md`, section
//! 11).
//!
//! | request | body | answer |
//! | --- | --- | --- |
//! | `POST /peer/v1/letters` | postcard, `Vec<Envelope>` | 204; replies are separate peer messages |
//! | `GET /peer/v1/stream` | a web socket; each binary frame is a `Vec<Envelope>` | none; a refusal closes it |
//! | `POST /peer/v1/calls` | postcard, `RequestBatch` | postcard, `BatchReplies` |
//! | `GET /peer/v1/leading?known=` | | postcard, `Leading`: cluster id, whether primary, any view newer than `known` |
//! | `GET /peer/v1/status` | | JSON, `NodeReport` |
//! | `GET /peer/v1/upkeep` | | JSON, `Maintenance`: the last backup, and the gateways that probe this node |
//! | `POST /peer/v1/upkeep` | JSON, `Notice` | 204 |
//! | `GET /peer/v1/changes?limit=` | | postcard, `Vec<Change>`: why views changed |
//! | `GET /peer/v1/feed?after=&wait_ms=` | | postcard, `Feed`: events after a position, as soon as there are some |
//! | `POST /peer/v1/signals` | a packet of a gateway's signals | 204 |
//! | `GET /peer/v1/signals?run=&next=` | | postcard, `SignalPage`: the packets of all gateways, as soon as there are some |
//! | `GET /peer/v1/freeze?at=&wait_ms=` | | postcard, `FreezeAnswer`: freezes a snapshot at one index |
//! | `GET /peer/v1/scan?ticket=` | | postcard, `ScanAnswer`, after the node has read the whole snapshot |
//! | `GET /peer/v1/copy?ticket=&from=` | | postcard, `Copied`: a part of the snapshot, for a backup or export |
//! | `GET /peer/v1/files` | a web socket: a pipe with `FileRequest`s (`files/pipe.rs`) | a `FileAnswer` to each |
//! | `GET /peer/v1/file-check` | | postcard, `FileCheck`, after the node has read all its files |
//! | `GET /peer/v1/chain?at=` | | postcard, `Option<Hash>`: the hash of all log entries up to this index |
//! | `GET /peer/v1/watch` | | a body that ends when this process does |
//!
//! Every request must carry the cluster's secret and the protocol version. Otherwise it is not read and has no effect.
//! A refusal gives its reason as text. The status is 401 for the secret, 400 for the version or a malformed body, and
//! 409 for another cluster or the node's own identity. A slow body gets 408. 503 means that the node is starting, or that one side knows no
//! cluster yet.
//!
//! Not here: the meaning of peer messages, and the client side (`outbox.rs`, `requests.rs`).

use super::versions::{self, TOO_OLD};
use crate::certificates::{Certificates, HeardCertificates};
use crate::disk;
use crate::files::client::FileClient;
use crate::files::keeper::Keeper;
use crate::frames::Frames;
use crate::http::Refusals;
use crate::key::PeerKey;
use crate::maintenance::{MaintenanceRecord, Notice};
use crate::signals::Relay;
use actix_rt::time::timeout;
use actix_web::body::MessageBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::StatusCode;
use actix_web::http::header::HeaderMap;
use actix_web::middleware::{Next, from_fn};
use actix_web::{FromRequest, HttpRequest, HttpResponse, ResponseError, web};
use actix_ws::{Message as Frame, Session};
use bytes::Bytes;
use data_encoding::HEXLOWER_PERMISSIVE;
use futures_util::Stream;
use futures_util::stream::unfold;
use lockstep_actors::Node;
use lockstep_actors::gateway::{Maintenance, RequestBatch, SignalCursor};
use lockstep_actors::old_data;
use lockstep_net::acceptor::{self, Port, PortLimits, Server};
use lockstep_net::{Connections, descriptors};
use lockstep_protocol::feed::ParsePositionError;
use lockstep_protocol::ids::{Index, ViewNumber};
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION};
use lockstep_protocol::route::EnvelopeRefused;
use lockstep_protocol::version::OLDEST_SERVED;
use lockstep_protocol::wire::{DecodeError, EncodeError, Wire};
use postcard::serialized_size;
use serde::{Deserialize, Serialize};
use std::cell::OnceCell;
use std::net::TcpListener;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::watch;

/// The header with the cluster's secret.
pub const SECRET_HEADER: &str = "lockstep-secret";
/// The header with `PROTOCOL_VERSION`, which must be equal on both sides. Cluster versions may differ during an
/// upgrade, and have their own headers (`versions.rs`).
pub const VERSION_HEADER: &str = "lockstep-version";
/// Names the sender. A node records the sender's clock, and a gateway's version, URL and certificates, under this name.
/// Delivery does not use the header, because a peer message names its sender.
pub const FROM_HEADER: &str = "lockstep-from";

/// The size limit of a request, a frame and an answer. It fits the largest batch that the settings allow.
pub const BODY_BYTES_MAX: usize = 192 << 20;

/// A client that has sent the secret is exempt from `silence_max`, because its watches and streams stay open for days.
fn limits() -> PortLimits {
    PortLimits {
        header_timeout: Duration::from_secs(10),
        // Longer than the keep-alive of the clients, so that they close first and never reuse a closed connection.
        idle_timeout: Duration::from_secs(120),
        silence_max: Duration::from_secs(20),
        connections_max: descriptors::peers_max(),
        connections_per_address_max: usize::MAX,
    }
}

/// How long a request's body may take. Longer than any client waits for the answer to a POST.
const BODY_TIMEOUT: Duration = Duration::from_secs(120);

/// How often a watch sends a byte, so that each side notices when the other is gone (`WATCH_TIMEOUT` in `outbox.rs`).
const WATCH_BEAT: Duration = Duration::from_secs(5);

/// How often the sender pings a stream of peer messages.
pub const STREAM_BEAT: Duration = Duration::from_secs(1);

/// Why a request was refused. After `Envelope`, the valid peer messages of the request are still delivered.
#[derive(Debug, thiserror::Error)]
pub enum PeerRefused {
    #[error("{SECRET_HEADER} is missing or wrong: peers of one cluster share one secret")]
    Secret,
    #[error("{VERSION_HEADER} is {theirs:?}, and this node speaks {PROTOCOL_VERSION}")]
    Version { theirs: String },
    /// The sender does not know the current cluster version.
    #[error(
        "this cluster has version {cluster}, and the program of this process knows versions up to {theirs}: install a newer release"
    )]
    Older { cluster: u16, theirs: u16 },
    ///
    #[error("this node runs a newer release, and the program of this process {TOO_OLD}")]
    TooOld,
    #[error("malformed body: {0}")]
    Malformed(#[from] DecodeError),
    #[error("cannot encode the response: {0}")]
    Unencodable(#[from] EncodeError),
    #[error(transparent)]
    Position(#[from] ParsePositionError),
    /// A peer message is invalid, or has another cluster or protocol version. Or one side knows no cluster yet.
    #[error("{0}")]
    Envelope(#[from] EnvelopeRefused),
    #[error("the body took longer than {BODY_TIMEOUT:?}")]
    BodyTimeout,
    /// The process is starting: the port is open, but the node is not set yet.
    #[error("this node does not run yet")]
    NotRunning,
}

impl ResponseError for PeerRefused {
    fn status_code(&self) -> StatusCode {
        match self {
            Self::Secret => StatusCode::UNAUTHORIZED,
            Self::Version { .. } | Self::Older { .. } | Self::TooOld | Self::Malformed(_) | Self::Position(_) => {
                StatusCode::BAD_REQUEST
            }
            Self::Envelope(EnvelopeRefused::Version { .. } | EnvelopeRefused::Malformed) => StatusCode::BAD_REQUEST,
            Self::Unencodable(_) => StatusCode::INTERNAL_SERVER_ERROR,
            Self::BodyTimeout => StatusCode::REQUEST_TIMEOUT,
            Self::Envelope(EnvelopeRefused::Cluster { .. } | EnvelopeRefused::OwnIdentity) => StatusCode::CONFLICT,
            Self::Envelope(EnvelopeRefused::NoCluster) | Self::NotRunning => StatusCode::SERVICE_UNAVAILABLE,
        }
    }
}

/// The shared state of the handlers.
#[derive(Clone)]
pub struct PeerApi {
    key: PeerKey,
    node: Arc<OnceLock<Node>>,
    stopping: watch::Receiver<bool>,
    data_dir: Arc<Path>,
    certificates: Arc<HeardCertificates>,
    warnings: Arc<Refusals>,
    signals: Arc<Relay>,
    pub maintenance: Arc<MaintenanceRecord>,
    pub connections: Connections,
}

impl PeerApi {
    /// `node` may be set later. Until then, requests get 503. When `stopping` turns true, watches end.
    pub fn new(
        key: impl Into<PeerKey>,
        node: Arc<OnceLock<Node>>,
        stopping: watch::Receiver<bool>,
        data_dir: &Path,
    ) -> Self {
        Self {
            key: key.into(),
            node,
            stopping,
            data_dir: data_dir.into(),
            certificates: Arc::default(),
            warnings: Arc::default(),
            signals: Arc::new(Relay::new()),
            maintenance: Arc::new(MaintenanceRecord::read(data_dir)),
            connections: Connections::default(),
        }
    }

    fn node(&self) -> Result<&Node, PeerRefused> {
        self.node.get().ok_or(PeerRefused::NotRunning)
    }

    /// The keeper of the node's files. The first call starts its tasks. All calls must come from the port's thread.
    pub fn keeper(&self) -> Result<Keeper, PeerRefused> {
        // The keeper has sockets, so it cannot be part of the shared state. Each port has a thread of its own.
        thread_local!(static KEEPER: OnceCell<Keeper> = const { OnceCell::new() });
        let node = self.node()?;
        let start = || {
            let client = crate::http::client(&self.key, &node.me().voter.process_name(), 0);
            let keeper = Keeper::new(node.clone(), FileClient::new(client));
            if node.me().voter.node().is_some() {
                actix_rt::spawn(keeper.clone().keep());
            }
            keeper
        };
        Ok(KEEPER.with(|keeper| keeper.get_or_init(start).clone()))
    }

    fn spawn_socket(&self, request: &HttpRequest, task: impl Future<Output = ()> + 'static) {
        actix_rt::spawn(self.key.clone().run_while_accepted(secret_in(request.headers()).to_vec(), task));
    }

    fn refusal(&self, headers: &HeaderMap) -> Option<PeerRefused> {
        if !self.key.accepts(secret_in(headers)) {
            return Some(PeerRefused::Secret);
        }
        let theirs = versions::header_text(headers, VERSION_HEADER).unwrap_or_default();
        let is_ours = theirs.parse() == Ok(PROTOCOL_VERSION);
        if !is_ours {
            return Some(PeerRefused::Version { theirs: theirs.to_owned() });
        }
        let theirs = versions::spoken(headers);
        if theirs < OLDEST_SERVED {
            return Some(PeerRefused::TooOld);
        }
        let cluster = self.node.get().map_or(0, Node::version);
        (theirs < cluster).then_some(PeerRefused::Older { cluster, theirs })
    }
}

fn secret_in(headers: &HeaderMap) -> &[u8] {
    headers.get(SECRET_HEADER).map_or(b"", |value| value.as_bytes())
}

async fn authorised(
    api: web::Data<PeerApi>,
    request: ServiceRequest,
    next: Next<impl MessageBody + 'static>,
) -> Result<ServiceResponse<impl MessageBody>, actix_web::Error> {
    match api.refusal(request.headers()) {
        Some(refused) => Err(refused.into()),
        None => {
            acceptor::trust();
            let mut answered = next.call(request).await?;
            versions::add_version_headers(answered.headers_mut(), api.node.get());
            Ok(answered)
        }
    }
}

fn parse<T: Wire>(body: &[u8]) -> Result<T, PeerRefused> {
    T::decode(body).map_err(PeerRefused::Malformed)
}

fn encoded<T: Serialize>(value: &T) -> Result<HttpResponse, PeerRefused> {
    encoded_in(Vec::new(), value)
}

/// Like `encoded`, with a preallocated buffer.
fn encoded_in<T: Serialize>(mut body: Vec<u8>, value: &T) -> Result<HttpResponse, PeerRefused> {
    postcard::to_extend(value, &mut body)?;
    Ok(binary(body))
}

fn binary(body: Vec<u8>) -> HttpResponse {
    HttpResponse::Ok().content_type("application/octet-stream").body(body)
}

fn json(report: &impl serde::Serialize) -> actix_web::Result<HttpResponse> {
    Ok(HttpResponse::Ok().content_type("application/json").body(serde_json::to_vec(report)?))
}

async fn read(request: &HttpRequest, body: web::Payload) -> actix_web::Result<Bytes> {
    let body = Bytes::from_request(request, &mut body.into_inner());
    timeout(BODY_TIMEOUT, body).await.unwrap_or_else(|_| Err(PeerRefused::BodyTimeout.into()))
}

async fn envelopes(
    api: web::Data<PeerApi>,
    request: HttpRequest,
    body: web::Payload,
) -> actix_web::Result<HttpResponse> {
    if let Some(node) = api.node.get() {
        versions::hear_clock(node, request.headers());
    }
    take_envelopes(&api, &read(&request, body).await?, versions::spoken(request.headers()))?;
    Ok(HttpResponse::NoContent().finish())
}

/// Receives peer messages without acknowledgements, because an answer would cost more than most messages do.
async fn stream(api: web::Data<PeerApi>, request: HttpRequest, body: web::Payload) -> actix_web::Result<HttpResponse> {
    api.node()?;
    let (response, session, frames) = Frames::accept(&request, body).await?;
    api.spawn_socket(&request, take_frames(api.clone(), versions::spoken(request.headers()), session, frames));
    Ok(response)
}

/// Ends with the frames, or when a message is refused. The sender learns the reason of a refusal from its next request.
async fn take_frames(api: web::Data<PeerApi>, version: u16, mut session: Session, mut frames: Frames) {
    while let Some(frame) = frames.next(&mut session).await {
        let taken = match frame {
            Frame::Binary(body) => take_envelopes(&api, &body, version),
            Frame::Ping(asked) => match session.pong(&asked).await {
                Ok(()) => Ok(()),
                Err(_) => break,
            },
            Frame::Pong(_) | Frame::Nop => Ok(()),
            Frame::Text(_) | Frame::Continuation(_) | Frame::Close(_) => break,
        };
        if let Err(refused) = taken {
            log::debug!("closing a peer stream: {refused}");
            break;
        }
    }
    let _ = session.close(None).await; // The other end may have gone.
}

fn take_envelopes(api: &PeerApi, body: &[u8], version: u16) -> Result<(), PeerRefused> {
    let envelopes: Vec<Envelope> = parse(body)?;
    let node = api.node()?;
    let twin = envelopes.first().filter(|first| first.from.voter == node.me().voter).map(|first| first.from.clone());
    let delivered = node.deliver_envelopes(envelopes, version);
    match (twin, &delivered) {
        (Some(twin), Err(refused @ EnvelopeRefused::OwnIdentity)) => {
            api.warnings.warn(&twin.address, &format!("sent a peer message that is refused: {refused}"));
        }
        // The machines let only one of the two into the view.
        (Some(twin), Ok(())) if twin.incarnation != node.me().incarnation => {
            api.warnings.warn(&twin.address, &format!("runs as {}, too. Give each process its own id", twin.voter));
        }
        _ => {}
    }
    Ok(delivered?)
}

async fn calls(api: web::Data<PeerApi>, request: HttpRequest, body: web::Payload) -> actix_web::Result<HttpResponse> {
    hear_caller(&api, &request);
    let RequestBatch { known, calls } = parse(&read(&request, body).await?)?;
    let replies = api.node()?.calls(known, calls).await;

    let mut body = Vec::with_capacity(replies.size_hint());
    replies.append_to(&mut body).map_err(PeerRefused::Unencodable)?;
    Ok(binary(body))
}

#[derive(Deserialize)]
struct Known {
    #[serde(default)]
    known: u64,
}

/// Gateways are not members, so a node learns of them only from their requests.
fn hear_caller(api: &PeerApi, request: &HttpRequest) {
    if let (Some(node), Some(name)) = (api.node.get(), versions::sender(request.headers())) {
        node.record_caller(name, versions::spoken(request.headers()), versions::url(request.headers()));
        versions::hear_clock(node, request.headers());
    }
}

async fn leading(
    api: web::Data<PeerApi>,
    request: HttpRequest,
    query: web::Query<Known>,
) -> Result<HttpResponse, PeerRefused> {
    hear_caller(&api, &request);
    // A question for the versions wants no view, and lacks a probe's headers. It must not replace what they announced.
    if query.known != u64::MAX {
        api.certificates.hear(request.headers());
        api.maintenance.hear_probe(request.headers());
    }
    encoded(&api.node()?.leading(ViewNumber(query.known)))
}

/// The timeout for reading the disk usage. The status of a node must not depend on a disk that hangs.
const DISK_TIMEOUT: Duration = Duration::from_millis(800);

async fn status(api: web::Data<PeerApi>) -> actix_web::Result<HttpResponse> {
    let (node, directory) = (api.node()?, api.data_dir.clone());
    let measured = node.clone();
    let disk = timeout(DISK_TIMEOUT, web::block(move || disk::report(&measured, &directory)));
    let (mut report, disk) = tokio::join!(node.report(), disk);
    report.disk = disk.ok().and_then(Result::ok).flatten();
    report.certificates = Certificates::new(None, &api.key).seen(&node.me().voter.process_name());
    report.certificates.extend(api.certificates.lately());
    json(&report)
}

async fn maintenance(api: web::Data<PeerApi>) -> actix_web::Result<HttpResponse> {
    let node = api.node()?;
    let backlog = node.me().voter.node().map(|_| node.storage().backlog().borrow().clone());
    let maintenance = api.maintenance.report(api.key.is_tls_optional());

    let mut old_data = Vec::new();
    if backlog.is_some() {
        let directory = api.data_dir.clone();
        let listed = timeout(DISK_TIMEOUT, web::block(move || old_data::list(&directory))).await;
        old_data = listed.ok().and_then(Result::ok).unwrap_or_default();
    }

    json(&Maintenance {
        old_data,
        backlog,
        erase_failure: node.erase_failure(),
        file_failure: api.keeper()?.failure(),
        process: Some(api.maintenance.process(node.storage().metrics())),
        ..maintenance
    })
}

async fn notice(api: web::Data<PeerApi>, request: HttpRequest, body: web::Payload) -> actix_web::Result<HttpResponse> {
    let (node, record) = (api.node()?, api.maintenance.clone());
    match serde_json::from_slice(&read(&request, body).await?).map_err(actix_web::error::ErrorBadRequest)? {
        Notice::BackupMade(at) => web::block(move || record.record_backup(at)).await??,
        Notice::SnapshotRead(ticket) => node.release(ticket),
        Notice::GatewayGone(name) => {
            record.forget(&name);
            node.forget_caller(&name);
        }
    }
    Ok(HttpResponse::NoContent().finish())
}

#[derive(Deserialize)]
struct Limit {
    limit: usize,
}

async fn changes(api: web::Data<PeerApi>, query: web::Query<Limit>) -> Result<HttpResponse, PeerRefused> {
    encoded(&api.node()?.view_changes(query.limit).await)
}

#[derive(Deserialize)]
struct FeedAfter {
    /// In hexadecimal digits.
    consumer: String,
    after: Option<String>,
    wait_ms: u64,
}

async fn feed(api: web::Data<PeerApi>, query: web::Query<FeedAfter>) -> Result<HttpResponse, PeerRefused> {
    let after = query.after.as_deref().map(str::parse).transpose()?;
    let consumer = data_encoding::HEXLOWER
        .decode(query.consumer.as_bytes())
        .ok()
        .and_then(|bytes| postcard::from_bytes(&bytes).ok());
    encoded(
        &api.node()?.feed(consumer.unwrap_or_default(), after, Duration::from_millis(query.wait_ms)).await.sendable(),
    )
}

async fn add_signals(
    api: web::Data<PeerApi>,
    request: HttpRequest,
    body: web::Payload,
) -> actix_web::Result<HttpResponse> {
    api.signals.add(read(&request, body).await?.into());
    Ok(HttpResponse::NoContent().finish())
}

async fn signals(api: web::Data<PeerApi>, after: web::Query<SignalCursor>) -> Result<HttpResponse, PeerRefused> {
    encoded(&api.signals.after(*after).await)
}

#[derive(Deserialize)]
struct FreezeAt {
    at: u64,
    wait_ms: u64,
}

async fn freeze(api: web::Data<PeerApi>, query: web::Query<FreezeAt>) -> Result<HttpResponse, PeerRefused> {
    encoded(&api.node()?.freeze(Index(query.at), Duration::from_millis(query.wait_ms)).await)
}

#[derive(Deserialize)]
struct ScanQuery {
    /// The id of the snapshot, from the answer to `freeze`.
    ticket: u64,
}

async fn scan(api: web::Data<PeerApi>, query: web::Query<ScanQuery>) -> Result<HttpResponse, PeerRefused> {
    let answer = api.node()?.scan(query.ticket).await;
    encoded(&answer.with_content())
}

#[derive(Deserialize)]
struct Part {
    ticket: u64,
    /// The encoded [`CopyFrom`], in hexadecimal digits.
    from: String,
}

async fn copy(api: web::Data<PeerApi>, query: web::Query<Part>) -> Result<HttpResponse, PeerRefused> {
    let from = HEXLOWER_PERMISSIVE.decode(query.from.as_bytes()).unwrap_or_default();
    let from = postcard::from_bytes(&from).map_err(PeerRefused::Malformed)?;
    let part = api.node()?.copy(query.ticket, from).await;
    encoded_in(Vec::with_capacity(serialized_size(&part).unwrap_or_default()), &part)
}

async fn files(api: web::Data<PeerApi>, request: HttpRequest, body: web::Payload) -> actix_web::Result<HttpResponse> {
    let keeper = api.keeper()?;
    let (response, session, frames) = actix_ws::handle(&request, body)?;
    api.spawn_socket(&request, crate::files::server::serve(keeper, session, frames));
    Ok(response)
}

async fn file_check(api: web::Data<PeerApi>) -> actix_web::Result<HttpResponse> {
    let keeper = api.keeper()?;
    // A task of its own is not cancelled when the caller goes.
    let checked = actix_rt::spawn(async move { keeper.check_all(Duration::ZERO).await }).await;
    Ok(encoded(&checked.map_err(std::io::Error::from)??)?)
}

#[derive(Deserialize)]
struct At {
    at: u64,
}

async fn chain(api: web::Data<PeerApi>, query: web::Query<At>) -> Result<HttpResponse, PeerRefused> {
    encoded(&api.node()?.chain_at(Index(query.at)).await)
}

async fn watch(api: web::Data<PeerApi>) -> Result<HttpResponse, PeerRefused> {
    api.node()?;
    Ok(HttpResponse::Ok().content_type("application/octet-stream").streaming(watch_body(api.stopping.clone())))
}

/// Sends one byte at once, so that the answer's header goes out, and then one every 5 s until the process ends.
fn watch_body(stopping: watch::Receiver<bool>) -> impl Stream<Item = Result<Bytes, actix_web::Error>> {
    unfold((stopping, Duration::ZERO), |(mut stopping, wait)| async move {
        let stopped = stopping.wait_for(|is_stopping| *is_stopping);
        let lives = timeout(wait, stopped).await.is_err();
        lives.then(|| (Ok(Bytes::from_static(b".")), (stopping, WATCH_BEAT)))
    })
}

/// The routes of the peer port.
pub fn configure(config: &mut web::ServiceConfig) {
    config.app_data(web::PayloadConfig::new(BODY_BYTES_MAX)).service(
        web::scope("/peer/v1")
            .wrap(from_fn(authorised))
            .route("/letters", web::post().to(envelopes))
            .route("/stream", web::get().to(stream))
            .route("/calls", web::post().to(calls))
            .route("/leading", web::get().to(leading))
            .route("/status", web::get().to(status))
            .route("/upkeep", web::get().to(maintenance))
            .route("/upkeep", web::post().to(notice))
            .route("/changes", web::get().to(changes))
            .route("/feed", web::get().to(feed))
            .route("/signals", web::post().to(add_signals))
            .route("/signals", web::get().to(signals))
            .route("/freeze", web::get().to(freeze))
            .route("/scan", web::get().to(scan))
            .route("/copy", web::get().to(copy))
            .route("/files", web::get().to(files))
            .route("/file-check", web::get().to(file_check))
            .route("/chain", web::get().to(chain))
            .route("/watch", web::get().to(watch)),
    );
}

/// Serves the peer port on one thread. The thread calls `on_thread` first, so that the actors that get most peer
/// messages can run there. A wake-up across threads costs more than handling a message.
pub fn serve(
    listener: TcpListener,
    api: PeerApi,
    on_thread: impl FnOnce() + Send + 'static,
) -> std::io::Result<Server> {
    serve_within(limits(), listener, api, on_thread)
}

fn serve_within(
    limits: PortLimits,
    listener: TcpListener,
    api: PeerApi,
    on_thread: impl FnOnce() + Send + 'static,
) -> std::io::Result<Server> {
    let port = Port {
        listener,
        limits,
        connections: api.connections.clone(),
        tls: api.key.server(),
        web_port: None,
        is_closed: Arc::default(),
    };
    let app = |config: &mut web::ServiceConfig| configure(config.app_data(web::Data::new(api)));
    acceptor::serve(port, on_thread, app)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::versions::SPEAKS_HEADER;
    use actix_web::{App, test};
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpStream;

    const SECRET: &str = "a secret of the cluster";

    fn api() -> (PeerApi, watch::Sender<bool>) {
        let (stop, stopping) = watch::channel(false);
        (PeerApi::new(SECRET, Arc::default(), stopping, Path::new(".")), stop)
    }

    async fn answer(request: test::TestRequest) -> (StatusCode, String) {
        let (api, _stop) = api();
        let app = test::init_service(App::new().app_data(web::Data::new(api)).configure(configure)).await;
        let (status, body) = match test::try_call_service(&app, request.to_request()).await {
            Ok(response) => (response.status(), test::read_body(response).await),
            Err(error) => {
                let response = error.error_response();
                let status = response.status();
                (status, actix_web::body::to_bytes(response.into_body()).await.expect("a body in memory"))
            }
        };
        (status, String::from_utf8_lossy(&body).into_owned())
    }

    fn post(body: Vec<u8>) -> test::TestRequest {
        test::TestRequest::post().uri("/peer/v1/letters").set_payload(body)
    }

    fn trusted(request: test::TestRequest) -> test::TestRequest {
        let request =
            request.insert_header((SECRET_HEADER, SECRET)).insert_header((SPEAKS_HEADER, OLDEST_SERVED.to_string()));
        request.insert_header((VERSION_HEADER, PROTOCOL_VERSION.to_string()))
    }

    #[actix_rt::test]
    async fn r38_a_program_before_the_previous_release_is_told_why_it_is_refused() {
        let (status, reason) = answer(trusted(post(vec![0])).insert_header((SPEAKS_HEADER, "12"))).await;

        assert_eq!(status, StatusCode::BAD_REQUEST);
        assert!(reason.contains("is older than 0.6.0"), "{reason}");
    }

    #[actix_rt::test]
    async fn section_11_no_caller_without_the_secret() {
        for secret in ["", "a", "a secret of the cluster ", "b secret of the cluster"] {
            let request = post(vec![0]).insert_header((SECRET_HEADER, secret)).insert_header((VERSION_HEADER, "1"));
            let (status, reason) = answer(request).await;
            assert_eq!(status, StatusCode::UNAUTHORIZED);
            assert!(reason.contains("secret") && !reason.contains(SECRET));
        }
        assert_eq!(answer(post(vec![0])).await.0, StatusCode::UNAUTHORIZED);
    }

    #[actix_rt::test]
    async fn section_11_no_unknown_version() {
        let (older, newer) = ((PROTOCOL_VERSION - 1).to_string(), (PROTOCOL_VERSION + 1).to_string());
        for version in ["", "0", &older, &newer, "one"] {
            let request = post(vec![0]).insert_header((SECRET_HEADER, SECRET)).insert_header((VERSION_HEADER, version));
            let (status, reason) = answer(request).await;
            assert_eq!(status, StatusCode::BAD_REQUEST);
            assert!(reason.contains(&format!("this node speaks {PROTOCOL_VERSION}")), "{reason}");
        }
    }

    #[actix_rt::test]
    async fn section_11_a_malformed_body_is_refused() {
        for body in [vec![], vec![9], vec![255; 100], vec![1; 4_000]] {
            let (status, reason) = answer(trusted(post(body))).await;
            assert_eq!(status, StatusCode::BAD_REQUEST);
            assert!(reason.contains("malformed"), "{reason}");
        }
    }

    #[actix_rt::test]
    async fn a_node_that_does_not_run_yet_says_so() {
        let none = postcard::to_vec(&Vec::<Envelope>::new()).expect("encodes");
        assert_eq!(answer(trusted(post(none))).await.0, StatusCode::SERVICE_UNAVAILABLE);
        let status = test::TestRequest::get().uri("/peer/v1/status");
        assert_eq!(answer(trusted(status)).await.0, StatusCode::SERVICE_UNAVAILABLE);
    }

    /// Asks for the node's status, and reads the start of the answer.
    async fn ask(stream: &mut TcpStream, secret: &str) -> String {
        let head = format!("GET /peer/v1/status HTTP/1.1\r\nHost: test\r\n{SECRET_HEADER}: {secret}\r\n");
        let request = format!("{head}{VERSION_HEADER}: {PROTOCOL_VERSION}\r\n{SPEAKS_HEADER}: {OLDEST_SERVED}\r\n\r\n");
        stream.write_all(request.as_bytes()).await.expect("sent");
        let mut answer = [0; 4_096];
        let length = stream.read(&mut answer).await.expect("an answer");
        String::from_utf8_lossy(&answer[..length]).into_owned()
    }

    /// An untrusted connection is closed after one to two times `silence_max`. So three in a row outlast that limit for
    /// the trusted one.
    #[actix_rt::test]
    async fn section_11_only_a_client_with_the_secret_may_be_silent() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("bound");
        let (api, _stop) = api();
        let limits = PortLimits { silence_max: Duration::from_millis(300), ..limits() };
        let server = serve_within(limits, listener, api, || {}).expect("serves");
        let mut peer = TcpStream::connect(address).await.expect("connects");
        assert!(ask(&mut peer, SECRET).await.starts_with("HTTP/1.1 503"), "the node does not run yet");
        for _ in 0..3 {
            let mut stranger = TcpStream::connect(address).await.expect("connects");
            assert!(ask(&mut stranger, "a guess").await.starts_with("HTTP/1.1 401"));
            stranger.write_all(b"GET /peer").await.expect("sent");
            let closed = timeout(Duration::from_secs(60), stranger.read(&mut [0])).await;
            assert!(matches!(closed, Ok(Ok(0) | Err(_))), "it is closed: {closed:?}");
        }
        assert!(ask(&mut peer, SECRET).await.starts_with("HTTP/1.1 503"), "it may stay");
        server.stop_at_once().await;
    }

    #[actix_rt::test]
    async fn a_watch_ends_when_the_process_stops() {
        use futures_util::StreamExt;
        let (api, stop) = api();
        let mut body = Box::pin(watch_body(api.stopping.clone()));
        assert!(body.next().await.is_some(), "the head goes out at once");
        let (end, ()) = tokio::join!(body.next(), async {
            stop.send_replace(true);
        });
        assert!(end.is_none());
    }
}
