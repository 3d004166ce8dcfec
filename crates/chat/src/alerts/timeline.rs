//! The history of an alert, with one record for each entry. It is not in the note, which every event carries.

use super::key;
use crate::request::context::Context;
use crate::table::keys::{number_of, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::alerts::{Alert, Happening, TimelineEntry};
use crate::types::ids::AlertId;
use crate::types::names::ChannelName;
use crate::types::old_rule::OldRule;
use crate::types::tagged::tagged;

pub(super) const LINE: &str = "line";

/// A full timeline keeps its first 100 entries, and its newest ones.
const ENTRIES_MAX: u64 = 500;
const NEWEST_MAX: u64 = 400;

tagged! {
    /// It names its message, because an erasure looks at each record alone.
    pub struct Line;
    Channel(channel: ChannelName),
    Alert(alert: AlertId),
    Entry(entry: TimelineEntry),
}

/// Newest first.
pub(super) fn range(id: AlertId) -> KeyRange {
    under(&key(LINE, id), None)
}

/// Oldest first.
pub(super) fn of(store: &Overlay<'_>, id: AlertId) -> Result<Vec<TimelineEntry>> {
    Ok(store.records::<Line>(&range(id))?.into_iter().rev().map(|line| line.entry).collect())
}

/// Adjacent repeats become one entry, with the time of the last one.
pub(super) fn add(context: &mut Context<'_, '_, '_>, alert: &Alert, mut what: Happening) -> Result<()> {
    let mut number: u64 = 0;
    if let Some((last_key, value)) = context.store.first_pairs(&range(alert.id), 1)?.pop_first() {
        let last: Line = decode(&last_key, &value)?;
        number = !number_of(&last_key)?;
        if let (Happening::Repeated(earlier), Happening::Repeated(count)) = (last.entry.what, &mut what) {
            *count = count.saturating_add(earlier);
        } else {
            number = number.saturating_add(1);
        }
    }

    let key_of = |number: u64| [&key(LINE, alert.id)[..], &(!number).to_be_bytes()].concat();
    if context.replays(OldRule::TimelineDropsNewEntries) {
        let Some(old_number) = what.number_in_version_12(number) else { return Ok(()) };
        number = old_number;
    } else if number >= ENTRIES_MAX {
        context.store.delete(key_of(number - NEWEST_MAX));
    }

    let entry = TimelineEntry { at: context.wall, what };
    context.store.put(key_of(number), encode(&Line { channel: alert.channel.clone(), alert: alert.id, entry }));
    Ok(())
}
