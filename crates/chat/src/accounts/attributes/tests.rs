//! Tests of the attributes of accounts.

use crate::events::Subjects;
use crate::testing::prelude::*;

fn set_kind(name: &str, kind: Option<AccountKind>) -> SetAccountAttribute {
    SetAccountAttribute { user: user(name), attribute: AccountAttribute::Kind(kind).into() }
}

fn kinds(cluster: &Cluster, limit: u32, after: Option<&str>) -> Vec<Option<AccountKind>> {
    let page = cluster.read("eve", ReadAccounts { limit, after: after.map(user) }).expect("a page");
    page.profiles.iter().map(|profile| profile.attributes.kind).collect()
}

#[test]
fn an_admin_sets_the_kind_of_an_account_and_every_read_of_the_account_shows_it() {
    let (mut cluster, bot) = (Cluster::team(10), Some(AccountKind::Bot));
    assert_eq!(cluster.by("bob", set_kind("bob", bot)), refused(Refusal::AdminNeeded));
    assert_eq!(cluster.by("ada", set_kind("nobody", bot)), refused(Refusal::UserNotFound(user("nobody"))));
    cluster.by("ada", set_kind("bob", bot)).expect("set");
    assert_eq!(cluster.changes(), [Change::UserChanged { user: user("bob") }]);
    let subject = Subjects::of(&cluster.disk).read(&cluster.events[0]).expect("reads").expect("a subject");
    let own = cluster.read("bob", ReadAccess).expect("an answer").profile;
    assert_eq!([subject.profile(), own].map(|profile| profile.expect("a profile").attributes.kind), [bot; 2]);
    assert_eq!((kinds(&cluster, 10, None), kinds(&cluster, 1, Some("ada"))), (vec![None, bot, None], vec![bot]));

    cluster.by("ada", set_kind("bob", bot)).expect("set again");
    assert_eq!(cluster.changes(), [], "nothing has changed");
    cluster.by("ada", set_kind("bob", None)).expect("removed");
    assert_eq!((kinds(&cluster, 10, None), cluster.count(b'D')), (vec![None; 3], 0));
}

#[test]
fn keeping_guests_from_an_app_is_no_change_of_a_profile() {
    let mut cluster = Cluster::team(12);
    let attribute = AccountAttribute::RefusesGuests(Some(true)).into();
    cluster.by("ada", SetAccountAttribute { user: user("bob"), attribute }).expect("set");

    assert_eq!(cluster.changes(), [Change::PreferencesChanged { user: user("bob") }]);
}

#[test]
fn answers_without_attributes_have_no_wrapper() {
    let cluster = Cluster::team(10);
    let listed = cluster.read_by("ada", ReadAccounts { limit: 10, after: None }.into());
    assert!(matches!(listed, Ok(Found::Accounts { .. })), "{listed:?}");
    assert!(matches!(cluster.read_by("ada", ReadAccess.into()), Ok(Found::Access { account: Some(_), .. })));
}

#[test]
fn attributes_are_stored_as_a_list_of_tags() {
    let encoded = |kind| postcard::to_vec(&AccountAttributes::from_iter([AccountAttribute::Kind(kind)]));
    assert_eq!([None, Some(AccountKind::Bot)].map(encoded), [Ok(vec![0]), Ok(vec![1, 0, 1, 1])]);
}
