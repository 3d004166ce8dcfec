//! Vote in a poll, or close it.

use crate::channels::conversations;
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, MessageToChange, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::overlay::{Overlay, encode};
use crate::types::names::UserName;
use crate::types::polls::{Poll, PollRefusal, PollVote, VOTERS_MAX};
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use crate::{accounts, polls};
use serde::{Deserialize, Serialize};

/// Replaces the caller's vote. An empty one takes it back. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Vote {
    pub id: Timestamp,
    pub chosen: PollVote,
}

impl Vote {
    /// Also returns the user's present vote.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<(MessageToChange, Poll, PollVote), Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        let poll = polls::require_poll(self.id, &message.notes)?;
        conversations::require_unarchived(store, &message.block.channel)?;
        require(poll.closed_at.is_none(), Refusal::Poll(PollRefusal::Closed))?;
        require(poll.terms.allows(self.chosen), Refusal::Poll(PollRefusal::Choice))?;

        let old = polls::vote_of(store, (&message.block.channel, self.id), user)?;
        let is_new = old.is_empty() && !self.chosen.is_empty();
        require(!is_new || poll.voters < VOTERS_MAX, Refusal::TooManyKept(Kept::Voters))?;
        Ok((message, poll, old))
    }
}

impl Operation for Vote {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"Vote", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.0.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let Self { id, chosen } = *self;
        let (message, mut poll, old) = self.check(context.store, context.user)?;

        if chosen != old {
            let key = polls::key((&message.block.channel, id), context.user);
            context.store.set(key, (!chosen.is_empty()).then(|| encode(&chosen)));
            poll.count(context.user, old, chosen);
            polls::publish(context, id, &message, poll);
        }
        Ok(ChangedMessage { block: message.block, id, starred_by: None })
    }
}

/// Ends the voting for good. It needs the author, or an admin who sees the message. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClosePoll {
    pub id: Timestamp,
}

impl ClosePoll {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        polls::require_poll(self.id, &message.notes)?;
        require(message.author == *user || accounts::is_admin(store, user)?, Refusal::Poll(PollRefusal::NotAuthor))?;
        Ok(message)
    }
}

impl Operation for ClosePoll {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ClosePoll", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let message = self.check(context.store, context.user)?;
        polls::close(context, self.id, &message);
        Ok(ChangedMessage { block: message.block, id: self.id, starred_by: None })
    }
}
