//! Remove imported messages, and separate a conversation from its source. The rules are in `imports/undo.rs`.

use crate::channels::conversations::{self, Details};
use crate::channels::memberships;
use crate::imports::ops::IMPORT_ITEMS_MAX;
use crate::imports::ops::Imported;
use crate::imports::records::{self, ImportProgress};
use crate::imports::{require_imported, undo};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{channels, on_call};
use serde::{Deserialize, Serialize};

/// Removes imported messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UndoImport {
    pub channel: ChannelName,
    /// The times of the messages at their source. Replies come before the first message of their thread.
    pub posted_at: Box<[Timestamp]>,
    /// Whether another conversation has copies of the messages, with the edits that were made here.
    pub is_copied: bool,
}

impl Operation for UndoImport {
    type Output = Imported;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// The work is in the stored messages, so they count with an assumed size.
    fn text_bytes(&self) -> usize {
        self.posted_at.len() * 256
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"I", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_imported(store, &self.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Imported, Failure> {
        let (channel, mut count) = (self.validate(context.store, context.user)?, 0);
        for at in self.posted_at.iter().take(IMPORT_ITEMS_MAX) {
            count += u32::from(undo::message(context, &channel, *at, self.is_copied)?);
        }
        if count > 0 {
            context.emit(Change::MessagesImported { channel });
        }
        Ok(Imported { count })
    }
}

/// Separates a conversation from its source. Removes it if an import has created it, and it has no messages and no
/// on-call team now.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReleaseImport {
    pub channel: ChannelName,
    /// Only removes the conversation. The next import restores it, with its privacy, its members and its deletions.
    pub keeps_source: bool,
}

impl ReleaseImport {
    fn source(&self, store: &Overlay<'_>) -> Result<Label, Failure> {
        store.read(&keys::origin(&self.channel))?.ok_or_else(|| Refusal::ChannelNotFound(self.channel.clone()).into())
    }
}

impl Operation for ReleaseImport {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"J", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.source(store).map(|_| self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let (channel, target) = (&self.channel, keys::import_of(&self.source(context.store)?));
        let progress = context.store.read(&records::progress(channel))?.unwrap_or(ImportProgress::UNKNOWN);
        if !self.keeps_source {
            if context.store.read::<ChannelName>(&target)?.as_ref() == Some(channel) {
                context.store.delete(target);
            }
            context.store.delete(records::progress(channel));
            context.store.delete(keys::origin(channel));
        }
        let is_unused = context.last_message(channel)?.is_none() && !on_call::uses_channel(context.store, channel)?;
        if progress.is_created && is_unused && channels::find(context.store, channel)?.is_some() {
            context.store.put(keys::removed(channel), Vec::new());
            memberships::unlist_for_all(context.store, channel)?;
            conversations::reset_details(context.store, channel, Details::default())?;
            context.hints.forget_channel(channel);
            context.emit(Change::ChannelRemoved { channel: channel.clone() });
        }
        Ok(context.done())
    }
}
