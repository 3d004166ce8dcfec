//! Tests of the storage on a real disk: killed processes, failed flushes, and large stores.

use super::{OnEvents, OnFailure, StorageHandle, start, start_with_faults};
use crate::engine::{Engine, FaultPlan};
use crate::testing::{apply, copy_directory, history, post, write_log};
use lockstep_chat::{Action, ChannelName, Found, Page, Query, ReadHistory, ReadStarsOf, Star, UserName};
use lockstep_protocol::ids::{Hash, Incarnation, Index, NodeId, RequestId, SessionId, Timestamp, Voter, WriteId};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::kv::{Direction, KeyRange, Kv, ReadKv, Table, WriteBatch};
use lockstep_protocol::storage::{Recovered, Storage, StorageEvent, StorageRequest, Writer};
use std::fs;
use std::io::Write;
use std::ops::ControlFlow;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel, sync_channel};
use std::time::{Duration, Instant};
use tempfile::TempDir;

const TIMEOUT: Duration = Duration::from_secs(60);

fn voter() -> Voter {
    Voter::Replica(NodeId(1))
}

fn open(directory: &Path) -> (Storage<Engine>, Recovered) {
    let engine = Engine::open(directory, FaultPlan::default()).expect("opens");
    Storage::open(engine, voter(), Incarnation(7), &Limits::default()).expect("opens")
}

#[test]
fn section_9_a_killed_process_keeps_all_acknowledged_writes() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let entries = history(50);
    for entry in &entries {
        storage.perform(vec![write_log(entry), apply(entry)]).expect("performs");
    }
    storage.perform(vec![StorageRequest::DropTail]).expect("performs");
    let left = TempDir::new().expect("a directory");
    copy_directory(directory.path(), left.path());
    let (again, recovered) = open(left.path());
    assert_eq!(recovered.committed, (Index(50), entries[49].hash));
    assert_eq!((again.digest(), again.log_span()), (storage.digest(), storage.log_span()));
}

/// Copies a directory, and changes the journal of the copy.
fn with_journal(directory: &Path, change: impl FnOnce(&fs::File)) -> TempDir {
    let left = TempDir::new().expect("a directory");
    copy_directory(directory, left.path());
    let journal = fs::File::options().write(true).open(left.path().join("engine/0.jnl")).expect("opens");
    change(&journal);
    left
}

#[test]
fn section_9_a_torn_journal_loses_only_what_was_not_flushed() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let entries = history(3);
    storage.perform(vec![write_log(&entries[0]), apply(&entries[0])]).expect("performs");
    let flushed = journal_length(directory.path());
    storage.perform(vec![apply(&entries[1])]).expect("performs, and flushes nothing");
    drop(storage); // Writes the engine's buffer to the kernel, without a flush.
    let written = journal_length(directory.path());
    assert!(flushed < written, "{flushed} {written}");
    let middle = (flushed + written) / 2;
    let mut torn: Vec<_> = [written - 1, middle, flushed + 1, flushed]
        .map(|length| with_journal(directory.path(), |journal| journal.set_len(length).expect("cuts")))
        .into();
    // A hole: later bytes reached the disk, but these did not.
    torn.extend(
        (flushed..written - 16).step_by(16).map(|hole| {
            with_journal(directory.path(), |journal| journal.write_all_at(&[0; 16], hole).expect("writes"))
        }),
    );
    for left in torn {
        let (mut again, recovered) = open(left.path());
        assert_eq!((recovered.committed.0, recovered.tail.len()), (Index(1), 0));
        again.perform(vec![write_log(&entries[1]), apply(&entries[1])]).expect("performs");
        drop(again);
        assert_eq!(open(left.path()).1.committed.0, Index(2));
        assert!(!left.path().join("engine/0.torn").exists());
    }
}

