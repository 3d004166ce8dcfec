//! The operations on messages.

mod edit;
mod post;
mod remove_file;
mod rich_post;

pub use edit::*;
pub use post::*;
pub use remove_file::*;
pub use rich_post::*;
