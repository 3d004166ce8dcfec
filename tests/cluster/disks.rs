//! Disks that fail: no space, and a flush that does not succeed. The node leaves the view, the others go on, nothing is lost.

mod merge;

use super::check;
use super::gate::WIDE;
use super::harness::{Cluster, DEMO};
use super::load::Load;
use nix::sys::statvfs::statvfs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

const SOME: u64 = 50;

/// A cluster under load. The flushes of node N fail while the file `fail-N` exists.
fn busy_cluster() -> (Cluster, Load) {
    let mut cluster = Cluster::ready(DEMO);
    for id in 1..=3 {
        let file = cluster.path(&format!("fail-{id}"));
        cluster.node(id).kill();
        cluster.node(id).set_variable("LOCKSTEP_FAIL_FLUSH_WHILE", &file.to_string_lossy());
        cluster.node(id).start();
        cluster.wait_for_all();
    }
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    (cluster, load)
}

/// Makes the node's flushes fail. The node must exit while the others serve, and rejoin once the disk works.
fn its_flush_fails(mut cluster: Cluster, load: Load, id: u32) {
    let file = cluster.path(&format!("fail-{id}"));
    std::fs::write(&file, "").expect("a file");
    let status = cluster.node(id).wait(WIDE);
    assert!(!status.success(), "a node whose flush failed must not go on: {status}");
    load.wait_for_more(SOME);
    std::fs::remove_file(&file).expect("it is there");
    cluster.node(id).start();
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}

#[test]
fn a_flush_that_fails_on_a_replica() {
    // Section 9: a failed flush is never retried. R-8: the primary goes on without the replica.
    let (mut cluster, load) = busy_cluster();
    let (_, primary) = cluster.primary();
    let replica = if primary == 1 { 2 } else { 1 };
    its_flush_fails(cluster, load, replica);
}

#[test]
fn a_flush_that_fails_on_the_primary() {
    // another takes over.
    let (mut cluster, load) = busy_cluster();
    let (_, primary) = cluster.primary();
    its_flush_fails(cluster, load, primary);
}

/// A small file system of its own in memory; unmounted when dropped.
struct SmallDisk<'a>(&'a Path);

impl<'a> SmallDisk<'a> {
    /// Without the permission to mount, prints a notice and returns `None`.
    fn mount(at: &'a Path, bytes: u64) -> Option<Self> {
        std::fs::create_dir_all(at).expect("a folder");
        let disk = Self(at);
        if disk.mount_with(&format!("size={bytes}")).is_err() {
            // The test harness would hide a `println!` of a passing test.
            let _ = std::io::stderr().write_all(b"SKIPPED a full disk: mounting a tmpfs needs root\n");
            return None;
        }
        Some(disk)
    }

    fn mount_with(&self, options: &str) -> std::io::Result<()> {
        let output = Command::new("mount").args(["-t", "tmpfs", "-o", options, "tmpfs"]).arg(self.0).output()?;
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        if output.status.success() { Ok(()) } else { Err(std::io::Error::other(said)) }
    }

    /// Fails if the disk holds more than `bytes`.
    fn resize(&self, bytes: u64) -> std::io::Result<()> {
        self.mount_with(&format!("remount,size={bytes}"))
    }

    fn free_bytes(&self) -> u64 {
        let disk = statvfs(self.0).expect("it is mounted");
        disk.blocks_free() * disk.fragment_size()
    }

    fn used_bytes(&self) -> u64 {
        let disk = statvfs(self.0).expect("it is mounted");
        (disk.blocks() - disk.blocks_free()) * disk.fragment_size()
    }

    /// Leaves no room for anything.
    fn fill(&self) {
        let written =
            std::io::copy(&mut std::io::repeat(1), &mut std::fs::File::create(self.ballast()).expect("a file"));
        assert!(written.is_err(), "the disk is full");
    }

    fn ballast(&self) -> std::path::PathBuf {
        self.0.join("ballast")
    }
}

impl Drop for SmallDisk<'_> {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(self.0).output();
    }
}

/// A cluster under load whose node 1 has its directory on this disk.
fn busy_cluster_on(disk: &SmallDisk<'_>) -> (Cluster, Load) {
    let mut cluster = Cluster::start(DEMO);
    cluster.node(1).kill();
    let own = cluster.data_dir(1);
    let _ = std::fs::remove_dir_all(&own);
    std::os::unix::fs::symlink(disk.0.join("data"), &own).expect("a link");
    std::fs::create_dir(disk.0.join("data")).expect("a folder");
    cluster.node(1).start();
    cluster.wait_for_members();
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    (cluster, load)
}

#[test]
fn a_disk_that_is_full() {
    // its node is left out, the others go on; with room again, it returns.
    let folder = tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder");
    let Some(disk) = SmallDisk::mount(folder.path(), 256 << 20) else { return };
    let (mut cluster, load) = busy_cluster_on(&disk);
    disk.fill();
    cluster.node(1).wait(WIDE);
    load.wait_for_more(SOME);
    std::fs::remove_file(disk.ballast()).expect("it is there");
    cluster.node(1).start();
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}
