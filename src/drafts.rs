//! The unfinished files of backups, and the work folders of exports. Only their owner can read them.
//!
//! A killed command leaves its draft, with all private messages. So each draft is locked while its process runs, and the
//! next backup or export into the same folder removes the drafts whose lock is free. On a file system without locks, no
//! draft counts as abandoned.

use crate::backup::folder_of;
use lockstep_console::output::complain;
use std::fs::{self, DirEntry, File};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use tempfile::{NamedTempFile, TempDir};

const FILE_PREFIX: &str = "lockstep-unfinished-";
const FOLDER_PREFIX: &str = "lockstep-export-";
/// The number of random characters after a prefix.
const RANDOM_LENGTH: usize = 6;
const LOCK: &str = "unfinished.lock";
const STORE: &str = "store";

/// Begins the draft of a backup. It stays locked until its last handle is closed, and is removed on drop.
pub fn file_beside(file: &Path) -> io::Result<NamedTempFile> {
    let parent = folder_of(file);
    remove_abandoned(parent);

    let draft = tempfile::Builder::new().prefix(FILE_PREFIX).rand_bytes(RANDOM_LENGTH).tempfile_in(parent)?;
    let _ = draft.as_file().try_lock(); // The file system may have no locks.
    Ok(draft)
}

/// The folder for an export's copy of the store, and for its unfinished file.
pub struct WorkFolder {
    // It closes first, because NFS cannot remove a folder with an open file.
    _locked: File,
    folder: TempDir,
}

impl WorkFolder {
    /// It is beside the file, because the system's folder for temporary files is often in memory.
    pub fn beside(file: &Path) -> io::Result<Self> {
        let parent = folder_of(file);
        remove_abandoned(parent);

        let private = fs::Permissions::from_mode(0o700);
        let folder = tempfile::Builder::new()
            .prefix(FOLDER_PREFIX)
            .rand_bytes(RANDOM_LENGTH)
            .permissions(private)
            .tempdir_in(parent)?;
        let locked = File::create(folder.path().join(LOCK))?;
        let _ = locked.try_lock(); // The file system may have no locks.
        fs::create_dir(folder.path().join(STORE))?;

        Ok(Self { _locked: locked, folder })
    }

    pub fn path(&self) -> &Path {
        self.folder.path()
    }

    pub fn store(&self) -> PathBuf {
        self.path().join(STORE)
    }
}

fn remove_abandoned(parent: &Path) {
    for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
        let is_free =
            |lock| File::options().read(true).write(true).open(lock).is_ok_and(|file| file.try_lock().is_ok());
        if !lock_of(&entry).is_some_and(is_free) {
            continue;
        }

        let path = entry.path();
        match if path.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) } {
            Ok(()) => {
                complain(format_args!("lockstep: removed {path:?}, which an unfinished backup or export had left"))
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {} // Another command was faster.
            Err(error) => complain(format_args!(
                "lockstep: {path:?}: {error}. An unfinished backup or export has left private data there. Remove it"
            )),
        }
    }
}

/// The locked file of a draft. A draft without content has none, because its process may be about to take the lock.
fn lock_of(entry: &DirEntry) -> Option<PathBuf> {
    let (name, about, path) = (entry.file_name().into_string().ok()?, entry.metadata().ok()?, entry.path());
    let has_prefix = |prefix| name.strip_prefix(prefix).is_some_and(|random: &str| random.len() == RANDOM_LENGTH);

    if has_prefix(FILE_PREFIX) && about.is_file() && about.len() > 0 {
        return Some(path);
    }
    (has_prefix(FOLDER_PREFIX) && about.is_dir() && path.join(STORE).is_dir()).then(|| path.join(LOCK))
}
