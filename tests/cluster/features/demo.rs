//! `lockstep demo` as a user runs it: start, post, lose a process, stop, restart, and start afresh.

use crate::support::gate::{self, WIDE, eventually};
use crate::support::http::{Client, Request};
use crate::support::process::{BINARY, Process};
use crate::support::site::Ended;
use nix::sys::signal::Signal;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use tempfile::TempDir;

/// The demo's ports without an offset: data nodes, witnesses, data nodes' metrics, gateways.
const PORTS: [u16; 10] = [7_101, 7_102, 7_103, 7_151, 7_152, 7_201, 7_202, 7_203, 8_080, 8_081];

/// An offset of at least `from` with which all ports of a demo are free.
fn free_offset(from: u16) -> u16 {
    let is_free = |port: u16| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok();
    let mut offsets = (from..20_000).step_by(101);
    offsets.find(|offset| PORTS.iter().all(|port| is_free(port + offset))).expect("free ports")
}

struct Demo {
    process: Process,
    folder: TempDir,
    offset: u16,
}

impl Demo {
    fn new() -> Self {
        let (folder, offset) = (TempDir::with_prefix("lockstep-demo-").expect("a folder"), free_offset(3_000));
        let process = Process::new("demo", folder.path(), &[]);
        Self { process, folder, offset }
    }

    /// Starts the demo, and waits until it serves with all data nodes.
    fn start(&mut self, more: &[&str]) {
        let (dir, offset) = (self.dir(), self.offset.to_string());
        let dir = dir.to_string_lossy();
        let args = [&["demo", "--dir", &dir, "--port-offset", &offset], more].concat();
        self.process = Process::new("demo", self.folder.path(), &args);
        let before = self.times_served();
        self.process.start();
        eventually("the demo serves", || {
            assert!(self.process.is_running(), "it ended: {}", self.process.lines());
            (self.times_served() > before).then_some(())
        });
    }

    fn times_served(&self) -> usize {
        self.process.lines().matches("Lockstep serves, with 3 of 3 data nodes in its view.").count()
    }

    /// The demo's command line. `program` may be a wrapper such as `nohup`.
    fn command(&self, program: &str, before: &[&str]) -> Command {
        let mut command = Command::new(program);
        command.args(before).args(["demo", "--port-offset", &self.offset.to_string(), "--dir"]).arg(self.dir());
        command.stdin(Stdio::null()).stderr(Stdio::null());
        command
    }

    fn dir(&self) -> PathBuf {
        self.folder.path().join("my data")
    }

    /// Sends Ctrl-C, and checks that all processes end.
    fn stop(&mut self) {
        self.stop_with(Signal::SIGINT);
    }

    fn stop_with(&mut self, signal: Signal) {
        let pids = self.pids();
        self.process.signal(signal);
        assert!(self.process.wait(WIDE).success(), "{}", self.process.lines());
        assert!(self.process.lines().trim_end().ends_with("data."), "{}", self.process.lines());
        self.left_nobody(&pids);
    }

    fn left_nobody(&self, pids: &[i32]) {
        for pid in pids {
            // A process that was started by hand stays a zombie until init has seen it.
            let line = std::fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
            assert!(line.is_empty(), "process {pid} is left behind");
        }
    }

    /// Runs the restart command that the demo printed, and checks that the demo notices the new process.
    fn paste_the_line_that_starts_it_again(&self) {
        let line = eventually("it says what died", || {
            let lines = self.process.lines();
            lines.lines().find_map(|line| line.strip_prefix("Start it again: ")).map(str::to_owned)
        });
        let pasted = Command::new("sh").args(["-c", &line]).status().expect("a shell");
        assert!(pasted.success(), "{line}");
        eventually("it sees the new process", || self.process.lines().contains("node-3 runs again.").then_some(()));
    }

