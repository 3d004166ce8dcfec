//! The replication protocol of Lockstep, as pure state machines: an input in, effects out.
//!
//! # The contract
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
//! - S6: A client that follows events gets each one once and in order, or gets `reset` and reads the state again.
//!
//! # Reading order
//!
//! - Types: [`ids`], [`view`], [`member`], [`change`], [`log`], [`operation`], [`operator`], [`message`], [`version`],
//!   [`client_request`], [`wire`].
//! - Framework: [`machine`], [`storage`], [`route`], [`node`], [`walls`].
//! - Writes: [`lock`], [`replica`], [`coordinator`], [`store`].
//! - Reads and events: [`read`], [`feed`].
//! - Failures: [`heartbeat`], [`election`], [`campaign`]. Slow machines: [`delay`], [`probation`].
//!   Full disks: [`disk_level`]. Older disks: [`log_report`].
//! - New nodes: [`bootstrap`], [`sync`]. A new address: [`moving`].
//! - Reports for operators: [`status`], [`outlook`], [`tally`], [`verify`], [`backup`].
//! - The checks of the simulator, which is the crate `lockstep-sim`: [`invariant`].
//!
//! Rules such as R-5, and section numbers, refer to `docs/internals/protocol.md`. means step 5 of R-12. A view
//! is *in force* on a node once it is durable there. An entry is *in doubt* while it is logged, but not known to be
//! committed. A primary *leads* from the start of its view. It *serves* clients only after its view entry is committed
//!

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
pub mod walls;
pub mod wire;

pub use lockstep_chat::types::{packed, page};
