//! The calls of the API, version 1.

pub mod accounts;
pub mod calls;
pub mod conversations;
pub mod files;
pub mod session;
pub mod socket;
