//! Three machines with TLS, accounts, an app, alerts, backups and a bucket. 200 people work, in rounds of two minutes.
//!
//! Each round kills machine 1 or 3, and starts it again. Machine 2 is never killed, and is the primary meanwhile.

use super::network::{GIVEN, Server, code, isolated, quietly, run, shell, until};
use crate::support::bucket::{Bucket, SECRET, WRITER};
use crate::support::gate::eventually;
use crate::support::memory::status_kib;
use crate::support::mock_server::{self, Received};
use crate::support::site::Ended;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

const PEOPLE: usize = 200;
/// Each person reads, posts or stars every 10 s.
const OPERATIONS_A_SECOND: usize = 20;
const ALERTS_A_ROUND: usize = 10;
const STAYING: u8 = 2;

struct Soak {
    /// Machine 1 comes first.
    servers: Vec<Server>,
    /// The bodies of the app's events.
    heard: Arc<Mutex<Vec<String>>>,
    routing_key: Value,
    files: Vec<String>,
    posts: u64,
    kills: u32,
    _bucket: Bucket,
}

/// Resident memory in MiB, open files, and threads.
type Usage = [u64; 3];

fn curl(path: &str) -> String {
    let to = format!("--cacert certificate.pem --resolve chat.example.com:443:10.0.0.{STAYING}");
    format!("curl -sS --fail-with-body {to} -H \"Authorization: Bearer $(<token)\" 'https://chat.example.com{path}'")
}

fn json_of(line: &str) -> Value {
    serde_json::from_str(quietly(line).is(0, &[])).expect("JSON")
}

fn post(path: &str, body: &Value) -> Value {
    json_of(&format!("{} --json '{body}'", curl(path)))
}

fn operate(line: &str) -> String {
    format!("on {STAYING} lockstep {line}")
}

fn is_whole() -> bool {
    quietly(&operate("status --details")).text.contains("replicas 1, 2, 3")
}

fn add_people() {
    run(&format!("{} >token", operate("token create ada soak"))).is(0, &[]);
    for person in 0..PEOPLE {
        let add = operate(&format!("user add person{person}"));
        let token = operate(&format!("token create person{person} soak"));
        quietly(&format!("{add} && {token} >>tokens")).is(0, &[]);
    }
}

fn add_app() -> Arc<Mutex<Vec<String>>> {
    let heard = Arc::<Mutex<Vec<String>>>::default();
    let noted = heard.clone();
    let answer = move |request: Received| {
        let body = String::from_utf8(request.body).ok()?;
        let fields: Value = serde_json::from_str(&body).ok()?;
        if body.contains("incident") {
            noted.lock().expect("no panic").push(body);
        }
        Some(mock_server::response(200, fields["challenge"].as_str().unwrap_or_default()))
    };

    let address = mock_server::start_at("10.0.0.100:8000".parse().expect("an address"), Arc::new(answer));
    run(&operate(&format!("app add listener --reach team --url http://{address}/"))).is(0, &[]);
    heard
}

/// Returns the key of the team's source.
fn add_on_call_team() -> Value {
    run(&operate("group add ops --add person0,person1")).is(0, &[]);
    run(&format!("{} -X PUT", curl("/v1/channels/ops"))).is(0, &[]);

    let people = ["person0", "person1"];
    let rotation =
        json!({ "people": people, "every": "week", "starts_on": "2024-01-01", "at": "09:00", "time_zone": "UTC" });
    post("/v1/on-call/teams", &json!({ "group": "ops", "channel": "ops", "rotation": rotation }));
    post("/v1/on-call/teams/ops/sources", &json!({ "name": "Soak", "kind": "pagerduty" }))["key"].take()
}

impl Soak {
    fn begin() -> Self {
        let mut servers = vec![Server::ready(1, &format!("serve {GIVEN} --admin ada"))];
        servers[0].says("/invite#ada/");
        servers.extend([2, 3].map(|machine| Server::ready(machine, &format!("join {}", code(1)))));
        add_people();

        let bucket = Bucket::garage("10.0.0.100:3900".parse().expect("an address"));
        for what in ["bucket", "backups"] {
            let set = operate(&format!("set {what} {} --access-key {WRITER}", bucket.address));
            quietly(&format!("echo {SECRET} | {set}")).is(0, &[]);
        }

        let heard = add_app();
        Self { servers, heard, routing_key: add_on_call_team(), files: Vec::new(), posts: 0, kills: 0, _bucket: bucket }
    }

    fn report(&self, action: &str, round: usize) {
        for number in 0..ALERTS_A_ROUND {
            let title = format!("incident {round}-{number}.");
            let payload = json!({ "summary": title, "source": "soak", "severity": "critical" });
            let key = &self.routing_key;
            let event = json!({ "routing_key": key, "event_action": action, "dedup_key": title, "payload": payload });
            post("/v2/enqueue", &event);
        }
    }

    fn upload(&mut self, round: usize) {
        let name = format!("file-{round}");
        quietly(&format!("head -c 3000000 /dev/urandom >{name}")).is(0, &[]);

        let file = json_of(&format!("{} --data-binary @{name}", curl(&format!("/v1/channels/ops/files?name={name}"))));
        post("/v1/channels/ops/messages", &json!({ "text": name, "files": [file["file"]["id"]] }));
        self.files.push(file["file"]["id"].as_str().expect("an id").to_owned());
    }

