//! Fuzzes the body of a post. The first byte picks the `Content-Type`.
//!
//! A JSON object with only a valid `text` is posted unchanged, under every `Content-Type`. Any other body is posted as
//! text, or refused with an error code. A refused request never reaches the cluster.

#![no_main]

use actix_web::http::header::CONTENT_TYPE;
use actix_web::test::TestRequest;
use libfuzzer_sys::fuzz_target;
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{Action, Post, Text};
use lockstep_fuzz::client::{Reply, call};
use serde_json::{Map, Value};

const KINDS: [Option<&str>; 8] = [
    Some("application/json"),
    Some("application/json; charset=utf-8"),
    Some("Application/JSON;charset=\"UTF-8\";"),
    Some("application/json; charset=latin1"),
    Some("text/plain"),
    None,
    Some("application/x-www-form-urlencoded"),
    Some("multipart/form-data; boundary=x"),
];

fn post(kind: Option<&str>, body: &[u8]) -> Reply {
    let request = TestRequest::post().uri("/v1/channels/general/messages").insert_header(("Idempotency-Key", "k"));
    let request = match kind {
        Some(kind) => request.insert_header((CONTENT_TYPE, kind)),
        None => request,
    };
    call(request.set_payload(body.to_vec()))
}

fn posted(reply: &Reply) -> Option<&str> {
    match &reply.calls[..] {
        [] => None,
        [ClientRequest::Write(operation)] => match &operation.action {
            Action::Post(Post { text, .. }) => Some(text.as_str()),
            other => panic!("a post became {other:?}"),
        },
        other => panic!("a post became {other:?}"),
    }
}

fuzz_target!(|data: &[u8]| {
    let Some((first, body)) = data.split_first() else { return };
    let place = usize::from(*first) % KINDS.len();
    let reply = post(KINDS[place], body);
    assert_eq!(reply.status == 201, posted(&reply).is_some(), "{reply:?}");
    let object: Option<Map<String, Value>> = serde_json::from_slice(body).ok();
    let text = object.as_ref().and_then(|object| object.get("text")).and_then(Value::as_str);
    let text = text.filter(|text| Text::new(text).is_ok());
    match (posted(&reply), text) {
        (Some(posted), Some(text)) => assert_eq!(posted, text),
        (Some(_), None) => assert!(object.is_none(), "no text became {reply:?}"),
        (None, None) => {}
        (None, Some(text)) => {
            // The only valid reasons are an unknown field, and a duplicate key, which the parser above does not report.
            let once = serde_json::to_vec(&serde_json::json!({ "text": text })).expect("it encodes");
            assert_eq!(posted(&post(KINDS[0], &once)), Some(text));
        }
    }
});
