//! The second factor over the API, with the codes of oathtool.

use super::provider::Provider;
use super::{PASSWORD, audited, cookie, link_secret, oathtool, post, run, set_provider, team, user_of};
use crate::support::harness::Cluster;
use crate::support::http::Reply;
use serde_json::{Value, json};

/// The team requires a second factor, and Bob sets his up behind a link. Returns its secret, and the answer.
fn enrol(cluster: &Cluster) -> (String, Reply) {
    run(cluster, "auth second-factor required");
    let mut body = json!({ "secret": link_secret(cluster, "bob"), "password": PASSWORD });
    assert_eq!(post(cluster, (0, ""), "/v1/password", &body).code(), "second_factor_needed");
    let proposed = post(cluster, (1, ""), "/v1/second-factor/secret", &json!({ "secret": body["secret"] })).json;
    let secret = proposed["factor_secret"].as_str().expect("a secret");
    (body["factor_secret"], body["one_time_code"]) = (json!(secret), json!("wrong"));
    assert_eq!(post(cluster, (0, ""), "/v1/password", &body).code(), "wrong_code");
    body["one_time_code"] = json!(oathtool(secret, 0));
    let reply = post(cluster, (0, ""), "/v1/password", &body);
    assert_eq!(user_of(cluster, &cookie(&reply)), "bob");
    (secret.to_owned(), reply)
}

fn sign_in(cluster: &Cluster, gateway: usize, code: &Value) -> Reply {
    post(
        cluster,
        (gateway, ""),
        "/v1/session",
        &json!({ "handle": "bob", "password": PASSWORD, "one_time_code": code }),
    )
}

#[test]
#[ignore = "needs oathtool"]
fn all_gateways_share_the_used_codes_and_the_wrong_tries() {
    let cluster = &team();
    let (secret, enrolled) = enrol(cluster);
    let code = json!(oathtool(&secret, 1));
    assert_eq!([sign_in(cluster, 0, &code).code(), sign_in(cluster, 1, &code).code()], ["", "wrong_code"]);
    assert_eq!([0, 1, 0, 1, 0].map(|gateway| sign_in(cluster, gateway, &json!("wrong")).status), [403; 5]);
    let paused = sign_in(cluster, 1, &code);
    assert!(paused.code() == "too_many_tries" && paused.header("retry-after").is_some(), "{}", paused.json);
    let recovery = json!(enrolled.json["recovery_codes"][0].as_str().map(str::to_lowercase));
    assert_eq!([0, 1].map(|gateway| sign_in(cluster, gateway, &recovery).status), [200, 403]);
    assert_eq!(["second_factor_paused", "recovery_code_used"].map(|kind| audited(cluster, kind)), [1, 1]);
}

#[test]
#[ignore = "needs oathtool"]
fn no_call_leads_around_the_second_factor() {
    let (cluster, provider) = (&team(), Provider::start());
    set_provider(cluster, &provider.issuer, "--anyone");
    let (_, enrolled) = enrol(cluster);
    let (session, link, other) = (cookie(&enrolled), link_secret(cluster, "bob"), "A".repeat(32));
    for (path, body) in [
        ("/v1/session", json!({ "handle": "bob", "password": PASSWORD })),
        ("/v1/password", json!({ "secret": link, "password": "another long phrase" })),
        ("/v1/password", json!({ "old": PASSWORD, "password": "another long phrase" })),
        ("/v1/sso", json!({ "secret": link })),
        ("/v1/sso", json!({ "connect": true, "password": PASSWORD })),
        ("/v1/me/second-factor/remove", json!({ "password": PASSWORD })),
        ("/v1/me/recovery-codes", json!({ "password": PASSWORD })),
    ] {
        assert_eq!(post(cluster, (1, &session), path, &body).code(), "code_needed", "{path} {body}");
    }
    let own =
        json!({ "secret": link, "password": PASSWORD, "factor_secret": other, "one_time_code": oathtool(&other, 1) });
    assert_eq!(post(cluster, (0, ""), "/v1/password", &own).code(), "wrong_code");
    let old = &enrolled.json["recovery_codes"];
    let both = json!({ "password": PASSWORD, "one_time_code": old[0] });
    let new = &post(cluster, (0, &session), "/v1/me/recovery-codes", &both).json["recovery_codes"];
    assert_eq!([&old[1], &new[1]].map(|code| sign_in(cluster, 1, code).status), [403, 200]);
    run(cluster, "user reset-second-factor bob");
    assert_eq!(user_of(cluster, &session), Value::Null);
    assert_eq!(sign_in(cluster, 0, &new[2]).code(), "second_factor_needed");
}
