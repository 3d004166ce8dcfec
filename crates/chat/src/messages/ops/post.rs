//! Post a message.

use crate::channels;
use crate::channels::{conversations, renames, titles};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated, channel_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::model::Message;
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::notes::Note;
use crate::types::old_rule::OldRule;
use crate::types::people::Reach;
use serde::{Deserialize, Serialize};

/// The result of a post.
pub struct PostedMessage {
    pub(crate) message: Message,
    pub(crate) notes: Vec<Note>,
    /// Whether the post created its channel.
    pub(crate) is_first: bool,
}

/// The timestamp of the operation becomes the message id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Post {
    pub channel: ChannelName,
    pub text: Text,
    /// Whether to create a missing channel, if `titles::require_creatable` allows that. It comes from the gateway's
    /// setting `channels.create_on_post`, so `request_identity` omits it.
    pub create_channel: bool,
}

impl Post {
    /// Returns whether the post is allowed regardless of memberships and roles, which may change.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<bool, Failure> {
        let is_in_reach = !self.channel.is_generated()
            && reach::of(store, user)? == Reach::Team
            && restrictions::of(store, &self.channel)?.is_open();
        // A public channel need not exist if the post creates it.
        if !(self.create_channel && is_in_reach && renames::key_of(store, &self.channel)? == self.channel) {
            conversations::require_visible(store, &self.channel, user)?;
        }
        conversations::require_unarchived(store, &self.channel)?;
        Ok(!conversations::check_read_only(store, &self.channel, user)? && is_in_reach)
    }
}

impl Operation for Post {
    type Output = PostedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn text_bytes(&self) -> usize {
        self.text.as_str().len()
    }

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"p", &self.channel, self.text.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.channel)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.check(store, user).map(|_| self.channel.clone())
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        let channel = self.validate(store, user)?;
        if self.create_channel && channels::find(store, &channel)?.is_none() {
            titles::require_creatable(store, &channel, user, version)?;
        }
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<PostedMessage, Failure> {
        context.require_newest()?;
        let Self { channel, text, create_channel } = self;
        let mut is_first = false;
        if !context.hints.allows_post(channel, context.user) {
            let is_open_to_all = self.check(context.store, context.user)?;
            if *create_channel && !channel.is_generated() {
                let (_, created) = channels::find_or_create(context, channel, context.user)?;
                is_first = created && !context.replays(OldRule::NoFirstMessages);
            }
            if is_open_to_all {
                context.hints.saw_post(channel, context.user);
            }
        }
        context.emit(Change::MessagePosted { channel: channel.clone(), is_first });
        context.messages.add(channel, (context.at, context.user.as_str(), text.as_str()));
        let id = context.at;
        let channel = channel.clone();
        let user = context.user.clone();
        let text = text.clone();
        let message = Message { id, channel, user, text, starred_by: Vec::new() };
        Ok(PostedMessage { message, notes: Vec::new(), is_first })
    }
}
