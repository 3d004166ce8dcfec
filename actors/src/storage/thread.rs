//! The storage thread: serves the log and the store from the embedded engine.
//!
//! - Group commit: the thread takes all waiting requests, and flushes once for them. So groups grow with the load.
//! - Requests before the first one that needs the flush, or after the last, are served separately. So clients do not
//!   wait for the flush of the next batch, and a vote does not wait for a later apply.
//! - Results go to `on_events`, in order. The first error goes to `on_failure`, which ends the process. A failed flush
//!   is never retried.
//! - Queries (`queries.rs`), full scans and the event feed read snapshots on other threads. So they do not delay votes,
//!   and do not wait for a flush.
//! - When the last handle is dropped, the thread flushes, ends, and releases the data directory.

use super::queries::{Queries, QueryThread, TeamClock};
use super::{Budgets, guard, indexer};
use crate::engine::{Engine, FaultPlan, Freezer, Frozen, StoredBytes, threads};
use crate::files::FileFolder;
use crate::lock;
use crate::memory;
use crate::metrics::StorageMetrics;
use lockstep_chat::table::memo::Memo;
use lockstep_index::{IndexSize, IndexUpdater, Published};
use lockstep_protocol::change::Change;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::feed::{self, Consumer, Feed, Position};
use lockstep_protocol::ids::{Hash, Incarnation, Index, Timestamp, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::kv::{Assisted, Kv, TableError};
use lockstep_protocol::storage::{BacklogSummary, Recovered, Storage, StorageError, StorageEvent, StorageRequest};
use lockstep_protocol::store;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio::sync::{oneshot, watch};

/// Receives the results, on the storage's threads. Must not block.
pub type OnEvents = Box<dyn Fn(Vec<StorageEvent>) + Send + Sync>;

/// Receives the fatal error, once. Runs on the storage thread, or on another one if that thread hangs in the engine.
pub type OnFailure = Box<dyn Fn(TableError) + Send>;

/// Reports only the first failure.
#[derive(Clone)]
pub(super) struct FailureReporter(Arc<Mutex<Option<OnFailure>>>);

impl FailureReporter {
    pub(super) fn report(&self, failure: TableError) {
        let on_failure = lock(&self.0).take();
        if let Some(on_failure) = on_failure {
            on_failure(failure);
        }
    }
}

/// The most requests in one group, so that the first of them do not wait too long for their answers.
const GROUP_REQUESTS_MAX: usize = 256;

#[allow(clippy::large_enum_variant, reason = "the large one is the usual one")]
enum Order {
    Serve(StorageRequest),
    Inspection(Inspection),
    Stop,
}

/// A read for operators, in contrast to a request of a machine. Runs after the requests of its group.
type Inspection = Box<dyn FnOnce(&mut StorageThread) -> Result<(), TableError> + Send>;

pub enum Freeze {
    /// The snapshot, and its last applied entry.
    Done(Frozen, Index),
    /// The store is past the requested index. Holds the last applied entry.
    Passed(Index),
    /// A snapshot is being installed.
    NoStore,
}

/// Snapshot requests that wait for their index.
#[derive(Default)]
struct Freezes(Vec<(Index, oneshot::Sender<Freeze>)>);

impl Freezes {
    fn request(&mut self, at: Option<Index>, reply: oneshot::Sender<Freeze>, storage: &mut Storage<Engine>) {
        let (applied, _) = storage.applied();
        let answer = match at {
            _ if !storage.is_whole() => Freeze::NoStore,
            Some(at) if at > applied => return self.0.push((at, reply)),
            Some(at) if at < applied => Freeze::Passed(applied),
            Some(_) | None => Freeze::Done(storage.kv_mut().freeze(), applied),
        };
        let _ = reply.send(answer); // The caller may have gone.
    }

    /// Answers the requests that are due, now that `applied` is the last applied entry.
    fn reached(&mut self, engine: &Engine, applied: Index) {
        let is_due = |(at, reply): &mut (Index, oneshot::Sender<Freeze>)| *at <= applied || reply.is_closed();
        for (at, reply) in self.0.extract_if(.., is_due) {
            // A join applies several entries at once, and may skip the index.
            let answer = if at == applied { Freeze::Done(engine.freeze(), applied) } else { Freeze::Passed(applied) };
            let _ = reply.send(answer); // The caller may have gone.
        }
    }
}

/// Sends requests to the storage thread. Clones share the thread.
#[derive(Clone)]
pub struct StorageHandle {
    calls: Sender<Order>,
    queries: Queries,
    thread: Arc<Mutex<Option<JoinHandle<()>>>>,
    metrics: Arc<StorageMetrics>,
    applied: watch::Receiver<Index>,
    backlog: watch::Receiver<BacklogSummary>,
    files: Arc<FileFolder>,
    index: Arc<Published>,
    index_lags: watch::Receiver<bool>,
    /// The cache for the feeds of gateways. A feed that finds it locked reads without it.
    memo: Arc<Mutex<Memo>>,
    /// None once the thread has ended.
    freezer: Arc<Mutex<Option<Freezer>>>,
}

impl StorageHandle {
    /// Queues a request. Requests are served in order, but a query may overtake those that leave the store as it is. Does
    /// nothing after the storage has ended.
    pub fn ask(&self, request: StorageRequest) {
        if let StorageRequest::Query { request, query } = request {
            return self.queries.ask(request, query);
        }
        if request.changes_store() {
            self.queries.expect_change();
        }
        // If the thread has ended, it was stopped on purpose or has reported its failure.
        let _ = self.calls.send(Order::Serve(request));
    }

    /// The last applied view changes, oldest first. Empty after the storage has ended.
    pub async fn view_changes(&self, limit: usize) -> Vec<Change> {
        self.read(move |storage| storage.view_changes(limit)).await.unwrap_or_default()
    }

    /// The hash of the entry at an index. `None` if the log lacks it, or the storage has ended.
    pub async fn chain_at(&self, at: Index) -> Option<Hash> {
        self.read(move |storage| storage.chain_at(at)).await.flatten()
    }

    /// Takes a snapshot when entry `at` is applied, or now if `at` is `None`. Returns `None` after the storage has
    /// ended.
    pub async fn freeze(&self, at: Option<Index>) -> Option<Freeze> {
        let (reply, done) = oneshot::channel();
        self.inspect(Box::new(move |thread| {
            thread.freezes.request(at, reply, &mut thread.storage);
            Ok(())
        }));
        done.await.ok()
    }

    /// Subscribes to the index of the last applied entry.
    pub fn applied(&self) -> watch::Receiver<Index> {
        self.applied.clone()
    }

    /// Reads the events after a position ([`lockstep_protocol::feed::read`]) on another thread.
    pub async fn feed(&self, consumer: Consumer, after: Option<Position>, bytes_max: usize) -> Feed {
        let (freezer, memo) = (self.freezer.clone(), self.memo.clone());
        let read = move || {
            let frozen = lock(&freezer).as_ref().map(Freezer::freeze)?;
            let mut memo = if consumer == Consumer::Gateway { memo.try_lock().ok() } else { None };
            memo.iter_mut().for_each(|memo| memo.as_of = frozen.as_of);
            let kv = Assisted { store: &frozen, team_time: None, memo: memo.as_deref(), index: None };
            store::within_boundary(&kv, || feed::read_for(&kv, &consumer, after, bytes_max)).ok()
        };
        match tokio::task::spawn_blocking(read).await {
            Ok(Some(Ok(feed))) => feed,
            Ok(Some(Err(error))) => {
                log::error!("this node cannot read its events: {error}");
                Feed::Behind
            }
            Ok(None) | Err(_) => Feed::Behind,
        }
    }

    /// Runs `read` on the storage thread. Skips it if the caller has gone, because it would only delay other requests.
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Storage<Engine>) -> Result<T, TableError> + Send + 'static,
    ) -> Option<T> {
        let (reply, done) = oneshot::channel();
        self.inspect(Box::new(move |thread| {
            if !reply.is_closed() {
                let _ = reply.send(read(&thread.storage)?);
            }
            Ok(())
        }));
        done.await.ok()
    }

    /// Runs `change` on the storage thread, and then reports the backlog. An error ends the node.
    pub fn update<T: Send + 'static, F: FnOnce(&mut Storage<Engine>) -> Result<T, TableError> + Send + 'static>(
        &self,
        change: F,
    ) -> oneshot::Receiver<T> {
        let (reply, done) = oneshot::channel();
        self.inspect(Box::new(move |thread| {
            let result = change(&mut thread.storage)?;
            if let Some(event) = thread.storage.backlog_event() {
                (thread.on_events)(vec![event]);
            }
            thread.publish_backlog();
            let _ = reply.send(result); // The caller may have gone.
            Ok(())
        }));
        done
    }

    /// Like `update`, for a plain thread. `None` after the storage has ended.
    pub(super) fn update_blocking<T: Send + 'static>(
        &self,
        change: impl FnOnce(&mut Storage<Engine>) -> Result<T, TableError> + Send + 'static,
    ) -> Option<T> {
        self.update(change).blocking_recv().ok()
    }

    /// Blocks until the search index has no deleted message. `None` after the storage has ended.
    pub(super) fn erase_in_index(&self) -> Option<std::io::Result<()>> {
        let (reply, done) = channel();
        self.inspect(Box::new(move |thread| {
            if let Some(indexer) = &thread.indexer {
                indexer.send(reply);
            }
            Ok(())
        }));
        done.recv().ok()
    }

    /// Subscribes to the node's backlog.
    pub fn backlog(&self) -> watch::Receiver<BacklogSummary> {
        self.backlog.clone()
    }

    pub fn files(&self) -> &Arc<FileFolder> {
        &self.files
    }

    /// A snapshot of the tables as they are now. May block while the disk hangs. `None` after the storage has ended.
    pub fn snapshot(&self) -> Option<Frozen> {
        lock(&self.freezer).as_ref().map(Freezer::freeze)
    }

    fn inspect(&self, inspect: Inspection) {
        let _ = self.calls.send(Order::Inspection(inspect)); // If the thread has ended, the reply channel closes.
    }

    /// Later validations and queries refuse the rights that have ended by this clock.
    pub(crate) fn follow_clock(&self, clock: impl Fn() -> Timestamp + Send + Sync + 'static) {
        let clock: TeamClock = Arc::new(clock);
        self.queries.follow_clock(clock.clone());
        self.inspect(Box::new(move |thread| {
            thread.team_clock = Some(clock);
            Ok(())
        }));
    }

    /// Guards the disk until the storage ends.
    pub(crate) fn guard_disk(
        &self,
        directory: PathBuf,
        reserve_bytes: u64,
        on_change: impl Fn(DiskLevel) + Send + 'static,
    ) {
        self.inspect(Box::new(move |thread| {
            thread.guard =
                Some(guard::start(directory, thread.storage.kv_mut().reserve.clone(), reserve_bytes, on_change)?);
            Ok(())
        }));
    }

    /// See [`Freezer::stored_bytes`]. `None` after the storage has ended.
    pub fn stored_bytes(&self) -> Option<StoredBytes> {
        lock(&self.freezer).as_ref().map(Freezer::stored_bytes)
    }

    pub fn is_search_index_current(&self) -> bool {
        self.index.is_current()
    }

    /// See [`IndexUpdater::lags`]. The channel closes when the storage ends.
    pub(crate) fn index_lags(&self) -> watch::Receiver<bool> {
        self.index_lags.clone()
    }

    pub fn search_index_size(&self) -> IndexSize {
        self.index.size()
    }

    pub fn metrics(&self) -> &StorageMetrics {
        &self.metrics
    }

    /// Stops the storage for all handles. Waits until all requests are served and flushed, and the directory is
    /// released. Waiting queries over all channels get no answer. Must not be called on the storage thread.
    pub fn stop(self) {
        let _ = self.calls.send(Order::Stop);
        // The lock is held during the join, so that another handle's `stop` waits too.
        let mut thread = lock(&self.thread);
        if let Some(thread) = thread.take() {
            let _ = thread.join(); // A panic has aborted the process already.
        }
    }
}

