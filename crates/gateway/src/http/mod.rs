//! Reads HTTP requests: their caller, cookies, host and body, and the frames of a WebSocket.
//!
//! Repeated and trailing slashes in a path are ignored, but a channel or an id must not be empty. `HEAD` is handled
//! like `GET`. An endpoint without a body accepts only an empty one or `{}`. A JSON key that begins with
//! `$serde_json::private::` is refused with 400. The health checks, `/metrics`, Slack's API and the formats of other
//! vendors ignore unknown input.
//!
//! The endpoints for sessions and for read positions in channels send no `Lockstep-View` or `Lockstep-Index`. A message
//! in the response to a repeated request has its current text.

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
