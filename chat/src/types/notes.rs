//! Notes: the metadata of a message, in a separate record. Most messages have none.
//!
//! Before cluster version 9, no note is written or sent.

use crate::files::File;
use crate::kv::{Direction, Table};
use crate::model::PAGE_BYTES_MAX;
use crate::overlay::{decode, encode};
use crate::page::Messages;
use crate::reactions::{Reaction, USERS_BYTES_MAX, USERS_SHOWN_MAX};
use crate::scan::stop_if;
use crate::{ChannelName, Extras, Found, MessageKey, Outcome, Overlay, ReadKv, Result, Timestamp, keys, reactions};
use serde::{Deserialize, Serialize};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

/// Stored and sent: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Note {
    /// The time of posting, if it differs from the id. Examples: an imported message, or a clock that was set back.
    PostedAt(Timestamp),
    /// The time of the last edit.
    EditedAt(Timestamp),
    DeletedAt(Timestamp),
    /// Only stored. Answers hold `Reactions` instead.
    HasReactions,
    /// Only in answers, never stored.
    Reactions(Vec<Reaction>),
    /// The message is a reply in the thread of message `first`. With `is_shown`, the channel shows it, too.
    Thread {
        first: Timestamp,
        is_shown: bool,
    },
    /// The message begins a thread. `last_at` is the newest reply's time of posting, which may differ from its id.
    Replies {
        count: u32,
        last_at: Timestamp,
    },
    /// Only stored. Answers hold `Extras` instead.
    HasExtras,
    /// Only in answers, never stored.
    Extras(Extras),
    Files(Vec<File>),
}

impl Note {
    /// Approximate memory use.
    pub fn bytes(&self) -> usize {
        const SMALL_NOTE_BYTES: usize = 40;
        match self {
            Self::Reactions(all) => all.iter().map(Reaction::bytes).sum(),
            Self::Extras(extras) => extras.as_str().len(),
            Self::Files(files) => files.iter().map(File::weight).sum(),
            _ => SMALL_NOTE_BYTES,
        }
    }

    /// Whether the note stands for content of the message. `DeleteMessage` removes these notes, and also `EditedAt`.
    pub(crate) fn is_content(&self) -> bool {
        matches!(self, Self::HasReactions | Self::HasExtras | Self::Files(_))
    }

    /// Notes are sorted by rank, so that equal states have equal bytes.
    fn rank(&self) -> u8 {
        match self {
            Self::PostedAt(_) => 0,
            Self::Thread { .. } => 1,
            Self::EditedAt(_) => 2,
            Self::DeletedAt(_) => 3,
            Self::Replies { .. } => 4,
            Self::Files(_) => 5,
            Self::HasExtras | Self::Extras(_) => 6,
            Self::HasReactions | Self::Reactions(_) => 7,
        }
    }
}

/// Notes by message id.
pub type Notes = BTreeMap<Timestamp, Vec<Note>>;

pub(crate) fn is_deleted(notes: &[Note]) -> bool {
    notes.iter().any(|note| matches!(note, Note::DeletedAt(_)))
}

/// The time of posting of the message with this id and these notes.
pub(crate) fn posted_at(id: Timestamp, notes: &[Note]) -> Timestamp {
    notes.iter().find_map(|note| if let Note::PostedAt(at) = note { Some(*at) } else { None }).unwrap_or(id)
}

pub(crate) fn files(notes: &[Note]) -> &[File] {
    notes.iter().find_map(|note| if let Note::Files(all) = note { Some(&all[..]) } else { None }).unwrap_or_default()
}

pub(crate) fn put(store: &mut Overlay<'_>, channel: &ChannelName, id: Timestamp, mut notes: Vec<Note>) {
    notes.sort_by_key(Note::rank);
    store.set(keys::notes(channel, id), (!notes.is_empty()).then(|| encode(&notes)));
}

/// Replaces `HasExtras` and `HasReactions` by their data. `room` is the byte budget for the user names of reactions.
fn complete(store: &Overlay<'_>, message: MessageKey<'_>, notes: &mut [Note], room: &mut usize) -> Result<()> {
    for note in notes {
        match note {
            Note::HasReactions => *note = Note::Reactions(reactions::shown(store, message, USERS_SHOWN_MAX, room)?),
            Note::HasExtras => *note = Note::Extras(store.text(&keys::extras(message.0, message.1), Extras::new)?),
            _ => {}
        }
    }
    Ok(())
}

pub(crate) fn of(store: &Overlay<'_>, channel: &ChannelName, id: Timestamp) -> Result<Vec<Note>> {
    Ok(store.read(&keys::notes(channel, id))?.unwrap_or_default())
}

/// Adds its notes to the answer about one message.
pub(crate) fn add_to_outcome(store: &Overlay<'_>, outcome: Outcome) -> Result<Outcome> {
    let Some(message) = outcome.message() else { return Ok(outcome) };
    let mut room = USERS_BYTES_MAX;
    let mut notes = of(store, &message.channel, message.id)?;
    complete(store, (&message.channel, message.id), &mut notes, &mut room)?;
    Ok(if notes.is_empty() { outcome } else { Outcome::WithNotes(Box::new(outcome), notes) })
}

