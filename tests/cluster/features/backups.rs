//! Backups as a timer makes them, their age, and the words of `backup check` and `restore`.

use crate::support::gate::eventually;
use crate::support::http::Client;
use crate::support::site::{Ended, STATUS, Site};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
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
    site.operate(&["export", "jsonl", "-"]).is(1, &["an export cannot go to the standard output"]);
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
    let restored = site.run(&["restore", "a", "b", "c", "--config", "new/node-1/lockstep.toml", "--yes"]);
    restored.is(0, &["has everything up to entry", "no data newer than the backup", "revoke it again"]);

    site.run(&["backup", "check", "b"]).is(0, &["b is intact: the changes after"]);
    site.run(&["backup", "check", "a", "b", "c"]).is(0, &["3 backups are intact", "everything up to entry"]);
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

#[test]
fn a_node_that_may_have_missed_writes_is_copied_only_as_the_last_resort() {
    let mut site = Site::new(&[1, 2, 3], &[1]);
    site.start(&["node-1", "node-2", "node-3"]);
    site.wait_for(STATUS, 0, &["replicas 1, 2, 3"]);
    site.kill(&["node-1"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    site.kill(&["node-2", "node-3"]);
    site.start(&["node-1"]);
    site.wait_for(STATUS, 2, &["replicas 1, 2, 3", "Last backup: none"]);

    site.operate(&["backup", "a", "--patience", "1"]).is(1, &["cannot form a quorum", "--last-resort"]);
    assert!(!site.path("a").exists());
    for command in [&["backup", "a"][..], &["export", "jsonl", "b"]] {
        site.operate(&[command, &["--last-resort"]].concat()).is(0, &["CONFIRMED WRITES MAY BE MISSING"]);
    }
    site.operate(&["status"]).is(2, &["Last backup: none"]);
    site.start(&["node-2", "node-3"]);
    site.wait_for(STATUS, 0, &["healthy"]);
    assert!(!site.operate(&["backup", "c", "--last-resort"]).is(0, &[]).contains("WARNING"));
}

#[test]
fn a_bare_name_means_the_public_channel_and_a_title_of_several_is_refused() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1", "gateway-1"]);
    site.operate(&["user", "add", "ada"]).is(0, &[]);
    site.operate(&["auth", "on"]).is(0, &[]);
    let (token, gateway) = (site.operate(&["token", "create", "ada", "test"]).text, format!("{}:8080", site.host(1)));
    let as_ada = |arguments: &[&str]| {
        let ended = Ended::of(site.command(arguments).args(["--gateway", &gateway]).env("LOCKSTEP_TOKEN", &token));
        ended.is(0, &[]).to_owned()
    };
    as_ada(&["channels", "--create", "plans"]);
    as_ada(&["post", "plans", "public"]);
    for title in ["Plans", "board", "board", "Our trip"] {
        as_ada(&["conversations", "--create", title]);
    }
    let listed = site.operate(&["user", "channels"]).text;
    let private = listed.lines().find_map(|line| line.strip_suffix("  Plans  @ada")).expect("its generated name");

    let export = |file: &str, name: &str| site.operate(&["export", "jsonl", file, "--private", "--channel", name]);
    let both = ["'#plans'", private];
    assert!(site.operate(&["retain", "plans", "30"]).is(0, &both).contains("plans keeps"));
    assert!(site.operate(&["webhook", "create", "plans", "--json"]).is(0, &both).contains(r#""plans""#));
    assert!(site.operate(&["user", "admit", "ada", "plans"]).is(0, &both).contains("ada is a member of plans"));
    assert!(export("e", "plans").is(0, &both).contains("1 messages of 1 channels"));
    assert_eq!(export("a", "board").is(1, &["several private channels"]).matches("  board  @ada").count(), 2);

    site.operate(&["retain", "#plans", "30"]).is(0, &["plans keeps"]);
    site.operate(&["retain", "#board", "30"]).is(1, &["there is no channel #board"]);
    site.operate(&["retain", "#our trip", "30"]).is(1, &["there is no channel"]);
    site.operate(&["retain", private, "30"]).is(0, &[private]);
    export("b", "#plans").is(0, &["1 messages of 1 channels"]);
    export("c", "our trip").is(0, &["0 messages of 1 channels", "this means the private one", "Our trip"]);
    site.operate(&["export", "jsonl", "d", "--channel", "plans"]).is(0, &["1 messages of 1 channels"]);
    site.operate(&["webhook", "create", "#board"]).is(1, &["there is no channel #board"]);

    as_ada(&["channels", "--create", "board"]);
    export("f", "board").is(1, &["matches both a public and a private channel", "'#board'"]);
}

/// The signal can arrive at any step, so the test tries many moments.
#[test]
fn an_interrupted_export_reports_no_damage() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    let has_work_folder = || {
        let mut names = std::fs::read_dir(site.path("")).expect("the folder").flatten().map(|entry| entry.file_name());
        names.any(|name| name.to_string_lossy().starts_with("lockstep-export-"))
    };
    for delay_ms in 0..30 {
        let file = format!("{delay_ms}.zip");
        let mut command = site.command(&["export", "slack", &file, "--config", "cluster/node-1/lockstep.toml"]);
        let mut export = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the binary starts");
        while !has_work_folder() {
            if export.try_wait().expect("its status").is_some() {
                break;
            }
            std::thread::yield_now();
        }
        std::thread::sleep(std::time::Duration::from_millis(delay_ms));
        if export.try_wait().expect("its status").is_none() {
            kill(Pid::from_raw(export.id().cast_signed()), Signal::SIGTERM).expect("it was not reaped");
        }
        let output = export.wait_with_output().expect("it ends");
        let said = String::from_utf8_lossy(&output.stderr);
        let errors: Vec<_> = said.lines().filter(|line| line.starts_with("lockstep:")).collect();
        let interrupted = ["lockstep: the export was interrupted, and its temporary files are removed"];
        assert_eq!(errors, if output.status.success() { &[][..] } else { &interrupted }, "{:?}", output.status);
        assert!(site.path(&file).exists() == output.status.success() && !has_work_folder(), "{said}");
    }
}

#[test]
fn a_node_does_not_begin_an_empty_cluster_after_an_interrupted_restore() {
    let site = Site::new(&[1], &[1]);
    std::fs::create_dir_all(site.path("cluster/node-1/data/restoring")).expect("as a killed restore leaves it");
    let started = site.run(&["node", "--config", "cluster/node-1/lockstep.toml"]);
    started.is(1, &["is not finished", "run `lockstep restore` again"]);
}

#[test]
fn recover_leaves_no_file_that_the_nodes_user_cannot_open() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1"]);
    site.operate(&["auth", "on"]).is(0, &[]);
    site.kill(&["node-1"]);
    // This fails unless root runs the test. The owner is then the test's own user.
    let _ = std::process::Command::new("chown").args(["-R", "65534:65534"]).arg(site.path("")).output();
    site.run(&["recover", "--config", "cluster/node-1/lockstep.toml"]).is(2, &["Nothing was changed"]);
    let data = site.path("cluster/node-1/data");
    let owner = data.metadata().expect("a directory").uid().to_string();
    let foreign = std::process::Command::new("find").arg(data).args(["!", "-uid", &owner]).output().expect("find");
    assert_eq!(String::from_utf8_lossy(&foreign.stdout), "");
}
