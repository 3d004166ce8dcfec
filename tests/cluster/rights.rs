//! Permissions: every route and every call on a socket, for every role, through every gateway.

use super::accounts::closed;
use super::harness::{DEMO, Plan};
use super::http::Request;
use actix_rt::System;
use actix_web::http::{Method, StatusCode};
use awc::error::WsClientError;
use awc::ws::{Frame, Message};
use futures_util::{SinkExt as _, StreamExt as _};
use lockstep_api::call::routes::{Call, ROUTES, Route};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

const EVERYBODY: &[&str] = &["nobody", "read", "post", "member", "admin"];
const READERS: &[&str] = &["read", "member", "admin"];
const POSTERS: &[&str] = &["post", "member", "admin"];
const MEMBERS: &[&str] = &["member", "admin"];
const ADMINS: &[&str] = &["admin"];

/// The roles that may call each route in a closed cluster. A new route needs a row.
const TABLE: &[(&str, &[&str])] = &[
    ("GET /v1/channels/{channel}/messages", READERS),
    ("GET /v1/channels/{channel}/stars", READERS),
    ("POST /v1/channels/{channel}/messages", POSTERS),
    ("PUT /v1/messages/{id}/star", MEMBERS),
    ("DELETE /v1/messages/{id}/star", MEMBERS),
    ("GET /v1/messages/{id}", READERS),
    ("GET /v1/messages/{id}/replies", READERS),
    ("PATCH /v1/messages/{id}", MEMBERS),
    ("DELETE /v1/messages/{id}", MEMBERS),
    ("PUT /v1/messages/{id}/reactions", MEMBERS),
    ("DELETE /v1/messages/{id}/reactions", MEMBERS),
    ("PUT /v1/channels/{channel}", MEMBERS),
    ("DELETE /v1/channels/{channel}", MEMBERS),
    ("PUT /v1/channels/{channel}/read", MEMBERS),
    ("GET /v1/channels/{channel}", READERS),
    ("GET /v1/channels", READERS),
    ("POST /v1/channels/{channel}/files", POSTERS),
    ("GET /v1/files/{id}", READERS),
    ("GET /v1/stars", READERS),
    ("GET /v1/search", READERS),
    ("GET /v1/events", READERS),
    ("GET /v1/socket", READERS),
    ("GET /v1/session", EVERYBODY),
    ("POST /v1/session", EVERYBODY),
    ("DELETE /v1/session", EVERYBODY),
    ("POST /v1/password", EVERYBODY),
    ("GET /v1/users", READERS),
    ("POST /v1/users", ADMINS),
    ("POST /v1/users/{handle}/link", ADMINS),
    ("DELETE /v1/users/{handle}", ADMINS),
    ("PATCH /v1/users/{handle}", ADMINS),
    ("PATCH /v1/me", MEMBERS),
    ("GET /v1/tokens", MEMBERS),
    ("POST /v1/tokens", MEMBERS),
    ("DELETE /v1/tokens/{id}", MEMBERS),
    ("GET /v1/audit", ADMINS),
    ("GET /v1/me", READERS),
    ("POST /v1/conversations", MEMBERS),
    ("GET /v1/channels/{channel}/members", READERS),
    ("POST /v1/channels/{channel}/members", MEMBERS),
    ("DELETE /v1/channels/{channel}/members", MEMBERS),
    ("PATCH /v1/channels/{channel}", ADMINS),
    ("GET /v1/cluster", READERS),
    ("GET /v1/cluster/changes", READERS),
    ("GET /healthz", EVERYBODY),
    ("GET /readyz", EVERYBODY),
    ("GET /metrics", EVERYBODY),
    ("POST /api/{method}", POSTERS),
    ("GET /api/{method}", READERS),
    // Only a ticket opens it.
    ("GET /rtm/{ticket}", &[]),
    // The secret in the path is the proof.
    ("POST /services/{team}/{bot}/{secret}", EVERYBODY),
    ("POST /hooks/{secret}", EVERYBODY),
];

