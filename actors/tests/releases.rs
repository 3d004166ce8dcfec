//! Tests that the current engine reads the data directories of old releases completely and unchanged.
//!
//! Release N wrote `tests/fixtures/releaseN/node-2`; `README.md` there explains it. The tests open a copy.

#[path = "releases/variants.rs"]
mod variants;

/// The types that the old releases had in one module.
mod operation {
    pub use lockstep_chat::{RecipientGroup as Circle, *};
    pub use lockstep_protocol::operation::{Answer, OperationError};
}

use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_chat::{Caller, FileId, Found, Manifest, Proof, Query, ReadManifests, Timestamp, UserName, query};
use lockstep_protocol::ids::{Incarnation, Index, NodeId, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use lockstep_protocol::storage::{Recovered, Storage, StorageRequest};
use std::collections::BTreeSet;
use std::fs;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// Each release, with the last committed entry in its directory. The next entry is in doubt.
const RELEASES: [(u8, usize); 6] = [(1, 19), (2, 124), (3, 425), (4, 726), (5, 935), (6, 1060)];

fn fixture(release: u8, name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../tests/fixtures/release{release}/{name}"))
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
fn directory(release: u8) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    copy(&fixture(release, "node-2"), folder.path());
    folder
}

fn lines(release: u8, file: &str) -> Vec<Vec<String>> {
    let text = fs::read_to_string(fixture(release, file)).expect("the fixture is there");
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
fn section_9_the_engine_finds_every_pair_that_an_old_release_wrote() {
    for (release, committed) in RELEASES {
        let folder = directory(release);
        let engine = Engine::open(folder.path(), FaultPlan::default()).expect("opens");
        let meta = pairs(&engine, Table::Meta).into_iter().filter(|(key, _)| key != b"flushes");
        let meta = meta.map(|(key, value)| vec![key.escape_ascii().to_string().replace(' ', r"\x20"), value]);
        let expected = lines(release, "meta.txt");
        assert_eq!(meta.collect::<Vec<_>>(), expected, "release {release}: identity, format, vote or revisions differ");
        let log = pairs(&engine, Table::Log);
        assert_eq!(log.len(), committed + 1, "release {release}: all records are there, the last one in doubt");
        for ((key, record), line) in log.iter().zip(lines(release, "log.txt")) {
            let index: u64 = line[0].parse().expect("an index");
            assert!(*key == index.to_be_bytes() && *record == line[2], "release {release}: log record {index} differs");
        }
    }
}

#[test]
fn s5_an_old_directory_holds_the_store_of_its_last_committed_entry_and_goes_on() {
    for (release, committed) in RELEASES {
        let (folder, log) = (directory(release), lines(release, "log.txt"));
        let (mut storage, recovered) = open(folder.path());
        let digest = |storage: &Storage<Engine>| hex(&storage.digest().expect("reads").0);
        assert_eq!((recovered.committed.0, recovered.tail.len()), (Index(committed as u64), 1));
        assert_eq!(digest(&storage), log[committed - 1][1], "the store differs from the store of release {release}");
        assert_eq!(recovered.identity.incarnation, Incarnation(1_052), "it is the same voter");
        assert_eq!(recovered.vote.expect("it voted").accepted.expect("a view").1.number.0, 6, "and knows its vote");
        storage.perform(vec![StorageRequest::Apply { entry: recovered.tail[0].entry.clone() }]).expect("applies");
        assert_eq!(digest(&storage), log[committed][1], "the next entry makes another store than in release {release}");
    }
}

/// The keys of the store in a release's directory.
fn keys(release: u8) -> Vec<Vec<u8>> {
    let folder = directory(release);
    let engine = Engine::open(folder.path(), FaultPlan::default()).expect("opens");
    pairs(&engine, Table::Store).into_iter().map(|(key, _)| key).collect()
}

/// The first letter of a key is the kind of its record.
fn kinds(keys: &[Vec<u8>]) -> String {
    keys.iter().map(|key| char::from(key[0])).collect::<BTreeSet<_>>().into_iter().collect()
}

#[test]
fn the_directory_of_release_2_has_every_kind_of_record() {
    assert_eq!(kinds(&keys(2)), "ABEFHILMPRTUWabcdefghijklmnopqrstuvwxyz");
}

/// Several kinds share some letters. A name follows such a letter.
fn has_shared_kinds(keys: &[Vec<u8>], shared: &[(&str, &str)]) {
    let prefixes =
        shared.iter().flat_map(|(letter, names)| names.split(' ').map(move |name| format!("{letter}{name}\0")));
    let missing: Vec<_> =
        prefixes.filter(|prefix| !keys.iter().any(|key| key.starts_with(prefix.as_bytes()))).collect();
    assert!(missing.is_empty(), "no key begins with these: {missing:?}");
}

/// The exception is `O`, which needs 100,000 entries in the audit log.
#[test]
fn the_directory_of_release_3_has_every_kind_of_record() {
    let keys = keys(3);
    assert_eq!(kinds(&keys), "ABCDEFGHIJKLMNPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");
    let shared = [
        ("G", "c f i n r t"),
        ("Gsign-in\0", "f r s u"),
        ("I", "b d e f h m o p r s u x"),
        ("N", "a b c d e f g l o s t u"),
        ("S", "a app app-progress d i j l q r v w x"),
    ];
    has_shared_kinds(&keys, &shared);
}

#[test]
fn the_directory_of_release_4_has_every_kind_of_record_that_it_added() {
    let added = [
        ("G", "b e h k m o s"),
        ("G", "activity assistants calls emoji emoji-picture forward grant preview previews reach"),
        ("Ggroup\0", "a g h m r u x"),
        ("Glisted\0", "b i l p w"),
        ("I", "g"),
        ("N", "m n q r"),
        ("S", "app-late call count draft keywords keywords-at later once sidebar timer"),
    ];
    has_shared_kinds(&keys(4), &added);
}

/// The exception is the count `reserve of`, which needs a user with thousands of conversations.
#[test]
fn the_directory_of_release_5_has_every_kind_of_record_that_it_added() {
    let keys = keys(5);
    let added = [
        ("G", "bookmarks mention passkeys vote"),
        ("Glisted\0", "s"),
        ("I", "v"),
        ("S", "host-card host-card-of stream webhook"),
        ("Salert\0", "acknowledged at count done fold line open owed ring round test"),
        ("Scount\0", "emoji\0bob streams"),
        ("Son-call\0", "calendar ended group key monthly pager secret settings source sources team timer topic"),
    ];
    has_shared_kinds(&keys, &added);
    assert!(keys.iter().any(|key| key == b"gu"), "the store knows the last id of version 11");
}

#[test]
fn the_directory_of_release_6_has_every_kind_of_record_that_it_added() {
    let keys = keys(6);
    let added = [("G", "withheld"), ("I", "a"), ("Salert\0", "delivered members"), ("Son-call\0", "held over review")];
    has_shared_kinds(&keys, &added);
    assert!(keys.iter().any(|key| key.starts_with(b"Grecovery")), "the store knows of the recovery");
}

#[test]
fn r34_the_directory_of_an_old_release_has_the_bytes_of_each_file_beside_its_store() {
    for (release, count) in [(4, 13), (5, 14), (6, 14)] {
        let folder = directory(release);
        let engine = Engine::open(folder.path(), FaultPlan::default()).expect("opens");
        let read = ReadManifests { is_in_bucket: false, after: FileId(Timestamp(0)) };
        let read = Query::from(read).by(Caller { user: UserName::operator(), proof: Proof::Operator });
        let Ok(Found::Manifests(manifests)) = query(&engine, &read) else { panic!("the manifests are readable") };

        assert_eq!(manifests.len(), count, "the files of release {release} are found");
        for chunk in manifests.iter().flat_map(Manifest::chunks) {
            assert!(engine.files.read_copy(&chunk).is_some(), "file {} has no intact copy", chunk.copy);
        }
    }
}

#[test]
fn section_11_each_enumeration_of_an_old_release_has_new_variants_only_at_its_end() {
    let today: Vec<_> = variants::listed().into_iter().map(|line| line + " ").collect();
    for release in [2, 3, 4, 5, 6] {
        let listed = lines(release, "variants.txt");
        let mut changed: Vec<_> = listed.into_iter().map(|words| words.join(" ") + " ").collect();
        assert!(changed.len() > 40, "the enumerations are found");
        changed.retain(|old| !today.iter().any(|line| line.starts_with(old)));
        assert!(changed.is_empty(), "a variant of release {release} was moved, renamed or removed: {changed:#?}");
    }
}
