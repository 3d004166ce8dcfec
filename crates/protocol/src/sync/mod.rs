//! Copies the data to a new or returning node, until the view can list it (R-18..R-23).
//!
//! ```text
//! joiner             source (the primary)
//! BeginSync      ->  SyncOk    compares the histories, pins a snapshot if needed, checks that no next view is accepted
//! GiveMeAllData  ->  Chunk     reads and writes continue
//! GiveEntries    ->  Entries   in rounds, until less than one round is left (R-20)
//! GiveEntries    ->  Entries   the last ones, under a shared lock on the store: writes wait, reads continue (R-21)
//! EndSync        ->            AddReplica, ViewChanged, and then the lock is released (R-22)
//! ```
//!
//! Both sides are one machine, because a node may change sides in any view. This file passes each input to `source.rs`
//! or `joiner.rs`. The joiner repeats each request until it is answered. The source repeats an answer on request.
//!
//! Not here: the decision on the view (`campaign.rs`), and witnesses, which hold no data (R-24, `heartbeat.rs`).

mod joiner;
mod source;

#[cfg(test)]
mod tests;

use crate::ids::{Hash, Millis, Now};
use crate::machine::{Effects, Input, Machine, Note, Setup, misrouted};
use crate::message::{Pair, PeerMessage as P, SyncFrom};
use crate::status::NodeStatus;
use crate::storage::{Recovered, StorageEvent};
use crate::view::View;
use joiner::Joiner;
use source::Source;
use std::sync::Arc;

/// A hash that no log has. In `BeginSync` it requests a snapshot, even if the source's log would suffice.
pub const SNAPSHOT_REQUEST_HASH: Hash = Hash([0xff; 32]);

/// Separates this machine's random numbers from those of other machines with the same seed.
const SEED_SALT: u64 = 0x7379_6e63_0000;

/// R-19: the checksum covers keys and values with their lengths.
pub fn chunk_checksum(pairs: &[Pair]) -> Hash {
    let mut hasher = blake3::Hasher::new();
    pairs.iter().for_each(|(key, value)| crate::store::digest_pair(&mut hasher, key, value));
    Hash(*hasher.finalize().as_bytes())
}

fn bytes_of(pairs: &[Pair]) -> u64 {
    pairs.iter().map(|(key, value)| (key.len() + value.len()) as u64).sum()
}

#[derive(Clone, Debug)]
pub struct Sync {
    /// The view found on disk, kept until the first tick.
    recovered: Option<Arc<View>>,
    /// True on a data node until the first tick, which is due at once.
    is_starting: bool,
    source: Source,
    joiner: Joiner,
}

impl Sync {
    /// The machine starts with its first `tick`.
    pub fn new(setup: &Setup, recovered: &Recovered) -> Self {
        let mut rng = fastrand::Rng::with_seed(setup.seed ^ SEED_SALT);
        Self {
            recovered: recovered.vote.as_ref().map(|vote| Arc::new(vote.view.clone())),
            is_starting: setup.me.voter.node().is_some(),
            source: Source::new(setup, rng.fork()),
            joiner: Joiner::new(setup, recovered, rng),
        }
    }

    fn on_view(&mut self, now: Now, view: &Arc<View>, out: &mut Effects) {
        self.source.on_view(now, view, out);
        self.joiner.on_view(now, view, out);
    }
}

impl Machine for Sync {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        // A witness needs no special case: it never serves, so the source refuses.
        let Self { source, joiner, .. } = self;
        match input {
            Input::Peer(from, P::SyncOk { nonce, view, session, from: start }) => {
                if joiner.awaits(&from, nonce, view) {
                    joiner.begin(now, from, nonce, session, start, out);
                }
            }
            Input::Peer(from, P::SyncRefused { session, reason }) => {
                joiner.on_refused(now, &from, session, reason, out)
            }
            Input::Peer(from, P::Chunk { session, cursor, pairs, checksum, last }) => {
                joiner.on_chunk(now, &from, session, joiner::Chunk { cursor, pairs, checksum, last }, out)
            }
            Input::Peer(from, P::Entries { session, after, entries, last }) => {
                joiner.on_entries(now, &from, session, joiner::Entries { after, entries, last }, out)
            }
            Input::Storage(StorageEvent::Durable { write, .. }) => joiner.on_durable(now, write, out),
            Input::Storage(StorageEvent::Mismatch { write }) => joiner.on_mismatch(now, write, out),
            Input::Storage(StorageEvent::Backlog { exists }) => joiner.on_backlog(now, exists),
            Input::Note(Note::LogPosition { log_end: _, committed }) => joiner.on_log_position(committed),
            Input::Note(Note::Diverged) => joiner.on_diverged(now, out),
            Input::Note(Note::Draining { on }) => joiner.on_draining(now, on, out),
            Input::Note(Note::Members { members }) => {
                joiner.members = members.clone();
                self.source.on_members(members, out)
            }
            Input::Unreachable { address } => {
                self.source.on_unreachable(now, &address, out);
                self.joiner.on_unreachable(&address, out);
            }
            Input::Note(Note::ViewChanged { view }) => self.on_view(now, &view, out),
            Input::Peer(from, P::BeginSync { nonce, commit_index, hash }) => {
                source.on_begin(now, from, nonce, (commit_index, hash), out)
            }
            Input::Peer(from, P::GiveMeAllData { session, cursor }) => {
                source.on_give_data(now, &from, session, cursor, out)
            }
            Input::Peer(from, P::GiveEntries { session, after }) => {
                source.on_give_entries(now, &from, session, after, false, out)
            }
            Input::Peer(from, P::Follow { session, after }) => {
                source.on_give_entries(now, &from, session, after, true, out)
            }
            Input::Peer(from, P::EndSync { session, index, hash }) => {
                source.on_end(now, &from, session, (index, hash), out)
            }
            Input::Storage(StorageEvent::Pinned { session, index, hash, bytes, last_timestamp }) => {
                source.on_pinned(session, SyncFrom::Snapshot { index, hash, last_timestamp }, bytes, out)
            }
            Input::Storage(StorageEvent::ChunkRead { session, cursor, chunk }) => {
                source.on_chunk_read(now, session, cursor, chunk, out)
            }
            Input::Storage(StorageEvent::LogRead { session, after, hash, entries, applied }) => {
                source.on_log_read(now, session, source::LogRange { after, hash, entries, applied }, out)
            }
            Input::Note(Note::Granted { owner }) => source.on_granted(now, owner, out),
            Input::Note(Note::AddFailed { view, peer }) => source.on_add_failed(now, view, &peer, out),
            Input::Note(Note::HasAccepted { view, session, accepted }) => {
                source.on_has_accepted(now, view, session, accepted, out)
            }
            Input::Note(Note::Serving { view }) => source.on_serving(now, view, out),
            Input::Note(Note::NotServing { view, .. }) => source.on_not_serving(view, out),
            Input::Note(Note::Clean { view, nodes }) => source.on_clean(view, nodes),
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        let begin = self.is_starting.then_some(Millis(0));
        [begin, self.source.deadline(), self.joiner.deadline()].into_iter().flatten().min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        self.is_starting = false;
        if let Some(view) = self.recovered.take() {
            self.on_view(now, &view, out); // The same as `ViewChanged`, whichever comes first.
        }
        self.source.on_deadline(now, out);
        self.joiner.on_deadline(now, out);
    }

    fn check(&self) {
        self.source.check();
        self.joiner.check();
    }

    fn observe(&self, status: &mut NodeStatus) {
        self.source.observe(status);
        self.joiner.observe(status);
    }
}
