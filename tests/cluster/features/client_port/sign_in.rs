//! Passwords, and what a session may do without one.

use crate::support::accounts::operator;
use crate::support::client_port::{PASSWORD, admin, cookie, get, invite, restart_with, send};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Reply;
use serde_json::{Value, json};

fn sign_in(cluster: &Cluster, handle: &str, password: &str, headers: &[(&str, &str)]) -> Reply {
    send(cluster, ("POST", "/v1/session"), &json!({ "handle": handle, "password": password }), headers)
}

#[test]
fn a_right_password_signs_in_however_it_is_typed() {
    let cluster = Cluster::ready(SMALL);
    let (composed, decomposed) = ("caf\u{e9} au lait 12", "cafe\u{301} au lait 12");
    for (user, set, typed) in [("omar", composed, decomposed), ("ida", decomposed, composed)] {
        let body = json!({ "secret": invite(&cluster, user), "password": set });
        assert_eq!(send(&cluster, ("POST", "/v1/password"), &body, &[]).status, 200);
        assert_eq!(sign_in(&cluster, user, typed, &[]).json["user"], user);
        assert_eq!(sign_in(&cluster, &user.to_uppercase(), set, &[]).json["user"], user);
    }
    let added = operator(&cluster, &["user", "add", "Omar", "--earlier"]);
    let secret = added["link"].as_str().and_then(|link| link.rsplit('/').next());
    send(&cluster, ("POST", "/v1/password"), &json!({ "secret": secret, "password": PASSWORD }), &[]);
    assert_eq!(sign_in(&cluster, "Omar", PASSWORD, &[]).json["user"], "Omar");
    assert_eq!(sign_in(&cluster, "omar", PASSWORD, &[]).code(), "wrong_password");
}

#[test]
fn an_obvious_password_is_refused() {
    let cluster = Cluster::ready(SMALL);
    let secret = invite(&cluster, "margarethe");
    let set = |password: &str| {
        send(&cluster, ("POST", "/v1/password"), &json!({ "secret": secret, "password": password }), &[])
    };
    for (password, reason) in [
        ("1234567890", "most common"),
        ("Password123", "most common"),
        ("xkcdxkcdxkcd", "repeats"),
        ("Margarethe", "your username"),
        ("margarethe2026!", "your username"),
        ("Lockstep123", "lockstep"),
        ("short", "10 to 200"),
    ] {
        let refused = set(password).json;
        let detail = refused["detail"].as_str().unwrap_or_default();
        assert!(refused["field"] == "password" && detail.contains(reason), "{password}: {refused}");
    }
    assert_eq!(set("margarethe rides a green bicycle").status, 200);
}

#[test]
fn wrong_passwords_pause_the_guesser_and_are_logged_with_the_address() {
    let mut cluster = Cluster::ready(SMALL);
    admin(&cluster, "ada");
    operator(&cluster, &["auth", "on"]);
    sign_in(&cluster, "ada", "wrong", &[("X-Forwarded-For", "192.0.2.1")]);
    assert!(
        cluster.gateways[0].lines().contains("WARN  wrong password from 127.0.0.1 for ada\n"),
        "no proxy is listed"
    );

    restart_with(&mut cluster, 0, &[("forwarding_proxies", "127.0.0.1,10.0.0.0/8")]);
    let guess = |n: u32| {
        let chain = format!("192.0.2.{n}, 2001:db8::{n}, 10.1.2.3");
        sign_in(&cluster, "ada", "wrong", &[("X-Forwarded-For", &chain)])
    };
    (1..=6).for_each(|n| assert_eq!(guess(n).code(), "wrong_password"));
    assert!((7..15).any(|n| guess(n).code() == "too_many_tries"), "neither a forged nor a nearby address helps");
    assert_eq!(sign_in(&cluster, "ada", PASSWORD, &[("X-Forwarded-For", "198.51.100.1")]).status, 200);
    sign_in(&cluster, "my-secret-in-the-wrong-field", "wrong", &[("X-Forwarded-For", "198.51.100.2:4711")]);
    let log = cluster.gateways[0].lines();
    assert!(log.contains("wrong password from 2001:db8::1 for ada\n"), "{log}");
    assert!(log.contains("wrong password from 198.51.100.2 for an unknown user\n") && !log.contains("my-secret"));
}

