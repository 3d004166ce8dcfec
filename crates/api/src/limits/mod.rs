//! All limits that protect a gateway, and its other clients, from one client.

pub mod cpu;
pub(crate) mod event_bytes;
pub mod key;
pub mod logins;
pub mod memory;
pub mod quotas;
pub mod rate;
pub(crate) mod read_permits;
mod read_throttle;
pub mod request;
pub(crate) mod semaphore;
pub mod slots;
