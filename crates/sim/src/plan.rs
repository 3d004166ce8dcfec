//! Everything that a seed decides before the run: the cluster, its settings, the network conditions, the faults and the
//! calls.
//!
//! All times scale with the heartbeat, so a fast cluster sees as many failures as a slow one. A plan is plain data, so
//! a failing plan can be shrunk and run again (`trace.rs`).
//!
//! Not here: how faults are drawn (`fault_plan.rs`).

use super::fault_plan::{self, Bounds};
use super::slowdown::Slowdown;
use fastrand::Rng;
use lockstep_protocol::machine::{Limits, Timing};
use lockstep_protocol::message::PeerMessage;

/// Microseconds in a millisecond.
pub const MS: u64 = 1_000;
/// Microseconds in a second.
pub const SECOND: u64 = 1_000_000;
/// Parts in a million.
pub const PPM: u32 = 1_000_000;

pub const WITNESSES_MAX: u32 = 3;

/// The parts of a plan that the caller can fix.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Shape {
    /// Data nodes, 1 to 5; drawn when not given.
    pub data: Option<u32>,
    /// Witnesses, 0 to 3; drawn when not given.
    pub witnesses: Option<u32>,
    /// Whether faults become permanent at the end, and leave a core that has to serve (`liveness.rs`).
    pub is_lasting: bool,
    /// Whether there are accounts and a private channel, and the cluster begins to require authentication.
    pub has_accounts: bool,
    /// Whether the run draws all operations, whatever its seed.
    pub draws_everything: bool,
    /// Whether a minority of the machines starts from older disks (`rollback.rs`).
    pub rolls_back: bool,
}

/// The behaviour of network, scheduler and disks while the faults last. Rates are in parts per million.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conditions {
    pub loss_ppm: u32,
    /// Duplicated messages. The copy has its own delay.
    pub repeat_ppm: u32,
    /// Delayed by up to `late_us`.
    pub late_ppm: u32,
    /// Not delivered, and reported as a reset connection.
    pub reset_ppm: u32,
    /// Messages to a dead process that are reported as refused. The others are lost silently.
    pub refused_ppm: u32,
    /// The longest extraordinary delay.
    pub late_us: u64,
    /// The longest ordinary delay.
    pub delay_us: u64,
    /// Whether messages of one lane may overtake each other.
    pub overtake: bool,
    /// The longest that a machine's step waits for its turn.
    pub turn_us: u64,
    /// The longest duration of a disk operation.
    pub disk_us: u64,
    /// The probability that an executor is preempted between two pieces of work.
    pub preempt_ppm: u32,
}

impl Conditions {
    /// The conditions after the faults stop.
    pub fn calm() -> Self {
        Self { refused_ppm: PPM, delay_us: 500, turn_us: 20, disk_us: 400, ..Self::default() }
    }
}

