//! Upgrades from old releases, on real processes.
//!
//! A cluster of the previous release upgrades one process at a time, under load, without a failed request. An older
//! cluster is raised to the oldest served version first, which `raise.rs` tests.
//!
//! The tests that need an old binary are ignored, and their names contain `from_release_`. `build.sh` builds an old
//! release out of this repository's history, once. `LOCKSTEP_RELEASE_6` and the like name binaries to take instead.

mod alerts;
mod backups;
mod clients;
mod exposure;
mod files;
mod finish;
mod machines;
mod pinned;
mod raise;
mod rolling;
mod slack;
mod team;

use crate::features::reimport;
use crate::support::harness::{DEMO, Plan};
use crate::support::process::Release::{Fifth, Sixth, Today};
use finish::{finish_the_upgrade, the_old_release_refuses_a_directory_whose_upgrade_is_finished};
use machines::Machines;
use rolling::{End, Rolling};

#[test]
fn the_stopped_cluster_of_release_6_serves_with_every_confirmed_post() {
    let mut machines = Machines::recorded(Sixth);
    machines.start(Today);
    machines.serve_with_version(Sixth.version());
    assert!(machines.backups_before_upgrade().is_empty(), "a version that is served needs no raise");
    machines.upgrade_and_check();
}

#[test]
#[ignore = "writes the stopped cluster of release 6 into the fixtures"]
fn record_the_stopped_cluster_of_release_6() {
    Machines::record(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_and_back_a_closed_cluster_fails_no_request() {
    let mut rolling = Rolling::start(Sixth);
    for release in [Today, Sixth, Today] {
        rolling.replace_all(release, End::Stopped);
    }
    the_old_release_refuses_a_directory_whose_upgrade_is_finished(&mut rolling.cluster, Sixth);
    rolling.finish();
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_while_one_node_is_slow() {
    let plan = Plan { relayed: true, settings: "[slow_replica]\nlimit_ms = 150\n", ..DEMO };
    let mut rolling = Rolling::start_with(Sixth, plan);
    rolling.slow_down(Some(1));
    rolling.replace_all(Today, End::Stopped);
    finish_the_upgrade(&rolling.cluster);
    rolling.cluster.wait_for_view_of(&[2, 3].into());

    rolling.slow_down(None);
    rolling.cluster.wait_for_members();
    rolling.finish();
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_with_kills() {
    let mut rolling = Rolling::start(Sixth);
    rolling.replace_all(Today, End::Killed);
    rolling.replace_all(Sixth, End::KilledTwice);
    rolling.kill_the_primary_of_a_mixed_cluster();
    rolling.replace_all(Today, End::KilledTwice);
    the_old_release_refuses_a_directory_whose_upgrade_is_finished(&mut rolling.cluster, Sixth);
    rolling.finish();
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_every_answer_is_given_at_each_step() {
    team::every_answer_is_given_at_each_step_of_an_upgrade(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_and_back_every_upload_reaches_every_disk() {
    files::reach_every_disk_at_each_step(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_an_open_alert_fires_each_step_once() {
    alerts::an_open_alert_goes_on_escalating(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_an_encrypted_backup_restores_and_its_series_goes_on() {
    backups::a_repository_restores_and_its_series_goes_on(Sixth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_an_encrypted_backup_restores_and_its_series_goes_on() {
    backups::a_repository_restores_and_its_series_goes_on(Fifth);
}

#[test]
#[ignore = "needs release 2"]
fn from_release_2_an_import_is_confirmed_once_and_then_corrected() {
    reimport::an_import_of_release_2_is_confirmed_once_and_then_corrected();
}
