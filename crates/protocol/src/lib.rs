//! The replication protocol of Lockstep. It keeps the same data on several machines, and continues when some of them fail.
//!
//! Three algorithms work together. Two-phase commit replicates writes while the set of machines stays the same. When a
//! machine fails, a Bully election picks a candidate, and Paxos decides which machines continue.
//!
//! # Roles and views
//!
//! A *data node* stores all data. Clients talk to a *gateway*, which stores nothing and passes their requests on. A *witness*
//! is a small process that stores no messages, and only votes when the cluster changes.
//!
//! The *view* is the numbered configuration that the cluster has agreed on. It lists the data nodes that take part, which are
//! called *replicas*, and the witnesses. It also names one replica as the *primary*, which orders all writes. For example:
//!
//! ```text
//! view 7: primary 3, replicas 1 2 3, witnesses a b
//! ```
//!
//! # Writes: two-phase commit within a view
//!
//! The primary locks the chat channels of the waiting writes, so that none changes between its validation and its commit.
//! It packs these writes into one *entry* of its log. Then:
//!
//! ```text
//! primary                          every replica, including the primary
//!    | -- Prepare(entry) ------------> | takes the locks, and flushes the entry to its disk
//!    | <-------------------- Vote ---- |
//!    | -- Commit, after ALL votes ---> | releases the locks, and applies the entry to its store
//!    | <--------------- Committed ---- |
//!    | answers the clients
//! ```
//!
//! A replica votes no if it cannot get the locks in time. The primary then *aborts* the entry, and none of its writes takes effect.
//!
//! Raft commits an entry once a majority has it. Lockstep waits for every replica of the view. So each replica has every
//! confirmed write, and a single surviving one has all the data. The price is that one silent replica stops all writes, and
//! that two-phase commit alone stays blocked if its primary dies. In both cases the cluster needs a new view.
//!
//! # Failures: Bully picks a candidate
//!
//! Replicas and witnesses send heartbeats to the primary, which answers each one. If a replica or a witness falls silent, the primary is the
//! *candidate*: the node that proposes the next view. If the primary falls silent, the other replicas hold a Bully election,
//! in which the live replica with the highest id becomes the candidate. Any replica will do, because none lacks a
//! committed entry.
//!
//! The election only keeps nodes from competing, and safety does not depend on it. A silent node may merely be cut off, so
//! each side of a network partition can elect a candidate of its own.
//!
//! # Agreement: Paxos decides the next view
//!
//! One instance of Paxos decides view `n + 1`. Its votes have nothing to do with those of two-phase commit.
//! Its *voters* are the replicas and witnesses of view `n`. A *quorum* is more than
//! half of them, or exactly half including the primary, so any two quorums share a voter.
//!
//! 1. The candidate chooses a *ballot*, a number that no other attempt has. It asks the voters to *promise* that they will
//!    ignore lower ballots. Each voter replies with the view that it has already accepted, if any.
//! 2. With promises from a quorum, the candidate proposes a view. If voters have reported accepted views, it must propose
//!    the one with the highest ballot, because that view may be decided already. Otherwise it proposes the voters that
//!    have replied, with itself as the primary.
//! 3. The view is decided once a quorum has *accepted* it durably. If its primary is dead, the next view replaces it.
//!
//! So at most one side of a partition gets a next view. The old primary cannot continue beside it: a replica that has accepted
//! a view no longer votes on entries of the old one, and a commit needs every replica's vote.
//!
//! Suppose that nodes 2 and 3 of view 7 fail. Node 1 wins the election. With the witnesses it has three of the five votes, so
//! it decides view 8, with itself as the only replica. This is why witnesses exist. Node 1 cannot know whether the last
//! entries in its log were committed, so it commits them in view 8. That is safe, because no client was told that they
//! failed: an abort is reported only after every replica has logged it. Then it serves clients. A gateway repeats an
//! unanswered write with the same *idempotency key*, by which the new primary recognises a write that has taken effect.
//!
//! # Reads and returning nodes
//!
//! The primary answers reads from its own store. It first asks a quorum whether its view still holds, because it may have been
//! replaced without knowing it. No lease is involved, so a wrong clock cannot cause a stale read.
//!
//! A new or returning node copies the entries that it lacks, or the whole store, while the cluster keeps serving. The primary
//! pauses writes for the last round of that copy, and then proposes a view that includes the node.
//!
//! # The contract
//!
//! This crate does no I/O. It holds the protocol as state machines, which the crate `lockstep-actors` and the simulator drive.
//!
//! - A [`machine::Machine`] takes inputs and returns [`machine::Effects`], which must be carried out in order.
//! - Durability is explicit: a machine asks the storage to write, and learns later that the write is flushed. A yes
//!   vote or a promise is durable before it is sent.
//! - Peer messages may be lost, delayed, repeated and reordered. Every step is idempotent, or refuses its input.
//! - No machine reads a clock or the system's randomness. The same inputs always give the same effects.
//!
//! These promises always hold (`docs/internals/protocol.md`, section 1):
//!
//! - S1: A confirmed write is never lost while one replica of the last view keeps its disk.
//! - S2: Reads and writes are linearizable.
//! - S3: An idempotency key takes effect at most once. S3 and S4 hold until the key expires.
//! - S4: An operation that was reported as `aborted` never takes effect.
//! - S5: Any two replicas have applied the same entries in the same order.
//! - S6: A client that follows the feed of changes gets each event once and in order, or gets `reset` and reads the state again.
//!
//! # Reading order
//!
//! - Types: [`ids`], [`view`], [`member`], [`change`], [`log`], [`operation`], [`operator`], [`message`], [`version`],
//!   [`client_request`], [`wire`].
//! - Framework: [`machine`], [`storage`], [`route`], [`node`], [`panic_boundaries`].
//! - Writes: [`lock`], [`replica`], [`coordinator`] (the primary's side of two-phase commit), [`store`].
//! - Reads and events: [`read`], [`feed`].
//! - Failures: [`heartbeat`], [`election`], [`campaign`] (Paxos). Slow machines: [`delay`], [`probation`].
//!   Full disks: [`disk_level`]. Disks that were restored from a snapshot: [`log_report`].
//! - New nodes: [`bootstrap`], [`sync`]. A new address: [`moving`].
//! - Reports for operators: [`status`], [`outlook`], [`tally`], [`verify`], [`backup`].
//! - The checks of the simulator, which is the crate `lockstep-sim`: [`invariant`].
//!
//! Comments cite rules such as R-5, and section numbers. Both refer to `docs/internals/protocol.md`. R-12.5 means step 5 of R-12. A view
//! is *in force* on a node once it is durable there. An entry is *in doubt* while it is logged, but not known to be
//! committed. A primary *leads* from the start of its view. It *serves* clients only after the
//! first entry of the view, its *view entry*, is committed (R-16).

pub mod backup;
pub mod bootstrap;
pub mod campaign;
pub mod change;
pub mod client_request;
pub mod coordinator;
pub mod delay;
pub mod disk_level;
pub mod election;
pub mod feed;
pub mod heartbeat;
pub mod ids;
pub mod invariant;
pub mod lock;
pub mod log;
pub mod log_report;
pub mod machine;
pub mod member;
pub mod message;
pub mod moving;
pub mod node;
pub mod operation;
pub mod operator;
pub mod outlook;
pub mod panic_boundaries;
pub mod probation;
pub mod read;
pub mod replica;
pub mod route;
pub mod status;
pub mod storage;
pub mod store;
pub mod sync;
pub mod tally;
#[cfg(test)]
mod testing;
pub mod verify;
pub mod version;
pub mod view;
pub mod wire;

pub use lockstep_chat::types::{packed, page};
