//! Lets clients use every name of a renamed channel, and every id of a moved message. The store knows only the channel's
//! key and the message's last id, so a refused request is sent again with these. A request that has them costs nothing more.

use super::ClientService;
use crate::error::ServiceError;
use crate::service::pages::ReadResult;
use lockstep_chat::{Caller, ChannelKey, ChannelName, Outcome, Query, ReadChannelKey, ReadMessage, Refusal, Timestamp};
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
        let has_name = operation.action.channel_mut().is_some_and(|channel| !channel.is_generated());
        if !has_name && operation.action.messages_mut().is_empty() {
            return self.execute(operation).await;
        }
        match self.execute(operation.clone()).await {
            // Boxed to keep the usual future small.
            Err(failure) => Box::pin(self.repeat_with_current_names(operation, failure)).await,
            written => written,
        }
    }

    async fn repeat_with_current_names(
        &self,
        mut operation: Operation,
        mut failure: ServiceError,
    ) -> Result<(Outcome, Receipt), ServiceError> {
        // The number of tries does not depend on the answers of a peer.
        for _ in 0..=operation.action.messages_mut().len() {
            let before = operation.action.clone();
            match &failure {
                ServiceError::Operation(OperationError::Refused(refusal)) => {
                    replace_channel(operation.action.channel_mut(), refusal);
                    replace_message(operation.action.messages_mut(), refusal);
                }
                // The first try of a retried request was stored with the current names, so the two differ.
                ServiceError::Operation(OperationError::KeyReused) => self.use_current_names(&mut operation).await?,
                _ => {}
            }
            if operation.action == before {
                break;
            }
            failure = match self.execute(operation.clone()).await {
                Ok(written) => return Ok(written),
                Err(next) => next,
            };
        }
        Err(failure)
    }

    async fn use_current_names(&self, Operation { owner, proof, action }: &mut Operation) -> Result<(), ServiceError> {
        if let Some(channel) = action.channel_mut().filter(|channel| !channel.is_generated()) {
            *channel = self.key_of(channel).await?.key;
        }

        let caller = Caller { user: owner.user.clone(), proof: *proof };
        for id in action.messages_mut() {
            if let Err(ServiceError::Operation(OperationError::Refused(refusal))) =
                self.ask(Query::from(ReadMessage { id: *id }).by(caller.clone())).await
            {
                replace_message([id], &refusal);
            }
        }
        Ok(())
    }

    pub(super) async fn share_by_any_name(&self, mut query: Query) -> ReadResult {
        let mut result = self.share(query.clone()).await;
        // A search can name several channels.
        let names =
            if result.is_err() { query.channels_mut().len() + query.message_mut().into_iter().len() } else { 0 };
        for _ in 0..names {
            let Err(ServiceError::Operation(OperationError::Refused(
                refusal @ (Refusal::OtherName { .. } | Refusal::MessageMoved { .. }),
            ))) = &result
            else {
                break;
            };
            replace_channel(query.channels_mut(), refusal);
            replace_message(query.message_mut(), refusal);
            result = Box::pin(self.share(query.clone())).await;
        }
        result
    }
}

fn replace_channel<'c>(channels: impl IntoIterator<Item = &'c mut ChannelName>, refusal: &Refusal) {
    if let Refusal::OtherName { name, key } = refusal {
        for channel in channels.into_iter().filter(|channel| **channel == *name) {
            channel.clone_from(key);
        }
    }
}

fn replace_message<'m>(ids: impl IntoIterator<Item = &'m mut Timestamp>, refusal: &Refusal) {
    if let Refusal::MessageMoved { id, to } = refusal {
        for named in ids.into_iter().filter(|named| **named == *id) {
            *named = *to;
        }
    }
}
