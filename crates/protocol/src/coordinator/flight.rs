//! An entry that waits to be sent, is out for votes, or is decided and not yet acknowledged by all (R-4..R-9).
//!
//! Not here: what follows from a vote (`sending.rs`).

use super::queue::Clients;
use crate::ids::{Attempt, Index, Millis, NodeId, Now, ViewNumber};
use crate::lock::LockOwner;
use crate::log::{Batch, Entry};
use crate::message::PeerMessage;
use crate::view::View;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Copies of an entry up to this size need 40 KiB/s at the default `resend_ms`, which even a slow link has.
const SMALL_BYTES_MAX: usize = 4 << 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// Not sent in this view yet: the entry waits for its locks or for its turn.
    Unsent,
    Voting,
    /// Decided; acknowledgements of the commit come in.
    Committing,
}

#[derive(Clone, Debug)]
pub(super) struct Flight {
    pub entry: Arc<Entry>,
    /// The attempt under which it was last sent.
    pub attempt: Attempt,
    pub stage: Stage,
    /// The replicas that voted yes on this attempt or, while committing, acknowledged the commit.
    pub heard: BTreeSet<NodeId>,
    /// The local store was asked to apply the entry, so all later requests to the store see it.
    pub is_apply_requested: bool,
    /// The local store has applied the entry.
    pub applied: bool,
    /// Every replica of some view voted yes: it can never be aborted any more.
    pub decided: bool,
    /// The lock owner for an entry without `clients`. `None` after the release, or without locks.
    pub entry_lock: Option<LockOwner>,
    /// Whether `entry_lock` is granted.
    pub lock_held: bool,
    /// Set only for a batch of operations, or its abort, whose clients still wait at this primary.
    pub clients: Option<Clients>,
    /// When this stage began.
    pub asked_at: Millis,
    /// When each replica last read a part of a large entry, if it did so during this stage.
    pub progress_at: BTreeMap<NodeId, Millis>,
    /// When the latest answer arrived, or this stage began.
    pub heard_at: Millis,
    /// The replica that voted late and last, and for how long the entry waited for it.
    pub last_vote: Option<(NodeId, u64)>,
    /// The longest wait for one replica alone, and that replica.
    pub slowest: Option<(u64, NodeId)>,
    /// When it was first sent for votes.
    pub sent_at: Option<Millis>,
    /// When the requests are repeated. Before the first send: when the entry gives way to a ready batch.
    pub resend_at: Millis,
    /// The current retry interval.
    pub resend_ms: u64,
    /// When replicas that have not answered are set offline.
    pub deadline: Millis,
    /// This node noticed the deadline late, so it was frozen itself. It waits once more.
    pub waits_again: bool,
}

impl Flight {
    /// An entry that has not been sent in this view yet.
    pub fn new(entry: Arc<Entry>, clients: Option<Clients>) -> Self {
        Self {
            entry,
            attempt: Attempt(0),
            stage: Stage::Unsent,
            heard: BTreeSet::new(),
            is_apply_requested: false,
            applied: false,
            decided: false,
            entry_lock: None,
            lock_held: false,
            clients,
            asked_at: Millis(0),
            progress_at: BTreeMap::new(),
            heard_at: Millis(0),
            last_vote: None,
            slowest: None,
            sent_at: None,
            resend_at: Millis(u64::MAX),
            resend_ms: 0,
            deadline: Millis(u64::MAX),
            waits_again: false,
        }
    }

    pub fn schedule_resend(&mut self, now: Now, resend_ms: u64) {
        (self.resend_ms, self.resend_at) = (resend_ms, now.elapsed.plus(resend_ms));
    }

    /// Whether copies of this stage's message could slow down a link.
    pub fn is_large(&self) -> bool {
        self.stage == Stage::Voting && self.entry.size_hint() > SMALL_BYTES_MAX
    }

    /// Whether all replicas of the view have answered at this stage.
    pub fn is_complete(&self, view: &View) -> bool {
        view.replicas.keys().all(|id| self.heard.contains(id))
    }

    pub fn missing<'a>(&'a self, view: &'a View) -> impl Iterator<Item = NodeId> + 'a {
        view.replicas.keys().copied().filter(|id| !self.heard.contains(id))
    }

    /// the time from which the timeout of this replica counts.
    pub fn idle_since(&self, replica: NodeId) -> Millis {
        self.progress_at.get(&replica).copied().unwrap_or(self.asked_at)
    }

    /// The peer message of this stage. `None` in `Stage::Unsent`.
    pub fn peer_message(&self, view: ViewNumber, commit_index: Index) -> Option<PeerMessage> {
        let attempt = self.attempt;
        let index = self.entry.index;
        match self.stage {
            Stage::Unsent => None,
            Stage::Voting => Some(PeerMessage::Prepare { view, attempt, entry: self.entry.clone(), commit_index }),
            Stage::Committing => Some(PeerMessage::Commit { view, attempt, index, hash: self.entry.hash }),
        }
    }

    /// Whether it may be aborted: it has `clients`, was never decided, and is not an abort already.
    pub fn may_abort(&self) -> bool {
        !self.decided && self.clients.as_ref().is_some_and(|clients| !clients.aborted)
    }

    /// Returns the lock owners of a decided entry. Release them only after the store was asked to apply it.
    pub fn locks_to_release(&mut self) -> Vec<LockOwner> {
        assert!(self.decided, "an entry keeps its locks until it is decided (section 6)");
        let tickets = self.clients.as_mut().map(|clients| std::mem::take(&mut clients.tickets));
        tickets.into_iter().flatten().chain(self.entry_lock.take()).collect()
    }

    /// Stops sending until this node leads the next view.
    pub fn pause(&mut self) {
        self.stage = Stage::Unsent;
        (self.resend_at, self.deadline) = (Millis(u64::MAX), Millis(u64::MAX));
    }

    /// Turns it into an abort of the same slot, to be sent under the next attempt.
    pub fn abort(&mut self) {
        assert!(self.may_abort(), "a primary aborts only an undecided batch of its own (R-9)");
        let (Some(clients), &Batch::Operations { ref operations, keys_at, .. }) =
            (&mut self.clients, &self.entry.batch)
        else {
            return;
        };
        clients.aborted = true;
        let keys = operations.iter().map(|logged| (logged.operation.owner.clone(), logged.at)).collect();
        self.entry = Entry::new(self.entry.index, self.entry.prev_hash, Batch::Abort { keys, keys_at }).into();
    }
}
