//! The pictures in a file, a folder or a zip, with their subfolders. Other files, and those of the system, are passed over.

use crate::cli::common::CommandError;
use lockstep_chat::PICTURE_BYTES_MAX;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use zip::ZipArchive;

/// Some of these are refused, so that the report names them.
const EXTENSIONS: [&str; 10] = ["png", "jpg", "jpeg", "gif", "webp", "svg", "bmp", "tiff", "avif", "heic"];
const DEPTH_MAX: usize = 8;

pub(super) enum Source {
    Files(Vec<PathBuf>),
    /// With the name and the index of each picture.
    Zip(Box<ZipArchive<File>>, Vec<(String, usize)>),
}

fn is_picture(path: &str) -> bool {
    let is_of_system = path.split('/').any(|part| part == "__MACOSX" || part.starts_with("._"));
    let extension = path.rsplit_once('.').unwrap_or_default().1;
    !is_of_system && EXTENSIONS.iter().any(|known| known.eq_ignore_ascii_case(extension))
}

fn pictures_below(folder: &Path, depth: usize) -> io::Result<Vec<PathBuf>> {
    let mut all = Vec::new();
    for entry in folder.read_dir()? {
        let path = entry?.path();
        if path.is_dir() && depth < DEPTH_MAX {
            all.extend(pictures_below(&path, depth + 1)?);
        } else if is_picture(&path.to_string_lossy()) {
            all.push(path);
        }
    }
    all.sort();
    Ok(all)
}

/// Reads one byte more than a picture may have, so that a larger one is refused without being held.
fn bounded(file: impl Read) -> io::Result<Vec<u8>> {
    let mut content = Vec::new();
    file.take(PICTURE_BYTES_MAX as u64 + 1).read_to_end(&mut content).map(|_| content)
}

impl Source {
    fn of_zip(path: &Path) -> io::Result<Self> {
        let no_zip = |_| io::Error::other("it is not a picture, a folder or a complete zip");
        let zip = ZipArchive::new(File::open(path)?).map_err(no_zip)?;
        let name = |index| Some(String::from_utf8_lossy(zip.by_index_data(index).ok()?.name_raw()).replace('\\', "/"));
        let named = (0..zip.len()).filter_map(|index| Some((name(index)?, index)));
        let pictures = named.filter(|(name, _)| is_picture(name)).collect();
        Ok(Self::Zip(zip.into(), pictures))
    }

    pub(super) fn open(path: &Path) -> Result<Self, CommandError> {
        let opened = match path {
            folder if folder.is_dir() => pictures_below(folder, 0).map(Self::Files),
            file if is_picture(&file.to_string_lossy()) => Ok(Self::Files(vec![file.to_owned()])),
            zip => Self::of_zip(zip),
        };
        let source = opened.map_err(|error| CommandError::new(format!("cannot read {}: {error}", path.display())))?;
        if source.names().is_empty() {
            return Err(CommandError::new(format!(
                "{} has no picture; name a folder or a zip with PNG, JPEG, GIF or WebP files",
                path.display()
            )));
        }
        Ok(source)
    }

    pub(super) fn names(&self) -> Vec<String> {
        match self {
            Self::Files(paths) => paths.iter().map(|path| path.to_string_lossy().into_owned()).collect(),
            Self::Zip(_, pictures) => pictures.iter().map(|(name, _)| name.clone()).collect(),
        }
    }

    /// `index` is a place in `names`.
    pub(super) fn read(&mut self, index: usize) -> Result<Vec<u8>, String> {
        let content = match self {
            Self::Files(paths) => File::open(&paths[index]).and_then(bounded),
            Self::Zip(zip, pictures) => zip.by_index(pictures[index].1).map_err(io::Error::other).and_then(bounded),
        };
        content.map_err(|error| format!("it cannot be read: {error}"))
    }
}
