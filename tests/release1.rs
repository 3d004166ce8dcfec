//! Checks the current program against the peer messages and client answers of release 1.
//!
//! Release 1 wrote the files in `tests/release1`; `README.md` there explains them. Its log and its data directory are
//! tested in `protocol/tests/release1.rs` and `actors/tests/release1.rs`.

#[allow(dead_code, reason = "the modules of tests/cluster serve several crates, and none needs all of each")]
mod release1 {
    #[path = "../cluster/gate.rs"]
    pub mod gate;
    #[path = "../cluster/harness.rs"]
    pub mod harness;
    #[path = "../cluster/http.rs"]
    pub mod http;
    #[path = "../cluster/load.rs"]
    pub mod load;
    #[path = "../upgrade/process.rs"]
    pub mod process;
    #[path = "../cluster/view.rs"]
    pub mod view;

    mod api;
    mod exchange;
    mod scripted;
    mod variants;
    mod wire;
}
