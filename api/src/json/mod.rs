//! The JSON that answers and events share.

pub mod change_json;
pub mod cluster_json;
pub mod messages;
pub mod plain_json;
