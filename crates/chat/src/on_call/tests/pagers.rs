//! Tests of the devices that ring, and of the settings.

use super::{assert_invalid, label, secret, stored_keys, timers, with_team};
use crate::testing::prelude::*;

fn of_bob(change: PagerChange) -> ChangePager {
    ChangePager { user: user("bob"), change: change.into() }
}

fn add(address: DeviceAddress) -> ChangePager {
    of_bob(PagerChange::AddDevice { name: label("phone"), address })
}

fn add_topic(number: u8) -> ChangePager {
    add(DeviceAddress::Ntfy { topic: secret(number) })
}

fn browser(session: Timestamp) -> Box<Subscribed> {
    let endpoint = PushUrl::new("https://push.example/1").expect("an address");
    Box::new(Subscribed {
        endpoint,
        public_key: secret(1),
        secret: secret(2),
        name: label("Firefox"),
        token: Some(TokenId(session)),
    })
}

fn sign_in(cluster: &mut Cluster, number: u8) -> Timestamp {
    let session = CreateToken { user: user("bob"), token: token(number).into(), kind: TokenKind::Browser.into() };
    cluster.done("bob", Proof::Gateway, session)
}

fn devices(cluster: &Cluster) -> Vec<RingDevice> {
    cluster.read("bob", ReadPagers { by: PagerBy::User(user("bob")) }).expect("the pager").remove(0).1.devices
}

fn is_found(cluster: &Cluster, by: PagerBy) -> bool {
    !cluster.read("operator", ReadPagers { by }).expect("the pagers").is_empty()
}

#[test]
fn a_browser_rings_beyond_its_session_until_it_signs_out() {
    let (mut cluster, _) = with_team();
    let first = sign_in(&mut cluster, 10);
    let id = cluster.done("bob", Proof::Gateway, add(DeviceAddress::WebPush(browser(first))));
    assert_eq!(cluster.done("bob", Proof::Gateway, add(DeviceAddress::WebPush(browser(first)))), id);

    let later = Vec::from_iter((11..70).map(|number| sign_in(&mut cluster, number)));
    assert!(!cluster.reads("bob", Proof::Token(token(10))));
    cluster.operate(RevokeToken { user: user("bob"), id: TokenId(later[50]) });
    assert_eq!(devices(&cluster).len(), 1);

    cluster.by("bob", add(DeviceAddress::WebPush(browser(later[51])))).expect("subscribed again");
    cluster.operate(RevokeToken { user: user("bob"), id: TokenId(later[51]) });
    assert!(devices(&cluster).is_empty());
}

#[test]
fn a_new_password_ends_topics_and_the_calendar() {
    let (mut cluster, _) = with_team();
    cluster.by("bob", add_topic(1)).expect("added");
    cluster.by("bob", of_bob(PagerChange::Calendar(Some(secret(2))))).expect("set");
    let lookups = [PagerBy::Topics(vec![secret(9), secret(1)]), PagerBy::Calendar(secret(2))];
    assert_eq!(lookups.clone().map(|by| is_found(&cluster, by)), [true; 2]);

    cluster.by("bob", SetPassword { old: password(102), password: password(7) }).expect("changed");
    cluster.by("bob", add_topic(3)).expect("added");
    assert_eq!(lookups.map(|by| is_found(&cluster, by)), [false; 2]);

    cluster.operate(DisableUser { user: user("bob") });
    assert!(!is_found(&cluster, PagerBy::Topics(vec![secret(3)])));
    cluster.operate(EraseProfile { user: user("bob") });
    assert_eq!(stored_keys(&cluster, b"Son-call\0"), 3, "only the team, its group and the key of rings stay");
}

