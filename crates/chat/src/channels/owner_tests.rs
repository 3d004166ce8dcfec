//! Tests of the rights that cluster version 10 gives to creators and members: changes, renames, adding, closing.

use crate::testing::prelude::*;

fn archive(name: &str) -> ChangeChannel {
    ChangeChannel { channel: channel(name), change: ChannelChange::Archived(true).into() }
}

fn add(member: &str) -> AddMember {
    AddMember { channel: channel("general"), member: user(member) }
}

fn rename(key: &str, name: &str) -> SetChannelAttribute {
    SetChannelAttribute { channel: channel(key), attribute: ChannelAttribute::Name(Some(channel(name))).into() }
}

/// Begins the direct conversation of bob and eve.
fn direct(cluster: &mut Cluster) -> ChannelName {
    let open = OpenConversation { channel: ChannelName::of_direct([1; 20]), ..numbered_channel(1) };
    cluster.by("bob", open.clone()).expect("opened");
    open.channel
}

#[test]
fn the_new_rights_begin_with_cluster_version_10() {
    let mut cluster = Cluster::team(9);
    cluster.by("bob", create("plans")).expect("created");
    cluster.by("bob", add("bob")).expect("joined");
    let both: [(Action, _); 2] =
        [(archive("plans").into(), Refusal::AdminNeeded), (add("eve").into(), Refusal::UserNotFound(user("eve")))];
    for (action, refusal) in both.clone() {
        assert_eq!(cluster.by("bob", action.clone()), refused(refusal));
        let logged = cluster.operation("bob", Proof::Gateway, action);
        assert_eq!(cluster.run(cluster.at, vec![logged]), [Outcome::Aborted], "as a replica of release 2 decides");
    }
    cluster.upgrade(10);
    for (action, _) in both {
        cluster.done("bob", Proof::Gateway, action);
        assert_eq!(cluster.changes().len(), 1);
    }
}

#[test]
fn other_users_get_no_new_rights() {
    let mut cluster = Cluster::team(10);
    assert_eq!(cluster.by("bob", archive("general")), refused(Refusal::AdminNeeded));
    assert_eq!(cluster.by("bob", rename("general", "mine")), refused(Refusal::AdminNeeded));
    let direct = direct(&mut cluster);
    assert_eq!(cluster.by("bob", archive(direct.as_str())), refused(Refusal::AdminNeeded));
    assert_eq!(cluster.by("bob", add("eve")), refused(Refusal::UserNotFound(user("eve"))), "bob is no member");
    cluster.by("bob", add("bob")).expect("joined");
    assert_eq!(cluster.by("bob", add("nobody")), refused(Refusal::UserNotFound(user("nobody"))));
}

#[test]
fn others_cannot_fill_a_list_with_public_channels() {
    let mut cluster = Cluster::team(10);
    let mut last = refused(Refusal::AdminNeeded);
    for number in 0..=super::memberships::ADDED_MAX {
        let channel = channel(&format!("c{number}"));
        cluster.by("eve", CreateChannel { channel: channel.clone() }).expect("created");
        cluster.by("eve", AddMember { channel: channel.clone(), member: user("eve") }).expect("joined");
        last = cluster.by("eve", AddMember { channel, member: user("bob") });
    }
    assert_eq!(last, refused(Refusal::TooManyConversations(user("bob"))));
    cluster.by("bob", add("bob")).expect("bob still joins");
}

#[test]
fn every_name_of_a_renamed_channel_leads_to_its_key() {
    let mut cluster = Cluster::team(10);
    cluster.by("bob", create("plans")).expect("created");
    let shown = |cluster: &Cluster| {
        cluster.read("eve", ReadChannel { channel: channel("plans") }).expect("a channel").attributes.name
    };
    for name in ["ideas", "roadmap"] {
        cluster.by("bob", rename("plans", name)).expect("renamed");
        assert_eq!(shown(&cluster), Some(channel(name)));
    }
    for name in ["ideas", "roadmap"] {
        let other = Refusal::OtherName { name: channel(name), key: channel("plans") };
        assert_eq!(cluster.by("eve", create(name)), refused(other.clone()));
        assert_eq!(cluster.by("eve", rich_post(name, "hi", Vec::new())), refused(other.clone()));
        assert_eq!(cluster.read("eve", ReadChannel { channel: channel(name) }), Err(other));
        assert_eq!(
            cluster.read("eve", ReadChannelKey { name: channel(name) }).map(|found| found.key),
            Ok(channel("plans"))
        );
    }
    for name in ["plans", "ideas", "roadmap"] {
        assert_eq!(cluster.by("ada", rename("general", name)), refused(Refusal::NameTaken(channel(name))));
    }
    cluster.by("bob", rename("plans", "plans")).expect("renamed back");
    assert_eq!(shown(&cluster), None);
    cluster.by("bob", RemoveChannel { channel: channel("plans") }).expect("removed");
    cluster.by("eve", create("ideas")).expect("the name is free");
    cluster.by("eve", numbered_channel(1)).expect("opened");
    let private = rename(numbered_channel(1).channel.as_str(), "secret");
    assert_eq!(cluster.by("eve", private), refused(Refusal::NameTaken(channel("secret"))));
}