#[test]
fn section_9_a_kill_loses_unflushed_batches_only_as_a_whole() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let entries = history(200);
    storage.perform(vec![write_log(&entries[0]), apply(&entries[0])]).expect("performs");
    // More than the engine buffers, so the last batch that reaches the kernel is torn.
    let unflushed = entries[1..].iter().map(apply).collect();
    storage.perform(unflushed).expect("performs, and flushes nothing");
    let left = TempDir::new().expect("a directory");
    copy_directory(directory.path(), left.path());
    let (again, recovered) = open(left.path());
    let kept = recovered.committed.0.0;
    assert!(1 < kept && kept < 200, "{kept}");
    assert_eq!((recovered.committed.1, again.log_span().1), (entries[kept as usize - 1].hash, Index(kept)));
    assert_eq!(recovered.tail.len(), 0);
}

#[test]
fn section_9_an_older_journal_that_is_not_whole_is_refused_by_name() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let entries = history(2);
    storage.perform(vec![write_log(&entries[0]), apply(&entries[0])]).expect("performs");
    let first = journal_length(directory.path());
    storage.perform(vec![write_log(&entries[1])]).expect("performs");
    let hole = with_journal(directory.path(), |journal| journal.write_all_at(&[0; 8], first + 2).expect("writes"));
    fs::write(hole.path().join("engine/1.jnl"), []).expect("a newer one, just begun");
    let refused = Engine::open(hole.path(), FaultPlan::default());
    let Err(TableError::Damaged { place, reason }) = refused else { panic!("{refused:?}") };
    assert!(place.ends_with("0.jnl") && reason.contains("is corrupt after byte"), "{place}: {reason}");
}

#[test]
fn section_9_a_clear_that_the_process_did_not_survive_spoils_no_later_start() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let entries = history(2);
    storage.perform(vec![write_log(&entries[0]), apply(&entries[0])]).expect("performs");
    storage.kv_mut().clear(Table::Store).expect("clears");
    let left = TempDir::new().expect("a directory");
    copy_directory(directory.path(), left.path());
    for _ in 0..3 {
        let mut engine = Engine::open(left.path(), FaultPlan::default()).expect("opens");
        engine.clear(Table::Store).expect("clears");
        let mut batch = WriteBatch::default();
        batch.put(Table::Store, vec![b'a'], vec![1]);
        engine.write(batch).expect("writes");
        engine.flush().expect("flushes");
    }
}

#[test]
fn section_9_a_journal_that_lost_what_was_flushed_is_refused_again_and_again() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let entries = history(2);
    storage.perform(vec![write_log(&entries[0]), apply(&entries[0])]).expect("performs");
    let first = journal_length(directory.path());
    storage.perform(vec![write_log(&entries[1])]).expect("performs");
    let written = journal_length(directory.path());
    let cut = |length| with_journal(directory.path(), move |journal| journal.set_len(length).expect("cuts"));
    let hole = with_journal(directory.path(), |journal| journal.write_all_at(&[0; 8], first + 2).expect("writes"));
    for left in [cut(written - 1), cut(first), cut(0), hole] {
        for _ in 0..2 {
            let refused = Engine::open(left.path(), FaultPlan::default());
            let Err(TableError::Damaged { reason, .. }) = refused else { panic!("{refused:?}") };
            assert!(reason.ends_with("flushed data is lost"), "{reason}");
        }
    }
}

/// The length of the journal without its trailing zeros.
fn journal_length(directory: &Path) -> u64 {
    let bytes = fs::read(directory.join("engine/0.jnl")).expect("reads");
    bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last as u64 + 1)
}

#[test]
fn section_9_a_half_created_directory_is_created_again() {
    let directory = TempDir::new().expect("a directory");
    fs::create_dir_all(directory.path().join("engine.new/keyspaces")).expect("creates");
    fs::write(directory.path().join("engine.new/0.jnl"), b"cut off").expect("writes");
    assert_eq!(open(directory.path()).1.committed.0, Index(0));
    assert!(!directory.path().join("engine.new").exists());
}

#[test]
fn section_1_a_directory_never_runs_twice() {
    let directory = TempDir::new().expect("a directory");
    let running = open(directory.path());
    let Err(TableError::Engine(text)) = Engine::open(directory.path(), FaultPlan::default()) else {
        panic!("opened twice")
    };
    assert!(text.contains("in use") && text.contains(&directory.path().display().to_string()), "{text}");
    drop(running);
    assert_eq!(open(directory.path()).1.identity.incarnation, Incarnation(7));
}

