//! Finds the stored files of an imported message that its source has deleted since.
//!
//! The store has no ids of the source's files, and a deleted or hidden file has no name there, so files are compared by
//! position, name and size. A file stays if the source may only be hiding it, as a free plan does, or lists it without
//! its content. An older export does not bring a deleted file back.
//!
//! The import's report counts the deleted files as `deleted_files`, and names each message whose files could not be
//! distinguished. A message that consisted only of a deleted file then says that the file was deleted.

use crate::types::notes::{File, FileInfo};
use serde::{Deserialize, Serialize};

/// A longer list removes no file. That bounds the work.
pub const LISTED_FILES_MAX: usize = 100;

/// A file of a message, as the source lists it. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ListedFile {
    /// The name is hashed, because this record outlasts the message.
    Named {
        name_hash: u64,
        bytes: Option<u64>,
    },
    /// The source has the file, but gives no details about it.
    Hidden,
    Deleted,
}

fn hash(name: &str) -> u64 {
    xxhash_rust::xxh3::xxh3_64(name.as_bytes())
}

impl ListedFile {
    pub fn named(name: &str, bytes: Option<u64>) -> Self {
        Self::Named { name_hash: hash(name), bytes }
    }

    /// Whether the file has this name, and this size if the source gives one.
    pub fn is(self, info: &FileInfo) -> bool {
        self.has_name_of(info) && (self.has_size_of(info) || matches!(self, Self::Named { bytes: None, .. }))
    }

    fn has_name_of(self, info: &FileInfo) -> bool {
        matches!(self, Self::Named { name_hash, .. } if name_hash == hash(info.name.as_str()))
    }

    fn has_size_of(self, info: &FileInfo) -> bool {
        matches!(self, Self::Named { bytes, .. } if bytes == Some(info.bytes.into()))
    }
}

/// The stored files that the source no longer has.
pub(super) fn deleted(stored: &[File], listed: &[ListedFile]) -> Vec<File> {
    let pairs = || stored.iter().zip(listed);
    let fits = |(file, entry): (&File, &ListedFile)| !matches!(entry, ListedFile::Named { .. }) || entry.is(&file.info);
    if stored.len() == listed.len() && pairs().all(fits) {
        return pairs().filter(|(_, entry)| **entry == ListedFile::Deleted).map(|(file, _)| file.clone()).collect();
    }
    if listed.contains(&ListedFile::Hidden) {
        return Vec::new();
    }
    // A renamed file keeps its size. A download can have another size than the source gives.
    let (mut stored, mut listed) = (stored.to_vec(), listed.to_vec());
    for is_alike in [ListedFile::is, ListedFile::has_size_of, ListedFile::has_name_of] {
        stored.retain(|file| listed.extract_if(.., |entry| is_alike(*entry, &file.info)).next().is_none());
    }
    stored
}

#[cfg(test)]
mod tests {
    use super::ListedFile::{Deleted, Hidden};
    use super::*;
    use crate::types::ids::FileId;
    use crate::types::names::{FileName, MimeType};
    use crate::types::time::Timestamp;

    #[test]
    fn only_a_file_that_the_source_has_deleted_goes() {
        let stored = [(0, "a", 10), (1, "a", 11), (2, "b", 12)].map(|(id, name, bytes)| {
            let (name, kind) = (FileName::new(name).expect("a name"), MimeType::new("text/plain").expect("a type"));
            File { id: FileId(Timestamp(id)), info: FileInfo { name, kind, bytes, pixels: None } }
        });
        let sized = |name, bytes| ListedFile::named(name, Some(bytes));
        let (first, second, third) = (sized("a", 10), sized("a", 11), sized("b", 12));
        for (case, listed, gone) in [
            ("no change", vec![first, second, third], vec![]),
            ("no files", vec![], vec![0, 1, 2]),
            ("a twin without a size", vec![Deleted, ListedFile::named("a", None), third], vec![0]),
            ("a twin is gone", vec![second, third], vec![0]),
            ("hidden and deleted", vec![Hidden, Deleted, Hidden], vec![1]),
            ("any of them may be hidden", vec![Deleted, Hidden], vec![]),
            ("renamed", vec![first, Deleted, sized("c", 12)], vec![1]),
            ("another size", vec![first, Deleted, sized("b", 99)], vec![1]),
            ("one never came", vec![sized("large", 1 << 30), first, second, Deleted], vec![2]),
        ] {
            assert_eq!(Vec::from_iter(deleted(&stored, &listed).iter().map(|file| file.id.0.0)), gone, "{case}");
        }
    }
}
