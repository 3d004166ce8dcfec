//! A replica that delays every write leaves the view, and returns.

use crate::support::check;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, SOME, a_replica, node_name};
use crate::support::load::Load;
use std::time::Duration;

#[test]
fn a_replica_that_holds_every_write_up_is_set_offline_and_returns() {
    // R-8, `slow_replica`.
    let mut cluster = Cluster::ready(Plan { relayed: true, ..DEMO });
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    let slow = a_replica(&mut cluster);
    cluster.links.slow_down(&node_name(slow), Duration::from_millis(200));
    let others = cluster.running().into_iter().filter(|id| *id != slow).collect();
    cluster.wait_for_view_of(&others);
    let (_, primary) = cluster.primary();
    let why = "its votes came more than 50 ms after all others for 3000 ms";
    eventually("it says why", || cluster.node(primary).lines().contains(why).then_some(()));
    load.wait_for_more(SOME);
    cluster.links.slow_down(&node_name(slow), Duration::ZERO);
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}
