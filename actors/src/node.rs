//! Starts a data node or witness, and provides its handle.
//!
//! The start has two steps, because peer messages may arrive as soon as there is a socket. [`open`] reads the disk,
//! which may take seconds. [`Opened::start`] then starts the actors on existing arbiters.
//!
//! A witness runs the same actors. The machines that it does not need stay idle.

mod raise;

use crate::election::ElectionActor;
use crate::engine::{Engine, FaultPlan, Frozen, Salvager, StoredBytes};
use crate::files::folder::Pin;
use crate::gateway::{BatchReplies, ClientRequest, Leading, NodeReport};
use crate::heartbeat::HeartbeatActor;
use crate::lock;
use crate::lock_manager::LockManager;
use crate::metrics::StorageMetrics;
use crate::runtime::executor::{End, Executor, OnEnd, Outbox};
use crate::runtime::mailboxes::Mailboxes;
use crate::runtime::observe::Membership;
use crate::runtime::shell::{Observe, Unstarted};
use crate::storage::{self, Budgets, EraseFailure, Eraser, Freeze, IndexSize, StorageHandle};
use crate::sync::SyncActor;
use crate::transaction_coordinator::TransactionCoordinator;
use actix::Recipient;
use actix_rt::ArbiterHandle;
use lockstep_protocol::backup::{Copied, CopyFrom};
use lockstep_protocol::change::Change;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Address, Hash, Incarnation, Index, Millis, Peer, RequestId, ViewNumber, Voter};
use lockstep_protocol::machine::{Limits, Note, Setup, Timing};
use lockstep_protocol::message::Envelope;
use lockstep_protocol::node::Machines;
use lockstep_protocol::operation::{Answer, OperationError};
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::route::{self, Delivery, EnvelopeRefused};
use lockstep_protocol::status::{NodeStatus, Wait};
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::scan::{copy, scan};
use lockstep_protocol::storage::{Recovered, Storage, StorageError, StorageEvent};
use lockstep_protocol::store::VIEWS_MAX;
use lockstep_protocol::verify::{FreezeAnswer, ScanAnswer};
use lockstep_protocol::version::{NEWEST, OLDEST_SERVED};
use lockstep_protocol::view::View;
use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{self, Instant, sleep, timeout_at};

/// The timeout of a client's request at a node. Longer than any gateway waits, so it only prevents leaks.
const CLIENT_REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

/// The timeout for the status of the machines.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);
/// A gateway treats a node as dead after one second, and even a stuck node should report before that.
const REPORT_TIMEOUT: Duration = Duration::from_millis(800);

/// The number of view changes in a report.
const REPORT_CHANGES: usize = 10;

/// How long an unused snapshot is kept. A snapshot keeps obsolete files on disk.
const SNAPSHOT_LIFETIME: Duration = Duration::from_secs(60);

/// The most snapshots that are kept for readers at once.
const SNAPSHOTS_MAX: usize = 4;

/// The size of one part of a backup.
const COPY_BYTES: usize = 4 << 20;

/// The longest that a freeze waits for its index.
const FREEZE_WAIT_MAX: Duration = Duration::from_secs(10);

/// The longest that a gateway may wait here for the next event.
const FEED_WAIT_MAX: Duration = Duration::from_secs(10);
/// A page of events ends once it is this long. Bytes.
const FEED_BYTES_MAX: usize = 1 << 20;

/// The interval at which the request to hand over is repeated.
const HAND_OVER_REPEAT: Duration = Duration::from_millis(250);

/// How often a stopping node checks whether all clients have their answers.
const DRAIN_POLL: Duration = Duration::from_millis(2);

/// The binary has validated these values.
#[derive(Clone, Debug)]
pub struct NodeConfig {
    pub voter: Voter,
    /// The address at which other nodes reach the peer port.
    pub address: Address,
    /// See section 9. For a witness, these are the configured data nodes.
    pub seeds: Vec<Address>,
    pub timing: Timing,
    pub limits: Limits,
    pub budgets: Budgets,
    pub data_dir: PathBuf,
    pub faults: FaultPlan,
}

