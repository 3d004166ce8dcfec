//! The data node process: opens the storage, serves the peer port, runs the actors, and hands over before it stops.
//!
//! A gateway's witness also uses `start`. Only a data node waits for signals here.
//!
//! Not here: parsing the command line and the settings file.

use crate::backup::own;
use crate::metrics::server as metrics_server;
use crate::metrics::sources::{NodeSource, Sources};
use crate::system::unix_seconds;
use actix_rt::time::sleep;
use actix_rt::{Arbiter, ArbiterHandle};
use lockstep_actors::runtime::executor::{End, OnEnd};
use lockstep_actors::{Arbiters, Node, NodeConfig, open};
use lockstep_net::acceptor::Server;
use lockstep_peer::certificates::Certificates;
use lockstep_peer::exposure;
use lockstep_peer::key::PeerKey;
use lockstep_peer::outbox::PeerClient;
use lockstep_peer::quorum::log_missing_voters;
use lockstep_peer::server::{self as peer, PeerApi};
use lockstep_setup::known_nodes::KnownNodes;
use std::net::{SocketAddr, TcpListener};
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{mpsc, watch};

/// The exit code after a violated invariant or a disk failure. The process manager restarts the node.
pub const EXIT_HALTED: i32 = 70;

/// The exit code of a process that was removed from its cluster. A restart is useless.
pub const EXIT_REMOVED: u8 = 71;

/// The timeout of a handover, and then again of the wait for open requests. After that the process stops anyway. If the
/// handover failed, the other nodes hold an election.
const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(5);

/// The time for the last answers to be sent before the peer port closes.
const LAST_ANSWERS_DELAY: Duration = Duration::from_millis(20);

/// The validated settings of a node.
#[derive(Clone, Debug)]
pub struct NodePlan {
    pub config: NodeConfig,
    /// The peer port.
    pub listen: SocketAddr,
    pub key: PeerKey,
    pub known_nodes: KnownNodes,
}

/// A node whose port is served.
pub struct Running {
    pub node: Node,
    /// The source of the node's metrics.
    pub source: NodeSource,
    server: Server,
    stop: watch::Sender<bool>,
    removed: watch::Receiver<bool>,
    /// The threads `vital` (heartbeats, elections) and `bulk` (snapshots). `stop` ends them.
    arbiters: Vec<Arbiter>,
}

/// Why a process stopped after a successful start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stopped {
    /// The process received a signal.
    Signal,
    /// The process was permanently removed from its cluster.
    Removed,
}

/// Runs a data node and its optional metrics port, until a signal arrives or the node is removed. Needs an actix
/// system. An error tells the operator why the start failed.
pub async fn run(plan: NodePlan, metrics: Option<SocketAddr>) -> Result<Stopped, String> {
    let started_at = unix_seconds();
    let mut signals = Signals::new()?;
    metrics.map(listen_on).transpose()?; // Only tests the port, for the same reasons as in `start`.
    let certificates = Certificates::new(None, &plan.key);
    let key = plan.key.clone();
    let mut running = start(plan).await?;
    let sources = Sources { node: Some(running.source.clone()), gateway: None, certificates, started_at };
    serve_metrics(metrics, sources)?;
    log::info!("{} runs at {}", running.node.me().voter, running.node.me().address);
    let why = tokio::select! {
        why = signals.next() => why,
        never = log_missing_voters(running.node.clone(), key) => match never {},
        () = running.wait_until_removed() => {
            running.stop().await;
            return Ok(Stopped::Removed);
        }
    };
    log::info!("{why}: handing over and stopping");
    tokio::select! {
        () = running.stop() => {}
        why = signals.next() => log::warn!("{why} again: stopping at once"),
    }
    Ok(Stopped::Signal)
}

