//! Client requests as the nodes carry them: a write with its idempotency key, and every answer.
//!
//! The crate `lockstep_chat` defines the effect of a write.

use crate::ids::{Index, NodeId, Timestamp, ViewNumber};
use crate::operator::OperatorAnswer;
use lockstep_chat::{
    Action, ChannelName, Found, Invalid, Outcome, Proof, Refusal, STARS_MAX, UserName, is_visible_ascii,
};
use serde::{Deserialize, Serialize};

pub const KEY_BYTES_MAX: usize = 255;

lockstep_chat::checked_text! {
    /// The name that a client gives one write, so that a repeated request has no second effect: 1 to 255 bytes of
    /// visible ASCII.
    IdempotencyKey,
    valid: |text| is_visible_ascii(text, KEY_BYTES_MAX),
    error: ("Idempotency-Key", "an idempotency key is 1 to 255 visible ASCII characters without spaces"),
}

impl IdempotencyKey {
    /// The key without its quotation marks, if it has them. The IETF draft for `Idempotency-Key` writes the value in
    /// quotes. A key keeps them if the result would begin with another one, because that result could name another key.
    #[must_use]
    pub fn unquoted(&self) -> Option<Self> {
        let inner = self.0.strip_prefix('"')?.strip_suffix('"')?;
        if inner.starts_with('"') { None } else { Self::new(inner).ok() }
    }
}

/// An idempotency key with its user. Different users may choose the same key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ScopedKey {
    pub user: UserName,
    pub key: IdempotencyKey,
}

impl ScopedKey {
    pub fn new(user: &str, key: &str) -> Result<Self, Invalid> {
        Ok(Self { user: UserName::new(user)?, key: IdempotencyKey::new(key)? })
    }
}

/// One write, as a gateway hands it to the primary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    /// The calling user and the idempotency key. Unrelated to the owner of a lock.
    pub owner: ScopedKey,
    pub action: Action,
    /// Proves the caller's name. Only the primary checks it, so it is not logged.
    /// A gateway sends the proof beside the operation, in `ClientRequest::ProvenWrite` of the crate `actors`.
    #[serde(skip)]
    pub proof: Proof,
}

impl Operation {
    /// An unauthenticated operation.
    pub fn new(owner: ScopedKey, action: impl Into<Action>) -> Self {
        Self { owner, action: action.into(), proof: Proof::Claimed }
    }

    #[must_use]
    pub fn with_proof(self, proof: Proof) -> Self {
        Self { proof, ..self }
    }
}

/// A validated write, as the log stores it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedOperation {
    pub operation: Operation,
    /// The locked channel. `MarkRead` and the operations on accounts lock the pseudo-channel `@accounts`.
    pub channel: ChannelName,
    /// For a post, this is the message's id (R-3). For an import, it is the last of the reserved ids.
    pub at: Timestamp,
}

/// Why an operation or a query failed or has no known outcome. Each variant tells the caller what it may do next.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum OperationError {
    /// Ask `primary` instead. If it is `None`, this node knows no other primary, so retry soon. `view` is the last one
    /// that this node knows.
    #[error("not the primary of view {view}")]
    NotPrimary { view: ViewNumber, primary: Option<NodeId> },
    /// The view has fewer replicas than `replication.min_replicas`. As with `Overloaded`, this try had no effect.
    #[error("the view has {replicas} replicas, and writes need {needed}")]
    TooFewReplicas { replicas: u32, needed: u32 },
    /// A queue is full, or a lock timed out. This try had no effect, but an earlier try with the same key may have.
    #[error("overloaded: too many requests wait")]
    Overloaded,
    /// The write never took effect and never will (S4). A retry needs a new key.
    #[error("aborted: it never took effect and never will")]
    Aborted,
    /// The write may have taken effect. Retry with the same idempotency key to find out.
    #[error("outcome unknown: the primary was lost while committing")]
    OutcomeUnknown,
    /// The key stands for another request already.
    #[error("this idempotency key was used for a different request")]
    KeyReused,
    #[error("there is no channel {channel}")]
    ChannelNotFound { channel: ChannelName },
    #[error("there is no message {id}")]
    MessageNotFound { id: Timestamp },
    /// The message already has `STARS_MAX` stars.
    #[error("message {id} was starred by {STARS_MAX} users, and no other can star it")]
    TooManyStars { id: Timestamp },
    /// R-27: the operation or query needs a newer cluster version. It never took effect.
    #[error("this request needs a newer cluster version: finish the upgrade with `lockstep upgrade`")]
    UpgradeUnfinished,
    /// The store forbids the request. The reasons that the first release knows have variants of their own.
    /// This `Refusal` comes from `lockstep_chat`. It is unrelated to `message::Refusal`, a replica's no vote.
    #[error("{0}")]
    Refused(Refusal),
    /// The read or the validation panicked, and a `PanicBoundary` caught it. As with `Overloaded`, this try had no effect.
    #[error(
        "a bug in Lockstep made this request fail; the admins are notified, and the log of the primary has the cause"
    )]
    Panicked,
}

