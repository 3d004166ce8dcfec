//! Promise S8, repeats without a key, and streamed messages.

use crate::testing::prelude::*;

fn post(cluster: &mut Cluster, by: &str, words: &str, with: Vec<PostPart>) -> Result<Timestamp, Refusal> {
    let mut action = Action::from(rich_post("general", words, with));
    action.enrich(None);
    cluster.by(by, action).map(|outcome| outcome.message().expect("a message").id)
}

/// ada has asked bob.
fn asked() -> (Cluster, Timestamp) {
    let mut cluster = Cluster::team(11);
    let question = post(&mut cluster, "ada", "@bob why?", Vec::new()).expect("posted");
    (cluster, question)
}

fn reply(to: Timestamp, more: &[PostPart]) -> Vec<PostPart> {
    [&[PostPart::Reply { to, is_shown: false }], more].concat()
}

fn inbox(cluster: &Cluster, name: &str) -> Vec<Timestamp> {
    let summary = cluster.read(name, ReadSummary { user: user(name) }).expect("a summary");
    summary.items.iter().map(|item| item.id).collect()
}

/// Both pass validation, and meet in one entry.
fn race(cluster: &mut Cluster, both: [(&str, Vec<PostPart>); 2]) -> [bool; 2] {
    let both = both.map(|(by, with)| cluster.operation(by, Proof::Gateway, rich_post("general", "because", with)));
    assert!(cluster.validate(&both).iter().all(Result::is_ok));
    let outcomes = cluster.run(cluster.at, both.into());
    cluster.at += 2;
    [0, 1].map(|at| outcomes[at] != Outcome::Aborted)
}

#[test]
fn s8_two_copies_of_an_agent_answer_an_item_once() {
    let (mut cluster, question) = asked();
    let answer = reply(question, &[PostPart::Answers(question)]);
    assert_eq!(race(&mut cluster, [("bob", answer.clone()), ("bob", answer.clone())]), [true, false]);
    assert_eq!(inbox(&cluster, "bob"), []);
    assert_eq!(post(&mut cluster, "bob", "again", answer), Err(AgentRefusal::ItemDone(question).into()));
    cluster.by("bob", MarkItems { ids: vec![question], mark: Mark::Done, is_on: false }).expect("undone");
    assert_eq!(inbox(&cluster, "bob"), [question]);
}

#[test]
fn s8_a_reply_in_the_same_entry_refuses_the_answer_and_leaves_its_item() {
    let (mut cluster, thread) = asked();
    let answer = |last_seen| reply(thread, &[PostPart::Answers(thread), PostPart::LastSeen(last_seen)]);
    assert_eq!(race(&mut cluster, [("ada", reply(thread, &[])), ("bob", answer(thread))]), [true, false]);
    assert!(inbox(&cluster, "bob").contains(&thread));
    let moved = AgentRefusal::ThreadMoved { thread, last_seen: thread };
    let elsewhere = post(&mut cluster, "ada", "another topic", Vec::new()).expect("posted");
    for last_seen in [thread, elsewhere] {
        assert_eq!(post(&mut cluster, "bob", "late", answer(last_seen)), Err(moved.clone().into()));
    }
    let newest = cluster
        .read("bob", ReadReplies { id: thread, page: page(1) })
        .expect("replies")
        .messages
        .last()
        .expect("a reply");
    assert!(post(&mut cluster, "bob", "in time", answer(newest)).is_ok());
}

#[test]
fn a_write_without_a_key_takes_effect_once_within_a_minute() {
    let (mut cluster, thread) = asked();
    let once = |at| PostPart::Once(Once { digest: [7; 16], sent_at: Timestamp(at) });
    let answer = |at| reply(thread, &[PostPart::LastSeen(thread), once(at)]);
    let first = post(&mut cluster, "bob", "yes", answer(0)).expect("posted");
    assert_eq!(post(&mut cluster, "bob", "yes", answer(MINUTE_US)), Err(AgentRefusal::Repeated(first).into()));
    assert_eq!(
        race(&mut cluster, [("bob", vec![once(MINUTE_US + 1)]), ("bob", vec![once(MINUTE_US + 2)])]),
        [true, false]
    );
}

fn piece(id: Timestamp, number: u32, text: &str) -> AddPiece {
    let piece = TextPiece { number: Some(number), text: text.to_owned(), status: None, extras: ExtrasEdit::Keep };
    AddPiece { id, piece: piece.into() }
}

/// bob has begun to answer ada.
fn streaming() -> (Cluster, Timestamp, Timestamp) {
    let (mut cluster, question) = asked();
    let with = reply(question, &[PostPart::Answers(question), PostPart::Stream(None)]);
    let id = post(&mut cluster, "bob", NO_TEXT_YET, with).expect("posted");
    (cluster, question, id)
}

