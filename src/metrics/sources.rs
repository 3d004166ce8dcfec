//! Collects the metrics of a process: the state of its node or witness, its gateway's requests, and its resource use.
//!
//! The machines are asked for their state at each scrape. The storage is never asked, so a scrape delays no write, and
//! does not wait for a flush. It does wait for `disk_usage`, without a timeout. Requests and flushes are timed
//! as they happen, with two atomic additions each.
//!
//! Not here: the names (`families.rs`), the format (`page.rs`), and the ports (`server.rs`, and the client port).

use crate::metrics::families::{self as names, ACCOUNTS, ROLES};
use crate::metrics::page::Page;
use crate::system::{self, ProcessUsage};
use lockstep_actors::gateway::metrics::ANSWERS;
use lockstep_actors::gateway::{GatewayHandle, GatewayMetrics};
use lockstep_actors::metrics::{Counter, GROUPS, StorageMetrics};
use lockstep_actors::{Node, panics};
use lockstep_chat::JobName;
use lockstep_gateway::endpoint::metrics::EndpointMetrics;
use lockstep_gateway::events::Events;
use lockstep_gateway::job::Job;
use lockstep_gateway::limits::arrivals::Arrivals;
use lockstep_gateway::maintenance::Watched;
use lockstep_gateway::maintenance::problems::Kind;
use lockstep_gateway::outgoing::Counts;
use lockstep_gateway::signals::call_figures::Figures;
use lockstep_jobs::retention::RetentionJob;
use lockstep_net::Connections;
use lockstep_net::acceptor::WebPort;
use lockstep_peer::certificates::Certificates;
use lockstep_peer::disk::{DiskUsage, disk_usage};
use lockstep_peer::lanes::{LANES, LaneMetrics};
use lockstep_peer::maintenance::MaintenanceRecord;
use lockstep_protocol::change::KINDS;
use lockstep_protocol::delay::NodeDelays;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::ids::{Millis, Voter};
use lockstep_protocol::message::PROTOCOL_VERSION;
use lockstep_protocol::status::{NodeStatus, Role, SyncPhase};
use lockstep_protocol::tally::{Tally, VOTES};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The metric sources of a data node or a witness.
#[derive(Clone)]
pub struct NodeSource {
    pub node: Node,
    pub data_dir: PathBuf,
    pub envelopes: Arc<LaneMetrics>,
    /// Connections at its peer port.
    pub peers: Connections,
    pub maintenance: Arc<MaintenanceRecord>,
}

#[derive(Clone)]
pub struct GatewaySource {
    pub handle: Arc<dyn GatewayHandle>,
    pub metrics: Arc<GatewayMetrics>,
    /// Requests at its client port.
    pub endpoints: Arc<EndpointMetrics>,
    /// Connections at its client port.
    pub clients: Connections,
    pub events: Events,
    pub deliveries: Arc<[Counts; JobName::ALL.len()]>,
    pub watched: Watched,
    pub arrivals: Arc<Arrivals>,
    pub calls: Arc<Figures>,
    pub web_port: Arc<WebPort>,
}

/// All metric sources of one process.
#[derive(Clone, Default)]
pub struct Sources {
    /// Its data node, or its witness.
    pub node: Option<NodeSource>,
    pub gateway: Option<GatewaySource>,
    pub certificates: Certificates,
    /// Seconds since 1970.
    pub started_at: f64,
}

impl Sources {
    pub async fn page(&self) -> Page {
        let mut page = Page::default();
        let data_dir = self.node.as_ref().map(|source| source.data_dir.clone());
        // Files are read on a thread that may block.
        let certificates = self.certificates.clone();
        let ask = move || (system::process_usage(), data_dir.and_then(|dir| disk_usage(&dir)), certificates.ends());
        let (process, disk, ends) = actix_web::web::block(ask).await.unwrap_or_default();
        self.add_process(&mut page, &process);
        page.each(names::CERTIFICATE_END, ends.into_iter().map(|(port, end)| (vec![("port", port)], end as f64)));
        if let Some(source) = &self.node {
            // Without a status in time, the page lacks the metrics of all machines.
            if let Some(status) = source.node.status().await {
                add_status(&mut page, &status, source.node.elapsed());
                add_tally(&mut page, &status.tally);
            }
            add_view_changes(&mut page, &source.node);
            add_storage(&mut page, source.node.storage_metrics(), disk);
            add_search_index(&mut page, &source.node);
            add_backlog(&mut page, &source.node);
            add_envelopes(&mut page, &source.envelopes);
            let backup_at_s = source.maintenance.backup_at().map_or(0, |at| at.0 / 1_000_000);
            page.one(names::LAST_BACKUP, source.node.me().voter.node().map(|_| backup_at_s as f64));
        }
        if let Some(source) = &self.gateway {
            add_gateway(&mut page, source, source.handle.ready().await);
            add_calls(&mut page, &source.calls, &source.web_port);
        }
        page
    }

