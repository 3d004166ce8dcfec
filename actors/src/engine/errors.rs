//! Errors that name a file. The journals' fuzz target includes this file, so it must not use the rest of the engine.

use lockstep_protocol::storage::kv::TableError;
use std::io;
use std::path::Path;

/// Adds the path to an I/O error.
pub(super) fn at(path: &Path) -> impl Fn(io::Error) -> TableError {
    move |error| TableError::of_io(error.kind(), format!("{}: {error}", path.display()))
}

pub(super) fn damaged_file(path: &Path, reason: impl Into<String>) -> TableError {
    TableError::Damaged { place: path.display().to_string(), reason: reason.into() }
}
