//! The JSON of the cluster's state: the view, its nodes and witnesses, and the failures that it would survive.
//!
//! Not here: why views changed, in detail (`change_json.rs`), slow nodes (`delay_json.rs`), and disks (`disk_json.rs`).

use super::backlog_json::BacklogJson;
use super::delay_json::{DelayJson, StallJson};
use super::disk_json::{DiskJson, DiskProblemJson};
use lockstep_actors::gateway::{ClusterReport, GatewaySeen, MissingGateway, NodeAnswer, NodeReport};
use lockstep_actors::wall_clock::now;
use lockstep_gateway::json::instant;
use lockstep_gateway::maintenance::problems::{self, Problem};
use lockstep_protocol::change::Change;
use lockstep_protocol::ids::{Timestamp, Voter};
use lockstep_protocol::member::{Member, Members};
use lockstep_protocol::outlook::{FaultTolerance, MachineTolerance};
use lockstep_protocol::status::{NodeStatus, Role, SyncPhase, Wait};
use lockstep_protocol::view::View;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

/// The cluster's state. Removed nodes and gateways, and witnesses without a place in the view, are not listed.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Cluster)]
pub struct ClusterJson<'a> {
    pub cluster_id: Option<String>,
    /// The cluster version; none while no data node answers.
    pub version: Option<u16>,
    pub view: Option<ViewJson>,
    #[serde(borrow)]
    pub nodes: Vec<NodeJson<'a>>,
    pub witnesses: Vec<WitnessJson<'a>>,
    /// The gateways that a data node heard from in the last hour, sorted by name.
    pub gateways: BTreeSet<GatewayJson<'a>>,
    /// The gateways that no data node hears any more.
    pub missing_gateways: Vec<MissingGatewayJson>,
    pub certificates: Vec<CertificateJson<'a>>,
    /// The processes that have a peer certificate, but not `cluster.tls_required`.
    pub tls_optional: BTreeSet<String>,
    pub last_backup_at: Option<String>,
    pub sync: Option<SyncJson>,
    pub outlook: Option<OutlookJson>,
    /// The last ten view changes, the oldest first.
    pub changes: Vec<ChangeJson>,
    /// The primary's measure of each data node. Empty without a primary.
    pub delays: Vec<DelayJson>,
    /// The last batches that took more than a second, the newest first. A data node forgets its own at a restart.
    pub stalls: Vec<StallJson>,
    /// None while the disks of all data nodes have enough free space.
    pub disk_problem: Option<DiskProblemJson>,
    /// The data nodes that lack files, or have not erased deleted data.
    pub backlogs: Vec<BacklogJson>,
    /// The problems of the machines, the most serious first. `GET /v1/machines` adds those that only admins may see.
    pub problems: Vec<Problem>,
}

impl<'a> From<&'a ClusterReport> for ClusterJson<'a> {
    fn from(report: &'a ClusterReport) -> Self {
        let view = report.view.as_deref();
        let primary = report.primary();
        let reports = || report.reports();
        let cluster_id = view.map(|view| view.cluster).or_else(|| reports().find_map(|node| node.cluster));
        // Without a primary, the list comes from the node that knows the latest change.
        let reporter = primary.or_else(|| reports().max_by_key(|node| node.changes.last().map(|change| change.view)));
        let members = KnownMembers(report.members());
        let is_witness = |node: &&NodeAnswer| matches!(node.voter, Some(Voter::Witness(_)));
        let there = || report.nodes.iter().filter(|node| !members.has_left(node, view));
        let nodes = there().filter(|node| !is_witness(node)).map(|node| NodeJson::new(node, view, primary));
        let mut nodes: Vec<_> = nodes.collect();
        members.add_missing(&mut nodes);
        let gateways = reports().flat_map(|report| &report.gateways);
        Self {
            cluster_id: cluster_id.map(|id| id.to_string()),
            version: reports()
                .filter(|report| report.me.voter.node().is_some())
                .map(|report| report.cluster_version)
                .max(),
            view: view.map(ViewJson::from),
            nodes,
            witnesses: there().filter(is_witness).map(|node| WitnessJson::new(node, view)).collect(),
            gateways: gateways.filter(|gateway| !is_gone(&gateway.name, report)).map(GatewayJson::from).collect(),
            missing_gateways: report.missing_gateways().into_iter().map(MissingGatewayJson::from).collect(),
            certificates: certificates(report),
            tls_optional: tls_optional(report),
            last_backup_at: reports().filter_map(|report| report.maintenance.as_ref()?.backup_at).max().map(instant),
            sync: primary.and_then(|primary| SyncJson::new(&primary.status)),
            outlook: view.map(|view| OutlookJson::new(report, view)),
            changes: reporter
                .map(|reporter| reporter.changes.iter().map(ChangeJson::from).collect())
                .unwrap_or_default(),
            delays: primary.iter().flat_map(|primary| &primary.status.delays).map(DelayJson::from).collect(),
            stalls: StallJson::all(report),
            disk_problem: DiskProblemJson::of(report),
            backlogs: BacklogJson::all(report),
            problems: problems::of_report(report, None, now()),
        }
    }
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[schema(as = Gateway)]
pub struct GatewayJson<'a> {
    pub name: &'a str,
    /// The URL for browsers.
    pub url: &'a str,
}

