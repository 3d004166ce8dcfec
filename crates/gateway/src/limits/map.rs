//! A map from clients to their state, with the one rule for eviction.
//!
//! Only an idle entry is evicted: one that a new entry would equal. So no number of other clients can reset a limit.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::hash::Hash;

/// A smaller map evicts nothing.
const EVICT_AT_MIN: usize = 8;
/// The map never shrinks below this, so that ordinary load does not make it allocate.
const CAPACITY_KEPT: usize = 1_024;

#[derive(Debug)]
pub(super) struct ClientMap<K, V> {
    entries: HashMap<K, V>,
    /// Twice the length after the last eviction. So the cost of evictions is constant for each new entry.
    evict_at: usize,
}

impl<K, V> Default for ClientMap<K, V> {
    fn default() -> Self {
        Self { entries: HashMap::new(), evict_at: EVICT_AT_MIN }
    }
}

impl<K: Hash + Eq, V> ClientMap<K, V> {
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn get(&self, client: &K) -> Option<&V> {
        self.entries.get(client)
    }

    pub(super) fn get_mut(&mut self, client: &K) -> Option<&mut V> {
        self.entries.get_mut(client)
    }

    pub(super) fn remove(&mut self, client: &K) {
        self.entries.remove(client);
    }

    /// Evicts the idle entries first, if the map has doubled.
    pub(super) fn entry(&mut self, client: K, is_idle: impl Fn(&V) -> bool) -> Entry<'_, K, V> {
        if self.len() >= self.evict_at {
            self.evict(is_idle);
        }
        self.entries.entry(client)
    }

    pub(super) fn evict(&mut self, is_idle: impl Fn(&V) -> bool) {
        self.entries.retain(|_, state| !is_idle(state));
        self.evict_at = EVICT_AT_MIN.max(2 * self.len());
        self.entries.shrink_to(CAPACITY_KEPT.max(2 * self.evict_at));
    }
}
