//! Runs one script, which controls the peer messages, timers and disks of a cluster on the simulator's `Stage`.
//!
//! Messages take no time. `run` delivers them in the order of sending, and fires timers when none is in flight. The
//! rules `lose`, `hold` and `cut` apply when a message is sent. A disk write appears in the transcript when it is
//! served.
//!
//! Each line has one command. `NODE` is `2` or `w1`; `2b` is another node with the id 2. `WHICH` is a kind of message
//! or `any`, with the optional filters `FROM->TO`, `slot N` and `attempt N`. `FROM` or `TO` may be empty.
//!
//! - `setting NAME NUMBER`
//! - `cluster NODE...`: a cluster that already serves
//! - `empty NODE...`: seeds that have not started
//! - `newcomer NODE`: an empty node that has not started; must come before `cluster` or `empty`
//! - `start NODE...`, `crash NODE` (resets its connections), `power off NODE` (silent), `wipe NODE`, `stop NODE`
//! - `snapshot NODE...` copies disks, and `roll back NODE...` gives these copies to the dead nodes
//! - `reset FROM TO`: `FROM` sees a reset of its connection to `TO`
//! - `run 500ms`, `step` (messages only)
//! - `lose WHICH`, `hold WHICH`, `release WHICH` (a rule, or `all`), `cut FROM TO` (both directions), `heal`
//! - for held messages only: `deliver WHICH`, `forget WHICH`, `garble WHICH` (wrong hash), `unchain WHICH` (wrong
//!   `prev_hash`)
//! - `repeat WHICH`: the last such message arrives again
//! - `write KEY "TEXT" at NODE [without creating]`, `read NAME at NODE`, `star KEY of KEY at NODE`
//! - `remove NODE at NODE`, `drain NODE`, `end drain NODE`, `prepare NODE`, `end prepare NODE` (for a shutdown)
//! - `upgrade at NODE [without NODE...]`: raises the cluster version; the nodes after `without` run the first release
//! - `lock NODE`, `unlock NODE`: takes or releases the channel's lock
//! - `hold disk NODE`, `release disk NODE`, `break disk NODE`
//! - `clock NODE +1h`: sets the wall clock ahead, or behind with `-`
//! - `mark`: `seen` and `never` look back to here
//!
//! Not here: `expect ...` (`expect.rs`), and the wording of the transcript (`words.rs`).

use super::words;
use lockstep_chat::{Action, ChannelName, Outcome, Page, Post, Query, ReadHistory, Star, Text};
use lockstep_protocol::ids::{Address, Incarnation, NodeId, Peer, RequestId, Timestamp, Voter, WitnessName};
use lockstep_protocol::invariant::Violation;
use lockstep_protocol::log::Entry;
use lockstep_protocol::machine::{Limits, Timing};
use lockstep_protocol::message::PeerMessage;
use lockstep_protocol::operation::{Answer, Operation, ScopedKey};
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::version;
use lockstep_sim::stage::{Observation, Packet, Stage};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// The error says why the script fails.
pub type Verdict = Result<(), String>;

