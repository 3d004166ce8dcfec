//! The free space on the disks of the replicas, and the writes that it still allows.
//!
//! Not here: measuring a disk (`storage/guard.rs` in the crate `actors`), and notifying the primary
//! (`coordinator/disk_level.rs`).

use lockstep_chat::{Growth, Refusal};
use serde::{Deserialize, Serialize};

/// How full a disk is. Each level includes the earlier ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename = "Room")]
pub enum DiskLevel {
    #[default]
    Enough,
    /// Operators are warned.
    Low,
    NoFiles,
    NoTexts,
}

impl DiskLevel {
    /// The machine-readable names, in the order of the levels.
    pub const NAMES: [&str; 4] = ["enough", "low", "no_files", "no_texts"];

    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// The fullest replica stops the uploads. Texts go on while one replica has space, as they do while one is alive.
    pub fn of_replicas(disk_levels: impl Iterator<Item = Self> + Clone) -> Self {
        let fullest = disk_levels.clone().max().unwrap_or_default();
        let emptiest = disk_levels.min().unwrap_or_default();
        fullest.min(Self::NoFiles).max(emptiest)
    }

    pub(crate) fn refusal(self, growth: impl FnOnce() -> Growth) -> Option<Refusal> {
        if self < Self::NoFiles {
            return None;
        }
        match growth() {
            Growth::File => Some(Refusal::NoRoomForFiles),
            Growth::Text if self == Self::NoTexts => Some(Refusal::NoRoomForTexts),
            Growth::Text | Growth::Little => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use DiskLevel::{Enough, Low, NoFiles, NoTexts};

    #[test]
    fn r33_one_full_replica_stops_files_and_only_all_stop_texts() {
        for (disk_levels, expected) in [
            (&[Enough, Low, Enough][..], Low),
            (&[Enough, NoTexts, NoTexts], NoFiles),
            (&[NoTexts, NoTexts], NoTexts),
            (&[], Enough),
        ] {
            assert_eq!(DiskLevel::of_replicas(disk_levels.iter().copied()), expected, "{disk_levels:?}");
        }
    }

    #[test]
    fn r33_files_are_refused_first_and_deletions_never() {
        let refused =
            |disk_level: DiskLevel| [Growth::File, Growth::Text, Growth::Little].map(|it| disk_level.refusal(|| it));
        assert_eq!(refused(Low), [None, None, None]);
        assert_eq!(refused(NoFiles), [Some(Refusal::NoRoomForFiles), None, None]);
        assert_eq!(refused(NoTexts), [Some(Refusal::NoRoomForFiles), Some(Refusal::NoRoomForTexts), None]);
    }
}
