//! Reads, tested as sequences of inputs and effects.

use super::*;
use crate::change::Cause;
use crate::ids::{Address, Ballot, ClusterId, Incarnation, NodeId, Timestamp, WitnessName};
use crate::machine::{Effect, Limits, Timing};
use crate::testing::observed;
use crate::view::Seat;
use lockstep_chat::{ChannelName, Page, ReadHistory};

fn peer(id: u32) -> Peer {
    Peer {
        voter: Voter::Replica(NodeId(id)),
        incarnation: Incarnation(id.into()),
        address: Address::new(&format!("n{id}")),
    }
}

fn witness(name: &str) -> Peer {
    Peer { voter: Voter::Witness(WitnessName::new(name)), incarnation: Incarnation(7), address: Address::new(name) }
}

fn view(number: u64, primary: u32, replicas: &[u32], witnesses: &[&str]) -> Arc<View> {
    let seat = |peer: Peer| Seat { incarnation: peer.incarnation, address: peer.address };
    Arc::new(View {
        cluster: ClusterId(1),
        number: ViewNumber(number),
        primary: NodeId(primary),
        replicas: replicas.iter().map(|id| (NodeId(*id), seat(peer(*id)))).collect(),
        witnesses: witnesses.iter().map(|name| (WitnessName::new(name), seat(witness(name)))).collect(),
        cause: Cause::new(Timestamp(0), NodeId(1), Vec::new()).into(),
    })
}

fn setup(me: u32) -> Setup {
    let limits = Limits { queue_ops_max: 4, ..Limits::default() };
    Setup { me: peer(me), seeds: Vec::new(), timing: Timing::default(), limits, seed: 1 }
}

fn at(ms: u64) -> Now {
    Now { elapsed: Millis(ms), wall: Timestamp(0) }
}

fn name(text: &str) -> ChannelName {
    ChannelName::new(text).expect("a name")
}

fn history(text: &str) -> Query {
    Query::History(ReadHistory {
        channel: name(text),
        page: Page { limit: 10, before: None, after: None, ascending: false },
    })
}

fn found() -> Found {
    Found::Channels { channels: Vec::new(), has_more: false }
}

/// One line for each effect.
fn lines(effects: Effects) -> Vec<String> {
    effects
        .into_iter()
        .map(|effect| match effect {
            Effect::Send { to, message: PeerMessage::Confirm { view, round } } => {
                format!("confirm {to} view {view} round {round}")
            }
            Effect::Tell(Note::ChangeView { view, reasons }) if matches!(reasons[..], [Reason::Unfinished { .. }]) => {
                format!("end view {view}")
            }
            Effect::Storage(StorageRequest::Query { request, .. }) => format!("query {request}"),
            Effect::Answer { request, answer: Answer::Read(_, receipt) } => {
                format!("answer {request}: read at {} in view {}, {}", receipt.index, receipt.view, receipt.copies)
            }
            Effect::Answer { request, answer: Answer::Failed(OperationError::NotPrimary { view, primary }) } => {
                let primary = primary.map_or("nobody".to_owned(), |id| id.to_string());
                format!("answer {request}: not primary of {view}, ask {primary}")
            }
            Effect::Answer { request, answer: Answer::Failed(error) } => format!("answer {request}: {error}"),
            other => panic!("unexpected {other:?}"),
        })
        .collect()
}

struct Story(Reads);

impl Story {
    /// Node 3 serves in `view`.
    fn serving(view: &Arc<View>) -> Self {
        let mut story = Self(Reads::new(&setup(3)));
        assert!(story.hears(0, Input::Note(Note::ViewChanged { view: view.clone() })).is_empty());
        assert!(story.hears(0, Input::Note(Note::Serving { view: view.number })).is_empty());
        story
    }

    fn hears(&mut self, ms: u64, input: Input) -> Vec<String> {
        lines(self.0.step(at(ms), input))
    }

