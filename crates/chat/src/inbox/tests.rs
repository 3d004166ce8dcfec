//! Tests of the inbox. The simulator compares the rules with its model, so these show examples, limits and costs.

use super::follows::RESTING_MAX;
use super::keys;
use super::sources::{SOURCE_MAX, WATCHED_MAX};
use crate::table::kv::KeyRange;
use crate::testing::prelude::*;
use Reason::{Channel, Direct, Everyone, Mention, Reply};

/// Ada, bob and eve are members of `general`.
pub(crate) fn team(version: u16) -> Cluster {
    let mut cluster = Cluster::team(version);
    for name in ["ada", "bob", "eve"] {
        cluster.by(name, AddMember { channel: channel("general"), member: user(name) }).expect("joined");
    }
    cluster
}

impl Cluster {
    /// Writes as the primary would log it.
    pub(crate) fn enriched(&mut self, by: &str, action: impl Into<Action>) -> Timestamp {
        let mut action = action.into();
        action.enrich(None);
        self.by(by, action).expect("written").message().expect("a message").id
    }

    pub(crate) fn posts_text(&mut self, by: &str, words: &str) -> Timestamp {
        self.enriched(by, rich_post("general", words, Vec::new()))
    }

    pub(crate) fn replies(&mut self, by: &str, to: Timestamp, words: &str) -> Timestamp {
        self.enriched(by, rich_post("general", words, vec![PostPart::Reply { to, is_shown: false }]))
    }

    pub(crate) fn edits(&mut self, by: &str, id: Timestamp, words: &str) {
        self.enriched(by, EditMessage::new(id, text(words)));
    }

    fn does(&mut self, by: &str, action: impl Into<Action>) {
        assert!(matches!(self.by(by, action), Ok(Outcome::Done(_))));
    }

    pub(crate) fn reads_general(&mut self, by: &str, id: Timestamp) {
        self.does(by, MarkRead { channel: channel("general"), id });
    }

    pub(crate) fn chooses(&mut self, by: &str, level: Level) {
        self.does(by, SetLevel { channel: channel("general"), level });
    }

    fn marks(&mut self, by: &str, id: Timestamp, mark: Mark, is_on: bool) {
        self.does(by, MarkItems { ids: vec![id], mark, is_on });
    }

    /// The new items of all pages, oldest first.
    pub(crate) fn inbox(&self, name: &str) -> Vec<(Timestamp, Reason)> {
        let (mut all, mut next) = (Vec::new(), Some(None));
        while let Some(before) = next {
            let read = ReadInbox { user: user(name), reasons: Vec::new(), limit: 40, before };
            let Annotated { page, by_id } = self.read(name, read).expect("a page");
            all.extend(page.messages.iter().map(|message| (message.id, by_id[&message.id])));
            next = page.next().map(Some);
        }
        all.reverse();
        all
    }

    fn records(&self, range: &KeyRange) -> usize {
        self.disk.0.range(range.from.clone()..range.to.clone().expect("an end")).count()
    }
}

#[test]
fn s7_each_reason_reaches_its_people_and_never_the_author() {
    let mut cluster = team(10);
    cluster.chooses("eve", Level::All);
    let first = cluster.posts_text("ada", "plain");
    let (named, mentions) =
        (cluster.posts_text("ada", "@bob @ada"), cluster.posts_text("ada", "@here look, not `@channel`"));
    let reply = cluster.replies("bob", first, "an answer for @channel");
    let direct = channel(&numbered_channel(1).channel.as_str().replacen('G', "D", 1));
    let opening = Opening { title: None, members: vec![user("ada"), user("bob")] }.into();
    cluster.by("ada", OpenConversation { channel: direct.clone(), opening }).expect("opened");
    let whisper = cluster.enriched("ada", Post { channel: direct, text: text("psst"), create_channel: false });
    assert_eq!(cluster.inbox("ada"), [(reply, Reply)]);
    assert_eq!(cluster.inbox("bob"), [(named, Mention), (mentions, Everyone), (whisper, Direct)]);
    assert_eq!(cluster.inbox("eve"), [(first, Channel), (named, Channel), (mentions, Everyone)]);
    assert_eq!(cluster.read("eve", ReadSummary { user: user("bob") }), Err(Refusal::AdminNeeded));
}

