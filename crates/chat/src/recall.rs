//! The stored result of an operation. A repeated request changes nothing, and its answer is rebuilt from this result.
//!
//! For a post, only the channel and the id are stored. The answer is the current message without stars, so a deleted
//! text never comes back. For a star, the bitmap of the message's stars at that time is stored, too.
//!
//! The crate `protocol` manages idempotency keys and their expiry.

use crate::channels::conversations;
use crate::ops::Action;
use crate::ops::outcome::Outcome;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, damaged, encode};
use crate::table::user_list::UserBitmap;
use crate::table::{blocks, keys};
use crate::threads::expired;
use crate::types::model::Message;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use crate::unread::ops::StoredMoves;
use crate::{channels, imports, messages, stars};
use serde::{Deserialize, Serialize};

const FINGERPRINT_BYTES: usize = 16;

/// A hash of a request.
pub type Fingerprint = [u8; FINGERPRINT_BYTES];

fn fingerprint(action: &Action) -> Fingerprint {
    xxhash_rust::xxh3::xxh3_128(&action.request_identity()).to_be_bytes()
}

/// The same for each try of a user's write, under any key. Retention names a later time in each try.
/// A read position comes again beside other ones, so all `StorePositions` count as one write.
pub fn fingerprint_of_tries(user: &UserName, action: &Action) -> Fingerprint {
    let identity = if let Action::ExpireAt(expire) = action {
        encode(&expire.channel)
    } else if let Action::StorePositions(_) = action {
        b"StorePositions".to_vec()
    } else {
        action.request_identity()
    };
    xxhash_rust::xxh3::xxh3_128(&encode(&(user, identity))).to_be_bytes()
}

/// The result of the first request with an idempotency key. Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoredOutcome {
    /// No request with this key will ever take effect.
    Aborted,
    /// A post. The text is not stored here, but read again for each retry.
    Posted { request: Fingerprint, channel: ChannelName, id: Timestamp },
    /// A star, an unstar, or any other change of a message. `starred_by` holds the stars after that change.
    MessageChanged { request: Fingerprint, channel: ChannelName, id: Timestamp, starred_by: UserBitmap },
    /// The answer was a channel. `created` says whether it was new.
    Channel { request: Fingerprint, channel: ChannelName, created: bool },
    /// A post that created its channel.
    PostedFirst { request: Fingerprint, channel: ChannelName, id: Timestamp },
    /// `id` is the timestamp of the operation, and the id of anything that it created.
    Done { request: Fingerprint, id: Timestamp },
    /// `count` is the number of messages that were new.
    Imported { request: Fingerprint, count: u32 },
    /// Like `Aborted`, but by `lockstep abort-write`.
    Halted,
    /// The read positions of `StorePositions`.
    Moves { request: Fingerprint, stored: StoredMoves },
}

impl StoredOutcome {
    /// Must be called directly after the operation is applied.
    pub fn of(store: &Overlay<'_>, action: &Action, outcome: &Outcome) -> Result<Self> {
        let request = fingerprint(action);
        Ok(match outcome {
            Outcome::WithNotes(outcome, _) => return Self::of(store, action, outcome),
            Outcome::Aborted => Self::Aborted,
            Outcome::Done(id) => Self::Done { request, id: *id },
            Outcome::Imported(count) => Self::Imported { request, count: *count },
            Outcome::Moves(stored) => Self::Moves { request, stored: stored.clone() },
            Outcome::Channel { channel, created } => {
                Self::Channel { request, channel: channel.name.clone(), created: *created }
            }
            Outcome::FirstMessage(Message { id, channel, .. }) => {
                Self::PostedFirst { request, channel: channel.clone(), id: *id }
            }
            Outcome::Message(Message { id, channel, .. }) => {
                let (channel, id) = (channel.clone(), *id);
                if !matches!(action, Action::Post(_) | Action::RichPost(_)) {
                    let starred_by = stars::current(store, &channel, id)?;
                    return Ok(Self::MessageChanged { request, channel, id, starred_by });
                }
                Self::Posted { request, channel, id }
            }
        })
    }

    /// Whether `action` repeats the first request. `Aborted` matches every request.
    pub fn matches_request(&self, action: &Action) -> bool {
        match self {
            Self::Aborted | Self::Halted => true,
            Self::Posted { request, .. }
            | Self::PostedFirst { request, .. }
            | Self::MessageChanged { request, .. }
            | Self::Done { request, .. }
            | Self::Imported { request, .. }
            | Self::Moves { request, .. }
            | Self::Channel { request, .. } => *request == fingerprint(action),
        }
    }
}

/// Rebuilds the first answer. Returns only the id if the user has lost access to the conversation, or if the message
/// has expired or was emptied by the undo of an import. Both delete the list of users to which the stored stars refer.
pub fn recall(store: &Overlay<'_>, user: &UserName, stored: &StoredOutcome) -> Result<Outcome> {
    if let StoredOutcome::Posted { channel, id, .. }
    | StoredOutcome::PostedFirst { channel, id, .. }
    | StoredOutcome::MessageChanged { channel, id, .. } = stored
        && (!conversations::may_see(store, channel, user)?
            || blocks::find_block(store, *id)?.is_none()
            || expired::is_placeholder(store, (channel, *id))?
            || store.has(&imports::records::undone(channel, *id))?)
    {
        return Ok(Outcome::Done(*id));
    }
    let outcome = match stored {
        StoredOutcome::Aborted | StoredOutcome::Halted => Outcome::Aborted,
        StoredOutcome::Done { id, .. } => Outcome::Done(*id),
        StoredOutcome::Imported { count, .. } => Outcome::Imported(*count),
        StoredOutcome::Moves { stored, .. } => Outcome::Moves(stored.clone()),
        StoredOutcome::Posted { channel, id, .. } => Outcome::Message(blocks::read(store, channel, *id)?),
        StoredOutcome::PostedFirst { channel, id, .. } => Outcome::FirstMessage(blocks::read(store, channel, *id)?),
        StoredOutcome::MessageChanged { channel, id, starred_by, .. } => {
            let (starred_by, _) = stars::names(store, (channel, *id), starred_by)?;
            Outcome::Message(Message { starred_by, ..blocks::read(store, channel, *id)? })
        }
        StoredOutcome::Channel { channel, created, .. } => {
            let gone = || damaged(&keys::channel(channel), "an idempotency key refers to this missing channel");
            let channel = channels::find_including_removed(store, channel)?.ok_or_else(gone)?;
            Outcome::Channel { channel, created: *created }
        }
    };
    let Some(Message { channel, id, .. }) = outcome.message() else { return Ok(outcome) };
    let notes = messages::shown_notes(store, (channel, *id))?;
    outcome.with_notes(notes).shown_to(store, user)
}
