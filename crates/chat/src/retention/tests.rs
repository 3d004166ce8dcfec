//! Tests of retention: old messages go, and no reference to them remains.

use crate::testing::prelude::*;

impl Cluster {
    fn texts(&self) -> Vec<String> {
        let page = self.read("ada", ReadHistory { channel: channel("general"), page: page(100) }).expect("a page");
        page.messages.iter().map(|message| message.text.to_owned()).collect()
    }
}

#[test]
fn retention_keeps_young_messages_after_a_clock_was_ahead() {
    let mut cluster = Cluster::team(10);
    cluster.keep_for(30);
    let today = 40 * DAY_US;
    cluster.at = today;
    cluster.by("ada", rich_post("general", "of today", Vec::new())).expect("posted");
    cluster.at = today + 60 * DAY_US;
    cluster.by("ada", rich_post("random", "with a wrong clock", Vec::new())).expect("posted");
    cluster
        .by("ada", rich_post("general", "after it", vec![PostPart::PostedAt(Timestamp(today + 1))]))
        .expect("posted");
    cluster.expire_at(today + 2);
    assert_eq!(cluster.texts(), ["after it", "of today"]);
    let later = today + 31 * DAY_US;
    assert_eq!(
        cluster.read_by("operator", Query::Due(ReadDue { now: Timestamp(later) })),
        Ok(Found::ChannelsToExpire(vec![channel("general")]))
    );
    cluster.expire_at(later);
    assert!(cluster.texts().is_empty(), "a message expires by its time of posting, not by its id");
}

#[test]
fn retention_keeps_a_message_that_was_posted_while_the_clock_was_behind() {
    let (mut cluster, today) = (Cluster::team(10), 100 * DAY_US);
    cluster.keep_for(30);
    cluster.at = today;
    let wrong = PostPart::PostedAt(Timestamp(today - 60 * DAY_US));
    cluster.by("ada", rich_post("general", "of today", vec![wrong])).expect("posted");
    for (days, kept) in [(1, 1), (31, 0)] {
        cluster.at = today + days * DAY_US;
        cluster.expire_at(cluster.at);
        assert_eq!(cluster.texts().len(), kept);
    }
}

#[test]
fn retention_does_not_believe_a_gateway_whose_clock_is_ahead() {
    let mut cluster = Cluster::team(10);
    cluster.keep_for(30);
    cluster.expire_at(100 * DAY_US);
    assert_eq!(cluster.texts(), ["hello"]);
}

#[test]
fn retention_removes_the_mentions_of_a_message() {
    for (version, left) in [(9, 1), (10, 0)] {
        let mut cluster = Cluster::team(version);
        cluster.keep_for(1);
        cluster.by("ada", rich_post("general", "@bob", vec![PostPart::Mentions(vec![user("bob")])])).expect("posted");
        assert_eq!(cluster.count(b'M'), 1);
        cluster.at += 2 * DAY_US;
        cluster.operate(Expire { channel: channel("general") });
        assert_eq!((cluster.count(b'M'), cluster.count(b'Q')), (left, 0), "version {version}");
    }
}

#[test]
fn retention_removes_old_messages_and_everything_that_refers_to_them() {
    let mut cluster = Cluster::open();
    // One entry posts to two channels.
    let posts = ["general", "random"].map(|to| Request::claimed("ada", rich_post(to, "old @bob", Vec::new())));
    cluster.at += 10;
    let old = cluster.at;
    cluster.run(old, posts.to_vec());
    let repeated = posts[0].clone();
    cluster.try_it("bob", Proof::Claimed, Star { id: Timestamp(old) }).expect("starred");
    cluster.at += KEPT_US;
    let reply = PostPart::Reply { to: Timestamp(old), is_shown: false };
    cluster.try_it("ada", Proof::Claimed, rich_post("general", "young", vec![reply.clone()])).expect("posted");
    let young = cluster.at;
    assert!(cluster.expired(young).is_empty(), "for ever is the default");
    cluster.expires();

    let history = |name| Query::History(ReadHistory { channel: channel(name), page: page(10) });
    assert_eq!((cluster.ids(history("general")).0, cluster.ids(history("random")).0), (vec![young], vec![old + 1]));
    let words = Query::Search(ReadSearch { terms: vec![Term::Words("old".into())], page: page(10) });
    assert_eq!(cluster.ids(words).0, [old + 1]);
    let user = user("bob");
    assert!(cluster.ids(Query::StarsOf(ReadStarsOf { user: user.clone(), page: page(10) })).0.is_empty());
    let mut try_it = |action| cluster.try_it("ada", Proof::Claimed, action);
    let gone = Err(Refusal::MessageNotFound(Timestamp(old)));
    assert_eq!(try_it(rich_post("general", "late", vec![reply])), gone);
    let to_reply = PostPart::Reply { to: Timestamp(young), is_shown: false };
    assert_eq!(try_it(rich_post("general", "late", vec![to_reply])), gone, "the thread has lost its first message");
    assert_eq!(cluster.repeated(&repeated), Outcome::Done(Timestamp(old)));
    assert_eq!((cluster.expired(young), cluster.expired(young + KEPT_US)), (vec![], vec![channel("general")]));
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
    let listed = cluster.ask(Query::Channels(ReadChannels { limit: 10, after: None }));
    assert!(matches!(listed, Ok(Found::Channels { .. })), "a removed channel shows no details: {listed:?}");
    by_ada(&mut cluster, rich_post("general", "old", Vec::new()).into());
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
        [RemoveChannel { channel: direct.clone() }.into(), open, rich_post(direct.as_str(), "old", Vec::new()).into()]
    {
        by_ada(&mut cluster, action);
    }
    assert_eq!(cluster.expired(cluster.at + 2 * KEPT_US), [direct]);
}
