//! The rights and limits of a move, and the records that follow a thread.

use super::MoveThread;
use crate::inbox::tests::team;
use crate::previews::tests::preview;
use crate::table::kv::KeyRange;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;
use crate::threads::expired;

/// Everybody is in `general`, which Ada has created, and which Eve is about to tidy into `plans`.
fn with_plans() -> Cluster {
    let mut cluster = team(14);
    cluster.by("eve", create("plans")).expect("created");
    for name in ["ada", "bob", "eve"] {
        cluster.by(name, AddMember { channel: channel("plans"), member: user(name) }).expect("joined");
    }
    cluster
}

fn moving(id: Timestamp, to: &ChannelName) -> MoveThread {
    MoveThread { id, channel: to.clone(), is_confirmed: false }
}

fn after(first: Timestamp, replies: u64) -> Timestamp {
    Timestamp(first.0 + replies)
}

impl Cluster {
    fn tries_move(&mut self, by: &str, thread: MoveThread) -> Result<Timestamp, Refusal> {
        self.at += MOVED_REPLIES_MAX as u64; // The primary reserves these ids.
        match self.by(by, thread)? {
            Outcome::Done(first) => Ok(first),
            other => panic!("{other:?}"),
        }
    }

    fn moves(&mut self, id: Timestamp, to: &str) -> Timestamp {
        self.tries_move("ada", moving(id, &channel(to))).expect("moved")
    }

    /// The id, the author and the text of each message, the oldest first.
    fn all_in(&self, name: &str) -> Vec<(Timestamp, String, String)> {
        let read = ReadHistory { channel: channel(name), page: Page { ascending: true, ..page(1_000) } };
        let found = self.read("ada", read).expect("a page");
        found.messages.iter().map(|one| (one.id, one.user.to_owned(), one.text.to_owned())).collect()
    }

    fn new_for(&self, name: &str) -> Vec<(Timestamp, Reason)> {
        let summary = self.read(name, ReadSummary { user: user(name) }).expect("a summary");
        summary.items.into_iter().map(|item| (item.id, item.reason)).collect()
    }

    /// The beginnings of the keys that hold one of these ids.
    fn records_under(&self, ids: &[Timestamp]) -> Vec<String> {
        let has_id = |key: &&Vec<u8>| {
            let is_in = |bytes: [u8; 8]| key.windows(8).any(|part| part == bytes);
            // A followed thread is listed under the time of its last activity, and a segment under its first id.
            let is_by_time =
                [&b"No\0"[..], b"Nu\0", b"Smoved-by-time", b"h", b"m"].iter().any(|prefix| key.starts_with(prefix));
            !is_by_time && ids.iter().any(|id| is_in(id.0.to_be_bytes()) || is_in((!id.0).to_be_bytes()))
        };
        let pairs = Overlay::new(&self.disk).pairs(&KeyRange::all()).expect("reads");
        pairs.keys().filter(has_id).map(|key| key[..key.len() - 8].escape_ascii().to_string()).collect()
    }

    fn opens_private(&mut self, members: &[&str]) -> ChannelName {
        let channel = numbered_channel(1).channel;
        let mut opening =
            Opening { title: Label::new("secret").ok(), members: members.iter().map(|name| user(name)).collect() };
        opening.members.sort();
        self.by(members[0], OpenConversation { channel: channel.clone(), opening: opening.into() }).expect("opened");
        channel
    }

    fn posts_to(&mut self, by: &str, to: &ChannelName, with: Vec<PostPart>) -> Timestamp {
        self.by(by, rich_post(to.as_str(), "text", with)).expect("posted").message().expect("a message").id
    }
}

#[test]
fn a_thread_leaves_its_channel_and_keeps_its_authors_and_times() {
    let mut cluster = with_plans();
    let old = cluster.posts_text("bob", "Which cover?");
    let other = cluster.posts_text("eve", "Lunch?");
    let reply = cluster.replies("eve", old, "The tulip");
    cluster.edits("eve", reply, "The lark");

    let first = cluster.moves(old, "plans");
    let expected = [(first, "bob", "Which cover?"), (after(first, 1), "eve", "The lark")];
    assert_eq!(cluster.all_in("plans"), expected.map(|(id, by, text)| (id, by.to_owned(), text.to_owned())));
    assert_eq!(Vec::from_iter(cluster.all_in("general").into_iter().skip(1).map(|(id, ..)| id)), [other]);

    let replies = Note::Replies { count: 1, last_at: reply };
    assert_eq!(cluster.shown(first).1, [Note::PostedAt(old), replies, Note::MovedFrom(old)]);
    let shown = cluster.read("ada", ReadWithoutHiddenReplies { channel: channel("plans"), page: page(9) });
    assert_eq!(shown.map(|page| page.messages.len()), Ok(1));
    let moved = |name, thread, has_arrived| Change::MessagesMoved { channel: channel(name), thread, has_arrived };
    assert_eq!(cluster.changes(), [moved("general", old, false), moved("plans", first, true)]);
}

