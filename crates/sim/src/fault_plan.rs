//! Draws the faults of a run from its seed.
//!
//! Each kind of fault is switched on or off for the whole run, and is rare or frequent (swarm testing). Many faults of
//! one kind reach deeper states than a few of every kind.
//!
//! Not here: the effect of a fault (`faults.rs`).
//!
//! Source: Groce and others, "Swarm Testing", 2012.

use super::plan::{CrashPoint, Fault, Lasting, MS, MessageKind, Outage, SECOND, pick};
use super::slowdown::Slowdown;
use fastrand::Rng;

/// The properties of the run that the faults must fit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bounds {
    pub nodes: usize,
    /// The data node with the highest id.
    pub highest: usize,
    /// The heartbeat timeout, in microseconds.
    pub heartbeat_timeout_us: u64,
    pub channels: u32,
    /// When the faults end. Microseconds.
    pub end: u64,
}

/// Microseconds.
const HOUR: i64 = 3_600 * SECOND.cast_signed();
/// The largest drift of a timer, in either direction.
pub(super) const DRIFT_PPM_MAX: i32 = 50_000;

struct Generator<'a> {
    rng: &'a mut Rng,
    bounds: Bounds,
    /// The probability that a kind is switched on.
    kinds_percent: u8,
    faults: Vec<(u64, Fault)>,
}

/// The faults of a run, in order of time. With `rolls_back`, the number of data nodes, some of them get older disks.
pub(super) fn faults(rng: &mut Rng, bounds: &Bounds, rolls_back: Option<usize>) -> Vec<(u64, Fault)> {
    let kinds_percent = pick(rng, &[0, 8, 16, 25, 25, 35, 50]);
    let mut generator = Generator { rng, bounds: *bounds, kinds_percent, faults: Vec::new() };
    generator.draw_all();
    if let Some(data) = rolls_back {
        generator.draw_rollbacks(data);
    }
    let mut faults = generator.faults;
    faults.sort_by_key(|(at, _)| *at);
    faults
}

/// In half of the runs, no timer drifts.
pub(super) fn drifts_ppm(rng: &mut Rng, nodes: usize) -> Vec<i32> {
    let most = if rng.bool() { DRIFT_PPM_MAX } else { 0 };
    (0..nodes).map(|_| rng.i32(-most..=most)).collect()
}

/// Draws a permanent fault for each node. In some runs, all nodes get the same fault.
pub(super) fn lasting(rng: &mut Rng, bounds: &Bounds) -> Lasting {
    let same = (rng.u8(0..3) == 0).then(|| outage(rng, bounds));
    let outages = (0..bounds.nodes).map(|_| same.unwrap_or_else(|| outage(rng, bounds))).collect();
    Lasting { outages, dice: rng.u64(..) }
}

fn outage(rng: &mut Rng, bounds: &Bounds) -> Outage {
    let most = bounds.heartbeat_timeout_us * pick(rng, &[1, 4, 8]);
    let (up_us, away_us) = (rng.u64(most / 20..=most), rng.u64(MS..=2 * bounds.heartbeat_timeout_us));
    match rng.u8(0..14) {
        0 | 1 => Outage::Dead,
        2 => Outage::Cut,
        3 | 4 => Outage::Deaf,
        5 => Outage::Mute,
        6 | 7 => Outage::Partial { hears: rng.u8(..), heard_by: rng.u8(..) },
        8 => Outage::Hundredfold,
        9 => Outage::Flaps { up_us, away_us: away_us / 2 },
        10 => Outage::DiskFull,
        11 => Outage::Lossy,
        12 => Outage::Blinks { up_us, away_us },
        _ => Outage::Well,
    }
}

