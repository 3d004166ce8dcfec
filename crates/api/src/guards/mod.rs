//! The limits and checks that protect a gateway from its clients.

pub mod limits;
pub mod mail_keys;
pub mod memory;
pub mod origins;
pub mod passwords;
pub(crate) mod places;
pub mod proxies;
pub mod quotas;
pub mod rates;
pub mod seals;
pub mod secrets;
pub mod shares;
pub mod tickets;
pub mod tries;
