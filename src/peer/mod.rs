//! The peer port and its clients. The nodes and gateways of one cluster use it, and so do the commands of operators.
//!
//! Reading order: [`server`] (the port), [`outbox`] (peer messages), [`calls`] (calls of gateways), [`http`] (the
//! connections for both), [`key`] (credentials), [`versions`] (version headers), [`certificates`] (expiry times).

pub mod calls;
pub mod certificates;
pub mod http;
pub mod key;
pub mod outbox;
pub mod server;
pub mod versions;
