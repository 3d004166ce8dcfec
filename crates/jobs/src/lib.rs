//! Work that a gateway does without a request. Each public module has one `lockstep_gateway::job::Job`.
//!
//! The jobs for pushes and emails share their design, which `notifications/mod.rs` explains.

pub mod access_record;
pub mod backup;
pub mod bucket;
pub mod certificate;
pub mod devices;
pub mod dns;
pub mod ldap;
pub mod mail;
mod notifications;
mod pace;
pub mod ping;
pub mod posts;
pub mod problems;
pub mod proxy;
pub mod push;
mod quiet;
pub mod retention;
mod retries;
pub mod risks;
pub mod settings;
pub mod single_sign_on;
pub mod timers;
