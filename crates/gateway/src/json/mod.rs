//! The JSON that responses and events share. The JSON of a single endpoint stands beside that endpoint.

pub mod accounts;
pub mod alerts;
pub mod calls;
pub mod channels;
pub mod emoji;
pub mod inbox;
pub mod messages;
pub mod plain_json;
pub mod polls;
pub mod qr;
pub mod quiet;
mod times;

pub use times::{Id, Instant, instant};
