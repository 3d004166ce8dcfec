//! Retention: old messages are removed, and no reference to them remains.

use super::accounts::Cluster;
use super::{page, user};
use crate::feed::{self, Feed, Position};
use crate::ids::{Index, Timestamp, ViewNumber};
use crate::operation::{
    Action, Caller, ChangeChannel, ChannelChange, ChannelName, CloseCluster, CreateChannel, Expire, Found,
    OpenConversation, Opening, Operation, Outcome, Post, PostPart, Proof, Query, ReadChannels, ReadExpired,
    ReadHistory, ReadSearch, ReadStarsOf, Refusal, RemoveChannel, RichPost, Star, Term, Text,
};
use crate::storage::tests::{channel, owner};
use crate::store::Verdict;

const KEPT_US: u64 = 1_000_000;

fn post(to: &str, text: &str, with: Vec<PostPart>) -> RichPost {
    RichPost {
        post: Post { channel: channel(to), text: Text::new(text).expect("a text"), create_channel: true }.into(),
        with,
    }
}

fn ids(cluster: &Cluster, asked: Query) -> Vec<u64> {
    cluster.bench.ids(asked).0
}

impl Cluster {
    pub(super) fn expired(&self, at: u64) -> Vec<ChannelName> {
        let caller = Caller { user: owner("operator", "x").user, proof: Proof::Operator };
        match self.bench.ask(Query::By(caller, Query::Expired(ReadExpired { now: Timestamp(at) }).into())) {
            Ok(Found::ChannelsToExpire(names)) => names,
            other => panic!("{other:?}"),
        }
    }

    /// Keeps the messages of `general` for a second, and removes the older ones.
    pub(super) fn expires(&mut self) {
        let change = ChannelChange::Retention(Some(KEPT_US)).into();
        self.done("operator", Proof::Operator, ChangeChannel { channel: channel("general"), change });
        self.done("operator", Proof::Operator, Expire { channel: channel("general") });
    }
}

#[test]
fn retention_removes_old_messages_and_everything_that_refers_to_them() {
    let mut cluster = Cluster::open();
    // One entry posts to two channels.
    let posts = ["general", "random"]
        .map(|to| Operation::new(owner("ada", &format!("first-{to}")), post(to, "old @bob", Vec::new())));
    cluster.at += 10;
    let old = cluster.at;
    cluster.bench.run(old, posts.to_vec());
    let repeated = posts[0].clone();
    cluster.try_it("bob", Proof::Claimed, Star { id: Timestamp(old) }).expect("starred");
    cluster.at += KEPT_US;
    let reply = PostPart::Reply { to: Timestamp(old), is_shown: false };
    cluster.try_it("ada", Proof::Claimed, post("general", "young", vec![reply.clone()])).expect("posted");
    let young = cluster.at;
    assert!(cluster.expired(young).is_empty(), "for ever is the default");
    cluster.expires();

    let history = |name| Query::History(ReadHistory { channel: channel(name), page: page(10) });
    assert_eq!((ids(&cluster, history("general")), ids(&cluster, history("random"))), (vec![young], vec![old + 1]));
    let words = Query::Search(ReadSearch { terms: vec![Term::Words("old".into())], page: page(10) });
    assert_eq!(ids(&cluster, words), [old + 1]);
    let user = owner("bob", "x").user;
    assert!(ids(&cluster, Query::StarsOf(ReadStarsOf { user: user.clone(), page: page(10) })).is_empty());
    let mut try_it = |action| cluster.try_it("ada", Proof::Claimed, action);
    let gone = Err(Refusal::MessageNotFound(Timestamp(old)).into());
    assert_eq!(try_it(post("general", "late", vec![reply])), gone);
    let to_reply = PostPart::Reply { to: Timestamp(young), is_shown: false };
    assert_eq!(try_it(post("general", "late", vec![to_reply])), gone, "the thread has lost its first message");
    let known = cluster.bench.validate(&[repeated]).remove(0);
    assert!(matches!(known, Verdict::Known(Outcome::Done(Timestamp(id)), _) if id == old), "{known:?}");
    assert_eq!((cluster.expired(young), cluster.expired(young + KEPT_US)), (vec![], vec![channel("general")]));
}

#[test]
fn retention_drops_only_the_events_of_removed_messages() {
    let mut cluster = Cluster::open();
    let begin = feed::read(&cluster.bench.disk, None, usize::MAX).expect("a feed");
    let Feed::Page(begin) = begin else { panic!("{begin:?}") };
    cluster.try_it("ada", Proof::Claimed, post("general", "old", Vec::new())).expect("posted");
    cluster.at += KEPT_US;
    cluster.try_it("ada", Proof::Claimed, post("general", "young", Vec::new())).expect("posted");
    let young = cluster.at;
    cluster.expires();
    // One event at a time: a page without any must not skip the next ones.
    let (mut after, mut told): (Position, Vec<u64>) = (begin.through, Vec::new());
    loop {
        let Feed::Page(next) = feed::read(&cluster.bench.disk, Some(after), 1).expect("a feed") else {
            panic!("a page")
        };
        told.extend(next.events.iter().map(|told| told.event.at.0));
        if next.through == after {
            break;
        }
        after = next.through;
    }
    assert_eq!(told.first(), Some(&young));
    assert_eq!(told.len(), 2, "the post, and the change of the channel: {told:?}");
    assert!(after.index > Index(0) && after.view >= ViewNumber(0));
}

/// Only an operator may end a retention period, but the creator of an empty channel may remove it.
#[test]
fn retention_outlasts_the_removal_of_an_empty_channel() {
    let mut cluster = Cluster::open();
    let by_ada = |cluster: &mut Cluster, action: Action| cluster.try_it("ada", Proof::Claimed, action).expect("done");
    for name in ["early", "general", "late"] {
        by_ada(&mut cluster, CreateChannel { channel: channel(name) }.into());
    }
    cluster.expires();
    by_ada(&mut cluster, RemoveChannel { channel: channel("general") }.into());
    let listed = cluster.bench.ask(Query::Channels(ReadChannels { limit: 10, after: None }));
    assert!(matches!(listed, Ok(Found::Channels { .. })), "a removed channel shows no details: {listed:?}");
    by_ada(&mut cluster, post("general", "old", Vec::new()).into());
    assert_eq!(cluster.expired(cluster.at + 2 * KEPT_US), [channel("general")]);
}

#[test]
fn retention_outlasts_the_removal_of_an_empty_direct_conversation() {
    let (mut cluster, direct) = (Cluster::open(), channel("DAAAAAAAAAAAAAAAAAAAA"));
    cluster.signed_in("ada", true, 1);
    cluster.done("operator", Proof::Operator, CloseCluster {});
    let by_ada = |cluster: &mut Cluster, action: Action| cluster.try_it("ada", Proof::Gateway, action).expect("done");
    let opening = Opening { title: None, members: vec![user("ada")] }.into();
    let open = Action::from(OpenConversation { channel: direct.clone(), opening });
    by_ada(&mut cluster, open.clone());
    let change = ChannelChange::Retention(Some(KEPT_US)).into();
    cluster.done("operator", Proof::Operator, ChangeChannel { channel: direct.clone(), change });
    for action in
        [RemoveChannel { channel: direct.clone() }.into(), open, post(direct.as_str(), "old", Vec::new()).into()]
    {
        by_ada(&mut cluster, action);
    }
    assert_eq!(cluster.expired(cluster.at + 2 * KEPT_US), [direct]);
}