    /// A busy computer can set a machine aside for minutes. No other one is killed meanwhile.
    fn kill_and_start(&mut self) {
        if !is_whole() {
            return;
        }

        let machine = if self.kills.is_multiple_of(2) { 3 } else { 1 };
        let place = usize::from(machine) - 1;
        self.servers.remove(place).kill();
        until(&operate("status"), "offline");
        self.servers.insert(place, Server::start(machine, "serve"));
        self.kills += 1;
    }

    /// The benchmark reads all its posts back, and fails if one is lost, doubled or out of order.
    fn round(&mut self, round: usize, length: Duration) {
        let seconds = length.as_secs();
        let bench = format!(
            "SSL_CERT_FILE=certificate.pem LOCKSTEP_TOKEN=$(paste -sd, tokens) lockstep bench --json --work mixed \
             --gateway https://chat.example.com --clients {PEOPLE} --follow {PEOPLE} --rate {OPERATIONS_A_SECOND} \
             --preload 50 --seconds {seconds}"
        );
        let log = format!("bench-{round}.log");
        let logged = format!("{bench} 2>{log} || cat {log}");
        let people = std::thread::spawn(move || Ended::of(&mut shell(&logged)));

        // The benchmark survives a failover only after it has opened its streams.
        until(&format!("cat {log}"), "the load begins");
        self.report("trigger", round);
        self.upload(round);
        self.kill_and_start();
        run(&operate("backup --now")).is(0, &["complete and checked"]);

        let printed = people.join().expect("no panic").text;
        let report: Value = serde_json::from_str(&printed).unwrap_or_else(|_| panic!("{printed}"));
        assert_eq!(report["verified"]["violations"], 0, "{report:#}");
        self.posts += report["verified"]["posts"]["acknowledged"].as_u64().expect("a count");
        self.report("resolve", round);
    }

    fn usage(&self) -> Usage {
        let process = self.servers[usize::from(STAYING) - 1].process.id();
        let files = std::fs::read_dir(format!("/proc/{process}/fd")).expect("it runs").count();
        let [memory_kib, threads] = ["VmRSS", "Threads"].map(|name| status_kib(process, name).expect("it runs"));
        [memory_kib / 1_024, files as u64, threads]
    }

    fn check_that_nothing_is_lost(&self) {
        for (round, id) in self.files.iter().enumerate() {
            quietly(&format!("{} -L | cmp - file-{round}", curl(&format!("/v1/files/{id}")))).is(0, &[]);
        }

        let titles = (0..self.files.len())
            .flat_map(|round| (0..ALERTS_A_ROUND).map(move |number| format!("incident {round}-{number}.")));
        let titles = BTreeSet::from_iter(titles);
        let listed = json_of(&curl("/v1/channels/ops/messages?limit=500"));
        for title in &titles {
            let has_title = |message: &&Value| message["text"].as_str().is_some_and(|text| text.contains(title));
            assert_eq!(listed["messages"].as_array().expect("a list").iter().filter(has_title).count(), 1, "{title}");
            eventually(title, || {
                self.heard.lock().expect("no panic").iter().find(|body| body.contains(title)).map(drop)
            });
        }

        // A machine that has left often stays aside for many minutes, and `verify` does not compare it.
        let begun = Instant::now();
        while !is_whole() && begun.elapsed() < Duration::from_secs(20 * 60) {
            std::thread::sleep(Duration::from_secs(1));
        }
        run(&operate("verify")).is(0, &[]);
    }
}

/// Returns the usage after each round.
fn soak(rounds: usize, length: Duration) -> Vec<Usage> {
    let mut soak = Soak::begin();
    let mut usage = Vec::new();
    for round in 0..rounds {
        soak.round(round, length);
        usage.push(soak.usage());
        println!("MiB, open files and threads after round {round}: {:?}", usage[round]);
    }

    soak.check_that_nothing_is_lost();
    let Soak { kills, posts, .. } = soak;
    assert!(kills > 0);
    println!("the soak: {kills} kills, {rounds} backups, {posts} posts and {} alerts", rounds * ALERTS_A_ROUND);
    usage
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn two_short_rounds_lose_nothing() {
    isolated(|| drop(soak(2, Duration::from_secs(20))));
}

#[test]
#[ignore = "takes half an hour, and needs an optimised program"]
fn bar_the_machine_that_stays_grows_by_at_most_a_tenth_in_the_second_half() {
    isolated(|| {
        let usage = soak(15, Duration::from_secs(120));

        // Two rounds, because the machine does more when the primary is killed.
        let after = |round: usize, kind: usize| usage[round - 1][kind].max(usage[round][kind]);
        let growth = [0, 1, 2].map(|kind| (after(7, kind), after(14, kind)));
        let [(mib, later_mib), (files, later_files), (threads, later_threads)] = growth;
        println!(
            "the second half: {mib} to {later_mib} MiB, {files} to {later_files} open files, \
             {threads} to {later_threads} threads"
        );
        assert!(growth.iter().all(|(middle, end)| 10 * end <= 11 * middle));
    });
}