/// The threads of a node's actors.
#[derive(Clone, Debug)]
pub struct Arbiters {
    /// Writes and reads. Should be the thread of the peer port, so that peer messages need no thread switch.
    pub work: ArbiterHandle,
    /// Heartbeats and elections. No bulk work runs here.
    pub vital: ArbiterHandle,
    /// Snapshots.
    pub bulk: ArbiterHandle,
}

/// A node whose disk was read, and whose actors do not run yet.
pub struct Opened {
    config: NodeConfig,
    storage: StorageHandle,
    recovered: Recovered,
    executor_slot: Arc<OnceLock<Arc<Executor>>>,
    on_end: OnEnd,
}

/// Opens the data directory, and makes its contents durable again. May block for seconds.
///
/// # Errors
/// When the directory belongs to another node, is damaged, or cannot be read.
pub fn open(config: NodeConfig, salvager: Salvager, on_end: OnEnd) -> Result<Opened, StorageError> {
    let executor_slot: Arc<OnceLock<Arc<Executor>>> = Arc::default();
    let (slot, end) = (executor_slot.clone(), on_end.clone());
    let on_events = move |events: Vec<StorageEvent>| match slot.get() {
        Some(executor) => {
            for event in &events {
                if let StorageEvent::Version { version } = event {
                    executor.observer.hear(&Note::Version { version: *version });
                } else if let StorageEvent::Members { members } = event {
                    executor.observer.hear(&Note::Members { members: members.clone() });
                }
            }
            executor.mailboxes.deliver(events.into_iter().flat_map(route::storage).collect());
        }
        None => log::error!("the storage sent an event before the actors started"),
    };
    let on_failure = move |failure: TableError| {
        log::error!("{failure}{}", failure.remedy());
        end(End::Halted(&failure.to_string()));
    };
    let open = |mut engine: Engine| {
        engine.salvager = Some(salvager);
        let (mut storage, mut recovered) =
            Storage::open(engine, config.voter.clone(), Incarnation(random()?), &config.limits)?;
        crate::moving::adopt_address(&mut storage, &mut recovered, &config.address)?;
        Ok((storage, recovered))
    };
    let (storage, recovered) = storage::start_opened_by(
        &config.data_dir,
        Box::new(on_events),
        Duration::from_millis(config.timing.slow_replica_limit_ms),
        Box::new(on_failure),
        config.faults.clone(),
        config.budgets,
        open,
    )?;
    Ok(Opened { config, storage, recovered, executor_slot, on_end })
}

fn random() -> Result<u64, StorageError> {
    getrandom::u64().map_err(|error| TableError::Engine(format!("no random numbers from the system: {error}")).into())
}

impl Opened {
    /// The cluster version on this disk. `None` if the node belongs to no cluster yet.
    pub fn version(&self) -> Option<u16> {
        self.recovered.vote.as_ref().map(|_| self.recovered.version)
    }

