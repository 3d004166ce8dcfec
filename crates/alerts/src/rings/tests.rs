//! The pace, the words and the tokens of rings.

use super::lane::{Lane, retry_pause};
use super::ntfy_format::allowed_topic;
use super::pacer::{INTERVAL, Move, Pacer, done_through};
use super::situation::Situation;
use super::token::{RingToken, Target};
use super::words::Words;
use lockstep_chat::{
    Alert, AlertCard, AlertId, AlertRing, ChannelName, DeviceAddress, Label, OnCallSetup, Packed, Pager, RingDevice,
    RingDeviceId, RingWay, Rings, ShownMember, TeamId, Timestamp, UserName,
};
use lockstep_gateway::languages::ENGLISH;
use lockstep_outgoing::{Next, OutgoingError, Step};
use std::time::{Duration, Instant};

pub(crate) const DEVICE: Timestamp = Timestamp(77);
const MAIL: Target = Target { way: RingWay::Mail, device: None };

/// The first step of an alert.
pub(crate) fn ring(alert: u64) -> AlertRing {
    let id = Timestamp(alert);
    AlertRing { alert: AlertId(id), id, at: id, turn: 1, is_test: false, is_stop: false, first_id: None }
}

fn ringing(newest_first: &[u64]) -> Rings {
    Rings { ringing: newest_first.iter().copied().map(ring).collect(), ..Rings::default() }
}

fn stop(alert: u64) -> Move {
    Move::Stop(ring(alert), vec![1])
}

fn setup(key: u8) -> OnCallSetup {
    OnCallSetup { ring_key: Some(Packed(vec![key; 32])), ..OnCallSetup::default() }
}

/// A person with one device at the built-in ntfy.
pub(crate) fn situation(ringing: Vec<AlertRing>) -> Situation {
    let device = RingDevice {
        id: RingDeviceId(DEVICE),
        name: Label::new("Phone").expect("a label"),
        address: DeviceAddress::Ntfy { topic: Packed(b"topic".to_vec()) },
        tested_at: None,
        rang_at: None,
        heard_at: None,
        trouble: None,
        is_gone: false,
        receipts: Vec::new(),
        shown: Vec::new(),
    };

    Situation {
        user: UserName::anonymous(),
        rings: Rings { alerts: ringing.iter().map(alert).collect(), ringing, ..Rings::default() },
        pager: Pager { devices: vec![device], ..Pager::default() },
        setup: setup(1),
        language: None,
        email: None,
        hides_push_text: false,
        hides_mail_text: false,
    }
}

fn alert(ring: &AlertRing) -> Alert {
    let channel = ChannelName::new("secret").expect("a name");
    let blank = Alert::blank((ring.alert.0, ring.at), TeamId(Timestamp(1)), channel, UserName::anonymous());
    let card = AlertCard { title: "A\nsecret".into(), summary: "Its se\u{1b}cret".into(), ..AlertCard::default() };
    Alert { card, turn: ring.turn, changed_at: ring.id, ..blank }
}

#[test]
fn a_storm_rings_at_once_and_then_each_ten_seconds() {
    let begun = Instant::now();
    let mut pacer = Pacer::new(false);
    let mut rings = Rings::default();
    let mut sent = Vec::new();
    for second in 1..=25 {
        rings.ringing.insert(0, ring(second));
        sent.extend(pacer.take_moves(&rings, begun + Duration::from_secs(second)));
    }

    assert_eq!(sent, [1, 11, 21].map(ring).map(Move::Ring));
    assert_eq!(pacer.due_at(begun), Some(begun + Duration::from_secs(31)));
    assert_eq!(pacer.take_moves(&ringing(&[]), begun + Duration::from_secs(26)), [21, 11, 1].map(stop));
}

#[test]
fn a_merged_alert_rings_after_the_shown_one_has_ended() {
    let now = Instant::now();
    let mut pacer = Pacer::new(false);

    assert_eq!(pacer.take_moves(&ringing(&[2, 1]), now), [Move::Ring(ring(2))]);
    assert_eq!(pacer.take_moves(&ringing(&[1]), now), [stop(2)]);
    assert_eq!(pacer.take_moves(&ringing(&[1]), now + INTERVAL), [Move::Ring(ring(1))]);
}

