//! A leaver, a harmless pause, and the ways back in.

use crate::mail::tests::nonce;
use crate::sign_in::tests::{provider, visitor};
use crate::testing::prelude::*;

const SESSION: u8 = 21;
const PROGRAM: u8 = 22;
const WEBHOOK: u8 = 23;
const PROVIDER_NEEDED: Result<(), Refusal> = Err(Refusal::SignIn(SignInRefusal::ProviderNeeded));

fn add_token(cluster: &mut Cluster, number: u8, kind: TokenKind) -> Result<(), Refusal> {
    let create = CreateToken { user: user("kim"), token: token(number).into(), kind: kind.into() };
    cluster.try_it("kim", Proof::Gateway, create).map(drop)
}

fn record(cluster: &mut Cluster, verdict: ProviderVerdict) -> Result<(), Refusal> {
    let write = RecordProviderVerdict { user: user("kim"), verdict: verdict.into() };
    cluster.try_it("operator", Proof::Operator, write).map(drop)
}

fn sign_in(cluster: &mut Cluster, refresh_token: Option<&str>) {
    cluster.operate(SignOn { visitor: visitor(1, "kim").into() });
    let refresh_token = refresh_token.map(|text| Concealed(text.to_owned()));
    record(cluster, ProviderVerdict::SignedIn { refresh_token }).expect("recorded");
}

fn confirmation(cluster: &Cluster) -> Option<Confirmation> {
    cluster.read("operator", ReadProviderUsers { after: None }).expect("reads").pop()?.confirmation
}

fn works(cluster: &Cluster) -> [bool; 3] {
    [SESSION, PROGRAM, WEBHOOK].map(|number| cluster.ask(ReadToken { hash: token(number) }.into()).is_ok())
}

fn team() -> Cluster {
    let mut cluster = Cluster::team(14);
    cluster.operate(provider("first"));
    cluster.by("ada", CreateChannel { channel: channel("general") }).expect("a channel");
    sign_in(&mut cluster, Some("first"));

    let webhook = TokenKind::Webhook { channel: channel("general") };
    for (number, kind) in [(SESSION, TokenKind::Browser), (PROGRAM, program(Scope::All)), (WEBHOOK, webhook)] {
        add_token(&mut cluster, number, kind).expect("a token");
    }
    cluster
}

fn refuse(cluster: &mut Cluster) {
    let follows = confirmation(cluster).expect("confirmed").at;
    record(cluster, ProviderVerdict::Refused { follows }).expect("paused");
}

fn paused_team() -> Cluster {
    let mut cluster = team();
    refuse(&mut cluster);
    cluster
}

#[test]
fn a_refusal_pauses_sessions_and_tokens_until_the_next_sign_in_at_the_provider() {
    let cluster = &mut paused_team();
    assert_eq!(works(cluster), [false, false, true]);
    assert_eq!(add_token(cluster, 30, TokenKind::Browser), PROVIDER_NEEDED);
    let paused = cluster.read("operator", ReadPauses).expect("reads");
    assert_eq!(Vec::from_iter(paused.into_iter().map(|pause| pause.user)), [user("kim")]);

    sign_in(cluster, None);
    assert_eq!(works(cluster), [true; 3]);
    assert_eq!(confirmation(cluster).expect("confirmed").refresh_token, None, "the refused token is gone");
}

#[test]
fn a_sign_in_overrules_a_check_that_began_before_it() {
    let cluster = &mut team();
    let follows = confirmation(cluster).expect("confirmed").at;
    sign_in(cluster, None);

    assert_eq!(record(cluster, ProviderVerdict::Refused { follows }), Err(Refusal::LeaseLost));
    assert_eq!(confirmation(cluster).expect("confirmed").refresh_token, Some(Concealed("first".to_owned())));
}

#[test]
fn a_late_check_ends_no_pause() {
    let late = ProviderVerdict::Confirmed { follows: None, refresh_token: None };
    assert_eq!(record(&mut paused_team(), late), Err(Refusal::LeaseLost));
}

#[test]
fn an_admins_link_ends_a_pause() {
    let cluster = &mut paused_team();
    cluster.operate(CreatePasswordLink { user: user("kim"), link: token(40).into() });
    assert_eq!(works(cluster), [false, false, true]);

    cluster.done("kim", Proof::Token(token(40)), use_link(40));
    assert_eq!(works(cluster), [false, true, true], "a new password ends the old sessions");
}

#[test]
fn the_link_for_a_forgotten_password_ends_no_pause() {
    let cluster = &mut team();
    cluster.operate(CreatePasswordLink { user: user("kim"), link: token(39).into() });
    cluster.done("kim", Proof::Token(token(39)), use_link(39));
    refuse(cluster);

    let address = EmailAddress::new("kim@example.org").expect("an address");
    cluster.operate(RequestReset { address, link: (token(40), nonce(0)).into() });
    assert_eq!(cluster.try_it("kim", Proof::Token(token(40)), use_link(40)).map(drop), PROVIDER_NEEDED);
}

#[test]
fn without_a_provider_any_sign_in_ends_a_pause() {
    let cluster = &mut paused_team();
    cluster.operate(ChangeSignIn::Provider(None));
    assert_eq!(works(cluster), [false, false, true]);

    assert_eq!(add_token(cluster, 30, TokenKind::Browser), Ok(()));
    assert_eq!(works(cluster), [true; 3]);
}

#[test]
fn a_refresh_token_goes_to_no_other_provider_and_belongs_to_one_identity() {
    let cluster = &mut team();
    cluster.operate(provider("second"));
    assert_eq!(confirmation(cluster), None);

    cluster.operate(SignOn { visitor: Visitor { issuer: "second".into(), ..visitor(2, "kim") }.into() });
    let people = cluster.read("operator", ReadProviderUsers { after: None }).expect("reads");
    assert_eq!(Vec::from_iter(people.into_iter().map(|one| (one.user, one.confirmation))), [(user("kim"), None)]);
}
