//! The attributes of accounts and conversations on real processes: in every answer, in events, and for commands.

use crate::support::accounts::{closed, get, operator, send};
use crate::support::harness::SMALL_WITH_EDITS;
use crate::support::http::Request;
use crate::support::slack::{call, webhook};
use crate::support::streams::events;
use serde_json::json;

#[test]
fn attributes_an_admin_sets_a_purpose_and_every_answer_about_the_channel_shows_it() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bob) = (&tokens["admin"], &tokens["member"]);
    let id = call(&cluster, ada, "conversations.create", json!({ "name": "plans" }))["channel"]["id"].clone();
    assert!(send(&cluster, bob, ("POST", "/v1/channels/plans/members"), json!({ "handle": "bob" })).status < 300);
    let patch = |bearer, body| send(&cluster, bearer, ("PATCH", "/v1/channels/plans"), body);
    assert_eq!(patch(bob, json!({ "purpose": "Mine" })).code(), "admin_needed");
    assert_eq!(patch(ada, json!({ "purpose": "x".repeat(251) })).json["field"], "purpose");
    assert_eq!(patch(ada, json!({ "purpose": "One", "topic": "Two" })).code(), "malformed");
    let shown = || {
        [
            get(&cluster, bob, "/v1/channels/plans")["channel"].get("purpose").cloned(),
            get(&cluster, bob, "/v1/channels")["channels"][0].get("purpose").cloned(),
            get(&cluster, bob, "/v1/me")["conversations"][0].get("purpose").cloned(),
        ]
    };
    let mut events = events(&cluster, bob);
    for purpose in [Some(json!("Plan releases")), None] {
        assert_eq!(patch(ada, json!({ "purpose": purpose })).status, 200);
        assert_eq!(shown(), [(); 3].map(|()| purpose.clone()));
        let event = events.find(|event| event["type"] == "channel_changed").expect("an event");
        assert_eq!(event["channel"].get("purpose"), purpose.as_ref());
        let info = call(&cluster, bob, "conversations.info", json!({ "channel": id }));
        assert_eq!(info["channel"]["purpose"]["value"], purpose.unwrap_or(json!("")));
    }
}

#[test]
fn attributes_an_admin_marks_a_bot_and_every_answer_about_the_account_shows_it() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bob) = (&tokens["admin"], &tokens["member"]);
    assert_eq!(send(&cluster, bob, ("PATCH", "/v1/me"), json!({ "kind": "bot" })).code(), "admin_needed");
    let patch = |body| send(&cluster, ada, ("PATCH", "/v1/users/bob"), body);
    assert_eq!(patch(json!({ "kind": "robot" })).status, 400);
    assert_eq!(patch(json!({ "kind": "bot", "admin": true })).code(), "malformed");
    let shown = || {
        [
            get(&cluster, ada, "/v1/users")["users"][1].get("kind").cloned(),
            get(&cluster, bob, "/v1/session").get("kind").cloned(),
            operator(&cluster, &["user", "list"])["users"][1].get("kind").cloned(),
        ]
    };
    let mut events = events(&cluster, ada);
    for kind in [Some(json!("bot")), None] {
        assert_eq!(patch(json!({ "kind": kind })).status, 200);
        assert_eq!(shown(), [(); 3].map(|()| kind.clone()));
        let event = events.find(|event| event["type"] == "user_changed").expect("an event");
        assert_eq!(event["account"].get("kind"), kind.as_ref());
        assert_eq!(call(&cluster, ada, "users.list", json!({}))["members"][1]["is_bot"], kind.is_some());
    }
}

#[test]
fn attributes_do_not_hide_a_private_channel_from_operators_commands() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = &tokens["admin"];
    let opened = send(&cluster, ada, ("POST", "/v1/conversations"), json!({ "title": "alerts", "members": ["bob"] }));
    let name = opened.json["channel"]["name"].as_str().expect("a name");
    let path = format!("/v1/channels/{name}");
    assert_eq!(send(&cluster, ada, ("PATCH", &path), json!({ "purpose": "Alarms" })).status, 200);
    assert!(operator(&cluster, &["user", "channels"]).to_string().contains(name));
    let hook = webhook(&cluster, &[name, "--user", "bob"]);
    assert_eq!(cluster.insist(&Request::post(&hook, "disk full")).status, 200);
    assert_eq!(get(&cluster, ada, &format!("{path}/messages"))["messages"][0]["text"], "disk full");
}
