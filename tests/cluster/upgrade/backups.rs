//! Restores the backups of an old release with the current program, and records them together with the answers.
//!
//! `team.rs` has the cluster that made them. A restored one must give the answers of `api-stored.txt`.

use super::finish::{copy, finish_the_upgrade};
use super::pinned::{compare, path, read, record};
use super::team::{BACKUPS, Team};
use crate::support::accounts::{Person, lockstep, operate};
use crate::support::files::Uploader;
use crate::support::process::Release::{self, Fifth, Fourth, Second, Sixth, Third, Today};
use crate::support::samples::archive;
use serde_json::json;
use std::fs;
use std::path::Path;

/// The folder of `lockstep set backups`, and the file with its recovery key.
const REPOSITORY: &str = "repository";
const KEY: &str = "recovery-key.txt";

fn restores_and_upgrades(old: Release, arguments: &[&str]) {
    let mut team = Team::start(old, Today);
    team.use_token(read(team.story, "token.txt").trim().to_owned());
    if old >= Fourth {
        read(team.story, "scim-token.txt").trim().clone_into(&mut team.scim_token);
    }

    team.restore(arguments);
    assert_eq!(team.cluster.status().expect("a status")["version"], old.version());
    team.read(compare);

    finish_the_upgrade(&team.cluster);
    team.read(compare);
}

fn the_files_restore_and_upgrade(old: Release) {
    let [whole, changes] = BACKUPS.map(|name| path(old.number().expect("an old release"), name));
    restores_and_upgrades(old, &[&whole, &changes]);
}

#[test]
fn the_backups_of_release_2_restore_with_version_9_and_upgrade() {
    the_files_restore_and_upgrade(Second);
}

#[test]
fn the_backups_of_release_3_restore_with_version_10_and_upgrade() {
    the_files_restore_and_upgrade(Third);
}

#[test]
fn the_backups_of_release_4_restore_with_version_11_and_upgrade() {
    the_files_restore_and_upgrade(Fourth);
}

#[test]
fn the_backups_of_release_5_restore_with_version_12_and_upgrade() {
    the_files_restore_and_upgrade(Fifth);
}

#[test]
fn the_backups_of_release_6_restore_with_version_13_and_upgrade() {
    the_files_restore_and_upgrade(Sixth);
}

fn team_of_version_12() -> Team {
    let mut team = Team::start(Fifth, Today);
    team.use_token(read(team.story, "token.txt").trim().to_owned());
    let [whole, changes] = BACKUPS.map(|name| path(team.story, name));
    team.restore(&[&whole, &changes]);
    team
}

#[test]
fn version_12_also_blocks_a_leaver_whom_scim_brings_back_as_somebody_else() {
    let team = team_of_version_12();
    let token = format!("Bearer {}", read(team.story, "scim-token.txt").trim());
    let scim = Person(&team.cluster, &token);
    let user = |name: &str, active: bool| json!({ "userName": "jsmith", "displayName": name, "active": active });
    scim.does("POST", "/scim/v2/Users", &user("John Smith", true));
    for active in [false, true] {
        scim.does("PUT", "/scim/v2/Users/jsmith", &user("John Smith", active));
    }

    assert_eq!(scim.asks("PUT", "/scim/v2/Users/jsmith", &user("Jane Smith", true)).status, 409);
    operate(&team.cluster, "token create jsmith script").is(1, &["disabled"]);
}

#[test]
fn an_import_into_version_12_names_the_purposes_that_must_wait_for_the_upgrade() {
    let team = team_of_version_12();
    let files = [
        ("users.json", json!([{ "id": "U9", "team_id": "T9", "name": "zora" }])),
        ("channels.json", json!([{ "id": "C9", "name": "quay", "purpose": { "value": "Ships" } }])),
        ("quay/2023-11-14.json", json!([{ "user": "U9", "ts": "1700000000.000100", "text": "hi" }])),
    ];
    let export = archive(&team.cluster.path("quay"), &files);
    let import = || lockstep(&team.cluster, &["import", "slack", &export]);

    let (code, report) = import();
    assert_eq!((code, &report["new"]), (Some(1), &json!(1)), "{report}");
    assert!(report["losses"].to_string().contains("finish the upgrade"), "{report}");

    finish_the_upgrade(&team.cluster);
    assert_eq!(import().0, Some(0));
}

