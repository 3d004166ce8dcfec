//! A cluster of the real state machines that the caller drives step by step.
//!
//! The caller delivers peer messages, advances the clock, and kills, starts or wipes nodes. One action runs the
//! machines of one node in a fixed order, until they are idle. The disk is served whenever they wait. Sent messages go
//! to the caller. Every action checks the simulator's invariants, and returns a violation as its error.
//!
//! Not here: the order of actions (golden scripts, the model), randomness (`world.rs`), and the invariants
//! (`checker.rs`, `observe.rs`).

use super::checker::{Asked, Checker};
use super::node::{Node, Process, Request, bootstrap};
use super::observe::Observer;
use lockstep_chat::{ChannelName, Query};
use lockstep_protocol::ids::{Address, ClusterId, Incarnation, NodeId, Peer, RequestId, ViewNumber};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::lock::{LockOwner, Resource};
use lockstep_protocol::machine::{Effect, Limits, Note, Setup, Timing};
use lockstep_protocol::message::{Envelope, PeerMessage};
use lockstep_protocol::operation::{Answer, Operation};
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::route::{self, MachineName};
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{StorageEvent, StorageRequest};
use lockstep_protocol::version::KnownVersions;
use lockstep_protocol::view::View;
use std::fmt;
use std::sync::Arc;

/// A peer message in flight.
#[derive(Clone, Debug, PartialEq)]
pub struct Packet {
    /// A serial number.
    pub number: u64,
    pub from: usize,
    /// The sender's `Node::life`.
    pub life: u32,
    pub to: usize,
    pub envelope: Envelope,
}

/// An action of a node that is visible outside its process.
#[derive(Clone, Debug, PartialEq)]
pub enum Observation {
    /// The node sent a message to another node.
    Sent(Packet),
    /// The node refused a peer message before any machine saw it.
    Refused(String),
    /// The disk served this request, and flushed it unless it is an `Apply`.
    Served(StorageRequest),
    /// The node adopted this view.
    Acts(Arc<View>),
    /// The node began to serve as primary.
    Serves(ViewNumber),
    /// The node stopped serving, or could not begin.
    Stops(ViewNumber),
    Answered(RequestId, Answer),
    /// The process ended because the node was removed or its disk failed.
    Ended(String),
    /// The process ended because of a violated invariant.
    Halted(String),
}

/// The cluster. A node is named by its index in the list of peers.
/// A clone shares the disks, unlike [`Stage::duplicate`].
#[derive(Clone, Debug, Default)]
pub struct Stage {
    nodes: Vec<Node>,
    /// For each node, whether its disk hangs at the next write.
    held_disks: Vec<bool>,
    timing: Timing,
    limits: Limits,
    seeds: Vec<Address>,
    checker: Checker,
    /// Microseconds.
    now: u64,
    packets: Vec<Packet>,
    happened: Vec<(usize, Observation)>,
    last_packet: u64,
    last_request: u64,
}

/// Holds locks that no machine asked for.
const EXTERNAL_OWNER: LockOwner = LockOwner::Test(0);

/// No action needs this many turns, unless a node is in an endless loop.
const TURNS_MAX: u32 = 20_000;

impl Stage {
    /// The nodes have empty disks, and are not started. The first `seeds` peers are the seeds.
    pub fn new(peers: Vec<Peer>, seeds: usize, timing: Timing, limits: Limits) -> Self {
        let mut addresses: Vec<Address> = peers.iter().take(seeds).map(|peer| peer.address.clone()).collect();
        addresses.sort();
        let (held_disks, nodes) = (vec![false; peers.len()], peers.into_iter().map(Node::new).collect());
        Self { nodes, held_disks, timing, limits, seeds: addresses, ..Self::default() }
    }

    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// Microseconds since the beginning.
    pub fn now(&self) -> u64 {
        self.now
    }

    pub fn checker(&self) -> &Checker {
        &self.checker
    }

    pub fn next_request(&self) -> RequestId {
        RequestId(self.last_request + 1)
    }

    /// Sends requests directly to the storage of a running node. They must be read-only.
    pub fn ask_disk(&mut self, node: usize, requests: Vec<StorageRequest>) -> Result<Vec<StorageEvent>, String> {
        let process = self.nodes[node].process.as_mut().ok_or("the node is dead")?;
        process.storage.perform(requests).map_err(|error| error.to_string())
    }

