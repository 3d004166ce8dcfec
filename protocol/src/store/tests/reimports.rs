//! The undo of an import, where it meets other messages in one block, in one entry, or in one run of hidden replies.

use super::accounts::{Cluster, refused};
use super::imports::{message, reply_to};
use super::{page, starring, user};
use crate::ids::Timestamp;
use crate::log::Batch;
use crate::operation::{
    Action, Caller, Found, Import, ImportPeople, ImportQuery, ImportedDetail, ImportedPerson, Label, Outcome, Page,
    Post, PostPart, Proof, Query, ReadImports, ReadMessage, ReadWithoutHiddenReplies, Refusal, RichPost, Text,
    UndoImport,
};
use crate::storage::tests::{channel, posting};

fn cluster() -> Cluster {
    let mut cluster = Cluster::open();
    cluster.bench.history.add(Batch::Upgrade(10));
    cluster.bench.apply_last();
    cluster.begun("general", "T1/C1");
    cluster
}

fn undo(posted_at: &[u64]) -> UndoImport {
    UndoImport {
        channel: channel("general"),
        posted_at: posted_at.iter().copied().map(Timestamp).collect(),
        is_copied: false,
    }
}

fn reply_here(cluster: &mut Cluster, to: u64) -> u64 {
    let post = Post { channel: channel("general"), text: Text::new("here").expect("a text"), create_channel: false };
    let with = vec![PostPart::Reply { to: Timestamp(to), is_shown: false }];
    let outcome = cluster.try_it("ada", Proof::Claimed, RichPost { post: post.into(), with }).expect("posted");
    outcome.message().expect("a message").id.0
}

#[test]
fn an_undo_keeps_a_post_that_shares_its_block() {
    let mut cluster = cluster();
    let import = |at| Import { channel: channel("general"), messages: vec![message(at, vec![])] };
    let [before, after] = [5, 6].map(|at| cluster.operation("operator", Proof::Operator, import(at)));
    cluster.bench.run(100, vec![before, posting("ada", "post", "general", "mine"), after]);
    let [newest, mine, oldest] = cluster.general()[..] else { panic!("three messages") };
    cluster.at = 200;

    // The stars were validated before the undo, and are applied after it.
    let operation = cluster.operation("operator", Proof::Operator, undo(&[6, 5]));
    let stars = [newest, oldest, mine].map(|id| starring("bob", &format!("star-{id}"), id, true));
    let outcomes = cluster.bench.run(300, [vec![operation], stars.to_vec()].concat());
    assert!(matches!(outcomes[..], [Outcome::Imported(2), Outcome::Aborted, Outcome::Aborted, Outcome::Message(_)]));
    assert_eq!((cluster.general(), cluster.bench.message(mine).starred_by), (vec![mine], vec![user("bob")]));
    assert!(cluster.bench.ask(Query::Message(ReadMessage { id: Timestamp(oldest) })).is_err());
}

#[test]
fn a_placeholder_of_an_undo_goes_with_its_last_reply() {
    let mut cluster = cluster();
    cluster.imported("general", vec![message(5, vec![])]);
    cluster.imported("general", vec![message(6, reply_to(5))]);
    assert_eq!(cluster.try_it("operator", Proof::Operator, undo(&[5])), Ok(Outcome::Imported(1)));
    assert_eq!(cluster.bench.message(cluster.general()[1]).text, Text::deleted());
    assert_eq!(cluster.try_it("operator", Proof::Operator, undo(&[6])), Ok(Outcome::Imported(1)));
    assert!(cluster.general().is_empty());
    assert_eq!(cluster.imported("general", vec![message(5, vec![]), message(6, reply_to(5))]), Outcome::Imported(2));
}

#[test]
fn replies_stay_hidden_when_an_undo_removes_the_messages_between_them() {
    let mut cluster = cluster();
    cluster.imported("general", vec![message(1, vec![])]);
    let first = cluster.at;
    for at in 2..42 {
        reply_here(&mut cluster, first);
        cluster.imported("general", vec![message(at, vec![])]);
    }
    let last = cluster.at;
    assert_eq!(cluster.try_it("operator", Proof::Operator, undo(&Vec::from_iter(2..41))), Ok(Outcome::Imported(39)));
    for (ascending, ids) in [(false, [last, first]), (true, [first, last])] {
        let shown = |limit| {
            Query::WithoutHiddenReplies(ReadWithoutHiddenReplies {
                channel: channel("general"),
                page: Page { ascending, ..page(limit) },
            })
        };
        assert_eq!(cluster.bench.ids(shown(1)), (ids[..1].to_vec(), true));
        assert_eq!(cluster.bench.ids(shown(2)), (ids.to_vec(), false));
    }
}

#[test]
fn an_import_with_a_detail_of_version_10_needs_that_version() {
    let since = |with| Action::from(Import { channel: channel("general"), messages: vec![message(6, with)] }).since();
    assert_eq!(since(reply_to(5)), 9);
    for detail in [
        ImportedDetail::ChangedHere(Timestamp(7)),
        ImportedDetail::Gone,
        ImportedDetail::Files(Vec::new()),
        ImportedDetail::RemainingFiles(Vec::new()),
    ] {
        assert_eq!(since(vec![detail]), 10);
    }
}

#[test]
fn only_operators_ask_about_imports_and_nobody_is_imported_as_the_operator() {
    let mut cluster = cluster();
    cluster.signed_in("ada", true, 1);
    let ask = |proof| {
        let query = Query::Imports(ReadImports { query: ImportQuery::Links { after: None }.into() });
        cluster.bench.ask(Query::By(Caller { user: user("ada"), proof }, query.into()))
    };
    assert!(matches!(ask(Proof::Operator), Ok(Found::Imports(_))));
    assert_eq!(ask(Proof::Gateway), Err(Refusal::AdminNeeded.into()));
    assert_eq!(cluster.try_it("ada", Proof::Gateway, undo(&[1])), refused(Refusal::AdminNeeded));
    let source = Label::new("T1/U1").expect("a label");
    let people = vec![ImportedPerson { source, user: user("operator"), name: None, is_disabled: false }];
    let outcome = cluster.try_it("operator", Proof::Operator, ImportPeople { people });
    assert_eq!(outcome, refused(Refusal::HandleReserved(user("operator"))));
}
