//! Lets clients use every name of a renamed channel. The store knows a channel only by its key, so a refused request
//! is sent again with the key. A request that has the key costs nothing more.

use super::ClientService;
use crate::error::ServiceError;
use crate::service::pages::ReadResult;
use lockstep_chat::{ChannelKey, ChannelName, Outcome, Query, ReadChannelKey, Refusal};
use lockstep_protocol::operation::{Operation, OperationError, Receipt};

impl ClientService {
    /// Checks no right, and does not check that the channel exists.
    pub async fn key_of(&self, name: &ChannelName) -> Result<ChannelKey, ServiceError> {
        self.read(ReadChannelKey { name: name.clone() }).await
    }

    pub(super) async fn execute_by_any_name(
        &self,
        mut operation: Operation,
    ) -> Result<(Outcome, Receipt), ServiceError> {
        if operation.action.channel_mut().is_none_or(|channel| channel.is_generated()) {
            return self.execute(operation).await;
        }
        match self.execute(operation.clone()).await {
            // Boxed to keep the usual future small.
            Err(failure) => Box::pin(self.repeat_with_key(operation, failure)).await,
            written => written,
        }
    }

    async fn repeat_with_key(
        &self,
        mut operation: Operation,
        failure: ServiceError,
    ) -> Result<(Outcome, Receipt), ServiceError> {
        let Some(channel) = operation.action.channel_mut() else { return Err(failure) };
        let key = match &failure {
            ServiceError::Operation(OperationError::Refused(Refusal::OtherName { key, .. })) => key.clone(),
            // The first try of a retried request was stored with the channel's key, so the two differ.
            ServiceError::Operation(OperationError::KeyReused) => self.key_of(channel).await?.key,
            _ => return Err(failure),
        };
        if std::mem::replace(channel, key) == *channel {
            return Err(failure);
        }
        self.execute(operation).await
    }

    pub(super) async fn share_by_any_name(&self, mut query: Query) -> ReadResult {
        let mut result = self.share(query.clone()).await;
        // A search can name several channels. The number of tries does not depend on the answers of a peer.
        for _ in 0..if result.is_err() { query.channels_mut().len() } else { 0 } {
            let Err(ServiceError::Operation(OperationError::Refused(Refusal::OtherName { name, key }))) = &result
            else {
                break;
            };
            for channel in query.channels_mut().into_iter().filter(|channel| **channel == *name) {
                channel.clone_from(key);
            }
            result = Box::pin(self.share(query.clone())).await;
        }
        result
    }
}
