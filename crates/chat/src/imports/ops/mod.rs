//! The operations on imports.

mod import;
mod import_description;
mod import_file;
mod import_guests;
mod import_marks;
mod reimport;
mod undo_import;

pub use import::*;
pub use import_description::*;
pub use import_file::*;
pub use import_guests::*;
pub use import_marks::*;
pub use reimport::*;
pub use undo_import::*;
