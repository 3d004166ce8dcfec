//! One simulated node: its disk, and its process with nine machines and nine queues.
//!
//! Each queue is FIFO, and the next queue to run is chosen at random. An actor's executor carries out the effects of a
//! step one by one. If the executor is preempted, the actor's machines wait until it has finished. A crash loses the
//! queues and unflushed writes.
//!
//! Not here: timing, and the meaning of effects (`world.rs`).

use super::checker::Asked;
use super::rollback::Forgotten;
use fastrand::Rng;
use lockstep_chat::CopyName;
use lockstep_chat::table::kv::Kv;
use lockstep_protocol::change::{Cause, Reason};
use lockstep_protocol::ids::{
    Address, ClusterId, Incarnation, Millis, NodeId, Now, Peer, RequestId, Timestamp, ViewNumber, Voter, WriteId,
};
use lockstep_protocol::invariant::{Invariant, Violation};
use lockstep_protocol::machine::{Effect, Effects, Limits, Setup};
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION, PeerMessage};
use lockstep_protocol::node::Machines;
use lockstep_protocol::route::{self, ActorName, Delivery, LocalView, MachineName};
use lockstep_protocol::status::NodeStatus;
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{PaxosState, Recovered, Storage, StorageRequest};
use lockstep_protocol::view::{Seat, View};
use std::collections::{BTreeMap, VecDeque};

pub use super::mirror::Mirror;

const MACHINES: usize = MachineName::ALL.len();

/// A client's request at this process.
#[derive(Clone, Debug)]
pub struct Request {
    /// The call and its attempt. `None` if no simulated client waits for the answer.
    pub call: Option<(usize, u32)>,
    pub asked: Asked,
}

/// Carries out effects or passes on inputs, one piece at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Executor {
    /// For the effects of this actor's machines.
    Actor(ActorName),
    /// For storage events.
    Disk,
    /// For peer messages.
    Packets,
    /// For client calls and connection failures.
    Network,
}

const ACTORS: usize = ActorName::ALL.len();

impl Executor {
    const COUNT: usize = ACTORS + 3;

    fn all() -> impl Iterator<Item = Self> {
        ActorName::ALL.into_iter().map(Self::Actor).chain([Self::Disk, Self::Packets, Self::Network])
    }

    fn index(self) -> usize {
        match self {
            Self::Actor(actor) => actor as usize,
            Self::Disk => ACTORS,
            Self::Packets => ACTORS + 1,
            Self::Network => ACTORS + 2,
        }
    }
}

/// An atomic unit of an executor's work.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "the large one is the usual one")]
pub enum Piece {
    Effect(Effect),
    /// Inputs for one actor's machines.
    Inputs(Vec<Delivery>),
}

/// A turn that has begun.
#[derive(Debug)]
pub struct Begun {
    pub executor: Executor,
    /// The machine that was stepped, if any. Its input is included only for a full trace.
    pub step: Option<(MachineName, Option<Delivery>)>,
}

/// How many ticks in one millisecond may do nothing. Several deadlines may be due at once.
const IDLE_TICKS_MAX: u32 = 2;

/// One step or tick of a machine.
#[derive(Debug)]
pub struct Turn {
    pub name: MachineName,
    /// A copy of the input, if it was requested. `None` for a tick.
    pub input: Option<Delivery>,
    pub effects: Effects,
}

/// A living process.
#[derive(Clone, Debug)]
pub struct Process {
    machines: Machines,
    pub storage: Storage<SimDisk>,
    queues: [VecDeque<Delivery>; MACHINES],
    executors: [VecDeque<Piece>; Executor::COUNT],
    /// Until when each executor is paused, in microseconds.
    paused_until_us: [u64; Executor::COUNT],
    /// Pending updates of the log state for each actor. They are delivered with its next input, or before its next
    /// tick.
    states: [Vec<Delivery>; ACTORS],
    due: [bool; MACHINES],
    deadlines: [Option<Millis>; MACHINES],
    /// For each machine, the ticks in this millisecond that had no effect and left the deadline due.
    idle_ticks: [(Millis, u32); MACHINES],
    /// Pending storage requests.
    pub disk_queue: VecDeque<StorageRequest>,
    pub disk_busy: bool,
    /// Whether the fetch of a lacking file is scheduled.
    pub is_fetching: bool,
    /// The duration of the disk's running flush.
    pub flush_ms: u64,
    /// Whether a turn is scheduled.
    pub turn_pending: bool,
    /// The time of the scheduled wake-up, in microseconds.
    pub wake_at: Option<u64>,
    /// The cluster and the view number for outgoing peer messages.
    pub known: LocalView,
    /// The target and the serial number of the open watch.
    pub watch: Option<(Address, u32)>,
    /// Requests not answered yet.
    pub requests: BTreeMap<RequestId, Request>,
    /// When it started. Microseconds.
    pub start_us: u64,
    /// The view in which it serves as primary.
    pub serving: Option<ViewNumber>,
}

