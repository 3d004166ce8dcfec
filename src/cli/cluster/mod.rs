//! Commands that start, watch and change a cluster.

pub mod abort;
mod compat;
pub mod exposure;
pub mod health;
pub mod init;
pub mod inspector;
pub mod mail;
pub mod members;
pub mod process;
pub mod recover;
pub mod renew;
pub mod retry;
mod rotation;
pub mod second_cluster;
pub mod set;
pub mod shutdown;
pub mod status;
pub mod verify;
pub mod why;
