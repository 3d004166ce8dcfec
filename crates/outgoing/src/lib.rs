//! Sends one request, push, mail or object to a server outside the cluster, and says why that failed.
//!
//! Not here: what is sent, and retries (`lockstep_jobs`).

pub mod acme;
mod addresses;
pub mod bucket;
mod error;
pub mod http;
pub mod ldap;
pub mod mail;
pub mod openid;
pub mod options;
pub mod own_program;
pub mod preview;
pub mod push;
mod secret;
pub mod turn;

pub use addresses::is_loopback;
pub use error::{Next, OutgoingError, Step};
pub use secret::Secret;
