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
            locks: LockTable::default(),
            reads: Reads::new(setup),
            heartbeat: Heartbeats::new(setup),
            election: Election::new(setup),
            campaign: Campaign::new(setup),
            sync: Sync::new(setup, recovered),
            bootstrap: Bootstrap::new(setup, recovered),
        }
    }

    fn get(&self, name: MachineName) -> &dyn Machine {
        match name {
            MachineName::Replica => &self.replica,
            MachineName::Coordinator => &self.coordinator,
            MachineName::Locks => &self.locks,
            MachineName::Reads => &self.reads,
            MachineName::Heartbeat => &self.heartbeat,
            MachineName::Election => &self.election,
            MachineName::Campaign => &self.campaign,
            MachineName::Sync => &self.sync,
            MachineName::Bootstrap => &self.bootstrap,
        }
    }

    fn get_mut(&mut self, name: MachineName) -> &mut dyn Machine {
        match name {
            MachineName::Replica => &mut self.replica,
            MachineName::Coordinator => &mut self.coordinator,
            MachineName::Locks => &mut self.locks,
            MachineName::Reads => &mut self.reads,
            MachineName::Heartbeat => &mut self.heartbeat,
            MachineName::Election => &mut self.election,
            MachineName::Campaign => &mut self.campaign,
            MachineName::Sync => &mut self.sync,
            MachineName::Bootstrap => &mut self.bootstrap,
        }
    }

    pub fn step(&mut self, now: Now, delivery: Delivery) -> Effects {
        self.get_mut(delivery.to).step(now, delivery.input)
    }

    pub fn deadline(&self, machine: MachineName) -> Option<Millis> {
        self.get(machine).deadline()
    }

    pub fn tick(&mut self, now: Now, machine: MachineName) -> Effects {
        self.get_mut(machine).tick(now)
    }

    pub fn status(&self) -> NodeStatus {
        let mut status = NodeStatus::default();
        MachineName::ALL.into_iter().for_each(|name| self.get(name).observe(&mut status));
        status
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lock::{LockOwner, Mode, Resource};
    use crate::machine::{Input, Note};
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
            (status.role, status.view, status.waiting_for.to_string()),
            (Role::Waiting, None, "an answer from 1".to_owned())
        );
        let last = view(4, 1, &[1, 3], 1);
        let mut restarted = Machines::new(&setup, &recovered(&me, Some(last.clone())));
        let (owner, locks) = (LockOwner::Slot(1), vec![(Resource::Store, Mode::Shared)]);
        let _granted = restarted.step(at(0), MachineName::Locks.gets(Input::Note(Note::Acquire { owner, locks })));
        let status = restarted.status();
        assert_eq!((status.role, status.view.as_deref(), status.locks_held), (Role::Replica, Some(&last), 1));
    }
}
