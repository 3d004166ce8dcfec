//! The inbox: the messages that are meant for a user, until the user has seen or dismissed them (S7).
//!
//! No record says that a message is new. `rules.rs` decides that for each read, from positions and choices. So a post
//! costs the same in a channel of any size. `docs/internals/inbox.md` has the design.

pub mod additions;
pub(crate) mod arrivals;
pub(crate) mod candidates;
pub mod choices;
pub(crate) mod follows;
pub(crate) mod group_mentions;
pub(crate) mod keys;
pub mod keywords;
pub(crate) mod marks;
pub mod mentions;
pub(crate) mod moves;
pub mod ops;
pub mod past;
mod places;
pub mod reacted;
pub mod reads;
pub mod reminders;
pub mod rules;
mod senders;
pub(crate) mod sources;
pub mod unread_threads;

#[cfg(test)]
mod later_tests;
#[cfg(test)]
pub(crate) mod tests;