/// One injected fault.
///
/// Nodes are indexes into the node list: data nodes first, then witnesses. `away_us` is the downtime before a restart.
/// A cut with `lasts_us == u64::MAX` lasts until the faults end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The process dies after `effects` more effects. With `torn`, the crash interrupts storage requests.
    Crash { node: usize, effects: u32, away_us: u64, torn: bool },
    /// Like `Crash`, for the current primary.
    CrashPrimary { effects: u32, away_us: u64, torn: bool },
    /// The nodes in the bit mask `side` are cut off from the others.
    Partition { side: u32, lasts_us: u64 },
    /// The current primary is cut off in both directions.
    IsolatePrimary { lasts_us: u64 },
    /// One link is cut in one direction.
    Cut { from: usize, to: usize, lasts_us: u64 },
    /// One link is cut in both directions.
    CutPair { one: usize, other: usize, lasts_us: u64 },
    /// All messages to the node are lost.
    Deaf { node: usize, lasts_us: u64 },
    /// All messages from the node are lost.
    Mute { node: usize, lasts_us: u64 },
    /// The process crashes `times` times, and runs for `up_us` in between.
    Flap { node: usize, up_us: u64, away_us: u64, times: u32 },
    /// A crash in the middle of a protocol step.
    CrashPoint(CrashPoint),
    /// The wall clock jumps.
    ClockStep { node: usize, by_us: i64 },
    /// Each disk operation takes up to `disk_us`.
    SlowDisk { node: usize, disk_us: u64, lasts_us: u64 },
    /// Each turn of a machine is delayed by up to `turn_us`.
    SlowNode { node: usize, turn_us: u64, lasts_us: u64 },
    /// The node's steps, messages and disk take 100 times as long.
    Hundredfold { node: usize, lasts_us: u64 },
    /// The node is slow in the way of a real machine.
    Slow { node: usize, how: Slowdown, lasts_us: u64 },
    /// Every write fails, even during a start.
    DiskFull { node: usize, lasts_us: u64 },
    /// A bit flips on the disk while the process is down. `dice` picks the bit. The damage must be detected, and the
    /// node then gets an empty disk. Skipped if the node must not lose its disk.
    FlipBit { node: usize, dice: u64, away_us: u64 },
    /// The disk's next write or flush fails; the process ends.
    DiskFails { node: usize, write: bool, away_us: u64 },
    /// A channel's lock is held from outside, so that the node votes no.
    HoldLock { node: usize, channel: u32, lasts_us: u64 },
    /// The primary's next vote request is corrupted, so that the vote is no and the batch is aborted.
    Garble,
    /// The node loses its disk, if S1 allows it, and returns as a new voter.
    Wipe { node: usize, away_us: u64 },
    /// The machine of a data node starts from the disks that it had `flushes` flushes of that node ago. The machines in
    /// the bit mask `others` restart with it. Skipped if the older disks would be no minority.
    RollBack { node: usize, flushes: usize, others: u32, away_us: u64 },
    /// The operator stops a node. A primary hands over first. The process ends after `grace_us`.
    Stop { node: usize, grace_us: u64, away_us: u64 },
    /// The operator asks `times` times to remove a node for good.
    Remove { node: usize, times: u8 },
    /// The operator drains a node. A restart ends the drain early.
    Drain { node: usize, lasts_us: u64 },
    /// The operator prepares all data nodes for a shutdown. No seed draws it, because the cluster may then stand
    /// still.
    PrepareShutdown,
}

impl Fault {
    /// The affected nodes, if the plan names them.
    pub fn nodes(&self) -> [Option<usize>; 2] {
        match *self {
            Self::Crash { node, .. }
            | Self::Deaf { node, .. }
            | Self::Mute { node, .. }
            | Self::Flap { node, .. }
            | Self::ClockStep { node, .. }
            | Self::SlowDisk { node, .. }
            | Self::SlowNode { node, .. }
            | Self::Hundredfold { node, .. }
            | Self::Slow { node, .. }
            | Self::DiskFull { node, .. }
            | Self::FlipBit { node, .. }
            | Self::DiskFails { node, .. }
            | Self::HoldLock { node, .. }
            | Self::Wipe { node, .. }
            | Self::RollBack { node, .. }
            | Self::Stop { node, .. }
            | Self::Remove { node, .. }
            | Self::Drain { node, .. } => [Some(node), None],
            Self::Cut { from, to, .. } => [Some(from), Some(to)],
            Self::CutPair { one, other, .. } => [Some(one), Some(other)],
            Self::CrashPrimary { .. }
            | Self::Partition { .. }
            | Self::IsolatePrimary { .. }
            | Self::CrashPoint(_)
            | Self::Garble
            | Self::PrepareShutdown => [None, None],
        }
    }

