//! The requests of a gateway to the cluster, and their answers (section 10).

pub use lockstep_protocol::client_request::{BatchReplies, ClientRequest, RequestBatch};

use crate::files::{FileAnswer, FileRequest};
use crate::old_data::OldData;
use crate::storage::EraseFailure;
use futures_util::future::BoxFuture;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Address, ClusterId, Peer, Timestamp, ViewNumber, Voter, WitnessName};
use lockstep_protocol::member::Members;
use lockstep_protocol::operation::Answer;
use lockstep_protocol::status::{NodeStatus, Role};
use lockstep_protocol::storage::BacklogSummary;
use lockstep_protocol::version::OLDEST_SERVED;
use lockstep_protocol::view::View;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

/// A node's answer to a request, and the view when the caller seems to know an older one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeReply {
    pub answer: Answer,
    /// The last decided view that the node knows.
    pub view: Option<Arc<View>>,
}

/// Why a node did not answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unanswered {
    /// The node refused the connection or was not found. The request had no effect.
    #[error("cannot be reached")]
    Unreached,
    /// The connection broke, or no answer came. The request may have taken effect.
    #[error("no answer")]
    Lost,
    /// The node refused the request unread: wrong secret, cluster or version. The request had no effect.
    #[error("refused: {0}")]
    Refused(String),
}

/// The answer to a cheap probe: is this node the primary?
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leading {
    pub cluster: Option<ClusterId>,
    /// The view in which the node serves as primary.
    pub serving: Option<ViewNumber>,
    /// The node's last decided view, if the caller knows only an older one.
    pub view: Option<Arc<View>>,
}

/// The report of a data node or witness about itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeReport {
    pub me: Peer,
    /// `None` until the node knows its cluster.
    pub cluster: Option<ClusterId>,
    pub status: NodeStatus,
    /// The last view changes that the node has applied, oldest first.
    pub changes: Vec<Change>,
    /// `None` if the operating system gives no figures.
    #[serde(default)]
    pub disk: Option<DiskReport>,
    /// The gateways that called recently.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gateways: Vec<GatewaySeen>,
    /// The certificates of this process and of the gateways that called recently.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub certificates: Vec<CertificateSeen>,
    /// The highest cluster version that the program knows. It comes in a header of the response.
    #[serde(skip)]
    pub speaks: u16,
    /// The cluster version in the node's store. It comes in a header, too.
    #[serde(skip)]
    pub cluster_version: u16,
    /// Fetched with a separate request. `None` if that request failed.
    #[serde(skip)]
    pub maintenance: Option<Maintenance>,
}

impl NodeReport {
    /// Whether the node leads, but must still raise the cluster version before it serves.
    pub fn is_raising(&self) -> bool {
        self.status.role == Role::Primary && self.cluster_version < OLDEST_SERVED
    }
}

/// Facts for operators that a node keeps beside the protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Maintenance {
    /// When the last backup that this node heard of was made.
    pub backup_at: Option<Timestamp>,
    /// The process has a peer certificate, but still allows plain connections.
    pub is_tls_optional: bool,
    /// The gateways that probed this node in the last hour.
    pub gateways: Vec<GatewayContact>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backlog: Option<BacklogSummary>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub erase_failure: Option<EraseFailure>,
    /// Why the node could not store a file, until it has stored one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_failure: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub process: Option<ProcessFacts>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub old_data: Vec<OldData>,
    /// The peer port listens beyond the loopback interface without TLS, and no setting says that this is meant.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_tls: bool,
}

/// A node's measurements of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ProcessFacts {
    pub host_name: String,
    pub running_s: u64,
    /// The time that the last flushes took. 0 before the first one.
    pub flush_us: u64,
    /// The node's wall clock. The median of the nodes' clocks decides when a timer is due.
    pub wall_clock: Option<Timestamp>,
    /// A panic boundary has caught a panic within the last hour.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_panicked: bool,
}

