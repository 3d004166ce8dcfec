//! Passkeys at the names of two machines: instead of a password, and while the provider is down.

use super::authenticator::Authenticator;
use super::provider::Provider;
use super::tokens::{begin, finish, is_refused};
use super::{PASSWORD, audited, cookie, link_secret, post, run, set_provider, team, user_of};
use crate::support::accounts::operate;
use crate::support::gate::eventually;
use crate::support::harness::Cluster;
use crate::support::http::{Reply, Request};
use data_encoding::BASE64URL_NOPAD;
use lockstep_chat::{PasskeyOwner, UserName};
use ring::hmac;
use serde_json::{Value, json};

const TEAM: &str = "https://chat.test";
const MACHINES: [&str; 2] = ["https://m0.chat.test", "https://m1.chat.test"];
const BEGIN_TO_ADD: &str = "/v1/me/passkeys/challenge";
const SIGN_IN: &str = "/v1/session/passkey";

fn named_team() -> Cluster {
    let mut cluster = team();
    for (number, gateway) in cluster.gateways.iter_mut().enumerate() {
        gateway.stop();
        gateway.set_variable("LOCKSTEP__GATEWAY__URL", TEAM);
        gateway.set_variable("LOCKSTEP__GATEWAY__SUBDOMAIN", &format!("m{number}"));
        gateway.start();
    }

    for gateway in 0..2 {
        eventually("the gateway", || cluster.client(gateway).get("/readyz").ok().filter(|reply| reply.status == 200));
    }
    cluster
}

/// Begins at the first gateway, and finishes at the second. Also returns the passkey's id.
fn add(cluster: &Cluster, session: &str, confirmation: &Value) -> (Authenticator, String) {
    let begun = post(cluster, (0, session), BEGIN_TO_ADD, confirmation);
    assert_eq!(begun.status, 200, "{}", begun.json);

    let (passkey, body) = Authenticator::create(&begun.json, TEAM);
    let added = post(cluster, (1, session), "/v1/me/passkeys", &body).json;
    let id = added["passkeys"][0]["id"].as_str().unwrap_or_else(|| panic!("{added}"));
    (passkey, id.to_owned())
}

fn proof(cluster: &Cluster, passkey: &Authenticator, origin: &str) -> Value {
    passkey.sign(&cluster.insist(&Request::new("POST", "/v1/session/passkey/challenge")).json, origin)
}

fn sign_in(cluster: &Cluster, passkey: &Authenticator, gateway: usize, origin: &str) -> Reply {
    post(cluster, (gateway, ""), SIGN_IN, &proof(cluster, passkey, origin))
}

/// Sets Bob's password and his second factor.
fn enrol(cluster: &Cluster) -> Reply {
    run(cluster, "auth second-factor required");
    let mut body = json!({ "secret": link_secret(cluster, "bob"), "password": PASSWORD });

    // RFC 6238.
    let secret = [7_u8; 20];
    let step = jiff::Timestamp::now().as_second() / 30;
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &secret), &step.to_be_bytes());
    let tag: &[u8] = tag.as_ref();
    let word = tag[usize::from(tag[19] & 0xf)..].first_chunk::<4>().expect("four bytes");
    let code = (u32::from_be_bytes(*word) & 0x7fff_ffff) % 1_000_000;

    body["factor_secret"] = json!(data_encoding::BASE32_NOPAD.encode(&secret));
    body["one_time_code"] = json!(format!("{code:06}"));
    post(cluster, (0, ""), "/v1/password", &body)
}

fn exported(cluster: &Cluster) -> Value {
    operate(cluster, "user export bob bob.zip").is(0, &[]);
    let path = cluster.path("bob.zip");
    let mut zip = zip::ZipArchive::new(std::fs::File::open(path).expect("a file")).expect("a zip");
    serde_json::from_reader(zip.by_name("passkeys.json").expect("an entry")).expect("JSON")
}

