//! Scans of the store table that collect a result. The function `read` decodes one pair, and must not read the table.

use crate::table::keys;
use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table};
use crate::table::overlay::decode;
use crate::types::model::{PAGE_BYTES_MAX, PAGE_MAX};
use crate::types::time::Timestamp;
use serde::de::DeserializeOwned;
use std::ops::ControlFlow;

/// Up to 12 keys are looked up one by one. A scan would also visit all pairs between them.
const LOOKUPS_MAX: usize = 12;
/// A lookup costs as much as this many steps of a scan.
const SKIPPED_PER_LOOKUP: usize = 4;
const SKIPPED_FREE: usize = 32;

pub fn stop_if(is_done: bool) -> ControlFlow<()> {
    if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
}

pub fn first<T>(
    kv: &dyn ReadKv,
    range: &KeyRange,
    direction: Direction,
    read: impl Fn(&[u8], &[u8]) -> Result<T>,
) -> Result<Option<T>> {
    let mut found = None;
    kv.scan(Table::Store, range, direction, &mut |key, value| {
        found = Some(read(key, value)?);
        Ok(ControlFlow::Break(()))
    })?;
    Ok(found)
}

/// The first `limit` pairs in this direction.
pub fn take<T>(
    kv: &dyn ReadKv,
    range: &KeyRange,
    (limit, direction): (usize, Direction),
    read: impl Fn(&[u8], &[u8]) -> Result<T>,
) -> Result<Vec<T>> {
    let mut found = Vec::new();
    if limit > 0 {
        kv.scan(Table::Store, range, direction, &mut |key, value| {
            found.push(read(key, value)?);
            Ok(stop_if(found.len() == limit))
        })?;
    }
    Ok(found)
}

/// Smallest key first.
pub fn all<T>(kv: &dyn ReadKv, range: &KeyRange, read: impl Fn(&[u8], &[u8]) -> Result<T>) -> Result<Vec<T>> {
    take(kv, range, (usize::MAX, Direction::Forward), read)
}

/// The remaining capacity of a page.
pub(crate) struct Capacity {
    items: usize,
    bytes: usize,
    pub(crate) has_more: bool,
}

impl Capacity {
    pub(crate) fn of(limit: u32) -> Self {
        Self { items: limit.clamp(1, PAGE_MAX) as usize, bytes: PAGE_BYTES_MAX, has_more: false }
    }

    /// Counts one item. If the page is full already, sets `has_more` and breaks.
    pub(crate) fn take(&mut self, bytes: usize) -> ControlFlow<()> {
        if self.items == 0 || self.bytes == 0 {
            self.has_more = true;
            return ControlFlow::Break(());
        }
        self.items -= 1;
        self.bytes = self.bytes.saturating_sub(bytes);
        ControlFlow::Continue(())
    }
}

/// One page of a range: the pairs, and whether there are more.
pub(crate) fn page<T>(
    kv: &dyn ReadKv,
    range: &KeyRange,
    (limit, direction): (u32, Direction),
    mut read: impl FnMut(&[u8], &[u8]) -> Result<T>,
) -> Result<(Vec<T>, bool)> {
    let (mut found, mut space) = (Vec::new(), Capacity::of(limit));
    kv.scan(Table::Store, range, direction, &mut |key, value| {
        let taken = space.take(value.len());
        if taken.is_continue() {
            found.push(read(key, value)?);
        }
        Ok(taken)
    })?;
    Ok((found, space.has_more))
}

/// Whether a scan for some records has passed so many others that lookups are cheaper for the rest.
pub(crate) fn is_too_sparse(passed: usize, skipped: usize) -> bool {
    skipped > SKIPPED_FREE + SKIPPED_PER_LOOKUP * passed
}

/// The record under each of these sorted keys, if there is one.
pub(crate) fn each<T: DeserializeOwned>(kv: &dyn ReadKv, keys: &[Vec<u8>]) -> Result<Vec<Option<T>>> {
    each_with(kv, keys, |key, value| decode(key, value))
}

/// Like `each`, for records with their own encoding.
pub(crate) fn each_with<T>(
    kv: &dyn ReadKv,
    keys: &[Vec<u8>],
    read: impl Fn(&[u8], &[u8]) -> Result<T>,
) -> Result<Vec<Option<T>>> {
    each_by(kv, keys.len(), |index| &keys[index], read)
}

