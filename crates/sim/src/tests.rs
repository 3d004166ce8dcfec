//! Tests that the checker refuses forged histories for the right reason, and that runs are deterministic.

use super::checker::{Asked, Checker};
use super::coverage::Case;
use super::plan::{Fault, Plan, Shape};
use super::trace::{Trace, Verbosity};
use super::world::World;
use lockstep_chat::{Action, ChannelName, Found, Message, Outcome, Page, Post, Query, ReadHistory, Text, UserName};
use lockstep_protocol::change::Cause;
use lockstep_protocol::ids::{Address, Attempt, ClusterId, Hash, Incarnation, Index, NodeId, Timestamp, ViewNumber};
use lockstep_protocol::invariant::{Checked, Invariant};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::machine::Timing;
use lockstep_protocol::operation::{Answer, LoggedOperation, Operation, OperationError, Receipt, ScopedKey};
use lockstep_protocol::page::Messages;
use lockstep_protocol::storage::PaxosState;
use lockstep_protocol::view::{Seat, View};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

fn channel() -> ChannelName {
    ChannelName::new("general").expect("valid")
}

fn post(key: &str) -> Operation {
    let owner = ScopedKey::new("ada", key).expect("valid");
    let action = Action::Post(Post { channel: channel(), text: Text::new(key).expect("valid"), create_channel: true });
    Operation::new(owner, action)
}

fn message(key: &str, at: u64) -> Message {
    Message {
        id: Timestamp(at),
        channel: channel(),
        user: UserName::new("ada").expect("valid"),
        text: Text::new(key).expect("valid"),
        starred_by: Vec::new(),
    }
}

fn history() -> Query {
    let page = Page { limit: 10, before: None, after: None, ascending: true };
    Query::History(ReadHistory { channel: channel(), page })
}

fn found(messages: Vec<Message>) -> Found {
    Found::Messages { messages: Messages::of(channel(), &messages), has_more: false }
}

/// Builds a history step by step, in one view with one replica.
struct Forger {
    checker: Checker,
    end: (Index, Hash),
    attempts: u64,
}

impl Forger {
    fn new() -> Self {
        let mut checker = Checker::default();
        let seat = Seat { incarnation: Incarnation(1), address: Address::new("node-1") };
        let view = View {
            cluster: ClusterId(1),
            number: ViewNumber(1),
            primary: NodeId(1),
            replicas: BTreeMap::from([(NodeId(1), seat)]),
            witnesses: BTreeMap::new(),
            cause: Cause::new(Timestamp(0), NodeId(1), Vec::new()).into(),
        };
        checker.view(&view, &Timing::default()).expect("the first");
        Self { checker, end: (Index(0), Hash::default()), attempts: 0 }
    }

    fn receipt(index: u64) -> Receipt {
        Receipt { view: ViewNumber(1), index: Index(index), copies: 1 }
    }

    fn decide(&mut self, batch: Batch) -> Checked {
        let entry = Arc::new(Entry::new(self.end.0.next(), self.end.1, batch));
        self.attempts += 1;
        let slot = (ViewNumber(1), Attempt(self.attempts));
        self.checker.prepared(slot.0, slot.1, &entry)?;
        self.checker.decided(slot, entry.index, entry.hash)?;
        self.end = (entry.index, entry.hash);
        Ok(())
    }

    fn write(&mut self, operation: &Operation, at: u64) -> Checked {
        let logged = LoggedOperation { operation: operation.clone(), channel: channel(), at: Timestamp(at) };
        self.decide(Batch::Operations {
            operations: vec![logged],
            keys_at: Timestamp(at),
            expire_keys_before: Timestamp(0),
        })
    }

    fn abort(&mut self, operation: &Operation, at: u64) -> Checked {
        self.decide(Batch::Abort { keys: vec![(operation.owner.clone(), Timestamp(at))], keys_at: Timestamp(at) })
    }

    fn came(&mut self, operation: &Operation) -> Asked {
        self.checker.write_came(operation, false)
    }

    fn told(&mut self, asked: &Asked, message: Message, index: u64) -> Checked {
        self.checker.answered(asked, &Answer::Written(Outcome::Message(message), Self::receipt(index)))
    }

    /// A post that came, was decided and was acknowledged.
    fn posted(&mut self, key: &str, at: u64) {
        let asked = self.came(&post(key));
        self.write(&post(key), at).expect("lawful");
        let index = self.end.0.0;
        self.told(&asked, message(key, at), index).expect("lawful");
    }
}

fn rule(checked: Checked) -> Option<Invariant> {
    checked.err().map(|violation| violation.rule)
}

#[test]
fn a_lawful_history_passes() {
    let mut forger = Forger::new();
    forger.posted("a", 1);
    let asked = forger.checker.read_came(&history());
    forger.posted("b", 2);
    for (index, messages) in [(1, vec![message("a", 1)]), (2, vec![message("a", 1), message("b", 2)])] {
        let answer = Answer::Read(found(messages), Forger::receipt(index));
        assert_eq!(forger.checker.answered(&asked, &answer), Ok(()), "a read may see what came while it waited");
    }
    assert_eq!(forger.checker.acknowledged, 2);
}

