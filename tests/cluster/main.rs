//! Tests with real data nodes, gateways and witnesses.
//!
//! The folder decides how a test runs: see `support/gate.rs`, and the parts of `.ci/full`. Timeouts are generous, and
//! measurements are printed, not asserted.

pub mod support;

mod browser;
mod containers;
mod faults;
mod features;
mod measure;
mod programs;
mod timing;
mod upgrade;
