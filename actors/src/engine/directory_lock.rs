//! The lock that keeps a second engine out of a data directory.

use super::errors::at;
use lockstep_protocol::storage::kv::TableError;
use std::fs::{File, TryLockError};
use std::path::Path;

/// The kernel releases the lock when the process ends, even after a crash.
pub(super) struct DirectoryLock(File);

impl DirectoryLock {
    pub(super) fn take(directory: &Path) -> Result<Self, TableError> {
        let path = directory.join("LOCK");
        let file = File::options().create(true).truncate(false).write(true).open(&path).map_err(at(&path))?;
        match file.try_lock() {
            Ok(()) => Ok(Self(file)),
            Err(TryLockError::WouldBlock) => Err(TableError::Engine(format!(
                "the data directory {} is in use by another process. Stop that process, or use another directory",
                directory.display()
            ))),
            Err(TryLockError::Error(error)) => Err(at(&path)(error)),
        }
    }
}

/// Closing the file is not enough: between fork and exec, a child process holds a copy of it, and with that the lock.
impl Drop for DirectoryLock {
    fn drop(&mut self) {
        let _ = self.0.unlock(); // After a failure, the lock ends with the last copy.
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lock_ends_although_a_copy_of_its_file_is_open() {
        let directory = tempfile::tempdir().expect("a directory");
        let lock = DirectoryLock::take(directory.path()).expect("free");
        let _copy = lock.0.try_clone().expect("a copy");
        assert!(DirectoryLock::take(directory.path()).is_err());

        drop(lock);
        assert!(DirectoryLock::take(directory.path()).is_ok());
    }
}