    /// With other ports the cluster would never serve. The demo must say so at once, and name the right offset.
    fn refuses_another_offset(&self) {
        let offset = free_offset(self.offset + 1).to_string();
        let mut command = Command::new(BINARY);
        command.args(["demo", "--port-offset", &offset, "--dir"]).arg(self.dir());
        let output = command.stdin(Stdio::null()).output().expect("the binary starts");
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success(), "{said}");
        assert!(said.contains(&format!("Take --port-offset {} as before", self.offset)), "{said}");
    }

    fn pids(&self) -> Vec<i32> {
        self.members().iter().filter_map(|name| self.pid(name)).collect()
    }

    fn members(&self) -> [&'static str; 5] {
        ["node-1", "node-2", "node-3", "gateway-1", "gateway-2"]
    }

    fn pid(&self, name: &str) -> Option<i32> {
        let text = std::fs::read_to_string(self.dir().join(name).join("pid")).ok()?;
        text.trim().parse().ok()
    }

    fn client(&self, gateway: u16) -> Client {
        Client::new(SocketAddr::from((Ipv4Addr::LOCALHOST, 8_080 + gateway + self.offset)))
    }

    fn texts(&self, gateway: u16) -> Vec<String> {
        let reply = self.client(gateway).get("/v1/channels/general/messages?order=asc").expect("an answer");
        let messages = reply.json["messages"].as_array().into_iter().flatten();
        messages.map(|message| message["text"].as_str().expect("a text").to_owned()).collect()
    }
}

#[test]
fn the_demo_serves_survives_stops_and_remembers() {
    let _turn = gate::enter();
    let mut demo = Demo::new();
    demo.start(&[]);
    let post = |demo: &Demo, gateway, text| {
        let reply = demo.client(gateway).send(&Request::post("/v1/channels/general/messages", text));
        assert_eq!(reply.expect("an answer").status, 201);
    };
    post(&demo, 0, "one");
    let settings = std::fs::read_link(demo.dir().join("lockstep.toml")).expect("the link for operators' commands");
    assert!(settings.is_file() && demo.process.lines().contains(&format!("LOCKSTEP_CONFIG={}", settings.display())));
    let primary = demo.pid("node-3").expect("its process id");
    nix::sys::signal::kill(nix::unistd::Pid::from_raw(primary), Signal::SIGKILL).expect("it runs");
    post(&demo, 1, "two");
    assert_eq!(demo.texts(0), ["one", "two"]);
    demo.paste_the_line_that_starts_it_again();
    demo.stop();
    demo.refuses_another_offset();
    demo.start(&[]);
    assert_eq!(demo.texts(1), ["one", "two"], "a restart forgets nothing");
    demo.stop();
    Ended::of(demo.command(BINARY, &[]).arg("--fresh").stderr(Stdio::piped())).is(2, &["for good", "Add --yes"]);
    demo.start(&["--fresh", "--yes"]);
    assert_eq!(demo.texts(1), [""; 0], "--fresh begins with nothing");
    // Under nohup the demo inherits an ignored SIGHUP, and then survives it on purpose.
    demo.stop_with(if is_hangup_ignored() { Signal::SIGTERM } else { Signal::SIGHUP });
}

#[test]
fn a_waiting_request_does_not_hold_up_the_stop() {
    let _turn = gate::enter();
    let mut demo = Demo::new();
    demo.start(&[]);
    let mut waiting = TcpStream::connect((Ipv4Addr::LOCALHOST, 8_080 + demo.offset)).expect("a connection");
    let head = "POST /v1/channels/general/messages HTTP/1.1\r\nHost: localhost\r\n\
        Content-Type: application/json\r\nContent-Length: 9\r\n\r\n";
    waiting.write_all(head.as_bytes()).expect("sent");
    demo.stop();
    assert!(!demo.process.lines().contains("is killed"), "{}", demo.process.lines());
}

/// The variable stands for the moment after the start, in which the primary reports no gateway yet.
#[test]
fn the_invitation_of_the_demo_names_its_own_gateway() {
    let _turn = gate::enter();
    let mut demo = Demo::new();
    let (dir, offset) = (demo.dir().to_string_lossy().into_owned(), demo.offset.to_string());
    let args = ["demo", "--accounts", "--data-nodes", "1", "--gateways", "1", "--dir", &dir, "--port-offset", &offset];
    demo.process = Process::new("demo", demo.folder.path(), &args);
    demo.process.set_variable("LOCKSTEP__GATEWAY__URL", "http://GATEWAY");
    demo.process.start();
    let lines = eventually("the welcome", || Some(demo.process.lines()).filter(|lines| lines.contains("Ctrl-C stops")));
    demo.stop();
    assert!(lines.contains(&format!("http://127.0.0.1:{}/invite#admin/", 8_080 + demo.offset)), "{lines}");
}

