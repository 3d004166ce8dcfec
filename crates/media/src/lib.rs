//! The media process: forwards the sound and the pictures of calls. `docs/internals/calls.md` has the design.
//!
//! | module | job |
//! | --- | --- |
//! | [`process`] | the loop that connects the port, the gateway and the server |
//! | `port` | the UDP and TCP sockets |
//! | `server` | all sessions, and the addresses that have proven one. From here on, no module does I/O or reads a clock |
//! | `room` | the people of one call, and what each of them gets |
//! | `member` | one person in a call: their wishes, their sources and their slots |
//! | `peer` | the WebRTC connection of one person |
//! | `voices`, `pictures`, `budget` | choose the sources for a receiver's slots |
//! | `slot` | renumbers the packets of changing sources |
//! | [`talk`], [`orders`] | the messages of the page, and those of the gateway |
//! | `crypto` | the ciphers for the WebRTC library |
//!
//! Not here: rights, and the choice of a call's server (`lockstep_gateway::media`).

mod budget;
#[cfg(any(test, feature = "client"))]
pub mod client;
mod crypto;
mod member;
pub mod orders;
mod peer;
mod pictures;
mod port;
pub mod process;
mod room;
mod server;
mod slot;
pub mod talk;
#[cfg(test)]
mod tests;
mod voices;
