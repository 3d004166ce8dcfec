//! One-way and two-way partitions. Only the side with a quorum serves, nothing is lost, and no read is stale.

use crate::support::check;
use crate::support::harness::{Cluster, DEMO, Plan, gateway_name, node_name};
use crate::support::http::Client;
use crate::support::load::{Load, Outcomes};
use std::collections::BTreeSet;
use std::time::Duration;

/// The third gateway has no vote and is never cut off, so it reaches every node.
const RELAYED: Plan = Plan { relayed: true, gateways: 3, ..DEMO };
const OBSERVER: usize = 2;
const SOME: u64 = 50;

/// The three data nodes and the two gateways with their witnesses.
fn voters() -> Vec<String> {
    (1..=3).map(node_name).chain((0..2).map(gateway_name)).collect()
}

/// All voters but these.
fn all_but(names: &[String]) -> Vec<String> {
    voters().into_iter().filter(|name| !names.contains(name)).collect()
}

fn ready() -> Cluster {
    let cluster = Cluster::ready(RELAYED);
    cluster.wait_for_witnesses(2);
    cluster
}

/// `cut` gets the primary's name and isolates it. Writes must continue, and all nodes must rejoin when the links heal.
fn is_replaced(cut: impl Fn(&Cluster, &[String])) {
    let mut cluster = ready();
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    let (view, primary) = cluster.primary();
    cut(&cluster, &[node_name(primary)]);
    load.wait_for_more(SOME);
    assert!(cluster.primary().0 > view);
    cluster.links.heal();
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}

#[test]
fn a_primary_that_is_cut_off_is_replaced() {
    is_replaced(|cluster, alone| cluster.links.cut(alone, &all_but(alone)));
}

#[test]
fn a_primary_that_is_heard_but_does_not_hear_is_replaced() {
    is_replaced(|cluster, alone| cluster.links.cut_one_way(&all_but(alone), alone));
}

#[test]
fn a_primary_that_hears_but_is_not_heard_is_replaced() {
    is_replaced(|cluster, alone| cluster.links.cut_one_way(alone, &all_but(alone)));
}

#[test]
#[ignore = "half a minute or more"]
fn a_replica_with_one_cut_wire_to_the_primary_is_left_out_and_returns() {
    // The trial of R-13: the replica suspects the primary, but does not disturb the voters that still hear it.
    let mut cluster = ready();
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    let (_, primary) = cluster.primary();
    let replica = (1..=3).find(|id| *id != primary).expect("another");
    cluster.links.cut(&[node_name(primary)], &[node_name(replica)]);
    let left: BTreeSet<u32> = (1..=3).filter(|id| *id != replica).collect();
    load.wait_for_more(SOME);
    cluster.wait_for_view_of(&left);
    cluster.links.heal();
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}

#[test]
#[ignore = "a minute"]
fn any_two_voters_against_the_other_three() {
    // Section 3: any three voters that include a data node are a quorum. The other side never serves.
    let mut cluster = ready();
    let mut told = Outcomes::default();
    let all = voters();
    let pairs = (0..5).flat_map(|one| (one + 1..5).map(move |other| (one, other)));
    for (round, (one, other)) in pairs.enumerate() {
        cluster.wait_for_all();
        cluster.wait_for_witnesses(2);
        let cut_off = [all[one].clone(), all[other].clone()];
        cluster.links.cut(&cut_off, &all_but(&cut_off));
        let text = format!("split-{round:06}");
        let reply = cluster.post("general", &text);
        assert_eq!(reply.status, 201, "{}", reply.json);
        told.acked.push((text, reply.json["message"]["id"].as_str().expect("an id").to_owned()));
        // An isolated primary may still believe that it serves, but it cannot confirm a read.
        (0..3).for_each(|gateway| a_read_is_refused_or_fresh(&cluster, gateway, &told));
        cluster.links.heal();
        println!("{cut_off:?} were cut off, and the others served");
    }
    check::all_is_there_once_on_every_replica(cluster, "general", &told);
}

fn a_read_is_refused_or_fresh(cluster: &Cluster, gateway: usize, told: &Outcomes) {
    let mut client = Client::new(cluster.client_ports[gateway]).with_timeout(Duration::from_secs(2));
    let reply = client.get("/v1/channels/general/messages?limit=1");
    let newest = &told.acked.last().expect("one was acknowledged").0;
    let fresh = |text: &serde_json::Value| *text == newest.as_str();
    match reply {
        Ok(reply) => assert!(reply.status == 503 || fresh(&reply.json["messages"][0]["text"]), "stale: {}", reply.json),
        Err(_) => assert!(gateway != OBSERVER, "who reaches everybody is answered"),
    }
}
