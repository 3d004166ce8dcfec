//! Slack's export archive, read for an import and written for an export. An archive has lists, such as `users.json` and
//! `channels.json`, and a folder for each conversation. A folder has day files, such as `2024-01-02.json`. Lists and
//! day files are JSON arrays, whose elements are called records.
//!
//! Reading order: [`files`] (a zip or a folder), [`survey`], [`people`], [`channels`] and [`names`] (the lists),
//! [`walk`] (all day files), [`message`] and [`markup`] (one record), [`report`] (counts and losses), [`writer`]
//! (the export).
//!
//! Not here: the cluster that takes the messages (`cli/import.rs`).

pub mod channels;
pub mod content;
pub mod files;
pub mod markup;
pub mod message;
pub mod names;
pub mod people;
pub mod remote;
pub mod report;
pub mod survey;
pub mod walk;
pub mod writer;

/// The key of our own fields in a record. Other readers ignore it.
const OURS: &str = "lockstep";
/// The folder with the contents of files, as slack-advanced-exporter writes it and Mattermost reads it.
const UPLOADS: &str = "__uploads";

/// A string field. Any field of an archive may be missing or null, and is empty then.
fn text<'v>(value: &'v serde_json::Value, name: &str) -> &'v str {
    value[name].as_str().unwrap_or_default()
}

/// The strings of a list.
fn strings(list: &serde_json::Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(serde_json::Value::as_str)
}
