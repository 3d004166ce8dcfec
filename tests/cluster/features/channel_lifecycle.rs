//! A channel is made private, deleted, restored and erased. `reach.rs` walks all endpoints for such channels.

use crate::support::accounts::{Person, add_user, closed, command, operate};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use crate::support::slack::{Socket, call, webhook};
use crate::support::streams::{events, events_at, signals};
use serde_json::{Value, json};

const END: &str = "the end";

/// Ada is an admin. Bob has created `sales`, and is its only member. The texts are values of `Authorization`.
struct Team {
    cluster: Cluster,
    ada: String,
    bob: String,
    eve: String,
}

impl Team {
    fn start() -> Self {
        let (cluster, tokens) = closed(SMALL);
        let eve = format!("Bearer {}", add_user(&cluster, "eve"));
        let team = Self { cluster, ada: tokens["admin"].clone(), bob: tokens["member"].clone(), eve };
        team.post("general", "hello");
        team.post("sales", "the first offer");
        team.bob().does("POST", "/v1/channels/sales/members", &json!({ "handle": "bob" }));
        team
    }

    fn bob(&self) -> Person<'_> {
        Person(&self.cluster, &self.bob)
    }

    fn post(&self, channel: &str, text: &str) {
        self.bob().posts(channel, &json!({ "text": text }));
    }

    fn make_private(&self) {
        self.bob().does("PATCH", "/v1/channels/sales", &json!({ "private": true }));
    }

    fn as_admin(&self, arguments: &[&str]) -> String {
        let (is_done, output) = command(&self.cluster, Some(&self.ada), &[&["channels"], arguments].concat());
        assert!(is_done, "{output}");
        output
    }

    fn status_of_history(&self, bearer: &str) -> u16 {
        Person(&self.cluster, bearer).asks("GET", "/v1/channels/sales/messages", &Value::Null).status
    }
}

/// The texts of messages and the types of other events, up to the text `END`.
fn until_end(events: impl Iterator<Item = Value>) -> Vec<String> {
    let line = |event: Value| event["message"]["text"].as_str().or(event["type"].as_str()).map(str::to_owned);
    events.filter_map(line).take_while(|line| line != END).collect()
}

#[test]
fn open_streams_follow_a_channel_that_is_made_private() {
    let team = Team::start();
    let [of_member, of_outsider] = [&team.bob, &team.eve].map(|bearer| events(&team.cluster, bearer));
    let of_joined_only = events_at(&team.cluster, &team.eve, "/v1/events?joined=true&channel=general");

    team.make_private();
    team.post("sales", "the secret offer");
    team.post("general", END);

    // A stream may begin a moment before the request that opened it.
    assert!(until_end(of_member).ends_with(&["channel_changed".into(), "the secret offer".into()]));
    assert_eq!(until_end(of_outsider).last().map(String::as_str), Some("channel_removed"));
    assert_eq!(until_end(of_joined_only).last().map(String::as_str), Some("channel_removed"));
}

#[test]
fn an_outsider_who_resumes_an_older_stream_gets_no_message_of_a_channel_that_was_made_private() {
    let team = Team::start();
    let mut live = events(&team.cluster, &team.eve);
    team.post("general", "before");
    let position = live.find(|event| event["message"]["text"] == "before").expect("an event")["id"].take();
    team.post("sales", "the second offer");
    team.make_private();
    team.post("general", END);

    let path = format!("/v1/events?after={}", position.as_str().expect("a position"));
    assert_eq!(until_end(events_at(&team.cluster, &team.eve, &path)), ["channel_removed"]);
    assert_eq!(until_end(events_at(&team.cluster, &team.bob, &path)), ["the second offer", "channel_changed"]);
}

#[test]
fn an_outsider_does_not_see_who_types_in_a_channel_that_was_made_private() {
    let team = Team::start();
    team.make_private();
    let mut heard = signals(team.cluster.client_ports[0], &team.eve);
    let watch = |state: Value| Person(&team.cluster, &team.eve).does("PUT", "/v1/me/clients/1", &state);

    // Ada's presence comes in a later packet of signals than Bob's typing.
    watch(json!({ "active": true, "channel": "sales", "people": ["ada"] }));
    team.bob().does("POST", "/v1/channels/sales/typing", &Value::Null);
    let mut of_member = signals(team.cluster.client_ports[0], &team.bob);
    team.bob().does("PUT", "/v1/me/clients/1", &json!({ "active": true, "people": ["bob"] }));
    of_member.find(|signal| signal["user"] == "bob").expect("the packet with the typing was sent");
    Person(&team.cluster, &team.ada).does("PUT", "/v1/me/clients/1", &json!({ "active": true }));

    assert_eq!(heard.next().expect("a signal")["type"], "presence");
}

