//! Tests of bit rot and of freeing disk space. A flipped bit anywhere in a data directory is refused or has no effect.

mod faults;

use super::{Engine, FaultPlan};
use crate::testing::{apply, copy_directory, post, write_log};
use fjall::AbstractTree;
use lockstep_protocol::ids::{Hash, Incarnation, NodeId, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::{Kv, ReadKv, Table, TableError, WriteBatch};
use lockstep_protocol::storage::scan::scan;
use lockstep_protocol::storage::{Recovered, Storage};
use lockstep_protocol::verify::Scan;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tempfile::TempDir;

fn open(directory: &Path) -> Result<(Storage<Engine>, Recovered), StorageError> {
    let engine = Engine::open(directory, FaultPlan::default())?;
    Storage::open(engine, Voter::Replica(NodeId(1)), Incarnation(7), &Limits::default())
}

fn contents(directory: &Path) -> Result<(Recovered, Scan), StorageError> {
    let (mut storage, recovered) = open(directory)?;
    let scan = scan(&storage.kv_mut().freeze())?;
    Ok((recovered, scan))
}

/// Writes `entries` entries of `texts` posts each into a new storage. Calls `after` with the index of each entry.
fn write_entries(
    directory: &Path,
    entries: u64,
    texts: u64,
    mut after: impl FnMut(&mut Engine, u64),
) -> Storage<Engine> {
    let (mut storage, _) = open(directory).expect("opens");
    let mut prev_hash = Hash::default();
    for index in 1..=entries {
        let entry = post(index, prev_hash, texts);
        prev_hash = entry.hash;
        storage.perform(vec![write_log(&entry), apply(&entry)]).expect("performs");
        after(storage.kv_mut(), index);
    }
    storage
}

fn filled(directory: &Path, entries: u64, texts: u64) {
    let mut storage = write_entries(directory, entries, texts, |engine, _| engine.tidy().expect("tidies"));
    flush(storage.kv_mut());
}

/// Flushes as the storage thread does.
fn flush(engine: &mut Engine) {
    engine.flush().and_then(|()| engine.tidy()).expect("flushes");
}

/// All files below, in order.
fn files(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).expect("reads").map(|entry| entry.expect("reads").path());
    let mut found: Vec<_> = paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect();
    found.sort();
    found
}

fn is_journal(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "jnl")
}

fn is_table(path: &Path) -> bool {
    path.parent().is_some_and(|parent| parent.ends_with("tables"))
}

/// Flips one bit at a time, at `places` offsets of each file. Returns how many copies were refused, and how many read
/// the same.
fn flip_everywhere(directory: &Path, places: u64, wanted: impl Fn(&Path) -> bool) -> (u32, u32) {
    let sound = contents(directory).expect("it is sound");
    let mut flips = Vec::new();
    for path in files(directory).into_iter().filter(|path| wanted(path)) {
        let length = path.metadata().expect("it is there").len();
        flips.extend(
            (0..places.min(length)).map(|place| (path.clone(), place * length / places.min(length), place % 8)),
        );
    }
    let is_refused = |(path, offset, bit): &(PathBuf, u64, u64)| {
        let left = TempDir::new().expect("a directory");
        copy_directory(directory, left.path());
        flip(&left.path().join(path.strip_prefix(directory).expect("it is below")), *offset, *bit);
        // A panic of the engine counts as a refusal.
        let Ok(Ok(found)) = std::panic::catch_unwind(|| contents(left.path())) else { return true };
        assert_eq!(found, sound, "{} was flipped at {offset}", path.display());
        false
    };
    // An unchanged copy is read to its end, which takes most of the time. So all cores share the flips.
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let share = |first| flips.iter().skip(first).step_by(threads).filter(|one| is_refused(one)).count() as u32;
    let refused = std::thread::scope(|scope| {
        let all = Vec::from_iter((0..threads).map(|first| scope.spawn(move || share(first))));
        all.into_iter().map(|thread| thread.join().expect("no copy reads differently")).sum()
    });
    (refused, flips.len() as u32 - refused)
}

fn flip(path: &Path, offset: u64, bit: u64) {
    let file = File::options().read(true).write(true).open(path).expect("opens");
    let mut byte = [0];
    file.read_exact_at(&mut byte, offset).expect("reads");
    file.write_all_at(&[byte[0] ^ (1 << bit)], offset).expect("writes");
}

#[test]
fn r11_a_flipped_bit_in_the_journal_is_refused_or_changes_nothing() {
    let directory = TempDir::new().expect("a directory");
    filled(directory.path(), 12, 1);
    contents(directory.path()).expect("what is left of the journal is what was written");
    let (refused, unchanged) = flip_everywhere(directory.path(), 120, is_journal);
    assert!(refused > 80, "{refused} refused, {unchanged} unchanged");
}

