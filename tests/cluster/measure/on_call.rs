//! The figures of on-call, with three data nodes and three gateways. Counts are checked, and times are only printed:
//!
//! `cargo test --release --test cluster measure::on_call:: -- --ignored --nocapture --test-threads=1`

use crate::support::accounts::create_channel;
use crate::support::client_port::{admin, get, send};
use crate::support::gate::eventually;
use crate::support::harness::{DEMO, Plan};
use crate::support::http::{Client, Request};
use crate::support::on_call::{OnCall, act, add_team, group, list, path_of, text};
use crate::support::phone::Phone;
use crate::support::push_service::PushService;
use crate::support::site::Ended;
use jiff::Timestamp;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::process::Command;
use std::sync::Barrier;
use std::sync::mpsc::{TryRecvError, channel};
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

const THREE: Plan = Plan { gateways: 3, ..DEMO };
const ALERTS: u32 = 1_000;
const STORM: Duration = Duration::from_secs(60);
const SENDERS: u32 = 10;
const LAST_STEP_S: u32 = 10;

/// The median, the 99th percentile and the maximum.
fn spread(mut times: Vec<Duration>) -> [Duration; 3] {
    times.sort();
    [times.len() / 2, times.len() * 99 / 100, times.len() - 1].map(|place| times[place])
}

fn report(client: &mut Client, hook: &Value, title: &str, status: &str) {
    let reply = client.send(&Request::with_body("POST", path_of(hook), &group(title, status))).expect("an answer");
    assert_eq!(reply.status, 200, "{}", reply.json);
}

/// Opens and resolves one alert after the other.
fn times_to_ring(team: &OnCall, hook: &Value, phone: &Phone, count: usize) -> Vec<Duration> {
    let mut times = Vec::new();
    for number in 0..count {
        let title = format!("Alert {number}");
        let mut client = team.cluster.client(number % 3);
        let begun = Instant::now();
        report(&mut client, hook, &title, "firing");
        let ring = phone.rings(&title);
        times.push(begun.elapsed());

        report(&mut client, hook, &title, "resolved");
        phone.clears(&ring);
    }
    times
}

