//! Answers long queries on two threads: one for searches, one for the others. Callers take turns, so that none can hold
//! the others up.
//!
//! With thousands of channels, these queries would delay all other reads (`queries.rs`). Each query brings its snapshot.

use super::OnEvents;
use super::thread::FailureReporter;
use crate::engine::Frozen;
use crate::engine::threads::Background;
use lockstep_chat::table::memo::{Memo, Stamps};
use lockstep_chat::types::index::SearchIndex;
use lockstep_chat::{Cost, Query, UserName};
use lockstep_protocol::ids::{Index, RequestId, Timestamp};
use lockstep_protocol::storage::StorageEvent;
use lockstep_protocol::storage::kv::{Assisted, TableError};
use lockstep_protocol::store;
use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Receiver;

pub struct Walk {
    pub request: RequestId,
    pub query: Query,
    pub frozen: Frozen,
    pub team_time: Option<Timestamp>,
    pub search: Option<Arc<dyn SearchIndex>>,
    /// The last entry in the snapshot.
    pub index: Index,
}

/// One queue for each caller, in the order of their turns. Callers without a name share a queue.
struct FairQueue<T>(VecDeque<(Option<UserName>, VecDeque<T>)>);

impl<T> Default for FairQueue<T> {
    fn default() -> Self {
        Self(VecDeque::new())
    }
}

impl<T> FairQueue<T> {
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn push(&mut self, caller: Option<UserName>, job: T) {
        match self.0.iter_mut().find(|(known, _)| *known == caller) {
            Some((_, jobs)) => jobs.push_back(job),
            None => self.0.push_back((caller, [job].into())),
        }
    }

    fn pop(&mut self) -> Option<T> {
        let (caller, mut jobs) = self.0.pop_front()?;
        let job = jobs.pop_front();
        if !jobs.is_empty() {
            self.0.push_back((caller, jobs));
        }
        job
    }
}

/// While streams wait to start, all other queries together get one of this many turns.
const TURNS_PER_OTHER: usize = 4;
/// Among those, an inbox gets one of this many turns.
const TURNS_PER_INBOX: usize = 16;

/// Under overload, the start of a stream comes first, because its user gets no messages meanwhile. Inboxes come last,
/// because the page shows a conversation without them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rank {
    Urgent,
    Other,
    Inbox,
}

impl Rank {
    fn of(query: &Query) -> Self {
        if query.is_urgent() {
            Self::Urgent
        } else if query.cost() == Cost::Inbox {
            Self::Inbox
        } else {
            Self::Other
        }
    }
}

struct Queue<T> {
    streams: FairQueue<T>,
    others: FairQueue<T>,
    inboxes: FairQueue<T>,
    turn: usize,
    /// Counts only the turns that the streams leave.
    other_turn: usize,
}

impl<T> Queue<T> {
    fn new() -> Self {
        Self {
            streams: FairQueue::default(),
            others: FairQueue::default(),
            inboxes: FairQueue::default(),
            turn: 0,
            other_turn: 0,
        }
    }

    fn is_empty(&self) -> bool {
        self.streams.is_empty() && self.others.is_empty() && self.inboxes.is_empty()
    }

    fn push(&mut self, rank: Rank, caller: Option<UserName>, job: T) {
        match rank {
            Rank::Urgent => self.streams.push(caller, job),
            Rank::Other => self.others.push(caller, job),
            Rank::Inbox => self.inboxes.push(caller, job),
        }
    }

    fn pop(&mut self) -> Option<T> {
        self.turn = (self.turn + 1) % TURNS_PER_OTHER;
        let do_others_wait = !self.others.is_empty() || !self.inboxes.is_empty();
        let is_other_due = self.streams.is_empty() || (self.turn == 0 && do_others_wait);
        if !is_other_due {
            return self.streams.pop();
        }

        self.other_turn = (self.other_turn + 1) % TURNS_PER_INBOX;
        let is_inbox_due = self.others.is_empty() || (self.other_turn == 0 && !self.inboxes.is_empty());
        if is_inbox_due { self.inboxes.pop() } else { self.others.pop() }
    }
}

/// Dropping this stops the threads.
pub struct Walks {
    scans: Background<Walk>,
    searches: Background<Walk>,
    is_stopped: Arc<AtomicBool>,
}

impl Walks {
    pub fn start(
        on_events: &Arc<OnEvents>,
        failure: &FailureReporter,
        stamps: &Arc<Stamps>,
    ) -> Result<Self, TableError> {
        let is_stopped = Arc::new(AtomicBool::new(false));
        let start = |name| {
            let memo = Memo::new(stamps.clone(), crate::memory::shares().memo_bytes);
            Self::thread(name, memo, on_events.clone(), failure.clone(), is_stopped.clone())
        };
        Ok(Self { scans: start("scans")?, searches: start("searches")?, is_stopped })
    }

    fn thread(
        name: &str,
        mut memo: Memo,
        on_events: Arc<OnEvents>,
        failure: FailureReporter,
        stop: Arc<AtomicBool>,
    ) -> Result<Background<Walk>, TableError> {
        Background::start(name, move |waiting: Receiver<Walk>| {
            let mut turns = Queue::new();
            while !stop.load(Ordering::Relaxed) {
                let first = if turns.is_empty() { waiting.recv().ok() } else { None };
                for walk in first.into_iter().chain(waiting.try_iter()) {
                    turns.push(Rank::of(&walk.query), walk.query.split().0.map(|caller| caller.user.clone()), walk);
                }
                let Some(Walk { request, query, frozen, team_time, search, index }) = turns.pop() else { return };
                memo.as_of = frozen.as_of;
                match store::query(
                    &Assisted { store: &frozen, team_time, memo: Some(&memo), index: search.as_deref() },
                    &query,
                ) {
                    Ok(found) => on_events(vec![StorageEvent::Queried { request, found, index }]),
                    Err(error) => return failure.report(error),
                }
            }
        })
    }

    pub fn answer(&self, walk: Walk) {
        let thread = if walk.query.cost() == Cost::Search { &self.searches } else { &self.scans };
        thread.send(walk);
    }
}

impl Drop for Walks {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inboxes_yield_to_other_queries_and_do_not_starve() {
        let mut queue = Queue::new();
        for rank in [[Rank::Inbox; 20], [Rank::Other; 20]].concat() {
            queue.push(rank, None, rank);
        }
        let order = Vec::from_iter(std::iter::from_fn(|| queue.pop()));
        assert_eq!((order.len(), order.iter().position(|rank| *rank == Rank::Inbox)), (40, Some(TURNS_PER_INBOX - 1)));
    }

    #[test]
    fn many_queries_of_one_caller_delay_another_caller_by_one() {
        let mut turns = FairQueue::default();
        for (caller, job) in [("ada", 1), ("ada", 2), ("ada", 3), ("bob", 4), ("bob", 5)] {
            turns.push(UserName::new(caller).ok(), job);
        }
        assert_eq!(Vec::from_iter(std::iter::from_fn(|| turns.pop())), [1, 4, 2, 5, 3]);
    }

    #[test]
    fn streams_start_first_and_starve_nobody() {
        let stream = Rank::of(&lockstep_chat::ReadVisibility.into());
        let mut queue = Queue::new();
        for (job, rank) in [Rank::Inbox, Rank::Other].into_iter().chain([stream; 10]).enumerate() {
            queue.push(rank, None, job);
        }

        assert_eq!(Vec::from_iter(std::iter::from_fn(|| queue.pop())), [2, 3, 4, 1, 5, 6, 7, 0, 8, 9, 10, 11]);
    }
}