/// The status and the error code of an answer. The body of a stream has no end, so it is not read.
fn code(address: SocketAddr, request: &str) -> (u16, String) {
    let mut stream = TcpStream::connect(address).expect("a connection");
    stream.set_read_timeout(Some(Duration::from_secs(60))).expect("a limit");
    stream.write_all(request.as_bytes()).expect("sent");
    let (mut reader, mut line, mut length) = (BufReader::new(stream), String::new(), 0);
    reader.read_line(&mut line).expect("a status");
    let status: u16 = line.split(' ').nth(1).and_then(|status| status.parse().ok()).expect("a status");
    while line != "\r\n" {
        line.clear();
        reader.read_line(&mut line).expect("a header");
        let header = line.to_lowercase();
        length = header.strip_prefix("content-length: ").and_then(|n| n.trim().parse().ok()).unwrap_or(length);
    }
    let mut body = vec![0; length];
    std::io::Read::read_exact(&mut reader, &mut body).expect("a body");
    let json: Value = serde_json::from_slice(&body).unwrap_or_default();
    // Slack's errors have another form.
    (status, json["code"].as_str().or(json["error"].as_str()).unwrap_or_default().to_owned())
}

/// The path and the body of a call.
fn asked(route: &Route) -> (String, &'static str) {
    let path = route.path.replace("{channel}", "general").replace("{id}", "1700000000.000002");
    let path = path.replace("{handle}", "nobody-known");
    let method = if route.method == Method::POST { "chat.postMessage" } else { "conversations.list" };
    let path = path.replace("{method}", method);
    let path = match route.call {
        Call::Search => path + "?q=hi",
        Call::Upload => path + "?name=plan.pdf",
        Call::MarkRead => path + "?id=1700000000.000002",
        Call::RemoveMember => path + "?user=bob",
        Call::React | Call::Unreact => path + "?name=tada",
        _ => path,
    };
    let body = match route.call {
        Call::ChangeChannel => r#"{"topic": "plans"}"#,
        Call::ChangeUser | Call::ChangeMe => r#"{"display_name": "Ada"}"#,
        Call::Slack => r#"{"channel": "general", "text": "hi"}"#,
        call if call.takes_body() => {
            r#"{"text": "hi", "handle": "eve", "name": "a bot", "password": "a long one", "members": []}"#
        }
        _ => "",
    };
    (path, body)
}

/// The header that proves a role. A name alone proves nothing.
fn proof(tokens: &BTreeMap<&str, String>, role: &str) -> (&'static str, String) {
    tokens.get(role).map_or(("Lockstep-User", "ada".to_owned()), |token| ("Authorization", token.clone()))
}

/// Whether an answer lets the caller in. None if the server has failed, which shows nothing about rights.
fn lets_in(status: u64, code: &str) -> Option<bool> {
    const REFUSALS: [&str; 6] =
        ["unauthenticated", "admin_needed", "token_too_weak", "not_authed", "invalid_auth", "missing_scope"];
    // Slack's API reports these with status 200.
    const FAILURES: [&str; 3] = ["internal_error", "fatal_error", "service_unavailable"];
    match status {
        429 | 500.. => None,
        _ if FAILURES.contains(&code) => None,
        _ => Some(!REFUSALS.contains(&code)),
    }
}

#[test]
fn rights_a_failure_of_the_server_is_neither_allowed_nor_refused() {
    for (status, code) in [(500, "internal"), (503, "unauthenticated"), (429, ""), (200, "internal_error")] {
        assert_eq!(lets_in(status, code), None, "{status} {code}");
    }
    assert_eq!([lets_in(404, "message_not_found"), lets_in(403, "admin_needed")], [Some(true), Some(false)]);
}

/// Compares the outcome of a call with the table.
fn judge(wrong: &mut Vec<String>, route: &Route, role: &str, (place, status, code): (&str, u64, &str)) {
    let name = format!("{} {}", route.method, route.path);
    let row = TABLE.iter().find(|(known, _)| *known == name).unwrap_or_else(|| panic!("{name} needs a row"));
    if lets_in(status, code) != Some(row.1.contains(&role)) {
        wrong.push(format!("{place}: {name} for {role}: {status} {code}"));
    }
}

