//! Begin a private channel or a direct conversation.

use super::{Examined, Operation};
use crate::conversations::DIRECT_MAX;
use crate::{
    Change, Changes, ChannelName, Context, Details, Failure, Label, Outcome, Refusal, Result, UserName, accounts,
    channels, conversations, require,
};
use serde::{Deserialize, Serialize};

/// The initial state of a conversation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Opening {
    /// For a private channel.
    pub title: Option<Label>,
    /// The members, sorted. The caller is one of them.
    pub members: Vec<UserName>,
}

/// Creates a private conversation. If the direct conversation exists already, it is returned.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OpenConversation {
    /// Chosen by the gateway: random for a private channel, derived from the members for a direct conversation.
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub opening: Box<Opening>,
}

impl Operation for OpenConversation {
    const NAME: &'static str = "open_conversation";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        let title = self.opening.title.as_ref().map_or("", Label::as_str);
        let members: Vec<_> = self.opening.members.iter().map(UserName::as_str).collect();
        [&b"o"[..], title.as_bytes(), b"\0", members.join("\0").as_bytes()].concat()
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let (channel, members) = (self.channel.clone(), &self.opening.members);
        require(accounts::is_closed(store)?, Refusal::ClusterOpen)?;
        for member in members {
            accounts::require_active(store, member)?;
        }
        let is_new = channels::find(store, &channel)?.is_none();
        let fits = channel.is_private()
            && members.contains(user)
            && members.is_sorted_by(|one, next| one < next)
            && if channel.is_direct() { members.len() <= DIRECT_MAX } else { is_new };
        if fits { Ok(channel) } else { Err(Refusal::ChannelNotFound(channel).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.examine(context.store, context.user)?;
        let (channel, created) = channels::find_or_create(context.store, &self.channel, context.user, context.at)?;
        if created {
            let Opening { title, members } = &*self.opening;
            members.iter().for_each(|member| conversations::add_member(context.store, &self.channel, member));
            let details = Details { title: title.clone(), ..Details::default() };
            conversations::put_details(context.store, &self.channel, &details);
            context.emit(Change::ConversationOpened { channel: self.channel.clone(), members: members.clone() });
        }
        Ok(Outcome::Channel { channel, created })
    }
}
