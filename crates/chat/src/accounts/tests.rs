//! Tests of accounts, password links and the audit log.

use crate::testing::prelude::*;

fn replace_password(number: u8) -> SetPassword {
    SetPassword { old: password(number), password: password(0) }
}

impl Cluster {
    fn last_audit(&self) -> AccountChange {
        self.read("ada", ReadAudit { limit: 1, before: None }).expect("a page").entries.remove(0).change
    }
}

#[test]
fn rights_a_link_sets_a_password_only_in_the_operation_that_names_it() {
    let mut cluster = Cluster::open();
    cluster.add("ada", false, 1);
    cluster.signed_in("bob", false, 2);
    let (link, browser) = (Proof::Token(token(1)), Proof::Token(token(2)));
    assert_eq!(cluster.try_it("ada", link, replace_password(1)), refused(Refusal::Unauthenticated));
    assert_eq!(cluster.try_it("ada", link, use_link(2)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.try_it("bob", browser, use_link(2)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.try_it("bob", browser, replace_password(102)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.try_it("ada", Proof::Gateway, use_link(1)), refused(Refusal::TokenTooWeak));
    cluster.done("bob", Proof::Gateway, replace_password(102));
}

#[test]
fn rights_a_link_has_no_effect_behind_an_operation_that_uses_or_replaces_it() {
    let link = Proof::Token(token(1));
    let replace = CreatePasswordLink { user: user("bob"), link: token(2).into() };
    let earlier: [(_, _, Action); 2] =
        [("bob", link, use_link(1).into()), ("operator", Proof::Operator, replace.into())];
    for (by, proof, action) in earlier {
        let mut cluster = Cluster::open();
        cluster.add("bob", false, 1);
        let both = [cluster.operation(by, proof, action), cluster.operation("bob", link, use_link(1))];
        cluster.assert_first_invalidates_second(both);
    }
}

#[test]
fn rights_an_old_password_cannot_undo_a_reset() {
    let mut cluster = Cluster::open();
    cluster.signed_in("bob", false, 1);
    cluster.done("operator", Proof::Operator, CreatePasswordLink { user: user("bob"), link: token(2).into() });
    let reset = cluster.operation("bob", Proof::Token(token(2)), use_link(2));
    let change = cluster.operation("bob", Proof::Gateway, replace_password(101));
    cluster.assert_first_invalidates_second([reset, change]);
    assert_eq!(cluster.try_it("bob", Proof::Gateway, replace_password(101)), refused(Refusal::Unauthenticated));
    cluster.done("bob", Proof::Gateway, replace_password(2));
}

#[test]
fn rights_the_last_admin_stays() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    let disable = |name: &str| DisableUser { user: user(name) };
    let proof = Proof::Token(token(1));
    assert_eq!(cluster.try_it("ada", proof, disable("ada")), refused(Refusal::LastAdmin(user("ada"))));
    assert_eq!(cluster.try_it("ada", proof, disable("eve")), refused(Refusal::UserNotFound(user("eve"))));
    cluster.signed_in("bob", true, 2);
    // Both are valid alone. Together, the second one has no effect.
    let both = ["ada", "bob"].map(|name| cluster.operation("ada", proof, disable(name)));
    cluster.assert_first_invalidates_second(both);
    let taken = AddUser { user: user("bob"), is_admin: false, link: token(9).into() };
    assert_eq!(cluster.try_it("bob", Proof::Token(token(2)), taken), refused(Refusal::UserExists(user("bob"))));
}

/// Both operations are valid alone. Otherwise an admin who repeats the second one could never be removed.
#[test]
fn rights_an_admin_cannot_undo_a_removal_that_is_in_flight() {
    let role = |is_admin| ChangeUser { user: user("bob"), change: UserChange::Admin(is_admin).into() }.into();
    let link = CreatePasswordLink { user: user("bob"), link: token(9).into() }.into();
    let cases: [(Action, Action); 2] = [(role(false), role(true)), (DisableUser { user: user("bob") }.into(), link)];
    for (removal, undo) in cases {
        let mut cluster = Cluster::open();
        cluster.signed_in("ada", true, 1);
        cluster.signed_in("bob", true, 2);
        let both = [("ada", 1, removal), ("bob", 2, undo)];
        let both = both.map(|(by, number, action)| cluster.operation(by, Proof::Token(token(number)), action));
        cluster.assert_first_invalidates_second(both);
    }
}

#[test]
fn rights_users_choose_their_display_names_and_admins_choose_admins() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    cluster.signed_in("bob", false, 2);
    let (ada, bob) = (Proof::Token(token(1)), Proof::Token(token(2)));
    let change = |name: &str, change: UserChange| ChangeUser { user: user(name), change: change.into() };
    let named = || UserChange::DisplayName(Some(Label::new("Боб").expect("a name")));
    cluster.done("bob", bob, change("bob", named()));
    for refusal in [change("ada", named()), change("bob", UserChange::Admin(true))] {
        assert_eq!(cluster.try_it("bob", bob, refusal), refused(Refusal::AdminNeeded));
    }
    let ends = || change("ada", UserChange::Admin(false));
    assert_eq!(cluster.try_it("ada", ada, ends()), refused(Refusal::LastAdmin(user("ada"))));
    cluster.done("ada", ada, change("bob", UserChange::Admin(true)));
    cluster.done("ada", ada, ends());
    let list = Query::By(
        Caller { user: user("bob"), proof: bob },
        Box::new(Query::Accounts(ReadAccounts { limit: 10, after: None })),
    );
    let Ok(Found::Accounts { accounts, .. }) = cluster.ask(list) else { panic!("no list") };
    let shown = |account: &Account| (account.is_admin, account.display_name.as_ref().map(ToString::to_string));
    assert_eq!(accounts.iter().map(shown).collect::<Vec<_>>(), [(false, None), (true, Some("Боб".to_owned()))]);
}

#[test]
fn rights_admins_read_the_audit_trail() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    cluster.signed_in("bob", false, 2);
    let trail = |name: &str, number: u8| {
        let caller = Caller { user: user(name), proof: Proof::Token(token(number)) };
        Query::By(caller, Box::new(Query::Audit(ReadAudit { limit: 3, before: None })))
    };
    assert_eq!(cluster.ask(trail("bob", 2)), Err(Refusal::AdminNeeded));
    let Ok(Found::Audit { entries, has_more }) = cluster.ask(trail("ada", 1)) else { panic!("no trail") };
    let names: Vec<_> = entries.iter().map(|entry| (entry.number, entry.change.name())).collect();
    assert_eq!((names, has_more), (vec![(6, "signed_in"), (5, "password_set"), (4, "user_added")], true));
}

