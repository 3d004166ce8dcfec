//! Fuzzes Mattermost's bulk export. The input is a zip, or the lines of `import.jsonl`.
//!
//! Beside the checks of each import, no two posts of a conversation get the same identity.

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep_fuzz::import::checked_writes;
use lockstep_import::mattermost::{BulkExport, Choices};
use std::collections::HashSet;
use std::sync::atomic::AtomicU64;

fn import(data: &[u8]) {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("export");
    std::fs::write(&path, data).expect("written");
    let Ok(export) = BulkExport::open(&path, Choices::default(), &AtomicU64::new(0)) else { return };

    let mut seen = HashSet::new();
    for write in checked_writes(Box::new(export)) {
        for message in &write.messages {
            assert!(seen.insert((write.channel.clone(), message.posted_at)), "{message:?} would hide another post");
        }
    }
}

fuzz_target!(|data: &[u8]| {
    import(data);
});
