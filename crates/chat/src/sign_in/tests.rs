//! Tests of the rules, of the choice of an account, and of the second factor.

use crate::testing::prelude::*;
use SignInRefusal as No;

pub(crate) fn provider(issuer: &str) -> ChangeSignIn {
    provider_for(issuer, vec!["example.org".to_owned()])
}

fn provider_for(issuer: &str, domains: Vec<String>) -> ChangeSignIn {
    let (client_id, scopes, groups, groups_claim) = Default::default();
    ChangeSignIn::Provider(Some(Box::new(Provider {
        name: Label::new("Acme").expect("a name"),
        issuer: issuer.to_owned(),
        client_id,
        client_secret: Concealed(String::new()),
        scopes,
        domains,
        groups,
        groups_claim,
        allows_anyone: false,
        trusts_addresses: false,
    })))
}

/// Bob has the address of `visitor(_, "bob")`.
fn team() -> Cluster {
    let mut cluster = Cluster::team(10);
    cluster.operate(provider("first"));
    let address = EmailAddress::new("Bob@example.org").expect("an address");
    cluster.operate(ChangeEmail { user: user("bob"), change: EmailChange::Assign(address).into() });
    cluster
}

pub(crate) fn visitor(subject: u8, name: &str) -> Visitor {
    Visitor {
        issuer: "first".to_owned(),
        subject: SubjectHash([subject; 32]),
        address: EmailAddress::new(&format!("{name}@example.org")).ok(),
        is_verified: true,
        is_allowed: true,
        handle: user(name),
        name: None,
        voucher: None,
    }
}

fn reason(result: Result<Outcome, Refusal>) -> Result<(), No> {
    result.map(drop).map_err(|refusal| if let Refusal::SignIn(reason) = refusal { reason } else { panic!("{refusal}") })
}

fn sign_on(cluster: &mut Cluster, visitor: Visitor) -> Result<UserName, No> {
    let read = ReadSignIn::Subject(visitor.subject);
    reason(cluster.try_it("operator", Proof::Operator, SignOn { visitor: visitor.into() }))?;
    Ok(cluster.read("operator", read).expect("a state").account.expect("an account").user)
}

fn of_bob(change: FactorChange) -> ChangeFactor {
    ChangeFactor { user: user("bob"), change: change.into() }
}

fn protected_team() -> Cluster {
    let (mut cluster, factor) = (team(), Factor::new(Concealed([7; 20]), 10, vec![token(70)]));
    cluster.done("bob", Proof::Gateway, of_bob(FactorChange::Add { factor, kept: None }));
    cluster
}

#[test]
fn only_a_verified_address_claims_an_account_and_only_once() {
    let cluster = &mut team();
    assert_eq!(sign_on(cluster, Visitor { is_verified: false, ..visitor(1, "bob") }), Err(No::Unverified));
    assert_eq!(sign_on(cluster, Visitor { is_allowed: false, ..visitor(1, "bob") }), Err(No::NotAllowed));
    assert_eq!(sign_on(cluster, visitor(1, "bob")), Ok(user("bob")));
    assert_eq!(sign_on(cluster, visitor(1, "renamed")), Ok(user("bob")));
    assert_eq!(sign_on(cluster, visitor(2, "bob")), Err(No::AddressTaken));
    assert_eq!(sign_on(cluster, Visitor { is_allowed: false, ..visitor(1, "bob") }), Err(No::NotAllowed));
    cluster.operate(provider("second"));
    assert_eq!(sign_on(cluster, visitor(1, "bob")), Err(No::Stale));
    assert_eq!(sign_on(cluster, Visitor { issuer: "second".to_owned(), ..visitor(2, "bob") }), Ok(user("bob")));
}

fn address_of(cluster: &Cluster, name: &str) -> Option<String> {
    let profile = cluster.read(name, ReadAccess).expect("an answer").profile.expect("an account");
    profile.attributes.email.map(|address| address.as_str().trim_end_matches("@example.org").to_owned())
}

/// Ann signs in, and the provider names this address. Returns the address of her account.
fn ann_comes(cluster: &mut Cluster, visitor: Visitor) -> Option<String> {
    assert_eq!(sign_on(cluster, Visitor { handle: user("ann"), ..visitor }), Ok(user("ann")));
    address_of(cluster, "ann")
}

fn confirm(cluster: &mut Cluster, name: &str, address: &str) {
    let address = EmailAddress::new(address).expect("an address");
    for change in [
        EmailChange::Request(address.clone(), Nonce { random: [7; 16], at: Timestamp(1) }),
        EmailChange::Confirm(address),
    ] {
        cluster.operate(ChangeEmail { user: user(name), change: change.into() });
    }
}

