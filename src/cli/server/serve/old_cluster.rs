//! The restart of one machine in a cluster whose version this program does not serve.
//!
//! Such a cluster serves again only when a quorum runs the new program, and has raised the version. So no machine may
//! wait for another one: an operator who upgrades them one by one would wait in vain at the first.

use crate::cli::common::CommandError;
use crate::cli::common::operator::{Operator, old_programs};
use crate::settings::Settings;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle, NodeReport};
use lockstep_console::output::say;
use lockstep_protocol::ids::Address;
use lockstep_protocol::version::OLDEST_SERVED;
use std::time::Duration;

const POLL: Duration = Duration::from_millis(500);

fn data_nodes(report: &ClusterReport) -> impl Iterator<Item = &NodeReport> {
    report.reports().filter(|node| node.me.voter.node().is_some() && node.cluster.is_some())
}

/// A node that was away may still be old when the others have raised the version, so the highest version decides.
pub(super) fn is_old(report: &ClusterReport) -> bool {
    match data_nodes(report).map(|node| node.cluster_version).max() {
        Some(version) => version < OLDEST_SERVED,
        None => old_programs(report).next().is_some(),
    }
}

/// A single server raises the version by itself.
fn needs_other_machines(report: &ClusterReport, own: &Address) -> bool {
    let members = data_nodes(report).flat_map(|node| node.status.members.data_addresses());
    is_old(report) && members.chain(old_programs(report)).any(|address| address != *own)
}

/// Runs `wait`, unless it would wait for the upgrade of other machines. In that case it says so, and returns `None`.
pub(super) async fn unless_old<T>(
    operator: &Operator,
    settings: &Settings,
    wait: impl Future<Output = Result<T, CommandError>>,
) -> Result<Option<T>, CommandError> {
    let is_in_vain = async {
        while !needs_other_machines(&operator.gateway.cluster().await, &settings.node_address()) {
            tokio::time::sleep(POLL).await;
        }
    };

    let result = tokio::select! {
        result = wait => result,
        () = is_in_vain => {
            say(format_args!("The cluster is older than version {OLDEST_SERVED}. It serves again when its machines run this release."));
            return Ok(None);
        }
    };

    // The backup of a large store takes longer than any command waits, and another restart would begin it again.
    if result.is_err() && operator.gateway.cluster().await.reports().any(NodeReport::is_raising) {
        say(
            "The server saves a backup before it raises the cluster version, and serves after that. See `lockstep status`.",
        );
        return Ok(None);
    }
    result.map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_actors::gateway::NodeAnswer;
    use lockstep_peer::versions::TOO_OLD;
    use lockstep_protocol::ids::{ClusterId, Incarnation, NodeId, Peer, Voter};
    use lockstep_protocol::member::{Member, Members};
    use lockstep_protocol::status::NodeStatus;

    fn peer(id: u8) -> Peer {
        let address = Address::new(&format!("node-{id}:7101"));
        Peer { voter: Voter::Replica(NodeId(id.into())), incarnation: Incarnation(1), address }
    }

    /// A cluster of `count` data nodes, of which the first ones answer with these versions.
    fn cluster(count: u8, versions: &[u16]) -> ClusterReport {
        let members = Members::new((1..=count).map(|id| Member { peer: peer(id), removed: false }).collect());
        let answer = |(id, version): (u8, &u16)| {
            let report = NodeReport {
                me: peer(id),
                cluster: Some(ClusterId(7)),
                status: NodeStatus { members: members.clone(), ..NodeStatus::default() },
                changes: Vec::new(),
                disk: None,
                gateways: Vec::new(),
                certificates: Vec::new(),
                speaks: OLDEST_SERVED,
                cluster_version: *version,
                maintenance: None,
            };
            NodeAnswer { address: peer(id).address, voter: Some(peer(id).voter), report: Ok(report) }
        };
        ClusterReport { nodes: (1..).zip(versions).map(answer).collect(), ..ClusterReport::default() }
    }

    #[test]
    fn only_an_old_cluster_of_several_machines_is_not_waited_for() {
        let judge = |report: ClusterReport| (is_old(&report), needs_other_machines(&report, &peer(1).address));
        let old = OLDEST_SERVED - 1;

        assert_eq!(judge(cluster(3, &[old])), (true, true));
        assert_eq!(judge(cluster(1, &[old])), (true, false), "a single server");
        assert_eq!(judge(cluster(3, &[old, OLDEST_SERVED])), (false, false), "the others have raised the version");
        assert_eq!(judge(cluster(3, &[])), (false, false), "nobody answers");

        let report = Err(format!("refused: its program {TOO_OLD}"));
        let refused = |id| NodeAnswer { address: peer(id).address, voter: None, report: report.clone() };
        let with = |nodes| ClusterReport { nodes, ..ClusterReport::default() };
        assert_eq!(judge(with(vec![refused(1), refused(2)])), (true, true));
        assert_eq!(judge(with(vec![refused(1)])), (true, false), "a single server before its restart");
    }
}
