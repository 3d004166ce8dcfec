//! Repeats, the late copies of cluster version 12, heartbeats, limits, and the restore of a backup.

use super::{Night, card, firing, second};
use crate::testing::prelude::*;

#[test]
fn repeats_fold_into_one_message_and_ring_once() {
    let mut night = Night::new();
    let report = Action::from(night.report("disk", firing(&[1]), &[]));
    let outcomes = night.race([("operator", report.clone()), ("operator", report)]);
    let id = night.fire("disk");
    assert_eq!(outcomes, [Outcome::Done(id), Outcome::Done(id)]);
    assert_eq!(night.cluster.changes(), [Change::AlertChanged { channel: night.channel.clone(), id }]);

    let AlertStory { alert, timeline } = night.story(id);
    assert_eq!((alert.count, timeline.len(), &timeline[2].what), (3, 3, &Happening::Repeated(2)));
}

#[test]
fn a_late_copy_neither_opens_an_old_incident_nor_ends_the_next_one() {
    let mut night = Night::new();
    let old = night.send("disk", firing(&[1]), &[]);
    night.send("disk", AlertSignal::Resolve, &[1]);
    assert_eq!(night.send("disk", firing(&[1]), &[]), Timestamp(0));

    // This instance has the slot of the ended one.
    let new = night.send("disk", firing(&[65_537]), &[]);
    night.send("disk", AlertSignal::Resolve, &[1]);
    assert_eq!([old, new].map(|id| night.story(id).alert.state()), [AlertState::Resolved, AlertState::Firing]);
}

#[test]
fn an_ended_instance_fires_again_after_ten_minutes_and_resolves_again() {
    let mut night = Night::new();
    let mut send_at = |now_s, signal, ended: &[u64]| {
        let mut sent = night.report("disk", signal, ended);
        sent.report.duty.now = second(now_s);
        night.cluster.operate(sent)
    };
    let old = send_at(0, firing(&[1]), &[]);
    send_at(100, AlertSignal::Resolve, &[1]);
    assert_eq!(send_at(699, AlertSignal::Resolve, &[1]), Timestamp(0));
    assert_eq!(send_at(699, firing(&[1]), &[]), Timestamp(0));

    let new = send_at(700, firing(&[1]), &[]);
    assert!(new > old);

    // This gateway's clock is behind.
    send_at(699, AlertSignal::Resolve, &[1]);
    assert_eq!(send_at(701, firing(&[1]), &[]), Timestamp(0));
    assert_eq!(night.story(new).alert.state(), AlertState::Resolved);
}

#[test]
fn an_instance_that_has_ended_in_another_group_still_fires_and_resolves() {
    let mut night = Night::new();
    for key in ["by host", "by service"] {
        let id = night.send(key, firing(&[1]), &[]);
        night.send(key, AlertSignal::Resolve, &[1]);
        assert_eq!(night.story(id).alert.state(), AlertState::Resolved);
    }
}

#[test]
fn a_group_resolves_if_twins_end_its_instances_in_different_orders() {
    let mut night = Night::new();
    let id = night.send("disk", firing(&[1]), &[2]);
    night.send("disk", firing(&[2]), &[1]);

    night.send("disk", AlertSignal::Resolve, &[1]);
    assert_eq!(night.story(id).alert.state(), AlertState::Resolved);
}

#[test]
fn a_source_changes_only_its_own_alerts() {
    let mut night = Night::new();
    let alert = night.fire("disk");
    night.send("disk", AlertSignal::Describe { title: Some("Worse".to_owned()), summary: None }, &[]);
    night.send("", AlertSignal::ById { alert: AlertId(alert), resolves: false }, &[]);

    night.use_source(SourceFormat::Opsgenie, None);
    for signal in [AlertSignal::Resolve, AlertSignal::ById { alert: AlertId(alert), resolves: true }] {
        assert_eq!(night.send("disk", signal, &[]), Timestamp(0));
    }
    let alert = night.story(alert).alert;
    assert_eq!((alert.state(), alert.card), (AlertState::Acknowledged, card("Worse")));
}

#[test]
fn a_missed_heartbeat_fires_until_the_next_ping() {
    let mut night = Night::new();
    night.use_source(SourceFormat::Heartbeat, Some(500));
    night.send("", AlertSignal::Ping, &[]);
    let id = night.tick(500);
    assert_eq!((night.story(id).alert.card, night.due_times()), (card("Notice"), vec![560]));

    let mut ping = night.report("", AlertSignal::Ping, &[]);
    ping.report.duty.now = second(510);
    night.cluster.operate(ping);
    assert_eq!((night.story(id).alert.state(), night.due_times()), (AlertState::Resolved, vec![1_010]));
}

#[test]
fn a_restore_rings_nothing_old_and_swallows_nothing_new() {
    let mut night = Night::new();
    let again = night.report("disk", firing(&[1]), &[]);
    let old = night.cluster.operate(again.clone());
    night.use_source(SourceFormat::Heartbeat, Some(500));
    night.send("", AlertSignal::Ping, &[]);
    night.by("ada", SendTestAlert { whom: Tested::Everybody.into(), now: second(0) });

    let at = night.cluster.operate(SilenceAlerts);
    assert!(night.cluster.events.is_empty() && night.rings("bob").ringing.is_empty());
    assert_eq!(night.story(old).alert.resolved, Some((AlertActor::Restore, at)));

    night.tick(9_000);
    assert_eq!((night.due_times(), night.owed()), (vec![9_500], Vec::new()));
    assert!(night.cluster.operate(again) > old);
}

#[test]
fn people_cannot_use_up_the_share_of_a_source() {
    let mut night = Night::new();
    let page = night.page();
    for _ in 0..OPEN_PAGES_MAX {
        night.by("eve", page.clone());
    }

    let logged = night.cluster.operation("ada", Proof::Gateway, page);
    assert_eq!(night.cluster.run(night.cluster.at, vec![logged]), [Outcome::Aborted], "all people have one limit");
    assert_ne!(night.fire("disk"), Timestamp(0));
}

#[test]
fn only_a_cut_card_is_stored() {
    let mut night = Night::new();
    let links = ["javascript:x", "https://example.com"].map(|url| ("Graph".to_owned(), url.to_owned())).to_vec();
    let mut page = night.page();
    page.page.card = AlertCard { links, ..card(&"é".repeat(300)) };
    assert!(matches!(night.cluster.by("eve", page.clone()), Err(Refusal::OnCall(OnCallRefusal::Invalid(_)))));

    page.page.card = page.page.card.clone().cut();
    let id = night.by("eve", page);
    let stored = night.story(id).alert.card;
    assert_eq!((stored.title, stored.links.len()), ("é".repeat(250), 1));
}
