//! The fixtures of the tests of on-call.

mod pagers;
mod teams;

use crate::testing::prelude::*;

fn label(text: &str) -> Label {
    Label::new(text).expect("a label")
}

fn secret(number: u8) -> Packed {
    Packed(vec![number; 32])
}

fn rotation(people: &[&str]) -> Rotation {
    let people = people.iter().map(|name| user(name)).collect();
    Rotation { people, zone: label("UTC"), first_day: 20_000, minute: 540, days: 7 }
}

/// Each step rings bob.
fn policy(times_s: &[u32]) -> EscalationPolicy {
    let steps = times_s.iter().map(|&after_s| PolicyStep { after_s, target: StepTarget::Person(user("bob")) });
    EscalationPolicy { steps: steps.collect(), round_s: 900, repeats: 2, until_answered: false }
}

fn add_team(group: &str, channel: ChannelName) -> AddOnCallTeam {
    let team = NewOnCallTeam {
        group: user(group),
        channel,
        rotation: rotation(&["bob", "ada"]),
        policy: policy(&[0]),
        ring_key: secret(0),
    };
    AddOnCallTeam { team: team.into() }
}

fn change(team: Timestamp, change: OnCallChange) -> ChangeOnCallTeam {
    ChangeOnCallTeam { team: TeamId(team), change: change.into() }
}

/// The team `ops` in the empty channel `alerts`. Only bob is in its group.
fn with_team() -> (Cluster, Timestamp) {
    let mut cluster = Cluster::team(12);
    cluster.by("ada", create("alerts")).expect("created");
    cluster.operate(add_group("ops"));
    cluster.operate(change_group("ops", GroupChange::Join(vec![user("bob")])));

    let team = cluster.done("ada", Proof::Gateway, add_team("ops", channel("alerts")));
    (cluster, team)
}

fn views(cluster: &Cluster, by: &str) -> Vec<TeamView> {
    cluster.read(by, ReadOnCallTeams { team: None }).expect("the teams")
}

fn timers(cluster: &Cluster) -> Vec<AlertTimer> {
    cluster.read("operator", ReadAlertTimers { after: None }).expect("the timers")
}

fn stored_keys(cluster: &Cluster, prefix: &[u8]) -> usize {
    cluster.disk.0.keys().filter(|key| key.starts_with(prefix)).count()
}

#[track_caller]
fn assert_invalid(result: Result<Outcome, Refusal>, rule: &str) {
    assert!(matches!(&result, Err(Refusal::OnCall(OnCallRefusal::Invalid(text))) if text.contains(rule)), "{result:?}");
}
