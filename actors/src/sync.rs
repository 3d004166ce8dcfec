//! The actor for both sides of a join. It has its own thread, because the chunks of a snapshot are large.

use crate::shell::Hosted;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};
use lockstep_protocol::sync::Sync;

#[derive(Debug)]
pub struct SyncActor(pub Sync);

impl Hosted for SyncActor {
    const NAME: ActorName = ActorName::Sync;

    fn machines(&mut self) -> impl IntoIterator<Item = (MachineName, &mut dyn Machine)> {
        [(MachineName::Sync, &mut self.0 as _)]
    }
}
