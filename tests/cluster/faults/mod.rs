//! Crashes, partitions, failing disks, and nodes that join or leave, under load.
//!
//! Each test ends with the same check (`support/check.rs`).

#[cfg(debug_assertions)]
mod abort;
mod crashes;
mod disks;
mod drill;
mod files;
mod followers;
mod full_disks;
mod idle_peers;
mod joins;
mod leaving;
mod moves;
mod older_disks;
#[cfg(debug_assertions)]
mod panic_boundaries;
mod partitions;
mod timers;
mod verify;
