//! Clusters below the oldest served version reach the newest one, with every confirmed post.
//!
//! Each scenario runs on a cluster of the old binary under load. Those that begin with a stopped cluster also run on
//! the recorded one, which needs no old binary. `machines.rs` has both kinds, and the final check.

use super::finish::copy;
use super::machines::{MACHINES, Machines};
use crate::support::accounts::operate;
use crate::support::gate::{WIDE, eventually};
use crate::support::process::Release::{self, Fifth, First, Fourth, Second, Sixth, Third, Today};
use lockstep_actors::old_data::UPGRADE_FOLDER;
use lockstep_protocol::version::OLDEST_SERVED;
use std::fs;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The raise of a small store takes only a few flushes.
const POLL_INTERVAL: Duration = Duration::from_micros(200);

/// The step of the raise in which the data nodes are killed.
#[derive(Clone, Copy)]
enum Step {
    /// The primary writes its backup.
    Backup,
    /// The backup is finished, so the entry that raises the version is about to be logged, in doubt, or just committed.
    Entry,
}

impl Step {
    fn has_begun(self, machines: &Machines) -> bool {
        match self {
            Self::Backup => (1..=MACHINES).any(|id| machines.cluster.data_dir(id).join(UPGRADE_FOLDER).exists()),
            Self::Entry => !machines.backups_before_upgrade().is_empty(),
        }
    }
}

/// Counts the log lines in which a primary reports the raise.
fn raises(machines: &Machines) -> usize {
    let line = format!("raised the cluster from version {} to {OLDEST_SERVED}", machines.old.version());
    machines.cluster.nodes.values().map(|node| node.lines().matches(&line).count()).sum()
}

fn is_raised_and_serves(machines: &mut Machines) {
    machines.serve_with_version(OLDEST_SERVED);
    eventually("the primary reports the raise", || (raises(machines) > 0).then_some(()));
}

fn with_all_machines_stopped(mut machines: Machines) {
    machines.start(Today);
    is_raised_and_serves(&mut machines);
    machines.upgrade_and_check();
}

/// After each machine, either the old programs or the new ones are a quorum of the last view, and serve.
fn machine_by_machine(mut machines: Machines) {
    for id in 1..=MACHINES {
        machines.stop_machine(id);
        machines.start_machine(id, Today);
        machines.wait_for_more_posts();
    }

    machines.cluster.wait_for_members();
    is_raised_and_serves(&mut machines);
    machines.upgrade_and_check();
}

fn with_a_member_that_never_returns(mut machines: Machines) {
    machines.lose_last_machine();
    machines.start(Today);
    is_raised_and_serves(&mut machines);

    operate(&machines.cluster, "upgrade --yes").is(1, &["node-3", "lockstep remove"]);
    machines.serve_with_version(OLDEST_SERVED);

    for process in ["gateway-3", "node-3"] {
        operate(&machines.cluster, &format!("remove {process} --yes")).is(0, &[]);
    }
    machines.upgrade_and_check();
}

/// Runs only the data nodes, so that no client is served, and kills them all as soon as the step begins. Returns whether
/// that was before its end.
fn kill_the_nodes_during(machines: &mut Machines, step: Step) -> bool {
    let earlier_raises = raises(machines);
    machines.cluster.nodes.values_mut().for_each(|node| node.start_as(Today));

    let begin = Instant::now();
    while !step.has_begun(machines) {
        assert!(begin.elapsed() < WIDE, "the data nodes do not begin the raise");
        sleep(POLL_INTERVAL);
    }
    machines.cluster.kill_all_nodes();

    match step {
        Step::Backup => !Step::Entry.has_begun(machines),
        Step::Entry => raises(machines) == earlier_raises,
    }
}

/// If the kill comes too late, the nodes get their old directories back for another attempt.
fn with_a_kill_during(mut machines: Machines, step: Step) {
    let saved = tempfile::tempdir().expect("a folder");
    let saved_directory = |id: u32| saved.path().join(id.to_string());
    for id in 1..=MACHINES {
        copy(&machines.cluster.data_dir(id), &saved_directory(id));
    }

    eventually("a kill during the raise", || {
        for id in 1..=MACHINES {
            fs::remove_dir_all(machines.cluster.data_dir(id)).expect("the directory can be removed");
            copy(&saved_directory(id), &machines.cluster.data_dir(id));
        }
        kill_the_nodes_during(&mut machines, step).then_some(())
    });

    // The raise may have been committed just before the kill, and then no node reports it.
    machines.start(Today);
    machines.serve_with_version(OLDEST_SERVED);
    machines.upgrade_and_check();
}

/// The last machine starts with `release`, and the others with today's program.
fn start_mixed(machines: &mut Machines, release: Release) {
    for id in 1..=MACHINES {
        machines.start_machine(id, if id == MACHINES { release } else { Today });
    }
}

