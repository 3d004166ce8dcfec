//! Tests of the lists that several users fill. `lockstep_gateway::limits` has the rules for them.

use crate::channels::memberships::{ADDED_MAX, RESERVE};
use crate::messages::streams::OF_AUTHOR_MAX;
use crate::reactions::NAMES_OF_USER_MAX;
use crate::testing::prelude::*;
use crate::types::refusal::Kept;

#[test]
fn a_user_who_fills_anothers_channels_leaves_a_reserve_to_each_colleague() {
    let mut cluster = Cluster::team(11);
    for number in 0..ADDED_MAX {
        cluster.by("eve", numbered_channel(number)).expect("opened");
    }
    let mut of_ada = numbered_channel(5_000);
    of_ada.opening.members = vec![user("ada"), user("bob")];
    let full = refused(Refusal::TooManyConversations(user("bob")));
    assert_eq!(cluster.by("ada", of_ada.clone()), full);

    cluster.upgrade(12);
    for number in 1..RESERVE as usize {
        cluster.by("eve", numbered_channel(ADDED_MAX + number)).expect("opened");
    }
    let channel = numbered_channel(0).channel;
    cluster.by("bob", RemoveMember { channel: channel.clone(), member: user("bob") }).expect("left");
    cluster.by("eve", AddMember { channel, member: user("bob") }).expect("the last of the reserve");

    assert_eq!(cluster.by("eve", numbered_channel(6_000)), full);
    cluster.by("ada", of_ada).expect("ada has a reserve of her own");
}

#[test]
fn one_user_leaves_names_of_reactions_to_the_others() {
    let mut cluster = Cluster::team(13);
    let posted = cluster.by("ada", rich_post("general", "vote", Vec::new())).expect("posted");
    let id = posted.message().expect("a message").id;
    let mut react = |by: &str, number: usize| {
        let name = Emoji::new(&format!("n{number}")).expect("a name");
        cluster.by(by, React { id, name, on: true, refuse_if_unchanged: false }).err()
    };

    assert!((0..NAMES_OF_USER_MAX).all(|number| react("eve", number).is_none()));
    assert_eq!(react("eve", 100), Some(Refusal::TooManyReactions(id)));
    assert_eq!([react("bob", 101), react("eve", 101)], [None, None]);
}

fn stream(cluster: &mut Cluster, by: &str) -> Result<Timestamp, Refusal> {
    let posted = cluster.by(by, rich_post("general", "so", vec![PostPart::Stream(None)]))?;
    Ok(posted.message().expect("a message").id)
}

#[test]
fn a_streamed_message_counts_for_its_author_as_long_as_its_timer_waits() {
    let mut cluster = Cluster::team(12);
    let ids = Vec::from_iter((0..OF_AUTHOR_MAX).map(|_| stream(&mut cluster, "eve").expect("begun")));
    let full = Err(Refusal::TooManyKept(Kept::Streams));
    cluster.by("eve", DeleteMessage { id: ids[0] }).expect("deleted");
    assert_eq!(stream(&mut cluster, "eve"), full);
    stream(&mut cluster, "bob").expect("bob has a share of his own");

    let timer = cluster.read("operator", ReadTimers { after: None }).expect("timers").remove(0);
    cluster.operate(FireTimer { timer: timer.into() });
    stream(&mut cluster, "eve").expect("the timer of the deleted one has gone");

    cluster.by("bob", StopMessage { id: ids[1] }).expect("stopped");
    stream(&mut cluster, "eve").expect("one has ended");
    assert_eq!(stream(&mut cluster, "eve"), full);
}
