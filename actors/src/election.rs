//! The actor for elections, campaigns and the bootstrap. The rules are in `lockstep_protocol`.

use crate::shell::Hosted;
use lockstep_protocol::bootstrap::Bootstrap;
use lockstep_protocol::campaign::Campaign;
use lockstep_protocol::election::Election;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};

#[derive(Debug)]
pub struct ElectionActor(pub Election, pub Campaign, pub Bootstrap);

impl Hosted for ElectionActor {
    const NAME: ActorName = ActorName::Election;

    fn machines(&mut self) -> impl IntoIterator<Item = (MachineName, &mut dyn Machine)> {
        [
            (MachineName::Election, &mut self.0 as _),
            (MachineName::Campaign, &mut self.1 as _),
            (MachineName::Bootstrap, &mut self.2 as _),
        ]
    }
}
