//! The peer port and its clients. The nodes and gateways of one cluster use it, and so do the commands of operators.
//!
//! Reading order: [`server`] (the port), [`outbox`] (peer messages), [`requests`] (requests of gateways), [`http`] (the
//! connections for both), [`key`] (credentials), [`versions`] (version headers), [`certificates`] (expiry times),
//! [`maintenance`] (backups and missing gateways), [`quorum`] (the log of a node without a quorum), [`disk`] and
//! [`lanes`] (figures for reports and metrics), [`files`] (the bytes of files).

pub mod certificates;
mod copies;
pub mod disk;
pub mod exposure;
pub mod files;
mod frames;
pub mod http;
pub mod key;
pub mod lanes;
mod line;
pub mod maintenance;
pub mod outbox;
pub mod quorum;
pub mod requests;
pub mod server;
mod signals;
pub mod versions;
