//! Archiving a channel cuts off its webhooks. The person who archives and the admins learn of that.

use crate::support::accounts::{Person, closed};
use crate::support::harness::{SMALL, TWO_GATEWAYS};
use crate::support::http::Request;
use crate::support::slack::webhook;
use serde_json::{Value, json};

#[test]
fn only_those_who_may_archive_a_channel_see_its_webhooks_and_get_no_secret() {
    let (cluster, tokens) = closed(SMALL);
    let [ada, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    bob.posts("builds", &json!({ "text": "mine" }));
    ada.posts("alerts", &json!({ "text": "mine" }));
    webhook(&cluster, &["builds"]);
    webhook(&cluster, &["alerts"]);
    bob.does("PATCH", "/v1/channels/builds", &json!({ "name": "ci" }));
    let private = bob.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": [] }));
    let private = private["channel"]["name"].as_str().expect("a name");
    let list =
        |person: &Person<'_>, name: &str| person.asks("GET", &format!("/v1/channels/{name}/webhooks"), &Value::Null);

    let seen = list(&bob, "ci").json;
    let created_at = &seen["webhooks"][0]["created_at"];
    assert_eq!(seen, json!({ "webhooks": [{ "user": "webhook", "created_at": created_at }] }));
    assert_eq!(list(&ada, "builds").json, seen);
    assert_eq!(list(&bob, "alerts").code(), "admin_needed");
    assert_eq!(list(&ada, private).code(), "channel_not_found");
}

#[test]
fn the_admins_hear_once_of_a_webhook_that_posts_to_an_archived_channel() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let [ada, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    bob.posts("builds", &json!({ "text": "mine" }));
    let path = webhook(&cluster, &["builds"]);
    let post = Request::text(&path, r#"{"text": "a secret build"}"#);
    assert_eq!(cluster.insist(&post).status, 200);

    bob.does("PATCH", "/v1/channels/builds", &json!({ "archived": true }));
    assert_eq!(ada.inbox(""), [""; 0]);
    for gateway in [0, 1, 0] {
        assert_eq!(cluster.client(gateway).send(&post).expect("an answer").status, 410);
    }

    let inbox = ada.inbox("");
    assert!(inbox.len() == 1 && inbox[0].contains("“webhook” could not post, because <#CBUILDS"), "{inbox:?}");
    assert_eq!(bob.inbox(""), [""; 0]);
}

#[test]
fn the_admins_hear_of_a_webhook_that_was_removed_from_its_private_channel() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let private = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": ["bob"] }));
    let private = private["channel"]["name"].as_str().expect("a name");
    let path = webhook(&cluster, &[private, "--user", "bob"]);
    let post = Request::text(&path, r#"{"text": "a build"}"#);

    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), &Value::Null);
    assert_eq!(cluster.insist(&post).status, 404);
    assert!(ada.inbox("").concat().contains("it is no longer in"), "{:?}", ada.inbox(""));
}
