//! Steps, their rivals, and the rings that they owe.

use super::{Night, acknowledge, act, second};
use crate::testing::prelude::*;

#[test]
fn s9_each_step_fires_once_in_each_round_and_the_end_tells_the_channel() {
    let mut night = Night::new();
    let id = night.fire("disk");
    assert_eq!(night.owed(), [user("bob")]);

    for now_s in [60, 120, 300, 360, 420] {
        assert_eq!(night.due_times(), [now_s]);
        let timer = Action::from(night.next_timer(now_s));
        night.race([("operator", timer.clone()), ("operator", timer)]);
    }
    let notice = night.tick(600);

    assert_eq!(night.steps(id), [(0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2)]);
    assert!(night.timers().is_empty());
    assert_eq!(night.list("ada", AlertList::Open, None).unanswered, 1);
    assert_eq!(night.cluster.read("ada", ReadMessage { id: notice }).expect("posted").message.text, text("Notice"));
    assert_eq!(night.rings("eve").ringing.len(), 1);

    let escalate = AlertAct::Escalate { turn: night.story(id).alert.turn, duty: night.duty(second(700)) };
    night.by("ada", act(id, escalate));
    assert_eq!((night.steps(id).pop(), night.due_times()), (Some((2, 0)), vec![760]));
    assert!(!night.story(id).alert.is_unanswered);
}

#[test]
fn delays_do_not_add_up_and_an_outage_leaves_time_to_answer() {
    let mut night = Night::new();
    night.fire("disk");
    let mut outdated = night.next_timer(60);
    outdated.due.duty.revision = Timestamp(1);
    for timer in [night.next_timer(59), outdated] {
        assert_eq!(night.cluster.try_it("operator", Proof::Operator, timer), refused(OnCallRefusal::Stale.into()));
    }

    night.tick(70);
    assert_eq!(night.due_times(), [120]);
    night.tick(5_000);
    assert_eq!(night.due_times(), [5_090]);
}

#[test]
fn a_step_without_a_device_does_not_wait_but_the_end_of_a_round_does() {
    for (owners, steps, due_s) in [(vec!["eve"], 2, 60), (Vec::new(), 3, 180)] {
        let mut night = Night::with_devices(&owners);
        let id = night.fire("disk");

        assert_eq!((night.steps(id).len(), night.due_times()), (steps, vec![due_s]));
        assert_eq!(night.owed(), [user("bob"), user("eve")]);
    }
}

#[test]
fn s9_the_first_acknowledgement_wins_and_no_step_follows_it() {
    let mut night = Night::new();
    let first = night.fire("disk");
    let timer = night.next_timer(60);
    night.race([("bob", acknowledge(first).into()), ("operator", timer.into())]);
    assert_eq!(night.steps(first), [(0, 0)]);

    let other = night.fire("load");
    night.race([("eve", acknowledge(other).into()), ("bob", acknowledge(other).into())]);
    let (owner, _) = night.story(other).alert.acknowledged.expect("acknowledged");
    assert_eq!(owner, AlertActor::Person(user("eve"), RingWay::Page));

    let rings = night.rings("bob");
    assert!(night.timers().is_empty() && rings.ringing.is_empty());
    assert_eq!(Vec::from_iter(rings.owed.iter().map(|ring| ring.is_stop)), [true, true]);
}

#[test]
fn two_escalations_count_as_one_and_a_spent_token_cannot_undo_them() {
    let mut night = Night::new();
    let id = night.fire("disk");
    let button = act(id, AlertAct::Acknowledge { way: RingWay::Mail, device: None, ring: Some(id) });
    night.tick(60);
    night.by("bob", button.clone());
    assert_eq!(night.story(id).alert.state(), AlertState::Acknowledged);

    let escalate = act(id, AlertAct::Escalate { turn: night.story(id).alert.turn, duty: night.duty(second(90)) });
    night.race([("bob", escalate.clone().into()), ("eve", escalate.into())]);
    night.by("bob", button);
    assert_eq!((night.story(id).alert.state(), night.steps(id).len()), (AlertState::Firing, 3));
}

#[test]
fn s9_a_ring_is_owed_until_the_holder_of_the_lease_has_sent_it() {
    let mut night = Night::new();
    let holder = Label::new("one").expect("a name");
    let lease = night.cluster.operate(TakeLease { job: JobName::Rings, holder, replaces: None });
    let [first, later] = ["disk", "load"].map(|key| night.fire(key));
    let settle = |lease, through| SettleRings { settled: Settled { lease, user: user("bob"), through }.into() };

    assert_eq!(night.cluster.try_it("operator", Proof::Operator, settle(first, later)), refused(Refusal::LeaseLost));
    night.cluster.operate(settle(lease, first));
    assert_eq!(Vec::from_iter(night.rings("bob").owed.iter().map(|ring| ring.alert.0)), [later]);

    night.cluster.operate(settle(lease, later));
    assert!(night.owed().is_empty());
    assert_eq!(night.rings("bob").alerts.len(), 2);
}

#[test]
fn a_test_lists_its_answers_and_makes_a_device_count() {
    let mut night = Night::with_devices(&[]);
    let device = Some(night.add_device("bob", DeviceAddress::Ntfy { topic: Packed(vec![b'a'; 32]) }));
    let send = |whom: Tested| SendTestAlert { whom: whom.into(), now: second(0) };
    assert_eq!(night.cluster.by("bob", send(Tested::Person(user("eve")))), refused(Refusal::AdminNeeded));

    night.by("bob", send(Tested::Person(user("bob"))));
    let id = night.by("ada", send(Tested::Everybody));
    assert_eq!((night.rings("bob").ringing.len(), night.timers().len()), (1, 2));

    night.by(
        "bob",
        act(id, AlertAct::Acknowledge { way: RingWay::Ntfy, device: device.map(RingDeviceId), ring: Some(id) }),
    );
    night.by("bob", acknowledge(id));
    night.tick(TEST_SECONDS);
    assert!(night.rings("bob").ringing.is_empty() && night.rings("eve").ringing.is_empty());

    let people = night.cluster.read("ada", ReadTestRound).expect("reads").people;
    let ways = Vec::from_iter(people.iter().map(|(_, test)| test.answer.map(|(_, way)| way)));
    assert_eq!(ways, [Some(RingWay::Ntfy), None]);
    assert_eq!(night.cluster.read("bob", ReadTestRound), Ok(TestResults::default()));

    let alert = night.fire("disk");
    assert_eq!(night.steps(alert), [(0, 0)]);
}

#[test]
fn a_page_for_a_member_rings_them_first_and_then_follows_the_policy() {
    let mut night = Night::upgraded();
    let page = |night: &Night, name| PagePerson { page: night.page().page, person: user(name) };
    let no_member = "`person` is no member of this team who can be rung; choose one, or leave it out";
    assert_eq!(night.cluster.by("ada", page(&night, "nobody")), refused(OnCallRefusal::invalid(no_member).into()));

    let id = night.by("ada", page(&night, "eve"));
    assert!(night.is_rung("eve") && !night.is_rung("bob"));
    night.pass(300);
    assert!(night.is_rung("bob"));
    assert_eq!(night.steps(id), [(0, 0), (0, 1)]);
}

#[test]
fn a_page_for_a_member_without_a_device_rings_the_person_on_call_at_once() {
    let mut night = Night::with_devices(&["bob"]);
    night.cluster.upgrade(13);
    let page = PagePerson { page: night.page().page, person: user("eve") };

    let id = night.by("ada", page);
    assert_eq!(night.steps(id), [(0, 0), (0, 1)]);
    assert!(night.is_rung("bob"));
}
