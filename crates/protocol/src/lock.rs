//! The lock table, which protects data while a batch is in doubt.
//!
//! Strict two-phase locking (section 6): on every replica, an operation takes its locks before it is prepared. It keeps
//! them until its commit or abort. After a commit, the primary asks the store to apply the entry, and then releases
//! the locks. The store serves requests in order, so the next owner of the locks sees the change (S2).
//!
//! - An owner asks once, and takes its locks one by one, in canonical order. So owners cannot deadlock. `Granted`
//!   follows when the owner holds all its locks.
//! - A request waits if it conflicts with a holder or with an earlier waiting request. So no request starves.
//! - Reads take no locks (`read.rs`).
//!
//! Locks are never written to disk. After a restart or a view change they are taken again for the entries in doubt.
//!
//! Not here: timeouts, which each owner runs itself, and the protected data (the store).
//!
//! Source: Gray, Lorie, Putzolu, Traiger, "Granularity of Locks and Degrees of Consistency in a Shared Data Base",
//! 1976.

use crate::ids::{Millis, Now};
use crate::machine::{Effects, Input, Machine, Note, misrouted};
use crate::status::NodeStatus;
use lockstep_chat::ChannelName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Declared in canonical order: the store before its channels.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Resource {
    Store,
    /// One channel with its contents, or the pseudo-channel `@accounts` (see `LoggedOperation::channel`).
    Channel(ChannelName),
}

impl Resource {
    /// The locks for a write to one channel.
    pub fn locks_to_write(channel: ChannelName) -> Vec<(Self, Mode)> {
        vec![(Self::Store, Mode::IntentExclusive), (Self::Channel(channel), Mode::Exclusive)]
    }
}

/// The classic multi-granularity modes (Gray 1976).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Mode {
    /// IS: the owner will read a part of the store.
    IntentShared,
    /// IX: the owner will write a part of the store.
    IntentExclusive,
    /// S: the owner reads the whole resource.
    Shared,
    /// X: the owner writes the resource.
    Exclusive,
}

impl Mode {
    pub const ALL: [Self; 4] = [Self::IntentShared, Self::IntentExclusive, Self::Shared, Self::Exclusive];

