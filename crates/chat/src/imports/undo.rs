//! Removes imported messages, with their stars, reactions and files. A later import can bring them again.
//!
//! - A message whose thread keeps replies stays as an empty placeholder. It goes with its last reply.
//! - A message that its author has edited here stays, unless it was copied to another conversation.
//! - A message that was deleted here goes, but keeps its import record. So it never comes back.

use crate::imports::{records, update};
use crate::request::context::Context;
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, encode};
use crate::table::scan::stop_if;
use crate::table::{blocks, keys, notes};
use crate::threads::deleted;
use crate::types::model::{MessageKey, Page};
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use crate::{imports, messages, stars};

fn has_replies(notes: &[Note]) -> bool {
    notes.iter().any(|note| matches!(note, Note::Replies { .. }))
}

/// Undoes the message that has the time `at` at its source. Returns whether its content is gone now.
pub(crate) fn message(
    context: &mut Context<'_, '_, '_>,
    channel: &ChannelName,
    at: Timestamp,
    is_copied: bool,
) -> Result<bool> {
    let store = &mut *context.store;
    let Some(id) = imports::id_if_kept(store, channel, at)? else { return Ok(false) };
    // The message is missing if an earlier operation of this entry has imported it.
    let Some(block) = blocks::find_block(store, id)? else { return Ok(false) };
    let (key, mut notes) = ((channel, id), notes::of(store, channel, id)?);
    let (is_changed_here, is_deleted) = (records::is_changed_here(store, key, &notes)?, notes::is_deleted(&notes));
    if is_changed_here && !is_deleted && !is_copied {
        return Ok(false);
    }
    let is_deleted_here = is_changed_here && is_deleted;
    if !has_replies(&notes) {
        remove(store, key, !is_deleted_here)?;
        deleted::adjust(context, channel, &notes, -i32::from(is_deleted))?;
    } else if !is_deleted_here {
        update::empty(store, &block, id, &mut notes, context.at)?;
        stars::clear(store, key)?;
        store.delete(records::remaining_files(channel, id));
        notes::put(store, channel, id, notes);
        store.put(records::undone(channel, id), encode(&records::EMPTIED));
    }
    Ok(true)
}

/// Removes a message without replies. With `may_return`, its import record goes, too.
fn remove(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>, may_return: bool) -> Result<()> {
    let notes = notes::of(store, channel, id)?;
    blocks::remove(store, &[id])?;
    messages::remove_records(store, (channel, id))?;
    store.delete(records::changed(channel, id));
    store.delete(records::changed_here(channel, id));
    store.delete(records::undone(channel, id));
    store.delete(records::remaining_files(channel, id));
    if may_return {
        store.delete(keys::imported(channel, notes::posted_at(id, &notes)));
    }
    let first = notes.iter().find_map(|note| if let Note::Thread { first, .. } = note { Some(*first) } else { None });
    first.map_or(Ok(()), |first| uncount_reply(store, (channel, first)))
}

/// Corrects the first message of a thread after the removal of a reply.
fn uncount_reply(store: &mut Overlay<'_>, (channel, first): MessageKey<'_>) -> Result<()> {
    messages::remove_unused_placeholder(store, (channel, first))?;
    let mut notes = notes::of(store, channel, first)?;
    let replies = notes.extract_if(.., |note| matches!(note, Note::Replies { .. })).next();
    // Without that note, the first message has expired.
    let Some(Note::Replies { count, last_at }) = replies else { return Ok(()) };
    if count > 1 {
        let last_at = newest_reply_at(store, (channel, first))?.unwrap_or(last_at);
        notes.push(Note::Replies { count: count - 1, last_at });
    }
    notes::put(store, channel, first, notes);
    if count <= 1 && records::is_emptied(store, (channel, first))? {
        remove(store, (channel, first), true)?;
    }
    Ok(())
}

/// The scan skips only the replies that this entry has removed.
fn newest_reply_at(store: &Overlay<'_>, (channel, first): MessageKey<'_>) -> Result<Option<Timestamp>> {
    let (mut newest, page) = (None, Page { limit: 1, before: None, after: None, ascending: false });
    store.kv().scan(Table::Store, &keys::replies(channel, first, &page), Direction::Forward, &mut |key, _| {
        if store.written(key) != Some(None) {
            newest = Some(keys::id_of(key)?);
        }
        Ok(stop_if(newest.is_some()))
    })?;
    newest.map(|id| Ok(notes::posted_at(id, &notes::of(store, channel, id)?))).transpose()
}
