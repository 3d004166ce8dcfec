//! The voters that the next view keeps although they are slow.
//!
//! A view may keep a voter that has not promised. Each replica holds all committed entries, and a voter's ballots start
//! afresh in each view. Leaving such a voter out only spares the next view a wait for it.

use super::goals::{Goals, left_out};
use crate::change::{Leave, Reason};
use crate::ids::{Peer, Voter};
use crate::machine::Timing;
use crate::view::{View, machine_of};
use std::collections::BTreeSet;

/// The replica that this reason leaves out only because it is slow.
pub(super) fn slow_replica(reason: &Reason, timing: &Timing) -> Option<Voter> {
    if let Reason::SetOffline { voter, fault } = reason {
        return fault.is_slowness(timing).then(|| voter.clone());
    }
    let Reason::HandedOver { from, leaves: Some(Leave::Lags(_)), .. } = reason else { return None };
    Some(Voter::Replica(*from))
}

impl Goals {
    /// Whether this witness stays without its promise: its machine has a learner, or gets one, and keeps no replica.
    pub fn excuses(&self, view: &View, witness: &Peer, timing: &Timing) -> bool {
        let is_slow =
            |peer: &Peer| self.reasons.iter().any(|it| slow_replica(it, timing).as_ref() == Some(&peer.voter));
        let is_near = |peer: &Peer| machine_of(&peer.address) == machine_of(&witness.address);
        let near: Vec<Peer> = view.replica_peers().filter(is_near).collect();
        let is_aside = view.is_machine_aside(&witness.address) || (!near.is_empty() && near.iter().all(is_slow));
        witness.voter.node().is_none() && is_aside
    }

    /// Adds to `staying` the replicas that `floor` needs: first those in `alive` that have not promised, then those that
    /// were to leave for slowness. Withdraws the reasons against the latter, but a slow primary still hands over.
    pub fn keep_copies(
        &mut self,
        view: &View,
        me: &Peer,
        staying: &mut BTreeSet<Voter>,
        alive: &BTreeSet<Voter>,
        floor: usize,
        timing: &Timing,
    ) {
        let stays = |voter: &Voter| if *voter == me.voter { !self.leaves } else { !self.offline.contains(voter) };
        let replicas = view.replica_peers().map(|peer| peer.voter).filter(stays);
        let (promised, unheard): (Vec<Voter>, Vec<Voter>) = replicas.partition(|voter| staying.contains(voter));
        let mut lacking = floor.saturating_sub(promised.len() + usize::from(self.replica.is_some()));
        for voter in unheard.into_iter().filter(|voter| alive.contains(voter)).take(lacking) {
            staying.insert(voter);
            lacking -= 1;
        }
        let is_slow = |reason: &mut Reason| slow_replica(reason, timing).is_some();
        let withdrawn: Vec<Reason> = self.reasons.extract_if(.., is_slow).take(lacking).collect();
        for reason in withdrawn {
            let Some(voter) = slow_replica(&reason, timing) else { continue };
            if voter == me.voter {
                self.leaves = false;
                self.primary.take_if(|next| self.offline.contains(&Voter::Replica(*next)));
                self.reasons.extend(self.primary.map(|_| reason));
            } else if !self.reasons.iter().any(|reason| left_out(reason) == Some(&voter)) {
                self.offline.remove(&voter);
                staying.insert(voter);
            }
        }
    }
}