fn the_repository_restores_and_upgrades(old: Release) {
    let [repository, key] = [REPOSITORY, KEY].map(|name| path(old.number().expect("an old release"), name));
    restores_and_upgrades(old, &[&repository, "--key-file", &key]);
}

#[test]
fn the_encrypted_backup_of_release_4_restores_with_its_files_and_upgrades() {
    the_repository_restores_and_upgrades(Fourth);
}

#[test]
fn the_encrypted_backup_of_release_5_restores_with_its_files_and_upgrades() {
    the_repository_restores_and_upgrades(Fifth);
}

#[test]
fn the_encrypted_backup_of_release_6_restores_with_its_files_and_upgrades() {
    the_repository_restores_and_upgrades(Sixth);
}

/// Makes the first encrypted backup. The repository and its key are in the cluster's folder.
fn set_backups(team: &Team, release: Release) {
    let key = team.secret_of(release, &["set", "backups", REPOSITORY], "AGE-SECRET-KEY-");
    fs::write(team.cluster.path(KEY), key + "\n").expect("written");
}

/// Unlike the fixtures, this repository has a file of several parts.
pub fn a_repository_restores_and_its_series_goes_on(old: Release) {
    let mut team = Team::found(old, old);
    let uploader = Uploader::of(&team.cluster);
    let mut files = vec![uploader.post(9_000_000), uploader.post(1)];
    set_backups(&team, old);
    let [repository, of_old, key] =
        [REPOSITORY, "of-old", KEY].map(|name| team.cluster.path(name).to_string_lossy().into_owned());
    copy(Path::new(&repository), Path::new(&of_old));

    team.restart_as(Today, Today);
    finish_the_upgrade(&team.cluster);
    files.push(uploader.post(1_000));
    team.operate(Today, &["backup", "--now", "--check-all"]);
    let newest = &team.cluster.command(Today, &["set"])["backups"]["made"][0];
    assert!(newest["sent_bytes"].as_u64().is_some_and(|sent| sent < 100_000), "the old parts are used: {newest}");

    for (backup, files) in [(&repository, &files[..]), (&of_old, &files[..2])] {
        team.restore(&[backup, "--key-file", &key]);
        uploader.downloads(files);
    }
}

fn record_the_answers_and_the_backups(old: Release) {
    let team = Team::found(old, old);
    let write = |name, bytes: &[u8]| fs::write(path(team.story, name), bytes).expect("written");
    let keep = |name| write(name, &fs::read(team.cluster.path(name)).expect("the cluster has made it"));
    team.live(old, record);
    BACKUPS.into_iter().for_each(keep);
    write("token.txt", format!("{}\n", team.token).as_bytes());
    if old < Fourth {
        return;
    }

    // The second backup takes its files over from the first one.
    set_backups(&team, old);
    team.operate(old, &["backup", "--now"]);
    let repository = path(team.story, REPOSITORY);
    let _ = fs::remove_dir_all(&repository); // The first recording has none.
    copy(&team.cluster.path(REPOSITORY), Path::new(&repository));
    keep(KEY);
    write("scim-token.txt", format!("{}\n", team.scim_token).as_bytes());
}

#[test]
#[ignore = "writes the answers and the backups of release 2 into the fixtures"]
fn record_release_2() {
    record_the_answers_and_the_backups(Second);
}

#[test]
#[ignore = "writes the answers and the backups of release 3 into the fixtures"]
fn record_release_3() {
    record_the_answers_and_the_backups(Third);
}

#[test]
#[ignore = "writes the answers and the backups of release 4 into the fixtures"]
fn record_release_4() {
    record_the_answers_and_the_backups(Fourth);
}

#[test]
#[ignore = "writes the answers and the backups of release 5 into the fixtures"]
fn record_release_5() {
    record_the_answers_and_the_backups(Fifth);
}

#[test]
#[ignore = "writes the answers and the backups of release 6 into the fixtures"]
fn record_release_6() {
    record_the_answers_and_the_backups(Sixth);
}
