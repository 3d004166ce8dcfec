//! Tests of channels, private conversations and their members.

use super::memberships::ADDED_MAX;
use crate::testing::prelude::*;

const ALL: Page = Page { limit: 100, before: None, after: None, ascending: true };

/// Ada, an admin, with bob and eve, in a cluster with accounts. Ada and bob are in a private channel.
fn with_private_channel() -> (Cluster, ChannelName) {
    let mut cluster = Cluster::open();
    for (number, name) in [(1, "ada"), (2, "bob"), (3, "eve")] {
        cluster.signed_in(name, name == "ada", number);
    }
    let secret = ChannelName::of_private([7; 20]);
    let open = opening(&secret, &["ada", "bob"]);
    assert_eq!(cluster.try_it("ada", browser("ada"), open.clone()), refused(Refusal::ClusterOpen));
    cluster.done("operator", Proof::Operator, CloseCluster {});
    let opened = cluster.try_it("ada", browser("ada"), open);
    assert!(matches!(opened, Ok(Outcome::Channel { created: true, .. })), "{opened:?}");
    (cluster, secret)
}

fn browser(name: &str) -> Proof {
    Proof::Token(token(match name {
        "ada" => 1,
        "bob" => 2,
        _ => 3,
    }))
}

fn post(channel: &ChannelName, text: &str) -> Post {
    Post { channel: channel.clone(), text: Text::new(text).expect("a text"), create_channel: true }
}

fn opening(channel: &ChannelName, members: &[&str]) -> OpenConversation {
    let title = (!channel.is_direct()).then(|| Label::new("Plans").expect("a title"));
    let opening = Opening { title, members: members.iter().map(|name| user(name)).collect() };
    OpenConversation { channel: channel.clone(), opening: opening.into() }
}

impl Cluster {
    fn asks(&self, name: &str, query: Query) -> Result<Found, Refusal> {
        self.ask(Query::By(Caller { user: user(name), proof: browser(name) }, Box::new(query)))
    }

    fn posts(&mut self, name: &str, channel: &ChannelName, text: &str) -> Result<Timestamp, Refusal> {
        let outcome = self.try_it(name, browser(name), post(channel, text))?;
        Ok(outcome.message().map(|message| message.id).expect("a message"))
    }
}

#[test]
fn rights_to_others_a_private_conversation_does_not_exist() {
    let (mut cluster, secret) = with_private_channel();
    let id = cluster.posts("bob", &secret, "hush").expect("posted");
    cluster.try_it("bob", browser("bob"), Star { id }).expect("starred");
    let nowhere = ChannelName::of_private([8; 20]);
    let queries = |channel: &ChannelName, id: Timestamp| {
        [
            Query::History(ReadHistory { channel: channel.clone(), page: ALL }),
            Query::Stars(ReadStars { channel: channel.clone(), user: None, page: ALL }),
            Query::Channel(ReadChannel { channel: channel.clone() }),
            Query::Members(ReadMembers { channel: channel.clone(), limit: 10, after: None }),
            Query::Message(ReadMessage { id }),
        ]
    };
    for (query, nothing) in queries(&secret, id).into_iter().zip(queries(&nowhere, Timestamp(5))) {
        assert!(cluster.asks("ada", query.clone()).is_ok(), "{query:?}");
        let told = format!("{:?}", cluster.asks("eve", query.clone()).expect_err("hidden"));
        let none = format!("{:?}", cluster.asks("eve", nothing).expect_err("not there"));
        let plain = |text: String| text.replace(secret.as_str(), nowhere.as_str()).replace(&id.0.to_string(), "5");
        assert_eq!(plain(told), none, "{query:?}");
    }
    let writes: [Action; 5] = [
        post(&secret, "me too").into(),
        Star { id }.into(),
        AddMember { channel: secret.clone(), member: user("eve") }.into(),
        RemoveMember { channel: secret.clone(), member: user("bob") }.into(),
        ChangeChannel { channel: secret.clone(), change: ChannelChange::Archived(true).into() }.into(),
    ];
    for write in writes {
        let expected = match write {
            Action::Star(_) => Refusal::MessageNotFound(id),
            _ => Refusal::ChannelNotFound(secret.clone()),
        };
        assert_eq!(cluster.try_it("eve", browser("eve"), write.clone()), refused(expected), "{write:?}");
    }
    let listed = cluster.asks("eve", Query::Channels(ReadChannels { limit: 10, after: None }));
    assert_eq!(listed, Ok(Found::Channels { channels: Vec::new(), has_more: false }));
    assert_eq!(
        cluster.asks("eve", Query::Joined(ReadJoined { user: user("eve") })),
        Ok(Found::Conversations(Vec::new()))
    );
    assert_eq!(cluster.asks("eve", Query::Joined(ReadJoined { user: user("bob") })), Err(Refusal::AdminNeeded));
    let Ok(Found::Conversations(own)) = cluster.asks("bob", Query::Joined(ReadJoined { user: user("bob") })) else {
        panic!("no list")
    };
    assert_eq!(
        (own.len(), own[0].details.title.as_ref().map(Label::as_str), own[0].newest),
        (1, Some("Plans"), Some(id))
    );
}

