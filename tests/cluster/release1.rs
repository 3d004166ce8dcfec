//! Checks the current program against the peer messages and client answers of release 1.
//!
//! Release 1 wrote the files in `tests/release1`; `README.md` there explains them. Its log and its data directory are
//! tested in `protocol/tests/release1.rs` and `actors/tests/release1.rs`.

mod api;
mod exchange;
mod scripted;
mod variants;
mod wire;
