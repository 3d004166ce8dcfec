//! Tests of bookmarks.

use crate::testing::prelude::*;

fn change(name: &str, change: BookmarkChange) -> ChangeBookmarks {
    ChangeBookmarks { channel: channel(name), change: change.into() }
}

fn add(name: &str) -> ChangeBookmarks {
    let url = BookmarkUrl::new("https://example.org/plan").expect("an address");
    change(name, BookmarkChange::Add { title: Label::new("Plan").expect("a label"), url })
}

/// The titles, and the attribute.
fn state(cluster: &Cluster, name: &str) -> (String, Option<Timestamp>) {
    let all = cluster.read("eve", ReadBookmarks { channel: channel(name) }).expect("bookmarks");
    let described = cluster.read("eve", ReadChannel { channel: channel(name) }).expect("a channel");
    (all.iter().map(|one| one.title.as_str()).collect(), described.attributes.bookmarked_at)
}

#[test]
fn the_attribute_follows_the_list_and_both_go_with_their_channel() {
    let mut cluster = Cluster::team(12);
    cluster.by("ada", create("plans")).expect("created");
    let id = cluster.done("bob", Proof::Gateway, add("plans"));
    assert_eq!(cluster.changes(), [Change::ChannelChanged { channel: channel("plans") }]);

    let edit =
        change("plans", BookmarkChange::Edit { id: BookmarkId(id), title: Label::new("Proofs").ok(), url: None });
    let at = cluster.done("eve", Proof::Gateway, edit.clone());
    assert_eq!(state(&cluster, "plans"), ("Proofs".to_owned(), Some(at)));

    cluster.by("eve", change("plans", BookmarkChange::Remove(BookmarkId(id)))).expect("removed");
    assert_eq!(state(&cluster, "plans"), (String::new(), None));
    assert_eq!(cluster.by("eve", edit), refused(Refusal::BookmarkNotFound(BookmarkId(id))));

    cluster.by("bob", add("plans")).expect("added");
    cluster.by("ada", RemoveChannel { channel: channel("plans") }).expect("removed");
    cluster.by("ada", create("plans")).expect("restored");
    assert_eq!(state(&cluster, "plans"), (String::new(), None));
}

#[test]
fn bookmarks_have_limits_and_need_the_right_to_post() {
    let long = format!("https://{}", "a".repeat(2_000));
    for odd in ["javascript:alert(1)", "//example.org", "https://", "https:///a", "https://a b", "https://a\n", &long] {
        assert!(BookmarkUrl::new(odd).is_err(), "{odd}");
    }

    let mut cluster = Cluster::team(12);
    for _ in 0..BOOKMARKS_MAX {
        cluster.by("bob", add("general")).expect("added");
    }
    assert_eq!(cluster.by("bob", add("general")), refused(Refusal::TooManyKept(Kept::Bookmarks)));

    let set =
        |attribute: ChannelAttribute| SetChannelAttribute { channel: channel("general"), attribute: attribute.into() };
    assert!(cluster.by("ada", set(ChannelAttribute::BookmarkedAt(None))).is_err());
    cluster.by("ada", set(ChannelAttribute::ReadOnly(Some(())))).expect("set");
    assert_eq!(cluster.by("bob", add("general")), refused(PeopleRefusal::ReadOnly(channel("general")).into()));

    cluster.operate(make_guest("eve", &["general"], None));
    assert_eq!(cluster.by("eve", add("general")), refused(PeopleRefusal::Restricted.into()));
    assert!(state(&cluster, "general").0.starts_with("Plan"), "a guest reads them");
}
