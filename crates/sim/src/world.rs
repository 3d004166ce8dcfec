//! The event loop of one run. It carries out the effects of all machines.
//!
//! A run is deterministic: simultaneous events keep their order of creation, all randomness comes from the seed, and
//! nothing reads a clock. Inputs reach the machines through the crate's `route.rs` and `node.rs`, as in a real node.
//!
//! Not here: faults (`faults.rs`), clients (`client.rs`), checks (`observe.rs`), and the end of a run (`recovery.rs`).

use super::alerts::Proposers;
use super::checker::Checker;
use super::client::Clients;
use super::coverage::{Case, Coverage};
use super::followers::{Followers, GATEWAYS};
use super::liveness::Liveness;
use super::network::{Fate, Network, happens};
use super::node::{Begun, Executor, Node, Piece, Process, WALL_AT_START, bootstrap, when_shows};
use super::observe::Observer;
use super::plan::{Conditions, CrashPoint, MS, Plan, Workload, ids_go_up};
use super::recovery::Recovery;
use super::reference::Reference;
use super::rollback::Rollbacks;
use super::slowdown::Slowdowns;
use super::trace::{Trace, Verbosity};
use fastrand::Rng;
use lockstep_chat::{Applier, Timestamp};
use lockstep_protocol::ids::{Address, ClusterId, Incarnation, NodeId, Peer, ViewNumber, Voter, WitnessName};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::lock::LockOwner;
use lockstep_protocol::machine::{Effect, Note, Setup};
use lockstep_protocol::message::{Envelope, PeerMessage};
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::route;
use lockstep_protocol::storage::{StorageEvent, StorageRequest};
use lockstep_protocol::view::View;
use lockstep_protocol::wire::Wire;
use std::collections::BTreeMap;

pub(super) use super::schedule::Event;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Turns of machines.
    pub turns: u64,
    /// Peer messages sent.
    pub packets: u64,
    /// Events of all kinds.
    pub events: u64,
    /// The longest that a gateway of the healthy core waited for an answer.
    pub longest_wait_us: u64,
}

pub(super) struct World {
    pub(super) plan: Plan,
    pub(super) rng: Rng,
    /// Microseconds since the run began.
    pub(super) now: u64,
    /// By time, then by order of creation.
    events: BTreeMap<(u64, u64), Event>,
    order: u64,
    pub(super) nodes: Vec<Node>,
    pub(super) network: Network,
    pub(super) slowdowns: Slowdowns,
    pub(super) conditions: Conditions,
    pub(super) checker: Checker,
    pub(super) clients: Clients,
    pub(super) followers: Followers,
    pub(super) proposers: Proposers,
    pub(super) recovery: Recovery,
    pub(super) trace: Trace,
    pub(super) counts: Counts,
    pub(super) coverage: Coverage,
    pub(super) crash_points: Vec<CrashPoint>,
    /// The proposed successors of each view.
    pub(super) proposals: BTreeMap<ViewNumber, Vec<View>>,
    /// Used only in a liveness run.
    pub(super) liveness: Liveness,
    /// Locks that a fault holds.
    pub(super) held: Vec<(usize, u32, LockOwner)>,
    /// The last view in which an unlisted node lost its disk.
    pub(super) newcomer_lost: Option<ViewNumber>,
    pub(super) rollbacks: Rollbacks,
    pub(super) finished: bool,
    watches: u32,
}

/// No run needs this many events, unless it is in an endless loop.
const EVENTS_MAX: u64 = 2_000_000;

/// How often the operator asks for the next cluster version before giving up.
const UPGRADE_TIMES: u8 = 50;

/// The size of a message without its payload.
const HEADER_BYTES: u64 = 100;

/// No node has this many queued inputs, unless it is in an endless loop.
const WAITING_MAX: usize = 20_000;