    /// The duration, if this fault may also last until the faults end.
    pub fn lasts_us_mut(&mut self) -> Option<&mut u64> {
        match self {
            Self::Partition { lasts_us, .. }
            | Self::IsolatePrimary { lasts_us }
            | Self::Cut { lasts_us, .. }
            | Self::CutPair { lasts_us, .. }
            | Self::Deaf { lasts_us, .. }
            | Self::Mute { lasts_us, .. }
            | Self::SlowDisk { lasts_us, .. }
            | Self::SlowNode { lasts_us, .. }
            | Self::Hundredfold { lasts_us, .. }
            | Self::Slow { lasts_us, .. }
            | Self::DiskFull { lasts_us, .. }
            | Self::HoldLock { lasts_us, .. }
            | Self::Drain { lasts_us, .. } => Some(lasts_us),
            Self::Crash { .. }
            | Self::CrashPrimary { .. }
            | Self::Flap { .. }
            | Self::CrashPoint(_)
            | Self::ClockStep { .. }
            | Self::FlipBit { .. }
            | Self::DiskFails { .. }
            | Self::Garble
            | Self::Wipe { .. }
            | Self::RollBack { .. }
            | Self::Stop { .. }
            | Self::Remove { .. }
            | Self::PrepareShutdown => None,
        }
    }
}

/// At the next message of the kind `at`, its receiver or its sender dies after `effects` more effects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CrashPoint {
    pub at: MessageKind,
    pub receiver: bool,
    pub effects: u32,
    pub away_us: u64,
}

macro_rules! message_kinds {
    ($($kind:ident),*) => {
        /// A kind of peer message at which a crash leaves a protocol step half done.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum MessageKind { $($kind),* }

        impl MessageKind {
            pub(super) const ALL: &[Self] = &[$(Self::$kind),*];

            pub(super) fn matches(self, message: &PeerMessage) -> bool {
                matches!((self, message), $((Self::$kind, PeerMessage::$kind { .. }))|*)
            }
        }
    };
}

message_kinds!(Prepare, Commit, Promise, Accept, Victory, SyncOk, Entries, EndSync);

/// The permanent fault of a node outside the healthy core.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    /// No fault, but the core does not rely on the node.
    Well,
    /// The process ends, and does not start again.
    Dead,
    /// All messages between the node and the core are lost.
    Cut,
    /// Messages from the core are lost.
    Deaf,
    /// Messages to the core are lost.
    Mute,
    /// Some links work. `hears` and `heard_by` are bit masks of core nodes.
    Partial { hears: u8, heard_by: u8 },
    /// The node's steps, messages and disk take 100 times as long.
    Hundredfold,
    /// The node repeatedly runs for `up_us`, and is down for `away_us`.
    Flaps { up_us: u64, away_us: u64 },
    /// Every write fails, even during a start.
    DiskFull,
    /// Half of the messages from and to the node are lost. Some others cause a connection reset.
    Lossy,
    /// The links to the core repeatedly work for `up_us`, and are cut for `away_us`.
    Blinks { up_us: u64, away_us: u64 },
}

/// The permanent faults of a liveness run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lasting {
    /// One for each node. It applies only if the node is outside the core.
    pub outages: Vec<Outage>,
    /// The seed for the choice of the core.
    pub dice: u64,
}

/// One client call. Its details are drawn from the seed `dice` when it begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlannedRequest {
    pub at_us: u64,
    pub dice: u64,
}

/// How the run ends, after the faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// All nodes live.
    All,
    /// After the recovery, all nodes die at once, except a quorum with a data node.
    Survivors,
}

/// The operations of a run, and the judge of their results.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Those that `oracle.rs` has a model of.
    Messages,
    /// Those that `team.rs` has a model of.
    Team,
    /// Those that `alerts.rs` has a model of.
    Alerts,
    /// All, also with odd arguments. The replicas must equal `reference.rs`.
    Everything,
}

impl Workload {
    /// The seeds of `Team` and `Alerts` upgrade to the newest cluster version without delay, which their models need.
    fn of(seed: u64, shape: Shape) -> Self {
        match seed % 9 {
            _ if shape.draws_everything => Self::Everything,
            _ if shape.is_lasting || shape.has_accounts => Self::Messages,
            2 => Self::Team,
            5 => Self::Everything,
            _ if seed % 27 == 17 => Self::Alerts,
            _ => Self::Messages,
        }
    }
}

