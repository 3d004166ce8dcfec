//! Matches and removals by the company's directory.

use crate::testing::prelude::*;

fn list(cluster: &mut Cluster, id: &str, login: &str, address: &str, is_active: bool) -> String {
    let address = EmailAddress::new(address).ok();
    let person = Person { id: id.into(), login: login.into(), address, is_active, ..Person::default() };
    let changes = vec![PersonChange::List { person, wish: user(login), is_guest: false }];
    cluster.operate(ChangePeople { source: Source::Ldap, changes });
    let found = export::read(&cluster.disk, &ReadListings::WithId(Source::Ldap, id.into())).expect("reads");
    found.expect("an answer")[0].user.to_string()
}

#[test]
fn a_person_is_matched_by_the_id_then_by_a_confirmed_address_and_never_by_the_name() {
    let mut cluster = Cluster::team(11);
    let change = EmailChange::Assign(EmailAddress::new("bob@example.org").expect("an address")).into();
    cluster.operate(ChangeEmail { user: user("bob"), change });
    assert_eq!(list(&mut cluster, "1", "eve", "eve@example.org", true), "eve2");
    assert_eq!(list(&mut cluster, "2", "robert", "Bob@example.org", true), "bob");
    assert_eq!(list(&mut cluster, "2", "rob", "rob@example.org", true), "bob");
    assert_eq!(list(&mut cluster, "3", "thief", "rob@example.org", true), "thief");
    assert_eq!(profile(&cluster, "thief").attributes.email, None);
}

#[test]
fn two_people_swap_their_addresses_one_after_the_other() {
    let mut cluster = Cluster::team(11);
    for (name, address) in [("kim", "kim@x.org"), ("lea", "lea@x.org"), ("kim", "Lea@x.org"), ("lea", "kim@x.org")] {
        list(&mut cluster, name, name, address, true);
    }
    let addresses = ["kim", "lea"].map(|name| profile(&cluster, name).attributes.email);
    assert_eq!(addresses, ["Lea@x.org", "kim@x.org"].map(|address| EmailAddress::new(address).ok()));
}

#[test]
fn neither_an_admin_nor_the_directory_undoes_the_removal_of_the_other() {
    let mut cluster = Cluster::team(11);
    let sync = |cluster: &mut Cluster, is_active| {
        list(cluster, "1", "kim", "kim@example.org", is_active);
        !profile(cluster, "kim").account.is_disabled
    };
    assert!(sync(&mut cluster, true) && !sync(&mut cluster, false));
    let link = CreatePasswordLink { user: user("kim"), link: token(9).into() };
    assert_eq!(cluster.by("ada", link), refused(PeopleRefusal::Managed(user("kim")).into()));
    assert!(sync(&mut cluster, true) && profile(&cluster, "kim").attributes.email.is_some());
    cluster.by("ada", DisableUser { user: user("kim") }).expect("blocked");
    assert!(!sync(&mut cluster, true));
    cluster.by("ada", UnblockUser { user: user("kim") }).expect("unblocked");
    assert!(!profile(&cluster, "kim").account.is_disabled);
}

#[test]
fn a_block_outlasts_a_pause_of_the_directory_and_no_erasure_ends_it() {
    let mut cluster = Cluster::team(11);
    list(&mut cluster, "1", "kim", "kim@example.org", true);
    cluster.by("ada", DisableUser { user: user("kim") }).expect("blocked");
    let erased = cluster.try_it("operator", Proof::Operator, EraseProfile { user: user("kim") });
    assert_eq!(erased, refused(PeopleRefusal::Managed(user("kim")).into()));
    cluster.operate(ChangePeople { source: Source::Ldap, changes: vec![PersonChange::Release(user("kim"))] });
    assert_eq!(list(&mut cluster, "1", "kim", "kim@example.org", true), "kim");
    assert!(profile(&cluster, "kim").account.is_disabled);
}

#[test]
fn the_index_of_a_shared_id_outlasts_a_block_and_ends_with_the_listing() {
    let sharers = |cluster: &Cluster, after: Option<&str>| {
        let read = ReadListings::Sharing(Source::Ldap, "anna".into(), after.map(user));
        export::read(&cluster.disk, &read).expect("reads").expect("an answer").len()
    };
    let mut cluster = Cluster::team(11);
    list(&mut cluster, "anna\0kim", "kim", "kim@example.org", true);
    assert_eq!(sharers(&cluster, None), 0, "version 11 has no such key");

    cluster.upgrade(12);
    list(&mut cluster, "anna\0lea", "lea", "lea@example.org", true);
    cluster.by("ada", DisableUser { user: user("lea") }).expect("blocked");
    assert_eq!([None, Some("lea")].map(|after| sharers(&cluster, after)), [1, 0]);

    let person = Person { id: "other".into(), login: "lea".into(), ..Person::default() };
    let update = PersonChange::Update { person, user: user("lea"), is_guest: false, replaces: String::new() };
    cluster.operate(ChangePeople { source: Source::Ldap, changes: vec![update] });
    assert_eq!(sharers(&cluster, None), 0);
}
