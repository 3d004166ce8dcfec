//! Passes requests to the storage thread, in order. First the outbox gets a chance to send the same step's messages.
//!
//! A woken storage thread often takes the core of the thread that woke it. Votes and commits would then wait for this
//! node's disk work, although the other nodes could work meanwhile. Requests of other threads take the same way, so
//! that all requests keep their order.

use crate::executor::AskStorage;
use actix_rt::ArbiterHandle;
use lockstep_protocol::storage::StorageRequest;
use std::future::poll_fn;
use std::task::Poll;
use tokio::sync::mpsc;

/// A lane of the outbox yields once before it sends, and may be woken after the relay.
const YIELDS: usize = 2;

/// Starts the relay on the thread that sends votes and commits. Requests are lost once this thread has ended.
pub(crate) fn start(work: &ArbiterHandle, ask: impl Fn(StorageRequest) + Send + 'static) -> AskStorage {
    let (requests, mut waiting) = mpsc::unbounded_channel();
    work.spawn(async move {
        while let Some(first) = waiting.recv().await {
            for _ in 0..YIELDS {
                queue_again().await;
            }
            ask(first);
            while let Ok(next) = waiting.try_recv() {
                ask(next);
            }
        }
    });
    Box::new(move |request| drop(requests.send(request)))
}

/// Yields to the tasks that are ready. Unlike tokio's `yield_now`, it does not poll the kernel for new events first.
pub fn queue_again() -> impl Future<Output = ()> {
    let mut is_queued = false;
    poll_fn(move |context| {
        if std::mem::replace(&mut is_queued, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use actix_rt::Arbiter;
    use lockstep_protocol::ids::SessionId;

    #[actix_rt::test]
    async fn requests_arrive_in_order_after_the_peer_messages_of_their_step() {
        let (record, mut recorded) = mpsc::unbounded_channel();
        let storage = record.clone();
        let ask = start(&Arbiter::current(), move |request| storage.send(Some(request)).expect("the test listens"));
        let unpin = |session| StorageRequest::Unpin { session: SessionId(session) };
        ask(unpin(0));
        assert_eq!(recorded.recv().await, Some(Some(unpin(0))), "the relay runs");
        actix_rt::spawn(async move {
            ask(unpin(1));
            // A lane, which is woken after the relay.
            actix_rt::spawn(async move {
                queue_again().await;
                record.send(None).expect("the test listens");
            });
            ask(unpin(2));
        });
        for expected in [None, Some(unpin(1)), Some(unpin(2))] {
            assert_eq!(recorded.recv().await, Some(expected));
        }
    }
}
