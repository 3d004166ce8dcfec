//! A gateway's part in calls. `docs/internals/calls.md` has the design.
//!
//! | module | job |
//! | --- | --- |
//! | [`entry`] | passes a page's offer to the call's server, and replaces a server that is gone |
//! | `roll_call` | asks which gateways can carry calls |
//! | [`host`] | answers these requests, and keeps the media process in step with the log |
//! | `seats` | decides who may stay, and what the log must learn |
//! | `waits` | the people and the rings that a call waits for |
//! | `child` | the media process |
//! | [`addresses`] | where browsers reach it |

pub mod addresses;
mod child;
pub mod entry;
pub mod host;
mod roll_call;
mod seats;
mod waits;

pub use roll_call::servers;
