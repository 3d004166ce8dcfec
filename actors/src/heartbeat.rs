//! The actor `HeartbeatActor`: failure detection.
//!
//! It sends and receives a heartbeat each second, and hears of closed connections. It decides which nodes count as dead.
//! Its thread does no bulk work, because that could delay heartbeats. The rules are in `crates/protocol/src/heartbeat.rs`.

use crate::runtime::shell::{self, Hosted, Shell};
use actix::{Actor, Context};
use lockstep_protocol::heartbeat::Heartbeats;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};

pub struct HeartbeatActor {
    pub heartbeat: Heartbeats,
    pub shell: Shell,
}

impl Actor for HeartbeatActor {
    type Context = Context<Self>;

    fn started(&mut self, ctx: &mut Self::Context) {
        shell::begin(self, ctx);
    }
}

shell::impl_handlers!(HeartbeatActor);

impl Hosted for HeartbeatActor {
    const NAME: ActorName = ActorName::Heartbeat;

    fn parts(&mut self) -> (&mut Shell, impl IntoIterator<Item = (MachineName, &mut dyn Machine)>) {
        let machines = [(MachineName::Heartbeat, &mut self.heartbeat as _)];
        (&mut self.shell, machines)
    }
}
