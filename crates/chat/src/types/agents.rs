//! The notes of a streamed message, and the refusals that agents and assistants get.

use crate::types::codes::Code;
use crate::types::names::{Label, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The text of a streamed message that has none yet. The first piece replaces it.
pub const NO_TEXT_YET: &str = "…";

/// The note of a message that its author is still writing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Growing {
    /// The post itself does not count.
    pub pieces: u32,
    /// The status line, such as "Searching".
    pub status: Option<Label>,
    /// The timestamp of the last piece, or of the post.
    pub changed_at: Timestamp,
    /// When its timer is due.
    pub(crate) checked_at: Timestamp,
    /// Whether no piece has come since that timer began.
    pub(crate) is_idle: bool,
    /// The inbox item that the message answers.
    pub(crate) item: Option<Timestamp>,
}

/// How a streamed message has ended. Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StreamEnd {
    Finished,
    StoppedBy(UserName),
    /// Its author fell silent.
    Abandoned,
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum AgentRefusal {
    #[error("the thread has new replies; read them, and post again with the id of the newest one in `last_seen_id`")]
    ThreadMoved { thread: Timestamp, last_seen: Timestamp },
    #[error("the item {0} is done already; do not answer it again")]
    ItemDone(Timestamp),
    /// The gateway answers with the result of that write.
    #[error("the same write has taken effect within the last minute, as {0}")]
    Repeated(Timestamp),
    #[error("message {0} has ended, or was never streamed; post a new one")]
    NotGrowing(Timestamp),
    #[error("{0} has stopped this message; do not send any more pieces")]
    Stopped(UserName),
    #[error("message {0} is still being written; finish it first")]
    StillGrowing(Timestamp),
    #[error("the message has {0} pieces; send the next one first")]
    PieceMissing(u32),
    #[error("a streamed message has at most 40,000 characters and 20,000 pieces; finish it, and post another one")]
    StreamFull,
    #[error("the team does not allow this assistant; an admin can change that under Admin, Team, Assistants")]
    Forbidden,
    #[error("a person has at most 50 assistants; disconnect one in Settings first")]
    TooManyGrants,
}

impl AgentRefusal {
    pub(crate) fn code(&self) -> Code {
        match self {
            Self::ThreadMoved { .. } => Code::ThreadMoved,
            Self::ItemDone(_) => Code::ItemDone,
            Self::Repeated(_) => Code::NothingToChange,
            Self::NotGrowing(_) => Code::StreamEnded,
            Self::Stopped(_) => Code::StreamStopped,
            Self::StillGrowing(_) => Code::StillStreaming,
            Self::PieceMissing(_) => Code::PieceMissing,
            Self::StreamFull => Code::StreamFull,
            Self::Forbidden => Code::AssistantForbidden,
            Self::TooManyGrants => Code::TooManyTokens,
        }
    }
}
