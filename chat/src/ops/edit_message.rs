//! Change the text of a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::changes::encode;
use crate::edits::MessageToChange;
use crate::{
    Change, Changes, Context, Extras, Failure, Outcome, Refusal, Result, Text, Timestamp, UserName, conversations,
    edits, require,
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
