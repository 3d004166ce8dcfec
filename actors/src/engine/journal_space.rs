//! Allocates the disk space of the journal before the engine writes to it. So a disk that another program fills cannot
//! make a write of the journal fail.
//!
//! The engine does not report where its journal ends, so the writes are counted here.

use super::journal;
use super::reserve::{FILE_CHUNK_BYTES, Reserve};
use lockstep_protocol::storage::kv::WriteBatch;
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The bytes of a batch and of an item, beside the keys and values. `journal.rs` has the format.
const BATCH_BYTES: u64 = 26;
const ITEM_BYTES: u64 = 21;
/// Covers the engine's buffer, and the few small records that are not counted.
const AHEAD_BYTES_MIN: u64 = FILE_CHUNK_BYTES;

/// The size of a batch in the journal, from the size of each key with its value.
pub(super) fn record_bytes(items: impl IntoIterator<Item = usize>) -> u64 {
    BATCH_BYTES + items.into_iter().map(|bytes| ITEM_BYTES + bytes as u64).sum::<u64>()
}

pub(super) fn bytes_of(batch: &WriteBatch) -> u64 {
    record_bytes(batch.writes.iter().map(|(_, key, value)| key.len() + value.as_ref().map_or(0, Vec::len)))
}

/// The space of the newest journal.
pub(super) struct JournalSpace {
    path: PathBuf,
    /// The journal that the engine's worker will begin.
    next: PathBuf,
    end_bytes: u64,
    allocated_bytes: u64,
}

impl JournalSpace {
    /// `None` if the journal cannot be read. A new journal is a long file without content, so its blocks reveal its
    /// end.
    pub(super) fn of_newest(engine_folder: &Path) -> Option<Self> {
        let path = journal::journals(engine_folder).ok()?.pop()?;
        let next = path.with_file_name(format!("{}.jnl", journal::number(&path)?.saturating_add(1)));
        let file = path.metadata().ok()?;
        let end_bytes = file.len().min(file.blocks().saturating_mul(512));
        Some(Self { path, next, end_bytes, allocated_bytes: 0 })
    }

    /// Runs before the engine writes this many bytes. A node without a reserve allocates nothing.
    pub(super) fn before_write(&mut self, reserve: &Reserve, bytes: u64) {
        if reserve.held_bytes() == 0 {
            self.end_bytes += bytes;
            return;
        }
        if self.next.exists()
            && let Some(newest) = self.next.parent().and_then(Self::of_newest)
        {
            *self = newest;
        }

        self.end_bytes += bytes;
        if self.end_bytes + AHEAD_BYTES_MIN > self.allocated_bytes
            && let Ok(file) = File::options().write(true).open(&self.path)
        {
            let wanted_bytes = (self.end_bytes + AHEAD_BYTES_MIN + FILE_CHUNK_BYTES).next_multiple_of(FILE_CHUNK_BYTES);
            reserve.allocate(&file, self.allocated_bytes..wanted_bytes);
            self.allocated_bytes = wanted_bytes;
        }
    }
}
