//! The backup file: a title line, and then the compressed records, each after its length.
//!
//! The last record has a digest of all others, which shows a cut or a change. The file gets its name only when it is
//! whole and flushed.
//!
//! Not here: the records (`lockstep_protocol::backup`).

mod flushing;
pub mod own;

use crate::drafts;
use flushing::FlushingFile;
use lockstep_protocol::backup::{End, Head, Record};
use lockstep_protocol::ids::{Hash, Index};
use postcard::serialized_size;
use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;
use zstd::zstd_safe::{CParameter, ParamSwitch};

/// The title line, without the format version.
const TITLE: &[u8] = b"LOCKSTEP BACKUP ";
/// The title line, with the format version. Format 2 adds the chunks of files.
const FIRST_LINE: &[u8] = b"LOCKSTEP BACKUP 2\n";
/// Releases up to 0.3.0 wrote this line. Their records are those of format 2.
const FIRST_LINE_OF_FORMAT_1: &[u8] = b"LOCKSTEP BACKUP 1\n";
/// Our default zstd level. It finds only long repetitions, and so keeps up with a disk. Huffman coding does the rest.
const LEVEL: i32 = -1_000;
/// The index of the variant `Record::Pairs`, which postcard writes as its tag.
const PAIRS_VARIANT: u32 = 1;
/// The most threads that compress.
const THREADS_MAX: usize = 4;
/// The size limit of a record. A longer record means that the file is damaged.
const RECORD_BYTES_MAX: usize = 1 << 30;

/// The reason why a backup cannot be written or read.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("{0}: {1}")]
    File(PathBuf, io::Error),
    #[error("{0} is not a Lockstep backup")]
    Other(PathBuf),
    #[error("{0} was made by a later release; use the lockstep program of that release")]
    Later(PathBuf),
    #[error("{0} is damaged or cut short: copy it again, or take another backup")]
    Damaged(PathBuf),
}

/// The digest of all records, including the fields of the last one.
fn digest(mut records: blake3::Hasher, end: (Index, Hash), content: Option<Hash>) -> Hash {
    records.update(&postcard::to_vec(&(end, content)).unwrap_or_default());
    Hash(*records.finalize().as_bytes())
}

/// The folder of a file, also for a bare name.
pub fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

fn refuse_existing(path: &Path) -> io::Result<()> {
    match path.exists() {
        true => Err(io::Error::new(ErrorKind::AlreadyExists, "the file exists; choose another name")),
        false => Ok(()),
    }
}

/// Turns records into the bytes of a backup file.
pub struct Encoder<W: Write> {
    out: zstd::Encoder<'static, W>,
    records: blake3::Hasher,
}

impl<W: Write> Encoder<W> {
    /// `level` is a zstd level. With 0 `threads`, the caller's thread compresses.
    pub fn new(mut out: W, head: &Head, level: Option<i32>, threads: u32) -> io::Result<Self> {
        out.write_all(FIRST_LINE)?;
        let mut out = zstd::Encoder::new(out, level.unwrap_or(LEVEL))?;
        // Negative levels turn Huffman coding off by default.
        out.set_parameter(CParameter::LiteralCompressionMode(ParamSwitch::Enable))?;
        // With larger jobs, a high level could pause the copy until the data node drops its snapshot.
        out.set_parameter(CParameter::JobSize(2 << 20))?;
        out.multithread(threads)?;
        let mut encoder = Self { out, records: blake3::Hasher::new() };
        encoder.put(&Record::Head(head.clone()))?;
        Ok(encoder)
    }

    /// The bytes so far.
    pub fn output(&mut self) -> &mut W {
        self.out.get_mut()
    }

    pub fn put(&mut self, record: &Record) -> io::Result<()> {
        let length = serialized_size(record).map_err(io::Error::other)?;
        self.out.write_all(&u32::try_from(length).map_err(io::Error::other)?.to_le_bytes())?;
        let (start, rest) = match record {
            // Avoids copying the pairs. They follow the variant and their length, as in postcard's own encoding.
            Record::Pairs(pairs) => (postcard::to_vec(&(PAIRS_VARIANT, pairs.bytes().len())), pairs.bytes()),
            Record::Head(_) | Record::Entries(_) | Record::End(_) | Record::Piece(..) => {
                (postcard::to_vec(record), &[][..])
            }
        };
        for bytes in [&start.map_err(io::Error::other)?[..], rest] {
            self.records.update(bytes);
            self.out.write_all(bytes)?;
        }
        Ok(())
    }

