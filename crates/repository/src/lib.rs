//! A repository of backups in a folder or a bucket. `docs/internals/backups.md` has its format and its rules.
//!
//! Reading order: `place` and `folder` (where objects lie), `keys`, `objects` (their names and lists), `catalog` (which
//! backups stay), `writer`, `reader`, and `access` (the records beside the backups).
//!
//! Not here: the content of a backup (`src/backup` of the program), and the choice of the machine that makes it
//! (`lockstep_gateway::maintenance::backups`).

mod access;
mod catalog;
mod error;
mod folder;
mod keys;
mod objects;
mod place;
mod reader;
#[cfg(test)]
mod tests;
mod writer;

pub use access::AccessName;
pub use catalog::{Catalog, Made};
pub use error::Error;
pub use folder::require_space;
pub use keys::{PublicKey, RecoveryKey};
pub use objects::PART_BYTES_MAX;
pub use place::{BackupLocation, Repository};
pub use reader::{BackupName, Reader};
pub use writer::Writer;
