//! The client port of a gateway: the API, version 1, over HTTP and over web sockets.
//!
//! An open cluster believes the name that a caller claims. A closed cluster requires a proof, such as a token.
//! `Proof::Claimed` means no proof. With `Proof::Gateway`, the gateway vouches for the user, for example after a
//! password check. `Proof::Operator` stands for a caller who knows the cluster's secret.
//!
//! Each module imports only modules below it:
//!
//! | module | job |
//! | --- | --- |
//! | [`server`] | the port, and the way of an HTTP request |
//! | [`v1`] | the calls, one file for each feature, and their list |
//! | [`jobs`] | work without a request |
//! | [`call`] | the trait of a call, routes, and the OpenAPI document |
//! | [`media`] | the server of calls, and the way to it |
//! | [`http`] | the caller, cookies and body of a request |
//! | [`state`] | the state that all requests share |
//! | [`upkeep`] | the team's settings, its backups, its machines and their problems |
//! | [`outgoing`] | the settings and keys for pushes and mails |
//! | [`languages`] | the texts of pushes and mails in each language |
//! | [`provisioning`] | people and groups from SCIM, LDAP and the provider's claim |
//! | [`events`] | the feed, and its subscribers |
//! | [`signals`] | presence and typing, which are never stored |
//! | [`service`] | typed reads and writes |
//! | [`auth`] | passwords, secrets, origins and proxies |
//! | [`limits`] | all limits of clients |
//! | [`json`] | the JSON that answers and events share |
//! | [`parse`] | texts and bytes as values |
//! | [`error`] | errors and their codes |

pub mod auth;
pub mod call;
pub mod error;
pub mod events;
pub mod http;
pub mod jobs;
pub mod json;
pub mod languages;
pub mod limits;
pub mod media;
pub mod outgoing;
pub mod parse;
pub mod provisioning;
pub mod server;
pub mod service;
pub mod signals;
pub mod state;
pub mod upkeep;
pub mod v1;
