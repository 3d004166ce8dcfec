//! Remove a member from a channel.

use super::{Examined, Operation, channel_request};
use crate::{
    Change, Changes, ChannelName, Context, Failure, Outcome, Refusal, Result, UserName, accounts, conversations,
    require,
};
use serde::{Deserialize, Serialize};

/// Every member may leave. Removing another member needs an admin who may read the channel, or the creator of a private
/// channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemoveMember {
    pub channel: ChannelName,
    pub member: UserName,
}

impl Operation for RemoveMember {
    const NAME: &'static str = "remove_member";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"n", &self.channel, self.member.as_str())
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let Self { channel, member } = self;
        let found = conversations::require_visible(store, channel, user)?;
        require(!channel.is_direct(), Refusal::MembersFixed)?;
        let is_creator = channel.is_private() && found.created_by == *user;
        let may_remove = member == user || is_creator || accounts::is_admin(store, user)?;
        if may_remove { Ok(channel.clone()) } else { Err(Refusal::AdminNeeded.into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let Self { channel, member } = self;
        self.examine(context.store, context.user)?;
        if conversations::is_member(context.store, channel, member)? {
            conversations::remove_member(context.store, channel, member);
            context.emit(Change::MemberRemoved { channel: channel.clone(), member: member.clone() });
        }
        Ok(Outcome::Done(context.at))
    }
}