impl World {
    pub(super) fn new(plan: Plan, trace: Trace) -> Self {
        let mut rng = Rng::with_seed(plan.seed ^ 0x10c4_57e9_5eed_0002);
        let nodes = (0..plan.nodes()).map(|index| Node::new(peer(&plan, index, &mut rng))).collect();
        let clients = Clients::new(&plan);
        let mut world = Self {
            rng,
            now: 0,
            events: BTreeMap::new(),
            order: 0,
            nodes,
            network: Network::new(),
            slowdowns: Slowdowns::default(),
            conditions: plan.conditions.clone(),
            checker: Checker::with(Reference::new(plan.workload, plan.seed)),
            followers: Followers::new(&plan, &clients.users),
            clients,
            proposers: Proposers::default(),
            recovery: Recovery::default(),
            trace,
            counts: Counts::default(),
            coverage: Coverage::default(),
            crash_points: Vec::new(),
            proposals: BTreeMap::new(),
            liveness: Liveness::default(),
            held: Vec::new(),
            newcomer_lost: None,
            rollbacks: Rollbacks::new(&plan),
            finished: false,
            watches: 0,
            plan,
        };
        world.prepare();
        world
    }

    fn prepare(&mut self) {
        if self.plan.has_view {
            let seeds = self.plan.seeds as usize;
            let data = self.plan.data as usize;
            let voters: Vec<_> = self.nodes[..seeds].iter().chain(self.nodes[data..].iter().take(seeds - 1)).collect();
            bootstrap(&voters, ClusterId(u128::from(self.plan.seed) + 1), Some(NodeId(1)), &self.plan.limits);
        }
        for node in 0..self.nodes.len() {
            self.nodes[node].drift_ppm = self.plan.drifts_ppm.get(node).copied().unwrap_or(0);
            self.coverage.add_if(self.nodes[node].drift_ppm != 0, Case::ClocksThatDrift);
            let at = self.plan.starts.get(node).copied().unwrap_or(0);
            self.at(at, Event::Start { node });
        }
        for (at, fault) in self.plan.faults.clone() {
            self.at(at, Event::Fault(fault));
        }
        for call in 0..self.plan.calls.len() {
            self.at(self.plan.calls[call].at_us, Event::PlannedRequest { call });
        }
        self.at(self.plan.faults_end_us, Event::CheckRecovery);
        self.at(0, Event::Raise);
        self.at(self.plan.upgrade_at_us, Event::Upgrade { times: UPGRADE_TIMES });
        for gateway in 0..GATEWAYS {
            self.at(self.plan.faults_end_us / 2, Event::Follow { gateway });
        }
        if self.plan.workload == Workload::Alerts {
            self.at(self.plan.upgrade_at_us, Event::ProposeSteps);
        }
    }

    /// Runs until the end or the first violation.
    pub(super) fn run(&mut self) -> Checked {
        Applier::forbid_late_refusals();
        while !self.finished {
            let Some(((at, _), event)) = self.events.pop_first() else {
                return Err(Violation::new(Invariant::Liveness, "no event is scheduled, but the run has not finished"));
            };
            self.now = at;
            self.counts.events += 1;
            require(self.counts.events < EVENTS_MAX, Invariant::Liveness, || "the run has too many events".to_owned())?;
            self.on_event(event)?;
        }
        Ok(())
    }

