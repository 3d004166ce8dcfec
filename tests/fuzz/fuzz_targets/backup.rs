//! Fuzzes backups. The input is the uncompressed records of a full backup, and of any incremental backups after it.
//!
//! The reader accepts only the records that are in the file. A written backup is read back the same. After a cut or a
//! changed byte, it is the same or refused. Wrong records with a right digest never cause a panic in a restore.

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep::backup::{BackupError, Summary, Writer, read};
use lockstep_fuzz::store;
use lockstep_protocol::backup::{End, Head, Record};
use lockstep_protocol::ids::WriteId;
use lockstep_protocol::storage::{StorageEvent, StorageRequest};
use std::fs;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_64;

struct Backup {
    head: Head,
    records: Vec<Record>,
    end: End,
}

fn next_record(rest: &mut &[u8]) -> Option<Record> {
    let length = u32::from_le_bytes(rest.split_off(..4)?.try_into().ok()?);
    postcard::from_bytes(rest.split_off(..length as usize)?).ok()
}

/// Parses records without a look at the digest, which the fuzzer cannot guess.
fn next_backup(rest: &mut &[u8]) -> Option<Backup> {
    let Record::Head(head) = next_record(rest)? else { return None };
    let mut records = Vec::new();
    loop {
        match next_record(rest)? {
            Record::Head(_) => return None,
            Record::End(end) => return Some(Backup { head, records, end }),
            record => records.push(record),
        }
    }
}

fn read_all(path: &Path) -> Option<(Summary, Vec<Record>)> {
    let mut records = Vec::new();
    let summary = read(path, |record| {
        records.push(record);
        Ok::<_, BackupError>(())
    });
    summary.ok().map(|summary| (summary, records))
}

fn check_file(path: &Path, Backup { head, records, end }: &Backup, dice: u64) {
    let mut writer = Writer::create(path, head, None).expect("a file");
    records.iter().for_each(|record| writer.put(record).expect("written"));
    let (end, _) = writer.finish((end.index, end.hash), end.content).expect("written");
    let written = (Summary { head: head.clone(), end }, records.clone());
    assert_eq!(read_all(path).as_ref(), Some(&written));
    let mut bytes = fs::read(path).expect("a file");
    let place = (dice >> 8) as usize % bytes.len();
    match dice as u8 {
        0..64 => bytes.truncate(place),
        bits => bytes[place] ^= bits,
    }
    fs::write(path, bytes).expect("written");
    assert!(read_all(path).is_none_or(|damaged| damaged == written), "the damage at {place} is not noticed");
}

/// The requests of `lockstep restore` to the storage.
fn requests(Backup { head, records, end }: Backup) -> impl Iterator<Item = StorageRequest> {
    let write = WriteId(1);
    let requests = records.into_iter().filter_map(move |record| match record {
        Record::Pairs(pairs) => {
            let pairs = pairs.iter().map(|(key, value)| (key.to_vec(), value.to_vec())).collect();
            Some(StorageRequest::InstallChunk { write, pairs })
        }
        Record::Entries(entries) => Some(StorageRequest::WriteCommitted { write, entries }),
        Record::Head(_) | Record::End(_) | Record::Piece(..) => None,
    });
    requests.chain(head.since.is_none().then_some(StorageRequest::InstallEnd {
        write,
        index: end.index,
        hash: end.hash,
    }))
}

fn check_restore(backups: Vec<Backup>) {
    let disk = store::disk();
    let (mut storage, _) = store::open(&disk);
    storage.perform(vec![StorageRequest::InstallBegin]).expect("an empty disk");
    for request in backups.into_iter().flat_map(requests) {
        let events = storage.perform(vec![request]).unwrap_or_default();
        if !events.iter().any(|event| matches!(event, StorageEvent::Durable { .. })) {
            return;
        }
    }
    if let (true, Ok((again, _))) = (storage.is_whole(), store::try_open(&disk)) {
        assert_eq!((again.digest(), again.applied()), (storage.digest(), storage.applied()), "after a restart");
    }
}

fuzz_target!(|data: &[u8]| {
    let (folder, dice, mut rest) = (tempfile::tempdir().expect("a folder"), xxh3_64(data), data);
    let backups: Vec<_> = std::iter::from_fn(|| next_backup(&mut rest)).collect();
    let raw = folder.path().join("raw");
    fs::write(&raw, [&b"LOCKSTEP BACKUP 1\n"[..], &zstd::encode_all(data, 1).expect("compressed")].concat())
        .expect("written");
    if let (Some((summary, records)), Some(first)) = (read_all(&raw), backups.first()) {
        assert_eq!((&summary.head, &records, &summary.end), (&first.head, &first.records, &first.end));
    }
    if let Some(backup) = backups.get((dice >> 63) as usize).or(backups.first()) {
        check_file(&folder.path().join("written"), backup, dice);
    }
    check_restore(backups);
});
