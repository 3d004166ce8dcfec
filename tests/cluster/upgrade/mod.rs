//! Upgrades from old releases, on real processes of both binaries: one process at a time, under load, without a failed
//! request.
//!
//! `upgrade/build.sh` builds an old release out of this repository's history, which takes minutes, once.
//! `LOCKSTEP_RELEASE_1` and `LOCKSTEP_RELEASE_2` name binaries to take instead. Without either, a test says that it is
//! skipped. `CONTRIBUTING.md` has the commands of the ignored tests.

pub mod clients;
pub mod finish;
pub mod pinned;
mod release1;
pub mod rolling;
mod team;

use crate::support::process::Release::{self, First, Second, Today};
use finish::the_old_release_refuses_a_directory_whose_upgrade_is_finished;
use rolling::{End, Rolling};

/// Goes forward, back and forward again, and finishes the upgrade.
fn there_and_back(mut rolling: Rolling, old: Release) {
    for release in [Today, old, Today] {
        rolling.replace_all(release, End::Stopped);
    }
    the_old_release_refuses_a_directory_whose_upgrade_is_finished(&mut rolling.cluster, old);
    rolling.finish();
}

#[test]
fn from_release_2_and_back_a_closed_cluster_fails_no_request() {
    if Second.is_available() {
        there_and_back(Rolling::start(Second), Second);
    }
}

#[test]
#[ignore = "builds release 1, which takes minutes"]
fn from_release_1_and_back_a_cluster_fails_no_request() {
    let mut rolling = Rolling::start(First);
    rolling.a_gateway_refuses_later_calls();
    there_and_back(rolling, First);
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

#[test]
#[ignore = "takes minutes: both directions, and kills at different points"]
fn with_kills_from_release_1() {
    with_kills(First);
}

#[test]
#[ignore = "takes minutes: both directions, and kills at different points"]
fn with_kills_from_release_2() {
    with_kills(Second);
}
