//! The cost of tools, and of streamed messages. Run by name, while nothing else runs:
//! `cargo test --profile dist --test cluster measure::agents:: -- --ignored --nocapture`.

use crate::support::accounts::{Person, add_user, closed};
use crate::support::assistant::{Flow, allow, terms, tool_call};
use crate::support::client_port::restart_with;
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::{Client, Request};
use crate::support::streams::events;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread::sleep;
use std::time::{Duration, Instant};

const STREAMS: u32 = 50;
const PIECE_INTERVAL: Duration = Duration::from_millis(50);

/// The limit on a client's requests would hide the costs.
fn unlimited() -> (Cluster, BTreeMap<&'static str, String>) {
    let (mut cluster, tokens) = closed(DEMO);
    (0..2).for_each(|gateway| restart_with(&mut cluster, gateway, &[("requests_per_second_max", "100000")]));
    (cluster, tokens)
}

fn timed(client: &mut Client, request: &Request<'_>) -> Duration {
    let begun = Instant::now();
    let reply = client.send(request).expect("an answer");
    let time = begun.elapsed();
    assert!(reply.status < 300 && reply.json["result"]["isError"] != true, "{}", reply.json);
    time
}

fn median(mut times: Vec<Duration>) -> Duration {
    times.sort();
    times[times.len() / 2]
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_tool_beside_its_http_call() {
    let (cluster, tokens) = unlimited();
    let ada = Person(&cluster, &tokens["admin"]);
    allow(&ada, "all");
    (0..100).for_each(|number| {
        drop(ada.posts("general", &json!({ "text": format!("@bob the deploy of build {number} is done") })))
    });
    let assistant = Flow::register(Person(&cluster, &tokens["member"])).connect(&terms(true, json!(["general"])));
    let mut client = cluster.client(0);
    for (tool, arguments, path) in [
        ("read_channel", json!({ "channel": "general" }), "/v1/channels/general/messages?limit=20&replies=false"),
        ("search_messages", json!({ "query": "deploy" }), "/v1/search?q=deploy&limit=20"),
        ("read_inbox", json!({}), "/v1/inbox?limit=20"),
        ("send_message", json!({ "channel": "general" }), "/v1/channels/general/messages"),
    ] {
        let both = |number| {
            let mut arguments = arguments.clone();
            let mut plain = Request::new("GET", path);
            if tool == "send_message" {
                arguments["text"] = json!(format!("post {number}"));
                plain = Request::post(path, &format!("post {number}"));
            }
            let call = Request::with_body("POST", "/mcp", &tool_call(tool, &arguments));
            let of_tool = timed(&mut client, &call.with("Authorization", &assistant.bearer));
            (of_tool, timed(&mut client, &plain.with("Authorization", &tokens["member"])))
        };
        let (of_tool, plain): (Vec<_>, Vec<_>) = (0..500).map(both).unzip();
        let (of_tool, plain) = (median(of_tool), median(plain));
        println!("{tool}: {of_tool:?} against {plain:?}: {:.2} x", of_tool.div_duration_f64(plain));
    }
}

/// Streams answers of 200 pieces until `is_over`. Returns the number of pieces.
fn stream(cluster: &Cluster, bearer: &str, is_over: &AtomicBool) -> u32 {
    let author = Person(cluster, bearer);
    let mut client = cluster.client(1);
    let begun = Instant::now();
    let mut sent = 0;
    while !is_over.load(Relaxed) {
        let id = author.posts("answers", &json!({ "text": "…", "streaming": true }));
        let path = format!("/v1/messages/{id}/pieces");
        for number in (1..=200).take_while(|_| !is_over.load(Relaxed)) {
            sleep((begun + sent * PIECE_INTERVAL).saturating_duration_since(Instant::now()));
            let piece = Request::with_body("POST", &path, &json!({ "number": number, "text": "two words " }));
            timed(&mut client, &piece.with("Authorization", bearer));
            sent += 1;
        }
        author.does("POST", &format!("/v1/messages/{id}/finish"), &Value::Null);
    }
    sent
}

#[test]
#[ignore = "measures; run by name"]
fn bar_posts_beside_fifty_streamed_answers() {
    let (cluster, tokens) = unlimited();
    let bearer = format!("Bearer {}", add_user(&cluster, "agent"));
    let mut client = cluster.client(0);
    let mut posts = || {
        let post = Request::post("/v1/channels/general/messages", "a post").with("Authorization", &tokens["member"]);
        let paced = |_| {
            sleep(Duration::from_millis(20));
            timed(&mut client, &post)
        };
        median((0..400).map(paced).collect())
    };
    let page = events(&cluster, &tokens["admin"]);
    std::thread::spawn(move || page.count());
    for _round in 0..3 {
        let alone = posts();
        let is_over = AtomicBool::new(false);
        let begun = Instant::now();
        let (beside, pieces) = std::thread::scope(|scope| {
            let start = |_| {
                sleep(PIECE_INTERVAL / STREAMS);
                scope.spawn(|| stream(&cluster, &bearer, &is_over))
            };
            let streams = Vec::from_iter((0..STREAMS).map(start));
            let beside = posts();
            is_over.store(true, Relaxed);
            (beside, streams.into_iter().map(|one| one.join().expect("ends")).sum::<u32>())
        });
        let rate = f64::from(pieces) / begun.elapsed().as_secs_f64();
        println!(
            "a post: {alone:?} alone, {beside:?} beside {rate:.0} pieces a second: {:.2} x",
            beside.div_duration_f64(alone)
        );
    }
}
