//! The Bully election, which picks the candidate for primary. "R-12.1" means step 1 of that rule.
//!
//! A replica that suspects the primary asks all replicas with a higher id. It campaigns if none of them is alive and
//! able to lead. Every replica of the view holds every committed entry, so ids decide. A replica that has started from
//! an older disk finds that out in its campaign, and then says that it cannot lead.
//!
//! Not here: failure detection (`heartbeat.rs`), and winning a quorum (`campaign.rs`). A needless election only costs
//! messages.
//!
//! Source: Garcia-Molina, "Elections in a Distributed Computing System", 1982.

#[cfg(test)]
mod tests;

use crate::change::Suspicion;
use crate::ids::{Address, Millis, NodeId, Now, Peer, ViewNumber, Voter};
use crate::machine::{Effects, Input, Machine, Note, Setup, Timing, misrouted};
use crate::message::{PeerMessage, PeerMessage as P};
use crate::status::{NodeStatus, Wait};
use crate::view::View;
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    /// No election runs.
    Idle,
    /// higher replicas were asked. Those in `waiting` have not answered.
    Asking { waiting: BTreeSet<NodeId>, until: Millis },
    /// a higher replica is alive and can lead.
    AwaitingVictory { until: Millis },
    /// This node is a candidate. The timeout only guards against a campaign that never reports.
    Campaigning { until: Millis },
    /// A wait after a failed campaign, after a `Victory` of the current primary, or while this node cannot lead.
    BackingOff { until: Millis },
}

impl Phase {
    fn deadline(&self) -> Option<Millis> {
        match *self {
            Self::Idle => None,
            Self::Asking { until, .. }
            | Self::AwaitingVictory { until }
            | Self::Campaigning { until }
            | Self::BackingOff { until } => Some(until),
        }
    }
}

/// a higher replica checks that it reaches all voters, then asks the primary to hand over.
#[derive(Clone, Debug, PartialEq, Eq)]
struct TakeOver {
    at: Millis,
    /// The pause after the next check, if that check leads to no request.
    retry_ms: u64,
    /// This node and the voters that answered. `None` while no check runs.
    reached: Option<BTreeSet<Voter>>,
}

#[derive(Clone, Debug)]
pub struct Election {
    me: Peer,
    timing: Timing,
    rng: fastrand::Rng,
    view: Option<Arc<View>>,
    /// This node is the view's primary and has not stepped down. It need not serve yet.
    leading: bool,
    suspected: Option<Suspicion>,
    phase: Phase,
    /// Failed campaigns in a row: the random wait grows with them.
    failures: u32,
    /// until then this node says that it cannot lead, delays new suspicions, and starts no takeover.
    cannot_lead_until: Millis,
    take_over: Option<TakeOver>,
    last_take_over: Option<Millis>,
    /// Delays only a takeover. An election must not wait for an index.
    index_lags: bool,
}

impl Election {
    pub fn new(setup: &Setup) -> Self {
        Self {
            me: setup.me.clone(),
            timing: setup.timing.clone(),
            rng: fastrand::Rng::with_seed(setup.seed ^ 0x0e1e_c710),
            view: None,
            leading: false,
            suspected: None,
            phase: Phase::Idle,
            failures: 0,
            cannot_lead_until: Millis(0),
            take_over: None,
            last_take_over: None,
            index_lags: false,
        }
    }

    /// The view in force, if this node is a replica of it: only replicas campaign and answer `Alive`.
    fn view_if_replica(&self) -> Option<(Arc<View>, NodeId)> {
        let view = self.view.clone().filter(|view| view.lists_replica(&self.me))?;
        Some((view, self.me.voter.node()?))
    }

    ///
    fn begin(&mut self, now: Now, out: &mut Effects) {
        assert!(!self.leading, "a leading primary starts no election (R-12)");
        let Some((view, own)) = self.view_if_replica() else { return };
        let higher: BTreeSet<NodeId> = view.replicas.keys().copied().filter(|id| *id > own).collect();
        if higher.is_empty() {
            return self.campaign(now, out);
        }
        for (_, seat) in view.replicas.iter().filter(|(id, _)| higher.contains(id)) {
            out.send(&seat.address, PeerMessage::Election { view: view.as_ref().clone() });
        }
        let until = now.elapsed.plus(self.timing.election_answer_timeout_ms);
        self.phase = Phase::Asking { waiting: higher, until };
    }

