//! Answers queries over all channels on a separate thread, one at a time.
//!
//! With thousands of channels, these queries would delay votes on the storage thread. Each query reads a snapshot that
//! was taken at its turn in the storage's queue.

use super::{OnEvents, TellOnce};
use crate::engine::{Engine, Frozen};
use lockstep_protocol::ids::{Index, RequestId};
use lockstep_protocol::operation::Query;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest};
use lockstep_protocol::store;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{Builder, JoinHandle};

struct Walk {
    request: RequestId,
    query: Query,
    frozen: Frozen,
    /// The last entry in the snapshot.
    index: Index,
}

/// Dropping this stops the thread.
pub struct Walks {
    walks: Option<Sender<Walk>>,
    is_over: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Walks {
    pub fn start(on_events: Arc<OnEvents>, failure: TellOnce) -> io::Result<Self> {
        let (walks, waiting) = channel();
        let is_over = Arc::new(AtomicBool::new(false));
        let stop = is_over.clone();
        let answer = move || {
            if let Err(error) = answer_all(&waiting, &stop, &on_events) {
                failure.tell(error);
            }
        };
        let thread = Some(Builder::new().name("walks".into()).spawn(answer)?);
        Ok(Self { walks: Some(walks), is_over, thread })
    }

    /// Takes the queries that are answered here out of a group.
    pub fn take_from(requests: &mut Vec<StorageRequest>) -> Vec<StorageRequest> {
        let is_walk =
            |request: &mut StorageRequest| matches!(request, StorageRequest::Query { query, .. } if query.is_walk());
        requests.extract_if(.., is_walk).collect()
    }

    /// Queues the queries, each with a snapshot of the current store.
    pub fn answer(&self, requests: Vec<StorageRequest>, storage: &mut Storage<Engine>) {
        for request in requests {
            let StorageRequest::Query { request, query } = request else { continue };
            let (index, _) = storage.applied();
            let walk = Walk { request, query, frozen: storage.kv_mut().freeze(), index };
            if let Some(walks) = &self.walks {
                let _ = walks.send(walk); // Fails only after an error that ends the node.
            }
        }
    }
}

impl Drop for Walks {
    fn drop(&mut self) {
        self.is_over.store(true, Ordering::Relaxed);
        self.walks = None;
        if let Some(thread) = self.thread.take() {
            let _ = thread.join(); // A panic has aborted the process already.
        }
    }
}

fn answer_all(waiting: &Receiver<Walk>, is_over: &AtomicBool, on_events: &OnEvents) -> Result<(), TableError> {
    for Walk { request, query, frozen, index } in waiting {
        if is_over.load(Ordering::Relaxed) {
            break;
        }
        let found = store::query(&frozen, &query)?;
        on_events(vec![StorageEvent::Queried { request, found, index }]);
    }
    Ok(())
}
