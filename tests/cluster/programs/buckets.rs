//! Backups and files in the buckets of a real Garage and a real SeaweedFS.

use crate::support::accounts::operate;
use crate::support::bucket::{Bucket, READER, SECRET, WRITER};
use crate::support::files::{EDITS, MARK_BYTES, Uploader, found, noise, stored, wait_until_disks_have_only};
use crate::support::gate;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, SMALL, SMALL_WITH_EDITS};
use crate::support::http::{Client, Request};
use serde_json::json;
use std::fs;

fn takes_backups(cluster: &Cluster, bucket: &Bucket) {
    let (uploader, mark) = (Uploader::of(cluster), noise(MARK_BYTES));
    let file = uploader.post(5 << 20);
    uploader.post_message(&json!({ "text": mark }));
    fs::write(cluster.path("right"), format!("{SECRET}\r\n")).expect("written");
    let with = |key: &str, secret: &str| format!("{} --access-key {key} --secret-file {secret}", bucket.address);
    for (flags, cause) in [
        (with(&WRITER.replace('1', "9"), "right"), "does not know the access key"),
        (with(WRITER, "secret"), "the secret does not belong to the access key"),
        (with(READER, "right"), "may not write objects"),
    ] {
        operate(cluster, &format!("set backups {flags}")).is(1, &[cause, "Nothing was changed"]);
    }
    let printed = operate(cluster, &format!("set backups {}", with(WRITER, "right")));
    fs::write(cluster.path("key"), printed.is(0, &["complete and checked"])).expect("written");
    operate(cluster, "backup --now").is(0, &["complete and checked"]);
    assert!(!operate(cluster, "set --json").is(0, &[&bucket.address]).contains(SECRET));
    operate(cluster, &format!("backup check {} --key-file key", with(READER, "right")))
        .is(0, &["the backup is intact"]);
    operate(cluster, &format!("restore {} --key-file key --rehearsal --dir copy", with(READER, "right"))).is(0, &[]);
    assert_ne!(found(&cluster.path("copy"), &[&file.content]), "");
    assert_eq!(found(&bucket.path(""), &[&mark, &file.content]), "");
}

#[test]
#[ignore = "needs garage"]
fn garage_takes_backups_and_its_refusals_are_explained() {
    let cluster = Cluster::ready(SMALL);
    let mut bucket = Bucket::garage(gate::free_address());
    takes_backups(&cluster, &bucket);
    let flags = format!("--access-key {WRITER} --secret-file right");
    operate(&cluster, &format!("set backups {} {flags} --region north-1", bucket.address))
        .is(1, &["the region is wrong; use garage"]);
    operate(&cluster, &format!("set backups {}s {flags}", bucket.address)).is(1, &["the bucket does not exist"]);

    bucket.administer("bucket set-quotas team --max-size 1M");
    operate(&cluster, "backup --now").is(1, &["the bucket is full"]);
    bucket.kill();
    operate(&cluster, "backup --now").is(1, &["refused", "Earlier backups are kept"]);
    Uploader::of(&cluster).post(1_000);
    bucket.start();
    operate(&cluster, &format!("backup check {} {flags} --key-file key", bucket.address))
        .is(0, &["the backup is intact"]);
}

#[test]
#[ignore = "needs seaweedfs and curl"]
fn seaweedfs_takes_backups_and_its_refusals_are_explained() {
    takes_backups(&Cluster::ready(SMALL), &Bucket::seaweed(gate::free_address()));
}

#[test]
#[ignore = "needs seaweedfs and curl"]
fn a_bucket_with_object_lock_takes_backups() {
    let cluster = Cluster::ready(SMALL);
    let bucket = Bucket::seaweed(gate::free_address());
    bucket.lock_objects();

    takes_backups(&cluster, &bucket);
}

fn set_bucket(cluster: &Cluster, bucket: &Bucket) -> String {
    fs::write(cluster.path("right"), SECRET).expect("written");
    let command = format!("set bucket {} --access-key {WRITER} --secret-file right", bucket.address);
    operate(cluster, &command).is(0, &[]).to_owned()
}

