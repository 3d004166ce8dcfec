//! The media process: a selective forwarding unit (SFU), which forwards the sound and video of calls without decoding
//! them.
//!
//! A gateway starts it as a child process for its first call, and talks to it over standard input and output. A fault
//! in the WebRTC library therefore takes down no voter. Each side gives up on the other after 3 s of silence. The
//! library is `str0m` because, unlike `rtc`, it probes a link for more bandwidth and repairs the layers of a camera.
//!
//! The process is an ICE-lite peer, and sends nothing to an address that has not proven a session's password. Packets
//! from other addresses are dropped without an allocation. At most 64 TCP connections wait for their proof, each for
//! 3 s.
//!
//! # Slots
//!
//! A browser offers a fixed set of streams, so a connection is never renegotiated. It sends a microphone, a camera and
//! a screen, and receives four voices, one screen and eight cameras. The server assigns people to these *slots*. All
//! video is VP8: a camera comes in three sizes, and a screen at two frame rates. A video slot changes its source only
//! at a key frame, and a receiver's losses cause at most one key frame in 2 s. Each audio packet repeats the previous
//! one (RED), except with Firefox, which has only the error correction of Opus.
//!
//! # Bandwidth
//!
//! Each receiver's budget is the library's estimate of its link. Voices come first, then the slow screen, the small
//! cameras, the fast screen and the larger cameras, with recent speakers ahead of the others. Probes use at least
//! 600 kbit/s, and padding fills the link while a video is paused. Otherwise the estimate would sink to the rate of the
//! voices, and stay there.
//!
//! # Lip sync
//!
//! A browser aligns a voice only with a video of the same media stream. Each voice slot therefore shares its stream
//! with one camera slot, and the speaker's camera moves into that slot. The server derives its sender reports from the
//! times of capture, so a camera may arrive up to 2 s after its voice. A shared screen is not aligned.
//!
//! # Modules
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
//! | [`signalling`], [`control`] | the messages of the web app, and those of the gateway |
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