/// Everything that a seed decides beforehand.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    pub seed: u64,
    /// Data nodes.
    pub data: u32,
    pub witnesses: u32,
    /// How many of the data nodes are seeds; the others join.
    pub seeds: u32,
    /// Whether the run begins with a view of all seeds and as many witnesses as fit. Otherwise all disks are empty.
    pub has_view: bool,
    /// When each process starts first.
    pub starts: Vec<u64>,
    /// How much too fast each node's timers run. At most 5 % either way.
    pub drifts_ppm: Vec<i32>,
    pub timing: Timing,
    pub limits: Limits,
    /// Applies until `faults_end_us`.
    pub conditions: Conditions,
    /// Sorted by time.
    pub faults: Vec<(u64, Fault)>,
    /// Sorted by time.
    pub calls: Vec<PlannedRequest>,
    pub workload: Workload,
    pub writes_permille: u32,
    pub channels: u32,
    pub faults_end_us: u64,
    pub ending: Ending,
    /// Set only in a liveness run.
    pub lasting: Option<Lasting>,
    /// Whether there are accounts and a private channel.
    pub has_accounts: bool,
    /// Whether the n-th witness has the host of the n-th data node.
    pub shares_machines: bool,
    /// When the operator first asks for the newest cluster version.
    pub upgrade_at_us: u64,
}

impl Plan {
    pub fn new(seed: u64, shape: Shape) -> Self {
        let mut rng = Rng::with_seed(seed ^ 0x10c4_57e9_5eed_0001);
        let sizes: &[u32] = if shape.rolls_back { &[3, 3, 3, 4, 5] } else { &[1, 2, 2, 3, 3, 3, 3, 3, 4, 5] };
        let data = shape.data.unwrap_or_else(|| pick(&mut rng, sizes)).clamp(1, 5);
        let witnesses = shape.witnesses.unwrap_or_else(|| pick(&mut rng, &[0, 0, 1, 2, 2, 3])).min(WITNESSES_MAX);
        let timing = timing(&mut rng);
        let heartbeat_timeout_us = timing.heartbeat_timeout_ms * MS;
        let faults_end_us = heartbeat_timeout_us * rng.u64(4..=10);
        let nodes = (data + witnesses) as usize;
        let seeds = if rng.u8(0..4) == 0 { rng.u32(1..=data) } else { data };
        let has_view = rng.u8(0..3) > 0;
        let starts = starts(&mut rng, nodes, seeds as usize, faults_end_us);
        let channels = rng.u32(1..=4);
        let highest = if ids_go_up(seed) { data as usize - 1 } else { 0 };
        let bounds = Bounds { nodes, highest, heartbeat_timeout_us, channels, end: faults_end_us };
        let faults = fault_plan::faults(&mut rng, &bounds, shape.rolls_back.then_some(data as usize));
        let workload = Workload::of(seed, shape);
        let has_accounts = shape.has_accounts || workload != Workload::Messages;
        let limits = limits(&mut rng, faults_end_us, workload);
        let mut calls = calls(&mut rng, faults_end_us);
        let writes_permille = pick(&mut rng, &[300, 500, 500, 700]);
        let conditions = conditions(&mut rng, heartbeat_timeout_us);
        let ending = if rng.u8(0..4) == 0 { Ending::Survivors } else { Ending::All };
        let drifts_ppm = fault_plan::drifts_ppm(&mut rng, nodes);
        if has_accounts {
            // Much has to happen before a member can be removed, and more before an alert rings.
            let count = if workload == Workload::Alerts { 200 } else { 100 };
            let more = (0..count).map(|_| PlannedRequest { at_us: rng.u64(0..faults_end_us), dice: rng.u64(..) });
            calls.extend(more);
            calls.sort_by_key(|call| call.at_us);
        }
        if workload != Workload::Messages {
            gather(&mut calls);
        }
        let lasting = shape.is_lasting.then(|| fault_plan::lasting(&mut rng, &bounds));
        Self {
            seed,
            data,
            witnesses,
            seeds,
            has_view,
            starts,
            drifts_ppm,
            timing,
            limits,
            conditions,
            faults,
            calls,
            workload,
            writes_permille,
            channels,
            faults_end_us,
            ending,
            lasting,
            has_accounts,
            shares_machines: rng.bool(),
            // The rules for new channels with accounts, and the reports of logs, need the newest cluster version.
            upgrade_at_us: faults_end_us / if has_accounts || shape.rolls_back || rng.bool() { 20 } else { 2 },
        }
    }

