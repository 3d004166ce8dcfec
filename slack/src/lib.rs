//! All that knows Slack's formats. [`methods`] has its Web API, its sockets and its webhooks. [`archive`] reads and
//! writes its exports.

pub mod archive;
pub mod methods;
