//! Whole messages: posts, edits and pages. A message combines its block with the records of the features below.

pub mod answers;
pub mod conditions;
pub mod deleted_runs;
pub mod forwards;
pub(crate) mod grant;
pub(crate) mod history;
pub mod ops;
pub mod reads;
pub mod streams;

use crate::inbox::arrivals;
use crate::messages::answers::{MessagePage, NotedMessage};
use crate::reactions::{self, USERS_BYTES_MAX, USERS_SHOWN_MAX};
use crate::table::blocks::{self, BlockRef};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{keys, notes};
use crate::threads::expired;
use crate::types::model::{Message, MessageKey, PAGE_BYTES_MAX};
use crate::types::names::{Extras, UserName};
use crate::types::notes::{Note, Notes};
use crate::types::page::MessageRef;
use crate::types::time::Timestamp;
use crate::{alerts, files, polls, previews, stars, threads};

/// Reads a message as clients see it. `starred_by` saves reading its stars.
pub(crate) fn read(
    store: &Overlay<'_>,
    block: &BlockRef,
    id: Timestamp,
    starred_by: Option<Vec<UserName>>,
) -> Result<NotedMessage> {
    let message = blocks::read_at(store, block, id)?;
    let message = match starred_by {
        Some(starred_by) => Message { starred_by, ..message },
        None => history::with_stars(store, message)?.0,
    };
    Ok(NotedMessage { message, notes: shown_notes(store, (&block.channel, id))? })
}

/// The notes of one message, as clients see them.
pub(crate) fn shown_notes(store: &Overlay<'_>, message: MessageKey<'_>) -> Result<Vec<Note>> {
    let mut notes = notes::of(store, message.0, message.1)?;
    let mut space = USERS_BYTES_MAX;
    complete(store, message, &mut notes, &mut space)?;
    Ok(notes)
}

/// Replaces `HasExtras`, `HasForward` and `HasReactions` by their data. `space` is the byte budget for the user names of reactions.
fn complete(store: &Overlay<'_>, message: MessageKey<'_>, notes: &mut [Note], space: &mut usize) -> Result<()> {
    for note in notes {
        match note {
            Note::HasReactions => *note = Note::Reactions(reactions::shown(store, message, USERS_SHOWN_MAX, space)?),
            Note::HasExtras => *note = Note::Extras(store.text(&keys::extras(message.0, message.1), Extras::new)?),
            Note::HasForward => *note = Note::Forward(forwards::stored(store, message.1)?.into()),
            _ => {}
        }
    }
    Ok(())
}

/// Adds the notes to a page. They are read one by one, unless they are `known`. The page ends before the first message
/// whose extras and files do not fit.
pub(crate) fn with_notes(store: &Overlay<'_>, mut page: MessagePage, mut known: Option<Notes>) -> Result<MessagePage> {
    if known.as_ref().is_some_and(Notes::is_empty) {
        return Ok(page);
    }
    let mut space = PAGE_BYTES_MAX;
    let mut bytes = 0;
    let mut full_at = None;
    for MessageRef { id, channel, .. } in page.messages.iter() {
        let mut notes = match &mut known {
            Some(known) => known.get_mut(&id).map(std::mem::take).unwrap_or_default(),
            None => notes::of(store, channel, id)?,
        };
        if notes.is_empty() {
            continue;
        }
        complete(store, (channel, id), &mut notes, &mut space)?;
        let long = notes.iter().filter(|note| {
            matches!(note, Note::Extras(_) | Note::Files(_) | Note::Forward(_) | Note::Preview(_) | Note::Call(_))
                || matches!(note, Note::Alert(_) | Note::Poll(_))
        });
        bytes += long.map(Note::bytes).sum::<usize>();
        if bytes > PAGE_BYTES_MAX {
            full_at = Some(id);
            break;
        }
        page.notes.insert(id, notes);
    }
    if let Some(id) = full_at {
        page.messages.cut_at(id);
        (page.has_more, page.stopped_at) = (true, None);
    }
    Ok(page)
}

/// The key of the record that holds the data of a note, if there is one. Such a record moves and goes with its message.
pub(crate) fn record_of(note: &Note, (channel, id): MessageKey<'_>) -> Option<Vec<u8>> {
    match note {
        Note::HasExtras => Some(keys::extras(channel, id)),
        Note::HasForward => Some(forwards::key(id)),
        Note::Preview(_) => Some(previews::picture_key(id)),
        _ => None,
    }
}

/// Removes the records that belong to a message. The caller removes the message from its block.
pub(crate) fn remove_records(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    let notes = notes::of(store, channel, id)?;
    let thread = notes::thread(&notes).map(|(thread, _)| thread);
    if notes::moved_from(&notes).is_some() {
        store.delete(keys::moved_by_time(channel, notes::posted_at(id, &notes), id));
    }
    polls::remove(store, (channel, id), &notes)?;
    for note in notes {
        if let Some(key) = record_of(&note, (channel, id)) {
            store.delete(key);
        }
        match note {
            Note::Files(all) => all.iter().try_for_each(|file| files::remove(store, file.id))?,
            Note::Alert(alert) => alerts::hooks::remove(store, &alert)?,
            Note::Thread { first, .. } => {
                store.delete(keys::reply(channel, first, id));
                threads::forget(store, channel, id)?;
            }
            _ => {} // The records of other notes, if any, are removed below.
        }
    }
    remove_host_card(store, id)?;
    store.delete_if_present(keys::placeholder(channel, id))?;
    arrivals::removed(store, (channel, id), thread)?;
    reactions::clear(store, (channel, id))?;
    stars::clear(store, (channel, id))?;
    store.delete(keys::notes(channel, id));
    store.delete(keys::text(channel, id));
    Ok(())
}

/// A code host then posts a new card instead of updating this message.
pub(crate) fn remove_host_card(store: &mut Overlay<'_>, id: Timestamp) -> Result<()> {
    if let Some(card) = store.get(&keys::host_card_of(id))? {
        store.delete(card);
        store.delete(keys::host_card_of(id));
    }
    Ok(())
}

/// Runs after replies were removed. The placeholder of an expired first message goes with its last reply.
pub(crate) fn remove_unused_placeholder(store: &mut Overlay<'_>, thread: MessageKey<'_>) -> Result<()> {
    if expired::is_placeholder(store, thread)? && threads::newest_reply(store, thread)?.is_none() {
        blocks::remove(store, &[thread.1])?;
        remove_records(store, thread)?;
    }
    Ok(())
}

#[cfg(test)]
mod agent_tests;
#[cfg(test)]
mod tests;