    fn tick(&mut self, ms: u64) -> Vec<String> {
        assert!(self.0.deadline().is_some_and(|deadline| deadline.0 <= ms), "{:?}", self.0.deadline());
        lines(self.0.tick(at(ms)))
    }

    fn read(&mut self, ms: u64, request: u64, query: Query) -> Vec<String> {
        self.hears(ms, Input::Reads(vec![(RequestId(request), query)]))
    }

    fn says(&mut self, ms: u64, from: Peer, round: u64, refusal: Option<Refusal>) -> Vec<String> {
        self.hears(ms, Input::Peer(from, PeerMessage::Confirmed { view: ViewNumber(5), round, refusal }))
    }

    fn queried(&mut self, ms: u64, request: u64) -> Vec<String> {
        self.hears(
            ms,
            Input::Storage(StorageEvent::Queried { request: RequestId(request), found: Ok(found()), index: Index(42) }),
        )
    }

    fn waiting(&self) -> u64 {
        observed(|status| self.0.observe(status)).reads_waiting
    }
}

const NONE: [&str; 0] = [];

#[test]
fn section_6_a_read_takes_no_lock_and_is_confirmed_before_it_is_answered() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &[]));
    assert_eq!(
        story.read(10, 1, history("a")),
        ["confirm n1 view 5 round 1", "confirm n2 view 5 round 1", "confirm n3 view 5 round 1"]
    );
    assert_eq!(story.says(12, peer(1), 1, None), NONE);
    assert_eq!(story.says(13, peer(3), 1, None), ["query 1"]);
    assert_eq!(story.says(14, peer(2), 1, None), NONE, "late");
    assert_eq!(story.queried(15, 1), ["answer 1: read at 42 in view 5, 0"]);
    assert_eq!(story.queried(16, 1), NONE, "told twice");
    assert_eq!((story.waiting(), story.0.deadline()), (0, None));
}

#[test]
fn section_6_the_reads_of_a_batch_share_a_confirmation_and_a_later_read_does_not() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    let batch = vec![(RequestId(1), history("a")), (RequestId(2), history("b"))];

    assert_eq!(story.hears(0, Input::Reads(batch)), ["confirm n3 view 5 round 1"]);
    assert_eq!(story.read(0, 3, history("c")), NONE);
    assert_eq!(story.says(1, peer(3), 1, None), ["query 1", "query 2", "confirm n3 view 5 round 2"]);
}

#[test]
fn section_6_a_quorum_without_the_primary_itself_confirms_nothing() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &["w"]));
    assert_eq!(story.read(0, 1, history("a")).len(), 4);
    assert_eq!(story.says(1, peer(1), 1, None), NONE);
    assert_eq!(story.says(1, peer(2), 1, None), NONE);
    assert_eq!(story.says(1, witness("w"), 1, None), NONE, "three of four, and not the primary");
    assert_eq!(story.says(2, peer(3), 1, None), ["query 1"]);
}

#[test]
fn section_6_alone_its_own_replica_is_the_quorum() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    assert_eq!(story.read(0, 1, history("a")), ["confirm n3 view 5 round 1"]);
    assert_eq!(story.says(0, peer(3), 1, None), ["query 1"]);
}

#[test]
fn section_11_an_answer_counts_for_its_view_round_and_voter_only() {
    let mut story = Story::serving(&view(5, 3, &[2, 3], &[]));
    story.read(0, 1, history("a"));
    assert_eq!(story.says(0, peer(3), 2, None), NONE, "a round that never was");
    let other = Input::Peer(peer(3), PeerMessage::Confirmed { view: ViewNumber(4), round: 1, refusal: None });
    assert_eq!(story.hears(0, other), NONE, "another view");
    let wiped = Peer { incarnation: Incarnation(99), ..peer(3) };
    assert_eq!(story.says(0, wiped, 1, None), NONE, "another disk");
    assert_eq!(story.says(0, peer(9), 1, None), NONE, "no voter");
    assert_eq!(story.says(0, peer(3), 1, None), ["query 1"], "exactly half, with the primary");
}

