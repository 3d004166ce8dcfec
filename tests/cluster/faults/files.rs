//! The bytes of files under crashes, damage and joins.

use crate::support::accounts::{command, lockstep, operator};
use crate::support::files::{
    EDITS, MARK_BYTES, Posted, Uploader, copy_of, found, has_whole, noise, stored, wait_until_disks_have_only,
};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, a_replica};
use std::fs::File;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

const PLAN: Plan = Plan { settings: EDITS, ..DEMO };
const LARGE: usize = 3_500_000;

/// Kills each process at a random moment, and starts it again.
fn kill_each(cluster: &mut Cluster, progress: &AtomicUsize) {
    for victim in 0..5 {
        let before = progress.load(Ordering::Relaxed);
        eventually("another file", || (progress.load(Ordering::Relaxed) > before).then_some(()));
        std::thread::sleep(Duration::from_millis(fastrand::u64(0..100)));
        let process = if victim < 2 { &mut cluster.gateways[victim] } else { cluster.node(victim as u32 - 1) };
        process.kill();
        process.start();
        cluster.wait_for_members();
    }
}

fn uploads_and_deletions_survive(rounds: usize) {
    let mut cluster = Cluster::ready(PLAN);
    let (uploader, progress, is_over) = (Uploader::of(&cluster), AtomicUsize::new(0), AtomicBool::new(false));
    let upload = || {
        let mut kept: Vec<Posted> = Vec::new();
        while !is_over.load(Ordering::Relaxed) {
            kept.push(uploader.post(fastrand::usize(1..LARGE)));
            if kept.len() > 4 {
                uploader.delete(&kept.swap_remove(fastrand::usize(..kept.len())).message);
            }
            progress.fetch_add(1, Ordering::Relaxed);
        }
        kept
    };
    let kept = std::thread::scope(|scope| {
        let threads = [scope.spawn(upload), scope.spawn(upload)];
        let kills = std::panic::AssertUnwindSafe(|| (0..rounds).for_each(|_| kill_each(&mut cluster, &progress)));
        let killed = std::panic::catch_unwind(kills);
        is_over.store(true, Ordering::Relaxed);
        killed.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        threads.map(|thread| thread.join().expect("no request has failed")).concat()
    });
    cluster.wait_for_members();
    for (node, file) in (1..=3).flat_map(|node| kept.iter().map(move |file| (node, file))) {
        assert!(has_whole(&cluster, node, file), "the replica {node} lacks file {}", file.id);
    }
    uploader.downloads(&kept);
    wait_until_disks_have_only(&mut cluster, &kept);
    println!("{} uploads and {} kills", progress.into_inner(), 5 * rounds);
}

#[test]
fn confirmed_files_survive_the_kill_of_each_process_and_no_stray_bytes_stay() {
    uploads_and_deletions_survive(1);
}

#[test]
#[ignore = "a minute"]
fn confirmed_files_survive_many_kills() {
    uploads_and_deletions_survive(12);
}

fn damage(cluster: &Cluster, node: u32, file: &Posted, chunk: u64) {
    let copy = File::options().write(true).open(copy_of(cluster, node, file).expect("a copy")).expect("it opens");
    copy.write_all_at(b"-rot-", (chunk << 20) + 7).expect("written");
}

#[test]
#[ignore = "half a minute or more"]
fn a_damaged_copy_and_a_deleted_one_return_and_downloads_stay_right() {
    let mut cluster = Cluster::ready(PLAN);
    let uploader = Uploader::of(&cluster);
    let files = [uploader.post(LARGE), uploader.post(LARGE)];
    damage(&cluster, 1, &files[0], 1);
    std::fs::remove_file(copy_of(&cluster, 2, &files[0]).expect("a copy")).expect("removed");
    uploader.downloads(&files);
    wait_until_disks_have_only(&mut cluster, &files);

    // No copy is whole, but each chunk is somewhere.
    (1..=3).for_each(|node| damage(&cluster, node, &files[1], node.into()));
    let (is_good, said) = command(&cluster, None, &["verify"]);
    assert!(!is_good && said.contains("1 of 2 are DAMAGED OR MISSING") && said.contains(&files[1].id), "{said}");
    wait_until_disks_have_only(&mut cluster, &files);
    assert_eq!(operator(&cluster, &["verify"])["nodes"][2]["files"]["count"], 2);
}

