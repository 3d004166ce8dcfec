//! Signed events of code hosts, as JSON and as forms.

use crate::support::accounts::{Person, closed, operator};
use crate::support::gate::eventually;
use crate::support::harness::{SMALL, TWO_GATEWAYS};
use crate::support::http::{Client, Request};
use crate::support::slack::webhook;
use data_encoding::HEXLOWER;
use ring::hmac;
use serde_json::{Value, json};

fn json_event(action: &str, second: u8) -> String {
    let pull = json!({
        "number": 7, "title": "Ask @ada", "user": { "login": "eve" }, "merged": action == "closed",
        "updated_at": format!("2027-01-04T09:00:0{second}Z"),
    });
    let repository = json!({ "id": 1, "full_name": "acme/shop" });
    json!({ "action": action, "pull_request": pull, "repository": repository, "sender": { "login": "eve" } })
        .to_string()
}

/// A form, as GitHub sends it by default.
fn event(action: &str, second: u8) -> String {
    url::form_urlencoded::Serializer::new(String::new()).append_pair("payload", &json_event(action, second)).finish()
}

#[test]
fn a_signed_pull_request_is_one_card_through_races_and_redeliveries() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let ada = Person(&cluster, &tokens["admin"]);
    let get = |path: &str| ada.does("GET", path, &Value::Null);
    let path = webhook(&cluster, &["code"]);
    let id = get("/v1/webhooks")["webhooks"][0]["id"].as_str().expect("an id").to_owned();
    let printed = operator(&cluster, &["webhook", "secret", &id]);
    let key = hmac::Key::new(hmac::HMAC_SHA256, printed["secret"].as_str().expect("a secret").as_bytes());
    assert_eq!(get("/v1/webhooks")["webhooks"][0]["has_secret"], true);

    let gateways = [0, 1].map(|gateway| cluster.client(gateway).address());
    let with_query = format!("{path}?text=unsigned");
    let send = |gateway: usize, delivery: &str, body: &str| {
        let signature = format!("sha256={}", HEXLOWER.encode(hmac::sign(&key, body.as_bytes()).as_ref()));
        let request = Request::text(&with_query, body)
            .with("X-GitHub-Event", "pull_request")
            .with("X-GitHub-Delivery", delivery)
            .with("X-Hub-Signature-256", &signature);
        eventually("an answer", || {
            Client::new(gateways[gateway]).send(&request).ok().filter(|reply| reply.status != 503)
        })
        .status
    };
    std::thread::scope(|scope| {
        for (gateway, action, second) in [(0, "opened", 1), (1, "opened", 1), (0, "closed", 3), (1, "closed", 3)] {
            scope.spawn(move || assert_eq!(send(gateway, action, &event(action, second)), 200));
        }
    });
    for (action, second) in [("closed", 3), ("edited", 2), ("labeled", 4)] {
        assert_eq!(send(1, "a replay with another id", &json_event(action, second)), 200);
    }

    let messages = || get("/v1/channels/code/messages")["messages"].as_array().expect("messages").clone();
    let cards = Vec::from_iter(messages().into_iter().filter(|one| one["text"].to_string().contains("#7")));
    assert!(cards.len() == 1 && cards[0]["text"].to_string().contains("*Merged*"), "{cards:?}");
    let thread = get(&format!("/v1/messages/{}/replies", cards[0]["id"].as_str().expect("an id")));
    assert_eq!(thread["messages"].to_string().matches("eve merged this").count(), 1, "{thread}");
    assert!(ada.inbox("").is_empty());
    assert!(messages().iter().all(|one| one["text"] != "unsigned"), "the signature does not cover the query");

    assert_eq!(send(0, "slack", r#"{"text": "for Slack"}"#), 200);
    assert!(messages().iter().any(|one| one["text"] == "for Slack"));
    let unsigned = || cluster.insist(&Request::post(&path, "unsigned")).status;
    assert_eq!(unsigned(), 403);
    for request in [
        Request::post(&path, "unsigned"),
        Request::text(&path, r#"{"text": "unsigned", "channel": "@admin"}"#),
        Request::text(&path, "{}").with("X-GitHub-Event", "ping"),
    ] {
        assert_eq!(cluster.insist(&request).text().as_deref(), Some("invalid_signature"));
    }

    let secret_path = format!("/v1/webhooks/{id}/secret?user=webhook");
    ada.does("PUT", &secret_path, &json!({ "secret": "another" }));
    assert_eq!(send(1, "late", &event("edited", 5)), 403);
    ada.does("DELETE", &secret_path, &Value::Null);
    assert_eq!(unsigned(), 200);

    let ping = || cluster.insist(&Request::text(&path, "{}").with("X-GitHub-Event", "ping")).status;
    assert_eq!(ping(), 200);
    operator(&cluster, &["token", "revoke", "webhook", &id]);
    assert_eq!(ping(), 404);
}

#[test]
fn a_form_of_gitea_counts_only_with_the_json_that_is_signed() {
    let (cluster, tokens) = closed(SMALL);
    let get = |path: &str| Person(&cluster, &tokens["admin"]).does("GET", path, &Value::Null);
    let path = webhook(&cluster, &["code"]);
    let id = get("/v1/webhooks")["webhooks"][0]["id"].as_str().expect("an id").to_owned();
    let printed = operator(&cluster, &["webhook", "secret", &id]);
    let key = hmac::Key::new(hmac::HMAC_SHA256, printed["secret"].as_str().expect("a secret").as_bytes());
    let signature = HEXLOWER.encode(hmac::sign(&key, json_event("closed", 1).as_bytes()).as_ref());
    let send = |body: &str| {
        let request = Request::text(&path, body).with("X-Gitea-Event", "pull_request");
        cluster.insist(&request.with("X-Gitea-Signature", &signature)).status
    };

    let form = event("closed", 1);
    assert_eq!(send(&event("reopened", 2)), 403);
    for body in [form.clone(), form.replace("eve", "%65ve"), format!("{form}&{}", event("reopened", 2))] {
        assert_eq!(send(&body), 200);
    }

    let messages = get("/v1/channels/code/messages")["messages"].to_string();
    assert_eq!(messages.matches("eve merged this").count(), 1, "{messages}");
    assert!(!messages.contains("reopened"), "{messages}");
}
