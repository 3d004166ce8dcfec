//! Record how far a user has read a conversation.

mod batch;

pub use crate::channels::positions::StoredPosition;
pub use crate::types::refusal::RefusedMove;
pub use batch::{MOVES_MAX, MoveResult, PositionMove, StorePositions, StoredMoves};

use crate::channels::{conversations, positions, require_granted};
use crate::inbox::{group_mentions, mentions};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, channel_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach::Reader;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Sets the caller's read position to message `id`. The position may move back, to mark messages as unread.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MarkRead {
    pub channel: ChannelName,
    pub id: Timestamp,
}

impl MarkRead {
    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        require_granted(store, reader, &self.channel)
    }
}

impl Operation for MarkRead {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"f", &self.channel, &self.id.to_string())
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    /// Locks the accounts instead of the conversation, so that writes to the conversation need not wait.
    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_visible(store, &self.channel, user)?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        move_position(context, context.user, &self.channel, self.id)?;
        Ok(context.done())
    }
}

/// An unchanged position keeps its revision, and emits nothing. Checks no access.
fn move_position(
    context: &mut Context<'_, '_, '_>,
    reader: &UserName,
    channel: &ChannelName,
    id: Timestamp,
) -> Result<StoredPosition> {
    // A position in the future would hide later messages from the inbox.
    let id = if context.replays(OldRule::NoInbox) { id } else { id.min(context.at) };
    let before = match positions::of(context.store, reader, channel)? {
        Some(stored) if stored.id == id => return Ok(stored),
        stored => stored.map(|stored| stored.id),
    };

    if !context.replays(OldRule::NoInbox) {
        mentions::keep_old_replies(context.store, reader, channel, (before, id))?;
    }
    if !context.replays(OldRule::NoGroups) && group_mentions::may_exist_after(context.store, channel, before)? {
        group_mentions::follow_passed_replies(context.store, reader, channel, (before, id))?;
    }

    context.emit_by(reader, Change::ConversationRead { channel: channel.clone(), reader: reader.clone(), id });
    Ok(positions::put(context, reader, channel, id))
}

#[cfg(test)]
mod tests;
