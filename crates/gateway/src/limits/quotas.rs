//! Limits how often each client does something. `table.rs` has the quotas.

use super::buckets::Buckets;
use super::table::Quota;
use crate::error::ApiError;
use lockstep_protocol::panic_boundaries::lock;
use std::hash::Hash;
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

/// The same quota for each client.
pub struct Quotas<K> {
    quota: Quota,
    buckets: Mutex<Buckets<K>>,
}

impl<K: Hash + Eq> Quotas<K> {
    pub fn new(quota: Quota) -> Self {
        Self { quota, buckets: Mutex::default() }
    }

    /// Counts a request. The error is the time in seconds after which the next one is allowed.
    pub fn count(&self, client: K, now: Instant) -> Result<(), u64> {
        let Quota { burst, step } = self.quota;
        let mut buckets = self.buckets();
        let bucket = buckets.get_mut(client, now);
        if bucket.level(now) + step > burst * step {
            return Err(step.as_secs());
        }
        bucket.fill(step, now);
        Ok(())
    }

    /// Counts a request that happens now. Fails with `TooOften` if the client is over its quota.
    pub fn admit(&self, client: K) -> Result<(), ApiError> {
        self.count(client, Instant::now()).map_err(|seconds| ApiError::TooOften { seconds })
    }

    /// Takes a counted request back.
    pub fn refund(&self, client: &K) {
        self.buckets().refund(client, self.quota.step);
    }

    fn buckets(&self) -> MutexGuard<'_, Buckets<K>> {
        lock(&self.buckets)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::table::CLIENTS_MAX;
    use std::time::Duration;

    const TWO: Quota = Quota { burst: 2, step: Duration::from_secs(60) };

    #[test]
    fn a_client_has_its_burst_and_then_one_call_a_step() {
        let now = Instant::now();
        let quotas = Quotas::new(TWO);
        let calls = [(1, now), (1, now), (1, now), (2, now), (1, now + TWO.step), (1, now + TWO.step)];
        assert_eq!(calls.map(|(client, at)| quotas.count(client, at).is_ok()), [true, true, false, true, true, false]);
    }

    #[test]
    fn a_flood_of_clients_neither_takes_nor_renews_the_quota_of_an_earlier_one() {
        let now = Instant::now();
        let quotas = Quotas::new(TWO);
        let allowed = (0..CLIENTS_MAX + 100).filter(|client| quotas.count(*client, now).is_ok());
        assert_eq!(allowed.count(), CLIENTS_MAX + 2);
        assert_eq!([quotas.count(0, now), quotas.count(0, now)], [Ok(()), Err(60)]);
    }
}