fn upgrade_the_last_machine_and_check(mut machines: Machines) {
    machines.stop_machine(MACHINES);
    machines.start_machine(MACHINES, Today);
    machines.cluster.wait_for_members();
    machines.upgrade_and_check();
}

fn an_old_program_is_told_why_it_is_refused(mut machines: Machines) {
    let old = machines.old;
    start_mixed(&mut machines, old);
    machines.cluster.wait_for_view_of(&[1, 2].into());
    is_raised_and_serves(&mut machines);

    let cluster = &machines.cluster;
    for process in [&cluster.nodes[&MACHINES], cluster.gateways.last().expect("a gateway")] {
        let is_told = || process.lines().contains("is older than 0.6.0");
        eventually(&format!("{} logs why it is refused", process.name), || is_told().then_some(()));
    }
    upgrade_the_last_machine_and_check(machines);
}

/// The view may shrink meanwhile, so that the nodes stop at different entries.
fn stopped_in_turn(old: Release) -> Machines {
    let mut machines = Machines::under_load(old);
    (1..=MACHINES).for_each(|id| machines.stop_machine(id));
    machines
}

/// The load leaves entries in doubt.
fn killed_at_once(old: Release) -> Machines {
    let mut machines = Machines::under_load(old);
    machines.cluster.kill_all();
    machines
}

macro_rules! with_old_binaries {
    ($($module:ident: $release:ident,)*) => {$(
        mod $module {
            use super::{Machines, Step, killed_at_once, stopped_in_turn, $release};

            #[test]
            #[ignore = "needs the binary of that release"]
            fn with_all_machines_stopped() {
                super::with_all_machines_stopped(stopped_in_turn($release));
            }

            #[test]
            #[ignore = "needs the binary of that release"]
            fn machine_by_machine() {
                super::machine_by_machine(Machines::under_load($release));
            }

            #[test]
            #[ignore = "needs the binary of that release"]
            fn with_a_member_that_never_returns() {
                super::with_a_member_that_never_returns(killed_at_once($release));
            }

            #[test]
            #[ignore = "needs the binary of that release"]
            fn with_a_kill_during_the_backup() {
                super::with_a_kill_during(killed_at_once($release), Step::Backup);
            }

            #[test]
            #[ignore = "needs the binary of that release"]
            fn with_a_kill_after_the_backup() {
                super::with_a_kill_during(killed_at_once($release), Step::Entry);
            }

            #[test]
            #[ignore = "needs the binary of that release"]
            fn an_old_program_is_told_why_it_is_refused() {
                super::an_old_program_is_told_why_it_is_refused(killed_at_once($release));
            }
        }
    )*};
}

with_old_binaries! {
    from_release_1: First,
    from_release_5: Fifth,
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_a_machine_of_an_unfinished_upgrade_joins_after_the_raise() {
    Sixth.binary(); // A build must precede the cluster, to have the machine alone.
    let mut machines = Machines::recorded(Fifth);
    for id in 1..MACHINES {
        machines.start_machine(id, Today);
    }
    machines.cluster.wait_for_view_of(&[1, 2].into());
    is_raised_and_serves(&mut machines);

    machines.start_machine(MACHINES, Sixth);
    machines.cluster.wait_for_members();
    upgrade_the_last_machine_and_check(machines);
}

#[test]
fn the_stopped_cluster_of_release_1_is_raised() {
    with_all_machines_stopped(Machines::recorded(First));
}

#[test]
fn the_stopped_cluster_of_release_2_is_raised() {
    with_all_machines_stopped(Machines::recorded(Second));
}

#[test]
fn the_stopped_cluster_of_release_3_is_raised() {
    with_all_machines_stopped(Machines::recorded(Third));
}

#[test]
fn the_stopped_cluster_of_release_4_is_raised() {
    with_all_machines_stopped(Machines::recorded(Fourth));
}

#[test]
fn the_stopped_cluster_of_release_5_is_raised() {
    with_all_machines_stopped(Machines::recorded(Fifth));
}

#[test]
fn the_stopped_cluster_of_release_1_is_raised_without_a_lost_member() {
    with_a_member_that_never_returns(Machines::recorded(First));
}

#[test]
fn the_stopped_cluster_of_release_5_is_raised_without_a_lost_member() {
    with_a_member_that_never_returns(Machines::recorded(Fifth));
}

#[test]
fn the_stopped_cluster_of_release_1_is_raised_despite_a_kill_during_the_backup() {
    with_a_kill_during(Machines::recorded(First), Step::Backup);
}

#[test]
fn the_stopped_cluster_of_release_5_is_raised_despite_a_kill_after_the_backup() {
    with_a_kill_during(Machines::recorded(Fifth), Step::Entry);
}
