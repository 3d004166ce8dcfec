//! The record that holds the notes of a message. Most messages have none.

use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::agents::{Growing, StreamEnd};
use crate::types::alerts::Alert;
use crate::types::calls::CallNote;
use crate::types::names::ChannelName;
use crate::types::notes::{File, Note};
use crate::types::polls::Poll;
use crate::types::time::Timestamp;
use serde::Deserialize;

pub(crate) fn of(store: &Overlay<'_>, channel: &ChannelName, id: Timestamp) -> Result<Vec<Note>> {
    Ok(store.read(&keys::notes(channel, id))?.unwrap_or_default())
}

pub(crate) fn put(store: &mut Overlay<'_>, channel: &ChannelName, id: Timestamp, mut notes: Vec<Note>) {
    notes.sort_by_key(Note::rank);
    store.set(keys::notes(channel, id), (!notes.is_empty()).then(|| encode(&notes)));
}

/// Whether these are the notes of a deleted message.
pub fn is_deleted(notes: &[Note]) -> bool {
    notes.iter().any(|note| matches!(note, Note::DeletedAt(_)))
}

/// The time of posting of the message with this id and these notes.
pub fn posted_at(id: Timestamp, notes: &[Note]) -> Timestamp {
    notes.iter().find_map(|note| if let Note::PostedAt(at) = note { Some(*at) } else { None }).unwrap_or(id)
}

/// The `Note::PostedAt` of an encoded record. It sorts first and is variant 0, so no other note is decoded.
pub(crate) fn stored_posting_time(record: &[u8]) -> Option<Timestamp> {
    let mut rest = postcard::Deserializer::from_bytes(record);
    let (_count, variant) = <(u64, u32)>::deserialize(&mut rest).ok()?;
    if variant == 0 { Timestamp::deserialize(&mut rest).ok() } else { None }
}

pub fn files(notes: &[Note]) -> &[File] {
    notes.iter().find_map(|note| if let Note::Files(all) = note { Some(&all[..]) } else { None }).unwrap_or_default()
}

/// For a reply: its thread, and whether the channel shows it, too.
pub fn thread(notes: &[Note]) -> Option<(Timestamp, bool)> {
    notes
        .iter()
        .find_map(|note| if let Note::Thread { first, is_shown } = note { Some((*first, *is_shown)) } else { None })
}

/// The former id of a moved message.
pub(crate) fn moved_from(notes: &[Note]) -> Option<Timestamp> {
    notes.iter().find_map(|note| if let Note::MovedFrom(former) = note { Some(*former) } else { None })
}

pub fn edited_at(notes: &[Note]) -> Option<Timestamp> {
    notes.iter().find_map(|note| if let Note::EditedAt(at) = note { Some(*at) } else { None })
}

pub fn call(notes: &[Note]) -> Option<&CallNote> {
    notes.iter().find_map(|note| if let Note::Call(call) = note { Some(&**call) } else { None })
}

pub fn alert(notes: &[Note]) -> Option<&Alert> {
    notes.iter().find_map(|note| if let Note::Alert(alert) = note { Some(&**alert) } else { None })
}

pub fn poll(notes: &[Note]) -> Option<&Poll> {
    notes.iter().find_map(|note| if let Note::Poll(poll) = note { Some(&**poll) } else { None })
}

pub fn growing(notes: &[Note]) -> Option<&Growing> {
    notes.iter().find_map(|note| if let Note::Growing(growing) = note { Some(&**growing) } else { None })
}

pub fn stream_end(notes: &[Note]) -> Option<&StreamEnd> {
    notes.iter().find_map(|note| if let Note::Streamed(end, _) = note { Some(end) } else { None })
}

/// The timestamp of the last edit, piece or end of a stream. `None` if the text is that of the post.
pub(crate) fn text_changed_at(notes: &[Note]) -> Option<Timestamp> {
    let changed_at = |note: &Note| match note {
        Note::EditedAt(at) | Note::Streamed(_, at) => Some(*at),
        Note::Growing(growing) => Some(growing.changed_at),
        _ => None,
    };
    notes.iter().filter_map(changed_at).max()
}