#[test]
fn only_the_owner_adds_and_reads_devices_and_none_is_evicted() {
    assert_invalid(Cluster::team(12).by("bob", add_topic(0)), "no on-call team");
    let (mut cluster, _) = with_team();
    assert_eq!(cluster.by("ada", add_topic(0)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.read("ada", ReadPagers { by: PagerBy::User(user("bob")) }), Err(Refusal::AdminNeeded));

    for number in 0..10 {
        cluster.by("bob", add_topic(number)).expect("added");
    }
    assert_invalid(cluster.by("bob", add_topic(10)), "10 devices");
    assert_invalid(cluster.by("eve", ChangePager { user: user("eve"), ..add_topic(0) }), "in use");

    assert_eq!(cluster.by("eve", of_bob(PagerChange::RemoveAll)), refused(Refusal::AdminNeeded));
    cluster.by("ada", of_bob(PagerChange::RemoveAll)).expect("removed");
    assert!(devices(&cluster).is_empty());
    assert_eq!(stored_keys(&cluster, b"Son-call\0topic\0"), 0);
}

#[test]
fn only_a_reset_of_the_second_factor_removes_the_devices() {
    let (mut cluster, _) = with_team();
    cluster.by("bob", add_topic(0)).expect("added");
    let of_factor = |change: FactorChange| ChangeFactor { user: user("bob"), change: change.into() };

    for (name, change, left) in [("bob", FactorChange::Remove, 1), ("ada", FactorChange::Reset, 0)] {
        let factor = Factor::new(Concealed([7; 20]), 10, Vec::new());
        cluster.done("bob", Proof::Gateway, of_factor(FactorChange::Add { factor, kept: None }));
        cluster.done(name, Proof::Gateway, of_factor(change));
        assert_eq!(devices(&cluster).len(), left);
    }
}

#[test]
fn a_device_keeps_its_last_trouble_and_its_newest_receipts() {
    let (mut cluster, _) = with_team();
    let device = cluster.done("bob", Proof::Gateway, add(DeviceAddress::Pushover { key: secret(1) }));
    let at = Timestamp(5);
    let mut note = |news| {
        cluster.operate(NoteOnCall {
            note: OnCallNote::Device { user: user("bob"), device: RingDeviceId(device), at, news }.into(),
        });
        devices(&cluster).remove(0)
    };

    assert_eq!(note(DeviceUpdate::Failed("ä".repeat(400))).trouble, Some((at, "ä".repeat(300))));
    for number in 0..25 {
        assert_eq!(note(DeviceUpdate::Rang { receipt: Some((AlertId(at), number.to_string())) }).trouble, None);
    }

    let after = note(DeviceUpdate::ReceiptEnded("5".into()));
    assert_eq!((after.receipts.len(), after.receipts[0].1.as_str()), (19, "6"));
    assert!(after.counts() && !note(DeviceUpdate::Gone).counts());
}

#[test]
fn the_list_of_ntfy_servers_has_a_limit() {
    let (mut cluster, _) = with_team();
    let list = |count: usize| {
        let servers = (0..count).map(|number| format!("https://ntfy{number}.example")).collect();
        ChangeOnCallSettings { change: OnCallSetting::NtfyServers(servers).into() }
    };

    cluster.by("ada", list(NTFY_SERVERS_MAX)).expect("set");
    assert_invalid(cluster.by("ada", list(NTFY_SERVERS_MAX + 1)), "20 ntfy servers");
}

#[test]
fn another_address_of_pushover_ends_the_token_and_a_monthly_test_has_one_timer() {
    let (mut cluster, _) = with_team();
    let mut set = |change: OnCallSetting| {
        cluster.by("ada", ChangeOnCallSettings { change: change.into() }).expect("set");
        cluster.read("operator", ReadOnCallSetup).expect("the setup").settings.pushover_token
    };

    set(OnCallSetting::Pushover(Some(secret(1))));
    assert_eq!(set(OnCallSetting::PushoverUrl(None)), Some(secret(1)));
    assert_eq!(set(OnCallSetting::PushoverUrl(Some("https://other.example".into()))), None);

    set(OnCallSetting::MonthlyTest(Some(Timestamp(1))));
    set(OnCallSetting::MonthlyTest(Some(Timestamp(2))));
    assert_eq!(timers(&cluster), [AlertTimer { due_at: Timestamp(2), task: AlertTask::MonthlyTest }]);
}
