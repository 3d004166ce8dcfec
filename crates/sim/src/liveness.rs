//! Liveness under permanent faults: a healthy core must serve while the other nodes stay faulty.
//!
//! The *core* is a set of nodes that reach each other (section 1). It contains a quorum of the last decided view, with
//! at least one data node (section 3). The core is often minimal. Every other node gets a permanent fault (`Outage`),
//! and may disturb the core.
//!
//! In each round, every write at a gateway beside a core node must be answered within [`SERVED_WITHIN_US`]. At the end,
//! the view must list no voter that the primary cannot reach. Otherwise the next failure could stop the cluster. In
//! some runs, more core nodes fail then, as far as the view allows, down to one data node.
//!
//! A later view may leave the core without a quorum. A new core is then chosen in two cases:
//!
//! - The core was chosen a short time ago. A campaign may have begun earlier, while core nodes were dead or
//!   unreachable.
//! - Enough faulty nodes were listed to form a quorum without the core.
//!
//! Not here: safety, which is checked as in any run.

use super::coverage::Case;
use super::faults::HUNDREDFOLD;
use super::plan::{Ending, Lasting, MS, Outage, SECOND};
use super::trace::Verbosity;
use super::world::{Event, World};
use fastrand::Rng;
use lockstep_protocol::ids::{Address, ViewNumber, Voter};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::status::Wait;
use lockstep_protocol::view::View;
use std::collections::BTreeSet;

/// How long a write at a gateway of the core may take. It may wait for a slow second copy, and for a learner.
pub const SERVED_WITHIN_US: u64 = 20 * SECOND;
/// How long an unreachable voter may stay listed.
pub const LISTED_WITHIN_US: u64 = 30 * SECOND;

/// How many rounds of writes a core has to serve.
const ROUNDS: u32 = 3;
/// After this many choices of a core, the run ends without a result.
const CHOICES_MAX: u32 = 6;

/// The core and its progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Liveness {
    core: BTreeSet<usize>,
    faulty: BTreeSet<usize>,
    /// When the core was chosen. `view` was the last view then.
    since: u64,
    view: ViewNumber,
    choices: u32,
    /// Whether the core was already reduced after it had served.
    is_last: bool,
    rounds: u32,
    asked_at: u64,
    /// The nodes whose gateways wait for an answer.
    waiting: BTreeSet<usize>,
    next_round_at: u64,
    /// When the check for unreachable voters began, after the last round.
    served_at: Option<u64>,
}

impl World {
    /// Begins the permanent faults.
    pub(super) fn begin_outages(&mut self) {
        let all = (0..self.nodes.len()).filter(|index| !self.nodes[*index].gone).collect();
        self.choose(&all);
    }

    /// Chooses the core from `among`, and gives the other nodes their faults.
    fn choose(&mut self, among: &BTreeSet<usize>) {
        let Some(Lasting { outages, dice }) = self.plan.lasting.clone() else { return };
        self.liveness.choices += 1;
        let mut rng = Rng::with_seed(dice.wrapping_add(self.liveness.choices.into()));
        let Some(core) = self.draw_core(&mut rng, among) else {
            self.coverage.add(Case::InconclusiveRuns);
            self.finished = true;
            return;
        };
        self.coverage.add(Case::CoresChosen);
        let names: Vec<String> = core.iter().map(|index| self.nodes[*index].me.voter.to_string()).collect();
        self.trace
            .say(self.now, Verbosity::Story, || format!("permanent faults begin; the core is {}", names.join(", ")));
        let choices = self.liveness.choices;
        let is_last = self.liveness.is_last;
        let faulty = among
            .difference(&core)
            .chain(&self.liveness.faulty)
            .copied()
            .filter(|index| !core.contains(index))
            .collect();
        let view = self.checker.views.last().map_or(ViewNumber(0), |view| view.number);
        self.liveness = Liveness { core, faulty, since: self.now, view, choices, is_last, ..Liveness::default() };
        let isolates = self.partial_links_suffice(&outages);
        for index in self.liveness.faulty.clone() {
            let outage = outages.get(index).copied().unwrap_or(Outage::Well);
            let outage = if isolates && matches!(outage, Outage::Partial { .. }) { Outage::Cut } else { outage };
            if among.contains(&index) {
                self.begin_outage(index, outage, &mut rng);
            }
        }
        self.begin_round();
    }

