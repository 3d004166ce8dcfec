//! React to a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::edits::Changeable;
use crate::{
    Change, Changes, Emoji, Outcome, Refusal, Result, Timestamp, Turn, UserName, conversations, edits, reactions,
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
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<Result<Changeable, Refusal>> {
        Changeable::find(store, (self.id, user), |message| {
            let channel = &message.place.channel;
            let has_place = || reactions::has_place_for(store, (channel, self.id), (user, &self.name));
            Ok(if message.is_deleted() {
                Some(Refusal::MessageDeleted(self.id))
            } else if conversations::details(store, channel)?.is_archived {
                Some(Refusal::ChannelArchived(channel.clone()))
            } else if self.is_strict && reactions::has(store, (channel, self.id), (user, &self.name))? == self.on {
                Some(Refusal::NothingToChange(self.id))
            } else if self.on && !has_place()? {
                Some(Refusal::TooManyReactions(self.id))
            } else {
                None
            })
        })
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
        Ok(self.check(store, user)?.map(|message| message.place.channel))
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        let Ok(message) = self.check(turn.store, turn.user)? else { return Ok(Outcome::Aborted) };
        let Self { id, name, on, .. } = self;
        let channel = message.place.channel.clone();
        let Some(left) = reactions::set(turn.store, (&channel, *id), (turn.user, name, *on))? else {
            return Ok(Outcome::Aborted);
        };
        if left.is_news {
            message.note_reactions(turn.store, *id, left.has_any);
            turn.tell(Change::MessageReacted { channel, id: *id, name: name.clone(), on: *on });
        }
        edits::outcome(turn, *id)
    }
}
