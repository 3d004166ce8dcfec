//! The files of nightly backups: the one that is due, and those that may go.
//!
//! A name includes the cluster, so a new or restored cluster never removes the backups of another one.

use crate::SetupError;
use crate::folder::Folder;
use jiff::civil::Date;
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};
use lockstep_protocol::ids::ClusterId;
use lockstep_settings::BackupSettings;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// This file in the server's folder names the folder of the last backup, and its mount point.
const BACKUP_DISK: &str = "backup-disk";

/// The file of the last night.
pub fn current(settings: &BackupSettings, cluster: ClusterId, now: Timestamp) -> PathBuf {
    let shifted = now.checked_sub(SignedDuration::from_hours(settings.hour.into())).unwrap_or(now);
    settings.dir.join(name(Offset::UTC.to_datetime(shifted).date(), cluster))
}

/// Explains a folder that has gone, and that the server cannot create.
pub fn missing(dir: &Path) -> String {
    format!("the folder {} is missing. Mount its disk or share, or create it for the server's user", dir.display())
}

/// The mount point of the file system that has this path, or would get it.
fn mount_point(path: &Path) -> PathBuf {
    let existing = path.ancestors().find_map(|above| above.canonicalize().ok()).unwrap_or_default();
    let device = |path: &Path| path.metadata().ok().map(|found| found.dev());
    existing.ancestors().take_while(|above| device(above) == device(&existing)).last().unwrap_or(&existing).to_owned()
}

/// Records the file system that holds the backups now.
pub fn remember_disk(folder: &Folder, dir: &Path) -> Result<(), SetupError> {
    folder.write(BACKUP_DISK, &format!("{}\n{}", dir.display(), mount_point(dir).display()))
}

/// Fails if the file system of the last backup is not mounted. The next one would fill the disk below its mount point.
pub fn require_disk(folder: &Folder, dir: &Path) -> Result<(), SetupError> {
    let record = folder.0.join(BACKUP_DISK);
    let known = fs::read_to_string(&record).unwrap_or_default();
    match known.split_once('\n') {
        Some((same, disk)) if Path::new(same) == dir && mount_point(Path::new(disk)) != Path::new(disk) => {
            Err(SetupError(format!(
                "{disk} is not mounted. Mount it. To put the backups on the disk below it, delete {}",
                record.display()
            )))
        }
        Some(_) | None => Ok(()),
    }
}

fn name(night: Date, cluster: ClusterId) -> String {
    format!("lockstep-{night}-{:.8}.backup", cluster.to_string())
}

/// `None` for a file that is no nightly backup of this cluster.
fn night_of(file: &Path, cluster: ClusterId) -> Option<Date> {
    let found = file.file_name()?.to_str()?;
    let night = found.trim_start_matches("lockstep-").get(.."2030-01-01".len())?.parse().ok()?;
    (name(night, cluster) == found).then_some(night)
}

/// Keeps `newest` and the last backups before it. Files with other names stay.
///
/// A backup with a date after tomorrow goes first. A wrong clock has made it, and it must not stand in for that night.
pub fn prune(settings: &BackupSettings, cluster: ClusterId, newest: &Path) -> io::Result<()> {
    let Some(today) = night_of(newest, cluster) else { return Ok(()) };
    let is_earlier = |night: &Date| *night < today || today.tomorrow().is_ok_and(|tomorrow| *night > tomorrow);
    let mut earlier = Vec::new();
    for entry in fs::read_dir(&settings.dir)?.flatten() {
        if let Some(night) = night_of(&entry.path(), cluster).filter(is_earlier) {
            earlier.push((night < today, entry.path()));
        }
    }
    earlier.sort();
    earlier.iter().rev().skip(settings.keep.saturating_sub(1)).try_for_each(|(_, file)| fs::remove_file(file))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_night_has_one_file_and_only_the_oldest_of_them_go() {
        let folder = tempfile::tempdir().expect("a folder");
        let settings = BackupSettings { dir: folder.path().into(), hour: 3, keep: 2 };
        let file = |middle: &str| folder.path().join(format!("lockstep-{middle}.backup"));
        let all = [
            "2030-01-01-ffffffff",
            "2030-01-02-ffffffff",
            "2030-01-03-ffffffff",
            "2099-01-01-ffffffff",
            "2030-01-04-ffffffff",
            "2020-01-01-0000abcd",
            "unfinished-x",
        ];
        let (all, cluster) = (all.map(file), ClusterId(u128::MAX));
        all.iter().for_each(|file| fs::write(file, "").expect("written"));
        let at = |time: &str| current(&settings, cluster, time.parse().expect("a time"));
        assert_eq!([at("2030-01-03T02:59Z"), at("2030-01-03T03:00Z")], all[1..3]);
        let left = |keep| {
            prune(&BackupSettings { keep, ..settings.clone() }, cluster, &all[2]).expect("pruned");
            all.each_ref().map(|file| file.exists())
        };
        assert_eq!(left(4), [true; 7]);
        assert_eq!(left(3), [true, true, true, false, true, true, true], "a wrong clock made that one");
        assert_eq!(left(2), [false, true, true, false, true, true, true]);
    }
}
