//! The files of nightly backups: the one that is due, and those that may go.

use jiff::civil::Date;
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};
use lockstep_settings::BackupSettings;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

/// An unfinished file without a write for this time is left over from a stopped process.
const ABANDONED_AFTER: Duration = Duration::from_secs(3_600);

/// The file of the last night, if it is missing.
pub fn due(settings: &BackupSettings, now: Timestamp) -> Option<PathBuf> {
    current(settings, now).filter(|file| !file.exists())
}

/// After a restore, the file of the last night has other data, perhaps those of an empty installation. This renames it,
/// so that a backup is due. Returns the new name.
pub fn set_aside(settings: &BackupSettings, now: Timestamp, restored: &[PathBuf]) -> io::Result<Option<PathBuf>> {
    let file = current(settings, now)
        .filter(|_| !settings.dir.as_os_str().is_empty())
        .and_then(|file| file.canonicalize().ok());
    let Some(file) = file.filter(|file| !restored.iter().flat_map(fs::canonicalize).any(|one| one == *file)) else {
        return Ok(None);
    };
    let aside = file.with_added_extension(format!("before-restore-{}", now.as_second()));
    fs::rename(file, &aside).map(|()| Some(aside))
}

fn current(settings: &BackupSettings, now: Timestamp) -> Option<PathBuf> {
    let night = Offset::UTC.to_datetime(now.checked_sub(SignedDuration::from_hours(settings.hour.into())).ok()?).date();
    Some(settings.dir.join(name(night)))
}

fn name(night: Date) -> String {
    format!("lockstep-{night}.backup")
}

/// Removes the oldest backups before `newest`. Files with other names stay.
pub fn prune(settings: &BackupSettings, newest: &Path) -> io::Result<()> {
    let mut older = Vec::new();
    for entry in fs::read_dir(&settings.dir)?.flatten() {
        let found = entry.file_name().to_string_lossy().into_owned();
        let night = found.trim_start_matches("lockstep-").trim_end_matches(".backup").parse();
        let idle = || entry.metadata().ok()?.modified().ok()?.elapsed().ok();
        if night.is_ok_and(|night| name(night) == found) && entry.path().as_path() < newest {
            older.push(entry.path());
        } else if found.starts_with("lockstep-unfinished-") && idle() > Some(ABANDONED_AFTER) {
            fs::remove_file(entry.path())?;
        }
    }
    older.sort();
    older.iter().rev().skip(settings.keep.saturating_sub(1)).try_for_each(fs::remove_file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_night_has_one_file_and_only_the_oldest_of_them_go() {
        let folder = tempfile::tempdir().expect("a folder");
        let settings = BackupSettings { dir: folder.path().into(), hour: 3, keep: 2 };
        let file = |middle: &str| folder.path().join(format!("lockstep-{middle}.backup"));
        let all = ["2030-01-01", "2030-01-02", "2030-01-03", "2099-01-01", "2020-01-01-0300", "unfinished-x"].map(file);
        all.iter().for_each(|file| fs::write(file, "").expect("written"));
        let due = |time: &str| due(&settings, time.parse().expect("a time"));
        assert_eq!([due("2030-01-04T02:59Z"), due("2030-01-04T03:00Z")], [None, Some(file("2030-01-04"))]);
        let (night, last) = ("2030-01-04T03:00Z", [file("2030-01-04")]);
        fs::write(&last[0], "").expect("written");
        for (restored, is_due) in [(&last[..], false), (&all[..1], true)] {
            let aside = set_aside(&settings, night.parse().expect("a time"), restored).expect("renamed");
            assert_eq!([due(night).is_some(), aside.is_some_and(|file| file.exists())], [is_due; 2]);
        }
        prune(&settings, &all[2]).expect("pruned");
        assert_eq!(all.map(|file| file.exists()), [false, true, true, true, true, true]);
    }
}
