//! Connects a command to the shell that started it: [`output`], paths as people type them ([`typed_path()`]), and the
//! signals that stop it ([`Stops`]).
//!
//! The commands of the program and those of `lockstep-lab` both use this crate.

#![cfg_attr(not(test), warn(clippy::print_stdout, clippy::print_stderr))]

pub mod demo;
pub mod output;
mod stops;
mod typed_path;

pub use stops::{NoSignals, Stops};
pub use typed_path::{expand_path, typed_path};

/// For tests and drills alone: while the file that this names exists, every flush of a process fails.
pub const FAIL_FLUSH_VARIABLE: &str = "LOCKSTEP_FAIL_FLUSH_WHILE";
