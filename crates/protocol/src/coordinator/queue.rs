//! Writes that wait at the primary for validation, for locks, and for their batch.
//!
//! - The store validates new operations together, while other entries are out for votes. So forming a batch needs no
//!   request to the store. A verdict stays true until then, with the exceptions of R-2, such as a message's limit on
//!   stars.
//! - A ticket is the lock owner for all operations on one channel in one batch. It takes IX on the store and then
//!   X on its channel. The move of a thread has a ticket for two channels, which it locks in canonical order. So tickets
//!   cannot deadlock.
//! - New operations join a waiting ticket. Once that ticket is in a batch, they share the next ticket, which queues
//!   behind it.
//!
//! Not here: sending (`sending.rs`), and the lock table (`lock.rs`).

use crate::ids::{Millis, RequestId};
use crate::lock::{LockOwner, Mode, Resource};
use crate::machine::{Effects, Limits, Note};
use crate::operation::{IdempotencyKey, Operation, ScopedKey};
use crate::storage::Verdict;
use lockstep_chat::{ChannelName, Mentions, Outcome, Refusal};
use std::collections::{BTreeMap, BTreeSet};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

/// The sequence number of a waiting operation.
type Arrival = u64;

#[derive(Clone, Debug)]
pub(super) struct Pending {
    /// All requests for this operation with the same key.
    pub requests: Vec<RequestId>,
    pub operation: Operation,
    /// The key as the client wrote it, if the primary has removed its quotes.
    pub quoted: Option<IdempotencyKey>,
    /// From the verdict.
    pub mentions: Mentions,
}

impl Pending {
    /// The operation as the store validates it: with the key as the client wrote it.
    fn as_written(&self) -> Operation {
        let mut operation = self.operation.clone();
        operation.owner.key = self.quoted.clone().unwrap_or(operation.owner.key);
        operation
    }
}

/// The channel from the verdict, and the operation's second one if it has two.
type Channels = (ChannelName, Option<ChannelName>);

#[derive(Clone, Debug)]
struct Ticket {
    channels: Channels,
    granted: bool,
    /// When the wait for its locks fails.
    until: Millis,
    /// In order, and never empty.
    arrivals: Vec<Arrival>,
}

/// The waiting clients of a batch that this primary formed itself, with no other primary since.
#[derive(Clone, Debug, Default)]
pub(super) struct Clients {
    /// In order of arrival, each with the channel that it touches.
    pub operations: Vec<(ChannelName, Pending)>,
    /// Held until the store was asked to apply the batch or its abort, or else until the clients are answered.
    pub tickets: Vec<LockOwner>,
    /// Sorted hashes of the operations' keys. A lookup skips the batch if the key's hash is missing.
    keys: Vec<u64>,
    /// Voting attempts so far.
    pub attempts: u32,
    /// Set once the batch is applied.
    pub outcomes: Option<Vec<Outcome>>,
    /// An abort entry has replaced the batch.
    pub aborted: bool,
}

fn key_hash(key: &ScopedKey) -> u64 {
    xxh3_64_with_seed(key.key.as_str().as_bytes(), xxh3_64(key.user.as_str().as_bytes()))
}

impl Clients {
    /// The total size of the operations' texts and other content, such as parts of files.
    pub fn bytes(&self) -> usize {
        self.operations.iter().map(|(_, pending)| pending.operation.action.text_bytes()).sum()
    }

