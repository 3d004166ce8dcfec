//! The metrics of the calls that this gateway carries. They outlast its media process, and name nobody.

use lockstep_actors::metrics::Counter;
use lockstep_media::control::Traffic;
use std::sync::atomic::{AtomicUsize, Ordering};

#[derive(Default)]
pub struct Figures {
    pub calls: AtomicUsize,
    pub people: AtomicUsize,
    pub admissions: Counter,
    pub moves_at_stop: Counter,
    pub moves_at_fault: Counter,
    pub failures: Counter,
    pub udp_in_bytes: Counter,
    pub udp_out_bytes: Counter,
    pub tcp_in_bytes: Counter,
    pub tcp_out_bytes: Counter,
    pub dropped_packets: Counter,
}

impl Figures {
    pub(crate) fn set_load(&self, calls: usize, people: usize) {
        self.calls.store(calls, Ordering::Relaxed);
        self.people.store(people, Ordering::Relaxed);
    }

    pub(crate) fn count_admission(&self) {
        self.admissions.add(1);
    }

    pub(crate) fn count_move(&self, is_orderly: bool) {
        let moves = if is_orderly { &self.moves_at_stop } else { &self.moves_at_fault };
        moves.add(1);
    }

    pub(crate) fn count_failure(&self) {
        self.failures.add(1);
    }

    pub(crate) fn count_traffic(&self, traffic: &Traffic) {
        self.udp_in_bytes.add(traffic.udp_in_bytes);
        self.udp_out_bytes.add(traffic.udp_out_bytes);
        self.tcp_in_bytes.add(traffic.tcp_in_bytes);
        self.tcp_out_bytes.add(traffic.tcp_out_bytes);
        self.dropped_packets.add(traffic.dropped_packets);
    }
}
