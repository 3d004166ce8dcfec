//! Remove an empty channel.

use super::{Examined, Operation, channel_request};
use crate::{
    Change, Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, UserName, accounts, channels,
    conversations, keys, messages, require,
};
use serde::{Deserialize, Serialize};

/// Removes a channel that has never had a message, for instance one whose name was mistyped. Posting to it or creating it brings it
/// back.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemoveChannel {
    pub channel: ChannelName,
}

impl Operation for RemoveChannel {
    const NAME: &'static str = "remove_channel";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"r", &self.channel, "")
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let found = conversations::require_visible(store, &self.channel, user)?;
        require(found.created_by == *user || accounts::may_manage(store, user)?, Refusal::AdminNeeded)?;
        require(!messages::has_any(store.kv(), &self.channel)?, Refusal::ChannelNotEmpty(found.name))?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let Self { channel: name } = self;
        // An operation before this one may have removed the channel, or posted to it.
        let is_used = context.messages.has(name) || messages::has_any(context.store.kv(), name)?;
        let Some(channel) = channels::find(context.store, name)?.filter(|_| !is_used) else {
            return Ok(Outcome::Aborted);
        };
        context.store.put(keys::removed(name), Vec::new()); // The channel's record stays.
        context.store.delete(keys::details(name)); // A restored channel has no title, and is not archived.
        context.hints.forget_channel(name);
        context.emit(Change::ChannelRemoved { channel: name.clone() });
        Ok(Outcome::Channel { channel, created: false })
    }
}
