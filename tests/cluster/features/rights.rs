//! Permissions: every route and every endpoint on a socket, for every role, through every gateway.

use crate::support::accounts::closed;
use crate::support::harness::TWO_GATEWAYS;
use crate::support::http::Request;
use actix_rt::System;
use actix_web::http::{Method, StatusCode};
use awc::error::WsClientError;
use awc::ws::{Frame, Message};
use futures_util::{SinkExt as _, StreamExt as _};
use lockstep::gateway::routes;
use lockstep_gateway::endpoint::document::{Schemas, common_errors};
use lockstep_gateway::endpoint::{Rights, Route};
use lockstep_gateway::error::Code;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

const EVERYBODY: &[&str] = &["nobody", "read", "post", "member", "admin"];

/// The roles that a cluster with accounts lets in.
fn roles(rights: Rights) -> &'static [&'static str] {
    match rights {
        Rights::Everybody => EVERYBODY,
        Rights::Read => &["read", "member", "admin"],
        Rights::Post => &["post", "member", "admin"],
        Rights::All => &["member", "admin"],
        Rights::Admin => &["admin"],
        Rights::Ticket => &[],
    }
}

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
    // The errors of Slack and of `/mcp` have other forms.
    let code = [&json["code"], &json["error"], &json["error"]["data"]["code"]].into_iter().find_map(Value::as_str);
    (status, code.unwrap_or_default().to_owned())
}

/// The path and the body of an endpoint, from the examples of its parameters and its body.
pub fn asked(route: &Route) -> (String, String) {
    let Some(call) = route.endpoint() else {
        let (method, body) = match route.spec.method {
            Method::POST => ("chat.postMessage", r#"{"channel": "general", "text": "hi"}"#),
            _ => ("conversations.list", ""),
        };
        // A short topic would be a path of the page.
        return (route.spec.path.replace("{method}", method).replace("{topics}", &"0".repeat(32)), body.to_owned());
    };
    let mut path = route.spec.path.to_owned();
    for parameter in call.parameters.iter().filter(|parameter| parameter.is_required) {
        let (name, schema) = (parameter.name, json!(parameter.schema));
        let example = schema["examples"][0].as_str().unwrap_or_else(|| panic!("{name} needs an example"));
        path = match route.spec.has_variable(name) {
            true => path.replace(&format!("{{{name}}}"), example),
            false => format!("{path}{}{name}={example}", if path.contains('?') { '&' } else { '?' }),
        };
    }
    let body = json!((call.describe_body)(&mut Schemas::default()));
    if ["set_picture", "set_thumbnail", "add_emoji"].contains(&route.spec.label) {
        return (path, crate::support::samples::GIF.to_owned());
    }
    // An upload takes any bytes.
    (path, if call.takes_body { body["content"]["application/json"]["example"].to_string() } else { String::new() })
}

fn name(route: &Route) -> String {
    format!("{} {}", route.spec.method, route.spec.path)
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

/// Compares the outcome of a request with the rights and the errors that its endpoint declares.
fn judge(wrong: &mut Vec<String>, route: &Route, role: &str, (place, status, code): (&str, u64, &str)) {
    let is_declared = status < 400
        || route.endpoint().is_none_or(|call| {
            common_errors(&route.spec, call).chain(route.spec.own_errors()).any(|known| known.name() == code)
        });
    // Such an endpoint is open to members, but not for every object.
    let is_about_object = code == Code::AdminNeeded.name() && route.spec.errors.contains(&Code::AdminNeeded);
    // `/mcp` takes any token, and each tool needs its own rights.
    let is_allowed = roles(route.spec.rights).contains(&role) || (route.spec.path, role) == ("/mcp", "post");
    if lets_in(status, if is_about_object { "" } else { code }) != Some(is_allowed) || !is_declared {
        wrong.push(format!("{place}: {} for {role}: {status} {code}", name(route)));
    }
}

// The settings of the gateways have only keys that the first release knows.
#[test]
fn rights_every_route_of_a_closed_cluster_lets_in_whom_it_declares() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let mut wrong = Vec::new();
    for (gateway, address) in cluster.client_ports.iter().enumerate() {
        for (route, role) in routes().iter().flat_map(|route| EVERYBODY.iter().map(move |role| (route, role))) {
            let ((path, body), (header, value)) = (asked(route), proof(&tokens, role));
            let request = format!(
                "{} {path} HTTP/1.1\r\nHost: test\r\n{header}: {value}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
                route.spec.method,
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
    let mut socket = match socket.max_frame_size(1 << 20).connect().await {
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
fn rights_every_call_on_a_socket_has_the_same_rights() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let routes = routes();
    let on_socket: Vec<_> =
        routes.iter().filter(|route| route.endpoint().is_some_and(|call| !call.needs_http)).collect();
    assert!(on_socket.iter().any(|route| route.spec.label == "post"), "posts travel over sockets");
    let frame = |(n, route): (usize, &&Route)| {
        let (path, body) = asked(route);
        let body: Value = serde_json::from_str(&body).unwrap_or_default();
        json!({ "n": n, "method": route.spec.method.as_str(), "path": path, "body": body })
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
    let (cluster, tokens) = closed(TWO_GATEWAYS);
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
            let body: Value = serde_json::from_str(&body).unwrap_or_default();
            let request = match !body.is_null() || route.spec.label == "upload" {
                true => Request::with_body(route.spec.method.as_str(), &path, &body),
                false => Request::new(route.spec.method.as_str(), &path),
            };
            let reply = cluster.client(gateway).send(&request.with("Authorization", &tokens["member"]));
            let reply = reply.expect("an answer");
            assert!(reply.status < 500, "{}: {}", name(route), reply.json);
            format!("{} {}", reply.status, reply.json)
        };
        let is_stream = |route: &&Route| ["events", "socket", "metrics"].contains(&route.spec.label);
        for route in routes().iter().filter(|route| !is_stream(route)) {
            let shown = ask(route, &channel, &id);
            assert!(!shown.contains("hush"), "{}: {shown}", name(route));
            if route.spec.has_variable("channel") || route.spec.has_variable("id") {
                let shown = shown.replace(&channel, NOWHERE).replace(&id, NO_ID);
                assert_eq!(shown, ask(route, NOWHERE, NO_ID), "{}", name(route));
            } else {
                assert!(!shown.contains(&channel), "{}: {shown}", name(route));
            }
        }
    }
}
