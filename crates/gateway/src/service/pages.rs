//! Reads a page once for all clients without a proof that ask for it at the same time, as in a cluster without accounts.
//!
//! A request that arrives during a read waits for the next read, because the current one may lack recent commits. The
//! next read begins after all its requests have arrived, so each client sees what it would have seen alone (S2). The
//! usual "single flight" pattern would give the late requests stale data.
//!
//! A slow read delays later requests by 50 ms at most. It is cancelled when all its requests have gone.

use super::BROKEN_PEER;
use crate::error::{ApiError, ServiceError};
use bytes::Bytes;
use lockstep_chat::{Found, Query, TypedRead};
use lockstep_protocol::operation::Receipt;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::collections::HashMap;
use std::marker::PhantomData;
use std::mem::take;
use std::rc::Rc;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// How long later requests wait for a running read. Then their own read starts in parallel.
const TIMEOUT: Duration = Duration::from_millis(50);

#[derive(Debug, PartialEq, Eq)]
pub(super) struct QueryResult {
    found: Found,
    receipt: Receipt,
    json: OnceLock<Result<Bytes, ApiError>>,
}

impl QueryResult {
    pub(super) fn new(found: Found, receipt: Receipt) -> Self {
        Self { found, receipt, json: OnceLock::new() }
    }
}

/// The result of a read, which other requests may share.
pub struct Reading<R>(Arc<QueryResult>, PhantomData<R>);

impl<R: TypedRead> Reading<R> {
    pub(super) fn new(result: Arc<QueryResult>) -> Self {
        Self(result, PhantomData)
    }

    /// The state of the store that the result shows.
    pub fn receipt(&self) -> Receipt {
        self.0.receipt
    }

    pub fn answer(self) -> Result<R::Answer, ServiceError> {
        R::decode(Arc::try_unwrap(self.0).map_or_else(|shared| shared.found.clone(), |own| own.found))
            .ok_or(BROKEN_PEER)
    }

    pub(super) fn is(&self, found: &Found) -> bool {
        self.0.found == *found
    }

    pub fn with_receipt(self) -> Result<(R::Answer, Receipt), ServiceError> {
        let receipt = self.receipt();
        Ok((self.answer()?, receipt))
    }

    /// The JSON of the answer. Only the first of the requests that share the result calls `write`.
    pub fn json(self, write: impl FnOnce(&R::Answer) -> Result<Bytes, ApiError>) -> Result<Bytes, ApiError> {
        let write = |found| write(&R::decode(found).ok_or(BROKEN_PEER)?);
        match Arc::try_unwrap(self.0) {
            Ok(own) => own.json.into_inner().unwrap_or_else(|| write(own.found)),
            Err(shared) => shared.json.get_or_init(|| write(shared.found.clone())).clone(),
        }
    }
}

pub(super) type ReadResult = Result<Arc<QueryResult>, ServiceError>;

/// The requests that wait for the next read of a page.
type Waiters = Vec<oneshot::Sender<ReadResult>>;

/// The pages that are being read now. A page is a list or a part of a file (`Query::is_page`).
#[derive(Debug, Default)]
pub(super) struct Pages {
    waiters: Mutex<HashMap<Query, Waiters>>,
}

impl Pages {
    /// The result of a `read` of this query that begins after this call. Needs an actix thread.
    pub(super) async fn get(
        self: &Arc<Self>,
        query: Query,
        read: impl AsyncFn(Query) -> ReadResult + 'static,
    ) -> ReadResult {
        let (sender, result) = oneshot::channel();
        if self.ask(&query, sender) {
            actix_rt::spawn(self.clone().read_for_all(query, read));
        }
        result.await.unwrap_or(Err(ServiceError::Internal("the read of a page was cancelled")))
    }

    /// Adds a request. Returns whether the page is not being read yet, so that the caller must start.
    fn ask(&self, query: &Query, sender: oneshot::Sender<ReadResult>) -> bool {
        let mut read = lock_cache(&self.waiters);
        match read.get_mut(query) {
            Some(waiters) => {
                waiters.push(sender);
                false
            }
            None => read.insert(query.clone(), vec![sender]).is_none(),
        }
    }

    /// Reads the page again and again, until no request waits for it.
    async fn read_for_all(self: Arc<Self>, query: Query, read: impl AsyncFn(Query) -> ReadResult + 'static) {
        let read = Rc::new(read);
        while let Some(mut waiters) = self.next(&query) {
            let read = read.clone();
            let query = query.clone();
            let reading = actix_rt::spawn(async move {
                let result = tokio::select! {
                    biased;
                    result = read(query) => result,
                    () = all_gone(&mut waiters) => return,
                };

                for waiter in waiters {
                    let _ = waiter.send(result.clone()); // Its client may have gone.
                }
            });
            let _ = timeout(TIMEOUT, reading).await; // A slow read continues by itself.
        }
    }

    /// The requests that the next read answers. Without any, the page is forgotten.
    fn next(&self, query: &Query) -> Option<Waiters> {
        let mut read = lock_cache(&self.waiters);
        let waiters = read.get_mut(query)?;
        waiters.retain(|waiter| !waiter.is_closed());
        if waiters.is_empty() {
            read.remove(query);
            return None;
        }
        Some(take(waiters))
    }
}