/// A filter for peer messages.
#[derive(Clone, Debug, PartialEq)]
struct Which {
    text: String,
    kind: String,
    from: Option<usize>,
    to: Option<usize>,
    slot: Option<u64>,
    attempt: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Verb {
    Lose,
    Hold,
}

/// A running script.
pub struct Play {
    pub stage: Stage,
    pub names: Vec<String>,
    /// The transcript, including the commands.
    pub lines: Vec<String>,
    /// Where `seen` and `never` begin to look.
    pub mark: usize,
    /// The answers under each label, oldest first.
    pub answers: BTreeMap<String, Vec<String>>,
    /// Nodes that halted, and that no `expect halted` has named yet.
    pub halted: BTreeSet<String>,
    newcomers: Vec<String>,
    timing: Timing,
    limits: Limits,
    mail: VecDeque<Packet>,
    held: Vec<Packet>,
    sent: Vec<Packet>,
    rules: Vec<(Verb, Which)>,
    cuts: Vec<(usize, usize)>,
    /// Nodes that are powered off. They do not refuse connections.
    silent: BTreeSet<usize>,
    labels: BTreeMap<RequestId, String>,
    ids: BTreeMap<String, Timestamp>,
    snapshots: BTreeMap<usize, SimDisk>,
}

/// More deliveries or timers than any story needs.
const STEPS_MAX: u32 = 200_000;
/// How long a cluster runs before the script begins.
const BEFORE_MS: u64 = 6_000;

fn broken(violation: Violation) -> String {
    format!("invariant violated: {violation}")
}

fn peer(name: &str, place: usize) -> Result<Peer, String> {
    let voter = match name.strip_prefix('w') {
        Some(_) => Voter::Witness(WitnessName::new(name)),
        None => {
            let digits = name.trim_end_matches(|c: char| c.is_ascii_lowercase());
            Voter::Replica(NodeId(digits.parse().map_err(|_| format!("{name} is no node"))?))
        }
    };
    Ok(Peer { voter, incarnation: Incarnation(place as u64 + 1), address: Address::new(&format!("{name}@{place}")) })
}

fn general() -> Result<ChannelName, String> {
    ChannelName::new("general").map_err(|error| error.to_string())
}

/// Splits a line into words. Quoted text is one word, without the quotes.
pub fn split(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (place, part) in line.split('"').enumerate() {
        match place % 2 {
            0 => words.extend(part.split_whitespace().map(str::to_owned)),
            _ => words.push(part.to_owned()),
        }
    }
    words
}

impl Play {
    pub fn new() -> Self {
        Self {
            stage: Stage::new(Vec::new(), 0, Timing::default(), Limits::default()),
            names: Vec::new(),
            lines: Vec::new(),
            mark: 0,
            answers: BTreeMap::new(),
            halted: BTreeSet::new(),
            newcomers: Vec::new(),
            // Most stories hold messages back for a second or two, and are not about slow nodes.
            timing: Timing { slow_replica_limit_ms: 1_000, probation_ms: 0, ..Timing::default() },
            limits: Limits::default(),
            mail: VecDeque::new(),
            held: Vec::new(),
            sent: Vec::new(),
            rules: Vec::new(),
            cuts: Vec::new(),
            silent: BTreeSet::new(),
            labels: BTreeMap::new(),
            ids: BTreeMap::new(),
            snapshots: BTreeMap::new(),
        }
    }

    /// Carries out one line of a script.
    pub fn command(&mut self, line: &str) -> Verdict {
        let words = split(line);
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        if words.first() != Some(&"expect") {
            self.lines.push(format!("> {line}"));
        }
        match words.as_slice() {
            ["expect", ..] => self.expect(line.trim_start_matches("expect").trim()),
            ["mark"] => {
                self.mark = self.lines.len();
                Ok(())
            }
            ["step"] => self.settle(),
            ["run", span] => self.run(milliseconds(span)?),
            ["setting", name, number] => self.set(name, number),
            ["newcomer", name] => {
                self.newcomers.push((*name).to_owned());
                Ok(())
            }
            ["cluster", names @ ..] => self.cluster(names),
            ["empty", names @ ..] => self.set_up(names, names.len()),
            _ => self.fault(&words),
        }
    }

    fn fault(&mut self, words: &[&str]) -> Verdict {
        match words {
            ["start", names @ ..] => names.iter().try_for_each(|name| self.start(name)),
            ["crash", name] => self.crash(name),
            ["power", "off", name] => self.power_off(name),
            ["wipe", name] => {
                let node = self.place(name)?;
                self.stage.wipe(node);
                Ok(())
            }
            ["snapshot", names @ ..] => names.iter().try_for_each(|name| self.snapshot(name)),
            ["roll", "back", names @ ..] => names.iter().try_for_each(|name| self.roll_back(name)),
            ["stop", name] => {
                let node = self.place(name)?;
                self.acts(|stage| stage.stop(node))
            }
            ["reset", from, to] => {
                let (from, to) = (self.place(from)?, self.place(to)?);
                self.acts(|stage| stage.refuse(from, to))
            }
            ["clock", name, by] => {
                let node = self.place(name)?;
                let ahead = milliseconds(by.trim_start_matches(['+', '-']))? as i64 * 1_000;
                self.stage.set_clock(node, if by.starts_with('-') { -ahead } else { ahead });
                Ok(())
            }
            [verb @ ("lock" | "unlock"), name] => {
                let (node, channel) = (self.place(name)?, general()?);
                self.acts(|stage| stage.lock(node, channel, *verb == "lock"))
            }
            [verb @ ("hold" | "release" | "break"), "disk", name] => self.disk(verb, name),
            _ => self.post(words),
        }
    }

