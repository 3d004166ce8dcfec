//! Stores the read positions of many readers with one log record, one idempotency key and one lock.
//!
//! Validation checks only the readers' proofs and grants, because the log has no proofs. Its refusal names each move that
//! fails, and the gateway sends the others again. Apply checks each conversation, and leaves out a move that fails.
//! Of several moves of one position, the last wins, so a revision has one value.
//!
//! The revision is the timestamp of the operation. An unchanged position keeps its revision, and causes no event. A
//! move needs no scan, unless it passes a mention of a group (`inbox/group_mentions.rs`).
//!
//! If `lockstep abort-write` marks one such batch, the same release refuses all further ones, because the harmful move
//! would return in another batch.

use super::move_position;
use crate::access::Authorizer;
use crate::channels::positions::StoredPosition;
use crate::channels::{conversations, renames};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach::Granted;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::caller::{Caller, Proof};
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::{Refusal, RefusedMove};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most moves of one operation.
pub const MOVES_MAX: usize = 2_000;
/// The size of a move without its two names.
const MOVE_BYTES: usize = 52;

tagged! {
    /// Like `MarkRead` for each move. Only a gateway sends it, as the operator.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct StorePositions;
    /// Neighbours with the same reader share one check.
    Moves(moves: Vec<PositionMove>),
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct PositionMove;
    Reader(reader: Caller),
    /// Any name of the conversation.
    Channel(channel: ChannelName),
    Id(id: Timestamp),
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MoveResult {
    Stored(StoredPosition),
    /// The conversation is missing, or the reader may not see it.
    ChannelNotFound,
}

impl MoveResult {
    fn usual(id: Timestamp, at: Timestamp) -> Self {
        Self::Stored(StoredPosition { id, revision: Some(at) })
    }
}

tagged! {
    /// The result of `StorePositions`. The idempotency key keeps it, so it lists no move that was stored as it was sent.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct StoredMoves;
    At(at: Timestamp),
    /// By the index in `StorePositions::moves`.
    Exceptions(exceptions: BTreeMap<usize, MoveResult>) = BTreeMap::new(),
}

impl StoredMoves {
    /// The result of the move to `id` at this position.
    pub fn result_of(&self, place: usize, id: Timestamp) -> MoveResult {
        self.exceptions.get(&place).copied().unwrap_or(MoveResult::usual(id, self.at))
    }
}

impl StorePositions {
    pub(crate) fn drop_proofs(&mut self) {
        for one in &mut self.moves {
            one.reader.proof = Proof::Claimed;
        }
    }
}

impl Operation for StorePositions {
    type Output = StoredMoves;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    // People must read on a full disk, and one reader's many moves must not fail the batch.
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.moves.iter().map(|one| MOVE_BYTES + one.reader.user.as_str().len() + one.channel.as_str().len()).sum()
    }

    fn request_identity(&self) -> Vec<u8> {
        let without_proofs = Vec::from_iter(self.moves.iter().map(|one| (&one.reader.user, &one.channel, one.id)));
        whole_request(b"StorePositions", &without_proofs)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    /// Takes the lock of `MarkRead`.
    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require((1..=MOVES_MAX).contains(&self.moves.len()), Refusal::NothingToChange(Timestamp(0)))?;

        let mut refused = Vec::new();
        let mut places = 0..;
        for own in self.moves.chunk_by(|one, next| one.reader == next.reader) {
            let granted = Failure::separate_fatal(check_reader(store, &own[0].reader))?;
            for (PositionMove { channel, .. }, place) in own.iter().zip(&mut places) {
                let refusal = match &granted {
                    Err(refusal) => refusal.clone(),
                    Ok(Some(granted)) if !granted.covers(store, &renames::key_of(store, channel)?)? => {
                        Refusal::ChannelNotFound(channel.clone())
                    }
                    Ok(_) => continue,
                };
                refused.push(RefusedMove { place, refusal: Box::new(refusal) });
            }
        }

        require(refused.is_empty(), Refusal::Moves(refused))?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<StoredMoves, Failure> {
        let mut exceptions = BTreeMap::new();
        let mut visible = Vec::with_capacity(self.moves.len());
        for (place, PositionMove { reader, channel, id }) in self.moves.iter().enumerate() {
            if let Some(key) = visible_key(context.store, channel, &reader.user)? {
                visible.push(((&reader.user, key), place, *id));
            } else {
                exceptions.insert(place, MoveResult::ChannelNotFound);
            }
        }

        visible.sort_unstable();
        for same in visible.chunk_by(|one, next| one.0 == next.0) {
            let ((reader, channel), _, last) = &same[same.len() - 1];
            let result = MoveResult::Stored(move_position(context, reader, channel, *last)?);
            for (_, place, id) in same {
                if result != MoveResult::usual(*id, context.at) {
                    exceptions.insert(*place, result);
                }
            }
        }
        Ok(StoredMoves { at: context.at, exceptions })
    }
}

/// Returns the conversations to which a grant narrows the reader.
fn check_reader(store: &Overlay<'_>, reader: &Caller) -> Result<Option<Granted>, Failure> {
    let mut authorizer = Authorizer::of(store);
    authorizer.check((&reader.user, reader.proof), Right::Write)?;
    Ok(authorizer.terms(reader.proof)?.map(|terms| terms.channels))
}

/// The key of the conversation, if it exists and the user may see it. Only a further name costs a second look.
fn visible_key(store: &Overlay<'_>, name: &ChannelName, user: &UserName) -> Result<Option<ChannelName>> {
    let find = |name: &ChannelName| Failure::separate_fatal(conversations::require_visible(store, name, user));
    let found = match find(name)? {
        Err(Refusal::OtherName { key, .. }) => find(&key)?,
        found => found,
    };
    Ok(found.ok().map(|channel| channel.name))
}
