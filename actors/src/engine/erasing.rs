//! The steps by which the engine forgets deleted data. `storage/eraser.rs` calls them in order.
//!
//! The methods of [`Engine`] are short, and run on the storage thread. Those of [`Freezer`] may take long.

use super::fault::engine_error;
use super::tables::Tables;
use super::{Engine, Freezer, at, journal, journal_space};
use fjall::{AbstractTree, Keyspace};
use lockstep_protocol::ids::Index;
use lockstep_protocol::storage::kv::{Kv, Table, TableError, WriteBatch};
use std::fs;
use std::path::PathBuf;

/// The engine begins a new journal above this size, and offers no other way.
pub const JOURNAL_BYTES: u64 = 64_000_000;
/// A flush of this much delays the next vote by a few milliseconds.
const PADDING_BYTES: usize = 512 << 10;
const PADDING: &[u8] = b"padding";
const RECORDS_AT_ONCE: usize = 256;

impl Engine {
    /// Drops the tables of retired log records, and then no more until `end_cut`. Reason: without a table of
    /// tombstones, deleted records would return, and the log could have a gap.
    pub fn begin_cut(&mut self, first: Index) -> Result<(), TableError> {
        self.flush()?;
        self.retired = None;
        if std::mem::replace(&mut self.is_cutting, true) {
            Ok(())
        } else {
            self.tables.drop_log_before(&first.0.to_be_bytes())
        }
    }

    /// Deletes the oldest records before `first`, from `from` on. Returns where to go on, or `None` at the end.
    pub fn delete_records(&mut self, from: Vec<u8>, first: Index) -> Result<Option<Vec<u8>>, TableError> {
        let mut batch = WriteBatch::default();
        for pair in
            self.tables.of(Table::Log, &from).range(from.clone()..first.0.to_be_bytes().to_vec()).take(RECORDS_AT_ONCE)
        {
            batch.delete(Table::Log, pair.key().map_err(engine_error)?.to_vec());
        }
        let last = batch.writes.last().map(|(_, key, _)| key.clone());
        self.write(batch)?;
        Ok(last)
    }

    /// Call it when the log is compacted.
    pub fn end_cut(&mut self) {
        self.is_cutting = false;
    }

    /// Brings the journal nearer to its end.
    pub fn pad_journal(&mut self) -> Result<(), TableError> {
        self.allocate_journal(2 * journal_space::record_bytes([PADDING.len()]) + PADDING_BYTES as u64);
        self.tables.meta.insert(PADDING, vec![0; PADDING_BYTES]).map_err(engine_error)?;
        self.tables.meta.remove(PADDING).map_err(engine_error)?;
        self.flush()?;
        self.tidy()
    }

    /// Starts to write out a memtable of every keyspace. Only then does the engine delete old journals and tables.
    /// Returns false if it must be called again later.
    pub fn write_out_all(&mut self) -> Result<bool, TableError> {
        // As in `write_out`: a memtable must not be sealed while an older one waits.
        if self.tables.all().any(|keyspace| keyspace.sealed_memtable_count() > 0) {
            return Ok(false);
        }
        self.tables.mark_idle()?;
        self.flush()?;
        self.reserve.make_space(0);
        self.tables.all().try_for_each(|keyspace| keyspace.rotate_memtable().map(drop).map_err(engine_error))?;
        Ok(true)
    }
}

/// One keyspace, to be compacted.
pub struct Compaction {
    keyspace: Keyspace,
    tables: Tables,
    watermark: u64,
}

impl Freezer {
    /// The journals, the oldest first.
    pub fn journals(&self) -> Result<Vec<PathBuf>, TableError> {
        journal::journals(&self.engine_folder)
    }

    /// The number of the engine's next write.
    pub fn sequence_number(&self) -> u64 {
        self.database.seqno()
    }

    /// The engine keeps overwritten values from this number on, because a snapshot may need them.
    pub fn watermark(&self) -> u64 {
        self.database.supervisor.snapshot_tracker.get_seqno_safe_to_gc()
    }

    pub fn is_writing_log_out(&self) -> bool {
        self.tables.all_of(Table::Log).iter().any(|keyspace| keyspace.sealed_memtable_count() > 0)
    }

    pub fn compactions(&self, table: Table) -> Vec<Compaction> {
        let keyspaces = self.tables.all_of(table).into_iter();
        let watermark = self.watermark();
        keyspaces
            .map(|keyspace| Compaction { keyspace: keyspace.clone(), tables: self.tables.clone(), watermark })
            .collect()
    }
}

impl Compaction {
    /// Whether the new tables fit into this space, beside the old ones.
    pub fn fits(&self, space_bytes: u64) -> Result<bool, TableError> {
        if self.keyspace.disk_space() <= space_bytes {
            return Ok(true);
        }
        let mut live_bytes = 0;
        for pair in self.keyspace.iter() {
            let (key, value) = pair.into_inner().map_err(engine_error)?;
            live_bytes += (key.len() + value.len()) as u64;
            if live_bytes > space_bytes {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Writes all tables anew, without deleted and overwritten values. Returns the files from before.
    pub fn run(&self) -> Result<Vec<PathBuf>, TableError> {
        let folder = self.keyspace.path().join("tables");
        let listed = fs::read_dir(&folder).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
        let former = listed.map_err(at(&folder))?;
        self.tables.compact(&self.keyspace, self.watermark)?;
        Ok(former)
    }

    /// Whether the replaced tables are deleted. A file that is in use was still being written, so it has only newer data.
    pub fn has_removed(&self, former: &[PathBuf]) -> bool {
        let current =
            Vec::from_iter(self.keyspace.tree.current_version().iter_tables().map(|table| table.id().to_string()));
        former.iter().all(|path| !path.exists() || current.iter().any(|id| path.ends_with(id)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::FaultPlan;

    #[test]
    fn r35_a_table_that_is_finished_after_a_compaction_does_not_hold_it_up() {
        let directory = tempfile::tempdir().expect("a directory");
        let mut engine = Engine::open(directory.path(), FaultPlan::default()).expect("opens");
        let write_table = |engine: &mut Engine| {
            engine.tables.of(Table::Log, b"key").insert("key", "value").expect("written");
            engine.write_out().expect("written out");
        };
        write_table(&mut engine);
        let (reader, compaction) = (engine.freeze(), engine.freezer().compactions(Table::Log).remove(0));
        let former = compaction.run().expect("compacted");
        write_table(&mut engine);
        assert!(!compaction.has_removed(&former), "a snapshot keeps the replaced table");
        drop(reader);
        let all = fs::read_dir(engine.tables.of(Table::Log, b"key").path().join("tables")).expect("a folder").flatten();
        let later = Vec::from_iter(all.map(|entry| entry.path()).filter(|path| !former.contains(path)));
        assert!(later.len() == 2 && compaction.has_removed(&later), "{later:?}");
    }
}
