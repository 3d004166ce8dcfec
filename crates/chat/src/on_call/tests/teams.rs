//! Tests of teams, their schedules and their sources.

use super::{add_team, assert_invalid, change, label, policy, rotation, secret, stored_keys, timers, views, with_team};
use crate::testing::prelude::*;

fn add_source(team: Timestamp, format: SourceFormat, number: u8) -> ChangeOnCallTeam {
    let period_s = (format == SourceFormat::Heartbeat).then_some(60);
    change(team, OnCallChange::AddSource { name: label("monitor"), format, secret: secret(number), period_s })
}

fn sources_with(cluster: &Cluster, number: u8) -> usize {
    cluster.read("operator", ReadAlertSource { by: SourceBy::Secret(secret(number)) }).expect("the sources").len()
}

fn shift(name: &str, day: u64) -> ShiftOverride {
    ShiftOverride { user: user(name), from: Timestamp(day * DAY_US), until: Timestamp((day + 1) * DAY_US) }
}

#[test]
fn the_first_team_turns_on_call_on_and_sets_the_key() {
    assert_eq!(Cluster::team(12).read("bob", ReadHasOnCall), Ok(false));
    let (mut cluster, _) = with_team();
    assert!(cluster.changes().contains(&Change::TeamChanged));
    assert_eq!(cluster.read("bob", ReadHasOnCall), Ok(true));
    assert!(cluster.read("ada", ReadJobs).expect("the jobs").contains_key(&JobName::Rings));

    cluster.operate(add_group("data"));
    let mut second = add_team("data", channel("general"));
    second.team.ring_key = secret(9);
    assert!(Action::from(second.clone()).is_same_request(&add_team("data", channel("general")).into()));
    assert_eq!(cluster.by("bob", second.clone()), refused(Refusal::AdminNeeded));

    let twice = [(); 2].map(|()| cluster.operation("ada", Proof::Gateway, second.clone()));
    cluster.assert_first_invalidates_second(twice);
    assert_eq!(cluster.read("operator", ReadOnCallSetup).expect("the setup").ring_key, Some(secret(0)));
}

#[test]
fn only_members_and_admins_change_a_team_and_see_its_secrets() {
    let (mut cluster, team) = with_team();
    let grafana = add_source(team, SourceFormat::Grafana, 1);
    assert_eq!(cluster.by("eve", grafana.clone()), refused(OnCallRefusal::NotInTeam.into()));
    cluster.by("bob", grafana).expect("added");

    let secrets = ["ada", "bob", "eve"].map(|name| views(&cluster, name)[0].sources[0].secret.clone());
    assert_eq!(secrets, [secret(1), secret(1), Packed::default()]);

    let problems = add_source(team, SourceFormat::Problems, 2);
    let moved = change(team, OnCallChange::Channel(channel("general")));
    for for_admins in [problems.clone(), moved, change(team, OnCallChange::Remove)] {
        assert_eq!(cluster.by("bob", for_admins), refused(Refusal::AdminNeeded));
    }
    cluster.by("ada", problems).expect("added");
    assert_eq!([1, 2].map(|number| sources_with(&cluster, number)), [1, 0]);

    cluster.operate(make_guest("bob", &["alerts"], None));
    assert!(views(&cluster, "bob").is_empty());
}

#[test]
fn a_private_team_exists_only_for_its_channel_and_the_gateways() {
    let (mut cluster, team) = with_team();
    let mut private = numbered_channel(1);
    private.opening.members = vec![user("ada"), user("bob")];
    cluster.by("ada", private.clone()).expect("opened");
    cluster.by("ada", change(team, OnCallChange::Channel(private.channel.clone()))).expect("moved");
    assert_eq!(["bob", "eve", "operator"].map(|name| views(&cluster, name).len()), [1, 0, 1]);

    let with_eve = change(team, OnCallChange::Rotation(rotation(&["eve"])));
    assert_eq!(cluster.by("eve", with_eve.clone()), refused(OnCallRefusal::TeamNotFound.into()));
    assert_eq!(cluster.by("bob", with_eve), refused(OnCallRefusal::CannotRing(user("eve")).into()));

    let archive = ChangeChannel { channel: private.channel.clone(), change: ChannelChange::Archived(true).into() };
    assert_eq!(cluster.by("eve", archive.clone()), refused(Refusal::ChannelNotFound(private.channel)));
    assert_eq!(cluster.by("ada", archive), refused(OnCallRefusal::InUse.into()));
}

