//! The free space on the disks of the replicas, and the writes that it still allows.
//!
//! Not here: measuring a disk (`storage/guard.rs` in the crate `actors`), and telling the primary (`coordinator/disk_level.rs`).

use lockstep_chat::{Feature, Growth, Refusal};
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

    /// Gateways of an earlier cluster version know only the refusal for `files.max_bytes`.
    pub(crate) fn refusal(self, growth: impl FnOnce() -> Growth, version: u16) -> Option<Refusal> {
        if self < Self::NoFiles {
            return None;
        }
        let is_known = Feature::FullDisks.is_in(version);
        match growth() {
            Growth::File if is_known => Some(Refusal::NoRoomForFiles),
            Growth::File => Some(Refusal::FilesFull),
            Growth::Text if self == Self::NoTexts && is_known => Some(Refusal::NoRoomForTexts),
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
        let refused = |disk_level: DiskLevel, version| {
            [Growth::File, Growth::Text, Growth::Little].map(|it| disk_level.refusal(|| it, version))
        };
        assert_eq!(refused(Low, Feature::FullDisks.since()), [None, None, None]);
        assert_eq!(refused(NoFiles, Feature::FullDisks.since()), [Some(Refusal::NoRoomForFiles), None, None]);
        assert_eq!(
            refused(NoTexts, Feature::FullDisks.since()),
            [Some(Refusal::NoRoomForFiles), Some(Refusal::NoRoomForTexts), None]
        );
        assert_eq!(refused(NoTexts, Feature::FullDisks.since() - 1), [Some(Refusal::FilesFull), None, None], "R-27");
    }
}
