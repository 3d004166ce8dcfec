//! A minimal ordered table in memory, for replaying a log. Nothing is ever lost, so a flush does nothing.

use lockstep_protocol::storage::kv::{Direction, KeyRange, Kv, ReadKv, Table, TableError, Visit, WriteBatch};
use std::collections::BTreeMap;

/// All pairs, by table and key.
#[derive(Default)]
pub struct MemoryTable(BTreeMap<(Table, Vec<u8>), Vec<u8>>);

impl ReadKv for MemoryTable {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        Ok(self.0.get(&(table, key.to_vec())).cloned())
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<(), TableError> {
        let is_inside = |key: &Vec<u8>| *key >= range.from && range.to.as_ref().is_none_or(|to| key < to);
        let inside = self.0.iter().filter(|((of, key), _)| *of == table && is_inside(key));
        let mut pairs: Vec<_> = inside.map(|((_, key), value)| (key, value)).collect();
        if direction == Direction::Reverse {
            pairs.reverse();
        }
        for (key, value) in pairs {
            if visit(key, value)?.is_break() {
                break;
            }
        }
        Ok(())
    }
}

impl Kv for MemoryTable {
    fn write(&mut self, batch: WriteBatch) -> Result<(), TableError> {
        for (table, key, value) in batch.writes {
            match value {
                Some(value) => self.0.insert((table, key), value),
                None => self.0.remove(&(table, key)),
            };
        }
        Ok(())
    }

    fn clear(&mut self, table: Table) -> Result<(), TableError> {
        self.0.retain(|(of, _), _| *of != table);
        Ok(())
    }

    fn retire_log(&mut self, _before: Vec<u8>, _bytes: u64) {}

    fn flush(&mut self) -> Result<(), TableError> {
        Ok(())
    }

    fn pin(&mut self) -> Result<(), TableError> {
        Ok(())
    }

    fn scan_pinned(&self, _range: &KeyRange, _visit: Visit<'_>) -> Result<(), TableError> {
        Ok(())
    }

    fn unpin(&mut self) {}

    fn store_bytes(&self) -> u64 {
        0
    }
}
