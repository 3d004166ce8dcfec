//! The model of a small cluster: the real machines and `route.rs` on the simulator's `Stage`, and all possible next
//! steps.
//!
//! A timer may fire before earlier timers of other machines, which are then late. There is no other model of time.
//!
//! Peer messages of one lane between two nodes keep their order. A duplicate goes to the end of its lane. A message
//! that is never delivered counts as lost. So a loss needs its own step only if a later message must arrive.
//!
//! Each kind of fault has a budget, which bounds the model. A state is identified by a hash of its `Debug` output.
//! Otherwise all types inside the machines would need `Hash` only for this test.
//!
//! Not here: the invariants (the simulator's checker and `invariant.rs`), and the list of models (`model.rs`).

use lockstep_chat::{ChannelName, Outcome, Page, Post, Query, ReadHistory, Text};
use lockstep_protocol::ids::{Address, Incarnation, NodeId, Peer, Voter, WitnessName};
use lockstep_protocol::invariant::{Invariant, Violation};
use lockstep_protocol::machine::{Limits, Timing};
use lockstep_protocol::message::Lane;
use lockstep_protocol::operation::{Answer, Operation, ScopedKey};
use lockstep_protocol::route::MachineName;
use lockstep_sim::stage::{Observation, Packet, Stage};
use stateright::{Model, Property};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

/// Sender, receiver and lane.
type Link = (usize, usize, Lane);

/// How often each kind of step may happen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Budget {
    /// Writes at a serving primary. All after the first are retries with the same key.
    pub writes: u8,
    /// Reads at a serving primary.
    pub reads: u8,
    pub crashes: u8,
    /// Restarts of dead processes.
    pub starts: u8,
    /// Lost peer messages.
    pub losses: u8,
    /// Duplicated peer messages.
    pub repeats: u8,
    pub timers: u8,
    /// A connection to a living primary that is reset.
    pub resets: u8,
    /// Views beyond the first.
    pub views: u8,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Step {
    Deliver(Link),
    Lose(Link),
    Repeat(Link),
    Timer(usize, MachineName),
    Crash(usize),
    Start(usize),
    /// The node hears that its connection to the other was reset.
    Reset(usize, usize),
    Write(usize),
    Read(usize),
}

/// A cluster, its messages in flight, and the remaining budget.
pub struct State {
    stage: Stage,
    mail: BTreeMap<Link, VecDeque<Posted>>,
    left: Budget,
    /// The crashes that were noticed: the observer, the dead node, and its `life`.
    noticed: BTreeSet<(usize, usize, u32)>,
    pub broken: Option<Violation>,
    /// Whether a write was confirmed.
    pub has_written: bool,
    pub has_read: bool,
    /// One fingerprint for each node, because a step changes only one node. `print` covers the whole state.
    prints: Vec<blake3::Hash>,
    print: blake3::Hash,
}

#[derive(Clone, Debug)]
pub struct Cluster {
    /// Data nodes.
    pub data: u32,
    pub witnesses: u32,
    pub budget: Budget,
    /// No new state is explored after this time.
    pub until: Option<Instant>,
    /// Set after the search. `until` is then ignored, because the report replays the steps of each discovery.
    pub is_done: Arc<AtomicBool>,
}

/// The view in which a model begins: view 1 was on the disks, and being primary is not durable.
const FIRST_VIEW: u64 = 2;
/// How long the cluster runs before the model begins.
const BEFORE_US: u64 = 6_000_000;

/// A peer message and its fingerprint.
#[derive(Clone)]
struct Posted {
    packet: Packet,
    print: blake3::Hash,
}

fn print(write: impl FnOnce(&mut dyn fmt::Write) -> fmt::Result) -> blake3::Hash {
    // BLAKE3 is several times faster on one long input than on its pieces.
    let mut text = String::new();
    write(&mut text).expect("a String takes all");
    blake3::hash(text.as_bytes())
}

