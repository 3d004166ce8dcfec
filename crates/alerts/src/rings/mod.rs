//! Brings the rings that the store owes to people's devices, and stops them there.
//!
//! A ring stays owed until each way has sent it or given up. So a takeover can ring twice, but loses no ring.
//!
//! In reading order: `situation`, `token`, `words`, `pacer`. Then `ways` sends once, `lane` retries, `person` serves all
//! ways of one person, and `job` finds the people.
//!
//! Not here: the ntfy server that is built in (`ntfy`), and the open page (`v1::rings`). Both need no lease.

mod job;
mod lane;
pub(crate) mod ntfy_format;
pub(crate) mod pacer;
mod person;
mod pushover;
mod quota;
pub(crate) mod situation;
pub(crate) mod token;
mod ways;
pub(crate) mod words;

pub use job::RingsJob;

#[cfg(test)]
pub(crate) mod tests;
