//! The simulator checks that differences merge to the whole answer. These tests show examples, limits and costs.

use super::conversations::CONVERSATIONS_MAX;
use crate::inbox::reminders::{ReadLaterMarks, SetReminder};
use crate::inbox::tests::team;
use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table, Visit};
use crate::table::memo::{self, Memo};
use crate::table::stamps::{SLOTS, Stamps};
use crate::testing::prelude::*;
use std::cell::Cell;
use std::sync::Arc;

/// A primary, and the page of bob.
struct Scene {
    cluster: Cluster,
    memo: Memo,
    /// Of the last read.
    scans: Cell<usize>,
    since: Option<Since>,
}

impl ReadKv for Scene {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.cluster.disk.get(table, key)
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        self.scans.set(self.scans.get() + 1);
        self.cluster.disk.scan(table, range, direction, visit)
    }

    fn memo(&self) -> Option<&Memo> {
        Some(&self.memo)
    }
}

impl Scene {
    fn new() -> Self {
        Self::of_run(1)
    }

    /// Bob is in `general` and `quiet`, and has a whole answer.
    fn of_run(run: u8) -> Self {
        let stamps = Arc::new(Stamps::new([run; 16], SLOTS));
        let mut scene = Self {
            cluster: team(12),
            memo: Memo::new(stamps.clone(), memo::BYTES_MAX),
            scans: Cell::new(0),
            since: None,
        };
        scene.cluster.stamps = Some(stamps);
        scene.memo.is_checked = false;

        scene.joins("quiet");
        scene.next();
        scene
    }

    /// Returns the timestamp of the operation.
    fn does(&mut self, by: &str, action: impl Into<Action>) -> Timestamp {
        let mut action = action.into();
        action.enrich(None);
        assert_ne!(self.cluster.by(by, action).expect("it is valid"), Outcome::Aborted);
        Timestamp(self.cluster.at)
    }

    fn joins(&mut self, name: &str) {
        self.does("bob", create(name));
        self.does("bob", AddMember { channel: channel(name), member: user("bob") });
    }

    /// All these conversations have the same prefix.
    fn opens_direct(&mut self, number: u8, other: &str) -> ChannelName {
        let channel = ChannelName::of_direct(std::array::from_fn(|digit| if digit == 9 { number } else { 0 }));
        let opening = Opening { title: None, members: vec![user("ada"), user(other)] }.into();
        self.does("ada", OpenConversation { channel: channel.clone(), opening });
        channel
    }

    fn read<R: TypedRead>(&mut self, by: &str, read: R) -> R::Answer {
        self.memo.as_of = self.memo.stamps.now();
        self.scans.set(0);
        let found = crate::query(&*self, &By::trusted(&user(by), read).into());
        found.ok().and_then(R::decode).expect("an answer")
    }

    fn next(&mut self) -> OwnChanges {
        let changes = *self.read("bob", ReadChanges::of(user("bob"), self.since));
        self.since = Some(changes.unread.since);
        changes
    }

    #[track_caller]
    fn expect(&mut self, extent: Extent, conversations: &[&str], items: &[Timestamp]) -> Vec<OwnConversation> {
        let unread = self.next().unread;
        let names = unread.page.conversations.iter().map(|own| own.listed.conversation.channel.name.as_str());
        assert_eq!(unread.extent, extent);
        assert_eq!(Vec::from_iter(names), conversations);
        assert_eq!(Vec::from_iter(unread.inbox.items.iter().map(|item| item.id)), items);
        unread.page.conversations
    }

    /// Which of ada and eve are stale since the last answer.
    fn stale(&mut self) -> Vec<UserName> {
        let people = vec![user("ada"), user("eve")];
        let read = ReadChanges { people, people_since: self.since.map(Box::new), ..ReadChanges::of(user("bob"), None) };
        self.next();
        self.read("bob", read).stale_people
    }
}

#[test]
fn a_difference_has_only_the_conversations_with_a_post_or_a_moved_position() {
    let mut scene = Scene::new();
    let id = scene.cluster.posts_text("ada", "@bob");
    scene.expect(Extent::Difference, &["general"], &[id]);

    scene.cluster.reads_general("eve", id);
    scene.expect(Extent::Difference, &[], &[]);
    assert_eq!(scene.scans.get(), 0, "an unchanged conversation costs only its stamp");

    let at = scene.does("bob", MarkRead { channel: channel("general"), id });
    assert_eq!(scene.expect(Extent::Difference, &["general"], &[])[0].read_revision, Some(at));

    scene.expect(Extent::Difference, &[], &[]);
    scene.does("bob", MarkRead { channel: channel("quiet"), id });
    scene.expect(Extent::Difference, &["quiet"], &[]);

    scene.cluster.reads_general("bob", Timestamp(1));
    scene.expect(Extent::Difference, &["general"], &[id]);
}

