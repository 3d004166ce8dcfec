//! The four endpoints, and containers that are killed or paused.

use super::harness::{Cluster, node};
use crate::support::basic_endpoints::the_four_endpoints_work;
use crate::support::check;
use crate::support::load::{Load, Outcomes};
use std::time::Duration;

const WRITERS: usize = 4;
/// Enough posts to show that the cluster serves.
const SOME: u64 = 50;

#[test]
#[ignore = "needs an engine; docker/test.sh"]
fn the_four_calls_work_through_the_published_ports() {
    let mut cluster = Cluster::ready();
    cluster.client_ports.clone_from(&cluster.published);
    let mut told = the_four_endpoints_work(&cluster, 0, 1, "first-000001");
    told.acked.extend(the_four_endpoints_work(&cluster, 1, 0, "first-000002").acked);
    (1..=3).for_each(|id| assert!(cluster.health(id).starts_with("of cluster"), "node {id} is not well"));
    check::all_is_there_once_on_every_replica(cluster, "general", &told);
}

/// Runs the Docker command `before` on the primary under load. Another node must take over. The command `after` must
/// make the old primary rejoin.
fn is_replaced(before: &str, after: &str) {
    let cluster = Cluster::ready();
    let load = Load::start(&cluster.client_ports, "busy", WRITERS);
    load.wait_for_more(SOME);
    let (view, primary) = cluster.primary();
    cluster.tell(before, &[node(primary)]);
    load.wait_for_more(SOME);
    let (later, other) = cluster.primary();
    assert!(later > view && other != primary);
    cluster.tell(after, &[node(primary)]);
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    check::all_is_there_once_on_every_replica(cluster, "busy", &load.finish());
}

#[test]
#[ignore = "needs an engine; docker/test.sh"]
fn a_killed_primary_is_replaced_and_returns() {
    is_replaced("kill", "start");
}

#[test]
#[ignore = "needs an engine; docker/test.sh"]
fn a_paused_primary_is_replaced_and_returns() {
    is_replaced("pause", "unpause");
}

#[test]
#[ignore = "needs an engine; docker/test.sh"]
fn any_two_data_nodes_are_killed_at_once() {
    // Section 3: with both witnesses the last data node is a quorum, whichever it is.
    let cluster = Cluster::ready();
    let load = Load::start(&cluster.client_ports, "busy", WRITERS);
    let mut told = Outcomes::default();
    for last in 1..=3 {
        load.wait_for_more(SOME);
        cluster.wait_for_members();
        cluster.wait_for_witnesses();
        let dead: Vec<_> = (1..=3).filter(|id| *id != last).map(node).collect();
        cluster.tell("kill", &dead);
        load.wait_for_more(SOME);
        assert_eq!(cluster.primary().1, last);
        told.acked.extend(the_four_endpoints_work(&cluster, 0, 1, &format!("last-{last:06}")).acked);
        cluster.tell("start", &dead);
        std::thread::sleep(Duration::from_millis(100));
    }
    cluster.wait_for_members();
    let busy = load.finish();
    check::agrees_with_outcomes(&check::history(&mut cluster.client(0), "general"), &told);
    check::all_is_there_once_on_every_replica(cluster, "busy", &busy);
}
