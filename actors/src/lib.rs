//! The seven actors of Lockstep. Each is an actix actor, in the file of its name.
//!
//! | actor | job | thread |
//! | --- | --- | --- |
//! | [`storage::Storage`] | the log, the store and the vote, in the [`engine`] | work, and a thread for the disk |
//! | [`lock_manager::LockManager`] | strict two-phase locking | work |
//! | [`transaction_coordinator::TransactionCoordinator`] | two-phase commit, and reads | work |
//! | [`election::ElectionActor`] | the Bully election, and the next view | vital |
//! | [`heartbeat::HeartbeatActor`] | failure detection | vital |
//! | [`sync::SyncActor`] | the join of a node | bulk |
//! | [`gateway::GatewayActor`] | finds the primary, and sends it the requests of clients | one of a gateway |
//!
//! [`node`] starts the first six. A witness is the same node without a log. The rules are state machines in
//! `lockstep_protocol`, and [`runtime`] steps them and carries out their effects.
//!
//! This crate has no sockets, settings or HTTP. The binary provides plain values and a
//! [`runtime::executor::Outbox`].

pub mod election;
pub mod engine;
pub mod files;
pub mod gateway;
pub mod heartbeat;
pub mod lock_manager;
pub mod memory;
pub mod metrics;
mod moving;
pub mod node;
pub mod old_data;
pub mod panics;
pub mod priority;
pub mod runtime;
pub mod storage;
pub mod sync;
#[cfg(test)]
mod testing;
pub mod transaction_coordinator;
pub mod wall_clock;

pub use node::{Arbiters, Node, NodeConfig, Opened, open};

use lockstep_protocol::panic_boundaries::lock;
