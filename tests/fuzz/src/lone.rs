//! One node with all its machines and a disk in memory. The fuzzer plays its peers.
//!
//! The node's messages are checked against its disk, and its answers against the open requests. The node may end by
//! `Halt`, `Retire` or a damaged disk. It must never panic or loop for ever.
//!
//! Cluster invariants are not checked. Lying peers can break them, and are outside the fault model.

use crate::messages::Pool;
use lockstep_protocol::ids::{Millis, Now, Peer, RequestId, Timestamp, ViewNumber};
use lockstep_protocol::machine::{Effect, Limits, Note, Setup, Timing};
use lockstep_protocol::message::{BallotAnswer, Envelope, PROTOCOL_VERSION, PeerMessage};
use lockstep_protocol::node::Machines;
use lockstep_protocol::route::{self, Delivery, LocalView, MachineName};
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{Storage, StorageRequest};
use lockstep_sim::node::{Mirror, WALL_AT_START};
use std::collections::{BTreeSet, VecDeque};

/// More turns than any event needs.
const TURNS_MAX: usize = 20_000;

struct Process {
    machines: Machines,
    storage: Storage<SimDisk>,
    known: LocalView,
    start_ms: u64,
    queue: VecDeque<Delivery>,
    disk_queue: VecDeque<StorageRequest>,
    open: BTreeSet<RequestId>,
}

/// The node under test.
pub struct Lone {
    me: Peer,
    disk: SimDisk,
    mirror: Mirror,
    process: Option<Process>,
    /// Values that the node has sent.
    pub pool: Pool,
    /// Whether the disk hangs and serves no request.
    pub is_held: bool,
    now: u64,
    last_request: u64,
    lives: u64,
}

impl Lone {
    /// The node is not started yet.
    pub fn new(me: Peer, disk: SimDisk) -> Self {
        let (mirror, pool) = (Mirror::default(), Pool::default());
        Self { me, disk, mirror, process: None, pool, is_held: false, now: 0, last_request: 0, lives: 0 }
    }

    /// The node's identity.
    pub fn me(&self) -> &Peer {
        &self.me
    }

    /// Whether the process runs.
    pub fn is_alive(&self) -> bool {
        self.process.is_some()
    }

    /// Starts the process, unless the storage refuses the disk.
    pub fn start(&mut self) {
        let limits = Limits { queue_ops_max: 8, batch_ops_max: 3, chunk_bytes: 200, ..Limits::default() };
        let opened = Storage::open(self.disk.clone(), self.me.voter.clone(), self.me.incarnation, &limits);
        let Ok((storage, recovered)) = opened else { return };
        self.lives += 1;
        self.mirror = Mirror::recovered(&recovered);
        let seeds = vec![crate::messages::node(1).address, crate::messages::node(3).address];
        let setup = Setup { me: self.me.clone(), seeds, timing: Timing::default(), limits, seed: self.lives };
        self.process = Some(Process {
            machines: Machines::new(&setup, &recovered),
            storage,
            known: LocalView { cluster: None, view: ViewNumber(0) },
            start_ms: self.now,
            queue: VecDeque::new(),
            disk_queue: VecDeque::new(),
            open: BTreeSet::new(),
        });
        self.wait(0);
    }

    /// Kills the process. The first `kept` unflushed batches survive.
    pub fn crash(&mut self, kept: usize) {
        self.process = None;
        self.is_held = false;
        self.disk.crash_keeping(kept);
    }

    /// Advances the clock, and ticks every machine that is due.
    pub fn wait(&mut self, ms: u64) {
        self.now += ms;
        for name in MachineName::ALL {
            let now = self.clock();
            let Some(process) = &mut self.process else { return };
            if process.machines.deadline(name).is_some_and(|at| at <= now.elapsed) {
                let effects = process.machines.tick(now, name);
                effects.into_iter().for_each(|effect| self.perform(effect));
            }
            self.settle();
        }
    }

    /// Delivers a peer message.
    pub fn open(&mut self, peer_message: Envelope) {
        let Some(process) = &mut self.process else { return };
        if let Ok(deliveries) = route::peer_message(&process.known, peer_message) {
            process.queue.extend(deliveries);
        }
        self.settle();
    }

