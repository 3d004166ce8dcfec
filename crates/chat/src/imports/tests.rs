//! Tests of imports, repeated imports and their undo.

use crate::testing::prelude::*;

fn message(posted_at: u64, with: Vec<ImportedDetail>) -> ImportedMessage {
    ImportedMessage { posted_at: Timestamp(posted_at), user: user("bob"), text: Text::new("hi").expect("a text"), with }
}

fn reply_to(first: u64) -> Vec<ImportedDetail> {
    vec![ImportedDetail::Reply { first: Timestamp(first), is_shown: false }]
}

impl Cluster {
    fn begun(&mut self, to: &str, source: &str) -> (ChannelName, bool) {
        match self.try_it("operator", Proof::Operator, begin(&channel(to), source, &[])) {
            Ok(Outcome::Channel { channel, created }) => (channel.name, created),
            other => panic!("{other:?}"),
        }
    }

    /// Logs an import as the coordinator does: its timestamp is the id of its last message.
    fn imported(&mut self, to: &str, messages: Vec<ImportedMessage>) -> Outcome {
        let operation = self.operation("operator", Proof::Operator, Import { channel: channel(to), messages });
        self.at += 10 + operation.action.id_count();
        self.run(self.at, vec![operation]).remove(0)
    }

    fn general(&self) -> Vec<u64> {
        self.ids(Query::History(ReadHistory { channel: channel("general"), page: page(10) })).0
    }

    fn notes_of(&self, id: u64) -> Vec<Note> {
        let (_, mut notes) = self.ask(Query::Message(ReadMessage { id: Timestamp(id) })).expect("there").split();
        notes.remove(&Timestamp(id)).unwrap_or_default()
    }
}

fn begin(to: &ChannelName, source: &str, members: &[&str]) -> BeginImport {
    let origin = Origin {
        source: Label::new(source).expect("a label"),
        created_by: user("ada"),
        details: Default::default(),
        members: members.iter().map(|name| user(name)).collect(),
    };
    BeginImport { channel: to.clone(), origin: origin.into() }
}