#[test]
fn r11_a_flipped_bit_in_any_file_is_refused_or_changes_nothing() {
    let directory = TempDir::new().expect("a directory");
    filled(directory.path(), 300, 500);
    let begun = Instant::now();
    loop {
        let all = files(directory.path());
        if all.iter().filter(|path| is_table(path)).count() > 2 {
            break;
        }
        assert!(begun.elapsed() < Duration::from_secs(60), "no table was written: {all:#?}");
        contents(directory.path()).expect("opens, and goes on writing tables");
    }
    let (refused, unchanged) = flip_everywhere(directory.path(), 3, |_| true);
    assert!(refused > 10, "{refused} refused, {unchanged} unchanged");
}

#[test]
fn r11_a_flipped_bit_in_a_list_of_tables_is_refused() {
    let directory = TempDir::new().expect("a directory");
    filled(directory.path(), 3, 1);
    let open = || Engine::open(directory.path(), FaultPlan::default());
    let engine = open().expect("opens");
    engine.write_out().expect("writes out");
    let keyspace = engine.tables.of(Table::Store, b"m").path().to_owned();
    drop(engine);
    let sound = contents(directory.path()).expect("it is sound");
    let current = std::fs::read(keyspace.join("current")).expect("reads");
    let manifest = keyspace.join(format!("v{}", current[0]));
    for offset in 0..manifest.metadata().expect("it is there").len() {
        flip(&manifest, offset, offset % 8);
        let refused = open().expect_err("the manifest is damaged");
        assert!(matches!(&refused, TableError::Damaged { place, .. } if Path::new(place) == manifest), "{refused}");
        flip(&manifest, offset, offset % 8);
    }
    assert_eq!(contents(directory.path()).expect("opens"), sound, "a refusal changes nothing");
}

/// Thousands of small batches arrive while several memtables are full. They must not fill the worker's queue, or the
/// worker deadlocks.
#[test]
fn small_batches_do_not_deadlock_the_worker() {
    let directory = TempDir::new().expect("a directory");
    let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    for n in 0..20_000_u32 {
        let mut batch = WriteBatch::default();
        for kind in *b"imtx" {
            batch.put(Table::Store, [&[kind][..], &n.to_be_bytes()].concat(), vec![kind; 2_000]);
        }
        engine.write(batch).expect("writes");
        if n % 1_000 == 0 {
            flush(&mut engine);
        }
    }
    engine.write_out().expect("all is written out");
}

/// The engine merges only tables whose keys overlap. This test writes too few tables to start a merge.
#[test]
fn the_messages_of_one_channel_are_never_merged() {
    let directory = TempDir::new().expect("a directory");
    // The last segments begin with the entries 24 and 41. The tables end inside segments, as full memtables do.
    let mut storage = write_entries(directory.path(), 48, 1_000, |engine, index| {
        if index > 20 && index % 6 == 0 {
            flush(engine);
            // The engine puts all waiting memtables into one table. A real memtable fills far more slowly than these.
            let begun = std::time::Instant::now();
            while engine.tables.all().any(|keyspace| keyspace.sealed_memtable_count() > 0) {
                assert!(begun.elapsed() < super::WRITE_OUT_TIMEOUT, "the last segment was not written out");
                std::thread::yield_now();
            }
            engine.write_out().expect("writes out");
        }
    });
    let messages = storage.kv_mut().tables.of(Table::Store, b"m");
    let version = messages.tree.current_version();
    let ranges = version.iter_tables().map(|table| &table.metadata.key_range);
    let mut ranges: Vec<_> = ranges.map(|range| (range.min().clone(), range.max().clone())).collect();
    ranges.sort();
    assert!(ranges.len() >= 5, "{ranges:?}");
    assert!(ranges.windows(2).all(|pair| pair[0].1 < pair[1].0), "{ranges:?}");
}

#[test]
fn the_flush_at_a_new_segment_is_timed() {
    let directory = TempDir::new().expect("a directory");
    let mut timed = Vec::new();
    // A segment begins with entry 24.
    write_entries(directory.path(), 24, 1_000, |engine, _| timed.push(engine.take_flush_times().count()));
    assert_eq!(timed[22..], [1, 2]);
}

/// Data from before a snapshot must leave the disk, even if the snapshot lacks some kinds of keys.
#[test]
fn r18_a_clear_frees_disk_space() {
    let directory = TempDir::new().expect("a directory");
    filled(directory.path(), 300, 500);
    let tables = || {
        let all = files(directory.path());
        let sizes = all.iter().filter(|path| is_table(path)).map(|path| path.metadata().map_or(0, |found| found.len()));
        sizes.sum::<u64>()
    };
    let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    engine.write_out().expect("all is written out");
    let before = tables();
    assert!(before > 1_000_000, "{before}");
    for table in [Table::Log, Table::Store] {
        engine.clear(table).expect("clears");
    }
    engine.flush().expect("flushes");
    engine.write_out().expect("all is written out");
    assert!(tables() < before / 20, "{} of {before}", tables());
}

