//! The links between nodes: cuts, delays, and the order of peer messages.
//!
//! Not here: the effect of a message, and dead nodes (`world.rs`).

use super::plan::Conditions;
use fastrand::Rng;
use lockstep_protocol::message::Lane;

pub const NODES_MAX: usize = 8;
const LANES: usize = 3;

/// The fate of one copy of a peer message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Lost,
    /// The sender sees a connection reset.
    Reset,
    /// The arrival time, in microseconds from the start of the run.
    Arrives(u64),
}

#[derive(Clone, Debug)]
pub struct Network {
    /// How many faults cut the link from one node to another.
    cuts: [[u8; NODES_MAX]; NODES_MAX],
    /// The arrival time of each lane's last message. The next one must not arrive earlier.
    last: [[[u64; LANES]; NODES_MAX]; NODES_MAX],
    /// The factor on the duration of each node's peer messages, steps and disk operations.
    pub slowness: [u32; NODES_MAX],
    /// A lossy node loses half of the messages from and to it.
    pub is_lossy: [bool; NODES_MAX],
}

impl Network {
    pub fn new() -> Self {
        let last = [[[0; LANES]; NODES_MAX]; NODES_MAX];
        Self { cuts: [[0; NODES_MAX]; NODES_MAX], last, slowness: [1; NODES_MAX], is_lossy: [false; NODES_MAX] }
    }

    /// Cuts one direction. Each cut needs its own `heal`.
    pub fn cut(&mut self, from: usize, to: usize) {
        self.cuts[from][to] = self.cuts[from][to].saturating_add(1);
    }

    pub fn heal(&mut self, from: usize, to: usize) {
        self.cuts[from][to] = self.cuts[from][to].saturating_sub(1);
    }

    pub fn heal_all(&mut self) {
        self.cuts = [[0; NODES_MAX]; NODES_MAX];
    }

    pub fn slowness(&self, from: usize, to: usize) -> u64 {
        self.slowness[from].max(self.slowness[to]).into()
    }

    pub fn is_open(&self, from: usize, to: usize) -> bool {
        self.cuts[from][to] == 0
    }

    /// Whether both directions are open.
    pub fn is_connected(&self, one: usize, other: usize) -> bool {
        self.is_open(one, other) && self.is_open(other, one)
    }

    /// Draws the fate of a message that enters the link at `now`.
    pub fn fate(&mut self, rng: &mut Rng, conditions: &Conditions, now: u64, way: (usize, usize, Lane)) -> Fate {
        let (from, to, lane) = way;
        if !self.is_open(from, to) || happens(rng, conditions.loss_ppm) {
            return Fate::Lost;
        }
        if self.is_lossy[from] || self.is_lossy[to] {
            match rng.u8(0..32) {
                0..=15 => return Fate::Lost,
                16 => return Fate::Reset,
                _ => {}
            }
        }
        if happens(rng, conditions.reset_ppm) {
            return Fate::Reset;
        }
        let at = now + (20 + rng.u64(0..=conditions.delay_us)) * self.slowness(from, to);
        if happens(rng, conditions.late_ppm) {
            return Fate::Arrives(at + rng.u64(0..=conditions.late_us));
        }
        if conditions.overtake {
            return Fate::Arrives(at);
        }
        let last = &mut self.last[from][to][lane as usize];
        *last = at.max(*last + 1);
        Fate::Arrives(*last)
    }
}

/// Returns true with a probability of `ppm` parts per million.
pub fn happens(rng: &mut Rng, ppm: u32) -> bool {
    ppm > 0 && rng.u32(0..super::plan::PPM) < ppm
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_cut_in_one_direction_until_every_cut_is_taken_back() {
        let mut network = Network::new();
        network.cut(0, 1);
        network.cut(0, 1);
        assert!(!network.is_open(0, 1) && network.is_open(1, 0));
        network.heal(0, 1);
        assert!(!network.is_open(0, 1));
        network.heal(0, 1);
        assert!(network.is_open(0, 1));
    }

    #[test]
    fn a_lane_keeps_its_order_in_calm_weather() {
        let (mut network, mut rng) = (Network::new(), Rng::with_seed(1));
        let calm = Conditions::calm();
        let mut last = 0;
        for now in 0..1_000 {
            let Fate::Arrives(at) = network.fate(&mut rng, &calm, now, (0, 1, Lane::Work)) else {
                panic!("lost in calm weather")
            };
            assert!(at > last && at > now);
            last = at;
        }
    }
}