#[test]
fn a_stream_takes_each_piece_once_and_arrives_only_with_its_end() {
    let (mut cluster, _, id) = streaming();
    for (number, text) in [(1, "ha"), (2, "ha"), (2, "ha"), (1, "ha")] {
        cluster.by("bob", piece(id, number, text)).expect("added");
    }
    assert_eq!(cluster.by("bob", piece(id, 4, "!")), refused(AgentRefusal::PieceMissing(2).into()));
    assert_eq!(cluster.by("ada", piece(id, 3, "!")), refused(Refusal::NotAuthor(id)));
    assert_eq!(cluster.by("bob", EditMessage::new(id, text("no"))), refused(AgentRefusal::StillGrowing(id).into()));
    let (so_far, notes) = cluster.shown(id);
    assert_eq!((so_far.as_str(), inbox(&cluster, "ada")), ("haha", Vec::new()));

    let mut finish =
        Action::from(FinishMessage::new(id, growing(&notes).expect("it grows"), text("haha @ada"), ExtrasEdit::Keep));
    finish.enrich(None);
    cluster.by("bob", finish).expect("finished");
    let summary = cluster.read("ada", ReadSummary { user: user("ada") }).expect("a summary");
    assert_eq!(Vec::from_iter(summary.items.iter().map(|item| (item.id, item.reason))), [(id, Reason::Mention)]);
    assert_eq!(edited_at(&cluster.shown(id).1), None);
    assert_eq!(cluster.read("operator", ReadTimers { after: None }), Ok(Vec::new()));
}

#[test]
fn an_answer_arrives_also_for_a_person_who_has_read_on_below_it() {
    let (mut cluster, thread, id) = streaming();
    let below = post(&mut cluster, "ada", "one more thing", reply(thread, &[])).expect("posted");
    cluster.by("ada", MarkThreadRead { thread, id: below }).expect("marked");
    let notes = cluster.shown(id).1;
    let finish = FinishMessage::new(id, growing(&notes).expect("it grows"), text("because"), ExtrasEdit::Keep);
    cluster.by("bob", finish).expect("finished");
    let items = cluster.read("ada", ReadSummary { user: user("ada") }).expect("a summary").items;
    assert_eq!(Vec::from_iter(items.iter().map(|item| (item.id, item.reason))), [(id, Reason::Reply)]);
    cluster.by("ada", MarkItems { ids: vec![id], mark: Mark::Done, is_on: true }).expect("done");
    assert_eq!(inbox(&cluster, "ada"), []);
}

#[test]
fn a_streamed_message_leaves_little_more_in_the_store_than_a_plain_one() {
    const PIECE: &str = "some words ";
    let whole = PIECE.repeat(40);
    let bytes_after = |write: &dyn Fn(&mut Cluster)| {
        let bytes =
            |cluster: &Cluster| cluster.disk.0.iter().map(|(key, value)| key.len() + value.len()).sum::<usize>();
        let (mut cluster, _) = asked();
        let before = bytes(&cluster);
        write(&mut cluster);
        bytes(&cluster) - before
    };
    let plain = bytes_after(&|cluster| {
        post(cluster, "bob", &whole, Vec::new()).expect("posted");
    });
    let streamed = bytes_after(&|cluster| {
        let id = post(cluster, "bob", NO_TEXT_YET, vec![PostPart::Stream(None)]).expect("posted");
        (1..=40).for_each(|number| drop(cluster.by("bob", piece(id, number, PIECE)).expect("added")));
        let notes = cluster.shown(id).1;
        let finish = FinishMessage::new(id, growing(&notes).expect("it grows"), text(&whole), ExtrasEdit::Keep);
        cluster.by("bob", finish).expect("finished");
    });
    assert!(2 * streamed <= 3 * plain, "{streamed} bytes against {plain}");
}

#[test]
fn a_stopped_or_deleted_stream_takes_no_further_piece() {
    let (mut cluster, _, id) = streaming();
    cluster.by("ada", StopMessage { id }).expect("stopped");
    assert_eq!(cluster.by("bob", piece(id, 1, "more")), refused(AgentRefusal::Stopped(user("ada")).into()));
    let (mut cluster, question, id) = streaming();
    cluster.by("bob", DeleteMessage { id }).expect("deleted");
    assert_eq!(inbox(&cluster, "bob"), [question]);
    assert_eq!(cluster.by("bob", piece(id, 1, "more")), refused(AgentRefusal::NotGrowing(id).into()));
}

#[test]
fn s8_an_abandoned_answer_gives_its_item_back() {
    let (mut cluster, question, id) = streaming();
    cluster.by("bob", piece(id, 1, "half")).expect("added");
    let mut fire = || {
        let timer = cluster.read("operator", ReadTimers { after: None }).expect("timers").pop().expect("a timer");
        cluster.operate(FireTimer { timer: timer.into() });
        (stream_end(&cluster.shown(id).1).cloned(), inbox(&cluster, "bob"))
    };
    assert_eq!(fire(), (None, Vec::new()), "a piece has come");
    assert_eq!(fire(), (Some(StreamEnd::Abandoned), vec![question]));
}
