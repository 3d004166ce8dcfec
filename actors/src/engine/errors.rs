//! Errors that name a file. The journals' fuzz target includes this file, so it must not use the rest of the engine.

use lockstep_protocol::storage::kv::TableError;
use std::io;
use std::path::Path;

/// A failure of the disk or the file system. `text` describes it.
pub(super) fn io_failure(error: &io::Error, text: String) -> TableError {
    if error.kind() == io::ErrorKind::StorageFull { TableError::DiskFull(text) } else { TableError::Engine(text) }
}

/// Adds the path to an I/O error.
pub(super) fn at(path: &Path) -> impl Fn(io::Error) -> TableError {
    move |error| io_failure(&error, format!("{}: {error}", path.display()))
}

pub(super) fn damaged_file(path: &Path, reason: impl Into<String>) -> TableError {
    TableError::Damaged { place: path.display().to_string(), reason: reason.into() }
}
