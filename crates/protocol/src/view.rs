//! Views, the cluster's agreed configurations (section 2), and their quorums (section 3).
//!
//! Not here: deciding the next view (`campaign.rs`), and keeping the last one (`replica.rs`).
//!
//! Source: Lamport, Malkhi, Zhou, "Vertical Paxos and Primary-Backup Replication", 2009: each configuration's voters
//! decide the next.

use crate::change::Cause;
use crate::ids::{Address, ClusterId, Incarnation, NodeId, Peer, ViewNumber, Voter, WitnessName};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A voter's entry in a view.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Seat {
    pub incarnation: Incarnation,
    pub address: Address,
}

impl Seat {
    pub fn of(peer: &Peer) -> Self {
        Self { incarnation: peer.incarnation, address: peer.address.clone() }
    }

    pub(crate) fn peer(&self, voter: Voter) -> Peer {
        Peer { voter, incarnation: self.incarnation, address: self.address.clone() }
    }
}

/// The cluster's agreed configuration. A node stops if it meets two different views with the same number.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// Tells a new node which cluster the view belongs to.
    pub cluster: ClusterId,
    /// Starts at 1, and grows by 1 with each decided view. `lockstep recover` and `lockstep restore` skip numbers.
    pub number: ViewNumber,
    /// Orders all writes in this view; one of `replicas`.
    pub primary: NodeId,
    /// Each replica holds every committed entry.
    pub replicas: BTreeMap<NodeId, Seat>,
    /// Voters without data; at most `replicas.len() - 1`.
    pub witnesses: BTreeMap<WitnessName, Seat>,
    /// Why the view was proposed. It also holds the records of faults (`probation.rs`). No safety rule depends on it.
    pub cause: Arc<Cause>,
}

impl View {
    /// Validates a view from the network.
    pub fn is_well_formed(&self) -> bool {
        self.number.0 > 0
            && self.replicas.contains_key(&self.primary)
            && self.witnesses.len() < self.replicas.len()
            && self.cause.is_well_formed()
    }

    /// All voters, replicas first, by id and name.
    pub fn voters(&self) -> impl Iterator<Item = Peer> + '_ {
        let replicas = self.replicas.iter().map(|(id, seat)| seat.peer(Voter::Replica(*id)));
        replicas.chain(self.witnesses.iter().map(|(name, seat)| seat.peer(Voter::Witness(name.clone()))))
    }

    /// All voters but this one.
    pub fn others(&self, me: &Voter) -> impl Iterator<Item = Peer> + '_ {
        let me = me.clone();
        self.voters().filter(move |peer| peer.voter != me)
    }

    /// The replicas, by id, as peers.
    pub fn replica_peers(&self) -> impl Iterator<Item = Peer> + '_ {
        self.voters().filter(|peer| peer.voter.node().is_some())
    }

    pub fn seat(&self, voter: &Voter) -> Option<&Seat> {
        match voter {
            Voter::Replica(id) => self.replicas.get(id),
            Voter::Witness(name) => self.witnesses.get(name),
        }
    }

    /// Whether this incarnation votes in the view. A wiped disk under an old name does not.
    pub fn lists(&self, peer: &Peer) -> bool {
        self.seat(&peer.voter).is_some_and(|seat| seat.incarnation == peer.incarnation)
    }

    /// Whether this incarnation is a replica of the view.
    pub fn lists_replica(&self, peer: &Peer) -> bool {
        peer.voter.node().is_some() && self.lists(peer)
    }

    /// Whether this incarnation is the primary of the view.
    pub fn is_primary(&self, peer: &Peer) -> bool {
        peer.voter == Voter::Replica(self.primary) && self.lists(peer)
    }

    /// `None` only for a view that fails `is_well_formed`, which is never adopted.
    pub fn primary_peer(&self) -> Option<Peer> {
        self.replica_peers().find(|peer| peer.voter == Voter::Replica(self.primary))
    }

    pub fn voter_at(&self, address: &Address) -> Option<Voter> {
        self.voters().find(|peer| peer.address == *address).map(|peer| peer.voter)
    }

    /// The votes that are lost with the machine at this address.
    pub(crate) fn votes_near(&self, address: &Address) -> usize {
        let machine = machine_of(address);
        self.voters().filter(|peer| machine_of(&peer.address) == machine).count()
    }

    /// whether an unlisted witness gets a free place, or that of a witness whose machine has two votes more.
    /// Each such exchange spreads the votes more evenly, so the exchanges end.
    pub fn wants_witness_at(&self, address: &Address) -> bool {
        let own = self.votes_near(address);
        self.witnesses.len() + 1 < self.replicas.len()
            || self.witnesses.values().any(|seat| self.votes_near(&seat.address) > own + 1)
    }

    /// Section 3: more than half of the votes, or exactly half with the primary among them. Any two quorums intersect.
    pub fn is_quorum(&self, votes: &BTreeSet<Voter>) -> bool {
        let all = self.replicas.len() + self.witnesses.len();
        let yes = votes.iter().filter(|voter| self.seat(voter).is_some()).count();
        yes * 2 > all || (yes * 2 == all && votes.contains(&Voter::Replica(self.primary)))
    }
}

