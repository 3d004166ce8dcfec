//! The client API: the requests that release 1 answered are sent to today's program, and the answers are compared.
//!
//! Fields and headers may have been added. None may be gone, and none may say something else.

use super::scripted;
use crate::support::gate::{enter_with, eventually, free_address};
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::Client;
use crate::support::process::{Process, Release};
use crate::upgrade::pinned::exchange::Session;
use crate::upgrade::pinned::{Replay, compare, read, record, start_next_as};
use std::net::SocketAddr;
use tempfile::TempDir;

/// A gateway without a vote. It is killed on drop.
struct Gateway {
    address: SocketAddr,
    _process: Process,
    _folder: TempDir,
}

impl Gateway {
    fn start(seed: SocketAddr, settings: &str) -> Self {
        let (folder, address) = (tempfile::tempdir().expect("a folder"), free_address());
        let (secret, config) = (folder.path().join("secret"), folder.path().join("gateway.toml"));
        let text = format!(
            "[cluster]\nseeds = [\"{seed}\"]\nsecret_file = {secret:?}\n[gateway]\nname = \"alone\"\nlisten = \"{address}\"\n{settings}"
        );
        std::fs::write(&secret, "a-secret-of-these-tests-alone\n").expect("a secret");
        std::fs::write(&config, text).expect("its settings");
        let mut process = Process::new("alone", folder.path(), &["gateway", "--config", &config.to_string_lossy()]);
        process.start();
        let mut client = Client::new(address);
        eventually("the gateway listens", || client.get("/healthz").ok());
        Self { address, _process: process, _folder: folder }
    }

    /// Waits until it knows a primary.
    fn ready(self) -> Self {
        let mut client = Client::new(self.address);
        eventually("the gateway is ready", || client.get("/readyz").ok().filter(|reply| reply.status == 200));
        self
    }
}

const LATE: &str = "request_timeout_ms = 3000\nbody_timeout_ms = 1000\n[lock]\ntimeout_ms = 1000\n";

const FIXTURES: [&str; 4] = ["api-cluster.txt", "api-errors.txt", "api-late.txt", "api-alone.txt"];

/// Calls `replay` for each fixture, with the kind of gateway that the fixture needs.
fn with_each(release: Release, replay: Replay) {
    let go = |name, address| replay(1, name, &mut Session::new(address));
    start_next_as(release);
    let cluster = Cluster::ready(DEMO);
    cluster.wait_for_witnesses(DEMO.witnesses);
    let [of_cluster, errors, late, alone] = FIXTURES;
    go(of_cluster, cluster.client_ports[0]);
    drop(cluster);
    let _turn = enter_with(1);
    go(errors, Gateway::start(scripted::start(), "").ready().address);
    go(late, Gateway::start(scripted::start(), LATE).ready().address);
    go(alone, Gateway::start(free_address(), "").address);
}

#[test]
fn api_every_answer_of_release_1_is_given_still() {
    with_each(Release::Today, compare);
}

/// The error codes that release 1 documented.
const CODES: [&str; 17] = [
    "malformed",
    "invalid_argument",
    "channel_not_found",
    "message_not_found",
    "not_found",
    "method_not_allowed",
    "unsupported_media_type",
    "request_timeout",
    "aborted",
    "too_large",
    "idempotency_key_reused",
    "too_many_stars",
    "internal",
    "no_primary",
    "too_few_replicas",
    "overloaded",
    "outcome_unknown",
];

#[test]
fn api_every_error_of_release_1_has_an_answer() {
    let answers = FIXTURES.map(|name| read(1, name)).concat();
    let missing: Vec<_> = CODES.into_iter().filter(|code| !answers.contains(&format!("\"code\":\"{code}\""))).collect();
    assert!(missing.is_empty(), "no answer has these codes: {missing:?}");
}

#[test]
#[ignore = "writes the answers of release 1 into the fixtures"]
fn record_the_answers_of_release_1() {
    with_each(Release::First, record);
}