    fn on_event(&mut self, event: Event) -> Checked {
        match event {
            // The process that the event was meant for has ended.
            Event::Turn { node, life }
            | Event::Disk { node, life }
            | Event::Fetch { node, life }
            | Event::Wake { node, life }
            | Event::Resume { node, life }
            | Event::WatchEnded { node, life, .. }
            | Event::Die { node, life, .. }
                if !self.lives(node, life) => {}
            // No temporary fault begins after the faults have ended, and a permanent fault does not heal.
            Event::Fault(_)
            | Event::Remove { .. }
            | Event::Heal(_)
            | Event::RestoreSpeed { .. }
            | Event::FreeDisk { .. }
                if self.recovery.has_begun() => {}
            // A pending stop is cancelled when the healthy core has to serve.
            Event::Die { .. } if self.plan.lasting.is_some() && self.recovery.has_begun() => {}
            Event::Turn { node, .. } | Event::Disk { node, .. } if self.slowdowns.frozen_us(node, self.now) > 0 => {
                self.after(self.slowdowns.frozen_us(node, self.now), event);
            }
            Event::Turn { node, .. } => self.turn(node)?,
            Event::Disk { node, .. } => self.disk(node)?,
            Event::Fetch { node, .. } => self.fetch(node)?,
            Event::Start { node } => self.start(node)?,
            Event::Fault(fault) => self.fault(fault)?,
            Event::CheckRecovery => self.check_recovery()?,
            Event::Follow { gateway } => self.follow(gateway)?,
            Event::FeedArrives { gateway, feed } => self.on_feed(gateway, feed.map(|feed| *feed))?,
            Event::Wake { node, .. } => self.wake(node),
            Event::Resume { node, .. } => self.schedule_turn(node),
            Event::Packet { from, life, to, envelope } => self.peer_message(from, life, to, *envelope),
            Event::Unreachable { node, life, address } => self.deliver(node, life, route::unreachable(&address)),
            Event::WatchEnded { node, watch, .. } => self.watch_ended(node, watch),
            Event::Die { node, away_us, .. } => self.kill(node, false, away_us),
            Event::Heal(links) => self.heal(links),
            Event::RestoreSpeed { node } => self.restore_speed(node),
            Event::FreeDisk { node } => self.nodes[node].disk.fill(false),
            Event::Flap { node, round, cycle, times } => self.flap(node, round, cycle, times),
            Event::Blink { node, round, cycle, is_cut } => self.blink(node, round, cycle, is_cut),
            Event::Unlock { node, life, owner } => self.deliver(node, life, route::note(Note::Release { owner })),
            Event::PlannedRequest { call } => self.call(call)?,
            Event::ProposeSteps => self.propose_steps(),
            #[cfg(test)]
            Event::Probe { host } => self.probe(Some(host)),
            Event::Ask { call, attempt, node } => self.ask(call, attempt, node),
            Event::Answered { call, attempt, answer } => self.on_answer(call, attempt, answer.map(|answer| *answer)),
            Event::Retry { call, attempt } => self.retry(call, attempt),
            Event::Remove { node, times } => self.remove(node, times),
            Event::Raise => self.raise(),
            Event::Upgrade { times } => self.upgrade(times),
            Event::EndDrain { node, life } => self.operate(node, life, OperatorRequest::Drain { on: false }),
        }
        Ok(())
    }

    /// Schedules an event for the time `at`.
    pub(super) fn at(&mut self, at: u64, event: Event) {
        self.order += 1;
        self.events.insert((at.max(self.now), self.order), event);
    }

    /// Schedules an event in `us` microseconds.
    pub(super) fn after(&mut self, us: u64, event: Event) {
        self.at(self.now + us, event);
    }

    pub(super) fn drop_packets_to(&mut self, node: usize) {
        self.events.retain(|_, event| !matches!(event, Event::Packet { to, .. } if *to == node));
    }

    /// Whether the node's process number `life` still runs.
    pub(super) fn lives(&self, node: usize, life: u32) -> bool {
        self.nodes[node].life == life && self.nodes[node].process.is_some()
    }

    pub(super) fn node_of(&self, address: &Address) -> Option<usize> {
        self.nodes.iter().position(|node| node.me.address == *address)
    }

    /// Starts a process from its disk.
    fn start(&mut self, node: usize) -> Checked {
        if self.nodes[node].process.is_some() || self.nodes[node].gone || self.nodes[node].is_off {
            return Ok(());
        }
        let limits = self.plan.limits.clone();
        let known = &self.nodes[node];
        let opened = known.open(&limits);
        if opened.is_err() && known.disk.is_full() {
            self.fail_start(node);
            return Ok(());
        }
        let (storage, recovered) = opened?;
        self.observer().recovered(node, &recovered)?;
        self.count_recovered(&recovered);
        let setup = Setup {
            me: self.nodes[node].me.clone(),
            seeds: self.seeds_of(node),
            timing: self.plan.timing.clone(),
            limits,
            seed: self.rng.u64(..),
        };
        self.nodes[node].process = Some(Box::new(Process::new(&setup, storage, &recovered, self.now)));
        self.nodes[node].dies = None;
        self.observer().say(node, Verbosity::Story, || {
            format!("starts, committed {}, tail {}", recovered.committed.0, recovered.tail.len())
        });
        self.schedule_fetch(node);
        self.schedule_turn(node);
        Ok(())
    }