impl<'a> From<&'a GatewaySeen> for GatewayJson<'a> {
    fn from(GatewaySeen { name, url }: &'a GatewaySeen) -> Self {
        Self { name, url }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = MissingGateway)]
pub struct MissingGatewayJson {
    pub name: String,
    pub url: Option<String>,
    pub silent_ms: Option<u64>,
}

impl From<MissingGateway> for MissingGatewayJson {
    fn from(MissingGateway { name, url, silent_ms }: MissingGateway) -> Self {
        Self { name, url, silent_ms }
    }
}

/// Whether a gateway was removed, and has stopped. The data nodes remember its requests for an hour.
fn is_gone(gateway: &str, report: &ClusterReport) -> bool {
    report.is_removed(gateway) && report.gateway_contacts().all(|contact| contact.name != gateway || contact.is_overdue)
}

/// `None` if no node has answered.
struct KnownMembers<'a>(Option<&'a Members>);

impl<'a> KnownMembers<'a> {
    fn iter(&self) -> impl Iterator<Item = &'a Member> {
        self.0.into_iter().flat_map(Members::iter)
    }

    /// Whether to hide the node: it was removed, or its unreachable address belongs to no current member.
    /// The old address of a member may stay in `cluster.seeds`.
    fn has_left(&self, node: &NodeAnswer, view: Option<&View>) -> bool {
        let (Some(members), Some(view)) = (self.0, view) else { return false };
        match &node.report {
            Ok(report) => members.is_removed(&report.me),
            Err(_) if view.voter_at(&node.address).is_some() || members.is_empty() => false,
            Err(_) => members
                .iter()
                .filter(|member| member.peer.address == node.address)
                .all(|member| member.removed || view.seat(&member.peer.voter).is_some()),
        }
    }

    /// Adds data nodes that the gateway never heard of, and the ids of nodes that do not respond.
    fn add_missing(&self, nodes: &mut Vec<NodeJson<'a>>) {
        for member in self.iter().filter(|member| !member.removed) {
            let (Some(id), address) = (member.peer.voter.node(), member.peer.address.as_str()) else { continue };
            if nodes.iter().any(|node| node.id == Some(id.0)) {
                continue;
            }
            match nodes.iter_mut().find(|node| node.address == address && node.id.is_none()) {
                Some(node) => node.id = Some(id.0),
                None => nodes.push(NodeJson::missing(id.0, address)),
            }
        }
    }
}

/// A certificate of a process. `ends_at` is its expiry, or the expiry of its certificate authority if that is earlier.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Certificate)]
pub struct CertificateJson<'a> {
    pub process: &'a str,
    /// `clients` or `peers`.
    pub port: &'a str,
    pub ends_at: String,
}

fn certificates(report: &ClusterReport) -> Vec<CertificateJson<'_>> {
    let json = |((process, port), end)| CertificateJson { process, port, ends_at: instant(seconds(end)) };
    report.certificate_ends().into_iter().map(json).collect()
}

fn tls_optional(report: &ClusterReport) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (me, maintenance) in report.reports().filter_map(|report| Some((&report.me, report.maintenance.as_ref()?))) {
        names.extend(maintenance.is_tls_optional.then(|| me.voter.process_name()));
        let gateways = maintenance.gateways.iter().filter(|gateway| gateway.is_tls_optional && !gateway.is_overdue);
        names.extend(gateways.map(|gateway| gateway.name.clone()));
    }
    names
}