#[test]
fn rights_a_removed_member_loses_access_even_for_operations_in_flight() {
    let (mut cluster, secret) = with_private_channel();
    let first = cluster.operation("bob", browser("bob"), post(&secret, "mine"));
    cluster.run(cluster.at, vec![first.clone()]);
    let id = Timestamp(cluster.at);
    cluster.try_it("bob", browser("bob"), Star { id }).expect("starred");
    assert_eq!(
        cluster.try_it("bob", browser("bob"), RemoveMember { channel: secret.clone(), member: user("ada") }),
        refused(Refusal::AdminNeeded)
    );
    // All are valid when the primary looks at them. The removal comes first in the log.
    let remove =
        cluster.operation("ada", browser("ada"), RemoveMember { channel: secret.clone(), member: user("bob") });
    let late = [
        post(&secret, "late").into(),
        Action::from(Star { id }),
        AddMember { channel: secret.clone(), member: user("eve") }.into(),
    ];
    let mut together = vec![remove];
    together.extend(late.map(|action| cluster.operation("bob", browser("bob"), action)));
    let verdicts = cluster.validate(&together);
    assert!(verdicts.iter().all(Result::is_ok), "{verdicts:?}");
    cluster.at += 10;
    let outcomes = cluster.run(cluster.at, together);
    assert!(
        matches!(outcomes[0], Outcome::Done(_)) && outcomes[1..] == [const { Outcome::Aborted }; 3],
        "{outcomes:?}"
    );

    assert!(cluster.asks("bob", Query::History(ReadHistory { channel: secret.clone(), page: ALL })).is_err());
    let stars = cluster.asks("bob", Query::StarsOf(ReadStarsOf { user: user("bob"), page: ALL }));
    assert_eq!(stars, Ok(Found::MessagesAcrossChannels { messages: Vec::new(), has_more: false }));
    assert_eq!(cluster.repeated(&first), Outcome::Done(id), "the id, and no text");

    cluster.done("ada", browser("ada"), AddMember { channel: secret.clone(), member: user("bob") });
    let Ok(Found::Messages { messages, .. }) =
        cluster.asks("bob", Query::History(ReadHistory { channel: secret, page: ALL }))
    else {
        panic!("a new member sees all earlier messages")
    };
    assert_eq!(messages.len(), 1);
}

#[test]
fn rights_a_direct_conversation_is_one_for_its_members_and_keeps_them() {
    let (mut cluster, _) = with_private_channel();
    let direct = ChannelName::of_direct([3; 20]);
    for (name, is_new) in [("bob", true), ("eve", false)] {
        let opened = cluster.try_it(name, browser(name), opening(&direct, &["bob", "eve"]));
        assert!(matches!(opened, Ok(Outcome::Channel { created, .. }) if created == is_new), "{opened:?}");
    }
    let foreign = cluster.try_it("ada", browser("ada"), opening(&direct, &["bob", "eve"]));
    assert_eq!(foreign, refused(Refusal::ChannelNotFound(direct.clone())), "not even an admin joins others");
    let add = AddMember { channel: direct.clone(), member: user("ada") };
    assert_eq!(cluster.try_it("bob", browser("bob"), add), refused(Refusal::MembersFixed));
    let leave = RemoveMember { channel: direct.clone(), member: user("bob") };
    assert_eq!(cluster.try_it("bob", browser("bob"), leave), refused(Refusal::MembersFixed));
    let Ok(Found::Conversations(own)) = cluster.asks("eve", Query::Joined(ReadJoined { user: user("eve") })) else {
        panic!("no list")
    };
    assert_eq!(own[0].members, [user("bob"), user("eve")]);
}

