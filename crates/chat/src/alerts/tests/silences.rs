//! Each silence ends, a handover rings, and only a taken ring counts.

use super::news::{DB1, DB2, ended, roster};
use super::{Night, firing, second};
use crate::testing::prelude::*;

fn rated(severity: Severity) -> Roster {
    Roster { severity: Some(severity), ..Roster::default() }
}

fn answer(alerts: &[Timestamp], kind: AnswerKind, seen: Option<Timestamp>) -> AnswerAlerts {
    let alerts = alerts.iter().copied().map(AlertId).collect();
    AnswerAlerts { answer: AlertsAnswer { alerts, kind, seen, way: RingWay::Page, device: None }.into() }
}

impl Night {
    fn snooze(&mut self, id: Timestamp) {
        self.by("bob", answer(&[id], AnswerKind::Snooze { seconds: 7_200, now: second(0) }, None));
    }

    fn deliver(&mut self, name: &str, is_accepted: bool) {
        let pagers = self.cluster.read("operator", ReadPagers { by: PagerBy::User(user(name)) }).expect("reads");
        let device = Some(pagers[0].1.devices[0].id);
        let ring = self.rings(name).ringing[0].id;
        let delivery = RingDelivery { user: user(name), way: RingWay::Pushover, device, ring, is_accepted };
        self.cluster.operate(NoteOnCall { note: OnCallNote::Delivery(delivery).into() });
    }

    fn hand_over_to(&mut self, name: &str) {
        self.change(OnCallChange::AcknowledgedS(None));
        while self.timers().first().is_some_and(|timer| timer.due_at == Timestamp(0)) {
            let mut review = self.next_timer(1);
            review.due.duty.on_call = Some(user(name));
            self.cluster.operate(review);
        }
    }

    fn storm(&mut self, count: usize) -> Vec<Timestamp> {
        let fire = |number: usize| {
            let report = self.report(&number.to_string(), firing(&[]), &[]).report;
            self.cluster.operate(ReportAlertFrom { report, roster: Box::default() })
        };
        (0..count).map(fire).collect()
    }
}

#[test]
fn an_acknowledgement_ends_after_the_teams_time_also_if_that_is_set_later() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.acknowledge("bob", id, None);
    night.change(OnCallChange::AcknowledgedS(Some(14_400)));
    night.pass(0);

    night.assert_rings_again_after("bob", id, 14_400);
}

#[test]
fn a_snooze_holds_a_return_back_an_unseen_member_for_an_hour_and_never_a_rise() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1, DB2], &[]));
    night.snooze(id);

    night.take(100, roster(1, &[DB2], &[ended(DB1, 100)]));
    night.take(101, roster(1, &[DB1, DB2], &[]));
    assert_eq!(night.due_times(), [7_200]);
    night.take(200, roster(1, &[DB1, DB2, (3, 200, 0)], &[]));
    assert_eq!((night.due_times(), night.is_rung("bob")), (vec![3_800], false));

    night.take(201, rated(Severity::Critical));
    assert!(night.is_rung("bob"));
}

#[test]
fn a_low_alert_rings_nobody_until_it_rises() {
    let mut night = Night::upgraded();
    night.change(OnCallChange::RingsOnlyHigh { id: night.source, is_on: true });
    night.pass(0);

    let id = night.take(0, rated(Severity::Info));
    night.take(1, rated(Severity::Warning));
    assert!(night.story(id).alert.is_low && !night.is_rung("bob"));
    night.take(2, Roster::default());
    assert!(night.is_rung("bob"), "an unknown severity is high");
}

#[test]
fn the_open_alerts_of_a_paused_source_ring_at_its_end() {
    for is_resumed in [false, true] {
        let mut night = Night::upgraded();
        let pause = |id, until| OnCallChange::Pause { id, until, now: second(0) };
        night.change(pause(night.source, Some(second(900))));
        night.take(0, roster(1, &[DB1], &[]));
        night.take(1, roster(1, &[DB1, DB2], &[]));
        night.pass(899);
        assert!(!night.is_rung("bob"));

        if is_resumed {
            night.change(pause(night.source, None));
        }
        night.pass(if is_resumed { 899 } else { 900 });
        assert!(night.is_rung("bob"));
    }
}

