//! Remove expired messages and abandoned uploads. `mod.rs` decides which have expired.

use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, channel_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::retention::{self, Age};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Removes a limited number of messages that are beyond the retention period, and abandoned uploads in any channel.
/// Each gateway sends it periodically, as an operator, for the channels that `ReadDue` lists.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ExpireAt {
    pub channel: ChannelName,
    /// The gateway's time. Timestamps of operations never go back, so they stay ahead after a clock was wrong once.
    /// The earlier of the two counts.
    pub now: Timestamp,
}

impl Operation for ExpireAt {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"Z", &self.channel, &self.now.to_string())
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    /// The channel need not exist: a removed channel can have an abandoned upload.
    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        retention::expire(context, &self.channel, self.now.min(context.at), Age::SincePosted)
    }
}

/// The [`ExpireAt`] of cluster version 9, which only old logs hold (`replay/v9.rs`). It trusts its own timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Expire {
    pub channel: ChannelName,
}