#[test]
fn section_4_the_engine_scans_both_ways_within_bounds() {
    let directory = TempDir::new().expect("a directory");
    let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
    let mut batch = WriteBatch::default();
    (0..10_u8).for_each(|key| batch.put(Table::Store, vec![key], vec![key]));
    batch.put(Table::Log, vec![3], vec![99]);
    batch.delete(Table::Store, vec![4]);
    engine.write(batch).expect("writes");
    let scan = |engine: &Engine, range: KeyRange, direction, limit: usize| {
        let mut keys = Vec::new();
        let visit = &mut |key: &[u8], value: &[u8]| {
            assert_eq!(key, value);
            keys.push(key[0]);
            Ok(if keys.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
        };
        engine.scan(Table::Store, &range, direction, visit).expect("scans");
        keys
    };
    let range = |from: u8, to: u8| KeyRange { from: vec![from], to: Some(vec![to]) };
    assert_eq!(scan(&engine, range(2, 6), Direction::Forward, 9), vec![2, 3, 5]);
    assert_eq!(scan(&engine, range(2, 6), Direction::Reverse, 2), vec![5, 3]);
    assert_eq!(scan(&engine, range(6, 2), Direction::Reverse, 2), vec![] as Vec<u8>);
    assert_eq!(scan(&engine, KeyRange::after(&[7]), Direction::Forward, 9), vec![8, 9]);
    assert_eq!(engine.get(Table::Store, &[4]), Ok(None));
    engine.clear(Table::Store).expect("clears");
    assert_eq!(scan(&engine, KeyRange::all(), Direction::Forward, 9), vec![] as Vec<u8>);
    assert_eq!(engine.get(Table::Log, &[3]), Ok(Some(vec![99])));
}

#[test]
fn r19_a_pinned_snapshot_stays_and_an_installed_one_survives_a_kill() {
    let directory = TempDir::new().expect("a directory");
    let (mut source, _) = open(directory.path());
    let entries = history(40);
    let run = |storage: &mut Storage<Engine>, entries: &[Arc<Entry>]| {
        let write = StorageRequest::WriteCommitted { write: WriteId(1), entries: entries.to_vec() };
        storage.perform(vec![write]).expect("performs")
    };
    run(&mut source, &entries[..20]);
    let (applied, digest) = (source.applied(), source.digest());
    let session = SessionId(5);
    source.perform(vec![StorageRequest::Pin { session }]).expect("performs");
    run(&mut source, &entries[20..]);

    let elsewhere = TempDir::new().expect("a directory");
    let (mut joiner, _) = open(elsewhere.path());
    run(&mut joiner, &history(5));
    joiner.perform(vec![StorageRequest::InstallBegin]).expect("performs");
    let mut cursor = None;
    loop {
        let request = StorageRequest::ReadChunk { session, cursor: cursor.clone(), bytes_max: 500 };
        let mut events = source.perform(vec![request]).expect("performs");
        let Some(StorageEvent::ChunkRead { chunk: Some((pairs, is_last)), .. }) = events.pop() else {
            panic!("no chunk")
        };
        cursor = pairs.last().map(|(key, _)| key.clone());
        joiner.perform(vec![StorageRequest::InstallChunk { write: WriteId(2), pairs }]).expect("performs");
        if is_last {
            break;
        }
    }
    let half = TempDir::new().expect("a directory");
    copy_directory(elsewhere.path(), half.path());
    assert_eq!(open(half.path()).1.committed.0, Index(0));

    let end = StorageRequest::InstallEnd { write: WriteId(3), index: applied.0, hash: applied.1 };
    let events = joiner.perform(vec![end]).expect("performs");
    let durable = StorageEvent::Durable { write: WriteId(3), by: Writer::Sync };
    assert_eq!(events, vec![StorageEvent::Members { members: Default::default() }, durable], "no view served");
    assert_eq!(joiner.digest(), digest);
    run(&mut joiner, &entries[20..]);
    let left = TempDir::new().expect("a directory");
    copy_directory(elsewhere.path(), left.path());
    let (again, recovered) = open(left.path());
    assert_eq!((again.digest(), recovered.committed.0), (source.digest(), Index(40)));
}

fn started(directory: &Path, faults: FaultPlan) -> (StorageHandle, Receiver<StorageEvent>, Receiver<TableError>) {
    let (events, heard) = channel();
    let (failures, failed) = channel();
    let on_events: OnEvents = Box::new(move |batch| batch.into_iter().for_each(|event| drop(events.send(event))));
    let on_failure: OnFailure = Box::new(move |error| drop(failures.send(error)));
    let (handle, _) =
        start_with_faults(directory, voter(), Incarnation(7), &Limits::default(), on_events, on_failure, faults)
            .expect("starts");
    (handle, heard, failed)
}

#[test]
fn r5_the_thread_answers_in_order_and_stop_lets_the_directory_go() {
    let directory = TempDir::new().expect("a directory");
    let (handle, heard, failed) = started(directory.path(), FaultPlan::default());
    let entries = history(300);
    let other = handle.clone();
    entries.iter().for_each(|entry| [write_log(entry), apply(entry)].into_iter().for_each(|ask| other.ask(ask)));
    for entry in &entries {
        let durable = StorageEvent::Durable { write: WriteId(entry.index.0), by: Writer::Replica };
        assert_eq!(heard.recv_timeout(TIMEOUT), Ok(durable));
        let applied = heard.recv_timeout(TIMEOUT);
        assert!(matches!(applied, Ok(StorageEvent::Applied { index, .. }) if index == entry.index), "{applied:?}");
    }
    handle.stop();
    other.ask(StorageRequest::DropTail);
    other.stop();
    assert!(failed.try_recv().is_err());
    assert_eq!(open(directory.path()).1.committed.0, Index(300));
}

#[test]
fn s2_a_query_into_every_channel_sees_what_was_applied_before_it() {
    let directory = TempDir::new().expect("a directory");
    let (handle, heard, _failed) = started(directory.path(), FaultPlan::default());
    let mut entries = history(3);
    let (owner, channel) =
        (ScopedKey::new("bob", "star").expect("a key"), ChannelName::new("general").expect("a name"));
    let action = Action::Star(Star { id: Timestamp(2_000_000) });
    let star = LoggedOperation { operation: Operation::new(owner, action), channel, at: Timestamp(4_000_000) };
    let (keys_at, expire_keys_before) = (Timestamp(0), Timestamp(0));
    let batch = Batch::Operations { operations: vec![star], keys_at, expire_keys_before };
    entries.push(Arc::new(Entry::new(Index(4), entries[2].hash, batch)));
    for entry in &entries {
        [write_log(entry), apply(entry)].into_iter().for_each(|request| handle.ask(request));
    }
    let page = Page { limit: 9, before: None, after: None, ascending: false };
    let query = Query::StarsOf(ReadStarsOf { user: UserName::new("bob").expect("a name"), page });
    handle.ask(StorageRequest::Query { request: RequestId(7), query });
    let answer = std::iter::from_fn(|| heard.recv_timeout(TIMEOUT).ok()).find_map(|event| match event {
        StorageEvent::Queried { request: RequestId(7), found, index } => Some((found, index)),
        _ => None,
    });
    let Some((Ok(Found::MessagesAcrossChannels { messages, has_more: false }), Index(4))) = answer else {
        panic!("{answer:?}")
    };
    assert_eq!(messages.iter().map(|message| message.id).collect::<Vec<_>>(), [Timestamp(2_000_000)]);
    handle.stop();
    open(directory.path());
}

fn newest_messages(request: u64) -> StorageRequest {
    let page = Page { limit: 1, before: None, after: None, ascending: false };
    let query = ReadHistory { channel: ChannelName::new("general").expect("a name"), page }.into();
    StorageRequest::Query { request: RequestId(request), query }
}

#[test]
fn s2_each_query_sees_the_entry_that_was_applied_just_before_it() {
    let directory = TempDir::new().expect("a directory");
    let (handle, heard, _failed) = started(directory.path(), FaultPlan::default());
    for entry in &history(100) {
        [write_log(entry), apply(entry), newest_messages(entry.index.0)].into_iter().for_each(|ask| handle.ask(ask));
    }

    let answers = std::iter::from_fn(|| heard.recv_timeout(TIMEOUT).ok()).filter_map(|event| match event {
        StorageEvent::Queried { request, found, index } => Some((request.0, found.is_ok(), index.0)),
        _ => None,
    });
    let fresh = answers.take(100).filter(|(applied_before, is_found, index)| *is_found && index >= applied_before);
    assert_eq!(fresh.count(), 100);
    handle.stop();
}

/// The flush reads the file of its fault, which is a pipe here. So it lasts until the test closes that pipe.
#[test]
fn section_6_a_query_does_not_wait_for_a_flush() {
    let directory = TempDir::new().expect("a directory");
    let pipe = directory.path().join("fail-flush");
    let (handle, heard, _failed) = started(directory.path(), FaultPlan { fail_flush_file: Some(pipe.clone()) });
    let entries = history(2);
    handle.ask(write_log(&entries[0]));
    assert!(heard.recv_timeout(TIMEOUT).is_ok());

    nix::unistd::mkfifo(&pipe, nix::sys::stat::Mode::S_IRWXU).expect("a pipe");
    [apply(&entries[0]), write_log(&entries[1])].into_iter().for_each(|request| handle.ask(request));
    let mut flushing = fs::File::options().write(true).open(&pipe).expect("opens when the flush has begun");
    handle.ask(newest_messages(7));
    let events = [(); 2].map(|()| heard.recv_timeout(TIMEOUT));

    fs::remove_file(&pipe).expect("removes");
    flushing.write_all(b"0").expect("writes");
    drop(flushing);
    handle.stop();
    assert!(matches!(events, [_, Ok(StorageEvent::Queried { found: Ok(_), index: Index(1), .. })]), "{events:?}");
}

#[test]
fn r5_a_failing_flush_is_reported_once_and_nothing_is_said_to_be_durable() {
    let directory = TempDir::new().expect("a directory");
    let file = directory.path().join("fail-flush");
    let (handle, heard, failed) = started(directory.path(), FaultPlan { fail_flush_file: Some(file.clone()) });
    let entries = history(2);
    handle.ask(write_log(&entries[0]));
    assert!(heard.recv_timeout(TIMEOUT).is_ok());
    fs::write(&file, b"").expect("writes");
    handle.ask(write_log(&entries[1]));
    assert!(matches!(failed.recv_timeout(TIMEOUT), Ok(TableError::Engine(_))));
    fs::remove_file(&file).expect("removes");
    handle.ask(write_log(&entries[1]));
    handle.stop();
    assert!(heard.try_recv().is_err() && failed.try_recv().is_err());
}

/// A failure may hit only the engine's worker, which does not report it.
#[test]
fn section_9_a_failed_worker_is_told_although_nothing_is_asked() {
    let directory = TempDir::new().expect("a directory");
    let (handle, heard, failed) = started(directory.path(), FaultPlan::default());
    for keyspace in fs::read_dir(directory.path().join("engine/keyspaces")).expect("reads") {
        fs::remove_dir_all(keyspace.expect("reads").path().join("tables")).expect("no table can be written");
    }
    // More than the log's memtable holds. The memtable is sealed after the flush.
    handle.ask(write_log(&post(1, Hash::default(), 120_000)));
    assert!(matches!(failed.recv_timeout(TIMEOUT), Ok(TableError::Engine(_))));
    assert_eq!(heard.try_iter().count(), 1, "the request was done before the failure");
}

#[test]
fn r7_an_apply_does_not_wait_for_the_flush_of_a_later_request() {
    let directory = TempDir::new().expect("a directory");
    let file = directory.path().join("fail-flush");
    let faults = FaultPlan { fail_flush_file: Some(file.clone()) };
    // The storage blocks until the test takes each event. Requests that arrive meanwhile form one group.
    let (events, heard) = sync_channel(0);
    let on_events: OnEvents = Box::new(move |batch| batch.into_iter().for_each(|event| drop(events.send(event))));
    let (handle, _) = start_with_faults(
        directory.path(),
        voter(),
        Incarnation(7),
        &Limits::default(),
        on_events,
        Box::new(drop),
        faults,
    )
    .expect("starts");
    let entries = history(2);
    handle.ask(write_log(&entries[0]));
    while handle.metrics().group_requests.read().count() == 0 {
        std::thread::yield_now();
    }
    fs::write(&file, b"").expect("writes");
    handle.ask(apply(&entries[0]));
    handle.ask(write_log(&entries[1]));
    assert!(matches!(heard.recv_timeout(TIMEOUT), Ok(StorageEvent::Durable { .. })));
    let applied = heard.recv_timeout(TIMEOUT);
    assert!(matches!(applied, Ok(StorageEvent::Applied { index: Index(1), .. })), "{applied:?}");
    assert!(heard.recv_timeout(TIMEOUT).is_err(), "the flush behind it failed");
    handle.stop();
}

#[test]
fn section_1_another_nodes_directory_is_refused() {
    let directory = TempDir::new().expect("a directory");
    drop(open(directory.path()));
    let other = Voter::Replica(NodeId(2));
    let (on_events, on_failure): (OnEvents, OnFailure) = (Box::new(drop), Box::new(drop));
    let refused = start(directory.path(), other.clone(), Incarnation(1), &Limits::default(), on_events, on_failure);
    assert_eq!(refused.err(), Some(StorageError::Owner { theirs: voter(), ours: other }));
}

fn resident_mib() -> u64 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find(|line| line.starts_with("VmRSS")).unwrap_or_default();
    line.split_whitespace().nth(1).and_then(|kib| kib.parse::<u64>().ok()).unwrap_or_default() / 1024
}

