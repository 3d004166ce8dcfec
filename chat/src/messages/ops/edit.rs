//! Edit or delete a message.
//!
//! A deleted message keeps its id, author and stars, because answers to repeated requests refer to them. Its text is
//! removed from the table at once. Logs and old files of the engine keep the text for longer.

use crate::accounts::audit;
use crate::channels::conversations;
use crate::messages::extras::without_content;
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, MessageToChange, Operation, Validated};
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::names::{Extras, Text, UserName};
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, files, reactions};
use serde::{Deserialize, Serialize};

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
        let edited_at =
            message.notes.iter().find_map(|note| if let Note::EditedAt(at) = note { Some(*at) } else { None });
        require(self.known_edit.is_none_or(|known| known == edited_at), Refusal::EditedMeanwhile(self.id))?;
        Ok(message)
    }
}

impl Operation for EditMessage {
    type Output = ChangedMessage;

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

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let MessageToChange { block, mut notes, .. } = self.check(context.store, context.user)?;
        let (channel, id) = (&block.channel, self.id);
        blocks::set_text(context.store, &block, id, Some(&self.text))?;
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
        Ok(ChangedMessage { block, id, starred_by: None })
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
    type Output = ChangedMessage;

    fn request_identity(&self) -> Vec<u8> {
        [&b"z"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let MessageToChange { block, author, mut notes } = self.check(context.store, context.user)?;
        let (channel, id) = (&block.channel, self.id);
        if !notes::is_deleted(&notes) {
            blocks::set_text(context.store, &block, id, None)?;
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
        Ok(ChangedMessage { block, id, starred_by: None })
    }
}
