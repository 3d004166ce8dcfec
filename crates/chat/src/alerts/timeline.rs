//! The history of an alert, with one record for each entry. It is not in the note, which every event carries.

use super::key;
use crate::request::context::Context;
use crate::table::keys::{number_of, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::alerts::{Alert, Happening, TimelineEntry};
use crate::types::names::ChannelName;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;

pub(super) const LINE: &str = "line";

/// A full timeline takes only `Acknowledged` and `Resolved`.
const ENTRIES_MAX: u64 = 500;
/// Each escalation allows another acknowledgement. Beyond this many entries, it replaces the last one.
const WITH_ACKNOWLEDGEMENTS_MAX: u64 = 600;

tagged! {
    /// It names its message, because an erasure looks at each record alone.
    pub struct Line;
    Channel(channel: ChannelName),
    Alert(alert: Timestamp),
    Entry(entry: TimelineEntry),
}

/// Newest first.
pub(super) fn range(id: Timestamp) -> KeyRange {
    under(&key(LINE, id), None)
}

/// Oldest first.
pub(super) fn of(store: &Overlay<'_>, id: Timestamp) -> Result<Vec<TimelineEntry>> {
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

    let acknowledges = matches!(what, Happening::Acknowledged(_));
    if acknowledges {
        number = number.min(WITH_ACKNOWLEDGEMENTS_MAX - 1);
    }

    if number < ENTRIES_MAX || acknowledges || matches!(what, Happening::Resolved(_)) {
        let entry = TimelineEntry { at: context.wall, what };
        let line = Line { channel: alert.channel.clone(), alert: alert.id, entry };
        context.store.put([&key(LINE, alert.id)[..], &(!number).to_be_bytes()].concat(), encode(&line));
    }
    Ok(())
}