#[test]
#[ignore = "writes a million messages: half a minute and more"]
fn section_4_a_million_messages_stay_small_and_quick() {
    let directory = TempDir::new().expect("a directory");
    let (mut storage, _) = open(directory.path());
    let mut prev_hash = Hash::default();
    let begun = Instant::now();
    for index in 1..=2_000 {
        let entry = post(index, prev_hash, 500);
        prev_hash = entry.hash;
        storage.perform(vec![write_log(&entry), apply(&entry)]).expect("performs");
        storage.kv_mut().tidy().expect("tidies"); // As the storage thread does.
    }
    let written = begun.elapsed();
    eprintln!("written in {written:?}, {} MiB resident", resident_mib());
    let newest = |storage: &mut Storage<Engine>| {
        let page = Page { limit: 100, before: None, after: None, ascending: false };
        let query = Query::History(ReadHistory { channel: ChannelName::new("general").expect("a name"), page });
        let request = StorageRequest::Query { request: Default::default(), query };
        let begun = Instant::now();
        let mut events = storage.perform(vec![request]).expect("performs");
        let Some(StorageEvent::Queried { found: Ok(Found::Messages { messages, .. }), .. }) = events.pop() else {
            panic!("no messages")
        };
        let first = messages.iter().next().map(|message| message.id);
        assert_eq!((messages.len(), first), (100, Some(Timestamp(2_000_000_499))));
        begun.elapsed()
    };
    let times = [newest(&mut storage), newest(&mut storage)];
    let left = TempDir::new().expect("a directory");
    copy_directory(directory.path(), left.path());
    drop(storage);
    let begun = Instant::now();
    let (mut storage, recovered) = open(left.path());
    let opened = begun.elapsed();
    eprintln!("newest 100: {times:?}, opened in {opened:?}, then {:?}", newest(&mut storage));
    eprintln!("{} MiB resident", resident_mib());
    assert_eq!(recovered.committed.0, Index(2_000));
    // Neither may work through all messages. The ratios hold on a slow machine, too.
    assert!(opened < written / 2, "{opened:?} of {written:?}");
    assert!(times[1] < written / 200, "{times:?} of {written:?}");
    assert!(resident_mib() < 300, "{} MiB", resident_mib());
}