    /// Schedules a turn if the node has work, and a wake-up for its next deadline.
    pub(super) fn schedule_turn(&mut self, node: usize) {
        let known = &mut self.nodes[node];
        let turn_us = known.turn_us.unwrap_or(self.conditions.turn_us * u64::from(self.network.slowness[node]));
        let (life, drift_ppm) = (known.life, known.drift_ppm);
        let Some(process) = known.process.as_mut() else { return };
        let (busy, start_us) = (process.is_busy(self.now), process.start_us);
        let needs_turn = busy && !process.turn_pending;
        process.turn_pending |= needs_turn;
        let wake = process.next_deadline().map(|at| when_shows(start_us, at, drift_ppm).max(self.now + 1));
        let wake = wake.filter(|at| process.wake_at.is_none_or(|set| *at < set));
        process.wake_at = wake.or(process.wake_at);
        if needs_turn {
            let wait = 1 + self.rng.u64(0..=turn_us);
            self.after(wait, Event::Turn { node, life });
        }
        if let Some(at) = wake {
            self.at(at, Event::Wake { node, life });
        }
    }

    fn wake(&mut self, node: usize) {
        let elapsed = self.nodes[node].now(self.now).elapsed;
        if let Some(process) = self.nodes[node].process.as_mut() {
            process.wake_at.take_if(|at| *at <= self.now);
            process.mark_due(elapsed);
        }
        self.schedule_turn(node);
    }

