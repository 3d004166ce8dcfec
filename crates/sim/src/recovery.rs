//! The end of a run: the faults stop, and the cluster must recover. Each step has a limit in simulated time:
//!
//! 1. A write that began after the faults is answered.
//! 2. The view lists every data node, and as many witnesses as fit.
//! 3. In some runs, all voters but a quorum die at once. The survivors answer a write.
//! 4. The cluster becomes idle. All listed replicas hold the store that follows from the decided log.
//!
//! Not here: the invariants that hold at every moment (`checker.rs`, `observe.rs`).

use super::coverage::Case;
use super::plan::{Ending, MS, SECOND};
use super::trace::Verbosity;
use super::world::{Event, World};
use lockstep_chat::{
    Caller, Found, PAGE_MAX, Page, Proof, Query, ReadChannels, ReadHistory, ReadSearch, ReadStars, ReadStarsOf,
    ReadSummary, ReadWithoutHiddenReplies, Term,
};
use lockstep_protocol::ids::{Hash, RequestId, Voter};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::storage::{StorageEvent, StorageRequest};
use lockstep_protocol::store::VIEWS_MAX;
use lockstep_protocol::view::View;
use std::collections::BTreeSet;

/// How long a write may take after the faults stop.
pub const WRITE_BOUND_US: u64 = 30 * SECOND;
/// How long it may take to list every data node. Nodes join one at a time, and with back-off.
pub const ALL_LISTED_BOUND_US: u64 = 180 * SECOND;
/// How long the cluster may take to become idle.
pub const IDLE_BOUND_US: u64 = 60 * SECOND;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    /// Until `Plan::faults_end_us`.
    #[default]
    Faults,
    /// Until a write is answered.
    Writes,
    /// Until every data node is listed.
    AllListed,
    /// Until the survivors answer a write.
    Survivors,
    /// Until nothing is in flight.
    Idle,
    /// Some of the faults stay for ever, and a healthy core serves (`liveness.rs`).
    Core,
}

/// The progress of the recovery.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Recovery {
    phase: Phase,
    since: u64,
    /// Whether a probe write of this phase was answered.
    is_answered: bool,
    /// Consecutive checks that found the cluster idle.
    quiet: u32,
}

impl Recovery {
    /// Whether the faults are over.
    pub(super) fn has_begun(&self) -> bool {
        self.phase != Phase::Faults
    }

    /// Records the answer to a probe write.
    pub(super) fn written(&mut self, began: u64) {
        self.is_answered |= began >= self.since;
    }

    fn enter(&mut self, phase: Phase, now: u64) {
        *self = Self { phase, since: now, is_answered: false, quiet: 0 };
    }
}

impl Recovery {
    pub(crate) fn awaits_idle(&self) -> bool {
        self.phase == Phase::Idle
    }
}

impl World {
    /// Checks the progress, and schedules the next check.
    pub(super) fn check_recovery(&mut self) -> Checked {
        let waited = self.now - self.recovery.since;
        match self.recovery.phase {
            Phase::Faults => {
                self.end_faults();
                if self.plan.lasting.is_some() {
                    self.recovery.enter(Phase::Core, self.now);
                    self.begin_outages();
                } else {
                    self.recovery.enter(Phase::Writes, self.now);
                    self.probe(None);
                }
            }
            Phase::Core => self.check_core()?,
            Phase::Writes => self.writes_resume(waited, Phase::AllListed)?,
            Phase::AllListed => self.check_all_listed(waited)?,
            Phase::Survivors => self.writes_resume(waited, Phase::Idle)?,
            Phase::Idle => self.check_idle(waited)?,
        }
        let pause = (self.plan.timeout_us() / 8).max(10 * MS);
        self.after(pause, Event::CheckRecovery);
        Ok(())
    }

    fn writes_resume(&mut self, waited: u64, next: Phase) -> Checked {
        if self.recovery.is_answered {
            self.trace.say(self.now, Verbosity::Story, || format!("a write is answered after {} ms", waited / MS));
            self.recovery.enter(next, self.now);
            return Ok(());
        }
        require(waited < WRITE_BOUND_US, Invariant::Liveness, || {
            format!("no write was answered for {} s after the faults stopped", waited / SECOND)
        })?;
        self.probe(None);
        Ok(())
    }

