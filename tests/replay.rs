//! Replays the logs of old releases. The records, the store after each entry, and the answers must be unchanged.
//!
//! Release N wrote `log.txt` and `questions.txt` in `tests/fixtures/releaseN`; `README.md` there explains them. With a
//! difference, old and new nodes would hold different stores (S5), or an upgraded node could not read its log.

use lockstep_chat::{ChannelName, Outcome, Proof, Query};
use lockstep_protocol::ids::{Hash, Incarnation, Index, NodeId, RequestId, Voter, WriteId};
use lockstep_protocol::log::{Batch, LogRecord, seal, unseal};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{Operation, OperationError};
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest, Verdict};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Each release, with the entries of its log.
const RELEASES: [(u8, u64); 6] = [(1, 22), (2, 125), (3, 426), (4, 727), (5, 936), (6, 1061)];

/// One entry of an old release.
struct Logged {
    index: Index,
    /// The store's digest after this entry. It covers the outcome of each operation, which is stored under its
    /// idempotency key.
    digest: Hash,
    /// The record's bytes on disk.
    sealed: Vec<u8>,
}

fn lines(release: u8, file: &str) -> Vec<Vec<String>> {
    let path = format!("{}/tests/fixtures/release{release}/{file}", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    text.lines().map(|line| line.split(' ').map(str::to_owned).collect()).collect()
}

fn bytes(hex: &str) -> Vec<u8> {
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).expect("ASCII"), 16).expect("hex digits");
    hex.as_bytes().chunks(2).map(byte).collect()
}

fn log(release: u8) -> Vec<Logged> {
    let logged = |line: Vec<String>| Logged {
        index: Index(line[0].parse().expect("an index")),
        digest: Hash(bytes(&line[1]).try_into().expect("32 bytes")),
        sealed: bytes(&line[2]),
    };
    lines(release, "log.txt").into_iter().map(logged).collect()
}

fn empty() -> Storage<SimDisk> {
    let voter = Voter::Replica(NodeId(1));
    Storage::open(SimDisk::new(), voter, Incarnation(1), &Limits::default()).expect("an empty table opens").0
}

/// Logs and applies one record, as a replica does. Returns the outcomes of its operations.
fn take(storage: &mut Storage<SimDisk>, sealed: &[u8]) -> Vec<Outcome> {
    let record: LogRecord = unseal(sealed).expect("an old record is readable");
    let apply = StorageRequest::Apply { entry: record.entry.clone() };
    let requests = vec![StorageRequest::WriteLog { write: WriteId(1), record }, apply];
    let events = storage.perform(requests).expect("it is applied");
    let outcomes = events.iter().find_map(|event| match event {
        StorageEvent::Applied { outcomes, .. } => Some(outcomes.clone()),
        _ => None,
    });
    outcomes.unwrap_or_else(|| panic!("the storage refused an old entry: {events:?}"))
}

#[test]
fn s5_each_entry_of_an_old_release_leaves_the_store_that_this_release_had() {
    for (release, entries) in RELEASES {
        let mut storage = empty();
        for Logged { index, digest, sealed } in log(release) {
            take(&mut storage, &sealed);
            let found = storage.digest().expect("reads");
            assert!(found.0 == digest.0, "after entry {index} the store differs from the store of release {release}");
        }
        assert_eq!(storage.applied().0, Index(entries), "the whole log of release {release} was replayed");
    }
}

/// The encoding of an enumeration begins with the number of its variant.
fn number_of(variant: &impl Serialize) -> u8 {
    postcard::to_vec(variant).expect("encodes")[0]
}

/// The numbers of all variants that the enumeration had in this release.
fn numbers_in(release: u8, enumeration: &str) -> BTreeSet<u8> {
    let line = lines(release, "variants.txt").into_iter().find(|line| line[0] == enumeration).expect("it is listed");
    (0..).take(line.len() - 1).collect()
}

