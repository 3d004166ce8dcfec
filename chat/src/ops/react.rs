//! React to a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::edits::MessageToChange;
use crate::{
    Change, Changes, Context, Emoji, Failure, Outcome, Refusal, Result, Timestamp, UserName, conversations, edits,
    reactions, require,
};
use serde::{Deserialize, Serialize};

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
