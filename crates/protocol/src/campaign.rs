//! Decides the next view (R-13..R-17) by Paxos. The acceptors are the voters of the view in force.
//!
//! One campaign runs at a time. The candidate holds a trial, which changes nothing. Then it gathers promises from all
//! live voters, and proposes a view.
//!
//! The candidate makes its own promise and acceptance durable before it asks others. So it never uses a ballot twice,
//! and no entry commits in the old view once it has accepted the next one.
//!
//! `goals.rs` builds the proposal, and `floor.rs` keeps slow voters in it. `answers.rs` handles answers,
//! `rollback.rs` collects the replicas' logs, and `stats.rs` collects facts for the view's record.
//!
//! Not here: when to campaign (`election.rs`), which voter to set offline (`coordinator.rs`), and the votes, including
//! this node's own (`replica.rs`).
//!
//! Source: Lamport, "Paxos Made Simple", 2001.

mod answers;
mod floor;
mod goals;
mod rollback;
mod stats;
#[cfg(test)]
mod tests;

use crate::ids::{Ballot, Millis, Now, Peer, ViewNumber, Voter};
use crate::log_report::LogReport;
use crate::machine::{Effects, Input, Machine, Note, Setup, Timing, misrouted};
use crate::member::Members;
use crate::message::PeerMessage;
use crate::operator::SHUTDOWN_MS;
use crate::probation;
use crate::status::{NodeStatus, Wait};
use crate::view::View;
use goals::Goals;
use rollback::RestartWait;
use stats::{DecidedStats, Stats};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How often an outbid primary retries. The limit is low, because the rival has won its trial with a quorum.
const OUTBID_TRIES_MAX: u32 = 3;

/// Why a node with a diverged history or an older disk does not lead.
const UNFIT: &str = "this node's history differs from the cluster's";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Asks whether the voters would promise.
    Trial,
    /// This node's promise is being made durable.
    PromiseSelf,
    /// Promises come in.
    Promise,
    /// This node's acceptance is being made durable.
    AcceptSelf,
    /// Acceptances come in.
    Accept,
}

/// One campaign.
#[derive(Clone, Debug)]
struct Run {
    campaign: u64,
    stage: Stage,
    ballot: Ballot,
    /// The voters that said yes at this stage.
    yes: BTreeSet<Voter>,
    /// The voters that refused the trial, or are unreachable at this stage. After the trial, each resend clears it.
    no: BTreeSet<Voter>,
    /// This node suspects the primary but refused its own trial: its log has diverged or is behind, so it cannot lead.
    is_unfit: bool,
    /// In a trial, the voters that answered yes or no. A voter that says no still counts as reachable. Later stages
    /// record the answers of other voters only in `yes`.
    answered: BTreeSet<Voter>,
    /// The voters that are known to run: they answered the trial, or the primary gets their heartbeats.
    alive: BTreeSet<Voter>,
    /// The accepted view of the highest ballot that was reported.
    accepted: Option<(Ballot, View)>,
    /// The logs that replicas have reported with their promises, including this node's.
    logs: BTreeMap<Voter, LogReport>,
    /// The voters whose entries in doubt this node needs before it may propose.
    fetching: BTreeSet<Voter>,
    proposal: Option<View>,
    resend_at: Millis,
    /// Until then `Stage::Promise` waits for all voters outside `Goals::offline`, even with a quorum.
    gather_until: Millis,
    deadline: Millis,
    stats: Stats,
}

#[derive(Clone, Debug)]
pub struct Campaign {
    me: Peer,
    timing: Timing,
    copies_floor: usize,
    rng: fastrand::Rng,
    view: Option<Arc<View>>,
    goals: Goals,
    run: Option<Run>,
    campaigns: u64,
    /// The highest ballot round heard of for the view after the one in force.
    round: u64,
    outbid_tries: u32,
    /// How long the trial of an election may take. It doubles while voters do not answer in time, for distant ones.
    trial_ms: u64,
    /// The facts of a view that this node has decided. No campaign begins until that view or a later one is in force.
    decided: Option<DecidedStats>,
    retry_at: Option<Millis>,
    /// Until then, every campaign fails its trial.
    keeps_view_until: Option<Millis>,
    members: Members,
    restart_wait: Option<RestartWait>,
}