    /// no higher replica has answered that it can lead.
    fn campaign(&mut self, now: Now, out: &mut Effects) {
        assert!(!self.leading, "a leading primary does not campaign against itself (R-12)");
        let Some((view, _)) = self.view_if_replica() else { return };
        let suspicion = self.suspected;
        let Timing { vote_timeout_ms, gather_timeout_ms, restart_timeout_ms, .. } = self.timing;
        let timeout_ms = vote_timeout_ms.saturating_mul(2) + gather_timeout_ms.saturating_mul(3) + restart_timeout_ms;
        self.phase = Phase::Campaigning { until: now.elapsed.plus(timeout_ms) };
        if self.failures == 0 || self.failures.is_power_of_two() {
            let sign = suspicion.map(|suspicion| suspicion.sign.to_string());
            let why = sign.as_deref().unwrap_or("a node with a lower id began an election");
            let (number, primary) = (view.number, view.primary);
            out.log(format!("election in view {number}: this node campaigns to replace node {primary}: {why}"));
        }
        out.notify(Note::Campaign { view: view.number, suspicion });
    }

    /// A higher replica cannot lead, or is unreachable.
    fn drop_candidate(&mut self, now: Now, id: NodeId, out: &mut Effects) {
        let Phase::Asking { waiting, .. } = &mut self.phase else { return };
        waiting.remove(&id);
        if waiting.is_empty() {
            self.campaign(now, out)
        }
    }

    fn on_suspected(&mut self, now: Now, view: ViewNumber, suspicion: Suspicion, out: &mut Effects) {
        let known = self.view_if_replica().is_some_and(|(known, _)| known.number == view);
        if !known || self.leading {
            return;
        }
        self.suspected = Some(suspicion);
        if now.elapsed < self.cannot_lead_until {
            self.phase = Phase::BackingOff { until: self.cannot_lead_until };
        } else if let Phase::Idle | Phase::BackingOff { .. } = self.phase {
            self.failures = 0;
            self.begin(now, out)
        }
    }

    fn on_trusted(&mut self, view: ViewNumber) {
        if self.view_if_replica().is_some_and(|(known, _)| known.number == view) {
            self.suspected = None;
            self.failures = 0;
            self.phase = Phase::Idle;
        }
    }

    /// a lower id has started an election. `replica.rs` sends the view to a sender that is behind.
    fn on_election(&mut self, now: Now, from: &Peer, theirs: ViewNumber, out: &mut Effects) {
        let Some((view, _)) = self.view_if_replica() else { return };
        let lower = view.lists_replica(from) && from.voter < self.me.voter;
        if !lower || theirs != view.number {
            return;
        }
        if self.leading {
            return out.send(&from.address, PeerMessage::Victory { view: view.as_ref().clone(), decision: None });
        }
        let can_lead = now.elapsed >= self.cannot_lead_until;
        out.send(&from.address, PeerMessage::Alive { view: view.number, can_lead });
        if self.phase == Phase::Idle {
            self.begin(now, out);
        }
    }

    fn on_alive(&mut self, now: Now, from: &Peer, view: ViewNumber, can_lead: bool, out: &mut Effects) {
        let known = self.view_if_replica().is_some_and(|(known, _)| known.number == view && known.lists_replica(from));
        let Phase::Asking { waiting, .. } = &self.phase else { return };
        let Some(id) = from.voter.node().filter(|id| known && waiting.contains(id)) else { return };
        if !can_lead {
            return self.drop_candidate(now, id, out);
        }
        self.phase = Phase::AwaitingVictory { until: now.elapsed.plus(self.timing.election_victory_timeout_ms) };
    }

    /// The primary of this view still leads: the suspicion was wrong, or this node's link is bad. Heartbeats will show
    /// which. They get `not_primary` if the primary has stepped down.
    fn on_victory(&mut self, now: Now, from: &Peer, view: &View) {
        let known =
            self.view_if_replica().is_some_and(|(known, _)| known.number == view.number && known.is_primary(from));
        if known && self.phase != Phase::Idle {
            self.phase = Phase::BackingOff { until: now.elapsed.plus(self.timing.election_retry_ms) };
        }
    }

