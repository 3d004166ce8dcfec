//! Note how far a user has read a conversation.

use super::{Examined, Operation, channel_request};
use crate::changes::encode;
use crate::{Change, Changes, ChannelName, Failure, Outcome, Result, Timestamp, Turn, UserName, conversations, keys};
use serde::{Deserialize, Serialize};

/// Sets the caller's read position to message `id`. The position may move back, to mark messages as unread.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MarkRead {
    pub channel: ChannelName,
    pub id: Timestamp,
}

impl Operation for MarkRead {
    const NAME: &'static str = "mark_read";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"f", &self.channel, &self.id.to_string())
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    /// Locks the accounts instead of the conversation, so that writes to the conversation need not wait.
    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        conversations::require_visible(store, &self.channel, user)?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let Self { channel, id } = self;
        self.examine(turn.store, turn.user)?;
        let key = keys::position(turn.user, channel);
        if turn.store.read(&key)? != Some(*id) {
            turn.store.put(key, encode(id));
            turn.tell(Change::ConversationRead { channel: channel.clone(), reader: turn.user.clone(), id: *id });
        }
        Ok(Outcome::Done(turn.at))
    }
}