/// A certificate that never expires names the last second of the year 9999, which is out of range for `jiff`.
fn seconds(since_1970: u64) -> Timestamp {
    let last = u64::try_from(jiff::Timestamp::MAX.as_second()).unwrap_or_default();
    Timestamp(since_1970.min(last) * 1_000_000)
}

/// The failures that the cluster would survive, as a sentence and in numbers. The number 3 stands for 3 or more.
/// Machines are identified by the host of each address.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Outlook)]
pub struct OutlookJson {
    pub text: String,
    pub can_serve: bool,
    pub too_few_copies: bool,
    /// How many data nodes may fail at the same moment.
    pub at_once: usize,
    /// How many data nodes may fail in sequence, with a view change after each.
    pub one_by_one: usize,
    /// The voters whose single failure would stop the cluster.
    pub needed: Vec<String>,
    /// Up to three alternative sets of missing voters. The return of any one set lets the cluster serve.
    pub waits_for: Vec<Vec<String>>,
    /// None if the cluster cannot serve.
    pub machines: Option<MachinesJson>,
}

/// The failures of whole machines that the cluster would survive.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Machines)]
pub struct MachinesJson {
    pub text: String,
    pub count: usize,
    pub at_once: usize,
    /// The hosts whose single failure would stop the cluster.
    pub needed: Vec<String>,
}

impl From<MachineTolerance> for MachinesJson {
    fn from(machines: MachineTolerance) -> Self {
        Self { text: machines.text(), count: machines.count, at_once: machines.at_once, needed: machines.needed }
    }
}

impl OutlookJson {
    fn new(report: &ClusterReport, view: &View) -> Self {
        let (live, copies_min) = report.live_voters(view);
        let outlook = FaultTolerance::new(view, &live, copies_min);
        let names = |voters: &BTreeSet<Voter>| voters.iter().map(voter_name).collect();
        Self {
            text: outlook.text(),
            can_serve: outlook.can_serve,
            too_few_copies: outlook.too_few_copies.is_some(),
            at_once: outlook.at_once,
            one_by_one: outlook.one_by_one,
            needed: names(&outlook.needed),
            waits_for: outlook.waits_for.iter().map(names).collect(),
            machines: MachineTolerance::new(view, &live, copies_min).map(MachinesJson::from),
        }
    }
}

fn voter_name(voter: &Voter) -> String {
    match voter {
        Voter::Replica(id) => id.to_string(),
        Voter::Witness(name) => name.to_string(),
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = View)]
pub struct ViewJson {
    pub number: u64,
    pub primary: u32,
    pub replicas: Vec<u32>,
    pub witnesses: Vec<String>,
}

impl From<&View> for ViewJson {
    fn from(view: &View) -> Self {
        Self {
            number: view.number.0,
            primary: view.primary.0,
            replicas: view.replicas.keys().map(|id| id.0).collect(),
            witnesses: view.witnesses.keys().map(ToString::to_string).collect(),
        }
    }
}

/// A data node. `lag` counts the entries that the primary has applied and this node has not.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Node)]
pub struct NodeJson<'a> {
    pub id: Option<u32>,
    pub address: &'a str,
    /// `primary`, `replica`, `syncing` (copying data before it joins the view), `drained` or `offline`.
    #[schema(value_type = String)]
    pub state: NodeState,
    pub log_end: Option<u64>,
    pub applied: Option<u64>,
    pub lag: Option<u64>,
    pub disk: Option<DiskJson>,
    /// The highest cluster version that its binary supports.
    pub speaks: Option<u16>,
    #[schema(value_type = Option<String>)]
    pub detail: Option<Wait>,
}

impl<'a> NodeJson<'a> {
    fn missing(id: u32, address: &'a str) -> Self {
        let (log_end, applied, lag, disk, speaks) = (None, None, None, None, None);
        let (state, detail) = (NodeState::Offline, Some(Wait::Described("no answer".to_owned())));
        Self { id: Some(id), address, state, log_end, applied, lag, disk, speaks, detail }
    }