#[test]
fn only_a_session_needs_the_password_for_tokens_and_links() {
    let mut cluster = Cluster::ready(SMALL);
    let session = admin(&cluster, "ada");
    invite(&cluster, "bob");
    let made = operator(&cluster, &["token", "create", "ada", "bot"]);
    let program = format!("Bearer {}", made["token"].as_str().expect("a token"));
    operator(&cluster, &["auth", "on"]);
    restart_with(&mut cluster, 0, &[("sign_in_proxies", "127.0.0.1")]);
    let calls = |handle: &str| {
        let link = ("/v1/users/bob/link", Value::Null);
        [("/v1/tokens", json!({ "name": "bot" })), ("/v1/users", json!({ "handle": handle })), link]
    };
    let as_bearer = session.replace("lockstep_token=", "Bearer ");
    for (path, mut body) in calls("eve") {
        for header in [("Cookie", session.as_str()), ("Authorization", &as_bearer)] {
            assert_eq!(send(&cluster, ("POST", path), &body, &[header]).code(), "password_needed", "{path}");
        }
        for (password, status) in [("wrong", 401), (PASSWORD, 201)] {
            body["password"] = json!(password);
            assert_eq!(send(&cluster, ("POST", path), &body, &[("Cookie", &session)]).status, status, "{path}");
        }
    }
    let promote = |body: Value| send(&cluster, ("PATCH", "/v1/users/eve"), &body, &[("Cookie", &session)]);
    assert_eq!(promote(json!({ "admin": true })).code(), "password_needed");
    assert_eq!(promote(json!({ "admin": true, "password": PASSWORD })).status, 200);
    assert_eq!(promote(json!({ "admin": false })).status, 200);
    // The proxy signs in bob, who has no password.
    for (handle, header) in [("ida", ("Authorization", program.as_str())), ("omar", ("Lockstep-User", "bob"))] {
        for (path, body) in calls(handle) {
            let status = if (path, header.0) == ("/v1/tokens", "Authorization") { 403 } else { 201 };
            assert_eq!(send(&cluster, ("POST", path), &body, &[header]).status, status, "{path} with {}", header.0);
        }
    }
}

#[test]
fn a_sign_in_ends_the_browsers_earlier_session() {
    let cluster = Cluster::ready(SMALL);
    let first = admin(&cluster, "ada");
    let elsewhere = cookie(&sign_in(&cluster, "ada", PASSWORD, &[]));
    assert_eq!(sign_in(&cluster, "ada", "wrong", &[("Cookie", &elsewhere)]).status, 401);
    let second = cookie(&sign_in(&cluster, "ada", PASSWORD, &[("Cookie", &first)]));
    let statuses = [first, second, elsewhere].map(|cookie| get(&cluster, "/v1/me", &[("Cookie", &cookie)]).status);
    assert_eq!(statuses, [401, 200, 200]);
}

#[test]
fn the_first_request_of_a_proxys_user_works_after_the_cluster_is_closed() {
    let mut cluster = Cluster::ready(SMALL);
    invite(&cluster, "ada");
    restart_with(&mut cluster, 0, &[("sign_in_proxies", "127.0.0.1")]);
    let named = [("Lockstep-User", "ada")];
    assert_eq!(get(&cluster, "/v1/channels", &named).status, 200);
    operator(&cluster, &["auth", "on"]);
    assert_eq!(get(&cluster, "/v1/channels", &named).status, 200);
    let log = cluster.gateways[0].lines();
    assert!(log.contains("127.0.0.1/32 is a sign-in proxy"), "{log}");
}