fn is_hangup_ignored() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").expect("the kernel tells");
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:")).expect("the ignored signals");
    u64::from_str_radix(ignored.trim(), 16).expect("a mask") & 1 == 1
}

#[test]
fn the_demo_ends_when_its_output_pipe_closes() {
    let _turn = gate::enter();
    let demo = Demo::new();
    let mut command = demo.command(BINARY, &[]);
    let mut child = command.stdout(Stdio::piped()).spawn().expect("the binary starts");
    let lines = BufReader::new(child.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    let pid = |line: String| line.split_once(" pid ")?.1.split(' ').next()?.parse().ok();
    let pids: Vec<i32> = lines.skip(1).take(demo.members().len()).filter_map(pid).collect();
    assert_eq!(pids.len(), demo.members().len());
    assert!(child.wait().expect("it ends").success());
    demo.left_nobody(&pids);
}

#[test]
fn a_demo_that_was_started_with_nohup_survives_its_terminal() {
    let _turn = gate::enter();
    let demo = Demo::new();
    let log = File::create(demo.folder.path().join("nohup.log")).expect("a file");
    let mut child = demo.command("nohup", &[BINARY]).stdout(log).spawn().expect("nohup is there");
    eventually("its processes run", || (demo.pids().len() == demo.members().len()).then_some(()));
    let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).expect("it runs");
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:")).expect("the kernel tells");
    let caught = u64::from_str_radix(caught.trim(), 16).expect("a mask");
    assert_eq!(caught & 0b11, 0b10, "it hears Ctrl-C, and not the end of its terminal");
    let pids = demo.pids();
    let id = nix::unistd::Pid::from_raw(i32::try_from(child.id()).expect("a process id"));
    nix::sys::signal::kill(id, Signal::SIGINT).expect("it runs");
    assert!(child.wait().expect("it ends").success());
    demo.left_nobody(&pids);
}

#[test]
fn the_sample_team_opens_only_by_its_links_and_survives_the_printed_kill() {
    let _turn = gate::enter();
    let mut demo = Demo::new();
    demo.start(&["--sample"]);
    let printed = eventually("the whole welcome", || Some(demo.process.lines()).filter(|all| all.contains("Ctrl-C")));
    let line = |part: &str| printed.lines().find(|line| line.contains(part)).expect(part).trim();
    let operate = |arguments: &str| {
        let mut command = Command::new(BINARY);
        Ended::of(command.args(arguments.split(' ')).arg("--config").arg(demo.dir().join("lockstep.toml")))
    };
    assert_eq!(demo.client(0).get("/v1/channels").expect("an answer").status, 401);
    assert!(!operate("token list theo").is(0, &[]).contains("sample"), "the tokens of the sample have ended");

    let secret = line("/invite#maya/").rsplit('/').next();
    let body = serde_json::json!({ "secret": secret, "password": "correct horse battery" });
    let accept = || demo.client(0).send(&Request::with_body("POST", "/v1/password", &body)).expect("an answer").status;
    assert_eq!([accept(), accept()].map(|status| status == 200), [true, false]);

    Ended::of(Command::new("sh").args(["-c", line("kill -9")])).is(0, &[]);
    let exports = printed.lines().filter_map(|line| line.split_once("export ")?.1.split_once('='));
    Ended::of(Command::new(BINARY).arg("why").envs(exports)).is(0, &["node 2"]);
    let bearer = format!("Bearer {}", operate("token create maya test").is(0, &[]).trim());
    for (path, part) in [
        ("/v1/channels/checkout/messages", r#""reply_count":4"#),
        ("/v1/channels/checkout/messages", r#""users":["jonas","theo"]"#),
        ("/v1/alerts", "93% full"),
        ("/v1/inbox", "kill -9"),
    ] {
        let reply = demo.client(1).send(&Request::new("GET", path).with("Authorization", &bearer)).expect("an answer");
        let text = reply.json.to_string();
        assert!(text.contains(part), "{path}: {text}");
    }
    demo.stop();

    demo.start(&["--sample"]);
    demo.stop();
    demo.start(&["--fresh", "--yes"]);
    demo.stop();
    Ended::of(demo.command(BINARY, &[]).arg("--sample").stderr(Stdio::piped())).is(1, &["needs an empty one"]);
}
