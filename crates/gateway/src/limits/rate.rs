//! Limits the request rate of each client, so that one client cannot starve the others.
//!
//! `gateway.requests_per_second_max` also switches two other limits. This file makes all three decisions.

use super::key::ClientKey;
use super::quotas::Quotas;
use super::semaphore::KeyedSemaphore;
use super::table::{LOOKUPS_OF_ADDRESS, Quota, REQUEST_BURST_S, REQUESTS_PER_SECOND, TURN_WAIT_MAX};
use crate::error::{ApiError, ServiceError};
use lockstep_protocol::operation::OperationError;
use std::time::{Duration, Instant};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::timeout;

pub struct RequestRate {
    /// `gateway.requests_per_second_max`.
    setting: u32,
    /// In requests a second.
    max: u32,
    quotas: Quotas<ClientKey>,
    lookups: KeyedSemaphore<ClientKey, LOOKUPS_OF_ADDRESS>,
}

impl RequestRate {
    /// `setting` is in requests a second. 0 selects the default.
    pub fn new(setting: u32) -> Self {
        let max = if setting == 0 { REQUESTS_PER_SECOND } else { setting };
        let quota = Quota { burst: max.saturating_mul(REQUEST_BURST_S), step: Duration::from_secs(1) / max };
        Self { setting, max, quotas: Quotas::new(quota), lookups: KeyedSemaphore::default() }
    }

    /// Whether requests and the time of the thread (`cpu.rs`) are limited at all.
    pub fn is_on(&self, has_accounts: bool) -> bool {
        self.setting > 0 || has_accounts
    }

    /// Whether `read_throttle.rs` applies. An operator who allows more than the default wants no pauses, as in a
    /// benchmark.
    pub fn throttles_reads(&self) -> bool {
        self.setting <= REQUESTS_PER_SECOND
    }

    /// Counts a request. Fails if the client is over its limit.
    pub fn count(&self, client: ClientKey, now: Instant) -> Result<(), ApiError> {
        self.quotas.count(client, now).map_err(|_| ApiError::TooManyRequests { max: self.max })
    }

    /// Waits until an address may look up another unseen token, and then counts the request. Keep the result until the
    /// answer. The lookups under way take at most half of the burst, so valid tokens alone never reach the limit.
    pub(crate) async fn count_lookup(&self, address: ClientKey) -> Result<Option<OwnedSemaphorePermit>, ApiError> {
        let weight = (LOOKUPS_OF_ADDRESS as u32).div_ceil(self.max);
        let turn = timeout(TURN_WAIT_MAX, self.lookups.take(address.clone(), weight)).await;
        let turn = turn.map_err(|_| ServiceError::Operation(OperationError::Overloaded))?;

        self.count(address, Instant::now())?;
        Ok(turn)
    }

    /// Takes a counted request back.
    pub fn refund(&self, client: &ClientKey) {
        self.quotas.refund(client);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_client_that_is_too_fast_is_slowed_down_and_others_are_not() {
        let rates = RequestRate::new(10);
        let begun = Instant::now();
        let [fast, slow] = ["fast", "slow"].map(ClientKey::user);
        let accepted_of_100 = |now| {
            let mut accepted = 0;
            for _ in 0..100 {
                if rates.count(fast.clone(), now).is_ok() {
                    accepted += 1;
                }
            }
            accepted
        };
        assert_eq!(accepted_of_100(begun), 20, "two seconds' worth at once");
        assert_eq!(rates.count(slow, begun), Ok(()));
        let later = begun + Duration::from_secs(1);
        assert_eq!(accepted_of_100(later), 10);
    }

    #[test]
    fn the_setting_turns_the_limits_on_in_an_open_cluster_and_a_high_one_lifts_the_read_throttle() {
        let effects = |rates: RequestRate| [rates.is_on(false), rates.is_on(true), rates.throttles_reads()];
        let found = [0, 1_000, 1_001].map(RequestRate::new).map(effects);
        assert_eq!(found, [[false, true, true], [true, true, true], [true, true, false]]);
    }
}