#[test]
fn a_former_id_leads_to_the_last_one_only_for_readers_of_its_channel() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Salaries");
    let second = cluster.moves(id, "plans");
    let third = cluster.moves(second, "general");
    let private = cluster.opens_private(&["ada", "bob"]);
    let to = cluster.moves(third, private.as_str());

    for id in [id, second, third] {
        assert_eq!(cluster.read("bob", ReadMessage { id }), Err(Refusal::MessageMoved { id, to }));
        assert_eq!(cluster.read("eve", ReadMessage { id }), Err(Refusal::MessageNotFound(id)));
    }
}

#[test]
fn stars_reactions_votes_files_and_reminders_follow() {
    let mut cluster = with_plans();
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    let info = FileInfo { name, kind, bytes: 3, pixels: None }.into();
    let file =
        FileId(cluster.done("bob", Proof::Gateway, BeginFile { channel: channel("general"), info, bytes_max: 99 }));
    cluster.by("bob", AddPart { id: file, offset: 0, part: Packed(vec![7; 3]).into() }).expect("uploaded");
    let options = ["tulip", "lark"].map(|option| Label::new(option).expect("a label")).to_vec();
    let poll = NewPoll { options, is_multiple: false, is_anonymous: false, closes_at: Some(Timestamp(90_000)) };
    let id =
        cluster.posts_to("bob", &channel("general"), vec![PostPart::Files(vec![file]), PostPart::Poll(poll.into())]);

    let chosen = PollVote::of(&[1]).expect("a vote");
    let tada = Emoji::new("tada").expect("a name");
    cluster.by("eve", Vote { id, chosen }).expect("voted");
    cluster.by("eve", Star { id }).expect("starred");
    cluster.by("eve", React { id, name: tada, on: true, refuse_if_unchanged: false }).expect("reacted");
    cluster.by("eve", SetReminder { id, due_at: Some(Timestamp(80_000)) }).expect("set");
    let before = cluster.shown(id).1;

    let new = cluster.moves(id, "plans");
    assert_eq!(cluster.shown(new).1, [&[Note::PostedAt(id)][..], &before, &[Note::MovedFrom(id)]].concat());
    assert_eq!(cluster.records_under(&[id]), ["Smoved-to\\x00"]);
    let ids = |page: MessagePage| Vec::from_iter(page.messages.iter().map(|one| one.id));
    assert_eq!(cluster.read("eve", ReadStarsOf { user: user("eve"), page: page(9) }).map(ids), Ok(vec![new]));
    let reacted = cluster.read("bob", ReadReacted { user: user("bob"), limit: 9, before: None });
    assert_eq!(reacted.map(|found| ids(found.page)), Ok(vec![new]));
    let marks = cluster.read("eve", ReadLaterMarks { user: user("eve") }).expect("the marks");
    assert_eq!((marks.saved, marks.reminders), (vec![new], vec![(Timestamp(80_000), new)]));

    let timers = cluster.read("operator", ReadTimers { after: None }).expect("the timers");
    let tasks = Vec::from_iter(timers.into_iter().map(|timer| timer.task));
    assert_eq!(tasks, [Task::Remind(user("eve"), new), Task::ClosePoll(new)]);
    let place = cluster.read("eve", ReadFileLocation { id: file }).expect("the file");
    assert_eq!((place.message, cluster.count(b'P')), (Some((channel("plans"), new)), 1));

    cluster.by("eve", Vote { id: new, chosen: PollVote::default() }).expect("taken back");
    assert!(cluster.shown(new).1.iter().any(|note| matches!(note, Note::Poll(poll) if poll.voters == 0)));
}

