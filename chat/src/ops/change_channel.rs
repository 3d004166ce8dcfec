//! Change the title or the topic of a channel, or archive it.

use super::{Examined, Operation};
use crate::changes::encode;
use crate::{
    Change, Changes, ChannelChange, ChannelName, Context, Failure, Outcome, Refusal, Result, Right, UserName, accounts,
    channels, conversations, require,
};
use serde::{Deserialize, Serialize};

/// Changes the details of a channel. In a closed cluster, this needs an admin who may read the channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeChannel {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub change: Box<ChannelChange>,
}

impl ChangeChannel {
    /// Whether the change needs an operator. An operator need not be a member.
    fn needs_operator(&self) -> bool {
        matches!(*self.change, ChannelChange::Kept(_))
    }
}

impl Operation for ChangeChannel {
    const NAME: &'static str = "change_channel";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        [&b"h"[..], self.channel.as_str().as_bytes(), b"\0", &encode(&self.change)].concat()
    }

    fn right(&self) -> Right<'_> {
        if self.needs_operator() { Right::Secret } else { Right::Write }
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        if self.needs_operator() {
            channels::require_known(store, &self.channel)?;
        } else {
            conversations::require_visible(store, &self.channel, user)?;
            require(accounts::may_manage(store, user)?, Refusal::AdminNeeded)?;
        }
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.examine(context.store, context.user)?;
        let mut details = conversations::details(context.store, &self.channel)?;
        details.change(&self.change);
        conversations::put_details(context.store, &self.channel, &details);
        context.hints.forget_channel(&self.channel); // The channel may be archived now.
        context.emit(Change::ChannelChanged { channel: self.channel.clone() });
        Ok(Outcome::Done(context.at))
    }
}
