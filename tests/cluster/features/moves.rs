//! A thread moves to another channel. `faults/moves.rs` kills machines meanwhile.

use crate::support::accounts::{Person, closed, command};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::streams::{events, events_at};
use serde_json::{Value, json};

/// Bob has asked in `general`, and the admin Ada has replied. The texts are values of `Authorization`.
struct Team {
    cluster: Cluster,
    ada: String,
    bob: String,
    thread: String,
}

impl Team {
    fn start() -> Self {
        let (cluster, tokens) = closed(SMALL_WITH_EDITS);
        let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
        ada.posts("general", &json!({ "text": "hello" }));
        ada.posts("design", &json!({ "text": "hello" }));
        let thread = bob.posts("general", &json!({ "text": "Which cover?" }));
        ada.posts("general", &json!({ "text": "The tulip", "thread": thread }));
        Self { ada: tokens["admin"].clone(), bob: tokens["member"].clone(), cluster, thread }
    }

    fn ada(&self) -> Person<'_> {
        Person(&self.cluster, &self.ada)
    }

    fn bob(&self) -> Person<'_> {
        Person(&self.cluster, &self.bob)
    }

    fn path(&self, rest: &str) -> String {
        format!("/v1/messages/{}{rest}", self.thread)
    }

    /// Returns the new id.
    fn move_to(&self, channel: &str) -> Value {
        self.ada().does("POST", &self.path("/move"), &json!({ "channel": channel, "confirm": true }))["id"].take()
    }

    fn private_channel_of_ada(&self) -> String {
        let opened = self.ada().does("POST", "/v1/conversations", &json!({ "title": "Secret", "members": [] }));
        opened["channel"]["name"].as_str().expect("a name").to_owned()
    }
}

#[test]
fn a_former_id_still_reads_stars_and_takes_replies_in_the_new_channel() {
    let team = Team::start();
    let id = team.move_to("design");

    let message = team.bob().does("GET", &team.path(""), &Value::Null)["message"].take();
    assert_eq!([&message["id"], &message["channel"]], [&id, &json!("design")]);
    assert_eq!([&message["moved_from"], &message["user"]], [&json!(team.thread), &json!("bob")]);
    assert_eq!(team.bob().does("GET", &team.path("/replies"), &Value::Null)["messages"][0]["text"], "The tulip");
    assert_eq!(team.bob().does("PUT", &team.path("/star"), &Value::Null)["message"]["id"], id);

    let reply = json!({ "text": "Agreed", "thread": team.thread });
    assert_eq!(team.bob().asks("POST", "/v1/channels/general/messages", &reply).json["code"], "thread_elsewhere");
    assert_eq!(team.bob().does("POST", "/v1/channels/design/messages", &reply)["message"]["thread"], id);
}

#[test]
fn a_resumed_stream_shows_no_text_of_a_thread_that_has_moved() {
    let team = Team::start();
    let mut live = events(&team.cluster, &team.bob);
    team.ada().posts("general", &json!({ "text": "The start" }));
    let start = live.find(|event| event["message"]["text"] == "The start").expect("an event");
    let thread = team.ada().posts("general", &json!({ "text": "A regret" }));
    team.ada().posts("general", &json!({ "text": "Another regret", "thread": thread }));
    live.find(|event| event["message"]["text"] == "Another regret").expect("an event");

    team.ada().does("POST", &format!("/v1/messages/{thread}/move"), &json!({ "channel": "design" }));
    live.find(|event| event["type"] == "messages_moved").expect("an event");
    let path = format!("/v1/events?after={}", start["id"].as_str().expect("an id"));
    let next = events_at(&team.cluster, &team.bob, &path).find(|event| event["user"].is_string()).expect("an event");
    assert_eq!(next["type"], "messages_moved");
}

#[test]
fn a_slack_bot_edits_its_message_under_the_former_id() {
    let team = Team::start();
    team.move_to("design");
    let edit = json!({ "channel": "general", "ts": team.thread, "text": "Which flower?" });
    assert_eq!(team.bob().does("POST", "/api/chat.update", &edit)["ok"], true);
    assert_eq!(team.bob().does("GET", &team.path(""), &Value::Null)["message"]["text"], "Which flower?");
}

#[test]
fn the_retry_of_a_write_under_a_former_id_gets_its_first_answer() {
    let team = Team::start();
    team.move_to("design");

    let body = json!({ "text": "Agreed", "thread": team.thread });
    let [first, again] = [(); 2].map(|()| {
        let request = Request::with_body("POST", "/v1/channels/design/messages", &body);
        let request = request.with("Authorization", &team.bob).with("Idempotency-Key", "once");
        team.cluster.client(0).send(&request).expect("an answer").json["message"]["id"].take()
    });
    assert!(first.is_string() && first == again, "{first} {again}");
}

#[test]
fn an_outsider_learns_only_that_a_thread_has_left() {
    let team = Team::start();
    let private = team.private_channel_of_ada();
    let [of_ada, of_bob] = [&team.ada, &team.bob].map(|bearer| events(&team.cluster, bearer));
    let id = team.move_to(&private);
    team.ada().posts("general", &json!({ "text": "the end" }));

    let moves = |events: &mut dyn Iterator<Item = Value>| {
        let from_move = events.skip_while(|event| event["type"] != "messages_moved");
        let all = from_move.take_while(|event| event["message"]["text"] != "the end");
        Vec::from_iter(all.map(|event| json!([event["channel"]["name"], event["moved_out"], event["moved_in"]])))
    };
    let left = json!(["general", team.thread, null]);
    assert_eq!(moves(&mut { of_ada }), [left.clone(), json!([private, null, id])]);
    assert_eq!(moves(&mut { of_bob }), [left]);

    let refused = team.bob().asks("GET", &team.path(""), &Value::Null);
    assert!(refused.status == 404 && !refused.json.to_string().contains("moved"), "{}", refused.json);
    assert_eq!(team.bob().does("GET", "/v1/search?q=tulip", &Value::Null)["messages"], json!([]));
    assert_eq!(team.ada().does("GET", "/v1/search?q=tulip", &Value::Null)["messages"][0]["channel"], private);
}

#[test]
fn the_command_asks_before_the_words_of_others_leave_a_private_channel() {
    let team = Team::start();
    let id = team.move_to(&team.private_channel_of_ada());
    let id = id.as_str().expect("an id");

    let (is_done, output) = command(&team.cluster, Some(&team.ada), &["move", id, "design"]);
    assert!(!is_done && output.contains("--yes"), "{output}");
    assert_eq!(team.bob().asks("GET", &team.path(""), &Value::Null).status, 404);

    let (is_done, output) = command(&team.cluster, Some(&team.ada), &["move", id, "design", "--yes"]);
    assert!(is_done, "{output}");
    assert_eq!(team.bob().does("GET", &team.path(""), &Value::Null)["message"]["id"], output.trim());
}
