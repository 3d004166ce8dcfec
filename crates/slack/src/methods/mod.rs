//! Slack's Web API at `/api/METHOD`, for programs that were written for Slack: bots, senders of alerts, build servers.
//! They only need another address.
//!
//! Each method uses the operations and queries of our own API, so no rule is written twice.
//! Unlike in `/v1`, a post never creates a public channel, and the gateway retries an aborted write with a new key.
//! The format differs, too:
//!
//! - `parameters` come in the query, as a form, as JSON or as multipart/form-data.
//! - Errors are HTTP 200 with `"ok": false` and one of Slack's codes (`refused`). The rate limit gives 429.
//! - Channels and users have ids (`lockstep_chat::slack`).
//!
//! Reading order: `request` (one request), `table` (all methods), then a file for each group of methods.
//! `destination` finds the channel of a post, and `lockstep_parse::slack` reads its content.
//! Sockets and apps get `events`. `json` renders records, and `view` adds the forms that bots expect.

pub mod assistant;
pub(crate) mod chat;
mod conversations;
pub(crate) mod destination;
pub(crate) mod envelopes;
pub mod events;
mod files;
mod groups;
mod history;
pub mod json;
mod later;
pub(crate) mod links;
mod marks;
mod members;
pub mod parameters;
mod profile;
pub mod refused;
pub(crate) mod request;
mod search;
mod stream;
pub(crate) mod table;
pub mod upload;
mod users;
pub mod view;

/// The id of the only team.
pub const TEAM: &str = lockstep_chat::slack::TEAM;
/// For a team that has chosen no name.
const TEAM_NAME: &str = "Lockstep";
pub(crate) const TEAM_DOMAIN: &str = "lockstep";
/// The app's id for a token that belongs to no app.
pub(crate) const DEFAULT_APP_ID: &str = "ALOCKSTEP";
const SECOND_US: u64 = 1_000_000;
