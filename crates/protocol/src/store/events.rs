//! Stores the events of each log entry, and the view that each entry belongs to (section 13).
//!
//! - Events expire with the idempotency keys of their entry. So all replicas drop the same ones.
//! - An entry belongs to the view of the last view entry at or before it. View number and index together identify one
//!   history.
//! - Both records exist from cluster version 9 on. The upgrade entry is the first position that a client can have.
//!
//! `lockstep_chat::events` defines the events, and `feed` delivers them.

use super::keys;
use super::views::make_space;
use crate::ids::{Index, ViewNumber};
use lockstep_chat::table::keys::number_of;
use lockstep_chat::table::kv::{Direction, KeyRange, Table};
use lockstep_chat::table::overlay::{decode, encode};
use lockstep_chat::table::scan;
use lockstep_chat::{Event, OldRule, Overlay, ReadKv, Result};
use std::ops::{ControlFlow, Range};

/// From cluster version 10 on, a record ends with a running count of the *shared* entries: those with an event that is
/// not personal.
pub(super) fn put(changes: &mut Overlay<'_>, entry: Index, events: &[Event], version: u16) -> Result<()> {
    if events.is_empty() {
        return Ok(());
    }
    let mut record = encode(&events);
    if !OldRule::NoSharedEntryCount.holds_in(version) {
        let is_shared = events.iter().any(|event| event.change.only_for().is_none());
        let count = changes.read::<u64>(keys::SHARED_ENTRIES)?.unwrap_or_default() + u64::from(is_shared);
        if is_shared {
            changes.put(keys::SHARED_ENTRIES.to_vec(), encode(&count));
        }
        record.extend(encode(&count));
    }
    changes.put(keys::events(entry), record);
    Ok(())
}

/// Whether about `limit` or more of the newest entries are shared. Before cluster version 10, all entries count.
pub(crate) fn are_more_shared(kv: &dyn ReadKv, newest: Range<Index>, limit: u64) -> Result<bool> {
    if newest.end.0 - newest.start.0 <= limit {
        return Ok(false);
    }
    let count_of = |key: &[u8], value: &[u8]| Ok(decode::<(Vec<Event>, u64)>(key, value).ok().map(|(_, count)| count));
    let Some(then) = scan::first(kv, &keys::events_from(newest.start.next()), Direction::Forward, count_of)? else {
        return Ok(false);
    };
    let now = Overlay::new(kv).read::<u64>(keys::SHARED_ENTRIES)?.unwrap_or_default();
    Ok(then.is_none_or(|then| now.saturating_sub(then) >= limit))
}

/// Drops the events of an entry. Clients can no longer resume from an earlier position.
pub(super) fn drop_of(changes: &mut Overlay<'_>, entry: Index) -> Result<()> {
    changes.delete(keys::events(entry));
    let kept_from: Option<Index> = changes.read(keys::KEPT_FROM)?;
    if kept_from.is_some_and(|kept_from| kept_from < entry) {
        changes.put(keys::KEPT_FROM.to_vec(), encode(&entry));
    }
    Ok(())
}

/// Starts to record events at this entry.
pub(super) fn begin(changes: &mut Overlay<'_>, entry: Index, view: ViewNumber) -> Result<()> {
    changes.put(keys::KEPT_FROM.to_vec(), encode(&entry));
    begin_view(changes, entry, view)
}

/// From this entry on, entries belong to this view. Only the last `VIEWS_MAX` of these records are kept.
pub(super) fn begin_view(changes: &mut Overlay<'_>, entry: Index, view: ViewNumber) -> Result<()> {
    make_space(changes, &keys::view_entries())?;
    changes.put(keys::view_entry(entry), encode(&view));
    Ok(())
}

/// All events after this entry are still stored. `None` before cluster version 9.
pub(crate) fn kept_from(kv: &dyn ReadKv) -> Result<Option<Index>> {
    Overlay::new(kv).read(keys::KEPT_FROM)
}

/// The view of `entry` and all later views, in order, each with its first recorded entry. Dropped views are missing.
pub(crate) fn views_from(kv: &dyn ReadKv, entry: Index) -> Result<Vec<(Index, ViewNumber)>> {
    let all = keys::view_entries();
    let before = KeyRange { from: all.from, to: Some(keys::view_entry(entry.next())) };
    let after = KeyRange { from: keys::view_entry(entry.next()), to: all.to };
    let read = |key: &[u8], value: &[u8]| Ok((Index(number_of(key)?), decode(key, value)?));
    Ok(scan::first(kv, &before, Direction::Reverse, read)?.into_iter().chain(scan::all(kv, &after, read)?).collect())
}

/// Visits each entry that has events in order, starting at `from`, until the visitor breaks.
pub(crate) fn walk(
    kv: &dyn ReadKv,
    from: Index,
    visit: &mut dyn FnMut(Index, Vec<Event>) -> ControlFlow<()>,
) -> Result<()> {
    kv.scan(Table::Store, &keys::events_from(from), Direction::Forward, &mut |key, value| {
        let entry = Index(number_of(key)?);
        Ok(visit(entry, decode(key, value)?))
    })
}
