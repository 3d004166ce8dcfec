//! Slack's protocols. [`methods`] has its Web API. [`webhooks`] takes the posts of programs and code hosts. [`archive`]
//! writes its exports. [`apps`] has commands, interactions and the delivery of events.
//!
//! `webhooks` and `apps` build on `methods`, and `socket` and `routes` build on all three.

pub mod apps;
pub mod archive;
pub mod methods;
mod routes;
mod socket;
pub mod webhooks;

pub use routes::routes;