impl Step {
    /// The one node that it changes.
    fn node(self, state: &State) -> usize {
        match self {
            Self::Deliver((from, to, _)) => {
                if state.is_alive(to) {
                    to
                } else {
                    from
                }
            }
            Self::Lose((_, to, _)) | Self::Repeat((_, to, _)) => to,
            Self::Timer(node, _)
            | Self::Crash(node)
            | Self::Start(node)
            | Self::Reset(node, _)
            | Self::Write(node)
            | Self::Read(node) => node,
        }
    }
}

impl Clone for State {
    fn clone(&self) -> Self {
        Self {
            stage: self.stage.duplicate(),
            mail: self.mail.clone(),
            left: self.left,
            noticed: self.noticed.clone(),
            broken: self.broken.clone(),
            has_written: self.has_written,
            has_read: self.has_read,
            prints: self.prints.clone(),
            print: self.print,
        }
    }
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        self.print == other.print
    }
}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.print.as_bytes().hash(hasher);
    }
}

impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "state {}, {:?}", self.print, self.broken)
    }
}

impl State {
    /// The number of the latest view that a node has adopted.
    pub fn view(&self) -> u64 {
        self.stage.checker().views.last().map_or(0, |view| view.number.0)
    }

    pub fn broke(&self, rules: &[Invariant]) -> bool {
        self.broken.as_ref().is_some_and(|violation| rules.contains(&violation.rule))
    }

    fn is_alive(&self, node: usize) -> bool {
        self.stage.nodes()[node].process.is_some()
    }

    /// Collects the messages and results of the last action.
    fn gather(&mut self, done: Result<(), Violation>) {
        for packet in self.stage.take_packets() {
            let link = (packet.from, packet.to, packet.envelope.message.lane());
            let print = print(|to| write!(to, "{} {:?}", packet.life, packet.envelope));
            self.mail.entry(link).or_default().push_back(Posted { packet, print });
        }
        for (node, happening) in self.stage.take_observations() {
            match happening {
                Observation::Answered(_, Answer::Written(Outcome::Message(_), _)) => self.has_written = true,
                Observation::Answered(_, Answer::Read(..)) => self.has_read = true,
                Observation::Halted(why) | Observation::Ended(why) => {
                    self.broken = Some(Violation::new(Invariant::Stopped, format!("node {node}: {why}")));
                }
                Observation::Sent(_)
                | Observation::Refused(_)
                | Observation::Served(_)
                | Observation::Acts(_)
                | Observation::Serves(_)
                | Observation::Stops(_)
                | Observation::Answered(..) => {}
            }
        }
        self.broken = done.err().or(self.broken.take());
    }

    /// Updates the fingerprints after a step changed this node.
    fn seal(&mut self, node: usize) {
        self.prints[node] = print(|to| self.stage.write_node(node, to));
        let mail: Vec<_> =
            self.mail.iter().map(|(link, mail)| (link, mail.iter().map(|posted| posted.print))).collect();
        let mail: Vec<_> = mail.into_iter().map(|(link, prints)| (link, prints.collect::<Vec<_>>())).collect();
        let rest = (&self.left, &self.noticed, &self.broken, self.has_written, self.has_read);
        let record = print(|to| self.stage.write_record(to));
        self.print = print(|to| write!(to, "{:?} {record:?} {mail:?} {rest:?}", self.prints));
    }

    fn take(&mut self, link: Link) -> Option<Packet> {
        let mail = self.mail.get_mut(&link)?;
        let packet = mail.pop_front();
        if mail.is_empty() {
            self.mail.remove(&link);
        }
        packet.map(|posted| posted.packet)
    }

    /// Delivers the link's next message. A dead process refuses the connection.
    fn deliver(&mut self, link: Link) -> Result<(), Violation> {
        let Some(packet) = self.take(link) else { return Ok(()) };
        let (from, to, life) = (packet.from, packet.to, packet.life);
        if self.is_alive(to) {
            return self.stage.deliver(packet);
        }
        let sender = &self.stage.nodes()[from];
        if sender.process.is_some() && sender.life == life { self.stage.refuse(from, to) } else { Ok(()) }
    }

