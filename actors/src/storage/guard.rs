//! Watches the free space of a node's disk, and keeps a reserve for the time when the disk is full.
//!
//! The reserve is a file without content. The *spare* bytes are those that are free if the reserve has its full size. They
//! decide which writes the disk still takes. The reserve is deleted when half the margin for texts is gone, so that
//! deletions and starts still find room. It returns with that margin.
//!
//! Not here: refusing writes (`lockstep_protocol::disk_level`).

use crate::engine::threads::Background;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::storage::kv::TableError;
use rustix::fs::{FallocateFlags, fallocate, statvfs};
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

/// The name of the reserve in a data directory.
pub const RESERVE: &str = "RESERVE";
/// A witness stores only its votes.
pub const WITNESS_RESERVE_BYTES: u64 = 8 << 20;

/// A start copies the newest journal, which the engine ends soon after 64 MB.
const START_BYTES: u64 = 96 << 20;

/// The fastest that a disk is expected to fill up. The next look comes before the free space can be gone.
const FILL_BYTES_PER_MS: u64 = 2 << 20;
const PAUSE_MS_MIN: u64 = 20;
const PAUSE_MS_MAX: u64 = 1_000;

#[derive(Clone, Copy)]
struct Disk {
    size_bytes: u64,
    free_bytes: u64,
}

impl Disk {
    /// `None` if the system tells no size, as for some network file systems.
    fn of(directory: &Path) -> Option<Self> {
        let disk = statvfs(directory).ok().filter(|disk| disk.f_blocks > 0)?;
        let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
        Some(Self { size_bytes: bytes(disk.f_blocks), free_bytes: bytes(disk.f_bavail) })
    }

    /// The spare bytes below which a level begins. A small disk gets shares of its size.
    fn margin_bytes(self, disk_level: DiskLevel) -> u64 {
        match disk_level {
            DiskLevel::Enough => u64::MAX,
            DiskLevel::Low => (5 << 30).min(self.size_bytes / 4),
            DiskLevel::NoFiles => (1 << 30).min(self.size_bytes / 5),
            DiskLevel::NoTexts => (64 << 20).min(self.size_bytes / 20),
        }
    }

    /// A small disk gives a fifth, or more if a start needs that.
    fn reserve_bytes_max(self) -> u64 {
        (self.size_bytes / 5).max(START_BYTES).min(self.size_bytes / 2)
    }

    fn disk_level(self, spare_bytes: u64) -> DiskLevel {
        let levels = [DiskLevel::NoTexts, DiskLevel::NoFiles, DiskLevel::Low];
        levels.into_iter().find(|disk_level| spare_bytes < self.margin_bytes(*disk_level)).unwrap_or_default()
    }
}

/// The free space beside the reserve. Unlimited if the system tells none.
pub(super) fn free_bytes(directory: &Path) -> u64 {
    Disk::of(directory).map_or(u64::MAX, |disk| disk.free_bytes)
}

/// The bytes that the reserve of a data directory takes now.
pub fn reserve_bytes(directory: &Path) -> u64 {
    directory.join(RESERVE).metadata().map_or(0, |file| file.blocks().saturating_mul(512))
}

/// A start may need the reserve earlier than a running node.
pub(crate) fn make_space_for_start(directory: &Path) {
    if Disk::of(directory).is_some_and(|disk| disk.free_bytes < reserve_bytes(directory)) {
        release(directory);
    }
}

fn release(directory: &Path) {
    if fs::remove_file(directory.join(RESERVE)).is_err() {
        return;
    }
    let shown = directory.display();
    log::warn!("{shown}: the disk is nearly full, so the node now uses its reserve");
    if statvfs(directory).is_ok_and(|disk| disk.f_bavail == 0 && disk.f_bfree > 0) {
        log::warn!("{shown}: the file system keeps all free space for root. Delete other files, or see `tune2fs -u`");
    }
}

fn reserve(directory: &Path, bytes: u64) -> io::Result<()> {
    let path = directory.join(RESERVE);
    if bytes == 0 {
        return fs::remove_file(path);
    }
    let reserved = fallocate(File::create(&path)?, FallocateFlags::empty(), 0, bytes);
    if reserved.is_err() {
        fs::remove_file(path)?; // It may have taken a part.
    }
    Ok(reserved?)
}

struct Guard {
    directory: PathBuf,
    reserve_bytes_max: u64,
    /// False on a file system that cannot reserve space. The node then only keeps as much free from its own writes.
    can_reserve: bool,
}