impl Process {
    pub fn new(setup: &Setup, storage: Storage<SimDisk>, recovered: &Recovered, start_us: u64) -> Self {
        let machines = Machines::new(setup, recovered);
        let deadlines = MachineName::ALL.map(|name| machines.deadline(name));
        Self {
            machines,
            storage,
            queues: Default::default(),
            executors: Default::default(),
            paused_until_us: [0; Executor::COUNT],
            states: Default::default(),
            due: deadlines.map(|deadline| deadline == Some(Millis(0))),
            deadlines,
            idle_ticks: [(Millis(0), 0); MACHINES],
            disk_queue: VecDeque::new(),
            disk_busy: false,
            is_fetching: false,
            flush_ms: 0,
            turn_pending: false,
            wake_at: None,
            known: LocalView { cluster: None, view: ViewNumber(0) },
            watch: None,
            requests: BTreeMap::new(),
            start_us,
            serving: None,
        }
    }

    /// Puts an input into its machine's queue.
    pub fn queue(&mut self, delivery: Delivery) {
        self.queue_states(ActorName::hosting(delivery.to));
        self.queues[delivery.to as usize].push_back(delivery);
    }

    pub fn queue_all(&mut self, deliveries: impl IntoIterator<Item = Delivery>) {
        deliveries.into_iter().for_each(|delivery| self.queue(delivery));
    }

    /// Keeps updates of the log state until the next input. Only the latest for each machine is kept.
    pub fn keep_states(&mut self, deliveries: Vec<Delivery>) {
        for delivery in deliveries {
            let states = &mut self.states[ActorName::hosting(delivery.to) as usize];
            states.retain(|earlier| earlier.to != delivery.to);
            states.push(delivery);
        }
    }

    /// Queues the actor's pending state updates. Returns true if there were any.
    fn queue_states(&mut self, actor: ActorName) -> bool {
        let states = std::mem::take(&mut self.states[actor as usize]);
        let is_any = !states.is_empty();
        states.into_iter().for_each(|delivery| self.queues[delivery.to as usize].push_back(delivery));
        is_any
    }

    /// Appends inputs to the executor's work.
    pub fn give(&mut self, executor: Executor, deliveries: Vec<Delivery>) {
        let pieces = route::by_actor(deliveries).into_iter().map(|(_, inputs)| Piece::Inputs(inputs));
        self.executors[executor.index()].extend(pieces);
    }

    /// Puts inputs in front of the executor's work.
    pub fn give_first(&mut self, executor: Executor, deliveries: Vec<Delivery>) {
        for (_, inputs) in route::by_actor(deliveries).into_iter().rev() {
            self.executors[executor.index()].push_front(Piece::Inputs(inputs));
        }
    }

    /// Merges the executor's next inputs, as if their peer messages came in one request. Each actor gets its part at
    /// once.
    pub fn bundle(&mut self, executor: Executor) {
        let mut inputs = Vec::new();
        let pieces = &mut self.executors[executor.index()];
        while let Some(Piece::Inputs(more)) = pieces.front_mut() {
            inputs.append(more);
            pieces.pop_front();
        }
        self.give_first(executor, inputs);
    }

    /// Pauses the executor.
    pub fn pause(&mut self, executor: Executor, until: u64) {
        self.paused_until_us[executor.index()] = until;
    }

