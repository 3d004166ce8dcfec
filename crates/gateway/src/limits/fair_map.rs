//! A sorted map whose entries have owners. The lowest key is the oldest.
//!
//! A full map drops the oldest entry of its largest owner. So a flood displaces at most one quota of other entries.
//! If all owners are below their quota, it drops the oldest of all. Otherwise stale entries of small owners would fill it.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug)]
pub struct Capacity {
    pub entries_max: usize,
    /// An owner with this many entries loses one before the others do.
    pub share: usize,
}

#[derive(Debug)]
pub struct FairMap<O, K, V> {
    entries: BTreeMap<K, (O, V)>,
    keys: BTreeMap<O, BTreeSet<K>>,
    /// The owners, sorted by the number of their entries.
    sizes: BTreeSet<(usize, O)>,
}

impl<O, K, V> Default for FairMap<O, K, V> {
    fn default() -> Self {
        Self { entries: BTreeMap::new(), keys: BTreeMap::new(), sizes: BTreeSet::new() }
    }
}

impl<O: Clone + Ord, K: Clone + Ord, V> FairMap<O, K, V> {
    pub fn entries(&self) -> &BTreeMap<K, (O, V)> {
        &self.entries
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        self.entries.get(key).map(|(_, value)| value)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> {
        self.entries.values().map(|(_, value)| value)
    }

    pub fn values_from(&mut self, first: K) -> impl Iterator<Item = &mut V> {
        self.entries.range_mut(first..).map(|(_, (_, value))| value)
    }

    pub fn count_of(&self, owner: &O) -> usize {
        self.keys.get(owner).map_or(0, BTreeSet::len)
    }

    pub fn count_of_largest(&self) -> usize {
        self.sizes.last().map_or(0, |(count, _)| *count)
    }

    pub fn oldest(&self) -> Option<&K> {
        self.entries.keys().next()
    }

    /// The key that a full map drops.
    pub fn next_to_drop(&self, share: usize) -> Option<&K> {
        let (count, largest) = self.sizes.last()?;
        if *count >= share { self.keys.get(largest)?.first() } else { self.oldest() }
    }

    /// Drops no other entry. The caller bounds the map.
    pub fn insert(&mut self, owner: O, key: K, value: V) {
        self.remove(&key);
        self.change_keys(owner.clone(), |keys| keys.insert(key.clone()));
        self.entries.insert(key, (owner, value));
    }

    /// The new entry always stays, also if its key is the oldest.
    pub fn insert_within(&mut self, capacity: Capacity, owner: O, key: K, value: V) {
        let needs_slot = self.entries.len() >= capacity.entries_max && !self.entries.contains_key(&key);
        if needs_slot && let Some(dropped) = self.next_to_drop(capacity.share).cloned() {
            self.remove(&dropped);
        }
        self.insert(owner, key, value);
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        let (owner, value) = self.entries.remove(key)?;
        self.change_keys(owner, |keys| keys.remove(key));
        if self.entries.is_empty() {
            *self = Self::default(); // An emptied tree keeps its last node, and each stream has a map.
        }
        Some(value)
    }

    pub fn retain(&mut self, stays: impl Fn(&V) -> bool) {
        let gone = self.entries.iter().filter(|(_, (_, value))| !stays(value)).map(|(key, _)| key.clone());
        for key in Vec::from_iter(gone) {
            self.remove(&key);
        }
    }

    fn change_keys(&mut self, owner: O, change: impl FnOnce(&mut BTreeSet<K>) -> bool) {
        let mut keys = self.keys.remove(&owner).unwrap_or_default();
        self.sizes.remove(&(keys.len(), owner.clone()));
        change(&mut keys);

        if !keys.is_empty() {
            self.sizes.insert((keys.len(), owner.clone()));
            self.keys.insert(owner, keys);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CAPACITY: Capacity = Capacity { entries_max: 4, share: 3 };

    /// Each letter is the owner of one entry. Keys and values count from 1.
    fn filled(owners: &str) -> FairMap<char, u8, u8> {
        let mut map = FairMap::default();
        for (key, owner) in (1..).zip(owners.chars()) {
            map.insert_within(CAPACITY, owner, key, key);
        }
        map
    }

    fn kept(map: &FairMap<char, u8, u8>) -> Vec<u8> {
        map.values().copied().collect()
    }

    #[test]
    fn a_full_map_drops_from_its_largest_owner_or_else_the_oldest() {
        assert_eq!(kept(&filled("aeeeeeb")), [1, 5, 6, 7]);
        assert_eq!(kept(&filled("abeec")), [2, 3, 4, 5]);
    }

    #[test]
    fn a_known_key_displaces_nothing_and_the_counts_follow_each_change() {
        let mut map = filled("aeee");
        map.insert_within(CAPACITY, 'a', 4, 9);
        assert_eq!((kept(&map), map.count_of(&'a'), map.count_of_largest()), (vec![1, 2, 3, 9], 2, 2));

        map.insert_within(CAPACITY, 'a', 0, 0);
        map.retain(|value| *value == 0);
        assert_eq!((kept(&map), map.keys.len(), map.sizes.len()), (vec![0], 1, 1));
    }
}