#[test]
fn each_operation_of_an_old_release_takes_effect_in_its_log_with_its_cluster_version() {
    for (release, version, count) in [(2, 9, 32), (3, 10, 70), (4, 11, 107), (5, 12, 129), (6, 13, 136)] {
        let mut storage = empty();
        let mut numbers = BTreeSet::new();
        let mut is_upgraded = false;
        for Logged { sealed, .. } in log(release) {
            let outcomes = take(&mut storage, &sealed);
            let record: LogRecord = unseal(&sealed).expect("an old record is readable");
            is_upgraded |= record.entry.batch == Batch::Upgrade(version);
            let Batch::Operations { operations, .. } = &record.entry.batch else { continue };
            let applied = operations.iter().zip(outcomes).filter(|(_, outcome)| *outcome != Outcome::Aborted);
            if is_upgraded {
                numbers.extend(applied.map(|(logged, _)| number_of(&logged.operation.action)));
            }
        }
        assert_eq!(numbers, numbers_in(release, "Action"), "release {release}");
        assert_eq!(numbers.len(), count, "release {release}");
    }
}

#[test]
fn each_read_of_an_old_release_has_an_answer_that_is_no_refusal() {
    for release in [2, 3, 4, 5, 6] {
        let mut numbers = BTreeSet::new();
        // The encoding of `Ok` begins with 0.
        for line in lines(release, "questions.txt").iter().filter(|line| line[1] == "query" && bytes(&line[3])[0] == 0)
        {
            let query: Query = postcard::from_bytes(&bytes(&line[2])).expect("an old query is readable");
            numbers.extend([&query, query.split().1].map(number_of));
        }
        assert_eq!(numbers, numbers_in(release, "Query"), "release {release}");
    }
}

#[test]
fn section_4_each_record_of_an_old_release_is_written_with_the_same_bytes() {
    for (release, _) in RELEASES {
        for Logged { index, sealed, .. } in log(release) {
            let what = format!("entry {index} of release {release}");
            let record: LogRecord = unseal(&sealed).unwrap_or_else(|error| panic!("{what}: {error}"));
            assert!(record.entry.is_intact(), "{what}: the chain has another hash");
            assert!(seal(&record) == sealed, "{what} is written with other bytes");
        }
    }
}

/// [`Verdict`], as the fixture has it.
#[derive(Serialize, Deserialize)]
enum Said {
    Valid(ChannelName),
    LocalView(Outcome, Index),
    Failed(OperationError),
}

fn examined(storage: &mut Storage<SimDisk>, question: &[u8], proof: Proof) -> Vec<u8> {
    let operation: Operation = postcard::from_bytes(question).expect("an old request is readable");
    let validate = StorageRequest::Validate { round: 1, operations: vec![operation.with_proof(proof)] };
    let mut events = storage.perform(vec![validate]).expect("reads");
    let Some(StorageEvent::Validated { mut verdicts, .. }) = events.pop() else { panic!("not examined: {events:?}") };
    let said = match verdicts.pop().expect("one verdict") {
        Verdict::Valid(channel, _) => Said::Valid(channel),
        Verdict::Known(outcome, index) => Said::LocalView(outcome, index),
        Verdict::Failed(error) => Said::Failed(error),
    };
    postcard::to_vec(&said).expect("encodes")
}

fn queried(storage: &mut Storage<SimDisk>, question: &[u8]) -> Vec<u8> {
    let query: Query = postcard::from_bytes(question).expect("an old query is readable");
    let ask = StorageRequest::Query { request: RequestId(1), query };
    let mut events = storage.perform(vec![ask]).expect("reads");
    let Some(StorageEvent::Queried { found, .. }) = events.pop() else { panic!("not answered: {events:?}") };
    postcard::to_vec(&found).expect("encodes")
}

#[test]
fn r2_requests_and_queries_are_answered_as_by_the_old_releases() {
    for (release, _) in RELEASES {
        let (mut storage, lines) = (empty(), lines(release, "questions.txt"));
        let (mut asked, mut different) = (0, Vec::new());
        for Logged { index, sealed, .. } in log(release) {
            take(&mut storage, &sealed);
            for line in lines.iter().filter(|line| line[0] == index.to_string()) {
                let question = bytes(&line[2]);
                let answer = match line[1].as_str() {
                    "examine" => examined(&mut storage, &question, Proof::Claimed),
                    "proven" => examined(&mut storage, &question, Proof::Operator),
                    "query" => queried(&mut storage, &question),
                    other => panic!("questions.txt has an unknown kind of question: {other}"),
                };
                asked += 1;
                different.extend((answer != bytes(&line[3])).then_some(asked));
            }
        }
        assert!(different.is_empty(), "release {release} gave other answers in questions.txt, lines {different:?}");
        assert!(asked > 60 && asked == lines.len(), "all questions of release {release} are asked");
    }
}
