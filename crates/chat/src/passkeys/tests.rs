//! Tests of the list of passkeys, of their use, and of the rule for the people of the provider.

use super::{CHALLENGES_KEPT, PASSKEYS_MAX};
use crate::sign_in::tests::{provider, visitor};
use crate::testing::prelude::*;
use PasskeyRefusal as No;

const SESSION: u8 = 50;

fn label(text: &str) -> Label {
    Label::new(text).expect("a name")
}

fn change(name: &str, change: PasskeyChange) -> ChangePasskeys {
    ChangePasskeys { user: user(name), change: change.into() }
}

fn add(name: &str, id: u8, challenge: u64) -> ChangePasskeys {
    let key = CredentialKey::Ed25519(Packed(vec![7; 32]));
    let credential = PasskeyCredential { id: Packed(vec![id]), key, counter: 0, is_synced: false };
    change(name, PasskeyChange::Add { name: label("Laptop"), credential, challenged_at: Timestamp(challenge) })
}

fn sign(passkey: Timestamp, challenge: u64, counter: u32) -> UsePasskey {
    let assertion = PasskeyAssertion {
        passkey: PasskeyId(passkey),
        challenged_at: Timestamp(challenge),
        token: token(SESSION),
        counter,
        is_synced: false,
        is_provider_down: false,
    };
    UsePasskey { assertion: assertion.into() }
}

fn sign_in_outage(passkey: Timestamp, challenge: u64) -> UsePasskey {
    let mut used = sign(passkey, challenge, 0);
    used.assertion.is_provider_down = true;
    used
}

fn passkeys(cluster: &Cluster, name: &str) -> Vec<Passkey> {
    cluster.read("operator", ReadPasskeys::Owner(PasskeyOwner::of(&user(name)))).expect("a state").passkeys
}

/// Bob has a password, and the returned passkey.
fn team() -> (Cluster, Timestamp) {
    let mut cluster = Cluster::team(12);
    cluster.operate(provider("first"));
    let id = cluster.done("bob", Proof::Gateway, add("bob", 1, 1));
    (cluster, id)
}

fn ann_signs_on(cluster: &mut Cluster) -> Timestamp {
    cluster.operate(SignOn { visitor: visitor(1, "ann").into() })
}

#[test]
fn the_list_is_limited_and_belongs_to_its_user() {
    let (mut cluster, id) = team();
    assert_eq!(cluster.by("bob", add("bob", 1, 2)), refused(No::Duplicate.into()));
    assert_eq!(cluster.by("bob", add("bob", 2, 1)), refused(No::ChallengeEnded.into()));
    for number in (2_u8..100).take(PASSKEYS_MAX - 1) {
        cluster.done("bob", Proof::Gateway, add("bob", number, number.into()));
    }
    assert_eq!(cluster.by("bob", add("bob", 100, 100)), refused(No::TooMany.into()));

    assert_eq!(cluster.by("eve", change("bob", PasskeyChange::Remove(PasskeyId(id)))), refused(Refusal::AdminNeeded));
    assert_eq!(cluster.by("eve", sign(id, 100, 0)), refused(No::Unknown.into()));

    cluster.done("bob", Proof::Gateway, change("bob", PasskeyChange::Rename(PasskeyId(id), label("Phone"))));
    assert_eq!(passkeys(&cluster, "bob")[0].name, label("Phone"));
    cluster.done("bob", Proof::Gateway, change("bob", PasskeyChange::Remove(PasskeyId(id))));
    assert_eq!(cluster.by("bob", sign(id, 100, 0)), refused(No::Unknown.into()));
}

#[test]
fn a_challenge_works_once_also_in_one_batch_and_after_many_others() {
    let (mut cluster, id) = team();
    let both = [(); 2].map(|()| cluster.operation("bob", Proof::Gateway, sign(id, 9, 0)));
    cluster.assert_first_invalidates_second(both);
    assert!(cluster.reads("bob", Proof::Token(token(SESSION))));

    // The first of these comes from a gateway whose clock is behind.
    for challenge in [5].into_iter().chain((10..100).take(CHALLENGES_KEPT)) {
        cluster.done("bob", Proof::Gateway, sign(id, challenge, 0));
        assert_eq!(cluster.by("bob", sign(id, 9, 0)), refused(No::ChallengeEnded.into()));
    }
}

#[test]
fn a_counter_must_rise_unless_the_passkey_is_synced() {
    let (mut cluster, id) = team();
    cluster.done("bob", Proof::Gateway, sign(id, 2, 7));
    for counter in [0, 7] {
        assert_eq!(cluster.by("bob", sign(id, 3, counter)), refused(No::Copied.into()));
    }

    let mut synced = sign(id, 3, 8);
    synced.assertion.is_synced = true;
    cluster.done("bob", Proof::Gateway, synced);
    let at = cluster.done("bob", Proof::Gateway, sign(id, 4, 1));
    assert_eq!(passkeys(&cluster, "bob")[0].used_at, Some(at));
}

