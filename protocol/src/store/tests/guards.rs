//! The guards of cluster version 10. Most tests also show that version 9 applies its entries as it always did.

use super::accounts::{Cluster, refused, token};
use super::{history, page, user};
use crate::ids::Timestamp;
use crate::operation::{
    AccountChange, Act, Action, AddMember, AddMemberAsOperator, AddPart, AddUser, BeginFile, Caller, ChangeChannel,
    ChangeUser, ChannelChange, ChannelName, CloseCluster, CreatePasswordLink, CreateToken, DisableUser, EditMessage,
    Expire, ExpireAt, Extras, FileInfo, FileName, Found, MimeType, Note, OpenConversation, Opening, Operation,
    OperationError, Outcome, Page, Post, PostPart, Proof, Query, ReadAudit, ReadDue, ReadFile, ReadFilePart,
    ReadJoined, ReadSearch, ReadToken, RecordAct, Refusal, RemoveChannel, RemoveMember, RichPost, Term, Text,
    TokenKind, UserChange,
};
use crate::packed::Packed;
use crate::storage::kv::KeyRange;
use crate::storage::tests::{channel, owner};
use lockstep_chat::Overlay;
use lockstep_chat::channels::memberships::ADDED_MAX;

const MINUTE_US: u64 = 60_000_000;
const DAY_US: u64 = 24 * 60 * MINUTE_US;

fn post(to: &str, text: &str, with: Vec<PostPart>) -> RichPost {
    let text = Text::new(text).expect("a text");
    RichPost { post: Post { channel: channel(to), text, create_channel: true }.into(), with }
}

fn begin(bytes: u32, bytes_max: u64) -> BeginFile {
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    BeginFile { channel: channel("general"), info: FileInfo { name, kind, bytes, pixels: None }.into(), bytes_max }
}

fn part(id: Timestamp, offset: u32, bytes: usize) -> AddPart {
    AddPart { id, offset, part: Packed(vec![7; bytes]).into() }
}

/// A private channel of eve and bob.
fn opening(number: usize) -> OpenConversation {
    let channel = ChannelName::of_private(std::array::from_fn(|digit| (number >> (5 * digit).min(60)) as u8));
    OpenConversation { channel, opening: Opening { title: None, members: vec![user("bob"), user("eve")] }.into() }
}

impl Cluster {
    /// A closed cluster with the admin ada, the members bob and eve, and one message in `general`.
    fn team(version: u16) -> Self {
        let mut cluster = Self::of_version(version);
        cluster.signed_in("ada", true, 1);
        cluster.signed_in("bob", false, 2);
        cluster.signed_in("eve", false, 3);
        cluster.operate(CloseCluster {});
        cluster.by("ada", post("general", "hello", Vec::new())).expect("posted");
        cluster
    }

    fn by(&mut self, name: &str, action: impl Into<Action>) -> Result<Outcome, OperationError> {
        self.try_it(name, Proof::Gateway, action)
    }

    fn operate(&mut self, action: impl Into<Action>) -> Timestamp {
        self.done("operator", Proof::Operator, action)
    }

    fn read_by(&self, name: &str, query: Query) -> Result<Found, OperationError> {
        let proof = if name == "operator" { Proof::Operator } else { Proof::Gateway };
        self.bench.ask(Query::By(Caller { user: user(name), proof }, query.into()))
    }

    fn texts(&self) -> Vec<String> {
        match self.read_by("ada", history("general", page(100))).expect("a page").split().0 {
            Found::Messages { messages, .. } => messages.iter().map(|message| message.text.to_owned()).collect(),
            other => panic!("{other:?}"),
        }
    }

    fn keep_for(&mut self, days: u64) {
        let change = ChannelChange::Retention(Some(days * DAY_US)).into();
        self.operate(ChangeChannel { channel: channel("general"), change });
    }

    fn expire_at(&mut self, now: u64) {
        self.operate(ExpireAt { channel: channel("general"), now: Timestamp(now) });
    }

