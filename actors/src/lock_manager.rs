//! The actor for the locks on the store and on channels. The rules are in `lockstep_protocol`.

use crate::shell::Hosted;
use lockstep_protocol::lock::LockTable;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};

#[derive(Debug)]
pub struct LockManager(pub LockTable);

impl Hosted for LockManager {
    const NAME: ActorName = ActorName::LockManager;

    fn machines(&mut self) -> impl IntoIterator<Item = (MachineName, &mut dyn Machine)> {
        [(MachineName::Locks, &mut self.0 as _)]
    }
}