#[test]
fn no_record_stays_under_a_former_id_but_the_way_to_the_new_one() {
    let mut cluster = with_plans();
    cluster.by("ada", add_group("ops")).expect("added");
    let id = cluster.posts_text("bob", "@eve @ops @channel Which cover?");
    let reply = cluster.replies("eve", id, "@ada The tulip");
    cluster.edits("eve", reply, "@ada @bob The lark");
    cluster.by("ada", Star { id: reply }).expect("starred");
    cluster.by("ada", MarkItems { ids: vec![id, reply], mark: Mark::Saved, is_on: true }).expect("saved");
    cluster.moves(id, "plans");

    assert_eq!(cluster.records_under(&[id, reply]), ["Smoved-to\\x00"; 2]);
}

#[test]
fn extras_forwarded_copies_and_previews_follow() {
    let mut cluster = with_plans();
    cluster.operate(ChangeTeam { change: TeamChange::LinkPreviews(true).into() });
    let source = cluster.posts_text("eve", "The tulip");
    let extras = PostPart::Extras(Extras::new(r#"{"build":7}"#).expect("extras"));
    let id = cluster.posts_to("bob", &channel("general"), vec![extras, PostPart::Forward(source)]);
    cluster.operate(preview(id, None));
    let before = cluster.shown(id).1;

    let new = cluster.moves(id, "plans");
    assert_eq!(cluster.shown(new).1, [&[Note::PostedAt(id)][..], &before, &[Note::MovedFrom(id)]].concat());
    assert!(cluster.read("eve", ReadPreviewPicture { id: new }).is_ok());
    assert_eq!(cluster.records_under(&[id]), ["Smoved-to\\x00"]);
}

#[test]
fn the_placeholder_of_an_expired_first_message_follows() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Old");
    cluster.at += 2 * DAY_US;
    let reply = cluster.replies("ada", id, "Young");
    cluster.keep_for(1);
    cluster.expire_at(cluster.at);

    let first = cluster.moves(id, "plans");
    assert_eq!(expired::is_placeholder(&Overlay::new(&cluster.disk), (&channel("plans"), first)).ok(), Some(true));
    assert_eq!(cluster.records_under(&[id, reply]), ["Smoved-to\\x00"; 2]);
}

#[test]
fn items_that_are_done_or_were_read_in_the_thread_do_not_return_to_the_inbox() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "@bob @eve Which cover?");
    let read = cluster.replies("ada", id, "@bob The tulip?");
    cluster.replies("ada", id, "Or the lark?");
    cluster.by("bob", MarkItems { ids: vec![id], mark: Mark::Done, is_on: true }).expect("done");
    cluster.by("bob", MarkThreadRead { thread: id, id: read }).expect("read");
    cluster.by("eve", FollowThread { thread: id, is_followed: false }).expect("unfollowed");

    let first = cluster.moves(id, "plans");
    assert_eq!(cluster.new_for("bob"), [(after(first, 2), Reason::Reply)]);
    assert_eq!(cluster.new_for("eve"), [(first, Reason::Mention)]);
    assert_eq!(cluster.new_for("ada"), []);

    let next = cluster.posts_to("eve", &channel("plans"), vec![PostPart::Reply { to: first, is_shown: false }]);
    assert_eq!(cluster.new_for("ada"), [(next, Reason::Reply)]);
}

#[test]
fn each_kind_of_mention_follows_outlasts_an_edit_and_ends_when_the_new_channel_is_read() {
    for (name, reason) in [("eve", Reason::Mention), ("ops", Reason::Mention), ("channel", Reason::Everyone)] {
        let mut cluster = with_plans();
        cluster.by("ada", add_group("ops")).expect("added");
        cluster.by("ada", change_group("ops", GroupChange::Join(vec![user("eve")]))).expect("filled");
        let id = cluster.posts_text("ada", &format!("@{name} The door is locked"));

        let first = cluster.moves(id, "plans");
        cluster.edits("ada", first, &format!("@{name} The door is locked."));
        assert_eq!(cluster.new_for("eve"), [(first, reason)], "{name}");

        cluster.by("eve", MarkRead { channel: channel("plans"), id: first }).expect("read");
        assert_eq!(cluster.new_for("eve"), [], "{name}");
    }
}

