//! Fuzzes the body of a webhook, in the formats of Slack, Mattermost and Discord. The first byte picks the
//! `Content-Type` and the webhook.
//!
//! The answer `ok` means exactly one new message, by the webhook's user and in the webhook's channel. Any other answer
//! is a short code, and stores nothing. A repeated request gets the same answer. JSON may also come in a form.

#![no_main]

use actix_web::test::TestRequest;
use libfuzzer_sys::fuzz_target;
use lockstep_fuzz::client::percent_encoded;
use lockstep_fuzz::port::Port;
use lockstep_fuzz::team::{ADA, BOB, PRIVATE_HOOK, PUBLIC_HOOK, general, private};
use serde_json::{Map, Value, json};

const FORM: &str = "application/x-www-form-urlencoded";
const KINDS: [&str; 5] =
    ["application/json", FORM, "multipart/form-data; boundary=x", "text/plain; charset=latin1", "text/plain"];

fn request(secret: &str, kind: &str, key: &str, body: &[u8]) -> TestRequest {
    let request = TestRequest::post().uri(&format!("/hooks/{secret}")).set_payload(body.to_vec());
    request.insert_header(("Content-Type", kind)).insert_header(("Idempotency-Key", key))
}

fuzz_target!(|data: &[u8]| {
    let Some((first, body)) = data.split_first() else { return };
    let kind = KINDS[usize::from(first / 2) % KINDS.len()];
    let (secret, token, user, channel) =
        if first % 2 == 0 { (PUBLIC_HOOK, ADA, "ada", general()) } else { (PRIVATE_HOOK, BOB, "bob", private()) };
    let port = Port::default();
    let answer = port.send(request(secret, kind, "first", body));
    assert_eq!(port.send(request(secret, kind, "first", body)), answer, "a repeated request");
    let ((status, code), posted) = (answer, port.team.posted());
    assert!(code.iter().all(|byte| byte.is_ascii_lowercase() || *byte == b'_'), "{code:?}");
    assert_eq!((status == 200, posted.len()), (code == "ok", usize::from(code == "ok")), "{status} {code:?}");
    let Some(message) = posted.first() else { return };
    assert_eq!((message.user.as_str(), &message.channel), (user, &channel));
    assert!(!message.text.as_str().trim().is_empty(), "people see a text");
    let history = port.slack(token, "conversations.history", &json!({ "channel": channel.as_str() }));
    assert_eq!(history["messages"][0]["ts"], message.id.to_string(), "{history}");

    let object = serde_json::from_slice::<Map<String, Value>>(body).ok();
    if kind == KINDS[0] && object.is_some_and(|object| !object.contains_key("payload")) {
        let form = format!("payload={}", percent_encoded(body));
        let again = port.send(request(secret, FORM, "second", form.as_bytes()));
        assert_eq!(port.team.posted().get(1).map(|second| &second.text), Some(&message.text), "{again:?}");
    }
});
