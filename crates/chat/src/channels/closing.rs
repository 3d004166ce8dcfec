//! The direct conversations that a user has closed. Such a conversation is hidden until it has a newer message.
//!
//! The record holds the time of closing, and readers compare it with the newest message. So a post costs no more.

use crate::channels::conversations;
use crate::channels::memberships::JOINED_MAX;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{keys, scan};
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Closes a direct conversation for the caller, or reopens it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetClosed {
    pub channel: ChannelName,
    pub is_closed: bool,
}

impl Operation for SetClosed {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetClosed", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_visible(store, &self.channel, user)?;
        require(self.channel.is_direct(), Refusal::NotDirect(self.channel.clone()))?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = self.validate(context.store, context.user)?;
        let is_closed = self.is_closed;
        let key = keys::closed_conversation(context.user, &channel);
        if is_closed || context.store.has(&key)? {
            context.store.set(key, is_closed.then(|| encode(&context.at)));
            context.emit(Change::ConversationClosed { channel, by: context.user.clone(), is_closed });
        }
        Ok(context.done())
    }
}

/// When a user closed each conversation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closings(BTreeMap<ChannelName, Timestamp>);

impl Closings {
    /// `newest` is the conversation's newest message.
    pub fn hides(&self, channel: &ChannelName, newest: Option<Timestamp>) -> bool {
        self.0.get(channel).is_some_and(|closed_at| newest < Some(*closed_at))
    }
}

/// The conversations that the caller has closed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadClosings;

impl Read for ReadClosings {
    type Output = Closings;

    const COST: Cost = Cost::Scan;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Closings, Failure> {
        let Reader::User(Some(user)) = reader else { return Ok(Closings::default()) };
        let pair = |key: &[u8], value: &[u8]| Ok((keys::name_of(key, 2, ChannelName::new)?, decode(key, value)?));
        let all = scan::take(store.kv(), &keys::closed_conversations(user), (JOINED_MAX, Direction::Forward), pair)?;
        Ok(Closings(all.into_iter().collect()))
    }
}