/// A gateway's last probe of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GatewayContact {
    pub name: String,
    pub url: Option<String>,
    /// The URL that leads to this gateway's machine alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine_url: Option<String>,
    pub silent_ms: u64,
    /// The gateway has missed at least two probes.
    pub is_overdue: bool,
    /// As in [`Maintenance`].
    pub is_tls_optional: bool,
    /// The people whose page is connected to the gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub people: Option<u32>,
    /// As in [`ProcessFacts`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_panicked: bool,
    /// Other machines may reach the gateway, and it serves them only with accounts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_accounts: bool,
}

/// A gateway that no data node hears any more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MissingGateway {
    pub name: String,
    pub url: Option<String>,
    /// `None` if no data node remembers a probe of it.
    pub silent_ms: Option<u64>,
}

/// A gateway, and how browsers reach it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct GatewaySeen {
    pub name: String,
    /// Such as `http://10.0.0.5:8080`.
    pub url: String,
}

/// The expiry of a certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateSeen {
    /// The process that presents the certificate, such as `node-1`.
    pub process: String,
    /// `clients` or `peers`.
    pub port: String,
    /// Seconds since 1970.
    pub ends_at: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskReport {
    /// The size of the data directory.
    pub used_bytes: u64,
    /// The space that is still available on its disk.
    pub free_bytes: u64,
    pub kinds: Option<DiskKinds>,
    /// The size of the disk.
    pub size_bytes: Option<u64>,
}

/// The parts of a data directory. The log takes the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskKinds {
    pub files_bytes: u64,
    pub messages_bytes: u64,
    pub search_bytes: u64,
    pub reserve_bytes: u64,
}

/// One node that was asked for its report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeAnswer {
    pub address: Address,
    /// Taken from the report, or else from the last known view.
    pub voter: Option<Voter>,
    /// The report, or the reason why there is none.
    pub report: Result<NodeReport, String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterReport {
    /// The last decided view that any node reported.
    pub view: Option<Arc<View>>,
    /// All known data nodes, members of the view or not, and the view's witnesses; in order of address.
    pub nodes: Vec<NodeAnswer>,
    /// The certificates of the gateway itself.
    pub certificates: Vec<CertificateSeen>,
}

impl ClusterReport {
    /// The last probe of each gateway, once for each data node that remembers it.
    pub fn gateway_contacts(&self) -> impl Iterator<Item = &GatewayContact> {
        self.reports().flat_map(|report| &report.maintenance).flat_map(|maintenance| &maintenance.gateways)
    }

    /// The report of the primary that serves in the latest view, if one answered.
    pub fn primary(&self) -> Option<&NodeReport> {
        let serving = self.nodes.iter().filter_map(|node| node.report.as_ref().ok());
        serving.filter(|report| report.status.serving.is_some()).max_by_key(|report| report.status.serving)
    }

    /// The reports of the nodes that answered.
    pub fn reports(&self) -> impl Iterator<Item = &NodeReport> + Clone {
        self.nodes.iter().filter_map(|node| node.report.as_ref().ok())
    }

    /// The members, as the node that has applied most entries knows them.
    pub fn members(&self) -> Option<&Members> {
        self.reports().map(|report| &report.status).max_by_key(|status| status.applied).map(|status| &status.members)
    }

    /// The expiry of each certificate in seconds since 1970, by process and port. Some nodes may know a gateway's
    /// certificate from before its renewal, so the latest expiry counts.
    pub fn certificate_ends(&self) -> BTreeMap<(&str, &str), u64> {
        let mut ends: BTreeMap<(&str, &str), u64> = BTreeMap::new();
        for seen in self.reports().flat_map(|report| &report.certificates).chain(&self.certificates) {
            let end = ends.entry((&seen.process, &seen.port)).or_default();
            *end = (*end).max(seen.ends_at);
        }
        ends
    }

    /// Whether an operator has removed this gateway. It may still run.
    pub fn is_removed(&self, gateway: &str) -> bool {
        self.members().is_some_and(|members| members.has_left(&Voter::Witness(WitnessName::new(gateway))))
    }

    /// The voters of the view that answered, and the highest `replication.min_replicas` of all nodes.
    pub fn live_voters(&self, view: &View) -> (BTreeSet<Voter>, u32) {
        let live = self.reports().filter(|report| view.lists(&report.me)).map(|report| report.me.voter.clone());
        (live.collect(), self.reports().map(|report| report.status.replicas_min).max().unwrap_or(1))
    }

