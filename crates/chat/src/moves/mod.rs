//! Moves a message with all its replies to another channel.
//!
//! - The messages get new, consecutive ids. So a program that catches up by id misses none of them.
//! - Each message keeps its author and its time of posting, from which the new channel's retention counts.
//! - The messages are unread in the new channel (`inbox/moves.rs`), but they notify nobody.
//! - A former id leads to the new one, for those who may read the new channel (`Reader::require_message`).
//!
//! `rules.rs` decides whether a thread may move.

mod rules;

use crate::accounts::audit;
use crate::inbox::moves::{self as inbox_moves, MovingThread};
use crate::messages;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, keys, notes};
use crate::threads;
use crate::types::audit::{AccountChange, ChannelAct};
use crate::types::events::Change;
use crate::types::model::{Message, MessageKey};
use crate::types::moves::MOVED_REPLIES_MAX;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use crate::{files, polls, reactions, stars};
use serde::{Deserialize, Serialize};

/// A message of the thread at its former place, with its stored notes.
struct Moving {
    message: Message,
    notes: Vec<Note>,
}

impl Moving {
    fn key(&self) -> MessageKey<'_> {
        (&self.message.channel, self.message.id)
    }

    fn posted_at(&self) -> Timestamp {
        notes::posted_at(self.message.id, &self.notes)
    }
}

/// Its result is the new id of the first message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MoveThread {
    pub id: Timestamp,
    pub channel: ChannelName,
    /// An admin accepts that the move changes who can read the messages of other people.
    pub is_confirmed: bool,
}

impl Operation for MoveThread {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// The work is in the stored messages. With this weight, a move fills a batch of the default size.
    fn text_bytes(&self) -> usize {
        1 << 20
    }

    /// Replies can arrive after the validation, so a move always reserves the ids of the longest thread.
    fn id_count(&self) -> u64 {
        1 + MOVED_REPLIES_MAX as u64
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MoveThread", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    /// The second lock is on the target (`Action::second_lock`).
    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user, store.kv().team_time())?.source)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.require_newest()?;
        let rules::Allowed { source, thread, has_words_of_others } =
            self.check(context.store, context.user, Some(context.wall))?;
        let first = Timestamp(context.at.0 - MOVED_REPLIES_MAX as u64);

        let former_ids = Vec::from_iter(thread.iter().map(|one| one.message.id));
        let moving = MovingThread { from: (&source, self.id), to: (&self.channel, first), replies: &former_ids[1..] };
        moving.move_followers(context.store)?;

        for (one, to) in thread.iter().zip((first.0..).map(|id| (&self.channel, Timestamp(id)))) {
            relocate(context.store, one, to, first)?;
            context.messages.add_moved(&self.channel, to.1, &one.message);
        }
        blocks::remove(context.store, &former_ids)?;

        if has_words_of_others {
            audit::add(context, AccountChange::Channel { channel: source.clone(), act: ChannelAct::ThreadMoved })?;
        }
        context.emit(Change::MessagesMoved { channel: source, thread: self.id, has_arrived: false });
        context.emit(Change::MessagesMoved { channel: self.channel.clone(), thread: first, has_arrived: true });
        Ok(Done { at: first })
    }
}

/// Moves the records of a message to its new place, in the thread that begins at `first`. These are the records that
/// `messages::remove_records` removes.
fn relocate(store: &mut Overlay<'_>, one: &Moving, to: MessageKey<'_>, first: Timestamp) -> Result<()> {
    let from = one.key();
    let mut new_notes = vec![Note::PostedAt(one.posted_at()), Note::MovedFrom(from.1)];
    for note in &one.notes {
        new_notes.extend(relocate_note(store, note, from, to, first)?);
    }
    notes::put(store, to.0, to.1, new_notes);
    store.delete(keys::notes(from.0, from.1));
    store.delete(keys::text(from.0, from.1));

    // A placeholder goes with its last reply, and not by its age.
    if !store.rename(keys::placeholder(from.0, from.1), keys::placeholder(to.0, to.1))? {
        store.put(keys::moved_by_time(to.0, one.posted_at(), to.1), Vec::new());
    }
    let former_id = notes::moved_from(&one.notes);
    if former_id.is_some() {
        store.delete(keys::moved_by_time(from.0, one.posted_at(), from.1));
    }

    stars::relocate(store, from, to)?;
    reactions::relocate(store, from, to)?;
    inbox_moves::relocate(store, from, to)?;
    messages::remove_host_card(store, from.1)?;
    blocks::record_move(store, former_id, from.1, to.1)
}

/// Moves the records that belong to a note. Returns the note for the new place.
fn relocate_note(
    store: &mut Overlay<'_>,
    note: &Note,
    from: MessageKey<'_>,
    to: MessageKey<'_>,
    first: Timestamp,
) -> Result<Option<Note>> {
    if let Some((old, new)) = messages::record_of(note, from).zip(messages::record_of(note, to)) {
        store.rename(old, new)?;
    }

    let (channel, id) = to;
    match note {
        Note::PostedAt(_) | Note::MovedFrom(_) => return Ok(None),
        Note::Thread { first: former, is_shown } => {
            store.rename(keys::reply(from.0, *former, from.1), keys::reply(channel, first, id))?;
            if !is_shown {
                threads::forget(store, from.0, from.1)?;
                threads::hide(store, channel, id, Some(Timestamp(id.0 - 1)))?;
            }
            return Ok(Some(Note::Thread { first, is_shown: *is_shown }));
        }
        Note::Files(all) => all.iter().try_for_each(|file| files::reattach(store, file.id, to))?,
        Note::Poll(poll) => polls::relocate(store, from, to, poll)?,
        Note::EditedAt(_) | Note::DeletedAt(_) | Note::Replies { .. } | Note::DeletedReplies { .. } => {}
        Note::HasExtras | Note::HasForward | Note::Preview(_) => {}
        Note::HasReactions | Note::NoPreview | Note::Call(_) | Note::Via(_) | Note::Streamed(..) => {}
        // The rules refuse the first two, and only answers have the others.
        Note::Alert(_) | Note::Growing(_) | Note::Reactions(_) | Note::Extras(_) | Note::Forward(_) => {}
    }
    Ok(Some(note.clone()))
}

#[cfg(test)]
mod tests;
