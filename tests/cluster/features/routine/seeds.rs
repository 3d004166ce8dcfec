//! The processes of `lockstep init` keep their seeds.

use crate::support::gate::eventually;
use crate::support::site::{STATUS, Site};

fn wait_for_seeds(site: &Site, process: &str, machines: &[u8]) {
    let seeds = Vec::from_iter(machines.iter().map(|machine| format!("{}:7101", site.host(*machine))));
    let line = format!("seeds = {}\n", serde_json::json!(seeds));
    let file = site.path(&format!("cluster/{process}/lockstep.toml"));

    eventually(&line, || std::fs::read_to_string(&file).ok()?.contains(&line).then_some(()));
}

#[test]
fn seeds_follow_the_cluster_so_an_emptied_first_node_founds_no_second_one() {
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
        wait_for_seeds(&site, process, &[1, 2]);
    }
    site.operate(&["user", "add", "ada"]).is(0, &[]);
    site.wait_for(STATUS, 0, &["witnesses gateway-1"]);

    site.kill(&["node-1"]);
    std::fs::remove_dir_all(site.path("cluster/node-1/data")).expect("removed");
    site.start(&["node-1"]);
    site.wait_for(STATUS, 0, &["replicas 1, 2"]);
    site.operate(&["user", "list"]).is(0, &["ada"]);

    site.operate(&["remove", "node-2"]).is(0, &[]);
    wait_for_seeds(&site, "gateway-1", &[1]);
}
