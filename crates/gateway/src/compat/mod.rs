//! Today's answers from a cluster whose upgrade is unfinished, so that handlers and jobs need not know its version.
//!
//! Such a cluster refuses a newer read or write with `UpgradeUnfinished`. Only a folder `compat` may act on that refusal.
//! A file is named for the cluster version of the previous release, and is deleted in the next one.

mod v13;

use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::pages::Reading;
use lockstep_chat::{Proof, TypedRead, TypedWrite};
use lockstep_protocol::operation::{OperationError, ScopedKey};

/// A read whose data the previous cluster version cannot have.
pub trait EmptyBefore {}

impl ClientService {
    /// For a limit that the previous cluster version does not know, and so does not enforce.
    pub async fn write_as_operator_if_known(&self, write: impl TypedWrite) -> Result<(), ServiceError> {
        match self.write_as_operator(write).await {
            Err(ServiceError::Operation(OperationError::UpgradeUnfinished)) => Ok(()),
            result => result.map(drop),
        }
    }

    /// For a write that its caller can do without.
    pub(crate) async fn write_if_known(
        &self,
        owner: ScopedKey,
        proof: Proof,
        write: impl TypedWrite,
    ) -> Result<(), ServiceError> {
        match self.write(owner, proof, write).await {
            Err(ServiceError::Operation(OperationError::UpgradeUnfinished)) => Ok(()),
            result => result.map(drop),
        }
    }

    /// Like `read`, but `None` if the cluster does not know the read yet.
    pub async fn read_if_known<R: TypedRead>(&self, read: R) -> Result<Option<R::Answer>, ServiceError> {
        self.fetch_if_known(read).await?.map(|reading| reading.answer()).transpose()
    }

    /// For a read that its caller can do without. `None` if the cluster does not know it yet.
    pub(crate) async fn fetch_if_known<R: TypedRead>(&self, read: R) -> Result<Option<Reading<R>>, ServiceError> {
        match self.fetch(read).await {
            Err(ServiceError::Operation(OperationError::UpgradeUnfinished)) => Ok(None),
            result => result.map(Some),
        }
    }

    pub async fn read_or_empty<R>(&self, read: R) -> Result<R::Answer, ServiceError>
    where
        R: TypedRead<Answer: Default> + EmptyBefore,
    {
        match self.read(read).await {
            Err(ServiceError::Operation(OperationError::UpgradeUnfinished)) => Ok(R::Answer::default()),
            result => result,
        }
    }
}