    /// The views in which `nodes` must be a quorum: the latest one that they know, all later ones, and proposals that
    /// may be decided.
    ///
    /// A node may decide a view and die before it notifies anybody. Its vote is then missing in the previous view.
    fn views_in_doubt(&self, nodes: &BTreeSet<usize>) -> Vec<View> {
        let Some(last) = self.checker.views.last().map(|view| view.number) else { return Vec::new() };
        let known = nodes.iter().map(|index| self.nodes[*index].mirror.view()).max().unwrap_or_default();
        let numbers = || (known.min(last).0..=last.0).map(ViewNumber);
        let decided = numbers().filter_map(|number| self.checker.views.get(number)).cloned();
        let proposed = numbers().filter_map(|number| self.proposals.get(&number)).flatten().cloned();
        decided.chain(proposed.filter(|view| view.number > last)).collect()
    }

    fn is_quorum(&self, view: &View, nodes: &BTreeSet<usize>) -> bool {
        let listed = nodes.iter().map(|index| &self.nodes[*index].me).filter(|me| view.lists(me));
        let votes: BTreeSet<Voter> = listed.map(|me| me.voter.clone()).collect();
        view.is_quorum(&votes) && votes.iter().any(|voter| voter.node().is_some())
    }

    /// Drops nodes in random order while the rest is a quorum. `None` if `among` itself is no quorum.
    fn draw_core(&self, rng: &mut Rng, among: &BTreeSet<usize>) -> Option<BTreeSet<usize>> {
        let last = self.checker.views.last().cloned();
        let Some(last) = last else { return Some(among.clone()) }; // A bootstrap needs all nodes (section 9).
        let suffices = |core: &BTreeSet<usize>| {
            let views = self.views_in_doubt(core);
            !views.is_empty() && views.iter().all(|view| self.is_quorum(view, core))
        };
        if !suffices(among) {
            return self.is_quorum(&last, among).then(|| among.clone()); // No quorum of some other view in doubt.
        }
        let mut order: Vec<usize> = among.iter().copied().collect();
        rng.shuffle(&mut order);
        let mut core = among.clone();
        for index in order {
            core.remove(&index);
            if !suffices(&core) || rng.u8(0..8) == 0 {
                core.insert(index);
            }
        }
        Some(core)
    }

    /// Whether the faulty nodes form a quorum with the core nodes that they reach. A faulty node could then rightly be
    /// primary, out of reach for the rest of the core.
    fn partial_links_suffice(&self, outages: &[Outage]) -> bool {
        let two_way = |index: &usize| match outages.get(*index) {
            Some(Outage::Partial { hears, heard_by }) => hears & heard_by,
            _ => 0,
        };
        let seen = self.liveness.faulty.iter().map(two_way).fold(0, |all, some| all | some);
        let mut nodes = self.liveness.faulty.clone();
        nodes.extend(self.liveness.core.iter().filter(|index| seen >> **index & 1 == 1));
        self.views_in_doubt(&self.liveness.core).iter().any(|view| self.is_quorum(view, &nodes))
    }

    fn begin_outage(&mut self, index: usize, outage: Outage, rng: &mut Rng) {
        let voter = &self.nodes[index].me.voter;
        self.trace.say(self.now, Verbosity::Story, || format!("permanent fault: {voter} {outage:?}"));
        let core: Vec<usize> = self.liveness.core.iter().copied().collect();
        let to = |mask: u8| core.iter().filter(move |other| mask >> **other & 1 == 1).map(move |other| (index, *other));
        let from = |mask: u8| to(mask).map(|(index, other)| (other, index));
        let all = || to(u8::MAX).chain(from(u8::MAX)).collect();
        let (case, links): (Case, Vec<(usize, usize)>) = match outage {
            Outage::Well => (Case::OutageWell, Vec::new()),
            Outage::Dead => (Case::OutageDead, if rng.bool() { all() } else { Vec::new() }),
            Outage::Cut => (Case::OutageCut, all()),
            Outage::Deaf => (Case::OutageDeaf, from(u8::MAX).collect()),
            Outage::Mute => (Case::OutageMute, to(u8::MAX).collect()),
            Outage::Partial { hears, heard_by } => (Case::OutagePartial, to(!heard_by).chain(from(!hears)).collect()),
            Outage::Hundredfold => (Case::OutageSlow, Vec::new()),
            Outage::Flaps { .. } => (Case::OutageFlapping, Vec::new()),
            Outage::DiskFull => (Case::OutageFullDisk, Vec::new()),
            Outage::Lossy => (Case::OutageLossy, Vec::new()),
            Outage::Blinks { .. } => (Case::OutageBlinking, Vec::new()),
        };
        self.coverage.add(case);
        self.cut(links, u64::MAX);
        match outage {
            Outage::Dead => {
                self.nodes[index].is_off = true;
                self.kill(index, false, 0);
            }
            Outage::Hundredfold => self.network.slowness[index] = HUNDREDFOLD,
            Outage::Flaps { up_us, away_us } => self.begin_flapping(index, (up_us, away_us), u32::MAX),
            Outage::DiskFull => self.nodes[index].disk.fill(true),
            Outage::Lossy => self.network.is_lossy[index] = true,
            Outage::Blinks { up_us, away_us } => {
                self.nodes[index].flapping += 1;
                self.blink(index, self.nodes[index].flapping, (up_us, away_us), true);
            }
            Outage::Well | Outage::Cut | Outage::Deaf | Outage::Mute | Outage::Partial { .. } => {}
        }
    }

