//! Wrong ID tokens, the allowed people, and a team without passwords.

use super::provider::{Provider, new_key, token};
use super::{PASSWORD, audited, cookie, link_secret, post, run, set_provider, team, user_of};
use crate::support::harness::Cluster;
use crate::support::http::Reply;
use rcgen::KeyPair;
use serde_json::{Value, json};

/// Begins at the first gateway. Returns the cookie, and the provider's answer for Bob with `changes` to his claims.
pub(super) fn begin(
    cluster: &Cluster,
    (issuer, key): (&str, Option<&KeyPair>),
    wish: &Value,
    changes: &Value,
) -> (String, Value) {
    let begun = post(cluster, (0, ""), "/v1/sso", wish);
    let cookie = cookie(&begun);
    let url = url::Url::parse(begun.json["url"].as_str().expect("a text")).expect("an address");
    let asked = |name| url.query_pairs().find(|(known, _)| known == name).map(|(_, value)| value);
    let mut claims = json!({
        "iss": issuer, "aud": "lockstep", "sub": "1", "nonce": asked("nonce"), "iat": 1, "nbf": 1,
        "exp": 9_000_000_000_u64,
        "email": "bob@example.org", "email_verified": true,
    });
    claims.as_object_mut().expect("an object").extend(changes.as_object().expect("an object").clone());
    (cookie, json!({ "state": asked("state"), "code": token(&claims, key) }))
}

pub(super) fn finish(cluster: &Cluster, (cookie, answer): (String, Value)) -> Reply {
    post(cluster, (1, &cookie), "/v1/sso/finish", &answer)
}

#[track_caller]
pub(super) fn is_refused(reply: &Reply, code: &str, reason: &str) {
    let is_named = reply.json["detail"].as_str().is_some_and(|detail| detail.contains(reason));
    assert!(reply.code() == code && is_named && reply.header("set-cookie").is_none(), "{reason}: {}", reply.json);
}

#[test]
fn a_wrong_token_signs_nobody_in() {
    let (cluster, provider, none) = (&team(), Provider::start(), &json!({}));
    set_provider(cluster, &provider.issuer, "--anyone");
    let signed = |changes: &Value| begin(cluster, (&provider.issuer, Some(&provider.key)), none, changes);
    for (changes, code, reason) in [
        (json!({ "iss": format!("{}/other", provider.issuer) }), "provider_failed", "issuer"),
        (json!({ "aud": "other" }), "provider_failed", "audience"),
        (json!({ "aud": ["lockstep", "other"] }), "provider_failed", "audience"),
        (json!({ "nonce": "other" }), "provider_failed", "nonce"),
        (json!({ "nonce": null }), "provider_failed", "nonce"),
        (json!({ "exp": 2 }), "provider_failed", "expired"),
        (json!({ "nbf": 8_000_000_000_u64 }), "provider_failed", "not valid yet"),
        (json!({ "sub": "" }), "provider_failed", "subject"),
        (json!({ "email_verified": false }), "sso_refused", "not verified"),
    ] {
        is_refused(&finish(cluster, signed(&changes)), code, reason);
    }
    for key in [Some(&new_key()), None] {
        is_refused(
            &finish(cluster, begin(cluster, (&provider.issuer, key), none, none)),
            "provider_failed",
            "signature",
        );
    }
    let (own, answer) = signed(none);
    for other in [String::new(), signed(none).0, format!("{own}AAAA")] {
        is_refused(&finish(cluster, (other, answer.clone())), "sso_refused", "another browser");
    }
    assert_eq!(["signed_in", "sso_connected"].map(|kind| audited(cluster, kind)), [0, 0]);
    assert_eq!(user_of(cluster, &cookie(&finish(cluster, (own, answer)))), "bob");
    assert_eq!(["signed_in", "sso_connected"].map(|kind| audited(cluster, kind)), [1, 1]);
}

