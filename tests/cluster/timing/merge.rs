//! A disk that fills up while the engine merges tables, at many moments of the merge. Each time the node ends, and the others go on.
//!
//! A stopped node gets pairs that nobody asks for, in tables that the engine wants to merge. The disk is always too
//! small for the merge, so the engine begins it again at each start. Each time there is room for a little more of it.
//!
//! Only the tables are on the small disk, and its size is set while the node is stopped. So neither the journal nor the
//! speed of the machine affects where the merge fails.
//!
//! Mounting the small disk needs root. A few moments are tried with the other tests. All 100 of them, with the limit of 10 s:
//!
//! ```text
//! cargo test --test cluster the_disk_fills_up_at_100_moments_of_a_merge -- --ignored --nocapture
//! ```

use crate::support::check;
use crate::support::gate::WIDE;
use crate::support::harness::{Cluster, DEMO, SOME};
use crate::support::load::Load;
use crate::support::small_disk::SmallDisk;
use lockstep::node::EXIT_HALTED;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::storage::kv::{Kv, Table, TableError, WriteBatch};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// How long a node may run on once its disk is full.
const END_LASTS_MAX: Duration = Duration::from_secs(10);
/// The room of the disk when it is not meant to be full.
const DISK_BYTES: u64 = 512 << 20;
/// The size of one write, which becomes one table.
const TABLE_BYTES: usize = 4 << 20;
/// The engine moves the first table to its last level, and merges all when 8 more are waiting.
const TABLES: u64 = 9;
/// About the size of the merge's input, and of its output.
const MERGE_BYTES: u64 = TABLES * TABLE_BYTES as u64;
const VALUE_BYTES: usize = 4_096;
/// The first and the last moment to test, in percent of the merge's output. The first leaves room for other tables.
const FIRST_MOMENT: u64 = 5;
const LAST_MOMENT: u64 = 90;

#[test]
#[ignore = "half a minute or more"]
fn the_disk_fills_up_at_some_moments_of_a_merge() {
    fill_up_at(3);
}

#[test]
#[ignore = "some minutes, and needs root"]
fn the_disk_fills_up_at_100_moments_of_a_merge() {
    let Some(ends) = fill_up_at(100) else { return };
    let longest = ends.iter().map(|end| end.after).max().expect("there are moments");
    assert!(longest <= END_LASTS_MAX, "a node ran on for {longest:?} with a full disk");
}

/// How a node with a full disk ended.
struct End {
    /// The time from the full disk to the exit.
    after: Duration,
    /// The node had finished its start.
    had_started: bool,
}

/// How the node ended each time; none without the right to mount.
fn fill_up_at(moments: u64) -> Option<Vec<End>> {
    let folder = tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder");
    let disk = SmallDisk::mount(folder.path(), DISK_BYTES)?;
    let mut cluster = Cluster::ready(DEMO);
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    cluster.node(1).kill();
    move_tables(&cluster.data_dir(1), &disk);
    let before = disk.used_bytes();
    let leave_space =
        |percent: u64| disk.resize(before + MERGE_BYTES * (100 + percent) / 100).expect("there is memory");
    leave_space(FIRST_MOMENT);
    want_merge(&cluster.data_dir(1));
    let mut ends = Vec::new();
    for moment in 0..moments {
        leave_space(FIRST_MOMENT + (LAST_MOMENT - FIRST_MOMENT) * moment / (moments - 1));
        ends.push(fail_to_merge(&disk, &mut cluster));
        load.wait_for_more(SOME);
    }
    report(&ends);
    disk.resize(DISK_BYTES).expect("there is memory");
    all_is_well_after(cluster, load);
    Some(ends)
}

fn report(ends: &[End]) {
    let mut after: Vec<_> = ends.iter().map(|end| end.after).collect();
    after.sort();
    println!(
        "a merge of {} MiB failed at {} moments, {} of them after the start of the node; \
         the node ended after {:?} (median), {:?} (longest); the others went on each time",
        MERGE_BYTES >> 20,
        ends.len(),
        ends.iter().filter(|end| end.had_started).count(),
        after[after.len() / 2],
        after[after.len() - 1],
    );
}

/// Moves the tables of a stopped node to the disk, and leaves a link.
fn move_tables(directory: &Path, disk: &SmallDisk<'_>) {
    let (old, new) = (directory.join("engine/keyspaces"), disk.0.join("keyspaces"));
    // `rename` does not work across file systems.
    assert!(Command::new("mv").args([&old, &new]).status().expect("mv runs").success());
    std::os::unix::fs::symlink(new, old).expect("a link");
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

/// Writes the tables of the merge. The disk has room for them, but not for the merge.
fn want_merge(directory: &Path) {
    let mut engine = Engine::open(directory, FaultPlan::default()).expect("opens");
    for table in 0..TABLES {
        let written = write_table(&mut engine, table);
        // The merge begins after the last table, and may fail before the write returns.
        assert!(written.is_ok() || table == TABLES - 1, "table {table}: {written:?}");
    }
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

/// Starts the node, and waits until it ends.
fn fail_to_merge(disk: &SmallDisk<'_>, cluster: &mut Cluster) -> End {
    let said_before = cluster.node(1).lines().len();
    cluster.node(1).start();
    let after = runs_on_for(disk, cluster);
    let status = cluster.node(1).wait(WIDE);
    let lines = cluster.node(1).lines();
    let said = &lines[said_before..];
    assert!(said.contains("No space left on device"), "the log names no cause: {said}");
    assert!(said.contains("Compaction failed"), "another write has failed: {said}");
    // A start that fails has a code of its own.
    let had_started = said.contains("node 1 runs at");
    assert!(!had_started || status.code() == Some(EXIT_HALTED), "{status}: {said}");
    End { after, had_started }
}

/// How long the node runs on once the disk is full.
fn runs_on_for(disk: &SmallDisk<'_>, cluster: &mut Cluster) -> Duration {
    let (begun, mut full_at) = (Instant::now(), None);
    while cluster.node(1).is_running() {
        full_at = (disk.free_bytes() == 0).then(|| full_at.unwrap_or_else(Instant::now));
        assert!(begun.elapsed() < WIDE, "the node runs on with {} free bytes", disk.free_bytes());
        std::thread::sleep(Duration::from_millis(1));
    }
    full_at.map_or(Duration::ZERO, |at| at.elapsed())
}

/// Deletes the filler keys, restarts the node, and runs the final check.
fn all_is_well_after(mut cluster: Cluster, load: Load) {
    let mut engine = Engine::open(&cluster.data_dir(1), FaultPlan::default()).expect("opens");
    for table in 0..TABLES {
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
