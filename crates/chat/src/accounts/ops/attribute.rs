//! Set or remove an attribute of an account.

use crate::accounts;
use crate::accounts::attributes::{self, AccountAttribute};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// The attribute's rules say whether the caller must be an admin. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetAccountAttribute {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub attribute: Box<AccountAttribute>,
}

impl Operation for SetAccountAttribute {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn content_since(&self) -> u16 {
        self.attribute.since()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetAccountAttribute", self)
    }

    fn right(&self) -> Right<'_> {
        if self.attribute.rules().needs_admin { Right::Admin } else { Right::OwnerOrAdmin(&self.user) }
    }

    /// The account may be disabled, as the accounts of imported bots are.
    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_known(store, &self.user)?;
        // No gateway sends such an attribute, so it has no refusal of its own.
        require(!self.attribute.has_own_operation(), Refusal::AdminNeeded)?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let end = matches!(*self.attribute, AccountAttribute::Status(_)).then_some(AccountAttribute::StatusUntil(None));
        attributes::set(context, &self.user, [(*self.attribute).clone()].into_iter().chain(end))?;
        Ok(context.done())
    }
}
