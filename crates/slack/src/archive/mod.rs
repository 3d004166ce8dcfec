//! Writes an export in Slack's format. `lockstep_parse::slack::archive` describes that format.

pub mod content;
pub mod writer;
