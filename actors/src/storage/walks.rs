//! Answers queries over all channels on a separate thread, one at a time.
//!
//! With thousands of channels, these queries would delay votes on the storage thread. Each query reads a snapshot that
//! was taken at its turn in the storage's queue.

use super::{FailureReporter, OnEvents};
use crate::engine::threads::Background;
use crate::engine::{Engine, Frozen};
use lockstep_protocol::ids::{Index, RequestId};
use lockstep_protocol::operation::Query;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest};
use lockstep_protocol::store;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

struct Walk {
    request: RequestId,
    query: Query,
    frozen: Frozen,
    /// The last entry in the snapshot.
    index: Index,
}

/// Dropping this stops the thread.
pub struct Walks {
    thread: Background<Walk>,
    is_stopped: Arc<AtomicBool>,
}

impl Walks {
    pub fn start(on_events: Arc<OnEvents>, failure: FailureReporter) -> Result<Self, TableError> {
        let is_stopped = Arc::new(AtomicBool::new(false));
        let stop = is_stopped.clone();
        let thread = Background::start("walks", move |waiting| {
            for Walk { request, query, frozen, index } in waiting.iter().take_while(|_| !stop.load(Ordering::Relaxed)) {
                match store::query(&frozen, &query) {
                    Ok(found) => on_events(vec![StorageEvent::Queried { request, found, index }]),
                    Err(error) => return failure.report(error),
                }
            }
        })?;
        Ok(Self { thread, is_stopped })
    }

    /// Queues the queries, each with a snapshot of the current store.
    pub fn answer(&self, requests: Vec<StorageRequest>, storage: &mut Storage<Engine>) {
        assert!(storage.is_whole(), "queries read only a complete store");
        for request in requests {
            let StorageRequest::Query { request, query } = request else { continue };
            let (index, _) = storage.applied();
            self.thread.send(Walk { request, query, frozen: storage.kv_mut().freeze(), index });
        }
    }
}

impl Drop for Walks {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::Relaxed);
    }
}
