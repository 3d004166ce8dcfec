//! A change of password that keeps the ways to ring its person.

use crate::accounts::ops::{Devices, SetPassword, set_password};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};

/// Like [`SetPassword`], for a person who has seen the list of their devices, and wants to keep them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetPasswordKeepingDevices {
    /// Boxed to keep `Action` small.
    pub set: Box<SetPassword>,
}

impl Operation for SetPasswordKeepingDevices {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        b"SetPasswordKeepingDevices".to_vec()
    }

    fn right(&self) -> Right<'_> {
        self.set.right()
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.set.validate(store, user)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        set_password(context, &self.set.password, Devices::Kept)
    }
}
