//! The limits and refusals of moving a thread.

use crate::types::codes::Code;
use serde::{Deserialize, Serialize};

/// Other writes wait while a move is applied.
pub const MOVED_REPLIES_MAX: usize = 1_000;

/// Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum MoveRefusal {
    #[error("a reply moves only with its thread; move the first message of the thread")]
    Reply,
    #[error("messages move only between channels, and not out of or into a direct conversation; forward it instead")]
    Direct,
    #[error("the message is in this channel already")]
    SameChannel,
    #[error("a thread with more than 1,000 replies, or more than about 4 MiB, cannot move; post a link to it instead")]
    TooLarge,
    #[error("an alert stays in the channel of its on-call team; post a link to it instead")]
    Alert,
    #[error("the thread has a running call, or a message that is still being written; move it after that has ended")]
    Unfinished,
    #[error("the other channel keeps messages for a shorter time, and would delete some of these; choose another one")]
    WouldExpire,
    #[error("other people have taken part in this thread, so only the channel's creator or an admin can move it")]
    OfOthers,
    #[error("only an admin can move the messages of other people {0}")]
    NeedsAdmin(AudienceChange),
    #[error("this moves the messages of other people {0}; confirm the move")]
    NeedsConfirmation(AudienceChange),
}

/// A way in which a move gives messages other readers than their authors expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum AudienceChange {
    #[error("out of a private channel")]
    LeavesPrivateChannel,
    #[error("to guests who cannot read them now")]
    ReachesGuests,
    #[error("into a private channel")]
    EntersPrivateChannel,
}

impl MoveRefusal {
    pub(crate) fn code(self) -> Code {
        match self {
            Self::OfOthers | Self::NeedsAdmin(_) => Code::AdminNeeded,
            Self::NeedsConfirmation(_) => Code::ConfirmationNeeded,
            Self::Reply | Self::Direct | Self::SameChannel | Self::TooLarge => Code::CannotMove,
            Self::Alert | Self::Unfinished | Self::WouldExpire => Code::CannotMove,
        }
    }
}
