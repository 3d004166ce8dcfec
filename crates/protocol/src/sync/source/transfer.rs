//! The source sends the snapshot in chunks, and then the entries in rounds.

use super::{Fetch, Lock, LogRange, PACE_FIRST_MS, PACE_MAX_MS, Phase, Session, Source};
use crate::delay::COPIES_MIN;
use crate::ids::{Index, Now, Peer, SessionId};
use crate::lock::{Mode, Resource};
use crate::machine::{Effects, Note};
use crate::message::{Pair, PeerMessage, SyncRefusal};
use crate::sync::{bytes_of, chunk_checksum};

impl Source {
    /// Finds the session of a message, and resets its timeout. Returns `None` for an unknown session, which is refused.
    /// Also returns `None` while this node does not serve: the joiner will retry.
    pub(super) fn heard(&mut self, now: Now, from: &Peer, id: SessionId, out: &mut Effects) -> Option<&mut Session> {
        let is_serving = self.serving.is_some();
        let known = self.session.as_mut().filter(|session| session.id == id && session.peer == *from);
        let Some(session) = known.filter(|session| session.is_open()) else {
            out.send(&from.address, PeerMessage::SyncRefused { session: Some(id), reason: SyncRefusal::NoSession });
            return None;
        };
        (session.heard_at, session.requested_at) = (now.elapsed, now.elapsed);
        session.has_sync_ok = true;
        is_serving.then_some(session)
    }

    pub fn on_give_data(&mut self, now: Now, from: &Peer, id: SessionId, cursor: Option<Vec<u8>>, out: &mut Effects) {
        let bytes_max = self.setup.limits.chunk_bytes;
        let Some(session) = self.heard(now, from, id, out) else { return };
        let fetch = Fetch::Chunk(cursor);
        let is_repeated = session.last_chunk.as_ref() == Some(&fetch);
        if !session.takes_entries && session.fetch.as_ref() != Some(&fetch) && !session.is_too_early(is_repeated) {
            session.ask(fetch, bytes_max, out);
        }
    }

    pub fn on_chunk_read(
        &mut self,
        now: Now,
        id: SessionId,
        cursor: Option<Vec<u8>>,
        chunk: Option<(Vec<Pair>, bool)>,
        out: &mut Effects,
    ) {
        let is_serving = self.serving.is_some();
        let Some(session) = self.session.as_mut().filter(|session| session.id == id) else { return };
        let expected = session.answered() == Some(Fetch::Chunk(cursor.clone()));
        if !expected || !is_serving {
            return;
        }
        let Some((pairs, last)) = chunk else {
            return self.abort_session("its snapshot is gone", Some(SyncRefusal::NoSession), out);
        };
        session.last_chunk = Some(Fetch::Chunk(cursor.clone()));
        session.progress.bytes += bytes_of(&pairs);
        let checksum = chunk_checksum(&pairs);
        out.send(&session.peer.address, PeerMessage::Chunk { session: id, cursor, pairs, checksum, last });
        session.progress.announce(now, &session.peer, out);
    }

    pub fn on_give_entries(
        &mut self,
        now: Now,
        from: &Peer,
        id: SessionId,
        after: Index,
        has_backlog: bool,
        out: &mut Effects,
    ) {
        if has_backlog && self.session.as_ref().is_some_and(|session| session.id == id && session.peer == *from) {
            self.unlock(now, out);
        }
        let prompt_ms = self.setup.timing.allowance_ms_max().saturating_add(self.setup.timing.slow_replica_limit_ms);
        let bytes_max = self.setup.limits.chunk_bytes;
        let opening_ms_max = self.setup.timing.lock_timeout_ms / 2;
        let Some(session) = self.heard(now, from, id, out) else { return };
        // the opening of the session is the only measure before the first round.
        let has_just_opened = !session.takes_entries && session.last_chunk.is_none();
        if has_just_opened && now.elapsed.since(session.progress.began_at) > opening_ms_max {
            session.slow_rounds = 1;
        }
        (session.after, session.takes_entries) = (after, true);
        session.has_backlog = has_backlog;
        session.measure_round(now, after, prompt_ms);
        // While writes wait for the join, a round is repeated at once.
        if session.is_too_early(session.sent.is_some() && session.is_unlocked()) {
            return;
        }
        let fetch = Fetch::Entries(after);
        // If the lock is pending, answer once it is granted.
        if !session.is_waiting() && session.fetch.as_ref() != Some(&fetch) {
            session.ask(fetch, bytes_max, out);
        }
    }

