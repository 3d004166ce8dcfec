//! Repeats a write after an abort, for callers who do not want to choose another key.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{Proof, TypedWrite};
use lockstep_protocol::operation::{IdempotencyKey, OperationError, Receipt, ScopedKey};

/// An agent that keeps its key uses up one try with each race that it loses in `apply`.
const TRIES_MAX: u32 = 20;

impl ClientService {
    /// Like `write`. A key stays aborted, so each further try derives its key from the one before. A repeated request
    /// walks the same keys, and so finds the first result.
    pub async fn write_past_aborts<W: TypedWrite + Clone>(
        &self,
        mut owner: ScopedKey,
        proof: Proof,
        write: W,
    ) -> Result<(W::Answer, Receipt), ServiceError> {
        for _ in 0..TRIES_MAX {
            match self.write(owner.clone(), proof, write.clone()).await {
                Err(ServiceError::Operation(OperationError::Aborted)) => {}
                written => return written,
            }
            let next = blake3::hash(owner.key.as_str().as_bytes()).to_hex();
            owner.key = IdempotencyKey::new(&next).map_err(|_| ServiceError::Internal("a hash is not a valid key"))?;
        }
        Err(ServiceError::Operation(OperationError::Aborted))
    }
}
