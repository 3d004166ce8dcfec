//! Polls through the API.

use crate::support::accounts::{Person, closed, operate};
use crate::support::gate::eventually;
use crate::support::harness::SMALL;
use crate::support::streams::events;
use crate::support::times::in_seconds;
use serde_json::{Value, json};

#[test]
fn a_poll_counts_hides_anonymous_voters_and_closes_by_itself() {
    let (cluster, tokens) = closed(SMALL);
    let [ada, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    let ask = |poll: Value| ada.posts("general", &json!({ "text": "Which cover?", "poll": poll }));
    let vote = |id: &str| bob.asks("PUT", &format!("/v1/messages/{id}/vote"), &json!({ "options": [1] })).json;
    let get = |id: &str, rest: &str| bob.does("GET", &format!("/v1/messages/{id}{rest}"), &Value::Null);
    let mut stream = events(&cluster, &tokens["admin"]);

    let anonymous = ask(json!({ "options": ["tulip", "lark"], "anonymous": true }));
    vote(&anonymous);
    let event = stream.find(|event| event["type"] == "poll_changed").expect("an event");
    assert_eq!(event["message"]["poll"]["options"][1], json!({ "text": "lark", "count": 1, "users": [] }));
    assert!(!event.to_string().contains("bob"), "{event}");
    assert_eq!(get(&anonymous, "/vote")["options"], json!([1]));

    let named = ask(json!({ "options": ["tulip", "lark"] }));
    assert_eq!(vote(&named)["message"]["poll"]["options"][1]["users"], json!(["bob"]));
    assert_eq!(get(&named, "/poll/voters")["voters"], json!([{ "user": "bob", "options": [1] }]));

    let due = ask(json!({ "options": ["tulip", "lark"], "closes_at": in_seconds(0) }));
    eventually("the timer", || get(&due, "")["message"]["poll"]["closed_at"].is_string().then_some(()));
    assert_eq!(vote(&due)["code"], "poll_closed");

    operate(&cluster, "user export bob bob.zip").is(0, &[]);
    let mut zip = zip::ZipArchive::new(std::fs::File::open(cluster.path("bob.zip")).expect("a file")).expect("a zip");
    let votes: Value = serde_json::from_reader(zip.by_name("votes.json").expect("an entry")).expect("JSON");
    assert_eq!(votes, json!([{ "channel": "general", "message": named, "options": [1] }]));
}