#[test]
fn the_links_of_an_admin_end_with_the_role() {
    let demote = Action::from(ChangeUser { user: user("ada"), change: UserChange::Admin(false).into() });
    for end in [demote, DisableUser { user: user("ada") }.into()] {
        for (version, is_valid) in [(9, true), (10, false)] {
            let mut cluster = Cluster::team(version);
            cluster.signed_in("root", true, 4);
            cluster.by("ada", CreatePasswordLink { user: user("bob"), link: token(50).into() }).expect("a link");
            cluster.by("ada", AddUser { user: user("new"), is_admin: true, link: token(51).into() }).expect("a link");
            cluster.by("ada", CreatePasswordLink { user: user("eve"), link: token(52).into() }).expect("a link");
            cluster.by("root", CreatePasswordLink { user: user("eve"), link: token(53).into() }).expect("a later link");
            cluster.operate(end.clone());
            let valid =
                [50, 51, 53, 2].map(|number| cluster.ask(Query::Token(ReadToken { hash: token(number) })).is_ok());
            assert_eq!(valid, [is_valid, is_valid, true, true], "version {version}: {end:?}");
        }
    }
}

#[test]
fn no_new_account_is_named_operator() {
    let add = AddUser { user: user("operator"), is_admin: false, link: token(50).into() };
    assert!(Cluster::team(9).by("ada", add.clone()).is_ok());
    assert_eq!(Cluster::team(10).by("ada", add), refused(Refusal::HandleReserved(user("operator"))));
}

#[test]
fn the_audit_trail_has_the_acts_of_operators() {
    let mut cluster = Cluster::team(10);
    cluster.keep_for(1);
    let (general, retention_us) = (channel("general"), Some(DAY_US));
    assert_eq!(cluster.last_audit(), AccountChange::RetentionSet { channel: general, retention_us });
    cluster.by("eve", numbered_channel(1)).expect("opened");
    cluster.operate(AddMemberAsOperator { channel: numbered_channel(1).channel, member: user("ada") });
    assert_eq!(
        cluster.last_audit(),
        AccountChange::Admitted { user: user("ada"), channel: numbered_channel(1).channel }
    );
    assert_eq!(cluster.by("ada", RecordAct { act: Act::Backup.into() }), refused(Refusal::AdminNeeded));
}

#[test]
fn a_restore_ends_sessions_and_links_but_not_the_tokens_of_programs() {
    let mut cluster = Cluster::team(10);
    cluster.add("new", false, 50);
    let kind = TokenKind::Webhook { channel: channel("general") }.into();
    cluster.operate(CreateToken { user: user("bob"), token: token(51).into(), kind });
    cluster.operate(RecordAct { act: Act::Restore.into() });
    assert_eq!(
        [1, 50, 51].map(|number| cluster.ask(Query::Token(ReadToken { hash: token(number) })).is_ok()),
        [false, false, true]
    );
    assert_eq!(cluster.last_audit(), AccountChange::Reported(Act::Restore));
}

#[test]
fn new_entries_do_not_push_young_ones_out_of_the_audit_trail() {
    let mut cluster = Cluster::team(10);
    let first = |cluster: &Cluster| match cluster.read_by("ada", Query::Audit(ReadAudit { limit: 10, before: Some(4) }))
    {
        Ok(Found::Audit { entries, .. }) => entries.last().map(|entry| entry.number),
        other => panic!("{other:?}"),
    };
    let act = RecordAct { act: Act::Backup.into() };
    let flood = (0..100_000).map(|_| Request::claimed("operator", act.clone()));
    cluster.run(cluster.at + 1, flood.collect());
    assert_eq!(first(&cluster), Some(1));
    cluster.at += 366 * DAY_US;
    cluster.operate(act);
    assert_eq!(first(&cluster), Some(3), "old entries go, two at a time");
}
