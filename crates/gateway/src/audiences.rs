//! The subscribers of each topic, for events and for signals.
//!
//! A client subscribes to hundreds of topics when it connects. Each costs one lookup in a hash table.
//! Most topics have one subscriber, and need no allocation. Others have a list, because appending waits for no cache miss.
//! Only a large audience is a tree, so that leaving it needs no long search.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap};
use std::hash::{BuildHasherDefault, Hasher};

const LISTED_MAX: usize = 512;

/// A topic must be a hash with a secret key, because the table takes it as it is.
#[derive(Default)]
pub(crate) struct Audiences<Id>(HashMap<u64, Audience<Id>, BuildHasherDefault<Unchanged>>);

enum Audience<Id> {
    One(Id),
    Few(Vec<Id>),
    Many(BTreeSet<Id>),
}

impl<Id: Copy + Ord> Audience<Id> {
    fn iter(&self) -> impl Iterator<Item = &Id> {
        let (list, tree): (&[Id], _) = match self {
            Self::One(id) => (std::slice::from_ref(id), None),
            Self::Few(ids) => (ids.as_slice(), None),
            Self::Many(ids) => (&[], Some(ids)),
        };
        list.iter().chain(tree.into_iter().flatten())
    }

    /// `id` must be no subscriber yet.
    fn insert(&mut self, id: Id) {
        match self {
            Self::One(first) => *self = Self::Few(vec![*first, id]),
            Self::Few(ids) if ids.len() < LISTED_MAX => ids.push(id),
            Self::Few(ids) => *self = Self::Many(ids.iter().copied().chain([id]).collect()),
            Self::Many(ids) => {
                ids.insert(id);
            }
        }
    }

    /// Returns whether nobody is left.
    fn remove(&mut self, id: Id) -> bool {
        match self {
            Self::One(only) => *only == id,
            Self::Few(ids) => {
                ids.retain(|other| *other != id);
                if ids.capacity() > 4 * ids.len() {
                    ids.shrink_to_fit();
                }
                ids.is_empty()
            }
            Self::Many(ids) => {
                ids.remove(&id);
                ids.is_empty()
            }
        }
    }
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
        self.0.get(&topic).into_iter().flat_map(Audience::iter)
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
        self.0.entry(topic).and_modify(|audience| audience.insert(id)).or_insert(Audience::One(id));
    }

    fn remove(&mut self, topic: u64, id: Id) {
        if let Entry::Occupied(mut entry) = self.0.entry(topic)
            && entry.get_mut().remove(id)
        {
            entry.remove();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_audience_outgrows_its_list_and_leaves_nothing_behind() {
        let mut audiences = Audiences::<usize>::default();
        for id in 0..2 * LISTED_MAX {
            audiences.replace(id, &mut Vec::new(), vec![7]);
        }
        assert!(matches!(audiences.0[&7], Audience::Many(_)));
        assert!(audiences.of(7).copied().eq(0..2 * LISTED_MAX));

        for id in 0..2 * LISTED_MAX {
            audiences.replace(id, &mut vec![7], Vec::new());
        }
        assert!(audiences.0.is_empty());
    }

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
