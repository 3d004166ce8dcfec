//! Add a member to a channel.

use super::{Examined, Operation, channel_request};
use crate::{
    Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, UserName, accounts, conversations, require,
};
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
        conversations::require_visible(store, &self.channel, user)?;
        require(!self.channel.is_direct(), Refusal::MembersFixed)?;
        let Self { channel, member } = self;
        let is_known =
            if channel.is_private() { accounts::find_active(store, member)?.is_some() } else { member == user };
        require(is_known, Refusal::UserNotFound(member.clone()))?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.examine(context.store, context.user)?;
        conversations::admit(context, &self.channel, &self.member)
    }
}
