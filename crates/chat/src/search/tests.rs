//! Tests of search: matching, and continuing a long scan on the next page.

use super::*;
use crate::testing::prelude::*;

fn search(terms: &[Term], page: Page) -> Query {
    Query::Search(ReadSearch { terms: terms.to_vec(), page })
}

fn words(text: &str) -> Term {
    Term::Words(text.into())
}

#[test]
fn a_long_phrase_uses_up_the_budget_of_a_search_sooner() {
    let mut cluster = Cluster::of_version(10);
    for _ in 0..20 {
        cluster.try_it("ada", Proof::Claimed, rich_post("general", &"a ".repeat(19_000), Vec::new())).expect("posted");
    }
    let search = |words: String| {
        cluster.ask(Query::Search(ReadSearch { terms: vec![Term::Words(words.into())], page: page(10) }))
    };
    assert!(matches!(search("a ".repeat(7_000) + "b"), Ok(Found::ScanStoppedAt(..))));
    assert!(matches!(search("a b".into()), Ok(Found::MessagesAcrossChannels { has_more: false, .. })));
}

#[test]
fn a_search_page_ends_after_its_budget_and_the_next_pages_miss_nothing() {
    let mut cluster = Cluster::of_version(10);
    // Folding makes this letter eleven times as long.
    let text = format!("needle {}", "\u{fdfa}".repeat(39_000));
    let posts =
        (0..8).map(|number| Request::claimed("ada", rich_post(["general", "random"][number % 2], &text, Vec::new())));
    cluster.run(100, posts.collect());
    let needle = Term::Words("needle".into());
    let in_one = vec![needle.clone(), Term::In(channel("random")), Term::From(user("Ada"))];
    for (terms, expected) in [(vec![needle], Vec::from_iter((100..108).rev())), (in_one, vec![107, 105, 103, 101])] {
        let (mut found, mut pages, mut before) = (Vec::new(), 0, None);
        while pages == 0 || before.is_some() {
            let answer =
                cluster.ask(Query::Search(ReadSearch { terms: terms.clone(), page: Page { before, ..page(100) } }));
            let answer = match answer.expect("a page") {
                Found::ScanStoppedAt(answer, last) => (*answer, Some(last)),
                answer => (answer, None),
            };
            let Found::MessagesAcrossChannels { messages, .. } = answer.0 else { panic!("{answer:?}") };
            found.extend(messages.iter().map(|message| message.id.0));
            (pages, before) = (pages + 1, answer.1);
        }
        assert!(pages > 1, "the budget ended no page");
        assert_eq!(found, expected);
    }
}

#[test]
fn search_finds_texts_as_they_are_now_in_all_channels() {
    let mut cluster = Cluster::of_version(8);
    let texts = [("a", "lunch at noon"), ("b", "no lunch"), ("a", "deploy"), ("b", "Lunch!")];
    for (n, (to, text)) in texts.into_iter().enumerate() {
        cluster.run(10 * (n as u64 + 1), vec![posting("ada", to, text)]);
    }
    assert_eq!(cluster.ids(search(&[words("lunch")], page(10))), (vec![40, 20, 10], false));
    assert_eq!(cluster.ids(search(&[words("lunch")], page(2))), (vec![40, 20], true));
    let (before, after) = (Some(Timestamp(40)), Some(Timestamp(10)));
    assert_eq!(cluster.ids(search(&[words("lunch")], Page { before, after, ..page(10) })), (vec![20], false));
    assert_eq!(cluster.ids(search(&[words("lunch"), words("no")], page(10))), (vec![20, 10], false));
    assert_eq!(cluster.ids(search(&[words("lunch"), Term::In(channel("a"))], page(10))), (vec![10], false));
    let by = |name: &str| Term::From(UserName::new(name).expect("a name"));
    assert_eq!(cluster.ids(search(&[by("ada")], page(10))), (vec![40, 30, 20, 10], false));
    assert_eq!(cluster.ids(search(&[by("bob"), words("lunch")], page(10))), (vec![], false));
    let nowhere = cluster.ask(search(&[Term::In(channel("c"))], page(10)));
    assert_eq!(nowhere, Err(Refusal::ChannelNotFound(channel("c"))));

    let by_ada = |action: Action| vec![Request::claimed("ada", action)];
    cluster.run(50, by_ada(EditMessage::new(Timestamp(20), text("dinner")).into()));
    cluster.run(60, by_ada(DeleteMessage { id: Timestamp(40) }.into()));
    assert_eq!(cluster.ids(search(&[words("lunch")], page(10))), (vec![10], false));
    assert_eq!(cluster.ids(search(&[words("dinner")], page(10))).0, [20]);
    assert_eq!(cluster.ids(search(&[by("ada")], page(10))).0, [30, 20, 10], "a deleted message has nothing to find");
}

