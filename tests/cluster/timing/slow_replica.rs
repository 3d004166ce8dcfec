//! A slow node is set aside, `status` names its slow part, and the node returns by itself.

use crate::support::accounts::command;
use crate::support::check;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, SOME, node_name};
use crate::support::load::Load;
use serde_json::Value;
use std::collections::BTreeSet;
use std::time::Duration;

/// The limit is far above the noise of a busy machine, and the faults are far above the limit.
const PLAN: Plan = Plan { relayed: true, settings: "[slow_replica]\nlimit_ms = 150\nprobation_ms = 3000\n", ..DEMO };

fn is_set_aside_and_returns(mut cluster: Cluster, slow: u32, named: &str, set_fault: impl Fn(&Cluster, bool)) {
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    set_fault(&cluster, true);
    let others: BTreeSet<u32> = cluster.running().into_iter().filter(|id| *id != slow).collect();
    cluster.wait_for_view_of(&others);
    eventually("status names the slow part", || {
        let (_, said) = command(&cluster, None, &["status"]);
        let is_named = |line: &str| line.starts_with(&format!("SLOW: node {slow} at")) && line.contains(named);
        (said.lines().any(is_named) && said.contains(&format!("Node {slow} is set aside"))).then_some(())
    });
    assert!(command(&cluster, None, &["why"]).1.contains(&format!("node {slow} held writes up")));
    let (_, primary) = cluster.primary();
    let metrics = cluster.node_metrics(primary).expect("metrics");
    assert!(metrics.contains(&format!("lockstep_replica_slow{{node=\"{slow}\"}} 1")), "{metrics}");
    let row = |id: u32| cluster.status()?["nodes"].as_array()?.iter().find(|node| node["id"] == id).cloned();
    // A fast machine writes more than a slow link carries, so the node need not catch up yet.
    let applied = eventually("its row", || row(slow)?["applied"].as_u64());
    let follows = |row: &Value| row["state"] == "syncing" && row["applied"].as_u64() > Some(applied);
    eventually("it follows the log", || row(slow).filter(follows));
    load.wait_for_more(SOME);
    set_fault(&cluster, false);
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}

#[test]
fn a_secondary_with_a_slow_link_is_set_aside_and_returns() {
    let delay = |is_on: bool| Duration::from_millis(if is_on { 800 } else { 0 });
    let set_fault = |cluster: &Cluster, is_on| cluster.links.slow_down(&node_name(1), delay(is_on));
    is_set_aside_and_returns(Cluster::ready(PLAN), 1, "its network link is slow", set_fault);
}

#[test]
#[ignore = "a minute"]
fn a_primary_with_a_slow_disk_hands_over_and_returns() {
    let mut cluster = Cluster::start(PLAN);
    let file = cluster.path("flushes");
    cluster.node(3).kill();
    cluster.node(3).set_variable("LOCKSTEP_FAIL_FLUSH_WHILE", &file.to_string_lossy());
    cluster.node(3).start();
    cluster.wait_for_witnesses(2);
    cluster.wait_for_all();
    let set_fault = |cluster: &Cluster, is_on| {
        std::fs::write(cluster.path("draft"), if is_on { "500" } else { "0" }).expect("a file");
        std::fs::rename(cluster.path("draft"), &file).expect("a new name");
    };
    is_set_aside_and_returns(cluster, 3, "its disk is slow", set_fault);
}
