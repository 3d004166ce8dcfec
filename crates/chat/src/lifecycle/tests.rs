//! Tests of the access to a channel after it is made private, deleted, restored or erased.

use crate::request::reach::{Granted, Reader};
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;

fn sales() -> ChannelName {
    channel("sales")
}

/// Bob has created `sales` and is its only member. His message there mentions eve, who has starred it.
fn with_sales() -> (Cluster, Timestamp) {
    let mut cluster = Cluster::team(14);
    cluster.by("bob", create("sales")).expect("created");
    cluster.by("bob", AddMember { channel: sales(), member: user("bob") }).expect("joined");

    let post = rich_post("sales", "the offer for @eve", vec![PostPart::Mentions(vec![user("eve")])]);
    let id = cluster.by("bob", post).expect("posted").message().expect("a message").id;
    cluster.by("eve", Star { id }).expect("starred");
    (cluster, id)
}

fn make_private(cluster: &mut Cluster) {
    cluster.by("bob", MakePrivate { channel: sales() }).expect("made private");
}

fn delete(cluster: &mut Cluster) {
    cluster.by("ada", DeleteChannel { channel: sales() }).expect("deleted");
}

fn rename(cluster: &mut Cluster, name: &str) {
    let attribute = ChannelAttribute::Name(Some(channel(name))).into();
    cluster.by("bob", SetChannelAttribute { channel: sales(), attribute }).expect("renamed");
}

fn add_webhook(cluster: &mut Cluster, account: &str) {
    let kind = TokenKind::Webhook { channel: sales() }.into();
    cluster.operate(CreateToken { user: user(account), token: token(50).into(), kind });
}

/// The reads that show something of `sales` to this user.
fn showing(cluster: &Cluster, name: &str, id: Timestamp) -> Vec<&'static str> {
    let window = Window { skip: 0, limit: 10 };
    let reads: [(&str, Query); 7] = [
        ("history", history("sales", page(10))),
        ("message", ReadMessage { id }.into()),
        ("search", ReadSearch { terms: vec![Term::Words("offer".into())], page: page(10) }.into()),
        ("inbox", ReadSummary { user: user(name) }.into()),
        ("list", ReadChannels { limit: 10, after: None }.into()),
        ("directory", FindChannels { words: None, names: None, is_archived: None, user: user(name), window }.into()),
        ("own list", ReadJoined { user: user(name) }.into()),
    ];
    let shows = |query| cluster.read_by(name, query).is_ok_and(|found| format!("{found:?}").contains("sales"));
    reads.into_iter().filter_map(|(what, query)| shows(query).then_some(what)).collect()
}

#[test]
fn a_channel_that_is_made_private_stays_with_its_members_and_vanishes_for_everybody_else() {
    let (mut cluster, id) = with_sales();
    assert_eq!(showing(&cluster, "eve", id), ["history", "message", "search", "inbox", "list", "directory"]);

    make_private(&mut cluster);

    assert_eq!(showing(&cluster, "eve", id), [""; 0]);
    assert_eq!(showing(&cluster, "ada", id), [""; 0], "an admin has no exception");
    assert_eq!(showing(&cluster, "bob", id), ["history", "message", "search", "own list"]);
    let described = cluster.read("bob", ReadChannel { channel: sales() }).expect("a channel");
    assert!(sales().is_private(&described.attributes));
}

#[test]
fn an_outsider_cannot_write_to_a_channel_that_was_made_private() {
    let (mut cluster, id) = with_sales();
    let post = || Post { channel: sales(), text: text("hello"), create_channel: true };
    cluster.by("eve", post()).expect("the hints now allow this post");

    make_private(&mut cluster);

    let missing = refused(Refusal::ChannelNotFound(sales()));
    assert_eq!(cluster.by("eve", post()), missing);
    assert_eq!(cluster.by("eve", AddMember { channel: sales(), member: user("eve") }), missing);
    assert_eq!(cluster.by("eve", Unstar { id }), refused(Refusal::MessageNotFound(id)));
    assert_eq!(cluster.by("eve", create("sales")), refused(Refusal::NameTaken(sales())));
    let validated_earlier = cluster.operation("eve", Proof::Gateway, post());
    assert_eq!(cluster.run(cluster.at, vec![validated_earlier]), [Outcome::Aborted]);
}

