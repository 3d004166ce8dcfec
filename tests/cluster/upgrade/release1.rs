//! Checks the current program against the client answers of release 1. `pinned.rs` compares them.

mod api;
mod scripted;