    pub fn next_piece(&mut self, executor: Executor) -> Option<Piece> {
        self.executors[executor.index()].pop_front()
    }

    pub fn has_work(&self, executor: Executor) -> bool {
        !self.executors[executor.index()].is_empty()
    }

    /// Marks the machines whose deadline has come.
    pub fn mark_due(&mut self, elapsed: Millis) {
        for (due, deadline) in self.due.iter_mut().zip(self.deadlines) {
            *due |= deadline.is_some_and(|deadline| deadline <= elapsed);
        }
    }

    /// When a machine wants its tick.
    pub fn deadline(&self, name: MachineName) -> Option<Millis> {
        self.deadlines[name as usize]
    }

    /// Marks one machine, whose deadline has come.
    pub fn mark_one_due(&mut self, name: MachineName) {
        self.due[name as usize] = true;
    }

    /// When the next machine wants its tick, of those that are not due already.
    pub fn next_deadline(&self) -> Option<Millis> {
        let waiting = self.deadlines.iter().zip(&self.due).filter(|(_, due)| !**due);
        waiting.filter_map(|(deadline, _)| *deadline).min()
    }

    /// Whether any machine or executor can run now.
    pub fn is_busy(&self, now_us: u64) -> bool {
        (0..MACHINES).any(|index| self.is_ready(index))
            || Executor::all().any(|executor| self.has_turn(executor, now_us))
    }

    /// Whether the executor has work and is not paused.
    fn has_turn(&self, executor: Executor, now_us: u64) -> bool {
        self.has_work(executor) && self.paused_until_us[executor.index()] <= now_us
    }

    /// How many inputs wait in all.
    pub fn waiting(&self) -> usize {
        self.queues.iter().map(VecDeque::len).sum()
    }

    /// Gives a random ready machine or executor its turn. The effects of a step go to the actor's executor. With
    /// `copies_input`, the result has a copy of the input.
    pub fn turn(&mut self, rng: &mut Rng, now_us: u64, now: Now, copies_input: bool) -> Option<Begun> {
        let ready = (0..MACHINES).filter(|index| self.is_ready(*index)).count();
        let busy = Executor::all().filter(|executor| self.has_turn(*executor, now_us)).count();
        if ready + busy == 0 {
            return None;
        }
        let drawn = rng.usize(0..ready + busy);
        if let Some(number) = drawn.checked_sub(ready) {
            let executor = Executor::all().filter(|executor| self.has_turn(*executor, now_us)).nth(number)?;
            return Some(Begun { executor, step: None });
        }
        let index = (0..MACHINES).filter(|index| self.is_ready(*index)).nth(drawn)?;
        let ticks = self.due[index] && (self.queues[index].is_empty() || rng.bool());
        let Turn { name, input, effects } = self.take_turn(index, ticks, now, copies_input)?;
        effects.views().for_each(|view| self.known.learn(view));
        let executor = Executor::Actor(ActorName::hosting(name));
        self.executors[executor.index()].extend(effects.into_iter().map(Piece::Effect));
        Some(Begun { executor, step: Some((name, input)) })
    }

    /// Runs the first ready machine. A due tick comes before queued inputs.
    pub fn first_turn(&mut self, now: Now) -> Option<Turn> {
        let index = (0..MACHINES).find(|index| self.is_ready(*index))?;
        self.take_turn(index, self.due[index], now, false)
    }

    pub fn status(&self) -> NodeStatus {
        self.machines.status()
    }

    fn is_ready(&self, index: usize) -> bool {
        let executor = Executor::Actor(ActorName::hosting(MachineName::ALL[index]));
        !self.has_work(executor) && (self.due[index] || !self.queues[index].is_empty())
    }