#[test]
fn a_moved_thread_is_unread_in_the_new_channel_and_leaves_a_system_message() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Which cover?");
    cluster.replies("eve", id, "The tulip");
    let first = cluster.moves(id, "plans");

    let joined = cluster.read("bob", ReadJoined { user: user("bob") }).expect("a list");
    let plans = joined.iter().find(|one| one.conversation.channel.name == channel("plans")).expect("joined");
    assert_eq!(plans.conversation.newest, Some(first));
    let unread = cluster.read("bob", ReadUnreadThreads { user: user("bob") }).expect("a list").threads;
    assert_eq!(Vec::from_iter(unread.iter().map(|one| (one.thread, one.count))), [(first, 1)]);

    let read = ReadSystemMessages { channel: channel("general"), limit: 1, before: None };
    assert_eq!(cluster.read("bob", read).expect("a page").messages[0].change, SystemChange::ThreadMoved(id));
}

#[test]
fn the_messages_that_share_a_block_with_a_thread_stay() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Count");
    let post = |number: usize| {
        let with = Vec::from_iter((!number.is_multiple_of(3)).then_some(PostPart::Reply { to: id, is_shown: false }));
        Request::claimed("ada", rich_post("general", &format!("{number:>30}"), with))
    };
    cluster.run(cluster.at + 10, (0..300).map(post).collect());
    cluster.at += 4_000;

    cluster.moves(id, "plans");
    let numbers =
        |name| Vec::from_iter(cluster.all_in(name).iter().filter_map(|(.., text)| text.trim().parse::<usize>().ok()));
    let (stayed, moved): (Vec<usize>, Vec<usize>) = (0..300).partition(|number: &usize| number.is_multiple_of(3));
    assert_eq!([numbers("general"), numbers("plans")], [stayed, moved]);
}

#[test]
fn an_author_moves_a_thread_only_until_somebody_else_replies() {
    let mut cluster = with_plans();
    let [own, shared] = ["Alone", "Together"].map(|text| cluster.posts_text("bob", text));
    cluster.replies("bob", own, "Still alone");
    cluster.replies("eve", shared, "Me too");

    assert!(cluster.tries_move("bob", moving(own, &channel("plans"))).is_ok());
    assert_eq!(cluster.tries_move("bob", moving(shared, &channel("plans"))), Err(MoveRefusal::OfOthers.into()));
    let in_plans = cluster.moves(shared, "plans");
    assert!(cluster.tries_move("eve", moving(in_plans, &channel("general"))).is_ok(), "the creator may");
    let audit = cluster.read("ada", ReadAudit { limit: 1, before: None }).expect("a page").entries.remove(0);
    assert_eq!(audit.change, AccountChange::Channel { channel: channel("plans"), act: ChannelAct::ThreadMoved });
}

#[test]
fn only_a_confirming_admin_moves_the_traces_of_others_out_of_a_private_channel() {
    let mut cluster = with_plans();
    let private = cluster.opens_private(&["bob", "ada", "eve"]);
    let id = cluster.posts_to("bob", &private, Vec::new());
    cluster.by("eve", Star { id }).expect("starred");

    let change = AudienceChange::LeavesPrivateChannel;
    let confirmed = MoveThread { is_confirmed: true, ..moving(id, &channel("plans")) };
    assert_eq!(cluster.tries_move("bob", confirmed.clone()), Err(MoveRefusal::NeedsAdmin(change).into()));
    let unconfirmed = cluster.tries_move("ada", moving(id, &channel("plans")));
    assert_eq!(unconfirmed, Err(MoveRefusal::NeedsConfirmation(change).into()));
    assert!(cluster.tries_move("ada", confirmed).is_ok());
}

#[test]
fn the_creator_of_a_channel_cannot_hide_the_messages_of_others_in_a_private_one() {
    let mut cluster = with_plans();
    let private = cluster.opens_private(&["eve"]);
    let [of_bob, own] = ["bob", "eve"].map(|name| cluster.posts_to(name, &channel("plans"), Vec::new()));

    let confirmed = MoveThread { is_confirmed: true, ..moving(of_bob, &private) };
    let refusal = MoveRefusal::NeedsAdmin(AudienceChange::EntersPrivateChannel);
    assert_eq!(cluster.tries_move("eve", confirmed), Err(refusal.into()));
    assert!(cluster.tries_move("eve", moving(own, &private)).is_ok());
}

