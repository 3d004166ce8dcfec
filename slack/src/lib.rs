//! All that knows Slack's formats. [`archive`] reads and writes Slack's exports.

pub mod archive;
