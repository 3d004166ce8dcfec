//! Slack's format of a message, which its API, its webhooks and its exports share.
//!
//! `content` splits a post into a text and extras. `plain` turns blocks and attachments into text.

pub mod archive;
pub mod blocks;
pub mod content;
pub mod markdown;
pub mod parameters;
pub mod plain;

/// Why Slack would refuse an input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejected {
    /// Slack's code.
    pub code: &'static str,
    /// The reason, for people.
    pub detail: String,
}

impl Rejected {
    fn because(code: &'static str, detail: impl Into<String>) -> Self {
        Self { code, detail: detail.into() }
    }
}
