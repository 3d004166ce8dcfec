//! A scheduled message goes out once, unchanged since its reading, and not after its author has left.

use crate::testing::prelude::*;

fn schedule(cluster: &mut Cluster, due_at: u64, parts: Vec<PostPart>) -> Scheduled {
    let destination = Destination::Conversation(channel("general"), parts).into();
    let id = cluster.done(
        "bob",
        Proof::Gateway,
        ScheduleMessage { due_at: Timestamp(due_at), text: text("hi"), destination },
    );
    *cluster.read("bob", ReadScheduled { user: user("bob"), id: ScheduledId(id) }).expect("a record")
}

pub(super) fn post_of(scheduled: &Scheduled) -> RichPost {
    scheduled.post(&user("bob"), channel("general"), scheduled.text.clone())
}

pub(super) fn timers(cluster: &Cluster) -> Vec<Timer> {
    cluster.read("operator", ReadTimers { after: None }).expect("timers")
}

#[test]
fn two_gateways_send_a_message_once() {
    let mut cluster = Cluster::team(11);
    let scheduled = schedule(&mut cluster, 5, Vec::new());
    let both = [(); 2].map(|()| cluster.operation("bob", Proof::Operator, post_of(&scheduled)));
    let outcomes = cluster.run(cluster.at, both.into());
    assert!(matches!(outcomes[..], [Outcome::Message(_), Outcome::Aborted]), "{outcomes:?}");
    assert_eq!(timers(&cluster), []);
    assert_eq!(cluster.count(b'S'), 0, "nothing is left");
}

#[test]
fn a_message_that_was_moved_does_not_go_out_at_its_former_time() {
    let mut cluster = Cluster::team(11);
    let scheduled = schedule(&mut cluster, 5, Vec::new());
    let change = ScheduledChange::Edit { text: None, due_at: Some(Timestamp(9)) }.into();
    cluster.by("bob", ChangeScheduled { id: scheduled.id, change }).expect("moved");
    assert_eq!(cluster.by("bob", post_of(&scheduled)), refused(Refusal::ChangedMeanwhile));
    assert_eq!(timers(&cluster), [Timer { due_at: Timestamp(9), task: Task::Send(user("bob"), scheduled.id) }]);
    let foreign = ChangeScheduled { id: scheduled.id, change: ScheduledChange::Delete.into() };
    assert_eq!(cluster.by("ada", foreign), refused(Refusal::ScheduledNotFound(scheduled.id)));
}

#[test]
fn messages_for_one_time_keep_their_order() {
    let mut cluster = Cluster::team(11);
    let tasks = Vec::from_iter((0..300).map(|_| Task::Send(user("bob"), schedule(&mut cluster, 5, Vec::new()).id)));
    let mut listed = Vec::new();
    while let page @ [_, ..] =
        &cluster.read("operator", ReadTimers { after: listed.last().cloned() }).expect("timers")[..]
    {
        listed.extend_from_slice(page);
    }
    assert_eq!(Vec::from_iter(listed.into_iter().map(|timer| timer.task)), tasks);
}

#[test]
fn a_refused_message_stays_and_only_its_notice_has_a_timer() {
    let mut cluster = Cluster::team(11);
    let scheduled = schedule(&mut cluster, 5, Vec::new());
    let unsent = Unsent { code: "channel_archived".into(), detail: String::new() }.into();
    let notice =
        cluster.operate(ReturnScheduled { ticket: scheduled.ticket(&user("bob")).into(), unsent, notice: text("no") });
    assert_eq!(timers(&cluster), [Timer { due_at: Timestamp(5), task: Task::Send(user("bob"), ScheduledId(notice)) }]);
    let kept = cluster.read("bob", ReadScheduled { user: user("bob"), id: scheduled.id }).expect("a record");
    assert!(kept.unsent.is_some() && kept.text == scheduled.text);
}

#[test]
fn a_file_waits_with_its_message_and_both_end_with_their_author() {
    let mut cluster = Cluster::team(11);
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    let info = FileInfo { name, kind, bytes: 1, pixels: None }.into();
    let id = cluster.done("bob", Proof::Gateway, BeginFile { channel: channel("general"), info, bytes_max: 1 << 30 });
    cluster.by("bob", AddPart { id: FileId(id), offset: 0, part: Packed(vec![1]).into() }).expect("a part");
    schedule(&mut cluster, 5, vec![PostPart::Files(vec![FileId(id)])]);
    cluster.at += 48 * 3_600 * 1_000_000;
    cluster.expire_at(cluster.at);
    assert!(cluster.read("bob", ReadFile { id: FileId(id) }).is_ok());
    cluster.by("ada", DisableUser { user: user("bob") }).expect("removed");
    assert_eq!((cluster.count(b'S'), cluster.count(b'P')), (0, 0));
}
