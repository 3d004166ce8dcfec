//! A campaign's goals for the next view, and the resulting proposal.

use super::floor::slow_replica;
use crate::change::{Cause, LIST_MAX, Leave, Reason, Suspicion, Symptom};
use crate::ids::{Millis, NodeId, Now, Peer, Timestamp, Voter, WitnessName};
use crate::machine::Timing;
use crate::view::{Seat, View};
use std::collections::{BTreeMap, BTreeSet};

/// A primary's goals accumulate while it campaigns.
#[derive(Clone, Debug, Default)]
pub(super) struct Goals {
    /// The goals are a primary's, which needs no permission to campaign.
    pub as_primary: bool,
    /// Left out even if they promise.
    pub offline: BTreeSet<Voter>,
    pub replica: Option<Peer>,
    witnesses: BTreeMap<WitnessName, Peer>,
    pub primary: Option<NodeId>,
    /// This node leaves the view with its last act as primary.
    pub leaves: bool,
    pub reasons: Vec<Reason>,
    /// This node's own observation of the lost primary.
    sign: Option<Symptom>,
    pub since: Option<Since>,
}

/// Since when the next view is wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Since {
    /// When this node noticed the need for the view, as elapsed time and as wall time.
    pub noticed: Now,
    /// When the lost primary was last known to serve. Equals `noticed.elapsed` without a suspicion.
    pub served_at: Millis,
    /// When writes stopped because of a lost primary, a join or a hand-over. Otherwise `None`.
    pub stalled: Option<Millis>,
}

impl Since {
    fn at(now: Now) -> Self {
        Self { noticed: now, served_at: now.elapsed, stalled: None }
    }

    /// The earliest stall counts.
    fn record_stall(&mut self, at: Millis) {
        self.stalled = Some(self.stalled.map_or(at, |known| known.min(at)));
    }
}

impl Goals {
    /// Sets the goal of electing this node.
    pub fn elect_self(&mut self, now: Now, view: &View, me: &Peer, suspicion: Option<Suspicion>) {
        assert!(!self.as_primary, "an election never replaces the goals of a primary");
        let since = suspicion.map_or(Since::at(now), |suspicion| {
            let ago_us = now.elapsed.since(suspicion.noticed_at).saturating_mul(1_000);
            let wall = Timestamp(now.wall.0.saturating_sub(ago_us));
            let noticed = Now { elapsed: suspicion.noticed_at, wall };
            Since { noticed, served_at: suspicion.served_at, stalled: Some(suspicion.served_at) }
        });
        // `recover` and `restore` write a view to a stopped node. That view never serves, because a node needs a new
        // view after its start (section 2). So the next view repeats the reason.
        let made = |reason: &&Reason| matches!(reason, Reason::Recovered { made, .. } | Reason::Restored { made, .. } if *made == view.number);
        let recovered = view.cause.reasons.iter().find(made).cloned();
        let reason = recovered.unwrap_or(Reason::PrimaryLost { primary: view.primary });
        // A view's primary is a candidate only after it restarted or stepped down.
        let sign =
            if view.is_primary(me) { Some(Symptom::Restarted) } else { suspicion.map(|suspicion| suspicion.sign) };
        *self = Self { reasons: vec![reason], sign, since: Some(since), ..Self::default() };
    }

    fn add_primary_reason(&mut self, now: Now, reason: Reason) -> &mut Since {
        if !self.as_primary {
            *self = Self { as_primary: true, ..Self::default() };
        }
        let is_known = self.reasons.iter().any(|known| is_duplicate(known, &reason));
        if !is_known && self.reasons.len() < LIST_MAX {
            self.reasons.push(reason);
        }
        self.since.get_or_insert(Since::at(now))
    }

    /// records the reasons. Only `SetOffline` and `Left` also leave their voter out.
    pub fn set_offline(&mut self, now: Now, reasons: Vec<Reason>, timing: &Timing) {
        for reason in reasons {
            let voter = left_out(&reason).cloned();
            // A slow replica that turns out dead must leave, whatever the floor of copies.
            if voter.is_some() && slow_replica(&reason, timing).is_none() {
                self.reasons.retain(|known| slow_replica(known, timing) != voter);
            }
            self.add_primary_reason(now, reason);
            self.offline.extend(voter);
        }
    }

    /// `locked_at` is when the join locked the store, which stopped writes.
    pub fn add_replica(&mut self, now: Now, peer: Peer, locked_at: Millis) {
        let Voter::Replica(node) = peer.voter else { return };
        self.add_primary_reason(now, Reason::NodeJoined { node }).record_stall(locked_at);
        self.replica = Some(peer);
    }

    /// returns true if the witness is a new goal and the view has a place for it.
    pub fn add_witness(&mut self, now: Now, view: &View, peer: Peer) -> bool {
        let Voter::Witness(name) = &peer.voter else { return false };
        let space = view.witnesses.len() + self.witnesses.len() + 1 < view.replicas.len();
        let has_place = space || (self.witnesses.is_empty() && view.wants_witness_at(&peer.address));
        if !has_place || view.witnesses.contains_key(name) || self.witnesses.contains_key(name) {
            return false;
        }
        self.add_primary_reason(now, Reason::WitnessJoined { name: name.clone() });
        self.witnesses.insert(name.clone(), peer);
        true
    }

    /// Whether the only goal is to add witnesses. That is not urgent, so no slow voter may be left out for it.
    pub fn only_adds_witnesses(&self) -> bool {
        self.reasons.iter().all(|reason| matches!(reason, Reason::WitnessJoined { .. }))
    }