/// Opens a node's data directory, creates it if need be, and serves it on a new thread.
///
/// # Errors
/// When the directory is another voter's or in use, when it is damaged, and when the engine fails.
pub fn start(
    directory: &Path,
    voter: Voter,
    new_incarnation: Incarnation,
    limits: &Limits,
    on_events: OnEvents,
    on_failure: OnFailure,
) -> Result<(StorageHandle, Recovered), StorageError> {
    start_with_faults(directory, voter, new_incarnation, limits, on_events, on_failure, FaultPlan::default())
}

/// Like [`start`], with injected faults for tests.
pub fn start_with_faults(
    directory: &Path,
    voter: Voter,
    new_incarnation: Incarnation,
    limits: &Limits,
    on_events: OnEvents,
    on_failure: OnFailure,
    faults: FaultPlan,
) -> Result<(StorageHandle, Recovered), StorageError> {
    start_opened_by(directory, on_events, Duration::MAX, on_failure, faults, Budgets::default(), |engine| {
        Storage::open(engine, voter, new_incarnation, limits)
    })
}

/// Like [`start_with_faults`]. `open` may write before the thread starts. `on_events` also learns of each flush that
/// takes longer than `flush_limit`.
pub(crate) fn start_opened_by(
    directory: &Path,
    on_events: OnEvents,
    flush_limit: Duration,
    on_failure: OnFailure,
    faults: FaultPlan,
    budgets: Budgets,
    open: impl FnOnce(Engine) -> Result<(Storage<Engine>, Recovered), StorageError>,
) -> Result<(StorageHandle, Recovered), StorageError> {
    let mut engine = Engine::open(directory, faults)?;
    let failure = FailureReporter(Arc::new(Mutex::new(Some(on_failure))));
    let watched = failure.clone();
    engine.watch(move |error| watched.report(error))?;
    let (mut storage, recovered) = open(engine)?;
    let (calls, waiting) = channel();
    let metrics = Arc::<StorageMetrics>::default();
    let freezer = Arc::new(Mutex::new(Some(storage.kv_mut().freezer())));
    let (report, applied) = watch::channel(storage.applied().0);
    let (report_backlog, backlog) = watch::channel(storage.backlog());
    let files = storage.kv_mut().files.clone();
    let kept = freezer.clone();
    let on_events = Arc::new(on_events);
    let index = Arc::<Published>::default();
    let query_thread = QueryThread::start(storage.kv_mut(), &on_events, &failure, index.clone())?;
    let queries = query_thread.queries.clone();
    let owner = recovered.identity.incarnation.to_string();
    let updater = IndexUpdater::new(directory, owner, budgets.search_memory_bytes, index.clone());
    let (report_lag, index_lags) = watch::channel(false);
    let start_indexer = |_| indexer::start(updater, storage.kv_mut().freezer(), report_lag);
    let indexer = recovered.identity.voter.node().map(start_indexer).transpose()?;
    let freezes = Freezes::default();
    let memo = Arc::new(Memo::new(storage.kv_mut().stamps.clone(), memory::shares().memo_bytes).into());
    let mut state = StorageThread {
        query_thread,
        indexer,
        guard: None,
        team_clock: None,
        storage,
        freezes,
        metrics: metrics.clone(),
        on_events,
        flush_limit,
        applied: report,
        backlog: report_backlog,
    };
    let thread = threads::spawn("storage", move || {
        if let Err(error) = state.serve_all(&waiting) {
            failure.report(state.storage.kv_mut().cause(error));
        }
        // The freezer would keep the directory open.
        *lock(&kept) = None;
    })?;
    let thread = Arc::new(Mutex::new(Some(thread)));
    Ok((
        StorageHandle { calls, queries, thread, metrics, applied, backlog, files, index, index_lags, memo, freezer },
        recovered,
    ))
}

