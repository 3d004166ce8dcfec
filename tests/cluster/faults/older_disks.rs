//! One of three machines starts from a snapshot of its disk, together with the two intact ones.

use crate::support::accounts::operate;
use crate::support::check::history;
use crate::support::harness::{Cluster, DEMO, Plan, gateway_name};
use crate::support::process::Process;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Machine `n` has data node `n` and gateway `n`.
const MACHINES: Plan = Plan { gateways: 3, witnesses: 3, ..DEMO };

#[derive(Clone, Copy, Debug)]
enum Stop {
    PowerCut,
    Prepared,
}

fn directories(cluster: &Cluster, machine: u32) -> [PathBuf; 2] {
    [cluster.data_dir(machine), cluster.path(&format!("{}-data", gateway_name(machine as usize - 1)))]
}

fn snapshot_of(directory: &Path) -> PathBuf {
    directory.with_extension("snapshot")
}

fn processes(cluster: &mut Cluster) -> impl Iterator<Item = &mut Process> {
    cluster.nodes.values_mut().chain(&mut cluster.gateways)
}

/// The machine with the older disk gets a head start, as in the worst case.
fn start_all(cluster: &mut Cluster, first: u32) {
    cluster.node(first).start();
    cluster.gateways[first as usize - 1].start();
    for process in processes(cluster) {
        if !process.is_running() {
            process.start();
        }
    }
    cluster.wait_for_witnesses(2);
    cluster.wait_for_all();
}

fn stop_all(cluster: &mut Cluster, stop: Stop) {
    match stop {
        Stop::PowerCut => cluster.kill_all(),
        Stop::Prepared => {
            operate(cluster, "prepare-stop").is(0, &[]);
            processes(cluster).for_each(Process::stop);
        }
    }
}

/// Each round takes a snapshot of one machine, confirms more posts, and starts that machine from the snapshot.
fn no_confirmed_post_is_lost(rounds: impl IntoIterator<Item = (u32, Stop)>) {
    let mut cluster = Cluster::ready(MACHINES);
    let mut confirmed = Vec::new();
    for (round, (machine, stop)) in rounds.into_iter().enumerate() {
        cluster.kill_all();
        for directory in directories(&cluster, machine) {
            let copied = Command::new("cp").arg("-a").arg(&directory).arg(snapshot_of(&directory)).status();
            assert!(copied.expect("cp runs").success());
        }
        start_all(&mut cluster, machine);
        for post in 0..=round % 5 {
            confirmed.push(format!("round-{round}-post-{post}"));
            assert_eq!(cluster.post("general", &confirmed[confirmed.len() - 1]).status, 201);
        }

        stop_all(&mut cluster, stop);
        for directory in directories(&cluster, machine) {
            std::fs::remove_dir_all(&directory).expect("removed");
            std::fs::rename(snapshot_of(&directory), &directory).expect("moved");
        }
        start_all(&mut cluster, machine);

        let texts = Vec::from_iter(history(&mut cluster.client(0), "general").into_iter().map(|(_, text)| text));
        assert_eq!(texts, confirmed, "machine {machine} had the older disk, after {stop:?}");
    }
    operate(&cluster, "verify").is(0, &[]);
}

#[test]
fn r37_the_primary_starts_from_an_older_disk_and_overrules_nobody() {
    no_confirmed_post_is_lost([(3, Stop::PowerCut), (3, Stop::Prepared)]);
}

#[test]
#[ignore = "minutes"]
fn r37_fifty_starts_with_each_machine_as_the_older_one_lose_nothing() {
    let each = [Stop::PowerCut, Stop::Prepared].into_iter().flat_map(|stop| [1, 2, 3].map(|machine| (machine, stop)));
    no_confirmed_post_is_lost(each.cycle().take(50));
}