    /// The peer messages since the last call, in order.
    pub fn take_packets(&mut self) -> Vec<Packet> {
        std::mem::take(&mut self.packets)
    }

    /// The actions of all nodes since the last call, in order.
    pub fn take_observations(&mut self) -> Vec<(usize, Observation)> {
        std::mem::take(&mut self.happened)
    }

    /// Writes view 1 of the first `count` nodes to their disks, as if an earlier run had ended cleanly. Returns the
    /// primary: the data node with the highest id, if there is one.
    pub fn create_cluster(&mut self, count: usize) -> Option<NodeId> {
        bootstrap(&Vec::from_iter(&self.nodes[..count]), ClusterId(1), None, &self.limits)
    }

    /// A copy of the cluster with its own disks.
    #[must_use]
    pub fn duplicate(&self) -> Self {
        let mut copy = self.clone();
        copy.nodes.iter_mut().for_each(Node::unshare_disk);
        copy
    }

    /// Prints the whole state of one node: its machines and its disk, but not the clock.
    pub fn write_node(&self, node: usize, to: &mut dyn fmt::Write) -> fmt::Result {
        write!(to, "{:?} {}", self.nodes[node], self.held_disks[node])
    }

    /// Prints the clock and the checker's state.
    pub fn write_record(&self, to: &mut dyn fmt::Write) -> fmt::Result {
        write!(to, "{} {:?}", self.now, self.checker)
    }

    /// Starts the process, unless it runs.
    pub fn start(&mut self, node: usize) -> Checked {
        let known = &self.nodes[node];
        if known.process.is_some() {
            return Ok(());
        }
        let (storage, recovered) = known.open(&self.limits)?;
        let setup = Setup {
            me: known.me.clone(),
            seeds: self.seeds.clone(),
            timing: self.timing.clone(),
            limits: self.limits.clone(),
            seed: 1 + node as u64 + (u64::from(known.life) << 8),
        };
        self.observer().recovered(node, &recovered)?;
        self.nodes[node].process = Some(Box::new(Process::new(&setup, storage, &recovered, self.now)));
        self.settle(node)
    }

    /// Power loss: the process dies, and only flushed data survives. No other node is notified.
    pub fn kill(&mut self, node: usize) {
        let known = &mut self.nodes[node];
        if known.process.take().is_some() {
            known.life += 1;
            known.disk.crash_keeping(0);
            self.held_disks[node] = false;
        }
    }

    /// Gives a dead node an empty disk. It becomes a new voter under the old name.
    pub fn wipe(&mut self, node: usize) {
        let known = &mut self.nodes[node];
        known.wipe(Incarnation(known.me.incarnation.0 + 1_000));
    }

    /// Gives a dead node an older copy of its disk.
    pub fn roll_back(&mut self, node: usize, snapshot: &SimDisk) -> Checked {
        self.nodes[node].roll_back(snapshot, &self.limits)
    }

    /// Ends all watches at `target`, as if its kernel had closed the connections.
    pub fn end_watches(&mut self, target: usize) -> Checked {
        let address = self.nodes[target].me.address.clone();
        for node in 0..self.nodes.len() {
            let Some(process) = self.nodes[node].process.as_mut() else { continue };
            if process.watch.take_if(|(watched, _)| *watched == address).is_some() {
                self.hear(node, route::watch_ended(&address))?;
            }
        }
        Ok(())
    }

    /// A message to a dead process is lost.
    pub fn deliver(&mut self, packet: Packet) -> Checked {
        let node = packet.to;
        self.open(node, packet.envelope);
        self.settle(node)
    }

    /// Notifies `node` that its connection to `target` was refused or reset.
    pub fn refuse(&mut self, node: usize, target: usize) -> Checked {
        let address = self.nodes[target].me.address.clone();
        self.hear(node, route::unreachable(&address))
    }

    /// Delivers a client's write.
    pub fn write(&mut self, node: usize, operation: Operation) -> Result<RequestId, Violation> {
        let asked = self.checker.write_came(&operation, false);
        self.ask(node, asked, |id| route::submit(id, operation))
    }

    /// Delivers a client's query.
    pub fn read(&mut self, node: usize, query: Query) -> Result<RequestId, Violation> {
        let asked = self.checker.read_came(&query);
        self.ask(node, asked, |id| route::query(id, query))
    }

