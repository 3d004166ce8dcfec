//! A user's unread messages: read positions, mentions, and the list of conversations that shows them.

pub(crate) mod heads;
pub mod ops;
pub mod reads;

#[cfg(test)]
mod tests;
