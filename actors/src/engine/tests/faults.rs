//! Tests that the engine distinguishes damage from failures, and that neither makes a node hang.

use super::{contents, copy_directory, files, filled, flip, is_journal, is_table};
use crate::engine::{Engine, FaultPlan};
use fjall::AbstractTree;
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::kv::{Kv, ReadKv, Table, WriteBatch};
use std::fs::{self, File};
use std::path::Path;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;
use tempfile::TempDir;

const TIMEOUT: Duration = Duration::from_secs(60);
/// Too few tables to start a merge.
const TABLES_UNMERGED: u8 = 4;

fn watched(directory: &Path) -> (Engine, Receiver<TableError>) {
    let mut engine = Engine::open(directory, FaultPlan::default()).expect("opens");
    let (failures, failed) = channel();
    engine.watch(move |error| drop(failures.send(error))).expect("watches");
    (engine, failed)
}

fn put(engine: &mut Engine, key: &[u8], value: Vec<u8>) {
    engine.write(WriteBatch { writes: vec![(Table::Store, key.to_vec(), Some(value))] }).expect("writes");
}

/// A write blocks while four full memtables wait for the worker. If the worker then fails, the write never returns, but
/// the failure must be reported.
#[test]
fn section_9_a_write_that_waits_for_a_failed_worker_is_told() {
    let directory = TempDir::new().expect("a directory");
    let (mut engine, failed) = watched(directory.path());
    let keyspace = engine.tables.of(Table::Store, b"m").clone();
    let worker_waits = keyspace.tree.get_flush_lock();
    for n in 0..4 {
        put(&mut engine, &[b'm', n], vec![n]);
        keyspace.rotate_memtable().expect("seals");
    }
    fs::remove_dir_all(keyspace.path().join("tables")).expect("no table can be written");
    // This thread blocks forever.
    std::thread::spawn(move || put(&mut engine, b"m-last", vec![7]));
    while keyspace.get(b"m-last").expect("reads").is_none() {
        std::thread::yield_now();
    }
    drop(worker_waits);
    let reported = failed.recv_timeout(TIMEOUT);
    assert!(matches!(&reported, Ok(TableError::Engine(reason)) if reason.contains("log line")), "{reported:?}");
}

/// Damages one table and provokes a merge. Returns the reported error and the table's path.
fn merge_with(change: impl Fn(&Path)) -> (TableError, String) {
    let directory = TempDir::new().expect("a directory");
    let (mut engine, failed) = watched(directory.path());
    let tables = engine.tables.of(Table::Store, b"k").path().join("tables");
    let mut write_table = |n: u8| {
        // The same keys in each table, so that the engine cannot just move them.
        let mut batch = WriteBatch::default();
        (0..100).for_each(|key| batch.put(Table::Store, vec![b'k', key], vec![n; 1_000]));
        engine.write(batch).and_then(|()| engine.write_out())
    };
    (0..TABLES_UNMERGED).for_each(|n| write_table(n).expect("writes a table"));
    let changed = files(&tables).pop().expect("there are tables");
    change(&changed);
    // A write may notice the failed merge first.
    while write_table(0).is_ok() {}
    let reported = failed.recv_timeout(TIMEOUT).expect("the merge fails");
    (reported, changed.display().to_string())
}

/// The engine hides the error of its worker. If damage looked like a failing disk, the node would restart forever.
#[test]
fn section_9_damage_that_a_merge_meets_is_damage() {
    let empty = |table: &Path| drop(File::create(table).expect("empties"));
    let cut = |table: &Path| cut_to(table, 500);
    let rot = |table: &Path| flip(table, 200, 3);
    for change in [&empty as &dyn Fn(&Path), &cut, &rot] {
        let (reported, changed) = merge_with(change);
        assert!(
            matches!(&reported, TableError::Damaged { place, .. } if *place == changed),
            "{reported:?}, and not {changed}"
        );
        assert!(!reported.remedy().is_empty());
    }
}

fn cut_to(path: &Path, bytes: u64) {
    File::options().write(true).open(path).and_then(|file| file.set_len(bytes)).expect("cuts");
}

#[test]
fn section_9_a_table_that_is_emptied_or_cut_is_damage_when_it_is_read() {
    let directory = TempDir::new().expect("a directory");
    let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    (0..100).for_each(|key| put(&mut engine, &[b'k', key], vec![key; 1_000]));
    engine.write_out().expect("writes a table");
    let tables = engine.tables.of(Table::Store, b"k").path().join("tables");
    files(&tables).iter().for_each(|table| cut_to(table, 0));
    let read = engine.get(Table::Store, &[b'k', 50]);
    assert!(matches!(read, Err(TableError::Damaged { .. })), "{read:?}");
}

/// If an emptied table counted as a failing disk, the process manager would restart the node forever.
#[test]
fn section_9_a_file_that_is_emptied_or_cut_is_damage_at_the_start() {
    let directory = TempDir::new().expect("a directory");
    filled(directory.path(), 20, 100);
    Engine::open(directory.path(), FaultPlan::default()).and_then(|engine| engine.write_out()).expect("writes tables");
    let sound = contents(directory.path()).expect("it is sound");
    let (mut damaged, mut unchanged) = (0, 0);
    for path in files(directory.path()).iter().filter(|path| !is_journal(path)) {
        let length = path.metadata().expect("it is there").len();
        for left_bytes in [0, 1, length / 2, length.saturating_sub(1)].into_iter().filter(|bytes| *bytes < length) {
            let left = TempDir::new().expect("a directory");
            copy_directory(directory.path(), left.path());
            cut_to(&left.path().join(path.strip_prefix(directory.path()).expect("it is below")), left_bytes);
            let what = format!("{left_bytes} of {length} bytes of {}", path.display());
            match contents(left.path()) {
                Err(StorageError::Table(TableError::Damaged { .. })) => damaged += 1,
                Ok(found) if found == sound && !is_table(path) => unchanged += 1,
                other => panic!("{what}: {:?}", other.map(drop)),
            }
        }
    }
    assert!(damaged > 20, "{damaged} damaged, {unchanged} unchanged");
}
