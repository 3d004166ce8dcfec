//! Small quotas for the calls that make a gateway contact another server.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// With this many recent clients, further ones are refused.
const KNOWN_MAX: usize = 50_000;

/// A client may make `burst` calls at once, and then one in each `step`.
pub struct Quotas<K> {
    burst: u32,
    step: Duration,
    /// When each client's quota is full again, and when the full ones were last removed.
    state: Mutex<(HashMap<K, Instant>, Instant)>,
}

impl<K: Hash + Eq> Quotas<K> {
    pub fn new(burst: u32, step: Duration) -> Self {
        Self { burst, step, state: Mutex::new((HashMap::new(), Instant::now())) }
    }

    /// Counts a call. The error is the time in seconds after which the next one is allowed.
    pub fn count(&self, client: K, now: Instant) -> Result<(), u64> {
        let (full_at, swept_at) = &mut *self.state.lock().unwrap_or_else(PoisonError::into_inner);
        if now.duration_since(*swept_at) > self.step {
            full_at.retain(|_, at| *at > now);
            *swept_at = now;
        }
        let next = full_at.get(&client).map_or(now, |at| now.max(*at)) + self.step;
        if next - now > self.burst * self.step || full_at.len() >= KNOWN_MAX {
            return Err(self.step.as_secs());
        }
        full_at.insert(client, next);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_has_its_burst_and_then_one_call_a_step() {
        let (step, now) = (Duration::from_secs(60), Instant::now());
        let quotas = Quotas::new(2, step);
        let calls = [(1, now), (1, now), (1, now), (2, now), (1, now + step), (1, now + step)];
        assert_eq!(calls.map(|(client, at)| quotas.count(client, at).is_ok()), [true, true, false, true, true, false]);
    }
}
