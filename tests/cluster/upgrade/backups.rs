//! Restores the backups of an old release with the current program, and records them together with the answers.
//!
//! `team.rs` has the cluster that made them. A restored one must give the answers of `api-stored.txt`.

use super::finish::{copy, finish_the_upgrade};
use super::pinned::{compare, path, read, record};
use super::team::{BACKUPS, Team};
use crate::features::mistakes::set_password;
use crate::support::accounts::{Person, operate, operator};
use crate::support::files::{Uploader, stored};
use crate::support::gate::eventually;
use crate::support::process::Release::{self, Fifth, Fourth, Second, Sixth, Third, Today};
use lockstep::backup::{self, BackupError, Summary, Writer};
use lockstep_chat::{Action, ChannelName, Emoji, Post, React, Text};
use lockstep_protocol::backup::{Head, Record};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::version::OLDEST_SERVED;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

/// The folder of `lockstep set backups`, and the file with its recovery key.
const REPOSITORY: &str = "repository";
const KEY: &str = "recovery-key.txt";

/// `arguments` are those of `lockstep restore`.
fn restored(old: Release, arguments: &[&str]) -> Team {
    let mut team = Team::start(old, Today);
    team.use_token(read(team.story, "token.txt").trim().to_owned());
    if old >= Fourth {
        read(team.story, "scim-token.txt").trim().clone_into(&mut team.scim_token);
    }

    team.restore(arguments);
    assert_eq!(team.cluster.status().expect("a status")["version"], OLDEST_SERVED);
    team
}

fn restores_and_upgrades(old: Release, arguments: &[&str]) {
    let team = restored(old, arguments);
    team.read(compare);

    // Releases 2 and 3 kept the bytes of a file in the store, from where they move in the background.
    eventually("a file lies beside the store", || (!stored(&team.cluster, 1).is_empty()).then_some(()));
    finish_the_upgrade(&team.cluster);
    team.read(compare);
}

fn the_files_restore_and_upgrade(old: Release) {
    let [whole, changes] = BACKUPS.map(|name| path(old.number().expect("an old release"), name));
    restores_and_upgrades(old, &[&whole, &changes]);
}

#[test]
fn in_an_unfinished_upgrade_only_an_admin_brings_a_reactivated_or_removed_person_back() {
    let [whole, changes] = BACKUPS.map(|name| path(6, name));
    let team = restored(Sixth, &[&whole, &changes]);
    let cluster = &team.cluster;
    let token = format!("Bearer {}", team.scim_token);
    let scim = Person(cluster, &token);
    let zed = |active| json!({ "userName": "zed", "active": active });
    let state = |name: &str| {
        let all = operator(cluster, &["user", "list"]);
        let user = all["users"].as_array().into_iter().flatten().find(|user| user["handle"] == name).expect("listed");
        [user["disabled"] == true, user["has_password"] == true]
    };

    scim.does("POST", "/scim/v2/Users", &zed(true));
    set_password(cluster, "zed", "a good long password");
    for active in [false, true] {
        scim.does("PUT", "/scim/v2/Users/zed", &zed(active));
    }
    assert_eq!(state("zed"), [true, false]);
    operate(cluster, "user bring-back zed").is(0, &["zed is back"]);
    assert_eq!(state("zed"), [false, true]);

    for command in ["user add yan", "user disable yan"] {
        operate(cluster, command).is(0, &[]);
    }
    operate(cluster, "user bring-back yan").is(0, &["yan sets a password"]);
    operate(cluster, "user reset yan --stolen").is(0, &["the upgrade is unfinished", "has opened: none"]);
}

#[test]
fn the_backups_of_release_2_restore_and_upgrade() {
    the_files_restore_and_upgrade(Second);
}

#[test]
fn the_backups_of_release_3_restore_and_upgrade() {
    the_files_restore_and_upgrade(Third);
}

#[test]
fn the_backups_of_release_4_restore_and_upgrade() {
    the_files_restore_and_upgrade(Fourth);
}

#[test]
fn the_backups_of_release_5_restore_and_upgrade() {
    the_files_restore_and_upgrade(Fifth);
}

