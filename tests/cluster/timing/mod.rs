//! Faults whose outcome depends on timers, or that keep both cores busy.
//!
//! Each test runs alone, so that no other cluster starves its processes.

mod merge;
mod slow_replica;
mod why;
