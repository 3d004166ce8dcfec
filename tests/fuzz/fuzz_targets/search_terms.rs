//! Fuzzes searches. The first line of the input is the search, and the rest is the text of a message.
//!
//! A search is answered or refused with a reason. It never shows a private message of others, nor a message that has
//! none of its letters. A further term adds no hit. A message is found by each of its words.

#![no_main]

use actix_web::test::TestRequest;
use libfuzzer_sys::fuzz_target;
use lockstep_chat::ChannelName;
use lockstep_fuzz::client::percent_encoded;
use lockstep_fuzz::port::Port;
use lockstep_fuzz::team::{ADA, BOB, general, private};
use lockstep_text::fold;
use serde_json::{Value, json};

/// The text of a message that a search for other words must not find.
const OTHER: &str = "z";

/// Returns the id, or None if the text is refused.
fn post(port: &Port, token: &str, channel: &ChannelName, text: &str) -> Option<Value> {
    let request = TestRequest::post().uri(&format!("/v1/channels/{channel}/messages"));
    let (status, answer) = port.call(token, request.set_json(json!({ "text": text })));
    (status == 201).then(|| answer["message"]["id"].clone())
}

/// The ids that ada finds, or None if the search is refused.
fn search(port: &Port, typed: &str) -> Option<Vec<Value>> {
    let uri = format!("/v1/search?q={}", percent_encoded(typed.as_bytes()));
    let (status, answer) = port.call(ADA, TestRequest::get().uri(&uri));
    let Some(hits) = answer["messages"].as_array() else {
        assert!(status >= 400 && answer["detail"].is_string(), "{status} {answer}");
        return None;
    };
    assert!(hits.iter().all(|hit| hit["channel"] == "general"), "{answer}");
    Some(hits.iter().map(|hit| hit["id"].clone()).collect())
}

fuzz_target!(|data: &[u8]| {
    let Some((typed, text)) = str::from_utf8(data).ok().and_then(|all| all.split_once('\n')) else { return };
    let port = Port::default();
    let Some(id) = post(&port, BOB, &general(), text) else { return };
    post(&port, BOB, &private(), text).expect("the same text");
    let other = post(&port, BOB, &general(), OTHER).expect("a text");

    if let Some(hits) = search(&port, typed) {
        let may_find_other = fold(typed).contains(':') || fold(typed).contains(OTHER);
        assert!(may_find_other || !hits.contains(&other), "{typed:?} finds {OTHER:?}");
        let fewer = search(&port, &format!("a {typed}")).unwrap_or_default();
        // Beside another word, `-word` excludes.
        assert!(
            fold(typed).contains('-') || fewer.iter().all(|hit| hits.contains(hit)),
            "{fewer:?} is not a part of {hits:?}"
        );
    }
    // Markup is not searched as it is typed.
    if text.contains(['<', '&', '`', '[']) {
        return;
    }
    let words = text.split_whitespace();
    for word in words.filter(|word| word.chars().all(char::is_alphanumeric) && !fold(word).trim().is_empty()).take(3) {
        let hits = search(&port, &format!("{word} from:bob in:general"));
        assert!(hits.is_some_and(|hits| hits.contains(&id)), "{word:?} does not find {text:?}");
    }
});
