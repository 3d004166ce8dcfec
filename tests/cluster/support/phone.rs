//! A phone that listens at a gateway as ntfy's app does.

use super::accounts::Person;
use super::gate::WIDE;
use super::http::Request;
use super::on_call::{has, path_of};
use super::streams::body_lines;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::Instant;

pub struct Phone {
    /// With a slash before it.
    pub topic: String,
    /// Each event but the keepalives.
    pub events: Receiver<Value>,
}

impl Phone {
    /// Adds a device at the last gateway. It answers a test, so that steps wait for it.
    pub fn of(person: &Person<'_>) -> Self {
        let device = person.does("POST", "/v1/me/ring-devices", &json!({ "kind": "ntfy" }));
        let phone = Self::listen(*person.0.client_ports.last().expect("a gateway"), path_of(&device["url"]), "");

        person.does("POST", "/v1/on-call/test", &json!({}));
        let ring = phone.rings("Test alert");
        assert_eq!(person.0.insist(&Request::new("POST", path_of(button(&ring)))).status, 200);
        phone.clears(&ring);
        phone
    }

    /// Returns when the stream is open.
    pub fn listen(gateway: SocketAddr, topic: &str, since: &str) -> Self {
        let lines = body_lines(gateway, "", &format!("{topic}/json?since={since}"), WIDE);
        let (sender, events) = channel();
        std::thread::spawn(move || {
            for line in lines {
                let event: Value = line.parse().unwrap_or(Value::String(line));
                if event["event"] != "keepalive" && sender.send(event).is_err() {
                    break;
                }
            }
        });

        let phone = Self { topic: topic.to_owned(), events };
        phone.hears(json!({ "event": "open" }));
        phone
    }

    /// The next event must have these fields. So it also shows that no other one came before.
    #[track_caller]
    pub fn hears(&self, fields: Value) -> Value {
        let event = self.events.recv_timeout(WIDE).expect("an event of ntfy");
        has(&event, fields);
        event
    }

    #[track_caller]
    pub fn rings(&self, title: &str) -> Value {
        self.hears(json!({ "event": "message", "priority": 5, "title": title }))
    }

    #[track_caller]
    pub fn clears(&self, ring: &Value) {
        let clear = self.hears(json!({ "event": "message_clear", "sequence_id": ring["sequence_id"] }));
        assert!(clear["time"].as_u64() > ring["time"].as_u64(), "the app keeps the later one: {ring} {clear}");
    }

    /// The gateway must end the stream without another ring.
    #[track_caller]
    pub fn ends(&self) {
        let deadline = Instant::now() + WIDE;
        let end = loop {
            match self.events.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
                Ok(event) => assert_eq!(event["event"], "message_clear", "{event}"),
                Err(error) => break error,
            }
        };
        assert_eq!(end, RecvTimeoutError::Disconnected);
    }
}

/// The address that acknowledges a ring.
pub fn button(ring: &Value) -> &Value {
    &ring["actions"][0]["url"]
}
