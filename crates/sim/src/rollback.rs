//! The fault "a minority of disks is rolled back", as when a machine starts from a snapshot.
//!
//! All promises must hold if an intact replica of the last view answers the election. Otherwise nobody can know of the
//! rollback, so the run ends at that election, and counts as `Case::RollbacksUnnoticed`.

use super::coverage::Case;
use super::node::Node;
use super::plan::{Fault, Plan};
use super::trace::Verbosity;
use super::world::World;
use lockstep_protocol::ids::{Ballot, ViewNumber, Voter};
use lockstep_protocol::invariant::{Checked, Violation};
use lockstep_protocol::machine::{Input, Limits};
use lockstep_protocol::message::{BallotAnswer, PeerMessage};
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::version::NEWEST;
use std::collections::{BTreeMap, BTreeSet};

/// The state that a node has lost in a rollback. The checks of its disk make an exception until it has that again.
#[derive(Clone, Copy, Debug, Default)]
pub struct Forgotten {
    /// Until it has rejoined, or has committed the last decided entry.
    pub entries: bool,
    /// Until it has rejoined.
    pub files: bool,
    /// The latest view that its disk held before. The node has forgotten its ballots in the views before that one.
    pub view: ViewNumber,
}

#[derive(Debug, Default)]
pub(super) struct Rollbacks {
    /// For each node that the plan rolls back: its disk after each flush, with the time.
    snapshots: BTreeMap<usize, Vec<(u64, SimDisk)>>,
    /// The voters whose promise a candidate has received, by view and ballot.
    promised: BTreeMap<(ViewNumber, Ballot), BTreeSet<Voter>>,
}

impl Rollbacks {
    pub fn new(plan: &Plan) -> Self {
        let data = plan.faults.iter().filter_map(|(_, fault)| match fault {
            Fault::RollBack { node, .. } => Some(*node),
            _ => None, // No other fault needs a snapshot.
        });
        let nodes = data.flat_map(|node| processes_of_machine(plan, node));
        Self { snapshots: nodes.map(|node| (node, Vec::new())).collect(), promised: BTreeMap::new() }
    }

    pub fn are_planned(&self) -> bool {
        !self.snapshots.is_empty()
    }

    /// A snapshot of another incarnation would be a lost disk, not an older one.
    pub fn forget_disk(&mut self, node: usize) {
        self.snapshots.get_mut(&node).into_iter().for_each(Vec::clear);
    }

    pub fn note_input(&mut self, input: &Input) {
        if let Input::Peer(from, PeerMessage::Promised { view, ballot, answer }) = input
            && !matches!(answer, BallotAnswer::Outbid(_))
        {
            self.promised.entry((*view, *ballot)).or_default().insert(from.voter.clone());
        }
    }
}

/// A data node, and the witness that shares its machine.
fn processes_of_machine(plan: &Plan, node: usize) -> impl Iterator<Item = usize> + '_ {
    (0..plan.nodes()).filter(move |other| plan.machine_of(*other) == node)
}

impl Node {
    /// The disk as it would be after a power failure now.
    pub fn snapshot(&self) -> SimDisk {
        let snapshot = self.disk.duplicate();
        snapshot.fill(false);
        snapshot.crash_keeping(0);
        snapshot
    }

    /// Gives a dead node an older copy of its disk.
    pub(super) fn roll_back(&mut self, snapshot: &SimDisk, limits: &Limits) -> Checked {
        self.forgotten =
            Forgotten { entries: self.is_data(), files: true, view: self.forgotten.view.max(self.mirror.view()) };
        self.disk = snapshot.duplicate();
        self.accepted_after = None;
        self.mirror = super::node::Mirror::recovered(&self.open(limits)?.1);
        Ok(())
    }

    fn durable_version(&self, limits: &Limits) -> Result<u16, Violation> {
        let copy = Self { disk: self.snapshot(), ..Self::new(self.me.clone()) };
        Ok(copy.open(limits)?.1.version)
    }
}

impl World {
    pub(super) fn take_snapshot(&mut self, node: usize) {
        if let Some(snapshots) = self.rollbacks.snapshots.get_mut(&node)
            && self.nodes[node].mirror.vote.is_some()
        {
            snapshots.push((self.now, self.nodes[node].snapshot()));
        }
    }

