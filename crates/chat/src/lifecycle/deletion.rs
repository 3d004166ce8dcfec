//! Deletes a channel, and restores it. Its messages, members and names stay until it is erased (`erasure.rs`).

use crate::channels::{conversations, memberships, renames};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::restrictions::{self, Deletion, DeletionStage, Restriction};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::audit::ChannelAct;
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::{ChannelUse, Refusal};
use crate::types::time::Timestamp;
use crate::{accounts, channels};
use serde::{Deserialize, Serialize};

/// Whether an admin could see this channel if it were not deleted. An operator sees all.
pub(super) fn is_in_charge(store: &Overlay<'_>, channel: &ChannelName, admin: &UserName) -> Result<bool> {
    Ok(*admin == UserName::operator()
        || !restrictions::is_private(store, channel)?
        || conversations::is_member(store, channel, admin)?)
}

/// Hides a channel from everybody. It needs an admin who may read the channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteChannel {
    pub channel: ChannelName,
}

impl Operation for DeleteChannel {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"DeleteChannel", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let channel = &self.channel;
        accounts::require_accounts(store)?;
        let is_allowed = is_in_charge(store, &renames::key_of(store, channel)?, user)?;
        require(is_allowed, Refusal::ChannelNotFound(channel.clone()))?;
        channels::require_known(store, channel)?;

        require(!channel.is_direct(), Refusal::ChannelInUse(ChannelUse::Direct))?;
        super::require_unused(store, channel)?;
        Ok(channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = self.validate(context.store, context.user)?;

        // The later of the two times counts, so that a clock that is wrong for a while cannot shorten the 30 days.
        let at = context.at.max(context.wall);
        let deletion = Some(Deletion { at, by: context.user.clone(), stage: DeletionStage::Restorable });
        let restriction = Restriction { deletion, ..restrictions::of(context.store, &channel)? };
        restrictions::put(context.store, &channel, &restriction, context.at);
        context.store.put(keys::removed(&channel), Vec::new());

        super::record(context, &channel, ChannelAct::Deleted)?;
        context.emit(Change::ChannelDeleted { channel });
        Ok(context.done())
    }
}

/// Brings a deleted channel back as it was. Any of its names counts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RestoreChannel {
    pub channel: ChannelName,
}

impl Operation for RestoreChannel {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"RestoreChannel", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let key = renames::key_of(store, &self.channel)?;
        let is_allowed = restrictions::of(store, &key)?.is_restorable() && is_in_charge(store, &key, user)?;
        require(is_allowed, Refusal::ChannelNotFound(self.channel.clone()))?;
        Ok(key)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = self.validate(context.store, context.user)?;
        undelete(context.store, &channel, context.at)?;
        super::record(context, &channel, ChannelAct::Restored)?;

        let change = if restrictions::is_private(context.store, &channel)? {
            Change::ConversationOpened { members: memberships::all_members(context.store, &channel)?, channel }
        } else {
            Change::ChannelCreated { channel }
        };
        context.emit(change);
        Ok(context.done())
    }
}

pub(crate) fn undelete(store: &mut Overlay<'_>, channel: &ChannelName, at: Timestamp) -> Result<()> {
    let restriction = Restriction { deletion: None, ..restrictions::of(store, channel)? };
    restrictions::put(store, channel, &restriction, at);
    store.delete(keys::removed(channel));
    Ok(())
}
