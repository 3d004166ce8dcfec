//! Suspension is the one state for an account or a token that must not act now, but may come back.
//!
//! A suspended account keeps its role, groups, shifts, devices, credentials and scheduled messages. It can do nothing and
//! receives nothing. Only an admin resumes it. A person who stays suspended for a week is removed.
//!
//! Suspension has these further effects:
//!
//! - The team's join link is revoked. A person whom SCIM has deleted also loses their groups.
//! - A scheduled message that falls due during the suspension is not sent, and becomes a draft.
//! - An escalation step whose people are all suspended pages the admins who can read the on-call team's channel.
//! - Lockstep's bot notifies the admins when a token is suspended because of its creator.
//!
//! A new employee whom the directory first lists as inactive needs no confirmation by an admin, unless the account has
//! been used or has private conversations with anybody but Lockstep's bot. A person who waits for a confirmation after
//! single sign-on leaves the admins' list after a week, until they try again. If an admin decides that this person is a
//! newcomer, the old account's email address is freed.
//!
//! This folder has the admins' operations and their list. The records are in `accounts/suspension.rs`, and the changes
//! of state in `leavers/suspend.rs`. The directory's part is in `provisioning/returns.rs`.
//! `pauses` has the milder state of a person whom single sign-on no longer confirms.

pub mod ops;
pub mod pauses;
pub mod reads;
pub mod theft;

#[cfg(test)]
mod tests;