    /// Runs for `us` microseconds: messages arrive at once, and timers fire in order.
    fn run_calmly(&mut self, us: u64) -> Result<(), Violation> {
        let end = self.stage.now() + us;
        loop {
            while let Some(link) = self.mail.keys().next().copied() {
                let done = self.deliver(link);
                self.gather(done.clone());
                done?;
            }
            let Some((at, node)) = self.stage.next_deadline().filter(|(at, _)| *at <= end) else { return Ok(()) };
            self.stage.advance(at);
            let done = self.stage.tick(node);
            self.gather(done.clone());
            done?;
        }
    }

    fn carry_out(&mut self, step: Step) -> Result<(), Violation> {
        match step {
            Step::Deliver(link) => self.deliver(link),
            Step::Lose(link) => {
                self.left.losses -= 1;
                self.take(link);
                Ok(())
            }
            Step::Repeat(link) => {
                self.left.repeats -= 1;
                if let Some(mail) = self.mail.get_mut(&link) {
                    mail.extend(mail.front().cloned());
                }
                Ok(())
            }
            Step::Timer(node, name) => {
                self.left.timers -= 1;
                self.stage.fire(node, name).map(drop)
            }
            Step::Crash(node) => {
                self.left.crashes -= 1;
                self.stage.kill(node);
                Ok(())
            }
            Step::Start(node) => {
                self.left.starts -= 1;
                self.stage.start(node)
            }
            Step::Reset(node, other) => {
                let other_lives = self.is_alive(other);
                self.left.resets -= u8::from(other_lives);
                if !other_lives {
                    self.noticed.insert((node, other, self.stage.nodes()[other].life));
                }
                self.stage.refuse(node, other)
            }
            Step::Write(node) => {
                self.left.writes -= 1;
                self.stage.write(node, post()).map(drop)
            }
            Step::Read(node) => {
                self.left.reads -= 1;
                self.stage.read(node, history()).map(drop)
            }
        }
    }

    /// The primary in the node's view, unless it is the node itself.
    fn primary_of(&self, node: usize) -> Option<usize> {
        let view = &self.stage.nodes()[node].mirror.vote.as_ref()?.view;
        let primary = view.primary_peer()?;
        self.stage.nodes().iter().position(|other| other.me == primary).filter(|primary| *primary != node)
    }

    fn node_steps(&self, node: usize, steps: &mut Vec<Step>) {
        let known = &self.stage.nodes()[node];
        let Some(process) = known.process.as_ref() else {
            steps.extend((self.left.starts > 0).then_some(Step::Start(node)));
            return;
        };
        if self.left.crashes > 0 {
            steps.push(Step::Crash(node));
        }
        if self.left.timers > 0 {
            let wanted = MachineName::ALL.into_iter().filter(|name| process.deadline(*name).is_some());
            steps.extend(wanted.map(|name| Step::Timer(node, name)));
        }
        if let Some(primary) = self.primary_of(node) {
            let life = self.stage.nodes()[primary].life;
            let is_news = !self.noticed.contains(&(node, primary, life));
            let may_be_reset = if self.is_alive(primary) { self.left.resets > 0 } else { is_news };
            if may_be_reset {
                steps.push(Step::Reset(node, primary));
            }
        }
        if self.left.writes > 0 && known.serving().is_some() {
            steps.push(Step::Write(node));
        }
        if self.left.reads > 0 && known.serving().is_some() {
            steps.push(Step::Read(node));
        }
    }
}

fn post() -> Operation {
    let (channel, text) = (ChannelName::new("general").expect("a name"), Text::new("hello").expect("a text"));
    let owner = ScopedKey::new("ada", "k1").expect("a key");
    Operation::new(owner, Post { channel, text, create_channel: true })
}

