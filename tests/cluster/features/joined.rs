//! Streams with `joined=true`, and the pages of a user's conversations.

use crate::support::accounts::{Person, closed};
use crate::support::gate::WIDE;
use crate::support::harness::{Cluster, TWO_GATEWAYS};
use crate::support::web_socket::Wire;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

/// The texts and the other types of a stream's events, until the text "end". A `!` marks `for_you`.
fn stream(cluster: &Cluster, gateway: usize, token: &str, query: &str) -> impl Iterator<Item = String> + use<> {
    let mut stream = TcpStream::connect(cluster.client_ports[gateway]).expect("a connection");
    stream.set_read_timeout(Some(WIDE)).expect("a limit");
    write!(stream, "GET /v1/events?joined=true&{query} HTTP/1.1\r\nHost: test\r\nAuthorization: {token}\r\n\r\n")
        .expect("sent");
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok).take(200);
    assert!(lines.any(|line| line.starts_with("id: ")), "the stream has begun");
    let events = lines.filter_map(|line| serde_json::from_str::<Value>(line.strip_prefix("data: ")?).ok());
    let shown = |event: Value| {
        let text = event["message"]["text"].as_str().or(event["type"].as_str()).unwrap_or_default();
        format!("{text}{}", if event["for_you"] == true { "!" } else { "" })
    };
    events.map(shown).take_while(|text| text != "end")
}

#[test]
fn a_joined_stream_has_only_own_and_named_conversations_and_the_inbox() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let (ada, bob, none) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]), &Value::Null);
    let post = |channel: &str, text: &str| ada.posts(channel, &json!({ "text": text }));
    let [.., followed, other] = ["own", "named", "later", "far", "far"].map(|channel| post(channel, "first"));
    bob.does("POST", "/v1/channels/own/members", &json!({ "handle": "bob" }));
    bob.does("PUT", &format!("/v1/messages/{followed}/follow"), none);
    let opened = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": ["bob"] }));
    let private = opened["channel"]["name"].as_str().expect("a name");
    let secret = post(private, "@bob");
    let session = bob.asks("GET", "/v1/session", none);
    let position = ["lockstep-view", "lockstep-index"].map(|name| session.header(name).expect("a receipt")).join("-");
    let query = format!("channel=named&after={position}");
    let live = stream(&cluster, 0, bob.1, &query);

    for channel in ["own", "far", "named"] {
        post(channel, channel);
    }
    post("far", "@bob");
    ada.posts("far", &json!({ "text": "followed", "thread": followed }));
    ada.posts("far", &json!({ "text": "other", "thread": other }));
    ada.does("PUT", &format!("/v1/channels/own/read?id={other}"), none);
    bob.does("POST", "/v1/channels/later/members", &json!({ "handle": "bob" }));
    post("later", "later");
    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), none);
    ada.posts(private, &json!({ "text": "secret @bob", "thread": secret }));
    post("own", "end");
    let all = ["own", "named", "@bob!", "followed!", "member_added", "later", "member_removed"];
    assert_eq!(Vec::from_iter(live), all);
    assert_eq!(Vec::from_iter(stream(&cluster, 0, bob.1, &query)), all, "from the buffer");
    assert_eq!(Vec::from_iter(stream(&cluster, 1, bob.1, &query)), all, "from a data node");

    let mut socket =
        Wire::open(cluster.client_ports[0], "/v1/socket?joined=true&channel=named", &[("Authorization", bob.1)]);
    socket.say(&json!({ "follow": ["far", private] }));
    socket.say(&json!({ "n": 1, "method": "DELETE", "path": "/v1/channels/own/members?user=bob" }));
    assert_eq!(socket.hear("answer")["status"], 200);
    for channel in ["own", "named", private, "far"] {
        post(channel, channel);
    }
    assert_eq!(socket.hear("message_posted")["message"]["text"], "far");
}

#[test]
fn a_socket_takes_people_and_presence_as_its_hello_says() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let open = |role: &str, query: &str, takes: Value| {
        let path = format!("/v1/socket?{query}");
        let mut socket = Wire::open(cluster.client_ports[0], &path, &[("Authorization", tokens[role].as_str())]);
        assert_eq!(socket.hear("hello")["takes"], takes, "{role} {query}");
        socket
    };
    let refuses = |socket: &mut Wire, setting: &Value| {
        socket.say(setting);
        let answer = socket.hear("answer");
        assert_eq!(json!([answer["n"], answer["body"]["code"]]), json!([null, "invalid_argument"]), "{setting}");
    };
    let presence = json!({ "presence": { "active": true, "people": ["nobody", "ada"] } });

    refuses(&mut open("read", "joined=true&signals=1", json!(["people"])), &presence);
    refuses(&mut open("member", "events=false&joined=true&signals=2", Value::Null), &presence);
    let mut ada = open("admin", "signals=3", json!(["presence"]));
    refuses(&mut ada, &json!({ "people": [] }));

    let mut bob = open("member", "joined=true&signals=4", json!(["people", "presence"]));
    bob.say(&presence);
    assert_eq!(bob.hear("present"), json!({ "type": "present", "people": ["nobody", "ada"], "active": [] }));
    ada.say(&presence);
    assert_eq!(bob.hear("presence"), json!({ "type": "presence", "user": "ada", "active": true }));

    bob.say(&json!({ "people": ["nobody"] }));
    refuses(&mut bob, &json!({ "people": ["ada", "no handle"] }));
    for role in ["admin", "member"] {
        Person(&cluster, &tokens[role]).does("PATCH", "/v1/me", &json!({ "status": "busy" }));
    }
    assert_eq!(bob.hear("user_changed")["account"]["handle"], "bob");
}

#[test]
fn the_pages_of_a_users_conversations_add_up_to_the_whole_list() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let ada = Person(&cluster, &tokens["admin"]);
    for title in [json!(null), json!("a"), json!("b"), json!("c")] {
        ada.does("POST", "/v1/conversations", &json!({ "title": title, "members": ["bob"] }));
    }
    let get = |query: &str| ada.does("GET", &format!("/v1/me{query}"), &Value::Null);
    let (whole, first) = (get(""), get("?limit=2"));
    let second = get(&format!("?limit=2&cursor={}", first["next"].as_str().expect("a cursor")));
    let both = [&first, &second].map(|page| page["conversations"].as_array().expect("a list").clone());
    assert_eq!(json!(both.concat()), whole["conversations"]);
    assert_eq!([whole, first, second].map(|page| page["has_more"].as_bool()), [None, Some(true), Some(false)]);
}
