//! The cost of a long thread for its channel. Run by name, while nothing else runs:
//! `cargo test --profile dist --test cluster measure::messages:: -- --ignored --nocapture`.

use crate::support::fill::fill;
use crate::support::harness::{Cluster, TWO_GATEWAYS};
use crate::support::http::{Client, Request};
use serde_json::json;
use std::time::{Duration, Instant};

const WORDS: u64 = 50_000;
const REPLIES: u32 = 10_000;
const REACTIONS: u32 = 1_000;
const TRIES: u32 = 101;

/// Numbers that look random, and are the same each time.
fn scrambled(number: u64) -> u64 {
    let mixed = (number + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ (mixed >> 29)).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 16
}

/// Texts of ten words. As in a language, few words make up most of it.
pub fn text(number: u32) -> String {
    let word = |place: u64| {
        let dice = scrambled(u64::from(number) * 10 + place);
        let (among, pick) = (WORDS >> (dice % 12), dice / 12);
        format!("w{:05}", pick % among)
    };
    (0..10).map(word).collect::<Vec<_>>().join(" ")
}

/// The median latency of `TRIES` requests.
fn median(client: &mut Client, path: impl Fn(u32) -> String) -> Duration {
    let mut times: Vec<_> = (0..TRIES)
        .map(|number| {
            let (path, begun) = (path(number), Instant::now());
            assert_eq!(client.get(&path).expect("an answer").status, 200, "{path}");
            begun.elapsed()
        })
        .collect();
    times.sort_unstable();
    times[times.len() / 2]
}

fn one_node() -> Cluster {
    Cluster::ready(TWO_GATEWAYS)
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_channel_with_a_long_thread_opens_like_any_other() {
    let cluster = one_node();
    for channel in ["quiet", "busy"] {
        fill(&cluster, channel, 200, |number| json!({ "text": text(number) }));
    }
    let mut client = cluster.client(0);
    let newest = client.get("/v1/channels/busy/messages?limit=1").expect("an answer");
    let first = newest.json["messages"][0]["id"].as_str().expect("an id").to_owned();
    fill(&cluster, "busy", REPLIES, |number| json!({ "text": text(number), "thread": first }));
    for user in 0..REACTIONS {
        let (path, user) = (format!("/v1/messages/{first}/reactions?name=tada"), format!("user-{user}"));
        let reply = client.send(&Request::new("PUT", &path).with("Lockstep-User", &user)).expect("an answer");
        assert_eq!(reply.status, 200);
    }
    let [quiet, busy] = ["quiet", "busy"]
        .map(|channel| median(&mut client, |_| format!("/v1/channels/{channel}/messages?replies=false")));
    println!(
        "the newest 100 messages: {quiet:.1?}; with {REPLIES} later replies and {REACTIONS} reactions: {busy:.1?}"
    );
}