fn begun_import() -> Cluster {
    let mut cluster = Cluster::open();
    cluster.upgrade(10);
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
fn an_import_never_names_the_pseudo_channel_even_if_its_source_is_known() {
    let begin = begin(&ChannelName::accounts(), "T1/C1", &[]);
    let outcome = begun_import().try_it("operator", Proof::Operator, begin);
    assert_eq!(outcome, refused(Refusal::ChannelNotFound(ChannelName::accounts())));
}

#[test]
fn an_imported_address_reaches_only_an_unused_account_and_moves_with_its_person() {
    let (mut cluster, email) = (Cluster::team(10), EmailAddress::new("grace@example.org").ok());
    cluster.add("invited", false, 9);
    let mut import_as = |name: &str| {
        let source = Label::new("T1/U1").expect("a name");
        let person = ImportedPerson {
            source,
            user: user(name),
            name: None,
            is_disabled: false,
            email: email.clone(),
            former_email: None,
        };
        cluster.operate(ImportPeople { people: vec![person] });
        let address = |name| cluster.read(name, ReadAccess).ok()?.profile?.attributes.email;
        assert_eq!(address("invited"), None);
        ["bob", "grace", "hopper"].map(|name| address(name).is_some())
    };
    assert_eq!([import_as("bob"), import_as("invited")], [[false; 3]; 2]);
    assert_eq!(import_as("grace"), [false, true, false]);
    assert_eq!(import_as("hopper"), [false, false, true]);
}

#[test]
fn imports_add_each_message_once_and_keep_the_threads() {
    let mut cluster = Cluster::open();
    assert_eq!(cluster.begun("general", "slack:T1:C1"), (channel("general"), true));
    assert_eq!(cluster.imported("general", vec![message(5, vec![]), message(6, reply_to(5))]), Outcome::Imported(2));
    let first = cluster.at - 1;
    assert_eq!(cluster.general(), [first + 1, first], "the ids follow each other");

    // A newer archive holds the same messages and one more.
    assert_eq!(cluster.begun("renamed", "slack:T1:C1"), (channel("general"), false));
    let newer = vec![message(5, vec![]), message(6, reply_to(5)), message(7, reply_to(5))];
    assert_eq!(cluster.imported("general", newer), Outcome::Imported(1));
    let last = cluster.at;
    assert_eq!(cluster.general(), [last, first + 1, first]);
    let [replies, posted] = cluster.notes_of(first).try_into().expect("two notes");
    assert_eq!((replies, posted), (Note::PostedAt(Timestamp(5)), Note::Replies { count: 2, last_at: Timestamp(7) }));
    let thread = Note::Thread { first: Timestamp(first), is_shown: false };
    assert_eq!(cluster.notes_of(last), [Note::PostedAt(Timestamp(7)), thread]);
}

#[test]
fn an_import_keeps_the_retention_of_an_empty_channel() {
    let (mut cluster, general) = (Cluster::open(), channel("general"));
    let change = ChannelChange::Retention(Some(1_000_000)).into();
    let created = cluster.try_it("operator", Proof::Operator, CreateChannel { channel: general.clone() });
    assert!(matches!(created, Ok(Outcome::Channel { created: true, .. })), "{created:?}");
    cluster.done("operator", Proof::Operator, ChangeChannel { channel: general.clone(), change });
    cluster.begun("general", "slack:T1:C1");
    let found = cluster.ask(Query::Channel(ReadChannel { channel: general.clone() }));
    let Ok(Found::WithDetails(_, details)) = found else { panic!("{found:?}") };
    assert_eq!(details[&general].retention_us, Some(1_000_000));
}

#[test]
fn s6_a_repeated_import_that_restores_a_channel_emits_an_event() {
    let (mut cluster, general) = (Cluster::open(), channel("general"));
    cluster.begun("general", "slack:T1:C1");
    cluster.try_it("operator", Proof::Operator, RemoveChannel { channel: general.clone() }).expect("removed");
    assert_eq!(cluster.begun("renamed", "slack:T1:C1"), (general.clone(), true));
    assert_eq!(cluster.changes(), [Change::ChannelCreated { channel: general }]);
}

#[test]
fn imports_take_no_channel_with_other_messages() {
    let mut cluster = Cluster::open();
    let post = |name: &str| posting("ada", name, "mine");
    cluster.run(11, vec![post("general")]);
    let taken = |name: &str| refused(Refusal::ChannelTaken(channel(name)));
    assert_eq!(
        cluster.try_it("operator", Proof::Operator, begin(&channel("general"), "slack:T1:C1", &[])),
        taken("general")
    );
    assert_eq!(cluster.begun("random", "slack:T1:C1"), (channel("random"), true));
    assert_eq!(
        cluster.try_it("operator", Proof::Operator, begin(&channel("random"), "slack:T1:C2", &[])),
        taken("random")
    );

    let not_begun = Import { channel: channel("general"), messages: vec![message(5, vec![])] };
    let gone = refused(Refusal::ChannelNotFound(channel("general")));
    assert_eq!(cluster.try_it("operator", Proof::Operator, not_begun), gone);

    // Somebody posts to the channel in the same entry, after the primary has examined both.
    let begun = cluster.operation("operator", Proof::Operator, begin(&channel("late"), "slack:T1:C3", &[]));
    let at = cluster.at + 10;
    let outcomes = cluster.run(at, vec![post("late"), begun]);
    assert_eq!(outcomes[1], Outcome::Aborted);
}

#[test]
fn imports_of_private_conversations_need_accounts() {
    let mut cluster = Cluster::open();
    let name = ChannelName::of_private(Default::default());
    let private = |members| begin(&name, "slack:T1:G1", members);
    assert_eq!(cluster.try_it("operator", Proof::Operator, private(&[])), refused(Refusal::ClusterOpen));
    cluster.signed_in("ada", true, 1);
    cluster.done("operator", Proof::Operator, CloseCluster {});
    let missing = refused(Refusal::UserNotFound(user("bob")));
    assert_eq!(cluster.try_it("operator", Proof::Operator, private(&["ada", "bob"])), missing);
    assert!(cluster.try_it("operator", Proof::Operator, private(&["ada"])).is_ok());
    let mine = Import { channel: channel("general"), messages: Vec::new() };
    assert_eq!(cluster.try_it("ada", Proof::Claimed, mine), refused(Refusal::Unauthenticated));
}

#[test]
fn imports_expire_by_their_original_time_and_do_not_come_back() {
    let mut cluster = Cluster::open();
    cluster.at += 5_000_000;
    cluster.begun("general", "slack:T1:C1");
    cluster.imported("general", vec![message(5, vec![])]);
    cluster.expires();
    assert!(cluster.general().is_empty());
    let (again, now) = (message(5, vec![]), cluster.at);
    assert_eq!(cluster.imported("general", vec![again, message(now, reply_to(5))]), Outcome::Imported(1));
    let reply = cluster.at;
    cluster.expires();
    assert_eq!(cluster.notes_of(reply), [Note::PostedAt(Timestamp(now))], "the reply joins no removed thread");
}

#[test]
fn an_undo_keeps_a_post_that_shares_its_block() {
    let mut cluster = begun_import();
    let import = |at| Import { channel: channel("general"), messages: vec![message(at, vec![])] };
    let [before, after] = [5, 6].map(|at| cluster.operation("operator", Proof::Operator, import(at)));
    cluster.run(100, vec![before, posting("ada", "general", "mine"), after]);
    let [newest, mine, oldest] = cluster.general()[..] else { panic!("three messages") };
    cluster.at = 200;

    // The stars were validated before the undo, and are applied after it.
    let operation = cluster.operation("operator", Proof::Operator, undo(&[6, 5]));
    let stars = [newest, oldest, mine].map(|id| starring("bob", id, true));
    let outcomes = cluster.run(300, [vec![operation], stars.to_vec()].concat());
    assert!(matches!(outcomes[..], [Outcome::Imported(2), Outcome::Aborted, Outcome::Aborted, Outcome::Message(_)]));
    assert_eq!((cluster.general(), cluster.message(mine).starred_by), (vec![mine], vec![user("bob")]));
    assert!(cluster.ask(Query::Message(ReadMessage { id: Timestamp(oldest) })).is_err());
}

#[test]
fn s3_the_retry_of_a_star_is_answered_after_an_undo_has_emptied_its_message() {
    let mut cluster = begun_import();
    cluster.imported("general", vec![message(5, vec![])]);
    let id = cluster.general()[0];
    reply_here(&mut cluster, id);
    let star = starring("ada", id, true);
    cluster.run(cluster.at + 1, vec![star.clone()]);
    cluster.try_it("operator", Proof::Operator, undo(&[5])).expect("undone");

    assert_eq!(cluster.repeated(&star), Outcome::Done(Timestamp(id)));
}

#[test]
fn a_placeholder_of_an_undo_goes_with_its_last_reply() {
    let mut cluster = begun_import();
    cluster.imported("general", vec![message(5, vec![])]);
    cluster.imported("general", vec![message(6, reply_to(5))]);
    assert_eq!(cluster.try_it("operator", Proof::Operator, undo(&[5])), Ok(Outcome::Imported(1)));
    assert_eq!(cluster.message(cluster.general()[1]).text, Text::deleted());
    assert_eq!(cluster.try_it("operator", Proof::Operator, undo(&[6])), Ok(Outcome::Imported(1)));
    assert!(cluster.general().is_empty());
    assert_eq!(cluster.imported("general", vec![message(5, vec![]), message(6, reply_to(5))]), Outcome::Imported(2));
}

#[test]
fn only_operators_ask_about_imports_and_nobody_is_imported_as_the_operator() {
    let mut cluster = begun_import();
    cluster.signed_in("ada", true, 1);
    let ask = |proof| {
        let query = Query::Imports(ReadImports { query: ImportQuery::Links { after: None }.into() });
        cluster.ask(Query::By(Caller { user: user("ada"), proof }, query.into()))
    };
    assert!(matches!(ask(Proof::Operator), Ok(Found::Imports(_))));
    assert_eq!(ask(Proof::Gateway), Err(Refusal::AdminNeeded));
    assert_eq!(cluster.try_it("ada", Proof::Gateway, undo(&[1])), refused(Refusal::AdminNeeded));
    let source = Label::new("T1/U1").expect("a label");
    let people = vec![ImportedPerson {
        source,
        user: user("operator"),
        name: None,
        is_disabled: false,
        email: None,
        former_email: None,
    }];
    let outcome = cluster.try_it("operator", Proof::Operator, ImportPeople { people });
    assert_eq!(outcome, refused(Refusal::HandleReserved(user("operator"))));
}

#[test]
fn replies_stay_hidden_when_an_undo_removes_the_messages_between_them() {
    let mut cluster = begun_import();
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
        assert_eq!(cluster.ids(shown(1)), (ids[..1].to_vec(), true));
        assert_eq!(cluster.ids(shown(2)), (ids.to_vec(), false));
    }
}