#[test]
fn a_removal_a_reset_and_a_used_link_end_passkeys_and_their_sessions() {
    let linked = Visitor { voucher: Some(token(60)), ..visitor(1, "bob") };
    let ends: [(&str, Proof, Action); 4] = [
        ("ada", Proof::Gateway, DisableUser { user: user("bob") }.into()),
        ("ada", Proof::Gateway, change("bob", PasskeyChange::Reset).into()),
        ("bob", Proof::Token(token(60)), use_link(60).into()),
        ("operator", Proof::Operator, SignOn { visitor: linked.into() }.into()),
    ];

    for (by, proof, end) in ends {
        let (mut cluster, id) = team();
        cluster.operate(CreatePasswordLink { user: user("bob"), link: token(60).into() });
        cluster.done("bob", Proof::Gateway, sign(id, 2, 0));

        cluster.done(by, proof, end.clone());
        assert!(passkeys(&cluster, "bob").is_empty(), "{end:?}");
        assert!(!cluster.reads("bob", Proof::Token(token(SESSION))), "{end:?}");
    }
}

#[test]
fn a_passkey_is_off_while_its_password_is() {
    let (mut cluster, id) = team();
    cluster.operate(ChangeSignIn::SsoPasskeys(true));
    cluster.operate(ChangeSignIn::Passwords(PasswordUse::Admins));
    assert_eq!(cluster.by("bob", sign_in_outage(id, 2)), refused(No::Off.into()));
}

#[test]
fn a_person_of_the_provider_needs_the_setting_an_outage_and_a_sign_in_within_30_days() {
    let (mut cluster, _) = team();
    let last = ann_signs_on(&mut cluster).0 + 30 * DAY_US;
    assert_eq!(cluster.by("ann", add("ann", 1, 1)), refused(No::Off.into()));
    cluster.operate(ChangeSignIn::SsoPasskeys(true));
    let id = cluster.done("ann", Proof::Gateway, add("ann", 1, 1));

    assert_eq!(cluster.by("ann", sign(id, last, 0)), refused(No::ProviderUp.into()));
    cluster.done("ann", Proof::Gateway, sign_in_outage(id, last));
    assert_eq!(cluster.by("ann", sign_in_outage(id, last + 1)), refused(No::SignOnTooOld.into()));

    for rules in
        [[provider("second"), ChangeSignIn::SsoPasskeys(true)], [ChangeSignIn::Provider(None), provider("first")]]
    {
        for rule in rules {
            cluster.operate(rule);
        }
        assert_eq!(cluster.by("ann", sign_in_outage(id, 2)), refused(No::Off.into()));
    }
}

#[test]
fn the_session_of_an_outage_ends_after_12_hours_with_its_unconfirmed_grants() {
    for is_confirmed in [false, true] {
        let (mut cluster, _) = team();
        ann_signs_on(&mut cluster);
        cluster.operate(ChangeSignIn::SsoPasskeys(true));
        let id = cluster.done("ann", Proof::Gateway, add("ann", 1, 1));
        let session = cluster.done("ann", Proof::Gateway, sign_in_outage(id, 2));

        cluster.operate(ChangeTeam { change: TeamChange::Assistants(AssistantPolicy::All).into() });
        let terms = GrantTerms {
            may_write: false,
            channels: Granted::Only(vec![channel("general")]),
            ends_at: Timestamp(1 << 50),
        };
        let consent = Consent { name: label("Quill"), host: "quill.example".to_owned(), terms }.into();
        let grant = cluster.done("ann", Proof::Gateway, CreateGrant { token: token(9).into(), consent });
        if is_confirmed {
            ann_signs_on(&mut cluster);
        }

        let timer =
            Timer { due_at: Timestamp(session.0 + DAY_US / 2), task: Task::EndSession(user("ann"), TokenId(session)) };
        cluster.operate(FireTimer { timer: timer.into() });
        let left = cluster.read("ann", ReadTokens { user: user("ann") }).expect("tokens");
        assert_eq!(Vec::from_iter(left.iter().map(|token| token.id.0)), Vec::from_iter(is_confirmed.then_some(grant)));
    }
}

#[test]
fn a_listing_in_ldap_frees_nobody_from_the_provider() {
    let (mut cluster, _) = team();
    let address = visitor(1, "ann").address;
    let person = Person { id: "1".into(), login: "ann".into(), address, is_active: true, ..Person::default() };
    let changes = vec![PersonChange::List { person, wish: user("ann"), is_guest: false }];
    cluster.operate(ChangePeople { source: Source::Ldap, changes });
    let id = cluster.done("ann", Proof::Gateway, add("ann", 1, 1));
    cluster.done("ann", Proof::Gateway, sign(id, 2, 0));

    ann_signs_on(&mut cluster);
    assert_eq!(cluster.by("ann", sign(id, 3, 0)), refused(No::Off.into()));
    cluster.operate(ChangeSignIn::SsoPasskeys(true));
    assert_eq!(cluster.by("ann", sign(id, 3, 0)), refused(No::ProviderUp.into()));
}
