//! Connects Lockstep to the world: sockets, files, settings and the command line. `lockstep-protocol` makes the
//! decisions, and `lockstep-actors` executes them. Neither of them knows sockets or settings files.
//! This crate gets the types of `lockstep-chat` as re-exports, most of them from `lockstep_protocol::operation`.
//!
//! Reading order: [`settings`], then the processes ([`node`], [`gateway`]), their [`jobs`] and [`metrics`], and the
//! commands ([`cli`]). [`mod@backup`] defines the backup file, and [`system`] queries the operating system. A gateway
//! mounts `lockstep-api`, `lockstep-slack` and `lockstep-web` at its client port. The peer port is `lockstep-peer`.

mod allocator;
pub mod backup;
pub mod cli;
pub mod drafts;
pub mod gateway;
mod huge_pages;
pub mod jobs;
pub mod metrics;
pub mod node;
mod panics;
pub mod system;

pub use lockstep_settings as settings;