    fn snapshot(&mut self, name: &str) -> Verdict {
        let node = self.place(name)?;
        self.snapshots.insert(node, self.stage.nodes()[node].snapshot());
        Ok(())
    }

    fn roll_back(&mut self, name: &str) -> Verdict {
        let node = self.place(name)?;
        let snapshot = self.snapshots.get(&node).ok_or(format!("{name} has no snapshot"))?;
        self.stage.roll_back(node, snapshot).map_err(broken)
    }

    fn disk(&mut self, verb: &str, name: &str) -> Verdict {
        let node = self.place(name)?;
        if verb == "break" {
            self.stage.break_disk(node);
            return Ok(());
        }
        self.acts(|stage| stage.hold_disk(node, verb == "hold"))
    }

    fn post(&mut self, words: &[&str]) -> Verdict {
        match words {
            ["lose", which @ ..] => self.rule(Verb::Lose, which),
            ["hold", which @ ..] => self.rule(Verb::Hold, which),
            ["release", "all"] => {
                self.rules.clear();
                self.mail.extend(self.held.drain(..));
                Ok(())
            }
            ["release", which @ ..] => self.release(which),
            ["deliver", which @ ..] => {
                let packets = self.take_held(which)?;
                packets.into_iter().try_for_each(|packet| self.deliver(packet))
            }
            ["forget", which @ ..] => self.take_held(which).map(drop),
            ["garble", which @ ..] => self.garble(which),
            ["unchain", which @ ..] => self.unchain(which),
            ["repeat", which @ ..] => {
                let which = self.which(which)?;
                let packet = self.sent.iter().rev().find(|packet| which.fits(packet)).cloned();
                self.deliver(packet.ok_or(format!("no letter was sent that is {}", which.text))?)
            }
            ["cut", from, to] => {
                let (from, to) = (self.place(from)?, self.place(to)?);
                self.cuts.extend([(from, to), (to, from)]);
                Ok(())
            }
            ["heal"] => {
                self.cuts.clear();
                Ok(())
            }
            _ => self.ask(words),
        }
    }

    fn ask(&mut self, words: &[&str]) -> Verdict {
        match words {
            ["write", key, text, "at", name, rest @ ..] => {
                let text = Text::new(text).map_err(|error| error.to_string())?;
                let action = Action::Post(Post { channel: general()?, text, create_channel: rest.is_empty() });
                self.write(key, action, name)
            }
            ["star", key, "of", first, "at", name] => {
                let id = *self.ids.get(*first).ok_or(format!("{first} has no answer yet"))?;
                self.write(key, Action::Star(Star { id }), name)
            }
            ["read", label, "at", name] => {
                let page = Page { limit: 100, before: None, after: None, ascending: true };
                let (node, query) = (self.place(name)?, Query::History(ReadHistory { channel: general()?, page }));
                self.asks(label, |stage| stage.read(node, query))
            }
            ["remove", gone, "at", name] => {
                let (node, gone) = (self.place(name)?, self.place(gone)?);
                let voter = self.stage.nodes()[gone].me.voter.clone();
                self.asks("removal", |stage| stage.operate(node, OperatorRequest::Remove { voter }))
            }
            ["drain", name] => {
                let node = self.place(name)?;
                self.asks("drain", |stage| stage.operate(node, OperatorRequest::Drain { on: true }))
            }
            ["prepare", name] | ["end", "prepare", name] => {
                let node = self.place(name)?;
                let call = OperatorRequest::PrepareShutdown { on: words[0] == "prepare" };
                self.asks("prepare", |stage| stage.operate(node, call))
            }
            ["end", "drain", name] => {
                let node = self.place(name)?;
                self.asks("drain", |stage| stage.operate(node, OperatorRequest::Drain { on: false }))
            }
            ["upgrade", "at", name] => self.upgrade(name, &[]),
            ["upgrade", "at", name, "without", old @ ..] => self.upgrade(name, old),
            _ => Err("no such command".to_owned()),
        }
    }

