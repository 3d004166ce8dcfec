//! Moves the bytes of files between processes, and keeps a data node's copies whole. `docs/internals/files.md` has
//! the design.
//!
//! Reading order: `pace` and `pipe` (the connection), [`client`] and `server` (its two ends), [`keeper`] (the work at a
//! data node), `repair` (missing and damaged copies), and `mover` (the files of earlier releases).
//!
//! Not here: the disk (`lockstep_actors::files`), and the steps of an upload (`lockstep_gateway::service::files`).

pub mod client;
pub mod keeper;
mod mover;
mod pace;
mod pipe;
pub mod repair;
pub(crate) mod server;
