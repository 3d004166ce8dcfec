//! Checks the manifest of each keyspace before the engine reads it. A manifest lists the keyspace's tables.
//!
//! The engine stores a checksum of the manifest, but never compares it. With a flipped bit in the manifest, the engine
//! would hide messages without an error.
//!
//! The file `current` names the manifest. Numbers are little-endian:
//!
//! ```text
//! number N of the manifest `vN` (8), XXH3 of the manifest (16), 0
//! ```

use super::{at, damaged_file};
use lockstep_protocol::storage::kv::TableError;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_128;

/// Refuses a manifest that differs from its checksum. The engine itself deals with missing files.
pub(super) fn check(engine_folder: &Path) -> Result<(), TableError> {
    let folder = engine_folder.join("keyspaces");
    let keyspaces = match fs::read_dir(&folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
        keyspaces => keyspaces.map_err(at(&folder))?,
    };
    keyspaces.into_iter().try_for_each(|keyspace| check_keyspace(&keyspace.map_err(at(&folder))?.path()))
}

fn check_keyspace(keyspace: &Path) -> Result<(), TableError> {
    let path = keyspace.join("current");
    let Some(current) = read(&path)? else { return Ok(()) };
    let fields = current.split_first_chunk().and_then(|(number, rest)| Some((*number, *rest.first_chunk()?)));
    let (number, checksum) = fields.ok_or_else(|| damaged_file(&path, "the file is too short"))?;
    let path = keyspace.join(format!("v{}", u64::from_le_bytes(number)));
    match read(&path)? {
        Some(manifest) if xxh3_128(&manifest) != u128::from_le_bytes(checksum) => {
            Err(damaged_file(&path, "the list of tables does not match its checksum"))
        }
        Some(_) | None => Ok(()),
    }
}

/// `None` if the file is missing. A stray file among the keyspaces, such as `.DS_Store`, has no files below it.
fn read(path: &Path) -> Result<Option<Vec<u8>>, TableError> {
    match fs::read(path) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => Ok(None),
        bytes => bytes.map(Some).map_err(at(path)),
    }
}
