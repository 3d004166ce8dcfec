//! Edit a message, delete it, or react to it.
//!
//! A deleted message keeps its id, author and stars, because answers to repeated requests refer to them. Its text is
//! removed from the table at once. Logs and old files of the engine keep the text for longer.

use super::{Operation, Validated};
use crate::extras::without_content;
use crate::messages::BlockRef;
use crate::overlay::encode;
use crate::reactions::Update;
use crate::{
    AccountChange, Change, Context, Emoji, Extras, Failure, Note, Outcome, Overlay, Refusal, Result, Text, Timestamp,
    UserName, accounts, audit, conversations, files, history, keys, messages, notes, reactions, require,
};
use serde::{Deserialize, Serialize};

/// A message that an operation is about to change.
struct MessageToChange {
    block: BlockRef,
    author: UserName,
    notes: Vec<Note>,
}

impl MessageToChange {
    /// Finds a message that the user may see.
    fn find(store: &Overlay<'_>, id: Timestamp, user: &UserName) -> Result<Self, Failure> {
        let block = messages::require_visible(store, id, user)?;
        let author = messages::read_at(store, &block, id)?.user;
        let notes = notes::of(store, &block.channel, id)?;
        Ok(Self { block, author, notes })
    }

    fn edited_at(&self) -> Option<Timestamp> {
        self.notes.iter().find_map(|note| if let Note::EditedAt(at) = note { Some(*at) } else { None })
    }
}

/// The answer to a change: the updated message. It is read after the writes, so it must not refuse.
fn updated(store: &Overlay<'_>, block: &BlockRef, id: Timestamp) -> Result<Outcome> {
    let (message, _) = history::with_stars(store, messages::read_at(store, block, id)?)?;
    notes::add_to_outcome(store, Outcome::Message(message))
}

/// Only the author may edit a message. An edit does not change whom the message mentions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EditMessage {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub text: Box<Text>,
    /// An optional precondition: the time of the last edit. A later edit causes a refusal. `Some(None)` means never
    /// edited.
    pub known_edit: Option<Option<Timestamp>>,
    /// `None` keeps the old extras, except for their copy of the text (`extras.rs`). `Some(None)` removes them.
    /// Boxed to keep `Action` small.
    pub extras: Option<Box<Option<Extras>>>,
}

impl EditMessage {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(!notes::is_deleted(&message.notes), Refusal::MessageDeleted(self.id))?;
        require(message.author == *user, Refusal::NotAuthor(self.id))?;
        conversations::require_unarchived(store, &message.block.channel)?;
        require(self.known_edit.is_none_or(|known| known == message.edited_at()), Refusal::EditedMeanwhile(self.id))?;
        Ok(message)
    }
}

impl Operation for EditMessage {
    const RETURNS_STORED_MESSAGE: bool = true;

    fn text_bytes(&self) -> usize {
        let extras = self.extras.as_deref().and_then(Option::as_ref);
        self.text.as_str().len() + extras.map_or(0, |extras| extras.as_str().len())
    }

    fn request_identity(&self) -> Vec<u8> {
        let options = encode(&(self.known_edit, &self.extras));
        [&b"x"[..], &self.id.0.to_be_bytes(), &options, self.text.as_str().as_bytes()].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let MessageToChange { block, mut notes, .. } = self.check(context.store, context.user)?;
        let (channel, id) = (&block.channel, self.id);
        messages::set_text(context.store, &block, id, Some(&self.text))?;
        notes.retain(|note| !matches!(note, Note::EditedAt(_)));
        notes.push(Note::EditedAt(context.at));
        let mut extras = self.extras.as_deref().cloned();
        if extras.is_none() && context.has_guards() && notes.contains(&Note::HasExtras) {
            extras = Some(without_content(context.store.text(&keys::extras(channel, id), Extras::new)?));
        }
        if let Some(extras) = extras {
            context.store.set(keys::extras(channel, id), extras.as_ref().map(|extras| extras.as_str().into()));
            notes.retain(|note| *note != Note::HasExtras);
            notes.extend(extras.is_some().then_some(Note::HasExtras));
        }
        notes::put(context.store, channel, id, notes);
        context.emit(Change::MessageEdited { channel: channel.clone(), id });
        Ok(updated(context.store, &block, id)?)
    }
}

/// Removes the content of a message, and leaves a placeholder. Allowed for the author, and for admins who may read the
/// channel. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteMessage {
    pub id: Timestamp,
}

impl DeleteMessage {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(message.author == *user || accounts::is_admin(store, user)?, Refusal::NotAuthor(self.id))?;
        Ok(message)
    }
}

impl Operation for DeleteMessage {
    const RETURNS_STORED_MESSAGE: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        [&b"z"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let MessageToChange { block, author, mut notes } = self.check(context.store, context.user)?;
        let (channel, id) = (&block.channel, self.id);
        if !notes::is_deleted(&notes) {
            messages::set_text(context.store, &block, id, None)?;
            notes::files(&notes).iter().try_for_each(|file| files::remove(context.store, file.id))?;
            context.store.delete(keys::extras(channel, id));
            reactions::clear(context.store, (channel, id))?;
            notes.retain(|note| !note.is_content() && !matches!(note, Note::EditedAt(_)));
            notes.push(Note::DeletedAt(context.at));
            notes::put(context.store, channel, id, notes);
            if author != *context.user {
                audit::add(context, AccountChange::MessageDeleted { user: author, id })?;
            }
            context.emit(Change::MessageDeleted { channel: channel.clone(), id });
        }
        Ok(updated(context.store, &block, id)?)
    }
}

/// Adds (`on`) or removes the caller's reaction to a message. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct React {
    pub id: Timestamp,
    pub name: Emoji,
    pub on: bool,
    /// Refuse the operation if it would change nothing. Slack's clients expect this.
    pub refuse_if_unchanged: bool,
}

impl React {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(!notes::is_deleted(&message.notes), Refusal::MessageDeleted(self.id))?;
        conversations::require_unarchived(store, &message.block.channel)?;
        let (target, name) = ((&message.block.channel, self.id), &self.name);
        if self.refuse_if_unchanged {
            require(reactions::has(store, target, user, name)? != self.on, Refusal::NothingToChange(self.id))?;
        }
        require(!self.on || reactions::has_room_for(store, target, user, name)?, Refusal::TooManyReactions(self.id))?;
        Ok(message)
    }
}

impl Operation for React {
    const RETURNS_STORED_MESSAGE: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        let kind = u8::from(self.on) + 2 * u8::from(self.refuse_if_unchanged);
        [&b"i"[..], &self.id.0.to_be_bytes(), &[kind], self.name.as_str().as_bytes()].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let MessageToChange { block, mut notes, .. } = self.check(context.store, context.user)?;
        let Self { id, ref name, on, .. } = *self;
        let update = reactions::set(context.store, (&block.channel, id), (context.user, name, on))?;
        let Update { is_changed, has_any } = update.ok_or(Refusal::TooManyReactions(id))?;
        if is_changed {
            notes.retain(|note| *note != Note::HasReactions);
            notes.extend(has_any.then_some(Note::HasReactions));
            notes::put(context.store, &block.channel, id, notes);
            context.emit(Change::MessageReacted { channel: block.channel.clone(), id, name: name.clone(), on });
        }
        Ok(updated(context.store, &block, id)?)
    }
}
