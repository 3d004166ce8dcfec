//! Makes a public channel private, deletes a channel, restores it, and erases it.
//!
//! All but the erasure only change the channel's `Restriction` (`request/restrictions.rs`), which every read asks for. So
//! they take effect at once, and their cost does not depend on the number of messages.

mod deletion;
mod erasure;
mod privacy;
pub mod reads;

pub(crate) use deletion::undelete;
pub use deletion::{DeleteChannel, RestoreChannel};
pub use erasure::EraseChannel;
pub(crate) use erasure::{due_for_erasure, erase_some, is_due_for_erasure};
pub use privacy::MakePrivate;

use crate::accounts::audit;
use crate::request::context::Context;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::audit::{AccountChange, ChannelAct};
use crate::types::names::ChannelName;
use crate::types::refusal::{ChannelUse, Refusal};
use crate::{groups, on_call, team};

/// Refuses a channel whose loss would keep alerts from people, or break the welcome of new members.
fn require_unused(store: &Overlay<'_>, channel: &ChannelName) -> Result<(), Failure> {
    let found = if on_call::uses_channel(store, channel)? {
        Some(ChannelUse::OnCall)
    } else if team::stored(store)?.default_channels.contains(channel) {
        Some(ChannelUse::TeamDefault)
    } else {
        let group = groups::all(store)?.into_iter().find(|group| group.channels.contains(channel));
        group.map(|group| ChannelUse::GroupDefault(group.handle))
    };
    found.map_or(Ok(()), |found| Err(Refusal::ChannelInUse(found).into()))
}

fn record(context: &mut Context<'_, '_, '_>, channel: &ChannelName, act: ChannelAct) -> Result<()> {
    context.hints.forget_channel(channel);
    audit::add(context, AccountChange::Channel { channel: channel.clone(), act })
}

#[cfg(test)]
mod tests;