    fn new(node: &'a NodeAnswer, view: Option<&View>, primary: Option<&NodeReport>) -> Self {
        let status = node.report.as_ref().ok().map(|report| &report.status);
        // A node that joins or is excluded reports its progress only in `sync`.
        let synced = status.filter(|status| status.role == Role::Syncing).and_then(|status| status.sync.as_ref());
        let synced = synced.map_or(0, |sync| sync.index.0);
        let applied = status.map(|status| status.applied.0.max(synced));
        Self {
            id: node.voter.as_ref().and_then(Voter::node).map(|id| id.0),
            address: node.address.as_str(),
            state: node_state(node, view),
            log_end: status.map(|status| status.log_end.0.max(synced)),
            applied,
            lag: primary.zip(applied).map(|(primary, applied)| primary.status.applied.0.saturating_sub(applied)),
            disk: node.report.as_ref().ok().and_then(DiskJson::of),
            speaks: node.report.as_ref().ok().map(|report| report.speaks),
            detail: detail(node),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NodeState {
    Primary,
    Replica,
    Syncing,
    Drained,
    /// The node does not respond, or is outside the view.
    Offline,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum WitnessState {
    Voting,
    /// The view does not list it yet.
    Waiting,
    Offline,
}

fn node_state(node: &NodeAnswer, view: Option<&View>) -> NodeState {
    let (Ok(report), Some(view)) = (&node.report, view) else { return NodeState::Offline };
    match report.status.role {
        Role::Primary if view.is_primary(&report.me) && report.status.serving == Some(view.number) => {
            NodeState::Primary
        }
        Role::Primary | Role::Replica if view.lists_replica(&report.me) => NodeState::Replica,
        Role::Syncing => NodeState::Syncing,
        Role::Drained => NodeState::Drained,
        Role::Primary | Role::Replica | Role::Waiting | Role::Witness => NodeState::Offline,
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Witness)]
pub struct WitnessJson<'a> {
    pub name: Option<String>,
    pub address: &'a str,
    /// `voting`, `waiting` (for example after it lost its disk) or `offline`.
    #[schema(value_type = String)]
    pub state: WitnessState,
    pub speaks: Option<u16>,
    #[schema(value_type = Option<String>)]
    pub detail: Option<Wait>,
}

impl<'a> WitnessJson<'a> {
    fn new(node: &'a NodeAnswer, view: Option<&View>) -> Self {
        let name = match &node.voter {
            Some(Voter::Witness(name)) => Some(name.to_string()),
            Some(Voter::Replica(_)) | None => None,
        };
        let state = match &node.report {
            Ok(report) if view.is_some_and(|view| view.lists(&report.me)) => WitnessState::Voting,
            Ok(_) => WitnessState::Waiting,
            Err(_) => WitnessState::Offline,
        };
        let speaks = node.report.as_ref().ok().map(|report| report.speaks);
        Self { name, address: node.address.as_str(), state, speaks, detail: detail(node) }
    }
}

/// Why the node does not respond, or what it waits for.
fn detail(node: &NodeAnswer) -> Option<Wait> {
    match &node.report {
        Ok(report) => Some(report.status.waiting_for.clone()).filter(|wait| *wait != Wait::Nothing),
        Err(reason) => Some(Wait::Described(reason.clone())),
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Sync)]
pub struct SyncJson {
    pub session: String,
    pub node: u32,
    #[schema(value_type = String)]
    pub phase: SyncPhase,
    pub bytes: u64,
    pub bytes_total: u64,
    pub index: u64,
    pub percent: Option<u64>,
}

impl SyncJson {
    /// The sync as its source sees it. The percentage is of the snapshot first, and then of the log.
    fn new(source: &NodeStatus) -> Option<Self> {
        let sync = source.sync.as_ref()?;
        let (part, whole) = match sync.phase {
            SyncPhase::Snapshot => (sync.bytes, sync.bytes_total),
            _ => (sync.index.0, source.applied.0),
        };
        Some(Self {
            session: format!("{:016x}", sync.session.0),
            node: sync.node.0,
            phase: sync.phase,
            bytes: sync.bytes,
            bytes_total: sync.bytes_total,
            index: sync.index.0,
            percent: (part.min(whole) * 100).checked_div(whole),
        })
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = ViewChangeSummary)]
pub struct ChangeJson {
    pub view: u64,
    pub at: String,
    pub cause: String,
    pub stall_ms: Option<u64>,
}

impl From<&Change> for ChangeJson {
    fn from(change: &Change) -> Self {
        let (at, cause) = (instant(change.cause.at), change.cause.to_string());
        Self { view: change.view.0, at, cause, stall_ms: change.stall_ms() }
    }
}
