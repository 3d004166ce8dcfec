//! No device replaces a draft or a sidebar that it has not seen.

use crate::testing::prelude::*;

fn save(words: Option<&str>, thread: u64, replaces: Option<Timestamp>) -> SaveDraft {
    let place = DraftLocation { channel: channel("general"), thread: Some(Timestamp(thread)) }.into();
    SaveDraft { place, text: words.map(text), replaces }
}

#[test]
fn a_write_needs_the_present_revision() {
    let mut cluster = Cluster::team(11);
    let first = cluster.done("bob", Proof::Gateway, save(Some("phone"), 1, None));
    for words in [Some("laptop"), None] {
        assert_eq!(cluster.by("bob", save(words, 1, None)), refused(Refusal::ChangedMeanwhile));
    }
    let both = ["one", "two"].map(|words| cluster.operation("bob", Proof::Gateway, save(Some(words), 1, Some(first))));
    cluster.assert_first_invalidates_second(both);
    let read = || ReadDrafts { user: user("bob"), after: None };
    assert_eq!(cluster.read("bob", read()).expect("drafts").drafts[0].text, text("one"));
    assert_eq!(cluster.read("ada", read()), Err(Refusal::AdminNeeded));

    let both = [(); 2].map(|()| cluster.operation("bob", Proof::Gateway, SaveSidebar(Sidebar::default())));
    cluster.assert_first_invalidates_second(both);
}

#[test]
fn drafts_have_a_limit_and_go_with_their_person() {
    let mut cluster = Cluster::team(11);
    let revisions =
        Vec::from_iter((1..=200).map(|thread| cluster.done("bob", Proof::Gateway, save(Some("x"), thread, None))));
    assert_eq!(cluster.by("bob", save(Some("x"), 201, None)), refused(Refusal::TooManyKept(Kept::Drafts)));
    cluster.by("bob", save(None, 1, Some(revisions[0]))).expect("removed");
    cluster.by("bob", save(Some("x"), 201, None)).expect("room again");
    cluster.by("bob", SaveSidebar(Sidebar::default())).expect("saved");
    cluster.by("ada", DisableUser { user: user("bob") }).expect("removed");
    cluster.operate(EraseProfile { user: user("bob") });
    assert_eq!(cluster.count(b'S'), 0);
}