/// Like `each`, for one record of each of a channel's messages. The ids ascend or descend.
pub(crate) fn of_messages<T: DeserializeOwned>(
    kv: &dyn ReadKv,
    ids: &[Timestamp],
    key_of: impl Fn(Timestamp) -> Vec<u8>,
) -> Result<Vec<Option<T>>> {
    // These keys sort the newest message first.
    let is_ascending = ids.first() < ids.last();
    let key_at = |index: usize| key_of(ids[if is_ascending { ids.len() - 1 - index } else { index }]);
    let mut found = each_by(kv, ids.len(), key_at, |key, value| decode(key, value))?;
    if is_ascending {
        found.reverse();
    }
    Ok(found)
}

/// Scans while the keys lie close together, and looks up the rest. A scan that finds nothing builds only two keys.
fn each_by<K: AsRef<[u8]>, T>(
    kv: &dyn ReadKv,
    count: usize,
    key_at: impl Fn(usize) -> K,
    read: impl Fn(&[u8], &[u8]) -> Result<T>,
) -> Result<Vec<Option<T>>> {
    let mut found = Vec::with_capacity(count);
    if count > LOOKUPS_MAX {
        let (mut wanted, mut skipped) = (key_at(0), 0_usize);
        let range = keys::inclusive(wanted.as_ref().to_vec(), key_at(count - 1).as_ref());
        kv.scan(Table::Store, &range, Direction::Forward, &mut |key, value| {
            skipped += 1;
            while found.len() < count && wanted.as_ref() <= key {
                let is_wanted = wanted.as_ref() == key;
                found.push(is_wanted.then(|| read(key, value)).transpose()?);
                skipped = skipped.saturating_sub(usize::from(is_wanted));
                wanted = key_at(found.len().min(count - 1));
            }
            Ok(stop_if(is_too_sparse(found.len(), skipped)))
        })?;
        if !is_too_sparse(found.len(), skipped) {
            found.resize_with(count, || None);
        }
    }

    for key in (found.len()..count).map(key_at) {
        found.push(kv.get(Table::Store, key.as_ref())?.map(|value| read(key.as_ref(), &value)).transpose()?);
    }
    Ok(found)
}

/// The keys in each of these sorted ranges. Takes one scan of at most `pairs_max` pairs, so the last ranges may be missing.
pub(crate) fn each_range<T>(
    kv: &dyn ReadKv,
    ranges: &[KeyRange],
    pairs_max: usize,
    read: impl Fn(&[u8]) -> Result<T>,
) -> Result<Vec<Vec<T>>> {
    let mut found: Vec<Vec<T>> = ranges.iter().map(|_| Vec::new()).collect();
    let (Some(first), Some(last)) = (ranges.first(), ranges.last()) else { return Ok(found) };
    let all = KeyRange { from: first.from.clone(), to: last.to.clone() };

    let mut pairs = 0;
    kv.scan(Table::Store, &all, Direction::Forward, &mut |key, _| {
        let index = ranges.partition_point(|range| range.to.as_deref().is_some_and(|to| to <= key));
        pairs += 1;
        if pairs > pairs_max {
            found.truncate(index);
        } else if ranges.get(index).is_some_and(|range| range.from.as_slice() <= key) {
            found[index].push(read(key)?);
        }
        Ok(stop_if(pairs > pairs_max))
    })?;
    Ok(found)
}

/// The items that pass a test which reads the store.
pub(crate) fn filtered<T>(items: Vec<T>, passes: impl Fn(&T) -> Result<bool>) -> Result<Vec<T>> {
    items.into_iter().filter_map(|item| passes(&item).map(|passes| passes.then_some(item)).transpose()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::MemoryTable;

    #[test]
    fn a_scan_of_ranges_gives_only_complete_ones() {
        let table = MemoryTable([b"a1", b"b1", b"d1", b"d2"].map(|key| (key.to_vec(), Vec::new())).into());
        let ranges = [b"a", b"c", b"d"].map(|prefix| keys::under(prefix, None));
        let lengths = |pairs_max| {
            let found = each_range(&table, &ranges, pairs_max, |_| Ok(())).expect("reads");
            Vec::from_iter(found.iter().map(Vec::len))
        };

        assert_eq!(lengths(4), [1, 0, 2]);
        assert_eq!(lengths(3), [1, 0]);
    }
}
