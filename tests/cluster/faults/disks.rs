//! Disks that fail: no space, and a flush that does not succeed. The node leaves the view, the others go on, nothing is lost.

use crate::support::check;
use crate::support::gate::WIDE;
use crate::support::harness::{Cluster, DEMO};
use crate::support::load::Load;
use crate::support::small_disk::SmallDisk;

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
