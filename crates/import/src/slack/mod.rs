//! Reads Slack's export archive. `lockstep_slack::archive` describes its files.
//!
//! - An unreadable list, such as `users.json`, stops the import before its first write. The report counts only the
//!   edits and reactions that were written.
//! - Nobody gets the username `operator`, and the import does not set an account's kind. `--user` also accepts an id
//!   such as `U0123ABCD`.
//! - Imported messages get new ids, so they follow all earlier messages of the channel. They count as read up to a
//!   member's first unread message that was written in Lockstep.
//! - The links in a topic or purpose of more than 250 characters become bookmarks.
//! - File contents are also taken from archives to which slackdump or slack-advanced-exporter has added them. The
//!   secret tokens of file links are never stored.
//!
//! Reading order: `root` (finds the export), `survey`, `people` and `channels` (the lists), [`walk`] (all day files),
//! `message` and `markup` (one record), [`remote`] (linked files).

mod channels;
mod markup;
mod message;
mod people;
pub mod remote;
mod root;
mod survey;
pub mod walk;

use lockstep_parse::slack::archive::{OURS, UPLOADS, text};

/// The strings of a list.
fn strings(list: &serde_json::Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(serde_json::Value::as_str)
}
