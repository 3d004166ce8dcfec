//! The delays of a colleague while a guest sends each kind of request at its limit. `docs/internals/benchmarks.md` has
//! the command.

use crate::features::rights::asked;
use crate::support::accounts::{Person, closed};
use crate::support::gate::eventually;
use crate::support::harness::DEMO;
use crate::support::http::{Client, Request};
use crate::support::times::in_seconds;
use jiff::Timestamp;
use lockstep::gateway::routes;
use lockstep_gateway::endpoint::Rights;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

const QUIET: Duration = Duration::from_secs(30);
const FLOOD: Duration = Duration::from_secs(60);
/// The guest's date follows the minute by this time, and the flood goes on for twice as long after the date.
const TAIL: Duration = Duration::from_secs(5);
const CONNECTIONS: usize = 32;
/// A costly kind lasts this many times as long as another one.
const COSTLY_SLOTS: usize = 12;
const MESSAGES: &str = "/v1/channels/general/messages";
const UPLOAD: &str = "/v1/channels/general/files?name=large.txt";
const EXAMPLE_ID: &str = "1700000000.000002";
/// These have no end, end the guest's session, or name an outside host.
const SKIPPED: [&str; 5] = ["events", "socket", "sign_out", "add_device", "open_consent"];

struct Kind {
    name: &'static str,
    method: String,
    path: String,
    body: String,
    slots: usize,
}

/// How often each kind got each status. 0 stands for a broken connection.
type Statuses = BTreeMap<&'static str, BTreeMap<u16, usize>>;

/// Each route that is not for admins, with its example. `id` is a message of the guest.
fn examples(id: &str) -> Vec<Kind> {
    let mut all = Vec::new();
    for route in routes().iter().filter(|route| !matches!(route.spec.rights, Rights::Admin | Rights::Ticket)) {
        let name = route.spec.label;
        let id = if name == "delete_message" { EXAMPLE_ID } else { id };
        let (path, body) = asked(route);
        let [path, body] = [path, body].map(|text| text.replace(EXAMPLE_ID, id).replace("grace", "ada"));
        if !SKIPPED.contains(&name) {
            all.push(Kind { name, method: route.spec.method.to_string(), path, body, slots: 1 });
        }
    }
    all
}

fn costly(guest: &Person<'_>) -> Vec<Kind> {
    let long = "deploy *now* @ada ".repeat(2_000);
    let large = json!("x".repeat(4 << 20));
    let uploaded = guest.does("POST", UPLOAD, &large);
    let file = uploaded["file"]["id"].as_str().expect("an id");
    let id = guest.posts("general", &json!({ "text": long, "files": [file] }));
    let now = in_seconds(0);

    let kind = |name: &'static str, method: &str, path: &str, body: Value| {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        Kind { name, method: method.to_owned(), path: path.to_owned(), body, slots: COSTLY_SLOTS }
    };
    vec![
        kind("mentions", "POST", MESSAGES, json!({ "text": "@ada @channel deploy" })),
        kind("many_replies", "POST", MESSAGES, json!({ "text": "@ada deploy", "thread": id })),
        kind("streamed_posts", "POST", MESSAGES, json!({ "text": "so", "streaming": true })),
        kind("due_reminders", "POST", "/v1/reminders", json!({ "text": "again", "at": now })),
        kind("due_messages", "POST", "/v1/channels/general/scheduled", json!({ "text": long, "at": now })),
        kind("long_posts", "POST", MESSAGES, json!({ "text": long })),
        kind("long_edits", "PATCH", &format!("/v1/messages/{id}"), json!({ "text": long })),
        kind("large_uploads", "POST", UPLOAD, large),
        kind("large_downloads", "GET", &format!("/v1/files/{file}"), Value::Null),
        kind("large_pages", "GET", &format!("{MESSAGES}?limit=1000"), Value::Null),
        kind("wide_searches", "GET", "/v1/search?q=deploy+now", Value::Null),
    ]
}

/// The kinds follow each other, so that each has the guest's whole limit. After the minute they begin again.
fn kind_at<'a>(slots: &[&'a Kind], time: Duration) -> &'a Kind {
    slots[(time.div_duration_f64(FLOOD) * slots.len() as f64) as usize % slots.len()]
}

/// One connection of the guest. Returns the kind and the status of each answer within the minute.
fn flood(port: SocketAddr, token: &str, slots: &[&Kind], begun: Instant) -> Vec<(&'static str, u16)> {
    let mut client = Client::new(port);
    let mut answers = Vec::new();
    while begun.elapsed() < FLOOD + 3 * TAIL {
        let kind = kind_at(slots, begun.elapsed());
        let request = Request::with_body(&kind.method, &kind.path, &Value::Null).spelt(kind.body.clone());
        let status = client.send_unparsed(&request.with("Authorization", token)).map_or(0, |reply| reply.status);
        if begun.elapsed() < FLOOD {
            answers.push((kind.name, status));
        }
        if matches!(status, 0 | 429) {
            sleep(Duration::from_millis(20));
        }
    }
    answers
}

/// The delay of each sample, and its time since the beginning.
type Samples = Vec<(Duration, Duration)>;

struct Colleague<'a> {
    port: SocketAddr,
    token: &'a str,
    lasts: Duration,
}

