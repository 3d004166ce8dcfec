//! The rule of a restore, on stores in memory. `alerts/tests/restores.rs` has on call, and `tests/cluster` whole restores.

mod histories;

use super::{AccessRecord, AccountDifference, RestoredStore, is_same_team};
use crate::channels::conversations;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;

fn is_member(cluster: &Cluster, channel: &ChannelName, name: &str) -> bool {
    conversations::is_member(&Overlay::new(&cluster.disk), channel, &user(name)).expect("reads")
}

fn set_attribute(cluster: &mut Cluster, attribute: AccountAttribute) {
    cluster.operate(SetAccountAttribute { user: user("bob"), attribute: attribute.into() });
}

#[test]
fn an_email_address_and_the_end_of_a_guest_stay_while_a_title_returns() {
    let title = |text| Some(Label::new(text).expect("a title"));
    let mut cluster = Cluster::team(14);
    set_attribute(&mut cluster, AccountAttribute::Title(title("Monday")));
    let backup = cluster.backup();

    let address = EmailAddress::new("bob@example.org").expect("an address");
    cluster.operate(ChangeEmail { user: user("bob"), change: EmailChange::Assign(address.clone()).into() });
    cluster.operate(make_guest("bob", &["general"], Some(1 << 50)));
    set_attribute(&mut cluster, AccountAttribute::Title(title("Tuesday")));
    cluster.restore(&backup);

    let attributes = export::own_profile(&cluster.disk, &user("bob")).expect("reads").expect("bob").attributes;
    assert_eq!((attributes.title, attributes.email), (title("Monday"), Some(address)));
    let timers = cluster.read("operator", ReadTimers { after: None }).expect("reads");
    assert!(timers.iter().any(|timer| timer.task == Task::EndAccess(user("bob"))), "{timers:?}");
}

#[test]
fn a_new_channel_outlasts_a_restore_only_if_a_program_posts_to_it() {
    let mut cluster = Cluster::team(14);
    let backup = cluster.backup();
    for name in ["builds", "chatter", "deploys"] {
        cluster.by("bob", create(name)).expect("created");
    }
    let attribute = AccountAttribute::Kind(Some(AccountKind::Bot)).into();
    cluster.operate(SetAccountAttribute { user: user("eve"), attribute });
    cluster.by("eve", AddMember { channel: channel("deploys"), member: user("eve") }).expect("added");
    let kind = TokenKind::Webhook { channel: channel("builds") }.into();
    cluster.operate(CreateToken { user: user("bob"), token: token(21).into(), kind });
    cluster.restore(&backup);

    let names = export::list(&cluster.disk, false).expect("reads").into_iter().map(|listed| listed.channel.name);
    assert_eq!(Vec::from_iter(names), [channel("builds"), channel("deploys"), channel("general")]);
    assert!(cluster.try_it("bob", Proof::Token(token(21)), rich_post("builds", "passed", Vec::new())).is_ok());
}

#[test]
fn a_channel_that_the_newest_data_lack_gets_its_members_from_earlier_data() {
    let mut cluster = Cluster::team(14);
    let monday = cluster.backup();
    let private = numbered_channel(1).channel;
    cluster.by("eve", numbered_channel(1)).expect("opened");
    let mut tuesday = cluster.backup();
    cluster.by("bob", RemoveMember { channel: private.clone(), member: user("bob") }).expect("left");

    let earlier = cluster.access_record();
    cluster.restore(&monday);
    let restored = RestoredStore { kv: &tuesday.disk, version: 14, now: Timestamp(cluster.at) };
    let (writes, _) = restored.keep_access(&[earlier], &cluster.access_record()).expect("reads");
    tuesday.disk.write(writes);
    assert_eq!(["bob", "eve"].map(|name| is_member(&tuesday, &private, name)), [false, true]);
}

#[test]
fn the_accounts_on_which_two_histories_disagree_are_disabled() {
    let mut backup = Cluster::team(14);
    let mut cluster = backup.backup();
    backup.signed_in("kim", false, 4);
    backup.signed_in("lea", false, 5);
    backup.by("eve", numbered_channel(1)).expect("opened");
    backup.by("eve", AddMember { channel: numbered_channel(1).channel, member: user("kim") }).expect("added");
    backup.operate(make_guest("lea", &[], None));
    backup.operate(DisableUser { user: user("eve") });

    cluster.at = backup.at;
    cluster.signed_in("kim", false, 6);
    let differences = cluster.restore(&backup);

    let disputed = ["eve", "kim", "lea"].map(|name| (AccountDifference::Disputed, user(name)));
    assert_eq!(Vec::from_iter(differences.accounts), disputed);
    assert!(!cluster.reads("kim", Proof::Token(token(6))) && !cluster.reads("eve", Proof::Token(token(3))));
    assert_eq!(profile(&cluster, "lea").attributes.reach, Some(Reach::Guest), "a new link must not open all channels");
}

#[test]
fn two_teams_with_the_same_names_are_told_apart() {
    let team = Cluster::team(14);
    let mut other = Cluster::of_version(14);
    other.at += 1;
    other.signed_in("ada", true, 1);

    assert_eq!(is_same_team(&team.disk, team.access_record().kv()), Ok(true));
    assert_eq!(is_same_team(&team.disk, other.access_record().kv()), Ok(false));
}

#[test]
fn the_digest_follows_each_end_of_access_but_no_post_and_no_use_of_a_token() {
    let mut cluster = Cluster::team(14);
    cluster.by("eve", numbered_channel(1)).expect("opened");
    let digest = |cluster: &Cluster| cluster.read("operator", ReadAccessDigest).expect("reads");
    let first = digest(&cluster);

    cluster.by("bob", rich_post("general", "hello", Vec::new())).expect("posted");
    cluster.done("eve", Proof::Token(token(3)), RecordTokenUse { token: token(3).into() });
    assert_eq!(digest(&cluster), first);

    cluster.by("bob", RemoveMember { channel: numbered_channel(1).channel, member: user("bob") }).expect("left");
    assert_ne!(digest(&cluster), first);
}

#[test]
fn the_pages_of_an_access_record_have_the_digest_of_the_store_and_no_message() {
    let mut cluster = Cluster::team(14);
    cluster.by("ada", rich_post("general", "the secret plan", Vec::new())).expect("posted");
    for number in 0..3_000 {
        let link = TokenHash(*blake3::hash(&u32::to_le_bytes(number)).as_bytes()).into();
        cluster.operate(AddUser { user: user(&format!("person{number}")), is_admin: false, link });
    }

    let mut record = AccessRecord::empty(14, Timestamp(cluster.at));
    let mut pages = 0;
    while record.add(cluster.read("operator", record.next_page()).expect("reads")) {
        pages += 1;
    }

    assert!(pages > 1, "{pages} pages");
    assert_eq!(record.digest().ok(), cluster.read("operator", ReadAccessDigest).expect("reads"));
    let bytes = postcard::to_vec(&record).expect("encodes");
    assert!(!String::from_utf8_lossy(&bytes).contains("the secret plan"));
}