    fn take_turn(&mut self, index: usize, ticks: bool, now: Now, copies_input: bool) -> Option<Turn> {
        let name = MachineName::ALL[index];
        let has_state_update = ticks && self.queue_states(ActorName::hosting(name)) && !self.queues[index].is_empty();
        let has_ticked = ticks && !has_state_update;
        let (input, effects) = if has_ticked {
            self.due[index] = false;
            (None, self.machines.tick(now, name))
        } else {
            let delivery = self.queues[index].pop_front()?;
            (copies_input.then(|| delivery.clone()), self.machines.step(now, delivery))
        };
        self.deadlines[index] = self.machines.deadline(name);
        if has_ticked {
            let is_idle = effects.as_slice().is_empty() && self.deadlines[index].is_some_and(|at| at <= now.elapsed);
            let (at, ticks) = self.idle_ticks[index];
            let before = if at == now.elapsed { ticks } else { 0 };
            self.idle_ticks[index] = (now.elapsed, if is_idle { before + 1 } else { 0 });
        }
        Some(Turn { name, input, effects })
    }

    /// Whether a machine is in a busy loop: it keeps asking for immediate ticks, and does nothing.
    pub fn spins(&self) -> bool {
        self.idle_ticks.iter().any(|(_, ticks)| *ticks > IDLE_TICKS_MAX)
    }
}

/// A node, alive or not.
#[derive(Clone, Debug)]
pub struct Node {
    pub me: Peer,
    pub disk: SimDisk,
    pub mirror: Mirror,
    pub process: Option<Box<Process>>,
    /// Counts the node's processes. Events for an earlier process are dropped.
    pub life: u32,
    /// How far the wall clock is ahead, in microseconds.
    pub clock_ahead: i64,
    /// How much too fast the timers run.
    pub drift_ppm: i32,
    /// Numbers the series of crashes or link cuts. Events of an earlier series are ignored.
    pub flapping: u32,
    /// The node does not start while this is set.
    pub is_off: bool,
    /// Overrides `Conditions::turn_us`.
    pub turn_us: Option<u64>,
    /// Overrides `Conditions::disk_us`.
    pub disk_us: Option<u64>,
    /// A pending crash: `effects`, `torn` and `away_us` of `Fault::Crash`.
    pub dies: Option<(u32, bool, u64)>,
    /// How many of the next vote requests will be corrupted.
    pub garble: u32,
    /// The last view in which it asked for promises.
    pub campaigned: ViewNumber,
    /// The last view in which the node reported an accepted next view. It must not vote there any more.
    pub accepted_after: Option<ViewNumber>,
    /// The downtime after a pending disk fault, in microseconds.
    pub disk_away: Option<u64>,
    /// The node never starts again.
    pub gone: bool,
    /// An operator asked for its removal.
    pub is_removal_requested: bool,
    /// It was restarted with other seeds.
    pub is_reseeded: bool,
    /// How often its process ended because it was removed.
    pub retired: u32,
    pub forgotten: Forgotten,
}

impl Node {
    /// A node with an empty disk that has not started.
    pub fn new(me: Peer) -> Self {
        Self {
            me,
            disk: SimDisk::new(),
            mirror: Mirror::default(),
            process: None,
            life: 0,
            clock_ahead: 0,
            drift_ppm: 0,
            flapping: 0,
            is_off: false,
            turn_us: None,
            disk_us: None,
            dies: None,
            garble: 0,
            campaigned: ViewNumber(0),
            accepted_after: None,
            disk_away: None,
            gone: false,
            is_removal_requested: false,
            is_reseeded: false,
            retired: 0,
            forgotten: Forgotten::default(),
        }
    }

    /// Opens the storage on the node's disk.
    pub fn open(&self, limits: &Limits) -> Result<(Storage<SimDisk>, Recovered), Violation> {
        Storage::open(self.disk.clone(), self.me.voter.clone(), self.me.incarnation, limits)
            .map_err(|error| Violation::new(Invariant::Stopped, format!("{}: {error}", self.me.voter)))
    }

    /// Gives a cloned node its own copy of the disk.
    pub(super) fn unshare_disk(&mut self) {
        self.disk = self.disk.duplicate();
        if let Some(process) = self.process.as_mut() {
            *process.storage.kv_mut() = self.disk.clone();
        }
    }

    /// Gives a dead node an empty disk. It becomes a new voter under the old name.
    pub(super) fn wipe(&mut self, incarnation: Incarnation) {
        self.disk.wipe();
        self.me.incarnation = incarnation;
        (self.mirror, self.accepted_after, self.is_removal_requested, self.retired, self.forgotten) =
            Default::default();
    }

