//! `GET /v1/me/changes` on real processes: it agrees with the single routes, and a `since` ends with its primary.

use crate::support::accounts::{Person, closed, get};
use crate::support::harness::SMALL;
use crate::support::http::Request;
use crate::support::times::in_seconds;
use serde_json::{Value, json};

fn path_after(answer: &Value) -> String {
    let since = answer["since"].as_str().expect("a text");
    format!("/v1/me/changes?since={since}&people_since={since}&people=ada,bob")
}

#[test]
fn a_whole_answer_has_the_bodies_of_the_single_routes() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let bob = Person(&cluster, &tokens["member"]);
    let read = |path: &str| get(&cluster, &tokens["read"], path);
    assert_eq!(read("/v1/session")["changes"], true);
    assert_eq!(cluster.insist(&Request::new("GET", "/v1/session")).json.get("changes"), None);

    let id = ada.posts("general", &json!({ "text": "@bob" }));
    ada.does("POST", "/v1/groups", &json!({ "handle": "ops", "add": ["bob"] }));
    bob.does("POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    bob.does("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    bob.does("PUT", &format!("/v1/messages/{id}/saved"), &Value::Null);
    bob.does("PUT", "/v1/channels/general/draft", &json!({ "text": "Could you" }));
    bob.does("POST", "/v1/channels/general/scheduled", &json!({ "text": "later", "at": in_seconds(3_600) }));

    let mut conversations = read("/v1/me")["conversations"].take();
    for one in conversations.as_array_mut().expect("a list") {
        one["read_revision"] = Value::Null;
    }
    let mut inbox = read("/v1/inbox/summary");
    inbox["whole"] = json!(true);
    let lists = json!({
        "sidebar": read("/v1/me/sidebar"), "later": read("/v1/later"), "scheduled": read("/v1/scheduled"),
        "drafts": read("/v1/drafts"), "calls": read("/v1/calls"),
    });

    let whole = read("/v1/me/changes?lists=true&since=unusable");
    let expected = json!({
        "since": whole["since"], "whole": true, "conversations": conversations, "next": null, "inbox": inbox,
        "groups": read("/v1/groups")["groups"], "lists": lists,
    });
    assert_eq!(whole, expected);

    let first = read("/v1/me?limit=1");
    let page = read(&format!("/v1/me/changes?after={}", first["next"].as_str().expect("a cursor")));
    assert_eq!(page, json!({ "conversations": [conversations[1]], "next": null }));
    assert_eq!(bob.asks("GET", "/v1/me/changes?after=unusable", &Value::Null).status, 400);
}

#[test]
fn a_since_gives_differences_until_the_data_nodes_restart() {
    let (mut cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let bob = Person(&cluster, &tokens["member"]);
    for channel in ["general", "quiet"] {
        ada.posts(channel, &json!({ "text": "@bob" }));
        bob.does("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": "bob" }));
    }
    let whole = get(&cluster, bob.1, "/v1/me/changes");

    let id = ada.posts("general", &json!({ "text": "lunch?" }));
    let difference = get(&cluster, bob.1, &path_after(&whole));
    let mut general = whole["conversations"][0].clone();
    general["newest"] = json!(id);
    assert_eq!((&difference["whole"], &difference["conversations"]), (&json!(false), &json!([general])));
    assert_eq!(
        difference["inbox"],
        json!({ "whole": false, "items": [whole["inbox"]["items"][1]], "has_more": false, "levels": {} })
    );
    assert_eq!((difference.get("groups"), difference.get("lists")), (None, None));

    let nodes = cluster.running();
    cluster.kill_all_nodes();
    for id in nodes {
        cluster.node(id).start();
    }

    let again = get(&cluster, &tokens["member"], &path_after(&difference));
    assert_eq!((&again["whole"], &again["stale_people"]), (&json!(true), &json!(["ada", "bob"])));
}
