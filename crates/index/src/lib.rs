//! The search index of one data node, on top of tantivy.
//!
//! Each data node derives its own index from the store, in the folder `search`. The index is not part of the log, a
//! snapshot or a backup. It only *proposes* messages, the newest first. The primary scans the messages that are newer
//! than the index, and the store confirms the text and the rights of every proposal. A search therefore finds a message
//! as soon as it is posted, and a stale index cannot leak one. Without an index, the scan covers all messages.
//!
//! Every search word is a prefix. SQLite's FTS5 reads all matches of a prefix before it returns the first one, whereas
//! tantivy can sort its segments by time, so a search stops after the newest hits.
//!
//! # Following the store
//!
//! New messages have higher ids than the last indexed one, and changes leave revisions (`lockstep_chat::search`). The
//! indexer runs at a low priority, and pauses during a burst of posts or when the disk is nearly full. After any error,
//! after a snapshot, in a new release and sometimes after a crash, the index is deleted and rebuilt. A node whose index
//! lacks 10,000 messages does not ask to take over as the primary.
//!
//! # Limits
//!
//! - The index knows no word order, ASCII punctuation, `-word` or `is:thread`. The store checks these for about 2,700
//!   proposals a page, so a rare phrase of common words needs many pages.
//! - The index has no extra terms for other spellings or grammatical forms. A search finds them in the dictionary,
//!   whose words are cut at 24 characters.
//! - The prefixes of one search expand to at most 200,000 words, and only its three longest loose words are looked up.
//!   The store checks the rest.
//! - A page of results ends early after 500,000 compared words, or after it has read 128 MiB of segments that do not
//!   fit into `search.memory_bytes`.
//! - A segment drops removed messages when they make up a fifth of it, at a merge, or when the node erases. Their words
//!   stay on the disk until then.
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