    /// Starts the actors. Fails if the operating system provides no random numbers.
    pub fn start(self, arbiters: &Arbiters, outbox: Arc<dyn Outbox>) -> Result<Node, StorageError> {
        let Self { config, storage, recovered, executor_slot, on_end } = self;
        let voter = recovered.identity.voter.clone();
        let me = Peer { voter, incarnation: recovered.identity.incarnation, address: config.address };
        let mut seeds = config.seeds;
        seeds.sort();
        seeds.dedup();
        let setup = Setup { me, seeds, timing: config.timing, limits: config.limits, seed: random()? };
        let Machines { replica, coordinator, locks, reads, heartbeat, election, campaign, sync, bootstrap } =
            Machines::new(&setup, &recovered);
        let actors = [
            Unstarted::new(&arbiters.work, |shell| TransactionCoordinator { replica, coordinator, reads, shell }),
            Unstarted::new(&arbiters.work, |shell| LockManager { locks, shell }),
            Unstarted::new(&arbiters.vital, |shell| ElectionActor { election, campaign, bootstrap, shell }),
            Unstarted::new(&arbiters.vital, |shell| HeartbeatActor { heartbeat, shell }),
            Unstarted::new(&arbiters.bulk, |shell| SyncActor { sync, shell }),
        ];
        let mailboxes = Mailboxes::new(actors.each_ref().map(|actor| actor.inputs.clone()));
        let [coordinator, locks, election, heartbeat, sync] = actors.each_ref().map(|actor| actor.status.clone());
        let view = recovered.vote.map(|vote| Arc::new(vote.view));
        let handle = storage.clone();
        let ask_storage = storage::Storage::start_on(&arbiters.work, move |request| handle.ask(request));
        let executor = Arc::new(Executor::new(setup.me, &setup.seeds, view, mailboxes, ask_storage, outbox, on_end));
        let _ = executor_slot.set(executor.clone()); // Cannot fail: `start` consumes `self`.
        let timekeeper = executor.clone();
        let own_name = executor.me.voter.process_name();
        storage.follow_clock(move || timekeeper.clock.team_time(&own_name));
        if !actors.into_iter().all(|actor| (actor.start)(executor.clone())) {
            executor.halt("a thread ended before its actor started");
        }
        arbiters.bulk.spawn(report_index(storage.index_lags(), Arc::downgrade(&executor)));
        let notifier = executor.clone();
        let on_change = move |disk_level| notifier.notify(Note::DiskLevel { disk_level });
        let start_eraser = |_| Eraser::start(storage.clone(), config.data_dir.clone(), executor.me.incarnation);
        let eraser = Arc::new(Mutex::new(executor.me.voter.node().map(start_eraser).transpose()?));
        storage.guard_disk(config.data_dir, config.budgets.reserve_bytes, on_change);
        let actors = Arc::new([coordinator, locks, heartbeat, election, sync]);
        Ok(Node { executor, actors, storage, eraser, frozen: Arc::default() })
    }
}

async fn report_index(mut lags: tokio::sync::watch::Receiver<bool>, executor: std::sync::Weak<Executor>) {
    while lags.changed().await.is_ok()
        && let Some(executor) = executor.upgrade()
    {
        let on = *lags.borrow_and_update();
        executor.notify(Note::IndexLags { on });
    }
}

/// Runs `read` on a new thread. An error does not stop the node: it stops only when it needs the unreadable data
/// itself.
async fn read_on_thread<T: Send + 'static>(
    what: &'static str,
    read: impl FnOnce() -> Result<T, TableError> + Send + 'static,
) -> Result<T, String> {
    let (reply, done) = oneshot::channel();
    let thread = std::thread::Builder::new().name(what.into()).spawn(move || {
        let _ = reply.send(read()); // The reader may have gone.
    });
    thread.map_err(|error| format!("the node cannot start a thread: {error}"))?;
    let read = done.await.map_err(|_| "the reading thread ended without a result".to_owned())?;
    read.map_err(|error| {
        log::error!("a {what} of the stored data failed: {error}");
        error.to_string()
    })
}

/// A running node. Cheap to clone.
#[derive(Clone)]
pub struct Node {
    executor: Arc<Executor>,
    /// In the order in which they add to the status.
    actors: Arc<[Recipient<Observe>; 5]>,
    storage: StorageHandle,
    /// `None` for a witness, and after the stop.
    eraser: Arc<Mutex<Option<Eraser>>>,
    frozen: Arc<Mutex<Vec<Snapshot>>>,
}

/// A snapshot that is kept for a reader.
struct Snapshot {
    ticket: u64,
    frozen: Frozen,
    _files: Pin,
    used_at: Instant,
    /// The next part of a backup, which is read while the previous one is being sent.
    read_ahead: Option<(CopyFrom, JoinHandle<Copied>)>,
}

impl Snapshot {
    /// Starts to read a part of a backup on another thread, unless this part is already being read.
    fn read(&mut self, from: CopyFrom) -> JoinHandle<Copied> {
        self.used_at = Instant::now();
        let frozen = self.frozen.clone();
        match self.read_ahead.take() {
            Some((ahead, reading)) if ahead == from => reading,
            _ => spawn_blocking(move || copy(&frozen, &from, COPY_BYTES).unwrap_or_else(unreadable)),
        }
    }
}

fn unreadable(error: impl std::fmt::Display) -> Copied {
    log::error!("a copy of the stored data failed: {error}");
    Copied::Unreadable(error.to_string())
}

/// Requests that wait for their answers, in order. Forgotten when their caller goes away.
struct PendingRequests<'a> {
    executor: &'a Executor,
    waiting: VecDeque<(RequestId, bool, oneshot::Receiver<Answer>)>,
}

