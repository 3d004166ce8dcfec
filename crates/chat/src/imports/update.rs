//! Brings the later edits, deletions and reactions of the source into messages that were imported before.
//!
//! An edit or a deletion that a user made here always stays. An older archive changes no text.
//! A file that the source has deleted goes, also from a message that was edited here.

use crate::imports::listed_files::{self, LISTED_FILES_MAX, ListedFile};
use crate::imports::ops::{ImportedDetail, ImportedMessage};
use crate::imports::records;
use crate::previews;
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes};
use crate::threads::deleted;
use crate::types::events::Change;
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, Emoji, UserName};
use crate::types::notes::{File, Note};
use crate::types::time::Timestamp;
use crate::{files, imports, reactions, stars};
use serde::{Deserialize, Serialize};

/// The effect of importing a message. Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Difference {
    New,
    /// An undo has left a placeholder, which gets its content again.
    Emptied,
    Same,
    /// `has_new_text` stands for an edit or a deletion. `reactions` counts the new ones, and `deleted_files` the
    /// files that go.
    Changed {
        has_new_text: bool,
        reactions: u32,
        deleted_files: u32,
    },
}

fn deleted_at(message: &ImportedMessage) -> Option<Timestamp> {
    message.with.iter().find_map(|part| if let ImportedDetail::DeletedAt(at) = part { Some(*at) } else { None })
}

fn edited_at(message: &ImportedMessage) -> Option<Timestamp> {
    message.with.iter().find_map(|part| if let ImportedDetail::EditedAt(at) = part { Some(*at) } else { None })
}

/// The reactions that the stored message lacks. Users who have taken back their reactions here get none again.
fn new_reactions<'m>(
    store: &Overlay<'_>,
    key: MessageKey<'_>,
    message: &'m ImportedMessage,
) -> Result<Vec<(&'m UserName, &'m Emoji)>> {
    if deleted_at(message).is_some() {
        return Ok(Vec::new());
    }

    let mut new = Vec::new();
    for part in &message.with {
        if let ImportedDetail::Reaction(name, users) = part {
            new.extend(reactions::lacking(store, key, name, users)?.into_iter().map(|user| (user, name)));
        }
    }
    Ok(new)
}

fn listed_files(message: &ImportedMessage) -> Option<&[ListedFile]> {
    let listed =
        message.with.iter().find_map(|part| if let ImportedDetail::Files(all) = part { Some(all) } else { None });
    listed.filter(|all| all.len() <= LISTED_FILES_MAX).map(Vec::as_slice)
}

/// The files that the source still has, if it has deleted one. With `has_lost_one`, that is known without a mark.
pub(super) fn remaining_files(message: &ImportedMessage, has_lost_one: bool) -> Option<Vec<ListedFile>> {
    let listed = listed_files(message).filter(|all| has_lost_one || all.contains(&ListedFile::Deleted));
    let remaining = listed.map(|all| all.iter().copied().filter(|file| *file != ListedFile::Deleted).collect());
    let moved =
        |part: &ImportedDetail| if let ImportedDetail::RemainingFiles(all) = part { Some(all.clone()) } else { None };
    remaining.or_else(|| message.with.iter().find_map(moved))
}

/// Runs when a user has removed a file of a message. Stores an empty list of remaining files. An import never replaces
/// an empty list, so the file does not come back.
pub(crate) fn add_no_more_files(store: &mut Overlay<'_>, id: Timestamp) -> Result<()> {
    let Some(block) = blocks::find_block(store, id)? else { return Ok(()) };
    let posted_at = notes::posted_at(id, &notes::of(store, &block.channel, id)?);
    if imports::id_of(store, &block.channel, posted_at)? == Some(id) {
        store.put(records::remaining_files(&block.channel, id), encode(&Vec::<ListedFile>::new()));
    }
    Ok(())
}

