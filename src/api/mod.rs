//! The client port: the HTTP API, version 1.
//!
//! An open cluster believes the name that a caller claims. A closed cluster requires a proof, such as a token.
//! `Proof::Claimed` means no proof. With `Proof::Gateway`, the gateway vouches for the user, for example after a
//! password check. `Proof::Operator` stands for a caller who knows the cluster's secret.
//!
//! In reading order:
//!
//! - Calls: [`routes`] (the table of all calls), [`calls`] (also for web sockets), [`service`] (typed reads and
//!   writes), [`pages`] (one read for many equal requests), [`positions`] (how far users have read).
//! - Request parsing: [`names`], [`query`], [`search_terms`], [`instants`].
//! - Answers: [`json`], [`cluster_json`], [`change_json`], [`plain_json`], [`error`].
//! - HTTP: [`v1`] (the handler), [`limits`], [`rates`], [`body`], [`json_size`], [`media_type`], [`plain_bytes`] and [`posted`] (from
//!   bytes to a post's text), [`origins`] and [`hosts`] (other websites), [`proxies`], [`caller`] (authentication),
//!   [`cookies`], [`ignored`], [`listener`] (the port).
//! - Users: [`accounts`] (users, tokens), [`audit`], [`conversations`] (private ones, and members), [`session`]
//!   (sign-in), [`tokens`] (their cache, and the end of sessions), [`passwords`], [`tries`] (pauses after wrong ones).
//! - Slack's Web API and webhooks: [`slack`].
//! - Events: [`events`] (the feed and the streams), [`socket`] (a web socket, for requests too), [`websocket`] (its
//!   frames), [`queue`].
//! - The web page: [`web`].
//! - Others: `files` (uploads and downloads), `images`, [`post_options`] (the fields beside a post's text), [`retention`]
//!   (expired messages), [`hex`].

pub mod accounts;
pub mod audit;
pub mod body;
pub mod caller;
pub mod calls;
pub mod change_json;
pub mod cluster_json;
pub mod conversations;
pub mod cookies;
pub mod error;
pub mod events;
pub(crate) mod files;
pub mod hex;
pub mod hosts;
pub mod ignored;
mod images;
pub mod instants;
pub mod json;
pub mod json_size;
pub mod limits;
pub mod listener;
pub mod media_type;
pub mod names;
pub mod origins;
pub mod pages;
pub mod passwords;
pub mod plain_bytes;
pub mod plain_json;
pub mod positions;
pub mod post_options;
pub mod posted;
pub mod proxies;
pub mod query;
pub mod queue;
pub mod rates;
pub mod retention;
pub mod routes;
pub mod search_terms;
pub mod service;
pub mod session;
pub mod slack;
pub mod socket;
pub mod tokens;
pub mod tries;
pub mod v1;
pub mod web;
pub mod websocket;