    fn add_process(&self, page: &mut Page, process: &ProcessUsage) {
        let protocol = PROTOCOL_VERSION.to_string();
        let build = vec![("version", env!("CARGO_PKG_VERSION")), ("protocol", protocol.as_str())];
        page.each(names::BUILD, [(build, 1.0)]);
        page.one(names::RESIDENT, process.resident_bytes.map(|bytes| bytes as f64));
        page.one(names::CPU, process.cpu_seconds);
        page.one(names::FILES, process.open_files.map(|count| count as f64));
        page.one(names::STARTED, self.started_at);
        page.each(names::PANICS, panics::counts().map(|(boundary, count)| (vec![("wall", boundary)], count as f64)));

        let peers = self.node.as_ref().map(|source| ("peers", &source.peers));
        let clients = self.gateway.as_ref().map(|source| ("clients", &source.clients));
        let ports = peers.into_iter().chain(clients);
        page.each(names::CONNECTIONS, ports.map(|(port, open)| (vec![("port", port)], open.count_now() as f64)));
    }
}

fn flag(is_so: bool) -> f64 {
    f64::from(u8::from(is_so))
}

/// One sample for each word: 1 for `now`, and 0 for the others.
fn one_of<'a>(label: &'static str, words: &'a [&'a str], now: &str) -> Vec<(Vec<(&'static str, &'a str)>, f64)> {
    words.iter().map(|word| (vec![(label, *word)], flag(*word == now))).collect()
}

fn role(role: Role) -> &'static str {
    match role {
        Role::Waiting => "waiting",
        Role::Primary => "primary",
        Role::Replica => "replica",
        Role::Syncing => "syncing",
        Role::Drained => "drained",
        Role::Witness => "witness",
    }
}

fn add_status(page: &mut Page, status: &NodeStatus, now: Millis) {
    let view = status.view.as_deref();
    page.one(names::SERVING, flag(status.serving.is_some()));
    page.each(names::ROLE, one_of("role", &ROLES, role(status.role)));
    page.one(names::VIEW, view.map_or(0, |view| view.number.0) as f64);
    page.one(names::VIEW_PRIMARY, f64::from(view.map_or(0, |view| view.primary.0)));
    page.one(names::VIEW_REPLICAS, view.map_or(0, |view| view.replicas.len()) as f64);
    page.one(names::VIEW_WITNESSES, view.map_or(0, |view| view.witnesses.len()) as f64);
    page.one(names::LOG_END, status.log_end.0 as f64);
    page.one(names::COMMITTED, status.commit_index.0 as f64);
    page.one(names::APPLIED, status.applied.0 as f64);
    page.one(names::WRITES_WAITING, status.writes_waiting as f64);
    page.one(names::READS_WAITING, status.reads_waiting as f64);
    page.one(names::LOCKS_HELD, status.locks_held as f64);
    page.one(names::LOCKS_WAITING, status.locks_waiting as f64);
    page.each(names::DISK_LEVEL, one_of("room", &DiskLevel::NAMES, status.disk_level.name()));
    add_replicas(page, status, now);
    add_delays(page, &status.delays);
    let sync = status.sync.as_ref();
    page.each(names::SYNC_PHASE, one_of("phase", &SyncPhase::NAMES, sync.map_or("", |sync| sync.phase.name())));
    page.one(names::SYNC_BYTES, sync.map_or(0, |sync| sync.bytes) as f64);
    page.one(names::SYNC_EXPECTED, sync.map_or(0, |sync| sync.bytes_total) as f64);
    page.one(names::SYNC_INDEX, sync.map_or(0, |sync| sync.index.0) as f64);
}

/// The lag and silence of the other replicas, as the primary sees them.
fn add_replicas(page: &mut Page, status: &NodeStatus, now: Millis) {
    let replica = |(voter, peer)| match voter {
        &Voter::Replica(id) => Some((id.to_string(), peer)),
        Voter::Witness(_) => None,
    };
    let replicas: Vec<_> =
        if status.serving.is_some() { status.peers.iter().filter_map(replica).collect() } else { Vec::new() };
    let lag = |peer: &lockstep_protocol::status::PeerStatus| status.commit_index.0.saturating_sub(peer.commit_index.0);
    page.each(names::LAG, replicas.iter().map(|(id, peer)| (vec![("node", id.as_str())], lag(peer) as f64)));
    let silence = |peer: &lockstep_protocol::status::PeerStatus| now.since(peer.heard_at) as f64 / 1e3;
    page.each(names::SILENCE, replicas.iter().map(|(id, peer)| (vec![("node", id.as_str())], silence(peer))));
}

