//! The thread that keeps the search index up to date, from snapshots of the store.

use crate::engine::threads::Background;
use crate::engine::{Freezer, Frozen};
use lockstep_chat::Feature;
use lockstep_index::IndexUpdater;
use lockstep_protocol::storage::is_half_installed;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::store;
use std::sync::mpsc::RecvTimeoutError;
use std::time::{Duration, Instant};

fn can_be_indexed(store: &Frozen) -> bool {
    is_half_installed(store) == Ok(false)
        && store::version(store).is_ok_and(|version| Feature::SearchRevisions.is_in(version))
}

/// Dropping the result stops the thread after its current step.
pub fn start(mut updater: IndexUpdater, freezer: Freezer) -> Result<Background<()>, TableError> {
    Background::start("indexer", move |stop| {
        let mut pause = Duration::ZERO;
        while stop.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
            let store = freezer.freeze();
            pause = updater.step(can_be_indexed(&store).then_some(&store), Instant::now());
        }
    })
}
