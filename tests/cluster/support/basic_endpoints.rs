//! The four basic calls: post, history, star and stars.

use super::check::Checked;
use super::http::{Reply, Request};
use super::load::Outcomes;
use serde_json::{Value, json};

/// Posts and takes the message from the answer.
fn post(cluster: &impl Checked, gateway: usize, text: &str) -> Value {
    let request = Request::post("/v1/channels/general/messages", text).with("Lockstep-User", "ada");
    let reply = cluster.clients()[gateway].send(&request).expect("an answer");
    assert_eq!(reply.status, 201, "{}", reply.json);
    let copies: usize = reply.header("lockstep-copies").and_then(|text| text.parse().ok()).expect("a write's receipt");
    assert!(copies >= 1 && reply.header("lockstep-view").is_some() && reply.header("lockstep-index").is_some());
    reply.json["message"].clone()
}

fn call(cluster: &impl Checked, gateway: usize, method: &str, path: &str) -> Reply {
    let reply = cluster.clients()[gateway].send(&Request::new(method, path).with("Lockstep-User", "bob"));
    reply.expect("an answer")
}

fn starred(cluster: &impl Checked, gateway: usize) -> Vec<String> {
    let reply = call(cluster, gateway, "GET", "/v1/channels/general/stars?limit=1000");
    assert_eq!(reply.status, 200, "{}", reply.json);
    let messages = reply.json["messages"].as_array().expect("messages");
    messages.iter().map(|message| message["id"].as_str().expect("an id").to_owned()).collect()
}

/// Writes through one gateway, and reads through the other at once. Returns the acknowledged post.
pub fn the_four_endpoints_work(cluster: &impl Checked, write: usize, read: usize, text: &str) -> Outcomes {
    let message = post(cluster, write, text);
    let id = message["id"].as_str().expect("an id");
    assert_eq!((&message["text"], &message["user"], &message["starred_by"]), (&json!(text), &json!("ada"), &json!([])));
    let newest = call(cluster, read, "GET", "/v1/channels/general/messages?limit=1");
    assert_eq!(newest.json["messages"], json!([message]), "a read after the answer shows the write");
    for _ in 0..2 {
        let reply = call(cluster, write, "PUT", &format!("/v1/messages/{id}/star"));
        assert_eq!((reply.status, &reply.json["message"]["starred_by"]), (200, &json!(["bob"])), "again is no error");
        assert!(starred(cluster, read).contains(&id.to_owned()));
    }
    for _ in 0..2 {
        let reply = call(cluster, read, "DELETE", &format!("/v1/messages/{id}/star"));
        assert_eq!((reply.status, &reply.json["message"]["starred_by"]), (200, &json!([])), "again is no error");
        assert!(!starred(cluster, write).contains(&id.to_owned()));
    }
    Outcomes { acked: vec![(text.to_owned(), id.to_owned())], ..Outcomes::default() }
}
