//! Checks this machine's own parts. A cluster can be healthy without them.

use super::TIMEOUT;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use crate::settings::Settings;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle, NodePort};
use lockstep_client::{Client, call};
use lockstep_protocol::change::{Change, Reason};
use lockstep_protocol::ids::Voter;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(250);
const REPLACED_POLL: Duration = Duration::from_secs(10);
const JOIN_AGAIN: &str = "Stop it, empty its folder, and let it join with a new code";

fn has_left(report: &ClusterReport, voter: &Voter) -> bool {
    report.primary().is_some_and(|primary| primary.status.members.has_left(voter))
}

/// False for a removed gateway.
pub(super) fn runs_gateway(report: &ClusterReport, settings: &Settings) -> bool {
    !settings.gateway.name.is_empty() && settings.witness_voter().is_none_or(|voter| !has_left(report, &voter))
}

/// Fails if all parts are removed, or if one belongs to another cluster than the primary.
async fn require_member(operator: &Operator, settings: &Settings) -> Result<ClusterReport, CommandError> {
    let report = operator.gateway.cluster().await;
    let runs_node = settings.node.id > 0 && !has_left(&report, &settings.node_voter());
    if !runs_node && !runs_gateway(&report, settings) {
        return Err(CommandError::new(format!("this machine was removed from its cluster. {JOIN_AGAIN}")));
    }
    require_same_cluster(operator, settings, &report).await?;
    Ok(report)
}

async fn require_same_cluster(
    operator: &Operator,
    settings: &Settings,
    report: &ClusterReport,
) -> Result<(), CommandError> {
    let cluster = report.primary().and_then(|primary| primary.cluster);
    let witness = settings.witness_voter().map(|_| settings.witness_address());
    for address in witness.into_iter().chain((settings.node.id > 0).then(|| settings.node_address())) {
        let own = operator.port.report(&address).await.ok().and_then(|own| own.cluster);
        if own.zip(cluster).is_some_and(|(own, cluster)| own != cluster) {
            return Err(CommandError::new(format!(
                "this machine has the files of another cluster, such as the one before a restore. {JOIN_AGAIN}"
            )));
        }
    }
    Ok(())
}

/// Ends when a machine of this cluster serves a restored one. Otherwise the former machines would be a second chat.
pub(super) async fn wait_until_replaced(operator: &Operator, settings: &Settings) -> CommandError {
    let is_restore =
        |change: &Change| change.cause.reasons.iter().any(|reason| matches!(reason, Reason::Restored { .. }));
    loop {
        let report = operator.gateway.cluster().await;
        if report.primary().is_some_and(|primary| primary.changes.iter().any(is_restore))
            && let Err(failure) = require_same_cluster(operator, settings, &report).await
        {
            return failure;
        }
        tokio::time::sleep(REPLACED_POLL).await;
    }
}

/// Ends only if this machine can never take part.
pub(super) async fn wait_until_excluded(operator: &Operator, settings: &Settings) -> CommandError {
    loop {
        tokio::time::sleep(4 * POLL).await;
        if let Err(failure) = require_member(operator, settings).await {
            return failure;
        }
    }
}

/// Waits until this machine's client port is ready. Returns false if it runs no gateway.
pub(super) async fn wait_for_gateway(operator: &Operator, settings: &Settings) -> Result<bool, CommandError> {
    let mut listen = settings.gateway.listen;
    let begun = Instant::now();
    if listen.ip().is_unspecified() {
        listen.set_ip(Ipv4Addr::LOCALHOST.into()); // The wildcard of IPv6 also takes IPv4.
    }
    while runs_gateway(&require_member(operator, settings).await?, settings) {
        let client = Client::new(&listen.to_string())?.asking_once(TIMEOUT);
        let Err(error) = client.ask(&call::ready()).await else { return Ok(true) };
        if begun.elapsed() > TIMEOUT {
            let cause = safe(&error.to_string());
            return Err(CommandError::new(format!("this machine's gateway is not ready: {cause}. Read its log")));
        }
        tokio::time::sleep(POLL).await;
    }
    Ok(false)
}
