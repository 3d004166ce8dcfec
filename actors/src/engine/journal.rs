//! Checks the engine's journals before the engine reads them, and replaces the newest one with a flushed copy.
//!
//! The engine silently drops everything after the first invalid record. That is right for the end of the newest
//! journal, which a power loss may tear. It is wrong for flushed data. So:
//!
//! - An older journal was flushed before the next one began. It is refused unless it is intact to its end.
//! - The intact part of the newest journal is copied and flushed, and replaces the journal. Reason: the kernel reports
//!   a failed write-back only once, and then shows the page as if it were on disk (section 9). The old file is kept
//!   until `mark.rs` confirms that no flushed data is missing.
//!
//! A batch is intact if its structure and checksum are valid. Among batches with items, the sequence numbers must also
//! increase. The number of a clear may repeat, because the engine continues from the items that it finds at a start.
//! Numbers are little-endian:
//!
//! ```text
//! start: 1, items (4), sequence number (8)         end: 3, XXH3 of all items (8), "FJL", 3
//! item: 2, kind, compression, keyspace (8), key's length (2), value's length (4), its length here (4), key, value
//! clear: 4, keyspace (8)
//! ```

use super::reserve::Reserve;
use super::{at, damaged_file, sync_directory};
use lockstep_protocol::storage::kv::TableError;
use rustix::io::Errno;
use std::fs::{self, File};
use std::io::{self, BufReader, Read, Seek, Take, Write};
use std::path::{Path, PathBuf};
use xxhash_rust::xxh3::Xxh3;

const START: u8 = 1;
const ITEM: u8 = 2;
const END: u8 = 3;
const CLEAR: u8 = 4;
const MAGIC: [u8; 4] = [b'F', b'J', b'L', 3];

/// Bytes that are read or copied at once.
const COPY_BYTES: u64 = 1 << 20;

/// The intact part of a journal.
struct Intact {
    /// The byte offset after the last intact batch.
    end: u64,
    /// The sequence number of the last intact batch with items.
    last: Option<u64>,
    /// Whether non-zero bytes follow `end`. Unwritten space contains zeros.
    has_rest: bool,
}

/// Checks all journals, and replaces the newest one with a flushed copy of its intact part. Returns whether that journal
/// was torn. The original then stays until `remove_torn`.
pub(super) fn renew(engine_folder: &Path, reserve: &Reserve) -> Result<bool, TableError> {
    let mut journals = journals(engine_folder)?;
    let Some(newest) = journals.pop() else { return Ok(false) };
    let mut last = None;
    for journal in &journals {
        let intact = intact_part(journal, last).map_err(at(journal))?;
        if intact.has_rest {
            return Err(damaged_file(journal, format!("flushed data is corrupt after byte {}", intact.end)));
        }
        last = intact.last.or(last);
    }
    let intact = intact_part(&newest, last).map_err(at(&newest))?;
    let draft = newest.with_extension("copy");
    if let Err(error) = copy(&newest, &draft, intact.end, reserve) {
        let _ = fs::remove_file(&draft); // On a full disk, it has taken the last room.
        return Err(at(&newest)(error));
    }
    let torn = intact.has_rest.then(|| newest.with_extension("torn"));
    if let Some(torn) = &torn {
        match fs::remove_file(torn) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(at(torn)(error)),
            Ok(()) | Err(_) => fs::hard_link(&newest, torn).map_err(at(torn))?,
        }
    }
    fs::rename(&draft, &newest).map_err(at(&newest))?;
    sync_directory(engine_folder)?;
    Ok(intact.has_rest)
}

/// Also removes an original that an earlier start has left. It may hold deleted texts.
pub(super) fn remove_torn(engine_folder: &Path) -> Result<(), TableError> {
    numbered(engine_folder, "torn")?.iter().try_for_each(|torn| fs::remove_file(torn).map_err(at(torn)))
}

/// The journals, oldest first.
pub(super) fn journals(engine_folder: &Path) -> Result<Vec<PathBuf>, TableError> {
    numbered(engine_folder, "jnl")
}

pub(super) fn number(journal: &Path) -> Option<u64> {
    journal.file_stem()?.to_str()?.parse().ok()
}

fn numbered(engine_folder: &Path, kind: &str) -> Result<Vec<PathBuf>, TableError> {
    let mut found = Vec::new();
    for entry in fs::read_dir(engine_folder).map_err(at(engine_folder))? {
        let path = entry.map_err(at(engine_folder))?.path();
        if path.extension().is_some_and(|extension| extension == kind) {
            found.extend(number(&path).map(|number| (number, path)));
        }
    }
    found.sort();
    Ok(found.into_iter().map(|(_, path)| path).collect())
}

