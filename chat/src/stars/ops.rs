//! Star and unstar a message.

use super::{Operation, Validated};
use crate::{
    Change, Context, Failure, Message, Outcome, Overlay, Refusal, Result, Timestamp, UserName, keys, messages, notes,
    stars,
};
use serde::{Deserialize, Serialize};

/// Stars a message for the caller. A second star changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Star {
    pub id: Timestamp,
}

impl Operation for Star {
    const RETURNS_STORED_MESSAGE: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        [&b"s"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let channel = messages::require_visible(store, self.id, user)?.channel;
        let has_room = stars::user_list((&channel, self.id)).has_room_for(store, user)?;
        if has_room { Ok(channel) } else { Err(Refusal::TooManyStars(self.id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        star(context, self.id, true)
    }
}

/// Removes the caller's star, if there is one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Unstar {
    pub id: Timestamp,
}

impl Operation for Unstar {
    const RETURNS_STORED_MESSAGE: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        [&b"u"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(messages::require_visible(store, self.id, user)?.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        star(context, self.id, false)
    }
}

/// Like [`Star`] or [`Unstar`], but refused if it would change nothing. Slack's clients expect this.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeStar {
    pub id: Timestamp,
    pub on: bool,
}

impl Operation for ChangeStar {
    const RETURNS_STORED_MESSAGE: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        [&b"j"[..], &self.id.0.to_be_bytes(), &[u8::from(self.on)]].concat()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let Self { id, on } = *self;
        let channel = if on { Star { id }.validate(store, user)? } else { Unstar { id }.validate(store, user)? };
        let is_change = store.has(&keys::user_star(&channel, user, id))? != on;
        if is_change { Ok(channel) } else { Err(Refusal::NothingToChange(id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.validate(context.store, context.user)?;
        star(context, self.id, self.on)
    }
}

/// Applies a star or an unstar, and returns the updated message.
fn star(context: &mut Context<'_, '_, '_>, id: Timestamp, starred: bool) -> Result<Outcome, Failure> {
    // An operation before this one may have removed the user from the channel.
    let block = messages::require_visible(context.store, id, context.user)?;
    let (starred_by, is_changed) =
        stars::set(context.store, (&block.channel, id), context.user, starred)?.ok_or(Refusal::TooManyStars(id))?;
    if is_changed {
        let channel = block.channel.clone();
        context.emit(match starred {
            true => Change::MessageStarred { channel, id },
            false => Change::MessageUnstarred { channel, id },
        });
    }
    let message = messages::read_at(context.store, &block, id)?;
    Ok(notes::add_to_outcome(context.store, Outcome::Message(Message { starred_by, ..message }))?)
}
