//! All that the client protocols and the jobs of a gateway share.
//!
//! Not here: the protocols (`lockstep_api`, `lockstep_slack`, `lockstep_mcp`, `lockstep_alerts`), the jobs (`lockstep_jobs`),
//! and pure parsers (`lockstep_parse`).
//!
//! A cluster without accounts believes the name that a caller claims. A cluster with accounts requires a proof, such as a token.
//! `Proof::Claimed` means no proof. With `Proof::Gateway`, the gateway vouches for the user, for example after a
//! password check. `Proof::Operator` stands for a caller who knows the cluster's secret.
//!
//! Each module imports only modules below it:
//!
//! | module | job |
//! | --- | --- |
//! | [`server`] | the port, and the way of an HTTP request |
//! | [`actions`] | the steps of handlers that several protocols share |
//! | [`compat`] | today's answers from a cluster of the previous version |
//! | [`job`] | the trait of a job, its leases, and the loop that runs it |
//! | [`endpoint`] | the trait of an endpoint, routes, and the OpenAPI document |
//! | [`media`] | the server of calls, and the way to it |
//! | [`http`] | the caller, cookies and body of a request |
//! | [`state`] | the state that all requests share |
//! | [`single_sign_on`] | the provider's client, and the team's rules for its claims |
//! | [`provisioning`] | people and groups from SCIM, LDAP and the provider's claim |
//! | [`maintenance`] | the team's settings, its backups, its machines and their problems |
//! | [`outgoing`] | the settings, keys and formats of pushes and emails |
//! | [`languages`] | the texts of pushes and emails in each language |
//! | [`events`] | the feed, and its subscribers |
//! | [`signals`] | presence and typing, which are never stored |
//! | `audiences` | the subscribers of each topic |
//! | [`service`] | typed reads and writes |
//! | [`auth`] | passwords, secrets, origins and proxies |
//! | [`limits`] | all limits of clients |
//! | [`headers`] | the caller's name and the idempotency key |
//! | [`repeats`] | the occurrences of a repeating reminder |
//! | [`json`] | the JSON that answers and events share |
//! | [`error`] | errors and their codes |

pub mod actions;
mod audiences;
pub mod auth;
pub mod compat;
pub mod endpoint;
pub mod error;
pub mod events;
pub mod headers;
pub mod http;
pub mod job;
pub mod json;
pub mod languages;
pub mod limits;
pub mod maintenance;
pub mod media;
pub mod outgoing;
pub mod provisioning;
pub mod repeats;
pub mod server;
pub mod service;
pub mod signals;
pub mod single_sign_on;
pub mod state;
