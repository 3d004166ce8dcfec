//! Chooses the data node that a gateway asks for events.
//!
//! The gateway stays with one replica, and avoids the primary. It switches if the node fails, is silent, or is behind.
//! It also switches if a later view leaves the node out, because that node gets no more entries.

use super::follow::Follow;
use lockstep_protocol::ids::Address;
use std::collections::BTreeSet;

#[derive(Debug)]
pub struct FeedSource {
    node: Option<Address>,
    /// Nodes that failed since the last successful answer.
    left: BTreeSet<Address>,
    /// Spreads several gateways over the replicas.
    dice: u64,
}

impl FeedSource {
    pub fn new(dice: u64) -> Self {
        Self { node: None, left: BTreeSet::new(), dice }
    }

    /// The node to ask now. None while no node is known.
    pub fn node(&mut self, follow: &Follow) -> Option<Address> {
        let replicas: BTreeSet<Address> = match follow.view() {
            Some(view) => view.replica_peers().map(|peer| peer.address).collect(),
            None => follow.nodes().clone(),
        };
        if !self.node.as_ref().is_some_and(|node| replicas.contains(node)) {
            let primary = follow.view().and_then(|view| view.primary_peer()).map(|peer| peer.address);
            let is_spared = |node: &&Address| primary.as_ref() != Some(*node) && !self.left.contains(*node);
            let spared: Vec<&Address> = replicas.iter().filter(is_spared).collect();
            let others: Vec<&Address> = replicas.iter().filter(|node| !self.left.contains(*node)).collect();
            let of = [spared, others, replicas.iter().collect()].into_iter().find(|nodes| !nodes.is_empty())?;
            let place = usize::try_from(self.dice % of.len() as u64).unwrap_or_default();
            self.node = of.get(place).copied().cloned();
            self.dice = self.dice.rotate_right(7);
            if self.left.len() >= replicas.len() {
                self.left.clear();
            }
        }
        self.node.clone()
    }

    /// Records a success. Nodes that failed earlier may be chosen again.
    pub fn stay(&mut self) {
        self.left.clear();
    }

    /// Records a failure, so that another node is asked next.
    pub fn leave(&mut self, node: &Address) {
        if self.node.as_ref() == Some(node) {
            self.node = None;
            self.left.insert(node.clone());
        }
    }
}
