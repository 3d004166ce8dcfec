//! A short, deterministic log of release 1, with every kind of batch and operation. `main.rs` stores it.

use lockstep_protocol::change::{Cause, Course, Decision, Fault, Leave, Reason, Sign};
use lockstep_protocol::ids::{
    Address, Attempt, Ballot, ClusterId, Hash, Incarnation, Index, NodeId, Timestamp, ViewNumber, Voter, WitnessName,
};
use lockstep_protocol::log::{Batch, Entry, LogRecord};
use lockstep_protocol::operation::{Action, ChannelName, KeyOwner, LoggedOperation, Operation, STARS_MAX, Text};
use lockstep_protocol::view::{Seat, View};

const BEGIN_US: u64 = 1_700_000_000_000_000;
const STEP_US: u64 = 1_000_003;
const HOUR_US: u64 = 3_600_000_000;

/// The log so far, and the clocks.
pub struct History {
    pub records: Vec<LogRecord>,
    view: View,
    now: Timestamp,
    keys_at: Timestamp,
}

/// An operation: user, key, channel, action.
type Write = (&'static str, String, &'static str, Action);

pub fn write(user: &'static str, key: &str, channel: &'static str, action: Action) -> Write {
    (user, key.to_owned(), channel, action)
}

pub fn name(channel: &str) -> ChannelName {
    ChannelName::new(channel).expect("a channel's name")
}

pub fn post(channel: &str, text: &str) -> Action {
    Action::Post { channel: name(channel), text: Text::new(text).expect("a text"), create_channel: true }
}

pub fn witness(name: &str) -> Voter {
    Voter::Witness(WitnessName::new(name))
}

pub fn node(id: u32) -> Voter {
    Voter::Replica(NodeId(id))
}

pub fn seat(number: u64) -> Seat {
    Seat { incarnation: Incarnation(1_000 + number), address: Address::new(&format!("10.0.0.{number}:7070")) }
}

/// From view 3 on, node 2 has a new disk.
pub fn view(number: u64, primary: u32, replicas: &[u32], witnesses: &[&str], reasons: Vec<Reason>) -> View {
    let replica = |id: u32| {
        let wiped = if id == 2 && number >= 3 { 50 } else { 0 };
        let incarnation = Incarnation(1_000 + u64::from(id) + wiped);
        (NodeId(id), Seat { incarnation, ..seat(id.into()) })
    };
    let voting = |(place, name): (usize, &&str)| (WitnessName::new(name), seat(10 + place as u64));
    View {
        cluster: ClusterId(0x0123_4567_89ab_cdef_0123_4567_89ab_cdef),
        number: ViewNumber(number),
        primary: NodeId(primary),
        replicas: replicas.iter().copied().map(replica).collect(),
        witnesses: witnesses.iter().enumerate().map(voting).collect(),
        cause: Cause::new(Timestamp(BEGIN_US + number), NodeId(primary), reasons).into(),
    }
}

pub fn course(view: u64, decider: u32, stall_ms: Option<u64>) -> Course {
    let decision = Decision {
        ballot: Ballot { round: view, node: NodeId(decider) },
        votes: 5,
        promised: [node(1), node(decider), witness("gateway-1")].into(),
        accepted: [node(decider), witness("gateway-1")].into(),
        suspect_ms: 1_000,
        trial_ms: 3,
        promise_ms: 200,
        accept_ms: 7,
        stalled_ms: 1_210,
    };
    Course { view: ViewNumber(view), decision: Some(decision), finish_ms: 4, serve_ms: 2, stall_ms }
}

impl History {
    pub fn new() -> Self {
        let view = view(1, 3, &[1, 2, 3], &[], vec![Reason::Founded]);
        Self { records: Vec::new(), view, now: Timestamp(BEGIN_US), keys_at: Timestamp(0) }
    }

    fn enter(&mut self, batch: Batch) {
        let last = self.records.last().map(|record| (record.entry.index, record.entry.hash));
        let (before, hash) = last.unwrap_or((Index(0), Hash::default()));
        let entry = Entry::new(before.next(), hash, batch).into();
        let attempt = Attempt(1 + before.0 % 3);
        self.records.push(LogRecord { entry, view: self.view.number, attempt, commit_index: before });
    }

    fn enter_view(&mut self, view: View) {
        self.view = view.clone();
        self.enter(Batch::View(view));
    }

    /// One entry of operations; returns their instants.
    fn write(&mut self, writes: Vec<Write>) -> Vec<Timestamp> {
        self.keys_at = Timestamp(self.keys_at.0 + STEP_US);
        let operations: Vec<_> = writes.into_iter().map(|write| self.log(write)).collect();
        let instants = operations.iter().map(|logged| logged.at).collect();
        let expire_keys_before = Timestamp(self.keys_at.0.saturating_sub(24 * HOUR_US));
        self.enter(Batch::Operations { operations, keys_at: self.keys_at, expire_keys_before });
        instants
    }

