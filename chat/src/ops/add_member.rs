//! Add a member to a channel.

use super::{Examined, Operation, channel_request};
use crate::{Changes, ChannelName, Outcome, Refusal, Result, Turn, UserName, accounts, conversations};
use serde::{Deserialize, Serialize};

/// In a public channel, users can add only themselves. In a private channel, members add others.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddMember {
    pub channel: ChannelName,
    pub member: UserName,
}

impl Operation for AddMember {
    const NAME: &'static str = "add_member";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"m", &self.channel, self.member.as_str())
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let Self { channel, member } = self;
        if conversations::find(store, channel, Some(user))?.is_none() {
            return Ok(Err(Refusal::ChannelNotFound(channel.clone())));
        }
        if channel.is_direct() {
            return Ok(Err(Refusal::MembersFixed));
        }
        let is_known =
            if channel.is_private() { accounts::find_active(store, member)?.is_some() } else { member == user };
        Ok(if is_known { Ok(channel.clone()) } else { Err(Refusal::UserNotFound(member.clone())) })
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        let Self { channel, member } = self;
        if self.examine(turn.store, turn.user)?.is_err() {
            return Ok(Outcome::Aborted);
        }
        conversations::admit(turn, channel, member)
    }
}