    fn check_all_listed(&mut self, waited: u64) -> Checked {
        self.give_seeds();
        match self.missing() {
            None => {
                let survive = self.plan.ending == Ending::Survivors && self.lose_all_but_a_quorum();
                self.coverage.add_if(survive, Case::Survivors);
                self.recovery.enter(if survive { Phase::Survivors } else { Phase::Idle }, self.now);
                Ok(())
            }
            Some(missing) => require(waited < ALL_LISTED_BOUND_US, Invariant::Liveness, || {
                format!("{missing}, {} s after the faults stopped", waited / SECOND)
            }),
        }
    }

    /// Restarts an unlisted node with new seeds if its other seeds were all removed. An operator would do the same.
    fn give_seeds(&mut self) {
        let Some(view) = self.checker.views.last().cloned() else { return };
        for node in 0..self.nodes.len() {
            let known = &self.nodes[node];
            let is_lost = !known.gone && !known.is_reseeded && !view.lists(&known.me) && self.has_no_seeds(node);
            if is_lost {
                self.nodes[node].is_reseeded = true;
                self.kill(node, false, 0);
            }
        }
    }

    /// Describes why the cluster is not complete yet.
    fn missing(&self) -> Option<String> {
        let Some(view) = self.checker.views.last() else { return Some("no node knows a view".to_owned()) };
        let behind = self.nodes.iter().find(|node| {
            let known = node.process.as_ref().map(|process| process.known.view);
            !node.gone && (node.is_data() || view.lists(&node.me)) && known != Some(view.number)
        });
        let unlisted = self.nodes.iter().find(|node| node.is_data() && !node.gone && !view.lists(&node.me));
        let witnesses = self.nodes.iter().filter(|node| !node.is_data() && view.lists(&node.me)).count();
        let lives = self.nodes.iter().filter(|node| !node.is_data() && !node.gone).count();
        let space = (view.replicas.len() - 1).min(lives);
        let primary = self.primary().filter(|index| self.nodes[*index].serving() == Some(view.number));
        let removed = view.voters().find(|peer| self.checker.is_removed(peer));
        let older = self.nodes.iter().find(|node| node.forgotten.entries && !node.gone);
        match (unlisted, behind.or(older), primary) {
            _ if removed.is_some() => Some(format!("view {} lists {removed:?}, which was removed", view.number)),
            (Some(node), _, _) => Some(format!("{} is not listed in view {}", node.me.voter, view.number)),
            (None, Some(node), _) => Some(format!("{} does not act in view {}", node.me.voter, view.number)),
            (None, None, None) => Some(format!("no primary serves in view {}", view.number)),
            (None, None, Some(_)) if witnesses < space => {
                Some(format!("{witnesses} witnesses are listed, not {space}"))
            }
            (None, None, Some(_)) => None,
        }
    }

    /// Kills as many random voters as section 3 allows, for ever.
    ///
    /// Returns false if too few voters are left, or if a next view may be half decided. The survivors might be no
    /// quorum of that view.
    fn lose_all_but_a_quorum(&mut self) -> bool {
        let Some(view) = self.checker.views.last().cloned() else { return false };
        if self.nodes.iter().any(|node| node.campaigned >= view.number) {
            return false;
        }
        let mut stay: BTreeSet<Voter> = view.voters().map(|peer| peer.voter).collect();
        let mut order: Vec<Voter> = stay.iter().cloned().collect();
        self.rng.shuffle(&mut order);
        let mut dead = Vec::new();
        for voter in order {
            stay.remove(&voter);
            if view.is_quorum(&stay) && stay.iter().any(|voter| voter.node().is_some()) {
                dead.push(voter);
            } else {
                stay.insert(voter);
            }
        }
        for index in 0..self.nodes.len() {
            if dead.contains(&self.nodes[index].me.voter) {
                self.nodes[index].gone = true;
                self.kill(index, false, 0);
            }
        }
        !dead.is_empty()
    }