    /// The gateways whose probes are overdue at every node, by name. A gateway whose witness has been in a view is
    /// expected until it is removed. Any other gateway is expected while a node remembers it.
    pub fn missing_gateways(&self) -> Vec<MissingGateway> {
        // Gateways probe the replicas of the view for certain.
        let is_replica = |report: &&NodeReport| self.view.as_ref().is_some_and(|view| view.lists_replica(&report.me));
        let knows_probes = self.reports().filter(is_replica).any(|report| report.maintenance.is_some());
        if !knows_probes {
            return Vec::new();
        }
        let Some(members) = self.members() else { return Vec::new() };
        let witnesses = members.iter().map(|member| &member.peer.voter).filter(|voter| voter.node().is_none());
        let mut last: BTreeMap<String, Option<&GatewayContact>> =
            witnesses.map(|voter| (voter.process_name(), None)).collect();
        for contact in self.gateway_contacts() {
            if contact.url.is_some() || last.contains_key(&contact.name) {
                let known = last.entry(contact.name.clone()).or_default();
                *known = known.filter(|known| known.silent_ms <= contact.silent_ms).or(Some(contact));
            }
        }
        last.retain(|name, contact| !self.is_removed(name) && contact.is_none_or(|contact| contact.is_overdue));
        let missing = |(name, contact): (String, Option<&GatewayContact>)| MissingGateway {
            name,
            url: contact.and_then(|contact| contact.url.clone()),
            silent_ms: contact.map(|contact| contact.silent_ms),
        };
        last.into_iter().map(missing).collect()
    }
}

/// A position in the stream of signals that one process of a data node has relayed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignalCursor {
    /// Differs after each start of the node.
    pub run: u64,
    pub next: u64,
}

/// The packets of signals after a cursor. Only gateways know their content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignalPage {
    pub packets: Vec<Vec<u8>>,
    pub cursor: SignalCursor,
}

/// A node answers a poll for signals after this time at the latest.
pub const SIGNAL_WAIT: Duration = Duration::from_secs(1);

/// The cluster, as the handlers of the client port use it. Cheap to call from any thread.
pub trait GatewayHandle: Send + Sync {
    /// Sends a request to the primary. Without a primary, holds the request and retries with the same key until
    /// `request_timeout`.
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer>;

    /// Collects the reports of all known nodes. Takes about a second at most.
    fn cluster(&self) -> BoxFuture<'static, ClusterReport>;

    /// The last view changes, oldest first, from the primary or else the most up-to-date node. `None` if no node
    /// answers. Takes about a second at most.
    fn view_changes(&self, limit: usize) -> BoxFuture<'static, Option<Vec<Change>>>;

    /// Gets the events after a position from a data node, and waits up to `wait` for new ones. `None` if the node fails
    /// or is behind. The next request then asks another node.
    fn feed(&self, consumer: Consumer, after: Option<Position>, wait: Duration) -> BoxFuture<'static, Option<Feed>>;

    /// Whether a primary with a confirmed view is known.
    fn ready(&self) -> BoxFuture<'static, bool>;

    /// Like `ready`, but also false while the primary does not answer this gateway, or while its machine is set aside.
    fn fit(&self) -> BoxFuture<'static, bool> {
        self.ready()
    }

    /// The replicas of the last known view. The one on this gateway's machine comes first.
    fn replicas(&self) -> BoxFuture<'static, Vec<Address>> {
        Box::pin(ready(Vec::new()))
    }

    /// Sends a request for the bytes of a file to a data node, or else to the primary. `None` if the node does not
    /// answer.
    fn ask_for_file(&self, _to: Option<Address>, _request: FileRequest) -> BoxFuture<'static, Option<FileAnswer>> {
        Box::pin(ready(None))
    }

    /// Passes a packet of signals to all gateways, through the primary. It may be lost.
    fn send_signals(&self, _packet: Vec<u8>) -> BoxFuture<'static, ()> {
        Box::pin(ready(()))
    }

    /// Waits for the packets after a cursor. `None` if no primary answers.
    fn signals(&self, _after: SignalCursor) -> BoxFuture<'static, Option<SignalPage>> {
        Box::pin(ready(None))
    }
}
