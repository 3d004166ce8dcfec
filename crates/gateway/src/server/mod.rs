//! Serves the client port.

mod admission;
pub mod dispatch;
mod exposure;
pub mod listener;
pub mod waiting;
