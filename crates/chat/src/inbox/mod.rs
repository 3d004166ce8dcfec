//! The inbox: the messages that are meant for a user, until the user has seen or dismissed them (S7).
//!
//! A post to 10,000 members must not write 10,000 records, so no record says that a message is new. The store keeps
//! causes, such as mentions, and read positions. Each read derives the inbox from them:
//!
//! 1. A post, an edit or a removal records its mentions (`arrivals.rs`, `mentions.rs`). The primary parses the text and
//!    logs whom it mentions, so replicas with another parser still store the same bytes.
//! 2. A user's own writes store positions, notification levels, followed threads and marks (`ops.rs`).
//! 3. A read lists the conversations that may have items (`candidates.rs`), and then the ids behind the user's
//!    positions (`sources.rs`). Only `rules.rs` decides which of these are new.
//!
//! # Beyond positions
//!
//! "Done" is a record for one message. A mention that an edit adds also gets a record that no position covers, because
//! a position can arrive seconds late, when the user has seen only the earlier text. Unfollowing and muting store their
//! times, so that dismissed items stay away when a position moves back.
//!
//! `@channel` and the level "all messages" cover only what the channel shows. A reply that stays in its thread reaches
//! the followers and the people whom it names, because other members have no position in the thread that could clear
//! the item. The level "all messages and replies" therefore follows each thread at its next reply. That costs every
//! reply two lookups for each such member, so a channel has at most 200 of them.
//!
//! # Limits and tests
//!
//! The constants in `sources.rs` bound the work of a read. A page that reaches one ends early, and its cursor
//! continues. A read examines the first 10,000 visible public channels with mentions of the user, and as many pairs of
//! a group and a channel. Beyond these, it lists only the user's own conversations.
//!
//! The simulator compares every inbox with a model that has no index (`crates/sim/src/oracle/inbox.rs`). It does not
//! cover imports. To compare long histories after every entry, run
//! `cargo test --workspace --lib s7_the -- --include-ignored`.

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
