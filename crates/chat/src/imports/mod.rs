//! Maps the channels and messages of another program to ours.
//!
//! Only an undo removes these records. So a second import adds only new messages, and brings no deleted one back.

pub mod listed_files;
pub mod ops;
pub mod reads;
pub mod records;
mod source_ids;
pub(crate) mod undo;
pub mod update;

pub use source_ids::SourceIds;
pub(crate) use source_ids::source_id;

use crate::imports::ops::{ImportedDetail, ImportedMessage};
use crate::request::context::Context;
use crate::request::operation::Validated;
use crate::table::failure::require;
use crate::table::kv::{ReadKv, Result};
use crate::table::overlay::{Overlay, encode};
use crate::table::{keys, notes};
use crate::threads::{self, Visibility};
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{channels, reactions, stars};

/// The local id of the message that has the id `posted_at` at its source.
pub(crate) fn id_of(store: &Overlay<'_>, channel: &ChannelName, posted_at: Timestamp) -> Result<Option<Timestamp>> {
    store.read(&keys::imported(channel, posted_at))
}

/// Like `id_of`, unless retention has removed the message. Every imported message has notes until then.
pub(crate) fn id_if_kept(
    store: &Overlay<'_>,
    channel: &ChannelName,
    posted_at: Timestamp,
) -> Result<Option<Timestamp>> {
    let Some(id) = id_of(store, channel, posted_at)? else { return Ok(None) };
    Ok(store.get(&keys::notes(channel, id))?.map(|_| id))
}

/// The instant from which retention counts: the original time of an imported or moved message, and else its id.
pub(crate) fn retained_since(kv: &dyn ReadKv, channel: &ChannelName, id: Timestamp) -> Result<Timestamp> {
    let notes = notes::of(&Overlay::new(kv), channel, id)?;
    Ok(source_id(kv, (channel, id), &notes)?.unwrap_or(id))
}

/// Adds a message under this id. Returns false if it was imported before, or is gone.
pub(crate) fn add<'e>(
    context: &mut Context<'_, '_, 'e>,
    channel: &'e ChannelName,
    id: Timestamp,
    message: &'e ImportedMessage,
) -> Result<bool> {
    let known = keys::imported(channel, message.posted_at);
    if context.store.has(&known)? {
        return Ok(false);
    }
    context.store.put(known, encode(&id));
    let expired_before = records::expired_before(channel);
    if context.store.read(&expired_before)? > Some(message.posted_at) {
        context.store.put(expired_before, encode(&message.posted_at));
    }
    if message.with.contains(&ImportedDetail::Gone) {
        return Ok(false);
    }
    let (mut message_notes, mut thread) = (vec![Note::PostedAt(message.posted_at)], None);
    for part in &message.with {
        match part {
            ImportedDetail::Reply { first, is_shown } => {
                if let Some(first) = id_if_kept(context.store, channel, *first)? {
                    message_notes.push(Note::Thread { first, is_shown: *is_shown });
                    // Read this first, because the reply itself becomes the last message.
                    let visibility = match is_shown {
                        true => Visibility::Shown,
                        false => Visibility::Hidden { previous: context.last_message(channel)? },
                    };
                    thread = Some((first, visibility));
                }
            }
            ImportedDetail::EditedAt(at) => message_notes.push(Note::EditedAt(*at)),
            ImportedDetail::DeletedAt(at) => message_notes.push(Note::DeletedAt(*at)),
            ImportedDetail::ChangedHere(at) => context.store.put(records::changed_here(channel, id), encode(at)),
            ImportedDetail::Gone | ImportedDetail::Files(_) | ImportedDetail::RemainingFiles(_) => {}
            ImportedDetail::Uploads(_) => {}
            ImportedDetail::Extras(extras) => {
                message_notes.push(Note::HasExtras);
                context.store.put(keys::extras(channel, id), extras.as_str().as_bytes().to_vec());
            }
            ImportedDetail::Reaction(name, users) => {
                for user in users {
                    let given = reactions::set(context.store, (channel, id), user, name, true)?;
                    if given.is_some() && !message_notes.contains(&Note::HasReactions) {
                        message_notes.push(Note::HasReactions);
                    }
                }
            }
            ImportedDetail::Stars(users) => {
                users.iter().try_for_each(|user| stars::set(context.store, (channel, id), user, true).map(drop))?;
            }
        }
    }
    if let Some(remaining) = update::remaining_files(message, false) {
        context.store.put(records::remaining_files(channel, id), encode(&remaining));
    }
    context.messages.add(channel, (id, message.user.as_str(), message.text.as_str()));
    notes::put(context.store, channel, id, message_notes.clone());
    if let Some((first, visibility)) = thread {
        threads::join(context.store, (channel, first), id, message.posted_at, visibility)?;
    }
    if notes::is_deleted(&message_notes) {
        threads::deleted::adjust(context, channel, &message_notes, 1)?;
    }
    Ok(true)
}

/// The channel, if it exists and has a source.
pub(crate) fn require_imported(store: &Overlay<'_>, channel: &ChannelName) -> Validated {
    let is_imported = channels::find(store, channel)?.is_some() && store.has(&keys::origin(channel))?;
    require(is_imported, Refusal::ChannelNotFound(channel.clone()))?;
    Ok(channel.clone())
}

#[cfg(test)]
mod tests;