#[test]
fn rights_nobody_posts_to_an_archived_channel() {
    let (mut cluster, _) = with_private_channel();
    let general = ChannelName::new("general").expect("a name");
    cluster.posts("bob", &general, "hi").expect("posted");
    let archive = |on| ChangeChannel { channel: general.clone(), change: ChannelChange::Archived(on).into() };
    assert_eq!(cluster.try_it("bob", browser("bob"), archive(true)), refused(Refusal::AdminNeeded));
    let on_its_way = cluster.operation("bob", browser("bob"), post(&general, "late"));
    cluster.done("ada", browser("ada"), archive(true));
    cluster.at += 10;
    assert_eq!(cluster.run(cluster.at, vec![on_its_way]), [Outcome::Aborted]);
    assert_eq!(cluster.posts("bob", &general, "x"), Err(Refusal::ChannelArchived(general.clone())));
    assert!(cluster.asks("bob", Query::History(ReadHistory { channel: general.clone(), page: ALL })).is_ok());
    cluster.done("ada", browser("ada"), archive(false));
    cluster.posts("bob", &general, "again").expect("posted");
}

#[test]
fn rights_an_operator_adds_a_member_to_a_channel_that_all_have_left() {
    let (mut cluster, secret) = with_private_channel();
    cluster.posts("ada", &secret, "still here").expect("posted");
    for name in ["ada", "bob"] {
        cluster.done(name, browser(name), RemoveMember { channel: secret.clone(), member: user(name) });
    }
    let admit = |name: &str| AddMemberAsOperator { channel: secret.clone(), member: user(name) };
    assert_eq!(cluster.try_it("ada", browser("ada"), admit("ada")), refused(Refusal::AdminNeeded));
    let unknown = cluster.try_it("operator", Proof::Operator, admit("nobody"));
    assert_eq!(unknown, refused(Refusal::UserNotFound(user("nobody"))));
    cluster.done("operator", Proof::Operator, admit("eve"));
    let history = Query::History(ReadHistory { channel: secret.clone(), page: ALL });
    assert!(
        matches!(cluster.asks("eve", history.clone()), Ok(Found::Messages { messages, .. }) if messages.len() == 1)
    );
    assert!(cluster.asks("ada", history).is_err());
}

#[test]
fn api_a_channel_is_shown_with_its_title_and_topic() {
    let (mut cluster, _) = with_private_channel();
    let (general, random) = (channel("general"), channel("random"));
    for name in [&general, &random] {
        cluster.posts("ada", name, "hi").expect("posted");
    }
    let topic = ChannelChange::Topic(Some(Topic::new("Releases").expect("a topic")));
    cluster.done("ada", browser("ada"), ChangeChannel { channel: general.clone(), change: topic.into() });
    for query in [
        Query::Channel(ReadChannel { channel: general.clone() }),
        Query::Channels(ReadChannels { limit: 10, after: None }),
    ] {
        let Ok(Found::WithDetails(_, details)) = cluster.asks("bob", query.clone()) else { panic!("{query:?}") };
        let topics: Vec<_> = details.iter().map(|(name, of)| (name, of.topic.as_ref().map(Topic::as_str))).collect();
        assert_eq!(topics, [(&general, Some("Releases"))], "{query:?}");
    }
    assert!(matches!(cluster.asks("bob", Query::Channel(ReadChannel { channel: random })), Ok(Found::Channel(_))));
}

#[test]
fn an_export_lists_more_members_than_a_page_holds() {
    let (mut cluster, secret) = with_private_channel();
    for number in 0..PAGE_MAX {
        let name = format!("user{number}");
        cluster.add(&name, false, 50);
        cluster.done("ada", browser("ada"), AddMember { channel: secret.clone(), member: user(&name) });
    }
    let listed = export::list(&cluster.disk, true).expect("readable");
    assert_eq!(listed[0].members.len(), 1_002);
}