/// Finds the intact part of a journal. A torn journal is not an error.
fn intact_part(journal: &Path, after: Option<u64>) -> io::Result<Intact> {
    let file = File::open(journal)?;
    let length = file.metadata()?.len();
    let mut reader = Reader { source: BufReader::with_capacity(1 << 16, file).take(length), hasher: Xxh3::new() };
    let mut intact = Intact { end: 0, last: after, has_rest: false };
    let torn = |error: io::Error| if error.kind() == io::ErrorKind::UnexpectedEof { Ok(None) } else { Err(error) };
    while let Some(Batch { number, has_items }) = reader.batch().or_else(torn)? {
        if has_items {
            if intact.last.is_some_and(|last| number <= last) {
                break;
            }
            intact.last = Some(number);
        }
        intact.end = length - reader.source.limit();
    }
    intact.has_rest = has_rest(journal, intact.end)?;
    Ok(intact)
}

/// Whether non-zero bytes follow `end`.
fn has_rest(journal: &Path, end: u64) -> io::Result<bool> {
    let mut file = File::open(journal)?;
    file.seek(io::SeekFrom::Start(end))?;
    let zeros = vec![0; COPY_BYTES as usize];
    let mut buffer = zeros.clone();

    loop {
        // Most of 64 MiB may be a hole, which would fill the page cache. After any other error, the hole is read.
        let position = file.stream_position()?;
        if rustix::fs::seek(&file, rustix::fs::SeekFrom::Data(position)) == Err(Errno::NXIO) {
            return Ok(false);
        }

        match file.read(&mut buffer)? {
            0 => return Ok(false),
            count if buffer[..count] != zeros[..count] => return Ok(true),
            _ => {}
        }
    }
}

/// Copies and flushes the beginning of a file.
fn copy(from: &Path, to: &Path, bytes: u64, reserve: &Reserve) -> io::Result<()> {
    let mut source = File::open(from)?.take(bytes);
    let mut copy = File::create(to)?;
    reserve.allocate(&copy, 0..bytes);
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        (&mut source).take(COPY_BYTES).read_to_end(&mut buffer)?;
        if buffer.is_empty() {
            return copy.sync_all();
        }
        copy.write_all(&buffer)?;
    }
}

struct Batch {
    number: u64,
    has_items: bool,
}

/// Reads records. The methods fail with `UnexpectedEof` at the end of the file.
struct Reader {
    source: Take<BufReader<File>>,
    /// Hashes every byte that is read.
    hasher: Xxh3,
}

impl Reader {
    fn take<const N: usize>(&mut self) -> io::Result<[u8; N]> {
        let mut bytes = [0; N];
        self.source.read_exact(&mut bytes)?;
        self.hasher.update(&bytes);
        Ok(bytes)
    }

    fn skip(&mut self, mut bytes: u64) -> io::Result<()> {
        let mut buffer = [0; 4_096];
        while bytes > 0 {
            let part = &mut buffer[..bytes.min(4_096) as usize];
            self.source.read_exact(part)?;
            self.hasher.update(part);
            bytes -= part.len() as u64;
        }
        Ok(())
    }

    /// Reads the next batch. Returns `None` if the batch is invalid.
    fn batch(&mut self) -> io::Result<Option<Batch>> {
        let [START] = self.take()? else { return Ok(None) };
        let items = u32::from_le_bytes(self.take()?);
        let mut batch = Batch { number: u64::from_le_bytes(self.take()?), has_items: false };
        self.hasher.reset();
        for _ in 0..items {
            match self.take()? {
                [CLEAR] => self.skip(8)?,
                [ITEM] => {
                    self.take::<10>()?; // Kind, compression and keyspace.
                    let key_bytes = u16::from_le_bytes(self.take()?);
                    self.take::<4>()?; // The value's length before compression.
                    let value_bytes = u32::from_le_bytes(self.take()?);
                    self.skip(u64::from(key_bytes) + u64::from(value_bytes))?;
                    batch.has_items = true;
                }
                _ => return Ok(None),
            }
        }
        let checksum = self.hasher.digest().to_le_bytes();
        let is_intact = self.take()? == [END] && self.take()? == checksum && self.take()? == MAGIC;
        Ok(is_intact.then_some(batch))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_byte_behind_a_hole_is_a_rest() {
        use std::os::unix::fs::FileExt;

        let journal = tempfile::NamedTempFile::new().expect("a file");
        let file = journal.as_file();
        file.set_len(64 << 20).expect("grows");
        file.write_all_at(b"intact", 0).expect("writes");
        file.write_all_at(&[0], 20 << 20).expect("writes");
        assert!(!has_rest(journal.path(), 6).expect("reads"));

        file.write_all_at(&[1], 40 << 20).expect("writes");
        assert!(has_rest(journal.path(), 6).expect("reads"));
    }
}
