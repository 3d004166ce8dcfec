//! Copies the data to a new or returning node, until the view can list it (R-18..R-24).
//!
//! ```text
//! joiner             source (the primary)
//! BeginSync      ->  SyncOk    compares the histories, pins a snapshot if needed, checks that no next view is accepted
//! GiveMeAllData  ->  Chunk     reads and writes continue
//! GiveEntries    ->  Entries   in rounds, until less than one round is left (R-20)
//! GiveEntries    ->  Entries   the last ones, with S on the store: writes wait, reads continue (R-21)
//! EndSync        ->            AddReplica, ViewChanged, and then the lock is released (R-22)
//! ```
//!
//! Both sides are one machine, because a node may change sides in any view. This file passes each input to `source.rs`
//! or `joiner.rs`. The joiner repeats each peer message until it is answered, and the source only answers.
//!
//! Not here: the decision on the view (`campaign.rs`), and witnesses, which hold no data (R-24, `heartbeat.rs`).

mod joiner;
mod source;

#[cfg(test)]
mod tests;

use crate::ids::{Address, Hash, Index, Millis, Now, Peer, SessionId, Timestamp, ViewNumber, WriteId};
use crate::lock::LockOwner;
use crate::log::Entry;
use crate::machine::{Effects, Machine, Setup};
use crate::member::Members;
use crate::message::{Pair, SyncFrom, SyncRefusal};
use crate::status::NodeStatus;
use crate::storage::Recovered;
use crate::view::View;
use joiner::Joiner;
use source::Source;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// R-18, source.
    BeginSync {
        from: Peer,
        nonce: u64,
        commit_index: Index,
        hash: Hash,
    },
    /// R-18, joiner.
    SyncOk {
        from: Peer,
        nonce: u64,
        view: ViewNumber,
        session: SessionId,
        start: SyncFrom,
    },
    /// R-18, joiner.
    SyncRefused {
        from: Peer,
        session: Option<SessionId>,
        reason: SyncRefusal,
    },
    /// R-19, source.
    GiveMeAllData {
        from: Peer,
        session: SessionId,
        cursor: Option<Vec<u8>>,
    },
    /// R-19, joiner.
    Chunk {
        from: Peer,
        session: SessionId,
        cursor: Option<Vec<u8>>,
        pairs: Vec<Pair>,
        checksum: Hash,
        last: bool,
    },
    /// R-20, source.
    GiveEntries {
        from: Peer,
        session: SessionId,
        after: Index,
    },
    /// R-20, joiner.
    Entries {
        from: Peer,
        session: SessionId,
        after: Index,
        entries: Vec<Arc<Entry>>,
        last: bool,
    },
    /// R-21, source.
    EndSync {
        from: Peer,
        session: SessionId,
        index: Index,
        hash: Hash,
    },
    /// Source: the snapshot is pinned.
    Pinned {
        session: SessionId,
        index: Index,
        hash: Hash,
        bytes: u64,
        last_timestamp: Timestamp,
    },
    /// Source: a chunk of the snapshot.
    ChunkRead {
        session: SessionId,
        cursor: Option<Vec<u8>>,
        chunk: Option<(Vec<Pair>, bool)>,
    },
    /// Source: entries.
    LogRead {
        session: SessionId,
        after: Index,
        hash: Option<Hash>,
        entries: Vec<Arc<Entry>>,
        applied: Index,
    },
    /// Joiner: its write is durable.
    Durable {
        write: WriteId,
    },
    /// Joiner: the storage rejected the snapshot or the entries.
    Mismatch {
        write: WriteId,
    },
    /// Source: the store is locked.
    Granted {
        owner: LockOwner,
    },
    /// Source: the campaign to add the joiner failed, and has given it up.
    AddFailed {
        view: ViewNumber,
        peer: Peer,
    },
    /// Source: whether this node has accepted a next view.
    Fenced {
        view: ViewNumber,
        session: SessionId,
        accepted: bool,
    },
    ViewChanged(Arc<View>),
    Serving {
        view: ViewNumber,
    },
    NotServing {
        view: ViewNumber,
    },
    LogPosition {
        log_end: Index,
        committed: (Index, Hash),
    },
    /// This node's history is not the primary's: once left out, join from scratch.
    Diverged,
    /// R-25.
    Members(Members),
    /// R-26.
    Draining {
        on: bool,
    },
    /// A connection was refused or reset.
    Unreachable {
        address: Address,
    },
}

/// A hash that no log has. With index 0 it requests a snapshot, even if the source's log would suffice.
pub const SCRATCH_HASH: Hash = Hash([0xff; 32]);

/// Separates this machine's random numbers from those of other machines with the same seed.
const SEED_SALT: u64 = 0x7379_6e63_0000;

/// R-19: the checksum covers keys and values with their lengths.
pub fn chunk_checksum(pairs: &[Pair]) -> Hash {
    let mut hasher = blake3::Hasher::new();
    for part in pairs.iter().flat_map(|(key, value)| [key, value]) {
        hasher.update(&(part.len() as u64).to_be_bytes());
        hasher.update(part);
    }
    Hash(*hasher.finalize().as_bytes())
}

fn bytes_of(pairs: &[Pair]) -> u64 {
    pairs.iter().map(|(key, value)| (key.len() + value.len()) as u64).sum()
}

