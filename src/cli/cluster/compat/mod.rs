//! The work that commands do only for a cluster of the previous release.

mod v13;

pub(super) use v13::lock_out_removed_machines;