    /// Delivers a request of a client or an operator.
    pub fn ask(&mut self, delivery: impl FnOnce(RequestId) -> Delivery) {
        self.last_request += 1;
        let request = RequestId(self.last_request);
        if let Some(process) = &mut self.process {
            process.open.insert(request);
        }
        self.hear(vec![delivery(request)]);
    }

    /// Delivers inputs to the machines.
    pub fn hear(&mut self, deliveries: Vec<Delivery>) {
        if let Some(process) = &mut self.process {
            process.queue.extend(deliveries);
        }
        self.settle();
    }

    fn clock(&self) -> Now {
        let start_ms = self.process.as_ref().map_or(self.now, |process| process.start_ms);
        Now { elapsed: Millis(self.now - start_ms), wall: Timestamp(WALL_AT_START + self.now * 1_000) }
    }

    /// Runs the node until it is idle.
    pub fn settle(&mut self) {
        for _ in 0..TURNS_MAX {
            let now = self.clock();
            let Some(process) = &mut self.process else { return };
            if let Some(delivery) = process.queue.pop_front() {
                let effects = process.machines.step(now, delivery);
                effects.into_iter().for_each(|effect| self.perform(effect));
            } else if process.disk_queue.is_empty() || self.is_held {
                return;
            } else {
                self.serve();
            }
        }
        panic!("the node tells itself the same for ever");
    }

    fn serve(&mut self) {
        let Some(process) = &mut self.process else { return };
        let asked: Vec<_> = process.disk_queue.drain(..).collect();
        match process.storage.perform(asked.clone()) {
            Ok(events) => {
                process.queue.extend(events.into_iter().flat_map(route::storage));
                asked.iter().for_each(|request| drop(self.mirror.served(request)));
            }
            Err(_) => self.crash(usize::MAX),
        }
    }

    fn perform(&mut self, effect: Effect) {
        let Some(process) = &mut self.process else { return }; // An earlier effect ended the process.
        match effect {
            Effect::Send { to, message } => self.send(&to, message),
            Effect::Tell(note) => {
                if let Note::ViewChanged { view } = &note {
                    process.known = LocalView { cluster: Some(view.cluster), view: view.number };
                }
                process.queue.extend(route::note(note));
            }
            Effect::Storage(request) => process.disk_queue.push_back(request),
            Effect::Answer { request, answer } => {
                assert!(process.open.remove(&request), "request {request} is answered twice: {answer:?}");
            }
            Effect::Watch(_) | Effect::Log(_) => {}
            Effect::Halt(_) | Effect::Retire(_) => self.crash(usize::MAX),
        }
    }

    fn send(&mut self, to: &lockstep_protocol::ids::Address, message: PeerMessage) {
        self.check_durable(&message);
        let Some(process) = &mut self.process else { return };
        if *to == self.me.address {
            let LocalView { cluster, view } = process.known;
            let peer_message = Envelope { version: PROTOCOL_VERSION, cluster, from: self.me.clone(), view, message };
            if let Ok(deliveries) = route::peer_message(&process.known, peer_message) {
                process.queue.extend(deliveries);
            }
        } else {
            self.pool.learn(&message);
        }
    }

    /// votes, promises and acceptances are durable before they are sent.
    fn check_durable(&self, message: &PeerMessage) {
        let is_durable = match message {
            PeerMessage::Vote { view, attempt, index, refusal: None } => {
                *index <= self.mirror.applied || self.mirror.voted(*view, *attempt, *index)
            }
            PeerMessage::Promised { view, ballot, answer: BallotAnswer::Yes(_) | BallotAnswer::YesWithLog(..) } => {
                self.mirror.promised(*view, *ballot)
            }
            PeerMessage::Accepted { view, ballot, answer: BallotAnswer::Yes(_) } => {
                self.mirror.accepted(*view, *ballot)
            }
            _ => true,
        };
        assert!(is_durable, "said before it is durable: {message:?}");
    }
}
