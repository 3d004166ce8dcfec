//! The base of all ports of a process: [`acceptor`] accepts and closes connections, and [`tls`] reads certificates.
//!
//! Not here: the answers. The client port is in `lockstep-gateway`.

pub mod acceptor;
mod connections;
pub mod descriptors;
pub mod forms;
pub mod tls;

pub use connections::Connections;
