//! The records of view changes (`change.rs`). They are replicated state, so they are equal on all replicas, travel with
//! snapshots and survive restarts.
//!
//! - The view entry creates a record. A `ViewStats` entry may complete it later, at most once.
//! - Every replica keeps the last [`VIEWS_MAX`] records.

use super::keys;
use crate::change::{Change, ViewStats};
use crate::ids::ViewNumber;
use crate::view::View;
use lockstep_chat::table::kv::{Direction, KeyRange};
use lockstep_chat::table::overlay::{decode, encode};
use lockstep_chat::table::scan;
use lockstep_chat::{Overlay, ReadKv, Result};

/// How many view changes are kept. It also limits the records of each view's first entry (`events.rs`).
pub const VIEWS_MAX: usize = 1_000;

/// Creates the record of a view, and drops the oldest record if the limit is reached.
pub(super) fn begin(changes: &mut Overlay<'_>, view: &View) -> Result<()> {
    let key = keys::view(view.number);
    if changes.has(&key)? {
        return Ok(()); // A duplicate view entry, which no primary writes.
    }
    make_space(changes, &keys::views())?;
    changes.put(key, encode(&Change::new(view)));
    Ok(())
}

/// Drops the first records of a range until fewer than `VIEWS_MAX` remain.
pub(super) fn make_space(changes: &mut Overlay<'_>, range: &KeyRange) -> Result<()> {
    let known = scan::all(changes.kv(), range, |key, _| Ok(key.to_vec()))?;
    let surplus = (known.len() + 1).saturating_sub(VIEWS_MAX);
    known.into_iter().take(surplus).for_each(|key| changes.delete(key));
    Ok(())
}

/// Completes the records that are still kept, and not complete.
pub(super) fn complete(changes: &mut Overlay<'_>, all_stats: &[ViewStats]) -> Result<()> {
    for stats in all_stats {
        let key = keys::view(stats.view);
        let known: Option<Change> = changes.read(&key)?;
        if let Some(change) = known.filter(|change| change.stats.is_none()) {
            changes.put(key, encode(&Change { stats: Some(stats.clone()), ..change }));
        }
    }
    Ok(())
}

/// The last records, oldest first.
pub fn last(kv: &dyn ReadKv, limit: usize) -> Result<Vec<Change>> {
    let mut found = scan::take(kv, &keys::views(), (limit, Direction::Reverse), |key, value| decode(key, value))?;
    found.reverse();
    Ok(found)
}

/// The view of the last view entry.
pub fn served_in(kv: &dyn ReadKv) -> Result<Option<ViewNumber>> {
    Ok(last(kv, 1)?.pop().map(|change| change.view))
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::ids::{Hash, Index};
    use crate::log::{Batch, Entry};
    use crate::storage::sim_disk::SimDisk;
    use crate::store::{Hints, apply, state};
    use crate::testing::view;
    use lockstep_chat::table::kv::Kv;

    /// Applies one more entry.
    pub(in crate::store) fn enter(disk: &mut SimDisk, batch: Batch) {
        let before = state(disk).expect("reads");
        let prev_hash = if before.index == Index(0) { Hash::default() } else { before.hash };
        let entry = Entry::new(before.index.next(), prev_hash, batch);
        let applied = apply(disk, &before, &entry, &[], &mut Hints::default()).expect("applies");
        disk.write(applied.changes).expect("writes");
    }

    fn stats(number: u64, stall_ms: u64) -> ViewStats {
        let view = ViewNumber(number);
        ViewStats { view, decision: None, finish_ms: 0, serve_ms: 0, stall_ms: Some(stall_ms) }
    }

    #[test]
    fn section_12_the_last_thousand_views_are_kept_and_completed_once() {
        let mut disk = SimDisk::new();
        for number in 1..=VIEWS_MAX as u64 + 2 {
            enter(&mut disk, Batch::View(view(number, 3, &[1, 3], 1)));
        }
        let kept = last(&disk, usize::MAX).expect("reads");
        assert_eq!((kept.len(), kept[0].view), (VIEWS_MAX, ViewNumber(3)), "the oldest two went");
        enter(&mut disk, Batch::ViewStats(vec![stats(1, 7), stats(9, 8)]));
        enter(&mut disk, Batch::ViewStats(vec![stats(9, 1_000)]));
        let kept = last(&disk, usize::MAX).expect("reads");
        assert_eq!((kept.len(), kept[0].view), (VIEWS_MAX, ViewNumber(3)), "what went does not come back");
        let stalls: Vec<_> = kept.iter().filter_map(|change| Some((change.view.0, change.stall_ms()?))).collect();
        assert_eq!(stalls, [(9, 8)], "the first word counts");
        let newest = last(&disk, 2).expect("reads");
        assert_eq!(newest.iter().map(|change| change.view.0).collect::<Vec<_>>(), [1_001, 1_002]);
        assert!(last(&disk, 0).expect("reads").is_empty());
    }
}
