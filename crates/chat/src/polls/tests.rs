//! Tests of polls.

use crate::erasure::traces_in;
use crate::events::{Subject, Subjects};
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;
use crate::types::polls::VOTERS_MAX;

fn terms(options: &[&str]) -> NewPoll {
    let options = options.iter().map(|option| Label::new(option).expect("a label")).collect();
    NewPoll { options, is_multiple: false, is_anonymous: false, closes_at: Some(Timestamp(5_000)) }
}

fn plain() -> NewPoll {
    terms(&["tulip", "lark", "lemons"])
}

fn asking(to: &str, terms: NewPoll) -> RichPost {
    rich_post(to, "Which cover?", vec![PostPart::Poll(terms.into())])
}

fn ask(cluster: &mut Cluster, to: &str, terms: NewPoll) -> Timestamp {
    cluster.by("eve", asking(to, terms)).expect("posted").message().expect("a message").id
}

/// Eve has asked in `general`, and bob has voted for the second option.
fn voted(terms: NewPoll) -> (Cluster, Timestamp) {
    let mut cluster = Cluster::team(12);
    let id = ask(&mut cluster, "general", terms);
    cluster.by("bob", vote(id, &[1])).expect("voted");
    (cluster, id)
}

fn vote(id: Timestamp, places: &[usize]) -> Vote {
    Vote { id, chosen: PollVote::of(places).expect("places") }
}

fn shown(cluster: &Cluster, id: Timestamp) -> Poll {
    notes::poll(&cluster.shown(id).1).cloned().expect("a poll")
}

fn counts(cluster: &Cluster, id: Timestamp) -> (Vec<u32>, u32) {
    let poll = shown(cluster, id);
    (poll.tallies.iter().map(|tally| tally.count).collect(), poll.voters)
}

fn stored_votes(cluster: &Cluster) -> usize {
    cluster.disk.0.keys().filter(|key| key.starts_with(b"Gvote\0")).count()
}

fn timers(cluster: &Cluster) -> Vec<Timer> {
    cluster.read("operator", ReadTimers { after: None }).expect("timers")
}

fn no(refusal: PollRefusal) -> Result<Outcome, Refusal> {
    refused(Refusal::Poll(refusal))
}

#[test]
fn a_vote_replaces_the_last_one_and_counts_once() {
    let (mut cluster, id) = voted(NewPoll { is_multiple: true, ..plain() });
    cluster.by("ada", vote(id, &[1, 2])).expect("voted");
    cluster.by("bob", vote(id, &[0, 2])).expect("changed");
    cluster.by("bob", vote(id, &[0, 2])).expect("repeated");
    assert!(cluster.events.is_empty());
    assert_eq!(counts(&cluster, id), (vec![1, 1, 2], 2));
    assert_eq!(shown(&cluster, id).tallies[1].faces, [user("ada")]);

    let page = |after| cluster.read("eve", ReadVoters { id, limit: 1, after }).expect("voters");
    assert_eq!(page(None), VoterPage { voters: vec![(user("ada"), PollVote(0b110))], has_more: true });
    assert_eq!(page(Some(user("ada"))), VoterPage { voters: vec![(user("bob"), PollVote(0b101))], has_more: false });

    cluster.by("bob", vote(id, &[])).expect("taken back");
    assert_eq!(counts(&cluster, id), (vec![0, 1, 1], 1));
    assert_eq!(stored_votes(&cluster), 1);
}

#[test]
fn odd_polls_votes_and_edits_are_refused() {
    let (mut cluster, id) = voted(plain());
    for options in ["a", "a a", "a b c d e f g h i j k"] {
        let odd = terms(&Vec::from_iter(options.split(' ')));
        assert_eq!(cluster.by("eve", asking("general", odd)), no(PollRefusal::Options));
    }
    for part in [PostPart::Stream(None), PostPart::Forward(id), PostPart::Poll(plain().into())] {
        let mut post = asking("general", plain());
        post.with.push(part);
        assert_eq!(cluster.by("eve", post), no(PollRefusal::Combined));
    }

    assert_eq!(cluster.by("ada", vote(id, &[3])), no(PollRefusal::Choice));
    assert_eq!(cluster.by("ada", vote(id, &[0, 1])), no(PollRefusal::Choice));
    assert_eq!(cluster.by("eve", EditMessage::new(id, text("Which is worst?"))), no(PollRefusal::HasVotes));

    let anonymous = asking("general", NewPoll { is_anonymous: true, ..plain() });
    assert_eq!(Cluster::of_version(12).try_it("eve", Proof::Claimed, anonymous), no(PollRefusal::ClusterOpen));
}

