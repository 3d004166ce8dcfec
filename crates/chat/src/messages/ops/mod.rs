//! The replicated writes of messages: posting, editing and deleting them, and removing a file from one.

mod edit;
mod post;
mod remove_file;
mod rich_post;

pub use edit::*;
pub use post::*;
pub use remove_file::*;
pub use rich_post::*;
