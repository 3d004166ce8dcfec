//! The backup file: a title line, and then the compressed records, each after its length.
//!
//! The last record has a digest of all others, which shows a cut or a change. The file gets its name only when it is
//! whole and flushed.
//!
//! Not here: the records (`lockstep_protocol::backup`).

use lockstep_protocol::backup::{End, Head, Record};
use lockstep_protocol::ids::{Hash, Index};
use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

/// The title line, without the format version.
const TITLE: &[u8] = b"LOCKSTEP BACKUP ";
/// The title line, with the format version.
const FIRST_LINE: &[u8] = b"LOCKSTEP BACKUP 1\n";
/// The zstd compression level. The fastest levels are about as fast as a disk.
const LEVEL: i32 = 1;
/// One large flush at the end would stall a data node on the same disk.
const UNFLUSHED_BYTES_MAX: usize = 16 << 20;
/// The size limit of a record. A longer record means that the file is damaged.
const RECORD_BYTES_MAX: usize = 1 << 30;

/// The reason why a backup cannot be used.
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
    records.update(&postcard::to_stdvec(&(end, content)).unwrap_or_default());
    Hash(*records.finalize().as_bytes())
}

/// The folder of a file, also for a bare name.
pub fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Writes a backup that only its owner can read. Dropping the writer removes the unfinished file.
pub struct Writer {
    path: PathBuf,
    out: zstd::Encoder<'static, NamedTempFile>,
    records: blake3::Hasher,
    unflushed_bytes: usize,
}

impl Writer {
    /// Begins a file, which must not exist yet.
    pub fn create(path: &Path, head: &Head) -> Result<Self, BackupError> {
        let failed = |error| BackupError::File(path.to_owned(), error);
        if path.exists() {
            return Err(failed(io::Error::new(ErrorKind::AlreadyExists, "the file exists; choose another name")));
        }
        let mut file = NamedTempFile::with_prefix_in("lockstep-unfinished-", folder_of(path)).map_err(failed)?;
        file.write_all(FIRST_LINE).map_err(failed)?;
        let out = zstd::Encoder::new(file, LEVEL).map_err(failed)?;
        let mut writer = Self { path: path.to_owned(), out, records: blake3::Hasher::new(), unflushed_bytes: 0 };
        writer.put(&Record::Head(head.clone()))?;
        Ok(writer)
    }

    pub fn put(&mut self, record: &Record) -> Result<(), BackupError> {
        self.write(record).map_err(|error| BackupError::File(self.path.clone(), error))
    }

    fn write(&mut self, record: &Record) -> io::Result<()> {
        let bytes = postcard::to_stdvec(record).map_err(io::Error::other)?;
        self.records.update(&bytes);
        self.out.write_all(&u32::try_from(bytes.len()).map_err(io::Error::other)?.to_le_bytes())?;
        self.out.write_all(&bytes)?;
        self.unflushed_bytes += bytes.len();
        if self.unflushed_bytes >= UNFLUSHED_BYTES_MAX {
            self.unflushed_bytes = 0;
            self.out.get_ref().as_file().sync_data()?;
        }
        Ok(())
    }

    /// Ends the file. Returns its last record, and its size in bytes.
    pub fn finish(mut self, (index, hash): (Index, Hash), content: Option<Hash>) -> Result<(End, u64), BackupError> {
        let end = End { index, hash, content, records: digest(self.records.clone(), (index, hash), content) };
        self.put(&Record::End(end.clone()))?;
        let Self { path, out, .. } = self;
        let keep = || {
            let file = out.finish()?;
            file.as_file().sync_all()?;
            let file = file.persist(&path)?;
            File::open(folder_of(&path))?.sync_all()?;
            Ok((end, file.metadata()?.len()))
        };
        keep().map_err(|error| BackupError::File(path.clone(), error))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    pub head: Head,
    pub end: End,
}

/// Reads a backup to its end. `visit` sees the records before their digest is checked.
pub fn read<E: From<BackupError>>(path: &Path, mut visit: impl FnMut(Record) -> Result<(), E>) -> Result<Summary, E> {
    let failed = |error: io::Error| match error.kind() {
        ErrorKind::NotFound | ErrorKind::PermissionDenied | ErrorKind::IsADirectory => {
            BackupError::File(path.to_owned(), error)
        }
        _ => BackupError::Damaged(path.to_owned()),
    };
    let damaged = || BackupError::Damaged(path.to_owned());
    let mut file = BufReader::new(File::open(path).map_err(failed)?);
    let mut first = [0; FIRST_LINE.len()];
    let is_whole = file.read_exact(&mut first).is_ok();
    if !first.starts_with(TITLE) {
        return Err(BackupError::Other(path.to_owned()).into());
    }
    if is_whole && first != FIRST_LINE {
        return Err(BackupError::Later(path.to_owned()).into());
    }
    let mut records = zstd::Decoder::with_buffer(file).map_err(failed)?;
    let (mut hasher, mut head) = (blake3::Hasher::new(), None);
    loop {
        let mut length = [0; 4];
        records.read_exact(&mut length).map_err(failed)?;
        let length = Some(u32::from_le_bytes(length) as usize).filter(|length| *length <= RECORD_BYTES_MAX);
        let mut bytes = Vec::new();
        let length = length.ok_or_else(damaged)?;
        records.by_ref().take(length as u64).read_to_end(&mut bytes).map_err(failed)?;
        let record = postcard::from_bytes(&bytes).ok().filter(|_| bytes.len() == length).ok_or_else(damaged)?;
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

    #[test]
    fn a_backup_is_read_as_it_was_written_or_not_at_all() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("a.backup");
        let head = Head { cluster: ClusterId(7), view: ViewNumber(3), made_at: Timestamp(9), since: None };
        let mut pairs = Pairs::default();
        pairs.push(b"key", &b"value".repeat(1_000));
        let record = Record::Pairs(pairs);
        drop(Writer::create(&path, &head));
        assert_eq!(fs::read_dir(&folder).expect("a folder").count(), 0, "a failed backup leaves no file");
        let mut writer = Writer::create(&path, &head).expect("a file");
        writer.put(&record).expect("written");
        assert!(!path.exists(), "it is not whole yet");
        let (_, length) = writer.finish((Index(5), Hash([1; 32])), None).expect("written");
        assert_eq!(fs::metadata(&path).expect("a file").mode() & 0o777, 0o600);
        let (summary, records) = all(&path).expect("whole");
        assert_eq!((summary.head.clone(), summary.end.index, records), (head.clone(), Index(5), vec![record]));
        assert!(matches!(Writer::create(&path, &head), Err(BackupError::File(..))), "it would be lost");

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
        fs::write(&path, "LOCKSTEP BACKUP 2\n").expect("written");
        assert!(matches!(all(&path), Err(BackupError::Later(_))));
    }
}