/// Serves the metrics port, if one is configured.
pub fn serve_metrics(listen: Option<SocketAddr>, sources: Sources) -> Result<Option<Server>, String> {
    let Some(listen) = listen else { return Ok(None) };
    let server = metrics_server::serve(listen_on(listen)?, sources).map_err(|error| format!("{listen}: {error}"))?;
    log::info!("serving metrics at {listen}");
    Ok(Some(server))
}

/// The signals that stop a process.
pub struct Signals {
    terminate: tokio::signal::unix::Signal,
    interrupt: tokio::signal::unix::Signal,
}

impl Signals {
    /// Installs the handlers, so that the signals no longer end the process by themselves.
    pub fn new() -> Result<Self, String> {
        let hear = |kind| signal(kind).map_err(|error| format!("cannot install a signal handler: {error}"));
        Ok(Self { terminate: hear(SignalKind::terminate())?, interrupt: hear(SignalKind::interrupt())? })
    }

    /// Waits for a signal, and returns its name.
    pub async fn next(&mut self) -> &'static str {
        tokio::select! {
            _ = self.terminate.recv() => "SIGTERM",
            _ = self.interrupt.recv() => "SIGINT",
        }
    }
}

/// Opens the storage and serves the peer port.
pub async fn start(plan: NodePlan) -> Result<Running, String> {
    let NodePlan { config, listen, key, known_nodes } = plan;
    let data_dir = config.data_dir.clone();
    // Test the port early, for a clear error. Keep it closed while the disk is read, so that peers are refused instead
    // of queued.
    drop(listen_on(listen)?);
    let dir = data_dir.display().to_string();
    let seeds = config.seeds.clone();
    let own_name = config.voter.process_name();
    key.log_faults(&config.address);
    let (remove, removed) = watch::channel(false);
    let opened =
        open(config, own::salvage, on_end(remove)).map_err(|error| format!("{dir}: {error}{}", error.remedy()))?;
    exposure::check(&key, listen, opened.version(), &seeds).await?;
    let listener = listen_on(listen)?;
    let node: Arc<OnceLock<Node>> = Arc::default();
    let (stop, stopping) = watch::channel(false);
    let (on_thread, mut threads) = mpsc::unbounded_channel();
    let api = PeerApi::new(&key, node.clone(), stopping, &data_dir);
    let (peers, maintenance) = (api.connections.clone(), api.maintenance.clone());
    maintenance.needs_tls.store(exposure::is_unprotected(&key, listen), Ordering::Relaxed);
    let server = peer::serve(listener, api.clone(), move || {
        let _ = on_thread.send(Arbiter::current()); // Fails only if `start` has already ended.
    });
    let server = server.map_err(|error| format!("{listen}: {error}"))?;
    let work: ArbiterHandle = threads.recv().await.ok_or("the peer port's thread did not start")?;
    let vital = Arbiter::new();
    let bulk = Arbiter::new();
    let arbiters = Arbiters { work, vital: vital.handle(), bulk: bulk.handle() };
    let outbox = PeerClient::new(&key, &own_name, node.clone(), arbiters.clone());
    let envelopes = outbox.lane_counters();
    let started = opened.start(&arbiters, outbox).map_err(|error| error.to_string())?;
    let _ = node.set(started.clone()); // This is the only call of `set`.
    arbiters.work.spawn_fn(move || drop(api.keeper()));
    bulk.spawn(remember_nodes(started.clone(), known_nodes));
    bulk.spawn(started.clone().raise_old_version(data_dir.clone(), own::before_upgrade));
    let source = NodeSource { node: started.clone(), data_dir, envelopes, peers, maintenance };
    Ok(Running { node: started, source, server, stop, removed, arbiters: vec![vital, bulk] })
}

const SAVE_RETRY_INTERVAL: Duration = Duration::from_secs(60);

