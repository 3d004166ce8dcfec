//! The timelines of groups: which request is news, which one ends an alert, and which one waits.

use super::{Night, act, firing, second};
use crate::testing::prelude::*;

/// A host with its start and its end, in seconds.
pub(super) type Host = (u64, u64, u64);

pub(super) const DB1: Host = (1, 10, 0);
pub(super) const DB2: Host = (2, 20, 0);

pub(super) fn ended((number, start, _): Host, end: u64) -> Host {
    (number, start, end)
}

fn member(&(number, start, end): &Host) -> GroupMember {
    let name = format!("db{number}");
    let ends_at = (end > 0).then(|| second(end));
    GroupMember { fingerprint: number, starts_at: Some(second(start)), ends_at, severity: None, name }
}

pub(super) fn roster(sender: u64, firing: &[Host], resolved: &[Host]) -> Roster {
    let [firing, resolved] = [firing, resolved].map(|hosts| Vec::from_iter(hosts.iter().map(member)));
    Roster { sender, count: firing.len() as u32, firing, resolved, is_cut: false, severity: None }
}

impl Night {
    /// Its first review is done.
    pub(super) fn upgraded() -> Self {
        let mut night = Self::new();
        night.cluster.upgrade(13);
        night.change(OnCallChange::AcknowledgedS(None));
        night.pass(0);
        night
    }

    pub(super) fn change(&mut self, change: OnCallChange) {
        self.by("ada", ChangeOnCallTeam { team: self.team, change: change.into() });
    }

    /// Fires all timers that are due, with bob on call.
    pub(super) fn pass(&mut self, now_s: u64) {
        while self.timers().first().is_some_and(|timer| timer.due_at <= second(now_s)) {
            self.tick(now_s);
        }
    }

    /// The request fires unless its roster has only ends.
    pub(super) fn take(&mut self, now_s: u64, roster: Roster) -> Timestamp {
        let is_end = roster.firing.is_empty() && !roster.resolved.is_empty();
        let mut report = self.report("down", if is_end { AlertSignal::Resolve } else { firing(&[]) }, &[]).report;
        report.duty.now = second(now_s);
        self.cluster.operate(ReportAlertFrom { report, roster: roster.into() })
    }

    pub(super) fn acknowledge(&mut self, name: &str, id: Timestamp, ring: Option<Timestamp>) {
        self.by(name, act(id, AlertAct::Acknowledge { way: RingWay::Page, device: None, ring }));
    }

    pub(super) fn is_rung(&self, name: &str) -> bool {
        !self.rings(name).ringing.is_empty()
    }

    /// The seconds count from the first firing of the alert.
    pub(super) fn assert_rings_again_after(&mut self, name: &str, id: Timestamp, seconds: u64) {
        let end_s = id.0 / 1_000_000 + seconds;
        self.pass(end_s - 1);
        assert!(!self.is_rung(name), "{name} is rung too early");
        self.pass(end_s + 1);
        assert!(self.is_rung(name), "{name} is not rung again");
    }

    pub(super) fn state(&self, id: Timestamp) -> AlertState {
        self.story(id).alert.state()
    }
}

#[test]
fn a_second_host_rings_the_person_on_call_and_the_owner() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.acknowledge("eve", id, None);
    for sender in [1, 2].repeat(10) {
        night.take(1, roster(sender, &[DB1], &[]));
    }
    assert!(!night.is_rung("bob"), "a repeat is no news");

    assert_eq!(night.take(2, roster(1, &[DB1, DB2], &[])), id);
    assert!(night.is_rung("bob") && night.is_rung("eve"));
    assert_eq!(night.story(id).alert.members[0], ShownMember { name: "db2".into(), is_new: true });
}

#[test]
fn a_second_host_rings_after_the_acknowledgement_of_the_earlier_ring() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.take(1, roster(1, &[DB1, DB2], &[]));
    assert_eq!(night.steps(id).len(), 1, "the news joins the next step");

    night.acknowledge("bob", id, Some(id));
    night.pass(2);
    assert!(night.is_rung("bob"));

    let ring = night.rings("bob").ringing[0].id;
    night.acknowledge("bob", id, Some(ring));
    night.pass(3);
    assert!(!night.is_rung("bob") && night.timers().is_empty());
}

#[test]
fn news_that_no_step_has_rung_starts_the_ended_policy_again() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    for now_s in [60, 120, 300, 360, 420] {
        night.pass(now_s);
    }

    night.take(500, roster(1, &[DB1, DB2], &[]));
    night.pass(600);
    assert_eq!((night.steps(id).last(), night.story(id).alert.is_unanswered), (Some(&(0, 0)), false));
}

#[test]
fn a_member_that_returns_with_its_old_start_rings_alone_and_in_an_open_group() {
    for others in [&[][..], &[DB2]] {
        let mut night = Night::upgraded();
        let all = [others, &[DB1]].concat();
        let id = night.take(0, roster(1, &all, &[]));
        night.acknowledge("bob", id, None);

        night.take(100, roster(1, others, &[ended(DB1, 100)]));
        assert!(!night.is_rung("bob"));
        night.take(101, roster(1, &all, &[]));
        assert!(night.is_rung("bob"));
    }
}