#[test]
fn an_alert_rings_at_once_after_all_others_have_ended() {
    let now = Instant::now();
    let mut pacer = Pacer::new(false);
    pacer.take_moves(&ringing(&[1]), now);

    assert_eq!(pacer.take_moves(&ringing(&[2]), now), [Move::Ring(ring(2)), stop(1)]);
}

#[test]
fn a_ring_without_an_answer_stays_owed_and_gets_its_stop() {
    let now = Instant::now();
    let mut pacer = Pacer::new(false);
    pacer.may_show(&ring(1));

    assert_eq!(pacer.next_move(&ringing(&[1]), now), Some(Move::Ring(ring(1))));
    assert!(pacer.lacks(&ring(1)));
    assert_eq!(pacer.take_moves(&ringing(&[]), now), [stop(1)]);
}

#[test]
fn a_takeover_sends_only_the_owed_and_settles_only_the_sent() {
    let now = Instant::now();
    assert!(Pacer::inheriting(false, &ringing(&[2])).take_moves(&ringing(&[2]), now).is_empty());

    let stopped = AlertRing { id: Timestamp(4), turn: 2, is_stop: true, ..ring(1) };
    let rings = Rings { owed: vec![stopped, ring(3), ring(5)], ..ringing(&[5, 3, 2]) };
    let through = |pacer: &Pacer| done_through(&rings.owed, |owed| pacer.lacks(owed));
    let mut pacer = Pacer::inheriting(false, &rings);
    assert_eq!((pacer.next_move(&rings, now), through(&pacer)), (Some(Move::Ring(ring(5))), None));

    pacer.finish(&Move::Ring(ring(5)), now);
    assert_eq!(through(&pacer), Some(Timestamp(3)));
    assert_eq!((pacer.take_moves(&rings, now).len(), through(&pacer)), (1, Some(Timestamp(5))));
}

#[test]
fn a_ring_is_retried_for_ten_minutes_and_a_stop_for_one() {
    let pause_s = |failed: Move, next: Next, tried_s: u64| {
        let fault = OutgoingError::new("host", Step::Answer, "").then(next);
        retry_pause(&failed, &fault, Duration::from_secs(tried_s)).map(|pause| pause.as_secs())
    };
    let soon = Next::Retry(Duration::ZERO);

    assert_eq!([599, 600].map(|tried_s| pause_s(Move::Ring(ring(1)), soon, tried_s)), [Some(5), None]);
    assert_eq!([59, 60].map(|tried_s| pause_s(stop(1), soon, tried_s)), [Some(5), None]);
    assert_eq!([Next::Retry(Duration::MAX), Next::GiveUp].map(|next| pause_s(stop(1), next, 0)), [Some(60), None]);
}

#[test]
fn a_token_opens_only_whole_and_with_its_own_key() {
    let token = RingToken::new(&UserName::anonymous(), &ring(1), MAIL);
    let sealed = token.encrypt(&setup(1));

    assert_eq!(RingToken::open(&setup(1), &sealed), Some(token));
    assert_eq!(RingToken::open(&setup(1), &sealed[4..]), None);
    assert_eq!([setup(2), OnCallSetup::default()].map(|other| RingToken::open(&other, &sealed)), [None, None]);
}

#[test]
fn outside_services_get_no_hidden_text() {
    let built_in = Target { way: RingWay::Ntfy, device: Some(RingDeviceId(DEVICE)) };
    let tells = |hides_push_text, hides_mail_text| {
        let situation = Situation { hides_push_text, hides_mail_text, ..situation(vec![ring(1)]) };
        [built_in, Target { way: RingWay::Webhook, device: None }, MAIL].map(|target| {
            let words = Words::of_ring(&ENGLISH, &situation, &ring(1), target);
            [words.title, words.text, words.path].concat().contains("secret")
        })
    };

    assert_eq!(tells(false, false), [true, true, true]);
    assert_eq!(tells(false, true), [true, true, false]);
    assert_eq!(tells(true, false), [true, false, false]);
}

