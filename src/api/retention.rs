//! Retention: every gateway periodically looks for channels with expired messages, and asks the cluster to remove these
//! messages. The same operation, `Expire`, removes uploads that are still attached to no message after a day.
//!
//! Not here: which messages have expired. Each data node decides that from the log (`lockstep_chat::retention`).

use crate::api::instants::now;
use crate::api::names::fresh_key;
use crate::api::service::{ClientService, Failure};
use lockstep_protocol::operation::{
    Caller, ChannelName, Details, Expire, Found, Operation, Proof, Query, ScopedKey, UserName,
};
use std::time::Duration;

pub const DAY_US: u64 = 24 * 3_600 * 1_000_000;
/// The pause between two checks.
const PAUSE: Duration = Duration::from_secs(600);
/// The most rounds of removals in one check. The next check removes the rest.
const ROUNDS_MAX: u32 = 100;

/// How many days a channel keeps its messages. None means forever.
pub fn days(details: &Details) -> Option<u64> {
    details.retention_us.map(|us| us / DAY_US)
}

/// Looks for old messages, for as long as the gateway runs.
pub async fn run(service: ClientService) {
    loop {
        tokio::time::sleep(PAUSE).await;
        if let Err(failure) = remove_old(&service).await {
            log::debug!("old messages were not removed: {failure:?}; retrying in {} s", PAUSE.as_secs());
        }
    }
}

async fn remove_old(service: &ClientService) -> Result<(), Failure> {
    let operator = UserName::operator();
    for _ in 0..ROUNDS_MAX {
        let caller = Caller { user: operator.clone(), proof: Proof::Operator };
        let reading = service.read(Query::By(caller, Query::Expired(now()).into())).await?;
        let Found::ChannelsToExpire(channels) = &reading.found else { return Ok(()) };
        if channels.is_empty() {
            break;
        }
        for channel in channels {
            service.write(expire(&operator, channel)?).await?;
        }
    }
    Ok(())
}

fn expire(operator: &UserName, channel: &ChannelName) -> Result<Operation, Failure> {
    let owner = ScopedKey::new(operator.as_str(), &fresh_key());
    let owner = owner.map_err(|_| Failure::Internal("the generated idempotency key is invalid"))?;
    Ok(Operation::new(owner, Expire { channel: channel.clone() }).with_proof(Proof::Operator))
}