// The settings of the gateways have only keys that the first release knows.
#[test]
fn rights_every_route_of_a_closed_cluster_lets_in_whom_the_table_names() {
    let (cluster, tokens) = closed(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let mut wrong = Vec::new();
    for (gateway, address) in cluster.client_ports.iter().enumerate() {
        for (route, role) in ROUTES.iter().flat_map(|route| EVERYBODY.iter().map(move |role| (route, role))) {
            let ((path, body), (header, value)) = (asked(route), proof(&tokens, role));
            let request = format!(
                "{} {path} HTTP/1.1\r\nHost: test\r\n{header}: {value}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
                route.method,
                body.len()
            );
            let (status, code) = code(*address, &request);
            judge(&mut wrong, route, role, (&format!("gateway {gateway}"), status.into(), &code));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The answers to these frames, by their numbers. Empty if the socket is refused to a caller without a token.
async fn answers(address: SocketAddr, (header, value): (&str, String), frames: Vec<Value>) -> BTreeMap<u64, Value> {
    let socket = awc::Client::new().ws(format!("http://{address}/v1/socket?events=false")).header(header, value);
    let mut socket = match socket.connect().await {
        Err(WsClientError::InvalidResponseStatus(StatusCode::UNAUTHORIZED)) if header != "Authorization" => {
            return BTreeMap::new();
        }
        opened => opened.expect("a socket").1,
    };
    let mut answered = BTreeMap::new();
    for frame in &frames {
        socket.send(Message::Text(frame.to_string().into())).await.expect("sent");
    }
    while answered.len() < frames.len() {
        let heard = tokio::time::timeout(Duration::from_secs(60), socket.next()).await.expect("an answer in time");
        if let Some(Ok(Frame::Text(text))) = heard {
            let answer: Value = serde_json::from_slice(&text).expect("JSON");
            answer["n"].as_u64().map(|n| answered.insert(n, answer.clone()));
        }
    }
    answered
}

#[test]
fn rights_every_call_on_a_socket_follows_the_same_table() {
    let (cluster, tokens) = closed(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let on_socket: Vec<_> = ROUTES.iter().filter(|route| !route.call.is_http_only()).collect();
    assert!(on_socket.iter().any(|route| route.call == Call::Post), "posts travel over sockets");
    let frame = |(n, route): (usize, &&Route)| {
        let (path, body) = asked(route);
        let body: Value = serde_json::from_str(body).unwrap_or_default();
        json!({ "n": n, "method": route.method.as_str(), "path": path, "body": body })
    };
    let mut wrong = Vec::new();
    for (gateway, address) in cluster.client_ports.iter().enumerate() {
        for role in EVERYBODY {
            let frames = on_socket.iter().enumerate().map(frame).collect();
            let answered = System::new().block_on(answers(*address, proof(&tokens, role), frames));
            for (n, answer) in answered {
                let route = on_socket[usize::try_from(n).expect("a small number")];
                let code = answer["body"]["code"].as_str().unwrap_or_default();
                let status = answer["status"].as_u64().expect("a status");
                judge(&mut wrong, route, role, (&format!("gateway {gateway}, socket"), status, code));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// A well-formed name of a private channel that does not exist.
const NOWHERE: &str = "GAAAAAAAAAAAAAAAAAAAA";
const NO_ID: &str = "1700000000.000002";

#[test]
fn rights_no_route_shows_a_third_user_that_a_private_conversation_exists() {
    let (cluster, tokens) = closed(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let write = |path: &str, body: Value| {
        let request = Request::with_body("POST", path, &body).with("Authorization", &tokens["admin"]);
        cluster.client(0).send(&request).expect("an answer").json
    };
    let opened = write("/v1/conversations", json!({ "title": "hush", "members": [] }));
    let channel = opened["channel"]["name"].as_str().expect("a name").to_owned();
    let posted = write(&format!("/v1/channels/{channel}/messages"), json!({ "text": "hush" }));
    let id = posted["message"]["id"].as_str().expect("an id").to_owned();
    for gateway in 0..2 {
        let ask = |route: &Route, channel: &str, id: &str| {
            let (path, body) = asked(route);
            let path = path.replace("general", channel).replace(NO_ID, id);
            let body: Value = serde_json::from_str(body).unwrap_or_default();
            let request = match route.call.takes_body() {
                true => Request::with_body(route.method.as_str(), &path, &body),
                false => Request::new(route.method.as_str(), &path),
            };
            let reply = cluster.client(gateway).send(&request.with("Authorization", &tokens["member"]));
            let reply = reply.expect("an answer");
            assert!(reply.status < 500, "{} {}: {}", route.method, route.path, reply.json);
            format!("{} {}", reply.status, reply.json)
        };
        let is_stream = |route: &&Route| matches!(route.call, Call::Events | Call::Socket | Call::Metrics);
        for route in ROUTES.iter().filter(|route| !is_stream(route)) {
            let shown = ask(route, &channel, &id);
            assert!(!shown.contains("hush"), "{} {}: {shown}", route.method, route.path);
            if route.path.contains("{channel}") || route.path.contains("{id}") {
                let shown = shown.replace(&channel, NOWHERE).replace(&id, NO_ID);
                assert_eq!(shown, ask(route, NOWHERE, NO_ID), "{} {}", route.method, route.path);
            } else {
                assert!(!shown.contains(&channel), "{} {}: {shown}", route.method, route.path);
            }
        }
    }
}
