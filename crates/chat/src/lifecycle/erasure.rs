//! Erases a deleted channel in steps, because nothing else is applied during a step.
//!
//! The retention job begins after 30 days, and `lockstep erase` earlier. The job also finishes an erasure that has begun.

use crate::channels::conversations::{self, Details};
use crate::channels::memberships;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::restrictions::{self, Deletion, DeletionStage, Restriction};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode};
use crate::table::{blocks, keys};
use crate::types::audit::ChannelAct;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, calls, channels, messages, system_messages};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Roughly how many messages one step removes.
const STEP_MESSAGES: usize = 1_000;

/// One step of the erasure of a deleted channel, which can then no longer be restored. It is refused once nothing is left.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EraseChannel {
    pub channel: ChannelName,
}

impl Operation for EraseChannel {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"EraseChannel", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let has_data = restrictions::of(store, &self.channel)?.unfinished_deletion().is_some();
        require(has_data, Refusal::ChannelNotFound(self.channel.clone()))?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        erase_some(context, &self.channel)?;
        Ok(context.done())
    }
}

fn is_due(restriction: &Restriction, now: Timestamp) -> bool {
    let is_over = |deletion: &Deletion| deletion.stage == DeletionStage::Erasing || deletion.restorable_until() <= now;
    restriction.unfinished_deletion().is_some_and(is_over)
}

pub(crate) fn due_for_erasure(store: &Overlay<'_>, now: Timestamp) -> Result<Vec<ChannelName>> {
    let all = restrictions::all(store)?.by_channel.into_iter();
    Ok(all.filter(|(_, restriction)| is_due(restriction, now)).map(|(channel, _)| channel).collect())
}

pub(crate) fn is_due_for_erasure(store: &Overlay<'_>, channel: &ChannelName, now: Timestamp) -> Result<bool> {
    Ok(is_due(&restrictions::of(store, channel)?, now))
}

/// One step.
pub(crate) fn erase_some(context: &mut Context<'_, '_, '_>, channel: &ChannelName) -> Result<()> {
    let store = &mut *context.store;
    let kv = store.kv();
    for block in blocks::old_blocks(kv, channel, Timestamp(u64::MAX), &BTreeSet::new(), Ok, STEP_MESSAGES)? {
        for (id, _) in blocks::remove_block(store, &block)? {
            messages::remove_records(store, (channel, id))?;
        }
    }

    // `newest` does not see this entry's changes, and the oldest messages go first.
    let has_stored =
        blocks::newest(kv, channel, None)?.map(|id| blocks::find_block(store, id)).transpose()?.flatten().is_some();
    let is_finished = !has_stored && context.messages.last(channel).is_none();
    if is_finished {
        finish(context, channel)?;
    }

    let mut restriction = restrictions::of(context.store, channel)?;
    let stage = if is_finished { DeletionStage::Erased } else { DeletionStage::Erasing };
    if let Some(deletion) = &mut restriction.deletion
        && std::mem::replace(&mut deletion.stage, stage) != stage
    {
        restrictions::put(context.store, channel, &restriction, context.at);
    }
    Ok(())
}

/// The channel's own record is only set aside, because events and the answers to repeated requests still refer to it.
fn finish(context: &mut Context<'_, '_, '_>, channel: &ChannelName) -> Result<()> {
    for webhook in accounts::webhooks_of(context.store, channel)? {
        accounts::revoke(context.store, &webhook.user, webhook.id)?;
    }
    if let Some(record) = channels::find_including_deleted(context.store, channel)? {
        channels::set_aside(context.store, &record);
    }
    context.store.delete(keys::removed(channel));
    calls::forget(context.store, channel)?;
    clear(context.store, channel)?;
    super::record(context, channel, ChannelAct::Erased)
}

/// Removes the members, the further names, the system messages and the properties, so that a later channel with this key inherits nothing.
fn clear(store: &mut Overlay<'_>, channel: &ChannelName) -> Result<()> {
    for member in memberships::all_members(store, channel)? {
        memberships::remove_member(store, channel, &member)?;
    }
    for (key, value) in store.pairs(&Family::FurtherName.range())? {
        if decode::<ChannelName>(&key, &value)? == *channel {
            store.delete(key);
        }
    }

    system_messages::remove_until(store, channel, Timestamp(u64::MAX), usize::MAX)?;
    conversations::reset_details(store, channel, Details::default())?;
    store.delete(keys::details(channel)); // A reset keeps the retention period.
    Ok(())
}
