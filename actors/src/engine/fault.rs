//! Classifies an error of the engine as damaged data or as a disk failure.
//!
//! After a failure (no space, an I/O error), the node can restart on the same directory. After damage, the directory
//! must be replaced. A node that mistook damage for a failure would restart forever.
//!
//! - Damage is a wrong checksum, tag or version, or a missing or truncated file.
//! - Other errors of the operating system are failures, except "invalid argument". The engine reads the end of a table
//!   first, so in a truncated file it may seek to before the start.
//! - The engine reports that its worker failed, but not why. So the tables that the worker was compacting are read
//!   again.

use super::tables::Tables;
use fjall::{AbstractTree, Keyspace};
use lockstep_protocol::storage::kv::TableError;
use lsm_tree::Table;
use lsm_tree::compaction::Choice;
use std::io::{self, ErrorKind};
use std::sync::mpsc::channel;
use std::time::Duration;

/// The timeout of the search for damage. The process must end even if the disk hangs.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) fn engine_error(error: fjall::Error) -> TableError {
    let reason = error.to_string();
    match error {
        fjall::Error::Io(error) | fjall::Error::Storage(fjall::LsmError::Io(error)) if !is_damage(&error) => {
            super::errors::io_failure(&error, reason)
        }
        fjall::Error::Poisoned => {
            TableError::Engine("an earlier write failed. The engine's previous log line has the cause".to_owned())
        }
        fjall::Error::KeyspaceDeleted | fjall::Error::Locked => TableError::Engine(reason),
        // Both enumerations may grow.
        _ => TableError::Damaged { place: "a file of the storage engine".into(), reason },
    }
}

/// Whether a file is missing or too short, in contrast to a disk that fails.
fn is_damage(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::NotFound | ErrorKind::UnexpectedEof | ErrorKind::InvalidData | ErrorKind::InvalidInput
    )
}

/// The cause of a failure: damage in a table that the worker was merging, if there is any, or else the failure itself.
pub(super) fn cause(failure: TableError, tables: &Tables) -> TableError {
    if !matches!(failure, TableError::Engine(_)) {
        return failure;
    }
    let (sender, receiver) = channel();
    let tables = tables.clone();
    let search = move || {
        let damage = tables.all().find_map(unreadable);
        drop(tables); // The tables keep the directory open.
        let _ = sender.send(damage); // The search may have taken too long.
    };
    // If the thread cannot start, `sender` is dropped, and the original failure is returned.
    let _ = super::threads::spawn("storage-search", search);
    receiver.recv_timeout(SEARCH_TIMEOUT).ok().flatten().unwrap_or(failure)
}

/// The error of the first unreadable table of the next merge. After a failed merge, the next one has the same tables.
fn unreadable(keyspace: &Keyspace) -> Option<TableError> {
    let version = keyspace.tree.current_version();
    let strategy = &keyspace.config.compaction_strategy;
    let Choice::Merge(merge) = strategy.choose(&version, keyspace.tree.tree_config(), &Default::default()) else {
        return None;
    };
    let mut merged = version.iter_tables().filter(|table| merge.table_ids.contains(&table.id()));
    merged.find_map(|table| read(table).err())
}

/// Reads a table from its file, as a merge does.
fn read(table: &Table) -> Result<(), TableError> {
    let read = || table.scan()?.try_for_each(|pair| pair.map(drop));
    read().map_err(|error| match engine_error(error.into()) {
        TableError::Damaged { reason, .. } => TableError::Damaged { place: table.path.display().to_string(), reason },
        failure => failure,
    })
}