    fn upgrade(&mut self, name: &str, old: &[&str]) -> Verdict {
        let (node, old) = (self.place(name)?, old.iter().map(|name| self.place(name)).collect::<Result<Vec<_>, _>>()?);
        let heard = self.stage.nodes().iter().enumerate().filter(|(_, node)| node.process.is_some());
        let speaks = |place| if old.contains(&place) { version::FIRST } else { version::NEWEST };
        let versions = heard.map(|(place, node)| (node.me.voter.process_name(), speaks(place))).collect();
        self.asks("upgrade", |stage| stage.upgrade(node, versions))
    }

    fn write(&mut self, key: &str, action: Action, name: &str) -> Verdict {
        let node = self.place(name)?;
        let owner = ScopedKey::new("ada", key).map_err(|error| error.to_string())?;
        self.asks(key, |stage| stage.write(node, Operation::new(owner, action)))
    }

    fn asks(&mut self, label: &str, ask: impl FnOnce(&mut Stage) -> Result<RequestId, Violation>) -> Verdict {
        let id = self.stage.next_request();
        self.labels.insert(id, label.to_owned());
        self.acts(|stage| ask(stage).map(drop))
    }

    /// The index of a node on the stage.
    pub fn place(&self, name: &str) -> Result<usize, String> {
        self.names.iter().position(|known| known == name).ok_or(format!("there is no node {name}"))
    }

    fn set(&mut self, name: &str, number: &str) -> Verdict {
        let number: u32 = number.parse().map_err(|_| format!("{number} is no number"))?;
        match name {
            "replicas_min" => self.limits.replicas_min = number,
            "batch_ops_max" => self.limits.batch_ops_max = number as usize,
            "chunk_bytes" => self.limits.chunk_bytes = number as usize,
            "log_retain_entries" => self.limits.log_retain_entries = u64::from(number),
            "idempotency_retention_s" => self.limits.idempotency_retention_us = u64::from(number) * 1_000_000,
            "slow_replica_limit_ms" => self.timing.slow_replica_limit_ms = u64::from(number),
            "probation_ms" => self.timing.probation_ms = u64::from(number),
            "takeover_backoff_ms" => self.timing.takeover_backoff_ms = u64::from(number),
            _ => return Err(format!("there is no setting {name}")),
        }
        Ok(())
    }

    /// Creates the stage, with the members first and then the newcomers.
    fn set_up(&mut self, members: &[&str], seeds: usize) -> Verdict {
        self.names = members.iter().map(|name| (*name).to_owned()).chain(self.newcomers.drain(..)).collect();
        let peers = self.names.iter().enumerate().map(|(place, name)| peer(name, place));
        let peers = peers.collect::<Result<Vec<_>, _>>()?;
        self.stage = Stage::new(peers, seeds, self.timing.clone(), self.limits.clone());
        Ok(())
    }

    fn cluster(&mut self, members: &[&str]) -> Verdict {
        let data = members.iter().filter(|name| !name.starts_with('w')).count();
        self.set_up(members, data)?;
        let primary = self.stage.create_cluster(members.len()).ok_or("no data node")?;
        members.iter().try_for_each(|name| self.start(name))?;
        self.run(BEFORE_MS)?;
        self.serves(&primary.to_string())?;
        self.lines.clear();
        Ok(())
    }

    fn start(&mut self, name: &str) -> Verdict {
        let node = self.place(name)?;
        self.silent.remove(&node);
        self.acts(|stage| stage.start(node))
    }

    fn crash(&mut self, name: &str) -> Verdict {
        let node = self.place(name)?;
        self.stage.kill(node);
        self.acts(|stage| stage.end_watches(node))
    }

    fn power_off(&mut self, name: &str) -> Verdict {
        let node = self.place(name)?;
        self.stage.kill(node);
        self.silent.insert(node);
        Ok(())
    }

    /// Runs an action, and adds its results to the transcript.
    fn acts(&mut self, act: impl FnOnce(&mut Stage) -> Result<(), Violation>) -> Verdict {
        let done = act(&mut self.stage);
        for (node, happening) in self.stage.take_observations() {
            self.notify(node, happening);
        }
        self.stage.take_packets();
        done.map_err(broken)
    }

