//! The actor for both sides of two-phase commit, and for waiting reads. The rules are in `lockstep_protocol`.

use crate::shell::hosted;
use lockstep_protocol::coordinator::Coordinator;
use lockstep_protocol::read::Reads;
use lockstep_protocol::replica::Replica;

hosted! {
    TransactionCoordinator as TransactionCoordinator {
        replica: Replica, hears Replica;
        coordinator: Coordinator, hears Coordinator;
        reads: Reads, hears Reads;
    }
}
