//! Set or remove an attribute of a conversation.

use crate::channels::attributes::ChannelAttribute;
use crate::channels::{conversations, renames};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// In a cluster with accounts, this needs the creator, or an admin who may read the conversation. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetChannelAttribute {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub attribute: Box<ChannelAttribute>,
}

impl Operation for SetChannelAttribute {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn content_since(&self) -> u16 {
        self.attribute.since()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetChannelAttribute", self)
    }

    fn right(&self) -> Right<'_> {
        if matches!(*self.attribute, ChannelAttribute::ReadOnly(_)) { Right::Admin } else { Right::Write }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_changeable(store, &self.channel, user)?;
        let is_derived =
            matches!(*self.attribute, ChannelAttribute::BookmarkedAt(_) | ChannelAttribute::MadePrivate(_));
        require(!is_derived, Refusal::TokenTooWeak)?;
        if let ChannelAttribute::Name(Some(name)) = &*self.attribute {
            renames::require_free(store, name, &self.channel)?;
        }
        let is_read_only = matches!(*self.attribute, ChannelAttribute::ReadOnly(_));
        require(!(is_read_only && self.channel.is_direct()), Refusal::MembersFixed)?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = self.validate(context.store, context.user)?;
        let mut attributes = conversations::attributes(context.store, &channel)?;
        let mut attribute = (*self.attribute).clone();
        if let ChannelAttribute::Name(name) = &mut attribute {
            name.take_if(|name| *name == channel);
            if let Some(name) = name
                && renames::key_of(context.store, name)? != channel
            {
                context.store.put(keys::name_taken(name), encode(&context.at));
                context.store.put(keys::further_name(name), encode(&channel));
            }
        }
        if attributes.set(attribute) {
            if let ChannelAttribute::Purpose(purpose) = &*self.attribute {
                attributes.purpose_set = purpose.as_ref().map(|_| (context.user.clone(), context.at).into());
            }
            conversations::put_attributes(context.store, &channel, &attributes);
            context.hints.forget_channel(&channel); // The channel may be read-only now.
            context.emit(Change::of_channel(channel, self.attribute.edit()));
        }
        Ok(context.done())
    }
}
