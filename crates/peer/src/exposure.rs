//! Keeps a peer port without TLS on the loopback interface, because it carries the cluster's secret and all messages.
//!
//! The check runs at the start of a process, so the upgrade that turns it on stops no running cluster.

use crate::key::PeerKey;
use crate::requests::RequestClient;
use futures_util::future::join_all;
use lockstep_actors::gateway::NodePort;
use lockstep_chat::Feature;
use lockstep_protocol::ids::Address;
use std::net::SocketAddr;
use std::time::Duration;

/// The two ways out, for every message about such a port.
pub const REMEDY: &str = "Give each process a certificate in `cluster.tls_certificate`, or set \
                          `cluster.allow_remote_without_tls = true` if the network is private";

const SEED_TIMEOUT: Duration = Duration::from_secs(2);

/// Whether other machines reach the port without TLS, and no setting says that this is meant.
pub fn is_unprotected(key: &PeerKey, listen: SocketAddr) -> bool {
    key.server().is_none() && !key.allows_remote_without_tls && !listen.ip().to_canonical().is_loopback()
}

/// Refuses an unprotected port, unless its cluster is known to be older than this rule. `stored` is the cluster version
/// on the disk, or `None` for an empty one. The seeds are asked, too, because a witness stores no version.
pub async fn check(key: &PeerKey, listen: SocketAddr, stored: Option<u16>, seeds: &[Address]) -> Result<(), String> {
    if !is_unprotected(key, listen) {
        return Ok(());
    }

    // Nodes keep no record of the callers with this name.
    let client = RequestClient::new(key, "health", None);
    let reports = join_all(seeds.iter().map(|seed| tokio::time::timeout(SEED_TIMEOUT, client.report(seed)))).await;
    let of_members = reports.into_iter().flatten().flatten().filter(|report| report.cluster.is_some());
    let version = of_members.map(|report| report.cluster_version).chain(stored).max();
    if version.is_some_and(|version| !Feature::GuardedPeerPorts.is_in(version)) {
        return Ok(());
    }
    Err(format!("the peer port {listen} has no TLS, so it may listen only on a loopback address. {REMEDY}"))
}