/// How the files of a stored message follow the source.
struct FileChange {
    deleted: Vec<File>,
    /// The new value under `records::remaining_files`.
    remaining: Option<Vec<ListedFile>>,
}

fn file_change(store: &Overlay<'_>, key: MessageKey<'_>, notes: &[Note], new: &ImportedMessage) -> Result<FileChange> {
    let deleted = listed_files(new).map(|all| listed_files::deleted(notes::files(notes), all)).unwrap_or_default();
    let known: Option<Vec<ListedFile>> = store.read(&records::remaining_files(key.0, key.1))?;
    // A message never gains a file at the source, so a longer list is an older one.
    let is_new = |all: &Vec<_>| known.as_ref().is_none_or(|known| all.len() <= known.len() && all != known);
    let remaining = remaining_files(new, known.is_some() || !deleted.is_empty()).filter(is_new);
    Ok(FileChange { deleted, remaining })
}

/// Returns whether a file went. The caller stores the notes.
fn follow_files(
    store: &mut Overlay<'_>,
    (channel, id): MessageKey<'_>,
    notes: &mut Vec<Note>,
    new: &ImportedMessage,
) -> Result<bool> {
    let FileChange { deleted, remaining } = file_change(store, (channel, id), notes, new)?;
    if let Some(remaining) = remaining {
        store.put(records::remaining_files(channel, id), encode(&remaining));
    }
    deleted.iter().try_for_each(|file| files::remove(store, file.id))?;
    notes.retain_mut(|note| {
        let Note::Files(all) = note else { return true };
        all.retain(|file| !deleted.contains(file));
        !all.is_empty()
    });
    Ok(!deleted.is_empty())
}

/// Whether the same version of the message now comes with a file that was missing, and not removed.
fn gains_file(store: &Overlay<'_>, key: MessageKey<'_>, notes: &[Note], new: &ImportedMessage) -> Result<bool> {
    let stored = notes::files(notes).len();
    Ok(new.with.iter().any(|part| matches!(part, ImportedDetail::Uploads(count) if *count > stored))
        && edited_at(new) == records::changed_at(notes)
        && !store.has(&records::remaining_files(key.0, key.1))?)
}

pub(crate) fn difference(store: &Overlay<'_>, channel: &ChannelName, message: &ImportedMessage) -> Result<Difference> {
    let Some(id) = imports::id_of(store, channel, message.posted_at)? else { return Ok(Difference::New) };
    let notes = notes::of(store, channel, id)?;
    // Only a message that is gone has no notes.
    if notes.is_empty() {
        return Ok(Difference::Same);
    }
    if notes::is_deleted(&notes) {
        return Ok(if records::is_emptied(store, (channel, id))? { Difference::Emptied } else { Difference::Same });
    }
    let is_later = deleted_at(message).is_some() || edited_at(message) > records::changed_at(&notes);
    let is_better = is_later || gains_file(store, (channel, id), &notes, message)?;
    let has_new_text = is_better && !records::is_changed_here(store, (channel, id), &notes)?;
    let reactions = u32::try_from(new_reactions(store, (channel, id), message)?.len()).unwrap_or(u32::MAX);
    let FileChange { deleted, remaining } = file_change(store, (channel, id), &notes, message)?;
    let deleted_files = u32::try_from(deleted.len()).unwrap_or(u32::MAX);
    let is_changed = has_new_text || reactions > 0 || deleted_files > 0 || remaining.is_some();
    Ok(if is_changed { Difference::Changed { has_new_text, reactions, deleted_files } } else { Difference::Same })
}

