//! The long run of pushes under kills, and the cost of a push. Both print their figures:
//!
//! `cargo test --release --test cluster measure::push:: -- --ignored --nocapture --test-threads=1`

use crate::support::accounts::{Person, add_user, closed, job};
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, DEMO, Plan};
use crate::support::http::Request;
use crate::support::process::Process;
use crate::support::push_service::{Push, PushService};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

const PEOPLE: usize = 50;
const MENTIONS: u32 = 1_000;
const RUN: Duration = Duration::from_secs(300);
const KILL_EVERY: u32 = 60;
/// A read position that is this old stops a push.
const READ_NOTICE: Duration = Duration::from_secs(15);

/// A cluster whose people `p0`, `p1` and so on have a device each. Returns the headers of the admin and of the people.
fn team(service: &PushService) -> (Cluster, String, Vec<String>) {
    let (mut cluster, tokens) = closed(Plan { settings: service.settings(), ..DEMO });
    cluster.authorization = Some(tokens["admin"].clone());
    let subscribed = |number| {
        let token = format!("Bearer {}", add_user(&cluster, &format!("p{number}")));
        service.subscribe(&Person(&cluster, &token), &format!("p{number}"));
        token
    };
    let people = (0..PEOPLE).map(subscribed).collect();
    (cluster, tokens["admin"].clone(), people)
}

#[derive(Clone)]
struct Mention {
    device: String,
    channel: String,
    id: String,
    /// A gateway has accepted a read position. It may store it later, or die first.
    is_read: bool,
    /// When the position was seen to be stored.
    read_at: Option<Instant>,
}

fn mention(cluster: &Cluster, admin: &str, (person, channel): (usize, u32), number: u32) -> Mention {
    let (device, channel) = (format!("p{person}"), format!("c{channel}"));
    let (path, text) = (format!("/v1/channels/{channel}/messages"), format!("@{device} {number}"));
    let posted = (0..).find_map(|attempt| {
        let key = format!("{number}-{attempt}");
        let reply =
            cluster.arrange(&Request::post(&path, &text).with("Authorization", admin).with("Idempotency-Key", &key));
        (reply.code() != "aborted").then_some(reply.json)
    });
    let id = posted.and_then(|posted| Some(posted["message"]["id"].as_str()?.to_owned())).expect("an id");
    Mention { device, channel, id, is_read: false, read_at: None }
}

fn read_last(person: &Person<'_>, all: &mut [Mention]) {
    let Some(Mention { device, channel, id, .. }) = all.last().cloned() else { return };
    person.does("PUT", &format!("/v1/channels/{channel}/read?id={id}"), &Value::Null);
    let is_stored = person.does("GET", "/v1/inbox/summary", &Value::Null)["items"][0]["id"] != id;
    for one in all.iter_mut().filter(|one| one.device == device && one.channel == channel) {
        (one.is_read, one.read_at) = (true, one.read_at.or(is_stored.then(Instant::now)));
    }
}

fn id_of(push: &Push) -> &str {
    push.notification["data"]["id"].as_str().expect("an id")
}

/// Kills the lease's holder or the primary, and starts the earlier victim again.
fn kill(cluster: &mut Cluster, admin: &str, is_gateway: bool) {
    let all = cluster.gateways.iter_mut().chain(cluster.nodes.values_mut());
    all.filter_map(|process| (!process.is_running()).then_some(process)).for_each(|process| process.start());
    cluster.wait_for_members();
    cluster.wait_for_witnesses(2);
    if is_gateway {
        let holder = job(&Person(cluster, admin), "push");
        cluster.gateways[usize::from(holder["gateway"] == "gateway-2")].kill();
    } else {
        let (_, primary) = cluster.primary();
        cluster.node(primary).kill();
    }
}

#[test]
#[ignore = "takes five minutes"]
fn no_push_is_lost_while_the_holder_and_the_primary_are_killed_in_turn() {
    let (service, _alone) = (PushService::start(), gate::enter_alone());
    let (mut cluster, admin, people) = team(&service);
    let (begun, mut random, mut all) = (Instant::now(), fastrand::Rng::with_seed(7), Vec::new());
    for number in 0..MENTIONS {
        std::thread::sleep((RUN / MENTIONS * number).saturating_sub(begun.elapsed()));
        // A fifth of the devices fail for half of the time, so that pushes wait across the kills.
        let status = if number / 150 % 2 == 0 { 503 } else { 201 };
        (0..PEOPLE / 5).for_each(|person| service.answer(&format!("p{person}"), status));
        if number % KILL_EVERY == KILL_EVERY / 2 {
            kill(&mut cluster, &admin, (number / KILL_EVERY).is_multiple_of(2));
        }
        let person = random.usize(..PEOPLE);
        all.push(mention(&cluster, &admin, (person, random.u32(..40)), number));
        if random.u8(..5) == 0 {
            read_last(&Person(&cluster, &people[person]), &mut all);
        }
    }
    (0..PEOPLE).for_each(|person| service.answer(&format!("p{person}"), 201));
    // A new message ends the back-off, which could take minutes.
    all.extend((0..PEOPLE).map(|person| mention(&cluster, &admin, (person, 99), MENTIONS + person as u32)));
    judge(&service, &all);
}

fn judge(service: &PushService, all: &[Mention]) {
    let pushes = eventually("a push for each unread mention", || {
        let pushes = service.pushes();
        let covers = |push: &Push, one: &Mention| {
            push.status == 201
                && push.device == one.device
                && push.notification["tag"] == one.channel
                && *id_of(push) >= *one.id
        };
        all.iter().all(|one| one.is_read || pushes.iter().any(|push| covers(push, one))).then_some(pushes)
    });
    let (mut first, mut repeats, mut latest) = (BTreeMap::new(), 0, Duration::ZERO);
    for push in &pushes {
        let one = all.iter().find(|one| one.id == id_of(push) && one.device == push.device).expect("its own mention");
        latest = latest.max(one.read_at.map_or(Duration::ZERO, |read_at| push.at.duration_since(read_at)));
        let (topic, taken) = first.entry(&one.id).or_insert((&push.topic, 0));
        assert_eq!(**topic, push.topic);
        *taken += u32::from(push.status == 201);
        repeats += u32::from(push.status == 201 && *taken > 1);
    }
    let read = all.iter().filter(|one| one.read_at.is_some()).count();
    println!(
        "{} mentions, {read} read, {} requests, {repeats} repeats; the latest came {latest:?} after a read",
        all.len(),
        pushes.len()
    );
    assert!(read > 0 && latest < READ_NOTICE);
}

#[test]
#[ignore = "measures; run by name"]
fn bar_the_cpu_time_of_a_push() {
    const ROUNDS: usize = 60;
    let service = PushService::start();
    let (cluster, admin, _) = team(&service);
    let seconds = || cluster.gateways.iter().map(Process::cpu_seconds).sum::<f64>();
    let everybody = String::from_iter((0..PEOPLE).map(|number| format!("@p{number} ")));

    let before = seconds();
    for round in 1..=ROUNDS {
        Person(&cluster, &admin).posts(&format!("c{round}"), &json!({ "text": everybody }));
        eventually("a push for each person", || (service.pushes().len() >= round * PEOPLE).then_some(()));
    }
    println!("a push takes the gateways {:.2} ms of CPU time", 1e3 * (seconds() - before) / (ROUNDS * PEOPLE) as f64);
}