#[test]
#[ignore = "half a minute or more"]
fn a_lost_file_is_named_and_stops_neither_a_join_nor_a_backup() {
    let mut cluster = Cluster::ready(PLAN);
    let uploader = Uploader::of(&cluster);
    let [lost, whole] = [uploader.post(LARGE), uploader.post(LARGE)];
    (1..=3).for_each(|node| damage(&cluster, node, &lost, 2));
    assert!(cluster.client(0).get(&format!("/v1/files/{}", lost.id)).is_err(), "the download breaks off");
    let warning = format!("no replica has intact: 1, such as {}", lost.id);
    eventually("a warning", || command(&cluster, None, &["status"]).1.contains(&warning).then_some(()));
    cluster.add_node(4);
    cluster.wait_for_members();
    assert!(has_whole(&cluster, 4, &whole));
    let (is_done, said) = command(&cluster, None, &["backup", &cluster.path("a.backup").to_string_lossy()]);
    assert!(is_done && said.contains(&format!("no replica has file {} intact", lost.id)), "{said}");
    uploader.delete(&lost.message);
    wait_until_disks_have_only(&mut cluster, &[whole]);
    assert_eq!(lockstep(&cluster, &["verify"]).0, Some(0));
}

#[test]
#[ignore = "half a minute or more"]
fn a_node_is_listed_only_with_all_files_and_keeps_those_that_it_has_fetched() {
    let mut cluster = Cluster::ready(PLAN);
    let uploader = Uploader::of(&cluster);
    let mut files = vec![uploader.post(LARGE), uploader.post(LARGE)];
    let node = a_replica(&mut cluster);
    cluster.node(node).kill();
    uploader.delete(&files.remove(0).message);
    files.extend((0..12).map(|_| uploader.post(LARGE)));
    cluster.node(node).start();
    eventually("a part of the files", || (stored(&cluster, node).len() > 2).then_some(()));
    cluster.node(node).kill();
    let written_at = |cluster: &Cluster, file: &Posted| {
        copy_of(cluster, node, file)
            .and_then(|path| path.metadata().ok())
            .map(|known| (known.ctime(), known.ctime_nsec()))
    };
    let before = Vec::from_iter(files.iter().filter_map(|file| Some((file.clone(), written_at(&cluster, file)?))));
    // With the log cut, the node needs a snapshot.
    files.push(uploader.post(1));
    assert_eq!(lockstep(&cluster, &["erase"]).0, Some(1));
    cluster.node(node).start();
    cluster.wait_for_members();
    assert!(cluster.node(node).lines().contains("sends a snapshot"));
    assert!(files.iter().all(|file| has_whole(&cluster, node, file)));
    assert!(before.iter().all(|(file, at)| written_at(&cluster, file) == Some(*at)), "a file was fetched twice");
    wait_until_disks_have_only(&mut cluster, &files);
}

#[test]
#[ignore = "half a minute or more"]
fn a_replica_that_cannot_store_files_is_named_and_still_erases_texts() {
    let cluster = Cluster::ready(PLAN);
    let (uploader, folder) = (Uploader::of(&cluster), cluster.data_dir(1).join("files"));
    std::fs::write(&folder, "no folder").expect("written");
    let status = || command(&cluster, None, &["status"]).1;
    std::thread::scope(|scope| {
        let upload = scope.spawn(|| uploader.post(5));
        let said = eventually("a warning", || Some(status()).filter(|said| said.contains("cannot store files")));
        assert!(said.contains("node 1 could not store its last file: Not a directory"), "{said}");
        let text = noise(MARK_BYTES);
        uploader.delete(&uploader.post_message(&serde_json::json!({"text": text})));
        assert!(command(&cluster, None, &["erase"]).1.contains("node 1: NOT ERASED: Not a directory"));
        assert_eq!(found(&cluster.data_dir(1), &[&text]), "");
        std::fs::remove_file(&folder).expect("removed");
        assert!(has_whole(&cluster, 1, &upload.join().expect("the upload ends")));
    });
    assert!(!status().contains("store files"));
}

#[test]
#[ignore = "half a minute or more"]
fn a_last_resort_names_the_file_that_the_only_node_lacks() {
    let mut cluster = Cluster::ready(PLAN);
    let file = Uploader::of(&cluster).post(5);
    cluster.wait_for_all();
    cluster.post("general", "the entry of the file is now known as committed");
    cluster.kill_all();
    std::fs::remove_file(copy_of(&cluster, 1, &file).expect("a copy")).expect("removed");
    let (_, said) = command(&cluster, None, &["recover"]);
    assert!(said.contains("It may LACK FILES"), "{said}");
    cluster.node(1).start();
    let (is_done, said) = command(&cluster, None, &["backup", &cluster.path("a").to_string_lossy(), "--last-resort"]);
    assert!(is_done && said.contains(&format!("no replica has file {} intact", file.id)), "{said}");
}
