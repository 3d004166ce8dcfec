//! Star and unstar a message.

use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::Reader;
use crate::request::right::Right;
use crate::stars;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stars a message for the caller. A second star changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Star {
    pub id: Timestamp,
}

impl Operation for Star {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&b"s"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let channel = Reader::user(user).require_message(store, self.id)?.channel;
        let has_space = stars::user_list((&channel, self.id)).has_space_for(store, user)?;
        if has_space { Ok(channel) } else { Err(Refusal::TooManyStars(self.id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        star(context, self.id, true)
    }
}

/// Removes the caller's star, if there is one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Unstar {
    pub id: Timestamp,
}

impl Operation for Unstar {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&b"u"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(Reader::user(user).require_message(store, self.id)?.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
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
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&b"j"[..], &self.id.0.to_be_bytes(), &[u8::from(self.on)]].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let Self { id, on } = *self;
        let channel = if on { Star { id }.validate(store, user)? } else { Unstar { id }.validate(store, user)? };
        let is_change = store.has(&keys::user_star(&channel, user, id))? != on;
        if is_change { Ok(channel) } else { Err(Refusal::NothingToChange(id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        self.validate(context.store, context.user)?;
        star(context, self.id, self.on)
    }
}

/// Applies a star or an unstar.
fn star(context: &mut Context<'_, '_, '_>, id: Timestamp, starred: bool) -> Result<ChangedMessage, Failure> {
    // An operation before this one may have removed the user from the channel.
    let block = Reader::user(context.user).require_message(context.store, id)?;
    let (starred_by, is_changed) =
        stars::set(context.store, (&block.channel, id), context.user, starred)?.ok_or(Refusal::TooManyStars(id))?;
    if is_changed {
        let channel = block.channel.clone();
        context.emit(match starred {
            true => Change::MessageStarred { channel, id },
            false => Change::MessageUnstarred { channel, id },
        });
    }
    Ok(ChangedMessage { block, id, starred_by: Some(starred_by) })
}