#[test]
fn the_backups_of_release_6_restore_and_upgrade() {
    the_files_restore_and_upgrade(Sixth);
}

/// Writes the incremental backup that follows `earlier`, in which ada posts and gives her post `count` different
/// reactions. Returns the id of the post.
fn write_reactions(earlier: &Path, file: &Path, count: usize) -> Timestamp {
    let mut keys_at = Timestamp(0);
    let summary = backup::read(earlier, |record| {
        if let Record::Entries(entries) = record {
            keys_at = entries.iter().filter_map(|entry| entry.keys_at()).fold(keys_at, Timestamp::max);
        }
        Ok::<_, BackupError>(())
    });
    let Summary { head, end } = summary.expect("the fixture is whole");

    let id = Timestamp(head.made_at.0 + 1_000_000);
    let channel = ChannelName::new("general").expect("a name");
    let post = Post { channel: channel.clone(), text: Text::new("Vote").expect("a text"), create_channel: false };
    let mut actions = vec![Action::from(post)];
    for number in 0..count {
        let name = Emoji::new(&format!("choice{number}")).expect("a name");
        actions.push(React { id, name, on: true, refuse_if_unchanged: false }.into());
    }

    let mut last = (end.index, end.hash);
    let mut writer = Writer::create(file, &Head { since: Some(last), ..head }, None).expect("a file");
    for (number, action) in (0..).zip(actions) {
        let operation = Operation::new(ScopedKey::new("ada", &format!("vote-{number}")).expect("a key"), action);
        let operations = vec![LoggedOperation { operation, channel: channel.clone(), at: Timestamp(id.0 + number) }];
        let batch = Batch::Operations { operations, keys_at, expire_keys_before: Timestamp(0) };
        let entry = Entry::new(last.0.next(), last.1, batch);
        last = (entry.index, entry.hash);
        writer.put(&Record::Entries(vec![entry.into()])).expect("written");
    }
    writer.finish(last, None).expect("written");
    id
}

/// Since cluster version 12, a user can give one message only 40 different reactions.
#[test]
fn an_incremental_backup_restores_an_operation_that_is_refused_today() {
    let folder = tempfile::tempdir().expect("a folder");
    let reactions = folder.path().join("reactions.backup");
    let [whole, changes] = BACKUPS.map(|name| path(2, name));
    let id = write_reactions(Path::new(&changes), &reactions, 41);

    let team = restored(Second, &[&whole, &changes, &reactions.to_string_lossy()]);
    let token = format!("Bearer {}", team.token);
    let ada = Person(&team.cluster, &token);
    let found = ada.does("GET", &format!("/v1/messages/{id}"), &Value::Null);
    assert_eq!(found["message"]["reactions"].as_array().map(Vec::len), Some(41), "{found}");

    let last_reaction = format!("/v1/messages/{id}/reactions?name=choice40");
    ada.does("DELETE", &last_reaction, &Value::Null);
    assert_eq!(ada.asks("PUT", &last_reaction, &Value::Null).code(), "too_many_reactions");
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

#[test]
#[ignore = "writes the answers and the backups of release 6 into the fixtures"]
fn record_release_6() {
    let team = Team::found(Sixth, Sixth);
    let write = |name, bytes: &[u8]| fs::write(path(team.story, name), bytes).expect("written");
    let keep = |name| write(name, &fs::read(team.cluster.path(name)).expect("the cluster has made it"));
    team.live(Sixth, record);
    BACKUPS.into_iter().for_each(keep);
    write("token.txt", format!("{}\n", team.token).as_bytes());

    // The second backup takes its files over from the first one.
    set_backups(&team, Sixth);
    team.operate(Sixth, &["backup", "--now"]);
    let repository = path(team.story, REPOSITORY);
    let _ = fs::remove_dir_all(&repository); // The first recording has none.
    copy(&team.cluster.path(REPOSITORY), Path::new(&repository));
    keep(KEY);
    write("scim-token.txt", format!("{}\n", team.scim_token).as_bytes());
}
