//! Serves the client port.

pub mod dispatch;
pub mod listener;
pub mod waiting;
