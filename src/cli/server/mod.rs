//! Commands that run a whole server, and install systemd services.

pub mod install;
mod needrestart;
pub mod serve;
pub mod unit;
