//! Proves who sends a request: passwords, the secrets that the cluster issues, and the trust in proxies and websites.
//!
//! Not here: what a caller may do (`lockstep_chat::access`), and how much (`limits`).

pub mod mail_keys;
pub mod origins;
pub mod passwords;
pub mod proxies;
pub mod secrets;
pub mod tickets;
pub mod token_cipher;