    /// Stops the node's machine and the machines in the bit mask `others`, and takes the first one back by `flushes`.
    pub(super) fn roll_back(&mut self, node: usize, flushes: usize, others: u32, away_us: u64) -> Checked {
        let times =
            self.rollbacks.snapshots.get(&node).map(|all| all.iter().rev().take(flushes + 1).map(|(at, _)| *at));
        let (Some(taken_at), true) = (times.and_then(Iterator::last), self.may_roll_back(node)?) else {
            self.trace.say(self.now, Verbosity::Story, || "fault skipped: the cluster needs this disk".to_owned());
            return Ok(());
        };

        self.coverage.add(Case::Rollbacks);
        for process in 0..self.nodes.len() {
            let machine = self.plan.machine_of(process);
            if machine == node || others >> machine & 1 == 1 {
                let away_us = away_us + self.rng.u64(0..=self.plan.timeout_us() / 2);
                self.kill(process, false, away_us);
            }
        }
        for process in Vec::from_iter(processes_of_machine(&self.plan, node)) {
            let Some(snapshots) = self.rollbacks.snapshots.get_mut(&process) else { continue };
            snapshots.retain(|(at, _)| *at <= taken_at);
            let Some((_, snapshot)) = snapshots.last() else { continue };
            self.nodes[process].roll_back(snapshot, &self.plan.limits)?;
            // The node may use a ballot a second time.
            let id = self.nodes[process].me.voter.node();
            self.rollbacks.promised.retain(|(_, ballot), _| Some(ballot.node) != id);
            // Restoring a snapshot takes longer than a message is under way.
            self.drop_packets_to(process);
            self.observer().say(process, Verbosity::Story, || "gets an older disk".to_owned());
        }
        Ok(())
    }

    /// The older disks must stay a minority. The last view must list an intact replica, and all such replicas must
    /// have the cluster version that reports logs.
    fn may_roll_back(&self, node: usize) -> Result<bool, Violation> {
        let Some(view) = self.checker.views.last() else { return Ok(false) };
        let data = self.nodes.iter().take(self.plan.data as usize).enumerate();
        let intact = Vec::from_iter(
            data.filter(|(index, known)| *index != node && !known.forgotten.files).map(|(_, known)| known),
        );
        let mut replicas = 0;
        for replica in intact.iter().filter(|known| view.lists_replica(&known.me) && !known.gone) {
            if replica.durable_version(&self.plan.limits)? < NEWEST {
                return Ok(false);
            }
            replicas += 1;
        }
        Ok(replicas > 0 && 2 * intact.len() > self.plan.data as usize && !self.nodes[node].gone)
    }

    /// Ends the run if a candidate proposes a view with the help of an older disk, and without an answer from an intact
    /// replica of the last view.
    pub(super) fn end_if_unnoticed(&mut self, view: ViewNumber, ballot: Ballot) {
        let (Some(last), Some(promised)) = (self.checker.views.last(), self.rollbacks.promised.get(&(view, ballot)))
        else {
            return;
        };
        let voters = || self.nodes.iter().filter(|known| promised.contains(&known.me.voter));
        let is_unnoticed = if view < last.number {
            voters().any(|known| view < known.forgotten.view)
        } else {
            voters().filter(|known| known.is_data()).all(|known| known.forgotten.entries)
        };
        if is_unnoticed {
            self.coverage.add(Case::RollbacksUnnoticed);
            self.trace.say(self.now, Verbosity::Story, || "no intact replica of the last view has answered".to_owned());
            self.finished = true;
        }
    }

    /// Ends the run if the last view lists only older disks. Such a cluster rightly waits for its operator.
    pub(super) fn end_without_intact_replica(&mut self) {
        let Some(last) = self.checker.views.last() else { return };
        if self.nodes.iter().filter(|known| last.lists_replica(&known.me)).all(|known| known.forgotten.entries) {
            self.coverage.add(Case::NoIntactReplica);
            self.finished = true;
        }
    }
}
