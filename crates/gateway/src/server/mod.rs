//! Serves the client port.

mod admission;
pub mod dispatch;
pub mod listener;
pub mod waiting;
