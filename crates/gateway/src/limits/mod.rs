//! All limits that protect a gateway, and its other clients, from one client.
//!
//! [`table`] lists the limits with their amounts, and [`key`] says what a client is. Each limit over time is a leaky
//! bucket (`buckets.rs`), and each limit on work under way is a semaphore or a counter. `map.rs` forgets idle clients.
//!
//! # Fairness
//!
//! One user must not starve another, or displace their items. A new queue, list or limit needs one of these rules:
//!
//! - **Fair queuing.** A user has only a few slots in a queue, and further work waits in front of it. Use
//!   `KeyedSemaphore`, as `fair_queues.rs` does. Reads, large writes, file chunks, password hashing, link previews,
//!   notifications and the events of apps work this way.
//! - **A quota.** A user may fill only part of a list. Use `Count` of `lockstep_chat::table::counts` in the store, and
//!   `Quotas` for a rate. Streams, file space, scheduled messages, tokens, drafts, calls and open alerts have quotas.
//! - **Eviction from the largest user.** Use `FairMap`. The late events of apps, the records of encrypted tokens and
//!   unread signals follow this rule.
//! - **Filtering first.** A read drops the items that its reader cannot see before it truncates the list.
//!
//! These rules require accounts, because anybody can claim a new name without them. Each gateway counts for itself.
//!
//! Some things have no quota on purpose. Only the request rate bounds the disk space for messages, channels and
//! idempotency keys, because a new refusal would break programs. Caches and the buffer of events lose nothing, since a
//! displaced item is read again. Used tickets, idempotency keys and the audit log expire only by age. Events arrive in
//! order, so one can wait behind those of another user.
//!
//! Not here: connections (`lockstep_net::acceptor`), and the limits on stored data (`lockstep_chat`).

pub mod arrivals;
mod buckets;
pub mod cpu;
pub(crate) mod event_bytes;
pub mod fair_map;
pub(crate) mod fair_queues;
pub mod key;
pub mod logins;
mod map;
pub mod memory;
pub mod quotas;
pub mod rate;
pub mod read_permits;
mod read_throttle;
pub mod request;
pub mod semaphore;
pub mod slots;
pub mod table;
