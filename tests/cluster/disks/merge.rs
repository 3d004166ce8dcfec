//! A disk that fills up while the engine merges tables, at many moments of the merge. Each time the node ends, and the others go on.
//!
//! A stopped node gets pairs that nobody asks for, in tables that the engine wants to merge. The disk is too small for the merge, so the
//! engine begins it again at each start of the node. Each time there is room for a little more of it.
//!
//! Mounting the small disk needs root. A few moments are tried with the other tests. All 100 of them, with the limit of 10 s:
//!
//! ```text
//! cargo test --test cluster the_disk_fills_up_at_100_moments_of_a_merge -- --ignored --nocapture
//! ```

use super::{SOME, SmallDisk, busy_cluster_on, check};
use crate::gate::WIDE;
use crate::harness::Cluster;
use crate::load::Load;
use lockstep::node::EXIT_HALTED;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::storage::kv::{Kv, Table, TableError, WriteBatch};
use std::path::Path;
use std::time::{Duration, Instant, SystemTime};

/// How long a node may run on once its disk is full.
const END_LASTS_MAX: Duration = Duration::from_secs(10);
/// The room of the disk when it is not meant to be full.
const DISK_BYTES: u64 = 2 << 30;
/// The size of one write, which becomes one table.
const TABLE_BYTES: usize = 20 << 20;
/// More than the engine leaves unmerged.
const TABLES_MAX: u64 = 40;
const VALUE_BYTES: usize = 4_096;
/// The last moment to test, in percent of the merge's output.
const LAST_MOMENT: u64 = 90;

#[test]
fn the_disk_fills_up_at_some_moments_of_a_merge() {
    fill_up_at(3);
}

#[test]
#[ignore = "ten minutes, and needs root"]
fn the_disk_fills_up_at_100_moments_of_a_merge() {
    let Some(ends) = fill_up_at(100) else { return };
    let longest = ends.iter().map(|end| end.after).max().expect("there are moments");
    assert!(longest <= END_LASTS_MAX, "a node ran on for {longest:?} with a full disk");
}

/// How a node with a full disk ended.
struct End {
    /// The time from the full disk to the exit.
    after: Duration,
    /// The merge was the first to find no space, and not another write.
    is_of_merge: bool,
}

/// How the node ended each time; none without the right to mount.
fn fill_up_at(moments: u64) -> Option<Vec<End>> {
    let folder = tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder");
    let disk = SmallDisk::mount(folder.path(), DISK_BYTES)?;
    let (mut cluster, load) = busy_cluster_on(&disk);
    cluster.node(1).kill();
    let merged = want_merge(&disk, &cluster.data_dir(1));
    let mut ends = Vec::new();
    while (ends.len() as u64) < moments {
        let room = merged * LAST_MOMENT / 100 * ends.len() as u64 / moments;
        match fill_up_after(room, &disk, &mut cluster) {
            Some(end) => ends.push(end),
            None => drop(want_merge(&disk, &cluster.data_dir(1))),
        }
        load.wait_for_more(SOME);
    }
    report(&ends, merged);
    all_is_well_after(cluster, load);
    Some(ends)
}

fn report(ends: &[End], merged: u64) {
    let mut after: Vec<_> = ends.iter().map(|end| end.after).collect();
    after.sort();
    println!(
        "a merge of {} MiB, and a disk that was full at {} moments of it: the merge failed at {} of them, and another write first at the others; \
         the node ended after {:?} (median), {:?} (longest); the others went on each time",
        merged >> 20,
        ends.len(),
        ends.iter().filter(|end| end.is_of_merge).count(),
        after[after.len() / 2],
        after[after.len() - 1],
    );
}

/// The deterministic keys of one table. They look like idempotency keys that no client has.
fn keys(table: u64) -> impl Iterator<Item = Vec<u8>> {
    let mut random = fastrand::Rng::with_seed(table);
    (0..TABLE_BYTES / VALUE_BYTES).map(move |_| {
        let mut key = vec![b'k'; 19];
        random.fill(&mut key[1..]);
        key
    })
}

/// Writes tables until the engine's merge fails for lack of space. Returns the size of the merge in bytes.
fn want_merge(disk: &SmallDisk<'_>, directory: &Path) -> u64 {
    let mut engine = Engine::open(directory, FaultPlan::default()).expect("opens");
    for table in 0..TABLES_MAX {
        // Enough for the table and the journal, and too little for a merge of many.
        disk.resize(disk.used_bytes() + 4 * TABLE_BYTES as u64).expect("there is memory");
        if write_table(&mut engine, table).is_err() {
            drop(engine);
            disk.resize(DISK_BYTES).expect("there is memory");
            return table * TABLE_BYTES as u64;
        }
    }
    panic!("the engine merges {TABLES_MAX} tables without space");
}

