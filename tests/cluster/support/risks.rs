//! Reads the list of risks.

use super::accounts::Person;
use super::client_port::restart_with;
use super::harness::Cluster;
use serde_json::Value;

pub fn ids(cluster: &Cluster, token: &str) -> String {
    let list = Person(cluster, token).does("GET", "/v1/risks", &Value::Null);
    Vec::from_iter(list["risks"].as_array().expect("a list").iter().filter_map(|risk| risk["id"].as_str())).join(" ")
}

/// Restarts the gateways behind a proxy. The job runs at each start, and then only once a minute.
pub fn run_job(cluster: &mut Cluster) {
    for gateway in 0..cluster.gateways.len() {
        restart_with(cluster, gateway, &[("forwarding_proxies", "127.0.0.1")]);
    }
}
