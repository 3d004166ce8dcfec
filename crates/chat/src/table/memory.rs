//! The store table in memory, for an access record and for tests.

use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table, Visit};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Bound;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct MemoryTable(pub(crate) BTreeMap<Vec<u8>, Vec<u8>>);

impl ReadKv for MemoryTable {
    fn get(&self, _: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.0.get(key).cloned())
    }

    fn scan(&self, _: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        if range.is_empty() {
            return Ok(());
        }
        let to = range.to.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
        let mut pairs = self.0.range::<[u8], _>((Bound::Included(&range.from[..]), to));
        while let Some((key, value)) = if direction == Direction::Forward { pairs.next() } else { pairs.next_back() } {
            if visit(key, value)?.is_break() {
                break;
            }
        }
        Ok(())
    }
}