impl Guard {
    /// Takes or releases the reserve, and returns the level of the disk.
    fn check(&mut self, disk: Disk) -> DiskLevel {
        let wanted_bytes = self.reserve_bytes_max.min(disk.reserve_bytes_max());
        let held_bytes = reserve_bytes(&self.directory);
        let spare_bytes = disk.free_bytes.saturating_add(held_bytes).saturating_sub(wanted_bytes);
        let length = self.directory.join(RESERVE).metadata().map_or(0, |file| file.len());
        let disk_level = disk.disk_level(spare_bytes);
        if spare_bytes < disk.margin_bytes(DiskLevel::NoTexts) / 2 {
            release(&self.directory);
        } else if disk_level < DiskLevel::NoTexts
            && length != wanted_bytes
            && self.can_reserve
            && let Err(error) = reserve(&self.directory, wanted_bytes)
            && error.kind() != ErrorKind::StorageFull
        {
            log::warn!("{}: no space can be reserved for a full disk: {error}", self.directory.display());
            self.can_reserve = false;
        }
        disk_level
    }
}

/// Starts the thread. It calls `on_change` whenever the level changes; the first level is `DiskLevel::Enough`.
pub(super) fn start(
    directory: PathBuf,
    reserve_bytes_max: u64,
    on_change: impl Fn(DiskLevel) + Send + 'static,
) -> Result<Background<()>, TableError> {
    let mut guard = Guard { directory, reserve_bytes_max, can_reserve: true };
    Background::start("disk-guard", move |stop| {
        let mut known = DiskLevel::Enough;
        let mut pause_ms = 0;
        while stop.recv_timeout(Duration::from_millis(pause_ms)) == Err(RecvTimeoutError::Timeout) {
            pause_ms = PAUSE_MS_MAX;
            let Some(disk) = Disk::of(&guard.directory) else { continue };
            pause_ms = (disk.free_bytes / FILL_BYTES_PER_MS).clamp(PAUSE_MS_MIN, PAUSE_MS_MAX);
            let disk_level = guard.check(disk);
            if std::mem::replace(&mut known, disk_level) != disk_level {
                log::warn!("{}: {}", guard.directory.display(), describe(disk_level));
                on_change(disk_level);
            }
        }
    })
}

fn describe(disk_level: DiskLevel) -> &'static str {
    match disk_level {
        DiskLevel::Enough => "the disk has enough room again",
        DiskLevel::Low => "the disk is filling up",
        DiskLevel::NoFiles => "the disk has no room for files",
        DiskLevel::NoTexts => "the disk has no room for messages",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    #[test]
    fn the_reserve_is_released_late_and_its_space_is_not_given_to_texts() {
        let folder = tempfile::tempdir().expect("a folder");
        let mut guard = Guard { directory: folder.path().into(), reserve_bytes_max: 16 * MIB, can_reserve: true };
        let mut with_free = |mib: u64| {
            let disk_level = guard.check(Disk { size_bytes: 100 << 30, free_bytes: mib * MIB });
            (disk_level, reserve_bytes(folder.path()) / MIB)
        };
        assert_eq!(with_free(10_000), (DiskLevel::Enough, 16));
        assert_eq!(with_free(5_000), (DiskLevel::Low, 16));
        assert_eq!(with_free(1_000), (DiskLevel::NoFiles, 16));
        assert_eq!(with_free(63), (DiskLevel::NoTexts, 16));
        assert_eq!(with_free(31), (DiskLevel::NoTexts, 0));
        assert_eq!(with_free(63 + 16), (DiskLevel::NoTexts, 0));
        assert_eq!(with_free(64 + 16), (DiskLevel::NoFiles, 16));
    }

    #[test]
    fn the_reserve_of_a_small_disk_is_enough_for_a_start() {
        let reserve = |mib: u64| Disk { size_bytes: mib * MIB, free_bytes: 0 }.reserve_bytes_max() / MIB;
        assert_eq!([100, 200, 300, 1_000].map(reserve), [50, 96, 96, 200]);
    }

    #[test]
    fn a_changed_setting_changes_the_reserve() {
        let folder = tempfile::tempdir().expect("a folder");
        for mib in [4, 2, 0] {
            let mut guard = Guard { directory: folder.path().into(), reserve_bytes_max: mib * MIB, can_reserve: true };
            guard.check(Disk { size_bytes: 100 << 30, free_bytes: 50 << 30 });
            assert_eq!(reserve_bytes(folder.path()) / MIB, mib);
        }
    }
}
