//! Slack's export archive. An archive has lists, such as `users.json` and `channels.json`, and a folder for each
//! conversation. A folder has day files, such as `2024-01-02.json`. Lists and day files are JSON arrays, whose elements
//! are called records.
//!
//! Not here: its export (`lockstep_slack::archive`), and its import (`lockstep_import::slack`).

/// The lists of public channels, private channels, group conversations and direct conversations.
pub const LISTS: [&str; 4] = ["channels.json", "groups.json", "mpims.json", "dms.json"];
/// The key of our own fields in a record. Other readers ignore it.
pub const OURS: &str = "lockstep";
/// The folder with the contents of files, as slack-advanced-exporter writes it and Mattermost reads it.
pub const UPLOADS: &str = "__uploads";

/// A string field. Any field of an archive may be missing or null, and is empty then.
pub fn text<'v>(value: &'v serde_json::Value, name: &str) -> &'v str {
    value[name].as_str().unwrap_or_default()
}
