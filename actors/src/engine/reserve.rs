//! The reserve: disk space in a file without content, which the engine takes chunk by chunk on a full disk.
//!
//! Free space belongs to whoever writes first, and a failed write of the engine ends the process (section 9). So a
//! chunk is released only at the moment when the engine needs it, and in one of two ways:
//!
//! - The journal gets its space before it is written (`allocate`). An allocation can be repeated, so this works however
//!   fast another program writes.
//! - The engine's worker creates its tables by itself, so they need free space (`make_space`). The reserve does not
//!   grow back into that space while the claim lasts. On a full disk, tables wait for as long as the memory allows
//!   (`Engine::tidy`).
//!
//! The reserve has limits. The engine creates tables when it starts, and after about 20 MiB of writes to a full disk,
//! and up to 32 MiB are then released at a time. Another program that keeps writing gets part of that space. At
//! hundreds of MiB a second it can get all of it, which stops the process. A client that sends writes of under 1 KiB in
//! a loop can also use up the reserve. While another machine has free space, a full one keeps storing messages in its
//! reserve, and stops when that is used up.
//!
//! Not here: the size of the reserve, and the level of the disk (`storage/guard.rs`).

use crate::lock;
use rustix::fs::{FallocateFlags, fallocate, statvfs};
use rustix::io::Errno;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The name of the reserve in a data directory.
pub const RESERVE: &str = "RESERVE";
/// The smallest amount that is released.
pub(super) const FILE_CHUNK_BYTES: u64 = 256 << 10;
/// The free space that the worker gets while it writes tables. It lasts from one look at the disk to the next.
const WORK_BYTES_MAX: u64 = 32 << 20;
/// A busy worker renews its claim sooner than this.
const CLAIM_DURATION: Duration = Duration::from_secs(2);

/// The fastest that a disk is expected to fill up. The next look comes before the free space can be gone.
const FILL_BYTES_PER_MS: u64 = 2 << 20;
const PAUSE_MS_MIN: u64 = 20;
const PAUSE_MS_MAX: u64 = 1_000;

#[derive(Clone, Copy)]
pub(crate) struct Disk {
    pub(crate) size_bytes: u64,
    pub(crate) free_bytes: u64,
}

impl Disk {
    /// `None` if the system reports no size, as for some network file systems.
    pub(crate) fn of(directory: &Path) -> Option<Self> {
        let disk = statvfs(directory).ok().filter(|disk| disk.f_blocks > 0)?;
        let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
        Some(Self { size_bytes: bytes(disk.f_blocks), free_bytes: bytes(disk.f_bavail) })
    }
}

/// The free space beside the reserve. Unlimited if the system reports none.
pub(crate) fn free_bytes(directory: &Path) -> u64 {
    Disk::of(directory).map_or(u64::MAX, |disk| disk.free_bytes)
}

/// The time until the next look at a disk with this much free space.
pub(crate) fn pause_for(free_bytes: u64) -> Duration {
    Duration::from_millis((free_bytes / FILL_BYTES_PER_MS).clamp(PAUSE_MS_MIN, PAUSE_MS_MAX))
}

/// The bytes that the reserve of a data directory takes now.
pub fn reserve_bytes(directory: &Path) -> u64 {
    directory.join(RESERVE).metadata().map_or(0, |file| file.len().min(file.blocks().saturating_mul(512)))
}

pub(crate) struct Reserve {
    pub(super) directory: PathBuf,
    /// The size at the last change. Reading it needs no system call.
    held_bytes: AtomicU64,
    /// Locked while the size changes.
    claim: Mutex<Claim>,
}

/// The free space that the engine is about to use.
#[derive(Default)]
struct Claim {
    bytes: u64,
    renewed_at: Option<Instant>,
}

impl Claim {
    fn bytes(&self) -> u64 {
        if self.renewed_at.is_some_and(|at| at.elapsed() < CLAIM_DURATION) { self.bytes } else { 0 }
    }

    fn renew(&mut self, bytes: u64) {
        *self = Self { bytes: bytes.max(self.bytes()), renewed_at: Some(Instant::now()) };
    }
}

impl Reserve {
    pub(crate) fn of(directory: &Path) -> Self {
        Self { directory: directory.to_owned(), held_bytes: reserve_bytes(directory).into(), claim: Mutex::default() }
    }

    pub(crate) fn held_bytes(&self) -> u64 {
        self.held_bytes.load(Ordering::Relaxed)
    }

