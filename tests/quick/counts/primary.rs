//! A primary without replication: the real store on a disk in memory, with counters for its reads and its calls.
//!
//! Each write is one entry. Long queries have one memo, and the gateways' feeds have another. Short queries are counted
//! without theirs. The engine's cache of hot rows would lie below the counters.

use super::figures::Counts;
use crate::api::cluster::view_7;
use lockstep_actors::gateway::ClientRequest;
use lockstep_actors::wall_clock::now;
use lockstep_chat::table::kv::{Assisted, Direction, KeyRange, Kv, ReadKv, Result, Table, Visit};
use lockstep_chat::table::memo::{self, Memo};
use lockstep_chat::table::stamps::{SLOTS, Stamps};
use lockstep_chat::{Hints, Outcome, Proof, Query, changes};
use lockstep_protocol::feed::{self, Consumer, Feed, Position};
use lockstep_protocol::ids::{Address, Incarnation, Index, NodeId, Peer, Timestamp, ViewNumber, Voter};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::operation::{Answer, LoggedOperation, Operation, Receipt};
use lockstep_protocol::storage::Verdict;
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::store::{self, State};
use lockstep_protocol::version::NEWEST;
use std::cell::RefCell;
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::sync::watch;

#[derive(Default)]
struct CountedDisk {
    inner: SimDisk,
    counts: RefCell<Counts>,
}

impl ReadKv for CountedDisk {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.counts.borrow_mut().lookups += 1;
        self.inner.get(table, key)
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        self.counts.borrow_mut().scans += 1;
        self.inner.scan(table, range, direction, &mut |key, value| {
            self.counts.borrow_mut().pairs += 1;
            visit(key, value)
        })
    }
}

struct Node {
    disk: CountedDisk,
    state: State,
    hints: Hints,
    stamps: Arc<Stamps>,
    query_memo: Memo,
    feed_memo: Memo,
    view: ViewNumber,
    applied: watch::Sender<Index>,
}

fn peer(number: u32) -> Peer {
    let address = Address::new(&format!("n{number}"));
    Peer { voter: Voter::Replica(NodeId(number)), incarnation: Incarnation(number.into()), address }
}

/// A debug build would read each remembered fact again.
fn unchecked_memo(stamps: &Arc<Stamps>) -> Memo {
    let mut memo = Memo::new(stamps.clone(), memo::BYTES_MAX);
    memo.is_checked = false;
    memo
}

impl Node {
    fn assisted<'n>(&'n self, memo: Option<&'n Memo>) -> Assisted<'n> {
        Assisted { store: &self.disk, team_time: Some(now()), memo, index: None }
    }

    fn receipt(&self, copies: u32) -> Receipt {
        Receipt { view: self.view, index: self.state.index, copies }
    }

    fn read(&self, query: &Query) -> Answer {
        let kv = self.assisted(query.is_long().then_some(&self.query_memo));
        match store::query(&kv, query).expect("a sound store") {
            Ok(found) => Answer::Read(found, self.receipt(0)),
            Err(error) => Answer::Failed(error),
        }
    }

    /// Panics at a refusal, because a refused write would seem cheap.
    fn write(&mut self, mut operation: Operation) -> Answer {
        let verdicts = store::validate(&self.assisted(None), std::slice::from_ref(&operation), &self.hints);
        let verdict = verdicts.expect("a sound store").remove(0);
        let Verdict::Valid(channel, mentions) = verdict else { panic!("{verdict:?} for {operation:?}") };

        let at = now().max(Timestamp(self.state.last_timestamp.0 + operation.action.id_count()));
        operation.action.enrich_with(mentions, None);
        let operations = vec![LoggedOperation { operation: operation.with_proof(Proof::Claimed), channel, at }];

        let batch = Batch::Operations { operations, keys_at: Timestamp(0), expire_keys_before: Timestamp(0) };
        let outcome = self.apply(batch).remove(0);
        assert!(!matches!(outcome, Outcome::Aborted), "a valid write was aborted");
        Answer::Written(outcome, self.receipt(1))
    }

    fn apply(&mut self, batch: Batch) -> Vec<Outcome> {
        let entry = Entry::new(self.state.index.next(), self.state.hash, batch);
        let applied = store::apply(&self.disk, &self.state, &entry, &[], &mut self.hints).expect("a sound store");
        self.state = applied.state;

        changes::stamp(&self.stamps, &self.disk, &applied.changes).expect("a sound store");
        self.query_memo.as_of = self.stamps.now();
        self.feed_memo.as_of = self.stamps.now();

        // The allocations of this disk say nothing about a real engine.
        allocation_counter::opt_out(|| {
            self.disk.inner.write(applied.changes).expect("a sound disk");
            self.disk.inner.flush().expect("a sound disk");
        });
        self.applied.send_replace(self.state.index);
        applied.outcomes
    }
}

/// Clones share the state.
#[derive(Clone)]
pub struct Primary(Arc<Mutex<Node>>);

impl Primary {
    /// An empty cluster of the newest version.
    pub fn start() -> Self {
        let view = view_7(&peer(1), &peer(3), None);
        let stamps = Arc::new(Stamps::new([1; 16], SLOTS));
        let mut node = Node {
            disk: CountedDisk::default(),
            state: State::default(),
            hints: Hints::default(),
            query_memo: unchecked_memo(&stamps),
            feed_memo: unchecked_memo(&stamps),
            stamps,
            view: view.number,
            applied: watch::Sender::default(),
        };

        node.apply(Batch::View(Arc::unwrap_or_clone(view)));
        node.apply(Batch::Upgrade(NEWEST));
        Self(Arc::new(Mutex::new(node)))
    }

    fn node(&self) -> MutexGuard<'_, Node> {
        self.0.lock().expect("the primary has not panicked")
    }

    pub fn call(&self, request: ClientRequest) -> Answer {
        let mut node = self.node();
        node.disk.counts.get_mut().calls += 1;
        match request {
            ClientRequest::Read(query) => node.read(&query),
            ClientRequest::Write(operation) => node.write(operation),
            ClientRequest::ProvenWrite(proof, operation) => node.write(operation.with_proof(proof)),
            ClientRequest::Operator(request) => panic!("a page has caused {request:?}"),
        }
    }

    /// Writes without a gateway. Returns the timestamp of the operation.
    pub fn commit(&self, operation: Operation) -> Timestamp {
        let mut node = self.node();
        node.write(operation);
        node.state.last_timestamp
    }

    /// The next id is at least a second after the last one.
    pub fn skip_a_second(&self) {
        self.node().state.last_timestamp.0 += 1_000_000;
    }

    pub fn feed(&self, consumer: &Consumer, after: Option<Position>) -> Feed {
        let node = self.node();
        let kv = node.assisted((*consumer == Consumer::Gateway).then_some(&node.feed_memo));
        feed::read_for(&kv, consumer, after, usize::MAX).expect("a sound store")
    }

    /// The last entry.
    pub fn applied(&self) -> watch::Receiver<Index> {
        self.node().applied.subscribe()
    }

    /// Since the last call, and without the allocations.
    pub fn take_counts(&self) -> Counts {
        self.node().disk.counts.take()
    }
}
