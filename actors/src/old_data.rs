//! Finds the earlier data that lie beside a node's own. No erasure reaches them, so operators must hear of them.
//!
//! A *salvage* is a backup that a node makes before it drops entries that the cluster lacks. It expires, and so does
//! the backup that a primary makes before it raises an old cluster's version.
//! The folders of `lockstep restore --replace` stay until an operator deletes them.

use lockstep_protocol::ids::{Hash, Timestamp};
use serde::{Deserialize, Serialize};
use std::fs::{self, DirEntry};
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

pub const SALVAGE_LIFE: Duration = Duration::from_secs(30 * 86_400);

/// In a data directory.
pub const UPGRADE_FOLDER: &str = "before-upgrade";
const SALVAGE_PREFIX: &str = "salvage-";
const REPLACED_PREFIX: &str = "before-";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OldKind {
    Salvage,
    Replaced,
    BeforeUpgrade,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OldData {
    pub kind: OldKind,
    pub path: String,
    pub since: Timestamp,
}

/// The name depends only on the last entry, so a repeat after a crash finds its file.
pub fn salvage_path(data_dir: &Path, last: Hash) -> PathBuf {
    data_dir.join(format!("{SALVAGE_PREFIX}{:.8}.backup", last.to_string()))
}

fn entries<'a>(folder: &Path, prefix: &'a str) -> impl Iterator<Item = DirEntry> + use<'a> {
    let all = fs::read_dir(folder).into_iter().flatten().flatten();
    all.filter(move |entry| entry.file_name().to_string_lossy().starts_with(prefix))
}

fn describe(kind: OldKind, path: &Path) -> Option<OldData> {
    let since = path.metadata().ok()?.modified().ok()?.duration_since(UNIX_EPOCH).ok()?;
    let since = Timestamp(u64::try_from(since.as_micros()).ok()?);
    Some(OldData { kind, path: path.display().to_string(), since })
}

/// The folders in which a restore has left the earlier data of the server that has this data directory.
pub fn replaced_folders(data_dir: &Path) -> Vec<PathBuf> {
    let Some(server) = data_dir.parent() else { return Vec::new() };
    entries(server, REPLACED_PREFIX).map(|entry| entry.path()).filter(|path| path.is_dir()).collect()
}

/// The oldest first. Blocks while the disk hangs.
pub fn list(data_dir: &Path) -> Vec<OldData> {
    let data_dir = std::path::absolute(data_dir).unwrap_or_else(|_| data_dir.to_owned());
    let salvages = entries(&data_dir, SALVAGE_PREFIX).filter_map(|entry| describe(OldKind::Salvage, &entry.path()));
    let replaced = replaced_folders(&data_dir).into_iter().filter_map(|path| describe(OldKind::Replaced, &path));
    // An interrupted backup leaves its draft there.
    let upgrades = entries(&data_dir.join(UPGRADE_FOLDER), "").filter(|entry| entry.path().is_file());
    let upgrades = upgrades.filter_map(|entry| describe(OldKind::BeforeUpgrade, &entry.path()));

    let mut all = Vec::from_iter(salvages.chain(replaced).chain(upgrades));
    all.sort_by_key(|old| old.since);
    all
}

pub(crate) fn delete_expired(data_dir: &Path, now: Timestamp) -> std::io::Result<()> {
    for old in list(data_dir) {
        if old.kind != OldKind::Replaced && Duration::from_micros(now.0.saturating_sub(old.since.0)) >= SALVAGE_LIFE {
            fs::remove_file(&old.path)?;
            log::info!("{} has expired, and is deleted", old.path);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_nodes_own_backups_expire() {
        let server = tempfile::tempdir().expect("a folder");
        let data = server.path().join("data");
        for folder in [&data, &data.join(UPGRADE_FOLDER), &server.path().join("before-a1B2c3")] {
            fs::create_dir(folder).expect("a folder");
        }
        fs::write(salvage_path(&data, Hash::default()), "").expect("a file");
        fs::write(data.join(UPGRADE_FOLDER).join("lockstep-unfinished-a1B2c3"), "").expect("a file");
        let made_at = list(&data).iter().map(|old| old.since.0).max().expect("both");
        let left_after = |days: u64| {
            delete_expired(&data, Timestamp(made_at + days * 86_400_000_000)).expect("deleted");
            Vec::from_iter(list(&data).into_iter().map(|old| old.kind))
        };

        assert_eq!(left_after(29).len(), 3);
        assert_eq!(left_after(30), [OldKind::Replaced]);
    }
}