#[test]
fn an_address_of_the_provider_follows_it_and_the_old_one_is_free() {
    let cluster = &mut team();
    cluster.upgrade(11);
    assert_eq!(ann_comes(cluster, visitor(1, "old")).as_deref(), Some("old"));
    assert_eq!(ann_comes(cluster, visitor(1, "new")).as_deref(), Some("new"));
    assert_eq!(sign_on(cluster, visitor(2, "old")), Ok(user("old")));
    assert_eq!(ann_comes(cluster, Visitor { address: None, ..visitor(1, "new") }).as_deref(), Some("new"));
    assert_eq!(ann_comes(cluster, Visitor { is_verified: false, ..visitor(1, "new") }).as_deref(), Some("new"));
    for unusable in [Visitor { is_verified: false, ..visitor(1, "other") }, visitor(1, "bob")] {
        assert_eq!(ann_comes(cluster, unusable), None, "the old address is no longer hers");
        assert_eq!(ann_comes(cluster, visitor(1, "third")).as_deref(), Some("third"));
    }
    assert_eq!(address_of(cluster, "bob").as_deref(), Some("Bob"));
}

#[test]
fn an_address_that_the_user_chose_or_removed_stays() {
    let cluster = &mut team();
    cluster.upgrade(11);
    ann_comes(cluster, visitor(1, "old"));
    confirm(cluster, "ann", "own@example.org");
    for name in ["old", "new"] {
        assert_eq!(ann_comes(cluster, visitor(1, name)).as_deref(), Some("own"));
    }
    cluster.operate(ChangeEmail { user: user("ann"), change: EmailChange::Remove.into() });
    for name in ["new", "third"] {
        assert_eq!(ann_comes(cluster, visitor(1, name)), None);
    }
}

#[test]
fn an_address_from_version_10_follows_after_the_upgrade_unless_the_user_chose_one_elsewhere() {
    let own = "ann@example.net";
    for (confirmed, expected) in [(None, "new"), (Some("old@example.org"), "new"), (Some(own), own)] {
        let cluster = &mut team();
        ann_comes(cluster, visitor(1, "old"));
        assert_eq!(ann_comes(cluster, visitor(1, "new")).as_deref(), Some("old"), "version 10 applies as it did");
        confirmed.inspect(|address| confirm(cluster, "ann", address));
        cluster.upgrade(11);
        ann_comes(cluster, Visitor { is_verified: false, ..visitor(1, "new") });
        assert_eq!(ann_comes(cluster, visitor(1, "new")).as_deref(), Some(expected));
    }
}

#[test]
fn an_address_claims_no_account_with_a_second_factor() {
    assert_eq!(sign_on(&mut protected_team(), visitor(1, "bob")), Err(No::Protected));
}

#[test]
fn a_new_account_gets_a_free_handle_and_the_default_channels() {
    let cluster = &mut team();
    cluster.operate(ChangeTeam { change: TeamChange::DefaultChannels(vec![channel("general")]).into() });
    assert_eq!(sign_on(cluster, visitor(1, "ada")), Ok(user("ada2")));
    assert!(cluster.changes().contains(&Change::MemberAdded { channel: channel("general"), member: user("ada2") }));
    assert_eq!(sign_on(cluster, visitor(2, "operator")), Ok(user("operator2")));
    assert_eq!(sign_on(cluster, Visitor { is_verified: false, ..visitor(3, "joe") }), Ok(user("joe")));
    assert_eq!(sign_on(cluster, visitor(4, "joe")), Ok(user("joe2")), "an unverified address is not stored");
}

#[test]
fn a_removed_person_comes_back_only_with_a_link() {
    let cluster = &mut team();
    assert_eq!(sign_on(cluster, visitor(1, "joe")), Ok(user("joe")));
    for (subject, name) in [(1, "joe"), (2, "bob")] {
        cluster.operate(DisableUser { user: user(name) });
        cluster.operate(CreatePasswordLink { user: user(name), link: token(9).into() });
        assert_eq!(sign_on(cluster, visitor(subject, name)), Err(No::Removed));
        assert_eq!(sign_on(cluster, Visitor { voucher: Some(token(9)), ..visitor(subject, name) }), Ok(user(name)));
        assert_eq!(sign_on(cluster, visitor(subject, name)), Ok(user(name)));
    }
}

