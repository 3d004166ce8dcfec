//! The upgrade from release 1, on real processes of both binaries: one process at a time, under load, without a failed request.
//!
//! Release 1 is commit b1b8031. `tests/cluster/upgrade/build.sh` builds it out of this repository's history into `target/release-1`, which takes
//! minutes, once. `LOCKSTEP_RELEASE_1` names a binary to take instead.
//!
//! `cargo test --test cluster upgrade:: -- --ignored --nocapture` goes forward, back and forward again, with kills in between. The short form
//! replaces each process once.

pub mod clients;
pub mod finish;
pub mod rolling;

use crate::process::Release::{First, Today};
use rolling::{End, Rolling};

#[test]
fn a_cluster_of_release_1_is_upgraded_without_a_failed_request() {
    let mut rolling = Rolling::start(First);
    rolling.a_gateway_refuses_later_calls();
    rolling.replace_all(Today, End::Stopped);
    rolling.finish();
}

#[test]
#[ignore = "takes minutes: both directions, and kills at different points"]
fn an_upgrade_goes_forward_and_back_and_forward_again_whoever_is_killed() {
    let mut rolling = Rolling::start(First);
    rolling.replace_all(Today, End::Stopped);
    rolling.replace_all(First, End::Stopped);
    rolling.replace_all(Today, End::Killed);
    rolling.replace_all(First, End::KilledTwice);
    rolling.kill_the_primary_of_a_mixed_cluster();
    rolling.replace_all(Today, End::KilledTwice);
    finish::release_1_refuses_a_directory_whose_upgrade_is_finished(&mut rolling.cluster);
    rolling.finish();
}
