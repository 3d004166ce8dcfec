//! Shared code of the fuzz targets. Each file in `fuzz_targets` describes its input and its checks.
//!
//! - [`client`]: the client API over a mock cluster
//! - [`team`]: a closed cluster without replication, over the real store
//! - [`port`]: the client port of that cluster, with its web sockets
//! - [`store`]: a storage in memory, with sample data
//! - [`messages`]: nearly valid peer messages
//! - [`lone`]: one node, whose peers the fuzzer plays

pub mod client;
pub mod lone;
pub mod messages;
pub mod port;
pub mod store;
pub mod team;
