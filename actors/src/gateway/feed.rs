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
    failed: BTreeSet<Address>,
    /// Spreads several gateways over the replicas.
    random: u64,
}

impl FeedSource {
    pub fn new(random: u64) -> Self {
        Self { node: None, failed: BTreeSet::new(), random }
    }

    /// The node to ask now. None while no node is known.
    pub fn node(&mut self, follow: &Follow) -> Option<Address> {
        let replicas: BTreeSet<Address> = match follow.view() {
            Some(view) => view.replica_peers().map(|peer| peer.address).collect(),
            None => follow.nodes().clone(),
        };
        if !self.node.as_ref().is_some_and(|node| replicas.contains(node)) {
            let primary = follow.view().and_then(|view| view.primary_peer()).map(|peer| peer.address);
            let is_preferred = |node: &&Address| primary.as_ref() != Some(*node) && !self.failed.contains(*node);
            let preferred: Vec<&Address> = replicas.iter().filter(is_preferred).collect();
            let others: Vec<&Address> = replicas.iter().filter(|node| !self.failed.contains(*node)).collect();
            let of = [preferred, others, replicas.iter().collect()].into_iter().find(|nodes| !nodes.is_empty())?;
            let index = usize::try_from(self.random % of.len() as u64).unwrap_or_default();
            self.node = of.get(index).copied().cloned();
            self.random = self.random.rotate_right(7);
            if self.failed.len() >= replicas.len() {
                self.failed.clear();
            }
        }
        self.node.clone()
    }

    /// Records a success. Nodes that failed earlier may be chosen again.
    pub fn on_success(&mut self) {
        self.failed.clear();
    }

    /// Records a failure, so that another node is asked next.
    pub fn on_failure(&mut self, node: &Address) {
        if self.node.as_ref() == Some(node) {
            self.node = None;
            self.failed.insert(node.clone());
        }
    }
}
