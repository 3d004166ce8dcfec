//! `status`, `why`, the errors of commands and the logs tell an operator what is wrong.

use crate::support::site::{Ended, STATUS, Site};

#[test]
fn a_closed_cluster_that_lost_two_machines_names_the_missing_voters() {
    let mut site = Site::new(&[1, 2, 3], &[1, 2]);
    site.start(&["node-1", "node-2", "node-3", "gateway-1", "gateway-2"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    let whole = ["any two data nodes may fail at once", "High availability: any one of the 3 machines may fail"];
    site.wait_for(STATUS, 0, &whole);
    assert!(!site.operate(&["why"]).is(0, &["founded"]).contains("Now:"));

    site.kill(&["node-2", "gateway-2", "node-3", "gateway-1"]);
    site.start(&["gateway-1"]);
    let waits = "cannot form a quorum: waiting for node 2, or for node 3, or for gateway-2";
    site.wait_for(STATUS, 2, &["NOT SERVING", waits]);
    site.wait_for(&["why", "--config", "cluster/gateway-1/lockstep.toml"], 0, &["founded", &format!("Now: {waits}")]);
    let address = format!("{}:7101: cannot be reached", site.host(3));
    site.wait_for_line("node-1", &[waits, &address]);
    let remove = ["remove", "node-3", "--patience", "1", "--config", "cluster/node-1/lockstep.toml"];
    site.wait_for(&remove, 1, &[waits, &address]);
}

#[test]
fn status_says_that_a_cluster_has_not_started_yet() {
    let mut site = Site::new(&[1, 2], &[1]);
    site.operate(&["status"]).is(2, &["NOT SERVING: no data node answers"]);
    site.start(&["node-1"]);
    let status =
        site.wait_for(STATUS, 2, &["NOT SERVING: it has not started yet", "all data nodes in `cluster.seeds`"]);
    let state = |machine| {
        let row =
            status.lines().find(|line| line.split_whitespace().nth(1) == Some(&format!("{}:7101", site.host(machine))));
        row.and_then(|row| row.split_whitespace().nth(2))
    };
    assert_eq!([state(1), state(2)], [Some("waiting"), Some("offline")], "{status}");
    assert!(!status.contains("upgrade") && !status.contains("View"), "{status}");
    site.start(&["node-2"]);
    site.wait_for(STATUS, 0, &["healthy"]);
}

#[test]
#[ignore = "half a minute or more"]
fn a_missing_gateway_degrades_the_cluster_until_it_is_removed() {
    // The view has room for one witness, and the first has a machine of its own. The others are known only by their probes.
    let mut site = Site::new(&[4, 2], &[1, 2, 3]);
    site.start(&["node-1", "node-2", "gateway-1"]);
    let gateway = |site: &Site, machine| format!("http://{}:8080", site.host(machine));
    site.wait_for(&["status", "--details", "--gateway", &gateway(&site, 1)], 0, &["witnesses gateway-1"]);
    // This gateway is silent for longer than the killed one, but has announced that.
    site.edit("gateway-3", |settings| settings.replace("[gateway]\n", "[gateway]\nrefresh_ms = 600000\n"));
    site.start(&["gateway-3"]);
    site.wait_for(&["channels", "--gateway", &gateway(&site, 3)], 0, &[]);
    site.start(&["gateway-2"]);
    site.wait_for(&["channels", "--gateway", &gateway(&site, 2)], 0, &[]);
    let status = site.operate(&["status", "--details"]).text;
    let (_, processes) = status.split_once("\nPROCESS").expect("the table of processes");
    for name in ["gateway-1 ", "gateway-2 ", "gateway-3 "] {
        assert_eq!(processes.lines().filter(|line| line.starts_with(name)).count(), 1, "{name}has one row: {status}");
    }
    site.kill(&["gateway-2"]);
    let status =
        site.wait_for(&["status", "--details", "--gateway", &gateway(&site, 1)], 1, &["degraded", "silent for"]);
    assert!(status.lines().any(|line| line.starts_with("gateway-2 ") && line.contains("offline")), "{status}");
    site.operate(&["remove", "gateway-2"]).is(0, &["had no vote"]);
    site.wait_for(STATUS, 0, &["High availability: any one of the 3 machines may fail"]);
    site.operate(&["remove", "gateway-3"]).is(1, &["still runs"]);

    // The cluster expects a gateway that has voted even after the data nodes have forgotten its probes.
    site.kill(&["gateway-3", "gateway-1"]);
    site.wait_for(STATUS, 1, &["witnesses none", "silent for"]);
    site.kill(&["node-1", "node-2"]);
    site.start(&["node-1", "node-2"]);
    site.wait_for(STATUS, 1, &["gateway-1 ", "not heard"]);
    site.operate(&["remove", "gateway-1", "--yes"]).is(0, &["removed for good"]);
    site.wait_for(STATUS, 0, &["healthy"]);
}

#[test]
fn status_does_not_show_a_removed_gateway_as_running() {
    let mut site = Site::new(&[1, 2], &[1]);
    site.start(&["node-1", "node-2", "gateway-1"]);
    site.wait_for(STATUS, 0, &["witnesses gateway-1"]);
    site.kill(&["gateway-1"]);
    site.wait_for(STATUS, 1, &["witnesses none", "silent for"]);
    site.operate(&["remove", "gateway-1", "--yes"]).is(0, &["removed for good"]);
    let status = site.wait_for(STATUS, 0, &["healthy"]);
    assert!(!status.lines().any(|line| line.starts_with("gateway-1 ")), "{status}");
}

#[test]
fn the_errors_of_a_closed_cluster_with_its_own_authority_name_their_remedy() {
    let mut site = Site::new(&[1], &[1]);
    site.init("other", &[1], &[1]);
    site.start(&["node-1", "gateway-1"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    site.wait_for(&["status", "--gateway", &format!("http://{}:8080", site.host(1))], 2, &["(unauthenticated)"]);
    let status = |authority: &str| {
        let mut command = site.command(&["status", "--gateway", &format!("https://{}:8080", site.host(1))]);
        Ended::of(command.env("SSL_CERT_FILE", site.path(authority)).env_remove("SSL_CERT_DIR"))
    };
    status("other/authority/authority.pem").is(2, &["Set SSL_CERT_FILE", "With --config FILE"]);
    status("cluster/authority-for-clients.pem").is(2, &["LOCKSTEP_TOKEN", "lockstep token create"]);
    site.run(&["status", "--help"]).is(0, &["--config", "LOCKSTEP_TOKEN", "SSL_CERT_FILE"]);
    site.wait_for(STATUS, 0, &["everything runs on one machine"]);
}

#[test]
fn a_command_names_the_address_and_the_reason_if_no_data_node_answers() {
    let mut site = Site::new(&[1], &[1]);
    site.init("other", &[1], &[1]);
    let address = format!("no data node answers ({}:7101: ", site.host(1));
    let commands = [&["upgrade"][..], &["drain", "1"], &["verify"], &["user", "list"], &["backup", "never.backup"]];
    for command in commands {
        site.operate(&[command, &["--patience", "0"]].concat()).is(1, &[&address, "cannot be reached"]);
    }
    site.start(&["node-1"]);
    let stranger = ["upgrade", "--patience", "0", "--config", "other/node-1/lockstep.toml"];
    site.wait_for(&stranger, 1, &[&address, "not signed by an authority in `cluster.tls_authority`"]);
}

#[test]
fn a_command_finds_exactly_the_named_account_or_else_one_in_another_case() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1", "gateway-1"]);
    for handle in ["Bob", "bob", "bo", "bob2", "eve"] {
        site.operate(&["user", "add", handle, "--earlier"]).is(0, &[]);
    }
    for (typed, found) in [("bob", "bob"), ("Bob", "Bob"), ("@bo", "bo"), ("EVE", "eve")] {
        assert!(site.operate(&["user", "disable", typed]).is(0, &[]).starts_with(&format!("{found} is signed out")));
    }
    site.operate(&["user", "disable", "bob1"]).is(1, &["there is no user bob1"]);
}

#[test]
fn a_gateway_of_an_earlier_cluster_counts_as_missing() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1", "gateway-1"]);
    site.wait_for(&["channels", "--gateway", &format!("http://{}:8080", site.host(1))], 0, &[]);
    site.kill(&["node-1"]);
    std::fs::remove_dir_all(site.path("cluster/node-1/data")).expect("a lost disk");
    site.start(&["node-1"]);
    site.wait_for_line("gateway-1", &["belongs to cluster", "restore a backup", "lockstep auth on"]);
    site.wait_for(STATUS, 1, &["degraded", "silent for"]);
}