impl PendingRequests<'_> {
    /// Registers the requests, and returns their inputs for the machines. The writes come last, as one input.
    fn open(&mut self, calls: Vec<ClientRequest>) -> Vec<Delivery> {
        let mut deliveries = Vec::new();
        let mut writes = Vec::with_capacity(calls.iter().filter_map(ClientRequest::operation).count());
        let mut queries = Vec::new();
        for call in calls {
            let is_write = !matches!(call, ClientRequest::Read(_));
            let (request, receiver) = self.executor.pending.open();
            self.waiting.push_back((request, is_write, receiver));
            match call {
                ClientRequest::Write(operation) => writes.push((request, operation)),
                ClientRequest::ProvenWrite(proof, operation) => writes.push((request, operation.with_proof(proof))),
                ClientRequest::Read(query) => queries.push((request, query)),
                ClientRequest::Operator(OperatorRequest::Upgrade) => {
                    deliveries.push(route::upgrade(Some(request), self.executor.heard.versions()))
                }
                ClientRequest::Operator(call) => deliveries.push(route::operator(request, call)),
            }
        }
        deliveries.extend((!queries.is_empty()).then(|| route::query_all(queries)));
        deliveries.extend((!writes.is_empty()).then(|| route::submit_all(writes)));
        deliveries
    }

    /// For each request: whether it is a write, and its answer if that came in time.
    async fn answers(&mut self, timeout: Duration) -> Vec<(bool, Option<Answer>)> {
        let mut answers = Vec::with_capacity(self.waiting.len());
        let all = async {
            while let Some((_, is_write, receiver)) = self.waiting.front_mut() {
                answers.push((*is_write, receiver.await.ok()));
                self.waiting.pop_front();
            }
        };
        let _ = time::timeout(timeout, all).await; // Requests after a late one may have their answers.
        answers.extend(self.waiting.iter_mut().map(|(_, is_write, receiver)| (*is_write, receiver.try_recv().ok())));
        answers
    }
}

impl Drop for PendingRequests<'_> {
    fn drop(&mut self) {
        self.waiting.iter().for_each(|(request, ..)| self.executor.pending.forget(*request));
    }
}

impl Node {
    pub fn me(&self) -> &Peer {
        &self.executor.me
    }

    /// The cluster version in this node's store.
    pub fn version(&self) -> u16 {
        self.executor.observer.version()
    }

    /// Records the wall time of another process, in microseconds since 1970.
    pub fn record_clock(&self, name: &str, wall_us: u64) {
        self.executor.clock.hear(name, wall_us);
    }

    /// Records a gateway's request, the highest cluster version that it knows, and its URL for browsers.
    pub fn record_caller(&self, name: &str, version: u16, url: Option<&str>) {
        self.executor.heard.call(name, version, url);
    }

    /// Forgets a gateway that was stopped for good.
    pub fn forget_caller(&self, name: &str) {
        self.executor.heard.forget(name);
    }

    /// Delivers peer messages in order. `version` is the highest cluster version that their sender knows.
    ///
    /// # Errors
    /// The first refusal. A refused message has no effect, and the other messages are still delivered.
    pub fn deliver_envelopes(&self, envelopes: Vec<Envelope>, version: u16) -> Result<(), EnvelopeRefused> {
        if let Some(envelope) = envelopes.first() {
            self.executor.heard.peer_message(&envelope.from, version);
        }
        let mut result = Ok(());
        let mut deliveries = Vec::with_capacity(envelopes.len());
        for envelope in envelopes {
            let is_own = envelope.from.voter == self.me().voter
                && route::is_from_self(self.me(), self.executor.observer.view().as_deref(), &envelope);
            match self.executor.open(envelope) {
                Ok(_) if is_own => result = result.and(Err(EnvelopeRefused::OwnIdentity)),
                Ok(more) => deliveries.extend(more),
                Err(refused) => result = result.and(Err(refused)),
            }
        }
        // Peer messages may be lost. The mailboxes log the overflow.
        let _ = self.executor.mailboxes.try_deliver(deliveries);
        result
    }

