//! After an upgrade is finished, an old release refuses the data directories with an explanation, and changes no data.
//!
//! The test compares key-value pairs and not files. The engine may merge its files before the old release sees the layout's
//! number.

use crate::support::gate::eventually;
use crate::support::harness::{Cluster, node_name};
use crate::support::process::Release;
use crate::support::terminal::Terminal;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, TABLES, Table};
use lockstep_protocol::version::NEWEST;
use std::fs;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

pub fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for found in fs::read_dir(from).expect("a folder can be listed") {
        let path = found.expect("an entry").path();
        let place = to.join(path.file_name().expect("a name"));
        if path.is_dir() {
            copy(&path, &place);
        } else {
            fs::copy(&path, &place).expect("a file can be copied");
        }
    }
}

/// Every pair of a data directory, read from a copy: opening it changes files of the engine.
fn pairs(directory: &Path) -> Vec<(Table, Vec<u8>, Vec<u8>)> {
    let scratch = tempfile::tempdir().expect("a folder");
    copy(directory, scratch.path());
    let engine = Engine::open(scratch.path(), FaultPlan::default()).expect("today's engine opens it");
    let mut found = Vec::new();
    for table in TABLES {
        let visit = &mut |key: &[u8], value: &[u8]| {
            found.push((table, key.to_vec(), value.to_vec()));
            Ok(ControlFlow::Continue(()))
        };
        engine.scan(table, &KeyRange::all(), Direction::Forward, visit).expect("a table can be read");
    }
    found
}

fn run(release: Release, command: &str, config: &PathBuf) -> Output {
    Command::new(release.binary())
        .args(command.split(' '))
        .arg("--config")
        .arg(config)
        .output()
        .expect("the binary starts")
}

/// Runs `lockstep upgrade`, and waits until the cluster reports the newest version.
pub fn finish_the_upgrade(cluster: &Cluster) {
    let ended = run(Release::Today, "upgrade --yes", &cluster.path("node-1.toml"));
    assert!(ended.status.success(), "the upgrade is not finished: {}", String::from_utf8_lossy(&ended.stderr));
    eventually("the newest cluster version", || (cluster.status()?["version"] == NEWEST).then_some(()));
}

/// Ends the upgrade, and then starts the old release on the directory of each data node in turn.
pub fn the_old_release_refuses_a_directory_whose_upgrade_is_finished(cluster: &mut Cluster, old: Release) {
    // Until today's program raises the version, the last release knows its layout.
    if old.version() == NEWEST {
        return finish_the_upgrade(cluster);
    }

    let mut upgrade = Command::new(Release::Today.binary());
    upgrade.args(["upgrade", "--config"]).arg(cluster.path("node-1.toml"));
    assert!(Terminal::run(upgrade).interrupt().contains("no machine can go back"));
    assert_eq!(eventually("the status", || cluster.status())["version"], old.version());

    let ids = cluster.running();
    for id in ids {
        let config = cluster.path(&format!("{}.toml", node_name(id)));
        finish_the_upgrade(cluster); // The command is idempotent.
        cluster.node(id).stop();
        let before = pairs(&cluster.data_dir(id));
        let refused = run(old, "node", &config);
        let said = String::from_utf8_lossy(&refused.stderr).into_owned();
        assert!(!refused.status.success() && said.contains("layout"), "{old:?} does not say why it refuses: {said}");
        assert!(pairs(&cluster.data_dir(id)) == before, "{old:?} changed the directory that it refused");
        cluster.node(id).start();
        cluster.wait_for_members();
    }
}