    /// Removes the last witness and its faults.
    pub fn without_a_witness(&mut self) {
        if self.witnesses == 0 {
            return;
        }
        self.witnesses -= 1;
        let nodes = self.nodes();
        self.faults.retain(|(_, fault)| fault.nodes().into_iter().flatten().all(|index| index < nodes));
        self.starts.truncate(nodes);
        self.drifts_ppm.truncate(nodes);
        if let Some(lasting) = &mut self.lasting {
            lasting.outages.truncate(nodes);
        }
    }

    /// The number of the machine that runs this node.
    pub fn machine_of(&self, node: usize) -> usize {
        if self.shares_machines { node.checked_sub(self.data as usize).unwrap_or(node) } else { node }
    }

    /// The number of data nodes and witnesses.
    pub fn nodes(&self) -> usize {
        (self.data + self.witnesses) as usize
    }

    /// The heartbeat timeout. All waits of a run scale with it.
    pub fn timeout_us(&self) -> u64 {
        self.timing.heartbeat_timeout_ms * MS
    }
}

pub(super) fn pick<T: Copy>(rng: &mut Rng, of: &[T]) -> T {
    of[rng.usize(0..of.len())]
}

/// Whether ids rise or fall along the list of data nodes. So a joiner may have the highest or the lowest id.
pub(super) fn ids_go_up(seed: u64) -> bool {
    seed.is_multiple_of(2)
}

/// The default times, divided by up to 12.
fn timing(rng: &mut Rng) -> Timing {
    let by = pick(rng, &[1, 2, 4, 8, 12]);
    let default = Timing::default();
    let mut scale = |ms: u64| (ms / by).max(5) * rng.u64(8..=12) / 10;
    Timing {
        heartbeat_interval_ms: scale(default.heartbeat_interval_ms),
        heartbeat_timeout_ms: scale(default.heartbeat_timeout_ms),
        vote_timeout_ms: scale(default.vote_timeout_ms),
        slow_replica_limit_ms: scale(default.slow_replica_limit_ms),
        slow_replica_window_ms: scale(default.slow_replica_window_ms),
        probation_ms: scale(default.probation_ms / 12),
        resend_ms: scale(default.resend_ms),
        lock_timeout_ms: scale(default.lock_timeout_ms),
        election_answer_timeout_ms: scale(default.election_answer_timeout_ms),
        election_victory_timeout_ms: scale(default.election_victory_timeout_ms),
        election_retry_ms: scale(default.election_retry_ms),
        takeover_backoff_ms: scale(default.takeover_backoff_ms / 4),
        gather_timeout_ms: scale(default.gather_timeout_ms),
        restart_timeout_ms: default.restart_timeout_ms / by,
        sync_timeout_ms: scale(default.sync_timeout_ms / 2),
        seek_interval_ms: scale(default.seek_interval_ms),
    }
}

