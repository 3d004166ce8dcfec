//! Typed records of the cluster metadata. They are JSON, so that a later release can add fields.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{MetadataName, Packed, ReadMetadata, Refusal, WriteMetadata};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use serde::Serialize;
use serde::de::DeserializeOwned;

const DAMAGED: ServiceError = ServiceError::Internal(
    "a record of the cluster metadata has an unknown format; run the same release on all machines",
);

/// The default stands for a missing record.
pub trait ClusterMetadata: Clone + Default + PartialEq + Serialize + DeserializeOwned {
    const NAME: MetadataName;
}

impl ClientService {
    pub async fn read_metadata<T: ClusterMetadata>(&self) -> Result<T, ServiceError> {
        Ok(self.read_with_time().await?.0)
    }

    /// Also returns when the record was written.
    pub async fn read_with_time<T: ClusterMetadata>(&self) -> Result<(T, Option<Timestamp>), ServiceError> {
        let Some(record) = self.read_as_operator(ReadMetadata { name: T::NAME }).await? else {
            return Ok((T::default(), None));
        };
        Ok((serde_json::from_slice(&record.content.0).map_err(|_| DAMAGED)?, Some(record.written_at)))
    }

    /// Fails with `LeaseLost` unless the present record was written at this time.
    pub async fn replace_metadata<T: ClusterMetadata>(
        &self,
        replaces: Option<Timestamp>,
        new: &T,
    ) -> Result<(), ServiceError> {
        let content = Packed(serde_json::to_vec(new).map_err(|_| DAMAGED)?);
        self.write_as_operator(WriteMetadata { name: T::NAME, replaces, content }).await.map(drop)
    }

    /// Changes a record atomically. `change` runs again if another process was faster. No change causes no write.
    pub async fn change_metadata<T: ClusterMetadata, R>(
        &self,
        change: impl Fn(&mut T) -> R,
    ) -> Result<R, ServiceError> {
        loop {
            let (old, replaces) = self.read_with_time::<T>().await?;
            let mut new = old.clone();
            let result = change(&mut new);
            if new == old {
                return Ok(result);
            }
            match self.replace_metadata(replaces, &new).await {
                Err(ServiceError::Operation(OperationError::Aborted | OperationError::Refused(Refusal::LeaseLost))) => {
                }
                written => return written.map(|()| result),
            }
        }
    }
}
