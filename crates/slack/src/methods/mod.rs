//! Slack's Web API at `/api/METHOD`, for programs that were written for Slack: bots, senders of alerts, build servers.
//! They only need another URL.
//!
//! Each method uses the operations and queries of our own API, so no rule is written twice.
//! Unlike in `/v1`, a post never creates a public channel, and the gateway retries an aborted write with a new key.
//! The format differs, too:
//!
//! - `parameters` come in the query, as a form, as JSON or as multipart/form-data.
//! - Errors are HTTP 200 with `"ok": false` and one of Slack's codes (`refused`). The rate limit gives 429.
//! - Channels and users have ids (`lockstep_chat::slack`).
//!
//! A bot's token gets Slack's exact formats. For the token of any other account, mentions and links stay as typed,
//! `bot_id` is shown only to itself, `markdown_text` is stored as sent, and email addresses are hidden. Such a token
//! sees no subtypes `file_share`, `thread_broadcast` and `bot_message`, and all users count as members of public
//! channels. It also gets `app_mention` for a mention in a direct message, and `group_joined` for a new direct message.
//! Without accounts, the token `open` stands for `anonymous`.
//!
//! A request may have about 5,000 JSON objects, and extras of more than about 1,500 objects are left out. A text gets
//! up to 32 KiB of mention ids. A repeated `client_msg_id` with another text gets `duplicate_message_not_found`.
//!
//! A block of a type that Slack does not have is dropped, a bot's `markdown` block becomes a `section` (except in
//! attachments and views), and missing `block_id`s and `action_id`s are generated. A bot gets `msg_blocks_too_long` if
//! the limit of 32 KiB would remove its controls. People also see `text` if it mentions somebody whom the blocks do
//! not.
//!
//! `conversations.invite` also makes the caller a member. `reminders.add` takes seconds: up to 86,400 from now, and
//! otherwise since 1970. `search.messages` has a `warning` if it stops early, and `in:` takes no title of a private
//! channel. A user without a time zone has UTC, and a status's emoji becomes a part of its text.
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
