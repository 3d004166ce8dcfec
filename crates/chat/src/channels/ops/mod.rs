//! The operations on channels and their members.

mod attribute;
mod channel;
mod member;

pub use attribute::*;
pub use channel::*;
pub use member::*;