fn add_delays(page: &mut Page, delays: &[NodeDelays]) {
    let nodes: Vec<_> = delays.iter().map(|node| (node.node.to_string(), node)).collect();
    let accounts = nodes.iter().flat_map(|(id, node)| {
        let accounts = ACCOUNTS.into_iter().zip([node.disk_ms, node.pauses_ms, node.link_ms, node.writes_ms]);
        accounts.map(|(account, ms)| (vec![("node", id.as_str()), ("account", account)], ms as f64 / 1e3))
    });
    page.each(names::DELAY, accounts);
    page.each(names::SLOW, nodes.iter().map(|(id, node)| (vec![("node", id.as_str())], flag(node.slowness.is_some()))));
    let round_trips =
        nodes.iter().filter_map(|(id, node)| Some((vec![("node", id.as_str())], node.round_trip_ms? as f64 / 1e3)));
    page.each(names::ROUND_TRIP, round_trips);
}

fn add_tally(page: &mut Page, tally: &Tally) {
    let batches = [("committed", tally.committed), ("aborted", tally.aborted)];
    page.each(names::BATCHES, batches.map(|(outcome, count)| (vec![("outcome", outcome)], count as f64)));
    page.distributions(names::BATCH_OPERATIONS, 1.0, [(vec![], tally.operations.clone())]);
    page.distributions(names::BATCH_BYTES, 1.0, [(vec![], tally.bytes.clone())]);
    page.distributions(names::ENTRY_SECONDS, 1e3, [(vec![], tally.entry_ms.clone())]);
    page.one(names::ATTEMPTS, tally.attempts as f64);
    page.one(names::STALLS, tally.stalls as f64);
    let votes = VOTES.into_iter().zip(tally.votes);
    page.each(names::VOTES, votes.map(|(vote, count)| (vec![("vote", vote)], count as f64)));
}

fn add_view_changes(page: &mut Page, node: &Node) {
    let counts = node.view_change_counts();
    let count = |kind: &&str| counts.get(kind).copied().unwrap_or(0) as f64;
    page.each(names::VIEW_CHANGES, KINDS.iter().map(|kind| (vec![("cause", *kind)], count(kind))));
}

fn add_storage(page: &mut Page, metrics: &StorageMetrics, disk: Option<DiskUsage>) {
    let flushes = GROUPS.into_iter().zip(&metrics.flush_us);
    let flushes = flushes.map(|(group, times)| (vec![("requests", group)], times.read()));
    page.distributions(names::FLUSHES, 1e6, flushes);
    page.distributions(names::GROUPS, 1.0, [(vec![], metrics.group_requests.read())]);
    page.one(names::DISK_SIZE, disk.map(|disk| disk.size_bytes as f64));
    page.one(names::DISK_FREE, disk.map(|disk| disk.free_bytes as f64));
}

fn add_search_index(page: &mut Page, node: &Node) {
    page.one(names::INDEX_BEHIND, node.is_search_index_current().map(|is_current| flag(!is_current)));
    let places = node.search_index_size().map(|size| [("memory", size.memory_bytes), ("disk", size.disk_bytes)]);
    let places = places.into_iter().flatten();
    page.each(names::INDEX_BYTES, places.map(|(place, bytes)| (vec![("place", place)], bytes as f64)));
}

fn add_backlog(page: &mut Page, node: &Node) {
    if node.me().voter.node().is_some() {
        let backlog = node.storage().backlog().borrow().clone();
        let states = [("lacking", backlog.lacking_files), ("lost", backlog.lost_files)];
        page.each(names::MISSING_FILES, states.map(|(state, count)| (vec![("state", state)], count as f64)));
        page.one(names::ERASE_FAILS, flag(node.erase_failure().is_some()));
    }
}

fn add_envelopes(page: &mut Page, envelopes: &LaneMetrics) {
    let by_lane =
        |outcome, counters| LANES.into_iter().zip(counters).map(move |(lane, counter)| (lane, outcome, counter));
    let all = by_lane("sent", &envelopes.sent).chain(by_lane("failed", &envelopes.failed));
    let sample =
        |(lane, outcome, counter): (_, _, &Counter)| (vec![("lane", lane), ("outcome", outcome)], counter.get() as f64);
    page.each(names::LETTERS, all.map(sample));
}