    /// Delivers an operator's call.
    pub fn operate(&mut self, node: usize, call: OperatorRequest) -> Result<RequestId, Violation> {
        self.ask(node, Asked::Operator(call.clone()), |id| route::operator(id, call))
    }

    /// Asks a node to raise the cluster version. `versions` lists the processes and versions that the node has
    /// heard.
    pub fn upgrade(&mut self, node: usize, versions: KnownVersions) -> Result<RequestId, Violation> {
        self.ask(node, Asked::Operator(OperatorRequest::Upgrade), |id| route::upgrade(Some(id), versions))
    }

    fn ask(
        &mut self,
        node: usize,
        asked: Asked,
        delivery: impl FnOnce(RequestId) -> route::Delivery,
    ) -> Result<RequestId, Violation> {
        self.last_request += 1;
        let id = RequestId(self.last_request);
        if let Some(process) = self.nodes[node].process.as_mut() {
            process.requests.insert(id, Request { call: None, asked });
        }
        self.hear(node, vec![delivery(id)])?;
        Ok(id)
    }

    /// Asks the process to stop. A primary hands over.
    pub fn stop(&mut self, node: usize) -> Checked {
        self.hear(node, route::note(Note::HandOver { to: None }))
    }

    /// Takes or releases a channel's lock from outside the machines.
    pub fn lock(&mut self, node: usize, channel: ChannelName, is_held: bool) -> Checked {
        let owner = EXTERNAL_OWNER;
        let locks = Resource::locks_to_write(channel);
        let note = if is_held { Note::Acquire { owner, locks } } else { Note::Release { owner } };
        self.hear(node, route::note(note))
    }

    /// A held disk hangs at its next write, and blocks all later requests. They are served when the disk is released.
    pub fn hold_disk(&mut self, node: usize, is_held: bool) -> Checked {
        self.held_disks[node] = is_held;
        self.settle(node)
    }

    /// The disk fails at its next write.
    pub fn break_disk(&mut self, node: usize) {
        self.nodes[node].disk.fail_next(lockstep_protocol::storage::sim_disk::DiskFault::Write);
    }

    /// Sets the node's wall clock `ahead` microseconds ahead.
    pub fn set_clock(&mut self, node: usize, ahead: i64) {
        self.nodes[node].clock_ahead = ahead;
    }

    /// When the next machine wants its tick, and at which node. Microseconds.
    pub fn next_deadline(&self) -> Option<(u64, usize)> {
        let deadline = |(index, node): (usize, &Node)| {
            let process = node.process.as_ref()?;
            process.next_deadline().map(|at| ((process.start_us + at.0 * 1_000).max(self.now), index))
        };
        self.nodes.iter().enumerate().filter_map(deadline).min()
    }

    /// Advances the clock without ticking any machine.
    pub fn advance(&mut self, now: u64) {
        self.now = self.now.max(now);
    }

    /// Ticks every machine of the node that is due.
    pub fn tick(&mut self, node: usize) -> Checked {
        let elapsed = self.nodes[node].now(self.now).elapsed;
        if let Some(process) = self.nodes[node].process.as_mut() {
            process.mark_due(elapsed);
        }
        self.settle(node)
    }