#[test]
fn a_full_poll_takes_only_changes() {
    let (mut cluster, id) = voted(plain());
    let full = Poll { voters: VOTERS_MAX, ..shown(&cluster, id) };
    let mut store = Overlay::new(&cluster.disk);
    notes::put(&mut store, &channel("general"), id, vec![Note::Poll(full.into())]);
    let batch = store.into_batch();
    cluster.disk.write(batch);

    assert_eq!(cluster.by("ada", vote(id, &[0])), refused(Refusal::TooManyKept(Kept::Voters)));
    cluster.by("bob", vote(id, &[0])).expect("changed");
}

#[test]
fn only_the_voter_reads_an_anonymous_vote() {
    let (cluster, id) = voted(NewPoll { is_anonymous: true, ..plain() });
    let voters = cluster.read("ada", ReadVoters { id, limit: 10, after: None });
    let seen = format!("{:?} {:?} {voters:?}", cluster.events, cluster.shown(id));
    assert!(seen.contains("PollChanged") && !seen.contains("bob"), "{seen}");

    let read = ReadVote { id, user: user("bob") };
    assert_eq!(cluster.read("bob", read.clone()), Ok(PollVote(0b10)));
    assert_eq!(cluster.read("ada", read.clone()), Err(Refusal::AdminNeeded));
    assert_eq!(cluster.read("operator", read.clone()), Ok(PollVote(0)));
    assert_eq!(export::read(&cluster.disk, &read).expect("reads"), Ok(PollVote(0)));
}

#[test]
fn the_author_an_admin_or_the_timer_closes_a_poll() {
    for closer in [Some("eve"), Some("ada"), None] {
        let (mut cluster, id) = voted(plain());
        assert_eq!(cluster.by("bob", ClosePoll { id }), no(PollRefusal::NotAuthor));

        let timer = timers(&cluster).remove(0).into();
        if let Some(name) = closer {
            cluster.by(name, ClosePoll { id }).expect("closed");
        } else {
            cluster.operate(FireTimer { timer });
        }

        assert_eq!(cluster.changes(), [Change::PollChanged { channel: channel("general"), id }]);
        assert_eq!(cluster.by("bob", vote(id, &[])), no(PollRefusal::Closed));
        assert!(timers(&cluster).is_empty());
    }
}

#[test]
fn votes_and_the_timer_go_with_their_message() {
    let (mut deleted, id) = voted(plain());
    let entry = vec![Request::claimed("ada", vote(id, &[0])), Request::claimed("eve", DeleteMessage { id })];
    deleted.run(1_000, entry);
    assert_eq!(notes::poll(&deleted.shown(id).1), None);

    let (mut expired, _) = voted(plain());
    expired.at += 2 * KEPT_US;
    expired.expires();

    for cluster in [deleted, expired] {
        assert_eq!((stored_votes(&cluster), timers(&cluster).len()), (0, 0));
    }
}

#[test]
fn an_erasure_removes_the_voter_and_keeps_the_counts() {
    let found = |cluster: &Cluster| {
        let traces = cluster.disk.0.iter().flat_map(|(key, value)| traces_in(key, value, &user("bob")).expect("reads"));
        Vec::from_iter(traces.map(|(_, id)| id))
    };

    for is_anonymous in [false, true] {
        let (mut cluster, id) = voted(NewPoll { is_anonymous, ..plain() });
        let traces = Traces { user: user("bob"), ids: found(&cluster) }.into();
        cluster.operate(DisableUser { user: user("bob") });
        cluster.operate(EraseTraces { channel: channel("general"), traces });

        assert_eq!(stored_votes(&cluster), 0);
        assert_eq!(shown(&cluster, id).tallies[1], PollTally { count: 1, faces: Vec::new() });
    }
}

/// A former member may still get the events from before the removal.
#[test]
fn a_private_poll_shows_nothing_to_others_and_no_later_vote_in_an_event() {
    let mut cluster = Cluster::team(12);
    let private = numbered_channel(1);
    cluster.by("eve", private.clone()).expect("opened");
    let id = ask(&mut cluster, private.channel.as_str(), plain());
    let post = cluster.events[0].clone();
    cluster.by("bob", vote(id, &[0])).expect("voted");

    let has_poll = [&post, &cluster.events[0]].map(|event| {
        let subject = Subjects::of(&cluster.disk).read(event).expect("reads");
        matches!(subject, Some(Subject::Message(_, all)) if notes::poll(&all).is_some())
    });
    assert_eq!(has_poll, [false, true]);

    assert_eq!(cluster.by("ada", vote(id, &[0])), refused(Refusal::MessageNotFound(id)));
    assert_eq!(cluster.by("ada", ClosePoll { id }), refused(Refusal::MessageNotFound(id)));
    assert_eq!(cluster.read("ada", ReadVoters { id, limit: 1, after: None }), Err(Refusal::MessageNotFound(id)));
}
