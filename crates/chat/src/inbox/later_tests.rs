//! The items that come after their message: reminders and keywords. Also the list of past mentions.

use crate::testing::prelude::*;

fn post(cluster: &mut Cluster, parts: Vec<PostPart>) -> Timestamp {
    cluster.by("ada", rich_post("general", "look", parts)).expect("posted").message().expect("a message").id
}

fn inbox(cluster: &Cluster) -> Vec<(Timestamp, Reason)> {
    let items = cluster.read("bob", ReadSummary { user: user("bob") }).expect("a summary").items;
    items.into_iter().map(|item| (item.id, item.reason)).collect()
}

fn timers(cluster: &Cluster) -> Vec<Timer> {
    cluster.read("operator", ReadTimers { after: None }).expect("timers")
}

#[test]
fn a_reminder_fires_once_and_only_done_ends_its_item() {
    let mut cluster = Cluster::team(11);
    let id = post(&mut cluster, vec![PostPart::Mentions(vec![user("bob")])]);
    let done = || MarkItems { ids: vec![id], mark: Mark::Done, is_on: true };
    cluster.by("bob", done()).expect("done");
    for due_at in [5, 7] {
        cluster.by("bob", SetReminder { id, due_at: Some(Timestamp(due_at)) }).expect("set");
    }
    let marks = cluster.read("bob", ReadLaterMarks { user: user("bob") }).expect("marks");
    assert_eq!((marks.saved, marks.reminders, inbox(&cluster)), (vec![id], vec![(Timestamp(7), id)], vec![]));
    let [timer] = &timers(&cluster)[..] else { panic!("the first timer must be gone") };
    let both =
        [(); 2].map(|()| cluster.operation("operator", Proof::Operator, FireTimer { timer: timer.clone().into() }));
    cluster.assert_first_invalidates_second(both);
    cluster.by("bob", MarkRead { channel: channel("general"), id }).expect("read");
    assert_eq!(inbox(&cluster), [(id, Reason::Reminder)]);
    cluster.by("bob", done()).expect("done");
    assert_eq!(inbox(&cluster), []);

    cluster.by("bob", SetReminder { id, due_at: Some(Timestamp(9)) }).expect("set");
    cluster.by("bob", MarkItems { ids: vec![id], mark: Mark::Saved, is_on: false }).expect("unsaved");
    assert_eq!(timers(&cluster), []);
}

#[test]
fn a_keyword_reaches_members_outlasts_an_edit_and_follows_no_thread() {
    let mut cluster = Cluster::team(11);
    cluster.by("bob", AddMember { channel: channel("general"), member: user("bob") }).expect("joined");
    let id = post(&mut cluster, Vec::new());
    let note = || NoteKeywords { id, users: vec![user("bob"), user("eve")] };
    cluster.operate(note());
    assert_eq!(cluster.changes().len(), 1, "eve is no member");
    assert_eq!(cluster.try_it("operator", Proof::Operator, note()), refused(Refusal::NothingToChange(id)));
    let edit = |users| RichEdit {
        edit: EditMessage::new(id, text("new")).into(),
        mentions: Mentions { users, ..Mentions::default() }.into(),
    };
    cluster.by("ada", edit(Vec::new())).expect("edited");
    post(&mut cluster, vec![PostPart::Reply { to: id, is_shown: false }]);
    assert_eq!(inbox(&cluster), [(id, Reason::Keyword)]);
    cluster.by("ada", edit(vec![user("bob")])).expect("edited");
    assert_eq!(inbox(&cluster), [(id, Reason::Mention)]);
}

#[test]
fn a_keyword_in_a_reply_stays_new_until_its_thread_is_read() {
    let mut cluster = Cluster::team(14);
    cluster.by("bob", AddMember { channel: channel("general"), member: user("bob") }).expect("joined");
    let thread = post(&mut cluster, Vec::new());
    let reply = post(&mut cluster, vec![PostPart::Reply { to: thread, is_shown: false }]);
    let later = post(&mut cluster, Vec::new());

    cluster.operate(NoteKeywords { id: reply, users: vec![user("bob")] });
    cluster.by("bob", MarkRead { channel: channel("general"), id: later }).expect("read");
    assert_eq!(inbox(&cluster), [(reply, Reason::Keyword)]);

    cluster.by("bob", MarkThreadRead { thread, id: reply }).expect("read");
    assert_eq!(inbox(&cluster), []);
}

#[test]
fn past_mentions_come_in_pages_also_after_they_were_read() {
    let mut cluster = Cluster::team(11);
    let mention = |name| {
        let post = rich_post(name, "look", vec![PostPart::Mentions(vec![user("bob")])]);
        let id = cluster.by("ada", post).expect("posted").message().expect("a message").id;
        cluster.by("bob", MarkRead { channel: channel(name), id }).expect("read");
        id
    };
    let ids = ["b", "a", "c", "b", "a"].map(mention);
    let (mut listed, mut before) = (Vec::new(), None);
    for _ in 0..3 {
        let page = cluster.read("bob", ReadMentions { user: user("bob"), limit: 2, before }).expect("a page");
        listed.extend(page.messages.iter().map(|message| message.id));
        before = page.next();
    }
    assert!(listed.into_iter().eq(ids.into_iter().rev()) && before.is_none());
}

#[test]
fn a_reply_from_before_the_following_can_be_made_new() {
    let mut cluster = Cluster::team(11);
    let thread = post(&mut cluster, Vec::new());
    let [first, second] = [(); 2].map(|()| post(&mut cluster, vec![PostPart::Reply { to: thread, is_shown: false }]));
    cluster.by("bob", FollowThread { thread, is_followed: false }).expect("unfollowed");
    cluster.by("bob", MarkThreadUnread(MarkThreadRead { thread, id: first })).expect("marked");
    assert_eq!(inbox(&cluster), [(second, Reason::Reply)]);
}
