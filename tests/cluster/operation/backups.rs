//! Backups as a timer makes them, their age, and the words of `backup check` and `restore`.

use super::site::{STATUS, Site};
use crate::gate::eventually;
use crate::http::Client;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::process::Stdio;

/// The metric of the first data node, once it answers.
fn last_backup_s(site: &Site) -> i64 {
    let address = format!("{}:7201", site.host(1)).parse().expect("an address");
    let page = eventually("its metrics", || Client::new(address).get("/metrics").ok()?.text());
    let value = page.lines().find_map(|line| line.strip_prefix("lockstep_last_backup_seconds "));
    value.expect("the metric").parse().expect("whole seconds")
}

#[test]
fn a_backup_waits_for_the_data_node_and_its_age_survives_a_restart() {
    let mut site = Site::new(&[1], &[1]);
    let begun = jiff::Timestamp::now().as_second();
    // The node starts only after the command has tried in vain.
    let placeholder = TcpListener::bind((site.host(1), 7101)).expect("the port is free");
    let mut backup = site.command(&["backup", "boot.backup", "--config", "cluster/node-1/lockstep.toml"]);
    let backup = backup.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the binary starts");
    drop((placeholder.accept(), placeholder));
    site.start(&["node-1"]);
    let backup = backup.wait_with_output().expect("it ends");
    assert!(backup.status.success(), "{}", String::from_utf8_lossy(&backup.stderr));

    site.kill(&["node-1"]);
    site.start(&["node-1"]);
    site.wait_for(STATUS, 0, &["Last backup: ", " ago, at "]);
    assert!((begun..=jiff::Timestamp::now().as_second()).contains(&last_backup_s(&site)));
}

#[test]
fn an_export_or_a_failed_backup_does_not_count_as_a_backup() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    site.operate(&["export", "jsonl", "all.jsonl"]).is(0, &[]);
    site.operate(&["backup", "-"]).is(1, &["cannot go to the standard output", "Name a file"]);
    assert!(!site.path("-").exists());
    site.operate(&["backup", "no-folder/a.backup"]).is(1, &["no-folder"]);
    site.wait_for(STATUS, 0, &["Last backup: none is known"]);
    assert_eq!(last_backup_s(&site), 0);
}

#[test]
fn a_chain_of_backups_is_checked_and_restored_as_a_whole_with_a_warning() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    site.operate(&["backup", "a"]).is(0, &[]);
    site.operate(&["user", "add", "ada"]).is(0, &[]);
    site.operate(&["backup", "b", "--since", "a"]).is(0, &["the changes after"]);
    site.operate(&["backup", "c", "--since", "b"]).is(0, &["the changes after"]);
    site.init("new", &[2], &[2]);
    let restored = site.run(&["restore", "a", "b", "c", "--config", "new/node-1/lockstep.toml"]);
    restored.is(0, &["has everything up to entry", "WARNING", "disable these users and revoke these tokens again"]);

    site.run(&["backup", "check", "b"]).is(0, &["b is whole: the changes after"]);
    site.run(&["backup", "check", "a", "b", "c"]).is(0, &["3 backups are whole", "everything up to entry"]);
    site.run(&["backup", "check", "a", "c"]).is(1, &["c goes on after entry"]);
}

#[test]
fn only_the_owner_can_read_a_new_or_an_earlier_data_directory() {
    let mut site = Site::new(&[1], &[1]);
    let (data, engine) = (site.path("cluster/node-1/data"), site.path("cluster/node-1/data/engine"));
    let mode = |path: &std::path::Path| path.metadata().expect("it exists").permissions().mode() & 0o777;
    site.start(&["node-1"]);
    site.operate(&["user", "list"]).is(0, &[]);
    assert_eq!(mode(&data), 0o700);
    site.kill(&["node-1"]);
    std::fs::set_permissions(&engine, PermissionsExt::from_mode(0o755)).expect("as release 2 left it");
    site.start(&["node-1"]);
    site.operate(&["user", "list"]).is(0, &[]);
    assert_eq!(mode(&engine), 0o700);
}
