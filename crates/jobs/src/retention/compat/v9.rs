//! Cluster version 9, of release 0.2.0.

use crate::retention::{self, JUMP_US, ROUNDS_MAX};
use lockstep_chat::{ChannelName, Expire, ReadExpired};
use lockstep_gateway::compat::if_supported;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;
use lockstep_protocol::ids::Timestamp;

/// Tries today's way first. Version 8 knows neither way, and has no retention.
pub async fn remove_old(service: &ClientService, now: Timestamp) -> Result<(), ServiceError> {
    if if_supported(retention::remove_old(service, now).await)?.is_none() {
        if_supported(remove_by_ids(service, now).await)?;
    }
    Ok(())
}

/// `Expire` trusts the clock of ids. So it is first sent for no channel, which shows whether that clock is ahead.
async fn remove_by_ids(service: &ClientService, now: Timestamp) -> Result<(), ServiceError> {
    for _ in 0..ROUNDS_MAX {
        let channels = service.read_as_operator(ReadExpired { now }).await?;
        if channels.is_empty() {
            break;
        }

        for channel in std::iter::once(ChannelName::accounts()).chain(channels) {
            if service.write_as_operator(Expire { channel }).await?.at.0 > now.0 + JUMP_US {
                return Err(ServiceError::Internal("message ids are ahead of the clock; run `lockstep upgrade`"));
            }
        }
    }
    Ok(())
}
