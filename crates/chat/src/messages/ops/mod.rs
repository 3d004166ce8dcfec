//! The operations on messages.

mod edit;
mod post;
mod rich_post;

pub use edit::*;
pub use post::*;
pub use rich_post::*;
