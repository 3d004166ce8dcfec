//! Files during an upgrade. Up to release 3 they lie in the store, and move beside it afterwards. They can be read all
//! the time.

use super::finish::finish_the_upgrade;
use super::rolling::{End, Rolling};
use crate::support::accounts::command;
use crate::support::files::{Posted, Uploader, stored, wait_until_disks_have_only};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::Release::{self, Today};
use lockstep_peer::disk::used_bytes;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

const FILE_BYTES: usize = 3_000_000;
const UPLOAD_PAUSE: Duration = Duration::from_millis(500);

pub fn move_out_of_the_store(old: Release) {
    let mut rolling = Rolling::start(old);
    let uploader = Uploader::of(&rolling.cluster);
    let mut files = Vec::from_iter((0..40).map(|number| uploader.post(FILE_BYTES - number)));
    let folder = tempfile::tempdir().expect("a folder");
    let backup = folder.path().join("old.backup").to_string_lossy().into_owned();
    rolling.cluster.command(old, &["backup", &backup]);
    rolling.replace_all(Today, End::Stopped);
    files.push(uploader.post(FILE_BYTES));
    assert!(stored(&rolling.cluster, 1).is_empty(), "the old release could still take the cluster back");

    let cluster = &mut rolling.cluster;
    finish_the_upgrade(cluster);
    for (node, moved) in [(3, 2), (1, 12), (2, 22), (3, 32)] {
        eventually("the move goes on", || (stored(cluster, node).len() > moved).then_some(()));
        cluster.node(node).kill();
        cluster.node(node).start();
        uploader.downloads(&files[moved - 2..moved + 4]);
        cluster.wait_for_members();
    }
    uploader.delete(&files.remove(40).message);
    wait_until_disks_have_only(cluster, &files);
    uploader.downloads(&files);
    for node in 1..=3 {
        let is_freed = || used_bytes(&cluster.data_dir(node).join("engine/keyspaces")) < 10 * FILE_BYTES as u64;
        eventually("the room of the parts is free", || is_freed().then_some(()));
    }
    let authorization = cluster.authorization.clone();
    rolling.finish();
    restore_and_upgrade(&backup, authorization, &files);
}

fn restore_and_upgrade(backup: &str, authorization: Option<String>, files: &[Posted]) {
    Today.is_next();
    let mut cluster = Cluster::ready(SMALL);
    cluster.kill_all();
    cluster.wipe(1);
    cluster.command(Today, &["restore", backup]);
    cluster.authorization = authorization;
    cluster.node(1).start();
    cluster.gateways[0].start();
    Uploader::of(&cluster).downloads(files);
    for former in ["node-2", "node-3", "gateway-2"] {
        let (is_done, said) = command(&cluster, None, &["remove", former, "--yes"]);
        assert!(is_done, "{said}");
    }
    finish_the_upgrade(&cluster);
    wait_until_disks_have_only(&mut cluster, files);
}

/// For a release with files beside the store. Old and new processes send the bytes to each other.
pub fn reach_every_disk_at_each_step(old: Release) {
    let mut rolling = Rolling::start(old);
    let uploader = Uploader::of(&rolling.cluster);
    let (end, ended) = mpsc::channel::<()>();
    let uploads = std::thread::spawn(move || {
        let mut files = Vec::new();
        while ended.recv_timeout(UPLOAD_PAUSE) == Err(RecvTimeoutError::Timeout) {
            files.push(uploader.post(FILE_BYTES / 2));
            uploader.downloads(&files[files.len() - 1..]);
        }
        files
    });

    for release in [Today, old, Today] {
        rolling.replace_all(release, End::Stopped);
    }
    finish_the_upgrade(&rolling.cluster);
    drop(end);

    let files = uploads.join().expect("no upload fails");
    assert!(files.len() > 3, "the uploads ran beside the upgrade");
    wait_until_disks_have_only(&mut rolling.cluster, &files);
    Uploader::of(&rolling.cluster).downloads(&files);
    rolling.finish();
}