impl Campaign {
    pub fn new(setup: &Setup) -> Self {
        Self {
            me: setup.me.clone(),
            timing: setup.timing.clone(),
            copies_floor: setup.limits.copies_floor(),
            rng: fastrand::Rng::with_seed(setup.seed ^ 0x00ca_33a1),
            view: None,
            goals: Goals::default(),
            run: None,
            campaigns: 0,
            round: 0,
            outbid_tries: 0,
            trial_ms: setup.timing.gather_timeout_ms,
            decided: None,
            retry_at: None,
            keeps_view_until: None,
            members: Members::default(),
            restart_wait: None,
        }
    }

    /// The view in force, if it is `view` and lists this node as a replica. Only replicas may campaign.
    fn view_if_replica(&self, view: ViewNumber) -> Option<Arc<View>> {
        self.view.clone().filter(|known| known.number == view && known.lists_replica(&self.me))
    }

    /// Acts on a new goal: begins a campaign, or updates one that has not proposed yet.
    fn pursue(&mut self, now: Now, out: &mut Effects) {
        match &self.run {
            None if self.retry_at.is_none() && self.decided.is_none() => self.begin(now, out),
            Some(run) if run.stage == Stage::Promise => self.advance(now, out),
            None | Some(_) => {}
        }
    }

    fn begin(&mut self, now: Now, out: &mut Effects) {
        assert!(self.run.is_none(), "a new campaign never replaces a running one");
        let Some(view) = self.view.clone() else { return };
        self.retry_at = None;
        self.campaigns += 1;
        let Voter::Replica(node) = self.me.voter else { return };
        let alive =
            if self.goals.as_primary { view.voters().map(|peer| peer.voter).collect() } else { BTreeSet::new() };
        self.run = Some(Run {
            campaign: self.campaigns,
            stage: Stage::Trial,
            ballot: Ballot { round: 0, node },
            yes: BTreeSet::new(),
            no: BTreeSet::new(),
            is_unfit: false,
            answered: BTreeSet::new(),
            alive,
            accepted: None,
            logs: BTreeMap::new(),
            fetching: BTreeSet::new(),
            proposal: None,
            resend_at: Millis(0),
            gather_until: Millis(0),
            deadline: Millis(0),
            stats: Stats::default(),
        });
        self.enter(now, &view, Stage::Trial, out)
    }

    fn enter(&mut self, now: Now, view: &View, stage: Stage, out: &mut Effects) {
        // The trial after an election is cheap to repeat. All other stages get the vote timeout, for slow disks.
        let is_election_trial = stage == Stage::Trial && !self.goals.as_primary;
        let timeout_ms = if is_election_trial { self.trial_ms } else { self.timing.vote_timeout_ms };
        let Some(run) = &mut self.run else { return };
        let keep_own = matches!(stage, Stage::Promise | Stage::Accept);
        run.stage = stage;
        run.yes.retain(|voter| keep_own && *voter == self.me.voter);
        run.answered = run.yes.clone();
        run.no.clear();
        run.gather_until = now.elapsed.plus(self.timing.gather_timeout_ms);
        run.deadline = now.elapsed.plus(timeout_ms);
        run.resend_at = next_resend_at(now, &self.timing);
        if stage == Stage::Promise {
            self.begin_restart_wait(now, view);
        }
        self.ask(view, out);
        self.advance(now, out); // The only voter of a view is done already.
    }

    /// Sends the stage's request to the voters whose answer it still needs.
    fn ask(&self, view: &View, out: &mut Effects) {
        let Some(run) = &self.run else { return };
        for peer in view.voters().filter(|peer| self.is_awaited(run, &peer.voter)) {
            let view = view.number;
            let ballot = run.ballot;
            let peer_message = match run.proposal.clone() {
                Some(proposal) => PeerMessage::Accept { view, ballot, proposal },
                None if run.stage == Stage::Trial => PeerMessage::Trial { view, campaign: run.campaign },
                None => PeerMessage::Promise { view, ballot },
            };
            out.send(&peer.address, peer_message);
        }
        self.ask_members_for_view(out);
    }

