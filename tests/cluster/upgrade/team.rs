//! Checks the current program against the API responses of an old release's cluster with accounts.
//!
//! The files `api-*.txt` of a release tell one story. The whole backup follows the first file, and the incremental one
//! the second. The third file reads the stored data, and is the only one that releases before the previous one keep.
//! `pinned.rs` compares the responses, and `backups.rs` restores the backups.

use super::pinned::exchange::Session;
use super::pinned::{Replay, compare};
use super::rolling::close;
use crate::support::callers::CALL_SETTINGS;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::process::Release::{self, Fourth, Sixth, Third, Today};
use crate::support::push_service::PushService;
use crate::support::site::Ended;
use std::process::Command;

pub const BACKUPS: [&str; 2] = ["closed-whole.backup", "closed-changes.backup"];
const STORY: [&str; 3] = ["api-first.txt", "api-second.txt", "api-stored.txt"];

/// A cluster with accounts, and its tokens.
pub struct Team {
    /// The number of the release whose story the team lives.
    pub story: u8,
    pub cluster: Cluster,
    /// That of its admin.
    pub token: String,
    /// Empty before release 4.
    pub scim_token: String,
    _push_service: PushService,
}

impl Team {
    /// A cluster without accounts of the program `release`, for the story of `old`.
    pub fn start(old: Release, release: Release) -> Self {
        release.is_next();
        let push_service = PushService::start();
        // A release refuses the settings of later features.
        let pushes = if old >= Third { push_service.settings() } else { "" };
        let calls = if old >= Fourth { CALL_SETTINGS } else { "" };
        let cluster = Cluster::ready(Plan { settings: [pushes, calls].concat().leak(), ..SMALL });

        let story = old.number().expect("an old release");
        Self { story, cluster, token: String::new(), scim_token: String::new(), _push_service: push_service }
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
        self.cluster.command(Today, &[&["restore", "--yes"], arguments].concat());
        self.start_as(Today, Today);
    }

    fn start_as(&mut self, node: Release, gateway: Release) {
        self.cluster.node(1).start_as(node);
        self.cluster.gateways[0].start_as(gateway);
        self.cluster.wait_for_all();
    }

    fn session(&self) -> Session {
        let mut session = Session::new(self.cluster.client_ports[0]);
        let values = [("ada", &*self.token), ("scim", &self.scim_token)];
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
fn api_every_answer_of_release_6_is_given_still() {
    Team::found(Sixth, Today).live(Today, compare);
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