#[test]
fn a_since_holds_only_for_its_user_its_process_and_its_store() {
    let mut scene = Scene::new();
    let of_eve = scene.read("eve", ReadChanges::of(user("eve"), None)).unread.since;
    for foreign in [Some(of_eve), Scene::of_run(2).since, Some(Since::default())] {
        scene.since = foreign;
        scene.expect(Extent::Whole, &["general", "quiet"], &[]);
    }

    scene.memo.stamps.before_clear();
    scene.expect(Extent::Whole, &["general", "quiet"], &[]);

    let read = ReadChanges::of(user("bob"), scene.since);
    assert_eq!(scene.cluster.read("bob", read.clone()).expect("without a memo").unread.extent, Extent::Whole);
    assert_eq!(scene.cluster.read("ada", read), Err(Refusal::AdminNeeded));
}

#[test]
fn a_write_between_the_snapshot_and_its_read_comes_in_the_next_answer() {
    let mut scene = Scene::new();
    let snapshot = scene.cluster.disk.0.clone();
    let id = scene.cluster.posts_text("ada", "@bob");

    let newest = std::mem::replace(&mut scene.cluster.disk.0, snapshot);
    let late = export::read(&scene, &ReadChanges::of(user("bob"), scene.since)).expect("reads").expect("an answer");
    scene.since = Some(late.unread.since);
    scene.cluster.disk.0 = newest;

    scene.expect(Extent::Difference, &["general"], &[id]);
}

#[test]
fn only_an_own_membership_or_closing_gives_a_whole_answer() {
    let mut scene = Scene::new();
    scene.does("eve", AddMember { channel: channel("quiet"), member: user("eve") });
    scene.expect(Extent::Difference, &[], &[]);

    scene.does("bob", RemoveMember { channel: channel("quiet"), member: user("bob") });
    scene.expect(Extent::Whole, &["general"], &[]);

    let direct = scene.opens_direct(1, "bob");
    scene.next();
    scene.does("bob", SetClosed { channel: direct.clone(), is_closed: true });
    assert!(scene.expect(Extent::Whole, &[direct.as_str(), "general"], &[])[0].is_closed);
}

#[test]
fn a_whole_answer_leaves_out_the_groups_that_the_caller_has() {
    let mut scene = Scene::new();
    scene.does("ada", add_group("ops"));
    scene.next();
    scene.next();

    scene.memo.stamps.before_clear();
    let answer = scene.next();
    assert_eq!((answer.unread.extent, answer.groups), (Extent::Whole, None));
}

#[test]
fn s7_each_answer_has_the_items_outside_the_joined_conversations() {
    let mut scene = Scene::new();
    scene.does("ada", add_group("ops"));
    assert_eq!(scene.next().groups.map(|all| all.len()), Some(1));
    assert_eq!(scene.next().groups, None);
    scene.does("ada", change_group("ops", GroupChange::Join(vec![user("bob")])));
    scene.next();

    let named = scene.does("ada", rich_post("far", "@bob", Vec::new()));
    scene.expect(Extent::Difference, &[], &[named]);

    let of_group = scene.does("ada", rich_post("further", "@ops", Vec::new()));
    scene.expect(Extent::Difference, &[], &[of_group, named]);

    scene.does("ada", DeleteMessage { id: named });
    scene.expect(Extent::Difference, &[], &[of_group]);
}

#[test]
fn a_mark_gives_the_whole_inbox_and_the_new_numbers_of_mentions() {
    let mut scene = Scene::new();
    let thread = scene.cluster.posts_text("ada", "lunch?");
    let id = scene.cluster.replies("ada", thread, "@bob");
    assert_eq!(scene.expect(Extent::WholeInbox, &["general"], &[id])[0].listed.conversation.mentions, 1);

    scene.does("bob", MarkThreadRead { thread, id });
    assert_eq!(scene.expect(Extent::WholeInbox, &["general"], &[])[0].listed.conversation.mentions, 0);

    scene.cluster.edits("ada", thread, "lunch, @bob?");
    scene.expect(Extent::WholeInbox, &["general"], &[thread]);
    scene.expect(Extent::Difference, &[], &[]);
}

#[test]
fn s7_a_cut_inbox_is_neither_a_difference_nor_a_base() {
    let mut scene = Scene::new();
    let ids = Vec::from_iter((0..=SUMMARY_SOURCE_MAX).map(|_| scene.cluster.posts_text("ada", "@bob")));
    let cut = scene.next().unread;
    assert_eq!((cut.extent, cut.inbox.has_more), (Extent::Whole, true));

    scene.cluster.reads_general("bob", ids[SUMMARY_SOURCE_MAX]);
    scene.expect(Extent::WholeInbox, &["general"], &[]);
    scene.expect(Extent::Difference, &[], &[]);
}