#[test]
fn a_passkey_needs_both_factors_and_replaces_them_until_it_is_removed() {
    let cluster = &named_team();
    let enrolled = enrol(cluster);
    let bob: &str = &cookie(&enrolled);
    let password = json!({ "password": PASSWORD });
    let both = |code: usize| json!({ "password": PASSWORD, "one_time_code": enrolled.json["recovery_codes"][code] });
    assert_eq!(post(cluster, (0, bob), BEGIN_TO_ADD, &json!({})).code(), "password_needed");
    assert_eq!(post(cluster, (0, bob), BEGIN_TO_ADD, &password).code(), "code_needed");
    let (passkey, id) = add(cluster, bob, &both(0));

    let signed = proof(cluster, &passkey, TEAM);
    assert_eq!(user_of(cluster, &cookie(&post(cluster, (1, ""), SIGN_IN, &signed))), "bob");
    is_refused(&post(cluster, (0, ""), SIGN_IN, &signed), "challenge_ended", "begin again");
    is_refused(&sign_in(cluster, &passkey, 0, "https://wiki.chat.test"), "wrong_passkey", "names of this team");
    assert_eq!(exported(cluster)[0]["name"], "Laptop");

    let remove = format!("/v1/me/passkeys/{id}/remove");
    assert_eq!(post(cluster, (0, bob), &remove, &json!({})).code(), "password_needed");
    assert_eq!(post(cluster, (0, bob), &remove, &password).json["passkeys"], json!([]));
    is_refused(&sign_in(cluster, &passkey, 1, TEAM), "wrong_passkey", "removed");

    let (lost, _) = add(cluster, bob, &both(1));
    run(cluster, "user reset-passkeys bob");
    is_refused(&sign_in(cluster, &lost, 1, TEAM), "wrong_passkey", "removed");
    let kinds = ["passkey_added", "passkey_used", "passkey_removed", "passkeys_reset"];
    assert_eq!(kinds.map(|kind| audited(cluster, kind)), [2, 1, 1, 1]);
}

#[test]
fn a_user_handle_belongs_to_its_team_and_the_handles_of_old_passkeys_still_work() {
    let begin_twice = |cluster: &Cluster| {
        let set = json!({ "secret": link_secret(cluster, "bob"), "password": PASSWORD });
        let bob = cookie(&post(cluster, (0, ""), "/v1/password", &set));
        let begin = |gateway| post(cluster, (gateway, &bob), BEGIN_TO_ADD, &json!({ "password": PASSWORD })).json;
        ([begin(0), begin(1)], bob)
    };
    let handle = |begun: &Value| begun["options"]["user"]["id"].as_str().expect("a handle").to_owned();
    let of_other_team = handle(&begin_twice(&named_team()).0[0]);

    let cluster = &named_team();
    let ([new, mut old], bob) = begin_twice(cluster);
    assert_eq!(handle(&new), handle(&old));
    assert_ne!(handle(&new), of_other_team);

    let bare = PasskeyOwner::of(&UserName::new("bob").expect("a name"));
    old["options"]["user"]["id"] = json!(BASE64URL_NOPAD.encode(&bare.0));
    for begun in [new, old] {
        let (passkey, body) = Authenticator::create(&begun, TEAM);
        assert_eq!(post(cluster, (0, &bob), "/v1/me/passkeys", &body).status, 200);
        assert_eq!(user_of(cluster, &cookie(&sign_in(cluster, &passkey, 1, TEAM))), "bob");

        let mut foreign = proof(cluster, &passkey, TEAM);
        foreign["user_handle"] = json!(of_other_team);
        is_refused(&post(cluster, (0, ""), SIGN_IN, &foreign), "wrong_passkey", "no account here");
    }
}

#[test]
fn a_passkey_of_single_sign_on_works_at_each_machine_only_while_the_provider_is_down() {
    let cluster = &named_team();
    let provider = Provider::start();
    let none = &json!({});
    set_provider(cluster, &provider.issuer, "--anyone");
    let bob: &str = &cookie(&finish(cluster, begin(cluster, (&provider.issuer, Some(&provider.key)), none, none)));

    assert_eq!(post(cluster, (0, bob), BEGIN_TO_ADD, none).code(), "passkeys_off");
    run(cluster, "auth sso-passkeys on");
    let shown = cluster.insist(&Request::new("GET", "/v1/session")).json;
    assert_eq!(json!([shown["passkey_host"], shown["sign_in"]["sso_passkeys"]]), json!(["chat.test", true]));
    let (passkey, _) = add(cluster, bob, none);

    // A provider that answers decides alone, so a person who is disabled there stays out.
    let places = [(0, TEAM), (0, MACHINES[0]), (1, MACHINES[1])];
    for (gateway, origin) in places {
        is_refused(&sign_in(cluster, &passkey, gateway, origin), "provider_up", "use single sign-on");
    }

    drop(provider);
    let sessions = places.map(|(gateway, origin)| cookie(&sign_in(cluster, &passkey, gateway, origin)));
    for session in &sessions {
        assert_eq!(user_of(cluster, session), "bob");
        assert_eq!(
            post(cluster, (0, session.as_str()), "/v1/tokens", &json!({ "name": "x" })).code(),
            "sign_in_needed"
        );
    }
    assert_eq!(audited(cluster, "passkey_used_in_outage"), places.len());

    run(cluster, "user disable bob");
    assert_eq!(user_of(cluster, &sessions[0]), Value::Null);
    for (gateway, origin) in places {
        is_refused(&sign_in(cluster, &passkey, gateway, origin), "wrong_passkey", "removed");
    }
}
