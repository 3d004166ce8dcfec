//! A thread that notices when the engine's worker has failed.
//!
//! A write blocks while four full memtables, or 30 unmerged tables, wait for the worker. If the worker fails, for
//! example on a full disk, the write never returns. A graceful stop would hang too, so the process must end.

use super::fault::{cause, engine_error};
use super::tables::Tables;
use fjall::{Database, PersistMode};
use lockstep_protocol::storage::kv::TableError;
use std::io;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::Duration;

const INTERVAL: Duration = Duration::from_millis(500);

/// Dropping this stops the thread.
pub(super) struct Watch {
    /// Dropping the sender is the signal to stop.
    stop: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Watch {
    /// `on_failure` is called at most once, on the new thread.
    pub fn start(
        database: Database,
        tables: Tables,
        on_failure: impl FnOnce(TableError) + Send + 'static,
    ) -> io::Result<Self> {
        let (stop, stopped) = channel();
        let watch = move || {
            while stopped.recv_timeout(INTERVAL) == Err(RecvTimeoutError::Timeout) {
                // The engine refuses this after any failure. Otherwise it costs a small write at most, and no flush.
                if let Err(error) = database.persist(PersistMode::Buffer) {
                    return on_failure(cause(engine_error(error), &tables));
                }
            }
        };
        let thread = thread::Builder::new().name("storage-watch".into()).spawn(watch)?;
        Ok(Self { stop: Some(stop), thread: Some(thread) })
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.stop = None;
        if let Some(thread) = self.thread.take() {
            let _ = thread.join(); // A panic has aborted the process already.
        }
    }
}