    /// Cuts or heals the node's links to the core, and schedules the opposite.
    pub(super) fn blink(&mut self, node: usize, round: u32, (up_us, away_us): (u64, u64), is_cut: bool) {
        if round != self.nodes[node].flapping {
            return;
        }
        let links: Vec<(usize, usize)> =
            self.liveness.core.iter().flat_map(|other| [(node, *other), (*other, node)]).collect();
        if is_cut {
            self.cut(links, u64::MAX);
        } else {
            links.into_iter().for_each(|(from, to)| self.network.heal(from, to));
        }
        self.after(
            if is_cut { away_us } else { up_us },
            Event::Blink { node, round, cycle: (up_us, away_us), is_cut: !is_cut },
        );
    }

    /// Ends all permanent faults.
    fn recover_all(&mut self) {
        self.network.heal_all();
        for node in 0..self.nodes.len() {
            self.network.slowness[node] = 1;
            self.network.is_lossy[node] = false;
            let known = &mut self.nodes[node];
            known.flapping += 1;
            known.is_off = false;
            known.disk.fill(false);
            self.after(1, Event::Start { node });
        }
        self.liveness.faulty.clear();
    }

    /// The core nodes that can learn the last view: it lists them, or they know the address of an informed node. An
    /// unlisted node whose seeds are all dead finds nobody.
    fn informed(&self) -> BTreeSet<usize> {
        let Some(last) = self.checker.views.last() else { return self.liveness.core.clone() };
        let (mut informed, mut lost): (BTreeSet<usize>, BTreeSet<usize>) =
            self.liveness.core.iter().partition(|index| last.lists(&self.nodes[**index].me));
        loop {
            let finds = |index: &usize| {
                let voters = self.nodes[*index].mirror.vote.iter().flat_map(|vote| vote.view.voters());
                let known: BTreeSet<Address> = voters.map(|peer| peer.address).chain(self.seeds_of(*index)).collect();
                informed.iter().any(|other| known.contains(&self.nodes[*other].me.address))
            };
            let Some(found) = lost.iter().copied().find(finds) else { return informed };
            lost.remove(&found);
            informed.insert(found);
        }
    }

    fn begin_round(&mut self) {
        self.liveness.rounds += 1;
        self.liveness.asked_at = self.now;
        self.liveness.waiting = self.informed().into_iter().filter(|index| !self.nodes[*index].gone).collect();
        for host in self.liveness.waiting.clone() {
            self.probe(Some(host));
        }
    }

    /// Handles the answer to a probe write. A write that took no effect is sent again.
    pub(super) fn on_probe_answer(&mut self, host: usize, began: Option<u64>, is_done: bool) {
        if began.is_none_or(|began| began < self.liveness.asked_at) || !self.liveness.waiting.contains(&host) {
            return;
        }
        if !is_done {
            self.probe(Some(host));
            return;
        }
        self.liveness.waiting.remove(&host);
        self.counts.longest_wait_us = self.counts.longest_wait_us.max(self.now - self.liveness.asked_at);
        if self.liveness.waiting.is_empty() {
            let took_ms = (self.now - self.liveness.asked_at) / MS;
            self.trace.say(self.now, Verbosity::Story, || format!("the core answered all probes in {took_ms} ms"));
            self.liveness.next_round_at = self.now + self.rng.u64(0..=3 * self.plan.timeout_us());
        }
    }