    /// How many records have a key that begins with this letter.
    fn count(&self, letter: u8) -> usize {
        let range = KeyRange { from: vec![letter], to: Some(vec![letter + 1]) };
        Overlay::new(&self.bench.disk).pairs(&range).expect("reads").len()
    }

    fn last_audit(&self) -> AccountChange {
        match self.read_by("ada", Query::Audit(ReadAudit { limit: 1, before: None })) {
            Ok(Found::Audit { mut entries, .. }) => entries.remove(0).change,
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn retention_keeps_young_messages_after_a_clock_was_ahead() {
    let mut cluster = Cluster::team(10);
    cluster.keep_for(30);
    let today = 40 * DAY_US;
    cluster.at = today;
    cluster.by("ada", post("general", "of today", Vec::new())).expect("posted");
    cluster.at = today + 60 * DAY_US;
    cluster.by("ada", post("random", "with a wrong clock", Vec::new())).expect("posted");
    cluster.by("ada", post("general", "after it", vec![PostPart::PostedAt(Timestamp(today + 1))])).expect("posted");
    cluster.expire_at(today + 2);
    assert_eq!(cluster.texts(), ["after it", "of today"]);
    let later = today + 31 * DAY_US;
    assert_eq!(
        cluster.read_by("operator", Query::Due(ReadDue { now: Timestamp(later) })),
        Ok(Found::ChannelsToExpire(vec![channel("general")]))
    );
    cluster.expire_at(later);
    assert!(cluster.texts().is_empty(), "a message expires by its time of posting, not by its id");
}

#[test]
fn retention_does_not_believe_a_gateway_whose_clock_is_ahead() {
    let mut cluster = Cluster::team(10);
    cluster.keep_for(30);
    cluster.expire_at(100 * DAY_US);
    assert_eq!(cluster.texts(), ["hello"]);
}

#[test]
fn retention_removes_the_mentions_of_a_message() {
    for (version, left) in [(9, 1), (10, 0)] {
        let mut cluster = Cluster::team(version);
        cluster.keep_for(1);
        cluster.by("ada", post("general", "@bob", vec![PostPart::Mentions(vec![user("bob")])])).expect("posted");
        assert_eq!(cluster.count(b'M'), 1);
        cluster.at += 2 * DAY_US;
        cluster.operate(Expire { channel: channel("general") });
        assert_eq!((cluster.count(b'M'), cluster.count(b'Q')), (left, 0), "version {version}");
    }
}

#[test]
fn an_edit_drops_the_old_text_from_the_extras_and_keeps_other_keys() {
    let old = r#"{"text":"secret","build":7,"blocks":[{"type":"divider"}]}"#;
    for (version, expected) in [(9, old), (10, r#"{"build":7}"#)] {
        let mut cluster = Cluster::team(version);
        cluster
            .by("ada", post("general", "secret", vec![PostPart::Extras(Extras::new(old).expect("extras"))]))
            .expect("posted");
        let (id, text) = (Timestamp(cluster.at), Text::new("new").expect("a text").into());
        let (_, notes) =
            cluster.by("ada", EditMessage { id, text, known_edit: None, extras: None }).expect("edited").split();
        assert!(notes.contains(&Note::Extras(Extras::new(expected).expect("extras"))), "version {version}: {notes:?}");
    }
}

#[test]
fn a_cancelled_upload_takes_only_the_room_of_its_bytes_and_only_for_minutes() {
    let mut old = Cluster::team(9);
    old.by("eve", begin(1_000, 1_000)).expect("begun");
    assert_eq!(old.by("bob", begin(1, 1_000)), refused(Refusal::FilesFull));

    let mut cluster = Cluster::team(10);
    let cancelled = cluster.done("eve", Proof::Gateway, begin(1_000, 1_000));
    cluster.done("eve", Proof::Gateway, part(cancelled, 0, 100));
    assert_eq!(cluster.by("bob", begin(901, 1_000)), refused(Refusal::FilesFull));
    let whole = cluster.done("bob", Proof::Gateway, begin(900, 1_000));
    cluster.done("bob", Proof::Gateway, part(whole, 0, 900));
    assert_eq!(cluster.by("eve", part(cancelled, 100, 900)), refused(Refusal::FilesFull), "the limit still holds");
    cluster.at += 31 * MINUTE_US;
    cluster.expire_at(cluster.at);
    assert!(
        cluster.read_by("eve", Query::File(ReadFile { id: cancelled })).is_err()
            && cluster.read_by("bob", Query::File(ReadFile { id: whole })).is_ok()
    );
    assert_eq!(cluster.by("eve", begin(101, 1_000)), refused(Refusal::FilesFull));
    cluster.by("bob", post("general", "a file", vec![PostPart::Files(vec![whole])])).expect("posted");
    assert_eq!([b'U', b'X', b'Y'].map(|letter| cluster.count(letter)), [0, 0, 0]);
    cluster.by("eve", begin(100, 1_000)).expect("the room is free again");
}

#[test]
fn a_user_with_too_many_unattached_files_loses_the_oldest_and_nobody_else_loses_any() {
    let mut cluster = Cluster::team(10);
    let bobs = cluster.done("bob", Proof::Gateway, begin(1, u64::MAX));
    let eves: Vec<_> = (0..21).map(|_| cluster.done("eve", Proof::Gateway, begin(10 << 20, u64::MAX))).collect();
    let is_there = |name, id| cluster.read_by(name, Query::File(ReadFile { id })).is_ok();
    assert_eq!([is_there("bob", bobs), is_there("eve", eves[0]), is_there("eve", eves[1])], [true, false, true]);
}

#[test]
fn the_unattached_files_of_a_user_take_a_quarter_of_a_small_store_or_are_one_file() {
    let upload = |cluster: &mut Cluster, name, bytes: u32| {
        let id = cluster.done(name, Proof::Gateway, begin(bytes, 1_000));
        cluster.done(name, Proof::Gateway, part(id, 0, bytes as usize));
        id
    };
    for (version, kept) in [(9, 8), (10, 2)] {
        let mut cluster = Cluster::team(version);
        let eves = [(); 8].map(|()| upload(&mut cluster, "eve", 125));
        let there = eves.into_iter().filter(|id| cluster.read_by("eve", Query::File(ReadFile { id: *id })).is_ok());
        assert_eq!(Vec::from_iter(there), eves[8 - kept..], "version {version}");
        if version == 10 {
            let large = upload(&mut cluster, "bob", 750);
            cluster.by("bob", post("general", "a file", vec![PostPart::Files(vec![large])])).expect("posted");
        }
    }
}

#[test]
fn one_operation_removes_ten_abandoned_uploads_also_beside_another_one() {
    let mut cluster = Cluster::team(9);
    for _ in 0..25 {
        cluster.done("eve", Proof::Gateway, begin(1, 1_000));
    }
    cluster.at += 2 * DAY_US;
    let both = [(); 2].map(|()| cluster.operation("operator", Proof::Operator, Expire { channel: channel("general") }));
    cluster.bench.run(cluster.at, both.to_vec());
    assert_eq!(cluster.count(b'U'), 5);
}

#[test]
fn only_its_uploader_sees_a_file_before_it_is_posted() {
    let mut cluster = Cluster::team(10);
    let id = cluster.done("bob", Proof::Gateway, begin(1, 1_000));
    cluster.done("bob", Proof::Gateway, part(id, 0, 1));
    let sees = |cluster: &Cluster, name| {
        [Query::File(ReadFile { id }), Query::FilePart(ReadFilePart { id, offset: 0 })]
            .map(|query| cluster.read_by(name, query).is_ok())
    };
    assert_eq!((sees(&cluster, "bob"), sees(&cluster, "ada")), ([true; 2], [false; 2]));
    cluster.by("bob", post("general", "a file", vec![PostPart::Files(vec![id])])).expect("posted");
    assert_eq!(sees(&cluster, "ada"), [true; 2]);
}

#[test]
fn the_links_of_an_admin_end_with_the_role() {
    let demote = Action::from(ChangeUser { user: user("ada"), change: UserChange::Admin(false).into() });
    for end in [demote, DisableUser { user: user("ada") }.into()] {
        for (version, is_valid) in [(9, true), (10, false)] {
            let mut cluster = Cluster::team(version);
            cluster.signed_in("root", true, 4);
            cluster.by("ada", CreatePasswordLink { user: user("bob"), link: token(50).into() }).expect("a link");
            cluster.by("ada", AddUser { user: user("new"), is_admin: true, link: token(51).into() }).expect("a link");
            cluster.by("ada", CreatePasswordLink { user: user("eve"), link: token(52).into() }).expect("a link");
            cluster.by("root", CreatePasswordLink { user: user("eve"), link: token(53).into() }).expect("a later link");
            cluster.operate(end.clone());
            let valid = [50, 51, 53, 2]
                .map(|number| cluster.bench.ask(Query::Token(ReadToken { hash: token(number) })).is_ok());
            assert_eq!(valid, [is_valid, is_valid, true, true], "version {version}: {end:?}");
        }
    }
}

#[test]
fn no_new_account_is_named_operator() {
    let add = AddUser { user: user("operator"), is_admin: false, link: token(50).into() };
    assert!(Cluster::team(9).by("ada", add.clone()).is_ok());
    assert_eq!(Cluster::team(10).by("ada", add), refused(Refusal::HandleReserved(user("operator"))));
}

#[test]
fn others_cannot_add_a_user_to_ever_more_private_channels() {
    let mut cluster = Cluster::team(9);
    for number in 0..=ADDED_MAX {
        cluster.by("eve", opening(number)).expect("opened");
    }
    cluster.upgrade(10);
    let joined = |cluster: &Cluster| match cluster.read_by("bob", Query::Joined(ReadJoined { user: user("bob") })) {
        Ok(Found::Conversations(all)) => all.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!(joined(&cluster), ADDED_MAX + 1, "existing memberships stay");
    let full = refused(Refusal::TooManyConversations(user("bob")));
    assert_eq!(cluster.by("eve", opening(5_000)), full);
    let pair = OpenConversation { channel: channel("DAAAAAAAAAAAAAAAAAAAA"), ..opening(0) };
    cluster.by("eve", pair).expect("a conversation of two is always possible");
    cluster.by("bob", AddMember { channel: channel("general"), member: user("bob") }).expect("so is joining");
    cluster.by("bob", RemoveMember { channel: opening(0).channel, member: user("bob") }).expect("left");
    assert_eq!(cluster.by("eve", AddMember { channel: opening(0).channel, member: user("bob") }), full);
    cluster.by("eve", RemoveChannel { channel: opening(1).channel }).expect("removed");
    let both = [5_000, 5_001].map(|number| cluster.operation("eve", Proof::Gateway, opening(number)));
    let outcomes = cluster.bench.run(cluster.at, both.to_vec());
    assert!(matches!(outcomes[..], [Outcome::Channel { .. }, Outcome::Aborted]), "{outcomes:?}");
    cluster.operate(AddMemberAsOperator { channel: opening(0).channel, member: user("bob") });
    assert_eq!(joined(&cluster), ADDED_MAX + 3);
}

#[test]
fn the_groups_of_one_user_do_not_bar_those_of_others() {
    let mut cluster = Cluster::team(10);
    let group = |number| {
        let channel = channel(&opening(number).channel.as_str().replacen('G', "D", 1));
        OpenConversation {
            channel,
            opening: Opening { title: None, members: ["ada", "bob", "eve"].map(user).to_vec() }.into(),
        }
    };
    for number in 0..ADDED_MAX {
        cluster.by("eve", group(number)).expect("opened");
    }
    assert_eq!(cluster.by("eve", group(5_000)), refused(Refusal::TooManyConversations(user("ada"))));
    cluster.by("ada", group(5_000)).expect("opened");
}

#[test]
fn a_long_phrase_uses_up_the_budget_of_a_search_sooner() {
    let mut cluster = Cluster::of_version(10);
    for _ in 0..20 {
        cluster.try_it("ada", Proof::Claimed, post("general", &"a ".repeat(19_000), Vec::new())).expect("posted");
    }
    let search = |words: String| {
        cluster.bench.ask(Query::Search(ReadSearch { terms: vec![Term::Words(words.into())], page: page(10) }))
    };
    assert!(matches!(search("a ".repeat(7_000) + "b"), Ok(Found::ScanStoppedAt(..))));
    assert!(matches!(search("a b".into()), Ok(Found::MessagesAcrossChannels { has_more: false, .. })));
}

#[test]
fn the_audit_trail_has_the_acts_of_operators() {
    let mut cluster = Cluster::team(10);
    cluster.keep_for(1);
    let (general, retention_us) = (channel("general"), Some(DAY_US));
    assert_eq!(cluster.last_audit(), AccountChange::RetentionSet { channel: general, retention_us });
    cluster.by("eve", opening(1)).expect("opened");
    cluster.operate(AddMemberAsOperator { channel: opening(1).channel, member: user("ada") });
    assert_eq!(cluster.last_audit(), AccountChange::Admitted { user: user("ada"), channel: opening(1).channel });
    assert_eq!(cluster.by("ada", RecordAct { act: Act::Backup.into() }), refused(Refusal::AdminNeeded));
}

#[test]
fn a_restore_ends_sessions_and_links_but_not_the_tokens_of_programs() {
    let mut cluster = Cluster::team(10);
    cluster.add("new", false, 50);
    let kind = TokenKind::Webhook { channel: channel("general") }.into();
    cluster.operate(CreateToken { user: user("bob"), token: token(51).into(), kind });
    cluster.operate(RecordAct { act: Act::Restore.into() });
    assert_eq!(
        [1, 50, 51].map(|number| cluster.bench.ask(Query::Token(ReadToken { hash: token(number) })).is_ok()),
        [false, false, true]
    );
    assert_eq!(cluster.last_audit(), AccountChange::Reported(Act::Restore));
}

#[test]
fn new_entries_do_not_push_young_ones_out_of_the_audit_trail() {
    let mut cluster = Cluster::team(10);
    let first = |cluster: &Cluster| match cluster.read_by("ada", Query::Audit(ReadAudit { limit: 10, before: Some(4) }))
    {
        Ok(Found::Audit { entries, .. }) => entries.last().map(|entry| entry.number),
        other => panic!("{other:?}"),
    };
    let act = RecordAct { act: Act::Backup.into() };
    let flood = (0..100_000).map(|number| Operation::new(owner("operator", &format!("flood-{number}")), act.clone()));
    cluster.bench.run(cluster.at + 1, flood.collect());
    assert_eq!(first(&cluster), Some(1));
    cluster.at += 366 * DAY_US;
    cluster.operate(act);
    assert_eq!(first(&cluster), Some(3), "old entries go, two at a time");
}

#[test]
fn a_search_page_ends_after_its_budget_and_the_next_pages_miss_nothing() {
    let mut cluster = Cluster::of_version(10);
    // Folding makes this letter eleven times as long.
    let text = format!("needle {}", "\u{fdfa}".repeat(39_000));
    let posts = (0..8).map(|number| {
        Operation::new(owner("ada", &format!("k{number}")), post(["general", "random"][number % 2], &text, Vec::new()))
    });
    cluster.bench.run(100, posts.collect());
    let needle = Term::Words("needle".into());
    let in_one = vec![needle.clone(), Term::In(channel("random")), Term::From(user("Ada"))];
    for (terms, expected) in [(vec![needle], Vec::from_iter((100..108).rev())), (in_one, vec![107, 105, 103, 101])] {
        let (mut found, mut pages, mut before) = (Vec::new(), 0, None);
        while pages == 0 || before.is_some() {
            let answer = cluster
                .bench
                .ask(Query::Search(ReadSearch { terms: terms.clone(), page: Page { before, ..page(100) } }));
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
