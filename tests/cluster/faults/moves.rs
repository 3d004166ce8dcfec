//! The longest thread moves back and forth while the primary is killed.

use crate::support::accounts::{Person, closed};
use crate::support::harness::DEMO;
use crate::support::http::Request;
use lockstep_chat::MOVED_REPLIES_MAX;
use serde_json::{Value, json};
use std::time::Duration;

const CHANNELS: [&str; 2] = ["general", "design"];
/// The kills hit different steps of a move. The thread must be whole after any of them.
const KILL_AFTER_MS: [u64; 4] = [0, 30, 120, 400];

/// The texts of a channel, the oldest first.
fn texts(person: &Person<'_>, channel: &str) -> Vec<String> {
    let (mut all, mut cursor) = (Vec::new(), Some(String::new()));
    while let Some(at) = cursor {
        let page =
            person.does("GET", &format!("/v1/channels/{channel}/messages?order=asc&limit=1000{at}"), &Value::Null);
        all.extend(page["messages"].as_array().expect("a list").iter().map(|message| message["text"].to_string()));
        cursor = page["next"].as_str().map(|next| format!("&cursor={next}"));
    }
    all
}

#[test]
#[ignore = "takes about a minute"]
fn a_thread_is_whole_in_exactly_one_channel_after_each_kill() {
    let (mut cluster, tokens) = closed(DEMO);
    let bearer = &tokens["admin"];
    cluster.authorization = Some(bearer.clone());
    let ada = Person(&cluster, bearer);
    ada.does("PUT", "/v1/channels/design", &Value::Null);
    let mut id = ada.posts("general", &json!({ "text": "Count" }));
    for number in 0..MOVED_REPLIES_MAX {
        ada.posts("general", &json!({ "text": number.to_string(), "thread": id }));
    }
    let whole = texts(&ada, "general");

    for (round, delay_ms) in KILL_AFTER_MS.into_iter().enumerate() {
        let (source, target) = (CHANNELS[round % 2], CHANNELS[(round + 1) % 2]);
        let (_, primary) = cluster.primary();
        let path = format!("/v1/messages/{id}/move");
        let key = format!("move-{round}");
        let request = Request::with_body("POST", &path, &json!({ "channel": target }));
        let request = request.with("Authorization", bearer).with("Idempotency-Key", &key);

        let mut client = cluster.client(0);
        std::thread::scope(|scope| {
            scope.spawn(|| client.send(&request).map(drop));
            std::thread::sleep(Duration::from_millis(delay_ms));
            cluster.node(primary).kill();
        });
        cluster.node(primary).start();
        cluster.wait_for_all();

        let ada = Person(&cluster, bearer);
        let mut both = CHANNELS.map(|channel| texts(&ada, channel));
        both.sort();
        assert!(both[0].is_empty() && both[1] == whole, "round {round}: {:?}", both.map(|texts| texts.len()));

        if texts(&ada, target).is_empty() {
            ada.does("POST", &path, &json!({ "channel": target }));
        }
        assert_eq!(texts(&ada, source), [""; 0]);
        let first = ada.does("GET", &format!("/v1/messages/{id}"), &Value::Null);
        id = first["message"]["id"].as_str().expect("an id").to_owned();
    }
}