fn takes_files(mut cluster: Cluster, mut bucket: Bucket) {
    let uploader = Uploader::of(&cluster);
    let mut files = Vec::from([2_500_000, 1_000, 1_000].map(|bytes| uploader.post(bytes)));
    operate(&cluster, "backup before.backup").is(0, &[]);
    assert!(!set_bucket(&cluster, &bucket).contains("versions"));
    wait_until_disks_have_only(&mut cluster, &[]);
    uploader.downloads(&files);
    assert_eq!(bucket.objects().len(), 5);
    assert_eq!(found(&bucket.path(""), &[&files[0].content, &files[1].content]), "");
    operate(&cluster, "backup since.backup --since before.backup").is(0, &["the changes after"]);
    operate(&cluster, "backup moved.backup").is(0, &[]);
    for (dir, backups) in [("a", "before.backup since.backup"), ("b", "moved.backup")] {
        operate(&cluster, &format!("restore {backups} --rehearsal --dir {dir}")).is(0, &[]);
        assert!(files.iter().all(|file| found(&cluster.path(dir), &[&file.content]).contains("-1\n")), "{backups}");
    }
    operate(&cluster, "export slack all.zip").is(0, &[]);
    assert!(cluster.path("all.zip").metadata().expect("a file").len() > 1_500_000);
    uploader.delete(&files.remove(2).message);
    operate(&cluster, "erase --strict").is(0, &[]);
    assert_eq!(bucket.objects().len(), 4);

    bucket.kill();
    files.push(uploader.post(1_000));
    uploader.downloads(&files[2..]);
    let path = format!("/v1/files/{}", files[1].id);
    assert_eq!(Client::new(cluster.client_ports[0]).send(&Request::new("GET", &path)).expect("an answer").status, 503);
    eventually("the problem", || {
        operate(&cluster, "status").text.contains("but the bucket for files fails").then_some(())
    });
    operate(&cluster, "set backups vault").is(1, &["has all messages, but lacks 2 files"]);
    operate(&cluster, "status").is(0, &["The last backup lacks files"]);
    operate(&cluster, "backup without.backup").is(1, &["the bucket for files fails"]);
    bucket.start();
    wait_until_disks_have_only(&mut cluster, &[]);
    operate(&cluster, "set bucket --off").is(0, &["All files are on the machines"]);
    wait_until_disks_have_only(&mut cluster, &files);
    assert_eq!(bucket.objects(), [""; 0]);
}

#[test]
#[ignore = "needs garage and curl"]
fn garage_takes_files_and_gives_them_back() {
    takes_files(Cluster::ready(SMALL_WITH_EDITS), Bucket::garage(gate::free_address()));
}

#[test]
#[ignore = "needs seaweedfs and curl"]
fn seaweedfs_takes_files_and_gives_them_back() {
    takes_files(Cluster::ready(SMALL_WITH_EDITS), Bucket::seaweed(gate::free_address()));
}

#[test]
#[ignore = "needs garage and curl"]
fn r36_a_lost_object_is_named_and_holds_up_no_other_file() {
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    let bucket = Bucket::garage(gate::free_address());
    let uploader = Uploader::of(&cluster);
    let files = [1_000, 1_000].map(|bytes| uploader.post(bytes));
    set_bucket(&cluster, &bucket);
    wait_until_disks_have_only(&mut cluster, &[]);
    bucket.delete(&bucket.objects()[0]);
    cluster.gateways[0].stop();
    cluster.gateways[0].start();
    let lost = format!("has lost or changed file {}", files[0].id);
    eventually("the problem", || operate(&cluster, "status").text.contains(&lost).then_some(()));
    operate(&cluster, "set bucket --off").is(1, &[&lost]);
    wait_until_disks_have_only(&mut cluster, &files[1..]);
    uploader.delete(&files[0].message);
    eventually("the end", || operate(&cluster, "set").text.contains("bucket: off").then_some(()));
    uploader.downloads(&files[1..]);
}

#[test]
#[ignore = "needs garage and curl"]
fn r36_a_changed_object_is_a_problem_after_its_download_until_its_file_is_deleted() {
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    let bucket = Bucket::garage(gate::free_address());
    let uploader = Uploader::of(&cluster);
    let files = [1_000, 1_000].map(|bytes| uploader.post(bytes));
    set_bucket(&cluster, &bucket);
    wait_until_disks_have_only(&mut cluster, &[]);

    bucket.replace(&bucket.objects()[0], &"x".repeat(1_000));
    let download = cluster.client(0).get(&format!("/v1/files/{}", files[0].id));
    assert_eq!(download.expect("an answer").status, 503);
    let changed = format!("has lost or changed file {}", files[0].id);
    let is_named = || operate(&cluster, "status").text.contains(&changed);
    eventually("the problem", || is_named().then_some(()));
    uploader.downloads(&files[1..]);

    uploader.delete(&files[0].message);
    eventually("its end", || (!is_named()).then_some(()));
}

#[test]
#[ignore = "needs garage and curl"]
fn r36_each_lost_object_is_named_in_turn_while_new_files_move() {
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    let bucket = Bucket::garage(gate::free_address());
    let uploader = Uploader::of(&cluster);
    let files = [1_000, 1_000].map(|bytes| uploader.post(bytes));
    set_bucket(&cluster, &bucket);
    wait_until_disks_have_only(&mut cluster, &[]);

    bucket.objects().iter().for_each(|name| bucket.delete(name));
    cluster.gateways[0].stop();
    cluster.gateways[0].start();

    for file in &files {
        let lost = format!("has lost or changed file {}", file.id);
        eventually("the problem", || operate(&cluster, "status").text.contains(&lost).then_some(()));
        uploader.post(1_000);
        wait_until_disks_have_only(&mut cluster, &[]);
        uploader.delete(&file.message);
    }
    eventually("its end", || (!operate(&cluster, "status").text.contains("has lost")).then_some(()));
}