    /// Adds the last record. `index` and `hash` name the last log entry. `content` is the digest of the users' data,
    /// which only a full backup has.
    pub fn finish(mut self, (index, hash): (Index, Hash), content: Option<Hash>) -> io::Result<(End, W)> {
        let end = End { index, hash, content, records: digest(self.records.clone(), (index, hash), content) };
        self.put(&Record::End(end.clone()))?;
        Ok((end, self.out.finish()?))
    }
}

/// Writes a backup that only its owner can read. Dropping the writer removes the unfinished file.
pub struct Writer {
    path: PathBuf,
    /// Holds the lock of the draft until it has its name.
    unfinished: NamedTempFile,
    encoder: Encoder<FlushingFile>,
}

impl Writer {
    /// Begins a file, which must not exist yet.
    pub fn create(path: &Path, head: &Head, level: Option<i32>) -> Result<Self, BackupError> {
        let failed = |error| BackupError::File(path.to_owned(), error);
        refuse_existing(path).map_err(failed)?;
        let unfinished = drafts::file_beside(path).map_err(failed)?;
        let file = unfinished.as_file().try_clone().map_err(failed)?;
        let threads = std::thread::available_parallelism().map_or(1, usize::from).min(THREADS_MAX) as u32;
        let encoder = Encoder::new(FlushingFile::new(file), head, level, threads).map_err(failed)?;
        Ok(Self { path: path.to_owned(), unfinished, encoder })
    }

    pub fn put(&mut self, record: &Record) -> Result<(), BackupError> {
        self.encoder.put(record).map_err(|error| BackupError::File(self.path.clone(), error))
    }