#[test]
fn retention_removes_old_imported_messages_beside_and_behind_young_ones() {
    let mut cluster = begun_import();
    let (now, change) = (Timestamp(10_000), ChannelChange::Retention(Some(5_000)).into());
    cluster.at = now.0;
    cluster.done("operator", Proof::Operator, ChangeChannel { channel: channel("general"), change });
    let expire = || ExpireAt { channel: channel("general"), now };
    let expire_all = |cluster: &mut Cluster| {
        let caller = Caller { user: user("operator"), proof: Proof::Operator };
        let due = Query::Due(ReadDue { now }).by(caller);
        assert_eq!(cluster.ask(due.clone()), Ok(Found::ChannelsToExpire(vec![channel("general")])));
        cluster.done("operator", Proof::Operator, expire());
        assert_eq!(cluster.ask(due), Ok(Found::ChannelsToExpire(Vec::new())));
        cluster.general()
    };
    cluster.imported("general", [4_000, 5_000, 6_000].map(|at| message(at, vec![])).into());
    let young = cluster.at;
    cluster.done("operator", Proof::Operator, Expire { channel: channel("general") });
    assert_eq!(cluster.general().len(), 3, "the operation of version 9 takes only whole blocks");
    assert_eq!(expire_all(&mut cluster), [young]);

    // An older archive arrives in the same entry as a check.
    let import = Import { channel: channel("general"), messages: vec![message(3_000, vec![])] };
    let both =
        [Action::from(import), expire().into()].map(|action| cluster.operation("operator", Proof::Operator, action));
    cluster.run(cluster.at, both.to_vec());
    assert_eq!(cluster.general().len(), 2);
    assert_eq!(expire_all(&mut cluster), [young]);
}