#[test]
fn a_further_name_of_a_private_channel_resolves_only_for_its_members() {
    let (mut cluster, _) = with_sales();
    make_private(&mut cluster);
    rename(&mut cluster, "layoffs");

    let name = channel("layoffs");
    let refusal = |by| cluster.read(by, ReadChannel { channel: name.clone() }).err();
    assert_eq!(refusal("bob"), Some(Refusal::OtherName { name: name.clone(), key: sales() }));
    assert_eq!(refusal("eve"), Some(Refusal::ChannelNotFound(name.clone())));
}

#[test]
fn only_the_creator_or_an_admin_makes_a_channel_private_and_becomes_a_member() {
    let (mut cluster, id) = with_sales();
    assert_eq!(cluster.by("eve", MakePrivate { channel: sales() }), refused(Refusal::AdminNeeded));

    cluster.by("ada", MakePrivate { channel: sales() }).expect("made private");
    assert!(showing(&cluster, "ada", id).contains(&"history"));
}

#[test]
fn a_grant_for_public_channels_does_not_cover_one_that_was_made_private() {
    let (mut cluster, _) = with_sales();
    make_private(&mut cluster);

    let sees = |granted| Reader::Assistant(&user("bob"), granted).may_see(&Overlay::new(&cluster.disk), &sales());
    assert_eq!([sees(&Granted::Public), sees(&Granted::All)], [Ok(false), Ok(true)]);
}

#[test]
fn a_webhook_keeps_posting_but_gives_no_outsider_access() {
    let (mut cluster, _) = with_sales();
    let mut other = cluster.backup();
    cluster.add("webhook", false, 60);
    add_webhook(&mut cluster, "webhook");
    make_private(&mut cluster);
    assert!(cluster.try_it("webhook", Proof::Token(token(50)), rich_post("sales", "paid", Vec::new())).is_ok());
    let in_public = cluster.try_it("webhook", Proof::Token(token(50)), rich_post("general", "paid", Vec::new()));
    assert_eq!(in_public, refused(Refusal::TokenTooWeak));

    add_webhook(&mut other, "eve");
    let in_use = Refusal::ChannelInUse(ChannelUse::WebhookOfOutsider(user("eve")));
    assert_eq!(other.by("bob", MakePrivate { channel: sales() }), refused(in_use));
}

#[test]
fn a_default_channel_is_neither_made_private_nor_deleted() {
    let set_default = |cluster: &mut Cluster, is_of_team: bool| {
        if is_of_team {
            cluster.operate(ChangeTeam { change: TeamChange::DefaultChannels(vec![sales()]).into() });
            ChannelUse::TeamDefault
        } else {
            cluster.operate(add_group("sellers"));
            cluster.operate(change_group("sellers", GroupChange::Channels(vec![sales()])));
            ChannelUse::GroupDefault(user("sellers"))
        }
    };

    for is_of_team in [true, false] {
        let (mut cluster, _) = with_sales();
        let in_use = refused(Refusal::ChannelInUse(set_default(&mut cluster, is_of_team)));
        assert_eq!(cluster.by("ada", MakePrivate { channel: sales() }), in_use);
        assert_eq!(cluster.by("ada", DeleteChannel { channel: sales() }), in_use);
    }
}

#[test]
fn exports_count_a_channel_that_was_made_private_as_private_and_leave_a_deleted_one_out() {
    let (mut cluster, _) = with_sales();
    let has_sales = |cluster: &Cluster| {
        let lists = [false, true].map(|is_private| crate::export::list(&cluster.disk, is_private).expect("reads"));
        lists.map(|listed| listed.iter().any(|one| one.channel.name == sales()))
    };

    cluster.by("ada", MakePrivate { channel: sales() }).expect("made private");
    assert_eq!(has_sales(&cluster), [false, true]);
    delete(&mut cluster);
    assert_eq!(has_sales(&cluster), [false, false]);
}