    /// A connection to this address was refused or reset.
    pub fn unreachable(&self, address: &Address) {
        self.executor.mailboxes.deliver(route::unreachable(address));
    }

    /// The node at this address has read more bytes of a large entry.
    pub fn progress(&self, address: &Address) {
        self.executor.mailboxes.deliver(route::progress(address));
    }

    /// The request kept open at this address ended.
    pub fn watch_ended(&self, address: &Address) {
        self.executor.mailboxes.deliver(route::watch_ended(address));
    }

    /// Runs the requests and waits for all answers. They go to one actor, so its mailbox accepts all of them or none.
    pub async fn calls(&self, known: ViewNumber, calls: Vec<ClientRequest>) -> BatchReplies {
        let count = calls.len();
        if self.version() < OLDEST_SERVED && calls.iter().any(|call| call.since() >= OLDEST_SERVED) {
            return BatchReplies { answers: vec![self.unanswered(false); count], view: self.leading(known).view };
        }

        let mut pending = PendingRequests { executor: &self.executor, waiting: VecDeque::with_capacity(count) };
        let deliveries = pending.open(calls);
        let answers = if self.executor.mailboxes.try_deliver(deliveries) {
            let answered = pending.answers(CLIENT_REQUEST_TIMEOUT).await.into_iter();
            answered.map(|(is_write, answer)| answer.unwrap_or_else(|| self.unanswered(is_write))).collect()
        } else {
            vec![Answer::Failed(OperationError::Overloaded); count]
        };
        BatchReplies { answers, view: self.leading(known).view }
    }

    /// The result of a request that the machines did not answer.
    fn unanswered(&self, is_write: bool) -> Answer {
        let view = self.executor.observer.view();
        let primary = view.as_ref().map(|view| view.primary);
        let not_primary = OperationError::NotPrimary { view: view.map_or(ViewNumber(0), |view| view.number), primary };
        Answer::Failed(if is_write { OperationError::OutcomeUnknown } else { not_primary })
    }

    /// Answers a probe. Includes the view if it is later than `known`.
    pub fn leading(&self, known: ViewNumber) -> Leading {
        self.executor.observer.leading(known)
    }

    /// Completes when the node has a view, and its view or its members differ from `last`.
    pub async fn membership_other_than(&self, last: Option<&Membership>) -> Membership {
        self.executor.observer.membership_other_than(last).await
    }

    /// The state of the machines, or `None` after a timeout.
    pub async fn status(&self) -> Option<NodeStatus> {
        let mut status = NodeStatus::default();
        let deadline = Instant::now() + STATUS_TIMEOUT;
        for actor in self.actors.iter() {
            status = timeout_at(deadline, actor.send(Observe(status))).await.ok()?.ok()?;
        }

        if self.version() < OLDEST_SERVED && status.serving.take().is_some() {
            status.waiting_for =
                Wait::Described(format!("its backup, before it raises the cluster version to {OLDEST_SERVED}"));
        }
        Some(status)
    }