    /// Checks the progress of the core.
    pub(super) fn check_core(&mut self) -> Checked {
        if self.is_left_out() && (self.now < self.liveness.since + self.grace_us() || self.is_outvoted()) {
            if self.liveness.choices < CHOICES_MAX {
                self.coverage.add(Case::CoresChosenAnew);
                self.recover_all();
                self.begin_outages();
            } else {
                self.coverage.add(Case::InconclusiveRuns);
                self.finished = true;
            }
            return Ok(());
        }
        if !self.liveness.waiting.is_empty() {
            let is_within_deadline = self.now < self.liveness.asked_at + SERVED_WITHIN_US;
            return if is_within_deadline { Ok(()) } else { Err(self.stall()) };
        }
        if self.liveness.rounds < ROUNDS {
            if self.now >= self.liveness.next_round_at {
                self.begin_round();
            }
            return Ok(());
        }
        let since = *self.liveness.served_at.get_or_insert(self.now);
        match self.unreachable_voter() {
            Some(what) => require(self.now < since + LISTED_WITHIN_US, Invariant::Liveness, || what)?,
            None if self.plan.ending == Ending::Survivors && !self.liveness.is_last => {
                self.liveness.is_last = true;
                self.choose(&self.liveness.core.iter().copied().filter(|index| !self.nodes[*index].gone).collect());
            }
            None => self.finished = true,
        }
        Ok(())
    }

    /// Whether the core is no quorum of the last view.
    fn is_left_out(&self) -> bool {
        self.checker.views.last().is_some_and(|view| !self.is_quorum(view, &self.liveness.core))
    }

    /// Whether the faulty nodes alone were a quorum of a later view. They may then rightly continue without the core.
    fn is_outvoted(&self) -> bool {
        let views = &self.checker.views;
        let last = views.last().map_or(ViewNumber(0), |view| view.number);
        let mut since = (self.liveness.view.0 + 1..=last.0).filter_map(|number| views.get(ViewNumber(number)));
        since.any(|view| self.is_quorum(view, &self.liveness.faulty))
    }

    /// How long failures from before the choice of the core may still have effects.
    fn grace_us(&self) -> u64 {
        2 * self.plan.timeout_us() + 2 * self.plan.timing.vote_timeout_ms * MS
    }

    /// Describes a listed voter that a primary in the core cannot reach. A full disk does not count, because only a
    /// write reveals it.
    fn unreachable_voter(&self) -> Option<String> {
        let view = self.checker.views.last()?;
        let node_of = |voter: &Voter| self.nodes.iter().position(|node| node.me.voter == *voter);
        let primary = node_of(&Voter::Replica(view.primary)).filter(|index| self.liveness.core.contains(index))?;
        let is_lost = |index: &usize| {
            let is_cut = !self.network.is_connected(primary, *index);
            let known = &self.nodes[*index];
            view.lists(&known.me) && (is_cut || known.is_off)
        };
        let lost = self.liveness.faulty.iter().copied().find(is_lost)?;
        let voter = &self.nodes[lost].me.voter;
        let number = view.number;
        Some(format!("view {number} still lists {voter}, with which its primary {} cannot talk", view.primary))
    }

    fn stall(&self) -> Violation {
        let seconds = (self.now - self.liveness.asked_at) / SECOND;
        let name = |index: &usize| self.nodes[*index].me.voter.to_string();
        let waiting: Vec<String> = self.liveness.waiting.iter().map(name).collect();
        let view = self.checker.views.last().map_or("none".to_owned(), super::observe::brief);
        let states: Vec<String> = self.liveness.core.iter().map(|index| self.state_of(*index)).collect();
        let (waiting, states) = (waiting.join(", "), states.join("; "));
        let what = format!("the gateways beside {waiting} got no answer for {seconds} s. View {view}. Core: {states}");
        Violation::new(Invariant::Liveness, what)
    }

    fn state_of(&self, index: usize) -> String {
        let node = &self.nodes[index];
        let Some(process) = node.process.as_ref() else { return format!("{} is not running", node.me.voter) };
        let status = process.status();
        let view = process.known.view;
        let serving = if status.serving.is_some() { ", serves" } else { "" };
        let sync =
            status.sync.map_or(String::new(), |sync| format!(", {} of the join of {}", sync.phase.name(), sync.node));
        let waits = if status.waiting_for == Wait::Nothing {
            String::new()
        } else {
            format!(", waits for {}", status.waiting_for)
        };
        format!(
            "{} is {:?} in view {view}{serving}{sync}{waits}, {} writes wait, {} locks held, {} waited for",
            node.me.voter, status.role, status.writes_waiting, status.locks_held, status.locks_waiting
        )
    }
}
