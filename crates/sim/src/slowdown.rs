//! Machines that are slow in the ways of real ones: a far, lossy or narrow link, a slow or hanging disk, freezes.
//!
//! A lossy link delivers every message, as TCP does, but late. Later messages of the same lane wait behind it.
//!
//! Not here: when a node slows down (`fault_plan.rs`, `bars.rs`).

use super::network::{NODES_MAX, happens};
use super::plan::SECOND;
use fastrand::Rng;

/// A packet is retransmitted at most this often.
const RETRANSMISSIONS_MAX: u32 = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slowdown {
    /// The round trip to each other machine takes this much longer.
    Far { round_trip_us: u64 },
    /// Each packet from or to the machine may be lost. It comes again after `timeout_us`, doubled for each further loss.
    Loss { ppm: u32, timeout_us: u64 },
    /// The machine's link carries this much in each direction.
    Rate { bytes_per_s: u64 },
    /// Each flush takes this much longer.
    Flush { us: u64 },
    /// The disk hangs for the first `lasts_us` of every period.
    Hangs { lasts_us: u64, every_us: u64 },
    /// The process does not run for the first `lasts_us` of every period.
    Freezes { lasts_us: u64, every_us: u64 },
}

/// The slowdown of each node.
#[derive(Clone, Debug, Default)]
pub(super) struct Slowdowns {
    /// With its start.
    pub of: [Option<(Slowdown, u64)>; NODES_MAX],
    /// When each node's link has sent, and received, all that waits.
    free_at: [[u64; 2]; NODES_MAX],
}

impl Slowdowns {
    /// The extra delay of a message between two machines. Two far machines are as far from each other as from a third.
    pub fn link_us(&mut self, rng: &mut Rng, now: u64, ends: [usize; 2], bytes: u64) -> u64 {
        let (mut far_us, mut late_us) = (0, 0);
        for (direction, node) in ends.into_iter().enumerate() {
            match self.of[node] {
                Some((Slowdown::Far { round_trip_us }, _)) => far_us = far_us.max(round_trip_us / 2),
                Some((Slowdown::Loss { ppm, timeout_us }, _)) => {
                    let losses = (0..RETRANSMISSIONS_MAX).take_while(|_| happens(rng, ppm)).count();
                    late_us += timeout_us * ((1 << losses) - 1);
                }
                Some((Slowdown::Rate { bytes_per_s }, _)) => {
                    let free_at = &mut self.free_at[node][direction];
                    *free_at = now.max(*free_at) + bytes * SECOND / bytes_per_s;
                    late_us += *free_at - now;
                }
                Some((Slowdown::Flush { .. } | Slowdown::Hangs { .. } | Slowdown::Freezes { .. }, _)) | None => {}
            }
        }
        far_us + late_us
    }

    /// The extra time of a flush that begins now.
    pub fn flush_us(&self, node: usize, now: u64) -> u64 {
        match self.of[node] {
            Some((Slowdown::Flush { us }, _)) => us,
            Some((Slowdown::Hangs { lasts_us, every_us }, since)) => lasts_us.saturating_sub((now - since) % every_us),
            Some(_) | None => 0,
        }
    }

    /// For how long the node is still frozen.
    pub fn frozen_us(&self, node: usize, now: u64) -> u64 {
        let Some((Slowdown::Freezes { lasts_us, every_us }, since)) = self.of[node] else { return 0 };
        lasts_us.saturating_sub((now - since) % every_us)
    }
}
