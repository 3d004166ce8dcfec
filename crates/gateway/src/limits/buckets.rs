//! A leaky bucket for each client. The level of a bucket is a time, and falls by one second each second.
//!
//! At most `CLIENTS_MAX` clients have a bucket of their own, and only an empty bucket is evicted. Further clients share
//! one overflow bucket. A new bucket begins as a copy of that one, so a client gains nothing when it gets its own.
//!
//! Source: the generic cell rate algorithm, ITU-T I.371.

use super::map::ClientMap;
use super::table::CLIENTS_MAX;
use std::hash::Hash;
use std::time::{Duration, Instant};

/// How often a full map looks for empty buckets. Otherwise each request of a flood would visit all of them.
const FULL_EVICTION_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, Default)]
pub(super) struct Bucket<S = ()> {
    empty_at: Option<Instant>,
    /// Further state of the limit. It is lost when the bucket is empty.
    pub(super) state: S,
}

impl<S> Bucket<S> {
    pub(super) fn level(&self, now: Instant) -> Duration {
        self.empty_at.map_or(Duration::ZERO, |empty_at| empty_at.saturating_duration_since(now))
    }

    pub(super) fn set_level(&mut self, level: Duration, now: Instant) {
        self.empty_at = Some(now + level);
    }

    pub(super) fn fill(&mut self, amount: Duration, now: Instant) {
        self.set_level(self.level(now) + amount, now);
    }
}

#[derive(Debug)]
pub(super) struct Buckets<K, S = ()> {
    own: ClientMap<K, Bucket<S>>,
    overflow: Bucket<S>,
    /// When the full map last looked for empty buckets.
    evicted_at: Option<Instant>,
}

impl<K, S: Default> Default for Buckets<K, S> {
    fn default() -> Self {
        Self { own: ClientMap::default(), overflow: Bucket::default(), evicted_at: None }
    }
}

impl<K: Hash + Eq, S: Clone> Buckets<K, S> {
    pub(super) fn get(&self, client: &K) -> &Bucket<S> {
        self.get_own(client).unwrap_or(&self.overflow)
    }

    /// For a bucket whose level is a privilege. The overflow bucket must not grant that to everybody.
    pub(super) fn get_own(&self, client: &K) -> Option<&Bucket<S>> {
        self.own.get(client)
    }

    /// Gives the client a bucket of its own, if there is room.
    pub(super) fn get_mut(&mut self, client: K, now: Instant) -> &mut Bucket<S> {
        let is_empty = |bucket: &Bucket<S>| bucket.level(now).is_zero();
        if self.own.len() >= CLIENTS_MAX && self.own.get(&client).is_none() {
            if self.evicted_at.is_none_or(|at| now.duration_since(at) >= FULL_EVICTION_INTERVAL) {
                self.evicted_at = Some(now);
                self.own.evict(is_empty);
            }
            if self.own.len() >= CLIENTS_MAX {
                return &mut self.overflow;
            }
        }
        self.own.entry(client, is_empty).or_insert_with(|| self.overflow.clone())
    }

    /// Takes back an amount that was filled in.
    pub(super) fn refund(&mut self, client: &K, amount: Duration) {
        let bucket = self.own.get_mut(client).unwrap_or(&mut self.overflow);
        bucket.empty_at = bucket.empty_at.and_then(|empty_at| empty_at.checked_sub(amount));
    }

    pub(super) fn reset(&mut self, client: &K) {
        self.own.remove(client);
    }

    #[cfg(test)]
    pub(super) fn len(&self) -> usize {
        self.own.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    /// Client 0 has filled in an hour, and all others a minute each.
    fn flooded(clients: usize, now: Instant) -> Buckets<usize> {
        let mut buckets = Buckets::default();
        buckets.get_mut(0, now).fill(60 * MINUTE, now);
        (1..clients).for_each(|client| buckets.get_mut(client, now).fill(MINUTE, now));
        buckets
    }

    #[test]
    fn a_flood_of_clients_takes_bounded_memory_and_changes_no_other_level() {
        let now = Instant::now();
        let mut buckets = flooded(CLIENTS_MAX + 100, now);
        assert_eq!(buckets.len(), CLIENTS_MAX);
        assert_eq!([0, 1].map(|client| buckets.get_mut(client, now).level(now)), [60 * MINUTE, MINUTE]);
    }

    #[test]
    fn further_clients_share_a_bucket_and_keep_its_level_when_there_is_space_again() {
        let now = Instant::now();
        let mut buckets = flooded(CLIENTS_MAX + 3, now);
        assert_eq!(buckets.get(&CLIENTS_MAX).level(now), 3 * MINUTE);
        assert!(buckets.get_own(&CLIENTS_MAX).is_none());
        let later = now + MINUTE;
        assert_eq!(buckets.get_mut(CLIENTS_MAX, later).level(later), 2 * MINUTE);
        assert_eq!((buckets.len(), buckets.get(&0).level(later)), (2, 59 * MINUTE));
    }

    #[test]
    fn only_empty_buckets_are_evicted() {
        let begun = Instant::now();
        let mut buckets = flooded(1, begun);
        for client in 1..1_000 {
            let now = begun + Duration::from_secs(client as u64);
            buckets.get_mut(client, now).fill(Duration::from_secs(1), now);
        }
        assert!(buckets.len() < 10, "{} buckets", buckets.len());
        assert_eq!(buckets.get(&0).level(begun), 60 * MINUTE);
    }
}
