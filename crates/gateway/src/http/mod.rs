//! Reads HTTP requests: their caller, cookies, host and body, and the frames of a web socket.

pub mod body;
pub mod caller;
pub mod cookies;
pub mod hosts;
pub mod metered;
pub mod queue;
pub mod websocket;