#[test]
#[ignore = "measures; run by name"]
fn bar_from_the_request_to_the_ring() {
    let team = OnCall::start(THREE);
    let phone = Phone::of(&team.bob());
    let hook = team.add_source("alertmanager")["url"].take();

    let [median, p99, worst] = spread(times_to_ring(&team, &hook, &phone, 500));
    println!(
        "500 alerts, to the ring at an ntfy stream: median {median:.1?}, p99 {p99:.1?}, worst {worst:.1?}; bar 1s"
    );
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_colleagues_flood_delays_no_other_team() {
    let team = OnCall::start(THREE);
    team.set_policy(&[(0, "on_call")], 3_600);
    let flooded = Phone::of(&team.bob());
    let own_hook = team.add_source("alertmanager")["url"].take();
    let mut client = team.cluster.client(0);
    (0..ALERTS).for_each(|number| report(&mut client, &own_hook, &format!("Noise {number}"), "firing"));

    add_team(&team.ada(), "data", "incidents", &["ada"]);
    let phone = Phone::of(&team.ada());
    let source = json!({ "name": "data", "kind": "alertmanager" });
    let hook = team.ada().does("POST", "/v1/on-call/teams/data/sources", &source)["url"].take();

    let poll = format!("{}/json?poll=1", flooded.topic);
    let as_bob = |path, body: Value| Request::with_body("POST", path, &body).with("Authorization", team.bob().1);
    let floods = [
        as_bob("/v1/alerts", json!({ "team": "ops", "title": "Noise" })),
        as_bob("/v1/on-call/test", json!({})),
        Request::new("GET", &poll),
    ];

    let times = scope(|threads| {
        // A flood ends when its sender is dropped, also after a panic.
        let mut stops = Vec::new();
        for (number, request) in floods.iter().flat_map(|request| [request; 30]).enumerate() {
            let mut client = team.cluster.client(number % 3);
            let (stop, stopped) = channel::<()>();
            stops.push(stop);
            threads.spawn(move || {
                while stopped.try_recv() == Err(TryRecvError::Empty) {
                    let _ = client.send(request); // A refusal is expected.
                }
            });
        }
        times_to_ring(&team, &hook, &phone, 100)
    });

    let [median, p99, worst] = spread(times);
    println!(
        "100 alerts beside a flood on 90 connections: median {median:.1?}, p99 {p99:.1?}, worst {worst:.1?}; bar 1s"
    );
}

#[test]
#[ignore = "measures; run by name"]
fn bar_two_people_acknowledge_at_once() {
    let team = OnCall::start(THREE);
    let mut won_by_ada = 0;

    for number in 0..200 {
        let id = team.page(&format!("Race {number}"));
        let path = format!("/v1/alerts/{id}/acknowledge");
        let start = &Barrier::new(2);
        let told = scope(|threads| {
            let presses = [(0, team.ada()), (1, team.bob())].map(|(gateway, person)| {
                let mut client = team.cluster.client(gateway);
                let request = Request::new("POST", &path).with("Authorization", person.1);
                threads.spawn(move || {
                    start.wait();
                    client.send(&request).expect("an answer").json
                })
            });
            presses.map(|press| press.join().expect("no panic"))
        });

        let owner = act(&team.ada(), "resolve", &id)["acknowledged"].take();
        assert!(told.iter().all(|alert| alert["acknowledged"] == owner), "{owner}: {told:?}");
        assert_eq!(team.timeline(&id).matches("acknowledged").count(), 1);
        won_by_ada += u32::from(text(&owner["user"]) == "ada");
    }
    println!("200 races at two gateways: each has one owner, of whom both were told; ada won {won_by_ada}");
}

/// Posts for the time of a storm with its last steps.
fn p99_of_posts(team: &OnCall) -> Duration {
    create_channel(&team.cluster, "general");
    let request = Request::post("/v1/channels/general/messages", "a post").with("Authorization", team.ada().1);
    let mut client = team.cluster.client(0);
    let mut times = Vec::new();
    let end = Instant::now() + STORM + Duration::from_secs(LAST_STEP_S.into());

    while Instant::now() < end {
        let begun = Instant::now();
        assert_eq!(client.send(&request).expect("an answer").status, 201);
        times.push(begun.elapsed());
        sleep(Duration::from_millis(20));
    }
    spread(times)[1]
}

/// One sender's share of the storm. Returns the time of its last answer.
fn storm(gateway: SocketAddr, hook: &Value, sender: u32, begun: Instant) -> Duration {
    let mut client = Client::new(gateway);
    for number in (sender..ALERTS).step_by(SENDERS as usize) {
        sleep((STORM * number / ALERTS).saturating_sub(begun.elapsed()));
        report(&mut client, hook, &format!("Alert {number}"), "firing");
    }
    begun.elapsed()
}

/// Checks that each step has fired once, and returns the lateness of those with a timer.
fn lateness_of_steps(team: &OnCall, alert: &Value) -> Vec<Duration> {
    let path = format!("/v1/alerts/{}", text(&alert["id"]));
    let story =
        eventually("the last step", || Some(team.get(&path)).filter(|story| story["alert"]["next_step"].is_null()));
    let steps = Vec::from_iter(list(&story["timeline"])[1..].iter().filter(|entry| entry["type"] != "accepted"));
    assert_eq!(Vec::from_iter(steps.iter().map(|step| step["step"].as_u64())), [1, 2, 3].map(Some), "{story}");

    let time = |value: &Value| text(value).parse::<Timestamp>().expect("a time");
    steps[1..].iter().map(|step| time(&step["at"]).duration_since(time(&step["due_at"])).unsigned_abs()).collect()
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_storm_of_a_thousand_alerts() {
    let push = PushService::start();
    let team = OnCall::start(Plan { settings: push.settings(), ..THREE });
    let phone = Phone::of(&team.bob());
    let device = push.subscribe(&team.bob(), "laptop");
    team.bob().does("POST", "/v1/me/ring-devices", &json!({ "kind": "push", "device": device }));
    team.set_policy(&[(0, "on_call"), (LAST_STEP_S / 2, "on_call"), (LAST_STEP_S, "everybody")], 3_600);
    let source = team.add_source("alertmanager");
    let hook = &source["url"];
    let quiet = p99_of_posts(&team);

    let begun = Instant::now();
    let (stormy, lasted) = scope(|threads| {
        let senders = Vec::from_iter((0..SENDERS).map(|sender| {
            let gateway = team.cluster.client_ports[sender as usize % 3];
            threads.spawn(move || storm(gateway, hook, sender, begun))
        }));
        (
            p99_of_posts(&team),
            senders.into_iter().map(|sender| sender.join().expect("no panic")).max().expect("a sender"),
        )
    });
    println!("posts: p99 {quiet:.1?} before the storm, {stormy:.1?} in it; bar {:.1?}", 2 * quiet);

    let alerts = team.alerts("open");
    assert_eq!(alerts.len(), ALERTS as usize);
    let [median, p99, worst] = spread(alerts.iter().flat_map(|alert| lateness_of_steps(&team, alert)).collect());
    println!(
        "{ALERTS} alerts in {lasted:.1?}, each with 3 steps; late by: median {median:.1?}, p99 {p99:.1?}, worst {worst:.1?}"
    );

    let counts_all = || push.pushes().iter().any(|one| one.notification["data"]["ring"]["count"] == ALERTS);
    eventually("a ring that counts all alerts", || counts_all().then_some(()));
    let by_push = push.pushes().iter().filter(|one| one.notification["data"]["ring"].is_object()).count();
    let by_ntfy = phone.events.try_iter().count();
    let allowed = 2..=1 + begun.elapsed().as_secs() as usize / 10;
    println!("one person's rings: {by_ntfy} by ntfy, {by_push} by push");
    assert!(allowed.contains(&by_ntfy) && allowed.contains(&by_push), "one ring in 10 s gives {allowed:?}");
}

fn restart_90_days_later(team: &mut OnCall) {
    let cluster = &mut team.cluster;
    let library = cluster.path("later.so").display().to_string();
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/measure/later.c");
    Ended::of(Command::new("cc").args(["-shared", "-fPIC", "-DDAYS=90", source, "-o", &library])).is(0, &[]);

    cluster.kill_all();
    for process in cluster.nodes.values_mut().chain(&mut cluster.gateways) {
        process.set_variable("LD_PRELOAD", &library);
        process.start();
    }
    cluster.wait_for_all();
    eventually("the gateway", || cluster.client(0).get("/readyz").ok().filter(|reply| reply.status == 200));
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_device_rings_after_90_days_until_its_person_is_removed() {
    let push = PushService::start();
    let mut team = OnCall::start(Plan { settings: push.settings(), ..THREE });
    let session = admin(&team.cluster, "eve");
    let as_eve = [("Cookie", session.as_str())];
    team.add_browser(&session, &push.endpoint("eve"));
    team.add_browser(&admin(&team.cluster, "ida"), &push.endpoint("ida"));
    let device = send(&team.cluster, ("POST", "/v1/me/ring-devices"), &json!({ "kind": "ntfy" }), &as_eve).json;
    team.ada().does("PATCH", "/v1/groups/ops", &json!({ "add": ["eve", "ida"] }));
    team.set_policy(&[(0, "everybody")], 3_600);

    restart_90_days_later(&mut team);
    assert_eq!(get(&team.cluster, "/v1/me", &as_eve).status, 401, "her session has expired");
    let page =
        |words: &str| team.ada().does("POST", "/v1/alerts", &json!({ "team": "ops", "title": words, "text": words }));
    let phone = Phone::listen(team.cluster.client_ports[0], path_of(&device["url"]), "");
    let first = page("Before");
    phone.rings("Before");
    let ring = push.wait_for("eve", "Before", 201).notification;
    let answer = send(&team.cluster, ("POST", text(&ring["data"]["ring"]["acknowledge"])), &Value::Null, &[]);
    assert_eq!(answer.json["acknowledged_by"], "eve");

    team.ada().does("DELETE", "/v1/users/eve", &Value::Null);
    assert!(!list(&page("After")["ringing"]).contains(&json!("eve")));
    phone.ends();
    push.wait_for("ida", "After", 201);
    assert!(push.bodies("eve").iter().all(|body| body != "After"));
    println!("90 days later, at {}: ntfy and push ring; neither does after the removal", text(&first["opened_at"]));
}
