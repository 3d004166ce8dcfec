//! Events, web sockets, browser sessions and the web page, over a fake cluster.

use super::fake::{ID, READ_RECEIPT, Server, channel_name, operation, stored, written};
use actix_codec::Framed;
use awc::BoxedSocket;
use awc::ws::{Codec, Frame, Message};
use futures_util::{SinkExt, StreamExt};
use lockstep_chat::{Found, UserName};
use lockstep_protocol::feed::{Change, Event, Feed, FeedEvent, Page, Position, Subject};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::operation::Answer;
use lockstep_web as web;
use serde_json::{Value, json};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

const TIMEOUT: Duration = Duration::from_secs(20);

fn end(index: u64) -> Position {
    Position::after_entry(ViewNumber(3), Index(index))
}

/// A post of this text in the entry after `index`.
fn posted_after(index: u64, text: &str) -> Feed {
    let id = Position { event: Some(0), ..end(index + 1) };
    let message = stored(Timestamp(ID.0 + index), text);
    let change = Change::MessagePosted { channel: channel_name(), is_first: false };
    let event = Event { at: message.id, user: UserName::new("ada").expect("a name"), change };
    let told = vec![FeedEvent { id, event, subject: Subject::Message(message, Vec::new()), concerned: Vec::new() }];
    Feed::Page(Page { events: told, views: Vec::new(), through: end(index + 1) })
}

/// The log ends at entry 10.
fn server_with(feeds: impl IntoIterator<Item = Feed>) -> Server {
    with_feeds(Server::start(), feeds)
}

fn with_feeds(server: Server, feeds: impl IntoIterator<Item = Feed>) -> Server {
    let begin = Feed::Page(Page { events: Vec::new(), views: vec![(Index(1), ViewNumber(3))], through: end(10) });
    server.fake.feeds.lock().expect("feeds").extend([begin].into_iter().chain(feeds));
    server
}

/// A stream of server-sent events.
struct Stream(TcpStream, String);

impl Stream {
    async fn open(server: &Server, path: &str, header: &str) -> Self {
        let mut stream = TcpStream::connect(server.address).await.expect("connects");
        let request = format!("GET {path} HTTP/1.1\r\nHost: test\r\n{header}\r\n");
        stream.write_all(request.as_bytes()).await.expect("sent");
        Self(stream, String::new())
    }

    /// Reads and returns everything up to and including `text`.
    async fn until(&mut self, text: &str) -> String {
        let reading = async {
            while !self.1.contains(text) {
                let mut bytes = [0; 4_096];
                let count = self.0.read(&mut bytes).await.expect("the stream goes on");
                assert!(count > 0, "the stream ended, without {text:?}: {:?}", self.1);
                self.1 += std::str::from_utf8(&bytes[..count]).expect("text");
            }
        };
        timeout(TIMEOUT, reading).await.unwrap_or_else(|_| panic!("no {text:?} in {:?}", self.1));
        let at = self.1.find(text).expect("found") + text.len();
        let rest = self.1.split_off(at);
        std::mem::replace(&mut self.1, rest)
    }
}

#[actix_rt::test]
async fn a_quiet_stream_outlasts_short_timeouts_for_requests() {
    let timeouts = [("LOCKSTEP__GATEWAY__HEADER_TIMEOUT_MS", "700"), ("LOCKSTEP__GATEWAY__BODY_TIMEOUT_MS", "100")];
    let server = with_feeds(Server::with(&timeouts), []);
    let mut stream = Stream::open(&server, "/v1/events", "").await;
    for _ in ["the first position", "a keep-alive"] {
        stream.until("id: 3-10\n").await;
    }
}