#[test]
fn s1_an_acknowledged_write_that_nobody_decided_is_lost() {
    let mut forger = Forger::new();
    let asked = forger.came(&post("a"));
    assert_eq!(rule(forger.told(&asked, message("a", 1), 1)), Some(Invariant::Lost));
}

#[test]
fn s2_a_read_that_misses_a_confirmed_write_is_stale() {
    let mut forger = Forger::new();
    forger.posted("a", 1);
    forger.posted("b", 2);
    let asked = forger.checker.read_came(&history());
    let old = Answer::Read(found(vec![message("a", 1)]), Forger::receipt(1));
    assert_eq!(rule(forger.checker.answered(&asked, &old)), Some(Invariant::Stale));
    let not_found = Answer::Failed(OperationError::ChannelNotFound { channel: channel() });
    assert_eq!(rule(forger.checker.answered(&asked, &not_found)), Some(Invariant::Stale));
}

#[test]
fn s2_a_later_read_must_not_show_an_older_state() {
    let mut forger = Forger::new();
    let first = forger.checker.read_came(&history());
    let _pending = forger.came(&post("a"));
    forger.write(&post("a"), 1).expect("lawful");
    let seen = Answer::Read(found(vec![message("a", 1)]), Forger::receipt(1));
    assert_eq!(forger.checker.answered(&first, &seen), Ok(()));
    let second = forger.checker.read_came(&history());
    let not_found = Answer::Failed(OperationError::ChannelNotFound { channel: channel() });
    assert_eq!(rule(forger.checker.answered(&second, &not_found)), Some(Invariant::Stale));
}

#[test]
fn s2_a_read_that_does_not_show_its_index_is_wrong() {
    let mut forger = Forger::new();
    forger.posted("a", 1);
    forger.posted("b", 2);
    let asked = forger.checker.read_came(&history());
    let reordered = found(vec![message("b", 2), message("a", 1)]);
    let answer = Answer::Read(reordered, Forger::receipt(2));
    assert_eq!(rule(forger.checker.answered(&asked, &answer)), Some(Invariant::WrongAnswer));
    let lost = Answer::Read(found(vec![message("b", 2)]), Forger::receipt(2));
    assert_eq!(rule(forger.checker.answered(&asked, &lost)), Some(Invariant::WrongAnswer));
}

#[test]
fn s2_a_write_must_not_be_ordered_before_a_confirmed_write() {
    let mut forger = Forger::new();
    forger.posted("a", 1);
    let _asked = forger.came(&post("b"));
    let early =
        Arc::new(Entry::new(Index(1), Hash::default(), Batch::Abort { keys: Vec::new(), keys_at: Timestamp(0) }));
    let slot = (ViewNumber(1), Attempt(99));
    forger.checker.prepared(slot.0, slot.1, &early).expect("only asked");
    assert_eq!(rule(forger.checker.decided(slot, early.index, early.hash).map(drop)), Some(Invariant::Diverged));
    assert_eq!(rule(forger.write(&post("b"), 1)), Some(Invariant::WrongAnswer), "R-3: its instant is not later");
}

#[test]
fn s2_a_completed_request_is_ordered_before_later_requests() {
    let mut forger = Forger::new();
    let first = forger.came(&post("a"));
    forger.write(&post("a"), 1).expect("lawful");
    forger.posted("b", 2);
    forger.told(&first, message("a", 1), 1).expect("lawful");
    assert_eq!(forger.checker.floor, Index(2), "a late answer does not lower the floor");
    forger.checker.floor = Index(3);
    forger.came(&post("c"));
    assert_eq!(rule(forger.write(&post("c"), 3)), Some(Invariant::Stale));
}

#[test]
fn section_4_an_attempt_names_one_entry() {
    let mut checker = Checker::default();
    let entry = |version| Arc::new(Entry::new(Index(1), Hash::default(), Batch::Upgrade(version)));
    assert_eq!(checker.prepared(ViewNumber(1), Attempt(1), &entry(1)), Ok(()));
    assert_eq!(checker.prepared(ViewNumber(1), Attempt(1), &entry(1)), Ok(()));
    assert_eq!(rule(checker.prepared(ViewNumber(1), Attempt(1), &entry(2))), Some(Invariant::TwoContents));
    assert_eq!(checker.prepared(ViewNumber(1), Attempt(2), &entry(2)), Ok(()));
}

#[test]
fn s3_a_key_takes_effect_once() {
    let mut forger = Forger::new();
    forger.posted("a", 1);
    let _again = forger.came(&post("a"));
    assert_eq!(rule(forger.write(&post("a"), 2)), Some(Invariant::Twice));
}

