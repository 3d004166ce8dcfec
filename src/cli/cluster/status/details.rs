//! The lines of `lockstep status --details`: a row for each process, the view, and its last changes.

use super::screen;
use crate::cli::common::terminal::{bytes, moment, safe, safe_or_empty, span};
use lockstep_api::v1::cluster::state_json::{
    ChangeJson, ClusterJson, MissingGatewayJson, NodeJson, NodeState, ViewJson, WitnessJson, WitnessState,
};
use std::collections::{BTreeMap, BTreeSet};

const TITLES: [&str; 8] = ["PROCESS", "ADDRESS", "STATE", "LOG END", "APPLIED", "LAG", "DISK", ""];
const CHANGES_MAX: usize = 5;

type Row = [String; TITLES.len()];

pub fn table(cluster: &ClusterJson<'_>, width: usize) -> Vec<String> {
    let mut rows = Vec::from_iter(cluster.nodes.iter().map(|node| node_row(node, cluster.view.is_some())));
    rows.extend(cluster.witnesses.iter().map(witness_row));

    let mut listed = BTreeSet::from_iter(cluster.witnesses.iter().filter_map(|witness| witness.name.as_deref()));
    listed.extend(cluster.missing_gateways.iter().map(|gateway| gateway.name.as_str()));
    for gateway in cluster.gateways.iter().filter(|gateway| listed.insert(gateway.name)) {
        // The gateway has no witness, or the view has no free seat for that witness.
        rows.push(short_row(Some(gateway.name), Some(gateway.url), "running", "no vote".to_owned()));
    }

    let has_offline_witness = |name: &str| {
        cluster
            .witnesses
            .iter()
            .any(|witness| witness.name.as_deref() == Some(name) && witness.state == WitnessState::Offline)
    };
    rows.extend(cluster.missing_gateways.iter().filter(|gateway| !has_offline_witness(&gateway.name)).map(missing_row));
    screen::table(TITLES, &rows, width)
}

fn node_name(node: &NodeJson<'_>) -> String {
    node.id.map_or_else(|| "-".to_owned(), |id| format!("node-{id}"))
}

fn node_row(node: &NodeJson<'_>, has_view: bool) -> Row {
    // The API calls every node outside the view `offline`, also before there is a view.
    let state = match node.state {
        NodeState::Primary => "primary",
        NodeState::Replica => "replica",
        NodeState::Syncing => "syncing",
        NodeState::Drained => "drained",
        NodeState::Offline if !has_view && node.applied.is_some() => "waiting",
        NodeState::Offline => "offline",
    };
    let detail = match (&node.detail, node.state) {
        (None, _) => String::new(),
        (Some(wait), NodeState::Syncing) => wait.to_string(),
        (Some(cause), NodeState::Offline) if has_view || node.applied.is_none() => cause.to_string(),
        (Some(wait), _) => format!("waits for {wait}"),
    };

    let [log_end, applied, lag] = [node.log_end, node.applied, node.lag]
        .map(|number| number.map_or_else(|| "-".to_owned(), |number| number.to_string()));
    let disk = node
        .disk
        .as_ref()
        .map_or_else(|| "-".to_owned(), |disk| format!("{}, {} free", bytes(disk.used_bytes), bytes(disk.free_bytes)));
    [node_name(node), safe(node.address), state.to_owned(), log_end, applied, lag, disk, safe(&detail)]
}

/// A witness or a gateway has no cells about the log and the disk.
fn short_row(name: Option<&str>, address: Option<&str>, state: &str, detail: String) -> Row {
    let [name, address] = [name, address].map(|cell| safe(cell.unwrap_or("-")));
    [name, address, state.to_owned(), String::new(), String::new(), String::new(), String::new(), detail]
}

fn witness_row(witness: &WitnessJson<'_>) -> Row {
    let state = match witness.state {
        WitnessState::Voting => "voting",
        WitnessState::Waiting => "waiting",
        WitnessState::Offline => "offline",
    };
    let detail = safe_or_empty(witness.detail.as_ref().map(ToString::to_string));
    short_row(witness.name.as_deref(), Some(witness.address), state, detail)
}

fn missing_row(gateway: &MissingGatewayJson) -> Row {
    let detail = gateway.silent_ms.map_or("not heard".to_owned(), |ms| format!("silent for {}", span(ms / 1_000)));
    short_row(Some(&gateway.name), gateway.url.as_deref(), "offline", detail)
}

/// The names of the data nodes and witnesses, by the highest cluster version that their programs know.
pub fn known_versions(cluster: &ClusterJson<'_>) -> BTreeMap<u16, Vec<String>> {
    let nodes = cluster.nodes.iter().map(|node| (node.speaks, node_name(node)));
    let witnesses = cluster.witnesses.iter().map(|witness| (witness.speaks, safe_or_empty(witness.name.as_ref())));

    let mut known = BTreeMap::<u16, Vec<String>>::new();
    for (version, name) in nodes.chain(witnesses) {
        if let Some(version) = version {
            known.entry(version).or_default().push(name);
        }
    }
    known
}

/// Empty before the first view, because a node then reports the oldest cluster version.
pub fn protocol(cluster: &ClusterJson<'_>) -> Vec<String> {
    let Some(ViewJson { number, primary, replicas, witnesses }) = &cluster.view else { return Vec::new() };
    let replicas = Vec::from_iter(replicas.iter().map(u32::to_string)).join(", ");
    let witnesses = if witnesses.is_empty() { "none".to_owned() } else { safe(&witnesses.join(", ")) };

    let mut lines = vec![
        format!("Cluster id: {}", safe_or_empty(cluster.cluster_id.as_ref())),
        format!("View {number}: primary {primary}, replicas {replicas}, witnesses {witnesses}"),
    ];
    lines.extend(cluster.outlook.as_ref().map(|outlook| format!("Fault tolerance: {}.", safe(&outlook.text))));
    lines.extend(cluster.version.map(|version| format!("Cluster version: {version}")));
    for (version, names) in known_versions(cluster).into_iter().filter(|(version, _)| Some(*version) != cluster.version)
    {
        lines.push(format!("  version {version} is known by {}", names.join(", ")));
    }

    if !cluster.changes.is_empty() {
        lines.extend([String::new(), "Last view changes, the latest first:".to_owned()]);
        lines.extend(cluster.changes.iter().rev().take(CHANGES_MAX).map(change));
    }
    lines
}

fn change(ChangeJson { view, at, cause, stall_ms }: &ChangeJson) -> String {
    let stall = stall_ms.map(|ms| format!(" (stood still for {ms} ms)")).unwrap_or_default();
    format!("  {}  view {view}: {}{stall}", moment(at), safe(cause))
}

#[cfg(test)]
mod tests {
    use super::super::tests::cluster;
    use super::*;
    use crate::cli::common::responses::decode;

    #[test]
    fn a_replica_says_what_it_waits_for() {
        let mut response = cluster(&["primary", "replica", "offline"], &[]);
        response["nodes"][1]["detail"] = "a quorum".into();
        response["nodes"][2]["detail"] = "no answer".into();

        let cluster: ClusterJson<'_> = decode(&response).expect("a cluster");
        let details = cluster.nodes.iter().map(|node| node_row(node, true)).map(|[.., detail]| detail);
        assert_eq!(Vec::from_iter(details), ["", "waits for a quorum", "no answer"]);
    }
}