    /// Whether this stage still needs the voter's answer. This node's own vote must be durable first. A primary needs
    /// no permission to begin, so its trial only fetches its own last ballot.
    fn is_awaited(&self, run: &Run, voter: &Voter) -> bool {
        match run.stage {
            _ if run.yes.contains(voter) || run.no.contains(voter) => false,
            Stage::PromiseSelf | Stage::AcceptSelf => *voter == self.me.voter,
            Stage::Trial => *voter == self.me.voter || !self.goals.as_primary,
            Stage::Promise | Stage::Accept => true,
        }
    }

    /// Moves on if this stage has enough answers, or gives up.
    fn advance(&mut self, now: Now, out: &mut Effects) {
        let (Some(view), Some(run)) = (self.view.clone(), &self.run) else { return };
        let timed_out = run.deadline <= now.elapsed;
        let gathered = run.gather_until <= now.elapsed;
        let own = run.yes.contains(&self.me.voter);
        let heard = |peer: &Peer| !self.is_awaited(run, &peer.voter);
        let is_left = |peer: &Peer| self.goals.offline.contains(&peer.voter) || self.is_excused(&view, peer);
        let all = view.voters().all(|peer| heard(&peer) || is_left(&peer));
        let quorum = view.is_quorum(&run.yes);
        // a hand-over fails without the next primary, and the next one comes much later.
        let gathered = gathered && self.goals.awaited_primary().is_none_or(|next| !self.is_awaited(run, &next));
        match run.stage {
            Stage::Trial if own && self.keeps_view_until.is_some() => {
                // a primary serves on, unless it needs a view without some voter.
                let cannot_lead = !self.goals.as_primary || !self.goals.offline.is_empty();
                self.fail(&view, cannot_lead, "this node is prepared for a shutdown", out)
            }
            Stage::Trial if own && (quorum || self.goals.as_primary) => self.ask_own_promise(now, &view, out),
            Stage::PromiseSelf if own => self.enter(now, &view, Stage::Promise, out),
            Stage::Promise if !run.fetching.is_empty() => {
                if timed_out {
                    self.fail(&view, true, "another replica has not sent its entries in doubt", out)
                }
            }
            Stage::Promise if quorum && self.awaits_data_nodes(now, &view, run) => {}
            Stage::Promise if (all || gathered || timed_out) && quorum => self.propose(now, &view, out),
            Stage::AcceptSelf if own => self.enter(now, &view, Stage::Accept, out),
            Stage::Accept if quorum => self.decide(now, &view, out),
            Stage::Trial | Stage::PromiseSelf | Stage::Promise | Stage::AcceptSelf | Stage::Accept => {
                // Without a quorum, also wait for voters that will be set offline. They may be alive.
                let hopeless = view.voters().all(|peer| heard(&peer)) && run.stage != Stage::Accept;
                if hopeless || timed_out {
                    self.give_up(&view, out)
                }
            }
        }
    }

    fn ask_own_promise(&mut self, now: Now, view: &View, out: &mut Effects) {
        self.round = self.round.saturating_add(1);
        if let Some(run) = &mut self.run {
            run.ballot.round = self.round;
            run.stats.trial_won_at = now.elapsed;
        }
        self.enter(now, view, Stage::PromiseSelf, out)
    }