#[test]
#[ignore = "needs seaweedfs and curl"]
fn a_bucket_that_anybody_can_read_or_list_gets_no_files() {
    let cluster = Cluster::ready(SMALL);
    fs::write(cluster.path("right"), SECRET).expect("written");

    for (action, cause) in [("Read", "anybody can read"), ("List", "anybody can list")] {
        let bucket = Bucket::public_seaweed(gate::free_address(), &[action]);
        operate(&cluster, &format!("set bucket {} --access-key {WRITER} --secret-file right", bucket.address))
            .is(1, &[cause, "Nothing was changed"]);
        assert_eq!(bucket.objects(), [""; 0]);
    }
    operate(&cluster, "set").is(0, &["bucket: off"]);
}

#[test]
#[ignore = "needs seaweedfs and curl"]
fn restore_and_erase_name_the_former_folder_until_it_is_deleted() {
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    let bucket = Bucket::seaweed(gate::free_address());
    Uploader::of(&cluster).post(1_000);
    set_bucket(&cluster, &bucket);
    wait_until_disks_have_only(&mut cluster, &[]);

    let object = bucket.objects().remove(0);
    let former = format!("{}/{}", bucket.address, object.split_once('/').expect("a folder").0);
    operate(&cluster, "backup moved.backup").is(0, &[]);
    assert!(!operate(&cluster, "restore moved.backup --rehearsal --dir copy").is(0, &[]).contains(&former));

    cluster.kill_all();
    cluster.wipe(1);
    operate(&cluster, "restore moved.backup --yes").is(0, &[&former]);
    cluster.node(1).start();
    cluster.gateways[0].start();
    operate(&cluster, "erase").is(0, &["NOT CLEANED", &former]);
    operate(&cluster, "erase --strict --json").is(1, &["former_folder", &former]);

    bucket.delete(&object);
    operate(&cluster, "erase --strict").is(0, &[]);
}

#[test]
#[ignore = "needs seaweedfs and curl"]
fn set_and_erase_name_a_bucket_that_keeps_versions() {
    const KEPT: &str = "keeps deleted files as versions";
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    let bucket = Bucket::seaweed(gate::free_address());
    bucket.keep_versions();

    let uploader = Uploader::of(&cluster);
    let file = uploader.post(1_000);
    assert!(set_bucket(&cluster, &bucket).contains(KEPT));
    wait_until_disks_have_only(&mut cluster, &[]);
    operate(&cluster, "erase --strict").is(0, &[]);

    uploader.delete(&file.message);
    operate(&cluster, "erase").is(0, &[KEPT]);
    operate(&cluster, "erase --strict").is(1, &[KEPT]);
    operate(&cluster, "set bucket --off").is(0, &[KEPT]);
    operate(&cluster, &format!("set backups {} --access-key {WRITER} --secret-file right", bucket.address))
        .is(0, &["keeps expired backups as versions"]);
}

/// Kills and restarts each process, and then the bucket. Before each kill, `progress` must change or have reached 0.
fn kill_each(cluster: &mut Cluster, bucket: &mut Bucket, progress: impl Fn(&Cluster) -> usize) {
    let mut interrupted = 0;
    for turn in 0..6 {
        let before = progress(cluster);
        let left = eventually("some progress", || Some(progress(cluster)).filter(|left| *left < before || *left == 0));
        interrupted += usize::from(left > 0);
        let process = match turn {
            0 | 1 => &mut cluster.gateways[turn as usize],
            2..5 => cluster.node(5 - turn),
            _ => {
                bucket.kill();
                bucket.start();
                continue;
            }
        };
        process.kill();
        process.start();
        eventually("a serving cluster", || operate(cluster, "set").code.filter(|code| *code == 0));
    }
    println!("{interrupted} of 6 kills came during the move");
    assert!(interrupted > 0);
}

#[test]
#[ignore = "needs garage and curl"]
fn r36_each_process_is_killed_while_files_move_to_the_bucket_and_back() {
    let mut cluster = Cluster::ready(Plan { settings: EDITS, ..DEMO });
    let mut bucket = Bucket::garage(gate::free_address());
    let uploader = Uploader::of(&cluster);
    let files = Vec::from_iter((0..200).map(|number| uploader.post(if number % 10 == 0 { 1_500_000 } else { 20_000 })));
    set_bucket(&cluster, &bucket);
    kill_each(&mut cluster, &mut bucket, |cluster| stored(cluster, 1).len());
    wait_until_disks_have_only(&mut cluster, &[]);
    uploader.downloads(&files);

    let mut off = std::process::Command::new(crate::support::process::BINARY);
    off.args(["set", "bucket", "--off", "--config"]).arg(cluster.path("node-1.toml"));
    let _off = crate::support::process::Program(off.spawn().expect("the binary starts"));
    kill_each(&mut cluster, &mut bucket, |cluster| files.len().saturating_sub(stored(cluster, 1).len()));
    eventually("the end", || operate(&cluster, "set").text.contains("bucket: off").then_some(()));
    wait_until_disks_have_only(&mut cluster, &files);
    uploader.downloads(&files);
    assert_eq!(bucket.objects(), [""; 0]);
}