fn limits(rng: &mut Rng, faults_end_us: u64, workload: Workload) -> Limits {
    // After its key has expired, a repeated request would store one secret twice. A real gateway draws a new one.
    let keys_expire = rng.u8(0..10) == 0 && workload == Workload::Messages;
    let retention = if keys_expire { faults_end_us / 4 } else { Limits::default().idempotency_retention_us };
    Limits {
        batch_ops_max: pick(rng, if workload == Workload::Messages { &[1, 2, 1_000] } else { &[1_000] }),
        queue_ops_max: pick(rng, &[3, 10_000, 10_000]),
        idempotency_retention_us: retention,
        log_retain_entries: pick(rng, &[2, 10, 100_000]),
        log_retain_bytes: pick(rng, &[1_000, 1 << 20, 256 << 20]),
        chunk_bytes: pick(rng, &[64, 400, 1 << 20]),
        sync_rounds_max: pick(rng, &[1, 4, 20]),
        ..Limits::default()
    }
}

/// The seeds start at about the same time. The other nodes may start later.
fn starts(rng: &mut Rng, nodes: usize, seeds: usize, end: u64) -> Vec<u64> {
    let together = rng.bool();
    let latest = |node: usize| match (node < seeds, together) {
        (true, true) => 10 * MS,
        (true, false) => end / 4,
        (false, _) => end / 2,
    };
    (0..nodes).map(|node| rng.u64(0..latest(node).max(1))).collect()
}

fn calls(rng: &mut Rng, end: u64) -> Vec<PlannedRequest> {
    let count = rng.u64(15..=50);
    // Some come in bursts, so that batches form and locks are waited for.
    let bursts = rng.bool();
    let mut at = 0;
    let mut calls: Vec<PlannedRequest> = (0..count)
        .map(|_| {
            if !bursts || rng.u8(0..4) == 0 {
                at = rng.u64(0..end);
            }
            PlannedRequest { at_us: at, dice: rng.u64(..) }
        })
        .collect();
    calls.sort_by_key(|call| call.at_us);
    calls
}

/// Calls that begin together race, and they share the cost of a batch.
fn gather(calls: &mut [PlannedRequest]) {
    for place in 0..calls.len() {
        calls[place].at_us = calls[place - place % 4].at_us;
    }
}

fn conditions(rng: &mut Rng, heartbeat_timeout_us: u64) -> Conditions {
    let by = pick(rng, &[1, 1, 1, 3]);
    let mut rate = |most: u32| if rng.bool() { rng.u32(0..=most * by) } else { 0 };
    let (loss_ppm, repeat_ppm, late_ppm, reset_ppm) = (rate(80_000), rate(100_000), rate(60_000), rate(3_000));
    Conditions {
        loss_ppm,
        repeat_ppm,
        late_ppm,
        reset_ppm,
        refused_ppm: pick(rng, &[0, 500_000, PPM]),
        late_us: heartbeat_timeout_us * rng.u64(1..=3),
        delay_us: pick(rng, &[200, 1_000, 5_000]),
        overtake: rng.bool(),
        turn_us: pick(rng, &[5, 50, 300]),
        disk_us: pick(rng, &[100, 500, 5_000]),
        preempt_ppm: pick(rng, &[0, 20_000, 300_000]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_seed_is_one_plan_and_keeps_its_bounds() {
        for seed in 0..500 {
            let plan = Plan::new(seed, Shape::default());
            assert_eq!(plan, Plan::new(seed, Shape::default()));
            assert!((1..=5).contains(&plan.data) && plan.witnesses <= 3 && (1..=plan.data).contains(&plan.seeds));
            assert_eq!(plan.starts.len(), plan.nodes());
            assert!(plan.faults.is_sorted_by_key(|(at, _)| *at) && plan.calls.is_sorted_by_key(|call| call.at_us));
            assert!(plan.timing.heartbeat_timeout_ms >= 2 * plan.timing.heartbeat_interval_ms);
        }
    }

    #[test]
    fn the_shape_can_be_fixed() {
        let plan = Plan::new(7, Shape { data: Some(3), witnesses: Some(2), ..Shape::default() });
        assert_eq!((plan.data, plan.witnesses, plan.nodes()), (3, 2, 5));
    }
}