#[test]
fn a_domain_a_group_or_an_invitation_lets_a_person_in() {
    let (cluster, provider, none) = (&team(), Provider::start(), &json!({}));
    set_provider(cluster, &provider.issuer, "--domain @Example.org --group staff");
    let sign_on = |wish: &Value, changes: &Value| {
        finish(cluster, begin(cluster, (&provider.issuer, Some(&provider.key)), wish, changes))
    };
    let joe = sign_on(none, &json!({ "email": "joe@example.org", "groups": [] }));
    assert_eq!(joe.json["user"], "joe");
    assert_eq!(post(cluster, (0, &cookie(&joe)), "/v1/tokens", &json!({ "name": "script" })).status, 201);
    assert_eq!(sign_on(none, &json!({ "sub": "member", "email": "mia@example.net" })).json["user"], "mia");
    let reserved = json!({ "sub": "hook", "email": "hook@example.org", "preferred_username": "webhook", "groups": [] });
    assert_eq!(sign_on(none, &reserved).json["user"], "webhook2");
    let guest = json!({ "sub": "guest", "email": "ada@example.net", "groups": ["other"] });
    is_refused(&sign_on(none, &guest), "sso_refused", "no domain or group");
    is_refused(&sign_on(none, &guest), "sso_refused", "the claim `groups` has no allowed group");
    is_refused(&sign_on(&json!({ "secret": link_secret(cluster, "bob") }), &guest), "sso_refused", "as a guest");
    run(cluster, "user guest bob");
    assert_eq!(sign_on(&json!({ "secret": link_secret(cluster, "bob") }), &guest).json["user"], "bob");
    let mut inside = guest.clone();
    inside["groups"] = json!(["staff"]);
    assert_eq!(
        [&guest, &inside, &guest].map(|claims| sign_on(none, claims).status),
        [200, 200, 403],
        "the exemption ends"
    );

    let leaver = json!({ "id": "U1", "team_id": "T1", "name": "lee", "deleted": true, "profile": { "email": "Lee@example.org" } });
    let export = crate::support::samples::archive(
        &cluster.path("export"),
        &[("users.json", json!([leaver])), ("channels.json", json!([]))],
    );
    run(cluster, &format!("import slack {export}"));
    let lee = json!({ "sub": "lee", "name": "Lee New", "email": "lee@example.org", "groups": [] });
    is_refused(&sign_on(none, &lee), "sso_refused", "an admin must confirm");
    assert_eq!(run(cluster, "user confirm")["accounts"][0]["waiting"]["name"], "Lee New");
    run(cluster, "user confirm lee");
    assert_eq!(sign_on(none, &lee).json["user"], "lee");
}

#[test]
fn odd_claims_do_no_harm_and_the_groups_follow_the_claim() {
    let (cluster, provider, none) = (&team(), Provider::start(), &json!({}));
    set_provider(cluster, &provider.issuer, "--anyone --sync-groups=chat-");
    let sign_on =
        |changes: &Value| finish(cluster, begin(cluster, (&provider.issuer, Some(&provider.key)), none, changes));
    let odd = json!({ "aud": ["lockstep", "2839"], "azp": "lockstep", "amr": "pwd", "locale": {}, "groups": ["chat-ops", "hr"] });
    assert_eq!(sign_on(&odd).json["user"], "bob");
    assert_eq!(run(cluster, "group members ops")["members"], json!(["bob"]));
    is_refused(&sign_on(&json!({ "azp": "other" })), "provider_failed", "`azp`");
    assert_eq!(sign_on(&json!({ "groups": ["chat-dev"] })).json["user"], "bob");
    let groups = run(cluster, "group list")["groups"].take();
    assert_eq!(
        [0, 1].map(|at| format!("{} {}", groups[at]["handle"], groups[at]["member_count"])),
        [r#""dev" 1"#, r#""ops" 0"#]
    );
}

#[test]
fn the_operator_lets_an_admin_in_while_the_provider_is_down() {
    let (cluster, provider) = (&team(), Provider::start());
    let with_link = |user| {
        post(cluster, (0, ""), "/v1/password", &json!({ "secret": link_secret(cluster, user), "password": PASSWORD }))
    };
    let with_password = |user| post(cluster, (1, ""), "/v1/session", &json!({ "handle": user, "password": PASSWORD }));
    let bob = cookie(&with_link("bob"));
    set_provider(cluster, &provider.issuer, "--anyone");
    drop(provider);
    is_refused(&post(cluster, (0, ""), "/v1/sso", &json!({})), "provider_failed", "cannot connect");
    run(cluster, "auth passwords off");
    assert_eq!(
        [with_password("bob").code(), with_password("nobody").code(), with_link("ada").code()],
        ["passwords_off"; 3]
    );
    run(cluster, "auth passwords admins");
    assert_eq!([with_password("bob").code(), with_link("bob").code()], ["wrong_password", "passwords_off"]);
    assert_eq!([cookie(&with_link("ada")), bob].map(|cookie| user_of(cluster, &cookie)), ["ada", "bob"]);
    assert_eq!(with_password("ada").status, 200);
    run(cluster, "auth sso-off");
    assert_eq!(with_password("bob").status, 200);
}
