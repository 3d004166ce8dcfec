//! The readers of alerts, retention, and erasure.

use super::{Night, acknowledge, act};
use crate::erasure::traces_in;
use crate::events::{Subject, Subjects};
use crate::testing::prelude::*;

fn ids(page: &AlertPage) -> Vec<Timestamp> {
    page.alerts.iter().map(|alert| alert.id.0).collect()
}

#[test]
fn a_list_spans_channels_and_a_former_member_sees_and_hears_nothing() {
    let mut night = Night::new();
    let [first, hidden] = ["a", "b"].map(|key| night.fire(key));

    let old = night.cluster.read("ada", ReadOnCallTeams { team: None }).expect("reads").remove(0).team;
    let team = NewOnCallTeam {
        group: user("data"),
        channel: channel("general"),
        rotation: old.rotation,
        policy: old.policy,
        ring_key: Packed(vec![7; 32]),
    };
    night.cluster.by("ada", add_group("data")).expect("added");
    night.team = TeamId(night.by("ada", AddOnCallTeam { team: team.into() }));
    night.use_source(SourceFormat::Grafana, None);
    let public = night.fire("c");

    let newest = night.list("bob", AlertList::Open, None);
    assert_eq!((ids(&newest), newest.open, newest.firing), (vec![public, hidden], 3, 3));
    let rest = night.list("bob", AlertList::Open, newest.next.map(Timestamp::from));
    assert_eq!((ids(&rest), rest.next.map(Timestamp::from)), (vec![first], None));

    night.cluster.by("bob", RemoveMember { channel: night.channel.clone(), member: user("bob") }).expect("left");
    let seen = night.list("bob", AlertList::Open, None);
    assert_eq!((ids(&seen), seen.open, seen.next.map(Timestamp::from)), (vec![public], 1, None));
    assert_eq!(night.cluster.read("bob", ReadAlert { id: AlertId(hidden) }), Err(OnCallRefusal::AlertNotFound.into()));
    assert_eq!(night.cluster.by("bob", acknowledge(hidden)), refused(OnCallRefusal::AlertNotFound.into()));

    let rings = night.rings("bob");
    assert_eq!((rings.ringing.len(), rings.alerts.len()), (1, 1));
    assert_eq!(Vec::from_iter(rings.owed.iter().map(|ring| ring.is_stop)), [false, true, true]);

    night.cluster.operate(DisableUser { user: user("bob") });
    let by_token = night.cluster.try_it("bob", Proof::Operator, acknowledge(public));
    assert_eq!(by_token, refused(OnCallRefusal::CannotRing(user("bob")).into()));
}

#[test]
fn a_private_event_shows_no_later_state_of_its_alert() {
    let mut night = Night::new();
    night.fire("disk");
    let posted = night.cluster.events[0].clone();
    let shows_alert = |night: &Night| {
        let subject = Subjects::of(&night.cluster.disk).read(&posted).expect("reads");
        matches!(subject, Some(Subject::Message(_, notes)) if alert_of(&notes).is_some())
    };
    assert!(shows_alert(&night));

    night.fire("disk");
    assert!(!shows_alert(&night));
}

#[test]
fn an_open_alert_outlasts_retention_and_a_resolved_one_leaves_no_record() {
    let mut night = Night::new();
    let moved = ChangeOnCallTeam { team: night.team, change: OnCallChange::Channel(channel("general")).into() };
    night.by("ada", moved);
    let [open, resolved] = ["a", "b"].map(|key| night.fire(key));
    night.by("bob", acknowledge(open));
    night.send("b", AlertSignal::Resolve, &[]);
    assert_eq!(ids(&night.list("ada", AlertList::Resolved, None)), [resolved]);

    night.cluster.keep_for(1);
    night.cluster.at = 2 * DAY_US;
    night.cluster.expire_at(2 * DAY_US);
    let exists = |id| night.cluster.read("ada", ReadMessage { id }).is_ok();
    assert_eq!([open, resolved].map(exists), [true, false]);
    assert!(night.cluster.expired(2 * DAY_US).is_empty());

    night.send("a", AlertSignal::Resolve, &[]);
    night.cluster.expire_at(2 * DAY_US);
    let mut left = night.cluster.disk.0.keys().filter(|key| key.starts_with(b"Salert\0"));
    assert!(left.all(|key| key.starts_with(b"Salert\0owed")));
}

#[test]
fn an_erasure_removes_the_name_and_stops_the_persons_own_alert() {
    let mut night = Night::new();
    let only_rung = night.fire("a");
    night.by("eve", acknowledge(only_rung));
    let owned = night.fire("b");
    night.by("bob", acknowledge(owned));
    let page = night.page();
    let own = night.by("bob", page);
    night.tick(60);

    night.cluster.operate(DisableUser { user: user("bob") });
    let pairs = night.cluster.disk.0.iter();
    let found = pairs.flat_map(|(key, value)| traces_in(key, value, &user("bob")).expect("reads"));
    let traces = Traces { user: user("bob"), ids: found.map(|(_, id)| id).collect() }.into();
    night.cluster.operate(EraseTraces { channel: night.channel.clone(), traces });

    let stories = format!("{:?}", [only_rung, owned].map(|id| night.story(id)));
    assert!(stories.contains("anonymous") && !stories.contains("bob"), "{stories}");
    assert!(night.cluster.read("ada", ReadAlert { id: AlertId(own) }).is_err());
    assert!(night.rings("eve").ringing.is_empty());
    assert!(!night.timers().iter().any(|timer| matches!(timer.task, AlertTask::Step { .. })));
    assert_eq!(night.list("ada", AlertList::Open, None).open, 2);
}

#[test]
fn a_step_rings_everybody_if_its_person_cannot_be_rung() {
    let removal = RemoveMember { channel: numbered_channel(1).channel, member: user("eve") };
    for (by, loss) in [("ada", Action::from(DisableUser { user: user("eve") })), ("eve", removal.into())] {
        let mut night = Night::new();
        let id = night.fire("disk");
        let turn = night.story(id).alert.turn;
        night.cluster.by(by, loss).expect("gone");

        let duty = night.duty(Timestamp(0));
        night.by("bob", act(id, AlertAct::Escalate { turn, duty }));
        let last = night.story(id).timeline.pop().expect("an entry").what;
        let Happening::Step { step, target, rung, .. } = last else { panic!("no step has fired") };
        assert_eq!((step, target), (1, StepTarget::Everybody));
        assert_eq!(Vec::from_iter(rung.iter().map(|(name, _)| name.as_str())), ["bob"]);
    }
}

#[test]
fn a_team_moves_only_without_open_alerts() {
    let mut night = Night::new();
    let [stay, moved] = [night.channel.clone(), channel("general")]
        .map(|to| ChangeOnCallTeam { team: night.team, change: OnCallChange::Channel(to).into() });
    night.fire("disk");
    night.by("ada", stay);

    let refusal = night.cluster.by("ada", moved.clone()).expect_err("an alert is open");
    assert!(refusal.to_string().contains("open alerts"), "{refusal}");
    assert_eq!(night.cluster.by("bob", moved.clone()), refused(Refusal::AdminNeeded));

    night.send("disk", AlertSignal::Resolve, &[]);
    night.by("ada", moved);
}
