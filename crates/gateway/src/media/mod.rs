//! A gateway's part in calls. `docs/internals/calls.md` has the design.
//!
//! | module | job |
//! | --- | --- |
//! | [`entry`] | passes a page's offer to the call's server, and replaces a server that is gone |
//! | `attendance` | asks which gateways can carry calls |
//! | [`host`] | answers these requests, and keeps the media process in step with the log |
//! | `seats` | decides which participants may stay in a call, and which changes to write to the log |
//! | `waits` | tracks the absent participants and the unanswered rings that a call waits for |
//! | `one_seat` | keeps a person on one device, across gateways |
//! | `hand_over` | moves the calls of a gateway that stops |
//! | `child` | runs the media process |
//! | [`addresses`] | the addresses at which browsers reach the media process |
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