fn add_jobs(page: &mut Page, watched: &Watched) {
    let jobs = watched.findings().jobs.clone();
    let value = |count: &AtomicU64| count.load(Ordering::Relaxed) as f64;
    page.each(names::JOB_RUNS, jobs.iter().map(|(job, runs)| (vec![("name", job.name)], value(&runs.begun))));
    page.each(names::JOB_FAILURES, jobs.iter().map(|(job, runs)| (vec![("name", job.name)], value(&runs.failed))));

    let retention = jobs.iter().find(|(job, _)| job.name == RetentionJob::NAME);
    page.one(names::RETENTION_FAILURES, retention.map_or(0.0, |(_, runs)| value(&runs.failed)));
}

fn add_deliveries(page: &mut Page, all: &[Counts]) {
    let jobs = || {
        [JobName::Push, JobName::Mail, JobName::Apps, JobName::Rings]
            .map(|job| (job.as_str(), &all[job as usize]))
            .into_iter()
    };
    let value = |count: &AtomicU64| count.load(Ordering::Relaxed) as f64;
    let outcomes = jobs().flat_map(|(job, Counts { sent, failed, given_up, .. })| {
        let named = [("sent", sent), ("failed", failed), ("given_up", given_up)];
        named.map(|(outcome, count)| (vec![("medium", job), ("outcome", outcome)], value(count)))
    });
    page.each(names::DELIVERIES, outcomes);
    page.each(names::RETRYING, jobs().map(|(job, counts)| (vec![("medium", job)], value(&counts.retrying))));
}

fn add_gateway(page: &mut Page, source: &GatewaySource, is_ready: bool) {
    let metrics = &source.metrics;
    page.one(names::READY, flag(is_ready));
    add_jobs(page, &source.watched);
    add_deliveries(page, &*source.deliveries);
    let problems = source.watched.findings().problems.clone();
    let count = |place| problems.iter().filter(|kind| **kind as usize == place).count() as f64;
    page.each(
        names::PROBLEMS,
        Kind::NAMES.iter().enumerate().map(|(place, name)| (vec![("kind", *name)], count(place))),
    );
    page.one(names::STREAMS, source.events.streams() as f64);
    page.distributions(names::REQUESTS, 1e6, source.endpoints.read());
    page.one(names::ARRIVALS_WAITING, source.arrivals.waiting() as f64);
    page.one(names::ARRIVALS_DEFERRED, source.arrivals.deferred.get() as f64);
    page.one(names::UNDER_WAY, metrics.under_way.get() as f64);
    page.one(names::ON_HOLD, metrics.on_hold.get() as f64);
    page.one(names::HELD, metrics.held.get() as f64);
    page.one(names::RETRIES, metrics.retries.get() as f64);
    let by_answer =
        |kind, counters| ANSWERS.into_iter().zip(counters).map(move |(answer, counter)| (kind, answer, counter));
    let all = by_answer("write", &metrics.writes).chain(by_answer("read", &metrics.reads));
    let sample =
        |(kind, answer, counter): (_, _, &Counter)| (vec![("kind", kind), ("answer", answer)], counter.get() as f64);
    page.each(names::ANSWERS, all.map(sample));
}

fn add_calls(page: &mut Page, figures: &Figures, web_port: &WebPort) {
    page.one(names::MEDIA_CALLS, figures.calls.load(Ordering::Relaxed) as f64);
    page.one(names::MEDIA_PEOPLE, figures.people.load(Ordering::Relaxed) as f64);
    page.one(names::MEDIA_ADMISSIONS, figures.admissions.get() as f64);

    let moves = [("stop", &figures.moves_at_stop), ("fault", &figures.moves_at_fault)];
    page.each(names::MEDIA_MOVES, moves.map(|(cause, count)| (vec![("cause", cause)], count.get() as f64)));
    page.one(names::MEDIA_FAILURES, figures.failures.get() as f64);

    let flows = [
        ("in", "udp", &figures.udp_in_bytes),
        ("out", "udp", &figures.udp_out_bytes),
        ("in", "tcp", &figures.tcp_in_bytes),
        ("out", "tcp", &figures.tcp_out_bytes),
    ];
    let samples = flows.map(|(direction, transport, bytes)| {
        (vec![("direction", direction), ("transport", transport)], bytes.get() as f64)
    });
    page.each(names::MEDIA_BYTES, samples);
    page.one(names::MEDIA_DROPS, figures.dropped_packets.get() as f64);
    page.one(names::MEDIA_WEB_PORT, web_port.answered() as f64);
}
