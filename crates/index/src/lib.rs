//! The search index of one data node, on top of tantivy. `docs/internals/search.md` has the design.
//!
//! The index is derived from the store, and is never replicated. After any error it is thrown away and built anew.
//!
//! Reading order: `fields` (what is stored), `files` (checksums), `writer`, `memory`, `updater`; for a search `view`,
//! `names`, `search`, `segment`, `word_list` and `union`.
//!
//! Not here: what matches, and the confirmation of each proposal (`lockstep_chat::search`).

mod fields;
mod files;
mod memory;
mod names;
mod removal;
mod search;
mod segment;
mod union;
mod updater;
mod view;
mod word_list;
mod writer;

pub use updater::{IndexSize, IndexUpdater, Published};

/// The index's folder in a data directory.
pub const FOLDER: &str = "search";

#[derive(Debug, thiserror::Error)]
enum Error {
    #[error(transparent)]
    Files(#[from] std::io::Error),
    #[error(transparent)]
    Library(#[from] tantivy::TantivyError),
    #[error(transparent)]
    Store(#[from] lockstep_chat::table::kv::TableError),
    #[error("it belongs to other data, or to another release")]
    Outdated,
    #[error("one of its files is damaged or missing")]
    Damaged,
    #[error("a bug has interrupted its last change")]
    Interrupted,
}

type Result<T> = std::result::Result<T, Error>;