#[test]
fn s7_neither_the_channels_position_nor_a_post_clears_a_reply() {
    let mut cluster = team(10);
    let first = cluster.posts_text("ada", "plain");
    let named = cluster.replies("ada", first, "@bob");
    cluster.replies("bob", first, "written without reading");
    let last = cluster.posts_text("bob", "later");
    cluster.reads_general("bob", last);
    assert_eq!(cluster.inbox("bob"), [(named, Mention)]);
    cluster.does("bob", MarkThreadRead { thread: first, id: Timestamp(u64::MAX) });
    assert_eq!(cluster.inbox("bob"), []);
    let next = cluster.replies("eve", first, "more");
    assert_eq!(cluster.inbox("bob"), [(next, Reply)]);
    cluster.does("bob", FollowThread { thread: next, is_followed: false });
    cluster.replies("eve", first, "even more");
    assert_eq!(cluster.inbox("bob"), []);
}

#[test]
fn s7_a_mention_that_an_edit_adds_outlasts_every_position() {
    let mut cluster = team(10);
    let id = cluster.posts_text("ada", "@eve");
    cluster.edits("ada", id, "@bob");
    cluster.reads_general("bob", id);
    assert_eq!([cluster.inbox("bob"), cluster.inbox("eve")], [vec![(id, Mention)], vec![]]);
    cluster.marks("bob", id, Mark::Done, true);
    cluster.edits("ada", id, "@bob, again");
    assert_eq!(cluster.inbox("bob"), []);
    cluster.marks("bob", id, Mark::Done, false);
    assert_eq!(cluster.inbox("bob"), [(id, Mention)]);
}

#[test]
fn s7_mute_leaves_mentions_and_what_it_dismissed_stays_away() {
    let mut cluster = team(10);
    cluster.posts_text("ada", "@channel before");
    cluster.chooses("bob", Level::Mute);
    let named = cluster.posts_text("ada", "@channel and @bob");
    assert_eq!(cluster.inbox("bob"), [(named, Mention)]);
    cluster.chooses("bob", Level::Mentions);
    let mentions = cluster.posts_text("ada", "@channel after");
    assert_eq!(cluster.inbox("bob"), [(named, Mention), (mentions, Everyone)]);
}

#[test]
fn s7_release_2_leaves_its_mentions_and_its_threads_go_on() {
    let mut cluster = team(9);
    let first = cluster.posts_text("ada", "plain");
    let named = cluster.replies("eve", first, "@bob");
    cluster.upgrade(10);
    assert_eq!([cluster.inbox("bob"), cluster.inbox("ada")], [vec![(named, Mention)], vec![]]);
    let last = cluster.posts_text("ada", "later");
    cluster.reads_general("bob", last);
    assert_eq!(cluster.inbox("bob"), [(named, Mention)]);
    cluster.does("bob", MarkThreadRead { thread: first, id: named });
    let next = cluster.replies("bob", first, "now");
    assert_eq!(
        ["ada", "eve", "bob"].map(|name| cluster.inbox(name)),
        [vec![(next, Reply)], vec![(next, Reply)], vec![]]
    );
}

#[test]
fn a_read_thread_costs_a_read_nothing_and_a_crowd_costs_a_reply_little() {
    let mut cluster = Cluster::of_version(10);
    let claimed = |cluster: &mut Cluster, by: &str, action: Action| {
        cluster.try_it(by, Proof::Claimed, action).expect("written").message().map(|message| message.id)
    };
    let thread = claimed(&mut cluster, "ada", rich_post("general", "vote", Vec::new()).into()).expect("an id");
    let crowd = Vec::from_iter((0..3 * RESTING_MAX).map(|number| format!("u{number}")));
    for name in &crowd {
        claimed(&mut cluster, name, FollowThread { thread, is_followed: true }.into());
    }
    let watching: usize =
        crowd.iter().map(|name| cluster.records(&keys::watched(&user(name), &channel("general")).all())).sum();
    assert_eq!(watching, 2 * RESTING_MAX);
    let reply = rich_post("general", "result", vec![PostPart::Reply { to: thread, is_shown: false }]);
    let id = claimed(&mut cluster, "ada", reply.into()).expect("an id");
    assert!(crowd.iter().all(|name| cluster.inbox(name) == [(id, Reply)]));
}

