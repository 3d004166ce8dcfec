//! Erases the deleted channels before their 30 days are over.

use super::leftovers::Leftover;
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use lockstep_chat::{By, DeletedChannel, EraseChannel, ReadDeletedChannels};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::operator::caller;
use lockstep_protocol::operation::OperationError;

async fn all(operator: &Operator) -> Result<Vec<DeletedChannel>, CommandError> {
    Ok(operator.service().read_or_empty(By { caller: caller(), read: ReadDeletedChannels }).await?)
}

fn name_of(DeletedChannel { described, .. }: &DeletedChannel) -> String {
    format!("#{}", described.attributes.name.as_ref().unwrap_or(&described.channel.name))
}

/// Returns the channels that stay, because the user has not agreed.
pub(super) async fn offer_to_erase(
    operator: &Operator,
    confirmation: &Confirmation,
) -> Result<Vec<Leftover>, CommandError> {
    let deleted = all(operator).await?;
    let effect =
        |one| format!("The deleted channel {} will be erased, and can then no longer be restored", name_of(one));
    if !confirmation.offer(&Vec::from_iter(deleted.iter().map(effect))).await {
        return Ok(deleted.iter().map(|one| Leftover::deleted_channel(&name_of(one))).collect());
    }

    for one in &deleted {
        let channel = &one.described.channel.name;
        // The refusal comes once nothing is left, also if the retention job has taken the last step.
        loop {
            match operator.service().write_as_operator(EraseChannel { channel: channel.clone() }).await {
                Err(ServiceError::Operation(OperationError::ChannelNotFound { .. })) => break,
                written => written.map(drop)?,
            }
        }
    }
    Ok(Vec::new())
}