    fn turn(&mut self, node: usize) -> Checked {
        let now = self.nodes[node].now(self.now);
        let copies_input = matches!(self.trace, Trace::To(Verbosity::Full, _)) || self.rollbacks.are_planned();
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(()) };
        process.turn_pending = false;
        require(process.waiting() < WAITING_MAX, Invariant::Liveness, || "a node is in an endless loop".to_owned())?;
        require(!process.spins(), Invariant::Liveness, || {
            "a machine asks for ticks and does nothing with them".to_owned()
        })?;
        if let Some(Begun { executor, step }) = process.turn(&mut self.rng, self.now, now, copies_input) {
            if let Some((name, input)) = step {
                self.counts.turns += 1;
                if let Some(delivery) = &input {
                    self.rollbacks.note_input(&delivery.input);
                }
                self.observer().say(node, Verbosity::Full, || format!("{name:?} hears {input:?}"));
            }
            self.carry_out(node, executor)?;
        }
        self.schedule_turn(node);
        Ok(())
    }

    /// Runs the executor until it is done or preempted.
    fn carry_out(&mut self, node: usize, executor: Executor) -> Checked {
        while let Some(effect) = self.next_effect(node, executor) {
            if self.dies_now(node) {
                return Ok(());
            }
            self.perform(node, executor, effect)?;
            let has_more = self.nodes[node].process.as_ref().is_some_and(|process| process.has_work(executor));
            if has_more && self.is_preempted(node, executor) {
                return Ok(());
            }
        }
        Ok(())
    }

    /// Passes on the executor's inputs up to its next effect. `None` if there is no effect, or if the executor is
    /// preempted.
    fn next_effect(&mut self, node: usize, executor: Executor) -> Option<Effect> {
        loop {
            let process = self.nodes[node].process.as_mut()?;
            match process.next_piece(executor)? {
                Piece::Effect(effect) => return Some(effect),
                Piece::Inputs(inputs) => process.queue_all(inputs),
            }
            if process.has_work(executor) && self.is_preempted(node, executor) {
                return None;
            }
        }
    }

    /// Draws whether the executor is preempted now. A few pauses are long, as when the operating system suspends a
    /// thread.
    fn is_preempted(&mut self, node: usize, executor: Executor) -> bool {
        if !happens(&mut self.rng, self.conditions.preempt_ppm) {
            return false;
        }
        self.coverage.add(Case::Preemptions);
        let life = self.nodes[node].life;
        if self.rng.u8(..16) == 0 {
            let until = self.now + self.rng.u64(0..=2 * self.plan.timeout_us());
            if let Some(process) = self.nodes[node].process.as_mut() {
                process.pause(executor, until);
            }
            self.coverage.add(Case::LongPreemptions);
            self.at(until, Event::Resume { node, life });
        }
        true
    }

    /// Counts down to a crash between two effects.
    fn dies_now(&mut self, node: usize) -> bool {
        let Some((effects, torn, away_us)) = self.nodes[node].dies else { return false };
        match effects {
            0 => self.kill(node, torn, away_us),
            _ => self.nodes[node].dies = Some((effects - 1, torn, away_us)),
        }
        effects == 0
    }

    fn perform(&mut self, node: usize, executor: Executor, effect: Effect) -> Checked {
        let Node { me, process: Some(process), .. } = &mut self.nodes[node] else { return Ok(()) };
        match effect {
            Effect::Send { to, message } => self.send(node, executor, &to, message)?,
            Effect::Tell(note) => {
                self.count_note(&note);
                if let Note::Behind { .. } = note {
                    self.end_without_intact_replica();
                }
                self.observer().note(node, &note)?;
                match self.nodes[node].process.as_mut() {
                    Some(process) if note.is_state() => process.keep_states(route::note(note)),
                    Some(process) => process.give_first(executor, route::note(note)),
                    None => {}
                }
            }
            Effect::Storage(request) => {
                process.disk_queue.push_back(request);
                self.schedule_disk(node);
            }
            Effect::Answer { request, answer } => self.answer(node, request, answer)?,
            Effect::Watch(address) => self.watch(node, address),
            Effect::Log(text) => self.trace.say(self.now, Verbosity::Story, || format!("{}: {text}", me.voter)),
            Effect::Retire(why) => self.retire(node, &why)?,
            Effect::Halt(why) => return Err(Violation::new(Invariant::Stopped, format!("{} halts: {why}", me.voter))),
        }
        Ok(())
    }

    /// Delivers inputs to the process `life`, if it still runs.
    pub(super) fn deliver(&mut self, node: usize, life: u32, inputs: Vec<route::Delivery>) {
        if self.lives(node, life) {
            self.hear(node, Executor::Network, inputs);
        }
    }

    /// Gives inputs to an executor, which passes them on now or a little later. Waiting inputs may be bundled.
    pub(super) fn hear(&mut self, node: usize, executor: Executor, inputs: Vec<route::Delivery>) {
        if let Some(process) = self.nodes[node].process.as_mut() {
            let is_alone = !process.has_work(executor);
            process.give(executor, inputs);
            if !is_alone && self.rng.bool() {
                process.bundle(executor);
            }
            if is_alone && !self.is_preempted(node, executor) {
                let effect = self.next_effect(node, executor);
                debug_assert!(effect.is_none(), "only an actor's executor has effects");
            }
        }
        self.schedule_turn(node);
    }

    fn send(&mut self, node: usize, executor: Executor, to: &Address, message: PeerMessage) -> Checked {
        self.counts.packets += 1;
        self.observer().sent(node, &message)?;
        let voter = &self.nodes[node].me.voter;
        self.trace.peer_message(self.now, voter, to, &message);
        let Some(mut envelope) = self.nodes[node].envelope(message) else { return Ok(()) };
        let Some(target) = self.node_of(to) else { return Ok(()) };
        self.count_packet((node, target), &envelope.message);
        self.trigger_crash_point(node, target, &envelope.message);
        if target == node {
            if let PeerMessage::Accept { view, ballot, .. } = envelope.message {
                self.end_if_unnoticed(view, ballot);
            }
            let opened = self.open(node, envelope);
            if let Some(process) = self.nodes[node].process.as_mut() {
                process.give_first(executor, opened);
            }
            return Ok(());
        }
        self.garble(node, &mut envelope.message);
        if self.rng.u8(..) == 0 {
            envelope = recoded(&envelope)?;
        }
        let again = happens(&mut self.rng, self.conditions.repeat_ppm).then(|| envelope.clone());
        self.post(node, target, envelope, false);
        if let Some(copy) = again {
            self.post(node, target, copy, true);
        }
        Ok(())
    }

    fn post(&mut self, from: usize, to: usize, envelope: Envelope, is_copy: bool) {
        let life = self.nodes[from].life;
        let lane = envelope.message.lane();
        let wait = if is_copy { self.rng.u64(0..=self.conditions.late_us) } else { 0 };
        let sent_at = self.now + self.link_us([from, to], envelope.size_hint());
        match self.network.fate(&mut self.rng, &self.conditions, sent_at, (from, to, lane)) {
            Fate::Lost => {}
            Fate::Reset => self.unreachable(from, life, to),
            Fate::Arrives(at) => self.at(at + wait, Event::Packet { from, life, to, envelope: Box::new(envelope) }),
        }
    }

    /// The delay that slow machines add to a message with this payload.
    pub(super) fn link_us(&mut self, ends: [usize; 2], bytes: usize) -> u64 {
        let is_local = self.plan.machine_of(ends[0]) == self.plan.machine_of(ends[1]);
        if is_local { 0 } else { self.slowdowns.link_us(&mut self.rng, self.now, ends, bytes as u64 + HEADER_BYTES) }
    }

    /// The sender hears that its connection was refused or reset, unless that answer is lost too.
    fn unreachable(&mut self, node: usize, life: u32, target: usize) {
        if self.network.is_open(target, node) {
            let address = self.nodes[target].me.address.clone();
            let wait = self.rng.u64(50..=500);
            self.after(wait, Event::Unreachable { node, life, address });
        }
    }

    fn peer_message(&mut self, from: usize, life: u32, to: usize, envelope: Envelope) {
        if self.nodes[to].process.is_some() {
            let opened = self.open(to, envelope);
            self.hear(to, Executor::Packets, opened);
        } else if happens(&mut self.rng, self.conditions.refused_ppm) {
            self.unreachable(from, life, to);
        }
    }

    /// Turns a peer message into inputs for the node's machines.
    fn open(&mut self, node: usize, envelope: Envelope) -> Vec<route::Delivery> {
        let known = &self.nodes[node];
        let Some(process) = known.process.as_ref() else { return Vec::new() };
        route::peer_message(&process.known, envelope).unwrap_or_else(|why| {
            self.trace.say(self.now, Verbosity::Full, || format!("{} refuses a message: {why}", known.me.voter));
            Vec::new()
        })
    }

    fn watch(&mut self, node: usize, address: Option<Address>) {
        self.watches += 1;
        let watch = self.watches;
        let life = self.nodes[node].life;
        let target = address.as_ref().and_then(|address| self.node_of(address));
        if let Some(process) = self.nodes[node].process.as_mut() {
            process.watch = address.map(|address| (address, watch));
        }
        let Some(target) = target else { return };
        let is_open = self.network.is_connected(node, target);
        if is_open && self.nodes[target].process.is_none() {
            // A real node also pauses before it opens the watch again.
            self.after(self.plan.timeout_us() / 16, Event::WatchEnded { node, life, watch });
        } else if !is_open && self.rng.bool() {
            let wait = self.rng.u64(0..=self.plan.timeout_us());
            self.after(wait, Event::WatchEnded { node, life, watch });
        }
    }

    fn watch_ended(&mut self, node: usize, watch: u32) {
        let Some(process) = self.nodes[node].process.as_mut() else { return };
        if let Some((address, _)) = process.watch.take_if(|(_, known)| *known == watch) {
            self.hear(node, Executor::Network, route::watch_ended(&address));
        }
    }

    pub(super) fn observer(&mut self) -> Observer<'_> {
        let Self { nodes, checker, trace, plan, now, .. } = self;
        Observer { nodes, checker, trace: Some(trace), timing: &plan.timing, now: *now }
    }

    /// Ends the process after a disk error. An error that the plan did not inject is a violation.
    pub(super) fn disk_failed(&mut self, node: usize, error: &lockstep_chat::table::kv::TableError) -> Checked {
        let Node { me, disk, disk_away, .. } = &mut self.nodes[node];
        let (case, away_us) = match disk_away.take() {
            Some(away_us) if disk.failed_at_flush() => (Case::FailedFlushes, away_us),
            Some(away_us) => (Case::FailedWrites, away_us),
            None if disk.is_full() => (Case::FullDisks, self.plan.timeout_us() / 4),
            None => return Err(Violation::new(Invariant::Stopped, format!("the disk of {}: {error}", me.voter))),
        };
        self.coverage.add(case);
        self.kill(node, false, away_us);
        Ok(())
    }

    pub(super) fn schedule_disk(&mut self, node: usize) {
        let known = &mut self.nodes[node];
        let slowness = u64::from(self.network.slowness[node]);
        let (life, most) = (known.life, known.disk_us.unwrap_or(self.conditions.disk_us * slowness));
        let Some(process) = known.process.as_mut() else { return };
        if process.disk_busy || process.disk_queue.is_empty() {
            return;
        }
        process.disk_busy = true;
        let flushes = process.disk_queue.iter().any(StorageRequest::needs_flush);
        let slower_us = if flushes { self.slowdowns.flush_us(node, self.now) } else { 0 };
        let wait = 20 * slowness + self.rng.u64(0..=most) + slower_us;
        process.flush_ms = if flushes { wait / MS } else { 0 };
        self.after(wait, Event::Disk { node, life });
    }

    /// Serves a random number of the pending storage requests, with one flush. A slow flush serves all.
    fn disk(&mut self, node: usize) -> Checked {
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(()) };
        process.disk_busy = false;
        let is_slow = process.flush_ms > self.plan.timing.slow_replica_limit_ms;
        let flushed = is_slow.then_some(StorageEvent::Flushed { ms: process.flush_ms });
        let waiting = process.disk_queue.len();
        let count = if is_slow { waiting } else { self.rng.usize(1..=waiting.max(1)).min(waiting) };
        let asked: Vec<_> = process.disk_queue.drain(..count).collect();
        // An older disk never wins in a run, so no node has committed entries that the cluster lacks.
        require(!asked.contains(&StorageRequest::Salvage), Invariant::Diverged, || {
            "a node salvages its data, although the cluster has all of its committed entries".to_owned()
        })?;

        process.storage.set_team_time(Timestamp(WALL_AT_START + self.now));
        match process.storage.perform(asked.clone()) {
            Ok(events) => {
                self.observer().served(node, &asked)?;
                if asked.iter().any(StorageRequest::needs_flush) {
                    self.take_snapshot(node);
                }
                self.hear(node, Executor::Disk, events.into_iter().chain(flushed).flat_map(route::storage).collect());
            }
            Err(error) => self.disk_failed(node, &error)?,
        }
        self.schedule_fetch(node);
        self.schedule_disk(node);
        Ok(())
    }
}