#[test]
fn a_link_lets_one_guest_in() {
    let cluster = &mut team();
    cluster.add("guest", false, 9);
    let guest =
        |subject, link: Option<u8>| Visitor { is_allowed: false, voucher: link.map(token), ..visitor(subject, "x") };
    assert_eq!(sign_on(cluster, guest(1, Some(9))), Ok(user("guest")));
    assert_eq!(sign_on(cluster, guest(2, Some(9))), Err(No::Stale));
    assert_eq!(sign_on(cluster, guest(1, None)), Ok(user("guest")));
    cluster.add("other", false, 8);
    assert_eq!(sign_on(cluster, guest(1, Some(8))), Err(No::OtherAccount(user("guest"))));
    cluster.operate(DisableUser { user: user("guest") });
    assert_eq!(sign_on(cluster, guest(1, Some(8))), Ok(user("other")));
}

#[test]
fn a_link_replaces_the_password_and_the_sessions() {
    let cluster = &mut team();
    cluster.operate(CreatePasswordLink { user: user("bob"), link: token(9).into() });
    assert_eq!(sign_on(cluster, Visitor { voucher: Some(token(9)), ..visitor(1, "x") }), Ok(user("bob")));
    assert_eq!(cluster.read("operator", ReadPassword { user: user("bob") }), Ok(None));
    assert!(!cluster.reads("bob", Proof::Token(token(2))));
}

#[test]
fn an_admin_cannot_lock_the_team_out() {
    let (cluster, off) = (&mut team(), || ChangeSignIn::Passwords(PasswordUse::Off));
    assert_eq!(cluster.by("ada", provider("own")), refused(Refusal::AdminNeeded));
    assert_eq!(reason(cluster.by("ada", off())), Err(No::NotConnected));
    assert_eq!(sign_on(cluster, Visitor { voucher: Some(token(1)), ..visitor(1, "x") }), Ok(user("ada")));
    assert_eq!(reason(cluster.by("ada", off())), Ok(()));
    cluster.operate(ChangeSignIn::Provider(None));
    assert_eq!(cluster.read("operator", ReadSignIn::Rules).expect("rules").rules.passwords, PasswordUse::On);
    assert_eq!(reason(cluster.by("ada", off())), Err(No::NoProvider));
}

#[test]
fn a_code_works_once_even_within_one_batch() {
    let mut cluster = protected_team();
    for change in [FactorChange::Try { step: Some(11), now_s: 0 }, FactorChange::Recover(token(70))] {
        let both = [(); 2].map(|()| cluster.operation("bob", Proof::Gateway, of_bob(change.clone())));
        cluster.assert_first_invalidates_second(both);
    }
}

#[test]
fn pauses_double_up_to_a_day_and_hide_whether_a_code_is_right() {
    let (mut cluster, mut now_s) = (protected_team(), 1_000);
    let mut send = |change| reason(cluster.by("bob", of_bob(change)));
    for _ in 0..4 {
        assert_eq!(send(FactorChange::Try { step: None, now_s }), Ok(()));
    }
    for seconds in (0..70).map(|doublings: u32| (60 << doublings.min(20)).min(86_400)) {
        assert_eq!(send(FactorChange::Try { step: None, now_s }), Ok(()));
        for step in [None, Some(10), Some(11)] {
            assert_eq!(send(FactorChange::Try { step, now_s }), Err(No::Paused { seconds }));
        }
        now_s += seconds;
    }
    assert_eq!(send(FactorChange::Recover(token(70))), Ok(()));
    assert_eq!(send(FactorChange::Try { step: Some(11), now_s: now_s - 1 }), Ok(()));
}

#[test]
fn people_cannot_exempt_themselves_from_the_domains() {
    let (cluster, outside) = (&mut team(), Visitor { is_allowed: false, ..visitor(1, "bob") });
    let link = (token(9), Nonce { random: [0; 16], at: Timestamp(1) }).into();
    cluster.operate(RequestReset { address: outside.address.clone().expect("an address"), link });
    let with = |voucher| Visitor { voucher: Some(token(voucher)), ..outside.clone() };
    assert_eq!([2, 9].map(|voucher| sign_on(cluster, with(voucher))), [Err(No::NotAllowed), Err(No::NotAllowed)]);
    cluster.operate(provider_for("first", Vec::new()));
    assert_eq!([with(2), outside.clone()].map(|one| sign_on(cluster, one)), [Ok(user("bob")), Ok(user("bob"))]);
    cluster.operate(provider("first"));
    assert_eq!(sign_on(cluster, outside), Err(No::NotAllowed));
}