#[actix_rt::test]
async fn events_come_as_they_happen_and_go_on_after_the_last_one() {
    let server = server_with([]);
    let mut stream = Stream::open(&server, "/v1/events?channel=%23General", "").await;
    let head = stream.until("id: 3-10\n:\n\n").await.to_lowercase();
    assert!(head.starts_with("http/1.1 200"), "{head}");
    for header in ["content-type: text/event-stream", "cache-control: no-store", "x-accel-buffering: no"] {
        assert!(head.contains(header), "{header} in {head}");
    }
    server.fake.feeds.lock().expect("feeds").extend([posted_after(10, "one"), posted_after(11, "two")]);
    let first = stream.until("\n\n").await;
    let (id, data) = first.split_once("\ndata: ").expect("an event");
    assert!(id.ends_with("id: 3-11-0"), "{id}");
    let message = json!({"id": "1700000000.000133", "channel": "general", "user": "ada", "text": "one",
        "posted_at": "2023-11-14T22:13:20.000133Z", "starred_by": ["grace"]});
    let event = json!({"id": "3-11-0", "type": "message_posted", "at": "2023-11-14T22:13:20.000133Z", "user": "ada", "message": message});
    assert_eq!(serde_json::from_str::<Value>(data.trim()).expect("JSON"), event);
    stream.until("id: 3-12-0\n").await;

    // A browser repeats the address, and adds the last id.
    let mut again = Stream::open(&server, "/v1/events?after=3-10", "Last-Event-ID: 3-11-0\r\n").await;
    let second = again.until("\"text\":\"two\"").await;
    assert!(!second.contains("\"text\":\"one\""), "{second}");
    let mut other = Stream::open(&server, "/v1/events?after=3-10&channel=other", "").await;
    other.until("id: 3-10\n:\n\n").await;
    let quiet = other.until("id: 3-12\n:\n\n").await;
    assert!(!quiet.contains("data:"), "events of another channel: {quiet}");
}

