//! The trait of all writes, and their common results.
//!
//! An operation must refuse before its first write. If it refuses later, every replica drops its writes, messages and
//! events. Debug builds and the simulator assert that there were none.

use crate::request::context::Context;
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::Reader;
use crate::request::right::Right;
use crate::table::blocks::{self, BlockRef};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::Serialize;

/// The result of validation: the channel to lock, or the refusal.
pub type Validated = Result<ChannelName, Failure>;

/// One kind of write.
pub trait Operation: Sized {
    /// The result: [`Done`], [`ChangedMessage`], or another type that `ops/outcome.rs` knows.
    type Output;

    const GUESTS: Guests<Self>;
    const ASSISTANTS: Assistants<Self>;
    const FULL_DISK: FullDisk<Self>;
    const CHANNEL: NamedChannel<Self>;
    const NEW_CHANNEL: NewChannel;

    /// Whether the operation may revoke the caller's own token. A retry must then still learn that it succeeded.
    const MAY_REVOKE_OWN_TOKEN: bool = false;

    /// The cluster version that the operation's content needs, if that can be later than the operation's own.
    fn content_since(&self) -> u16 {
        0
    }

    /// The size of the texts or file contents that the operation carries.
    fn text_bytes(&self) -> usize {
        0
    }

    /// How many message ids the operation uses, at least one: its own timestamp and those directly before it.
    fn id_count(&self) -> u64 {
        1
    }

    /// Bytes that identify the client's request. Requests with the same idempotency key are compared by them, so they
    /// omit data that a gateway or the primary added. They begin with a tag for the kind of operation: unique, and
    /// never changed. Most operations need only `whole_request`.
    fn request_identity(&self) -> Vec<u8>;

    /// The permission that the caller needs.
    fn right(&self) -> Right<'_>;

    /// Validates the operation before it is logged, and returns the channel to lock. Only committed data counts,
    /// because other waiting operations may still be aborted.
    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated;

    /// Replaces `validate` if a rule depends on the cluster version, and `check_limits` would have to repeat reads.
    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, _version: u16) -> Validated {
        self.validate(store, user)
    }

    /// Checks the limits of the store. Runs after `validate`, and again before `apply`.
    fn check_limits(&self, _store: &Overlay<'_>, _user: &UserName, _version: u16) -> Result<(), Failure> {
        Ok(())
    }

    /// A refusal aborts the operation. All checks must come before the first write (`ops/apply.rs`).
    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Self::Output, Failure>;
}

/// The result of a write that has only a timestamp. If the write created something, this is its id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Done {
    pub at: Timestamp,
}

/// The result of a write that changes a stored message. The caller gets the message as it is afterwards.
pub struct ChangedMessage {
    pub(crate) block: BlockRef,
    pub(crate) id: Timestamp,
    /// The stars, if the operation has read them anyway.
    pub(crate) starred_by: Option<Vec<UserName>>,
}

/// A message that an operation is about to change.
pub(crate) struct MessageToChange {
    pub(crate) block: BlockRef,
    pub(crate) author: UserName,
    pub(crate) notes: Vec<Note>,
}

impl MessageToChange {
    /// Finds a message that the user may see.
    pub(crate) fn find(store: &Overlay<'_>, id: Timestamp, user: &UserName) -> Result<Self, Failure> {
        Ok(Self::read(store, Reader::user(user).require_message(store, id)?, id)?)
    }

    /// Checks no permission.
    pub(crate) fn read(store: &Overlay<'_>, block: BlockRef, id: Timestamp) -> Result<Self> {
        let author = blocks::read_at(store, &block, id)?.user;
        let notes = notes::of(store, &block.channel, id)?;
        Ok(Self { block, author, notes })
    }
}

/// The bytes of a request about a channel.
pub(crate) fn channel_request(kind: &[u8], channel: &ChannelName, text: &str) -> Vec<u8> {
    [kind, channel.as_str().as_bytes(), b"\0", text.as_bytes()].concat()
}

/// The identity of a request whose fields all come from the client. A new operation takes its name as the tag.
pub(crate) fn whole_request(tag: &[u8], request: &impl Serialize) -> Vec<u8> {
    [tag, &xxhash_rust::xxh3::xxh3_128(&encode(request)).to_be_bytes()].concat()
}

#[cfg(test)]
mod tests;
