//! Replays the log of release 1. The records, the store after each entry, and the answers must be unchanged.
//!
//! Release 1 wrote `tests/release1/log.txt` and `questions.txt`; `README.md` there explains them. With a difference,
//! old and new nodes would hold different stores (S5), or an upgraded node could not read its log.

mod release1 {
    pub mod table;
}

use lockstep_protocol::ids::{Hash, Incarnation, Index, NodeId, RequestId, Voter, WriteId};
use lockstep_protocol::log::{LogRecord, seal, unseal};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{ChannelName, Operation, OperationError, Outcome, Query};
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest, Verdict};
use release1::table::MemoryTable;
use serde::{Deserialize, Serialize};

/// One entry of release 1.
struct Logged {
    index: Index,
    /// The store's digest after this entry.
    digest: Hash,
    /// The record's bytes on disk.
    sealed: Vec<u8>,
}

fn lines(file: &str) -> Vec<Vec<String>> {
    let path = format!("{}/../tests/release1/{file}", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    text.lines().map(|line| line.split(' ').map(str::to_owned).collect()).collect()
}

fn bytes(hex: &str) -> Vec<u8> {
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).expect("ASCII"), 16).expect("hex digits");
    hex.as_bytes().chunks(2).map(byte).collect()
}

fn log() -> Vec<Logged> {
    let logged = |line: Vec<String>| Logged {
        index: Index(line[0].parse().expect("an index")),
        digest: Hash(bytes(&line[1]).try_into().expect("32 bytes")),
        sealed: bytes(&line[2]),
    };
    lines("log.txt").into_iter().map(logged).collect()
}

fn empty() -> Storage<MemoryTable> {
    let voter = Voter::Replica(NodeId(1));
    Storage::open(MemoryTable::default(), voter, Incarnation(1), &Limits::default()).expect("an empty table opens").0
}

/// Logs and applies one record, as a replica does.
fn take(storage: &mut Storage<MemoryTable>, sealed: &[u8]) {
    let record: LogRecord = unseal(sealed).expect("a record of release 1 is readable");
    let apply = StorageRequest::Apply { entry: record.entry.clone() };
    let requests = vec![StorageRequest::WriteLog { write: WriteId(1), record }, apply];
    let events = storage.perform(requests).expect("it is applied");
    let is_done = events.iter().any(|event| matches!(event, StorageEvent::Applied { .. }));
    assert!(is_done, "the storage refused an entry of release 1: {events:?}");
}

#[test]
fn s5_each_entry_of_release_1_leaves_the_store_that_release_1_had() {
    let mut storage = empty();
    for Logged { index, digest, sealed } in log() {
        take(&mut storage, &sealed);
        let found = storage.digest().expect("reads");
        assert!(found.0 == digest.0, "after entry {index} the store differs from the store of release 1");
    }
    assert_eq!(storage.applied().0, Index(22), "the whole log was replayed");
}

#[test]
fn section_4_each_record_of_release_1_is_written_with_the_same_bytes() {
    for Logged { index, sealed, .. } in log() {
        let record: LogRecord = unseal(&sealed).unwrap_or_else(|error| panic!("entry {index}: {error}"));
        assert!(record.entry.is_intact(), "entry {index}: the chain has another hash than in release 1");
        assert!(seal(&record) == sealed, "entry {index} is written with other bytes than in release 1");
    }
}

/// [`Verdict`], as the fixture has it.
#[derive(Serialize, Deserialize)]
enum Said {
    Valid(ChannelName),
    LocalView(Outcome, Index),
    Failed(OperationError),
}

fn examined(storage: &mut Storage<MemoryTable>, question: &[u8]) -> Vec<u8> {
    let operation: Operation = postcard::from_bytes(question).expect("a request of release 1 is readable");
    let validate = StorageRequest::Validate { round: 1, operations: vec![operation] };
    let mut events = storage.perform(vec![validate]).expect("reads");
    let Some(StorageEvent::Validated { mut verdicts, .. }) = events.pop() else { panic!("not examined: {events:?}") };
    let said = match verdicts.pop().expect("one verdict") {
        Verdict::Valid(channel) => Said::Valid(channel),
        Verdict::Known(outcome, index) => Said::LocalView(outcome, index),
        Verdict::Failed(error) => Said::Failed(error),
    };
    postcard::to_stdvec(&said).expect("encodes")
}

fn queried(storage: &mut Storage<MemoryTable>, question: &[u8]) -> Vec<u8> {
    let query: Query = postcard::from_bytes(question).expect("a query of release 1 is readable");
    let ask = StorageRequest::Query { request: RequestId(1), query };
    let mut events = storage.perform(vec![ask]).expect("reads");
    let Some(StorageEvent::Queried { found, .. }) = events.pop() else { panic!("not answered: {events:?}") };
    postcard::to_stdvec(&found).expect("encodes")
}

#[test]
fn r2_requests_and_queries_are_answered_as_by_release_1() {
    let (mut storage, lines, mut asked) = (empty(), lines("questions.txt"), 0);
    for Logged { index, sealed, .. } in log() {
        take(&mut storage, &sealed);
        for line in lines.iter().filter(|line| line[0] == index.to_string()) {
            let question = bytes(&line[2]);
            let answer = match line[1].as_str() {
                "examine" => examined(&mut storage, &question),
                "query" => queried(&mut storage, &question),
                other => panic!("questions.txt has an unknown kind of question: {other}"),
            };
            asked += 1;
            assert!(answer == bytes(&line[3]), "questions.txt, line {asked}: the answer differs from release 1");
        }
    }
    assert!(asked > 60 && asked == lines.len(), "all questions are asked");
}
