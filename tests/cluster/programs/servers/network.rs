//! Runs a test inside `network.sh`, and starts servers and the authority there.

use crate::support::gate::{self, Permit, eventually};
use crate::support::process::{Helper, Release};
use crate::support::site::Ended;
use serde_json::json;
use std::process::{Child, Command};
use std::sync::atomic::{AtomicU32, Ordering};

/// The host and the flags for a certificate from Pebble.
pub const ORDERING: &str = "chat.example.com --acme-directory https://10.0.0.100:14000/dir --trust certificate.pem";
pub const GIVEN: &str = "chat.example.com --certificate certificate.pem --key key.pem";
pub const NINETY_DAYS_S: u32 = 90 * 86_400;

pub fn isolated(test: fn()) {
    isolated_with(|| gate::enter_with(3), test);
}

/// Starts the calling test again inside the namespaces, where it runs `test`.
pub fn isolated_with(turn: fn() -> Permit, test: fn()) {
    if std::env::var_os("LOCKSTEP_TEST_INSIDE").is_some() {
        return test();
    }
    let (_turn, mut command) = (turn(), Command::new("unshare"));
    command.args(["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash"]);
    command.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/programs/servers/network.sh"));
    command.arg(Release::Today.binary());
    command.arg(std::env::current_exe().expect("the test program"));
    command.args([std::thread::current().name().expect("the test's name"), "--exact", "--ignored", "--nocapture"]);
    println!("{}", Ended::of(&mut command).is(0, &["1 passed"]));
}

pub fn shell(line: &str) -> Command {
    let mut command = Command::new("bash");
    command.args(["-c", line]);
    command
}

pub fn quietly(line: &str) -> Ended {
    Ended::of(Command::new("timeout").args([&gate::WIDE.as_secs().to_string(), "bash", "-c", line]))
}

pub fn run(line: &str) -> Ended {
    let ended = quietly(line);
    println!("$ {line}\n{}", ended.text);
    ended
}

/// Repeats a command until its output has this part.
pub fn until(line: &str, part: &str) -> String {
    let text =
        eventually(&format!("`{line}` says {part:?}"), || Some(quietly(line).text).filter(|text| text.contains(part)));
    println!("$ {line}\n{text}");
    text
}

pub fn code(machine: u8) -> String {
    let printed = run(&format!("on {machine} lockstep join-code"));
    printed
        .is(0, &[])
        .lines()
        .find_map(|line| line.strip_prefix("  sudo lockstep service join "))
        .expect("a code")
        .into()
}

pub fn link(output: &str) -> &str {
    output.lines().find(|line| line.contains("/invite#")).expect("a link")
}

/// The command that asks one machine, and trusts only Pebble's root.
pub fn curl(machine: u8, path: &str) -> String {
    format!(
        "curl -sSi --cacert root.pem --resolve chat.example.com:443:10.0.0.{machine} https://chat.example.com{path}"
    )
}

/// Creates the channel `general`. `curl` is the command for its URL, and `token` the output of `token create`.
pub fn create_general(curl: &str, token: &Ended) {
    until(&format!("{curl} -X PUT -H 'Authorization: Bearer {}'", token.is(0, &[]).trim()), "HTTP/1.1 20");
}

/// A process. It ends with the namespace at the latest.
pub struct Server {
    pub process: Child,
    log: String,
}

impl Server {
    pub fn start(machine: u8, arguments: &str) -> Self {
        Self::start_with(machine, arguments, &[])
    }

    pub fn start_with(machine: u8, arguments: &str, variables: &[(&str, &str)]) -> Self {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let log = format!("/var/log/{}-on-{machine}", NEXT.fetch_add(1, Ordering::Relaxed));
        let mut command = shell(&format!("exec on {machine} lockstep {arguments} &>{log}"));
        Self { process: command.envs(variables.iter().copied()).spawn().expect("bash"), log }
    }

    pub fn ready(machine: u8, arguments: &str) -> Self {
        let server = Self::start(machine, arguments);
        server.says("Lockstep serves");
        server
    }

    /// Waits for a part of the output, and returns all of it.
    pub fn says(&self, part: &str) -> String {
        let text = eventually(part, || std::fs::read_to_string(&self.log).ok().filter(|text| text.contains(part)));
        text.lines().filter(|line| line.contains(part)).for_each(|line| println!("{line}"));
        text
    }

    pub fn exit_code(mut self) -> Option<i32> {
        eventually("the end of the server", || self.process.try_wait().expect("a child")).code()
    }

    pub fn stop(self) {
        quietly(&format!("kill {}", self.process.id())).is(0, &[]);
        assert_eq!(self.exit_code(), Some(0));
    }

    pub fn kill(mut self) {
        self.process.kill().and_then(|()| self.process.wait()).expect("it ran");
    }
}

/// Pebble and its DNS, in which all names point to machine 1.
pub fn authority(lifetime_s: u32) -> [Helper; 2] {
    let settings = json!({ "pebble": {
        "listenAddress": "10.0.0.100:14000", "managementListenAddress": "10.0.0.100:15000", "httpPort": 80, "tlsPort": 443,
        "certificate": "certificate.pem", "privateKey": "key.pem", "certificateValidityPeriod": lifetime_s,
        "domainBlocklist": ["blocked.example.com"],
    }});
    std::fs::write("pebble.json", settings.to_string()).expect("written");
    let dns = "exec pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01 '' -https01 '' \
               -tlsalpn01 '' -defaultIPv6 '' -defaultIPv4 10.0.0.1";
    let pebble = "PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=100 \
                  exec pebble -config pebble.json -dnsserver 127.0.0.1:8053 &>/var/log/pebble";
    let both = [(dns, "127.0.0.1:8055"), (pebble, "10.0.0.100:14000")];
    let both = both.map(|(line, port)| Helper::start(shell(line), &[port.parse().expect("an address")]));
    until("curl -sf --cacert certificate.pem https://10.0.0.100:15000/roots/0 >root.pem && echo saved", "saved");
    both
}

pub fn point_dns(ip: &str) {
    run(&format!("curl -sSf -d '{}' http://127.0.0.1:8055/set-default-ipv4", json!({ "ip": ip }))).is(0, &[]);
}
