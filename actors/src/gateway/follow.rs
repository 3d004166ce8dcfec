//! A gateway's knowledge of the cluster: the data nodes, the latest view, and the primary. `actor.rs` does the I/O.
//!
//! The gateway ignores views of any cluster but its first one. So a wrong address in the settings cannot mix two
//! clusters.

use super::Leading;
use lockstep_protocol::ids::{Address, ClusterId, ViewNumber, Voter};
use lockstep_protocol::view::View;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The primary that serves, as far as is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    pub address: Address,
    pub view: ViewNumber,
}

#[derive(Debug)]
pub struct Follow {
    nodes: BTreeSet<Address>,
    /// Nodes that were logged as members of another cluster.
    foreign: BTreeSet<Address>,
    cluster: Option<ClusterId>,
    view: Option<Arc<View>>,
    target: Option<Target>,
}

impl Follow {
    pub fn new(nodes: impl IntoIterator<Item = Address>, cluster: Option<ClusterId>) -> Self {
        let (nodes, foreign) = (nodes.into_iter().collect(), BTreeSet::new());
        Self { nodes, foreign, cluster, view: None, target: None }
    }

    /// All known data nodes, in the view or not.
    pub fn nodes(&self) -> &BTreeSet<Address> {
        &self.nodes
    }

    /// Whether the node belonged to another cluster when it last named one.
    pub fn is_foreign(&self, node: &Address) -> bool {
        self.foreign.contains(node)
    }

    pub fn view(&self) -> Option<&Arc<View>> {
        self.view.as_ref()
    }

    /// Returns 0 if no view is known.
    pub fn view_number(&self) -> ViewNumber {
        self.view.as_ref().map_or(ViewNumber(0), |view| view.number)
    }

    pub fn target(&self) -> Option<&Target> {
        self.target.as_ref()
    }

    /// All data nodes and the view's witnesses, each with its identity in the view.
    pub fn all_peers(&self) -> Vec<(Address, Option<Voter>)> {
        let witnesses = self.view.iter().flat_map(|view| view.voters()).filter(|peer| peer.voter.node().is_none());
        let all: BTreeSet<Address> = self.nodes.iter().cloned().chain(witnesses.map(|peer| peer.address)).collect();
        let voter_at = |address: &Address| self.view.as_ref().and_then(|view| view.voter_at(address));
        all.into_iter().map(|address| (address.clone(), voter_at(&address))).collect()
    }

    /// Adopts a later view. Drops the target if that view has another primary.
    pub fn on_view(&mut self, view: &Arc<View>) {
        let is_ours = *self.cluster.get_or_insert(view.cluster) == view.cluster;
        if !is_ours || !view.is_well_formed() || view.number <= self.view_number() {
            return;
        }
        self.nodes.extend(view.replica_peers().map(|peer| peer.address));
        self.view = Some(view.clone());
        let primary = view.primary_peer().map(|peer| peer.address);
        assert!(primary.is_some(), "a well-formed view lists its primary");
        self.target = self.target.take().filter(|target| Some(&target.address) == primary.as_ref());
    }

    /// Handles the answer to a probe. If two nodes claim to be primary, the later view wins.
    pub fn on_leading(&mut self, address: &Address, leading: &Leading) {
        if let (Some(ours), Some(other)) = (self.cluster, leading.cluster)
            && ours != other
        {
            return self.on_foreign_node(address, ours, other);
        }
        if leading.cluster.is_some() {
            self.foreign.remove(address);
        }
        if let Some(view) = &leading.view {
            self.on_view(view);
        }
        let since = self.target.as_ref().map_or(ViewNumber(0), |target| target.view).max(self.view_number());
        match leading.serving.filter(|serving| *serving >= since) {
            Some(view) => self.target = Some(Target { address: address.clone(), view }),
            None => self.target = self.target.take().filter(|target| target.address != *address),
        }
    }

    /// Logs the conflict once. Only an operator knows which cluster is meant.
    fn on_foreign_node(&mut self, address: &Address, ours: ClusterId, other: ClusterId) {
        if self.foreign.insert(address.clone()) {
            log::error!(
                "{address} belongs to cluster {other}, but this gateway serves {ours}. If that node has lost its data, \
                 restore a backup. If the address is wrong, remove it from the settings. To serve {other} instead, \
                 restart the gateway with an empty witness directory. A new cluster is open to everybody, so run \
                 `lockstep auth on` first"
            );
        }
    }

    /// Drops a target that did not answer as a primary.
    pub fn forget_target(&mut self, target: &Target) {
        self.target.take_if(|current| current == target);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::observe::tests::view;

    fn address(id: u32) -> Address {
        Address::new(&format!("127.0.0.1:{id}"))
    }

    fn serves(number: u64, primary: u32) -> Leading {
        Leading { cluster: Some(ClusterId(9)), serving: Some(ViewNumber(number)), view: Some(view(number, primary)) }
    }

    #[test]
    fn section_10_one_address_is_enough_to_learn_all() {
        let mut follow = Follow::new([address(1)], None);
        follow.on_leading(&address(1), &Leading { serving: None, ..serves(4, 3) });
        assert_eq!((follow.nodes().len(), follow.target()), (3, None));
        follow.on_leading(&address(3), &Leading { view: None, ..serves(4, 3) });
        assert_eq!(follow.target(), Some(&Target { address: address(3), view: ViewNumber(4) }));
    }

    #[test]
    fn the_later_view_leads() {
        let mut follow = Follow::new([address(1)], None);
        follow.on_leading(&address(2), &serves(5, 2));
        follow.on_leading(&address(3), &serves(4, 3));
        assert_eq!(follow.target().map(|target| target.view), Some(ViewNumber(5)));
        follow.on_view(&view(6, 1));
        assert_eq!(follow.target(), None, "another primary is named");
    }

    #[test]
    fn the_same_primary_in_a_later_view_is_kept() {
        let mut follow = Follow::new([], None);
        follow.on_leading(&address(2), &serves(5, 2));
        follow.on_view(&view(6, 2));
        assert!(follow.target().is_some());
    }

    #[test]
    fn trouble_with_an_old_target_does_not_hurt_the_new_one() {
        let mut follow = Follow::new([], None);
        follow.on_leading(&address(2), &serves(5, 2));
        let old = follow.target().cloned().expect("leads");
        follow.on_leading(&address(3), &serves(6, 3));
        follow.forget_target(&old);
        assert_eq!(follow.target().map(|target| target.view), Some(ViewNumber(6)));
    }

    #[test]
    fn another_cluster_is_not_followed() {
        let mut follow = Follow::new([], None);
        follow.on_leading(&address(2), &serves(5, 2));
        let mut other = (*view(9, 1)).clone();
        other.cluster = ClusterId(8);
        follow.on_leading(&address(1), &Leading { cluster: Some(ClusterId(8)), ..serves(9, 1) });
        follow.on_view(&Arc::new(other));
        assert_eq!(follow.view_number(), ViewNumber(5));
        assert_eq!(follow.foreign.len(), 1, "and people hear of it");
    }

    /// If the seeds name two clusters, the gateway must not simply follow the first one that answers.
    #[test]
    fn a_gateway_follows_only_the_cluster_of_its_witness() {
        let mut follow = Follow::new([address(1), address(2)], Some(ClusterId(8)));
        follow.on_leading(&address(2), &serves(5, 2));
        assert_eq!((follow.target(), follow.view_number()), (None, ViewNumber(0)));
    }
}
