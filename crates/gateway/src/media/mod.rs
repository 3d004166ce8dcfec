//! A gateway's part in calls. `docs/internals/calls.md` has the design.
//!
//! | module | job |
//! | --- | --- |
//! | [`entry`] | passes a page's offer to the call's server, and replaces a server that is gone |
//! | `attendance` | asks which gateways can carry calls |
//! | [`host`] | answers these requests, and keeps the media process in step with the log |
//! | `seats` | decides who may stay, and what the log must learn |
//! | `waits` | the people and the rings that a call waits for |
//! | `one_seat` | keeps a person on one device, across gateways |
//! | `hand_over` | moves the calls of a gateway that stops |
//! | `child` | the media process |
//! | [`addresses`] | where browsers reach it |
//! | [`web_port`] | names the client port in an answer |

pub mod addresses;
mod attendance;
mod child;
pub mod entry;
mod hand_over;
pub mod host;
mod one_seat;
mod seats;
mod waits;
pub mod web_port;

pub use attendance::servers;
