//! The files that a node lacks, and the requests to erase that it has not carried out.

use super::*;
use crate::version::NEWEST;
use lockstep_chat::{Act, BeginFile, FileId, FileInfo, FileName, Manifest, MimeType, Proof, RecordAct, SealFile};

/// Applies the next entry. Returns whether a backlog has begun or ended, which must be told first.
fn told(storage: &mut Storage<SimDisk>, entry: &Arc<Entry>) -> Option<bool> {
    storage.perform(vec![write_log(entry, entry.index.0 - 1)]).expect("performs");
    let events = storage.perform(vec![apply(entry)]).expect("performs");
    storage.kv_mut().flush().expect("flushes");
    if let Some(StorageEvent::Backlog { exists }) = events.first() { Some(*exists) } else { None }
}

fn upgraded(disk: &SimDisk) -> (Storage<SimDisk>, History) {
    let (mut storage, mut history) = (open(disk).0, History::default());
    told(&mut storage, &history.add(Batch::Upgrade(NEWEST)));
    told(&mut storage, &history.post(10, "hi"));
    (storage, history)
}

#[test]
fn r34_a_lacking_file_is_a_backlog_until_it_is_fetched_or_lost() {
    let disk = SimDisk::new();
    let (mut storage, mut history) = upgraded(&disk);
    let (name, kind) = (FileName::new("a").expect("a name"), MimeType::new("text/plain").expect("a type"));
    let info = FileInfo { name, kind, bytes: 5, pixels: None }.into();
    let begin = BeginFile { channel: channel("general"), info, bytes_max: 5 };
    let manifest = Manifest::of(FileId(Timestamp(20)), b"bytes");
    let seal = SealFile { manifest: manifest.clone().into(), holders: Box::default(), is_operator: false };
    let operations = vec![Operation::new(owner("ada", "a"), begin), Operation::new(owner("ada", "b"), seal)];
    assert_eq!(told(&mut storage, &history.operations(20, 0, operations)), Some(true));
    let (mut storage, recovered) = open(&disk);
    assert!(recovered.has_backlog);
    assert_eq!(storage.lacking_files(FileId(Timestamp(0)), 9).expect("reads"), std::slice::from_ref(&manifest));

    storage.give_up_file(manifest.id);
    storage.check_file(manifest.id).expect("reads");
    assert_eq!(storage.backlog_event(), Some(StorageEvent::Backlog { exists: false }));
    assert_eq!(storage.backlog().lost_ids, [manifest.id]);
    storage.retry_lost_files();
    assert_eq!(storage.backlog_event(), Some(StorageEvent::Backlog { exists: true }));
    disk.put_copy(manifest.name());
    storage.check_file(manifest.id).expect("reads");
    assert_eq!(storage.backlog(), Default::default());
}

#[test]
fn r35_a_request_to_erase_is_a_backlog_until_it_is_carried_out_or_fails() {
    let disk = SimDisk::new();
    let (mut storage, mut history) = upgraded(&disk);
    let erase = Operation::new(owner("operator", "a"), RecordAct { act: Act::Erase.into() });
    assert_eq!(told(&mut storage, &history.operations(20, 0, vec![erase.with_proof(Proof::Operator)])), Some(true));
    storage.record_erased(Timestamp(19)).expect("written");
    assert_eq!(storage.backlog_event(), None, "that pass began before the request");
    storage.record_erase_failure(Timestamp(20));
    assert_eq!(storage.backlog_event(), Some(StorageEvent::Backlog { exists: false }));

    let (mut storage, recovered) = open(&disk);
    assert!(recovered.has_backlog, "a restart tries again");
    assert_eq!(storage.cut_log(Index(99)), Index(3), "the last applied entry stays");
    storage.record_erased(Timestamp(20)).expect("written");
    assert!(!open(&disk).1.has_backlog);
}