async fn all_gone(waiters: &mut Waiters) {
    for waiter in waiters {
        waiter.closed().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_chat::{ChannelName, Page, ReadHistory};
    use lockstep_protocol::ids::{Index, ViewNumber};
    use lockstep_protocol::operation::OperationError;
    use lockstep_protocol::page::Messages;
    use std::cell::{Cell, RefCell};
    use std::collections::VecDeque;
    use tokio::task::yield_now;

    /// A fake cluster. It answers each read with the index that was committed when the read began.
    #[derive(Default)]
    struct Cluster {
        committed: Cell<u64>,
        readings: RefCell<VecDeque<(u64, oneshot::Sender<bool>)>>,
    }

    impl Cluster {
        async fn read(&self) -> ReadResult {
            let (answer, answered) = oneshot::channel();
            let seen = self.committed.get();
            self.readings.borrow_mut().push_back((seen, answer));
            if answered.await.expect("it is answered") { Ok(reading(seen)) } else { Err(nobody_leads()) }
        }

        /// Completes the oldest read, and lets the waiting tasks run.
        async fn answer(&self, is_served: bool) {
            let (_, reading) = self.readings.borrow_mut().pop_front().expect("somebody reads");
            reading.send(is_served).expect("it is waited for");
            settle().await;
        }
    }

    fn newest(channel: &str) -> Query {
        let page = Page { limit: 100, before: None, after: None, ascending: false };
        ReadHistory { channel: ChannelName::new(channel).expect("a name"), page }.into()
    }

    fn reading(index: u64) -> Arc<QueryResult> {
        let receipt = Receipt { view: ViewNumber(1), index: Index(index), copies: 0 };
        let messages = Messages::of(ChannelName::new("general").expect("a name"), &[]);
        Arc::new(QueryResult::new(Found::Messages { messages, has_more: false }, receipt))
    }

    fn nobody_leads() -> ServiceError {
        ServiceError::Operation(OperationError::NotPrimary { view: ViewNumber(1), primary: None })
    }

    async fn settle() {
        for _ in 0..10 {
            yield_now().await;
        }
    }

    /// Asks for the newest messages of this channel.
    async fn ask(pages: &Arc<Pages>, cluster: &Rc<Cluster>, channel: &str) -> actix_rt::task::JoinHandle<ReadResult> {
        let query = newest(channel);
        let pages = pages.clone();
        let cluster = cluster.clone();
        let asked = actix_rt::spawn(async move { pages.get(query, async move |_| cluster.read().await).await });
        settle().await;
        asked
    }

    fn result_of(asked: actix_rt::task::JoinHandle<ReadResult>) -> Option<ReadResult> {
        asked.now_or_never().map(|result| result.expect("no panic"))
    }

    #[actix_rt::test]
    async fn s2_a_request_during_a_read_sees_all_earlier_commits() {
        let pages = Arc::default();
        let cluster = Rc::new(Cluster::default());
        let first = ask(&pages, &cluster, "general").await;
        cluster.committed.set(1);
        let second = ask(&pages, &cluster, "general").await;
        cluster.committed.set(2);
        let third = ask(&pages, &cluster, "general").await;
        assert_eq!(cluster.readings.borrow().len(), 1, "one reading at a time");
        cluster.answer(true).await;
        assert_eq!(result_of(first), Some(Ok(reading(0))));
        assert_eq!(cluster.readings.borrow().len(), 1, "one reading for both");
        cluster.answer(true).await;
        assert_eq!((result_of(second), result_of(third)), (Some(Ok(reading(2))), Some(Ok(reading(2)))));
        assert!(pages.waiters.lock().expect("nobody panicked").is_empty(), "the page is forgotten");
    }

    #[actix_rt::test]
    async fn another_page_is_read_at_once() {
        let pages = Arc::default();
        let cluster = Rc::new(Cluster::default());
        let _general = ask(&pages, &cluster, "general").await;
        let _random = ask(&pages, &cluster, "random").await;
        assert_eq!(cluster.readings.borrow().len(), 2);
    }

    #[actix_rt::test]
    async fn a_reading_that_hangs_keeps_nobody_else_waiting() {
        let pages = Arc::default();
        let cluster = Rc::new(Cluster::default());
        let first = ask(&pages, &cluster, "general").await;
        let second = ask(&pages, &cluster, "general").await;
        let second_reads = async {
            while cluster.readings.borrow().len() < 2 {
                tokio::time::sleep(TIMEOUT).await;
            }
        };
        timeout(Duration::from_secs(60), second_reads).await.expect("it gets a reading of its own");
        cluster.answer(false).await;
        assert_eq!(result_of(first), Some(Err(nobody_leads())), "it alone was tried for so long");
        cluster.answer(true).await;
        assert_eq!(result_of(second), Some(Ok(reading(0))));
    }

    #[actix_rt::test]
    async fn nothing_is_read_for_clients_that_have_gone() {
        let pages = Arc::default();
        let cluster = Rc::new(Cluster::default());
        let first = ask(&pages, &cluster, "general").await;
        let second = ask(&pages, &cluster, "general").await;
        second.abort();
        settle().await;
        cluster.answer(true).await;
        assert_eq!(result_of(first), Some(Ok(reading(0))));
        assert!(cluster.readings.borrow().is_empty());
    }

    #[actix_rt::test]
    async fn an_abandoned_read_is_cancelled() {
        let pages = Arc::default();
        let cluster = Rc::new(Cluster::default());
        ask(&pages, &cluster, "general").await.abort();

        let (_, mut reading) = cluster.readings.take().pop_front().expect("somebody reads");
        timeout(Duration::from_secs(60), reading.closed()).await.expect("the read is cancelled");
    }
}