#[test]
fn a_firing_of_the_twin_after_a_time_out_rings_after_six_minutes() {
    let mut night = Night::upgraded();
    night.take(0, roster(1, &[DB1], &[]));
    night.take(100, roster(1, &[], &[ended(DB1, 100)]));
    assert_eq!(night.take(110, roster(2, &[DB1], &[])), Timestamp(0));

    night.pass(469);
    assert!(!night.is_rung("bob"));
    night.pass(470);
    assert_eq!(night.rings("bob").alerts[0].card.title, "Disk full");
}

#[test]
fn the_late_firing_of_a_twin_rings_nobody_if_either_twin_ends_it() {
    for sender in [1, 2] {
        let mut night = Night::upgraded();
        night.take(0, roster(1, &[DB1], &[]));
        night.take(100, roster(1, &[], &[ended(DB1, 100)]));
        night.take(110, roster(2, &[DB1], &[]));
        night.take(400, roster(sender, &[], &[ended(DB1, 100)]));

        assert!(!night.is_rung("bob") && night.timers().is_empty());
    }
}

#[test]
fn the_late_end_of_a_twin_ends_neither_a_return_nor_the_next_incident() {
    for start in [DB1.1, 200] {
        let mut night = Night::upgraded();
        night.take(0, roster(1, &[DB1], &[]));
        night.take(100, roster(1, &[], &[ended(DB1, 100)]));
        let id = night.take(200, roster(1, &[(1, start, 0)], &[]));

        night.take(201, roster(2, &[], &[ended(DB1, 100)]));
        assert_eq!(night.state(id), AlertState::Firing);
    }
}

#[test]
fn a_group_resolves_after_restarts_of_prometheus_and_of_a_twin() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1, DB2], &[]));
    night.take(100, roster(2, &[(1, 90, 0), (2, 90, 0)], &[]));

    // This twin has the first start, and has forgotten the second host.
    night.take(200, roster(1, &[], &[ended(DB1, 200)]));
    assert_eq!(night.state(id), AlertState::Resolved);
}

#[test]
fn the_member_of_another_site_keeps_the_alert_open() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.take(1, roster(1, &[DB2], &[]));

    night.take(100, roster(1, &[], &[ended(DB1, 100)]));
    assert_eq!((night.state(id), night.story(id).alert.member_count), (AlertState::Firing, 1));
    night.take(101, roster(1, &[], &[ended(DB2, 101)]));
    assert_eq!(night.state(id), AlertState::Resolved);
}

#[test]
fn a_later_start_rings_after_an_end_that_a_silence_has_hidden() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.acknowledge("bob", id, None);

    night.take(9_000, roster(1, &[(1, 8_990, 0)], &[]));
    assert!(night.is_rung("bob"));
}

#[test]
fn for_an_alert_from_before_the_upgrade_only_later_starts_are_news() {
    let mut night = Night::new();
    night.cluster.at += second(1_000).0;
    let id = night.fire("down");
    night.acknowledge("bob", id, None);
    night.cluster.upgrade(13);

    night.take(1_001, roster(1, &[DB1], &[]));
    night.take(1_002, roster(2, &[DB2], &[]));
    assert!(!night.is_rung("bob"));
    night.take(1_003, roster(1, &[DB1, (3, id.0 / 1_000_000 + 1, 0)], &[]));
    assert!(night.is_rung("bob"));
}

#[test]
fn without_a_whole_list_a_higher_count_is_news_and_no_request_ends_the_alert() {
    let mut night = Night::upgraded();
    let cut = |sender, hosts: &[Host], count| Roster { count, is_cut: true, ..roster(sender, hosts, &[]) };
    let id = night.take(0, cut(1, &[DB2], 5));
    night.acknowledge("bob", id, None);

    night.take(1, cut(1, &[DB1], 5));
    assert!(!night.is_rung("bob"), "an old member has moved into the list");
    night.take(2, cut(1, &[DB1], 6));
    assert!(night.is_rung("bob"));

    night.acknowledge("bob", id, None);
    night.take(3, cut(2, &[DB1], 6));
    night.take(100, Roster { is_cut: true, ..roster(1, &[], &[ended(DB1, 100), ended(DB2, 100)]) });
    assert_eq!(night.state(id), AlertState::Acknowledged);
}

#[test]
fn a_member_that_begins_behind_the_cut_rings_although_the_listed_ones_end() {
    for (resolved, firing) in [(&[DB1, DB2][..], &[][..]), (&[DB1], &[DB2])] {
        let mut night = Night::upgraded();
        let id = night.take(0, roster(1, &[DB1, DB2], &[]));
        night.acknowledge("bob", id, None);

        let resolved = Vec::from_iter(resolved.iter().map(|host| ended(*host, 100)));
        night.take(100, Roster { count: firing.len() as u32 + 1, is_cut: true, ..roster(1, firing, &resolved) });
        assert!(night.is_rung("bob"));
    }
}

#[test]
fn an_alert_forgets_the_members_that_have_ended_first() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    for batch in 0..6 {
        let hosts = Vec::from_iter((0..199).map(|number| (100 + batch * 200 + number, 50, 0)));
        night.take(60, roster(1, &[&hosts[..], &[DB1]].concat(), &[]));
        night.take(70, roster(1, &[DB1], &Vec::from_iter(hosts.iter().map(|host| ended(*host, 70)))));
    }
    night.acknowledge("bob", id, None);

    night.take(80, roster(1, &[DB1], &[]));
    assert!(!night.is_rung("bob"));
}
