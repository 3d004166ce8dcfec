//! All limits that protect a gateway, and its other clients, from one client.
//!
//! [`table`] lists the limits with their amounts, and [`key`] says what a client is. Each limit over time is a leaky
//! bucket (`buckets.rs`), and each limit on work under way is a semaphore or a counter. `map.rs` forgets idle clients.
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