#[test]
fn a_team_keeps_its_channel_and_an_open_alert_keeps_its_team_and_message() {
    let (mut cluster, team) = with_team();
    let in_use = refused(OnCallRefusal::InUse.into());
    assert_eq!(cluster.by("ada", RemoveChannel { channel: channel("alerts") }), in_use);

    let card = AlertCard { title: "down".into(), ..AlertCard::default() };
    let page =
        NewPage { team: TeamId(team), text: text("down"), card, duty: Duty { revision: team, ..Duty::default() } };
    let id = cluster.done("bob", Proof::Gateway, PageTeam { page: page.into() });
    assert_eq!(cluster.by("bob", DeleteMessage { id }), in_use);
    assert_eq!(cluster.by("ada", change(team, OnCallChange::Remove)), in_use);

    cluster
        .by("bob", ActOnAlert { alert: AlertId(id), act: AlertAct::Resolve { way: RingWay::Page }.into() })
        .expect("resolved");
    cluster.by("ada", change(team, OnCallChange::Remove)).expect("removed");
    assert_eq!(cluster.read("bob", ReadHasOnCall), Ok(false));
}

#[test]
fn a_policy_or_a_rotation_that_cannot_work_is_refused() {
    let (mut cluster, team) = with_team();
    for (bad, rule) in [
        (OnCallChange::Policy(policy(&[])), "1 to 10 steps"),
        (OnCallChange::Policy(policy(&[5])), "at once"),
        (OnCallChange::Policy(policy(&[0, 0])), "later than"),
        (OnCallChange::Policy(policy(&[0, 900])), "after its last step"),
        (OnCallChange::Rotation(Rotation { days: 0, ..rotation(&[]) }), "one day"),
        (OnCallChange::Rotation(Rotation { first_day: i32::MAX, ..rotation(&[]) }), "years"),
        (OnCallChange::Rotation(rotation(&["bob"; ROTATION_PEOPLE_MAX + 1])), "50 people"),
    ] {
        assert_invalid(cluster.by("bob", change(team, bad)), rule);
    }
}

#[test]
fn old_overrides_give_way_to_new_ones() {
    let (mut cluster, team) = with_team();
    let overrides =
        |add, remove, day: u64| change(team, OnCallChange::Overrides { add, remove, now: Timestamp(day * DAY_US) });
    let full = Vec::from_iter((0..100).map(|day| shift("ada", day)));
    cluster.by("bob", overrides(full, vec![], 0)).expect("added");
    assert_invalid(cluster.by("bob", overrides(vec![shift("eve", 200)], vec![], 8)), "100 overrides");

    let revision = cluster.done("bob", Proof::Gateway, overrides(vec![shift("eve", 200)], vec![shift("ada", 99)], 106));
    let stored = views(&cluster, "bob").remove(0).team;
    assert_eq!(stored.overrides, [shift("ada", 98), shift("eve", 200)]);
    assert_eq!(stored.revision, revision);
}

#[test]
fn a_source_takes_its_secret_and_its_timer_along() {
    let (mut cluster, team) = with_team();
    let id = SourceId(cluster.operate(add_source(team, SourceFormat::Heartbeat, 1)));
    assert_invalid(cluster.by("bob", add_source(team, SourceFormat::Grafana, 1)), "this secret");
    assert!(timers(&cluster).is_empty());

    let ping = SourceReport {
        source: id,
        key: String::new(),
        duty: Duty::default(),
        ended: vec![7],
        signal: AlertSignal::Ping,
    };
    cluster.done(UserName::own_bot().as_str(), Proof::Operator, ReportAlert { report: ping.into() });
    let edit = OnCallChange::EditSource {
        id,
        name: None,
        secret: Some(secret(2)),
        period_s: Some(120),
        now: Timestamp(MINUTE_US),
    };
    cluster.by("bob", change(team, edit)).expect("edited");
    let task = AlertTask::Heartbeat { source: id, team: TeamId(team) };
    assert_eq!(timers(&cluster), [AlertTimer { due_at: Timestamp(3 * MINUTE_US), task }]);
    assert_eq!([1, 2].map(|number| sources_with(&cluster, number)), [0, 1]);

    cluster.operate(change(team, OnCallChange::Remove));
    assert_eq!(stored_keys(&cluster, b"Son-call\0"), 1, "only the key of rings stays");
}