/// The state of the storage thread.
struct StorageThread {
    // Fields are dropped in order, and the snapshots of other threads must go before the directory is released.
    query_thread: QueryThread,
    indexer: Option<threads::Background<indexer::Erase>>,
    guard: Option<threads::Background<()>>,
    storage: Storage<Engine>,
    team_clock: Option<TeamClock>,
    freezes: Freezes,
    metrics: Arc<StorageMetrics>,
    on_events: Arc<OnEvents>,
    flush_limit: Duration,
    applied: watch::Sender<Index>,
    backlog: watch::Sender<BacklogSummary>,
}

impl StorageThread {
    fn serve_all(&mut self, waiting: &Receiver<Order>) -> Result<(), TableError> {
        loop {
            let (mut requests, inspections, is_last) = next_group(waiting);
            assert!(requests.len() + inspections.len() <= GROUP_REQUESTS_MAX, "a group is within its size limit");
            if let Some(clock) = &self.team_clock
                && requests.iter().any(|request| matches!(request, StorageRequest::Validate { .. }))
            {
                self.storage.set_team_time(clock());
            }

            let behind = requests.iter().rposition(StorageRequest::needs_flush).map_or(0, |last| last + 1);
            let rest = requests.split_off(behind);
            let first = requests.iter().position(StorageRequest::needs_flush).unwrap_or_default();
            let flushed = requests.split_off(first);
            assert!(flushed.last().is_none_or(StorageRequest::needs_flush), "a flush waits for no later request");
            for requests in [requests, flushed, rest].into_iter().filter(|requests| !requests.is_empty()) {
                self.serve(requests)?;
            }
            inspections.into_iter().try_for_each(|inspect| inspect(self))?;
            if is_last {
                return self.storage.kv_mut().flush();
            }
        }
    }

