//! Tests of addresses, and of the mails with a link.

use crate::testing::prelude::*;

const MINUTE_US: u64 = 60_000_000;

fn address(text: &str) -> EmailAddress {
    EmailAddress::new(text).expect("an address")
}

pub(crate) fn nonce(minute: u64) -> Nonce {
    Nonce { random: [1; 16], at: Timestamp(minute * MINUTE_US) }
}

fn change(name: &str, change: EmailChange) -> ChangeEmail {
    ChangeEmail { user: user(name), change: change.into() }
}

fn reset(cluster: &mut Cluster, to: &str, link: u8, minute: u64) -> Result<(), Refusal> {
    let request = RequestReset { address: address(to), link: (token(link), nonce(minute)).into() };
    cluster.try_it("operator", Proof::Operator, request).map(drop)
}

fn waiting(cluster: &Cluster) -> Vec<(String, LinkKind, bool)> {
    let all = cluster.read("operator", ReadLinkMails { after: None }).expect("a list");
    all.into_iter().map(|(mail, is_wanted)| (mail.address.to_string(), mail.kind, is_wanted)).collect()
}

#[test]
fn an_address_has_one_form_that_is_safe_in_a_header() {
    for valid in ["ada@example.org", "Ada.L+chat@mail.example.co.uk", "o'neil@xn--bcher-kva.example", "root@localhost"]
    {
        assert!(EmailAddress::new(valid).is_ok(), "{valid}");
    }
    for invalid in ["", "ada", "@x.org", "a@", "a@b@c.org", "a b@c.org", "a@c.org\r\nBcc: x", "<a@c.org>", "a..b@c.org"]
    {
        assert!(EmailAddress::new(invalid).is_err(), "{invalid}");
    }
}

#[test]
fn an_address_counts_once_it_is_confirmed_and_belongs_to_one_account() {
    let (mut cluster, bobs) = (Cluster::team(10), address("bob@example.org"));
    let confirm = |name| change(name, EmailChange::Confirm(bobs.clone()));
    assert_eq!(cluster.by("bob", confirm("bob")), refused(Refusal::EmailNotRequested));
    for name in ["bob", "eve"] {
        cluster.by(name, change(name, EmailChange::Request(bobs.clone(), nonce(0)))).expect("requested");
    }
    assert!(reset(&mut cluster, "bob@example.org", 50, 0).is_err());
    cluster.by("bob", confirm("bob")).expect("confirmed");
    assert_eq!(cluster.by("eve", confirm("eve")), refused(Refusal::EmailTaken));
    assert_eq!(reset(&mut cluster, "BOB@example.org", 50, 0), Ok(()));
    let listed = cluster.read("eve", ReadAccounts { limit: 10, after: None }).expect("accounts");
    assert!(!format!("{listed:?}").contains("example.org"), "addresses are private");
}

#[test]
fn an_admins_address_gets_the_invitation_and_never_a_later_password() {
    let mut cluster = Cluster::team(10);
    let adas = || address("ada@example.org");
    assert_eq!(
        cluster.by("ada", change("bob", EmailChange::Propose(adas()))),
        refused(Refusal::AccountInUse(user("bob")))
    );
    assert_eq!(cluster.by("ada", change("bob", EmailChange::Assign(adas()))), refused(Refusal::AdminNeeded));
    let attribute = AccountAttribute::Email(Some(adas())).into();
    assert!(cluster.by("ada", SetAccountAttribute { user: user("bob"), attribute }).is_err());
    cluster.add("new", false, 9);
    cluster.by("ada", change("new", EmailChange::Propose(adas()))).expect("proposed");
    let invitation = || MailInvitation { user: user("new"), nonce: nonce(0).into() };
    cluster.by("ada", invitation()).expect("mailed");
    assert_eq!(waiting(&cluster), [("ada@example.org".into(), LinkKind::Invitation, true)]);
    cluster.done("new", Proof::Token(token(9)), use_link(9));
    assert!(reset(&mut cluster, "ada@example.org", 50, 0).is_err() && cluster.by("ada", invitation()).is_err());
}

#[test]
fn a_disabled_account_loses_the_address_that_a_thief_may_have_set() {
    let mut cluster = Cluster::team(10);
    cluster.operate(change("bob", EmailChange::Assign(address("thief@example.org"))));
    cluster.operate(DisableUser { user: user("bob") });
    cluster.operate(CreatePasswordLink { user: user("bob"), link: token(9).into() });
    cluster.done("bob", Proof::Token(token(9)), use_link(9));
    assert!(reset(&mut cluster, "thief@example.org", 50, 0).is_err());
}

#[test]
fn password_mails_have_a_quota_and_a_new_address_ends_their_links() {
    let mut cluster = Cluster::team(10);
    cluster.operate(change("bob", EmailChange::Assign(address("bob@example.org"))));
    let results = [0, 0, 0, 19, 20].map(|minute| reset(&mut cluster, "bob@example.org", 50 + minute as u8, minute));
    assert_eq!(results, [Ok(()), Ok(()), Ok(()), Err(Refusal::TooManyMails), Ok(())]);
    let exists = |cluster: &Cluster, link| cluster.ask(ReadToken { hash: token(link) }.into()).is_ok();
    assert_eq!([50, 70].map(|link| exists(&cluster, link)), [false, true]);
    assert_eq!(waiting(&cluster), [("bob@example.org".into(), LinkKind::Reset, true)]);
    cluster.by("bob", change("bob", EmailChange::Remove)).expect("removed");
    assert!(!exists(&cluster, 70));
    assert_eq!(waiting(&cluster), [("bob@example.org".into(), LinkKind::Reset, false)]);
}

#[test]
fn a_mistyped_address_loses_its_link_and_gets_no_further_one() {
    let (mut cluster, typo) = (Cluster::team(10), || address("typo@example.org"));
    let exists = |cluster: &Cluster, link| cluster.ask(ReadToken { hash: token(link) }.into()).is_ok();
    cluster.add("new", false, 9);
    cluster.operate(change("new", EmailChange::Assign(typo())));
    assert!(exists(&cluster, 9));
    cluster.operate(change("new", EmailChange::Assign(address("new@example.org"))));
    assert!(!exists(&cluster, 9));
    cluster.by("ada", change("new", EmailChange::Propose(typo()))).expect("proposed");
    cluster.operate(CreatePasswordLink { user: user("new"), link: token(10).into() });
    let invitation = MailInvitation { user: user("new"), nonce: nonce(0).into() };
    assert_eq!(cluster.by("ada", invitation), refused(Refusal::NoEmail(user("new"))));
}
