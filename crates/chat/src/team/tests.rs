//! Tests of the team's settings.

use crate::testing::prelude::*;

fn defaults(names: &[&str]) -> ChangeTeam {
    ChangeTeam { change: TeamChange::DefaultChannels(names.iter().map(|name| channel(name)).collect()).into() }
}

#[test]
fn an_admin_names_the_team_and_only_the_name_is_public() {
    let (mut cluster, name) = (Cluster::team(10), Label::new("Acme").ok());
    let change = ChangeTeam { change: TeamChange::Name(name.clone()).into() };
    assert_eq!(cluster.by("bob", change.clone()), refused(Refusal::AdminNeeded));
    for changes in [vec![Change::TeamChanged], vec![]] {
        cluster.by("ada", change.clone()).expect("named");
        assert_eq!(cluster.changes(), changes);
    }
    assert_eq!(cluster.ask(ReadTeamName.into()), Ok(Found::TeamName(name)));
    assert_eq!(cluster.ask(ReadTeam.into()), Err(Refusal::Unauthenticated));
}

#[test]
fn a_new_account_is_in_the_default_channels_that_are_still_in_use() {
    let mut cluster = Cluster::team(10);
    for name in ["old", "typo"] {
        cluster.by("ada", create(name)).expect("created");
    }
    cluster.by("ada", defaults(&["typo", "general", "old", "general"])).expect("chosen");
    cluster.by("ada", RemoveChannel { channel: channel("typo") }).expect("removed");
    let change = ChannelChange::Archived(true).into();
    cluster.by("ada", ChangeChannel { channel: channel("old"), change }).expect("archived");
    assert_eq!(cluster.read("bob", ReadTeam).expect("a team").default_channels, [channel("general"), channel("old")]);
    cluster.add("alan", false, 9);
    assert_eq!(cluster.changes()[1..], [Change::MemberAdded { channel: channel("general"), member: user("alan") }]);
    let count = |name| cluster.read(name, ReadJoined { user: user(name) }).expect("a list").len();
    assert_eq!([count("alan"), count("bob")], [1, 0]);
}

#[test]
fn a_default_channel_must_exist_and_be_public() {
    let (mut cluster, secret) = (Cluster::team(10), numbered_channel(1).channel);
    cluster.by("eve", numbered_channel(1)).expect("opened");
    for name in ["nowhere", secret.as_str()] {
        assert_eq!(cluster.by("ada", defaults(&["general", name])), refused(Refusal::ChannelNotFound(channel(name))));
    }
}