#[test]
fn section_6_confirm_is_repeated_to_voters_that_have_not_answered() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &[]));
    story.read(0, 1, history("a"));
    story.says(1, peer(3), 1, None);
    assert_eq!(story.tick(300), ["confirm n1 view 5 round 1", "confirm n2 view 5 round 1"]);
    assert_eq!(story.says(301, peer(2), 1, Some(Refusal::StaleView)), NONE);
    assert_eq!(story.tick(600), ["confirm n1 view 5 round 1"]);
    assert_eq!(lines(story.0.tick(at(601))), NONE, "too early");
}

/// Runs a read that the voters in `yes` confirm first. Returns the `Confirm` messages that it sent.
fn asked(story: &mut Story, ms: u64, request: u64, yes: &[Peer]) -> Vec<String> {
    let asked = story.read(ms, request, history("a"));
    for from in yes {
        story.says(ms, from.clone(), request, None);
    }
    story.queried(ms, request);
    asked
}

#[test]
fn section_6_the_quickest_quorum_is_asked_first_and_everybody_after_a_while() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &["v", "w"]));
    assert_eq!(asked(&mut story, 0, 1, &[peer(2), witness("w"), peer(3)]).len(), 5);
    let quickest = ["confirm n2 view 5 round 2", "confirm n3 view 5 round 2", "confirm w view 5 round 2"];
    assert_eq!(asked(&mut story, 999, 2, &[peer(2), witness("w"), peer(3)]), quickest);
    assert_eq!(asked(&mut story, 1_000, 3, &[]).len(), 5, "others may be quicker by now");
}

#[test]
fn section_6_everybody_is_asked_once_one_of_the_quickest_is_late_or_refuses() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &["v", "w"]));
    asked(&mut story, 0, 1, &[peer(2), witness("w"), peer(3)]);
    assert_eq!(asked(&mut story, 10, 2, &[witness("w"), peer(3)]).len(), 3);
    let others = ["confirm n1 view 5 round 2", "confirm n2 view 5 round 2", "confirm v view 5 round 2"];
    assert_eq!(story.tick(110), others);
    assert_eq!(story.says(111, peer(1), 2, None), ["query 2"]);
    story.queried(111, 2);

    let quickest = ["confirm n1 view 5 round 3", "confirm n3 view 5 round 3", "confirm w view 5 round 3"];
    assert_eq!(asked(&mut story, 112, 3, &[witness("w"), peer(3)]), quickest);
    let others = ["confirm n2 view 5 round 3", "confirm v view 5 round 3"];
    assert_eq!(story.says(113, peer(1), 3, Some(Refusal::StaleView)), others);
    assert_eq!(story.says(114, witness("v"), 3, None), ["query 3"]);
}

#[test]
fn r5_accepted_has_the_half_decided_view_brought_to_its_end_once() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &[]));
    let accepted = Some(Refusal::Accepted(Ballot { round: 1, node: NodeId(2) }));
    story.read(0, 1, history("a"));
    assert_eq!(story.says(0, peer(2), 1, accepted.clone()), ["end view 5"]);
    assert_eq!(story.says(0, peer(1), 1, accepted), NONE, "once a view");
    assert_eq!(story.says(0, peer(3), 1, None), NONE, "no quorum");
    let changed = story.hears(5, Input::Note(Note::ViewChanged { view: view(6, 3, &[1, 2, 3], &[]) }));
    assert_eq!(changed, ["answer 1: not primary of 6, ask nobody"]);
}

#[test]
fn section_6_accepted_by_a_minority_does_not_hinder_the_others() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &[]));
    story.read(0, 1, history("a"));
    story.says(0, peer(2), 1, Some(Refusal::Accepted(Ballot { round: 1, node: NodeId(2) })));
    story.says(0, peer(3), 1, None);
    assert_eq!(story.says(0, peer(1), 1, None), ["query 1"]);
}