/// Applies the [`difference`] of a known message. Returns whether there was one.
pub(crate) fn apply(
    context: &mut Context<'_, '_, '_>,
    channel: &ChannelName,
    message: &ImportedMessage,
) -> Result<bool> {
    let (is_emptied, has_new_text) = match difference(context.store, channel, message)? {
        Difference::New | Difference::Same => return Ok(false),
        Difference::Emptied => (true, true),
        Difference::Changed { has_new_text, .. } => (false, has_new_text),
    };
    let Some(id) = imports::id_of(context.store, channel, message.posted_at)? else { return Ok(false) };
    // The message is missing if an earlier operation of this entry has imported it.
    let Some(block) = blocks::find_block(context.store, id)? else { return Ok(false) };
    let key = (channel, id);
    let mut notes = notes::of(context.store, channel, id)?;
    let was_deleted = notes::is_deleted(&notes);
    if is_emptied {
        blocks::set_author(context.store, &block, id, &message.user)?;
        context.store.put(records::undone(channel, id), encode(&context.at));
        for part in &message.with {
            let ImportedDetail::Stars(users) = part else { continue };
            users.iter().try_for_each(|user| stars::set(context.store, key, user, true).map(drop))?;
        }
    }
    let has_lost_file = follow_files(context.store, key, &mut notes, message)?;
    // The text of a message without words names its files.
    let is_retold = has_lost_file
        && !message.text.as_str().is_empty()
        && edited_at(message) == records::changed_at(&notes)
        && !records::is_changed_here(context.store, key, &notes)?;
    if has_new_text && let Some(at) = deleted_at(message) {
        empty(context.store, &block, id, &mut notes, at)?;
        context.emit(Change::MessageDeleted { channel: channel.clone(), id });
    } else if has_new_text || has_lost_file {
        if has_new_text || is_retold {
            blocks::set_text(context.store, &block, id, Some(&message.text))?;
            replace_notes(context.store, key, &mut notes, message);
        }
        context.emit(Change::MessageEdited { channel: channel.clone(), id });
    }
    if has_new_text {
        for part in &message.with {
            let ImportedDetail::ChangedHere(at) = part else { continue };
            context.store.put(records::changed_here(channel, id), encode(at));
        }
    }
    for (user, name) in new_reactions(context.store, key, message)? {
        if reactions::set(context.store, key, user, name, true)?.is_some() && !notes.contains(&Note::HasReactions) {
            notes.push(Note::HasReactions);
        }
    }
    notes::put(context.store, channel, id, notes.clone());
    deleted::adjust(context, channel, &notes, i32::from(notes::is_deleted(&notes)) - i32::from(was_deleted))?;
    Ok(true)
}

/// Takes the extras and the time of the last edit from the source.
fn replace_notes(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>, notes: &mut Vec<Note>, new: &ImportedMessage) {
    let extras = new.with.iter().find_map(|part| if let ImportedDetail::Extras(all) = part { Some(all) } else { None });
    store.set(keys::extras(channel, id), extras.map(|extras| extras.as_str().into()));
    store.set(records::changed(channel, id), edited_at(new).map(|at| encode(&at)));
    notes.retain(|note| !matches!(note, Note::EditedAt(_) | Note::DeletedAt(_) | Note::HasExtras));
    notes.extend(edited_at(new).map(Note::EditedAt).into_iter().chain(extras.map(|_| Note::HasExtras)));
}

/// Turns a message into the placeholder of a deleted one. The caller stores the notes.
pub(super) fn empty(
    store: &mut Overlay<'_>,
    block: &blocks::BlockRef,
    id: Timestamp,
    notes: &mut Vec<Note>,
    at: Timestamp,
) -> Result<()> {
    previews::remove(store, id, notes);
    blocks::set_text(store, block, id, None)?;
    notes::files(notes).iter().try_for_each(|file| files::remove(store, file.id))?;
    store.delete(keys::extras(&block.channel, id));
    reactions::clear(store, (&block.channel, id))?;
    store.put(records::changed(&block.channel, id), encode(&at));
    notes.retain(|note| !note.is_content() && !matches!(note, Note::EditedAt(_) | Note::DeletedAt(_)));
    notes.push(Note::DeletedAt(at));
    Ok(())
}
