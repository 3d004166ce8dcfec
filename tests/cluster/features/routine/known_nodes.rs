//! Processes and commands find their cluster by the data nodes that they have known, when the seeds are not enough.

use crate::support::accounts::operate;
use crate::support::check::history;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO};
use crate::support::site::{STATUS, Site};
use std::collections::BTreeSet;

fn wait_for_known_nodes(site: &Site, process: &str, machines: &[u8]) {
    let expected = String::from_iter(machines.iter().map(|machine| format!("{}:7101\n", site.host(*machine))));
    let file = site.path(&format!("cluster/{process}/known-nodes"));

    eventually(&expected, || (std::fs::read_to_string(&file).ok()? == expected).then_some(()));
}

#[test]
fn an_emptied_first_node_founds_no_second_cluster_although_it_is_its_only_seed() {
    let mut site = Site::new(&[1, 2], &[3]);
    let second = format!(", \"{}:7101\"]", site.host(2));
    for process in ["node-1", "node-2", "gateway-1"] {
        site.edit(process, |text| {
            assert!(text.contains(&second), "{text}");
            text.replace(&second, "]")
        });
    }
    site.start(&["node-1", "node-2", "gateway-1"]);
    for process in ["node-1", "node-2", "gateway-1"] {
        wait_for_known_nodes(&site, process, &[1, 2]);
    }
    site.operate(&["user", "add", "ada"]).is(0, &[]);
    site.wait_for(STATUS, 0, &["witnesses gateway-1"]);

    site.kill(&["node-1"]);
    std::fs::remove_dir_all(site.path("cluster/node-1/data")).expect("removed");
    site.start(&["node-1"]);
    site.wait_for(STATUS, 0, &["replicas 1, 2"]);
    site.operate(&["user", "list"]).is(0, &["ada"]);

    site.operate(&["remove", "node-2", "--yes"]).is(0, &[]);
    wait_for_known_nodes(&site, "node-1", &[1]);
}

#[test]
fn an_added_node_is_found_after_all_seeds_have_died() {
    let mut cluster = Cluster::ready(DEMO);
    cluster.add_node(4);
    cluster.wait_for_all();
    let mut living = BTreeSet::from([1, 2, 3, 4]);
    for id in [3, 2, 1] {
        cluster.wait_for_witnesses(2.min(living.len() - 1));
        cluster.node(id).kill();
        living.remove(&id);
        cluster.post("general", &format!("without-node-{id}"));
        cluster.wait_for_view_of(&living);
    }

    for gateway in &mut cluster.gateways {
        gateway.kill();
        gateway.start();
    }
    cluster.post("general", "after-the-restart");
    for gateway in [0, 1] {
        eventually("a gateway that serves", || {
            cluster.client(gateway).get("/readyz").ok().filter(|reply| reply.status == 200)
        });
        assert_eq!(history(&mut cluster.client(gateway), "general").len(), 4);
    }
    for config in ["node-1.toml", "node-4.toml", "gateway-2.toml"] {
        let status = operate(&cluster, &format!("status --details --config {config}")).text;
        assert!(status.contains("primary 4, replicas 4"), "{config}: {status}");
        operate(&cluster, &format!("backup {config}.backup --config {config}")).is(0, &[]);
    }
}
