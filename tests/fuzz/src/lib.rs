//! Shared code of the fuzz targets. Each file in `fuzz_targets` describes its input and its checks.
//!
//! - [`client`]: the client API over a mock cluster
//! - [`team`]: a cluster with accounts without replication, over the real store
//! - [`port`]: the client port of that cluster, with its web sockets
//! - [`store`]: a storage in memory, with sample data
//! - [`messages`]: nearly valid peer messages
//! - [`lone`]: one node, whose peers the fuzzer plays
//! - [`mock`]: an HTTP server whose answers the fuzzer chooses
//! - [`child`]: the panic boundary around the code of a child process
//! - [`import`]: the checks of an imported export
//! - [`seeds`]: writes seeds in the present formats

pub mod child;
pub mod client;
pub mod import;
pub mod lone;
pub mod messages;
pub mod mock;
pub mod port;
pub mod seeds;
pub mod store;
pub mod team;