/// Keeps the list of known data nodes current. The node runs on after a failure, because it knows its view by itself.
async fn remember_nodes(node: Node, known_nodes: KnownNodes) {
    let mut last = None;
    loop {
        let membership = node.membership_other_than(last.as_ref()).await;
        match known_nodes.update(&membership.0, &membership.1) {
            Ok(()) => last = Some(membership),
            Err(error) => {
                log::warn!("cannot save the addresses of the data nodes: {error}");
                tokio::time::sleep(SAVE_RETRY_INTERVAL).await;
            }
        }
    }
}

pub fn listen_on(address: SocketAddr) -> Result<TcpListener, String> {
    TcpListener::bind(address).map_err(|error| format!("cannot listen on {address}: {error}"))
}

/// A halt (see `EXIT_HALTED`) ends the process at once, so that no thread can do harm. The next start recovers from the
/// disk. A removed node is in no view, and stops gracefully.
fn on_end(remove: watch::Sender<bool>) -> OnEnd {
    Arc::new(move |end| match end {
        End::Halted(_) => std::process::exit(EXIT_HALTED),
        End::Removed(_) => drop(remove.send_replace(true)),
    })
}

impl Running {
    /// Waits until the node learns that it was removed from its cluster.
    pub async fn wait_until_removed(&mut self) {
        if self.removed.wait_for(|is_removed| *is_removed).await.is_err() {
            std::future::pending::<()>().await; // The node ended for another reason.
        }
    }

    /// Hands over the primary role, ends the watch requests of peers, and closes the port and the storage.
    pub async fn stop(self) {
        self.node.hand_over(HAND_OVER_TIMEOUT).await;
        self.stop.send_replace(true);
        // A graceful stop would wait in vain for connections that peers keep open.
        sleep(LAST_ANSWERS_DELAY).await;
        self.server.stop_at_once().await;
        for arbiter in self.arbiters {
            arbiter.stop();
        }
        self.node.stop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::Bytes;
    use futures_util::{SinkExt, StreamExt};
    use lockstep_actors::engine::FaultPlan;
    use lockstep_actors::gateway::{ClientRequest, NodePort};
    use lockstep_chat::{ChannelName, CreateChannel, Found, Query, ReadChannels, UserName};
    use lockstep_peer::http::{self as peer_http, RequestFailed};
    use lockstep_peer::requests::RequestClient;
    use lockstep_protocol::ids::{Address, ClusterId, NodeId, ViewNumber, Voter};
    use lockstep_protocol::machine::{Limits, Timing};
    use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION, PeerMessage};
    use lockstep_protocol::operation::{Answer, IdempotencyKey, Operation, ScopedKey};
    use std::path::Path;

    const SECRET: &str = "a secret of the cluster";

