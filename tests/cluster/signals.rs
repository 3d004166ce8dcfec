//! Presence and typing between two gateways.

use super::accounts::closed;
use super::harness::{DEMO, Plan};
use super::http::Request;
use super::inbox::Person;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};

/// The signals of a stream for the client 1.
pub fn signals(gateway: SocketAddr, token: &str) -> impl Iterator<Item = Value> + use<> {
    let mut stream = TcpStream::connect(gateway).expect("a connection");
    stream.set_read_timeout(Some(super::gate::WIDE)).expect("a limit");
    write!(stream, "GET /v1/events?signals=1 HTTP/1.1\r\nHost: test\r\nAuthorization: {token}\r\n\r\n").expect("sent");
    // Keep-alives would let a missing signal wait for ever.
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok).take(200);
    assert!(lines.any(|line| line.starts_with("id: ")), "the stream has begun");
    let all = lines.filter_map(|line| serde_json::from_str::<Value>(line.strip_prefix("data: ")?).ok());
    all.filter(|item| item["at"].is_null())
}

#[test]
fn signals_cross_gateways_and_obey_the_rights_of_messages() {
    let (cluster, tokens) = closed(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), &tokens["member"]);
    ada.posts("general", &json!({ "text": "hello" }));
    let opened = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": [] }));
    let private = opened["channel"]["name"].as_str().expect("a name");
    let mut heard = signals(cluster.client_ports[1], bob);
    let bob_shows = |channel: &str| {
        let state = json!({ "active": false, "channel": channel, "people": ["ada"] });
        let reply =
            cluster.client(1).send(&Request::with_body("PUT", "/v1/me/clients/1", &state).with("Authorization", bob));
        reply.expect("an answer").json["active"].clone()
    };
    let types = |channel: &str| ada.does("POST", &format!("/v1/channels/{channel}/typing"), &Value::Null);
    assert_eq!(bob_shows(private), json!([]));

    let adas_stream = signals(cluster.client_ports[0], ada.1);
    types(private);
    ada.does("PUT", "/v1/me/clients/1", &json!({ "active": true }));
    assert_eq!(heard.next(), Some(json!({ "type": "presence", "user": "ada", "active": true })));
    assert_eq!(bob_shows("general"), json!(["ada"]));
    types("general");
    assert_eq!(
        heard.next(),
        Some(json!({ "type": "typing", "user": "ada", "conversation": "general", "thread": null }))
    );
    drop(adas_stream);
    assert_eq!(heard.next(), Some(json!({ "type": "presence", "user": "ada", "active": false })));
}
