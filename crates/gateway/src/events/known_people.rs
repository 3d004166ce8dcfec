//! The people whom a guest knows. The guests of one large channel know the same thousands, so their streams share one list.

use lockstep_chat::UserName;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::BuildHasher;
use std::sync::{Arc, Mutex, Weak};

type List = BTreeSet<UserName>;

pub(super) struct KnownPeople {
    shared: Arc<List>,
    /// Whether the guest knows these people now, whatever the list says.
    changes: BTreeMap<UserName, bool>,
}

impl KnownPeople {
    pub(super) fn contains(&self, user: &UserName) -> bool {
        self.changes.get(user).copied().unwrap_or_else(|| self.shared.contains(user))
    }

    pub(super) fn set(&mut self, user: &UserName, is_known: bool) {
        if self.shared.contains(user) == is_known {
            self.changes.remove(user);
        } else {
            self.changes.insert(user.clone(), is_known);
        }
    }
}

/// The lists that streams hold, by their hash.
#[derive(Default)]
pub(super) struct PeopleLists(Mutex<HashMap<u64, Weak<List>>>);

impl PeopleLists {
    pub(super) fn share(&self, people: List) -> KnownPeople {
        let mut lists = lock_cache(&self.0);
        let hash = lists.hasher().hash_one(&people);
        let equal = lists.get(&hash).and_then(Weak::upgrade).filter(|list| **list == people);

        let shared = equal.unwrap_or_else(|| {
            let list = Arc::new(people);
            lists.retain(|_, list| list.strong_count() > 0);
            lists.insert(hash, Arc::downgrade(&list));
            list
        });
        KnownPeople { shared, changes: BTreeMap::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn guests_who_know_the_same_people_share_the_list_but_not_its_changes() {
        let [ada, bob] = ["ada", "bob"].map(|name| UserName::new(name).expect("a name"));
        let lists = PeopleLists::default();
        let [mut one, other] = [(); 2].map(|()| lists.share([ada.clone()].into()));
        assert!(Arc::ptr_eq(&one.shared, &other.shared));

        one.set(&ada, false);
        one.set(&bob, true);
        assert_eq!([one.contains(&ada), one.contains(&bob)], [false, true]);
        assert_eq!([other.contains(&ada), other.contains(&bob)], [true, false]);
    }
}
