//! The thread that keeps the search index up to date, from snapshots of the store.

use crate::engine::threads::Background;
use crate::engine::{Freezer, Frozen};
use lockstep_chat::{OldRule, ReadKv};
use lockstep_index::IndexUpdater;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary, Panicked};
use lockstep_protocol::storage::is_half_installed;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::store;
use std::io;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};
use tokio::sync::watch;

fn can_be_indexed(store: &Frozen) -> bool {
    is_half_installed(store) == Ok(false)
        && store::version(store).is_ok_and(|version| !OldRule::NoSearchRevisions.holds_in(version))
}

/// A request to erase deleted messages from the index. It takes the result.
pub type Erase = Sender<io::Result<()>>;

/// Dropping the result stops the thread after its current step. `lags` gets [`IndexUpdater::lags`] after each step.
pub fn start(
    mut updater: IndexUpdater,
    freezer: Freezer,
    lags: watch::Sender<bool>,
) -> Result<Background<Erase>, TableError> {
    Background::start("indexer", move |requests: Receiver<Erase>| {
        crate::priority::lower(); // An index that catches up would otherwise take half of the CPU time from requests.
        let mut pause = Duration::ZERO;
        loop {
            let request = match requests.recv_timeout(pause) {
                Err(RecvTimeoutError::Disconnected) => return,
                request => request.ok(),
            };
            let frozen = freezer.freeze();
            let store = can_be_indexed(&frozen).then_some::<&dyn ReadKv>(&frozen);

            if let Some(reply) = request {
                let erased =
                    PanicBoundary::Index.catch(|| updater.erase(store)).unwrap_or_else(|Panicked| updater.erase(None));
                let _ = reply.send(erased); // The eraser may have stopped.
            }

            let step = || {
                panic_boundaries::plant("index", &());
                let pause = updater.step(store, Instant::now());
                (pause, store.map_or_else(|| is_half_installed(&frozen) == Ok(true), |store| updater.lags(store)))
            };
            let lags_now;
            (pause, lags_now) =
                PanicBoundary::Index.catch(step).unwrap_or_else(|Panicked| (updater.begin_anew(), true));

            lags.send_if_modified(|lagged| std::mem::replace(lagged, lags_now) != lags_now);
        }
    })
}
