//! The mark: a small file beside the engine that counts successful flushes.
//!
//! The same count is written to the engine right before each flush. If the engine starts with a lower count, it has
//! lost flushed data: through bit rot, a faulty disk, or a restored old copy. The directory is then refused, because
//! the node has forgotten its promises.
//!
//! The mark is written after each flush, so it is never too high. It is flushed only at the start, so a power loss may
//! set it back to that value. Writes alternate between two offsets, so a torn write leaves one valid count.

use super::{at, damaged_file, sync_directory};
use lockstep_protocol::log::{seal, unseal};
use lockstep_protocol::storage::kv::TableError;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// The byte offsets of the two counts, in different sectors.
const OFFSETS: [u64; 2] = [0, 4_096];

#[derive(Debug)]
pub(super) struct Mark {
    path: PathBuf,
    file: File,
}

/// Encodes a count. The size is fixed.
fn sealed(flushes: u64) -> Vec<u8> {
    seal(&flushes.to_be_bytes())
}

impl Mark {
    pub(super) fn open(directory: &Path) -> Result<Self, TableError> {
        let path = directory.join("FLUSHED");
        let file =
            File::options().create(true).truncate(false).read(true).write(true).open(&path).map_err(at(&path))?;
        Ok(Self { path, file })
    }

    /// Fails if the engine's count `flushes` is below the mark, or if the mark is unreadable. Otherwise stores this
    /// count durably.
    pub(super) fn check(&self, flushes: u64) -> Result<(), TableError> {
        let is_new = self.file.metadata().map_err(at(&self.path))?.len() == 0;
        let damaged = |reason: String| Err(damaged_file(&self.path, reason));
        match OFFSETS.into_iter().filter_map(|offset| self.read(offset)).max() {
            Some(known) if known > flushes => {
                return damaged(format!("the engine has only {flushes} of {known} flushes: flushed data is lost"));
            }
            // If the very first write of the mark was torn, the engine was never flushed. That is not damage.
            None if !is_new && flushes > 0 => return damaged("both flush counts are unreadable".to_owned()),
            Some(_) | None => {}
        }
        self.set(flushes)?;
        self.file.sync_all().map_err(at(&self.path))?;
        // The file may be new.
        self.path.parent().map_or(Ok(()), sync_directory)
    }

    fn read(&self, offset: u64) -> Option<u64> {
        let mut bytes = sealed(0);
        self.file.read_exact_at(&mut bytes, offset).ok()?;
        unseal::<[u8; 8]>(&bytes).ok().map(u64::from_be_bytes)
    }

    pub(super) fn set(&self, flushes: u64) -> Result<(), TableError> {
        let offset = OFFSETS[usize::from(flushes % 2 == 1)];
        self.file.write_all_at(&sealed(flushes), offset).map_err(at(&self.path))
    }
}
