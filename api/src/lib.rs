//! The client port: the HTTP API, version 1.
//!
//! An open cluster believes the name that a caller claims. A closed cluster requires a proof, such as a token.
//! `Proof::Claimed` means no proof. With `Proof::Gateway`, the gateway vouches for the user, for example after a
//! password check. `Proof::Operator` stands for a caller who knows the cluster's secret.

pub mod call;
pub mod error;
pub mod events;
pub mod guards;
pub mod http;
pub mod jobs;
pub mod json;
pub mod parse;
pub mod server;
pub mod service;
pub mod slack;
pub mod v1;
