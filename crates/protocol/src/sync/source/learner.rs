//! A node on probation follows the log, but is not listed until its clean period is over. The same holds
//! for a joiner until it has worked off its backlog.
//!
//! Not here: the record of its faults (`probation.rs`), and the measure of the period (`delay/`).

use super::{LogRange, Session, Source};
use crate::ids::{NodeId, Now, Peer, ViewNumber};
use crate::machine::Effects;
use crate::message::PeerMessage;
use crate::storage::StorageRequest;
use std::collections::BTreeSet;

impl Source {
    pub fn on_clean(&mut self, view: ViewNumber, nodes: BTreeSet<NodeId>) {
        if self.view.as_ref().is_some_and(|known| known.number == view) {
            self.clean = nodes;
        }
    }

    /// With too few copies, a slow replica is better than none.
    pub(super) fn is_on_probation(&self, peer: &Peer) -> bool {
        let view = self.view.as_ref().filter(|view| view.replicas.len() >= self.setup.limits.copies_floor());
        // The pings go to the recorded address, so a node at another one could never be clean.
        let record = view.and_then(|view| view.record_of(peer)).filter(|record| record.seat.address == peer.address);
        record.is_some_and(|record| record.is_on_probation() && !self.clean.contains(&record.node))
    }

    pub(super) fn only_follows(&self, session: &Session) -> bool {
        session.is_unlocked() && (session.has_backlog || self.is_on_probation(&session.peer))
    }

    /// Whether a learner's session ends for another node. Several learners take turns. An unfinished snapshot would be
    /// lost, so it keeps its session.
    pub(super) fn gives_way(&self, now: Now, session: &Session, to: &Peer) -> bool {
        let had_turn = now.elapsed.since(session.progress.began_at) >= self.setup.timing.sync_timeout_ms;
        session.takes_entries && self.only_follows(session) && (had_turn || !self.is_on_probation(to))
    }
}

impl Session {
    /// Sends a learner its next round. An empty one shows that the source lives.
    pub(super) fn send_to_learner(&mut self, now: Now, read: LogRange, left: u64, out: &mut Effects) {
        if left == 0 && !std::mem::replace(&mut self.is_following, true) {
            let why = if self.has_backlog { "still fetches files, or erases" } else { "is on probation" };
            out.log(format!("{} {why}: it follows the log, and no write waits for it", self.peer.voter));
            // A probation may last for days, and the pin of a snapshot keeps the log from being cut.
            out.storage(StorageRequest::Unpin { session: self.id });
        }
        if let Some(last) = read.entries.last() {
            self.sent.get_or_insert((last.index, now.elapsed));
        }
        self.progress.entries += read.entries.len() as u64;
        let LogRange { after, entries, .. } = read;
        out.send(&self.peer.address, PeerMessage::Entries { session: self.id, after, entries, last: false });
    }
}
