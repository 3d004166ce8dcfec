//! The steps that several client protocols and jobs share.

pub mod account_notices;
pub mod bot_words;
pub mod conversations;
pub mod logins;
pub mod messages;
pub mod passwords;
pub mod refused_webhooks;
pub mod scheduled;
pub mod search;
pub mod tokens;
