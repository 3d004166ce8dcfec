//! Checks the current program against the client answers and the backups of a closed cluster of release 2.
//!
//! The files `api-*.txt` in `tests/fixtures/release2` tell one story. The whole backup follows the first file, and the incremental
//! one the second. The third file only reads. `pinned.rs` compares the answers.

use super::finish::finish_the_upgrade;
use super::pinned::exchange::Session;
use super::pinned::{Replay, compare, path, read, record};
use super::rolling::close;
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::Release::{self, Second, Today};

const BACKUPS: [&str; 2] = ["closed-whole.backup", "closed-changes.backup"];

/// A closed cluster, and the token of its admin.
struct Team {
    cluster: Cluster,
    token: String,
}

impl Team {
    fn found(release: Release) -> Self {
        release.is_next();
        let cluster = Cluster::ready(SMALL);
        let token = close(&cluster, release);
        Self::with_token(cluster, token)
    }

    fn with_token(mut cluster: Cluster, token: String) -> Self {
        cluster.authorization = Some(format!("Bearer {token}"));
        Self { cluster, token }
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
        session.values.insert("ada".to_owned(), self.token.clone());
        session
    }

    /// Replays the story. The commands of `release` make the backups, in the cluster's folder.
    fn live(&self, release: Release, replay: Replay) {
        let [whole, changes] = BACKUPS.map(|name| self.cluster.path(name).to_string_lossy().into_owned());
        let mut session = self.session();
        replay(2, "api-first.txt", &mut session);
        self.cluster.command(release, &["backup", &whole]);
        replay(2, "api-second.txt", &mut session);
        self.cluster.command(release, &["backup", &changes, "--since", &whole]);
        self.read(replay);
    }

    fn read(&self, replay: Replay) {
        replay(2, "api-stored.txt", &mut self.session());
    }
}

#[test]
fn api_every_answer_of_release_2_is_given_still() {
    Team::found(Today).live(Today, compare);
}

/// Nothing of a later version may be sent or stored, so release 2 can take the cluster back.
#[test]
fn api_every_answer_of_release_2_is_given_at_each_step_of_an_upgrade() {
    if !Second.is_available() {
        return;
    }
    for (node, gateway) in [(Second, Today), (Today, Second), (Today, Today)] {
        println!("the data node is {node:?}, and the gateway {gateway:?}");
        let mut team = Team::found(Second);
        team.restart_as(node, gateway);
        team.live(gateway, compare);
        team.restart_as(Second, Second);
        team.read(compare);
    }
}

#[test]
fn the_backups_of_a_closed_cluster_restore_with_version_9_and_upgrade() {
    let mut team = Team::with_token(Cluster::ready(SMALL), read(2, "token.txt").trim().to_owned());
    team.cluster.kill_all();
    team.cluster.wipe(1);
    team.cluster.command(Today, &["restore", &path(2, BACKUPS[0]), &path(2, BACKUPS[1])]);
    team.start_as(Today, Today);
    assert_eq!(team.cluster.status().expect("a status")["version"], 9);
    team.read(compare);
    finish_the_upgrade(&team.cluster);
    team.read(compare);
}

#[test]
#[ignore = "writes the answers and the backups of release 2 into the fixtures"]
fn record_the_answers_of_release_2() {
    let team = Team::found(Second);
    team.live(Second, record);
    for name in BACKUPS {
        std::fs::write(path(2, name), std::fs::read(team.cluster.path(name)).expect("a backup")).expect("written");
    }
    std::fs::write(path(2, "token.txt"), format!("{}\n", team.token)).expect("written");
}
