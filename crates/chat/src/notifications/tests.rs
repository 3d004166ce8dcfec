//! Tests of the reads for push and mail, and of the devices that they rely on.

use super::audience::{USERS_MAX, wants_missed_mail};
use crate::inbox::tests::team;
use crate::request::read::{Read, Reader};
use crate::testing::prelude::*;

impl Cluster {
    fn subscribes(&mut self, name: &str, endpoint: &str, token: Option<Timestamp>) -> Receiver {
        let (endpoint, label) = (PushUrl::new(endpoint).expect("an address"), Label::new("phone").expect("a name"));
        let (public_key, secret) = Default::default();
        let subscribed = Subscribed { endpoint, public_key, secret, name: label, token: token.map(TokenId) }.into();
        Receiver {
            user: user(name),
            device: Some(PushDeviceId(self.done(name, Proof::Gateway, AddDevice { subscribed }))),
        }
    }

    /// The texts that arrived from `since` on.
    fn notified(&self, receiver: &Receiver, since: Timestamp) -> Option<Vec<String>> {
        let read =
            ReadUndelivered { receiver: receiver.clone(), channels: Vec::new(), since, until: Timestamp(u64::MAX) };
        let missed = self.read("operator", read).expect("news")?.missed;
        Some(missed.into_iter().flat_map(|missed| missed.excerpts).map(|excerpt| excerpt.text).collect())
    }

    fn audience(&self, group: RecipientGroup, after: Option<UserName>) -> Audience {
        let read = ReadAudience { job: JobName::Push, groups: vec![(group, after)] };
        self.read("operator", read).expect("an audience").remove(0)
    }
}

#[test]
fn a_device_gets_the_newest_item_that_is_still_new_and_came_after_it() {
    let mut cluster = team(10);
    cluster.posts_text("ada", "@bob before the device");
    let (bob, start) = (cluster.subscribes("bob", "https://a", None), Timestamp(0));
    assert_eq!(cluster.notified(&bob, start), Some(Vec::new()));
    cluster.posts_text("ada", "@bob *first*");
    let second = cluster.posts_text("ada", "@channel second");
    for _ in 0..5 {
        cluster.posts_text("ada", "@here for the active");
    }
    assert_eq!(cluster.notified(&bob, start), Some(vec!["@channel second".into()]));
    cluster.by("ada", DeleteMessage { id: second }).expect("deleted");
    assert_eq!(cluster.notified(&bob, start), Some(vec!["@bob first".into()]));
    cluster.reads_general("bob", second);
    assert_eq!(cluster.notified(&bob, start), Some(Vec::new()));
}

#[test]
fn a_mention_arrives_with_the_edit_that_adds_it_and_not_with_later_edits() {
    let mut cluster = team(10);
    let (id, bob) = (cluster.posts_text("ada", "old"), cluster.subscribes("bob", "https://a", None));
    let before_edit = Timestamp(cluster.at + 1);
    cluster.edits("ada", id, "old, @bob");
    let after_edit = Timestamp(cluster.at + 1);
    cluster.edits("ada", id, "new, @bob");
    assert_eq!(cluster.notified(&bob, before_edit), Some(vec!["new, @bob".into()]));
    assert_eq!(cluster.notified(&bob, after_edit), Some(Vec::new()));
}

#[test]
fn a_device_ends_with_its_token_and_a_user_has_few() {
    let mut cluster = team(10);
    let create = CreateToken { user: user("bob"), token: token(40).into(), kind: TokenKind::Browser.into() };
    let id = cluster.done("bob", Proof::Gateway, create);
    let bob = cluster.subscribes("bob", "https://a", Some(id));
    assert!(cluster.notified(&bob, id).is_some());
    cluster.by("bob", RevokeToken { user: user("bob"), id: TokenId(id) }).expect("revoked");
    assert_eq!(cluster.notified(&bob, id), None);
    for number in 0..2 * DEVICES_MAX + 4 {
        cluster.subscribes("bob", &format!("https://{}", number / 2), None);
    }
    let devices = cluster.read("bob", ReadDevices { user: user("bob") }).expect("devices");
    assert_eq!((devices.len(), devices[0].subscribed.endpoint.as_str()), (DEVICES_MAX, "https://2"));
    assert_eq!(cluster.read("eve", ReadDevices { user: user("bob") }), Err(Refusal::AdminNeeded));
}