#[test]
fn an_imported_mark_arrives_once_and_only_for_a_reader() {
    let mut cluster = Cluster::team(13);
    let private = ChannelName::of_private([1; PRIVATE_ID_DIGITS]);
    cluster.try_it("operator", Proof::Operator, begin(&private, "T1/C1", &["bob"])).expect("begun");
    let records = cluster.count(b'I');
    cluster.imported(private.as_str(), vec![message(5, Vec::new())]);
    let id = Timestamp(cluster.at);
    let mark = |cluster: &mut Cluster, kind: ImportedMark, name: &str| {
        let marks = vec![(Timestamp(5), user(name)), (Timestamp(6), user(name))].into();
        cluster.try_it("operator", Proof::Operator, ImportMarks { channel: private.clone(), kind, marks })
    };
    let unchanged = refused(Refusal::NothingToChange(Timestamp(0)));

    assert_eq!(mark(&mut cluster, ImportedMark::Saved, "eve"), unchanged);
    assert_eq!(mark(&mut cluster, ImportedMark::Saved, "bob"), Ok(Outcome::Imported(1)));
    assert_eq!(mark(&mut cluster, ImportedMark::Star, "bob"), Ok(Outcome::Imported(1)));
    assert_eq!(mark(&mut cluster, ImportedMark::Star, "bob"), unchanged);

    let with_mark = cluster.count(b'N');
    cluster.by("bob", MarkItems { ids: vec![id], mark: Mark::Saved, is_on: false }).expect("removed");
    assert!(cluster.count(b'N') < with_mark, "the message was saved");
    assert_eq!(mark(&mut cluster, ImportedMark::Saved, "bob"), unchanged);

    cluster.try_it("operator", Proof::Operator, UndoImport { channel: private.clone(), ..undo(&[5]) }).expect("undone");
    assert_eq!(cluster.count(b'I'), records);
}