    /// Advances to one machine's deadline, and ticks this machine. Earlier deadlines of other machines become late.
    /// Returns false if the machine has no deadline.
    pub fn fire(&mut self, node: usize, name: MachineName) -> Result<bool, Violation> {
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(false) };
        let Some(deadline) = process.deadline(name) else { return Ok(false) };
        process.mark_one_due(name);
        self.now = self.now.max(process.start_us + deadline.0 * 1_000);
        self.settle(node)?;
        Ok(true)
    }

    fn hear(&mut self, node: usize, deliveries: Vec<route::Delivery>) -> Checked {
        if let Some(process) = self.nodes[node].process.as_mut() {
            process.queue_all(deliveries);
        }
        self.settle(node)
    }

    fn open(&mut self, node: usize, envelope: Envelope) {
        let Some(process) = self.nodes[node].process.as_mut() else { return };
        match route::peer_message(&process.known, envelope) {
            Ok(deliveries) => process.queue_all(deliveries),
            Err(why) => self.happened.push((node, Observation::Refused(why.to_string()))),
        }
    }

    /// Runs a node until it is idle.
    fn settle(&mut self, node: usize) -> Checked {
        for _ in 0..TURNS_MAX {
            let now = self.nodes[node].now(self.now);
            let Some(process) = self.nodes[node].process.as_mut() else { return Ok(()) };
            if let Some(turn) = process.first_turn(now) {
                for effect in turn.effects {
                    self.perform(node, effect)?;
                }
            } else if process.deadline(MachineName::Replica).is_some_and(|at| at <= now.elapsed) {
                process.mark_one_due(MachineName::Replica); // The replica has all inputs that arrived together.
            } else {
                let served =
                    process.disk_queue.iter().take_while(|ask| !self.held_disks[node] || only_reads(ask)).count();
                if served == 0 {
                    return Ok(());
                }
                self.serve(node, served)?;
            }
        }
        Err(Violation::new(Invariant::Liveness, "a node is in an endless loop"))
    }

    fn serve(&mut self, node: usize, count: usize) -> Checked {
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(()) };
        let asked: Vec<_> = process.disk_queue.drain(..count).collect();
        match process.storage.perform(asked.clone()) {
            Ok(events) => {
                process.queue_all(events.into_iter().flat_map(route::storage));
                self.observer().served(node, &asked)?;
                self.happened.extend(asked.into_iter().map(|request| (node, Observation::Served(request))));
            }
            Err(error) => self.end(node, Observation::Ended(error.to_string())),
        }
        Ok(())
    }

    fn end(&mut self, node: usize, how: Observation) {
        self.happened.push((node, how));
        self.kill(node);
    }

    fn perform(&mut self, node: usize, effect: Effect) -> Checked {
        // An earlier effect may have ended the process.
        let Node { me, process: Some(process), .. } = &mut self.nodes[node] else { return Ok(()) };
        match effect {
            Effect::Send { to, message } => self.send(node, &to, message)?,
            Effect::Tell(note) => self.notify(node, note)?,
            Effect::Storage(request) => process.disk_queue.push_back(request),
            Effect::Answer { request, answer } => {
                self.observer().answered(node, request, &answer)?;
                self.happened.push((node, Observation::Answered(request, answer)));
            }
            Effect::Watch(address) => process.watch = address.map(|address| (address, 0)),
            Effect::Log(_) => {}
            Effect::Retire(why) => {
                require(self.checker.is_removed(me), Invariant::Stopped, || format!("{} retires: {why}", me.voter))?;
                self.end(node, Observation::Ended(why));
            }
            Effect::Halt(why) => self.end(node, Observation::Halted(why)),
        }
        Ok(())
    }

    fn send(&mut self, node: usize, to: &Address, message: PeerMessage) -> Checked {
        self.observer().sent(node, &message)?;
        let Some(envelope) = self.nodes[node].envelope(message) else { return Ok(()) };
        let Some(target) = self.nodes.iter().position(|other| other.me.address == *to) else { return Ok(()) };
        if target == node {
            self.open(node, envelope);
            return Ok(());
        }
        self.last_packet += 1;
        let packet = Packet { number: self.last_packet, from: node, life: self.nodes[node].life, to: target, envelope };
        self.happened.push((node, Observation::Sent(packet.clone())));
        self.packets.push(packet);
        Ok(())
    }

    fn notify(&mut self, node: usize, note: Note) -> Checked {
        self.observer().note(node, &note)?;
        match &note {
            Note::ViewChanged { view } => self.happened.push((node, Observation::Acts(view.clone()))),
            Note::Serving { view } => self.happened.push((node, Observation::Serves(*view))),
            Note::NotServing { view, .. } => self.happened.push((node, Observation::Stops(*view))),
            _ => {} // The other notes are not visible outside the node.
        }
        if let Some(process) = self.nodes[node].process.as_mut() {
            process.queue_all(route::note(note));
        }
        Ok(())
    }

    fn observer(&mut self) -> Observer<'_> {
        let Self { nodes, checker, timing, now, .. } = self;
        Observer { nodes, checker, trace: None, timing, now: *now }
    }
}

/// Whether a disk that hangs at writes serves this.
fn only_reads(request: &StorageRequest) -> bool {
    !request.needs_flush() && !matches!(request, StorageRequest::Apply { .. })
}