    /// A free port.
    fn port() -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        listener.local_addr().expect("bound")
    }

    /// A cluster of one.
    async fn alone(dir: &Path, listen: SocketAddr) -> (Running, Address) {
        let address = Address::new(&listen.to_string());
        let config = NodeConfig {
            voter: Voter::Replica(NodeId(1)),
            address: address.clone(),
            seeds: vec![address.clone()],
            timing: Timing { seek_interval_ms: 50, ..Timing::default() },
            limits: Limits::default(),
            budgets: lockstep_actors::storage::Budgets::default(),
            data_dir: dir.to_owned(),
            faults: FaultPlan::default(),
        };
        let plan =
            NodePlan { config, listen, key: SECRET.into(), known_nodes: KnownNodes::at(Path::new("node.toml"), dir) };
        let running = start(plan).await.expect("starts");
        for _ in 0..500 {
            if running.node.leading(ViewNumber(0)).serving.is_some() {
                break;
            }
            sleep(Duration::from_millis(10)).await;
        }
        (running, address)
    }

    fn create(name: &str) -> ClientRequest {
        let owner =
            ScopedKey { user: UserName::new("ada").expect("a name"), key: IdempotencyKey::new(name).expect("a key") };
        ClientRequest::Write(Operation::new(owner, CreateChannel { channel: channel(name) }))
    }

    fn channel(name: &str) -> ChannelName {
        ChannelName::new(name).expect("a name")
    }

    #[actix_rt::test]
    async fn a_node_serves_calls_over_its_port_and_keeps_what_it_acknowledged() {
        let dir = tempfile::tempdir().expect("a directory");
        let listen = port();
        let (running, address) = alone(dir.path(), listen).await;
        let port = RequestClient::new(SECRET, "test", None);
        let known = ViewNumber(0);
        let writes = (0..20).map(|n| port.call(&address, known, create(&format!("c{n}"))));
        for reply in futures_util::future::join_all(writes).await {
            let reply = reply.expect("answered");
            assert!(matches!(reply.answer, Answer::Written(..)), "{:?}", reply.answer);
            assert!(reply.view.is_some(), "the caller knew none");
        }
        let report = port.report(&address).await.expect("a report, as JSON");
        assert_eq!((report.me.voter, report.changes.len()), (Voter::Replica(NodeId(1)), 1));
        running.stop().await;

        let (running, address) = alone(dir.path(), listen).await;
        let all = ClientRequest::Read(Query::Channels(ReadChannels { limit: 100, after: None }));
        let reply = port.call(&address, known, all).await.expect("answered");
        let Answer::Read(Found::Channels { channels, .. }, _) = reply.answer else {
            unreachable!("not what was asked: {:?}", reply.answer)
        };
        assert_eq!(channels.len(), 20);
        running.stop().await;
    }

    #[actix_rt::test]
    async fn section_11_another_cluster_is_refused_and_says_which() {
        let dir = tempfile::tempdir().expect("a directory");
        let (running, address) = alone(dir.path(), port()).await;
        let envelope = Envelope {
            version: PROTOCOL_VERSION,
            cluster: Some(ClusterId(1)),
            from: running.node.me().clone(),
            view: ViewNumber(1),
            message: PeerMessage::AskView,
        };
        let body = Bytes::from(postcard::to_vec(&vec![envelope]).expect("encodes"));
        let post = |secret: &'static str| {
            let (url, body) = (peer_http::url(&address, "letters"), body.clone());
            async move {
                let client = peer_http::client(secret, "test", 1);
                peer_http::post(&client, &url, body, Duration::from_secs(5)).await
            }
        };
        let Err(RequestFailed::Denied(reason)) = post(SECRET).await else { unreachable!("it was taken") };
        assert!(reason.starts_with("409") && reason.contains("this node belongs to"), "{reason}");
        let Err(RequestFailed::Denied(reason)) = post("another").await else { unreachable!("it was taken") };
        assert!(reason.starts_with("401"), "{reason}");
        running.stop().await;
    }

    #[actix_rt::test]
    async fn a_stream_answers_a_ping() {
        let dir = tempfile::tempdir().expect("a directory");
        let (running, address) = alone(dir.path(), port()).await;
        let client = peer_http::client(SECRET, "test", 1);
        let (_, mut stream) = client.ws(peer_http::url(&address, "stream")).connect().await.expect("a stream");
        stream.send(awc::ws::Message::Ping(Bytes::from_static(b"there?"))).await.expect("sent");
        let answer = stream.next().await.expect("an answer").expect("a frame");
        assert_eq!(answer, awc::ws::Frame::Pong(Bytes::from_static(b"there?")));
        running.stop().await;
    }

    #[actix_rt::test]
    async fn r11_a_stopping_process_ends_its_watches() {
        let dir = tempfile::tempdir().expect("a directory");
        let (running, address) = alone(dir.path(), port()).await;
        let client = peer_http::client(SECRET, "test", 1);
        let mut watch = client.get(peer_http::url(&address, "watch")).send().await.expect("answered");
        assert!(watch.next().await.is_some_and(|byte| byte.is_ok()), "the head comes at once");
        let ended = async { while let Some(Ok(_)) = watch.next().await {} };
        let (stopped, ()) = tokio::join!(running.stop(), ended);
        assert_eq!(stopped, ());
    }
}