    fn log(&mut self, (user, key, channel, action): Write) -> LoggedOperation {
        self.now = Timestamp(self.now.0 + STEP_US);
        let owner = KeyOwner::new(user, &key).expect("a key and its owner");
        LoggedOperation { operation: Operation { owner, action }, channel: name(channel), at: self.now }
    }

    fn abort(&mut self, owners: &[(&str, &str)]) {
        self.keys_at = Timestamp(self.keys_at.0 + STEP_US);
        let owner = |(user, key): &(&str, &str)| (KeyOwner::new(user, key).expect("a key"), self.now);
        let keys = owners.iter().map(owner).collect();
        self.enter(Batch::Abort { keys, keys_at: self.keys_at });
    }

    /// The first days: channels, messages, stars, a node that fails and comes back with an empty disk.
    pub fn first_days(&mut self) {
        self.enter_view(self.view.clone());
        self.enter(Batch::Courses(vec![Course { decision: None, ..course(1, 3, None) }]));
        self.write(vec![write("ada", "create", "general", Action::CreateChannel { channel: name("general") })]);
        self.write(vec![write("bob", "create", "general", Action::CreateChannel { channel: name("general") })]);
        let first = self.write(vec![
            write("ada", "018bcfe5-6800-7000-8000-000000000001", "general", post("general", "Hello, all")),
            write(
                "bob",
                "018bcfe5-6801-7000-8000-000000000002",
                "random",
                post("random", "\u{1f600} \"quoted\"\n\ttab \\ \u{0} end"),
            ),
            write("ada", "long", "general", post("general", &"A long text. ".repeat(400))),
            write("eve!", "1", "general", post("general", "x")),
        ]);
        let star = |user, key: &str, id| write(user, key, "general", Action::Star { id });
        self.write(vec![star("bob", "star", first[0]), star("ada", "star", first[0])]);
        self.write(vec![star("bob", "again", first[0]), star("bob", "other", first[2])]);
        let unstar = Action::Unstar { id: first[0] };
        self.write(vec![write("bob", "unstar", "general", unstar.clone()), write("eve!", "unstar", "general", unstar)]);
        self.write(vec![star("bob", "anew", first[0])]);
        self.abort(&[("ada", "lost"), ("bob", "018bcfe5-6802-7000-8000-000000000003")]);
        let fault = Fault::Slow { ms: 2_000 };
        self.enter_view(view(2, 3, &[1, 3], &["gateway-1"], vec![Reason::SetOffline { voter: node(2), fault }]));
        self.enter(Batch::Courses(vec![course(2, 3, Some(41))]));
        let joined = vec![Reason::NodeJoined { node: NodeId(2) }];
        self.enter_view(view(3, 3, &[1, 2, 3], &["gateway-1", "gateway-2"], joined));
    }

    /// The next day: a lost primary, expired keys, a reused key, a removed node, and a second segment of messages.
    pub fn next_day(&mut self) {
        let mut lost = view(4, 2, &[1, 2], &["gateway-1"], vec![Reason::PrimaryLost { primary: NodeId(3) }]);
        let cause = std::sync::Arc::make_mut(&mut lost.cause);
        cause.seen = vec![(node(2), Sign::Reset), (witness("gateway-1"), Sign::Silent { ms: 3_000 })];
        cause.unheard = [witness("gateway-2")].into();
        self.enter_view(lost);
        self.enter(Batch::Courses(vec![course(3, 3, Some(12)), course(4, 2, Some(1_219))]));
        self.enter(Batch::Remove(node(3)));
        let gone = Reason::Left { voter: witness("gateway-1"), why: Leave::Removed };
        self.enter_view(view(5, 2, &[1, 2], &[], vec![gone]));
        self.keys_at = Timestamp(self.keys_at.0 + 25 * HOUR_US);
        let many = (0..70).map(|n| {
            write(
                "bob",
                &format!("many-{n}"),
                ["busy", "general"][n % 2],
                post(["busy", "general"][n % 2], &format!("message {n}")),
            )
        });
        self.write(many.collect());
        self.write(vec![write("ada", "create", "random", post("random", "The key `create` is free again"))]);
        self.write(vec![write("ada", "after", "busy", post("busy", "In the second chapter"))]);
    }

    /// A message gets all the stars that it can have, and one more, which release 1 aborts.
    pub fn stars_without_room(&mut self) {
        let id = self.write(vec![write("ada", "famous", "random", post("random", "Famous"))])[0];
        let star = |n: usize| {
            let (_, key, channel, action) = write("", &format!("{n}"), "random", Action::Star { id });
            (&*format!("u{n}").leak(), key, channel, action)
        };
        self.write((0..=STARS_MAX).map(star).collect());
    }
}
