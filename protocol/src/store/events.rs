//! Stores the events of each log entry, and the view that each entry belongs to (section 13).
//!
//! - Events expire with the idempotency keys of their entry. So all replicas drop the same ones.
//! - An entry belongs to the view of the last view entry at or before it. View number and index together identify one
//!   history.
//! - Both records exist from cluster version 9 on. The upgrade entry is the first position that a client can have.
//!
//! `lockstep_chat::events` defines the events, and `feed` delivers them.

use super::keys;
use super::views::make_room;
use crate::ids::{Index, ViewNumber};
use lockstep_chat::table::keys::number_of;
use lockstep_chat::table::kv::{Direction, KeyRange, Table};
use lockstep_chat::table::overlay::{decode, encode};
use lockstep_chat::table::scan;
use lockstep_chat::{Event, Overlay, ReadKv, Result};
use std::ops::ControlFlow;

pub(super) fn put(changes: &mut Overlay<'_>, entry: Index, events: &[Event]) {
    if !events.is_empty() {
        changes.put(keys::events(entry), encode(&events));
    }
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
    make_room(changes, &keys::view_entries())?;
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
