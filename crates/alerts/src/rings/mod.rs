//! Brings the rings that the store owes to people's devices, and stops them there.
//!
//! A ring stays owed until each way has sent it or given up. So a takeover can ring twice, but loses no ring.
//!
//! In reading order: `situation`, `token`, `words`, `pacer`. Then `ways` sends once, `lane` retries, `person` serves all
//! ways of one person, and `job` finds the people.
//!
//! A failed ring is read again and retried every 5 s for 10 minutes, and a stop for one minute. Rights are checked at
//! each read, so a person who has lost the channel gets a stop without the alert's text. If a ring has not reached its
//! server for 10 s, the gateway offers its lease, once for each ring. A server that is down for all gateways therefore
//! repeats the person's other rings once for each gateway.
//!
//! Devices that ring have records of their own, because those for notifications expire with their session. If a browser
//! replaces its push subscription, it rings again only after the next visit.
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
