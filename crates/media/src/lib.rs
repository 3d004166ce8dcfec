//! The media process is a selective forwarding unit (SFU) for the sound and the video of calls.
//! `docs/internals/calls.md` has the design.
//!
//! | module | job |
//! | --- | --- |
//! | [`process`] | the loop that connects the port, the gateway and the server |
//! | `port` | the UDP and TCP sockets |
//! | `server` | all sessions, and the addresses that have proven one. From here on, no module does I/O or reads a clock |
//! | `call` | the people of one call, and what each of them gets |
//! | `member` | one person in a call: their page's state, their sources and their slots |
//! | `peer` | the WebRTC connection of one person |
//! | `voices`, `loudness`, `video`, `cameras`, `budget` | choose the sources for a receiver's slots |
//! | `clock`, `pairing` | let a browser align a voice with its camera |
//! | `slot` | renumbers the packets of changing sources |
//! | [`signalling`], [`control`] | the messages of the page, and those of the gateway |
//! | `crypto` | the ciphers for the WebRTC library |
//!
//! Not here: rights, and the choice of a call's server (`lockstep_gateway::media`).

mod budget;
mod call;
mod cameras;
#[cfg(any(test, feature = "client"))]
pub mod client;
mod clock;
pub mod control;
mod crypto;
mod loudness;
mod member;
mod pairing;
mod peer;
mod port;
pub mod process;
mod server;
pub mod signalling;
mod slot;
#[cfg(test)]
mod tests;
mod video;
mod voices;
