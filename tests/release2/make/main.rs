//! Writes the fixtures of `tests/release2` with the code of release 2. `README.md` there says how to run it.
//!
//! `history.rs` builds a log, and `story.rs` has its operations. `questions.rs` has the queries to the store, and
//! `wire.rs` the traffic of the peer port.

mod history;
mod questions;
mod story;
mod variants;
mod wire;

use history::{History, open, take, view};
use lockstep_protocol::ids::{Ballot, NodeId, WriteId};
use lockstep_protocol::log::LogRecord;
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use lockstep_protocol::storage::{PaxosState, StorageRequest};
use serde::Serialize;
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn encoded<T: Serialize>(value: &T) -> String {
    hex(&postcard::to_stdvec(value).expect("encodes"))
}

/// `node-2`: a data directory with a part in tables, a part in the journal, and its last entry in doubt.
/// `meta.txt`: its metadata, without the engine's count of flushes.
fn write_directory(to: &Path, records: &[LogRecord]) {
    let mut storage = open(&to.join("node-2"));
    let ballot = |round| Ballot { round, node: NodeId(1) };
    let vote = PaxosState { view: view(5), promised: Some(ballot(8)), accepted: Some((ballot(7), view(6))) };
    storage.perform(vec![StorageRequest::WritePaxosState { write: WriteId(1), vote }]).expect("writes");
    for (place, record) in records.iter().enumerate() {
        take(&mut storage, record, place + 1 < records.len());
        if place == records.len() * 2 / 3 {
            storage.kv_mut().write_out().expect("writes out");
        }
    }
    let mut lines = String::new();
    let visit = &mut |key: &[u8], value: &[u8]| {
        if key != b"flushes" {
            lines += &format!("{} {}\n", String::from_utf8_lossy(key), hex(value));
        }
        Ok(ControlFlow::Continue(()))
    };
    storage.kv_mut().scan(Table::Meta, &KeyRange::all(), Direction::Forward, visit).expect("reads");
    fs::write(to.join("meta.txt"), lines).expect("writes");
}

fn main() {
    let to = std::env::args().nth(1).expect("the folder for the fixtures");
    let (to, scratch) = (Path::new(&to), tempfile::tempdir().expect("a folder"));
    let write = |name, text: &str| fs::write(to.join(name), text).expect("writes");
    let mut history = History::new(scratch.path());
    let known = story::first_day(&mut history);
    let (mut lines, queries) = (questions::repeated(&mut history), questions::queries(&known));
    let (asked, found) = questions::asked(&mut history, &queries);
    write("wire.txt", &wire::bodies(&mut history, &queries, found));
    story::next_day(&mut history, &known);
    lines += &(asked + &questions::asked(&mut history, &queries).0);
    write("questions.txt", &lines);
    write("log.txt", &history.lines);
    write("status.txt", &wire::reports());
    write("variants.txt", &(variants::listed().join("\n") + "\n"));
    write_directory(to, &history.records);
}
