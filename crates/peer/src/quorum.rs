//! Logs for which voters a data node waits while its cluster has no quorum.
//!
//! The machines know only that too few voters answer. This task asks each voter, as `lockstep status` does. It sends
//! nothing while the node waits for nothing.

use super::key::PeerKey;
use super::requests::RequestClient;
use actix_rt::time::sleep;
use futures_util::future::join_all;
use lockstep_actors::Node;
use lockstep_actors::gateway::NodePort;
use lockstep_protocol::outlook::FaultTolerance;
use lockstep_protocol::status::Wait;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// Longer than a usual failover, which needs no line.
const INTERVAL: Duration = Duration::from_secs(2);
/// The same line is logged this often at most.
const QUIET: Duration = Duration::from_secs(60);

/// Runs until it is dropped.
pub async fn log_missing_voters(node: Node, key: PeerKey) -> ! {
    let port = RequestClient::new(key, &node.me().voter.process_name(), None);
    let mut logged: Option<(String, Instant)> = None;
    loop {
        sleep(INTERVAL).await;
        let Some(line) = missing_voters(&node, &port).await else { continue };
        if logged.as_ref().is_none_or(|(last, at)| *last != line || at.elapsed() > QUIET) {
            log::warn!("{line}");
            logged = Some((line, Instant::now()));
        }
    }
}

async fn missing_voters(node: &Node, port: &RequestClient) -> Option<String> {
    let status = node.status().await.filter(|status| status.waiting_for != Wait::Nothing)?;
    let view = status.view.filter(|view| view.lists(node.me()))?;
    let others: Vec<_> = view.others(&node.me().voter).collect();
    let reports = join_all(others.iter().map(|peer| port.report(&peer.address))).await;
    let mut live = BTreeSet::from([node.me().voter.clone()]);
    let mut missing = Vec::new();
    for (peer, report) in others.into_iter().zip(reports) {
        let reason = match report {
            // This node is behind, and learns the later view by itself.
            Ok(report) if report.status.view.as_ref().is_some_and(|theirs| theirs.number > view.number) => return None,
            Ok(report) if view.lists(&report.me) => {
                live.insert(report.me.voter);
                continue;
            }
            Ok(_) => "runs with another data directory".to_owned(),
            Err(failed) => failed.to_string(),
        };
        missing.push(format!("{} at {}: {reason}", peer.voter.process_name(), peer.address));
    }
    let outlook = FaultTolerance::new(&view, &live, 1);
    (!outlook.can_serve).then(|| format!("view {} {} ({})", view.number, outlook.text(), missing.join("; ")))
}