#[test]
fn section_6_a_node_that_does_not_serve_names_the_primary() {
    let mut story = Story(Reads::new(&setup(3)));
    assert_eq!(story.read(0, 1, history("a")), ["answer 1: not primary of 0, ask nobody"]);
    story.hears(0, Input::Note(Note::ViewChanged { view: view(5, 2, &[2, 3], &[]) }));
    assert_eq!(story.read(0, 2, history("a")), ["answer 2: not primary of 5, ask 2"]);
    story.hears(0, Input::Note(Note::Serving { view: ViewNumber(5) }));
    assert_eq!(story.read(0, 3, history("a")), ["answer 3: not primary of 5, ask 2"], "a note of another life");
    story.hears(0, Input::Note(Note::ViewChanged { view: view(6, 3, &[2, 3], &[]) }));
    assert_eq!(story.read(0, 4, history("a")), ["answer 4: not primary of 6, ask nobody"], "named, not serving yet");
    let late = Input::Note(Note::AnswerWhenConfirmed {
        request: RequestId(5),
        answer: Answer::Failed(OperationError::Aborted),
    });
    assert_eq!(story.hears(0, late), ["answer 5: not primary of 6, ask nobody"]);
}

#[test]
fn r10_a_primary_that_stops_serving_answers_not_primary() {
    let mut story = Story::serving(&view(5, 3, &[2, 3], &[]));
    story.read(0, 1, history("a"));
    assert_eq!(
        story.hears(1, Input::Note(Note::NotServing { view: ViewNumber(4), can_lead: false })),
        NONE,
        "an older one"
    );
    let told = story.hears(1, Input::Note(Note::NotServing { view: ViewNumber(5), can_lead: false }));
    assert_eq!(told, ["answer 1: not primary of 5, ask nobody"]);
    assert_eq!(story.read(2, 2, history("a")), ["answer 2: not primary of 5, ask nobody"]);
}

#[test]
fn section_6_an_error_of_the_store_is_an_answer() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    story.read(0, 1, history("a"));
    story.says(0, peer(3), 1, None);
    let found = Err(OperationError::ChannelNotFound { channel: name("a") });
    let told = story.hears(0, Input::Storage(StorageEvent::Queried { request: RequestId(1), found, index: Index(1) }));
    assert_eq!(told, ["answer 1: there is no channel a"]);
}

#[test]
fn r2_an_answer_from_the_store_waits_for_a_confirmation_that_begins_later() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    story.read(0, 1, history("a"));
    let answer = Answer::Failed(OperationError::KeyReused);
    assert_eq!(story.hears(0, Input::Note(Note::AnswerWhenConfirmed { request: RequestId(2), answer })), NONE);
    assert_eq!(story.says(0, peer(3), 1, None), ["query 1", "confirm n3 view 5 round 2"]);
    let told = story.says(0, peer(3), 2, None);
    assert_eq!(told, ["answer 2: this idempotency key was used for a different request"]);
}

#[test]
fn section_6_a_primary_that_is_a_quorum_by_itself_asks_no_other_voter() {
    let mut story = Story::serving(&view(5, 3, &[2, 3], &[]));
    assert_eq!(story.read(0, 1, history("a")), ["confirm n3 view 5 round 1"]);
}

#[test]
fn section_6_too_many_reads_are_refused() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    for n in 1..=4 {
        story.read(0, n, history("a"));
    }
    assert_eq!(story.read(0, 5, history("a")), ["answer 5: overloaded: too many requests wait"]);
    assert_eq!(story.waiting(), 4);
}

#[test]
fn section_11_a_late_older_view_changes_nothing() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    story.read(0, 1, history("a"));
    assert_eq!(story.hears(0, Input::Note(Note::ViewChanged { view: view(4, 2, &[2, 3], &[]) })), NONE);
    assert_eq!(story.hears(0, Input::Note(Note::ViewChanged { view: view(5, 3, &[3], &[]) })), NONE);
    assert_eq!(story.says(0, peer(3), 1, None), ["query 1"]);
}

