//! No person gets the account `webhook`, which joins private channels.

use crate::support::accounts::{Person, closed, command, create_channel, operator};
use crate::support::client_port::{self, PASSWORD, restart_with};
use crate::support::harness::{Cluster, SMALL};
use crate::support::samples::archive;
use serde_json::{Value, json};

/// Tries to set a password with the link that a command has printed. Returns the status.
fn use_link(cluster: &Cluster, printed: &Value) -> u16 {
    let secret = printed["link"].as_str().and_then(|link| link.rsplit('/').next()).expect("a link");
    client_port::send(cluster, ("POST", "/v1/password"), &json!({ "secret": secret, "password": PASSWORD }), &[]).status
}

#[test]
fn no_way_in_gives_a_person_the_handle_webhook() {
    let (mut cluster, tokens) = closed(SMALL);
    restart_with(&mut cluster, 0, &[("sign_in_proxies", "127.0.0.1")]);
    let ada = Person(&cluster, &tokens["admin"]);
    let link = ada.does("POST", "/v1/team/join-link", &json!({ "days": 1, "max_uses": 1 }));
    let code = link["link"]["url"].as_str().and_then(|url| url.rsplit('#').next()).expect("a link");
    let newcomer = json!({ "code": code, "handle": "Webhook", "password": PASSWORD });
    assert_eq!(client_port::send(&cluster, ("POST", "/v1/team/join"), &newcomer, &[]).code(), "invalid_argument");
    assert_eq!(ada.asks("POST", "/v1/users", &json!({ "handle": "webhook" })).code(), "invalid_argument");
    ada.does("POST", "/v1/invitations", &json!({ "list": "@webhook" }));
    let (is_done, said) = command(&cluster, None, &["user", "add", "webhook"]);
    assert!(!is_done && said.contains("incoming webhooks"), "{said}");
    let people = json!([{ "id": "U1", "team_id": "T1", "name": "webhook", "profile": { "email": "w@example.org" } }]);
    let export = archive(&cluster.path("export"), &[("users.json", people), ("channels.json", json!([]))]);
    let (is_done, said) = command(&cluster, None, &["import", "slack", &export, "--user", "U1=webhook"]);
    assert!(!is_done && said.contains("reserved"), "{said}");
    assert_eq!(operator(&cluster, &["import", "slack", &export])["renamed"]["@webhook"], "@webhook-u1");
    let users = operator(&cluster, &["user", "list"]);
    assert!(users["users"].as_array().expect("users").iter().all(|user| user["handle"] != "webhook"), "{users}");

    create_channel(&cluster, "alerts");
    operator(&cluster, &["webhook", "create", "alerts"]);
    assert_eq!(use_link(&cluster, &operator(&cluster, &["user", "reset", "bob"])), 200);
    assert_eq!(use_link(&cluster, &operator(&cluster, &["user", "reset", "webhook"])), 422);
    assert_eq!(client_port::get(&cluster, "/v1/me", &[("Lockstep-User", "ada")]).status, 200);
    assert_eq!(client_port::get(&cluster, "/v1/me", &[("Lockstep-User", "webhook")]).code(), "invalid_argument");
}

#[test]
fn an_account_that_a_person_has_gets_no_webhook_and_status_names_the_remedy() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let hush = ada.does("POST", "/v1/conversations", &json!({ "title": "hush" }))["channel"]["name"].take();
    operator(&cluster, &["user", "add", "webhook", "--bot"]);
    let warns = || command(&cluster, None, &["status"]).1.contains("WARNING: a person has the account `webhook`");
    assert!(!warns());
    assert!(
        !command(&cluster, None, &["user", "change", "webhook", "--email", "w@example.org"]).0,
        "a bot has no address"
    );
    for change in [json!({ "admin": true }), json!({ "kind": "person" })] {
        ada.does("PATCH", "/v1/users/webhook", &change);
    }
    assert!(!warns(), "neither is a way in");
    operator(&cluster, &["token", "create", "webhook", "a person's"]);

    assert_eq!(ada.asks("POST", "/v1/webhooks", &json!({ "channel": hush })).code(), "webhook_account_taken");
    let members = ada.does("GET", &format!("/v1/channels/{}/members", hush.as_str().expect("a name")), &Value::Null);
    assert!(!members.to_string().contains("webhook"), "{members}");
    create_channel(&cluster, "alerts");
    let (is_done, said) = command(&cluster, None, &["webhook", "create", "alerts"]);
    assert!(!is_done && said.contains("a person has the account"), "{said}");
    assert!(warns());

    operator(&cluster, &["user", "disable", "webhook"]);
    operator(&cluster, &["user", "bring-back", "webhook"]);
    ada.does("POST", "/v1/webhooks", &json!({ "channel": hush }));
    assert!(!warns());
}