fn history() -> Query {
    let page = Page { limit: 10, before: None, after: None, ascending: true };
    Query::History(ReadHistory { channel: ChannelName::new("general").expect("a name"), page })
}

impl Cluster {
    fn is_late(&self) -> bool {
        !self.is_done.load(Ordering::Relaxed) && self.until.is_some_and(|until| Instant::now() > until)
    }

    fn peers(&self) -> Vec<Peer> {
        let data = (1..=self.data).map(|id| (Voter::Replica(NodeId(id)), format!("node-{id}")));
        let names = (1..=self.witnesses).map(|number| format!("witness-{number}"));
        let witnesses = names.map(|name| (Voter::Witness(WitnessName::new(&name)), name));
        let peer = |(number, (voter, address)): (u64, (Voter, String))| Peer {
            voter,
            incarnation: Incarnation(number),
            address: Address::new(&address),
        };
        (1..).zip(data.chain(witnesses)).map(peer).collect()
    }
}

impl Model for Cluster {
    type State = State;
    type Action = Step;

    /// A cluster that serves in its second view, with no message in flight.
    fn init_states(&self) -> Vec<State> {
        let peers = self.peers();
        let count = peers.len();
        let mut state = State {
            stage: Stage::new(peers, self.data as usize, Timing::default(), Limits::default()),
            mail: BTreeMap::new(),
            left: self.budget,
            noticed: BTreeSet::new(),
            broken: None,
            has_written: false,
            has_read: false,
            prints: vec![blake3::hash(b""); count],
            print: blake3::hash(b""),
        };
        state.stage.create_cluster(count).expect("there are data nodes");
        for node in 0..count {
            let done = state.stage.start(node);
            state.gather(done);
        }
        if let Err(violation) = state.run_calmly(BEFORE_US) {
            state.broken = Some(violation); // The initial state then reports the violation.
        }
        (0..count).for_each(|node| state.seal(node));
        vec![state]
    }

    fn actions(&self, state: &State, steps: &mut Vec<Step>) {
        if state.broken.is_some() || self.is_late() || state.view() > FIRST_VIEW + u64::from(self.budget.views) {
            return;
        }
        for link in state.mail.keys() {
            steps.push(Step::Deliver(*link));
            if state.left.losses > 0 {
                steps.push(Step::Lose(*link));
            }
            if state.left.repeats > 0 {
                steps.push(Step::Repeat(*link));
            }
        }
        (0..state.stage.nodes().len()).for_each(|node| state.node_steps(node, steps));
    }

    fn next_state(&self, last: &State, step: Step) -> Option<State> {
        let mut state = last.clone();
        let (node, done) = (step.node(last), state.carry_out(step));
        state.gather(done);
        state.seal(node);
        (state != *last).then_some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("S1: nothing acknowledged is lost", |_, state: &State| {
                !state.broke(&[Invariant::Lost, Invariant::Lacks])
            }),
            Property::always("S2: reads and writes are linearizable", |_, state: &State| {
                !state.broke(&[Invariant::Stale, Invariant::WrongAnswer, Invariant::Unasked])
            }),
            Property::always("S3: a key takes effect once", |_, state: &State| !state.broke(&[Invariant::Twice])),
            Property::always("S4: what was aborted has no effect", |_, state: &State| {
                !state.broke(&[Invariant::Resurrected])
            }),
            Property::always("S5: all apply the same", |_, state: &State| {
                !state.broke(&[Invariant::Diverged, Invariant::TwoContents])
            }),
            Property::always("two views of one number are one view", |_, state: &State| {
                !state.broke(&[Invariant::TwoViews])
            }),
            Property::always("what S1 to S5 rest on", |_, state: &State| state.broken.is_none()),
            Property::sometimes("a write is acknowledged", |_, state: &State| state.has_written),
            Property::sometimes("a read is answered", |_, state: &State| state.has_read),
            Property::sometimes("another view is in force", |_, state: &State| state.view() > FIRST_VIEW),
        ]
    }
}
