//! Counts the peer messages that `outbox.rs` sends, for the metrics.

use lockstep_actors::metrics::Counter;
use lockstep_protocol::message::Lane;

/// The lanes' names, in the order of [`Lane`].
pub const LANES: [&str; 3] = ["vital", "work", "bulk"];

/// Counts outgoing peer messages, by lane.
#[derive(Debug, Default)]
pub struct LaneMetrics {
    pub sent: [Counter; LANES.len()],
    pub failed: [Counter; LANES.len()],
}

impl LaneMetrics {
    /// `is_sent` says whether the request succeeded, or the frame was written to the stream.
    pub fn add(&self, lane: Lane, is_sent: bool, count: u64) {
        let counters = if is_sent { &self.sent } else { &self.failed };
        counters[lane as usize].add(count);
    }
}