#[test]
fn search_ends_early_behind_many_messages_and_the_next_page_goes_on() {
    const BATCH: usize = 1_000;
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, vec![posting("ada", "a", "needle")]);
    for batch in 0..=SCANNED_MAX / BATCH {
        let others = (0..BATCH).map(|_| posting("ada", "a", "hay")).collect();
        cluster.run(1_000_000 * (batch as u64 + 1), others);
    }
    for place in [vec![], vec![Term::In(channel("a"))]] {
        let terms = [vec![words("needle")], place].concat();
        let Ok(Found::ScanStoppedAt(found, last)) = cluster.ask(search(&terms, page(10))) else {
            panic!("an early end")
        };
        assert_eq!(*found, Found::MessagesAcrossChannels { messages: Vec::new(), has_more: true });
        assert_eq!(cluster.ids(search(&terms, Page { before: Some(last), ..page(10) })), (vec![10], false));
    }
    let long = format!("pin {}", "x".repeat(39_000));
    cluster.run(1 << 30, (0..40).map(|_| posting("ada", "a", &long)).collect());
    let cut = cluster.ask(search(&[words("pin")], page(100)));
    assert!(
        matches!(cut, Ok(Found::MessagesAcrossChannels { has_more: true, .. })),
        "the next page must not skip the cut hits"
    );
}

#[test]
fn search_finds_what_people_see_and_not_the_markup() {
    let mut cluster = Cluster::team(10);
    let change = UserChange::DisplayName(Label::new("Robert Søn").ok());
    cluster.operate(ChangeUser { user: user("bob"), change: change.into() });
    let text = "<@UBOBZ9Z9Z9> out of *memory* &amp; [docs](https://wiki.example/oom)";
    cluster.by("eve", rich_post("general", text, Vec::new())).expect("posted");
    let count = |phrase: &str| match cluster.read_by("eve", search(&[words(phrase)], page(10))) {
        Ok(Found::MessagesAcrossChannels { messages, .. }) => messages.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!(["@bob out of memory &", "robert son out", "docs", "wiki.example"].map(count), [1; 4]);
    assert_eq!(["ubob", "amp", "docs https"].map(count), [0; 3]);
}

#[test]
fn search_finds_a_forward_by_its_copy() {
    let mut cluster = Cluster::team(11);
    let source = cluster.by("eve", rich_post("general", "okapi plan", Vec::new())).expect("posted");
    let source = source.message().expect("a message").id;
    cluster.by("bob", rich_post("general", "look", vec![PostPart::Forward(source)])).expect("posted");
    let count = |terms: &[Term]| match cluster.read_by("eve", search(terms, page(10))).expect("a page").split().0 {
        Found::MessagesAcrossChannels { messages, .. } => messages.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!((count(&[words("okapi")]), count(&[words("okapi"), words("look")])), (2, 1));
}

#[test]
fn search_finds_a_message_by_the_names_of_its_files() {
    let mut cluster = Cluster::open();
    cluster.try_it("ada", Proof::Claimed, rich_post("general", "first", Vec::new())).expect("posted");
    let (name, kind) = (FileName::new("Budget-2027.xlsx").expect("a name"), MimeType::new("text/csv").expect("a type"));
    let info = FileInfo { name, kind, bytes: 1, pixels: None }.into();
    let id = cluster.done("ada", Proof::Claimed, BeginFile { channel: channel("general"), info, bytes_max: 1_000 });
    cluster.done("ada", Proof::Claimed, AddPart { id: FileId(id), offset: 0, part: Packed(vec![7]).into() });
    let post = rich_post("general", "here it is", vec![PostPart::Files(vec![FileId(id)])]);
    cluster.try_it("ada", Proof::Claimed, post).expect("posted");
    let found = |cluster: &Cluster, terms: &[Term]| cluster.ids(search(terms, page(10))).0;
    let [message] = found(&cluster, &[words("budget")])[..] else { panic!("one hit") };
    assert_eq!(found(&cluster, &[words("2027"), words("here"), Term::In(channel("general"))]), [message]);
    assert!(found(&cluster, &[words("budget"), words("first")]).is_empty());
    cluster.try_it("ada", Proof::Claimed, DeleteMessage { id: Timestamp(message) }).expect("deleted");
    assert!(found(&cluster, &[words("budget")]).is_empty());
}

#[test]
fn costly_file_names_end_a_page_early_and_the_next_pages_miss_nothing() {
    let mut cluster = Cluster::open();
    cluster.try_it("ada", Proof::Claimed, rich_post("general", "first", Vec::new())).expect("posted");
    let costly = "\u{fdfa}".repeat(255);
    for name in std::iter::once("needle.txt").chain(std::iter::repeat_n(costly.as_str(), 130)) {
        let mut upload = |_| {
            let (name, kind) = (FileName::new(name).expect("a name"), MimeType::new("text/csv").expect("a type"));
            let info = FileInfo { name, kind, bytes: 1, pixels: None }.into();
            let begin = BeginFile { channel: channel("general"), info, bytes_max: 1 << 30 };
            let id = cluster.done("ada", Proof::Claimed, begin);
            cluster.done("ada", Proof::Claimed, AddPart { id: FileId(id), offset: 0, part: Packed(vec![7]).into() });
            id
        };
        let files = PostPart::Files((0..FILES_MAX).map(&mut upload).map(FileId).collect());
        cluster.try_it("ada", Proof::Claimed, rich_post("general", "files", vec![files])).expect("posted");
    }
    let terms = [words("needle")];
    let Ok(Found::ScanStoppedAt(_, last)) = cluster.ask(search(&terms, page(10))) else { panic!("an early end") };
    assert_eq!(cluster.ids(search(&terms, Page { before: Some(last), ..page(10) })).0.len(), 1);
}
