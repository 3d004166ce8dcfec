//! The actor `ElectionActor`: chooses the primary, and decides each view.
//!
//! It receives the suspicions of the `HeartbeatActor`, and the peer messages of elections and ballots.
//!
//! | rules | file in `crates/protocol/src` |
//! | --- | --- |
//! | The Bully election makes the live replica with the highest id the candidate. | `election.rs` |
//! | The candidate needs a quorum for the next view. | `campaign.rs` |
//! | A new cluster gets its first view. | `bootstrap.rs` |

use crate::runtime::shell::{self, Hosted, Shell};
use actix::{Actor, Context};
use lockstep_protocol::bootstrap::Bootstrap;
use lockstep_protocol::campaign::Campaign;
use lockstep_protocol::election::Election;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::route::{ActorName, MachineName};

pub struct ElectionActor {
    pub election: Election,
    pub campaign: Campaign,
    pub bootstrap: Bootstrap,
    pub shell: Shell,
}

impl Actor for ElectionActor {
    type Context = Context<Self>;

    fn started(&mut self, ctx: &mut Self::Context) {
        shell::begin(self, ctx);
    }
}

shell::impl_handlers!(ElectionActor);

impl Hosted for ElectionActor {
    const NAME: ActorName = ActorName::Election;

    fn parts(&mut self) -> (&mut Shell, impl IntoIterator<Item = (MachineName, &mut dyn Machine)>) {
        let machines = [
            (MachineName::Election, &mut self.election as _),
            (MachineName::Campaign, &mut self.campaign as _),
            (MachineName::Bootstrap, &mut self.bootstrap as _),
        ];
        (&mut self.shell, machines)
    }
}