/// Voters with the same host in their address share a machine. No safety rule depends on it.
pub fn machine_of(address: &Address) -> String {
    let host = address.as_str().rsplit_once(':').map_or(address.as_str(), |(host, _)| host).to_ascii_lowercase();
    if host == "localhost" || host == "[::1]" { "127.0.0.1".to_owned() } else { host }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::change::{LIST_MAX, Reason};
    use crate::ids::Timestamp;

    fn view(replicas: u32, witnesses: u32, primary: u32) -> View {
        let seat = |n: u32| Seat { incarnation: Incarnation(n.into()), address: Address::new(&format!("n{n}")) };
        View {
            cluster: ClusterId(1),
            number: ViewNumber(1),
            primary: NodeId(primary),
            replicas: (1..=replicas).map(|n| (NodeId(n), seat(n))).collect(),
            witnesses: (1..=witnesses).map(|n| (WitnessName::new(&format!("w{n}")), seat(100 + n))).collect(),
            cause: Cause::new(Timestamp(0), NodeId(primary), Vec::new()).into(),
        }
    }

    fn subsets(view: &View) -> Vec<BTreeSet<Voter>> {
        let voters: Vec<Voter> = view.voters().map(|peer| peer.voter).collect();
        (0..1_u32 << voters.len())
            .map(|mask| voters.iter().enumerate().filter(|(i, _)| mask >> i & 1 == 1).map(|(_, v)| v.clone()).collect())
            .collect()
    }

    #[test]
    fn section_3_any_two_quorums_meet() {
        for replicas in 1..=4 {
            for witnesses in 0..replicas {
                for primary in 1..=replicas {
                    let view = view(replicas, witnesses, primary);
                    let quorums: Vec<_> = subsets(&view).into_iter().filter(|set| view.is_quorum(set)).collect();
                    assert!(!quorums.is_empty());
                    for a in &quorums {
                        assert!(quorums.iter().all(|b| !a.is_disjoint(b)), "{a:?} has a quorum without it");
                    }
                }
            }
        }
    }

    #[test]
    fn section_3_data_nodes_alone_are_a_quorum() {
        for replicas in 1..=5 {
            let view = view(replicas, replicas - 1, 1);
            assert!(view.is_quorum(&view.replica_peers().map(|peer| peer.voter).collect()));
        }
    }

    #[test]
    fn section_1_a_wiped_disk_is_another_voter() {
        let view = view(3, 2, 3);
        let mut peer = view.primary_peer().expect("listed");
        assert!(view.is_primary(&peer) && view.lists_replica(&peer));
        peer.incarnation = peer.incarnation.next();
        assert!(!view.is_primary(&peer) && !view.lists(&peer));
    }

    #[test]
    fn section_11_malformed_views_are_recognized() {
        let good = view(2, 1, 1);
        assert!(good.is_well_formed());
        let unborn = View { number: ViewNumber(0), ..good.clone() };
        let headless = View { primary: NodeId(3), ..good.clone() };
        let toothless = View { replicas: good.replicas.clone().into_iter().take(1).collect(), ..good.clone() };
        let cause =
            Cause { reasons: vec![Reason::NodeJoined { node: NodeId(1) }; LIST_MAX + 1], ..(*good.cause).clone() };
        let endless = View { cause: cause.into(), ..good };
        for malformed in [unborn, headless, toothless, endless] {
            assert!(!malformed.is_well_formed(), "{malformed:?}");
        }
    }
}
