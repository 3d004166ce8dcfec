//! The copy of a file for a forward.

use crate::support::accounts::{Person, closed};
use crate::support::files::noise;
use crate::support::harness::SMALL;
use crate::support::http::Request;
use crate::support::samples::GIF;
use serde_json::{Value, json};

#[test]
fn a_copy_has_the_readers_of_its_own_message_and_outlasts_its_source() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let bob = Person(&cluster, &tokens["member"]);
    let send = |request: Request<'_>| cluster.insist(&request.with("Authorization", ada.1));
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let read = |path: &str| bob.asks("GET", &format!("/v1/files/{path}"), &Value::Null);

    let opened = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": [] }));
    let private = text(&opened["channel"]["name"]);
    let content = noise(2 * lockstep_chat::FILE_CHUNK_BYTES as usize + 7);
    let uploads = format!("/v1/channels/{private}/files?name=plan.txt");
    let source = text(&send(Request::text(&uploads, &content)).json["file"]["id"]);
    assert_eq!(send(Request::new("PUT", &format!("/v1/files/{source}/thumbnail")).spelt(GIF.to_owned())).status, 200);
    let message = ada.posts(&private, &json!({ "text": "the plan", "files": [source] }));

    ada.does("PUT", "/v1/channels/general", &Value::Null);
    let path = format!("/v1/files/{source}/copies");
    let target = json!({ "channel": "general" });
    assert_eq!(bob.asks("POST", &path, &target).code(), "file_not_found");
    let make =
        || text(&send(Request::with_body("POST", &path, &target).with("Idempotency-Key", "k")).json["file"]["id"]);
    let copy = make();
    assert_eq!(make(), copy, "a retry makes no second copy");
    assert_eq!(read(&copy).status, 404, "it is not posted yet");

    ada.posts("general", &json!({ "text": "see", "forward": message, "files": [copy] }));
    assert_eq!(read(&source).status, 404);
    ada.does("DELETE", &format!("/v1/messages/{message}/files/{source}"), &Value::Null);
    assert_eq!(ada.asks("POST", &path, &target).code(), "file_not_found");
    assert!(read(&copy).text() == Some(content), "the copy has other bytes");
    assert_eq!(read(&format!("{copy}/thumbnail")).header("content-type"), Some("image/gif"));
}
