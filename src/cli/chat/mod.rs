//! Commands for people who chat. They use the client API of a gateway.

pub mod alert;
pub mod api;
pub mod channels;
pub mod conversations;
pub mod edit;
pub mod history;
pub mod inbox;
mod message_lines;
pub mod move_thread;
pub mod post;
pub mod react;
pub mod replies;
pub mod search;
pub mod star;
pub mod stars;
pub mod tail;