    /// proposes the view accepted under the highest ballot, or else this campaign's own.
    fn propose(&mut self, now: Now, view: &View, out: &mut Effects) {
        let Some(run) = &mut self.run else { return };
        assert!(view.is_quorum(&run.yes), "a quorum has promised before a proposal (R-14)");
        assert!(run.proposal.is_none(), "a ballot has one proposal (R-14)");
        (run.stats.promised, run.stats.gathered_at) = (run.yes.clone(), now.elapsed);
        let run = run.clone();
        match run.accepted.clone().map_or_else(|| self.own_proposal(view, &run), |(_, accepted)| Ok(accepted)) {
            Ok(proposal) => {
                if run.accepted.is_none() {
                    out.notify(Note::Proposed { view: proposal.clone() });
                }
                self.run = Some(Run { proposal: Some(proposal), ..run });
                self.enter(now, view, Stage::AcceptSelf, out)
            }
            Err(why) => self.fail(view, false, why, out),
        }
    }

    fn own_proposal(&mut self, view: &View, run: &Run) -> Result<View, &'static str> {
        if self.goals.only_adds_witnesses() && !view.voters().all(|peer| run.yes.contains(&peer.voter)) {
            return Err("a witness is listed only when all voters answer"); // The witness asks again.
        }
        if self.goals.primary.is_some_and(|next| !run.yes.contains(&Voter::Replica(next))) {
            return Err("the intended primary did not answer");
        }
        if self.is_successor_behind(run) {
            return Err("the intended primary lacks committed entries");
        }
        let mut staying = run.yes.clone();
        self.goals.keep_copies(view, &self.me, &mut staying, &run.alive, self.copies_floor, &self.timing);
        staying.extend(view.voters().filter(|peer| self.is_excused(view, peer)).map(|peer| peer.voter));
        if self.goals.reasons.is_empty() && view.voters().all(|peer| staying.contains(&peer.voter)) {
            return Err("too few copies would remain");
        }
        let cause = self.goals.cause(view, &self.me, &staying, &run.stats.seen);
        let mut next = self.goals.proposal(view, &self.me, &staying, cause).ok_or("the intended primary has failed")?;
        if self.keeps_records() {
            probation::add_records(view, &mut next, &self.timing);
        }
        Ok(next)
    }

    fn keeps_records(&self) -> bool {
        self.timing.probation_ms > 0
    }

    fn is_excused(&self, view: &View, peer: &Peer) -> bool {
        self.keeps_records() && self.goals.excuses(view, peer, &self.timing)
    }

    /// A quorum has accepted: the next view is decided, whatever happens to this node.
    fn decide(&mut self, now: Now, view: &View, out: &mut Effects) {
        let Some(mut run) = self.run.take() else { return };
        let Some(next) = run.proposal.take() else { return };
        assert!(view.is_quorum(&run.yes), "only a quorum decides a view (R-14)");
        assert_eq!(run.stage, Stage::Accept, "only acceptances decide a view (R-14)");
        let decision = &self.decided.insert(run.close(now.elapsed, self.goals.since, view)).decision;
        out.notify(Note::Learnt { view: next.clone() });
        let concerned: BTreeSet<Peer> = view.voters().chain(next.voters()).chain(self.goals.newcomers()).collect();
        for peer in concerned.iter().filter(|peer| peer.address != self.me.address) {
            let decision = if next.is_primary(peer) { Some(decision.clone()) } else { None };
            out.send(&peer.address, PeerMessage::Victory { view: next.clone(), decision });
        }
    }

    fn give_up(&mut self, view: &View, out: &mut Effects) {
        let Some(run) = &self.run else { return };
        let reached = &run.answered | &run.yes;
        let cannot_lead = run.is_unfit || !view.is_quorum(&reached) || run.stage == Stage::Accept;
        if run.stage == Stage::Trial && !view.is_quorum(&reached) {
            self.trial_ms = self.trial_ms.saturating_mul(2).min(self.timing.vote_timeout_ms).max(self.trial_ms);
        }
        let silent: Vec<String> =
            view.voters().filter(|p| !reached.contains(&p.voter)).map(|p| p.voter.to_string()).collect();
        let reason = if run.is_unfit {
            UNFIT.to_owned()
        } else if cannot_lead {
            format!("no quorum of view {}: no answer from {}", view.number, silent.join(", "))
        } else {
            "the others do not suspect the primary".to_owned()
        };
        self.fail(view, cannot_lead, &reason, out)
    }

    fn fail(&mut self, view: &View, cannot_lead: bool, reason: &str, out: &mut Effects) {
        self.run = None;
        self.outbid_tries = 0;
        self.retry_at = None;
        if let Some(peer) = std::mem::take(&mut self.goals).replica {
            out.notify(Note::AddFailed { view: view.number, peer });
        }
        out.notify(Note::CampaignFailed { view: view.number, cannot_lead, reason: reason.to_owned() });
    }

    /// a primary retries with a higher round after a random wait. For other candidates, the election schedules
    /// the retry.
    fn outbid(&mut self, now: Now, higher: Ballot, out: &mut Effects) {
        let Some(view) = self.view.clone() else { return };
        self.round = self.round.max(higher.round);
        let may_retry = self.goals.as_primary && self.outbid_tries < OUTBID_TRIES_MAX;
        if !may_retry {
            return self.fail(&view, false, &format!("outbid by ballot {higher}"), out);
        }
        self.outbid_tries += 1;
        self.run = None;
        self.retry_at = Some(now.elapsed.plus(self.rng.u64(0..=self.timing.resend_ms)));
    }

    /// a primary that stepped down drops its goals, and campaigns like any other replica.
    fn on_not_serving(&mut self, view: ViewNumber, can_lead: bool, out: &mut Effects) {
        if self.goals.as_primary
            && !can_lead
            && let Some(view) = self.view_if_replica(view)
        {
            self.fail(&view, false, "its primary has stepped down", out)
        }
    }

    /// A primary that also leads the new view campaigns again if that view still lists a voter of `Goals::offline`.
    fn on_view_changed(&mut self, now: Now, view: &Arc<View>, out: &mut Effects) {
        if self.view.as_ref().is_some_and(|known| known.number >= view.number) {
            return;
        }
        self.view = Some(view.clone());
        self.run = None;
        if let Some(closed) = self.decided.take().filter(|closed| closed.previous.number.next() == view.number) {
            out.notify(Note::Decided { view: view.number, decision: closed.when_in_force(now.elapsed) });
        }
        self.round = 0;
        self.keeps_view_until = None;
        self.restart_wait = None;
        self.trial_ms = self.timing.gather_timeout_ms;
        self.outbid_tries = 0;
        self.retry_at = None;
        if self.goals.carry_over(now, view, &self.me) {
            self.begin(now, out);
        }
    }
}