/// Data nodes get ids from 1, in list order or reversed. So a joiner may have the highest or the lowest id.
fn peer(plan: &Plan, index: usize, rng: &mut Rng) -> Peer {
    let incarnation = Incarnation(rng.u64(..));
    let number = u32::try_from(index).unwrap_or(0);
    let address = |name: &str| match plan.shares_machines {
        true => Address::new(&format!("machine-{}:{name}", plan.machine_of(index))),
        false => Address::new(name),
    };
    if number < plan.data {
        let id = if ids_go_up(plan.seed) { number + 1 } else { plan.data - number };
        return Peer { voter: Voter::Replica(NodeId(id)), incarnation, address: address(&format!("node-{id}")) };
    }
    let name = format!("witness-{}", number - plan.data + 1);
    Peer { voter: Voter::Witness(WitnessName::new(&name)), incarnation, address: address(&name) }
}

/// Checks that a peer message survives encoding and decoding.
fn recoded(envelope: &Envelope) -> Result<Envelope, Violation> {
    let wrong = |what: &str| Violation::new(Invariant::Stopped, format!("{what}: {envelope:?}"));
    let mut bytes = Vec::new();
    envelope.append_to(&mut bytes).map_err(|_| wrong("a peer message cannot be encoded"))?;
    let read = Envelope::decode(&bytes).map_err(|_| wrong("a peer message cannot be decoded"))?;
    if read == *envelope { Ok(read) } else { Err(wrong("a peer message differs after decoding")) }
}
