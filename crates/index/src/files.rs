//! The files of the index, with a checksum for each block. Every read verifies its blocks.
//!
//! Tantivy's own directory maps files into memory and trusts them. Damage would then hide hits or end the process.
//!
//! A file is its content, the checksums, and the length of the content. Nothing is flushed, because that would delay
//! the log. So a power failure may cost a rebuild.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use tantivy::directory::error::{DeleteError, LockError, OpenReadError, OpenWriteError};
use tantivy::directory::{
    AntiCallToken, DirectoryLock, FileHandle, Lock, OwnedBytes, TerminatingWrite, WatchCallback, WatchHandle, WritePtr,
};
use tantivy::{Directory, HasLen};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

const BLOCK_BYTES: usize = 4_096;
const NUMBER_BYTES: usize = size_of::<u64>();

#[derive(Clone, Debug)]
pub struct Files(pub PathBuf);

/// The checksums depend on the name, so that no file can stand in for another one.
fn seed(name: &Path) -> u64 {
    xxh3_64(name.as_os_str().as_encoded_bytes())
}

fn damaged() -> io::Error {
    io::Error::new(ErrorKind::InvalidData, "a checksum is wrong")
}

fn read_at(file: &File, Range { start, end }: Range<usize>) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; end.saturating_sub(start)];
    file.read_exact_at(&mut bytes, start as u64)?;
    Ok(bytes)
}

#[derive(Debug)]
struct Reading {
    file: File,
    seed: u64,
    length: usize,
    sums: Vec<[u8; NUMBER_BYTES]>,
    /// The last short read, with its offset. The words of one prefix lie side by side.
    recent: Mutex<(usize, OwnedBytes)>,
}

impl Reading {
    fn open(folder: &Path, name: &Path) -> io::Result<Self> {
        let file = File::open(folder.join(name))?;
        let size = usize::try_from(file.metadata()?.len()).ok();
        let end = size.and_then(|size| size.checked_sub(NUMBER_BYTES)).ok_or_else(damaged)?;
        let length = end.saturating_sub(end.div_ceil(BLOCK_BYTES + NUMBER_BYTES) * NUMBER_BYTES);
        let mut sums = read_at(&file, length..end + NUMBER_BYTES)?.as_chunks().0.to_vec();
        if sums.pop() != Some((length as u64).to_le_bytes()) {
            return Err(damaged());
        }
        Ok(Self { file, seed: seed(name), length, sums, recent: Mutex::new((0, OwnedBytes::empty())) })
    }

    fn verified(&self, blocks: Range<usize>) -> io::Result<OwnedBytes> {
        let bytes = read_at(&self.file, blocks.start * BLOCK_BYTES..self.length.min(blocks.end * BLOCK_BYTES))?;
        let sums = bytes.chunks(BLOCK_BYTES).map(|block| xxh3_64_with_seed(block, self.seed).to_le_bytes());
        let is_whole = sums.eq(self.sums.get(blocks).ok_or_else(damaged)?.iter().copied());
        if is_whole { Ok(OwnedBytes::new(bytes)) } else { Err(damaged()) }
    }
}

impl HasLen for Reading {
    fn len(&self) -> usize {
        self.length
    }
}

impl FileHandle for Reading {
    fn read_bytes(&self, Range { start, end }: Range<usize>) -> io::Result<OwnedBytes> {
        let recent = || self.recent.lock().unwrap_or_else(PoisonError::into_inner);
        let (mut offset, mut bytes) = recent().clone();
        if start < offset || end > offset + bytes.len() {
            let first = start / BLOCK_BYTES;
            (offset, bytes) = (first * BLOCK_BYTES, self.verified(first..end.div_ceil(BLOCK_BYTES))?);
            if bytes.len() <= 2 * BLOCK_BYTES {
                *recent() = (offset, bytes.clone());
            }
        }
        Ok(bytes.slice(start - offset..end - offset))
    }
}

struct Writing {
    file: BufWriter<File>,
    seed: u64,
    length: u64,
    block: Vec<u8>,
    sums: Vec<u8>,
}

impl Writing {
    fn create(path: &Path, name: &Path) -> io::Result<Self> {
        let file = BufWriter::with_capacity(16 * BLOCK_BYTES, File::create(path)?);
        Ok(Self { file, seed: seed(name), length: 0, block: Vec::new(), sums: Vec::new() })
    }

    fn end_block(&mut self) -> io::Result<()> {
        self.file.write_all(&self.block)?;
        self.sums.extend(xxh3_64_with_seed(&self.block, self.seed).to_le_bytes());
        self.length += self.block.len() as u64;
        self.block.clear();
        Ok(())
    }
}

impl Write for Writing {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let taken = bytes.len().min(BLOCK_BYTES - self.block.len());
        self.block.extend_from_slice(&bytes[..taken]);
        if self.block.len() == BLOCK_BYTES {
            self.end_block()?;
        }
        Ok(taken)
    }

    /// A file is read only after its end.
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl TerminatingWrite for Writing {
    fn terminate_ref(&mut self, _: AntiCallToken) -> io::Result<()> {
        if !self.block.is_empty() {
            self.end_block()?;
        }
        self.sums.extend(self.length.to_le_bytes());
        self.file.write_all(&self.sums)?;
        self.file.flush()
    }
}

fn unreadable(name: &Path) -> impl Fn(io::Error) -> OpenReadError {
    move |error| match error.kind() {
        ErrorKind::NotFound => OpenReadError::FileDoesNotExist(name.into()),
        _ => OpenReadError::wrap_io_error(error, name.into()),
    }
}

impl Directory for Files {
    fn get_file_handle(&self, name: &Path) -> Result<Arc<dyn FileHandle>, OpenReadError> {
        Ok(Arc::new(Reading::open(&self.0, name).map_err(unreadable(name))?))
    }

    fn delete(&self, name: &Path) -> Result<(), DeleteError> {
        fs::remove_file(self.0.join(name)).map_err(|error| match error.kind() {
            ErrorKind::NotFound => DeleteError::FileDoesNotExist(name.into()),
            _ => DeleteError::IoError { io_error: error.into(), filepath: name.into() },
        })
    }

    fn exists(&self, name: &Path) -> Result<bool, OpenReadError> {
        self.0.join(name).try_exists().map_err(unreadable(name))
    }

    fn open_write(&self, name: &Path) -> Result<WritePtr, OpenWriteError> {
        let file = Writing::create(&self.0.join(name), name);
        Ok(BufWriter::new(Box::new(file.map_err(|error| OpenWriteError::wrap_io_error(error, name.into()))?)))
    }

    fn atomic_read(&self, name: &Path) -> Result<Vec<u8>, OpenReadError> {
        Ok(self.open_read(name)?.read_bytes().map_err(unreadable(name))?.to_vec())
    }

    fn atomic_write(&self, name: &Path, bytes: &[u8]) -> io::Result<()> {
        let draft = self.0.join(name).with_extension("new");
        let mut file = Writing::create(&draft, name)?;
        file.write_all(bytes)?;
        file.terminate()?;
        fs::rename(draft, self.0.join(name))
    }

    fn sync_directory(&self) -> io::Result<()> {
        Ok(())
    }

    /// The node has locked its data directory, and `Writer` does one thing at a time.
    fn acquire_lock(&self, _: &Lock) -> Result<DirectoryLock, LockError> {
        Ok(Box::new(()).into())
    }

    fn watch(&self, _: WatchCallback) -> tantivy::Result<WatchHandle> {
        Ok(WatchHandle::empty())
    }
}