#[test]
fn a_deleted_channel_vanishes_for_everybody_and_returns_as_it_was() {
    let (mut cluster, id) = with_sales();
    let shown = |cluster: &Cluster| ["ada", "bob", "eve"].map(|name| showing(cluster, name, id));
    let before = shown(&cluster);
    assert_eq!(cluster.by("bob", DeleteChannel { channel: sales() }), refused(Refusal::AdminNeeded));

    delete(&mut cluster);
    assert_eq!(shown(&cluster), [[""; 0]; 3].map(Vec::from));
    assert_eq!(cluster.by("bob", rich_post("sales", "hello", Vec::new())), refused(Refusal::ChannelNotFound(sales())));

    cluster.by("ada", RestoreChannel { channel: sales() }).expect("restored");
    assert_eq!(shown(&cluster), before);
}

#[test]
fn a_deleted_channel_keeps_all_its_names() {
    let (mut cluster, _) = with_sales();
    rename(&mut cluster, "deals");
    delete(&mut cluster);

    for name in ["sales", "deals"] {
        assert_eq!(cluster.by("eve", create(name)), refused(Refusal::NameOfDeletedChannel(channel(name))));
        let attribute = ChannelAttribute::Name(Some(channel(name))).into();
        let renamed = cluster.by("ada", SetChannelAttribute { channel: channel("general"), attribute });
        assert_eq!(renamed, refused(Refusal::NameTaken(channel(name))));
    }
}

#[test]
fn an_admin_neither_deletes_nor_lists_a_private_channel_of_others() {
    let (mut cluster, _) = with_sales();
    make_private(&mut cluster);
    let missing = refused(Refusal::ChannelNotFound(sales()));
    assert_eq!(cluster.by("ada", DeleteChannel { channel: sales() }), missing);

    cluster.operate(DeleteChannel { channel: sales() });
    assert_eq!(cluster.by("ada", RestoreChannel { channel: sales() }), missing);
    assert_eq!(["ada", "operator"].map(|by| cluster.read(by, ReadDeletedChannels).expect("a list").len()), [0, 1]);
}

#[test]
fn after_30_days_a_deleted_channel_is_erased_with_its_webhooks() {
    let (mut cluster, _) = with_sales();
    add_webhook(&mut cluster, "bob");
    delete(&mut cluster);
    let due = |cluster: &Cluster| cluster.read("operator", ReadDue { now: Timestamp(cluster.at) }).expect("a list");

    cluster.at += 30 * DAY_US - MINUTE_US;
    assert_eq!(due(&cluster), []);
    cluster.at += 2 * MINUTE_US;
    assert_eq!(due(&cluster), [sales()]);
    cluster.operate(ExpireAt { channel: sales(), now: Timestamp(cluster.at) });

    assert_eq!(due(&cluster), []);
    assert!(cluster.disk.0.values().all(|value| !value.windows(5).any(|bytes| bytes == b"offer")));
    assert_eq!(cluster.read("operator", ReadWebhooks { limit: 10, before: None }), Ok(Vec::new()));
    assert_eq!(cluster.by("ada", RestoreChannel { channel: sales() }), refused(Refusal::ChannelNotFound(sales())));
}

#[test]
fn a_large_channel_is_erased_in_steps_and_is_not_restored_in_part() {
    let (mut cluster, _) = with_sales();
    for _ in 0..15 {
        cluster.at += 1_000;
        cluster.run(cluster.at, vec![posting("bob", "sales", "more"); 100]);
    }
    cluster.at += 1_000;
    delete(&mut cluster);

    cluster.operate(EraseChannel { channel: sales() });
    assert_eq!(cluster.by("ada", RestoreChannel { channel: sales() }), refused(Refusal::ChannelNotFound(sales())));
    assert_eq!(cluster.read("operator", ReadDue { now: Timestamp(cluster.at) }), Ok(vec![sales()]));

    cluster.operate(EraseChannel { channel: sales() });
    assert_eq!(cluster.read("operator", ReadDeletedChannels), Ok(Vec::new()));
    assert_eq!(cluster.count(b'm'), 1, "only the block of `general` is left");
}

