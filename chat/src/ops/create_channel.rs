//! Create a channel.

use super::{Examined, Operation, channel_request};
use crate::{Change, Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, UserName, channels};
use serde::{Deserialize, Serialize};

/// Creates a channel. If it exists, nothing changes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CreateChannel {
    pub channel: ChannelName,
}

impl Operation for CreateChannel {
    const NAME: &'static str = "create_channel";
    const SINCE: u16 = 8;

    fn request(&self) -> Vec<u8> {
        channel_request(b"c", &self.channel, "")
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, _: &Changes<'_>, _: &UserName) -> Examined {
        let channel = self.channel.clone();
        if channel.is_private() { Err(Refusal::ChannelNotFound(channel).into()) } else { Ok(channel) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let (channel, created) = channels::find_or_create(context.store, &self.channel, context.user, context.at)?;
        if created {
            context.emit(Change::ChannelCreated { channel: self.channel.clone() });
        }
        Ok(Outcome::Channel { channel, created })
    }
}