impl OperationError {
    /// Whether the same request, with the same key, may be sent again at once.
    pub fn is_retryable(&self) -> bool {
        match self {
            Self::NotPrimary { .. } | Self::TooFewReplicas { .. } | Self::Overloaded | Self::OutcomeUnknown => true,
            Self::Aborted
            | Self::KeyReused
            | Self::Panicked
            | Self::ChannelNotFound { .. }
            | Self::MessageNotFound { .. }
            | Self::TooManyStars { .. }
            | Self::UpgradeUnfinished
            | Self::Refused(_) => false,
        }
    }
}

/// The position of an answer in the cluster's history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// The view that answered.
    pub view: ViewNumber,
    /// For a write, its entry, also if the request was repeated. For a read, the last entry that it includes.
    pub index: Index,
    /// The number of replicas on which a write was durable at its answer; 0 for a read.
    pub copies: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The write is done, on every replica of the view.
    Written(Outcome, Receipt),
    Read(Found, Receipt),
    /// The request was not carried out, or its outcome is unknown.
    Failed(OperationError),
    Operator(OperatorAnswer),
}

impl From<Refusal> for OperationError {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::ChannelNotFound(channel) => Self::ChannelNotFound { channel },
            Refusal::MessageNotFound(id) => Self::MessageNotFound { id },
            Refusal::TooManyStars(id) => Self::TooManyStars { id },
            refusal => Self::Refused(refusal),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn channel() -> ChannelName {
        ChannelName::new("general").expect("a name")
    }

    /// The store also looks a key up as the client wrote it. So `""k""` must not be stored as `"k"`, which means `k`.
    #[test]
    fn r2_a_key_never_loses_only_some_of_its_quotes() {
        let unquoted = |key| IdempotencyKey::new(key).expect("a key").unquoted().map(|key| key.as_str().to_owned());
        assert_eq!([r#""k""#, r#"""k"""#, "k"].map(unquoted), [Some("k".to_owned()), None, None]);
    }

    #[test]
    fn section_10_only_transient_errors_are_retried_with_the_same_key() {
        let errors = [
            (OperationError::NotPrimary { view: ViewNumber(1), primary: None }, true),
            (OperationError::TooFewReplicas { replicas: 1, needed: 2 }, true),
            (OperationError::Overloaded, true),
            (OperationError::OutcomeUnknown, true),
            (OperationError::Aborted, false),
            (OperationError::KeyReused, false),
            (OperationError::ChannelNotFound { channel: channel() }, false),
            (OperationError::MessageNotFound { id: Timestamp(1) }, false),
            (OperationError::TooManyStars { id: Timestamp(1) }, false),
            (OperationError::UpgradeUnfinished, false),
            (OperationError::Refused(Refusal::ChannelNotEmpty(channel())), false),
        ];
        for (error, again) in errors {
            assert_eq!(error.is_retryable(), again, "{error}");
        }
    }
}
