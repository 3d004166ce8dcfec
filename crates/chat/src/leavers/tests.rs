//! Removals, the timers of guests, and the accounts of bots.

use crate::testing::prelude::*;

#[test]
fn a_guests_timer_fires_once_and_only_a_new_date_allows_a_link() {
    let mut cluster = Cluster::team(11);
    let fire = |at| FireTimer { timer: Timer { due_at: Timestamp(at), task: Task::EndAccess(user("eve")) }.into() };
    let link = || CreatePasswordLink { user: user("eve"), link: token(9).into() };
    cluster.by("ada", make_guest("eve", &[], Some(500))).expect("a guest");
    cluster.by("ada", make_guest("eve", &[], Some(900))).expect("extended");
    assert_eq!(cluster.try_it("operator", Proof::Operator, fire(500)), refused(Refusal::LeaseLost));
    let both = [fire(900), fire(900)].map(|fire| cluster.operation("operator", Proof::Operator, fire));
    cluster.assert_first_invalidates_second(both);
    assert!(profile(&cluster, "eve").account.is_disabled);
    assert_eq!(cluster.by("ada", link()), refused(PeopleRefusal::AccessEnded(user("eve")).into()));
    cluster.by("ada", make_guest("eve", &[], None)).expect("no end");
    cluster.by("ada", link()).expect("a link");
}

#[test]
fn a_removal_ends_the_role_from_version_11_on_and_names_the_known_secrets() {
    for version in [10, 11] {
        let mut cluster = Cluster::team(version);
        cluster.by("ada", ChangeUser { user: user("bob"), change: UserChange::Admin(true).into() }).expect("an admin");
        let create = CreateToken { user: user("eve"), token: token(9).into(), kind: program(Scope::All).into() };
        cluster.by("bob", create).expect("a token");
        cluster.by("ada", DisableUser { user: user("bob") }).expect("removed");
        assert_eq!(profile(&cluster, "bob").account.is_admin, version == 10);
        let secrets = cluster.read("ada", ReadLeaving { user: user("bob") }).expect("a list").secrets;
        assert_eq!(secrets.len(), usize::from(version == 11));
    }
}

#[test]
fn a_bot_gets_no_address() {
    let mut cluster = Cluster::team(11);
    let attribute = AccountAttribute::Kind(Some(AccountKind::Bot)).into();
    cluster.operate(SetAccountAttribute { user: user("eve"), attribute });
    let change = EmailChange::Assign(EmailAddress::new("eve@example.org").expect("an address")).into();
    let assigned = cluster.try_it("operator", Proof::Operator, ChangeEmail { user: user("eve"), change });
    assert_eq!(assigned, refused(PeopleRefusal::NoPerson(user("eve")).into()));
}
