//! Tests that the current engine reads a data directory of release 1 completely and unchanged.
//!
//! Release 1 wrote `tests/release1/node-2`; `README.md` there explains it. The tests open a copy.

use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::ids::{Incarnation, Index, NodeId, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use lockstep_protocol::storage::{Recovered, Storage, StorageRequest};
use std::fs;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/release1").join(name)
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for found in fs::read_dir(from).expect("the fixture is there") {
        let path = found.expect("an entry").path();
        let place = to.join(path.file_name().expect("a name"));
        if path.is_dir() {
            copy(&path, &place);
        } else {
            fs::write(place, fs::read(&path).expect("reads")).expect("writes");
        }
    }
}

/// A copy of the directory.
fn directory() -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    copy(&fixture("node-2"), folder.path());
    folder
}

fn lines(file: &str) -> Vec<Vec<String>> {
    let text = fs::read_to_string(fixture(file)).expect("the fixture is there");
    text.lines().map(|line| line.split(' ').map(str::to_owned).collect()).collect()
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// All pairs of a table: the key as it is, the value in hexadecimal digits.
fn pairs(engine: &Engine, table: Table) -> Vec<(Vec<u8>, String)> {
    let mut found = Vec::new();
    let visit = &mut |key: &[u8], value: &[u8]| {
        found.push((key.to_vec(), hex(value)));
        Ok(ControlFlow::Continue(()))
    };
    engine.scan(table, &KeyRange::all(), Direction::Forward, visit).expect("the table is readable");
    found
}

fn open(directory: &Path) -> (Storage<Engine>, Recovered) {
    let engine = Engine::open(directory, FaultPlan::default()).expect("today's engine opens the directory");
    let voter = Voter::Replica(NodeId(2));
    Storage::open(engine, voter, Incarnation(9), &Limits::default()).expect("today's storage opens the directory")
}

#[test]
fn section_9_the_engine_finds_every_pair_that_release_1_wrote() {
    let folder = directory();
    let engine = Engine::open(folder.path(), FaultPlan::default()).expect("opens");
    let mut meta = pairs(&engine, Table::Meta);
    meta.retain(|(key, _)| key != b"flushes");
    let expected = lines("meta.txt").into_iter().map(|line| (line[0].clone().into_bytes(), line[1].clone()));
    assert_eq!(meta, expected.collect::<Vec<_>>(), "identity, format or vote differ");
    let log = pairs(&engine, Table::Log);
    assert_eq!(log.len(), 20, "all records are there, the last one in doubt");
    for ((key, record), line) in log.iter().zip(lines("log.txt")) {
        let index: u64 = line[0].parse().expect("an index");
        assert!(*key == index.to_be_bytes() && *record == line[2], "log record {index} differs");
    }
}

#[test]
fn s5_the_directory_of_release_1_holds_the_store_of_its_last_committed_entry() {
    let folder = directory();
    let (storage, recovered) = open(folder.path());
    let (log, digest) = (lines("log.txt"), storage.digest().expect("reads"));
    assert_eq!((recovered.committed.0, recovered.tail.len()), (Index(19), 1));
    assert_eq!(hex(&digest.0), log[18][1], "the store differs from the store of release 1");
    assert_eq!(recovered.identity.incarnation, Incarnation(1_052), "it is the same voter");
    assert_eq!(recovered.vote.expect("it voted").accepted.expect("a view").1.number.0, 6, "and knows its vote");
}

#[test]
fn section_9_a_directory_of_release_1_goes_on_where_it_was() {
    let folder = directory();
    let (mut storage, recovered) = open(folder.path());
    let entry = recovered.tail[0].entry.clone();
    storage.perform(vec![StorageRequest::Apply { entry }]).expect("applies");
    let digest = storage.digest().expect("reads");
    assert_eq!(hex(&digest.0), lines("log.txt")[19][1], "the next entry makes another store than in release 1");
}