fn next_resend_at(now: Now, timing: &Timing) -> Millis {
    now.elapsed.plus((timing.gather_timeout_ms / 3).max(1))
}

impl Machine for Campaign {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Note(Note::Campaign { view, suspicion }) => {
                let Some(known) = self.view_if_replica(view) else { return };
                if self.goals.as_primary || self.run.is_some() {
                    return;
                }
                self.goals.elect_self(now, &known, &self.me, suspicion);
                self.pursue(now, out)
            }
            Input::Note(Note::ChangeView { view, reasons }) => {
                if self.view_if_replica(view).is_none() {
                    return;
                }
                self.goals.set_offline(now, reasons, &self.timing);
                self.pursue(now, out)
            }
            Input::Note(Note::AddReplica { view, peer, locked_at }) => {
                let known = self.view_if_replica(view);
                if known.is_none_or(|known| known.seat(&peer.voter).is_some()) {
                    return out.notify(Note::AddFailed { view, peer });
                }
                self.goals.add_replica(now, peer, locked_at);
                self.pursue(now, out)
            }
            Input::Note(Note::AddWitness { view, peer }) => {
                let Some(known) = self.view_if_replica(view) else { return };
                if self.goals.add_witness(now, &known, peer) {
                    self.pursue(now, out)
                }
            }
            Input::Note(Note::HandOverNow { view, to, leaves, since }) => {
                let Some(known) = self.view_if_replica(view) else { return };
                self.goals.hand_over(now, (known.primary, to), leaves, since);
                self.pursue(now, out)
            }
            Input::Note(Note::Behind { view }) => {
                if let Some(view) = self.view_if_replica(view)
                    && self.run.is_some()
                {
                    self.fail(&view, true, UNFIT, out)
                }
            }
            Input::Note(Note::Members { members }) => self.members = members,
            Input::Peer(from, PeerMessage::ViewIs { view }) => self.on_view_is(now, &from, &view, out),
            Input::Peer(from, message) => self.on_answer(now, from, message, out),
            Input::Unreachable { address } => self.on_unreachable(now, &address, out),
            Input::Note(Note::NotServing { view, can_lead }) => self.on_not_serving(view, can_lead, out),
            Input::Note(Note::ViewChanged { view }) => self.on_view_changed(now, &view, out),
            Input::Note(Note::PrepareShutdown { on }) => {
                self.keeps_view_until = on.then(|| now.elapsed.plus(SHUTDOWN_MS));
            }
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        let run = self.run.as_ref().map(|run| run.deadline.min(run.resend_at));
        run.into_iter().chain(self.retry_at).chain(self.keeps_view_until).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        self.keeps_view_until.take_if(|until| *until <= now.elapsed);
        if self.retry_at.is_some_and(|at| at <= now.elapsed) && self.run.is_none() {
            return self.begin(now, out);
        }
        let (Some(view), Some(run)) = (self.view.clone(), &mut self.run) else { return };
        let gathered = run.stage == Stage::Promise && run.gather_until <= now.elapsed;
        if run.deadline <= now.elapsed || gathered {
            let before = (run.campaign, run.stage);
            self.advance(now, out);
            if self.run.as_ref().map(|run| (run.campaign, run.stage)) != Some(before) {
                return;
            }
        }
        let Some(run) = self.run.as_mut().filter(|run| run.resend_at <= now.elapsed) else { return };
        run.resend_at = next_resend_at(now, &self.timing);
        if run.stage != Stage::Trial {
            run.no.clear(); // An unreachable voter may be back.
        }
        self.ask(&view, out)
    }

    fn check(&self) {
        assert!(self.outbid_tries <= OUTBID_TRIES_MAX, "retries after a higher ballot are bounded");
        let Goals { as_primary, offline, replica, .. } = &self.goals;
        assert!(*as_primary || self.retry_at.is_none(), "only a primary retries without an election (R-14)");
        assert!(*as_primary || offline.is_empty(), "an election leaves out no voter that promises (R-14)");
        let is_new = |peer: &Peer| self.view.as_ref().is_some_and(|view| view.seat(&peer.voter).is_none());
        assert!(replica.as_ref().is_none_or(is_new), "a joiner never takes the seat of a replica (R-18)");
        let (Some(view), Some(run)) = (&self.view, &self.run) else { return };
        assert!(view.lists_replica(&self.me), "only a replica of the view campaigns (R-13)");
        assert!(self.retry_at.is_none() && self.decided.is_none(), "one campaign runs at a time");
        assert_eq!(run.campaign, self.campaigns, "only answers to the latest trial count (R-13)");
        assert_eq!(Voter::Replica(run.ballot.node), self.me.voter, "a candidate uses only its own ballots (R-13)");
        assert!(run.yes.iter().all(|voter| view.seat(voter).is_some()), "only the view's voters count (R-13)");
        assert!(run.stage == Stage::Trial || run.ballot.round == self.round, "a ballot has the highest known round");
        let asks_others = matches!(run.stage, Stage::Promise | Stage::Accept);
        assert!(!asks_others || run.yes.contains(&self.me.voter), "the candidate's own vote is durable first (R-14)");
        let is_phase_2 = matches!(run.stage, Stage::AcceptSelf | Stage::Accept);
        assert_eq!(run.proposal.is_some(), is_phase_2, "a view is proposed only after the promises (R-14)");
    }

    fn observe(&self, status: &mut NodeStatus) {
        if self.keeps_view_until.is_some() {
            status.waiting_for = Wait::Shutdown;
        }
        if self.run.is_some() && status.waiting_for == Wait::Nothing {
            status.waiting_for = Wait::Described("a quorum for the next view".to_owned());
        }
    }
}
