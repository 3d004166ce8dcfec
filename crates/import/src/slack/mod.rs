//! Reads Slack's export archive. `lockstep_slack::archive` describes its files.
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