    fn serve(&mut self, requests: Vec<StorageRequest>) -> Result<(), TableError> {
        let count = requests.len();
        let changes = requests.iter().filter(|request| request.changes_store()).count();
        let mut events = self.storage.perform_watched(requests, &mut |engine, at| self.freezes.reached(engine, at))?;
        self.query_thread.report_served(changes as u64);
        let report = |took: &Duration| {
            let ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
            events.extend((*took > self.flush_limit).then_some(StorageEvent::Flushed { ms }));
        };
        self.metrics.served(count, self.storage.kv_mut().take_flush_times().inspect(report));
        if !events.is_empty() {
            (self.on_events)(events);
        }
        let (last, _) = self.storage.applied();
        self.applied.send_if_modified(|known| std::mem::replace(known, last) != last);
        self.publish_backlog();
        self.storage.kv_mut().tidy()
    }

    fn publish_backlog(&self) {
        let backlog = self.storage.backlog();
        self.backlog.send_if_modified(|known| std::mem::replace(known, backlog) != *known);
    }
}

/// Waits for a request, and takes those queued after it. The flag is true if the thread must stop afterwards.
fn next_group(waiting: &Receiver<Order>) -> (Vec<StorageRequest>, Vec<Inspection>, bool) {
    let mut requests = Vec::new();
    let mut inspections = Vec::new();
    let first = waiting.recv().unwrap_or(Order::Stop); // All handles were dropped.
    for call in std::iter::once(first).chain(waiting.try_iter()) {
        match call {
            Order::Serve(request) => requests.push(request),
            Order::Inspection(inspect) => inspections.push(inspect),
            Order::Stop => return (requests, inspections, true),
        }
        if requests.len() + inspections.len() >= GROUP_REQUESTS_MAX {
            break;
        }
    }
    (requests, inspections, false)
}

#[cfg(test)]
mod tests;