#[test]
fn a_move_to_a_new_guest_needs_a_confirmation() {
    let mut cluster = with_plans();
    cluster.by("ada", make_guest("eve", &["plans"], None)).expect("a guest");
    cluster.by("eve", RemoveMember { channel: channel("general"), member: user("eve") }).ok();
    let id = cluster.posts_text("ada", "Our margin");
    cluster.by("bob", Star { id }).expect("starred");
    let refusal = MoveRefusal::NeedsConfirmation(AudienceChange::ReachesGuests);
    assert_eq!(cluster.tries_move("ada", moving(id, &channel("plans"))), Err(refusal.into()));
}

#[test]
fn a_reply_a_stream_and_a_direct_conversation_are_refused() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Which cover?");
    let reply = cluster.replies("ada", id, "The tulip");
    assert_eq!(cluster.tries_move("ada", moving(reply, &channel("plans"))), Err(MoveRefusal::Reply.into()));
    assert_eq!(cluster.tries_move("ada", moving(id, &channel("general"))), Err(MoveRefusal::SameChannel.into()));

    let opening = Opening { title: None, members: vec![user("ada"), user("bob")] };
    let direct = ChannelName::of_direct(Default::default());
    cluster.by("ada", OpenConversation { channel: direct.clone(), opening: opening.into() }).expect("opened");
    let in_direct = cluster.posts_to("ada", &direct, Vec::new());
    assert_eq!(cluster.tries_move("ada", moving(in_direct, &channel("plans"))), Err(MoveRefusal::Direct.into()));

    cluster.posts_to(
        "ada",
        &channel("general"),
        vec![PostPart::Reply { to: id, is_shown: false }, PostPart::Stream(None)],
    );
    assert_eq!(cluster.tries_move("ada", moving(id, &channel("plans"))), Err(MoveRefusal::Unfinished.into()));
}

#[test]
fn the_longest_thread_moves_and_a_longer_one_is_refused() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Count");
    let reply =
        Request::claimed("ada", rich_post("general", "more", vec![PostPart::Reply { to: id, is_shown: false }]));
    cluster.run(cluster.at + 10, vec![reply; MOVED_REPLIES_MAX]);
    cluster.at += 2 * MOVED_REPLIES_MAX as u64;

    let first = cluster.moves(id, "plans");
    let replies = cluster.read("ada", ReadReplies { id: first, page: page(1) }).expect("a page");
    assert_eq!(replies.messages.last(), Some(after(first, MOVED_REPLIES_MAX as u64)));
    assert_eq!(cluster.all_in("general").len(), 1);

    cluster.posts_to("ada", &channel("plans"), vec![PostPart::Reply { to: first, is_shown: false }]);
    assert_eq!(cluster.tries_move("ada", moving(first, &channel("general"))), Err(MoveRefusal::TooLarge.into()));
}

#[test]
fn the_retention_of_the_new_channel_counts_from_the_time_of_posting() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("ada", "Old");
    cluster.at += 10_000;
    let young = cluster.posts_to("eve", &channel("plans"), Vec::new());
    let keep_for = |us| ChangeChannel { channel: channel("plans"), change: ChannelChange::Retention(Some(us)).into() };

    cluster.operate(keep_for(5_000));
    cluster.at += MOVED_REPLIES_MAX as u64;
    let too_old = Request::claimed("ada", moving(id, &channel("plans")));
    assert_eq!(cluster.run(cluster.at, vec![too_old]), [Outcome::Aborted]);

    cluster.operate(keep_for(20_000));
    cluster.moves(id, "plans");
    cluster.at = id.0 + 21_000;
    assert_eq!(cluster.expired(cluster.at), [channel("plans")]);
    cluster.operate(ExpireAt { channel: channel("plans"), now: Timestamp(cluster.at) });
    assert_eq!(Vec::from_iter(cluster.all_in("plans").into_iter().map(|(id, ..)| id)), [young]);
}

#[test]
fn an_erasure_follows_a_message_that_has_moved_since_its_scan() {
    let mut cluster = with_plans();
    let id = cluster.posts_text("bob", "Regretted");
    cluster.operate(DisableUser { user: user("bob") });
    let new = cluster.moves(id, "plans");

    let traces = Traces { user: user("bob"), ids: vec![id] }.into();
    cluster.operate(EraseTraces { channel: channel("general"), traces });
    assert_eq!(cluster.shown(new).0, "");
}
