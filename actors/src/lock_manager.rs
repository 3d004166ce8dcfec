//! The actor `LockManager`: strict two-phase locking of the store and of channels.
//!
//! It receives the requests of this node's other actors to acquire and to release locks. It decides which request gets its
//! locks, and which one waits. The rules are in `crates/protocol/src/lock.rs`.

use crate::runtime::shell::{self, Hosted, Shell};
use actix::{Actor, Context};
use lockstep_protocol::lock::LockTable;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};

pub struct LockManager {
    pub locks: LockTable,
    pub shell: Shell,
}

impl Actor for LockManager {
    type Context = Context<Self>;

    fn started(&mut self, ctx: &mut Self::Context) {
        shell::begin(self, ctx);
    }
}

shell::impl_handlers!(LockManager);

impl Hosted for LockManager {
    const NAME: ActorName = ActorName::LockManager;

    fn parts(&mut self) -> (&mut Shell, impl IntoIterator<Item = (MachineName, &mut dyn Machine)>) {
        let machines = [(MachineName::Locks, &mut self.locks as _)];
        (&mut self.shell, machines)
    }
}
