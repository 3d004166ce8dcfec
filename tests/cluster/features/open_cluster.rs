//! A cluster without accounts that other machines can reach says so, until the manual's command closes it.

use crate::support::client_port::{self, PASSWORD, restart_with};
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::BINARY;
use crate::support::site::Ended;
use serde_json::json;
use std::path::Path;
use std::process::Command;

fn is_exposed(cluster: &Cluster) -> bool {
    client_port::get(cluster, "/v1/session", &[("Lockstep-User", "bob")]).json["exposed"] == true
}

/// Runs the part of the command that runs in the gateway's container, also with a gateway's settings.
fn close_as_the_manual_says(cluster: &Cluster) -> Ended {
    let (_, rest) = include_str!("../../../docs/start/containers.md").split_once("sh -c '").expect("the command");
    let (script, _) = rest.split_once('\'').expect("its end");

    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", script]).env("PATH", Path::new(BINARY).parent().expect("a folder"));
    Ended::of(shell.env("LOCKSTEP_CONFIG", cluster.path("gateway-1.toml")))
}

#[test]
fn the_session_tells_of_an_exposed_cluster_until_it_is_closed() {
    let mut cluster = Cluster::ready(SMALL);
    assert!(!is_exposed(&cluster), "a trial");
    restart_with(&mut cluster, 0, &[("forwarding_proxies", "127.0.0.1")]);
    assert!(is_exposed(&cluster));

    let closed = close_as_the_manual_says(&cluster);
    let link = closed.is(0, &["sign-in is now required"]).split_whitespace().find(|word| word.contains("/invite#"));
    assert!(!is_exposed(&cluster));

    let secret = link.and_then(|link| link.rsplit('/').next()).expect("a link");
    let chosen = json!({ "secret": secret, "password": PASSWORD });
    assert_eq!(client_port::send(&cluster, ("POST", "/v1/password"), &chosen, &[]).json["user"], "ada");
}