impl Generator<'_> {
    /// Kinds and fields are drawn in the order in which they are written. Another order changes the run of every seed.
    fn draw_all(&mut self) {
        let Bounds { heartbeat_timeout_us, channels, .. } = self.bounds;
        self.some(4, |draw| Fault::Crash {
            node: draw.node(),
            torn: draw.rng.bool(),
            effects: draw.rng.u32(0..30),
            away_us: draw.span_us(),
        });
        self.some(4, |draw| Fault::CrashPrimary {
            torn: draw.rng.bool(),
            effects: draw.rng.u32(0..60),
            away_us: draw.span_us(),
        });
        self.some(3, |draw| Fault::Partition { side: draw.rng.u32(..), lasts_us: draw.long_us() });
        self.some(3, |draw| Fault::IsolatePrimary { lasts_us: draw.span_us() });
        self.some(4, |draw| Fault::Cut { from: draw.node(), to: draw.node(), lasts_us: draw.long_us() });
        self.some(2, |draw| Fault::CutPair { one: draw.node(), other: draw.node(), lasts_us: draw.long_us() });
        self.some(2, |draw| Fault::Deaf { node: draw.node(), lasts_us: draw.long_us() });
        self.some(2, |draw| Fault::Mute { node: draw.node(), lasts_us: draw.long_us() });
        self.some(1, Self::flap);
        self.some(4, Self::crash_point);
        self.some(3, Self::clock);
        self.some(3, |draw| Fault::SlowDisk {
            disk_us: draw.rng.u64(MS..=heartbeat_timeout_us),
            node: draw.node(),
            lasts_us: draw.span_us(),
        });
        self.some(3, |draw| Fault::SlowNode {
            turn_us: draw.rng.u64(MS..=heartbeat_timeout_us / 4),
            node: draw.node(),
            lasts_us: draw.span_us(),
        });
        self.some(2, |draw| Fault::Hundredfold { node: draw.node(), lasts_us: draw.span_us() });
        self.some(2, |draw| Fault::DiskFull { node: draw.node(), lasts_us: draw.span_us() });
        self.some(2, |draw| Fault::DiskFails { node: draw.node(), write: draw.rng.bool(), away_us: draw.span_us() });
        self.some(2, |draw| Fault::FlipBit { node: draw.node(), dice: draw.rng.u64(..), away_us: draw.span_us() });
        self.some(5, |draw| Fault::HoldLock {
            channel: draw.rng.u32(0..channels),
            node: draw.node(),
            lasts_us: draw.span_us(),
        });
        self.some(8, |_| Fault::Garble);
        self.some(2, |draw| Fault::Wipe { node: draw.node(), away_us: draw.span_us() });
        self.some(2, |draw| Fault::Stop {
            grace_us: draw.rng.u64(0..heartbeat_timeout_us),
            node: draw.node(),
            away_us: draw.span_us(),
        });
        self.some(2, |draw| Fault::Remove { node: draw.node(), times: draw.rng.u8(1..=3) });
        self.some(2, |draw| Fault::Drain { node: draw.node(), lasts_us: draw.span_us() });
        self.some(4, |draw| Fault::Slow { node: draw.node(), how: draw.slowdown(), lasts_us: 2 * draw.span_us() });
    }

    /// Prefers the hard cases: the node with the highest id, a disk that lacks only the last entries, and a restart of
    /// all machines. The cluster needs the first third of the run to reach the newest version.
    fn draw_rollbacks(&mut self, data: usize) {
        for _ in 0..self.rng.u8(2..=4) {
            let at = self.rng.u64(self.bounds.end / 3..self.bounds.end);
            let node = if self.rng.bool() { self.bounds.highest } else { self.rng.usize(0..data) };
            let flushes_max = pick(self.rng, &[1, 1, 3, 10, 100]);
            let flushes = self.rng.usize(1..=flushes_max);
            let others = if self.rng.bool() { u32::MAX } else { self.rng.u32(..) };
            let away_us = self.span_us();
            self.faults.push((at, Fault::RollBack { node, flushes, others, away_us }));
        }
    }

    fn slowdown(&mut self) -> Slowdown {
        let timeout_us = self.bounds.heartbeat_timeout_us;
        let us = self.rng.u64(timeout_us / 100..=timeout_us / 5);
        let lasts_us = self.rng.u64(timeout_us / 10..=timeout_us * 3 / 2);
        match self.rng.u8(0..6) {
            0 => Slowdown::Far { round_trip_us: us },
            1 => Slowdown::Loss { ppm: self.rng.u32(10_000..=200_000), timeout_us: timeout_us / 15 },
            2 => Slowdown::Rate { bytes_per_s: 2_000 * SECOND / us },
            3 => Slowdown::Flush { us },
            4 => Slowdown::Hangs { lasts_us, every_us: 2 * timeout_us },
            _ => Slowdown::Freezes { lasts_us, every_us: 2 * timeout_us },
        }
    }

    /// Draws the faults of one kind. `most` is their highest count in a run where the kind is rare.
    fn some(&mut self, most: u8, draw: impl Fn(&mut Self) -> Fault) {
        if self.rng.u8(0..100) >= self.kinds_percent {
            return;
        }
        let by = pick(self.rng, &[1, 1, 1, 1, 3]);
        for _ in 0..self.rng.u8(1..=most * by) {
            let at = self.rng.u64(0..self.bounds.end);
            let fault = draw(self);
            self.faults.push((at, fault));
        }
    }

    fn node(&mut self) -> usize {
        self.rng.usize(0..self.bounds.nodes)
    }

    /// A duration that may be shorter or longer than the heartbeat timeout.
    fn span_us(&mut self) -> u64 {
        let most = self.bounds.heartbeat_timeout_us * pick(self.rng, &[1, 2, 4]);
        self.rng.u64(most / 20..=most)
    }

    /// Like `span_us`, or until the faults end.
    fn long_us(&mut self) -> u64 {
        if self.rng.u8(0..6) == 0 { u64::MAX } else { self.span_us() }
    }

    /// Prefers the node with the highest id, because it takes over after each return.
    fn flap(&mut self) -> Fault {
        let node = if self.rng.u8(0..4) > 0 { self.bounds.highest } else { self.node() };
        let heartbeat_timeout_us = self.bounds.heartbeat_timeout_us;
        let up_us = self.rng.u64(heartbeat_timeout_us / 20..=2 * heartbeat_timeout_us);
        let away_us = self.rng.u64(MS..=heartbeat_timeout_us);
        Fault::Flap { node, up_us, away_us, times: self.rng.u32(2..=8) }
    }

    fn crash_point(&mut self) -> Fault {
        let at = pick(self.rng, MessageKind::ALL);
        let receiver = self.rng.bool();
        Fault::CrashPoint(CrashPoint { at, receiver, effects: self.rng.u32(0..12), away_us: self.span_us() })
    }

    fn clock(&mut self) -> Fault {
        let by_us = match self.rng.u8(0..4) {
            0 => HOUR,
            1 => -HOUR,
            2 => self.rng.i64(-HOUR..=HOUR),
            _ => self.rng.i64(-SECOND.cast_signed()..=SECOND.cast_signed()),
        };
        Fault::ClockStep { node: self.node(), by_us }
    }
}