    /// Wraps an outgoing peer message. `None` if the process is dead.
    pub(super) fn envelope(&self, message: PeerMessage) -> Option<Envelope> {
        let LocalView { cluster, view } = self.process.as_ref()?.known;
        Some(Envelope { version: PROTOCOL_VERSION, cluster, from: self.me.clone(), view, message })
    }

    pub fn has_copy(&self, name: &CopyName) -> bool {
        self.disk.has_copy(name)
    }

    pub fn is_data(&self) -> bool {
        self.me.voter.node().is_some()
    }

    /// Both clocks of its process.
    pub fn now(&self, run_us: u64) -> Now {
        let start_us = self.process.as_ref().map_or(run_us, |process| process.start_us);
        let wall = WALL_AT_START.saturating_add(run_us).saturating_add_signed(self.clock_ahead);
        Now { elapsed: Millis(shown_us(run_us - start_us, self.drift_ppm) / 1_000), wall: Timestamp(wall) }
    }

    /// The view in which it serves as primary.
    pub fn serving(&self) -> Option<ViewNumber> {
        self.process.as_ref().and_then(|process| process.serving)
    }
}

/// Writes view 1 to the disks of its voters, as if an earlier run had ended cleanly. Returns the primary: the data node
/// with the highest id, if there is one. The primary is also the default `founder`.
pub(super) fn bootstrap(
    voters: &[&Node],
    cluster: ClusterId,
    founder: Option<NodeId>,
    limits: &Limits,
) -> Option<NodeId> {
    let (mut replicas, mut witnesses) = (BTreeMap::new(), BTreeMap::new());
    for node in voters {
        match &node.me.voter {
            Voter::Replica(id) => replicas.insert(*id, Seat::of(&node.me)),
            Voter::Witness(name) => witnesses.insert(name.clone(), Seat::of(&node.me)),
        };
    }
    let primary = *replicas.keys().next_back()?;
    let cause = Cause::new(Timestamp(0), founder.unwrap_or(primary), vec![Reason::Founded]).into();
    let view = View { cluster, number: ViewNumber(1), primary, replicas, witnesses, cause };
    for node in voters {
        let vote = PaxosState { view: view.clone(), promised: None, accepted: None };
        let request = StorageRequest::WritePaxosState { write: WriteId(0), vote };
        let _events = node.open(limits).map(|(mut storage, _)| storage.perform(vec![request]));
    }
    Some(primary)
}

/// The wall clock at the start of a run.
pub const WALL_AT_START: u64 = 1_700_000_000_000_000;

/// A second without drift, in microseconds.
const TRUE_SECOND: i64 = 1_000_000;

/// The time that a drifting timer shows after `elapsed_us`.
fn shown_us(elapsed_us: u64, drift_ppm: i32) -> u64 {
    let speed = (TRUE_SECOND + i64::from(drift_ppm)).unsigned_abs();
    if drift_ppm == 0 { elapsed_us } else { elapsed_us.saturating_mul(speed) / TRUE_SECOND.unsigned_abs() }
}

/// When the timer of a process that started at `start_us` first reaches `deadline`. Microseconds of the run.
pub(super) fn when_shows(start_us: u64, deadline: Millis, drift_ppm: i32) -> u64 {
    let wanted = deadline.0.saturating_mul(1_000);
    if drift_ppm == 0 {
        return start_us.saturating_add(wanted);
    }
    let speed = (TRUE_SECOND + i64::from(drift_ppm)).unsigned_abs();
    start_us.saturating_add(wanted.saturating_mul(TRUE_SECOND.unsigned_abs()).div_ceil(speed))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timer_that_drifts_shows_its_deadline_when_it_is_woken_and_not_before() {
        for drift_ppm in [-50_000, -1, 0, 1, 333, 50_000] {
            for deadline in [1, 7, 1_000, 86_400_000] {
                let at = when_shows(5, Millis(deadline), drift_ppm);
                assert!(shown_us(at - 5, drift_ppm) >= deadline * 1_000, "{drift_ppm} {deadline}");
                assert!(shown_us(at - 6, drift_ppm) < deadline * 1_000, "{drift_ppm} {deadline}");
            }
        }
    }
}