#[test]
fn the_token_of_a_program_connects_no_account() {
    let (cluster, name) = (&mut team(), Label::new("script").expect("a name"));
    let kind = TokenKind::Program { name, scope: Scope::Read }.into();
    cluster.operate(CreateToken { user: user("bob"), token: token(9).into(), kind });
    assert_eq!(sign_on(cluster, Visitor { voucher: Some(token(9)), ..visitor(1, "x") }), Err(No::Stale));
}

#[test]
fn the_address_of_an_invitation_gets_no_second_account() {
    let (cluster, joe) = (&mut team(), visitor(1, "j.roe"));
    cluster.add("joe", false, 9);
    let change = EmailChange::Propose(joe.address.clone().expect("an address")).into();
    cluster.operate(ChangeEmail { user: user("joe"), change });
    assert_eq!(sign_on(cluster, joe.clone()), Err(No::Invited));
    let again = ReadInvitee { user: joe.handle.clone(), is_guessed: true, address: joe.address.clone() };
    assert_eq!(cluster.read("ada", again), Ok(Invitee::Awaited { user: user("joe"), owns_address: false }));
    cluster.operate(CreatePasswordLink { user: user("joe"), link: token(8).into() });
    assert_eq!(sign_on(cluster, joe.clone()), Err(No::Invited));
    cluster.operate(DisableUser { user: user("joe") });
    assert_eq!(sign_on(cluster, joe), Err(No::Removed));
}

#[test]
fn without_domains_and_groups_an_uninvited_person_is_no_longer_allowed() {
    let cluster = &mut team();
    assert_eq!(sign_on(cluster, visitor(1, "joe")), Ok(user("joe")));
    cluster.operate(provider_for("first", Vec::new()));
    assert_eq!(sign_on(cluster, Visitor { is_allowed: false, ..visitor(1, "joe") }), Err(No::NotAllowed));
}

#[test]
fn a_link_for_a_lost_password_connects_nobody_who_may_not_use_one() {
    let (cluster, link) = (&mut team(), (token(9), Nonce { random: [0; 16], at: Timestamp(1) }).into());
    cluster.operate(ChangeSignIn::Passwords(PasswordUse::Admins));
    cluster.operate(RequestReset { address: visitor(1, "bob").address.expect("an address"), link });
    assert_eq!(sign_on(cluster, Visitor { voucher: Some(token(9)), ..visitor(1, "x") }), Err(No::PasswordsOff));
}

#[test]
fn a_link_removes_the_second_factor_with_the_password() {
    let cluster = &mut protected_team();
    cluster.operate(CreatePasswordLink { user: user("bob"), link: token(9).into() });
    let has_factor =
        |cluster: &Cluster| cluster.read("operator", ReadSignIn::User(user("bob"))).expect("a state").factor.is_some();
    assert!(has_factor(cluster));
    assert_eq!(sign_on(cluster, Visitor { voucher: Some(token(9)), ..visitor(1, "x") }), Ok(user("bob")));
    assert!(!has_factor(cluster));
}

#[test]
fn a_link_from_before_the_second_factor_signs_nobody_on() {
    let (cluster, factor) = (&mut team(), Factor::new(Concealed([7; 20]), 10, Vec::new()));
    cluster.operate(CreatePasswordLink { user: user("bob"), link: token(9).into() });
    cluster.done("bob", Proof::Gateway, of_bob(FactorChange::Add { factor, kept: None }));
    assert!(sign_on(cluster, Visitor { voucher: Some(token(9)), ..visitor(1, "x") }).is_err());
}

#[test]
fn a_person_whom_the_directory_deletes_and_lists_again_signs_in_to_the_new_account() {
    let mut cluster = team();
    cluster.upgrade(11);
    let address = EmailAddress::new("kim@example.org").ok();
    let person = Person { login: "kim".into(), address, is_active: true, ..Person::default() };
    let list = PersonChange::List { person, wish: user("kim"), is_guest: false };
    let after = |change| {
        cluster.operate(ChangePeople { source: Source::Scim, changes: vec![change] });
        sign_on(&mut cluster, visitor(1, "kim"))
    };
    let accounts = [list.clone(), PersonChange::Delete(user("kim")), list].map(after);
    assert_eq!(accounts, [Ok(user("kim")), Err(No::Removed), Ok(user("kim2"))]);
}

#[test]
fn a_person_who_is_a_guest_from_the_first_sign_in_leaves_the_join_link_alone() {
    let mut cluster = team();
    cluster.upgrade(11);
    let kim = sign_on(&mut cluster, visitor(1, "kim")).expect("signed on");
    assert!(!profile(&cluster, kim.as_str()).account.was_used(), "only a used account ends the link as a guest");
}
