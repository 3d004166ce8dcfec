//! Fuzzes the check of the engine's journals, with arbitrary bytes and with damaged batches.
//!
//! - The check keeps a prefix of the journal.
//! - The dropped rest is all zeros, or is saved in a separate file.
//! - A second check changes nothing.
//! - An intact journal loses nothing.

#![no_main]

#[path = "../../../actors/src/engine/errors.rs"]
mod errors;
#[path = "../../../actors/src/engine/journal.rs"]
#[expect(dead_code, reason = "the target uses only the check")]
mod journal;

use arbitrary::Unstructured;
use errors::{at, damaged_file};
use libfuzzer_sys::fuzz_target;
use lockstep_protocol::storage::kv::TableError;
use std::cell::OnceCell;
use std::fs;
use std::path::Path;
use tempfile::TempDir;
use xxhash_rust::xxh3::xxh3_64;

thread_local! {
    static FOLDER: OnceCell<TempDir> = const { OnceCell::new() };
}

/// Does nothing, because this target has no power loss.
fn sync_directory(_: &Path) -> Result<(), TableError> {
    Ok(())
}

/// This target has no full disk, so it needs no reserve.
mod reserve {
    use std::fs::File;
    use std::ops::Range;

    pub struct Reserve;

    impl Reserve {
        pub fn allocate(&self, _: &File, _: Range<u64>) {}
    }
}

fn batch(bytes: &mut Unstructured<'_>, number: u64, to: &mut Vec<u8>) -> arbitrary::Result<()> {
    let count: u32 = bytes.int_in_range(0..=3)?;
    let mut items = Vec::new();
    for _ in 0..count {
        if bytes.ratio(1, 8)? {
            items.push(4);
            items.extend(bytes.arbitrary::<u64>()?.to_le_bytes());
            continue;
        }
        let (key, value): (Vec<u8>, Vec<u8>) = bytes.arbitrary()?;
        let key = &key[..key.len().min(300)];
        items.extend([2, 0, 0]);
        items.extend(bytes.arbitrary::<u64>()?.to_le_bytes());
        items.extend((key.len() as u16).to_le_bytes());
        items.extend((value.len() as u32).to_le_bytes());
        items.extend((value.len() as u32).to_le_bytes());
        items.extend(key);
        items.extend(value);
    }
    to.push(1);
    to.extend(count.to_le_bytes());
    to.extend(number.to_le_bytes());
    to.extend(&items);
    to.push(3);
    to.extend(xxh3_64(&items).to_le_bytes());
    to.extend(b"FJL\x03");
    Ok(())
}

/// Returns true if the journal is unchanged.
fn change(bytes: &mut Unstructured<'_>, journal: &mut Vec<u8>) -> arbitrary::Result<bool> {
    match bytes.int_in_range(0..=5)? {
        0 if !journal.is_empty() => {
            let at = bytes.choose_index(journal.len())?;
            journal[at] ^= bytes.int_in_range(1..=255)?;
        }
        1 => {
            let at = bytes.int_in_range(0..=journal.len())?;
            journal.truncate(at);
        }
        2 => journal.extend(bytes.arbitrary::<Vec<u8>>()?),
        3 => *journal = bytes.arbitrary()?,
        4 => journal.extend([0; 64]),
        _ => return Ok(true),
    }
    Ok(false)
}

fn check(folder: &Path, newest: &str, before: &[u8], is_whole: bool) {
    let path = folder.join(newest);
    let is_torn = match journal::renew(folder, &reserve::Reserve) {
        Ok(is_torn) => is_torn,
        Err(TableError::Damaged { .. }) if !is_whole => return,
        Err(error) => panic!("{error}"),
    };
    let after = fs::read(&path).expect("it is there");
    assert!(before.starts_with(&after));
    let rest = &before[after.len()..];
    assert_eq!(is_torn, rest.iter().any(|byte| *byte != 0));
    if is_torn {
        assert_eq!(fs::read(path.with_extension("torn")).expect("it is kept"), before);
    }
    if is_whole {
        assert!(!is_torn && after == before, "what was whole is not whole any more");
    }
    assert_eq!(journal::renew(folder, &reserve::Reserve), Ok(false));
    assert_eq!(fs::read(&path).expect("it is there"), after);
}

fn run(data: &[u8], folder: &Path) -> arbitrary::Result<()> {
    let mut bytes = Unstructured::new(data);
    let (mut number, mut is_whole) = (0, true);
    let mut last = (String::new(), Vec::new());
    for place in 0..bytes.int_in_range(1..=3)? {
        let mut journal = Vec::new();
        for _ in 0..bytes.int_in_range(0..=4)? {
            number += bytes.int_in_range(1..=3)?;
            batch(&mut bytes, number, &mut journal)?;
        }
        is_whole &= change(&mut bytes, &mut journal)?;
        last = (format!("{place}.jnl"), journal);
        fs::write(folder.join(&last.0), &last.1).expect("a file");
    }
    check(folder, &last.0, &last.1, is_whole);
    Ok(())
}

fuzz_target!(|data: &[u8]| {
    FOLDER.with(|folder| {
        let folder = folder.get_or_init(|| TempDir::new().expect("a folder")).path();
        for found in fs::read_dir(folder).expect("a folder") {
            fs::remove_file(found.expect("a file").path()).expect("a file");
        }
        let _ = run(data, folder); // Input that is too short is skipped.
    });
});
