//! The bytes of files on the disk of a data node. `docs/internals/files.md` has the design.
//!
//! Reading order: [`folder`] (drafts and copies), [`sweep`] (deleting), [`requests`] (what other processes ask).
//!
//! Not here: the transfer, which needs sockets (`lockstep_peer::files`).

pub mod folder;
pub mod requests;
pub mod sweep;

pub use folder::{FOLDER, FileFolder};
pub use requests::{FileAnswer, FileRequest};
