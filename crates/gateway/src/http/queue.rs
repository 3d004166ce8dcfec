//! A queue whose limit is in bytes. A limit in items would let a few large items take much memory.
//!
//! An empty channel of tokio keeps room for 32 items or more, and this one keeps none.

use futures_channel::mpsc;
use futures_util::StreamExt;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The bytes that each item counts in addition to its content, so that empty items fill the queue, too.
const ITEM_BYTES: usize = 64;

/// The receiver is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Closed;

pub struct Sender<T> {
    items: mpsc::UnboundedSender<(T, OwnedSemaphorePermit)>,
    space: Arc<Semaphore>,
    bytes_max: u32,
}

pub struct Receiver<T>(mpsc::UnboundedReceiver<(T, OwnedSemaphorePermit)>);

/// A queue that holds `bytes_max`, or one larger item.
pub fn channel<T>(bytes_max: u32) -> (Sender<T>, Receiver<T>) {
    let (items, receiver) = mpsc::unbounded();
    (Sender { items, space: Arc::new(Semaphore::new(bytes_max as usize)), bytes_max }, Receiver(receiver))
}

impl<T> Sender<T> {
    /// Waits until there is room for an item of this size.
    pub async fn send(&self, item: T, bytes: usize) -> Result<(), Closed> {
        let bytes = u32::try_from(bytes + ITEM_BYTES).unwrap_or(u32::MAX).min(self.bytes_max);
        let space = self.space.clone().acquire_many_owned(bytes).await.map_err(|_| Closed)?;
        self.items.unbounded_send((item, space)).map_err(|_| Closed)
    }
}

impl<T> Receiver<T> {
    /// None after all senders are gone.
    pub async fn recv(&mut self) -> Option<T> {
        self.0.next().await.map(|(item, _space)| item)
    }
}