#[test]
fn a_new_channel_inherits_nothing_from_an_erased_one_of_its_name() {
    let (mut cluster, _) = with_sales();
    rename(&mut cluster, "deals");
    let old_event = cluster.events.last().expect("an event").clone();
    cluster.operate(DeleteChannel { channel: sales() });
    cluster.operate(EraseChannel { channel: sales() });

    cluster.by("eve", create("sales")).expect("created");

    let found = cluster.read("ada", ReadChannel { channel: sales() }).expect("it is public");
    assert_eq!((found.channel.created_by, found.attributes), (user("eve"), ChannelAttributes::default()));
    assert_eq!(
        cluster.read("ada", ReadMembers { channel: sales(), limit: 10, after: None }).expect("a page").members,
        []
    );
    assert!(cluster.by("eve", create("deals")).is_ok());
    let restrictions = cluster.read("ada", ReadRestrictions { known: None }).expect("an answer").expect("the list");
    assert!(!restrictions.allow_event(&old_event, true));
}

#[test]
fn the_key_of_a_private_channel_never_goes_to_another_one() {
    let (mut cluster, _) = with_sales();
    rename(&mut cluster, "deals");
    make_private(&mut cluster);
    cluster.operate(DeleteChannel { channel: sales() });
    cluster.operate(EraseChannel { channel: sales() });

    assert_eq!(cluster.by("bob", create("sales")), refused(Refusal::NameTaken(sales())));
    let attribute = ChannelAttribute::Name(Some(sales())).into();
    let renamed = cluster.by("ada", SetChannelAttribute { channel: channel("general"), attribute });
    assert_eq!(renamed, refused(Refusal::NameTaken(sales())));
    assert!(cluster.by("bob", create("deals")).is_ok(), "its further names are free");
}

#[test]
fn a_backup_brings_a_deleted_channel_back_but_never_makes_a_private_one_public() {
    let (mut cluster, id) = with_sales();
    cluster.by("eve", AddMember { channel: sales(), member: user("eve") }).expect("joined");
    let backup = cluster.backup();
    make_private(&mut cluster);
    cluster.by("bob", RemoveMember { channel: sales(), member: user("eve") }).expect("removed");
    cluster.operate(DeleteChannel { channel: sales() });

    cluster.restore(&backup);

    assert!(showing(&cluster, "bob", id).contains(&"history"));
    assert_eq!(showing(&cluster, "eve", id), [""; 0]);
}

#[test]
fn a_backup_does_not_delete_a_channel_again_that_was_restored_since() {
    let (mut cluster, id) = with_sales();
    delete(&mut cluster);
    let backup = cluster.backup();
    cluster.by("ada", RestoreChannel { channel: sales() }).expect("restored");

    cluster.restore(&backup);
    assert!(showing(&cluster, "bob", id).contains(&"history"));
}

#[test]
fn operators_list_channels_that_were_made_private_among_the_other_private_ones() {
    let (mut cluster, _) = with_sales();
    make_private(&mut cluster);
    cluster.by("bob", create("2027")).expect("created");
    cluster.by("bob", MakePrivate { channel: channel("2027") }).expect("made private");
    cluster.by("bob", numbered_channel(1)).expect("opened");

    let listed = cluster.read("operator", ReadPrivateChannels { after: None }).expect("a list");
    let keys = Vec::from_iter(listed.into_iter().map(|one| one.conversation.channel.name));
    assert_eq!(keys, [channel("2027"), numbered_channel(1).channel, sales()]);
}
