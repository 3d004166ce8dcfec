//! Slack's formats. [`methods`] has its Web API, its sockets and its webhooks. [`archive`] writes
//! its exports. [`apps`] has commands, interactions and the delivery of events.
//!
//! `apps` builds on `methods`, and `socket` and `routes` build on both.

pub mod apps;
pub mod archive;
mod compat;
pub mod methods;
mod routes;
mod socket;

pub use routes::routes;