    pub fn on_log_read(&mut self, now: Now, id: SessionId, read: LogRange, out: &mut Effects) {
        let Some(session) = self.session.as_mut().filter(|session| session.id == id) else { return };
        match session.phase {
            Phase::Comparing { commit } => self.on_compared(commit, &read, out),
            Phase::Open(_) => match session.answered() {
                Some(Fetch::Entries(after)) if after == read.after => self.on_round(now, read, out),
                Some(Fetch::End(index, hash)) if index == read.after => self.on_end_read(now, hash, read, out),
                Some(Fetch::Chunk(_) | Fetch::Entries(_) | Fetch::End(..)) | None => {}
            },
            Phase::Pinning | Phase::AskingAccepted(_) => {}
        }
    }

    /// sends a round. Before the last one, requests the lock if the joiner qualifies (`source.rs`).
    pub(super) fn on_round(&mut self, now: Now, read: LogRange, out: &mut Effects) {
        if self.serving.is_none() {
            return;
        }
        let is_learner = self.session.as_ref().is_some_and(|session| self.only_follows(session));
        let Some(session) = &mut self.session else { return };
        if read.hash.is_none() {
            return self.abort_session("the log does not reach back to it any more", Some(SyncRefusal::NoSession), out);
        }
        let end = read.entries.last().map_or(read.after, |entry| entry.index);
        let left = read.applied.0.saturating_sub(end.0);
        if is_learner {
            Self::end_pace(&mut self.pace_ms, out);
            return session.send_to_learner(now, read, left, out);
        }
        let is_held = session.holds(self.serving);
        // With a single copy, a slow replica is better than none. Writes then pause and wait even for a slow joiner.
        let has_single_copy = self.view.as_ref().is_some_and(|view| view.replicas.len() < COPIES_MIN);
        let rounds_max = self.setup.limits.sync_rounds_max;
        // One slow round already delays the lock (`is_prompt`). `is_slow` needs more than `rounds_max` in a row.
        let is_slow = session.slow_rounds > rounds_max;
        let is_prompt = session.slow_rounds == 0 || is_slow && has_single_copy || read.entries.is_empty();
        if left == 0 && is_prompt && session.may_lock(now) {
            assert!(self.adding.is_none(), "one join locks the store at a time (R-21)");
            self.acquisitions += 1;
            session.acquisition = self.acquisitions;
            session.lock = Lock::Waiting { until: now.elapsed.plus(self.setup.timing.lock_timeout_ms) };
            let locks = vec![(Resource::Store, Mode::Shared)];
            return out.notify(Note::Acquire { owner: session.owner(), locks });
        }
        if is_slow && !has_single_copy {
            // The joiner itself is slow, so pausing writes would not help it.
            Self::end_pace(&mut self.pace_ms, out);
        } else if left > 0 && session.counted.replace(read.after) != Some(read.after) {
            Self::pace(session, &mut self.pace_ms, left, rounds_max, out);
        }
        if left == 0 && read.entries.is_empty() && !is_held {
            return; // The joiner has all entries. It retries until the lock may be requested again.
        }
        session.progress.entries += read.entries.len() as u64;
        session.sent.get_or_insert((end, now.elapsed));
        let last = is_held && left == 0;
        let peer_message = PeerMessage::Entries { session: session.id, after: read.after, entries: read.entries, last };
        out.send(&session.peer.address, peer_message);
        session.progress.announce(now, &session.peer, out);
    }

    /// pauses begin after `sync_rounds_max` rounds without progress. Each further such round doubles the pause.
    fn pace(session: &mut Session, pace_ms: &mut u64, left: u64, rounds_max: u32, out: &mut Effects) {
        if session.left_min.is_none_or(|fewest| left < fewest) {
            session.left_min = Some(left);
            session.stalled_rounds = 0;
            return;
        }
        session.stalled_rounds += 1;
        let longer = (*pace_ms * 2).clamp(PACE_FIRST_MS, PACE_MAX_MS);
        if session.stalled_rounds >= rounds_max && longer != *pace_ms {
            *pace_ms = longer;
            out.notify(Note::Pace { delay_ms: longer });
        }
    }

    pub(super) fn end_pace(pace_ms: &mut u64, out: &mut Effects) {
        if std::mem::take(pace_ms) > 0 {
            out.notify(Note::Pace { delay_ms: 0 });
        }
    }
}
