//! Checks the current program against the client answers and the backups of a closed cluster of release 2 or 3.
//!
//! The files `api-*.txt` of a release tell one story. The whole backup follows the first file, and the incremental one
//! the second. The third file only reads. `pinned.rs` compares the answers.

use super::finish::finish_the_upgrade;
use super::pinned::exchange::{Session, parse};
use super::pinned::{Replay, compare, path, read, record};
use super::rolling::close;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::process::Release::{self, Second, Third, Today};
use crate::support::push_service::PushService;
use crate::support::samples::GIF;
use serde_json::Value;

const BACKUPS: [&str; 2] = ["closed-whole.backup", "closed-changes.backup"];
const STORY: [&str; 3] = ["api-first.txt", "api-second.txt", "api-stored.txt"];

/// A closed cluster, and the token of its admin.
struct Team {
    /// The number of the release whose story the team lives.
    story: u8,
    cluster: Cluster,
    token: String,
    push_service: PushService,
}

impl Team {
    /// An open cluster of the program `release`, for the story of `old`.
    fn start(old: Release, release: Release) -> Self {
        release.is_next();
        let push_service = PushService::start();
        // Release 2 sends no pushes, and refuses their settings.
        let settings = if old == Second { "" } else { push_service.settings() };
        let cluster = Cluster::ready(Plan { settings, ..SMALL });
        Self { story: old.number().expect("an old release"), cluster, token: String::new(), push_service }
    }

    fn found(old: Release, release: Release) -> Self {
        let mut team = Self::start(old, release);
        team.use_token(close(&team.cluster, release));
        team
    }

    fn use_token(&mut self, token: String) {
        self.cluster.authorization = Some(format!("Bearer {token}"));
        self.token = token;
    }

    fn restart_as(&mut self, node: Release, gateway: Release) {
        self.cluster.gateways[0].stop();
        self.cluster.node(1).stop();
        self.start_as(node, gateway);
    }

    fn start_as(&mut self, node: Release, gateway: Release) {
        self.cluster.node(1).start_as(node);
        self.cluster.gateways[0].start_as(gateway);
        self.cluster.wait_for_all();
    }

    fn session(&self) -> Session {
        let mut session = Session::new(self.cluster.client_ports[0]);
        let subscription = PushService::subscription(&self.push_service.endpoint("phone")).to_string();
        let values = [("ada", &*self.token), ("gif", GIF), ("subscription", &subscription)];
        session.values.extend(values.map(|(name, value)| (name.to_owned(), value.to_owned())));
        session
    }

    /// Replays the story. The commands of `release` make the backups, in the cluster's folder.
    fn live(&self, release: Release, replay: Replay) {
        let [whole, changes] = BACKUPS.map(|name| self.cluster.path(name).to_string_lossy().into_owned());
        let mut session = self.session();
        replay(self.story, STORY[0], &mut session);
        self.cluster.command(release, &["backup", &whole]);
        replay(self.story, STORY[1], &mut session);
        self.cluster.command(release, &["backup", &changes, "--since", &whole]);
        self.read(replay);
    }

    fn read(&self, replay: Replay) {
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

/// Whether the first line of a request calls this method and path of an OpenAPI document.
fn is_call(request: &str, method: &str, path: &str) -> bool {
    let Some(target) = request.strip_prefix(&format!("{} ", method.to_uppercase())) else { return false };
    let parts: Vec<_> = target.split('?').next().unwrap_or_default().split('/').collect();
    let fits = |(pattern, part): (&str, &&str)| pattern.starts_with('{') || pattern == *part;
    path.split('/').count() == parts.len() && path.split('/').zip(&parts).all(fits)
}

#[test]
fn api_every_call_of_release_3_has_a_recorded_answer() {
    let stories = [2, 3].into_iter().flat_map(|release| STORY.map(|name| read(release, name)));
    let first = ["api-cluster.txt", "api-errors.txt"].map(|name| read(1, name));
    let exchanges: Vec<_> = stories.chain(first).flat_map(|text| parse(&text)).collect();
    let document: Value = read(3, "openapi.json").parse().expect("JSON");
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

fn the_backups_restore_and_upgrade(old: Release, version: u16) {
    let mut team = Team::start(old, Today);
    team.use_token(read(team.story, "token.txt").trim().to_owned());
    team.cluster.kill_all();
    team.cluster.wipe(1);
    let [whole, changes] = BACKUPS.map(|name| path(team.story, name));
    team.cluster.command(Today, &["restore", &whole, &changes]);
    team.start_as(Today, Today);
    assert_eq!(team.cluster.status().expect("a status")["version"], version);
    team.read(compare);
    finish_the_upgrade(&team.cluster);
    team.read(compare);
}

#[test]
fn the_backups_of_release_2_restore_with_version_9_and_upgrade() {
    the_backups_restore_and_upgrade(Second, 9);
}

#[test]
fn the_backups_of_release_3_restore_with_version_10_and_upgrade() {
    the_backups_restore_and_upgrade(Third, 10);
}

fn record_the_answers_and_the_backups(old: Release) {
    let team = Team::found(old, old);
    team.live(old, record);
    for name in BACKUPS {
        let backup = std::fs::read(team.cluster.path(name)).expect("a backup");
        std::fs::write(path(team.story, name), backup).expect("written");
    }
    std::fs::write(path(team.story, "token.txt"), format!("{}\n", team.token)).expect("written");
}

#[test]
#[ignore = "writes the answers and the backups of release 2 into the fixtures"]
fn record_release_2() {
    record_the_answers_and_the_backups(Second);
}

#[test]
#[ignore = "writes the answers and the backups of release 3 into the fixtures"]
fn record_release_3() {
    record_the_answers_and_the_backups(Third);
}
