//! Add a member to a private channel, as an operator.

use super::{Examined, Operation, channel_request};
use crate::{
    Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, UserName, accounts, channels,
    conversations, require,
};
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
        channels::require_known(store, &self.channel)?;
        require(!self.channel.is_direct(), Refusal::MembersFixed)?;
        accounts::require_active(store, &self.member)?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.examine(context.store, context.user)?;
        conversations::admit(context, &self.channel, &self.member)
    }
}
