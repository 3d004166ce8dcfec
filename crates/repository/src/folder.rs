//! Stores objects as files below a folder, which is usually on a network share or a second disk.
//!
//! A backup leaves a tenth of the folder's disk free, up to 4 GiB. If a folder has no file `lockstep-backups-ID.txt`,
//! repeating `lockstep set backups` gives it an id. After `--new-folder`, the operator must delete the backups in the
//! former folder.

use crate::error::Error;
use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tempfile::NamedTempFile;

const MARK: &str = "lockstep-backups.txt";
const MARK_TEXT: &str =
    "This folder has encrypted backups. `lockstep restore FOLDER` opens them with the recovery key.\n";
/// A backup leaves a tenth of its disk free, up to this size. The disk may also hold the server's data.
const RESERVE_BYTES_MAX: u64 = 4 << 30;

#[derive(Clone)]
pub(crate) struct Folder {
    pub path: Arc<Path>,
    pub id: Option<u64>,
}

/// Fails unless the disk of `folder` has room for these bytes, and for its reserve. Blocks.
pub fn require_space(folder: &Path, bytes: u64) -> Result<(), Error> {
    let disk = rustix::fs::statvfs(folder).map_err(|error| Error::Folder(folder.to_owned(), error.into()))?;
    let [size_bytes, free_bytes] = [disk.f_blocks, disk.f_bavail].map(|blocks| blocks.saturating_mul(disk.f_frsize));
    // Some file systems in user space report no size.
    let fits = size_bytes == 0 || free_bytes >= bytes.saturating_add(RESERVE_BYTES_MAX.min(size_bytes / 10));
    if fits { Ok(()) } else { Err(Error::Full(folder.to_owned())) }
}

fn create_all(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

impl Folder {
    /// Runs `work` on a thread that may block, because a network share can hang.
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let folder = self.clone();
        tokio::task::spawn_blocking(move || work(&folder)).await.map_err(|error| self.failed(error.into()))?
    }

    fn failed(&self, error: io::Error) -> Error {
        Error::Folder(self.path.to_path_buf(), error)
    }

    fn if_found<T>(&self, result: io::Result<T>) -> Result<Option<T>, Error> {
        match result {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            result => result.map(Some).map_err(|error| self.failed(error)),
        }
    }

    /// An id has a file of its own, because clusters may share the folder, and release 4 overwrites `MARK`.
    fn marks(&self) -> impl Iterator<Item = PathBuf> {
        let of_id = self.id.map(|id| self.path.join(format!("lockstep-backups-{id:016x}.txt")));
        std::iter::once(self.path.join(MARK)).chain(of_id)
    }

    pub fn create(&self) -> Result<(), Error> {
        fs::create_dir_all(&self.path)
            .and_then(|()| self.marks().try_for_each(|mark| fs::write(mark, MARK_TEXT)))
            .map_err(|error| self.failed(error))
    }

    pub fn require_mark(&self) -> Result<(), Error> {
        for mark in self.marks() {
            self.if_found(mark.metadata())?.ok_or_else(|| Error::Unmounted(self.path.to_path_buf()))?;
        }
        Ok(())
    }

    pub fn put(&self, name: &str, bytes: &[u8]) -> Result<(), Error> {
        self.require_mark()?;
        require_space(&self.path, bytes.len() as u64)?;
        let path = self.path.join(name);
        let parent = path.parent().unwrap_or(&self.path);
        let write = || {
            if !parent.exists() {
                create_all(parent)?;
                let above = parent.ancestors().skip(1).take_while(|above| above.starts_with(&self.path));
                above.into_iter().try_for_each(|above| File::open(above)?.sync_all())?;
            }
            let mut file = NamedTempFile::new_in(parent)?;
            file.write_all(bytes)?;
            file.as_file().sync_all()?;
            file.persist(&path)?;
            File::open(parent)?.sync_all()
        };
        write().map_err(|error| self.failed(error))
    }

    /// A longer file is cut, so that its hash is wrong.
    pub fn get(&self, name: &str, bytes_max: usize) -> Result<Option<Vec<u8>>, Error> {
        let mut bytes = Vec::new();
        let read =
            File::open(self.path.join(name)).and_then(|file| file.take(bytes_max as u64).read_to_end(&mut bytes));
        Ok(self.if_found(read)?.map(|_| bytes))
    }

    pub fn list(&self, name: &str) -> Result<BTreeMap<String, u64>, Error> {
        let mut sizes = BTreeMap::new();
        for entry in self.if_found(fs::read_dir(self.path.join(name)))?.into_iter().flatten() {
            let entry = entry.map_err(|error| self.failed(error))?;
            if let Some(file) = self.if_found(entry.metadata())?.filter(fs::Metadata::is_file) {
                sizes.insert(entry.file_name().to_string_lossy().into_owned(), file.len());
            }
        }
        Ok(sizes)
    }

    pub fn delete(&self, name: &str) -> Result<(), Error> {
        self.require_mark()?;
        self.if_found(fs::remove_file(self.path.join(name))).map(drop)
    }
}