impl Colleague<'_> {
    /// No request of the colleague may fail.
    fn repeat(&self, pause_ms: u64, (method, path): (&str, &str), body: impl Fn() -> Value) -> Samples {
        let mut client = Client::new(self.port);
        let mut samples = Vec::new();
        let begun = Instant::now();
        while begun.elapsed() < self.lasts {
            let request = Request::with_body(method, path, &body()).with("Authorization", self.token);
            let at = begun.elapsed();
            let reply = client.send(&request).expect("an answer");
            samples.push((begun.elapsed() - at, at));
            assert!(reply.status < 300, "{method} {path}: {}", reply.json);
            sleep(Duration::from_millis(pause_ms));
        }
        samples
    }

    /// The text of each scheduled message is its time. The channel must be empty.
    fn timers(&self, channel: &str) -> Samples {
        let begun = Timestamp::now();
        let scheduled = self.repeat(250, ("POST", &format!("/v1/channels/{channel}/scheduled")), || {
            let at = in_seconds(1);
            json!({ "text": at, "at": at })
        });

        let path = format!("/v1/channels/{channel}/messages?limit=1000");
        let sent = eventually("all scheduled messages", || {
            let reply =
                Client::new(self.port).send(&Request::new("GET", &path).with("Authorization", self.token)).ok()?;
            reply.json["messages"].as_array().filter(|all| all.len() == scheduled.len()).cloned()
        });
        let sample = |message: &Value| {
            let time = |field: &str| message[field].as_str().expect("a text").parse::<Timestamp>().expect("a time");
            let due = time("text");
            (time("posted_at").duration_since(due).unsigned_abs(), due.duration_since(begun).unsigned_abs())
        };
        sent.iter().map(sample).collect()
    }

    /// Posts, timers and inboxes.
    fn measure(&self, channel: &str) -> [Samples; 3] {
        scope(|threads| {
            let posts = threads.spawn(|| self.repeat(20, ("POST", MESSAGES), || json!({ "text": "a post" })));
            let timers = threads.spawn(|| self.timers(channel));
            let inboxes = threads.spawn(|| self.repeat(200, ("GET", "/v1/inbox"), || Value::Null));
            [posts, timers, inboxes].map(|thread| thread.join().expect("no panic"))
        })
    }
}

/// Takes another token than the flood's, whose answers may be 429.
fn lateness_of_end(port: SocketAddr, token: &str, date: Instant) -> Duration {
    let mut client = Client::new(port);
    let request = Request::new("GET", "/v1/channels/general").with("Authorization", token);
    sleep(date.saturating_duration_since(Instant::now()));
    eventually("the end of the access", || (client.send(&request).ok()?.status == 401).then(|| date.elapsed()))
}

fn print_delays(name: &str, both: [Samples; 2], slots: &[&Kind]) {
    let (worst, at) = *both[1].iter().max().expect("a sample");
    let [without, with] = both.map(|mut samples| {
        samples.sort();
        samples[samples.len() * 99 / 100].0
    });
    let bar = (2 * without).max(without + Duration::from_millis(100));
    let kind = kind_at(slots, at).name;
    println!(
        "{name}: p99 {without:.1?} without the guest, {with:.1?} with; bar {bar:.1?}; worst {worst:.1?}, at {kind}"
    );
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_guest_loops_each_kind_of_request() {
    let (cluster, tokens) = closed(DEMO);
    let [ada, guest] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    for channel in ["general", "quiet", "flooded"] {
        ada.does("PUT", &format!("/v1/channels/{channel}"), &Value::Null);
    }
    ada.does("POST", "/v1/channels/general/members", &json!({ "handle": "ada" }));
    ada.does("PUT", "/v1/users/bob/access", &json!({ "reach": "guest", "channels": ["general"] }));

    let mut kinds = costly(&guest);
    // The first page of the inbox is full in both parts.
    let ids = [(); 200].map(|()| guest.posts("general", &json!({ "text": "@ada deploy" })));
    kinds.extend(examples(&ids[0]));
    if let Ok(only) = std::env::var("LOCKSTEP_TEST_KIND") {
        kinds.retain(|kind| kind.name == only);
        assert!(!kinds.is_empty(), "no kind is named {only}; a whole run prints all names");
    }
    let slots = Vec::from_iter(kinds.iter().flat_map(|kind| std::iter::repeat_n(kind, kind.slots)));

    let port = cluster.client_ports[0];
    let without = Colleague { port, token: ada.1, lasts: QUIET }.measure("quiet");

    let begun = Instant::now();
    let ends_at = (Timestamp::now() + FLOOD + TAIL).to_string();
    ada.does("PUT", "/v1/users/bob/access", &json!({ "reach": "guest", "ends_at": ends_at }));
    let mut statuses = Statuses::new();
    let (with, lateness) = scope(|threads| {
        let floods = [(); CONNECTIONS].map(|()| threads.spawn(|| flood(port, &tokens["member"], &slots, begun)));
        let end = threads.spawn(|| lateness_of_end(port, &tokens["read"], begun + FLOOD + TAIL));
        let with = Colleague { port, token: ada.1, lasts: FLOOD }.measure("flooded");
        for (name, status) in floods.into_iter().flat_map(|thread| thread.join().expect("no panic")) {
            *statuses.entry(name).or_default().entry(status).or_default() += 1;
        }
        (with, end.join().expect("no panic"))
    });

    for kind in &kinds {
        println!("the guest's {}: {:?}", kind.name, statuses.entry(kind.name).or_default());
    }
    for ((name, without), with) in ["posts", "timers", "inboxes"].into_iter().zip(without).zip(with) {
        print_delays(name, [without, with], &slots);
    }
    println!("the guest's access ended {lateness:.1?} after its date; bar 5s");
}
