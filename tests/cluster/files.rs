//! Files: an upload goes on at another gateway, and is there once, whole.

use super::harness::{Cluster, DEMO};
use super::http::{Client, Request};
use serde_json::{Value, json};
use std::io::Write as _;
use std::net::TcpStream;

const BYTES: usize = 10 << 20;
const LINE_BYTES: usize = 8;

fn content() -> String {
    (0..BYTES / LINE_BYTES).map(|number| format!("{number:07}\n")).collect()
}

/// The file, as another gateway has it.
fn stored(cluster: &Cluster, id: &str) -> Option<String> {
    let reply = Client::new(cluster.client_ports[1]).get(&format!("/v1/files/{id}")).expect("an answer");
    (reply.status == 200).then(|| reply.text().expect("text"))
}

#[test]
fn an_upload_goes_on_at_another_gateway_after_the_first_one_and_the_primary_died() {
    let mut cluster = Cluster::ready(DEMO);
    assert_eq!(cluster.post("general", "hi").status, 201);
    let (content, path) = (content(), "/v1/channels/general/files?name=..%2F..%2Fplan.txt");
    let mut first = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
    let head = format!("POST {path} HTTP/1.1\r\nHost: x\r\nIdempotency-Key: plan\r\nContent-Length: {BYTES}\r\n\r\n");
    // The upload must continue, whether or not the gateway has stored this part.
    first.write_all(head.as_bytes()).and_then(|()| first.write_all(&content.as_bytes()[..BYTES / 2])).expect("sent");
    cluster.gateways[0].kill();
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();

    let upload = Request::text(path, &content).with("Idempotency-Key", "plan");
    let uploaded = cluster.insist(&upload);
    assert_eq!(uploaded.status, 201, "{uploaded:?}");
    let file = &uploaded.json["file"];
    assert_eq!((&file["name"], &file["size"]), (&json!("plan.txt"), &json!(BYTES)));
    let id = file["id"].as_str().expect("an id").to_owned();
    assert_eq!(cluster.insist(&upload).json["file"]["id"], json!(id), "a repeated upload is the same file");

    let other = Request::text(path, &content.replace("1310719", "another")).with("Idempotency-Key", "plan");
    assert_eq!(cluster.insist(&other).code(), "idempotency_key_reused", "the last line differs");

    let body = json!({ "text": "the plan", "files": [id] });
    let posted = cluster
        .insist(&Request::with_body("POST", "/v1/channels/general/messages", &body).with("Idempotency-Key", "p"));
    assert_eq!((posted.status, &posted.json["message"]["files"][0]["id"]), (201, &json!(id)), "{posted:?}");
    assert!(stored(&cluster, &id).is_some_and(|stored| stored == content), "the file is not what was sent");

    let again = json!({ "text": "once more", "files": [id] });
    let refused = cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &again));
    assert_eq!((refused.status, refused.code()), (422, "file_taken"));
}

#[test]
fn a_file_goes_with_its_message_and_a_bad_one_is_refused() {
    let cluster =
        Cluster::ready(super::harness::Plan { nodes: 1, witnesses: 0, settings: "[channels]\nedit = true\n", ..DEMO });
    assert_eq!(cluster.post("general", "hi").status, 201);
    let path = "/v1/channels/general/files?name=page.html";
    let uploaded = cluster.insist(&Request::text(path, "<script>alert(1)</script>"));
    let id = uploaded.json["file"]["id"].as_str().expect("an id").to_owned();
    let read = || Client::new(cluster.client_ports[0]).get(&format!("/v1/files/{id}")).expect("an answer");
    let found = read();
    let header = |name: &str| found.header(name).unwrap_or_default().to_owned();
    assert_eq!(header("content-type"), "application/octet-stream", "a browser must not run it");
    assert!(header("content-disposition").starts_with("attachment;"), "{found:?}");
    assert!(header("content-security-policy").contains("sandbox"), "{found:?}");

    let body = json!({ "text": "see this", "files": [id], "extras": { "z": 1, "a": [2.50] } });
    let posted = cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &body));
    assert_eq!(posted.json["message"]["extras"], json!({ "z": 1, "a": [2.50] }));
    let message = format!("/v1/messages/{}", posted.json["message"]["id"].as_str().expect("an id"));
    let deleted = cluster.insist(&Request::new("DELETE", &message));
    assert_eq!(
        (deleted.status, &deleted.json["message"]["files"], &deleted.json["message"]["extras"]),
        (200, &Value::Null, &Value::Null)
    );
    assert_eq!((read().status, read().code()), (404, "file_not_found"));

    let refused = |path: &str, content: &str| {
        let reply = cluster.insist(&Request::text(path, content));
        (reply.status, reply.code().to_owned(), reply.json["field"].clone())
    };
    let invalid = |field: &str| (400, "invalid_argument".to_owned(), json!(field));
    assert_eq!(refused(path, ""), invalid("body"));
    assert_eq!(refused("/v1/channels/general/files?name=..", "x"), invalid("name"));
    assert_eq!(refused("/v1/channels/general/files", "x"), invalid("name"));
    let created = cluster.insist(&Request::text("/v1/channels/new/files?name=x", "x"));
    assert_eq!(created.status, 201, "an upload creates its channel, as a post does");
    let large = Client::new(cluster.client_ports[0]).send(&Request::text(path, &"x".repeat(BYTES + 1)));
    assert!(large.is_err() || large.is_ok_and(|reply| reply.status == 413), "the connection may close early");
}
