//! The main job, on the program that the README builds. `.ci/full release` names it in `LOCKSTEP_TEST_BINARY`.
//!
//! It prints the CPU time of the long steps, of the command and the servers together.

use super::import::write_slack;
use crate::support::files::{Posted, Uploader};
use crate::support::gate::{self, eventually};
use crate::support::http::{Client, Request};
use crate::support::process::{Process, Release};
use crate::support::site::Ended;
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::process::Command;
use std::time::Duration;
use tempfile::TempDir;

/// Each channel has 500 messages.
const CHANNELS: u64 = 1_000;
const FILES: usize = 20;
const FILE_BYTES: usize = 10 << 20;

/// Servers of `serve` and `join`. Each has a loopback address and a folder of its own.
struct Team {
    servers: Vec<Process>,
    ports: Vec<SocketAddr>,
    bearer: String,
    folder: TempDir,
}

impl Team {
    fn new() -> Self {
        let folder = TempDir::with_prefix("lockstep-release-").expect("a folder");
        Self { servers: Vec::new(), ports: Vec::new(), bearer: String::new(), folder }
    }

    /// The flags that give the next machine its folder and its ports.
    fn next_place(&self) -> (SocketAddr, Vec<String>) {
        let number = self.servers.len() + 1;
        let listen = gate::free_address();
        let dir = self.folder.path().join(number.to_string());
        let ports = format!("--listen {listen} --address 127.250.0.{number} --peer-port {} --dir", 7_301 + 10 * number);
        (listen, ports.split(' ').map(str::to_owned).chain([dir.display().to_string()]).collect())
    }

    fn start(&mut self, command: &[&str]) {
        let (listen, place) = self.next_place();
        let arguments = Vec::from_iter(command.iter().copied().chain(place.iter().map(String::as_str)));
        let mut server = Process::new(&format!("server-{}", self.servers.len() + 1), self.folder.path(), &arguments);

        server.start();
        self.servers.push(server);
        self.ports.push(listen);
        eventually("a ready server", || Client::new(listen).get("/readyz").ok().filter(|reply| reply.status == 200));
    }

    /// Runs a command in the team's folder, and returns its output. No argument may have a space.
    #[track_caller]
    fn run(&self, line: &str) -> String {
        let mut command = Command::new(Release::Today.binary());
        command.current_dir(&self.folder).args(line.split(' '));
        Ended::of(&mut command).is(0, &[]).to_owned()
    }

    fn operate(&self, line: &str) -> String {
        self.run(&format!("{line} --config 1/lockstep.toml"))
    }

    /// A warning may follow the answer.
    fn json(&self, line: &str) -> Value {
        let printed = self.operate(&format!("{line} --json"));
        serde_json::Deserializer::from_str(&printed).into_iter().next().expect("an answer").expect("JSON")
    }

    fn client(&self) -> Uploader {
        Uploader::at(self.ports.clone(), Some(self.bearer.clone()))
    }

    fn hits(&self, words: &str) -> usize {
        let found = self.client().send(Request::new("GET", &format!("/v1/search?q={words}"))).json;
        found["messages"].as_array().map_or(0, Vec::len)
    }

    /// The CPU time of the running servers and of the finished commands.
    fn cpu_seconds(&self) -> f64 {
        let commands = getrusage(UsageWho::RUSAGE_CHILDREN).expect("the usage");
        let commands_us = (commands.user_time() + commands.system_time()).num_microseconds();
        commands_us as f64 / 1e6 + self.servers.iter().map(Process::cpu_seconds).sum::<f64>()
    }

    /// Also waits for the work that the command leaves to the servers, such as the search index.
    fn timed(&self, line: &str) -> (String, f64) {
        let before = self.cpu_seconds();
        let printed = self.operate(line);

        let end = eventually("idle servers", || {
            let earlier = self.cpu_seconds();
            std::thread::sleep(Duration::from_secs(1));
            Some(self.cpu_seconds()).filter(|now| now - earlier < 0.05)
        });
        println!("the release: `lockstep {line}` takes {:.1} s of CPU time", end - before);
        (printed, end - before)
    }
}

impl Drop for Team {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        for server in &self.servers {
            eprintln!("--- {} said:\n{}", server.name, server.lines());
        }
    }
}

fn import_and_export(team: &Team) {
    write_slack(&team.folder.path().join("export"), CHANNELS);
    team.timed("import slack export");
    eventually("an imported message", || (team.hits("change+123456") == 1).then_some(()));

    for line in ["export slack all.zip", "export jsonl all.jsonl"] {
        assert!(team.timed(line).0.contains("500000 messages"));
    }
    team.timed("user export user7 user7.zip");
}

fn back_up(team: &Team) {
    let (_, into_file) = team.timed("backup whole.backup");
    let (printed, nightly) = team.timed("set backups vault");

    std::fs::write(team.folder.path().join("key"), printed).expect("written");
    println!("the release: the nightly backup takes {:.2} times the CPU time of a file", nightly / into_file);
}

fn fail_over(team: &mut Team) {
    for _ in 0..2 {
        let code = team.json("join-code")["code"].take();
        team.start(&["join", code.as_str().expect("a code")]);
    }
    let has_primary = |team: &Team, id: u32| {
        let status = team.client().send(Request::new("GET", "/v1/cluster")).json;
        (status["view"]["primary"] == id && status["view"]["replicas"].as_array()?.len() == id as usize).then_some(())
    };
    eventually("the third machine as the primary", || has_primary(team, 3));

    team.client().post_message(&json!({ "text": "failover ahead" }));
    team.servers[2].kill();
    team.client().post_message(&json!({ "text": "failover survived" }));
    eventually("the second machine as the primary", || has_primary(team, 2));
    eventually("both posts", || (team.hits("failover") == 2).then_some(()));
}

fn restore(team: &mut Team, files: &[Posted]) {
    team.operate("backup --now");
    team.servers.iter_mut().for_each(Process::kill);
    team.ports.clear();

    team.run(&format!("restore vault --key-file key --yes {}", team.next_place().1.join(" ")));
    team.start(&["serve"]);
    team.client().downloads(files);
    for (words, hits) in [("failover", 2), ("change+123456", 1)] {
        eventually(words, || (team.hits(words) == hits).then_some(()));
    }
}

#[test]
#[ignore = "takes minutes, and needs an optimised program"]
fn the_program_serves_imports_fails_over_and_restores_its_nightly_backup() {
    let _turn = gate::enter_alone();
    let mut team = Team::new();
    team.start(&["serve"]);
    eventually("the first admin", || team.operate("user list").contains("admin").then_some(()));
    team.bearer = format!("Bearer {}", team.json("token create admin tests")["token"].as_str().expect("a token"));

    import_and_export(&team);
    let files = Vec::from_iter((0..FILES).map(|_| team.client().post(FILE_BYTES)));
    back_up(&team);
    fail_over(&mut team);
    restore(&mut team, &files);
}
