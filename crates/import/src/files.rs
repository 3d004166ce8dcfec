//! The files of an archive: in a zip, or in a folder where somebody has unpacked it.
//!
//! People pack archives again: with a folder around everything, with files of their system, with backslashes, with
//! names in another encoding. All of that is the same archive. Nothing is unpacked to the disk.

use crate::unreadable::Unreadable;
use lockstep_parse::encodings::{UTF_8, decode};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufReader, ErrorKind, Read};
use std::path::{Path, PathBuf};
use zip::{CompressionMethod, ZipArchive};

/// The largest file that is read, because a file is held in memory whole. Mattermost's limit is 70 MiB.
pub(crate) const FILE_BYTES_MAX: u64 = 256 << 20;
/// A zip that unpacks to more bytes than this is refused if its compression ratio is above `RATIO_MAX`.
const SMALL_BYTES: u64 = 1 << 30;
const RATIO_MAX: u64 = 100;

#[derive(Default)]
enum Container {
    Zip(Box<ZipArchive<BufReader<File>>>),
    #[default]
    Folder,
}

enum FileLocation {
    Index(usize),
    Path(PathBuf),
}

/// An archive, and its files.
#[derive(Default)]
pub struct Files {
    container: Container,
    /// By normalized path. If several names give one path, `read` joins the files, and `bytes` takes the first.
    all: BTreeMap<String, Vec<FileLocation>>,
    /// The number of non-system files outside the export, plus 1 if the zip has duplicate names.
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

/// Recognizes the files that people mistake for a zip, by their first bytes.
pub(crate) fn packing(head: &[u8]) -> Option<Unreadable> {
    const FORMATS: [(usize, &[u8], &str); 7] = [
        (0, b"\x1f\x8b", "a gzip file"),
        (0, b"BZh", "a bzip2 file"),
        (0, b"\xfd7zXZ", "an xz file"),
        (0, b"\x28\xb5\x2f\xfd", "a zstd file"),
        (0, b"7z\xbc\xaf", "a 7z archive"),
        (0, b"Rar!", "a RAR archive"),
        (257, b"ustar", "a tar archive"),
    ];
    let format = FORMATS.iter().find(|(at, mark, _)| head.get(*at..).is_some_and(|rest| rest.starts_with(mark)));
    format.map(|(.., name)| Unreadable::Packed(name))
}

/// Enough of a file for `packing`.
pub(crate) fn head_of(file: impl Read) -> std::io::Result<Vec<u8>> {
    let mut head = Vec::new();
    file.take(512).read_to_end(&mut head)?;
    Ok(head)
}

fn other_format(path: &Path) -> Option<Unreadable> {
    let head = File::open(path).and_then(head_of).ok()?;
    let text = head.strip_prefix(b"\xef\xbb\xbf").unwrap_or(&head).trim_ascii_start();
    let json = matches!(text.first(), Some(b'[' | b'{')).then_some(Unreadable::Json);
    packing(&head).or(json)
}

impl Files {
    /// Opens an archive, and lists its files. For a zip, it also checks the total unpacked size.
    ///
    /// # Errors
    /// If the archive is unreadable, encrypted or a zip bomb.
    pub fn open(path: &Path) -> Result<Self, Unreadable> {
        let mut found = Vec::new();
        let mut doubles = 0;
        let container = if path.is_dir() {
            list(path, "", &mut found).map_err(Unreadable::File)?;
            Container::Folder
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
            Container::Zip(Box::new(zip))
        };
        found.retain(|(name, _)| !is_of_system(name));
        let mut files = Self { container, all: BTreeMap::new(), passed_over: doubles };
        for (name, entry) in found {
            files.all.entry(name).or_insert_with(|| Vec::with_capacity(1)).push(entry);
        }
        Ok(files)
    }

    /// Keeps only the files below this folder, whose name is empty or ends with a slash.
    pub(crate) fn below(mut self, root: &str) -> Self {
        for (name, places) in std::mem::take(&mut self.all) {
            if let Some(inner) = name.strip_prefix(root) {
                self.all.insert(inner.to_owned(), places);
            } else {
                self.passed_over += places.len();
            }
        }
        self
    }

    /// Reads a file of any size.
    pub(crate) fn stream(&mut self, path: &str) -> Result<Box<dyn Read + '_>, Unreadable> {
        match (self.all.get(path).and_then(|all| all.first()), &mut self.container) {
            (Some(FileLocation::Index(index)), Container::Zip(zip)) => {
                let file = zip.by_index(*index)?;
                let bytes_max = file.size().saturating_add(1);
                Ok(Box::new(file.take(bytes_max)))
            }
            (Some(FileLocation::Path(path)), _) => Ok(Box::new(File::open(path).map_err(Unreadable::File)?)),
            (Some(FileLocation::Index(_)), Container::Folder) | (None, _) => {
                Err(Unreadable::File(ErrorKind::NotFound.into()))
            }
        }
    }

    /// Treats a file on the disk as a part of the archive.
    pub(crate) fn add(&mut self, path: String, file: PathBuf) {
        self.all.insert(path, vec![FileLocation::Path(file)]);
    }

    /// Like `add`, for all files of a folder.
    pub(crate) fn add_folder(&mut self, name: &str, folder: &Path) -> std::io::Result<()> {
        let mut found = Vec::new();
        list(folder, &format!("{name}/"), &mut found)?;

        found.retain(|(path, _)| !is_of_system(path));
        self.all.extend(found.into_iter().map(|(path, file)| (path, vec![file])));
        Ok(())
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
        match (self.all.get(path)?.first()?, &self.container) {
            (FileLocation::Index(index), Container::Zip(zip)) => Some(zip.by_index_data(*index).ok()?.size()),
            (FileLocation::Path(path), _) => Some(fs::metadata(path).ok()?.len()),
            (FileLocation::Index(_), Container::Folder) => None,
        }
    }

    /// None if the file is missing, damaged or too large.
    pub fn bytes(&mut self, path: &str) -> Option<Vec<u8>> {
        self.container.read(self.all.get(path)?.first()?)
    }

    /// The text of all files with this path. None if there is no such file, or if one is damaged or too large.
    pub fn read(&mut self, path: &str) -> Option<String> {
        let text = |bytes: Vec<u8>| decode(&bytes, UTF_8).text.into_owned();
        self.all.get(path)?.iter().map(|file| self.container.read(file).map(text)).collect()
    }
}

impl Container {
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
    if size > FILE_BYTES_MAX {
        return None;
    }
    let mut bytes = Vec::with_capacity(usize::try_from(size).ok()?);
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

#[cfg(test)]
pub(crate) mod tests {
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
}
