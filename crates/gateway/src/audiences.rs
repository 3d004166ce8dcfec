//! The subscribers of each topic, for events and for signals.
//!
//! A client subscribes to hundreds of topics when it connects. Each costs one lookup in a hash table, and one in the
//! topic's own set. Most topics have one subscriber, and need no allocation.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap};
use std::hash::{BuildHasherDefault, Hasher};

/// A topic must be a hash with a secret key, because the table takes it as it is.
#[derive(Default)]
pub(crate) struct Audiences<Id>(HashMap<u64, Audience<Id>, BuildHasherDefault<Unchanged>>);

struct Audience<Id> {
    first: Id,
    others: BTreeSet<Id>,
}

#[derive(Default)]
struct Unchanged(u64);

impl Hasher for Unchanged {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = bytes.first_chunk().copied().map_or(0, u64::from_ne_bytes);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

impl<Id: Copy + Ord> Audiences<Id> {
    pub(crate) fn of(&self, topic: u64) -> impl Iterator<Item = &Id> {
        self.0.get(&topic).into_iter().flat_map(|audience| std::iter::once(&audience.first).chain(&audience.others))
    }

    /// Replaces the `topics` of a subscriber, and keeps them sorted. Only the difference touches the table.
    pub(crate) fn replace(&mut self, id: Id, topics: &mut Vec<u64>, mut new: Vec<u64>) {
        new.sort_unstable();
        new.dedup();

        for gone in topics.iter().filter(|topic| new.binary_search(topic).is_err()) {
            self.remove(*gone, id);
        }
        for added in new.iter().filter(|topic| topics.binary_search(topic).is_err()) {
            self.insert(*added, id);
        }
        *topics = new;
    }

    fn insert(&mut self, topic: u64, id: Id) {
        let audience = self.0.entry(topic).or_insert_with(|| Audience { first: id, others: BTreeSet::new() });
        if audience.first != id {
            audience.others.insert(id);
        }
    }

    fn remove(&mut self, topic: u64, id: Id) {
        let Entry::Occupied(mut entry) = self.0.entry(topic) else { return };
        let audience = entry.get_mut();

        if audience.first != id {
            audience.others.remove(&id);
        } else if let Some(next) = audience.others.pop_first() {
            audience.first = next;
        } else {
            entry.remove();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_topic_has_exactly_its_subscribers() {
        let mut audiences = Audiences::<usize>::default();
        let mut topics = vec![Vec::new(); 4];
        let mut dice = fastrand::Rng::with_seed(1);

        for _ in 0..1_000 {
            let id = dice.usize(..topics.len());
            audiences.replace(id, &mut topics[id], Vec::from_iter((0..3).map(|_| dice.u64(..6))));

            for topic in 0..6 {
                let mut found = Vec::from_iter(audiences.of(topic).copied());
                found.sort_unstable();
                assert_eq!(found, Vec::from_iter((0..topics.len()).filter(|id| topics[*id].contains(&topic))));
            }
        }
    }
}
