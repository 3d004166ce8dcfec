//! The cost of `@channel` in a large channel. Run by name, while nothing else runs:
//! `cargo test --profile dist --test cluster measure::inbox:: -- --ignored --nocapture`.

use super::import_export::print_median;
use crate::support::accounts::{Person, closed, operator};
use crate::support::harness::{DEMO, Plan};
use crate::support::http::Request;
use crate::support::push_service::PushService;
use crate::support::samples::archive;
use serde_json::json;
use std::time::{Duration, Instant};

const MEMBERS: u32 = 10_000;
const POSTS: usize = 21;
/// Keeps the posts below a user's rate limit.
const PAUSE: Duration = Duration::from_millis(50);

#[test]
#[ignore = "measures; run by name"]
fn bar_a_post_to_everybody_against_a_plain_one() {
    let service = PushService::start();
    let (cluster, tokens) = closed(Plan { settings: service.settings(), ..DEMO });
    let ids = Vec::from_iter((0..MEMBERS).map(|number| format!("U{number:08}")));
    let files = [
        ("users.json", ids.iter().map(|id| json!({ "id": id, "name": id.to_lowercase() })).collect()),
        ("channels.json", json!([{ "id": "C00000001", "name": "all", "members": ids }])),
        (
            "all/2020-01-01.json",
            json!([{ "type": "message", "ts": "1577880000.000100", "user": ids[0], "text": "hi" }]),
        ),
    ];
    operator(&cluster, &["import", "slack", &archive(&cluster.path("export"), &files)]);
    // The push job must list all members to reach this one.
    let last = operator(&cluster, &["token", "create", &format!("u{:08}", MEMBERS - 1), "phone"]);
    service.subscribe(&Person(&cluster, &format!("Bearer {}", last["token"].as_str().expect("a token"))), "last");

    let mut client = cluster.client(0);
    let mut median = |text: &str| {
        let request = Request::post("/v1/channels/all/messages", text).with("Authorization", &tokens["admin"]);
        let mut times = [(); POSTS].map(|()| {
            std::thread::sleep(PAUSE);
            let begun = Instant::now();
            assert_eq!(client.send(&request).expect("an answer").status, 201);
            begun.elapsed()
        });
        times.sort();
        times[POSTS / 2]
    };
    let ratios = std::array::from_fn(|round| {
        let text = format!("@channel round {round}");
        let (plain, called) = (median("a plain post"), median(&text));
        service.wait_for("last", &text, 201);
        called.div_duration_f64(plain)
    });
    print_median("time of @channel against a plain post", ratios);
}
