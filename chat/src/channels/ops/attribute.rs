//! Set or remove an attribute of a conversation.

use crate::accounts;
use crate::channels::attributes::ChannelAttribute;
use crate::channels::conversations;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// In a closed cluster, this needs an admin who may read the conversation. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetChannelAttribute {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub attribute: Box<ChannelAttribute>,
}

impl Operation for SetChannelAttribute {
    type Output = Done;

    fn content_since(&self) -> u16 {
        self.attribute.since()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetChannelAttribute", self)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_visible(store, &self.channel, user)?;
        require(accounts::may_manage(store, user)?, Refusal::AdminNeeded)?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = self.validate(context.store, context.user)?;
        let mut attributes = conversations::attributes(context.store, &channel)?;
        if attributes.set((*self.attribute).clone()) {
            context
                .store
                .set(keys::channel_attributes(&channel), (!attributes.is_empty()).then(|| encode(&attributes)));
            context.emit(Change::ChannelChanged { channel });
        }
        Ok(context.done())
    }
}
