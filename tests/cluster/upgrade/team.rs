//! Checks the current program against the client answers of a closed cluster of release 2 or later.
//!
//! The files `api-*.txt` of a release tell one story. The whole backup follows the first file, and the incremental one
//! the second. The third file only reads. `pinned.rs` compares the answers, and `backups.rs` restores the backups.

use super::pinned::exchange::{Session, parse};
use super::pinned::{Replay, compare, read, start_next_as};
use super::rolling::close;
use crate::support::callers::CALL_SETTINGS;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::process::Release::{self, Fifth, Fourth, Second, Sixth, Third, Today};
use crate::support::push_service::PushService;
use crate::support::samples::GIF;
use crate::support::site::Ended;
use crate::support::times::in_seconds;
use serde_json::Value;
use std::process::Command;

pub const BACKUPS: [&str; 2] = ["closed-whole.backup", "closed-changes.backup"];
const STORY: [&str; 3] = ["api-first.txt", "api-second.txt", "api-stored.txt"];

/// A closed cluster, and its tokens.
pub struct Team {
    /// The number of the release whose story the team lives.
    pub story: u8,
    pub cluster: Cluster,
    /// That of its admin.
    pub token: String,
    /// Empty before release 4.
    pub scim_token: String,
    push_service: PushService,
}

impl Team {
    /// An open cluster of the program `release`, for the story of `old`.
    pub fn start(old: Release, release: Release) -> Self {
        start_next_as(release);
        let push_service = PushService::start();
        // A release refuses the settings of later features.
        let pushes = if old >= Third { push_service.settings() } else { "" };
        let calls = if old >= Fourth { CALL_SETTINGS } else { "" };
        let cluster = Cluster::ready(Plan { settings: [pushes, calls].concat().leak(), ..SMALL });

        let story = old.number().expect("an old release");
        Self { story, cluster, token: String::new(), scim_token: String::new(), push_service }
    }

    pub fn found(old: Release, release: Release) -> Self {
        let mut team = Self::start(old, release);
        team.use_token(close(&team.cluster, release));
        if old >= Fourth {
            team.scim_token = team.secret_of(release, &["set", "scim"], "scim_");
        }
        team
    }

    /// Runs an operator's command that has no output in JSON. Returns all that it has printed.
    pub fn operate(&self, release: Release, arguments: &[&str]) -> String {
        let mut command = Command::new(release.binary());
        command.current_dir(self.cluster.path("")).env("LOCKSTEP_CONFIG", "node-1.toml").args(arguments);
        Ended::of(&mut command).is(0, &[]).to_owned()
    }

    /// Runs an operator's command, and returns the printed word that begins with `prefix`.
    pub fn secret_of(&self, release: Release, arguments: &[&str], prefix: &str) -> String {
        let printed = self.operate(release, arguments);
        printed.split_whitespace().find(|word| word.starts_with(prefix)).expect("a secret").to_owned()
    }

    pub fn use_token(&mut self, token: String) {
        self.cluster.authorization = Some(format!("Bearer {token}"));
        self.token = token;
    }

    pub fn restart_as(&mut self, node: Release, gateway: Release) {
        self.cluster.gateways[0].stop();
        self.cluster.node(1).stop();
        self.start_as(node, gateway);
    }

    /// Replaces all data with a backup, and starts today's program. `arguments` are those of `lockstep restore`.
    pub fn restore(&mut self, arguments: &[&str]) {
        self.cluster.kill_all();
        self.cluster.wipe(1);
        self.cluster.command(Today, &[&["restore"], arguments].concat());
        self.start_as(Today, Today);
    }

    fn start_as(&mut self, node: Release, gateway: Release) {
        self.cluster.node(1).start_as(node);
        self.cluster.gateways[0].start_as(gateway);
        self.cluster.wait_for_all();
    }

    fn session(&self) -> Session {
        let mut session = Session::new(self.cluster.client_ports[0]);
        let subscription = PushService::subscription(&self.push_service.endpoint("phone")).to_string();
        let tomorrow = in_seconds(86_400);
        let values = [
            ("ada", &*self.token),
            ("scim", &self.scim_token),
            ("gif", GIF),
            ("subscription", &subscription),
            ("tomorrow", &tomorrow),
        ];
        session.values.extend(values.map(|(name, value)| (name.to_owned(), value.to_owned())));
        session
    }

