//! The five actors of a node, and the machines that each one hosts. The rules are in `lockstep_protocol`.

use crate::shell::Hosted;
use lockstep_protocol::bootstrap::Bootstrap;
use lockstep_protocol::campaign::Campaign;
use lockstep_protocol::coordinator::Coordinator;
use lockstep_protocol::election::Election;
use lockstep_protocol::heartbeat::Heartbeats;
use lockstep_protocol::lock::LockTable;
use lockstep_protocol::machine::Machine;
use lockstep_protocol::read::Reads;
use lockstep_protocol::replica::Replica;
use lockstep_protocol::route::{ActorName, MachineName};
use lockstep_protocol::sync::Sync;

/// Both sides of two-phase commit, and waiting reads.
pub struct TransactionCoordinator(pub Replica, pub Coordinator, pub Reads);
/// The locks on the store and on channels.
pub struct LockManager(pub LockTable);
pub struct ElectionActor(pub Election, pub Campaign, pub Bootstrap);
/// Failure detection. Its thread does no bulk work, because that could delay heartbeats.
pub struct HeartbeatActor(pub Heartbeats);
/// Both sides of a join. It has its own thread, because the chunks of a snapshot are large.
pub struct SyncActor(pub Sync);

/// Takes the type, its `ActorName`, and the `MachineName` of each field.
macro_rules! impl_hosted {
    ($actor:ty, $name:ident, $($field:tt => $machine:ident),*) => {
        impl Hosted for $actor {
            const NAME: ActorName = ActorName::$name;

            fn machines(&mut self) -> impl IntoIterator<Item = (MachineName, &mut dyn Machine)> {
                [$((MachineName::$machine, &mut self.$field as _)),*]
            }
        }
    };
}

impl_hosted!(TransactionCoordinator, TransactionCoordinator, 0 => Replica, 1 => Coordinator, 2 => Reads);
impl_hosted!(LockManager, LockManager, 0 => Locks);
impl_hosted!(ElectionActor, Election, 0 => Election, 1 => Campaign, 2 => Bootstrap);
impl_hosted!(HeartbeatActor, Heartbeat, 0 => Heartbeat);
impl_hosted!(SyncActor, Sync, 0 => Sync);
