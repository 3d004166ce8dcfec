//! The operations on imports.

mod import;
mod import_file;
mod reimport;
mod undo_import;

pub use import::*;
pub use import_file::*;
pub use reimport::*;
pub use undo_import::*;