    pub fn with_key(&mut self, key: &ScopedKey) -> Option<&mut Pending> {
        self.keys.binary_search(&key_hash(key)).ok()?;
        self.operations.iter_mut().map(|(_, pending)| pending).find(|pending| pending.operation.owner == *key)
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Queue {
    arrivals: Arrival,
    last_ticket: u64,
    waiting: BTreeMap<Arrival, Pending>,
    /// Operations that still need validation, in order. `validating` holds those that the store validates in `round`.
    unvalidated: Vec<Arrival>,
    validating: Vec<Arrival>,
    round: u64,
    tickets: BTreeMap<u64, Ticket>,
    /// The ticket of a channel that new operations may join.
    open: BTreeMap<Channels, u64>,
    /// The waiting operations by the hashes of their keys, which are cheaper to compare. Hashes may collide.
    keys: BTreeSet<(u64, Arrival)>,
    /// Whether validation and locks may be requested. True from the start of service until the next view.
    is_serving: bool,
}

impl Queue {
    pub fn len(&self) -> usize {
        self.waiting.len()
    }

    pub fn check(&self) {
        assert_eq!(self.keys.len(), self.waiting.len(), "each waiting operation can be found by its key (S3)");
        assert_eq!(self.open.len(), self.tickets.len(), "a channel has at most one waiting ticket");
        let validated = self.waiting.len().checked_sub(self.unvalidated.len() + self.validating.len());
        assert!(validated >= Some(self.tickets.len()), "each ticket has a validated operation");
        assert!(self.is_serving || self.validating.is_empty(), "only a serving primary validates operations (R-16)");
    }

    /// A number that no ticket of this process has had.
    pub fn new_ticket(&mut self) -> u64 {
        self.last_ticket += 1;
        self.last_ticket
    }

    /// The operation that waits under this key.
    pub fn with_key(&mut self, key: &ScopedKey) -> Option<&mut Pending> {
        let hash = key_hash(key);
        let mut arrivals = self.keys.range((hash, 0)..=(hash, Arrival::MAX)).map(|(_, arrival)| arrival);
        let has_key = |arrival: &&Arrival| self.waiting.get(arrival).is_some_and(|known| known.operation.owner == *key);
        let arrival = arrivals.find(has_key)?;
        self.waiting.get_mut(arrival)
    }

    pub fn push(&mut self, request: RequestId, operation: Operation, quoted: Option<IdempotencyKey>) {
        assert!(self.with_key(&operation.owner).is_none(), "an idempotency key waits at most once (S3)");
        self.arrivals += 1;
        self.keys.insert((key_hash(&operation.owner), self.arrivals));
        self.waiting.insert(
            self.arrivals,
            Pending { requests: vec![request], operation, quoted, mentions: Mentions::default() },
        );
        self.unvalidated.push(self.arrivals);
    }

    /// The next validation round and its operations, at most one batch. Only one round runs at a time, so rounds grow
    /// with the load.
    pub fn next_validation(&mut self, limits: &Limits) -> Option<(u64, Vec<Operation>)> {
        if !self.is_serving || !self.validating.is_empty() || self.unvalidated.is_empty() {
            return None;
        }
        self.round += 1;
        let mut bytes = 0;
        let fits = |arrival: &&Arrival| {
            bytes += self.waiting.get(*arrival).map_or(0, |pending| pending.operation.action.weight());
            bytes <= limits.batch_bytes_max
        };
        let count = self.unvalidated.iter().take(limits.batch_ops_max).take_while(fits).count().max(1);
        self.validating = self.unvalidated.drain(..count).collect();
        let operations = self.validating.iter().filter_map(|arrival| self.waiting.get(arrival));
        Some((self.round, operations.map(Pending::as_written).collect()))
    }

    /// Valid operations request their locks, unless `no_space` refuses them. The others are returned with their
    /// verdicts. An answer to an earlier round is ignored.
    pub fn on_verdicts(
        &mut self,
        round: u64,
        verdicts: Vec<Verdict>,
        no_space: impl Fn(&Operation) -> Option<Refusal>,
        until: Millis,
        out: &mut Effects,
    ) -> Vec<(Pending, Verdict)> {
        let mut refused = Vec::new();
        if round != self.round {
            return refused;
        }
        for (arrival, verdict) in std::mem::take(&mut self.validating).into_iter().zip(verdicts) {
            let is_new = |_: &&Pending| matches!(verdict, Verdict::Valid(..));
            let refusal = self.waiting.get(&arrival).filter(is_new).and_then(|pending| no_space(&pending.operation));
            let verdict = refusal.map_or(verdict, |refusal| Verdict::Failed(refusal.into()));
            match verdict {
                Verdict::Valid(channel, mentions) => {
                    let mut second = None;
                    if let Some(pending) = self.waiting.get_mut(&arrival) {
                        pending.mentions = mentions;
                        second = pending.operation.action.second_lock().cloned();
                    }
                    self.join(arrival, (channel, second), until, out);
                }
                Verdict::Known(..) | Verdict::Failed(_) => {
                    refused.extend(self.take(arrival).map(|pending| (pending, verdict)));
                }
            }
        }
        refused
    }

    /// Adds the operation to its channel's ticket. A new ticket requests its locks.
    fn join(&mut self, arrival: Arrival, channels: Channels, until: Millis, out: &mut Effects) {
        assert!(self.is_serving, "clients get locks only while the primary serves (R-16)");
        assert!(self.waiting.contains_key(&arrival), "only a waiting operation requests locks (R-1)");
        if let Some(ticket) = self.open.get(&channels).and_then(|number| self.tickets.get_mut(number)) {
            assert!(ticket.arrivals.last() < Some(&arrival), "a ticket has each operation once, in order (R-1)");
            return ticket.arrivals.push(arrival);
        }
        let number = self.new_ticket();
        let mut locks = Resource::locks_to_write(channels.0.clone());
        locks.extend(channels.1.clone().map(|second| (Resource::Channel(second), Mode::Exclusive)));
        out.notify(Note::Acquire { owner: LockOwner::Ticket(number), locks });
        self.open.insert(channels.clone(), number);
        self.tickets.insert(number, Ticket { channels, granted: false, until, arrivals: vec![arrival] });
    }

    fn take(&mut self, arrival: Arrival) -> Option<Pending> {
        let pending = self.waiting.remove(&arrival)?;
        self.keys.remove(&(key_hash(&pending.operation.owner), arrival));
        Some(pending)
    }

    /// Marks a ticket as granted. Returns false if it is unknown.
    pub fn granted(&mut self, number: u64) -> bool {
        self.tickets.get_mut(&number).map(|ticket| ticket.granted = true).is_some()
    }

    /// Whether a batch could be formed now.
    pub fn is_ready(&self) -> bool {
        self.tickets.values().any(|ticket| ticket.granted)
    }

    /// Picks the next batch: granted operations in order of arrival, up to the limits, but at least one.
    pub fn pick(&mut self, limits: &Limits, until: Millis, out: &mut Effects) -> Clients {
        let granted = self.tickets.iter().filter(|(_, ticket)| ticket.granted);
        let granted = granted.flat_map(|(number, ticket)| {
            ticket.arrivals.iter().map(|arrival| (*arrival, (*number, ticket.channels.0.clone())))
        });
        let mut granted: Vec<(Arrival, (u64, ChannelName))> = granted.collect();
        granted.sort_unstable_by_key(|(arrival, _)| *arrival);
        let mut clients = Clients::default();
        clients.operations.reserve(granted.len().min(limits.batch_ops_max));
        let mut used = BTreeSet::new();
        let mut bytes = 0;
        for (arrival, (number, channel)) in granted {
            bytes += self.waiting.get(&arrival).map_or(0, |pending| pending.operation.action.weight());
            let full = clients.operations.len() >= limits.batch_ops_max || bytes > limits.batch_bytes_max;
            if full && !clients.operations.is_empty() {
                break;
            }
            used.insert(number);
            clients.operations.extend(self.take(arrival).map(|pending| (channel, pending)));
        }
        clients.tickets = used.iter().map(|number| LockOwner::Ticket(*number)).collect();
        clients.keys = clients.operations.iter().map(|(_, pending)| key_hash(&pending.operation.owner)).collect();
        clients.keys.sort_unstable();
        used.into_iter().for_each(|number| self.close(number, until, out));
        clients
    }

    /// Closes a ticket of a batch. Its remaining operations queue again under a new ticket.
    fn close(&mut self, number: u64, until: Millis, out: &mut Effects) {
        let Some(Ticket { channels, mut arrivals, granted, .. }) = self.tickets.remove(&number) else { return };
        assert!(granted, "an operation enters a batch only under its locks (R-1)");
        self.open.remove(&channels);
        arrivals.retain(|arrival| self.waiting.contains_key(arrival));
        arrivals.into_iter().for_each(|arrival| self.join(arrival, channels.clone(), until, out));
    }

    /// Suspends validation and lock requests until [`Self::serve`]. A lock granted meanwhile could block an inherited
    /// entry, and a verdict could depend on such an entry.
    pub fn hold(&mut self) {
        self.is_serving = false;
        self.round += 1;
        let validating = std::mem::take(&mut self.validating);
        self.unvalidated.splice(..0, validating);
    }

    /// Resumes validation and lock requests. The timeouts of waiting tickets start now.
    pub fn serve(&mut self, until: Millis) {
        self.is_serving = true;
        self.restart_waits(until);
    }

    /// Restarts the lock timeouts, so that time spent behind a batch in flight does not count.
    pub fn restart_waits(&mut self, until: Millis) {
        for ticket in self.tickets.values_mut().filter(|ticket| !ticket.granted) {
            ticket.until = until;
        }
    }

    /// The earliest lock timeout.
    pub fn deadline(&self) -> Option<Millis> {
        self.tickets.values().filter(|ticket| !ticket.granted).map(|ticket| ticket.until).min()
    }

    /// Releases the tickets that timed out, and returns their operations.
    pub fn expire(&mut self, now: Millis, out: &mut Effects) -> Vec<Pending> {
        let late: Vec<_> = self.tickets.extract_if(.., |_, ticket| !ticket.granted && ticket.until <= now).collect();
        let mut failed = Vec::new();
        for (number, ticket) in late {
            self.open.remove(&ticket.channels);
            out.notify(Note::Release { owner: LockOwner::Ticket(number) });
            failed.extend(ticket.arrivals.into_iter().filter_map(|arrival| self.take(arrival)));
        }
        failed
    }

    /// Releases all tickets, and returns all waiting operations.
    pub fn clear(&mut self, out: &mut Effects) -> Vec<Pending> {
        out.release(std::mem::take(&mut self.tickets).into_keys().map(LockOwner::Ticket));
        self.open.clear();
        self.keys.clear();
        self.unvalidated.clear();
        self.validating.clear();
        std::mem::take(&mut self.waiting).into_values().collect()
    }
}
