//! A client of Slack's API, as Node's packages speak it.

use super::accounts::{create_channel, operator};
use super::gate::WIDE;
use super::harness::Cluster;
use super::http::{Reply, Request};
use awc::ws::{Codec, Frame, Message};
use futures_util::{SinkExt, StreamExt};
use serde_json::{Value, json};

pub const ANN: &str = "Bearer open-ann";

/// Sends a request as `@slack/web-api` does: a form, with lists and objects as JSON text.
pub fn send(cluster: &Cluster, bearer: &str, method: &str, fields: &Value) -> Reply {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let fields = fields.as_object().expect("an object").iter().map(|(name, value)| (name, text(value)));
    let form = url::form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
    let path = format!("/api/{method}");
    let request = Request::text(&path, &form).with("Content-Type", "application/x-www-form-urlencoded");
    cluster.client(0).send(&request.with("Authorization", bearer)).expect("an answer")
}

pub fn call(cluster: &Cluster, bearer: &str, method: &str, fields: Value) -> Value {
    let reply = send(cluster, bearer, method, &fields);
    assert_eq!((reply.status, &reply.json["ok"]), (200, &json!(true)), "{method}: {}", reply.json);
    reply.json
}

pub fn history(cluster: &Cluster, bearer: &str, channel: &str) -> Vec<Value> {
    let page = call(cluster, bearer, "conversations.history", json!({ "channel": channel, "latest": 0 }));
    page["messages"].as_array().expect("messages").clone()
}

/// Creates a webhook, and returns its path. The first argument is a generated name, or a public channel to create.
pub fn webhook(cluster: &Cluster, arguments: &[&str]) -> String {
    if !arguments[0].starts_with('G') {
        create_channel(cluster, arguments[0].trim_start_matches('#'));
    }
    let made = operator(cluster, &[&["webhook", "create"], arguments].concat());
    url::Url::parse(made["url"].as_str().expect("an address")).expect("an address").path().to_owned()
}

pub struct Socket(actix_codec::Framed<awc::BoxedSocket, Codec>);

impl Socket {
    pub async fn open(cluster: &Cluster, bearer: &str, method: &str) -> Self {
        let answer = call(cluster, bearer, method, json!({}));
        let request = awc::Client::builder().timeout(WIDE).finish().ws(answer["url"].as_str().expect("an address"));
        let mut socket = Self(request.connect().await.expect("a socket").1);
        assert_eq!(socket.json().await["type"], "hello");
        socket
    }

    pub async fn frame(&mut self) -> Option<Frame> {
        tokio::time::timeout(WIDE, self.0.next()).await.expect("a frame in time")?.ok()
    }

    /// The next text frame. Null after the end.
    pub async fn json(&mut self) -> Value {
        let deadline = std::time::Instant::now() + WIDE;
        loop {
            match self.frame().await {
                Some(Frame::Text(text)) => return serde_json::from_slice(&text).expect("JSON"),
                Some(Frame::Close(_)) | None => return Value::Null,
                Some(_) => assert!(std::time::Instant::now() < deadline, "only pings came"),
            }
        }
    }

    /// Skips frames until one has this value at this JSON pointer.
    pub async fn until(&mut self, pointer: &str, value: &str) -> Value {
        loop {
            let frame = self.json().await;
            assert!(!frame.is_null(), "the socket ended before {value}");
            if frame.pointer(pointer).is_some_and(|found| found == value) {
                return frame;
            }
        }
    }

    /// Acknowledges the next envelope, and returns its event.
    pub async fn next_event(&mut self) -> Value {
        let mut envelope = self.json().await;
        self.say(json!({ "envelope_id": envelope["envelope_id"] })).await;
        envelope["payload"]["event"].take()
    }

    pub async fn say(&mut self, frame: Value) {
        self.0.send(Message::Text(frame.to_string().into())).await.expect("sent");
    }
}
