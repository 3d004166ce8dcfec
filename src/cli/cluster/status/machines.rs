//! The table of machines in `lockstep status`.

use super::{State, screen};
use crate::cli::common::terminal::{bytes, safe};
use lockstep_api::v1::cluster::state_json::{ClusterJson, NodeState};
use lockstep_api::v1::machines::MachineJson;
use lockstep_gateway::maintenance::machines::State as MachineState;

pub(super) fn table(state: &State<'_>, width: usize) -> Vec<String> {
    let rows = Vec::from_iter(state.machines.iter().map(|machine| row(machine, &state.cluster)));
    screen::table(["MACHINE", "STATE", "FREE DISK", "RUNS"], &rows, width)
}

fn row(machine: &MachineJson, cluster: &ClusterJson<'_>) -> [String; 4] {
    let MachineJson { name, host, .. } = machine;
    let title = if name == host { safe(host) } else { safe(&format!("{name} ({host})")) };

    let mut processes = Vec::from_iter(machine.nodes.iter().map(|id| node(*id, cluster)));
    processes.extend(machine.gateways.iter().map(|name| gateway(name, cluster)));

    let has_healthy_process = cluster.nodes.iter().any(|node| {
        node.id.is_some_and(|id| machine.nodes.contains(&id))
            && matches!(node.state, NodeState::Primary | NodeState::Replica)
    });
    let state = match machine.state {
        MachineState::Healthy => "healthy",
        MachineState::Slow => "slow",
        MachineState::SetAside => "set aside",
        MachineState::Joining => "joining",
        MachineState::Drained => "drained",
        MachineState::Down if has_healthy_process => "partly down",
        MachineState::Down => "down",
    };
    [title, state.to_owned(), machine.free_bytes.map(bytes).unwrap_or_default(), processes.join(", ")]
}

fn node(id: u32, cluster: &ClusterJson<'_>) -> String {
    let note = match cluster.nodes.iter().find(|node| node.id == Some(id)) {
        Some(node) if node.state == NodeState::Primary => " (primary)",
        Some(node) if node.state != NodeState::Offline || node.applied.is_some() => "",
        _ => " (offline)",
    };
    format!("node-{id}{note}")
}

fn gateway(name: &str, cluster: &ClusterJson<'_>) -> String {
    let is_missing = cluster.missing_gateways.iter().any(|gateway| gateway.name == name);
    format!("{}{}", safe(name), if is_missing { " (offline)" } else { "" })
}
