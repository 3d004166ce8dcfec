//! Tests of the attributes of conversations.

use crate::events::Subjects;
use crate::testing::prelude::*;

fn purpose() -> Option<Purpose> {
    Some(Purpose::new("Plan releases").expect("a purpose"))
}

fn set_purpose(channel: &ChannelName, purpose: Option<Purpose>) -> SetChannelAttribute {
    SetChannelAttribute { channel: channel.clone(), attribute: ChannelAttribute::Purpose(purpose).into() }
}

fn in_event(cluster: &Cluster) -> Option<Purpose> {
    let subject = Subjects::of(&cluster.disk).read(&cluster.events[0]).expect("reads").expect("a subject");
    subject.channel().expect("a channel").attributes.purpose
}

fn listed(cluster: &Cluster) -> Vec<Option<Purpose>> {
    let page = cluster.read("bob", ReadChannels { limit: 10, after: None }).expect("a page");
    page.channels.into_iter().map(|channel| channel.attributes.purpose).collect()
}

#[test]
fn an_admin_sets_a_purpose_and_every_read_of_the_channel_shows_it() {
    let (mut cluster, general) = (Cluster::team(10), channel("general"));
    cluster.by("bob", create("random")).expect("created");
    cluster.by("bob", AddMember { channel: general.clone(), member: user("bob") }).expect("joined");
    let topic = Topic::new("Today").ok();
    let change = ChannelChange::Topic(topic.clone()).into();
    cluster.by("ada", ChangeChannel { channel: general.clone(), change }).expect("changed");
    assert_eq!(cluster.by("bob", set_purpose(&general, purpose())), refused(Refusal::AdminNeeded));
    cluster.by("ada", set_purpose(&general, purpose())).expect("set");
    assert_eq!(cluster.changes(), [Change::ChannelEdited { channel: general.clone(), edit: ChannelEdit::Purpose }]);

    let one = cluster.read("bob", ReadChannel { channel: general.clone() }).expect("a channel");
    assert_eq!(one.details.and_then(|details| details.topic), topic, "both wrappers arrive");
    let joined = cluster.read("bob", ReadJoined { user: user("bob") }).expect("a list").remove(0);
    let exported = export::list(&cluster.disk, false).expect("reads").remove(0);
    for shown in [one.attributes.purpose, joined.attributes.purpose, exported.attributes.purpose, in_event(&cluster)] {
        assert_eq!(shown, purpose());
    }
    assert_eq!(listed(&cluster), [purpose(), None]);

    cluster.by("ada", set_purpose(&general, purpose())).expect("set again");
    assert_eq!(cluster.changes(), [], "nothing has changed");
    cluster.by("ada", set_purpose(&general, None)).expect("removed");
    cluster.by("ada", ChangeChannel { channel: general, change: ChannelChange::Topic(None).into() }).expect("removed");
    assert_eq!((listed(&cluster), cluster.count(b'C')), (vec![None, None], 0));
}

/// A former member may still get the event.
#[test]
fn only_members_set_or_see_the_purpose_of_a_private_channel() {
    let (mut cluster, secret) = (Cluster::team(10), numbered_channel(1).channel);
    cluster.by("eve", numbered_channel(1)).expect("opened");
    assert_eq!(cluster.by("ada", set_purpose(&secret, purpose())), refused(Refusal::ChannelNotFound(secret.clone())));
    cluster.by("eve", AddMember { channel: secret.clone(), member: user("ada") }).expect("added");
    cluster.by("ada", set_purpose(&secret, purpose())).expect("set");
    assert_eq!(in_event(&cluster), None);
    assert_eq!(cluster.read("bob", ReadChannel { channel: secret }).expect("a channel").attributes.purpose, purpose());
}

#[test]
fn a_removed_channel_comes_back_without_its_purpose() {
    let (mut cluster, typo) = (Cluster::team(10), channel("typo"));
    cluster.by("ada", create("typo")).expect("created");
    cluster.by("ada", set_purpose(&typo, purpose())).expect("set");
    let remove = cluster.operation("ada", Proof::Gateway, RemoveChannel { channel: typo.clone() });
    let late = cluster.operation("ada", Proof::Gateway, set_purpose(&typo, purpose()));
    assert_eq!(cluster.run(cluster.at, vec![remove, late])[1], Outcome::Aborted);
    cluster.by("bob", create("typo")).expect("created again");
    assert_eq!(listed(&cluster), [None, None]);
}

#[test]
fn a_purpose_is_one_line_of_limited_length() {
    let longest = "\u{1f600}".repeat(PURPOSE_CHARS_MAX);
    let is_valid = [longest.as_str(), &format!("{longest}x"), "", "two\nlines"].map(|text| Purpose::new(text).is_ok());
    assert_eq!(is_valid, [true, false, false, false]);
}
