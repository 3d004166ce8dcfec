//! The files of an archive: in a zip, or in a folder where somebody has unpacked it.
//!
//! People pack archives again: with a folder around everything, with files of their system, with backslashes, with
//! names in another encoding. All of that is the same archive. Nothing is unpacked to the disk.

use lockstep_gateway::parse::plain_bytes::characters;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufReader, Read};
use std::path::{Path, PathBuf};
use zip::result::ZipError;
use zip::{CompressionMethod, ZipArchive};

/// The largest file that is read, because a file is held in memory whole. Mattermost's limit is 70 MiB.
pub(super) const FILE_BYTES_MAX: u64 = 256 << 20;
/// A zip that unpacks to more bytes than this is refused if its compression ratio is above `RATIO_MAX`.
const SMALL_BYTES: u64 = 1 << 30;
const RATIO_MAX: u64 = 100;

/// The file that every export has.
pub(super) const CHANNELS: &str = "channels.json";

/// Why an archive cannot be imported.
#[derive(Debug, thiserror::Error)]
pub enum Unreadable {
    #[error("cannot be read: {0}")]
    File(std::io::Error),
    #[error("is not a complete zip file. If it is one, the download was cut short: download it again")]
    Zip,
    #[error("is {0}, which this command cannot read: unpack it, and import the folder")]
    Packed(&'static str),
    #[error("is a single JSON file, and no archive: import the folder that has channels.json, or its zip")]
    Json,
    #[error(
        "has a {0} that is empty, cut short or no JSON list. Nothing was written: repair the file, or download the \
         export again"
    )]
    List(&'static str),
    #[error("has only day files that are damaged or no JSON lists. Nothing was written: download the export again")]
    Days,
    #[error("has no channels.json, but holds a zip: unpack it, and import that zip or its folder")]
    InnerZip,
    #[error("is encrypted: unpack it with its password, and import the folder")]
    Encrypted,
    #[error("would unpack to {0} MB, which no export of Slack does")]
    Bomb(u64),
    #[error("has no channels.json, so it is not a Slack export. {0}")]
    Other(&'static str),
    #[error(
        "is the export of an organisation. Ask Slack for the export of one workspace, or import a folder below teams/"
    )]
    Organisation,
    #[error("has more than one channels.json, in {0} and in {1}: import one of these folders")]
    Several(String, String),
}

enum Place {
    Zip(Box<ZipArchive<BufReader<File>>>),
    Folder,
}

enum FileLocation {
    Index(usize),
    Path(PathBuf),
}

/// An archive, and its files below the folder of `channels.json`.
pub struct Files {
    place: Place,
    /// By normalized path. If several names give one path, `read` joins the files, and `bytes` takes the first.
    all: BTreeMap<String, Vec<FileLocation>>,
    /// The number of non-system files outside the folder of `channels.json`, plus 1 if the zip has duplicate names.
    pub passed_over: usize,
}

/// Whether an operating system has made the file by itself.
fn is_of_system(path: &str) -> bool {
    path.split('/').any(|part| part == "__MACOSX" || part.starts_with("._"))
        || matches!(path.rsplit('/').next(), Some(".DS_Store" | "Thumbs.db" | "desktop.ini"))
}

/// The name of a file in a zip. The flag that says its encoding is often wrong, so the bytes decide.
fn name_of(raw: &[u8], decoded: impl FnOnce() -> Option<String>) -> String {
    let name = std::str::from_utf8(raw).map(str::to_owned).ok().or_else(decoded);
    name.unwrap_or_else(|| String::from_utf8_lossy(raw).into_owned()).replace('\\', "/")
}

impl From<ZipError> for Unreadable {
    fn from(error: ZipError) -> Self {
        match error {
            ZipError::UnsupportedArchive(reason) if reason == ZipError::PASSWORD_REQUIRED => Self::Encrypted,
            _ => Self::Zip,
        }
    }
}

/// Recognizes the files that people mistake for a zip, by their first bytes.
fn other_format(path: &Path) -> Option<Unreadable> {
    const FORMATS: [(usize, &[u8], &str); 7] = [
        (0, b"\x1f\x8b", "a gzip file"),
        (0, b"BZh", "a bzip2 file"),
        (0, b"\xfd7zXZ", "an xz file"),
        (0, b"\x28\xb5\x2f\xfd", "a zstd file"),
        (0, b"7z\xbc\xaf", "a 7z archive"),
        (0, b"Rar!", "a RAR archive"),
        (257, b"ustar", "a tar archive"),
    ];
    let mut head = Vec::new();
    File::open(path).ok()?.take(512).read_to_end(&mut head).ok()?;
    let format = FORMATS.iter().find(|(at, mark, _)| head.get(*at..).is_some_and(|rest| rest.starts_with(mark)));
    let text = head.strip_prefix(b"\xef\xbb\xbf").unwrap_or(&head).trim_ascii_start();
    let json = matches!(text.first(), Some(b'[' | b'{')).then_some(Unreadable::Json);
    format.map(|(.., name)| Unreadable::Packed(name)).or(json)
}