#[test]
fn a_webhook_keeps_posting_to_a_channel_that_was_made_private_and_to_no_other() {
    let team = Team::start();
    let path = webhook(&team.cluster, &["sales"]);
    team.make_private();

    assert_eq!(
        team.cluster
            .insist(&Request::with_body("POST", &path, &json!({ "text": "paid", "channel": "#general" })))
            .status,
        200
    );
    assert_eq!(
        team.bob().does("GET", "/v1/channels/sales/messages?limit=1", &Value::Null)["messages"][0]["text"],
        "paid"
    );
}

#[test]
fn slacks_api_lists_a_converted_channel_as_private_under_its_old_id() {
    let team = Team::start();
    team.post("zoo", "hello");
    let ask = |bearer, method, fields| call(&team.cluster, bearer, method, fields);
    let id = ask(&team.bob, "conversations.info", json!({ "channel": "sales" }))["channel"]["id"].take();
    ask(&team.bob, "admin.conversations.convertToPrivate", json!({ "channel_id": id }));

    let names = |bearer, types: &str| {
        let (mut names, mut cursor) = (Vec::new(), json!(""));
        loop {
            let mut page = ask(bearer, "conversations.list", json!({ "types": types, "limit": 1, "cursor": cursor }));
            names.extend(page["channels"][0]["name"].as_str().map(str::to_owned));
            cursor = page["response_metadata"]["next_cursor"].take();
            if cursor.as_str().is_none_or(str::is_empty) {
                return names;
            }
        }
    };
    assert_eq!(names(&team.bob, "public_channel,private_channel"), ["general", "sales", "zoo"]);
    assert_eq!(names(&team.bob, "private_channel"), ["sales"]);
    assert_eq!(names(&team.bob, "public_channel"), ["general", "zoo"]);
    assert_eq!(names(&team.eve, "public_channel,private_channel"), ["general", "zoo"]);
    assert_eq!(ask(&team.bob, "conversations.info", json!({ "channel": id }))["channel"]["is_private"], true);
}

#[actix_rt::test]
async fn slacks_events_call_a_converted_channel_a_group() {
    let team = Team::start();
    let mut socket = Socket::open(&team.cluster, &team.bob, "rtm.connect").await;
    team.post("sales", "before");
    assert_eq!(socket.until("/text", "before").await["channel_type"], "channel");

    team.make_private();
    team.post("sales", "after");
    assert_eq!(socket.until("/text", "after").await["channel_type"], "group");
}

#[test]
fn the_command_asks_before_it_makes_a_channel_private() {
    let team = Team::start();
    let (is_done, _) = command(&team.cluster, Some(&team.ada), &["channels", "sales", "--make-private"]);
    assert_eq!((is_done, team.status_of_history(&team.eve)), (false, 200));

    assert!(team.as_admin(&["sales", "--make-private", "--yes"]).contains("  private"));
    assert_eq!(team.status_of_history(&team.eve), 404);
    operate(&team.cluster, "user admit eve sales").is(0, &[]);
    assert_eq!(team.status_of_history(&team.eve), 200);
}

#[test]
fn a_deleted_channel_returns_to_its_members_streams_when_it_is_restored() {
    let team = Team::start();
    let heard = events_at(&team.cluster, &team.bob, "/v1/events?joined=true");

    team.as_admin(&["sales", "--delete"]);
    assert_eq!(team.status_of_history(&team.bob), 404);
    assert!(team.as_admin(&["--deleted"]).contains("deleted by ada, restorable until"));
    team.as_admin(&["sales", "--restore"]);
    team.post("sales", "back again");
    team.post("sales", END);

    assert!(until_end(heard).ends_with(&["channel_removed", "channel_created", "back again"].map(str::to_owned)));
}

#[test]
fn erase_removes_a_deleted_channel_only_after_a_confirmation() {
    let team = Team::start();
    team.as_admin(&["sales", "--delete"]);

    operate(&team.cluster, "erase").is(1, &["NOT EVERYTHING", "#sales"]);
    assert!(team.as_admin(&["--deleted"]).contains("sales"));

    operate(&team.cluster, "erase --yes").is(0, &["are erased"]);
    assert!(!team.as_admin(&["--deleted"]).contains("sales"));
    assert_eq!(Person(&team.cluster, &team.eve).asks("PUT", "/v1/channels/sales", &Value::Null).status, 201);
    assert_eq!(team.bob().does("GET", "/v1/channels/sales/messages", &Value::Null)["messages"], json!([]));
}