#[test]
fn rights_a_former_member_removes_no_channel_with_a_request_that_was_on_its_way() {
    let (mut cluster, secret) = with_private_channel();
    let late = cluster.operation("ada", browser("ada"), RemoveChannel { channel: secret.clone() });
    assert_eq!(cluster.validate(std::slice::from_ref(&late)), [Ok(secret.clone())]);
    cluster.done("ada", browser("ada"), RemoveMember { channel: secret, member: user("ada") });
    assert_eq!(cluster.run(cluster.at + 1, vec![late]), [Outcome::Aborted]);
}

#[test]
fn others_cannot_add_a_user_to_ever_more_private_channels() {
    let mut cluster = Cluster::team(9);
    for number in 0..=ADDED_MAX {
        cluster.by("eve", numbered_channel(number)).expect("opened");
    }
    cluster.upgrade(10);
    let joined = |cluster: &Cluster| match cluster.read_by("bob", Query::Joined(ReadJoined { user: user("bob") })) {
        Ok(Found::Conversations(all)) => all.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!(joined(&cluster), ADDED_MAX + 1, "existing memberships stay");
    let full = refused(Refusal::TooManyConversations(user("bob")));
    assert_eq!(cluster.by("eve", numbered_channel(5_000)), full);
    let pair = OpenConversation { channel: channel("DAAAAAAAAAAAAAAAAAAAA"), ..numbered_channel(0) };
    cluster.by("eve", pair).expect("a conversation of two is always possible");
    cluster.by("bob", AddMember { channel: channel("general"), member: user("bob") }).expect("so is joining");
    cluster.by("bob", RemoveMember { channel: numbered_channel(0).channel, member: user("bob") }).expect("left");
    assert_eq!(cluster.by("eve", AddMember { channel: numbered_channel(0).channel, member: user("bob") }), full);
    cluster.by("eve", RemoveChannel { channel: numbered_channel(1).channel }).expect("removed");
    let both = [5_000, 5_001].map(|number| cluster.operation("eve", Proof::Gateway, numbered_channel(number)));
    let outcomes = cluster.run(cluster.at, both.to_vec());
    assert!(matches!(outcomes[..], [Outcome::Channel { .. }, Outcome::Aborted]), "{outcomes:?}");
    cluster.operate(AddMemberAsOperator { channel: numbered_channel(0).channel, member: user("bob") });
    assert_eq!(joined(&cluster), ADDED_MAX + 3);
}

#[test]
fn the_groups_of_one_user_do_not_bar_those_of_others() {
    let mut cluster = Cluster::team(10);
    let group = |number| {
        let channel = channel(&numbered_channel(number).channel.as_str().replacen('G', "D", 1));
        OpenConversation {
            channel,
            opening: Opening { title: None, members: ["ada", "bob", "eve"].map(user).to_vec() }.into(),
        }
    };
    for number in 0..ADDED_MAX {
        cluster.by("eve", group(number)).expect("opened");
    }
    assert_eq!(cluster.by("eve", group(5_000)), refused(Refusal::TooManyConversations(user("ada"))));
    cluster.by("ada", group(5_000)).expect("opened");
}

#[test]
fn api_channels_are_listed_by_name() {
    let mut cluster = Cluster::of_version(8);
    cluster.run(10, ["b", "a", "a-b", "c"].map(|name| Request::claimed("ada", create(name))).to_vec());
    let list = |limit, after: Option<&str>| match cluster
        .ask(Query::Channels(ReadChannels { limit, after: after.map(channel) }))
    {
        Ok(Found::Channels { channels, has_more }) => {
            (channels.iter().map(|c| c.name.to_string()).collect::<Vec<_>>().join(" "), has_more)
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(list(9, None), ("a a-b b c".into(), false));
    assert_eq!(list(2, None), ("a a-b".into(), true));
    assert_eq!(list(2, Some("a-b")), ("b c".into(), false));
    assert_eq!(list(1, Some("a")), ("a-b".into(), true));
}

#[test]
fn a_list_of_channels_has_no_removed_ones_to_skip() {
    let mut cluster = Cluster::team(10);
    let records = |cluster: &Cluster| b"cl".map(|letter| cluster.count(letter));
    let before = records(&cluster);
    let created = cluster.by("eve", create("brief")).expect("created");
    cluster.by("eve", RemoveChannel { channel: channel("brief") }).expect("removed");
    assert_eq!(records(&cluster), before);
    assert_eq!(cluster.by("eve", create("brief")), Ok(created));
}
