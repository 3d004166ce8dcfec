//! Edit a message, delete it, or react to it.
//!
//! A deleted message keeps its id, author and stars, because answers to repeated requests refer to them. Its text is
//! removed from the table at once. Logs and old files of the engine keep the text for longer.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::changes::encode;
use crate::edits::MessageToChange;
use crate::{
    AccountChange, Change, Changes, Context, Emoji, Extras, Failure, Outcome, Refusal, Result, Text, Timestamp,
    UserName, accounts, audit, conversations, edits, reactions, require,
};
use serde::{Deserialize, Serialize};

/// Only the author may edit a message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EditMessage {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub text: Box<Text>,
    /// An optional precondition: the time of the last edit. A later edit causes a refusal. `Some(None)` means never
    /// edited.
    pub known_edit: Option<Option<Timestamp>>,
    /// `None` keeps the old extras, and `Some(None)` removes them. Boxed to keep `Action` small.
    pub extras: Option<Box<Option<Extras>>>,
}

impl EditMessage {
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(!message.is_deleted(), Refusal::MessageDeleted(self.id))?;
        require(message.author == *user, Refusal::NotAuthor(self.id))?;
        conversations::require_unarchived(store, &message.place.channel)?;
        require(self.known_edit.is_none_or(|known| known == message.edited_at()), Refusal::EditedMeanwhile(self.id))?;
        Ok(message)
    }
}

impl Operation for EditMessage {
    const NAME: &'static str = "edit_message";
    const SINCE: u16 = 9;

    fn text_bytes(&self) -> usize {
        let extras = self.extras.as_deref().and_then(Option::as_ref);
        self.text.as_str().len() + extras.map_or(0, |extras| extras.as_str().len())
    }

    fn weight(&self) -> usize {
        self.text_bytes() + MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        let beside = encode(&(self.known_edit, &self.extras));
        [&b"x"[..], &self.id.0.to_be_bytes(), &beside, self.text.as_str().as_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        Ok(self.check(store, user)?.place.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let message = self.check(context.store, context.user)?;
        let channel = message.place.channel.clone();
        message.edit(context, self.id, (&self.text, self.extras.as_deref()))?;
        context.emit(Change::MessageEdited { channel, id: self.id });
        edits::outcome(context, self.id)
    }
}

/// Removes the content of a message, and leaves a placeholder. Allowed for the author, and for admins who may read the
/// channel. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteMessage {
    pub id: Timestamp,
}

impl DeleteMessage {
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(message.author == *user || accounts::is_admin(store, user)?, Refusal::NotAuthor(self.id))?;
        Ok(message)
    }
}

impl Operation for DeleteMessage {
    const NAME: &'static str = "delete_message";
    const SINCE: u16 = 9;

    fn weight(&self) -> usize {
        MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        [&b"z"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        Ok(self.check(store, user)?.place.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let message = self.check(context.store, context.user)?;
        if !message.is_deleted() {
            let (channel, user) = (message.place.channel.clone(), message.author.clone());
            message.delete(context, self.id)?;
            if user != *context.user {
                audit::add(
                    context.store,
                    (context.user, context.at),
                    AccountChange::MessageDeleted { user, id: self.id },
                )?;
            }
            context.emit(Change::MessageDeleted { channel, id: self.id });
        }
        edits::outcome(context, self.id)
    }
}

/// Adds (`on`) or removes the caller's reaction to a message. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct React {
    pub id: Timestamp,
    pub name: Emoji,
    pub on: bool,
    /// Refuse the operation if it would change nothing. Slack's clients expect this.
    pub is_strict: bool,
}

impl React {
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(!message.is_deleted(), Refusal::MessageDeleted(self.id))?;
        conversations::require_unarchived(store, &message.place.channel)?;
        let (target, given) = ((&message.place.channel, self.id), (user, &self.name));
        if self.is_strict {
            require(reactions::has(store, target, given)? != self.on, Refusal::NothingToChange(self.id))?;
        }
        require(!self.on || reactions::has_place_for(store, target, given)?, Refusal::TooManyReactions(self.id))?;
        Ok(message)
    }
}

impl Operation for React {
    const NAME: &'static str = "react";
    const SINCE: u16 = 9;

    fn weight(&self) -> usize {
        MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        let kind = u8::from(self.on) + 2 * u8::from(self.is_strict);
        [&b"i"[..], &self.id.0.to_be_bytes(), &[kind], self.name.as_str().as_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        Ok(self.check(store, user)?.place.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let message = self.check(context.store, context.user)?;
        let Self { id, name, on, .. } = self;
        let channel = message.place.channel.clone();
        let Some(update) = reactions::set(context.store, (&channel, *id), (context.user, name, *on))? else {
            return Ok(Outcome::Aborted);
        };
        if update.is_changed {
            message.note_reactions(context.store, *id, update.has_any);
            context.emit(Change::MessageReacted { channel, id: *id, name: name.clone(), on: *on });
        }
        edits::outcome(context, *id)
    }
}