    /// A small reserve, such as that of a witness, must not go in one chunk.
    fn work_bytes(&self) -> u64 {
        (self.held_bytes() / 4).clamp(4 * FILE_CHUNK_BYTES, WORK_BYTES_MAX)
    }

    /// Whether the worker would have to take space from the reserve.
    pub(crate) fn is_disk_full(&self) -> bool {
        self.held_bytes() > 0 && free_bytes(&self.directory) < self.work_bytes()
    }

    /// Releases as much as the worker lacks for its work, which includes memtables of this size. They get their space at
    /// once, because the worker may write them before the next call.
    pub(super) fn make_space(&self, table_bytes: u64) {
        if self.held_bytes() > 0 {
            let bytes = self.work_bytes().max(table_bytes + 4 * FILE_CHUNK_BYTES);
            let mut claim = lock(&self.claim);
            claim.renew(bytes);
            self.release(bytes.saturating_sub(free_bytes(&self.directory)));
        }
    }

    /// Allocates a range of a file, whose length stays. If that fails even with the whole reserve, the caller's write
    /// reports it.
    pub(super) fn allocate(&self, file: &File, mut range: Range<u64>) {
        let mut claim = lock(&self.claim);
        while !range.is_empty() && self.held_bytes() > 0 {
            // Small steps leave little to another program between a release and the allocation.
            let step_bytes = (range.end - range.start).min(4 * FILE_CHUNK_BYTES);
            match fallocate(file, FallocateFlags::KEEP_SIZE, range.start, step_bytes) {
                Ok(()) => range.start += step_bytes,
                Err(Errno::INTR) => {}
                Err(Errno::NOSPC) => {
                    claim.renew(self.work_bytes());
                    // One more chunk serves the file system's own records.
                    if !self.release(step_bytes + FILE_CHUNK_BYTES) {
                        return;
                    }
                }
                Err(_) => return,
            }
        }
    }

    /// Returns whether some space was released. The caller holds the lock.
    fn release(&self, bytes: u64) -> bool {
        if bytes == 0 {
            return false;
        }

        let before = reserve_bytes(&self.directory);
        // A file system with a journal gives freed blocks away only after a flush.
        let _ = self.change(|file| {
            file.set_len(before.saturating_sub(bytes.next_multiple_of(FILE_CHUNK_BYTES)))?;
            file.sync_all()
        });
        if before > 0 && self.held_bytes() == 0 {
            self.warn_of_end();
        }
        self.held_bytes() < before
    }

    fn warn_of_end(&self) {
        let shown = self.directory.display();
        log::warn!("{shown}: the disk is full, and the node has used up its reserve");
        if statvfs(&self.directory).is_ok_and(|disk| disk.f_bavail == 0 && disk.f_bfree > 0) {
            log::warn!(
                "{shown}: the file system keeps all free space for root. Delete other files, or see `tune2fs -u`"
            );
        }
    }

    /// Says that the engine needs no more space for now.
    pub(super) fn end_claim(&self) {
        *lock(&self.claim) = Claim::default();
    }

    /// Grows or shrinks the reserve. It grows only into free space that the engine does not need.
    pub(crate) fn resize(&self, bytes: u64) -> io::Result<()> {
        let claim = lock(&self.claim);
        let left_bytes = claim.bytes().max(4 * FILE_CHUNK_BYTES);
        let usable_bytes = free_bytes(&self.directory).saturating_sub(left_bytes) / FILE_CHUNK_BYTES * FILE_CHUNK_BYTES;

        let held_bytes = reserve_bytes(&self.directory);
        let bytes = bytes.min(held_bytes.saturating_add(usable_bytes));
        self.held_bytes.store(held_bytes, Ordering::Relaxed);
        if bytes == held_bytes {
            return Ok(());
        }

        self.change(|file| {
            if bytes < held_bytes {
                return file.set_len(bytes);
            }
            Ok(fallocate(file, FallocateFlags::empty(), 0, bytes)?)
        })
    }

    fn change(&self, change: impl FnOnce(&File) -> io::Result<()>) -> io::Result<()> {
        let file = File::options().write(true).create(true).truncate(false).open(self.directory.join(RESERVE));
        let changed = file.and_then(|file| change(&file));
        self.held_bytes.store(reserve_bytes(&self.directory), Ordering::Relaxed);
        changed
    }
}
