//! Tests of reactions.

use super::NAMES_MAX;
use crate::testing::prelude::*;

/// Slack's clients want to know whether they changed anything.
#[test]
fn stars_and_reactions_can_be_refused_if_they_change_nothing() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "one");
    let star = |on| Action::from(ChangeStar { id, on });
    let react =
        |on| Action::from(React { id, name: Emoji::new("tada").expect("a name"), on, refuse_if_unchanged: true });
    for change in [&star as &dyn Fn(bool) -> Action, &react] {
        for on in [true, false] {
            assert_eq!(cluster.try_it("bob", Proof::Claimed, change(!on)), refused(Refusal::NothingToChange(id)));
            cluster.try_it("bob", Proof::Claimed, change(on)).expect("a change");
        }
    }
    cluster.try_it("bob", Proof::Claimed, star(true)).expect("a change");
    assert_eq!(cluster.message(id.0).starred_by, [user("bob")]);
}

#[test]
fn reactions_are_shown_by_name_with_their_users_and_go_with_the_message() {
    let mut cluster = Cluster::open();
    let (id, other) = (cluster.post("ada", "done"), cluster.post("ada", "next"));
    let react = |name: &str, on| React { id, name: Emoji::new(name).expect("a name"), on, refuse_if_unchanged: false };
    for (by, name, on) in [("bob", "tada", true), ("ada", "+1", true), ("eve", "tada", true), ("bob", "tada", true)] {
        cluster.try_it(by, Proof::Claimed, react(name, on)).expect("reacted");
    }
    let reaction = |name: &str, users: &[&str]| Reaction {
        name: Emoji::new(name).expect("a name"),
        count: u32::try_from(users.len()).expect("few"),
        users: users.iter().map(|name| user(name)).collect(),
    };
    let both = vec![Note::Reactions(vec![reaction("tada", &["bob", "eve"]), reaction("+1", &["ada"])])];
    assert_eq!(cluster.shown(id), ("done".to_owned(), both.clone()));
    assert_eq!(texts_and_notes(&cluster), [("done".to_owned(), both), ("next".to_owned(), vec![])]);

    cluster.try_it("ada", Proof::Claimed, react("+1", false)).expect("taken back");
    cluster.try_it("ada", Proof::Claimed, react("eyes", false)).expect("no error");
    assert_eq!(cluster.shown(id).1, [Note::Reactions(vec![reaction("tada", &["bob", "eve"])])]);
    for by in ["bob", "eve"] {
        cluster.try_it(by, Proof::Claimed, react("tada", false)).expect("taken back");
    }
    assert_eq!(cluster.shown(id).1, []);

    cluster.try_it("bob", Proof::Claimed, react("tada", true)).expect("reacted");
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id }).expect("deleted");
    assert_eq!(cluster.shown(id).1, [Note::DeletedAt(Timestamp(cluster.at))]);
    assert_eq!(cluster.try_it("bob", Proof::Claimed, react("tada", true)), refused(Refusal::MessageDeleted(id)));
    assert_eq!(cluster.shown(other).1, []);
}

#[test]
fn reactions_have_space_for_fifty_names() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "done");
    let react = |number: usize| React {
        id,
        name: Emoji::new(&format!("n{number}")).expect("a name"),
        on: true,
        refuse_if_unchanged: false,
    };
    for (number, by) in (0..NAMES_MAX).zip(["ada", "eve"].into_iter().cycle()) {
        cluster.try_it(by, Proof::Claimed, react(number)).expect("reacted");
    }
    assert_eq!(cluster.try_it("ada", Proof::Claimed, react(NAMES_MAX)), refused(Refusal::TooManyReactions(id)));
    cluster.try_it("bob", Proof::Claimed, react(0)).expect("a known name");
}
