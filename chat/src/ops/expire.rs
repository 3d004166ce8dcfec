//! Remove the messages of a channel that are too old.

use super::{Examined, Operation, channel_request};
use crate::{Changes, ChannelName, Context, Failure, Outcome, Result, Right, UserName, files, retention};
use serde::{Deserialize, Serialize};

/// Removes a limited number of messages that are beyond the retention period at the timestamp of this operation.
/// It also removes abandoned uploads, in any channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Expire {
    pub channel: ChannelName,
}

impl Operation for Expire {
    fn request(&self) -> Vec<u8> {
        channel_request(b"K", &self.channel, "")
    }

    fn right(&self) -> Right<'_> {
        Right::Secret
    }

    /// The channel need not exist: a removed channel can have an abandoned upload.
    fn examine(&self, _: &Changes<'_>, _: &UserName) -> Examined {
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        files::remove_abandoned(context.store, context.at)?;
        retention::remove_old(context.store, &self.channel, context.at)?;
        Ok(Outcome::Done(context.at))
    }
}