/// Adds the notes of all messages to a query result. `is_sparse` is true for a page of starred messages or of one
/// thread. A page that skips only hidden replies is not sparse.
pub(crate) fn add_to_found(kv: &dyn ReadKv, found: Found, is_sparse: bool) -> Result<Found> {
    let (mut found, mut stopped_at) = match found {
        Found::ScanStoppedAt(found, last) => (*found, Some(last)),
        found => (found, None),
    };
    let store = Overlay::new(kv);
    let (notes, full_at) = match &found {
        Found::Message(message) => {
            of_each(&store, std::iter::once((&message.channel, message.id)), None, USERS_BYTES_MAX)?
        }
        Found::Messages { messages, .. } => {
            // Avoid a range scan: a year of other messages can lie between two starred ones.
            let known = if is_sparse { None } else { of_page(kv, messages)? };
            if known.as_ref().is_some_and(Notes::is_empty) {
                return Ok(found);
            }
            of_each(&store, messages.iter().map(|message| (message.channel, message.id)), known, PAGE_BYTES_MAX)?
        }
        Found::MessagesAcrossChannels { messages, .. } => {
            let ids = messages.iter().map(|message| (&message.channel, message.id));
            of_each(&store, ids, None, PAGE_BYTES_MAX)?
        }
        Found::Channels { .. }
        | Found::Channel(_)
        | Found::WithNotes(..)
        | Found::Access { .. }
        | Found::Token(_)
        | Found::Password(_)
        | Found::Accounts { .. }
        | Found::Conversations(_)
        | Found::Members { .. }
        | Found::Tokens(_)
        | Found::Audit { .. }
        | Found::WithDetails(..)
        | Found::File { .. }
        | Found::FilePart(_)
        | Found::ChannelsToExpire(_)
        | Found::Imports(_)
        | Found::ScanStoppedAt(..) => (Notes::new(), None),
    };
    if let Some(id) = full_at {
        end_before(&mut found, id);
        stopped_at = None; // A truncated page continues after its last message.
    }
    let found = if notes.is_empty() { found } else { Found::WithNotes(Box::new(found), notes) };
    Ok(if let Some(last) = stopped_at { Found::ScanStoppedAt(found.into(), last) } else { found })
}

fn end_before(found: &mut Found, id: Timestamp) {
    match found {
        Found::Messages { messages, has_more } => {
            messages.cut_at(id);
            *has_more = true;
        }
        Found::MessagesAcrossChannels { messages, has_more } => {
            messages.truncate(messages.iter().take_while(|message| message.id != id).count());
            *has_more = true;
        }
        _ => {} // One message always fits.
    }
}

/// The notes of these messages, read one by one unless they are `known`. Also returns the first message whose extras
/// and files do not fit on the page.
fn of_each<'m>(
    store: &Overlay<'_>,
    messages: impl Iterator<Item = MessageKey<'m>>,
    mut known: Option<Notes>,
    mut room: usize,
) -> Result<(Notes, Option<Timestamp>)> {
    let (mut notes, mut bytes) = (Notes::new(), 0);
    for message in messages {
        let mut message_notes = match &mut known {
            Some(known) => known.remove(&message.1).unwrap_or_default(),
            None => of(store, message.0, message.1)?,
        };
        if message_notes.is_empty() {
            continue;
        }
        complete(store, message, &mut message_notes, &mut room)?;
        let long = message_notes.iter().filter(|note| matches!(note, Note::Extras(_) | Note::Files(_)));
        bytes += long.map(Note::bytes).sum::<usize>();
        if bytes > PAGE_BYTES_MAX {
            return Ok((notes, Some(message.1)));
        }
        notes.insert(message.1, message_notes);
    }
    Ok((notes, None))
}

/// How many notes of hidden replies `of_page` scans before it gives up.
const SKIPPED_NOTES_MAX: u32 = 500;

/// Reads the notes of adjacent messages with one scan. `None` if too many hidden replies lie between them.
fn of_page(kv: &dyn ReadKv, messages: &Messages) -> Result<Option<Notes>> {
    let ids = || messages.iter().map(|message| message.id);
    let (Some(oldest), Some(newest)) = (ids().min(), ids().max()) else { return Ok(Some(Notes::new())) };
    // Most pages have no notes at all.
    let shown = LazyCell::new(|| ids().collect::<BTreeSet<_>>());
    let (range, mut notes, mut others) = (keys::notes_between(messages.channel(), oldest, newest), Notes::new(), 0);
    kv.scan(Table::Store, &range, Direction::Forward, &mut |key, value| {
        match keys::id_of(key).ok().filter(|id| shown.contains(id)) {
            Some(id) => drop(notes.insert(id, decode(key, value)?)),
            None => others += 1,
        }
        Ok(stop_if(others > SKIPPED_NOTES_MAX))
    })?;
    Ok((others <= SKIPPED_NOTES_MAX).then_some(notes))
}