    /// The next primary of a hand-over that nothing forces: a takeover, or that of a slow primary.
    pub fn awaited_primary(&self) -> Option<Voter> {
        let lags = |reason: &Reason| matches!(reason, Reason::HandedOver { leaves: Some(Leave::Lags(_)), .. });
        let can_wait = !self.leaves || self.reasons.iter().any(lags);
        self.primary.map(Voter::Replica).filter(|next| can_wait && !self.offline.contains(next))
    }

    /// Only the latest hand-over counts and is recorded.
    pub fn hand_over(&mut self, now: Now, (from, to): (NodeId, NodeId), leaves: Option<Leave>, stopped_at: Millis) {
        self.reasons.retain(|known| !matches!(known, Reason::HandedOver { .. }));
        self.add_primary_reason(now, Reason::HandedOver { from, to, leaves }).record_stall(stopped_at);
        self.primary = Some(to);
        self.leaves = leaves.is_some();
    }

    /// The nodes that asked to be added. They get the decided view too.
    pub fn newcomers(&self) -> impl Iterator<Item = Peer> + '_ {
        self.replica.iter().chain(self.witnesses.values()).cloned()
    }

    /// The next view, with the voters in `promised` that should stay. `None` if the intended primary is not among them.
    pub fn proposal(&self, view: &View, me: &Peer, promised: &BTreeSet<Voter>, cause: Cause) -> Option<View> {
        let stays = |voter: &Voter| promised.contains(voter) && !self.offline.contains(voter);
        let mut replicas: BTreeMap<NodeId, Seat> = view.replicas.clone();
        replicas.retain(|id, _| match Voter::Replica(*id) {
            voter if voter == me.voter => !self.leaves,
            voter => stays(&voter),
        });
        let mut witnesses: BTreeMap<WitnessName, Seat> = view.witnesses.clone();
        witnesses.retain(|name, _| stays(&Voter::Witness(name.clone())));
        let own = me.voter.node()?;
        let primary = self.primary.unwrap_or(own);
        if !replicas.contains_key(&primary) {
            return None;
        }
        if let Some((peer, id)) = self.replica.as_ref().and_then(|peer| Some((peer, peer.voter.node()?))) {
            replicas.entry(id).or_insert_with(|| Seat::of(peer));
        }
        for (name, peer) in &self.witnesses {
            witnesses.entry(name.clone()).or_insert_with(|| Seat::of(peer));
        }
        assert!(replicas.len() <= view.replicas.len() + 1, "one replica joins at a time (R-22)");
        assert!(view.replicas.contains_key(&primary), "the next primary is a replica of this view (S1)");
        let number = view.number.next();
        let mut next = View { cluster: view.cluster, number, primary, replicas, witnesses, cause: cause.into() };
        while next.witnesses.len() >= next.replicas.len() {
            // The machine with most votes gives one up. Among equals, a listed witness keeps its place.
            let rank = |(name, seat): &(&WitnessName, &Seat)| {
                (next.votes_near(&seat.address), !view.witnesses.contains_key(*name))
            };
            let spare = next.witnesses.iter().max_by_key(rank)?.0.clone();
            next.witnesses.remove(&spare);
        }
        Some(next)
    }

    /// The cause that is decided with the view. It includes the voters' observations of a lost primary.
    pub fn cause(&self, view: &View, me: &Peer, promised: &BTreeSet<Voter>, seen: &BTreeMap<Voter, Symptom>) -> Cause {
        let at = self.since.map_or(Timestamp(0), |since| since.noticed.wall);
        let asked_by = me.voter.node().unwrap_or(view.primary);
        assert!(self.reasons.len() <= LIST_MAX, "a cause has no more reasons than other nodes accept");
        let mut cause = Cause::new(at, asked_by, self.reasons.clone());
        let was_lost = |primary| self.reasons.contains(&Reason::PrimaryLost { primary });
        let is_lost = |voter: &Voter| voter.node().is_some_and(was_lost);
        if was_lost(view.primary) {
            let mut seen = seen.clone();
            seen.extend(self.sign.map(|sign| (me.voter.clone(), sign)));
            cause.seen = seen.into_iter().take(LIST_MAX).collect();
        }
        let is_accounted_for =
            |voter: &Voter| promised.contains(voter) || self.offline.contains(voter) || is_lost(voter);
        let unheard = view.voters().map(|peer| peer.voter).filter(|voter| !is_accounted_for(voter));
        cause.unheard = unheard.take(LIST_MAX).collect();
        cause
    }

    /// Keeps the goals that continue in a new view, and returns whether any remain. Only `offline` can continue. A join
    /// counts only in the view of its lock, and hand-overs and witnesses are requested again.
    pub fn carry_over(&mut self, now: Now, view: &View, me: &Peer) -> bool {
        let Self { as_primary, mut offline, mut reasons, .. } = std::mem::take(self);
        offline.retain(|voter| view.seat(voter).is_some());
        if !as_primary || !view.is_primary(me) || offline.is_empty() {
            return false;
        }
        reasons.retain(|reason| left_out(reason).is_some_and(|voter| offline.contains(voter)));
        *self = Self { as_primary, offline, reasons, since: Some(Since::at(now)), ..Self::default() };
        true
    }
}

/// Whether two reasons are duplicates. Only a voter's first fault is recorded.
fn is_duplicate(known: &Reason, reason: &Reason) -> bool {
    match (known, reason) {
        (Reason::SetOffline { voter: known, .. }, Reason::SetOffline { voter, .. }) => known == voter,
        _ => known == reason,
    }
}

pub(super) fn left_out(reason: &Reason) -> Option<&Voter> {
    if let Reason::SetOffline { voter, .. } | Reason::Left { voter, .. } = reason { Some(voter) } else { None }
}
