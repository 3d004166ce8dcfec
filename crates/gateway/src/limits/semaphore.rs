//! A semaphore for each client. A client's further work waits here, where it delays nobody else.

use super::map::ClientMap;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::hash::Hash;
use std::sync::{Arc, Mutex};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Each client has `COUNT` permits.
#[derive(Debug)]
pub struct KeyedSemaphore<K, const COUNT: usize>(Mutex<ClientMap<K, Arc<Semaphore>>>);

impl<K, const COUNT: usize> Default for KeyedSemaphore<K, COUNT> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Hash + Eq, const COUNT: usize> KeyedSemaphore<K, COUNT> {
    /// Waits for `count` permits. They are free again when the result is dropped.
    pub async fn take(&self, client: K, count: u32) -> Option<OwnedSemaphorePermit> {
        self.of(client).acquire_many_owned(count).await.ok()
    }

    fn of(&self, client: K) -> Arc<Semaphore> {
        let mut all = lock_cache(&self.0);
        let entry = all.entry(client, |permits| Arc::strong_count(permits) == 1);
        entry.or_insert_with(|| Semaphore::new(COUNT).into()).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;

    #[test]
    fn idle_clients_are_forgotten_and_a_busy_one_keeps_waiting() {
        let permits = KeyedSemaphore::<u32, 1>::default();
        let take = |client| permits.take(client, 1).now_or_never();
        let _held = take(0);
        assert!((1..1_000).all(|client| take(client).is_some()));
        assert!(take(0).is_none() && permits.0.lock().expect("a map").len() < 10);
    }
}