impl Files {
    /// Opens an archive, and lists its files. For a zip, it also checks the total unpacked size.
    ///
    /// # Errors
    /// If the archive is unreadable, encrypted, a zip bomb, or not the JSON export of one workspace.
    pub fn open(path: &Path) -> Result<Self, Unreadable> {
        let mut found = Vec::new();
        let mut doubles = 0;
        let place = if path.is_dir() {
            list(path, "", &mut found).map_err(Unreadable::File)?;
            Place::Folder
        } else {
            let zip = ZipArchive::new(BufReader::new(File::open(path).map_err(Unreadable::File)?));
            let zip = zip.map_err(|error| other_format(path).unwrap_or(error.into()))?;
            let (mut packed, mut unpacked) = (0_u64, 0_u64);
            for index in 0..zip.len() {
                let entry = zip.by_index_data(index)?;
                if entry.encrypted() {
                    return Err(Unreadable::Encrypted);
                }
                let is_known = [CompressionMethod::STORE, CompressionMethod::DEFLATE].contains(&entry.compression());
                if !is_known && !entry.is_dir() {
                    return Err(Unreadable::Packed("a zip with a rare compression, such as bzip2 or LZMA"));
                }
                packed = packed.saturating_add(entry.compressed_size());
                unpacked = unpacked.saturating_add(entry.size());
                let name = name_of(entry.name_raw(), || entry.name().ok().map(std::borrow::Cow::into_owned));
                if !entry.is_dir() {
                    found.push((name, FileLocation::Index(index)));
                }
            }
            if unpacked > SMALL_BYTES.max(packed.saturating_mul(RATIO_MAX)) {
                return Err(Unreadable::Bomb(unpacked >> 20));
            }
            doubles = usize::from(zip.has_duplicate_names());
            Place::Zip(Box::new(zip))
        };
        found.retain(|(name, _)| !is_of_system(name));
        let root = root_of(&found)?;
        let mut files = Self { place, all: BTreeMap::new(), passed_over: doubles };
        for (name, place) in found {
            match name.strip_prefix(&root) {
                Some(inner) => files.all.entry(inner.to_owned()).or_insert_with(|| Vec::with_capacity(1)).push(place),
                None => files.passed_over += 1,
            }
        }
        Ok(files)
    }

    /// Treats a file on the disk as a part of the archive.
    pub(super) fn add(&mut self, path: String, file: PathBuf) {
        self.all.insert(path, vec![FileLocation::Path(file)]);
    }

    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.all.keys().map(String::as_str)
    }

    /// The first path that begins with `prefix`.
    pub fn find(&self, prefix: &str) -> Option<&str> {
        let (path, _) = self.all.range(prefix.to_owned()..).next()?;
        path.starts_with(prefix).then_some(path)
    }

    /// The unpacked size in bytes. None if there is no such file.
    pub fn size(&self, path: &str) -> Option<u64> {
        match (self.all.get(path)?.first()?, &self.place) {
            (FileLocation::Index(index), Place::Zip(zip)) => Some(zip.by_index_data(*index).ok()?.size()),
            (FileLocation::Path(path), _) => Some(fs::metadata(path).ok()?.len()),
            (FileLocation::Index(_), Place::Folder) => None,
        }
    }

    /// None if the file is missing, damaged or too large.
    pub fn bytes(&mut self, path: &str) -> Option<Vec<u8>> {
        self.place.read(self.all.get(path)?.first()?)
    }

    /// The text of all files with this path. None if there is no such file, or if one is damaged or too large.
    pub fn read(&mut self, path: &str) -> Option<String> {
        let text =
            |bytes: Vec<u8>| characters(&bytes, None).unwrap_or_else(|_| String::from_utf8_lossy(&bytes)).into_owned();
        self.all.get(path)?.iter().map(|file| self.place.read(file).map(text)).collect()
    }
}

impl Place {
    fn read(&mut self, file: &FileLocation) -> Option<Vec<u8>> {
        match (file, self) {
            (FileLocation::Index(index), Self::Zip(zip)) => {
                let file = zip.by_index(*index).ok()?;
                read_exactly(file.size(), file)
            }
            (FileLocation::Path(path), _) => read_exactly(fs::metadata(path).ok()?.len(), File::open(path).ok()?),
            (FileLocation::Index(_), Self::Folder) => None,
        }
    }
}

/// Reads at most one byte more than announced, so that a false size cannot hide a zip bomb.
fn read_exactly(size: u64, file: impl Read) -> Option<Vec<u8>> {
    let mut bytes = Vec::with_capacity(usize::try_from(size).ok().filter(|_| size <= FILE_BYTES_MAX)?);
    (file.take(size + 1).read_to_end(&mut bytes).ok()? as u64 == size).then_some(bytes)
}

fn list(folder: &Path, inner: &str, found: &mut Vec<(String, FileLocation)>) -> std::io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = format!("{inner}{}", entry.file_name().to_string_lossy());
        if entry.file_type()?.is_dir() {
            list(&entry.path(), &format!("{path}/"), found)?;
        } else if entry.file_type()?.is_file() {
            // Only regular files are listed: a symbolic link could point outside the archive.
            found.push((path, FileLocation::Path(entry.path())));
        }
    }
    Ok(())
}

