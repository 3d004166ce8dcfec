//! The team's one link with which people make their own accounts.
//!
//! The store has only a nonce. Gateways derive the link from it and from the cluster's secret, and check its end.

use crate::accounts::{self, Record, audit};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys::JOIN_LINK;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::names::{ChannelName, Password, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct JoinLink {
    pub nonce: [u8; 16],
    /// By a gateway's clock.
    pub created_at: Timestamp,
    pub days: u16,
    pub uses: u32,
    pub uses_max: u32,
}

/// Also runs when somebody who may know the link loses an account or a role, and after a restore.
pub(crate) fn end(context: &mut Context<'_, '_, '_>) -> Result<()> {
    if context.store.has(JOIN_LINK)? {
        context.store.delete(JOIN_LINK.to_vec());
        audit::add(context, AccountChange::JoinLinkSet { is_on: false })?;
    }
    Ok(())
}

/// Replaces or ends the link.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetJoinLink {
    pub link: Option<Box<JoinLink>>,
}

impl Operation for SetJoinLink {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetJoinLink", &self.link.as_ref().map(|link| (link.days, link.uses_max)))
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        match &self.link {
            Some(link) => {
                context.store.put(JOIN_LINK.to_vec(), encode(link));
                audit::add(context, AccountChange::JoinLinkSet { is_on: true })?;
            }
            None => end(context)?,
        }
        Ok(context.done())
    }
}

/// Makes the caller's account, and counts one use of the link.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UseJoinLink {
    /// Of the link that the gateway has checked.
    pub nonce: [u8; 16],
    /// Hashed by the gateway.
    pub password: Password,
}

impl UseJoinLink {
    fn usable(&self, store: &Overlay<'_>, user: &UserName) -> Result<JoinLink, Failure> {
        let link =
            store.read::<JoinLink>(JOIN_LINK)?.filter(|link| link.nonce == self.nonce && link.uses < link.uses_max);
        let link = link.ok_or(Refusal::JoinLinkEnded)?;
        require(*user != UserName::operator(), Refusal::HandleReserved(user.clone()))?;
        require(accounts::find(store, user)?.is_none(), Refusal::UserExists(user.clone()))?;
        Ok(link)
    }
}

impl Operation for UseJoinLink {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"UseJoinLink", &self.nonce)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.usable(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user.clone();
        let link = self.usable(context.store, context.user)?;
        context.store.put(JOIN_LINK.to_vec(), encode(&JoinLink { uses: link.uses + 1, ..link }));
        accounts::put(
            context.store,
            &user,
            &Record { password: Some(self.password.clone()), ..Record::new(context.at, false) },
        );
        audit::add_and_emit(context, AccountChange::Added { user, is_admin: false })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadJoinLink;

impl Read for ReadJoinLink {
    type Output = Option<JoinLink>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<JoinLink>, Failure> {
        Ok(store.read(JOIN_LINK)?)
    }
}
