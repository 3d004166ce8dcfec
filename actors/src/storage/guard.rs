//! Watches the free space of a node's disk, and keeps a reserve for the time when the disk is full.
//!
//! The *spare* bytes are those that are free if the reserve has its full size. They decide which writes the disk still
//! takes. The guard never releases the reserve, because the program that fills the disk would get that space.
//!
//! Not here: using the reserve (`engine/reserve.rs`), and refusing writes (`lockstep_protocol::disk_level`).

pub use crate::engine::reserve::{RESERVE, reserve_bytes};

use crate::engine::reserve::{Disk, Reserve, pause_for};
use crate::engine::threads::Background;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::storage::kv::TableError;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

/// A witness stores only its votes.
pub const WITNESS_RESERVE_BYTES: u64 = 8 << 20;

/// A start copies the newest journal, which the engine ends soon after 64 MB.
const START_BYTES: u64 = 96 << 20;

impl Disk {
    /// The spare bytes below which a level begins. A small disk gets fractions of its size.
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

struct Guard {
    directory: PathBuf,
    reserve: Arc<Reserve>,
    reserve_bytes_max: u64,
    /// False on a file system that cannot reserve space. The node then only keeps as much free from its own writes.
    can_reserve: bool,
}

impl Guard {
    /// Gives the reserve its size, as far as the disk allows, and returns the level of the disk.
    fn check(&mut self, disk: Disk) -> DiskLevel {
        let directory = &self.directory;
        let wanted_bytes = self.reserve_bytes_max.min(disk.reserve_bytes_max());
        let spare_bytes = disk.free_bytes.saturating_add(reserve_bytes(directory)).saturating_sub(wanted_bytes);
        let disk_level = disk.disk_level(spare_bytes);

        // A reserve takes back what it has released. A new one does not take the last space of other programs.
        if self.can_reserve
            && (disk_level < DiskLevel::NoTexts || directory.join(RESERVE).exists())
            && let Err(error) = self.reserve.resize(wanted_bytes)
            && error.kind() != ErrorKind::StorageFull
        {
            log::warn!("{}: no space can be reserved for a full disk: {error}", directory.display());
            self.can_reserve = false;
        }
        disk_level
    }
}

/// Starts the thread. It calls `on_change` whenever the level changes; the first level is `DiskLevel::Enough`.
pub(super) fn start(
    directory: PathBuf,
    reserve: Arc<Reserve>,
    reserve_bytes_max: u64,
    on_change: impl Fn(DiskLevel) + Send + 'static,
) -> Result<Background<()>, TableError> {
    let mut guard = Guard { directory, reserve, reserve_bytes_max, can_reserve: true };
    Background::start("disk-guard", move |stop| {
        let mut known = DiskLevel::Enough;
        let mut pause = Duration::ZERO;
        while stop.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
            let disk = Disk::of(&guard.directory);
            pause = pause_for(disk.map_or(u64::MAX, |disk| disk.free_bytes));
            let Some(disk) = disk else { continue };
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

    fn guard(folder: &tempfile::TempDir, mib: u64) -> Guard {
        Guard {
            directory: folder.path().into(),
            reserve: Reserve::of(folder.path()).into(),
            reserve_bytes_max: mib * MIB,
            can_reserve: true,
        }
    }

    #[test]
    fn a_full_disk_does_not_release_the_reserve() {
        let folder = tempfile::tempdir().expect("a folder");
        let mut guard = guard(&folder, 16);
        let mut with_free = |mib: u64| {
            let disk_level = guard.check(Disk { size_bytes: 100 << 30, free_bytes: mib * MIB });
            (disk_level, reserve_bytes(folder.path()) / MIB)
        };
        assert_eq!(with_free(63 + 16), (DiskLevel::NoTexts, 0));
        assert_eq!(with_free(10_000), (DiskLevel::Enough, 16));
        assert_eq!(with_free(5_000), (DiskLevel::Low, 16));
        assert_eq!(with_free(1_000), (DiskLevel::NoFiles, 16));
        assert_eq!(with_free(63), (DiskLevel::NoTexts, 16));
        assert_eq!(with_free(0), (DiskLevel::NoTexts, 16));
        assert_eq!(with_free(64), (DiskLevel::NoFiles, 16));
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
            let mut guard = guard(&folder, mib);
            guard.check(Disk { size_bytes: 100 << 30, free_bytes: 50 << 30 });
            assert_eq!(reserve_bytes(folder.path()) / MIB, mib);
        }
    }
}