#[test]
fn a_handover_rings_for_each_unanswered_alert_of_a_storm() {
    let mut night = Night::upgraded();
    let ids = night.storm(230);
    night.acknowledge("bob", ids[0], None);
    night.snooze(ids[1]);

    night.hand_over_to("eve");
    assert_eq!(night.rings("eve").ringing.len(), 228);
}

#[test]
fn a_late_review_takes_no_alert_of_the_present_shift_for_an_inherited_one() {
    let mut night = Night::upgraded();
    night.hand_over_to("eve");

    // The next review finds bob on call, and comes after the alert.
    let steps = vec![PolicyStep { after_s: 0, target: StepTarget::Person(user("eve")) }];
    night.change(OnCallChange::Policy(EscalationPolicy { steps, round_s: 900, repeats: 0, until_answered: false }));
    night.take(0, roster(1, &[DB1], &[]));
    night.pass(1);

    assert_eq!(["eve", "bob"].map(|name| night.rings(name).ringing.len()), [1, 0]);
}

#[test]
fn a_storm_with_a_healthy_phone_fires_no_step_early() {
    let mut night = Night::upgraded();
    let steps =
        [(0, StepTarget::OnCall), (300, StepTarget::Everybody)].map(|(after_s, target)| PolicyStep { after_s, target });
    night.change(OnCallChange::Policy(EscalationPolicy {
        steps: steps.into(),
        round_s: 900,
        repeats: 0,
        until_answered: true,
    }));
    night.storm(200);

    night.deliver("bob", true);
    let untaken = night.take(0, roster(1, &[DB1], &[]));
    night.pass(59);
    assert!(!night.is_rung("eve"));
    night.pass(299);
    assert_eq!(Vec::from_iter(night.rings("eve").ringing.iter().map(|ring| ring.alert.0)), [untaken]);
}

#[test]
fn a_ring_that_all_devices_refuse_fires_the_next_step_at_once() {
    let mut night = Night::upgraded();
    night.take(0, roster(1, &[DB1], &[]));
    night.deliver("bob", false);

    night.pass(1);
    assert!(night.is_rung("eve"));
}

#[test]
fn resolving_all_leaves_an_alert_with_later_news_open() {
    let mut night = Night::upgraded();
    let ids = [night.storm(1)[0], night.take(0, roster(1, &[DB1], &[]))];
    night.take(1, roster(1, &[DB1, DB2], &[]));

    night.by("bob", answer(&ids, AnswerKind::Resolve, Some(ids[1])));
    assert_eq!(ids.map(|id| night.state(id)), [AlertState::Resolved, AlertState::Firing]);
}

#[test]
fn each_person_keeps_a_share_of_the_pages() {
    let mut night = Night::upgraded();
    let page = night.page();
    for _ in 0..OPEN_PAGES_MAX {
        night.by("eve", page.clone());
    }

    assert_eq!(night.cluster.by("eve", page.clone()), refused(OnCallRefusal::TooManyAlerts.into()));
    assert!(night.cluster.by("ada", page).is_ok());
}

#[test]
fn a_heartbeat_that_was_resolved_by_hand_fires_again() {
    let mut night = Night::upgraded();
    night.use_source(SourceFormat::Heartbeat, Some(500));
    night.send("", AlertSignal::Ping, &[]);
    let id = night.tick(500);
    night.by("bob", answer(&[id], AnswerKind::Resolve, None));

    night.pass(510);
    night.pass(1_010);
    assert!(night.is_rung("bob"));
}

#[test]
fn the_acknowledgement_of_a_leaver_ends() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.acknowledge("eve", id, None);

    night.by("ada", DisableUser { user: user("eve") });
    night.pass(1);
    assert!(night.is_rung("bob"));
}