#[actix_rt::test]
async fn an_invalid_position_is_refused_and_one_of_another_history_is_reset() {
    let server = server_with([]);
    for position in ["x", "3", "3-", "3-1-2-3", "-1-2", "3-99999999999999999999"] {
        let reply = server.get(&format!("/v1/events?after={position}")).await;
        reply.is_problem(400, "invalid_argument").names_field("after");
        assert!(reply.body["detail"].as_str().expect("a detail").contains("3-1207-0"), "an example: {reply:?}");
    }
    let reply = server.send("GET", "/v1/events", &[("Last-Event-ID", "one")], b"").await;
    reply.is_problem(400, "invalid_argument").names_field("Last-Event-ID");
    server.get("/v1/events?channel=a%20b").await.is_problem(400, "invalid_argument").names_field("channel");
    let mut stream = Stream::open(&server, "/v1/events?after=9-10", "").await;
    stream.until(r#"data: {"position":"3-10","type":"reset"}"#).await;
}

#[actix_rt::test]
async fn streams_leave_space_for_requests() {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__CONNECTIONS_MAX", "4")]);
    let begin = Feed::Page(Page { events: Vec::new(), views: Vec::new(), through: end(10) });
    server.fake.feeds.lock().expect("feeds").push_back(begin);
    let mut streams = Vec::new();
    for _ in 0..3 {
        let mut stream = Stream::open(&server, "/v1/events", "").await;
        stream.until("id: 3-10\n").await;
        streams.push(stream);
    }
    let reply = server.get("/v1/events").await;
    assert_eq!(reply.is_problem(503, "too_many_streams").header("retry-after"), "1");
    assert_eq!(server.get("/healthz").await.status, 200);
    streams.pop();
    // The gateway notices the end of a stream when it next reads from it or writes to it.
    let freed = async {
        while !Stream::open(&server, "/v1/events", "").await.until("\r\n\r\n").await.starts_with("HTTP/1.1 200") {}
    };
    timeout(TIMEOUT, freed).await.expect("a place");
}

struct Socket(Framed<BoxedSocket, Codec>);

impl Socket {
    async fn open(server: &Server, query: &str, headers: &[(&str, &str)]) -> Self {
        let mut request = awc::Client::new().ws(format!("http://{}/v1/socket{query}", server.address));
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        Self(request.connect().await.expect("a socket").1)
    }

    async fn say(&mut self, frame: &Value) {
        SinkExt::<Message>::send(&mut self.0, Message::Text(frame.to_string().into())).await.expect("sent");
    }

    async fn hear(&mut self) -> Value {
        loop {
            match timeout(TIMEOUT, self.0.next()).await.expect("a frame in time") {
                Some(Ok(Frame::Text(text))) => return serde_json::from_slice(&text).expect("JSON"),
                Some(Ok(Frame::Ping(_) | Frame::Pong(_))) => {}
                other => panic!("no text but {other:?}"),
            }
        }
    }
}

#[actix_rt::test]
async fn a_socket_carries_events_and_numbered_requests() {
    let server = server_with([]);
    let mut socket = Socket::open(&server, "?channel=general", &[("Cookie", "a=b; lockstep_user=%C3%A9")]).await;
    let hello = socket.hear().await;
    assert_eq!(hello, json!({"type": "hello", "position": "3-10", "user": "\u{e9}", "page": web::version()}));
    let mut socket = Socket::open(&server, "", &[("Lockstep-User", "ada")]).await;
    assert_eq!(socket.hear().await["user"], "ada");

    server.will_answer(written());
    let post = json!({"n": 7, "method": "POST", "path": "/v1/channels/general/messages", "key": "k-1", "body": {"text": "hi"}});
    socket.say(&post).await;
    let answer = socket.hear().await;
    let head =
        json!([answer["type"], answer["n"], answer["status"], answer["view"], answer["index"], answer["copies"]]);
    assert_eq!(head, json!(["answer", 7, 201, 7, 42, 3]));
    assert_eq!(answer["body"]["message"]["user"], "ada");
    let calls = server.calls();
    let owner = &operation(&calls[0]).owner;
    assert_eq!((owner.user.as_str(), owner.key.as_str()), ("ada", "k-1"));

    server.will_answer(Answer::Read(Found::Message(stored(ID, "x")), READ_RECEIPT));
    socket.say(&json!({"n": 8, "path": "/v1/messages/1700000000.000123"})).await;
    assert_eq!(socket.hear().await["body"]["message"]["text"], "x");

    server.fake.feeds.lock().expect("feeds").push_back(posted_after(10, "one"));
    let event = socket.hear().await;
    assert_eq!((&event["id"], &event["message"]["text"]), (&json!("3-11-0"), &json!("one")));
}

#[actix_rt::test]
async fn a_stopping_gateway_tells_each_socket_and_answers_its_pending_requests() {
    for query in ["", "?events=false"] {
        let server = server_with([]);
        let mut socket = Socket::open(&server, query, &[("Lockstep-User", "ada")]).await;
        let gate = server.will_answer(written()).fake.gate.clone().lock_owned().await;
        let path = "/v1/channels/general/messages";
        socket.say(&json!({"n": 1, "method": "POST", "path": path, "body": {"text": "hi"}})).await;
        // The answer to a later request shows that the gateway has read the post.
        socket.say(&json!({"n": 2, "path": "/healthz"})).await;
        while socket.hear().await["n"] != 2 {}

        let stopped = actix_rt::spawn(server.port.stop());
        while socket.hear().await["type"] != "stopping" {}
        drop(gate);
        let answer = socket.hear().await;
        assert_eq!((&answer["n"], &answer["status"]), (&json!(1), &json!(201)), "{query}");
        let last = socket.0.next().await;
        assert!(matches!(last, Some(Ok(Frame::Close(_)))), "{last:?}");
        drop(socket);
        stopped.await.expect("the gateway stops");
    }
}

#[actix_rt::test]
async fn requests_on_a_socket_do_not_restart_its_fetch_of_older_events() {
    let server = server_with([]);
    *server.fake.older_feed.lock().expect("feed") = Some(posted_after(9, "old"));
    let gate = server.fake.gate.lock().await;
    let mut socket = Socket::open(&server, "?after=3-9", &[]).await;
    let mut has_begun = false;
    while !has_begun {
        has_begun = server.fake.older_feed.lock().expect("feed").is_none();
        socket.say(&json!({"n": 1, "path": "/healthz"})).await;
        while socket.hear().await["n"] != 1 {}
    }
    drop(gate);
    assert_eq!(socket.hear().await["message"]["text"], "old");
}

#[actix_rt::test]
async fn a_bad_request_on_a_socket_gets_its_error_and_the_socket_goes_on() {
    let server = server_with([]);
    let mut socket = Socket::open(&server, "?events=false", &[]).await;
    assert_eq!(socket.hear().await["position"], Value::Null);
    let text =
        |text: &str| json!({"n": 1, "method": "POST", "path": "/v1/channels/general/messages", "body": {"text": text}});
    let cases = [
        (json!("hello"), 400, "malformed"),
        (json!({"n": 1}), 400, "malformed"),
        (json!({"n": 1, "path": "/v1/nothing"}), 404, "not_found"),
        (json!({"n": 1, "path": "/v1/cluster", "method": "POST"}), 405, "method_not_allowed"),
        (json!({"n": 1, "path": "/v1/events"}), 400, "malformed"),
        (json!({"n": 1, "path": "/metrics"}), 400, "malformed"),
        (json!({"n": 1, "path": "/v1/channels/general/messages?limit=x"}), 400, "invalid_argument"),
        (text(""), 400, "invalid_argument"),
        (json!({"n": 1, "method": "POST", "path": "/v1/channels/general/messages"}), 400, "malformed"),
    ];
    for (asked, status, code) in cases {
        socket.say(&asked).await;
        let answer = socket.hear().await;
        assert_eq!((&answer["status"], &answer["body"]["code"]), (&json!(status), &json!(code)), "{asked}: {answer}");
    }
    assert_eq!(server.calls(), Vec::new());
    socket.say(&json!({"n": 2, "path": "/healthz"})).await;
    assert_eq!(socket.hear().await["status"], 200);
}

#[actix_rt::test]
async fn only_the_gateways_own_page_opens_a_socket_or_uses_the_cookie() {
    let server = server_with([]);
    let upgrade = [
        ("Upgrade", "websocket"),
        ("Sec-WebSocket-Version", "13"),
        ("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="),
        ("Origin", "http://evil.example"),
    ];
    server.send("GET", "/v1/socket", &upgrade, b"").await.is_problem(403, "foreign_origin");
    server.get("/v1/socket").await.is_problem(400, "malformed");
    let foreign = [("Cookie", "lockstep_user=ada"), ("Sec-Fetch-Site", "same-site"), ("Origin", "http://other.test")];
    let star = "/v1/messages/1700000000.000123/star";
    server.send("PUT", star, &foreign, b"").await.is_problem(403, "foreign_origin");
    let own = [("Cookie", "lockstep_user=ada"), ("Sec-Fetch-Site", "same-origin"), ("Origin", "http://localhost")];
    assert_eq!(server.will_answer(written()).send("PUT", star, &own, b"").await.status, 200);
    assert_eq!(operation(&server.calls()[0]).owner.user.as_str(), "ada");
}

/// Over plain HTTP, browsers say only the origin, and a proxy may change the host.
#[actix_rt::test]
async fn behind_a_proxy_the_page_is_known_by_the_setting() {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__URL", "http://chat.example.com")]);
    let json = [("Content-Type", "application/json"), ("Origin", "http://chat.example.com")];
    assert_eq!(server.send("POST", "/v1/session", &json, br#"{"handle": "ada"}"#).await.status, 200);
    let other = [("Content-Type", "application/json"), ("Origin", "http://other.example.com")];
    server.send("POST", "/v1/session", &other, br#"{"handle": "ada"}"#).await.is_problem(403, "foreign_origin");
}

#[actix_rt::test]
async fn a_browser_signs_in_with_a_handle() {
    let server = Server::start();
    let json = [("Content-Type", "application/json")];
    let reply = server.send("POST", "/v1/session", &json, br#"{"handle": " @ada "}"#).await;
    assert_eq!((reply.status, &reply.body["user"]), (200, &json!("ada")));
    let cookie = reply.header("set-cookie");
    assert!(cookie.starts_with("lockstep_user=ada; ") && cookie.ends_with("HttpOnly; SameSite=Strict"), "{cookie}");
    let known = server.send("GET", "/v1/session", &[("Cookie", "lockstep_user=ada")], b"").await;
    let expected = json!({
        "user": "ada", "display_name": null, "account": false, "admin": false, "edits": false, "cluster": "open",
    });
    assert_eq!(known.body, expected);
    assert_eq!(server.get("/v1/session").await.body["user"], json!(null));
    let gone = server.send("DELETE", "/v1/session", &[], b"").await;
    assert!(gone.header("set-cookie").starts_with("lockstep_user=; Path=/v1; Max-Age=0;"), "{gone:?}");
    server.send("POST", "/v1/session", &json, br#"{"handle": "a b"}"#).await.names_field("handle");
    server.send("POST", "/v1/session", &json, b"{}").await.is_problem(400, "malformed");
    server.send("POST", "/v1/session", &[], b"handle=ada").await.is_problem(415, "unsupported_media_type");
}

#[actix_rt::test]
async fn the_page_and_its_files() {
    let server = Server::start();
    for path in ["/", "/c/general", "/cluster"] {
        let page = server.get(path).await;
        assert_eq!((page.status, page.header("content-type")), (200, "text/html; charset=utf-8"), "{path}");
        let policy = page.header("content-security-policy");
        assert!(policy.starts_with("default-src 'none'; script-src 'self';") && !policy.contains("unsafe"), "{policy}");
        let files: Vec<_> = page.text.split('"').filter(|text| text.starts_with("/page/")).collect();
        assert!(files.len() >= 3, "{files:?}");
        for file in files {
            let reply = server.get(file).await;
            assert_eq!((reply.status, reply.header("cache-control")), (200, "public, max-age=31536000, immutable"));
        }
    }
    let older = server.get("/page/0/main.js").await;
    assert_eq!((older.status, older.header("cache-control")), (200, "no-store"), "a page from before an upgrade");
    server.get("/page/0/none.js").await.is_problem(404, "not_found");
    server.send("POST", "/", &[], b"").await.is_problem(404, "not_found");
}
