//! Suspension is the one state for an account or a token that must not act now, but may come back.
//!
//! A suspended account keeps its role, groups, shifts, devices, credentials and scheduled messages. It can do nothing and
//! receives nothing. Only an admin resumes it. A person who stays suspended for a week is removed.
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