    fn notify(&mut self, node: usize, happening: Observation) {
        let name = self.names[node].clone();
        let line = match happening {
            Observation::Sent(packet) => return self.sort(packet),
            Observation::Refused(why) => format!("refuses a letter: {why}"),
            Observation::Served(request) => match words::served(&request) {
                Some(line) => line,
                None => return,
            },
            Observation::Acts(view) => format!("acts in {}", words::view(&view)),
            Observation::Serves(view) => format!("serves in view {view}"),
            Observation::Stops(view) => format!("is no primary of view {view}"),
            Observation::Answered(id, answer) => return self.answered(&name, id, &answer),
            Observation::Ended(_) => "ends".to_owned(),
            Observation::Halted(_) => {
                self.halted.insert(name.clone());
                "halts".to_owned()
            }
        };
        self.lines.push(format!("{name} {line}"));
    }

    fn answered(&mut self, name: &str, id: RequestId, answer: &Answer) {
        let label = self.labels.get(&id).cloned().unwrap_or_default();
        if let Answer::Written(Outcome::Message(message), _) = answer {
            self.ids.insert(label.clone(), message.id);
        }
        let text = words::answer(answer);
        self.lines.push(format!("{name} answers {label}: {text}"));
        self.answers.entry(label).or_default().push(text);
    }

    /// Drops, holds or queues a sent message, as the rules say.
    fn sort(&mut self, packet: Packet) {
        let rule = self.rules.iter().rev().find(|(_, which)| which.fits(&packet)).map(|(verb, _)| *verb);
        let is_cut = self.cuts.contains(&(packet.from, packet.to));
        let fate = if is_cut { Some(Verb::Lose) } else { rule };
        let (from, to) = (&self.names[packet.from], &self.names[packet.to]);
        let is_routine = match kind(&packet.envelope.message).as_str() {
            "Heartbeat" | "HeartbeatAnswer" => true,
            "Ping" | "Pong" => self.timing.probation_ms == 0,
            _ => false,
        };
        if !is_routine {
            let after = fate.map_or("", |verb| if verb == Verb::Lose { " (lost)" } else { " (held)" });
            self.lines.push(format!("{from} -> {to}: {}{after}", words::peer_message(&packet.envelope.message)));
        }
        self.sent.push(packet.clone());
        match fate {
            Some(Verb::Lose) => {}
            Some(Verb::Hold) => self.held.push(packet),
            None => self.mail.push_back(packet),
        }
    }

    fn deliver(&mut self, packet: Packet) -> Verdict {
        let (from, life, to) = (packet.from, packet.life, packet.to);
        let nodes = self.stage.nodes();
        let sender_lives = nodes[from].process.is_some() && nodes[from].life == life;
        match nodes[to].process.is_some() {
            true => self.acts(|stage| stage.deliver(packet)),
            false if sender_lives && !self.silent.contains(&to) => self.acts(|stage| stage.refuse(from, to)),
            false => Ok(()),
        }
    }

    /// Delivers messages until none is in flight.
    fn settle(&mut self) -> Verdict {
        for _ in 0..STEPS_MAX {
            let Some(packet) = self.mail.pop_front() else { return Ok(()) };
            self.deliver(packet)?;
        }
        Err("the nodes send peer messages in an endless loop".to_owned())
    }

    fn run(&mut self, ms: u64) -> Verdict {
        let end = self.stage.now() + ms * 1_000;
        for _ in 0..STEPS_MAX {
            self.settle()?;
            match self.stage.next_deadline().filter(|(at, _)| *at <= end) {
                Some((at, node)) => {
                    self.stage.advance(at);
                    self.acts(|stage| stage.tick(node))?;
                }
                None => {
                    self.stage.advance(end);
                    return Ok(());
                }
            }
        }
        Err("the timers fire in an endless loop".to_owned())
    }

    fn rule(&mut self, verb: Verb, words: &[&str]) -> Verdict {
        let which = self.which(words)?;
        self.rules.push((verb, which));
        Ok(())
    }

    fn release(&mut self, words: &[&str]) -> Verdict {
        let which = self.which(words)?;
        let before = self.rules.len();
        self.rules.retain(|(_, rule)| *rule != which);
        if self.rules.len() == before {
            return Err(format!("there is no rule about {}", which.text));
        }
        let (free, held) = self.held.drain(..).partition(|packet| which.fits(packet));
        self.held = held;
        let free: Vec<Packet> = free;
        self.mail.extend(free);
        Ok(())
    }

    fn take_held(&mut self, words: &[&str]) -> Result<Vec<Packet>, String> {
        let which = self.which(words)?;
        let (taken, held): (Vec<Packet>, Vec<Packet>) = self.held.drain(..).partition(|packet| which.fits(packet));
        self.held = held;
        if taken.is_empty() { Err(format!("no letter is held that is {}", which.text)) } else { Ok(taken) }
    }