#[test]
fn a_description_arrives_once_and_replaces_nothing() {
    let mut cluster = Cluster::team(13);
    let private = ChannelName::of_private([1; PRIVATE_ID_DIGITS]);
    cluster.try_it("operator", Proof::Operator, begin(&private, "T1/C1", &["ada"])).expect("begun");
    let link = |title: &str, number: usize| {
        let url = BookmarkUrl::new(&format!("https://example.org/{number}")).expect("an address");
        (Label::new(title).expect("a label"), url)
    };
    for (title, url) in [link("Ours", 0), link("Ours", 99)] {
        let change = BookmarkChange::Add { title, url }.into();
        cluster.by("ada", ChangeBookmarks { channel: private.clone(), change }).expect("added");
    }
    let attribute = ChannelAttribute::Purpose(Purpose::new("Ours").ok()).into();
    cluster.by("ada", SetChannelAttribute { channel: private.clone(), attribute }).expect("set");

    let bookmarks = (0..BOOKMARKS_MAX).map(|number| link("Theirs", number)).collect();
    let description = ImportedDescription { purpose: Purpose::new("Theirs").ok(), bookmarks }.into();
    let import = ImportDescription { channel: private.clone(), description };
    cluster.at += 100;
    assert_eq!(cluster.try_it("operator", Proof::Operator, import.clone()), Ok(Outcome::Imported(1)));
    assert_eq!(cluster.try_it("operator", Proof::Operator, import), refused(Refusal::NothingToChange(Timestamp(0))));

    let all = cluster.read("ada", ReadBookmarks { channel: private.clone() }).expect("bookmarks");
    assert_eq!([0, 1, 2].map(|place| all[place].title.as_str()), ["Ours", "Ours", "Theirs"]);
    assert!(all.len() == BOOKMARKS_MAX && all.is_sorted_by(|one, next| one.id.0 < next.id.0), "{all:?}");
    let described = cluster.read("ada", ReadChannel { channel: private }).expect("a channel");
    assert_eq!(described.attributes.purpose, Purpose::new("Ours").ok());
}

#[test]
fn a_walk_finds_the_id_at_the_source_of_each_message_in_any_order() {
    let mut cluster = begun_import();
    let order = Vec::from_iter((501..=2_600).chain(1..=500));
    for part in order.chunks(100) {
        cluster.imported("general", part.iter().map(|&posted_at| message(posted_at, vec![])).collect());
    }

    let general = channel("general");
    let mut source_ids = super::SourceIds::new(&general);
    for posted_at in order.into_iter().map(Timestamp) {
        let store = crate::table::overlay::Overlay::new(&cluster.disk);
        let id = super::id_of(&store, &general, posted_at).expect("read").expect("imported");
        let notes = [Note::PostedAt(posted_at)];
        assert_eq!(source_ids.of_next(&cluster.disk, id, &notes).expect("read"), Some(posted_at));
        // A message from here can have the same time.
        assert_eq!(source_ids.of(&cluster.disk, Timestamp(id.0 + 1), &notes).expect("read"), None);
    }
}
