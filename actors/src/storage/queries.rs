//! The thread that answers queries from snapshots, so that a read never waits for a flush, nor delays a vote.
//!
//! A query must see each entry that the storage was asked to apply before it (S2). So it waits until the storage thread has
//! served the earlier requests that change the store, and for nothing else. On the primary, those requests need no flush,
//! and each one comes before the log write of the next entry. Long queries go on to further threads (`walks.rs`).

use super::OnEvents;
use super::thread::FailureReporter;
use super::walks::{Walk, Walks};
use crate::engine::reader::Reader;
use crate::engine::{Engine, threads};
use crate::{lock, memory};
use lockstep_chat::Query;
use lockstep_chat::table::memo::Memo;
use lockstep_index::Published;
use lockstep_protocol::ids::{RequestId, Timestamp};
use lockstep_protocol::storage::kv::{Assisted, TableError};
use lockstep_protocol::storage::{StorageEvent, is_half_installed};
use lockstep_protocol::store;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread::JoinHandle;

/// The most queries in one group, so that the first of them do not wait too long for their answers.
const GROUP_QUERIES_MAX: usize = 256;
/// The most pages in one group, because their answers stay in memory until the group is done.
const GROUP_PAGES_MAX: usize = 32;

pub(super) type TeamClock = Arc<dyn Fn() -> Timestamp + Send + Sync>;

enum Order {
    /// `after` is the number of changes that the query must see.
    Answer {
        request: RequestId,
        query: Query,
        after: u64,
    },
    FollowClock(TeamClock),
    Stop,
}

/// Counts the requests that change the store.
#[derive(Default)]
struct Changes {
    asked: AtomicU64,
    served: Mutex<Served>,
    progress: Condvar,
}

#[derive(Default)]
struct Served {
    count: u64,
    /// A notification is a system call, which most writes need not pay.
    is_awaited: bool,
    has_ended: bool,
}

impl Changes {
    fn update(&self, change: impl FnOnce(&mut Served)) {
        let mut served = lock(&self.served);
        change(&mut served);
        if std::mem::take(&mut served.is_awaited) {
            self.progress.notify_one();
        }
    }

    /// Returns false if the storage has ended before it served that many.
    fn wait_for(&self, count: u64) -> bool {
        let must_wait = |served: &mut Served| {
            served.is_awaited = served.count < count && !served.has_ended;
            served.is_awaited
        };
        self.progress.wait_while(lock(&self.served), must_wait).unwrap_or_else(PoisonError::into_inner).count >= count
    }
}

/// Sends queries to the thread. It does nothing after the storage has ended.
#[derive(Clone)]
pub(super) struct Queries {
    orders: Sender<Order>,
    changes: Arc<Changes>,
}

impl Queries {
    pub(super) fn ask(&self, request: RequestId, query: Query) {
        let _ = self.orders.send(Order::Answer { request, query, after: self.changes.asked.load(Ordering::Acquire) });
    }

    /// Later queries wait for one more change of the store.
    pub(super) fn expect_change(&self) {
        self.changes.asked.fetch_add(1, Ordering::AcqRel);
    }

    pub(super) fn follow_clock(&self, clock: TeamClock) {
        let _ = self.orders.send(Order::FollowClock(clock));
    }
}

/// Dropping this stops the thread, and releases its snapshots.
pub(super) struct QueryThread {
    pub(super) queries: Queries,
    thread: Option<JoinHandle<()>>,
}

impl QueryThread {
    pub(super) fn start(
        engine: &Engine,
        on_events: &Arc<OnEvents>,
        failure: &FailureReporter,
        search_index: Arc<Published>,
    ) -> Result<Self, TableError> {
        let (orders, waiting) = channel();
        let changes = Arc::<Changes>::default();
        let mut answerer = Answerer {
            walks: Walks::start(on_events, failure, &engine.stamps)?,
            reader: Reader::new(engine.freezer()),
            // Its facts are small: the hashes of pages, and each caller's reach.
            memo: Memo::new(engine.stamps.clone(), memory::shares().memo_bytes / 8),
            search_index,
            team_clock: None,
            changes: changes.clone(),
            on_events: on_events.clone(),
        };

        let failure = failure.clone();
        let run = move || answerer.answer_all(&waiting).unwrap_or_else(|error| failure.report(error));
        Ok(Self { queries: Queries { orders, changes }, thread: Some(threads::spawn("queries", run)?) })
    }

    pub(super) fn report_served(&self, changes: u64) {
        self.queries.changes.update(|served| served.count += changes);
    }
}

impl Drop for QueryThread {
    fn drop(&mut self) {
        self.queries.changes.update(|served| served.has_ended = true);
        let _ = self.queries.orders.send(Order::Stop); // The thread may have failed.
        if let Some(thread) = self.thread.take() {
            let _ = thread.join(); // A panic has aborted the process already.
        }
    }
}

struct Answerer {
    walks: Walks,
    reader: Reader,
    memo: Memo,
    search_index: Arc<Published>,
    team_clock: Option<TeamClock>,
    changes: Arc<Changes>,
    on_events: Arc<OnEvents>,
}

impl Answerer {
    fn answer_all(&mut self, waiting: &Receiver<Order>) -> Result<(), TableError> {
        let mut is_last = false;
        while !is_last {
            let (mut group, mut pages, mut changes) = (Vec::new(), 0, 0);
            for order in std::iter::once(waiting.recv().unwrap_or(Order::Stop)).chain(waiting.try_iter()) {
                match order {
                    Order::Answer { request, query, after } => {
                        pages += usize::from(query.is_page());
                        changes = changes.max(after);
                        group.push((request, query));
                    }
                    Order::FollowClock(clock) => self.team_clock = Some(clock),
                    Order::Stop => is_last = true,
                }
                if is_last || group.len() >= GROUP_QUERIES_MAX || pages >= GROUP_PAGES_MAX {
                    break;
                }
            }

            if !group.is_empty() && self.changes.wait_for(changes) {
                self.answer(group)?;
            }
        }
        Ok(())
    }

    fn answer(&mut self, group: Vec<(RequestId, Query)>) -> Result<(), TableError> {
        // The search index must not be newer than the snapshot.
        let is_search = |query: &Query| matches!(query.split().1, Query::FindMessages(_));
        let search = group.iter().any(|(_, query)| is_search(query)).then(|| self.search_index.for_search()).flatten();
        let snapshot = self.reader.snapshot();
        let is_whole = !is_half_installed(&snapshot)?;
        let index = store::state(&snapshot)?.index;
        let team_time = self.team_clock.as_ref().map(|clock| clock());
        self.memo.as_of = snapshot.frozen.as_of;
        let kv = Assisted { store: &snapshot, team_time, memo: Some(&self.memo), index: None };

        let mut events = Vec::with_capacity(group.len());
        for (request, query) in group {
            if !is_whole {
                events.push(StorageEvent::Queried { request, found: store::query_empty(&query), index });
            } else if query.is_long() {
                let search = if is_search(&query) { search.clone() } else { None };
                self.walks.answer(Walk { request, query, frozen: snapshot.frozen.clone(), team_time, search, index });
            } else {
                events.push(StorageEvent::Queried { request, found: store::query(&kv, &query)?, index });
            }
        }
        if !events.is_empty() {
            (self.on_events)(events);
        }
        Ok(())
    }
}
