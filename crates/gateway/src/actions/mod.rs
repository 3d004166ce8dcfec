//! The steps of handlers that several client protocols share.

pub mod conversations;
pub mod logins;
pub mod messages;
pub mod passwords;
pub mod search;
pub mod tokens;
