//! Every endpoint of `/v1` refuses what it does not know, and names it.

use crate::support::accounts::{Person, closed};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::{Reply, Request};
use crate::support::web_socket::Wire;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;

#[track_caller]
fn assert_names(reply: &Reply, name: &str) {
    assert!(reply.status == 400 && reply.json.to_string().contains(name), "{name}: {}", reply.json);
}

#[test]
fn a_request_with_an_unknown_part_has_no_effect() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    ada.does("PUT", "/v1/channels/general", &json!({}));

    assert_names(&ada.asks("PUT", "/v1/channels/payroll", &json!({ "private": true })), "private");
    assert_names(&ada.asks("PUT", "/v1/channels/payroll?private=true", &Value::Null), "private");
    assert_names(&ada.asks("PUT", "/v1/channels/payroll", &json!("private")), "body");
    let mut stream = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
    let head = format!("PUT /v1/channels/payroll HTTP/1.1\r\nHost: test\r\nAuthorization: {}\r\n", tokens["admin"]);
    write!(stream, "{head}Connection: close\r\nTransfer-Encoding: chunked\r\n\r\nd\r\n{{\"private\":1}}\r\n0\r\n\r\n")
        .expect("sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).expect("a response");
    assert!(response.starts_with("HTTP/1.1 400") && response.contains("private"), "{response}");
    assert_eq!(ada.asks("GET", "/v1/channels/payroll", &Value::Null).status, 404);

    let messages = "/v1/channels/general/messages";
    assert_names(&ada.asks("POST", messages, &json!({ "text": "hi", "thread_ts": "1" })), "thread_ts");
    assert_names(&ada.asks("POST", "/v1/tokens", &json!({ "name": "bot", "scopes": "read" })), "scopes");
    let mut socket = Wire::open(cluster.client_ports[0], "/v1/socket", &[("Authorization", &tokens["admin"])]);
    socket.say(&json!({ "n": 7, "method": "POST", "path": messages, "kye": "a", "body": { "text": "hi" } }));
    let answer = socket.hear("answer");
    assert!(answer["n"] == 7 && answer["status"] == 400 && answer.to_string().contains("kye"), "{answer}");
    assert_eq!(ada.does("GET", messages, &Value::Null)["messages"], json!([]));
}

/// Collects the schemas below `schema` that have fields of their own, and still accept others.
fn find_lenient(document: &Value, name: &str, schema: &Value, found: &mut BTreeSet<String>) {
    if let Some(target) = schema["$ref"].as_str() {
        let pointer = target.trim_start_matches('#');
        return find_lenient(document, target, document.pointer(pointer).expect("a schema"), found);
    }

    let fields = Vec::from_iter(schema["properties"].as_object().into_iter().flat_map(|fields| fields.values()));
    if !fields.is_empty() && schema["additionalProperties"] != false {
        found.insert(name.to_owned());
    }
    let choices = ["oneOf", "allOf"].into_iter().filter_map(|kind| schema[kind].as_array()).flatten();
    for inner in fields.into_iter().chain(choices).chain(schema.get("items")) {
        find_lenient(document, name, inner, found);
    }
}

#[test]
fn every_endpoint_is_strict_except_for_the_probes() {
    let cluster = Cluster::ready(SMALL);
    let document = cluster.insist(&Request::new("GET", "/v1/openapi.json")).json;
    let mut lenient = BTreeSet::new();

    for (path, methods) in document["paths"].as_object().expect("paths") {
        for (method, operation) in methods.as_object().expect("methods") {
            let name = format!("{method} {path}");
            let body = &operation["requestBody"]["content"]["application/json"]["schema"];
            find_lenient(&document, &name, body, &mut lenient);

            let target = format!("{}?misspelt=1", path.replace(['{', '}'], ""));
            let reply = cluster.insist(&Request::new(&method.to_uppercase(), &target));
            if reply.json["field"] != "misspelt" {
                lenient.insert(name);
            }
        }
    }
    assert_eq!(Vec::from_iter(lenient), ["get /healthz", "get /metrics", "get /readyz"]);
}
