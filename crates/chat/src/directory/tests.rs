//! Tests of finding accounts and channels.

use crate::testing::prelude::*;

const ALL: Window = Window { skip: 0, limit: 100 };

fn users(words: &str) -> FindUsers {
    FindUsers { words: Label::new(words).ok(), names: None, filter: UserFilter::Active, channel: None, window: ALL }
}

fn handles(cluster: &Cluster, find: FindUsers) -> Vec<String> {
    cluster.read("bob", find).expect("found").found.iter().map(|one| one.profile.account.user.to_string()).collect()
}

fn channels(words: &str) -> FindChannels {
    FindChannels {
        words: Label::new(words).ok(),
        names: None,
        is_archived: Some(false),
        user: user("bob"),
        window: ALL,
    }
}

fn keys(cluster: &Cluster, by: &str, find: FindChannels) -> Vec<String> {
    cluster.read(by, find).expect("found").found.iter().map(|one| one.described.channel.name.to_string()).collect()
}

fn with_toms() -> Cluster {
    let mut cluster = Cluster::team(10);
    let people = [("atom", "A"), ("becker", "J\u{f6}rg Tom Becker"), ("tom", "Zed"), ("x", "Tomas"), ("tomb", "Gone")];
    for (link, (handle, name)) in (10..).zip(people) {
        cluster.add(handle, false, link);
        cluster
            .operate(ChangeUser { user: user(handle), change: UserChange::DisplayName(Label::new(name).ok()).into() });
    }
    cluster.operate(DisableUser { user: user("tomb") });
    cluster
}

#[test]
fn people_are_ranked_by_where_the_words_are() {
    let mut cluster = with_toms();
    assert_eq!(handles(&cluster, users("@Tom")), ["tom", "x", "becker", "atom"]);
    assert_eq!(handles(&cluster, users("beck  jorg")), ["becker"]);
    assert_eq!(handles(&cluster, users("tom nobody")), [""; 0]);
    assert_eq!(handles(&cluster, FindUsers { filter: UserFilter::Disabled, ..users("") }), ["tomb"]);
    assert_eq!(handles(&cluster, FindUsers { filter: UserFilter::Admins, ..users("") }), ["ada"]);
    let names = Some(["tomb", "nobody", "eve", "eve"].map(user).into());
    assert_eq!(handles(&cluster, FindUsers { names, filter: UserFilter::All, ..users("") }), ["eve", "tomb"]);
    cluster.operate(AddMemberAsOperator { channel: channel("general"), member: user("atom") });
    assert_eq!(
        handles(&cluster, FindUsers { channel: Some(channel("general")), ..users("tom") })[..2],
        ["atom", "tom"]
    );
}

#[test]
fn a_window_is_cut_from_all_accounts() {
    let mut cluster = Cluster::team(10);
    for number in 0..1_100 {
        cluster.add(&format!("u{number:04}"), false, 9);
    }
    let find = FindUsers { window: Window { skip: 1_098, limit: 5 }, ..users("u") };
    assert_eq!(cluster.read("bob", find.clone()).expect("found").total, 1_100);
    assert_eq!(handles(&cluster, find), ["u1098", "u1099"]);
}

#[test]
fn only_admins_see_an_invitation() {
    let cluster = with_toms();
    let sees = |by| cluster.read(by, users("atom")).expect("found").found[0].link_expires_at.is_some();
    assert_eq!([sees("ada"), sees("bob")], [true, false]);
}

#[test]
fn channels_are_found_by_names_and_then_by_descriptions() {
    let mut cluster = Cluster::team(10);
    for name in ["devops", "ops", "team-ops", "old-ops", "first"] {
        cluster.by("ada", create(name)).expect("created");
    }
    let change = |name, change: ChannelChange| ChangeChannel { channel: channel(name), change: change.into() };
    cluster.by("ada", change("general", ChannelChange::Topic(Topic::new("Ops talk").ok()))).expect("changed");
    cluster.by("ada", change("old-ops", ChannelChange::Archived(true))).expect("changed");
    let attribute = ChannelAttribute::Name(Some(channel("ops-2"))).into();
    cluster.by("ada", SetChannelAttribute { channel: channel("first"), attribute }).expect("renamed");
    assert_eq!(keys(&cluster, "bob", channels("#ops")), ["ops", "first", "team-ops", "devops", "general"]);
    assert_eq!(keys(&cluster, "bob", FindChannels { is_archived: Some(true), ..channels("") }), ["old-ops"]);
    for name in ["bob", "eve"] {
        cluster.by(name, AddMember { channel: channel("first"), member: user(name) }).expect("joined");
    }
    let names = Some(vec![channel("ops-2"), channel("first"), channel("ops")]);
    let found = cluster.read("bob", FindChannels { names, ..channels("") }).expect("found").found;
    assert_eq!(Vec::from_iter(found.iter().map(|one| (one.member_count, one.is_joined))), [(0, false), (2, true)]);
}

#[test]
fn the_directory_shows_a_private_channel_only_to_its_members() {
    let (mut cluster, secret) = (Cluster::team(10), numbered_channel(1).channel);
    cluster.by("eve", numbered_channel(1)).expect("opened");
    let named = || FindChannels { names: Some(vec![secret.clone()]), ..channels("") };
    assert_eq!([keys(&cluster, "bob", named()).len(), keys(&cluster, "ada", named()).len()], [1, 0]);
    assert_eq!(keys(&cluster, "bob", channels("")), ["general"]);
    let members = FindUsers { channel: Some(secret.clone()), ..users("") };
    assert_eq!(cluster.read("ada", members), Err(Refusal::ChannelNotFound(secret)));
}

#[test]
fn costly_descriptions_end_the_search_in_descriptions_and_not_that_in_names() {
    let mut cluster = Cluster::team(10);
    let topic = |name: &str, text: &str| ChangeChannel {
        channel: channel(name),
        change: ChannelChange::Topic(Topic::new(text).ok()).into(),
    };
    cluster.by("ada", create("x-ops")).expect("created");
    cluster.by("ada", topic("general", "Ops talk")).expect("changed");
    for name in (0..130).map(|number| format!("a{number}")) {
        cluster.by("eve", create(&name)).expect("created");
        cluster.by("eve", topic(&name, &"\u{fdfa}".repeat(250))).expect("changed");
    }
    assert_eq!(keys(&cluster, "bob", channels("ops")), ["x-ops"]);
}