#[test]
fn r5_a_half_decided_view_is_asked_about_again_after_a_while_and_in_a_later_view_at_once() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &[]));
    let accepted = || Some(Refusal::Accepted(Ballot { round: 1, node: NodeId(2) }));
    let timeout = Timing::default().heartbeat_timeout_ms;
    story.read(0, 1, history("a"));
    assert_eq!(story.says(0, peer(2), 1, accepted()), ["end view 5"]);
    assert_eq!(story.says(timeout - 1, peer(2), 1, accepted()), NONE);
    assert_eq!(story.says(timeout, peer(2), 1, accepted()), ["end view 5"], "the campaign may have been outbid");
    story.hears(timeout, Input::Note(Note::ViewChanged { view: view(6, 3, &[1, 2, 3], &[]) }));
    story.hears(timeout, Input::Note(Note::Serving { view: ViewNumber(6) }));
    assert_eq!(story.read(timeout, 2, history("a"))[0], "confirm n1 view 6 round 2");
    let no = Input::Peer(peer(2), PeerMessage::Confirmed { view: ViewNumber(6), round: 2, refusal: accepted() });
    assert_eq!(story.hears(timeout + 1, no), ["end view 6"]);
}

#[test]
fn section_6_one_round_serves_all_that_arrived_before_it_began() {
    let mut story = Story::serving(&view(5, 3, &[3], &[]));
    assert_eq!(story.read(0, 1, history("a")), ["confirm n3 view 5 round 1"]);
    assert_eq!(story.read(0, 2, history("a")), NONE);
    assert_eq!(story.read(0, 3, history("a")), NONE);
    assert_eq!(story.says(0, peer(3), 1, None), ["query 1", "confirm n3 view 5 round 2"], "the next begins at once");
    assert_eq!(story.says(0, peer(3), 1, None), NONE, "a repeated answer is none to the next round");
    assert_eq!(story.says(0, peer(3), 2, None), ["query 2", "query 3"]);
}

#[test]
fn section_6_rounds_overlap_and_share_no_answers() {
    let mut story = Story::serving(&view(5, 3, &[2, 3], &["w"]));
    story.read(0, 1, history("a"));
    assert_eq!(story.read(1, 2, history("a")), NONE);
    assert_eq!(story.tick(OVERLAP_MS).len(), 3);
    assert_eq!(story.says(6, peer(3), 2, None), NONE);
    assert_eq!(story.says(80, peer(2), 1, None), NONE, "the primary's own answer is to another round");
    assert_eq!(story.says(85, peer(2), 2, None), ["query 2"]);
    assert_eq!(story.says(86, peer(3), 1, None), ["query 1"]);
}

#[test]
fn section_6_a_deposed_primary_answers_no_read() {
    let mut story = Story::serving(&view(5, 3, &[2, 3], &[]));
    story.read(0, 1, history("a"));
    story.says(0, peer(3), 1, None);
    story.read(0, 2, history("a"));
    let answer = Answer::Failed(OperationError::Aborted);
    assert_eq!(story.hears(0, Input::Note(Note::AnswerWhenConfirmed { request: RequestId(3), answer })), NONE);
    let told = story.hears(1, Input::Note(Note::ViewChanged { view: view(6, 2, &[2, 3], &[]) }));
    assert_eq!(told, [1, 2, 3].map(|n| format!("answer {n}: not primary of 6, ask 2")));
    assert_eq!(story.queried(2, 1), NONE, "late");
    assert_eq!(story.says(2, peer(3), 2, None), NONE, "late");
    assert_eq!((story.waiting(), story.0.deadline()), (0, None));
}

#[test]
fn section_6_too_long_for_a_confirmation_is_not_primary() {
    let mut story = Story::serving(&view(5, 3, &[1, 2, 3], &[]));
    story.read(600, 1, history("a"));
    assert_eq!(story.tick(3_600), ["answer 1: not primary of 5, ask nobody"]);
    assert_eq!(story.0.deadline(), None, "nobody waits for the round");
    assert_eq!(story.read(4_000, 2, history("a"))[0], "confirm n1 view 5 round 2", "the next reader tries again");
}
