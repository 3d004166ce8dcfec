//! Upgrades from old releases, on real processes of both binaries: one process at a time, under load, without a failed
//! request.
//!
//! The tests here need old binaries, so they are ignored, and their names begin with `from_release_`. `build.sh` builds
//! an old release out of this repository's history, once. `LOCKSTEP_RELEASE_6` and the like name binaries to take instead.
//! The tests in the modules read only fixtures, except those that record them.

mod alerts;
mod backups;
pub mod clients;
mod exposure;
mod files;
pub mod finish;
pub mod pinned;
mod release1;
pub mod rolling;
mod slack;
mod stopped;
mod team;

use crate::features::reimport;
use crate::support::harness::{DEMO, Plan};
use crate::support::process::Release::{self, Fifth, First, Fourth, Second, Sixth, Third, Today};
use finish::{finish_the_upgrade, the_old_release_refuses_a_directory_whose_upgrade_is_finished};
use rolling::{End, Rolling};
use team::every_answer_is_given_at_each_step_of_an_upgrade;

/// Goes forward, back and forward again, and finishes the upgrade.
fn there_and_back(mut rolling: Rolling, old: Release) {
    for release in [Today, old, Today] {
        rolling.replace_all(release, End::Stopped);
    }
    the_old_release_refuses_a_directory_whose_upgrade_is_finished(&mut rolling.cluster, old);
    rolling.finish();
}

fn with_kills(old: Release) {
    let mut rolling = Rolling::start(old);
    rolling.replace_all(Today, End::Killed);
    rolling.replace_all(old, End::KilledTwice);
    rolling.kill_the_primary_of_a_mixed_cluster();
    rolling.replace_all(Today, End::KilledTwice);
    the_old_release_refuses_a_directory_whose_upgrade_is_finished(&mut rolling.cluster, old);
    rolling.finish();
}

fn while_one_node_is_slow(old: Release) {
    let plan = Plan { relayed: true, settings: "[slow_replica]\nlimit_ms = 150\n", ..DEMO };
    let mut rolling = Rolling::start_with(old, plan);
    rolling.slow_down(Some(1));
    rolling.replace_all(Today, End::Stopped);
    finish_the_upgrade(&rolling.cluster);
    rolling.cluster.wait_for_view_of(&[2, 3].into());
    rolling.slow_down(None);
    rolling.cluster.wait_for_members();
    rolling.finish();
}

#[test]
#[ignore = "needs release 1"]
fn from_release_1_and_back_a_cluster_fails_no_request() {
    let mut rolling = Rolling::start(First);
    rolling.a_gateway_refuses_later_calls();
    there_and_back(rolling, First);
}

#[test]
#[ignore = "needs release 1"]
fn from_release_1_with_kills() {
    with_kills(First);
}

#[test]
#[ignore = "needs release 2"]
fn from_release_2_and_back_a_closed_cluster_fails_no_request() {
    there_and_back(Rolling::start(Second), Second);
}

#[test]
#[ignore = "needs release 2"]
fn from_release_2_with_kills() {
    with_kills(Second);
}

#[test]
#[ignore = "needs release 2"]
fn from_release_2_every_answer_is_given_at_each_step() {
    every_answer_is_given_at_each_step_of_an_upgrade(Second);
}

#[test]
#[ignore = "needs release 2"]
fn from_release_2_an_import_is_confirmed_once_and_then_corrected() {
    reimport::an_import_of_release_2_is_confirmed_once_and_then_corrected();
}

#[test]
#[ignore = "needs release 3"]
fn from_release_3_and_back_a_closed_cluster_fails_no_request() {
    there_and_back(Rolling::start(Third), Third);
}

#[test]
#[ignore = "needs release 3"]
fn from_release_3_while_one_node_is_slow() {
    while_one_node_is_slow(Third);
}

#[test]
#[ignore = "needs release 3"]
fn from_release_3_with_kills() {
    with_kills(Third);
}

#[test]
#[ignore = "needs release 3"]
fn from_release_3_every_answer_is_given_at_each_step() {
    every_answer_is_given_at_each_step_of_an_upgrade(Third);
}

#[test]
#[ignore = "needs release 3"]
fn from_release_3_files_move_out_of_the_store_under_load_and_kills() {
    files::move_out_of_the_store(Third);
}

#[test]
#[ignore = "needs release 4"]
fn from_release_4_and_back_a_closed_cluster_fails_no_request() {
    there_and_back(Rolling::start(Fourth), Fourth);
}

#[test]
#[ignore = "needs release 4"]
fn from_release_4_while_one_node_is_slow() {
    while_one_node_is_slow(Fourth);
}

#[test]
#[ignore = "needs release 4"]
fn from_release_4_with_kills() {
    with_kills(Fourth);
}

#[test]
#[ignore = "needs release 4"]
fn from_release_4_every_answer_is_given_at_each_step() {
    every_answer_is_given_at_each_step_of_an_upgrade(Fourth);
}

#[test]
#[ignore = "needs release 4"]
fn from_release_4_and_back_every_upload_reaches_every_disk() {
    files::reach_every_disk_at_each_step(Fourth);
}

#[test]
#[ignore = "needs release 4"]
fn from_release_4_an_encrypted_backup_restores_and_its_series_goes_on() {
    backups::a_repository_restores_and_its_series_goes_on(Fourth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_and_back_a_closed_cluster_fails_no_request() {
    there_and_back(Rolling::start(Fifth), Fifth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_while_one_node_is_slow() {
    while_one_node_is_slow(Fifth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_with_kills() {
    with_kills(Fifth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_every_answer_is_given_at_each_step() {
    every_answer_is_given_at_each_step_of_an_upgrade(Fifth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_and_back_every_upload_reaches_every_disk() {
    files::reach_every_disk_at_each_step(Fifth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_an_encrypted_backup_restores_and_its_series_goes_on() {
    backups::a_repository_restores_and_its_series_goes_on(Fifth);
}

#[test]
#[ignore = "needs release 5"]
fn from_release_5_an_open_alert_fires_each_step_once() {
    alerts::an_open_alert_goes_on_escalating(Fifth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_and_back_a_closed_cluster_fails_no_request() {
    there_and_back(Rolling::start(Sixth), Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_while_one_node_is_slow() {
    while_one_node_is_slow(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_with_kills() {
    with_kills(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_every_answer_is_given_at_each_step() {
    every_answer_is_given_at_each_step_of_an_upgrade(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_and_back_every_upload_reaches_every_disk() {
    files::reach_every_disk_at_each_step(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_an_encrypted_backup_restores_and_its_series_goes_on() {
    backups::a_repository_restores_and_its_series_goes_on(Sixth);
}

#[test]
#[ignore = "needs release 6"]
fn from_release_6_an_open_alert_fires_each_step_once() {
    alerts::an_open_alert_goes_on_escalating(Sixth);
}
