//! The lines of `lockstep status` about slow nodes, nodes on probation, and distance.

use crate::cli::common::terminal::{moment, safe, span};
use lockstep_api::v1::cluster::delay_json::{DelayJson, ProbationJson, SlowJson};
use lockstep_api::v1::cluster::state_json::{ClusterJson, NodeJson, NodeState};

/// A shorter round trip is not worth a line.
const FAR_MS_MIN: u64 = 5;

pub fn lines(cluster: &ClusterJson<'_>) -> Vec<String> {
    let problems = cluster.delays.iter().flat_map(|node| [slow(cluster, node), probation(cluster, node)]).flatten();
    problems.chain(distance(cluster)).collect()
}

fn node_of<'a>(cluster: &'a ClusterJson<'_>, delays: &DelayJson) -> Option<&'a NodeJson<'a>> {
    cluster.nodes.iter().find(|node| node.id == Some(delays.node))
}

fn slow(cluster: &ClusterJson<'_>, delays: &DelayJson) -> Option<String> {
    let SlowJson { text, since, remedy, .. } = delays.slow.as_ref()?;
    let at = node_of(cluster, delays).map(|node| format!(" at {}", node.address)).unwrap_or_default();
    let effect = if delays.probation.is_none() { "Writes wait for it" } else { "No write waits for it" };
    Some(safe(&format!("SLOW: node {}{at}, since {} UTC: {text}. {effect}. {remedy}.", delays.node, moment(since))))
}

/// The line about the probation of one node, if it has one.
pub fn probation_of(cluster: &ClusterJson<'_>, node: u32) -> Option<String> {
    probation(cluster, cluster.delays.iter().find(|delays| delays.node == node)?)
}

fn probation(cluster: &ClusterJson<'_>, delays: &DelayJson) -> Option<String> {
    let ProbationJson { period_ms, left_ms } = delays.probation.as_ref()?;
    let [period, left] = [period_ms, left_ms].map(|ms| span(ms.div_ceil(1_000)));
    let node = delays.node;
    if node_of(cluster, delays).is_some_and(|node| node.state == NodeState::Offline) {
        return Some(format!("Node {node} is offline. Once it answers, it returns after {period} without a delay."));
    }
    Some(format!("Node {node} is set aside. It returns by itself after {period} without a delay; {left} to go."))
}

pub fn distance(cluster: &ClusterJson<'_>) -> Option<String> {
    let replicas = cluster.delays.iter().filter(|delays| delays.probation.is_none());
    let (ms, node) = replicas.filter_map(|delays| Some((delays.round_trip_ms?, delays.node))).max()?;
    let cost_ms = ms.saturating_mul(2);
    (ms >= FAR_MS_MIN).then(|| {
        format!(
            "Distance: a round trip from the primary to node {node} takes {ms} ms. That costs each post {cost_ms} ms."
        )
    })
}

#[cfg(test)]
mod tests {
    use super::super::tests::cluster;
    use super::*;
    use crate::cli::common::responses::decode;
    use serde_json::{Value, json};

    /// Node 1 is slow and on probation, and node 2 is far away.
    fn with_delays(first_state: &str) -> Value {
        let delays = |node: u32, round_trip_ms: u64| json!({"node": node, "round_trip_ms": round_trip_ms, "disk_ms": 0, "pauses_ms": 0, "link_ms": 0, "writes_ms": 0});
        let mut response = cluster(&[first_state, "primary"], &[]);
        response["delays"] = json!([delays(1, 300), delays(2, 80)]);
        response["delays"][0]["slow"] =
            json!({"text": "its disk is slow", "since": "2026-01-02T03:04:05Z", "remedy": "Replace it"});
        response["delays"][0]["probation"] = json!({"period_ms": 30_000, "left_ms": 11_500});
        response
    }

    #[test]
    fn a_slow_node_has_its_part_its_start_and_its_remedy() {
        let expected = [
            "SLOW: node 1 at 127.0.0.1:1, since 2026-01-02 03:04:05 UTC: its disk is slow. No write waits for it. Replace it.",
            "Node 1 is set aside. It returns by itself after 30 s without a delay; 12 s to go.",
            "Distance: a round trip from the primary to node 2 takes 80 ms. That costs each post 160 ms.",
        ];
        assert_eq!(lines(&decode(&with_delays("syncing")).expect("a cluster")), expected);
    }

    #[test]
    fn the_probation_of_an_offline_node_has_not_begun() {
        let response = with_delays("offline");
        let cluster = decode(&response).expect("a cluster");
        let expected = "Node 1 is offline. Once it answers, it returns after 30 s without a delay.";
        assert_eq!([1, 2].map(|node| probation_of(&cluster, node)), [Some(expected.to_owned()), None]);
    }
}