    /// Replays the story. The commands of `release` make the backups, in the cluster's folder.
    pub fn live(&self, release: Release, replay: Replay) {
        let [whole, changes] = BACKUPS.map(|name| self.cluster.path(name).to_string_lossy().into_owned());
        let mut session = self.session();
        replay(self.story, STORY[0], &mut session);
        self.cluster.command(release, &["backup", &whole]);
        replay(self.story, STORY[1], &mut session);
        self.cluster.command(release, &["backup", &changes, "--since", &whole]);
        self.read(replay);
    }

    pub fn read(&self, replay: Replay) {
        replay(self.story, STORY[2], &mut self.session());
    }
}

#[test]
fn api_every_answer_of_release_2_is_given_still() {
    Team::found(Second, Today).live(Today, compare);
}

#[test]
fn api_every_answer_of_release_3_is_given_still() {
    Team::found(Third, Today).live(Today, compare);
}

#[test]
fn api_every_answer_of_release_4_is_given_still() {
    Team::found(Fourth, Today).live(Today, compare);
}

#[test]
fn api_every_answer_of_release_5_is_given_still() {
    Team::found(Fifth, Today).live(Today, compare);
}

#[test]
fn api_every_answer_of_release_6_is_given_still() {
    Team::found(Sixth, Today).live(Today, compare);
}

/// Whether the first line of a request calls this method and path of an OpenAPI document.
fn is_call(request: &str, method: &str, path: &str) -> bool {
    let Some(target) = request.strip_prefix(&format!("{} ", method.to_uppercase())) else { return false };
    let parts: Vec<_> = target.split('?').next().unwrap_or_default().split('/').collect();
    let fits = |(pattern, part): (&str, &&str)| pattern.starts_with('{') || pattern == *part;
    path.split('/').count() == parts.len() && path.split('/').zip(&parts).all(fits)
}

#[test]
fn api_every_call_of_release_6_has_a_recorded_answer() {
    let stories = [2, 3, 4, 5, 6].into_iter().flat_map(|release| STORY.map(|name| read(release, name)));
    let first = ["api-cluster.txt", "api-errors.txt"].map(|name| read(1, name));
    let exchanges: Vec<_> = stories.chain(first).flat_map(|text| parse(&text)).collect();
    let document: Value = read(6, "openapi.json").parse().expect("JSON");
    let mut missing = Vec::new();
    for (path, calls) in document["paths"].as_object().expect("the paths") {
        for method in calls.as_object().expect("the methods").keys() {
            if !exchanges.iter().any(|exchange| is_call(&exchange.request[0], method, path)) {
                missing.push(format!("{method} {path}"));
            }
        }
    }
    // `tests/quick/releases.rs` compares the document. A socket carries the other calls, and the events of the stream.
    assert_eq!(missing, ["get /v1/openapi.json", "get /v1/socket"]);
}

#[test]
fn api_every_route_that_releases_5_and_6_added_outside_the_document_has_a_recorded_answer() {
    let stories = [5, 6].into_iter().flat_map(|release| STORY.map(|name| read(release, name)));
    let exchanges = Vec::from_iter(stories.flat_map(|text| parse(&text)));
    let [earlier, names] = [4, 6].map(|release| read(release, "names.txt"));
    let added = names.lines().filter(|line| !earlier.contains(line));
    let mut routes = Vec::from_iter(added.filter_map(|line| line.strip_prefix("route ")?.strip_suffix(':')));
    assert!(routes.len() > 10, "the routes are found");

    routes.retain(|route| {
        let (method, path) = route.split_once(' ').expect("a method and a path");
        !exchanges.iter().any(|exchange| is_call(&exchange.request[0], method, path))
    });
    assert!(routes.is_empty(), "no recorded request has these routes: {routes:?}");
}

/// Nothing of a later version may be sent or stored, so the old release can take the cluster back.
pub fn every_answer_is_given_at_each_step_of_an_upgrade(old: Release) {
    for (node, gateway) in [(old, Today), (Today, old), (Today, Today)] {
        println!("the data node is {node:?}, and the gateway {gateway:?}");
        let mut team = Team::found(old, old);
        team.restart_as(node, gateway);
        team.live(gateway, compare);
        team.restart_as(old, old);
        team.read(compare);
    }
}
