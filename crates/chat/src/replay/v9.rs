//! Cluster version 9, of release 0.2.0.

use crate::accounts;
use crate::ops::{Action, Expire};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, channel_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::retention::{self, Age};
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;

impl Action {
    /// Only admins change a channel, and nobody adds another person to a public one.
    pub(crate) fn check_rules_of_version_9(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        if let Self::ChangeChannel(change) = self {
            require(change.needs_operator() || accounts::may_manage(store, user)?, Refusal::AdminNeeded)?;
        }
        if let Self::AddMember(add) = self {
            require(add.channel.is_generated() || add.member == *user, Refusal::UserNotFound(add.member.clone()))?;
        }
        Ok(())
    }
}

impl Operation for Expire {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"K", &self.channel, "")
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        retention::expire(context, &self.channel, context.at, Age::SinceId)
    }
}
