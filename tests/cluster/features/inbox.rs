//! The inbox on real processes: over HTTP, from a webhook, and in the terminal.

use crate::support::accounts::{Person, closed, create_channel, operator};
use crate::support::harness::TWO_GATEWAYS;
use crate::support::http::Request;
use crate::support::process::BINARY;
use serde_json::{Value, json};
use std::process::Command;

#[test]
fn s7_items_of_every_source_stay_until_they_are_seen_or_done() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let (ada, bob, none) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]), &Value::Null);
    let first = bob.posts("general", &json!({ "text": "lunch?" }));
    bob.does("POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    let reply = ada.posts("general", &json!({ "text": "at noon", "thread": first }));
    let edited = ada.posts("elsewhere", &json!({ "text": "somebody" }));
    ada.does("PATCH", &format!("/v1/messages/{edited}"), &json!({ "text": "@bob" }));
    let direct = ada.does("POST", "/v1/conversations", &json!({ "members": ["bob"] }));
    ada.posts(direct["channel"]["name"].as_str().expect("a name"), &json!({ "text": "psst" }));
    create_channel(&cluster, "general");
    let hook = operator(&cluster, &["webhook", "create", "general"]);
    let path = format!("/hooks/{}", hook["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("a secret"));
    assert_eq!(cluster.insist(&Request::post(&path, "<!channel> fire")).status, 200);
    let all = ["everyone <!channel> fire", "direct psst", "mention @bob", "reply at noon"];
    assert_eq!(bob.inbox(""), all);
    assert_eq!(bob.inbox("&reason=reply&reason=direct"), [all[1], all[3]]);
    assert!(ada.inbox("").is_empty());
    assert_eq!(bob.does("GET", "/v1/threads", none)["threads"][0]["message"]["id"], json!(first));

    let mut command = Command::new(BINARY);
    command.args(["inbox", "--gateway", &format!("http://{}", cluster.client_ports[0])]);
    let shown = command.env("LOCKSTEP_TOKEN", bob.1.trim_start_matches("Bearer ")).output().expect("it starts").stdout;
    let shown = String::from_utf8_lossy(&shown);
    let labels =
        Vec::from_iter(shown.lines().filter_map(|line| line.split(' ').next()).filter(|label| !label.is_empty()));
    assert_eq!(labels, ["reply", "mention", "direct", "@channel"], "{shown}");

    bob.does("PUT", &format!("/v1/messages/{first}/read?id={reply}"), none);
    bob.does("PUT", &format!("/v1/messages/{edited}/saved"), none);
    bob.does("POST", "/v1/inbox/done", &json!({ "ids": [edited, "1700000000.000002"] }));
    bob.does("PUT", "/v1/channels/general/notifications", &json!({ "level": "mute" }));
    let lists = ["", "&list=saved", "&list=done"].map(|query| bob.inbox(query));
    assert_eq!(lists, [["direct psst"], ["null @bob"], ["null @bob"]]);
    let summary = bob.does("GET", "/v1/inbox/summary", none);
    assert_eq!((&summary["items"][0]["reason"], &summary["levels"]), (&json!("direct"), &json!({ "general": "mute" })));
}