#[test]
fn s7_a_flood_of_watched_threads_hides_no_item() {
    let mut cluster = team(10);
    let old = cluster.posts_text("bob", "an old thread");
    let [reply, mention] = ["yes", "@bob"].map(|text| cluster.replies("ada", old, text));
    for _ in 0..=WATCHED_MAX {
        let first = cluster.posts_text("eve", "noise");
        for id in ["@bob", "more"].map(|text| cluster.replies("eve", first, text)) {
            cluster.by("eve", DeleteMessage { id }).expect("deleted");
        }
        cluster.reads_general("bob", first);
    }
    assert!(cluster.records(&keys::watched(&user("bob"), &channel("general")).all()) > WATCHED_MAX);
    let later = cluster.replies("ada", old, "still there");
    assert_eq!(cluster.inbox("bob"), [(reply, Reply), (mention, Mention), (later, Reply)]);
    cluster.chooses("bob", Level::Mute);
    assert_eq!(cluster.inbox("bob"), [(mention, Mention)]);
}

#[test]
fn a_thread_rests_again_when_its_only_new_reply_is_deleted() {
    let mut cluster = team(10);
    let first = cluster.posts_text("eve", "noise");
    let id = cluster.replies("eve", first, "@bob");
    cluster.by("eve", DeleteMessage { id }).expect("deleted");
    assert_eq!(cluster.records(&keys::watched(&user("bob"), &channel("general")).all()), 0);
}

#[test]
fn s7_a_position_in_the_future_covers_no_later_message() {
    let mut cluster = team(10);
    cluster.reads_general("bob", Timestamp(u64::MAX));
    let id = cluster.posts_text("ada", "@bob");
    assert_eq!(cluster.inbox("bob"), [(id, Mention)]);
}

#[test]
fn pages_reach_an_item_behind_many_that_are_done() {
    let mut cluster = team(10);
    let ids = Vec::from_iter((0..2 * SOURCE_MAX + 50).map(|_| cluster.posts_text("ada", "@bob")));
    let mentions = cluster.posts_text("ada", "@channel");
    for done in ids[1..ids.len() - 1].chunks(MARKED_MAX) {
        cluster.does("bob", MarkItems { ids: done.to_vec(), mark: Mark::Done, is_on: true });
    }
    assert_eq!(cluster.inbox("bob"), [(ids[0], Mention), (ids[ids.len() - 1], Mention), (mentions, Everyone)]);
    assert!(cluster.read("bob", ReadSummary { user: user("bob") }).expect("a summary").has_more);
}

#[test]
fn threads_are_listed_by_their_last_call_and_marks_are_private() {
    let mut cluster = team(10);
    let [old, new] = ["old", "new"].map(|words| cluster.posts_text("ada", words));
    for thread in [new, old] {
        cluster.replies("bob", thread, "an answer");
    }
    let threads = cluster.read("ada", ReadThreads { user: user("ada"), limit: 9, before: None }).expect("a page");
    assert_eq!(Vec::from_iter(threads.page.messages.iter().map(|message| message.id)), [old, new]);
    cluster.marks("ada", old, Mark::Saved, true);
    let saved = |name| cluster.read(name, ReadMarked { user: user(name), mark: Mark::Saved, limit: 9, before: None });
    assert_eq!(["ada", "bob"].map(|name| saved(name).expect("a page").messages.last()), [Some(old), None]);
}

