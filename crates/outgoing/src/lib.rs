//! Sends one request, push or mail to a server outside the cluster, and says why that failed.
//!
//! Not here: what is sent, and retries (`lockstep_api::jobs`).

pub mod acme;
mod addresses;
mod fault;
pub mod http;
pub mod mail;
pub mod openid;
pub mod options;
pub mod push;

pub use fault::{Fault, Next, Step};