#[test]
fn a_team_cannot_change_the_source_of_another() {
    let (mut cluster, team) = with_team();
    cluster.operate(add_group("data"));
    let other = cluster.operate(add_team("data", channel("general")));
    let source = cluster.operate(add_source(other, SourceFormat::Grafana, 1));
    assert_eq!(Vec::from_iter(views(&cluster, "ada").iter().map(|view| view.sources.len())), [0, 1]);

    let removal = change(team, OnCallChange::RemoveSource(SourceId(source)));
    assert_eq!(cluster.by("bob", removal), refused(OnCallRefusal::SourceNotFound.into()));
}

#[test]
fn a_leaver_drops_out_and_the_team_is_told() {
    let (mut cluster, team) = with_team();
    cluster.operate(change(
        team,
        OnCallChange::Overrides { add: vec![shift("bob", 1)], remove: vec![], now: Timestamp(0) },
    ));
    let revision = cluster.operate(DisableUser { user: user("bob") });

    let stored = views(&cluster, "ada").remove(0).team;
    assert_eq!(Vec::from_iter(stored.named_people()), [&user("ada")]);
    assert_eq!(stored.policy.steps[0].target, StepTarget::Everybody);
    assert_eq!((stored.revision, stored.left), (revision, vec![user("bob")]));
    assert_eq!(timers(&cluster), [AlertTimer::at_once(AlertTask::TellLeft { team: TeamId(team) })]);

    cluster.operate(EraseProfile { user: user("bob") });
    assert!(views(&cluster, "ada")[0].team.left.is_empty() && timers(&cluster).is_empty());
}

#[test]
fn a_team_outlives_its_group_and_no_later_group_inherits_it() {
    let (mut cluster, _) = with_team();
    cluster.operate(change_group("ops", GroupChange::Remove));
    cluster.operate(add_group("ops"));
    cluster.operate(change_group("ops", GroupChange::Join(vec![user("eve")])));

    let view = views(&cluster, "eve").remove(0);
    let members = view.people.iter().filter(|person| person.is_member).map(|person| person.user.as_str());
    assert_eq!(Vec::from_iter(members), ["ada", "bob"]);
    assert!(!view.has_group && !view.may_edit);
}

#[test]
fn the_running_shift_stays_with_its_holder_when_another_person_leaves() {
    for (days, hour) in (0..120).flat_map(|step| [(1, 1_000 + step), (7, 1_000 + step * 7)]) {
        let holder = |of: &Rotation, offset_h: i32| {
            let turn = ((hour + offset_h - 9) / 24 - of.first_day).div_euclid(of.days.into());
            of.people[turn.rem_euclid(of.people.len() as i32) as usize].clone()
        };
        let before = Rotation { days, ..rotation(&["ada", "bob", "eve", "ada", "bob"]) };
        let (mut cluster, team) = with_team();
        cluster.operate(change(team, OnCallChange::Rotation(before.clone())));

        cluster.at = hour as u64 * 60 * MINUTE_US + MINUTE_US;
        cluster.operate(DisableUser { user: user("bob") });
        let after = views(&cluster, "ada").remove(0).team.rotation;

        assert_eq!((after.first_day - before.first_day) % i32::from(days), 0);
        for offset_h in (-10..=14).filter(|offset_h| holder(&before, *offset_h) != user("bob")) {
            assert_eq!(holder(&after, offset_h), holder(&before, offset_h), "hour {hour}, UTC{offset_h:+}");
        }
    }
}

#[test]
fn the_heartbeats_of_a_team_have_different_names() {
    let (mut cluster, team) = with_team();
    cluster.operate(add_source(team, SourceFormat::Grafana, 1));
    let id = cluster.operate(add_source(team, SourceFormat::Heartbeat, 2));
    let second = add_source(team, SourceFormat::Heartbeat, 3);
    assert_invalid(cluster.by("bob", second.clone()), "this name");

    let rename = |name: &str| {
        let name = Some(label(name));
        change(
            team,
            OnCallChange::EditSource { id: SourceId(id), name, secret: None, period_s: None, now: Timestamp(0) },
        )
    };
    cluster.by("bob", rename("monitor")).expect("its own name");
    cluster.by("bob", rename("backup")).expect("a free name");
    cluster.operate(second);
    assert_invalid(cluster.by("bob", rename("monitor")), "this name");
}
