//! Search: matching, and continuing a long scan on the next page.

use super::page;
use crate::ids::Timestamp;
use crate::operation::{
    Action, DeleteMessage, EditMessage, Found, Operation, OperationError, Page, Post, Query, ReadSearch, Refusal, Term,
    Text, UserName,
};
use crate::storage::tests::{channel, owner};
use crate::store::tests::Bench;
use lockstep_chat::search::SCANNED_MAX;

fn posting(key: &str, to: &str, text: &str) -> Operation {
    let text = Text::new(text).expect("a text");
    Operation::new(owner("ada", key), Post { channel: channel(to), text, create_channel: true })
}

fn search(terms: &[Term], page: Page) -> Query {
    Query::Search(ReadSearch { terms: terms.to_vec(), page })
}

fn words(text: &str) -> Term {
    Term::Words(text.into())
}

#[test]
fn search_finds_texts_as_they_are_now_in_all_channels() {
    let mut bench = Bench::new();
    let texts = [("a", "lunch at noon"), ("b", "no lunch"), ("a", "deploy"), ("b", "Lunch!")];
    for (n, (to, text)) in texts.into_iter().enumerate() {
        bench.run(10 * (n as u64 + 1), vec![posting(&n.to_string(), to, text)]);
    }
    assert_eq!(bench.ids(search(&[words("lunch")], page(10))), (vec![40, 20, 10], false));
    assert_eq!(bench.ids(search(&[words("lunch")], page(2))), (vec![40, 20], true));
    let (before, after) = (Some(Timestamp(40)), Some(Timestamp(10)));
    assert_eq!(bench.ids(search(&[words("lunch")], Page { before, after, ..page(10) })), (vec![20], false));
    assert_eq!(bench.ids(search(&[words("lunch"), words("no")], page(10))), (vec![20, 10], false));
    assert_eq!(bench.ids(search(&[words("lunch"), Term::In(channel("a"))], page(10))), (vec![10], false));
    let by = |name: &str| Term::From(UserName::new(name).expect("a name"));
    assert_eq!(bench.ids(search(&[by("ada")], page(10))), (vec![40, 30, 20, 10], false));
    assert_eq!(bench.ids(search(&[by("bob"), words("lunch")], page(10))), (vec![], false));
    let nowhere = bench.ask(search(&[Term::In(channel("c"))], page(10)));
    assert_eq!(nowhere, Err(OperationError::from(Refusal::ChannelNotFound(channel("c")))));

    let by_ada = |key: &str, action: Action| vec![Operation::new(owner("ada", key), action)];
    let text = Box::new(Text::new("dinner").expect("a text"));
    bench.run(50, by_ada("edit", EditMessage { id: Timestamp(20), text, known_edit: None, extras: None }.into()));
    bench.run(60, by_ada("delete", DeleteMessage { id: Timestamp(40) }.into()));
    assert_eq!(bench.ids(search(&[words("lunch")], page(10))), (vec![10], false));
    assert_eq!(bench.ids(search(&[words("dinner")], page(10))).0, [20]);
    assert_eq!(bench.ids(search(&[by("ada")], page(10))).0, [30, 20, 10], "a deleted message has nothing to find");
}

#[test]
fn search_ends_early_behind_many_messages_and_the_next_page_goes_on() {
    const BATCH: usize = 1_000;
    let mut bench = Bench::new();
    bench.run(10, vec![posting("first", "a", "needle")]);
    for batch in 0..=SCANNED_MAX / BATCH {
        let others = (0..BATCH).map(|n| posting(&format!("{batch}-{n}"), "a", "hay")).collect();
        bench.run(1_000_000 * (batch as u64 + 1), others);
    }
    for place in [vec![], vec![Term::In(channel("a"))]] {
        let terms = [vec![words("needle")], place].concat();
        let Ok(Found::ScanStoppedAt(found, last)) = bench.ask(search(&terms, page(10))) else { panic!("an early end") };
        assert_eq!(*found, Found::MessagesAcrossChannels { messages: Vec::new(), has_more: true });
        assert_eq!(bench.ids(search(&terms, Page { before: Some(last), ..page(10) })), (vec![10], false));
    }
    let long = format!("pin {}", "x".repeat(39_000));
    bench.run(1 << 30, (0..40).map(|n| posting(&format!("long-{n}"), "a", &long)).collect());
    let cut = bench.ask(search(&[words("pin")], page(100)));
    assert!(
        matches!(cut, Ok(Found::MessagesAcrossChannels { has_more: true, .. })),
        "the next page must not skip the cut hits"
    );
}
