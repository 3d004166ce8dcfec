//! The cost of waiting timers. Run by name, while nothing else runs:
//! `cargo test --profile dist --test cluster measure::timers:: -- --ignored --nocapture`.

use super::import_export::print_median;
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use crate::support::times::in_seconds;
use serde_json::json;
use std::time::{Duration, Instant};

const WRITERS: usize = 50;
const TIMERS_OF_USER: usize = 500;

/// Sends the requests from many clients at once, each for a user of its own, and returns the seconds for all.
fn time_all(cluster: &Cluster, users: &str, count: usize, request: impl Fn() -> Request<'static> + Sync) -> f64 {
    let ports = &cluster.client_ports;
    let begun = Instant::now();
    std::thread::scope(|scope| {
        for user in (0..WRITERS).map(|writer| format!("{users}{writer}")) {
            let request = &request;
            scope.spawn(move || {
                let mut client = crate::support::http::Client::new(ports[0]);
                for _ in 0..count {
                    let reply = client.send(&request().with("Lockstep-User", &user)).expect("an answer");
                    assert_eq!(reply.status, 201, "{}", reply.json);
                }
            });
        }
    });
    begun.elapsed().as_secs_f64()
}

#[test]
#[ignore = "measures; run by name"]
fn bar_posts_and_rest_with_many_waiting_timers() {
    let [plain, with_timers] = [(); 2].map(|()| Cluster::ready(SMALL));
    with_timers.post("general", "first");
    let body = json!({ "text": "later", "at": in_seconds(86_400) });
    for users in ["a", "b", "c", "d"] {
        time_all(&with_timers, users, TIMERS_OF_USER, || {
            Request::with_body("POST", "/v1/channels/general/scheduled", &body)
        });
    }
    let index = || with_timers.insist(&Request::new("GET", "/v1/channels")).header("lockstep-index").map(str::to_owned);
    let before = index();
    std::thread::sleep(Duration::from_secs(10));
    assert_eq!(index(), before, "an idle cluster writes nothing");
    let seconds = |cluster| time_all(cluster, "p", 40, || Request::post("/v1/channels/general/messages", "a post"));
    print_median(
        "posts a second with 100,000 timers, against none",
        [(); 7].map(|()| seconds(&plain) / seconds(&with_timers)),
    );
}