    /// Ends the file. Returns its last record, and its size in bytes.
    pub fn finish(self, last: (Index, Hash), content: Option<Hash>) -> Result<(End, u64), BackupError> {
        let Self { path, unfinished, encoder } = self;
        let keep = || {
            let (end, file) = encoder.finish(last, content)?;
            file.finish()?;
            // Another backup may have taken the name meanwhile.
            refuse_existing(&path)?;
            unfinished.persist(&path)?;
            File::open(folder_of(&path))?.sync_all()?;
            Ok((end, path.metadata()?.len()))
        };
        keep().map_err(|error| BackupError::File(path.clone(), error))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    pub head: Head,
    pub end: End,
}

/// Reads a backup to its end. `visit` sees all records but `Head` and `End`, before their digest is checked.
pub fn read<E: From<BackupError>>(path: &Path, visit: impl FnMut(Record) -> Result<(), E>) -> Result<Summary, E> {
    read_from(open(path)?, path, visit)
}

pub fn open(path: &Path) -> Result<File, BackupError> {
    File::open(path).map_err(|error| BackupError::File(path.to_owned(), error))
}

/// Like `read`. `path` only names the backup in errors.
pub fn read_from<E: From<BackupError>>(
    file: impl Read,
    path: &Path,
    mut visit: impl FnMut(Record) -> Result<(), E>,
) -> Result<Summary, E> {
    let failed = |error: io::Error| match error.kind() {
        ErrorKind::NotFound | ErrorKind::PermissionDenied | ErrorKind::IsADirectory => {
            BackupError::File(path.to_owned(), error)
        }
        _ => BackupError::Damaged(path.to_owned()),
    };
    let damaged = || BackupError::Damaged(path.to_owned());
    let mut file = BufReader::new(file);
    let mut first = [0; FIRST_LINE.len()];
    let is_whole = file.read_exact(&mut first).is_ok();
    if !first.starts_with(TITLE) {
        return Err(BackupError::Other(path.to_owned()).into());
    }
    if is_whole && first != FIRST_LINE && first != FIRST_LINE_OF_FORMAT_1 {
        return Err(BackupError::Later(path.to_owned()).into());
    }
    let mut records = zstd::Decoder::with_buffer(file).map_err(failed)?;
    let mut hasher = blake3::Hasher::new();
    let mut head = None;
    loop {
        let mut length = [0; 4];
        records.read_exact(&mut length).map_err(failed)?;
        let length = Some(u32::from_le_bytes(length) as usize).filter(|length| *length <= RECORD_BYTES_MAX);
        let mut bytes = Vec::new();
        let length = length.ok_or_else(damaged)?;
        records.by_ref().take(length as u64).read_to_end(&mut bytes).map_err(failed)?;
        if bytes.len() != length {
            return Err(damaged().into());
        }
        let record = postcard::from_bytes(&bytes).map_err(|_| damaged())?;
        match record {
            Record::End(end) if end.records == digest(hasher.clone(), (end.index, end.hash), end.content) => {
                return Ok(Summary { head: head.ok_or_else(damaged)?, end });
            }
            Record::End(_) => return Err(damaged().into()),
            Record::Head(first) => head = Some(first),
            record => visit(record)?,
        }
        hasher.update(&bytes);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::backup::Pairs;
    use lockstep_protocol::ids::{ClusterId, Timestamp, ViewNumber};
    use std::fs;
    use std::os::unix::fs::MetadataExt;

    fn all(path: &Path) -> Result<(Summary, Vec<Record>), BackupError> {
        let mut records = Vec::new();
        let summary = read(path, |record| {
            records.push(record);
            Ok::<_, BackupError>(())
        })?;
        Ok((summary, records))
    }

    fn head() -> Head {
        Head { cluster: ClusterId(7), view: ViewNumber(3), made_at: Timestamp(9), since: None }
    }

    #[test]
    fn a_file_that_appears_during_the_backup_is_kept() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("a.backup");
        let writer = Writer::create(&path, &head(), None).expect("a file");
        fs::write(&path, "other").expect("written");
        assert!(writer.finish((Index(5), Hash([1; 32])), None).is_err());
        assert_eq!(fs::read(&path).expect("bytes"), b"other");
    }

    #[test]
    fn the_default_compresses_text_and_a_level_compresses_it_more() {
        let (folder, text) = (tempfile::tempdir().expect("a folder"), include_bytes!("../docs/internals/protocol.md"));
        let [default, higher] = [None, Some(3)].map(|level| {
            let mut writer = Writer::create(&folder.path().join(format!("{level:?}")), &head(), level).expect("a file");
            let mut pairs = Pairs::default();
            pairs.push(b"key", text);
            writer.put(&Record::Pairs(pairs)).expect("written");
            writer.finish((Index(5), Hash([1; 32])), None).expect("written").1 * 100 / text.len() as u64
        });
        assert!(default < 70 && higher < 45, "{default} % and {higher} %");
    }

    #[test]
    fn a_backup_is_read_as_it_was_written_or_not_at_all() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("a.backup");
        let head = head();
        let mut pairs = Pairs::default();
        pairs.push(b"key", &b"value".repeat(1_000));
        let record = Record::Pairs(pairs);
        drop(Writer::create(&path, &head, None));
        assert_eq!(fs::read_dir(&folder).expect("a folder").count(), 0, "a failed backup leaves no file");
        let mut writer = Writer::create(&path, &head, None).expect("a file");
        writer.put(&record).expect("written");
        assert!(!path.exists(), "it is not whole yet");
        let (_, length) = writer.finish((Index(5), Hash([1; 32])), None).expect("written");
        assert_eq!(fs::metadata(&path).expect("a file").mode() & 0o777, 0o600);
        let (summary, records) = all(&path).expect("whole");
        assert_eq!((summary.head.clone(), summary.end.index, records), (head.clone(), Index(5), vec![record]));
        assert!(matches!(Writer::create(&path, &head, None), Err(BackupError::File(..))), "it would be lost");

        let whole = fs::read(&path).expect("bytes");
        assert_eq!(whole.len() as u64, length);
        for cut in [FIRST_LINE.len(), whole.len() / 2, whole.len() - 1] {
            fs::write(&path, &whole[..cut]).expect("written");
            assert!(matches!(all(&path), Err(BackupError::Damaged(_))), "cut at {cut}");
        }
        for at in FIRST_LINE.len()..whole.len() {
            let mut changed = whole.clone();
            changed[at] ^= 1;
            fs::write(&path, changed).expect("written");
            // Some bits of the compressed form mean nothing.
            let is_same = all(&path).is_ok_and(|(read, _)| read == summary);
            assert!(is_same || matches!(all(&path), Err(BackupError::Damaged(_))), "byte {at}");
        }
        fs::write(&path, "PK").expect("written");
        assert!(matches!(all(&path), Err(BackupError::Other(_))));
        fs::write(&path, "LOCKSTEP BACKUP 3\n").expect("written");
        assert!(matches!(all(&path), Err(BackupError::Later(_))));
    }
}