    fn on_unreachable(&mut self, now: Now, address: &Address, out: &mut Effects) {
        let voter = self.view.as_ref().and_then(|view| view.voter_at(address));
        if let Some(id) = voter.and_then(|voter| voter.node()) {
            self.drop_candidate(now, id, out);
        }
    }

    /// repeats R-12 after a random back-off, which grows to separate duelling candidates.
    fn on_campaign_failed(&mut self, now: Now, view: ViewNumber, cannot_lead: bool) {
        if self.view_if_replica().is_none_or(|(known, _)| known.number != view) {
            return;
        }
        if cannot_lead {
            self.defer_candidacy(now);
        }
        let first_ms = (self.timing.election_retry_ms / 16).max(1);
        let most_ms = first_ms.saturating_mul(1 << self.failures.min(4)).min(self.timing.election_retry_ms.max(1));
        self.failures = self.failures.saturating_add(1);
        self.phase = Phase::BackingOff { until: now.elapsed.plus(self.rng.u64(most_ms / 2..=most_ms)) };
    }

    /// Lets others campaign first. Their next heartbeat tells them that no node leads.
    fn defer_candidacy(&mut self, now: Now) {
        let ms = self.timing.heartbeat_interval_ms + self.timing.election_retry_ms;
        self.cannot_lead_until = now.elapsed.plus(ms);
    }

    /// The cause of a step-down may persist, such as a hung disk or a broken link.
    fn on_not_serving(&mut self, now: Now, view: ViewNumber, can_lead: bool) {
        if self.view.as_ref().is_none_or(|known| known.number != view) {
            return;
        }
        self.leading = false;
        if !can_lead {
            self.defer_candidacy(now);
        }
    }

    fn on_view_changed(&mut self, now: Now, view: Arc<View>) {
        self.suspected = None;
        assert!(self.view.as_ref().is_none_or(|last| last.number <= view.number), "views never go back (section 2)");
        self.leading = view.is_primary(&self.me);
        self.phase = Phase::Idle;
        self.failures = 0;
        self.take_over = None;
        if view.lists(&self.me) && self.view.as_ref().is_some_and(|last| !last.lists(&self.me)) {
            self.last_take_over = Some(now.elapsed); // A flapping node must not take over at each return.
        }
        let lower_leads = Voter::Replica(view.primary) < self.me.voter && view.lists_replica(&self.me);
        self.view = Some(view);
        if lower_leads {
            self.plan_take_over(now);
        }
    }

    /// Waits at least `election_victory_timeout_ms`, and `takeover_backoff_ms` after the join or the last request.
    /// After a probation, it waits much longer.
    fn plan_take_over(&mut self, now: Now) {
        let record = self.view.as_ref().and_then(|view| view.record_of(&self.me));
        let pause_ms = record.map_or(0, |record| record.takeover_pause_ms(now.wall, &self.timing));
        let settled = now.elapsed.plus(self.timing.election_victory_timeout_ms.max(pause_ms));
        let backoff_ms = self.timing.takeover_backoff_ms;
        let at = self.last_take_over.map_or(settled, |last| settled.max(last.plus(backoff_ms)));
        self.take_over = Some(TakeOver { at, retry_ms: self.timing.election_victory_timeout_ms, reached: None });
    }

    /// first checks that this node reaches all voters. Otherwise it would lead a smaller view.
    ///
    /// A failed check disturbs nobody, so it is repeated soon. The pause doubles, or else a node with bad links would
    /// soon pass by luck.
    fn on_take_over_due(&mut self, now: Now, out: &mut Effects) {
        let Some((view, _)) = self.view_if_replica() else { return };
        let Some(take_over) = &mut self.take_over else { return };
        let retry_ms_max = self.timing.takeover_backoff_ms.max(self.timing.election_victory_timeout_ms);
        let at = now.elapsed.plus(take_over.retry_ms);
        let retry_ms = take_over.retry_ms.saturating_mul(2);
        *take_over = TakeOver { at, retry_ms: retry_ms.min(retry_ms_max), reached: None };
        if self.suspected.is_some() || now.elapsed < self.cannot_lead_until || self.index_lags {
            return;
        }
        take_over.reached = Some(BTreeSet::from([self.me.voter.clone()]));
        for peer in view.others(&self.me.voter) {
            out.send(&peer.address, PeerMessage::AskView);
        }
    }

