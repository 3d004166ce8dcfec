//! The actor for both sides of two-phase commit, and for waiting reads. The rules are in `lockstep_protocol`.

use crate::shell::Hosted;
use lockstep_protocol::coordinator::Coordinator;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::read::Reads;
use lockstep_protocol::replica::Replica;
use lockstep_protocol::route::{ActorName, MachineName};

#[derive(Debug)]
pub struct TransactionCoordinator(pub Replica, pub Coordinator, pub Reads);

impl Hosted for TransactionCoordinator {
    const NAME: ActorName = ActorName::TransactionCoordinator;

    fn machines(&mut self) -> impl IntoIterator<Item = (MachineName, &mut dyn Machine)> {
        [
            (MachineName::Replica, &mut self.0 as _),
            (MachineName::Coordinator, &mut self.1 as _),
            (MachineName::Reads, &mut self.2 as _),
        ]
    }
}
