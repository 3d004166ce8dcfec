//! The contents of files on the disk of a data node.
//!
//! File contents do not pass through the log, because every post would wait behind them. The log holds only a file's
//! *manifest*, which has a hash for each chunk. The chunks travel separately into the folder `files` of each data node.
//!
//! A node *completes* a file in the same way for an upload, a join, a repair and a move. It compares each chunk of its
//! draft with the manifest, and fetches the wrong or missing ones. Then it flushes the draft, renames it, and flushes
//! the folder. A transfer therefore resumes after any restart, without a record of its progress.
//!
//! A copy is named `ID.DIGEST`, with `-GENERATION` appended after a return from the bucket. The digest of the manifest
//! is part of the name because two uploads with one idempotency key may differ, and neither may change the bytes that a
//! node has promised to the other. Identical files are not deduplicated, not even forwarded ones, because manifests,
//! the sweep, the bucket and backups all go by one id. Thumbnails and profile pictures are small, and stay in the
//! store.
//!
//! A data node finds a missing copy within minutes. It finds a damaged one at a download, at `lockstep verify`, or in
//! its daily check, which reads up to 4 MiB a second. A deleted file frees its space within seconds, or within 5
//! minutes on a machine that is busy or has many files. A running backup delays this.
//!
//! Reading order: [`folder`] (drafts and copies), [`sweep`] (deleting), [`requests`] (what other processes ask).
//!
//! Not here: the transfer, which needs sockets (`lockstep_peer::files`).

pub mod folder;
pub mod requests;
pub mod sweep;

pub use folder::{FOLDER, FileFolder};
pub use requests::{FileAnswer, FileRequest};
