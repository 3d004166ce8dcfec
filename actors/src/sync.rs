//! The actor `SyncActor`: both sides of a join.
//!
//! It receives the peer messages from `BeginSync` to `EndSync`. It decides which data a new or returning node needs, and when
//! the view may list that node. It has its own thread, because the chunks of a snapshot are large. The rules are in
//! `crates/protocol/src/sync/mod.rs`.

use crate::runtime::shell::{self, Hosted, Shell};
use actix::{Actor, Context};
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};
use lockstep_protocol::sync::Sync;

pub struct SyncActor {
    pub sync: Sync,
    pub shell: Shell,
}

impl Actor for SyncActor {
    type Context = Context<Self>;

    fn started(&mut self, ctx: &mut Self::Context) {
        shell::begin(self, ctx);
    }
}

shell::impl_handlers!(SyncActor);

impl Hosted for SyncActor {
    const NAME: ActorName = ActorName::Sync;

    fn parts(&mut self) -> (&mut Shell, impl IntoIterator<Item = (MachineName, &mut dyn Machine)>) {
        let machines = [(MachineName::Sync, &mut self.sync as _)];
        (&mut self.shell, machines)
    }
}
