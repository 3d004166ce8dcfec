//! The actor for failure detection. Its thread does no bulk work, because that could delay heartbeats.

use crate::shell::Hosted;
use lockstep_protocol::heartbeat::Heartbeats;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};

#[derive(Debug)]
pub struct HeartbeatActor(pub Heartbeats);

impl Hosted for HeartbeatActor {
    const NAME: ActorName = ActorName::Heartbeat;

    fn machines(&mut self) -> impl IntoIterator<Item = (MachineName, &mut dyn Machine)> {
        [(MachineName::Heartbeat, &mut self.0 as _)]
    }
}