#[test]
fn the_account_of_webhooks_wants_no_mail_whatever_its_attributes_say() {
    let wants = |name: &str| {
        let account = Account {
            user: user(name),
            added_at: Timestamp(1),
            is_admin: false,
            is_disabled: false,
            has_password: true,
            display_name: None,
            seen_at: None,
        };
        let email = EmailAddress::new("somebody@example.org").ok();
        let attributes = AccountAttributes { kind: Some(AccountKind::Person), email, ..Default::default() };
        wants_missed_mail(&Profile { account, attributes })
    };
    assert!(wants("bob"));
    assert!(!wants("webhook"));
}

#[test]
fn each_group_has_its_receivers_and_a_large_one_has_pages() {
    let (mut cluster, general) = (team(10), channel("general"));
    let [bob, eve] = ["bob", "eve"].map(|name| cluster.subscribes(name, "https://a", None));
    let id = cluster.posts_text("bob", "@eve");
    cluster.replies("ada", id, "yes");
    cluster.chooses("bob", Level::All);
    let receivers = |cluster: &Cluster, group| cluster.audience(group, None).receivers;
    assert_eq!(receivers(&cluster, RecipientGroup::Named(general.clone(), id)), std::slice::from_ref(&eve));
    assert_eq!(receivers(&cluster, RecipientGroup::Listeners(general.clone())), std::slice::from_ref(&bob));
    assert_eq!(receivers(&cluster, RecipientGroup::Followers(general.clone(), id)), [bob.clone(), eve.clone()]);
    cluster.chooses("bob", Level::Mute);
    assert_eq!(receivers(&cluster, RecipientGroup::Listeners(general.clone())), []);
    for number in 0..USERS_MAX {
        cluster.add(&format!("c{number}"), false, 100 + number as u8);
    }
    let first = cluster.audience(RecipientGroup::Everybody, None);
    assert_eq!(first.receivers, [bob]);
    assert_eq!(cluster.audience(RecipientGroup::Everybody, first.next), Audience { receivers: vec![eve], next: None });
}

#[test]
fn an_excerpt_takes_only_the_beginning_of_a_long_text() {
    let mut cluster = team(10);
    let bob = cluster.subscribes("bob", "https://a", None);
    let link = format!("<https://example.org/{}|é> ", "x".repeat(200));
    cluster.posts_text("ada", &format!("{} @bob", link.repeat(100)));
    let text = cluster.notified(&bob, Timestamp(0)).expect("a device").remove(0);
    assert!(text.ends_with('…') && text.matches('é').count() < 10, "{text}");
}

#[test]
fn a_guests_date_ends_the_pushes_without_its_timer() {
    const END: u64 = 1 << 50;
    let mut cluster = Cluster::team(11);
    let access = GuestAccess { ends_at: Some(Timestamp(END)), channels: None };
    cluster.operate(SetReach { user: user("bob"), change: ReachChange::Guest(access).into() });
    let receiver = cluster.subscribes("bob", "https://a", None);

    let read = ReadUndelivered { receiver, channels: Vec::new(), since: Timestamp(0), until: Timestamp(END) };
    let is_told = |now| {
        let kv = cluster.disk.at(Timestamp(now));
        read.answer(&crate::Overlay::new(&kv), Reader::Unrestricted).expect("reads").is_some()
    };
    assert_eq!([END - 1, END].map(is_told), [true, false]);
}

#[test]
fn a_pause_of_single_sign_on_stops_the_pushes_and_keeps_the_device() {
    let mut cluster = Cluster::team(14);
    cluster.operate(crate::sign_in::tests::provider("first"));
    cluster.operate(SignOn { visitor: crate::sign_in::tests::visitor(1, "kim").into() });
    let session = CreateToken { user: user("kim"), token: token(21).into(), kind: TokenKind::Browser.into() };
    let session = cluster.done("kim", Proof::Gateway, session);
    let receiver = cluster.subscribes("kim", "https://push.example/1", Some(session));

    let record = |verdict: ProviderVerdict| RecordProviderVerdict { user: user("kim"), verdict: verdict.into() };
    let follows = cluster.operate(record(ProviderVerdict::SignedIn { refresh_token: None }));
    assert!(cluster.notified(&receiver, Timestamp(0)).is_some());

    cluster.operate(record(ProviderVerdict::Refused { follows }));
    assert_eq!(cluster.notified(&receiver, Timestamp(0)), None);
    let devices = cluster.read("operator", ReadAllDevices { after: None }).expect("reads");
    assert!(devices[0].token.is_some(), "the job would remove a device whose session is gone");
}
