//! Editing and deleting messages.
//!
//! A deleted message keeps its id, author and stars, because answers to repeated requests refer to them. Its text is
//! removed from the table at once. Logs and old files of the engine keep the text for longer.

use crate::messages::BlockRef;
use crate::{
    Changes, Context, Extras, Failure, Note, Outcome, Result, Text, Timestamp, UserName, files, history, keys,
    messages, notes, reactions,
};

/// A message that may change.
pub(crate) struct MessageToChange {
    pub(crate) place: BlockRef,
    pub(crate) author: UserName,
    notes: Vec<Note>,
}

impl MessageToChange {
    /// Finds a message that the user may see.
    pub(crate) fn find(store: &Changes<'_>, id: Timestamp, user: &UserName) -> Result<Self, Failure> {
        let place = messages::require_visible(store, id, user)?;
        let author = messages::read_at(store, &place, id)?.user;
        let notes = notes::of(store, &place.channel, id)?;
        Ok(Self { place, author, notes })
    }

    pub(crate) fn is_deleted(&self) -> bool {
        self.notes.iter().any(|note| matches!(note, Note::DeletedAt(_)))
    }

    pub(crate) fn edited_at(&self) -> Option<Timestamp> {
        self.notes.iter().find_map(|note| if let Note::EditedAt(at) = note { Some(*at) } else { None })
    }

    /// Replaces the text. If `extras` is `None`, the old extras stay.
    pub(crate) fn edit(
        mut self,
        context: &mut Context<'_, '_, '_>,
        id: Timestamp,
        (text, extras): (&Text, Option<&Option<Extras>>),
    ) -> Result<()> {
        messages::set_text(context.store, &self.place, id, Some(text))?;
        self.notes.retain(|note| !matches!(note, Note::EditedAt(_)));
        self.notes.push(Note::EditedAt(context.at));
        if let Some(extras) = extras {
            context
                .store
                .set(keys::extras(&self.place.channel, id), extras.as_ref().map(|extras| extras.as_str().into()));
            self.notes.retain(|note| *note != Note::HasExtras);
            self.notes.extend(extras.is_some().then_some(Note::HasExtras));
        }
        notes::put(context.store, &self.place.channel, id, self.notes);
        Ok(())
    }

    /// Removes the text, files, extras and reactions.
    pub(crate) fn delete(mut self, context: &mut Context<'_, '_, '_>, id: Timestamp) -> Result<()> {
        messages::set_text(context.store, &self.place, id, None)?;
        for file in self.notes.iter().filter_map(|note| if let Note::Files(all) = note { Some(all) } else { None }) {
            file.iter().try_for_each(|file| files::remove(context.store, file.id))?;
        }
        context.store.delete(keys::extras(&self.place.channel, id));
        reactions::clear(context.store, (&self.place.channel, id))?;
        self.notes.retain(|note| !note.is_content() && !matches!(note, Note::EditedAt(_)));
        self.notes.push(Note::DeletedAt(context.at));
        notes::put(context.store, &self.place.channel, id, self.notes);
        Ok(())
    }

    pub(crate) fn note_reactions(mut self, store: &mut Changes<'_>, id: Timestamp, has_any: bool) {
        self.notes.retain(|note| *note != Note::HasReactions);
        self.notes.extend(has_any.then_some(Note::HasReactions));
        notes::put(store, &self.place.channel, id, self.notes);
    }
}

/// The answer to a change: the updated message.
pub(crate) fn outcome(context: &Context<'_, '_, '_>, id: Timestamp) -> Result<Outcome, Failure> {
    Ok(notes::of_outcome(context.store, Outcome::Message(history::find(context.store, id)?))?)
}