#[test]
fn retention_leaves_no_record_of_the_inbox() {
    let mut cluster = team(10);
    let first = cluster.posts_text("ada", "@channel");
    let reply = cluster.replies("bob", first, "@eve");
    cluster.edits("bob", reply, "@eve @ada");
    cluster.marks("eve", reply, Mark::Done, true);
    cluster.marks("eve", first, Mark::Saved, true);
    cluster.keep_for(1);
    cluster.at += 3 * 86_400_000_000;
    cluster.expire_at(cluster.at);
    assert_eq!([cluster.count(b'N'), cluster.count(b'M')], [0, 0]);
}

#[test]
fn s7_a_message_for_all_keeps_its_mention_and_its_mark() {
    let mut cluster = team(10);
    let [plain, changed] = ["@channel 1", "@channel 2"].map(|words| cluster.posts_text("ada", words));
    cluster.edits("ada", changed, "@channel @bob");
    cluster.marks("eve", changed, Mark::Done, true);
    assert_eq!(cluster.inbox("bob"), [(plain, Everyone), (changed, Mention)]);
    assert_eq!([cluster.inbox("eve"), cluster.inbox("ada")], [vec![(plain, Everyone)], vec![]]);
    let named = cluster.posts_text("ada", "@channel @eve");
    assert_eq!(cluster.inbox("eve"), [(plain, Everyone), (named, Mention)]);
}

#[test]
fn reactions_of_others_form_a_list_with_the_latest_first_and_are_no_items() {
    let mut cluster = team(14);
    let [old, new, own] = ["old", "new", "own"].map(|words| cluster.posts_text("ada", words));
    let react = |cluster: &mut Cluster, by, id, on| {
        let name = Emoji::new("tada").expect("a name");
        cluster.by(by, React { id, name, on, refuse_if_unchanged: false }).expect("reacted");
    };
    let listed = |cluster: &Cluster| {
        let read = ReadReacted { user: user("ada"), limit: 10, before: None };
        Vec::from_iter(cluster.read("ada", read).expect("a page").page.messages.iter().map(|message| message.id))
    };

    for (by, id) in [("bob", old), ("bob", new), ("ada", own), ("eve", old), ("bob", new)] {
        react(&mut cluster, by, id, true);
    }
    assert_eq!(listed(&cluster), [old, new]);
    assert_eq!(cluster.inbox("ada"), []);

    react(&mut cluster, "bob", new, false);
    cluster.by("ada", DeleteMessage { id: old }).expect("deleted");
    assert_eq!(listed(&cluster), []);
}

#[test]
fn s7_a_member_who_chose_all_replies_follows_each_thread_until_they_unfollow_it() {
    let mut cluster = team(14);
    let first = cluster.posts_text("ada", "a question");
    cluster.replies("bob", first, "before the choice");
    cluster.chooses("eve", Level::AllWithReplies);

    let reply = cluster.replies("bob", first, "after the choice");
    assert_eq!(cluster.inbox("eve"), [(reply, Reply)]);

    cluster.does("eve", FollowThread { thread: first, is_followed: false });
    cluster.replies("bob", first, "after the unfollow");
    assert_eq!(cluster.inbox("eve"), []);
}

#[test]
fn only_a_leaver_makes_space_among_those_who_follow_all_threads() {
    let mut cluster = team(14);
    let general = || channel("general");
    for number in 0..super::choices::THREAD_FOLLOWERS_MAX {
        let name = format!("u{number}");
        cluster.add(&name, false, number as u8 + 20);
        cluster.by(&name, AddMember { channel: general(), member: user(&name) }).expect("joined");
        cluster.chooses(&name, Level::AllWithReplies);
    }

    let choice = SetLevel { channel: general(), level: Level::AllWithReplies };
    assert_eq!(cluster.by("eve", choice.clone()), refused(Refusal::TooManyKept(Kept::ThreadFollowers)));
    cluster.by("u0", RemoveMember { channel: general(), member: user("u0") }).expect("left");
    cluster.does("eve", choice);
}
