//! Lockstep's own API, over HTTP and over WebSockets ([`v1`]), and the API for a company's directory ([`scim`]).
//!
//! Not here: the port, callers, limits and events (`lockstep_gateway`).

pub mod scim;
pub mod v1;
