//! The actors of a Lockstep node: they step the machines of `lockstep-protocol` and carry out their effects.
//!
//! # Map
//!
//! | actor | machines | arbiter |
//! | --- | --- | --- |
//! | [`hosted::TransactionCoordinator`] | replica, coordinator, reads | work |
//! | [`hosted::LockManager`] | lock table | work |
//! | [`hosted::ElectionActor`] | election, campaign, bootstrap | vital |
//! | [`hosted::HeartbeatActor`] | heartbeats | vital |
//! | [`hosted::SyncActor`] | synchronisation | bulk |
//! | [`storage`] | log, store and vote, in the [`engine`] | a thread of its own, not an actor |
//!
//! Each of the five actors is a [`shell::Shell`] around different machines. [`executor`] carries out their effects,
//! [`mailboxes`] delivers their inputs, and [`metrics`] counts their work. A witness is the same node without a log.
//! [`relay`] passes requests to the storage. [`gateway`] connects a gateway to the cluster.
//!
//! This crate has no sockets, settings or HTTP. The binary provides plain values and an [`executor::Outbox`]. The rules
//! are in `lockstep_protocol`.

pub mod clock;
pub mod engine;
pub mod executor;
pub mod gateway;
pub mod heard;
pub mod hosted;
pub mod mailboxes;
pub mod metrics;
mod moving;
pub mod node;
pub mod observe;
pub mod relay;
pub mod shell;
pub mod storage;
#[cfg(test)]
mod testing;

pub use node::{Arbiters, Node, NodeConfig, Opened, open};

/// Ignores poisoning, because a panic ends the process.
fn lock<T>(mutex: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}
