//! Tests of posts, edits, deletions and pages.

use crate::testing::prelude::*;

fn edit(id: Timestamp, new: &str) -> EditMessage {
    EditMessage::new(id, text(new))
}

/// Whether these bytes are anywhere in the table.
fn holds(cluster: &Cluster, secret: &str) -> bool {
    cluster.disk.0.values().any(|value| value.windows(secret.len()).any(|part| part == secret.as_bytes()))
}

#[test]
fn edits_an_author_changes_the_text_and_nobody_else_does() {
    let mut cluster = Cluster::open();
    let (first, second) = (cluster.post("ada", "first draft"), cluster.post("bob", "second"));
    assert_eq!(cluster.try_it("bob", Proof::Claimed, edit(first, "mine")), refused(Refusal::NotAuthor(first)));
    let outcome = cluster.try_it("ada", Proof::Claimed, edit(first, "a longer text")).expect("edited");
    let edited = Note::EditedAt(Timestamp(cluster.at));
    let (message, notes) = outcome.split();
    assert_eq!(message.message().map(|message| message.text.as_str()), Some("a longer text"));
    assert_eq!(notes, std::slice::from_ref(&edited));
    assert_eq!(cluster.shown(first), ("a longer text".to_owned(), vec![edited.clone()]));
    assert_eq!(texts_and_notes(&cluster), [("a longer text".to_owned(), vec![edited]), ("second".to_owned(), vec![])]);
    assert!(!holds(&cluster, "first draft") && holds(&cluster, "second"));
    let unknown = Timestamp(5);
    assert_eq!(cluster.try_it("ada", Proof::Claimed, edit(unknown, "x")), Err(Refusal::MessageNotFound(unknown)));
    cluster.try_it("bob", Proof::Claimed, edit(second, "third")).expect("edited");
}

#[test]
fn edits_an_edit_based_on_an_outdated_version_is_refused() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "one");
    let after = |known_edit| EditMessage { known_edit: KnownEdit::of(known_edit), ..edit(id, "new") };
    cluster.try_it("ada", Proof::Claimed, after(None)).expect("there was none");
    let last = Timestamp(cluster.at);
    for known in [None, Some(Timestamp(last.0 - 1))] {
        assert_eq!(cluster.try_it("ada", Proof::Claimed, after(known)), refused(Refusal::EditedMeanwhile(id)));
    }
    cluster.try_it("ada", Proof::Claimed, after(Some(last))).expect("the last one");
}

#[test]
fn edits_extras_stay_until_an_edit_has_other_ones() {
    let mut cluster = Cluster::open();
    let id = cluster.post("ada", "one");
    let extras = |text: &str| Extras::new(text).expect("an object");
    for (new, expected) in [
        (ExtrasEdit::Keep, None),
        (ExtrasEdit::Set(extras("{\"n\":1}")), Some(extras("{\"n\":1}"))),
        (ExtrasEdit::Keep, Some(extras("{\"n\":1}"))),
        (ExtrasEdit::Set(extras("{\"n\":2}")), Some(extras("{\"n\":2}"))),
        (ExtrasEdit::Remove, None),
    ] {
        cluster.try_it("ada", Proof::Claimed, EditMessage { extras: new.into(), ..edit(id, "new") }).expect("edited");
        let shown = cluster
            .shown(id)
            .1
            .into_iter()
            .find_map(|note| if let Note::Extras(extras) = note { Some(extras) } else { None });
        assert_eq!(shown, expected);
    }
    assert!(!holds(&cluster, "{\"n\""));
}

#[test]
fn edits_a_deleted_message_keeps_its_place_and_nothing_shows_its_text() {
    let mut cluster = Cluster::open();
    let posted = posting("ada", "general", "my secret");
    cluster.at += 10;
    let at = cluster.at;
    cluster.run(at, vec![posted.clone()]);
    let id = Timestamp(at);
    cluster.post("bob", "next");
    cluster.try_it("bob", Proof::Claimed, Star { id }).expect("starred");
    assert_eq!(cluster.try_it("bob", Proof::Claimed, DeleteMessage { id }), refused(Refusal::NotAuthor(id)));
    cluster.try_it("ada", Proof::Claimed, edit(id, "my other secret")).expect("edited");
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id }).expect("deleted");
    let deleted = vec![Note::DeletedAt(Timestamp(cluster.at))];
    assert_eq!(texts_and_notes(&cluster), [(String::new(), deleted.clone()), ("next".to_owned(), vec![])]);
    assert_eq!(cluster.message(id.0).starred_by, [user("bob")]);
    assert!(!holds(&cluster, "secret"));

    let (outcome, notes) = cluster.repeated(&posted).split();
    let Some(Message { id: same, text, .. }) = outcome.message() else { panic!("{outcome:?}") };
    assert_eq!((*same, text.as_str(), notes), (id, "", deleted.clone()), "a repeated post brings no text back");

    assert_eq!(cluster.try_it("ada", Proof::Claimed, edit(id, "back")), refused(Refusal::MessageDeleted(id)));
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id }).expect("again is no error");
    assert_eq!(cluster.shown(id), (String::new(), deleted), "and changes nothing");
}