    /// How many views came into force here since the process began, by the kind of their cause.
    pub fn view_change_counts(&self) -> BTreeMap<&'static str, u64> {
        self.executor.observer.view_changes()
    }

    /// The last decided view that this node knows.
    pub fn view(&self) -> Option<Arc<View>> {
        self.executor.observer.view()
    }

    pub fn disk_level(&self) -> DiskLevel {
        self.executor.observer.disk_level()
    }

    pub fn storage(&self) -> &StorageHandle {
        &self.storage
    }

    pub fn erase_failure(&self) -> Option<EraseFailure> {
        lock(&self.eraser).as_ref().and_then(|eraser| lock(&eraser.failure).clone())
    }

    pub fn storage_metrics(&self) -> &StorageMetrics {
        self.storage.metrics()
    }

    /// May block while the disk hangs.
    pub fn stored_bytes(&self) -> Option<StoredBytes> {
        self.storage.stored_bytes()
    }

    /// The current time on the monotonic clock that the status uses.
    pub fn elapsed(&self) -> Millis {
        self.executor.clock.now().elapsed
    }

    /// The caller adds the disk and the certificates. The status is empty if the machines do not answer in time.
    pub async fn report(&self) -> NodeReport {
        let silent =
            || NodeStatus { waiting_for: Wait::Described("its own actors".to_owned()), ..NodeStatus::default() };
        let status = time::timeout(REPORT_TIMEOUT, self.status());
        let changes = time::timeout(REPORT_TIMEOUT, self.view_changes(REPORT_CHANGES));
        let (status, changes) = tokio::join!(status, changes);
        let cluster = self.executor.known().cluster;
        NodeReport {
            me: self.me().clone(),
            cluster,
            status: status.ok().flatten().unwrap_or_else(silent),
            changes: changes.unwrap_or_default(),
            disk: None,
            gateways: self.executor.heard.gateways(),
            certificates: Vec::new(),
            speaks: NEWEST,
            cluster_version: self.version(),
            maintenance: None,
        }
    }

    /// The last view changes that this node has applied, oldest first. A witness has none.
    pub async fn view_changes(&self, limit: usize) -> Vec<Change> {
        let read = self.storage.view_changes(limit.min(VIEWS_MAX));
        time::timeout(STATUS_TIMEOUT, read).await.unwrap_or_default()
    }

    /// The events after a position. Waits up to `wait` for new ones.
    pub async fn feed(&self, consumer: Consumer, after: Option<Position>, wait: Duration) -> Feed {
        let deadline = Instant::now() + wait.min(FEED_WAIT_MAX);
        let mut applied = self.storage.applied();
        loop {
            applied.borrow_and_update();
            let feed = self.storage.feed(consumer.clone(), after, FEED_BYTES_MAX).await;
            let has_update = match &feed {
                Feed::Page(page) => after.is_none_or(|after| page.through.sort_key() > after.sort_key()),
                Feed::Behind => false,
                Feed::Reset | Feed::NoEvents => true,
            };
            if has_update || !matches!(timeout_at(deadline, applied.changed()).await, Ok(Ok(()))) {
                return feed;
            }
        }
    }

    /// `None` for a witness.
    pub fn is_search_index_current(&self) -> Option<bool> {
        self.me().voter.node().map(|_| self.storage.is_search_index_current())
    }

    /// `None` for a witness.
    pub fn search_index_size(&self) -> Option<IndexSize> {
        self.me().voter.node().map(|_| self.storage.search_index_size())
    }

    /// Takes a snapshot for a reader when entry `at` is applied. After `wait`, takes it at the current entry instead.
    pub async fn freeze(&self, at: Index, wait: Duration) -> FreezeAnswer {
        if self.me().voter.node().is_none() {
            return FreezeAnswer::NoStore;
        }
        let files = self.storage.files().pin(); // Before the snapshot, so that none of its files is deleted.
        let in_time = time::timeout(wait.min(FREEZE_WAIT_MAX), self.storage.freeze(Some(at))).await;
        let done = match in_time {
            Ok(done) => done,
            Err(_) => self.storage.freeze(None).await,
        };
        match (done, random()) {
            (Some(Freeze::Done(frozen, index)), Ok(ticket)) => {
                self.keep(Snapshot { ticket, frozen, _files: files, used_at: Instant::now(), read_ahead: None });
                FreezeAnswer::Frozen { ticket, index }
            }
            (Some(Freeze::Passed(index)), _) => FreezeAnswer::Passed { index },
            (Some(Freeze::Done(..) | Freeze::NoStore) | None, _) => FreezeAnswer::NoStore,
        }
    }

    /// Keeps a snapshot until it is scanned, or unused for `SNAPSHOT_LIFETIME`.
    fn keep(&self, snapshot: Snapshot) {
        let ticket = snapshot.ticket;
        let mut kept = lock(&self.frozen);
        if kept.len() >= SNAPSHOTS_MAX {
            kept.remove(0);
        }
        kept.push(snapshot);
        drop(kept);
        let node = self.clone();
        actix_rt::spawn(async move {
            loop {
                sleep(SNAPSHOT_LIFETIME / 10).await;
                let mut kept = lock(&node.frozen);
                kept.retain(|one| one.ticket != ticket || one.used_at.elapsed() < SNAPSHOT_LIFETIME);
                if kept.iter().all(|one| one.ticket != ticket) {
                    return;
                }
            }
        });
    }

    /// Drops a snapshot whose reader is done, so that it holds no deleted data on the disk.
    pub fn release(&self, ticket: u64) {
        lock(&self.frozen).retain(|one| one.ticket != ticket);
    }

    /// Reads one part of the ticket's snapshot, on a separate thread.
    pub async fn copy(&self, ticket: u64, from: CopyFrom) -> Copied {
        let reading = lock(&self.frozen).iter_mut().find(|one| one.ticket == ticket).map(|one| one.read(from));
        let Some(reading) = reading else { return Copied::Gone };
        let part = reading.await.unwrap_or_else(unreadable);
        if let Copied::Pairs(pairs, false) = &part
            && let Some(one) = lock(&self.frozen).iter_mut().find(|one| one.ticket == ticket)
        {
            let next = pairs.following(&[]);
            one.read_ahead = Some((next.clone(), one.read(next)));
        }
        part
    }

    /// Scans the ticket's whole snapshot, without a timeout.
    pub async fn scan(&self, ticket: u64) -> ScanAnswer {
        let taken = lock(&self.frozen).extract_if(.., |one| one.ticket == ticket).next();
        let Some(Snapshot { frozen, .. }) = taken else { return ScanAnswer::Gone };
        read_on_thread("scan", move || scan(&frozen)).await.map_or_else(ScanAnswer::Unreadable, ScanAnswer::Whole)
    }

    /// The hash of the entry at an index, if the log has it.
    pub async fn chain_at(&self, at: Index) -> Option<Hash> {
        time::timeout(STATUS_TIMEOUT, self.storage.chain_at(at)).await.ok().flatten()
    }

    /// hands over if this node is the primary and there are other replicas. Waits for the view of the next
    /// primary, and then for the answers to all clients. Each wait ends after `timeout`.
    pub async fn hand_over(&self, timeout: Duration) {
        let observer = &self.executor.observer;
        if observer.view().is_some_and(|view| view.is_primary(self.me()) && view.replicas.len() > 1) {
            let handed_over = async {
                // Repeated, because a primary forgets the request if it has just begun or its campaign fails.
                loop {
                    self.executor.notify(Note::HandOver { to: None });
                    if time::timeout(HAND_OVER_REPEAT, observer.deposed(self.me())).await.is_ok() {
                        return;
                    }
                }
            };
            if time::timeout(timeout, handed_over).await.is_err() {
                log::warn!("no replica took over within {} ms", timeout.as_millis());
            }
            self.executor.stop_sending();
        } else {
            self.executor.notify(Note::HandOver { to: None }); // a secondary tells the primary that this is no crash.
        }
        let _ = time::timeout(timeout, self.drained()).await;
    }

    async fn drained(&self) {
        while self.executor.pending.count() > 0 {
            sleep(DRAIN_POLL).await;
        }
    }

    /// Flushes and closes the storage. Requests that still wait in the actor `Storage` are lost, as in a crash.
    pub fn stop(self) {
        let eraser = lock(&self.eraser).take();
        drop(eraser); // Waits for its thread, which keeps the directory open.
        self.storage.stop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::executor::tests::{Probe, executor};
    use lockstep_chat::{Query, ReadMessage};
    use lockstep_protocol::ids::Timestamp;

    #[actix_rt::test]
    async fn a_call_that_is_late_keeps_no_other_answer_back() {
        let executor = executor(&Probe::default());
        let mut pending = PendingRequests { executor: &executor, waiting: VecDeque::new() };
        pending
            .open((1..=3).map(|id| ClientRequest::Read(Query::Message(ReadMessage { id: Timestamp(id) }))).collect());
        let requests: Vec<_> = pending.waiting.iter().map(|(request, ..)| *request).collect();
        let answer = Answer::Failed(OperationError::Aborted);
        executor.pending.answer(requests[0], answer.clone());
        executor.pending.answer(requests[2], answer.clone());
        let answers = pending.answers(Duration::from_millis(20)).await;
        assert_eq!(answers, [(false, Some(answer.clone())), (false, None), (false, Some(answer))]);
        assert_eq!(executor.pending.count(), 1);
        drop(pending);
        assert_eq!(executor.pending.count(), 0, "its caller went away");
    }
}
