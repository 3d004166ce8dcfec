//! Limits the request rate of each client, so that one client cannot starve the others.
//!
//! A client is a known token in a header or a cookie, a user behind a sign-in proxy, or else an address. By default
//! only closed clusters have a limit. Clients behind a proxy look like one, unless it is a forwarding proxy.

use super::key::ClientKey;
use crate::error::ApiError;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

/// The default limit in a closed cluster, in requests a second.
const CLOSED_MAX: u32 = 1_000;
/// A client may send a burst of this many seconds' worth of requests.
const BURST_S: f64 = 2.0;
/// At this many tracked clients, those whose bucket is at most a quarter full are forgotten.
const KNOWN_MAX: usize = 10_000;

/// A leaky bucket: it held `requests` at the time `last`, and drains at the allowed rate.
#[derive(Clone, Copy, Debug)]
struct Bucket {
    requests: f64,
    last: Instant,
}

impl Bucket {
    fn level(self, max: u32, now: Instant) -> f64 {
        (self.requests - now.duration_since(self.last).as_secs_f64() * f64::from(max)).max(0.0)
    }
}

/// The rate limiter of one gateway. Clones share the state.
#[derive(Clone, Debug)]
pub struct RequestRate {
    max: u32,
    buckets: Arc<Mutex<HashMap<ClientKey, Bucket>>>,
}

impl RequestRate {
    /// `max` is in requests a second. 0 selects the default.
    pub fn new(max: u32) -> Self {
        Self { max, buckets: Arc::default() }
    }

    /// Whether requests are counted at all.
    pub fn is_on(&self, is_closed: bool) -> bool {
        self.max > 0 || is_closed
    }

    /// Whether the operator allows more than the default, as for a benchmark.
    pub fn is_raised(&self) -> bool {
        self.max > CLOSED_MAX
    }

    /// Takes a counted request back.
    pub fn refund(&self, client: &ClientKey) {
        if let Some(bucket) = self.buckets.lock().unwrap_or_else(PoisonError::into_inner).get_mut(client) {
            bucket.requests -= 1.0;
        }
    }

    /// Counts a request. Fails if the client is over its limit.
    pub fn count(&self, client: ClientKey, now: Instant) -> Result<(), ApiError> {
        let max = if self.max == 0 { CLOSED_MAX } else { self.max };
        let mut buckets = self.buckets.lock().unwrap_or_else(PoisonError::into_inner);
        if buckets.len() >= KNOWN_MAX {
            buckets.retain(|_, bucket| bucket.level(max, now) > f64::from(max) / 2.0);
        }
        let requests = buckets.get(&client).map_or(0.0, |bucket| bucket.level(max, now));
        if requests + 1.0 > f64::from(max) * BURST_S {
            return Err(ApiError::TooManyRequests { max });
        }
        buckets.insert(client, Bucket { requests: requests + 1.0, last: now });
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn one_client_that_is_too_fast_is_slowed_down_and_others_are_not() {
        let (rates, begun) = (RequestRate::new(10), Instant::now());
        let [fast, slow] = ["fast", "slow"].map(ClientKey::user);
        let taken = (0..100).filter(|_| rates.count(fast.clone(), begun).is_ok()).count();
        assert_eq!(taken, 20, "two seconds' worth at once");
        assert_eq!(rates.count(slow, begun), Ok(()));
        let later = begun + Duration::from_secs(1);
        assert_eq!((0..100).filter(|_| rates.count(fast.clone(), later).is_ok()).count(), 10);
        assert!(!RequestRate::new(0).is_on(false) && RequestRate::new(0).is_on(true));
    }
}