#[test]
fn edits_an_admin_deletes_the_messages_of_others_and_the_trail_says_so() {
    let mut cluster = Cluster::open();
    let link = TokenHash([1; 32]).into();
    cluster.done("operator", Proof::Operator, AddUser { user: user("ada"), is_admin: true, link });
    let id = cluster.post("bob", "spam");
    assert_eq!(cluster.try_it("ada", Proof::Gateway, edit(id, "x")), refused(Refusal::NotAuthor(id)));
    let trail = |cluster: &Cluster| {
        let query = Query::By(
            Caller { user: user("ada"), proof: Proof::Gateway },
            Box::new(Query::Audit(ReadAudit { limit: 1, before: None })),
        );
        match cluster.ask(query) {
            Ok(Found::Audit { entries, .. }) => entries,
            other => panic!("{other:?}"),
        }
    };
    cluster.try_it("ada", Proof::Gateway, Action::from(DeleteMessage { id })).expect("deleted");
    let entries = trail(&cluster);
    let [AuditEntry { by, change, .. }] = &entries[..] else { panic!("{entries:?}") };
    assert_eq!((by, change.name(), change.user()), (&user("ada"), "message_deleted", Some(&user("bob"))));
}

#[test]
fn an_edit_drops_the_old_text_from_the_extras_and_keeps_other_keys() {
    let old = r#"{"text":"secret","build":7,"blocks":[{"type":"divider"}]}"#;
    for (version, expected) in [(9, old), (10, r#"{"build":7}"#)] {
        let mut cluster = Cluster::team(version);
        cluster
            .by("ada", rich_post("general", "secret", vec![PostPart::Extras(Extras::new(old).expect("extras"))]))
            .expect("posted");
        let (id, text) = (Timestamp(cluster.at), text("new"));
        let (_, notes) = cluster.by("ada", EditMessage::new(id, text)).expect("edited").split();
        assert!(notes.contains(&Note::Extras(Extras::new(expected).expect("extras"))), "version {version}: {notes:?}");
    }
}

#[test]
fn api_history_pages_neither_repeat_nor_skip() {
    let cluster = filled(7);
    for limit in 1..=8 {
        for ascending in [false, true] {
            let mut seen: Vec<u64> = Vec::new();
            let mut next = Page { ascending, ..page(limit) };
            loop {
                let (ids, has_more) = cluster.ids(history("general", next));
                assert!(ids.len() <= limit as usize);
                seen.extend(&ids);
                let last = ids.last().copied().map(Timestamp);
                match ascending {
                    true => next.after = last,
                    false => next.before = last,
                }
                if !has_more {
                    break;
                }
            }
            if !ascending {
                seen.reverse();
            }
            assert_eq!(seen, vec![10, 20, 30, 40, 50, 60, 70], "limit {limit}, ascending {ascending}");
        }
    }
}

#[test]
fn section_4_pages_continue_across_segments_without_messages_of_the_channel() {
    let mut cluster = Cluster::of_version(8);
    let mut rng = fastrand::Rng::with_seed(3);
    let mut posted = std::collections::BTreeMap::<&str, Vec<u64>>::new();
    let mut at = 10;
    while at < 2_000 {
        let quiet = if at % 450 < 9 { "quiet" } else { "busy" };
        let names: Vec<&str> = (0..rng.usize(1..9)).map(|n| if n == 3 { quiet } else { "busy" }).collect();
        let posts = names.iter().map(|name| posting("ada", name, "hi"));
        cluster.run(at, posts.collect());
        for name in names {
            posted.entry(name).or_default().push(at);
            at += 1;
        }
    }
    let blocks = cluster.disk.0.keys().filter(|key| key[0] == b'm');
    let begins: std::collections::BTreeSet<_> = blocks.map(|key| &key[1..9]).collect();
    assert_eq!(begins.len(), 5, "of 64, 128, 256, 512 messages, and the rest");
    assert!(posted["quiet"].len() > 2 && posted["quiet"].len() < 12, "{:?}", posted["quiet"]);
    for _ in 0..3_000 {
        let (name, ids) = posted.iter().nth(rng.usize(0..2)).expect("two channels");
        let bound = |rng: &mut fastrand::Rng| rng.bool().then(|| Timestamp(rng.u64(0..2_020)));
        let (before, after, ascending) = (bound(&mut rng), bound(&mut rng), rng.bool());
        let limit = rng.u32(1..80);
        let is_on = |id: &&u64| before.is_none_or(|b| **id < b.0) && after.is_none_or(|a| **id > a.0);
        let mut expected: Vec<u64> = ids.iter().filter(is_on).copied().collect();
        if !ascending {
            expected.reverse();
        }
        let has_more = expected.len() > limit as usize;
        expected.truncate(limit as usize);
        let page = Page { limit, before, after, ascending };
        assert_eq!(cluster.ids(history(name, page)), (expected, has_more), "{name} {page:?}");
        let id = ids[rng.usize(0..ids.len())];
        assert_eq!((cluster.message(id).id.0, cluster.message(id).channel.as_str()), (id, *name));
    }
}

#[test]
fn api_a_page_is_bounded_in_bytes_and_the_next_goes_on() {
    let mut cluster = Cluster::of_version(8);
    let text = "\u{1f600}".repeat(40_000);
    for n in 0..20 {
        cluster.run(10 + n, vec![posting("ada", "general", &text)]);
        cluster.run(10 + n, vec![starring("ada", 10 + n, true)]);
    }
    let all: Vec<u64> = (10..30).collect();
    for ascending in [true, false] {
        let first = Page { limit: 100, before: None, after: None, ascending };
        let stars = Query::Stars(ReadStars { channel: channel("general"), user: None, page: first });
        let (shown, has_more) = cluster.ids(history("general", first));
        assert_eq!((shown.len(), has_more), (7, true), "of 160,000 bytes each");
        assert_eq!(cluster.ids(stars), (shown.clone(), true), "of starred ones likewise");
        assert_eq!(shown[0], if ascending { 10 } else { 29 });
        let mut left = all.clone();
        left.retain(|id| !shown.contains(id));
        let last = Some(Timestamp(shown[6]));
        let (before, after) = if ascending { (None, last) } else { (last, None) };
        let (next, _) = cluster.ids(history("general", Page { limit: 100, before, after, ascending }));
        assert_eq!(next[0], if ascending { left[0] } else { left[12] }, "and none is left out");
    }
}

#[test]
fn api_before_and_after_are_exclusive_and_meet() {
    let cluster = filled(5);
    let between = |before: u64, after: u64, ascending| {
        let page = Page { limit: 100, before: Some(Timestamp(before)), after: Some(Timestamp(after)), ascending };
        cluster.ids(history("general", page))
    };
    assert_eq!(between(50, 10, false), (vec![40, 30, 20], false));
    assert_eq!(between(50, 10, true), (vec![20, 30, 40], false));
    assert_eq!(between(20, 10, true), (vec![], false));
    assert_eq!(between(10, 50, true), (vec![], false));
    assert!(!cluster.ids(history("general", page(5))).1);
    assert_eq!(cluster.ids(history("general", page(4))), (vec![50, 40, 30, 20], true));
}

#[test]
fn r3_a_timestamp_is_never_reused_as_a_message_id() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, vec![posting("ada", "general", "first")]);
    assert_eq!(cluster.run(10, vec![posting("eve", "general", "second")]), vec![Outcome::Aborted]);
    assert_eq!(cluster.message(10).text.as_str(), "first");
    assert!(matches!(cluster.run(11, vec![posting("eve", "general", "third")])[..], [Outcome::Message(_)]));
}

#[test]
fn the_options_of_an_edit_keep_their_bytes() {
    let extras = ExtrasEdit::Set(Extras::new("{}").expect("an object"));
    for (options, bytes) in [
        ((KnownEdit::Any, ExtrasEdit::Keep), &b"\0\0"[..]),
        ((KnownEdit::Never, ExtrasEdit::Remove), b"\x01\0\x01\0"),
        ((KnownEdit::At(Timestamp(5)), extras), b"\x01\x01\x05\x01\x01\x02{}"),
    ] {
        assert_eq!(postcard::to_vec(&options).as_deref(), Ok(bytes));
        assert_eq!(postcard::from_bytes(bytes), Ok(options));
    }
}
