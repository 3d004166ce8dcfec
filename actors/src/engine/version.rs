//! Checks the engine's version file before anything in the directory is rewritten.
//!
//! Another version may have another journal format. `journal.rs` would treat such journals as torn, and truncate them.

use super::{at, damaged_file};
use lockstep_protocol::storage::kv::TableError;
use std::fs;
use std::path::Path;

/// The first bytes of the file. The version follows, as one byte.
const MAGIC: &[u8] = b"FJL";
/// The only version that `journal.rs` reads.
const KNOWN: u8 = 3;

/// Refuses an unknown version, and a damaged or missing version file.
pub(super) fn check(engine_folder: &Path) -> Result<(), TableError> {
    let path = engine_folder.join("version");
    if !path.try_exists().map_err(at(&path))? {
        return Err(damaged_file(&path, "the file is missing"));
    }
    match fs::read(&path).map_err(at(&path))?.strip_prefix(MAGIC) {
        Some([KNOWN]) => Ok(()),
        Some([other]) => Err(TableError::Engine(format!(
            "{} names version {other} of the engine's files, and this program reads version {KNOWN} only. Nothing was changed. \
             Start the program that wrote this directory",
            path.display()
        ))),
        Some(_) | None => Err(damaged_file(&path, "the file holds no version")),
    }
}

#[cfg(test)]
mod tests {
    use crate::engine::{Engine, FaultPlan};
    use lockstep_protocol::storage::kv::TableError;
    use std::fs;
    use std::os::unix::fs::MetadataExt;
    use std::path::{Path, PathBuf};

    /// All files below with their contents. A file that was replaced has another inode.
    fn files(folder: &Path) -> Vec<(PathBuf, u64, Vec<u8>)> {
        let mut found = Vec::new();
        for entry in fs::read_dir(folder).expect("reads") {
            let path = entry.expect("reads").path();
            if path.is_dir() {
                found.extend(files(&path));
            } else {
                let inode = path.metadata().expect("it is there").ino();
                found.push((path.clone(), inode, fs::read(path).expect("reads")));
            }
        }
        found.sort();
        found
    }

    #[test]
    fn section_9_an_unknown_version_of_the_engine_is_refused_and_nothing_is_changed() {
        let directory = tempfile::TempDir::new().expect("a directory");
        let open = || Engine::open(directory.path(), FaultPlan::default());
        let version = directory.path().join("engine/version");
        drop(open().expect("creates"));
        for (text, is_damage, says) in
            [(&b"FJL\x04"[..], false, "names version 4"), (b"FJL", true, "no version"), (b"", true, "no version")]
        {
            fs::write(&version, text).expect("writes");
            let before = files(directory.path());
            let refused = open().expect_err("it is another version");
            assert!(refused.to_string().contains(says), "{refused}");
            assert_eq!(matches!(refused, TableError::Damaged { .. }), is_damage, "{refused}");
            assert!(files(directory.path()) == before, "something was changed");
        }
        fs::write(&version, b"FJL\x03").expect("writes");
        open().expect("it opens as before");
    }
}