#[test]
fn a_name_goes_to_only_one_operation_of_an_entry() {
    let mut cluster = Cluster::team(10);
    let later: [(&str, Action); 2] = [("a", create("a").into()), ("b", rich_post("b", "hi", Vec::new()).into())];
    for (name, action) in later {
        let first = cluster.operation("ada", Proof::Gateway, rename("general", name));
        let second = cluster.operation("bob", Proof::Gateway, action);
        cluster.assert_first_invalidates_second([first, second]);
    }
}

#[test]
fn a_closed_conversation_is_hidden_from_one_user_until_its_next_message() {
    let mut cluster = Cluster::team(10);
    let direct = direct(&mut cluster);
    let set = |is_closed| SetClosed { channel: direct.clone(), is_closed };
    let is_hidden = |cluster: &Cluster, name: &str| {
        let newest = cluster.read(name, ReadJoined { user: user(name) }).expect("a list")[0].conversation.newest;
        cluster.read(name, ReadClosings).expect("read").hides(&direct, newest)
    };
    cluster.by("bob", set(true)).expect("closed");
    assert_eq!(cluster.changes()[0].only_for(), Some(&user("bob")));
    assert_eq!([is_hidden(&cluster, "bob"), is_hidden(&cluster, "eve")], [true, false]);
    cluster.by("eve", rich_post(direct.as_str(), "hi", Vec::new())).expect("posted");
    assert!(!is_hidden(&cluster, "bob"));
    for is_closed in [true, false] {
        cluster.by("bob", set(is_closed)).expect("set");
        assert_eq!(is_hidden(&cluster, "bob"), is_closed);
    }
    assert_eq!(cluster.by("ada", set(true)), refused(Refusal::ChannelNotFound(direct.clone())));
    let public = SetClosed { channel: channel("general"), is_closed: true };
    assert_eq!(cluster.by("bob", public), refused(Refusal::NotDirect(channel("general"))));
}

#[test]
fn a_restored_channel_does_not_pass_the_limit_of_a_members_list() {
    let mut cluster = Cluster::team(10);
    let add_bob = |cluster: &mut Cluster, name: &str| {
        cluster.by("eve", create(name)).expect("created");
        for member in ["eve", "bob"] {
            cluster.by("eve", AddMember { channel: channel(name), member: user(member) }).expect("added");
        }
    };
    add_bob(&mut cluster, "removed");
    cluster.by("eve", RemoveChannel { channel: channel("removed") }).expect("removed");
    (0..super::memberships::ADDED_MAX).for_each(|number| add_bob(&mut cluster, &format!("c{number}")));
    cluster.by("eve", create("removed")).expect("restored");
    let count = |name| cluster.read(name, ReadJoined { user: user(name) }).expect("a list").len();
    assert_eq!([count("bob"), count("eve") - 1], [super::memberships::ADDED_MAX; 2]);
}

#[test]
fn the_creator_of_a_public_channel_removes_a_member_from_version_14_on() {
    for (version, outcome) in [(13, Err(Refusal::AdminNeeded)), (14, Ok(()))] {
        let mut cluster = Cluster::team(version);
        cluster.by("bob", create("plans")).expect("created");
        for name in ["bob", "eve"] {
            cluster.by(name, AddMember { channel: channel("plans"), member: user(name) }).expect("joined");
        }

        let remove = |name| RemoveMember { channel: channel("plans"), member: user(name) };
        assert_eq!(cluster.by("eve", remove("bob")), refused(Refusal::AdminNeeded));
        assert_eq!(cluster.by("bob", remove("eve")).map(drop), outcome);
    }
}