fn write_table(engine: &mut Engine, table: u64) -> Result<(), TableError> {
    let mut batch = WriteBatch::default();
    for key in keys(table) {
        let mut value = vec![0; VALUE_BYTES];
        fastrand::fill(&mut value); // The engine would compress anything else.
        batch.put(Table::Store, key, value);
    }
    engine.write(batch)?;
    engine.flush()?;
    engine.write_out()
}

/// Starts the node with space for `room` bytes of the merge. `None` if the merge finished before the disk was full.
fn fill_up_after(room: u64, disk: &SmallDisk<'_>, cluster: &mut Cluster) -> Option<End> {
    let (directory, said_before) = (cluster.data_dir(1), cluster.node(1).lines().len());
    let since = SystemTime::now();
    cluster.node(1).start();
    let written = first_written_since(since, &directory);
    // The node goes on writing: the disk may hold more by now.
    while disk.resize(disk.used_bytes() + room.saturating_sub(written)).is_err() {}
    let after = runs_on_for(disk, cluster);
    disk.resize(DISK_BYTES).expect("there is memory");
    let Some(after) = after else {
        cluster.node(1).kill();
        return None;
    };
    let status = cluster.node(1).wait(WIDE);
    let lines = cluster.node(1).lines();
    let said = &lines[said_before..];
    assert!(said.contains("No space left on device"), "the log names no cause: {said}");
    // A start that fails has a code of its own.
    let is_started = said.contains("node 1 runs at");
    assert!(!is_started || status.code() == Some(EXIT_HALTED), "{status}: {said}");
    Some(End { after, is_of_merge: said.contains("Compaction failed") })
}

/// How long the node runs on once the disk is full; nothing when the disk does not become full.
fn runs_on_for(disk: &SmallDisk<'_>, cluster: &mut Cluster) -> Option<Duration> {
    let (begun, mut full_at) = (Instant::now(), None);
    while cluster.node(1).is_running() {
        if disk.free_bytes() == 0 {
            full_at.get_or_insert_with(Instant::now);
        }
        match full_at {
            Some(at) => assert!(at.elapsed() < WIDE, "the node runs on with a full disk"),
            None if begun.elapsed() > END_LASTS_MAX => return None,
            None => {}
        }
        std::thread::sleep(Duration::from_millis(1));
    }
    Some(full_at.map_or(Duration::ZERO, |at| at.elapsed()))
}

/// Waits until the merge has begun. Returns the bytes that it has written by then.
fn first_written_since(since: SystemTime, directory: &Path) -> u64 {
    let begun = Instant::now();
    loop {
        let written = written_since(directory, since);
        if written > 0 {
            return written;
        }
        assert!(begun.elapsed() < WIDE, "no merge begins");
        std::thread::sleep(Duration::from_millis(1));
    }
}

/// The total bytes of the tables that were modified after `since`.
fn written_since(directory: &Path, since: SystemTime) -> u64 {
    let Ok(keyspaces) = std::fs::read_dir(directory.join("engine/keyspaces")) else { return 0 };
    let tables = keyspaces.flatten().filter_map(|keyspace| std::fs::read_dir(keyspace.path().join("tables")).ok());
    // A table may be deleted meanwhile.
    let written = tables.flatten().flatten().filter_map(|table| table.metadata().ok());
    written.filter(|table| table.modified().is_ok_and(|at| at > since)).map(|table| table.len()).sum()
}

/// Deletes the filler keys, restarts the node, and runs the final check.
fn all_is_well_after(mut cluster: Cluster, load: Load) {
    let mut engine = Engine::open(&cluster.data_dir(1), FaultPlan::default()).expect("opens");
    for table in 0..TABLES_MAX {
        let mut batch = WriteBatch::default();
        keys(table).for_each(|key| batch.delete(Table::Store, key));
        engine.write(batch).and_then(|()| engine.flush()).expect("there is room again");
    }
    drop(engine);
    cluster.node(1).start();
    cluster.wait_for_members();
    load.wait_for_more(SOME);
    let told = load.finish();
    check::all_is_there_once_on_every_replica(cluster, "busy", &told);
}