#[test]
fn s4_an_aborted_write_never_takes_effect() {
    let mut forger = Forger::new();
    let asked = forger.came(&post("a"));
    forger.abort(&post("a"), 1).expect("lawful");
    assert_eq!(forger.checker.answered(&asked, &Answer::Failed(OperationError::Aborted)), Ok(()));
    assert_eq!(rule(forger.write(&post("a"), 2)), Some(Invariant::Resurrected));
}

#[test]
fn s4_the_answer_aborted_needs_a_decided_abort() {
    let mut forger = Forger::new();
    let asked = forger.came(&post("a"));
    let aborted = Answer::Failed(OperationError::Aborted);
    assert_eq!(rule(forger.checker.answered(&asked, &aborted)), Some(Invariant::Resurrected));
    forger.write(&post("a"), 1).expect("lawful");
    assert_eq!(rule(forger.checker.answered(&asked, &aborted)), Some(Invariant::Resurrected));
}

#[test]
fn r10_a_write_never_takes_effect_if_every_copy_was_refused() {
    let mut forger = Forger::new();
    let asked = forger.came(&post("a"));
    assert_eq!(forger.checker.answered(&asked, &Answer::Failed(OperationError::Overloaded)), Ok(()));
    assert_eq!(rule(forger.write(&post("a"), 1)), Some(Invariant::Resurrected));
    let mut forger = Forger::new();
    let (asked, _another_copy) = (forger.came(&post("a")), forger.came(&post("a")));
    assert_eq!(forger.checker.answered(&asked, &Answer::Failed(OperationError::Overloaded)), Ok(()));
    assert_eq!(forger.write(&post("a"), 1), Ok(()), "the other copy may have done it");
}

#[test]
fn a_logged_write_needs_a_request() {
    let mut forger = Forger::new();
    assert_eq!(rule(forger.write(&post("a"), 1)), Some(Invariant::Unasked));
}

#[test]
fn an_answer_says_what_the_write_did() {
    let mut forger = Forger::new();
    let asked = forger.came(&post("a"));
    forger.write(&post("a"), 1).expect("lawful");
    assert_eq!(rule(forger.told(&asked, message("a", 7), 1)), Some(Invariant::WrongAnswer));
    assert_eq!(
        rule(forger.told(&asked, message("a", 1), 2)),
        Some(Invariant::WrongAnswer),
        "its receipt is of the future"
    );
    assert_eq!(forger.told(&asked, message("a", 1), 1), Ok(()));
}

fn told(seed: u64) -> (super::Report, Vec<String>) {
    let lines = Rc::new(RefCell::new(Vec::new()));
    let sink = Rc::clone(&lines);
    let trace = Trace::To(Verbosity::Full, Box::new(move |_, line| sink.borrow_mut().push(line.to_owned())));
    let report = super::run_plan(Plan::new(seed, Shape::default()), trace);
    (report, lines.take())
}

#[test]
fn one_seed_is_one_run_bit_for_bit() {
    for seed in 0..5 {
        let (report, lines) = told(seed);
        assert_eq!((report.clone(), lines), told(seed));
        assert_eq!(report, super::run(seed, Shape::default()), "whether it is told changes nothing");
    }
}

#[test]
fn two_newcomers_that_lose_their_disks_cost_the_next_view_no_quorum() {
    // A next view may be decided but still unknown. If it adds two nodes and drops one, wiping both newcomers costs its
    // quorum. So only one unlisted node may lose its disk in each view.
    let drawn = Plan::new(2, Shape { data: Some(4), witnesses: Some(0), ..Shape::default() });
    let mut world = World::new(Plan { seeds: 2, has_view: true, ..drawn }, Trace::Off);
    let replicas = (0..2).filter_map(|place| {
        Some((world.nodes[place].me.voter.node()?, lockstep_protocol::view::Seat::of(&world.nodes[place].me)))
    });
    let replicas: BTreeMap<_, _> = replicas.collect();
    let cause = Cause::new(Timestamp(0), NodeId(2), Vec::new());
    let mut lost = Vec::new();
    for (number, node) in [(1, 2), (1, 3), (2, 3)] {
        let number = ViewNumber(number);
        let (replicas, witnesses) = (replicas.clone(), BTreeMap::new());
        let view = View {
            cluster: ClusterId(1),
            number,
            primary: NodeId(2),
            replicas,
            witnesses,
            cause: cause.clone().into(),
        };
        world.checker.view(&view, &Timing::default()).expect("lawful");
        for seed in &mut world.nodes[..2] {
            let vote = PaxosState { view: view.clone(), promised: None, accepted: None };
            seed.mirror.vote = Some(vote);
        }
        world.fault(Fault::Wipe { node, away_us: 0 }).expect("lawful");
        lost.push(world.coverage.count(Case::LostDisks));
    }
    assert_eq!(lost, [1, 1, 2]);
}