/// A keyspace that stays empty after a clear must not keep all journals after a restart.
#[test]
fn journals_go_after_a_clear_and_a_restart() {
    let directory = TempDir::new().expect("a directory");
    let mut n = 0_u32;
    // The first run ends when the journal with the clear is full and still needed.
    for (life, writes) in [750, 1_600, 1_600].into_iter().enumerate() {
        let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
        if life == 0 {
            engine.clear(Table::Store).expect("clears");
        }
        for _ in 0..writes {
            let mut batch = WriteBatch::default();
            batch.put(Table::Store, [b"m", &n.to_be_bytes()[..]].concat(), vec![7; 100_000]);
            engine.write(batch).expect("writes");
            flush(&mut engine);
            n += 1;
        }
    }
    let journals = files(directory.path()).iter().filter(|path| is_journal(path)).count();
    assert!(journals <= 4, "{journals} are there");
}

/// Tears the last batch of the newest journal.
fn tear(directory: &Path) {
    let journal = files(directory).into_iter().rfind(|path| is_journal(path)).expect("one is there");
    let last = std::fs::read(&journal).expect("reads").iter().rposition(|byte| *byte != 0).expect("it holds something");
    File::options().write(true).open(&journal).and_then(|file| file.write_all_at(&[0], last as u64)).expect("writes");
}

/// A clear removes the data with the highest sequence numbers. If the next run reused them, the run after it would
/// treat the journal as torn.
#[test]
fn section_9_two_crashes_within_clears_leave_a_directory_that_opens() {
    let directory = TempDir::new().expect("a directory");
    let open = || Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    let mut engine = open();
    (0..3).for_each(|_| engine.clear(Table::Log).expect("clears"));
    drop(engine);
    open().clear(Table::Log).expect("clears");
    tear(directory.path());
    let mut engine = open();
    engine.clear(Table::Log).expect("clears");
    let mut batch = WriteBatch::default();
    batch.put(Table::Meta, b"vote".to_vec(), b"yes".to_vec());
    engine.write(batch).expect("writes");
    engine.flush().expect("flushes");
    drop(engine);
    assert_eq!(open().get(Table::Meta, b"vote"), Ok(Some(b"yes".to_vec())));
}

/// A merge removes all traces of a deleted key. The empty keyspace must not keep the journals forever.
#[test]
fn journals_go_although_a_kind_of_key_is_gone() {
    let directory = TempDir::new().expect("a directory");
    let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    let write = |engine: &mut Engine, key: &[u8], value: Option<Vec<u8>>| {
        engine.write(WriteBatch { writes: vec![(Table::Store, key.to_vec(), value)] }).expect("writes");
        flush(engine);
    };
    let mut last = 0;
    let mut post = |engine: &mut Engine| {
        last += 1;
        write(engine, &[b"m", &u32::to_be_bytes(last)[..]].concat(), Some(vec![7; 100_000]));
    };
    write(&mut engine, b"k", Some(vec![7]));
    write(&mut engine, b"k", None);
    while engine.database.journal_count() < 3 {
        post(&mut engine);
    }
    let gone = engine.tables.of(Table::Store, b"k").clone();
    gone.rotate_memtable().expect("seals");
    while gone.sealed_memtable_count() > 0 {
        std::thread::sleep(Duration::from_millis(1));
    }
    gone.major_compact().expect("merges");
    assert_eq!(gone.table_count(), 0, "nothing is left of it");
    (0..3_000).for_each(|_| post(&mut engine));
    let journals = engine.database.journal_count();
    assert!(journals <= 4, "{journals} are there");
}

/// Otherwise the event feed could see an entry as applied, but not its events, and skip them (S6).
#[test]
fn a_snapshot_never_shows_half_a_batch() {
    use fjall::AbstractTree;
    let directory = TempDir::new().expect("a directory");
    let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    let (freezer, tables) = (engine.freezer(), engine.tables.clone());
    let mut batch = WriteBatch::default();
    let keys = [b"a", b"m"];
    keys.iter().for_each(|key| batch.put(Table::Store, key.to_vec(), Vec::new()));
    std::thread::scope(|scope| {
        // The engine's worker holds this lock while it adds a table. The batch stops before its second key.
        let worker = tables.of(Table::Store, b"m").tree.get_version_history_lock();
        scope.spawn(|| engine.write(batch).expect("writes"));
        while tables.of(Table::Store, b"a").tree.active_memtable().is_empty() {
            std::thread::yield_now();
        }
        // Like a new table, this publishes a later sequence number.
        tables.of(Table::Log, b"").tree.clear().expect("clears");
        let (seen, heard) = std::sync::mpsc::channel();
        scope.spawn(move || seen.send(freezer.freeze().get(Table::Store, b"a").expect("reads")));
        // The timeout can only hide the bug. It cannot fail the test.
        let early = heard.recv_timeout(Duration::from_millis(200));
        drop(worker);
        assert_eq!(early.ok().flatten(), None, "the first key is visible before the second one is written");
    });
}
