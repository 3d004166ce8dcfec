//! The requests that a gateway sends to the primary, and their answers (section 10).

use crate::ids::ViewNumber;
use crate::operation::{Answer, Operation};
use crate::operator::OperatorRequest;
use crate::version::{FIRST, OLDEST_SERVED};
use crate::view::View;
use lockstep_chat::{Found, Proof, Query};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A request for the primary. An operation already has its idempotency key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "ClientCall")] // The fixtures of the releases know it by this name.
pub enum ClientRequest {
    Write(Operation),
    Read(Query),
    /// Comes only from operators, never from clients.
    Operator(OperatorRequest),
    /// A write with a proof of the caller's identity.
    ProvenWrite(Proof, Operation),
}

impl ClientRequest {
    /// A write, with the proof of its caller if there is one.
    pub fn write(operation: Operation) -> Self {
        match operation.proof {
            Proof::Claimed => Self::Write(operation),
            proof => Self::ProvenWrite(proof, operation),
        }
    }

    pub fn operation(&self) -> Option<&Operation> {
        match self {
            Self::Write(operation) | Self::ProvenWrite(_, operation) => Some(operation),
            Self::Read(_) | Self::Operator(_) => None,
        }
    }

    /// The lowest cluster version at which this request may be sent. Older nodes may be unable to read it, and
    /// this program serves no version below `OLDEST_SERVED`.
    pub fn since(&self) -> u16 {
        match self {
            Self::Write(operation) | Self::ProvenWrite(_, operation) => operation.action.since().max(OLDEST_SERVED),
            Self::Read(query) => query.since().max(OLDEST_SERVED),
            Self::Operator(OperatorRequest::Upgrade) => OLDEST_SERVED,
            // They also go to witnesses and joiners, whose stores have no version.
            Self::Operator(_) => FIRST,
        }
    }
}

/// Requests that travel together to one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestBatch {
    /// The last view that the caller knows.
    pub known: ViewNumber,
    pub calls: Vec<ClientRequest>,
}

/// The answers to a [`RequestBatch`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BatchReplies {
    /// One for each request, in order.
    pub answers: Vec<Answer>,
    /// The last decided view that the node knows, when the caller knows an older one.
    pub view: Option<Arc<View>>,
}

/// Most encoded answers fit into this size.
const ANSWER_BYTES: usize = 512;

impl BatchReplies {
    /// Estimates the encoded size in bytes. A buffer that must grow during encoding costs an extra copy.
    pub fn size_hint(&self) -> usize {
        let pages = self.answers.iter().map(|answer| match answer {
            Answer::Read(Found::Messages { messages, .. }, _) => messages.bytes(),
            _ => 0,
        });
        pages.sum::<usize>() + self.answers.len() * ANSWER_BYTES
    }
}