    fn garble(&mut self, words: &[&str]) -> Verdict {
        self.alter(words, |message| match message {
            PeerMessage::Prepare { entry, .. } => {
                let mut hash = entry.hash;
                hash.0[0] ^= 1;
                *entry = Arc::new(Entry { hash, ..Entry::clone(entry) });
                Ok(())
            }
            PeerMessage::HeartbeatAnswer { serving: Some((_, hash)), .. } | PeerMessage::BeginSync { hash, .. } => {
                hash.0[0] ^= 1;
                Ok(())
            }
            other => Err(format!("nothing to garble in {}", words::peer_message(other))),
        })
    }

    fn unchain(&mut self, words: &[&str]) -> Verdict {
        self.alter(words, |message| match message {
            PeerMessage::Prepare { entry, .. } => {
                let mut prev_hash = entry.prev_hash;
                prev_hash.0[0] ^= 1;
                *entry = Arc::new(Entry::new(entry.index, prev_hash, entry.batch.clone()));
                Ok(())
            }
            other => Err(format!("{} follows nothing", words::peer_message(other))),
        })
    }

    /// Changes the held messages that match.
    fn alter(&mut self, words: &[&str], change: impl Fn(&mut PeerMessage) -> Verdict) -> Verdict {
        let mut taken = self.take_held(words)?;
        taken.iter_mut().try_for_each(|packet| change(&mut packet.envelope.message))?;
        self.held.extend(taken);
        Ok(())
    }

    fn which(&self, words: &[&str]) -> Result<Which, String> {
        let [kind, rest @ ..] = words else { return Err("which letters?".to_owned()) };
        let mut which =
            Which { text: words.join(" "), kind: (*kind).to_owned(), from: None, to: None, slot: None, attempt: None };
        let mut rest = rest.iter();
        while let Some(word) = rest.next() {
            let number = |word: Option<&&str>| word.and_then(|word| word.parse().ok());
            match (*word, word.split_once("->")) {
                ("slot", _) => which.slot = Some(number(rest.next()).ok_or("which slot?")?),
                ("attempt", _) => which.attempt = Some(number(rest.next()).ok_or("which attempt?")?),
                (_, Some((from, to))) => {
                    let end = |name: &str| if name.is_empty() { Ok(None) } else { self.place(name).map(Some) };
                    (which.from, which.to) = (end(from)?, end(to)?);
                }
                (other, None) => return Err(format!("{other} says nothing about a letter")),
            }
        }
        Ok(which)
    }
}

impl Which {
    fn fits(&self, packet: &Packet) -> bool {
        let message = &packet.envelope.message;
        let (slot, attempt) = place_in_log(message);
        (self.kind == "any" || kind(message) == self.kind)
            && self.from.is_none_or(|from| from == packet.from)
            && self.to.is_none_or(|to| to == packet.to)
            && (self.slot.is_none() || self.slot == slot)
            && (self.attempt.is_none() || self.attempt == attempt)
    }
}

/// The name of its variant.
fn kind(message: &PeerMessage) -> String {
    words::peer_message(message).chars().take_while(|c| c.is_ascii_alphabetic()).collect()
}

fn place_in_log(message: &PeerMessage) -> (Option<u64>, Option<u64>) {
    match message {
        PeerMessage::Prepare { attempt, entry, .. } => (Some(entry.index.0), Some(attempt.0)),
        PeerMessage::Vote { attempt, index, .. }
        | PeerMessage::Commit { attempt, index, .. }
        | PeerMessage::Committed { attempt, index, .. } => (Some(index.0), Some(attempt.0)),
        _ => (None, None), // No other message is about one slot.
    }
}

fn milliseconds(span: &str) -> Result<u64, String> {
    let unit = span.trim_start_matches(|c: char| c.is_ascii_digit());
    let number: u64 = span[..span.len() - unit.len()]
        .parse()
        .map_err(|_| format!("{span} is not a duration such as 500ms, 2s or 1h"))?;
    match unit {
        "ms" => Ok(number),
        "s" => Ok(number * 1_000),
        "h" => Ok(number * 3_600_000),
        _ => Err(format!("{span} is not a duration such as 500ms, 2s or 1h")),
    }
}
