//! Acts as the operator, who knows the cluster's secret. A gateway does so for its own jobs, and so do the commands
//! that use the peer ports.

use super::{BROKEN_PEER, ClientService};
use crate::error::ServiceError;
use crate::headers::fresh_key;
use lockstep_chat::{Action, By, Caller, Proof, TypedRead, TypedWrite, UserName};
use lockstep_protocol::operation::{IdempotencyKey, Operation, Receipt, ScopedKey};

/// The caller of the operator's reads.
pub fn caller() -> Caller {
    Caller { user: UserName::operator(), proof: Proof::Operator }
}

/// A write of the operator, with a new idempotency key.
pub fn operation(action: impl Into<Action>) -> Operation {
    let Caller { user, proof } = caller();
    let key = IdempotencyKey::new(&fresh_key()).expect("a UUID is a valid key");
    Operation::new(ScopedKey { user, key }, action).with_proof(proof)
}

impl ClientService {
    pub async fn write_as_operator<W: TypedWrite>(&self, write: W) -> Result<W::Answer, ServiceError> {
        W::decode(self.execute(operation(write)).await?.0).ok_or(BROKEN_PEER)
    }

    pub async fn read_as_operator<R: TypedRead>(&self, read: R) -> Result<R::Answer, ServiceError> {
        Ok(self.fetch_as_operator(read).await?.0)
    }

    pub async fn fetch_as_operator<R: TypedRead>(&self, read: R) -> Result<(R::Answer, Receipt), ServiceError> {
        let reading = self.fetch(By { caller: caller(), read }).await?;
        let receipt = reading.receipt();
        Ok((reading.answer()?, receipt))
    }
}
