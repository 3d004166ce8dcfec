//! All past and present voters of the cluster, and their removals. The list is replicated as part of the store.
//!
//! A voter becomes a member when a view entry lists it. A removal covers all incarnations that ever had the
//! name. An empty disk under that name becomes a new member once a view lists it.
//!
//! Not here: storing members (`store/members.rs`), and carrying out a removal (`coordinator/leaving.rs`).

use crate::ids::{Address, Peer, Voter};
use crate::view::View;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;

/// One incarnation of a voter.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Member {
    /// The address is from the last view entry that listed the member.
    pub peer: Peer,
    /// A removed member stays in the view until it can be spared, and then never joins again.
    pub removed: bool,
}

/// Round-robin over a changing set of addresses. An address that stays in the set is never skipped.
#[derive(Clone, Debug, Default)]
pub(crate) struct RoundRobin(Option<Address>);

impl RoundRobin {
    /// The next address in sort order, wrapping around. `None` for an empty set.
    pub fn next(&mut self, among: &BTreeSet<Address>) -> Option<Address> {
        let after = self.0.take().map_or(Bound::Unbounded, Bound::Excluded);
        let next = among.range((after, Bound::Unbounded)).next().or_else(|| among.first());
        self.0 = next.cloned();
        self.0.clone()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members(Arc<Vec<Member>>);

impl Members {
    pub fn new(members: Vec<Member>) -> Self {
        Self(Arc::new(members))
    }

    /// True until this node's store holds a view entry.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// In the store's order.
    pub fn iter(&self) -> impl Iterator<Item = &Member> {
        self.0.iter()
    }

    /// Whether this incarnation was removed.
    pub fn is_removed(&self, peer: &Peer) -> bool {
        let is_it = |known: &Peer| known.voter == peer.voter && known.incarnation == peer.incarnation;
        self.iter().any(|member| member.removed && is_it(&member.peer))
    }

    /// The last known addresses of the data nodes that were not removed.
    pub fn data_addresses(&self) -> impl Iterator<Item = Address> + '_ {
        let data = self.iter().filter(|member| !member.removed && member.peer.voter.node().is_some());
        data.map(|member| member.peer.address.clone())
    }

    /// The last known addresses of the members that are neither removed nor named in this view.
    pub fn missing_in(&self, view: &View) -> BTreeSet<Address> {
        let missing = self.iter().filter(|member| !member.removed && view.seat(&member.peer.voter).is_none());
        missing.map(|member| member.peer.address.clone()).collect()
    }

    /// Whether any incarnation had this name.
    pub fn knows(&self, voter: &Voter) -> bool {
        self.iter().any(|member| member.peer.voter == *voter)
    }

    /// Whether the name is known, and all its incarnations were removed.
    pub fn has_left(&self, voter: &Voter) -> bool {
        self.knows(voter) && self.iter().all(|member| member.removed || member.peer.voter != *voter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, witness};

    /// Rotating by list position would always skip one node if the list is shorter every second time
    /// (`lockstep-sim --seed 396545`).
    #[test]
    fn r25_every_address_gets_its_turn_although_the_set_changes() {
        let all = |names: &[&str]| names.iter().map(|name| Address::new(name)).collect::<BTreeSet<_>>();
        let (three, two) = (all(&["node-1", "node-3", "node-4"]), all(&["node-1", "node-4"]));
        let mut turns = RoundRobin::default();
        let asked: Vec<_> = [&three, &two, &three, &two].into_iter().filter_map(|some| turns.next(some)).collect();
        assert_eq!(asked, ["node-1", "node-4", "node-1", "node-4"].map(Address::new));
        let asked: Vec<_> = [&three, &three, &three].into_iter().filter_map(|some| turns.next(some)).collect();
        assert_eq!(asked, ["node-1", "node-3", "node-4"].map(Address::new));
        assert_eq!(turns.next(&BTreeSet::new()), None);
    }

    #[test]
    fn r25_removed_members_and_witnesses_are_not_asked() {
        let member = |peer: Peer, removed| Member { peer, removed };
        let all = vec![member(node(1), false), member(node(2), true), member(witness(1), false)];
        let members = Members::new(all);
        assert_eq!(members.data_addresses().collect::<Vec<_>>(), [node(1).address]);
        assert!(!members.is_empty() && Members::default().is_empty());
        let wiped = Peer { incarnation: node(2).incarnation.next(), ..node(2) };
        assert!(members.is_removed(&node(2)) && !members.is_removed(&node(1)) && !members.is_removed(&wiped));
        assert!(members.has_left(&node(2).voter) && !members.has_left(&node(1).voter));
        assert!(members.knows(&node(1).voter) && !members.knows(&node(9).voter) && !members.has_left(&node(9).voter));
    }
}