#[test]
fn many_changed_conversations_come_as_a_whole_answer_in_pages() {
    let mut scene = Scene::new();
    let names = Vec::from_iter((0..CONVERSATIONS_MAX).map(|number| format!("c{number}")));
    names.iter().for_each(|name| scene.joins(name));
    scene.next();
    for name in &names {
        scene.does("ada", rich_post(name, "hello", Vec::new()));
    }
    scene.cluster.posts_text("ada", "@bob");

    let Unread { extent, page, inbox, .. } = scene.next().unread;
    assert_eq!((extent, page.conversations.len(), inbox.items.len()), (Extent::Whole, CONVERSATIONS_MAX, 1));

    let last = scene.read("bob", ReadOwnPage { user: user("bob"), after: page.next.expect("a further page") });
    assert_eq!((last.conversations.len(), last.next), (2, None));
}

#[test]
fn a_later_use_of_a_token_makes_no_person_stale_and_a_guest_learns_nothing() {
    let mut scene = Scene::new();
    for expected in [vec![user("eve")], Vec::new()] {
        scene.cluster.done("eve", Proof::Token(token(3)), RecordTokenUse { token: token(3).into() });
        assert_eq!(scene.stale(), expected);
    }

    scene.does("ada", ChangeUser { user: user("ada"), change: UserChange::DisplayName(Label::new("Ada").ok()).into() });
    assert_eq!(scene.stale(), [user("ada")]);

    scene.cluster.operate(make_guest("bob", &["quiet"], None));
    assert_eq!(scene.stale(), [user("ada"), user("eve")]);
}

#[test]
fn a_long_list_is_left_to_its_own_read() {
    let mut scene = Scene::new();
    for (name, expected) in [("general", Some(1)), ("quiet", None)] {
        let place = DraftLocation { channel: channel(name), thread: None }.into();
        scene.does("bob", SaveDraft { place, text: Some(text(&"x".repeat(TEXT_CHARS_MAX))), replaces: None });

        let read = ReadChanges { has_lists: true, ..ReadChanges::of(user("bob"), None) };
        let lists = scene.read("bob", read).lists.expect("the lists");
        assert_eq!(lists.drafts.map(|page| page.drafts.len()), expected);
        assert_eq!(lists.scheduled, Some(ScheduledPage::default()));
    }
}

#[test]
fn after_a_neighbour_a_direct_conversation_costs_one_scan() {
    let mut scene = Scene::new();
    scene.opens_direct(0, "eve");
    let silent = scene.opens_direct(1, "bob");
    scene.does("ada", ChangeChannel { channel: silent, change: ChannelChange::Topic(Topic::new("lunch").ok()).into() });
    for number in 2..22 {
        let channel = scene.opens_direct(number, "bob");
        let id = scene.does("ada", rich_post(channel.as_str(), "hello", Vec::new()));
        scene.does("bob", MarkRead { channel, id });
    }

    scene.read("eve", ReadChanges::of(user("eve"), None));
    let page = scene.next().unread.page;
    assert!(scene.scans.get() <= 20 + 10, "{} scans", scene.scans.get());

    let without_memo = scene.cluster.read("bob", ReadChanges::of(user("bob"), None)).expect("an answer");
    assert_eq!(page, without_memo.unread.page);
}

#[test]
fn a_stream_and_the_guests_of_a_channel_need_no_scan_until_they_change() {
    let mut scene = Scene::new();
    assert_eq!(scene.read("bob", ReadVisibility).channels.len(), 2);
    assert_eq!(scene.scans.get(), 0);

    let facts = ReadChannelFacts { channels: vec![channel("quiet")] };
    assert!(scene.read("bob", facts.clone())[0].guests.is_empty());
    scene.cluster.operate(make_guest("eve", &["quiet"], None));
    assert_eq!(scene.read("bob", facts.clone())[0].guests, [user("eve")]);

    scene.read("bob", facts);
    assert_eq!(scene.scans.get(), 0);
}

#[test]
fn unread_mentions_take_one_scan_for_their_count_and_one_for_their_items() {
    let mut scene = Scene::new();
    let first = scene.cluster.posts_text("ada", "@bob");
    let second = scene.cluster.posts_text("ada", "@bob again");
    let since = scene.since;
    scene.next();

    scene.since = since;
    let changed = scene.expect(Extent::Difference, &["general"], &[second, first]);
    assert_eq!((changed[0].listed.conversation.mentions, scene.scans.get()), (2, 2));
}

#[test]
fn empty_later_marks_take_no_scan_until_the_user_adds_one() {
    let mut scene = Scene::new();
    let id = scene.cluster.posts_text("ada", "hello");
    let marks = |scene: &mut Scene| scene.read("bob", ReadLaterMarks { user: user("bob") });
    marks(&mut scene);
    assert!(marks(&mut scene).reminders.is_empty());
    assert_eq!(scene.scans.get(), 0);

    let due_at = Timestamp(id.0 + 3_600_000_000);
    scene.does("bob", SetReminder { id, due_at: Some(due_at) });
    assert_eq!(marks(&mut scene).reminders, [(due_at, id)]);
}
