//! All machines of one node: built from the recovered state, and addressed by name.
//!
//! Not here: the machines' input queues, which the actors and the simulator keep.

use crate::bootstrap::Bootstrap;
use crate::campaign::Campaign;
use crate::coordinator::Coordinator;
use crate::election::Election;
use crate::heartbeat::Heartbeats;
use crate::ids::{Millis, Now};
use crate::lock::LockTable;
use crate::machine::{Effects, Machine, Setup};
use crate::read::Reads;
use crate::replica::Replica;
use crate::route::{Delivery, MachineName};
use crate::status::NodeStatus;
use crate::storage::Recovered;
use crate::sync::Sync;

/// The machines of a data node or a witness. On a witness, the unneeded machines stay idle.
#[derive(Clone, Debug)]
pub struct Machines {
    pub replica: Replica,
    pub coordinator: Coordinator,
    pub locks: LockTable,
    pub reads: Reads,
    pub heartbeat: Heartbeats,
    pub election: Election,
    pub campaign: Campaign,
    pub sync: Sync,
    pub bootstrap: Bootstrap,
}

impl Machines {
    pub fn new(setup: &Setup, recovered: &Recovered) -> Self {
        Self {
            replica: Replica::new(setup, recovered),
            coordinator: Coordinator::new(setup),
            locks: LockTable::new(),
            reads: Reads::new(setup),
            heartbeat: Heartbeats::new(setup),
            election: Election::new(setup),
            campaign: Campaign::new(setup),
            sync: Sync::new(setup, recovered),
            bootstrap: Bootstrap::new(setup, recovered),
        }
    }

    pub fn step(&mut self, now: Now, delivery: Delivery) -> Effects {
        match delivery {
            Delivery::Replica(input) => self.replica.step(now, input),
            Delivery::Coordinator(input) => self.coordinator.step(now, input),
            Delivery::Locks(input) => self.locks.step(now, input),
            Delivery::Reads(input) => self.reads.step(now, input),
            Delivery::Heartbeat(input) => self.heartbeat.step(now, input),
            Delivery::Election(input) => self.election.step(now, input),
            Delivery::Campaign(input) => self.campaign.step(now, input),
            Delivery::Sync(input) => self.sync.step(now, input),
            Delivery::Bootstrap(input) => self.bootstrap.step(now, input),
        }
    }

    pub fn deadline(&self, machine: MachineName) -> Option<Millis> {
        match machine {
            MachineName::Replica => self.replica.deadline(),
            MachineName::Coordinator => self.coordinator.deadline(),
            MachineName::Locks => self.locks.deadline(),
            MachineName::Reads => self.reads.deadline(),
            MachineName::Heartbeat => self.heartbeat.deadline(),
            MachineName::Election => self.election.deadline(),
            MachineName::Campaign => self.campaign.deadline(),
            MachineName::Sync => self.sync.deadline(),
            MachineName::Bootstrap => self.bootstrap.deadline(),
        }
    }

    pub fn tick(&mut self, now: Now, machine: MachineName) -> Effects {
        match machine {
            MachineName::Replica => self.replica.tick(now),
            MachineName::Coordinator => self.coordinator.tick(now),
            MachineName::Locks => self.locks.tick(now),
            MachineName::Reads => self.reads.tick(now),
            MachineName::Heartbeat => self.heartbeat.tick(now),
            MachineName::Election => self.election.tick(now),
            MachineName::Campaign => self.campaign.tick(now),
            MachineName::Sync => self.sync.tick(now),
            MachineName::Bootstrap => self.bootstrap.tick(now),
        }
    }

    pub fn status(&self) -> NodeStatus {
        let mut status = NodeStatus::default();
        self.replica.observe(&mut status);
        self.coordinator.observe(&mut status);
        self.locks.observe(&mut status);
        self.reads.observe(&mut status);
        self.heartbeat.observe(&mut status);
        self.election.observe(&mut status);
        self.campaign.observe(&mut status);
        self.sync.observe(&mut status);
        self.bootstrap.observe(&mut status);
        status
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lock::{self, LockOwner, Mode, Resource};
    use crate::status::Role;
    use crate::testing::{at, node, recovered, setup, view};

    #[test]
    fn the_status_of_a_node_combines_its_machines() {
        let me = node(3);
        let setup = Setup { seeds: vec![node(1).address, node(3).address], ..setup(&me) };
        let mut newborn = Machines::new(&setup, &recovered(&me, None));
        let _hello = newborn.tick(at(0), MachineName::Bootstrap);
        let status = newborn.status();
        assert_eq!(
            (status.role, status.view, status.waiting_for),
            (Role::Waiting, None, "an answer from 1".to_owned())
        );
        let last = view(4, 1, &[1, 3], 1);
        let mut restarted = Machines::new(&setup, &recovered(&me, Some(last.clone())));
        let (owner, locks) = (LockOwner::Slot(1), vec![(Resource::Store, Mode::Shared)]);
        let _granted = restarted.step(at(0), Delivery::Locks(lock::Input::Acquire { owner, locks }));
        let status = restarted.status();
        assert_eq!((status.role, status.view.as_deref(), status.locks_held), (Role::Replica, Some(&last), 1));
    }
}