#[derive(Clone, Debug)]
pub struct Sync {
    is_data_node: bool,
    /// The view found on disk, kept until the first tick.
    recovered: Option<Arc<View>>,
    has_begun: bool,
    source: Source,
    joiner: Joiner,
}

impl Sync {
    /// The machine starts with its first `tick`.
    pub fn new(setup: &Setup, recovered: &Recovered) -> Self {
        let mut rng = fastrand::Rng::with_seed(setup.seed ^ SEED_SALT);
        Self {
            is_data_node: setup.me.voter.node().is_some(),
            recovered: recovered.vote.as_ref().map(|vote| Arc::new(vote.view.clone())),
            has_begun: false,
            source: Source::new(setup, rng.fork()),
            joiner: Joiner::new(setup, recovered, rng),
        }
    }

    pub fn observe(&self, status: &mut NodeStatus) {
        self.source.observe(status);
        self.joiner.observe(status);
    }

    fn on_view(&mut self, now: Now, view: &Arc<View>) -> Effects {
        let mut effects = self.source.on_view(now, view);
        effects.append(self.joiner.on_view(now, view));
        effects
    }

    /// Passes an input to the source. A witness needs no special case: it never serves, so the source refuses.
    fn give(&mut self, now: Now, input: Input) -> Effects {
        let source = &mut self.source;
        match input {
            Input::BeginSync { from, nonce, commit_index, hash } => {
                source.on_begin(now, from, nonce, (commit_index, hash))
            }
            Input::GiveMeAllData { from, session, cursor } => source.on_give_data(now, &from, session, cursor),
            Input::GiveEntries { from, session, after } => source.on_give_entries(now, &from, session, after),
            Input::EndSync { from, session, index, hash } => source.on_end(now, &from, session, (index, hash)),
            Input::Pinned { session, index, hash, bytes, last_timestamp } => {
                source.on_pinned(session, SyncFrom::Snapshot { index, hash, last_timestamp }, bytes)
            }
            Input::ChunkRead { session, cursor, chunk } => source.on_chunk_read(now, session, cursor, chunk),
            Input::LogRead { session, after, hash, entries, applied } => {
                source.on_log_read(now, session, source::Read { after, hash, entries, applied })
            }
            Input::Granted { owner } => source.on_granted(now, owner),
            Input::AddFailed { view, peer } => source.on_add_failed(now, view, &peer),
            Input::Fenced { view, session, accepted } => source.on_fenced(now, view, session, accepted),
            Input::Serving { view } => source.on_serving(now, view),
            Input::NotServing { view } => source.on_not_serving(view),
            Input::SyncOk { .. }
            | Input::SyncRefused { .. }
            | Input::Chunk { .. }
            | Input::Entries { .. }
            | Input::Durable { .. }
            | Input::Mismatch { .. }
            | Input::ViewChanged(_)
            | Input::LogPosition { .. }
            | Input::Diverged
            | Input::Draining { .. }
            | Input::Members(_)
            | Input::Unreachable { .. } => Effects::none(),
        }
    }
}

impl Machine for Sync {
    type Input = Input;

    fn step(&mut self, now: Now, input: Input) -> Effects {
        let joiner = &mut self.joiner;
        match input {
            Input::SyncOk { from, nonce, view, session, start } => {
                joiner.on_sync_ok(now, from, nonce, view, (session, start))
            }
            Input::SyncRefused { from, session, reason } => joiner.on_refused(now, &from, session, reason),
            Input::Chunk { from, session, cursor, pairs, checksum, last } => {
                joiner.on_chunk(now, &from, session, joiner::Chunk { cursor, pairs, checksum, last })
            }
            Input::Entries { from, session, after, entries, last } => {
                joiner.on_entries(now, &from, session, joiner::Entries { after, entries, last })
            }
            Input::Durable { write } => joiner.on_durable(now, write),
            Input::Mismatch { write } => joiner.on_mismatch(now, write),
            Input::LogPosition { log_end: _, committed } => joiner.on_log_position(committed),
            Input::Diverged => joiner.on_diverged(now),
            Input::Draining { on } => joiner.on_draining(now, on),
            Input::Members(members) => {
                joiner.on_members(members.clone());
                self.source.on_members(members)
            }
            Input::Unreachable { address } => {
                let mut effects = self.source.on_unreachable(now, &address);
                effects.append(self.joiner.on_unreachable(&address));
                effects
            }
            Input::ViewChanged(view) => self.on_view(now, &view),
            input @ (Input::BeginSync { .. }
            | Input::GiveMeAllData { .. }
            | Input::GiveEntries { .. }
            | Input::EndSync { .. }
            | Input::Pinned { .. }
            | Input::ChunkRead { .. }
            | Input::LogRead { .. }
            | Input::Granted { .. }
            | Input::AddFailed { .. }
            | Input::Fenced { .. }
            | Input::Serving { .. }
            | Input::NotServing { .. }) => self.give(now, input),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        let begin = (!self.has_begun && self.is_data_node).then_some(Millis(0));
        [begin, self.source.deadline(), self.joiner.deadline()].into_iter().flatten().min()
    }

    fn tick(&mut self, now: Now) -> Effects {
        self.has_begun = true;
        let mut effects = Effects::none();
        if let Some(view) = self.recovered.take() {
            effects.append(self.on_view(now, &view)); // The same as `ViewChanged`, whichever comes first.
        }
        effects.append(self.source.tick(now));
        effects.append(self.joiner.tick(now));
        effects
    }
}