/// The folder of the one `channels.json`, with a slash at its end. Empty for the top folder.
fn root_of(found: &[(String, FileLocation)]) -> Result<String, Unreadable> {
    let is_there = |wanted: &str| found.iter().any(|(name, _)| name.rsplit('/').next() == Some(wanted));
    let roots: Vec<_> = found.iter().filter_map(|(name, _)| name.strip_suffix(CHANNELS)).collect();
    let mut roots = roots.into_iter().filter(|root| root.is_empty() || root.ends_with('/'));
    match (roots.next(), roots.next()) {
        _ if is_there("org_users.json") => Err(Unreadable::Organisation),
        (Some(root), None) => Ok(root.to_owned()),
        (Some(one), Some(other)) => Err(Unreadable::Several(one.to_owned(), other.to_owned())),
        (None, _) if found.iter().any(|(name, _)| name.to_ascii_lowercase().ends_with(".zip")) => {
            Err(Unreadable::InnerZip)
        }
        (None, _) if found.iter().any(|(name, _)| name.ends_with(".txt")) => Err(Unreadable::Other(
            "It looks like the text export of one user: ask Slack for the export of the workspace, as JSON",
        )),
        (None, _) => {
            Err(Unreadable::Other("In Slack, an owner exports the workspace under Settings, Import/Export Data"))
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use std::io::Write;
    use zip::ZipWriter;
    use zip::write::SimpleFileOptions;

    /// A zip with these files.
    pub fn packed(folder: &Path, files: &[(&str, &[u8])]) -> PathBuf {
        let path = folder.join("export.zip");
        let mut zip = ZipWriter::new(File::create(&path).expect("a file"));
        for (name, bytes) in files {
            zip.start_file(*name, SimpleFileOptions::default()).expect("begun");
            zip.write_all(bytes).expect("written");
        }
        zip.finish().expect("written");
        path
    }

    fn names(files: &Files) -> Vec<&str> {
        files.paths().collect()
    }

    #[test]
    fn an_archive_that_was_packed_again_is_the_same() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = packed(
            folder.path(),
            &[
                ("Acme export/channels.json", b"\xef\xbb\xbf[]"),
                ("Acme export/general\\2024-01-02.json", b"[]"),
                ("Acme export/.DS_Store", b"x"),
                ("__MACOSX/Acme export/._channels.json", b"x"),
            ],
        );
        let mut files = Files::open(&path).expect("an archive");
        assert_eq!((names(&files), files.passed_over), (vec!["channels.json", "general/2024-01-02.json"], 0));
        assert_eq!(files.read("channels.json").as_deref(), Some("[]"));
    }

    #[test]
    fn a_name_is_the_same_with_and_without_the_flag_for_utf_8() {
        let folder = tempfile::tempdir().expect("a folder");
        let day = "\u{6280}\u{8853}/2024-01-02.json";
        let path = packed(folder.path(), &[("channels.json", b"[]"), (day, b"[]")]);
        let flagged = fs::read(&path).expect("bytes");
        let mut bare = flagged.clone();
        for (header, flags_at) in [(b"PK\x03\x04", 6), (b"PK\x01\x02", 8)] {
            let found: Vec<_> =
                bare.windows(4).enumerate().filter(|(_, bytes)| bytes == header).map(|(at, _)| at).collect();
            found.into_iter().for_each(|at| bare[at + flags_at + 1] &= !0x08);
        }
        assert_ne!(bare, flagged);
        for bytes in [flagged, bare] {
            fs::write(&path, bytes).expect("written");
            let files = Files::open(&path).expect("an archive");
            assert_eq!(names(&files), ["channels.json", day]);
        }
    }

    #[test]
    fn another_kind_of_file_is_refused_with_the_next_step() {
        let folder = tempfile::tempdir().expect("a folder");
        let refused =
            |files: &[(&str, &[u8])]| Files::open(&packed(folder.path(), files)).err().expect("refused").to_string();
        assert!(refused(&[("general/a.txt", b"x")]).contains("text export of one user"));
        assert!(
            refused(&[("org_users.json", b"[]"), ("channels.json", b"[]"), ("teams/a/channels.json", b"[]")])
                .contains("organisation")
        );
        assert!(refused(&[("a/channels.json", b"[]"), ("b/channels.json", b"[]")]).contains("in a/ and in b/"));
        let whole = fs::read(packed(folder.path(), &[("channels.json", &b"[]".repeat(1_000))])).expect("bytes");
        let cut = folder.path().join("cut.zip");
        fs::write(&cut, &whole[..whole.len() - 100]).expect("written");
        assert!(matches!(Files::open(&cut), Err(Unreadable::Zip)));
        fs::write(&cut, "<html>Sign in</html>").expect("written");
        assert!(matches!(Files::open(&cut), Err(Unreadable::Zip)));
    }
}