    fn on_reached(&mut self, now: Now, from: &Peer, theirs: ViewNumber, out: &mut Effects) {
        let Some((view, _)) = self.view_if_replica() else { return };
        let counts = view.number == theirs && view.lists(from) && self.suspected.is_none();
        if !counts {
            return;
        }

        let Some(take_over) = &mut self.take_over else { return };
        let Some(reached) = &mut take_over.reached else { return };
        reached.insert(from.voter.clone());
        if view.voters().all(|peer| reached.contains(&peer.voter)) {
            self.last_take_over = Some(now.elapsed);
            self.plan_take_over(now);
            if let Some(primary) = view.primary_peer() {
                out.log(format!("asks node {} to hand over: the highest id leads", view.primary));
                out.send(&primary.address, PeerMessage::TakeOver { view: view.number });
            }
        }
    }
}

impl Machine for Election {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Note(Note::Suspected { view, suspicion }) => self.on_suspected(now, view, suspicion, out),
            Input::Note(Note::Trusted { view }) => self.on_trusted(view),
            Input::Peer(from, P::Election { view }) => self.on_election(now, &from, view.number, out),
            Input::Peer(from, P::Alive { view, can_lead }) => self.on_alive(now, &from, view, can_lead, out),
            Input::Peer(from, P::Victory { view, .. }) => self.on_victory(now, &from, &view),
            Input::Peer(from, P::ViewIs { view }) => self.on_reached(now, &from, view.number, out),
            Input::Unreachable { address } => self.on_unreachable(now, &address, out),
            Input::Note(Note::ViewChanged { view }) => self.on_view_changed(now, view),
            Input::Note(Note::IndexLags { on }) => self.index_lags = on,
            Input::Note(Note::Serving { view }) => self.on_trusted(view),
            Input::Note(Note::NotServing { view, can_lead }) => self.on_not_serving(now, view, can_lead),
            Input::Note(Note::CampaignFailed { view, cannot_lead, .. }) => {
                self.on_campaign_failed(now, view, cannot_lead)
            }
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        self.phase.deadline().into_iter().chain(self.take_over.as_ref().map(|take_over| take_over.at)).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        if self.take_over.as_ref().is_some_and(|take_over| take_over.at <= now.elapsed) {
            self.on_take_over_due(now, out);
        }
        if self.phase.deadline().is_none_or(|until| now.elapsed < until) {
            return;
        }
        if let Phase::Asking { .. } = std::mem::replace(&mut self.phase, Phase::Idle) {
            self.campaign(now, out);
        } else if self.suspected.is_some() {
            self.begin(now, out);
        }
    }

    fn check(&self) {
        let Some((view, own)) = self.view_if_replica() else {
            assert!(self.take_over.is_none(), "only a replica of the view plans a takeover (R-12.5)");
            return assert_eq!(self.phase, Phase::Idle, "only a replica of the view holds an election (R-12)");
        };
        assert!(!self.leading || view.primary == own, "only the view's primary leads");
        assert!(!self.leading || self.suspected.is_none(), "a leading primary does not suspect itself");
        assert!(self.take_over.is_none() || view.primary < own, "only a higher id takes over (R-12.5)");
        if let Phase::Asking { waiting, .. } = &self.phase {
            assert!(waiting.first() > Some(&own), "a candidate waits only for higher ids (R-12.1)");
            assert!(waiting.iter().all(|id| view.replicas.contains_key(id)), "only replicas are asked (R-12.1)");
        }
    }

    fn observe(&self, status: &mut NodeStatus) {
        if let Some(suspicion) = &self.suspected
            && status.waiting_for == Wait::Nothing
        {
            status.waiting_for = Wait::Described(format!("a primary: the last one is suspected ({})", suspicion.sign));
        }
    }
}
