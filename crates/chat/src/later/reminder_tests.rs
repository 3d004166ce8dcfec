//! Each occurrence of a reminder comes once, a due one stays in the inbox, and none ends in silence.

use super::tests::{post_of, timers};
use crate::testing::prelude::*;

fn reminder(destination: Destination) -> ScheduleMessage {
    ScheduleMessage { due_at: Timestamp(5), text: text("stand-up"), destination: destination.into() }
}

fn daily_in(name: &str) -> Destination {
    let zone = Label::new("UTC").expect("a zone");
    let repeat = Repeat { unit: RepeatUnit::Day, interval: 1, weekdays: 0, first: Timestamp(5), minute: 0, zone };
    Destination::Planned(Box::new(ReminderPlan { channel: Some(channel(name)), repeat: Some(repeat) }))
}

fn set(cluster: &mut Cluster, destination: Destination) -> Scheduled {
    let id = cluster.done("bob", Proof::Gateway, reminder(destination));
    *cluster.read("bob", ReadScheduled { user: user("bob"), id: ScheduledId(id) }).expect("a record")
}

fn with_next(mut post: RichPost, at: u64) -> RichPost {
    post.with.push(PostPart::Next(Timestamp(at)));
    post
}

fn reasons(cluster: &Cluster) -> Vec<Reason> {
    let items = cluster.read("bob", ReadSummary { user: user("bob") }).expect("a summary").items;
    items.into_iter().map(|item| item.reason).collect()
}

#[test]
fn two_gateways_send_a_turn_once_and_the_next_one_waits() {
    let mut cluster = Cluster::team(12);
    let daily = set(&mut cluster, daily_in("general"));

    let both = [9, 13].map(|next| cluster.operation("bob", Proof::Operator, with_next(post_of(&daily), next)));
    let outcomes = cluster.run(cluster.at, both.into());
    assert!(matches!(outcomes[..], [Outcome::Message(_), Outcome::Aborted]), "{outcomes:?}");
    assert_eq!(timers(&cluster), [Timer { due_at: Timestamp(9), task: Task::Send(user("bob"), daily.id) }]);
    assert!(reasons(&cluster).is_empty(), "it is for the channel");

    cluster.by("ada", DisableUser { user: user("bob") }).expect("removed");
    assert_eq!(timers(&cluster), [], "the series ends with its author");
}

#[test]
fn only_a_repeating_reminder_has_a_next_turn_and_it_is_later() {
    let mut cluster = Cluster::team(12);
    let daily = post_of(&set(&mut cluster, daily_in("general")));
    let single = post_of(&set(&mut cluster, Destination::Reminder));
    let plain = rich_post("general", "hi", Vec::new());

    for post in [daily.clone(), with_next(daily, 5), with_next(single, 9), with_next(plain, 9)] {
        assert_eq!(cluster.by("bob", post), refused(Refusal::ChangedMeanwhile));
    }
}

#[test]
fn a_plan_needs_its_conversation() {
    let mut cluster = Cluster::team(12);
    for destination in [daily_in("nowhere"), Destination::LostReminder(channel("general"))] {
        assert!(cluster.by("bob", reminder(destination)).is_err());
    }
}

#[test]
fn a_due_reminder_with_a_text_outlasts_its_reading_and_can_be_put_off() {
    for (version, expected) in [(11, Vec::new()), (12, vec![Reason::Reminder])] {
        let mut cluster = Cluster::team(version);
        let post = post_of(&set(&mut cluster, Destination::Reminder));
        let id = cluster.by("ada", post).expect("posted").message().expect("a message").id;

        cluster.by("bob", MarkRead { channel: channel("general"), id }).expect("read");
        assert_eq!(reasons(&cluster), expected);

        cluster.by("bob", SetReminder { id, due_at: Some(Timestamp(9)) }).expect("put off");
        assert!(reasons(&cluster).is_empty());
    }
}

#[test]
fn the_reminder_of_a_deleted_message_becomes_a_notice() {
    for (version, expected) in [(11, Vec::new()), (12, vec![Destination::LostReminder(channel("general"))])] {
        let mut cluster = Cluster::team(version);
        let post = rich_post("general", "secret", Vec::new());
        let id = cluster.by("ada", post).expect("posted").message().expect("a message").id;
        cluster.by("bob", SetReminder { id, due_at: Some(Timestamp(5)) }).expect("set");
        cluster.by("ada", DeleteMessage { id }).expect("deleted");

        let timer = timers(&cluster).remove(0).into();
        cluster.operate(FireTimer { timer });

        let page = cluster.read("bob", ReadScheduledPage { user: user("bob"), limit: 9, after: None }).expect("a page");
        assert_eq!(Vec::from_iter(page.all.into_iter().map(|one| one.destination)), expected);
        let saved = cluster.read("bob", ReadLaterMarks { user: user("bob") }).expect("marks").saved;
        assert_eq!(saved.len() + expected.len(), 1, "the notice replaces the mark");
    }
}
