//! A repository of encrypted, incremental backups in a folder or a bucket.
//!
//! Each object is encrypted separately with [age](https://age-encryption.org), for the public half of the recovery key.
//! It is named by the BLAKE3 hash of the stored bytes, so the cluster can verify an object that it cannot read. The key
//! is X25519 and not post-quantum, so that the `age` of Debian 12 can open a backup without Lockstep.
//!
//! # Format
//!
//! | name | content |
//! | --- | --- |
//! | `backups/TIME_SERIES_NUMBER.age` | a backup's *head*, as JSON: its list, store parts, ancestors and settings |
//! | `objects/SERIES/HASH` | a *part*: up to 4 MiB of the store or of one file |
//! | `objects/SERIES/HASH` | a *list*, not encrypted: the label, hash and size of each part of one backup |
//! | `access/TIME_SERIES.age` | the newest access record of a series |
//! | `lockstep-backups.txt` | marks a folder, so that no backup is written to an empty mount point |
//! | `lockstep-backups-ID.txt` | distinguishes the chosen folder from others at the same path |
//!
//! The parts of the store, decrypted and joined, are the file that `lockstep backup FILE` writes, without the contents
//! of uploaded files. A *label* is a hash of a part's name, keyed with the public key. The next backup recognises a
//! file's parts by their labels, and does not send them again. The repository does not hold the public key, so an
//! outsider learns only the number, sizes and times of the parts. A new key changes all labels.
//!
//! # Series
//!
//! A *series* is the backups of one cluster in one repository. A cluster deletes only within its own series, so a
//! restored cluster cannot harm its origin. A cluster that finds a head beyond its own record has gone back in time,
//! and begins a new series. To free the space of a former series, delete its heads and its access record, and then its
//! folder in `objects`.
//!
//! The *ancestors* of a backup are the series from which its data descends, each with the last backup that the data
//! includes. Any series that continues beyond that backup, or is no ancestor, is a rival, and a restore then needs
//! `--at`. Backups from release 0.4 record no ancestors, so all other series are their rivals.
//!
//! # Checks and expiry
//!
//! Each backup reads parts back, and compares all lists with the repository's listing. A backup with a missing or
//! changed part is marked as damaged, and the next one sends that part again. Expiry runs only after a complete backup,
//! and a damaged backup never displaces a good one. While a list is missing, no object is deleted, for up to seven
//! backups.
//!
//! Reading order: `place` and `folder` (where objects are stored), `keys`, `objects` (their names and lists), `catalog`
//! (which backups stay), `writer`, `reader`, and `access` (the records beside the backups).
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
