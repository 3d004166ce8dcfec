//! The actor for failure detection. Its thread does no bulk work, because that could delay heartbeats.

use crate::shell::hosted;
use lockstep_protocol::heartbeat::Heartbeats;

hosted! {
    HeartbeatActor as Heartbeat {
        heartbeat: Heartbeats, hears Heartbeat;
    }
}
