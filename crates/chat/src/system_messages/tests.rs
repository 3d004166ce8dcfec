//! The changes of a channel that leave a system message, and its readers.

use super::SystemChange::{self, MadePrivate, MembersAdded, MembersRemoved, TopicChanged};
use crate::testing::prelude::*;

/// The change, its actor and its members, the oldest first.
fn lines(cluster: &Cluster, reader: &str) -> Result<Vec<(SystemChange, String)>, Refusal> {
    let page = cluster.read(reader, ReadSystemMessages { channel: channel("general"), limit: 100, before: None })?;
    let names = |one: &SystemMessage| Vec::from_iter(one.by.iter().chain(&one.members).map(UserName::as_str)).join(" ");
    Ok(page.messages.iter().rev().map(|one| (one.change, names(one))).collect())
}

fn adding(name: &str) -> AddMember {
    AddMember { channel: channel("general"), member: user(name) }
}

/// Ada has joined, and has added and removed Bob.
fn with_changes() -> Cluster {
    let mut cluster = Cluster::team(14);
    cluster.by("ada", adding("ada")).expect("joined");
    cluster.by("ada", adding("bob")).expect("added");
    cluster.by("ada", RemoveMember { channel: channel("general"), member: user("bob") }).expect("removed");
    cluster
}

#[test]
fn changes_of_members_topic_and_privacy_are_listed_apart_from_the_history() {
    let mut cluster = with_changes();
    let history_before = cluster.read_by("ada", history("general", page(9)));
    let change = ChannelChange::Topic(Topic::new("Plans").ok()).into();
    cluster.by("ada", ChangeChannel { channel: channel("general"), change }).expect("changed");
    cluster.by("ada", crate::ops::MakePrivate { channel: channel("general") }).expect("made private");

    let expected = [
        (MembersAdded, "ada ada"),
        (MembersAdded, "ada bob"),
        (MembersRemoved, "ada bob"),
        (TopicChanged, "ada"),
        (MadePrivate, "ada"),
    ];
    assert_eq!(lines(&cluster, "ada"), Ok(expected.map(|(change, names)| (change, names.to_owned())).to_vec()));
    assert_eq!(cluster.read_by("ada", history("general", page(9))), history_before);
    assert_eq!(lines(&cluster, "bob"), Err(Refusal::ChannelNotFound(channel("general"))));
}

#[test]
fn a_guest_reads_nothing_about_former_members() {
    let mut cluster = with_changes();
    cluster.by("ada", make_guest("eve", &["general"], None)).expect("a guest");
    let seen = lines(&cluster, "eve").expect("a page");
    assert_eq!(seen, [(MembersAdded, "ada ada".to_owned()), (MembersAdded, "ada eve".to_owned())]);
}

#[test]
fn system_messages_expire_with_the_messages_of_their_channel() {
    let mut cluster = with_changes();
    let change = ChannelChange::Retention(Some(1)).into();
    cluster.operate(ChangeChannel { channel: channel("general"), change });
    cluster.operate(ExpireAt { channel: channel("general"), now: Timestamp(u64::MAX) });
    assert_eq!(lines(&cluster, "ada"), Ok(Vec::new()));
}

#[test]
fn version_13_writes_none() {
    let mut cluster = Cluster::team(13);
    cluster.by("ada", adding("ada")).expect("joined");
    cluster.upgrade(14);
    assert_eq!(lines(&cluster, "ada"), Ok(Vec::new()));
}