    fn check_idle(&mut self, waited: u64) -> Checked {
        let why_busy = self.unfinished_alert().or_else(|| self.why_busy());
        require(waited < IDLE_BOUND_US, Invariant::Liveness, || format!("the cluster stays busy: {why_busy:?}"))?;
        self.recovery.quiet = if why_busy.is_none() { self.recovery.quiet + 1 } else { 0 };
        if self.recovery.quiet >= 3 {
            self.compare_stores()?;
            self.finished = true;
        }
        Ok(())
    }

    /// Describes why the cluster is not idle yet.
    fn why_busy(&self) -> Option<String> {
        if self.clients.open_requests() > 0 {
            return Some(format!("{} calls are open", self.clients.open_requests()));
        }
        let Some(view) = self.checker.views.last() else { return Some("no node knows a view".to_owned()) };
        let last = self.checker.log.last();
        let mut listed = self.nodes.iter().filter(|node| !node.gone && node.is_data() && view.lists(&node.me));
        let Some(behind) = listed.find(|node| node.mirror.applied != last) else { return self.uninformed() };
        Some(format!("{} applied {}, and {last} is decided", behind.me.voter, behind.mirror.applied))
    }

    fn compare_stores(&mut self) -> Checked {
        let Some(view) = self.checker.views.last().cloned() else { return Ok(()) };
        let mut first: Option<Hash> = self.checker.reference.as_ref().map(|known| known.digest()).transpose()?;
        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            if node.gone || !node.is_data() || !view.lists(&node.me) {
                continue;
            }
            let Some(process) = node.process.as_ref() else { continue };
            let unreadable = |error| Violation::new(Invariant::Stopped, format!("{}: {error}", node.me.voter));
            let digest = process.storage.digest().map_err(unreadable)?;
            require(*first.get_or_insert(digest) == digest, Invariant::Diverged, || {
                format!("the store of {} differs from the other replicas, or from the reference", node.me.voter)
            })?;
            let kept = process.storage.view_changes(VIEWS_MAX).map_err(unreadable)?;
            self.checker.records.check_equal(&node.me.voter, &kept)?;
            if self.checker.reference.is_none() {
                self.compare_with_oracle(index, &view)?;
            }
        }
        Ok(())
    }

    /// S1, S7: checks every channel, message and inbox of a replica against the decided log.
    fn compare_with_oracle(&mut self, index: usize, view: &View) -> Checked {
        let page = Page { limit: PAGE_MAX, before: None, after: None, ascending: true };
        let mut queries: Vec<Query> = vec![Query::Channels(ReadChannels { limit: PAGE_MAX, after: None })];
        for channel in self.checker.oracle.channels() {
            queries.push(Query::History(ReadHistory { channel: channel.clone(), page }));
            queries.push(Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel: channel.clone(), page }));
            queries.push(Query::Stars(ReadStars { channel: channel.clone(), user: None, page }));
        }
        queries.extend(self.clients.users.iter().map(|user| Query::StarsOf(ReadStarsOf { user: user.clone(), page })));
        for user in self.clients.users.iter().cloned() {
            let caller = Caller { user: user.clone(), proof: Proof::Claimed };
            queries.push(Query::Summary(ReadSummary { user }).by(caller));
        }
        let terms = vec![Term::Words("text".into())];
        queries.push(Query::Search(ReadSearch { terms, page: Page { ascending: false, ..page } }));
        if self.plan.has_accounts
            && let Some(user) = self.clients.users.first()
        {
            let caller = Caller { user: user.clone(), proof: Proof::Operator };
            queries = queries.into_iter().map(|query| Query::By(caller.clone(), Box::new(query))).collect();
        }
        let request = |query| StorageRequest::Query { request: RequestId(0), query };
        let requests = queries.iter().cloned().map(request).collect();
        let node = &mut self.nodes[index];
        let Some(process) = node.process.as_mut() else { return Ok(()) };
        let served = process.storage.perform(requests);
        let events = served.map_err(|error| Violation::new(Invariant::Stopped, error.to_string()))?;
        let last = self.checker.log.last();
        for (query, event) in queries.iter().zip(events) {
            let expected: Result<Found, _> = self.checker.oracle.query(query, last);
            let StorageEvent::Queried { found, .. } = event else { continue };
            require(found == expected, Invariant::Lost, || {
                format!("{} of view {} answers {query:?} with {found:?}, not {expected:?}", node.me.voter, view.number)
            })?;
        }
        Ok(())
    }
}
