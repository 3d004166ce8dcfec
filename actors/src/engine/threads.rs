//! The background threads of the storage.

use lockstep_protocol::storage::kv::TableError;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{Builder, JoinHandle};

pub fn spawn(name: &str, run: impl FnOnce() + Send + 'static) -> Result<JoinHandle<()>, TableError> {
    let failed = |error| TableError::Engine(format!("cannot start the thread `{name}`: {error}"));
    Builder::new().name(name.into()).spawn(run).map_err(failed)
}

/// A thread with a queue. Dropping this closes the queue, and waits for the thread to end.
pub struct Background<T>(Option<(Sender<T>, JoinHandle<()>)>);

impl<T: Send + 'static> Background<T> {
    pub fn start(name: &str, run: impl FnOnce(Receiver<T>) + Send + 'static) -> Result<Self, TableError> {
        let (queue, waiting) = channel();
        Ok(Self(Some((queue, spawn(name, || run(waiting))?))))
    }

    pub fn send(&self, job: T) {
        if let Some((queue, _)) = &self.0 {
            let _ = queue.send(job); // Fails only after an error that ends the node.
        }
    }
}

impl<T> Drop for Background<T> {
    fn drop(&mut self) {
        if let Some((queue, thread)) = self.0.take() {
            drop(queue);
            let _ = thread.join(); // A panic has aborted the process already.
        }
    }
}
