//! Add a member to a private channel, as an operator.

use super::{Examined, Operation, channel_request};
use crate::{Changes, ChannelName, Outcome, Refusal, Result, Right, Turn, UserName, accounts, channels, conversations};
use serde::{Deserialize, Serialize};

/// The caller need not be a member. Operators use this when all members have left.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AdmitMember {
    pub channel: ChannelName,
    pub member: UserName,
}

impl Operation for AdmitMember {
    const NAME: &'static str = "admit_member";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"g", &self.channel, self.member.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Secret
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        let Self { channel, member } = self;
        Ok(if channels::find(store, channel)?.is_none() {
            Err(Refusal::ChannelNotFound(channel.clone()))
        } else if channel.is_direct() {
            Err(Refusal::MembersFixed)
        } else if accounts::find_active(store, member)?.is_none() {
            Err(Refusal::UserNotFound(member.clone()))
        } else {
            Ok(channel.clone())
        })
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        if self.examine(turn.store, turn.user)?.is_err() {
            return Ok(Outcome::Aborted);
        }
        conversations::admit(turn, &self.channel, &self.member)
    }
}
