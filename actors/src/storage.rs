//! The actor `Storage`: takes the requests of all other actors for the log, the store and the vote.
//!
//! It receives [`Ask`], and passes the requests in order to the storage thread (`storage/thread.rs`). Disk operations
//! block, so they need a thread of their own. That thread sends the results to the actors that asked. Queries go to
//! another thread (`storage/queries.rs`).
//!
//! The actor first lets the outbox send the messages of the same step. A woken storage thread often takes the core of
//! the thread that woke it. Votes and commits would then wait for this node's disk, although the other nodes could work.
//!
//! Not here: the format on disk (`lockstep_protocol::storage`), and the embedded engine (`engine.rs`).

mod eraser;
pub mod guard;
mod indexer;
mod queries;
mod thread;
mod walks;

pub use eraser::EraseFailure;
pub(crate) use eraser::Eraser;
pub use lockstep_index::{FOLDER as INDEX_FOLDER, IndexSize};
pub(crate) use thread::start_opened_by;
pub use thread::{Freeze, OnEvents, OnFailure, StorageHandle, start, start_with_faults};

use crate::runtime::executor::AskStorage;
use crate::runtime::queue_again;
use actix::{Actor, ActorFutureExt, AsyncContext, Context, Handler, Message, WrapFuture};
use actix_rt::ArbiterHandle;
use lockstep_protocol::storage::StorageRequest;

/// A lane of the outbox yields once before it sends, and may be woken after this actor.
const YIELDS: usize = 2;

/// The memory and the disk space that a node may take beside its data. The default takes none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Budgets {
    pub search_memory_bytes: u64,
    pub reserve_bytes: u64,
}

pub struct Storage {
    to_thread: Box<dyn Fn(StorageRequest) + Send>,
    waiting: Vec<StorageRequest>,
}

#[derive(Message, Debug)]
#[rtype(result = "()")]
pub struct Ask(pub StorageRequest);

impl Storage {
    /// Starts the actor on the thread that sends votes and commits. Requests are lost once this thread has ended.
    pub(crate) fn start_on(work: &ArbiterHandle, to_thread: impl Fn(StorageRequest) + Send + 'static) -> AskStorage {
        let address = Self::start_in_arbiter(work, |_| Self { to_thread: Box::new(to_thread), waiting: Vec::new() });
        #[allow(clippy::disallowed_methods, reason = "a machine would wait for ever for the result of a lost request")]
        Box::new(move |request| address.do_send(Ask(request)))
    }

    fn pass_on(&mut self) {
        self.waiting.drain(..).for_each(&self.to_thread);
    }
}

impl Actor for Storage {
    type Context = Context<Self>;
}

impl Handler<Ask> for Storage {
    type Result = ();

    fn handle(&mut self, Ask(request): Ask, ctx: &mut Self::Context) {
        if self.waiting.is_empty() {
            ctx.spawn(let_outbox_send().into_actor(self).map(|(), storage, _| storage.pass_on()));
        }
        self.waiting.push(request);
    }
}

async fn let_outbox_send() {
    for _ in 0..YIELDS {
        queue_again().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use actix_rt::Arbiter;
    use lockstep_protocol::ids::SessionId;
    use tokio::sync::mpsc;

    #[actix_rt::test]
    async fn requests_arrive_in_order_after_the_peer_messages_of_their_step() {
        let (record, mut recorded) = mpsc::unbounded_channel();
        let storage = record.clone();
        let ask = Storage::start_on(&Arbiter::current(), move |request| {
            storage.send(Some(request)).expect("the test listens")
        });
        let unpin = |session| StorageRequest::Unpin { session: SessionId(session) };
        ask(unpin(0));
        assert_eq!(recorded.recv().await, Some(Some(unpin(0))), "the actor runs");
        actix_rt::spawn(async move {
            ask(unpin(1));
            // A lane, which is woken after the actor.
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
