//! The folder with a data node's drafts and copies. All calls block.
//!
//! - A draft, `ID.part`, has any chunks at their offsets. It is believed only where a hash agrees.
//! - A copy, `ID.DIGEST`, has all chunks. It gets its name only after a flush, and is never written again.
//! - A failed flush deletes the draft, because the kernel may still show bytes that the disk lacks (section 9).
//!
//! The caller keeps two tasks from changing one file at the same time.

use lockstep_chat::{CopyName, FILE_CHUNK_BYTES, FileChunk, FileId, Manifest};
use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Read, Seek, SeekFrom};
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The folder's name in a data directory.
pub const FOLDER: &str = "files";
pub(super) const DRAFT_SUFFIX: &str = ".part";
/// A draft is flushed after this many chunks. One large flush at the end would stall the flushes of the log.
const CHUNKS_PER_FLUSH: u32 = 4;

#[derive(Debug)]
pub struct FileFolder {
    pub(super) path: PathBuf,
    /// The size at the last sweep, plus the chunks since.
    pub(super) bytes: AtomicU64,
    pins: Arc<()>,
}

/// While this value lives, the sweep deletes no copy. So a backup finds all files of its snapshot.
#[derive(Debug)]
pub struct Pin {
    _count: Arc<()>,
}

/// A missing file is no error.
pub(super) fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

fn offset_of(number: u32) -> u64 {
    u64::from(number) * u64::from(FILE_CHUNK_BYTES)
}

/// A read error counts as damage, so that another node's bytes replace the chunk.
fn read_checked(path: &Path, chunk: &FileChunk) -> Option<Vec<u8>> {
    let mut file = File::open(path).ok()?;
    let offset = file.seek(SeekFrom::Start(offset_of(chunk.number))).ok()?;
    let length = file.metadata().ok()?.len().saturating_sub(offset).min(FILE_CHUNK_BYTES.into());
    let mut bytes = Vec::with_capacity(usize::try_from(length).ok()?);
    file.take(length).read_to_end(&mut bytes).ok()?;
    chunk.matches(&bytes).then_some(bytes)
}

impl FileFolder {
    /// The folder is created with its first file. If it exists, this flushes it: the last process may have ended
    /// between a rename and its flush.
    pub fn open(data_directory: &Path) -> io::Result<Self> {
        let folder = Self { path: data_directory.join(FOLDER), bytes: AtomicU64::new(0), pins: Arc::default() };
        if_found(folder.flush_names())?;
        Ok(folder)
    }

    fn flush_names(&self) -> io::Result<()> {
        File::open(&self.path)?.sync_all()?;
        // This costs nothing unless the folder is new.
        self.path.parent().map_or(Ok(()), |parent| File::open(parent)?.sync_all())
    }

    pub(super) fn copy_path(&self, name: &CopyName) -> PathBuf {
        self.path.join(name.to_string())
    }

    pub(super) fn draft_path(&self, id: FileId) -> PathBuf {
        self.path.join(format!("{id}{DRAFT_SUFFIX}"))
    }

    pub fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    pub fn pin(&self) -> Pin {
        Pin { _count: self.pins.clone() }
    }

    pub fn is_pinned(&self) -> bool {
        Arc::strong_count(&self.pins) > 1
    }

    pub fn has_copy(&self, name: &CopyName) -> bool {
        self.copy_path(name).is_file()
    }

    pub fn read_copy(&self, chunk: &FileChunk) -> Option<Vec<u8>> {
        read_checked(&self.copy_path(&chunk.copy), chunk)
    }

    pub fn read_draft(&self, chunk: &FileChunk) -> Option<Vec<u8>> {
        read_checked(&self.draft_path(chunk.copy.id), chunk)
    }

    /// The chunk from the copy or the draft. Either may become the other meanwhile.
    pub fn read(&self, chunk: &FileChunk) -> Option<Vec<u8>> {
        self.read_copy(chunk).or_else(|| self.read_draft(chunk)).or_else(|| self.read_copy(chunk))
    }

    fn open_draft(&self, id: FileId) -> io::Result<File> {
        let open = || File::options().write(true).create(true).truncate(false).mode(0o600).open(self.draft_path(id));
        if let Some(draft) = if_found(open())? {
            return Ok(draft);
        }
        DirBuilder::new().recursive(true).mode(0o700).create(&self.path)?;
        open()
    }