#[test]
fn a_merged_ring_counts_the_alerts_but_no_test() {
    let situation = situation(vec![AlertRing { is_test: true, ..ring(3) }, ring(2), ring(1)]);
    let words = Words::of_ring(&ENGLISH, &situation, &ring(2), MAIL);

    assert_eq!([words.title, words.text], ["A secret", "2 alerts are waiting for you.\nIts secret"]);
}

#[test]
fn a_topic_lies_directly_below_an_allowed_server() {
    let servers = ["https://ntfy.example".to_owned()];
    assert_eq!(allowed_topic("https://ntfy.example/a-1", &servers), Some(("https://ntfy.example", "a-1")));

    for rest in ["", "/", ".other.example/a", "@other.example/a", "/a/b", "/..", "/a?b"] {
        assert_eq!(allowed_topic(&format!("https://ntfy.example{rest}"), &servers), None, "{rest}");
    }
}

#[test]
fn a_removed_pushover_device_gets_its_stop_and_no_further_ring() {
    let lane = Lane::new(Target { way: RingWay::Pushover, device: Some(RingDeviceId(DEVICE)) }, false, &ringing(&[1]));
    assert_eq!(lane.next_move(&situation(vec![ring(1)])), None);

    let removed = Situation { pager: Pager::default(), ..situation(vec![ring(2), ring(1)]) };
    assert_eq!(lane.next_move(&removed), Some(stop(1)));
    lane.pacer.borrow_mut().finish(&stop(1), Instant::now());
    assert_eq!(lane.next_move(&removed), None);
}

#[test]
fn a_replaced_test_gets_a_stop_that_the_store_does_not_owe() {
    let test = |id| AlertRing { is_test: true, ..ring(id) };
    let mut pacer = Pacer::inheriting(true, &situation(vec![test(1)]).rings);

    let moves = pacer.take_moves(&situation(vec![test(2)]).rings, Instant::now());
    assert_eq!(moves, [Move::Ring(test(2)), Move::Stop(test(1), vec![1])]);
}

#[test]
fn a_token_for_all_covers_the_alerts_that_its_ring_has_counted() {
    let rung_again = AlertRing { id: Timestamp(8), first_id: Some(Timestamp(1)), ..ring(1) };
    let test = AlertRing { is_test: true, ..ring(2) };
    let rung = situation(vec![ring(9), rung_again, ring(5), ring(3), test]);
    let one = RingToken::new(&rung.user, &ring(5), MAIL);
    let all = RingToken { is_for_all: true, ..one.clone() };

    let covered = |token: &RingToken| Vec::from_iter(token.covered(&rung.rings).map(|ring| ring.alert.0.0));
    assert_eq!([covered(&one), covered(&all)], [vec![5], vec![1, 5, 3]]);
    assert_eq!(RingToken::open(&setup(1), &all.encrypt(&setup(1))), Some(all));
}

#[test]
fn a_ring_names_the_new_member_and_the_host_unless_texts_are_hidden() {
    let mut rung = situation(vec![ring(1)]);
    let alert = &mut rung.rings.alerts[0];
    alert.card.labels = vec![("source".into(), "db7".into())];
    alert.members =
        [("db2", true), ("db1", false)].map(|(name, is_new)| ShownMember { name: name.into(), is_new }).into();

    let text = |situation: &Situation| Words::of_ring(&ENGLISH, situation, &ring(1), MAIL).text;
    assert_eq!(text(&rung), "New: db2\nIts secret\nsource=db7");
    assert_eq!(text(&Situation { hides_mail_text: true, ..rung }), "An alert is waiting for you.");
}

#[test]
fn a_ring_names_the_firing_member_if_its_card_describes_another_one() {
    let text = |name: &str| {
        let mut rung = situation(vec![ring(1)]);
        let alert = &mut rung.rings.alerts[0];
        alert.card.labels = vec![("source".into(), "db7".into())];
        alert.members = vec![ShownMember { name: name.into(), is_new: false }];
        Words::of_ring(&ENGLISH, &rung, &ring(1), MAIL).text
    };
    assert_eq!(text("db1"), "Firing: db1\nIts secret\nsource=db7");
    assert_eq!(text("db7"), "Its secret\nsource=db7");
}
