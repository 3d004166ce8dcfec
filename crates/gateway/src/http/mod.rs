//! Reads HTTP requests: their caller, cookies, host and body, and the frames of a web socket.

pub mod body;
pub mod byte_range;
pub mod caller;
pub mod cookies;
pub mod file_body;
pub mod form_file;
pub mod gzip;
pub mod hosts;
pub mod metered;
pub mod posted;
pub mod queue;
pub mod websocket;