    pub fn write(&self, id: FileId, number: u32, bytes: &[u8]) -> io::Result<()> {
        let draft = self.open_draft(id)?;
        let must_flush = number % CHUNKS_PER_FLUSH == CHUNKS_PER_FLUSH - 1;
        self.bytes.fetch_add(bytes.len() as u64, Ordering::Relaxed);
        draft.write_all_at(bytes, offset_of(number))?;
        if must_flush { draft.sync_data().inspect_err(|_| self.discard_draft(id)) } else { Ok(()) }
    }

    pub fn discard_draft(&self, id: FileId) {
        let _ = fs::remove_file(self.draft_path(id)); // The sweep tries again.
    }

    /// Cuts a draft that is longer than its file, because the hash of the last chunk would never agree.
    pub fn trim_draft(&self, manifest: &Manifest) -> io::Result<()> {
        let Some(draft) = if_found(File::options().write(true).open(self.draft_path(manifest.id)))? else {
            return Ok(());
        };
        if draft.metadata()?.len() > manifest.bytes.into() { draft.set_len(manifest.bytes.into()) } else { Ok(()) }
    }

    /// Makes a draft the durable copy. The caller has checked all its chunks.
    pub fn promote(&self, name: &CopyName) -> io::Result<()> {
        File::open(self.draft_path(name.id))?.sync_all().inspect_err(|_| self.discard_draft(name.id))?;
        self.rename_draft(name)?;
        self.flush_names().inspect_err(|_| drop(self.demote(name)))
    }

    /// Like `promote`, without a flush. A restore flushes all files at once, with `flush_all`.
    pub fn rename_draft(&self, name: &CopyName) -> io::Result<()> {
        fs::rename(self.draft_path(name.id), self.copy_path(name))
    }

    /// For a restore: gives this name to an earlier generation of the copy. Without one, it does nothing.
    pub fn renew(&self, name: &CopyName) -> io::Result<()> {
        let found =
            (0..=name.generation).rev().map(|generation| name.at(generation)).find(|earlier| self.has_copy(earlier));
        found.map_or(Ok(()), |earlier| fs::rename(self.copy_path(&earlier), self.copy_path(name)))
    }

    pub fn flush_all(&self) -> io::Result<()> {
        if_found(File::open(&self.path))?.map_or(Ok(()), |folder| Ok(rustix::fs::syncfs(folder)?))
    }

    /// Makes a damaged copy a draft again. Its good chunks stay readable.
    pub fn demote(&self, name: &CopyName) -> io::Result<()> {
        fs::rename(self.copy_path(name), self.draft_path(name.id))
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use lockstep_chat::Timestamp;

    /// A file of two and a half chunks, with a draft of all of them.
    pub(crate) fn drafted(folder: &FileFolder, id: u64) -> (Manifest, Vec<u8>) {
        let content = Vec::from_iter((0..FILE_CHUNK_BYTES * 5 / 2).map(|at| (at % 251) as u8));
        for (number, bytes) in (0..).zip(content.chunks(FILE_CHUNK_BYTES as usize)) {
            folder.write(FileId(Timestamp(id)), number, bytes).expect("written");
        }
        (Manifest::of(FileId(Timestamp(id)), &content), content)
    }

    #[test]
    fn r34_a_damaged_chunk_is_never_read_and_the_others_outlive_a_demotion() {
        let directory = tempfile::tempdir().expect("a directory");
        let folder = FileFolder::open(directory.path()).expect("opens");
        let (manifest, content) = drafted(&folder, 7);
        assert!(!folder.has_copy(&manifest.name()));
        folder.promote(&manifest.name()).expect("promoted");
        let read = || Vec::from_iter(manifest.chunks().map(|chunk| folder.read(&chunk)));
        assert!(read().into_iter().flatten().flatten().eq(content));

        let copy = File::options().write(true).open(folder.copy_path(&manifest.name())).expect("opens");
        copy.write_all_at(b"rot", 5).and_then(|()| copy.write_all_at(b"more", manifest.bytes.into())).expect("written");
        let intact = || Vec::from_iter(read().iter().map(Option::is_some));
        assert_eq!(intact(), [false, true, false]);
        folder.demote(&manifest.name()).and_then(|()| folder.trim_draft(&manifest)).expect("demoted");
        assert_eq!((intact(), folder.has_copy(&manifest.name())), (vec![false, true, true], false));
    }
}
