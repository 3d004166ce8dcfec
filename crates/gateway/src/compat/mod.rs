//! Today's answers from a cluster whose upgrade is unfinished, so that handlers and jobs need not know its version.
//!
//! Such a cluster refuses a newer read or write with `UpgradeUnfinished`. Only a folder `compat` may act on that refusal.
//! A file is named for the last cluster version that needs it.

pub mod v10;
pub mod v11;
pub mod v12;
mod v13;
mod v8;
pub(crate) mod v9;

use crate::endpoint::Context;
use crate::error::{ApiError, ServiceError};
use crate::service::vault::Vaulted;
use crate::service::{ClientService, no_primary};
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{ReadAccess, TypedRead};
use lockstep_protocol::operation::OperationError;

/// A read, or a record of the vault, whose data an older cluster version cannot have.
pub trait EmptyBefore {}

/// An error that can say that the cluster version lacks what was asked.
pub trait Unsupported {
    fn is_upgrade_unfinished(&self) -> bool;
}

impl Unsupported for ServiceError {
    fn is_upgrade_unfinished(&self) -> bool {
        matches!(self, Self::Operation(OperationError::UpgradeUnfinished))
    }
}

impl Unsupported for ApiError {
    fn is_upgrade_unfinished(&self) -> bool {
        matches!(self, Self::Operation { error: OperationError::UpgradeUnfinished, .. })
    }
}

/// `None` if the cluster version lacks what was asked.
pub fn if_supported<T, E: Unsupported>(result: Result<T, E>) -> Result<Option<T>, E> {
    match result {
        Err(error) if error.is_upgrade_unfinished() => Ok(None),
        result => result.map(Some),
    }
}

/// Lets work of several steps fail before its first one.
pub fn require_version(report: &ClusterReport, version: u16) -> Result<(), ServiceError> {
    let primary = report.primary().ok_or_else(no_primary)?;
    if primary.cluster_version < version {
        Err(ServiceError::Operation(OperationError::UpgradeUnfinished))
    } else {
        Ok(())
    }
}

impl ClientService {
    /// Like the function of this name, but it waits through a failover.
    pub async fn require_version(&self, version: u16) -> Result<(), ServiceError> {
        self.read_as_operator(ReadAccess).await?;
        require_version(&self.cluster().await, version)
    }

    pub async fn read_or_empty<R>(&self, read: R) -> Result<R::Answer, ServiceError>
    where
        R: TypedRead<Answer: Default> + EmptyBefore,
    {
        Ok(if_supported(self.read(read).await)?.unwrap_or_default())
    }

    pub async fn read_as_operator_or_empty<R>(&self, read: R) -> Result<R::Answer, ServiceError>
    where
        R: TypedRead<Answer: Default> + EmptyBefore,
    {
        Ok(if_supported(self.read_as_operator(read).await)?.unwrap_or_default())
    }

    pub async fn read_vault_or_empty<T: Vaulted + EmptyBefore>(&self) -> Result<T, ServiceError> {
        Ok(if_supported(self.read_vault().await)?.unwrap_or_default())
    }
}

impl Context<'_> {
    pub async fn read_or_empty<R>(&self, read: R) -> Result<R::Answer, ApiError>
    where
        R: TypedRead<Answer: Default> + EmptyBefore,
    {
        Ok(if_supported(self.read(read).await)?.unwrap_or_default())
    }
}
