//! Writes the fixtures of `tests/release1` with the code of release 1. `README.md` there says how to run it.
//!
//! `history.rs` has the log, and `questions.rs` the queries to the store. `letters.rs` and `calls.rs` have the traffic
//! of the peer port.

mod calls;
mod history;
mod letters;
mod questions;
mod variants;

use history::History;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::ids::{Ballot, Incarnation, NodeId, Voter, WriteId};
use lockstep_protocol::log::{LogRecord, seal};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use lockstep_protocol::storage::{Storage, StorageRequest, VoteRecord};
use serde::Serialize;
use std::fmt::Write as _;
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn open(directory: &Path) -> Storage<Engine> {
    let engine = Engine::open(directory, FaultPlan::default()).expect("opens");
    let voter = Voter::Replica(NodeId(2));
    Storage::open(engine, voter, Incarnation(1_052), &Limits::default()).expect("opens").0
}

/// Logs a record, and applies it unless it stays in doubt.
fn take(storage: &mut Storage<Engine>, record: &LogRecord, is_committed: bool) {
    let write = StorageRequest::WriteLog { write: WriteId(1), record: record.clone() };
    assert_eq!(storage.perform(vec![write]).expect("writes").len(), 1, "it is durable");
    if is_committed {
        let apply = StorageRequest::Apply { entry: record.entry.clone() };
        assert!(!storage.perform(vec![apply]).expect("applies").is_empty(), "it is applied");
    }
}

/// After these entries the store is asked: before the first keys expire, and at the end.
const QUESTIONED: [u64; 2] = [13, 22];

/// `log.txt`: for each entry its index, the digest of the store after it, and the record's bytes on disk.
fn write_log(to: &Path, records: &[LogRecord], scratch: &Path) {
    let mut storage = open(scratch);
    let (mut lines, mut questions) = (String::new(), String::new());
    for (place, record) in records.iter().enumerate() {
        take(&mut storage, record, true);
        let digest = storage.digest().expect("reads");
        writeln!(lines, "{} {} {}", record.entry.index, hex(&digest.0), hex(&seal(record))).expect("text");
        if QUESTIONED.contains(&record.entry.index.0) {
            for line in questions::asked(&mut storage, &records[..=place]).lines() {
                writeln!(questions, "{} {line}", record.entry.index).expect("text");
            }
        }
    }
    fs::write(to.join("log.txt"), lines).expect("writes");
    fs::write(to.join("questions.txt"), questions).expect("writes");
}

/// `node-2`: a data directory with a part in tables, a part in the journal, and its last entry in doubt.
fn write_directory(to: &Path, records: &[LogRecord]) {
    let mut storage = open(&to.join("node-2"));
    let view = |number| history::view(number, 2, &[1, 2], &[], Vec::new());
    let ballot = |round| Ballot { round, node: NodeId(1) };
    let vote = VoteRecord { view: view(5), promised: Some(ballot(8)), accepted: Some((ballot(7), view(6))) };
    storage.perform(vec![StorageRequest::WriteVote { write: WriteId(1), vote }]).expect("writes");
    for (place, record) in records.iter().enumerate() {
        take(&mut storage, record, place + 1 < records.len());
        if place == records.len() / 2 {
            storage.kv_mut().write_out().expect("writes out");
        }
    }
    write_meta(to, storage.kv_mut());
}

/// `meta.txt`: the keys and values of the node's metadata, without the engine's count of flushes.
fn write_meta(to: &Path, engine: &Engine) {
    let mut lines = String::new();
    let visit = &mut |key: &[u8], value: &[u8]| {
        if key != b"flushes" {
            writeln!(lines, "{} {}", String::from_utf8_lossy(key), hex(value)).expect("text");
        }
        Ok(ControlFlow::Continue(()))
    };
    engine.scan(Table::Meta, &KeyRange::all(), Direction::Forward, visit).expect("reads");
    fs::write(to.join("meta.txt"), lines).expect("writes");
}

fn encoded<T: Serialize>(kind: &str, examples: &[T]) -> String {
    let line = |example| format!("{kind} {}\n", hex(&postcard::to_stdvec(example).expect("encodes")));
    examples.iter().map(line).collect()
}

/// `wire.txt`: a kind, and a body in postcard. `status.txt`: a report in JSON on each line.
fn write_wire(to: &Path) {
    let bodies = [
        encoded("letters", &letters::bodies()),
        encoded("calls", &[calls::request()]),
        encoded("replies", &[calls::replies()]),
        encoded("leading", &calls::leading()),
        encoded("changes", &[calls::changes()]),
        encoded("freeze", &calls::freezes()),
        encoded("scan", &calls::scans()),
        encoded("chain", &[None, Some(lockstep_protocol::ids::Hash([3; 32]))]),
    ];
    let reports = calls::reports().into_iter().map(|report| serde_json::to_string(&report).expect("encodes") + "\n");
    fs::write(to.join("wire.txt"), bodies.concat()).expect("writes");
    fs::write(to.join("status.txt"), reports.collect::<String>()).expect("writes");
    fs::write(to.join("variants.txt"), variants::listed()).expect("writes");
}

fn main() {
    let to = std::env::args().nth(1).expect("the folder for the fixtures");
    let (to, scratch) = (Path::new(&to), tempfile::tempdir().expect("a folder"));
    let mut history = History::new();
    history.first_days();
    history.next_day();
    write_directory(to, &history.records);
    history.stars_without_room();
    write_log(to, &history.records, scratch.path());
    write_wire(to);
}
