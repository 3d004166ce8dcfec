//! The actor for both sides of a join. It has its own thread, because the chunks of a snapshot are large.

use crate::shell::hosted;
use lockstep_protocol::sync::Sync;

hosted! {
    SyncActor as Sync {
        sync: Sync, hears Sync;
    }
}