    /// Whether two owners may hold these at the same time.
    pub fn is_compatible(self, other: Self) -> bool {
        match (self, other) {
            (Self::Exclusive, _) | (_, Self::Exclusive) => false,
            (Self::IntentShared, _) | (_, Self::IntentShared) => true,
            (Self::Shared, Self::Shared) | (Self::IntentExclusive, Self::IntentExclusive) => true,
            (Self::Shared, Self::IntentExclusive) | (Self::IntentExclusive, Self::Shared) => false,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LockOwner {
    /// The primary's coordinator: the operations on one channel that will go into one batch. An inherited entry or an
    /// entry without client operations also takes its locks under a ticket.
    Ticket(u64),
    /// A replica other than the primary: an entry in doubt. Each acquisition has a new number, so a late grant
    /// cannot count for the next one.
    Slot(u64),
    /// No machine. Tests hold a lock under this owner, to provoke a vote `lock_timeout`.
    Test(u64),
    /// The primary: the last round of a join. Numbered like `Slot`.
    Join(u64),
}

/// The number of holders, or of waiters, in each mode.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct ModeCounts([u32; 4]);

impl ModeCounts {
    fn add(&mut self, mode: Mode) {
        self.0[mode as usize] += 1;
    }

    fn take(&mut self, mode: Mode) {
        assert!(self.0[mode as usize] > 0, "only a counted lock is released");
        self.0[mode as usize] -= 1;
    }

    fn has(&self, mode: Mode) -> bool {
        self.0[mode as usize] > 0
    }

    /// Whether `mode` is compatible with all counted modes.
    fn admits(&self, mode: Mode) -> bool {
        Mode::ALL.into_iter().all(|other| !self.has(other) || mode.is_compatible(other))
    }
}

/// The holders and waiters of one resource. An empty queue is removed.
#[derive(Clone, Debug, Default)]
struct Queue {
    held: ModeCounts,
    /// By position. Later requests have higher positions.
    waiters: BTreeMap<u64, (LockOwner, Mode)>,
    waiting: ModeCounts,
}

impl Queue {
    /// Takes the lock, or returns the owner's position among the waiters.
    fn request(&mut self, owner: LockOwner, mode: Mode) -> Option<u64> {
        if self.held.admits(mode) && self.waiting.admits(mode) {
            self.held.add(mode);
            return None;
        }
        let position = self.waiters.last_key_value().map_or(0, |(position, _)| position + 1);
        self.waiters.insert(position, (owner, mode));
        self.waiting.add(mode);
        Some(position)
    }

    fn leave(&mut self, position: u64) -> LockOwner {
        let (owner, mode) = self.waiters.remove(&position).expect("a waiting owner has its place in the queue");
        self.waiting.take(mode);
        assert_eq!(self.waiters.is_empty(), self.waiting == ModeCounts::default(), "each waiter is counted");
        owner
    }

    /// Grants the lock to all waiters that may have it now, in order, and returns them.
    fn promote(&mut self) -> Vec<LockOwner> {
        let mut ahead = ModeCounts::default();
        let mut behind = self.waiting;
        let mut granted = Vec::new();
        for (position, (_, mode)) in &self.waiters {
            let may_go = |mode| self.held.admits(mode) && ahead.admits(mode);
            if !Mode::ALL.into_iter().any(|mode| behind.has(mode) && may_go(mode)) {
                break; // Otherwise each release would walk the whole queue.
            }
            behind.take(*mode);
            if may_go(*mode) {
                self.held.add(*mode);
                granted.push(*position);
            } else {
                ahead.add(*mode);
            }
        }
        assert!(self.is_consistent(), "the holders of a lock are compatible");
        granted.into_iter().map(|position| self.leave(position)).collect()
    }

    fn is_consistent(&self) -> bool {
        Mode::ALL.into_iter().filter(|mode| self.held.has(*mode)).all(|mode| {
            let mut others = self.held;
            others.take(mode);
            others.admits(mode)
        })
    }
}

/// The locks of one owner, in canonical order.
#[derive(Clone, Debug)]
struct Claim {
    locks: Vec<(Resource, Mode)>,
    /// The owner holds this many of the first locks.
    held: usize,
    /// The owner's position in the queue of the next lock. `None` once it holds all.
    position: Option<u64>,
}

#[derive(Clone, Debug, Default)]
pub struct LockTable {
    queues: BTreeMap<Resource, Queue>,
    claims: BTreeMap<LockOwner, Claim>,
}

impl LockTable {
    fn acquire(&mut self, owner: LockOwner, mut locks: Vec<(Resource, Mode)>, out: &mut Effects) {
        locks.sort_unstable();
        assert!(locks.is_sorted_by(|a, b| a.0 < b.0), "an owner locks each resource once");
        let earlier = self.claims.insert(owner, Claim { locks, held: 0, position: None });
        assert!(earlier.is_none(), "an owner asks for its locks once");
        self.advance(owner, out);
    }

    /// Takes one lock after the other, until the owner must wait. If the owner was waiting, `promote` has just granted
    /// that lock.
    fn advance(&mut self, owner: LockOwner, out: &mut Effects) {
        let claim = self.claims.get_mut(&owner).expect("each waiter has a claim");
        claim.held += usize::from(claim.position.take().is_some());
        assert!(claim.held <= claim.locks.len(), "an owner gets only the locks that it asked for");
        while let Some((resource, mode)) = claim.locks.get(claim.held) {
            claim.position = self.queues.entry(resource.clone()).or_default().request(owner, *mode);
            if claim.position.is_some() {
                return;
            }
            claim.held += 1;
        }
        out.notify(Note::Granted { owner });
    }

    /// Releases the owner's locks, and promotes the waiters of each resource in order.
    fn release(&mut self, owner: LockOwner, out: &mut Effects) {
        let Some(Claim { locks, held, position }) = self.claims.remove(&owner) else { return };
        assert_eq!(position.is_some(), held < locks.len(), "an owner waits until it holds all its locks");
        for (resource, mode) in &locks[..held] {
            self.queue(resource).held.take(*mode);
        }
        if let Some(position) = position {
            self.queue(&locks[held].0).leave(position);
        }
        // A promoted owner takes its remaining locks. That frees nothing, so one pass is enough.
        for (resource, _) in locks.iter().take(held + 1) {
            let queue = self.queue(resource);
            let promoted = queue.promote();
            if queue.held == ModeCounts::default() {
                assert!(queue.waiters.is_empty(), "no owner waits for a free lock");
                self.queues.remove(resource);
            }
            promoted.into_iter().for_each(|owner| self.advance(owner, out));
        }
    }

    fn queue(&mut self, resource: &Resource) -> &mut Queue {
        self.queues.get_mut(resource).expect("a held or awaited resource has a queue")
    }
}

impl Machine for LockTable {
    fn on_input(&mut self, _now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Note(Note::Acquire { owner, locks }) => self.acquire(owner, locks, out),
            Input::Note(Note::Release { owner }) => self.release(owner, out),
            other => misrouted(&other),
        }
    }

    /// Each owner runs its own timeout.
    fn deadline(&self) -> Option<Millis> {
        None
    }

    fn on_deadline(&mut self, _: Now, _: &mut Effects) {}

    fn check(&self) {
        assert!(!self.claims.is_empty() || self.queues.is_empty(), "no lock outlives its owner");
    }

    fn observe(&self, status: &mut NodeStatus) {
        status.locks_held = self.claims.values().map(|claim| claim.held as u64).sum();
        status.locks_waiting = self.claims.values().filter(|claim| claim.position.is_some()).count() as u64;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::machine::Effect;
    use crate::testing::observed;
    use Mode::{Exclusive as X, IntentExclusive as IX, IntentShared as IS, Shared as S};

    fn channel(name: &str) -> Resource {
        Resource::Channel(ChannelName::new(name).expect("a name"))
    }

    fn owner(n: u64) -> LockOwner {
        LockOwner::Ticket(n)
    }

    fn owners(effects: Effects) -> Vec<u64> {
        effects
            .into_iter()
            .map(|effect| match effect {
                Effect::Tell(Note::Granted { owner: LockOwner::Ticket(n) }) => n,
                other => panic!("unexpected {other:?}"),
            })
            .collect()
    }

    #[derive(Default)]
    struct Table(LockTable);

    impl Table {
        fn acquire(&mut self, n: u64, locks: &[(Resource, Mode)]) -> Vec<u64> {
            owners(self.0.step(Now::default(), Input::Note(Note::Acquire { owner: owner(n), locks: locks.to_vec() })))
        }

        fn release(&mut self, n: u64) -> Vec<u64> {
            owners(self.0.step(Now::default(), Input::Note(Note::Release { owner: owner(n) })))
        }

        fn write(&mut self, n: u64, name: &str) -> Vec<u64> {
            self.acquire(n, &[(Resource::Store, IX), (channel(name), X)])
        }

        fn read(&mut self, n: u64, name: &str) -> Vec<u64> {
            self.acquire(n, &[(Resource::Store, IS), (channel(name), S)])
        }

        fn counts(&self) -> (u64, u64) {
            let status = observed(|status| self.0.observe(status));
            (status.locks_held, status.locks_waiting)
        }
    }

    const NONE: [u64; 0] = [];

    #[test]
    fn section_6_compatibility_table_is_grays() {
        let table = [
            (IS, [true, true, true, false]),
            (IX, [true, true, false, false]),
            (S, [true, false, true, false]),
            (X, [false, false, false, false]),
        ];
        for (held, row) in table {
            for (asked, allowed) in Mode::ALL.into_iter().zip(row) {
                assert_eq!(held.is_compatible(asked), allowed, "{held:?} {asked:?}");
                assert_eq!(asked.is_compatible(held), allowed, "symmetric: {held:?} {asked:?}");
                let mut locks = Table::default();
                assert_eq!(locks.acquire(1, &[(Resource::Store, held)]), [1]);
                let second = locks.acquire(2, &[(Resource::Store, asked)]);
                assert_eq!(second == [2], allowed, "{held:?} held, {asked:?} asked");
            }
        }
    }

    #[test]
    fn section_6_writers_of_one_channel_go_in_order_of_arrival() {
        let mut locks = Table::default();
        assert_eq!(locks.write(1, "a"), [1]);
        assert_eq!(locks.write(2, "a"), NONE);
        assert_eq!(locks.write(3, "a"), NONE);
        assert_eq!(locks.write(4, "b"), [4], "another channel is free");
        assert_eq!(locks.counts(), (6, 2), "two for each that goes, the store's for each that waits");
        assert_eq!(locks.release(1), [2]);
        assert_eq!(locks.release(2), [3]);
        assert_eq!(locks.release(3), NONE);
        assert_eq!(locks.release(4), NONE);
        assert_eq!(locks.counts(), (0, 0));
        assert!(locks.0.queues.is_empty() && locks.0.claims.is_empty(), "nothing is remembered of who has gone");
    }

    #[test]
    fn section_6_a_reader_does_not_overtake_a_waiting_writer() {
        let mut locks = Table::default();
        assert_eq!(locks.read(1, "a"), [1]);
        assert_eq!(locks.write(2, "a"), NONE);
        assert_eq!(locks.read(3, "a"), NONE, "else a stream of readers would starve the writer");
        assert_eq!(locks.read(4, "a"), NONE);
        assert_eq!(locks.release(1), [2]);
        assert_eq!(locks.release(2), [3, 4], "both readers at once, in order");
    }

    #[test]
    fn r21_while_a_join_ends_writes_wait_and_reads_go_on() {
        let mut locks = Table::default();
        assert_eq!(locks.write(1, "a"), [1]);
        assert_eq!(locks.acquire(2, &[(Resource::Store, S)]), NONE);
        assert_eq!(locks.write(3, "b"), NONE, "a later write does not overtake the join");
        assert_eq!(locks.read(4, "c"), [4], "a read passes the join that waits");
        assert_eq!(locks.release(1), [2]);
        assert_eq!(locks.read(5, "c"), [5], "and the join that holds");
        assert_eq!(locks.release(2), [3]);
    }

    #[test]
    fn section_6_a_waiter_that_lets_go_unblocks_those_behind_it() {
        let mut locks = Table::default();
        assert_eq!(locks.read(1, "a"), [1]);
        assert_eq!(locks.write(2, "a"), NONE);
        assert_eq!(locks.read(3, "a"), NONE);
        assert_eq!(locks.release(2), [3], "its time was up");
        assert_eq!(locks.release(9), NONE, "an unknown owner");
    }

    #[test]
    #[should_panic(expected = "an owner asks for its locks once")]
    fn section_6_a_second_request_of_an_owner_is_a_bug() {
        let mut locks = Table::default();
        assert_eq!(locks.write(1, "a"), [1]);
        locks.write(1, "b");
    }

    #[test]
    fn section_6_canonical_order_makes_no_deadlock() {
        let mut locks = Table::default();
        assert_eq!(locks.acquire(1, &[(channel("b"), X), (channel("a"), X)]), [1]);
        assert_eq!(locks.acquire(2, &[(channel("a"), X), (channel("b"), X)]), NONE);
        assert_eq!(locks.acquire(3, &[(channel("b"), X), (channel("a"), X)]), NONE);
        assert_eq!(locks.release(1), [2]);
        assert_eq!(locks.release(2), [3]);
    }

    /// The invariants: all holders are compatible, no request waits without need, and claims and queues agree.
    fn check(table: &LockTable) {
        let held = || table.claims.values().flat_map(|claim| &claim.locks[..claim.held]);
        assert!(held().all(|(resource, _)| table.queues.contains_key(resource)));
        assert!(table.claims.values().all(|claim| claim.position.is_some() == (claim.held < claim.locks.len())));
        for (resource, queue) in &table.queues {
            let mut ahead = ModeCounts::default();
            for (_, mode) in held().filter(|(known, _)| known == resource) {
                assert!(ahead.admits(*mode), "{resource:?} has incompatible holders");
                ahead.add(*mode);
            }
            assert_eq!(ahead, queue.held);
            assert_ne!(ahead, ModeCounts::default(), "{resource:?} has a queue and no holder");
            for (position, (owner, mode)) in &queue.waiters {
                let claim = &table.claims[owner];
                assert_eq!((claim.position, &claim.locks[claim.held]), (Some(*position), &(resource.clone(), *mode)));
                assert!(!ahead.admits(*mode), "{owner:?} waits for {resource:?} {mode:?} without need");
                ahead.add(*mode);
            }
        }
    }

    #[test]
    fn section_6_random_steps_keep_the_invariants_and_all_come_to_their_turn() {
        for seed in 0..60 {
            let mut rng = fastrand::Rng::with_seed(seed);
            let mut table = LockTable::default();
            let mut live: Vec<u64> = Vec::new();
            for n in 0..300 {
                if rng.u32(..100) < 55 || live.is_empty() {
                    let mut locks: Vec<_> = (0..rng.usize(1..3))
                        .map(|_| (channel(["a", "b", "c"][rng.usize(..3)]), [S, X][rng.usize(..2)]))
                        .collect();
                    locks.dedup_by_key(|(resource, _)| resource.clone());
                    let store = if locks.iter().any(|(_, mode)| *mode == X) { IX } else { IS };
                    locks.push((Resource::Store, if rng.u32(..20) == 0 { S } else { store }));
                    drop(table.step(Now::default(), Input::Note(Note::Acquire { owner: owner(n), locks })));
                    live.push(n);
                } else {
                    let gone = live.swap_remove(rng.usize(..live.len()));
                    drop(table.step(Now::default(), Input::Note(Note::Release { owner: owner(gone) })));
                }
                check(&table);
            }
            while !live.is_empty() {
                let done = live.iter().position(|n| table.claims[&owner(*n)].position.is_none());
                let done = done.expect("somebody can always go: there is no circle");
                drop(table.step(Now::default(), Input::Note(Note::Release { owner: owner(live.swap_remove(done)) })));
                check(&table);
            }
            assert!(table.claims.is_empty() && table.queues.is_empty());
        }
    }

    #[test]
    fn section_6_two_holders_that_exclude_each_other_are_noticed() {
        for (a, b) in Mode::ALL.into_iter().flat_map(|a| Mode::ALL.map(|b| (a, b))) {
            let mut queue = Queue::default();
            [a, b].into_iter().for_each(|mode| queue.held.add(mode));
            assert_eq!(queue.is_consistent(), a.is_compatible(b), "{a:?} {b:?}");
        }
    }
}
