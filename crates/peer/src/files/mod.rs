//! Transfers the contents of files between processes, and keeps a data node's copies intact.
//!
//! Each process has one WebSocket for files to each data node, called a *pipe*. A joiner takes the snapshot first and
//! the files afterwards, because the snapshot has their manifests. It fetches up to eight chunks at a time, each from
//! the replica with the fewest open requests.
//!
//! Every read checks the hashes, and a daily *scrub* reads all copies at 4 MiB/s. A damaged copy becomes a draft again,
//! so a repair fetches only the wrong chunks, and the good ones stay readable. While a backup reads a node's snapshot,
//! that node deletes no copy.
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
