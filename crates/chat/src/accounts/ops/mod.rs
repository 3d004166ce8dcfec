//! The operations on accounts.

mod attribute;
mod record_act;
mod user;

pub use attribute::*;
pub use record_act::*;
pub use user::*;
