//! The base of all ports of a process: [`acceptor`] accepts and closes connections, and [`tls`] reads certificates.
//!
//! Not here: the answers. The client port is in `lockstep-gateway`.

pub mod acceptor;
mod connections;
pub mod descriptors;
pub mod forms;
mod secrets;
pub mod tls;

pub use connections::Connections;
pub use secrets::Secrets;

/// A process that uses a certificate or the cluster's secret this long after their files have changed gets the new ones.
pub const RELOAD_INTERVAL: std::time::Duration = std::time::Duration::from_secs(2);
