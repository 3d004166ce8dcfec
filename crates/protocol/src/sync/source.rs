//! The source's side of a join: a serving primary lets one node at a time catch up.
//!
//! Safety:
//! - The source takes a shared lock (S) on the store before the last round. After `AddReplica`, it keeps the lock until
//!   the view changes or the campaign gives the joiner up. This holds even if the joiner falls silent or this node
//!   stops serving. Otherwise a replica of the next view could miss a write.
//! - `EndSync` counts only under a lock of the view in force, and only if the storage says that no entry follows.
//! - `SyncOk` makes the joiner drop data, so no possible next view may rely on that data. The joiner's earlier sessions
//!   must have ended, no `AddReplica` may be open, and this node must have accepted no next view.
//!
//! Keeping the pause in writes short:
//! - The source requests the lock only if at most one round is left, and the joiner made its previous round durable
//!   within the largest allowance and the limit. A slow joiner also qualifies if it lacks no entry. In a view
//!   with one replica, it qualifies after more than `sync_rounds_max` slow rounds.
//! - It waits at most `lock_timeout_ms` for the lock, and releases it if `EndSync` is late. In both cases it retries
//!   later.
//! - If rounds bring the joiner no nearer, the primary pauses between batches. The pauses end after more than
//!   `sync_rounds_max` slow rounds in a row, unless the view has only one replica.
//!
//! A node on probation, or with a backlog, gets entries but no lock (`learner.rs`).
//!
//! The storage answers in order. Only its answer to the latest request counts.

mod begin;
mod finish;
mod learner;
mod transfer;

use crate::change::Reason;
use crate::ids::{Address, Hash, Index, Millis, NodeId, Now, Peer, SessionId, ViewNumber};
use crate::lock::LockOwner;
use crate::log::Entry;
use crate::machine::{Effects, Note, Setup};
use crate::member::Members;
use crate::message::{PeerMessage, SyncFrom, SyncRefusal};
use crate::status::{NodeStatus, SyncPhase, SyncStatus};
use crate::storage::StorageRequest;
use crate::view::View;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The first pause between batches. Each further round without progress doubles it.
const PACE_FIRST_MS: u64 = 5;
/// The longest pause between batches. Writers see a pause as a stall. A batch is limited in bytes, so even a
/// short pause limits how fast the log grows.
const PACE_MAX_MS: u64 = 50;
/// After this time without a progress line in the log, the next chunk or round causes one.
const ANNOUNCE_MS: u64 = 5_000;
/// A chunk or round is sent again only at this repetition of its request, and then at each doubling. The answer may be
/// on its way, and copies make a slow link slower. Under the store's lock, a round is repeated at once.
const REPEATS_MIN: u32 = 4;
/// A joiner may spend this multiple of `sync_timeout_ms` on one write. A hung joiner must not keep others out,
/// or keep its snapshot pinned.
const WRITE_TIMEOUTS: u64 = 6;
/// The lock is released if `EndSync` does not come within this multiple of `vote_timeout_ms`.
const LOCK_VOTE_TIMEOUTS: u64 = 2;

/// The storage's answer to `ReadLog`.
#[derive(Clone, Debug)]
pub(super) struct LogRange {
    pub after: Index,
    pub hash: Option<Hash>,
    pub entries: Vec<Arc<Entry>>,
    pub applied: Index,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// The source reads its own hash at the joiner's commit index, to compare the histories.
    Comparing { commit: (Index, Hash) },
    /// A snapshot is being pinned.
    Pinning,
    /// This node's machine `replica` is being asked whether it has accepted a next view.
    AskingAccepted(SyncFrom),
    /// `SyncOk` was sent.
    Open(SyncFrom),
}

/// A read from the storage for an open session.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Fetch {
    Chunk(Option<Vec<u8>>),
    Entries(Index),
    /// Checks an `EndSync`: the hash must match, and no entry may follow.
    End(Index, Hash),
}

/// The store's S lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lock {
    Free { retry_at: Millis },
    Waiting { until: Millis },
    Held { view: ViewNumber, since: Millis, until: Millis },
}

#[derive(Clone, Debug)]
struct Session {
    id: SessionId,
    peer: Peer,
    /// The nonce of the joiner's `BeginSync`.
    nonce: u64,
    phase: Phase,
    /// The joiner has sent a message of this session, so it got the `SyncOk`.
    has_sync_ok: bool,
    heard_at: Millis,
    /// The time of the joiner's last request. Keep-alives count for `WRITE_TIMEOUTS` times `sync_timeout_ms` after it.
    requested_at: Millis,
    fetch: Option<Fetch>,
    /// The number of `Fetch` requests that the storage has not answered.
    unanswered: u32,
    lock: Lock,
    /// The number of the session's latest lock acquisition.
    acquisition: u64,
    /// The last entry that the joiner reported.
    after: Index,
    /// The joiner asked for entries, so it needs no more chunks. The first `ReadLog` releases the snapshot.
    takes_entries: bool,
    /// The end and the send time of the oldest round that the joiner may still lack.
    sent: Option<(Index, Millis)>,
    /// The chunk that was sent last.
    last_chunk: Option<Fetch>,
    /// How often the last chunk or round was requested again.
    repeats: u32,
    /// Consecutive *slow* rounds. Such a joiner is still busy with earlier data, or would be too slow as a replica.
    slow_rounds: u32,
    /// The joiner is a learner, and has caught up once.
    is_following: bool,
    /// The joiner's last request was `Follow`.
    has_backlog: bool,
    /// the fewest entries that were left after a round. `stalled_rounds` counts the rounds since then.
    left_min: Option<u64>,
    stalled_rounds: u32,
    /// The start of the last round that `pace` counted, so that a repeated round counts only once.
    counted: Option<Index>,
    progress: Progress,
}

/// Counters for the log and the status.
#[derive(Clone, Debug, Default)]
struct Progress {
    began_at: Millis,
    announced_at: Millis,
    announced_tenths: u64,
    bytes: u64,
    bytes_total: u64,
    entries: u64,
}

/// A running campaign to list a joiner.
#[derive(Clone, Debug)]
struct Adding {
    view: ViewNumber,
    peer: Peer,
    owner: LockOwner,
    /// When to request the next view again, so that writes do not wait for ever.
    nudge_at: Millis,
}

#[derive(Clone, Debug)]
pub(super) struct Source {
    setup: Setup,
    rng: fastrand::Rng,
    view: Option<Arc<View>>,
    serving: Option<ViewNumber>,
    session: Option<Session>,
    acquisitions: u64,
    adding: Option<Adding>,
    /// The learners of the view in force whose clean period is over.
    clean: BTreeSet<NodeId>,
    members: Members,
    pace_ms: u64,
}

impl Session {
    fn owner(&self) -> LockOwner {
        LockOwner::Join(self.acquisition)
    }

    fn is_open(&self) -> bool {
        matches!(self.phase, Phase::Open(_))
    }

    fn has_pin(&self) -> bool {
        match self.phase {
            Phase::Comparing { .. } | Phase::AskingAccepted(SyncFrom::Log(_)) | Phase::Open(SyncFrom::Log(_)) => false,
            Phase::Pinning => true,
            Phase::AskingAccepted(SyncFrom::Snapshot { .. }) | Phase::Open(SyncFrom::Snapshot { .. }) => true,
        }
    }

    /// Whether this session neither holds the store's lock nor waits for it.
    fn is_unlocked(&self) -> bool {
        matches!(self.lock, Lock::Free { .. })
    }

    fn is_waiting(&self) -> bool {
        matches!(self.lock, Lock::Waiting { .. })
    }

    /// Whether this session holds the store's lock in this view.
    fn holds(&self, view: Option<ViewNumber>) -> bool {
        matches!(self.lock, Lock::Held { view: locked, .. } if Some(locked) == view)
    }

    fn locked_at(&self) -> Option<Millis> {
        match self.lock {
            Lock::Held { since, .. } => Some(since),
            Lock::Free { .. } | Lock::Waiting { .. } => None,
        }
    }

    /// Asks the storage; an answer to an earlier question does not count any more.
    fn ask(&mut self, fetch: Fetch, bytes_max: usize, out: &mut Effects) {
        assert!(self.is_open(), "data is read for a joiner only after `SyncOk` (R-18)");
        let session = self.id;
        out.storage(match &fetch {
            Fetch::Chunk(cursor) => StorageRequest::ReadChunk { session, cursor: cursor.clone(), bytes_max },
            Fetch::Entries(after) | Fetch::End(after, _) => {
                StorageRequest::ReadLog { session, after: *after, bytes_max }
            }
        });
        self.fetch = Some(fetch);
        self.unanswered += 1;
    }

    /// Counts an answer of the storage. Returns its request if that is the latest one.
    fn answered(&mut self) -> Option<Fetch> {
        self.unanswered = self.unanswered.saturating_sub(1);
        if self.unanswered == 0 { self.fetch.take() } else { None }
    }

    /// Counts the round in `sent` as slow or not, once the joiner asks for the entries after it.
    fn measure_round(&mut self, now: Now, after: Index, prompt_ms: u64) {
        let Some((_, sent_at)) = self.sent.take_if(|(end, _)| *end <= after) else { return };
        self.slow_rounds = if now.elapsed.since(sent_at) > prompt_ms { self.slow_rounds + 1 } else { 0 };
    }

    /// Counts a repeated request for a chunk or a round. Returns true if its answer may still be on its way.
    fn is_too_early(&mut self, is_repeated: bool) -> bool {
        self.repeats = if is_repeated { self.repeats + 1 } else { 0 };
        is_repeated && (self.repeats < REPEATS_MIN || !self.repeats.is_power_of_two())
    }

    fn may_lock(&self, now: Now) -> bool {
        matches!(self.lock, Lock::Free { retry_at } if retry_at <= now.elapsed)
    }
}

impl Progress {
    /// Reports progress after each tenth of the snapshot, or after `ANNOUNCE_MS`.
    fn announce(&mut self, now: Now, node: &Peer, out: &mut Effects) {
        let tenths = (self.bytes * 10).checked_div(self.bytes_total).unwrap_or(0).min(10);
        if tenths <= self.announced_tenths && now.elapsed.since(self.announced_at) < ANNOUNCE_MS {
            return;
        }
        self.announced_tenths = tenths.max(self.announced_tenths);
        self.announced_at = now.elapsed;
        out.log(format!("joining {}: {} so far", node.voter, self.summary()));
    }

    fn summary(&self) -> String {
        match self.bytes_total {
            0 => format!("{} bytes of snapshot, {} entries", self.bytes, self.entries),
            total => format!("{} of about {total} bytes of snapshot, {} entries", self.bytes, self.entries),
        }
    }
}

impl Source {
    pub fn new(setup: &Setup, rng: fastrand::Rng) -> Self {
        Self {
            setup: setup.clone(),
            rng,
            view: None,
            serving: None,
            session: None,
            acquisitions: 0,
            adding: None,
            clean: BTreeSet::new(),
            members: Members::default(),
            pace_ms: 0,
        }
    }

    pub fn check(&self) {
        let Some(view) = &self.view else { return };
        assert!(self.serving.is_none_or(|serving| serving == view.number), "a primary serves only the view in force");
        assert!(self.adding.as_ref().is_none_or(|adding| adding.view == view.number), "a join ends in one view (R-22)");
        assert!(self.pace_ms == 0 || self.session.is_some(), "writes are paced only for a joiner (R-20)");
        assert!(self.pace_ms <= PACE_MAX_MS, "the pause between batches is bounded (R-20)");
        let Some(session) = &self.session else { return };
        assert!(view.is_primary(&self.setup.me), "only the primary is a source (R-18)");
        assert!(view.seat(&session.peer.voter).is_none(), "a listed node does not join (R-18)");
        assert!(self.adding.is_none() || session.holds(Some(view.number)), "a joiner is added under the lock (R-22)");
        assert!(session.peer.voter.node().is_some(), "a witness gets no data (R-24)");
        assert_eq!(session.fetch.is_some(), session.unanswered > 0, "the storage answers each request");
        assert!(session.is_open() || self.serving.is_some(), "a session opens in the view where it began (R-18)");
        let is_free = session.is_unlocked();
        assert!(is_free || self.serving.is_some(), "only a serving primary locks the store for a session (R-21)");
        if let Some(adding) = &self.adding {
            assert!(adding.peer == session.peer, "no other session begins while a joiner is added (R-18)");
            assert_eq!(adding.owner, session.owner(), "a joiner is added under the lock of its last round (R-22)");
        }
        if let Lock::Held { view: locked, .. } = session.lock {
            assert_eq!(locked, view.number, "the store's lock counts only in its view (R-22)");
            assert!(session.is_open(), "the store is locked only for the last round (R-21)");
        }
    }

    pub fn observe(&self, status: &mut NodeStatus) {
        let Some(session) = &self.session else { return };
        let Some(node) = session.peer.voter.node() else { return };
        status.joiner = (!self.is_on_probation(&session.peer)).then(|| session.peer.address.clone());
        let phase = match (session.phase, session.lock) {
            (Phase::Open(_), Lock::Held { .. }) => SyncPhase::Ending,
            (Phase::Open(SyncFrom::Snapshot { .. }), _) if !session.takes_entries => SyncPhase::Snapshot,
            (Phase::Open(_), _) if session.is_following && self.is_on_probation(&session.peer) => SyncPhase::Learning,
            (Phase::Open(_), _) => SyncPhase::Entries,
            (Phase::Comparing { .. } | Phase::Pinning | Phase::AskingAccepted(_), _) => SyncPhase::Beginning,
        };
        let Progress { bytes, bytes_total, .. } = session.progress;
        let index = session.after;
        status.sync = Some(SyncStatus { session: session.id, node, phase, bytes, bytes_total, index });
    }

    /// a removed node may not join. If the campaign to list it has begun, the next view may still include it. The
    /// primary of that view leaves it out again.
    pub fn on_members(&mut self, members: Members, out: &mut Effects) {
        self.members = members;
        let joiner = self.session.as_ref().map(|session| session.peer.clone());
        if let Some(joiner) = joiner.filter(|joiner| self.members.is_removed(joiner)) {
            out.send(&joiner.address, PeerMessage::Removed { incarnation: joiner.incarnation });
            self.abort_session("it was removed", None, out);
        }
    }

    // View changes and aborted sessions.

    pub fn on_view(&mut self, now: Now, view: &Arc<View>, out: &mut Effects) {
        if self.view.as_ref().is_some_and(|known| known.number >= view.number) {
            return;
        }
        self.view = Some(view.clone());
        self.serving = None;
        self.clean.clear();
        let released = self.adding.take().map(|adding| adding.owner);
        out.release(released);
        let Some(session) = &mut self.session else { return };
        let (owner, locked_at) = (session.owner(), session.locked_at());
        let lock = std::mem::replace(&mut session.lock, Lock::Free { retry_at: now.elapsed });
        let is_locked = !matches!(lock, Lock::Free { .. });
        if is_locked && released != Some(owner) {
            out.notify(Note::Release { owner });
        }
        if view.lists(&session.peer) {
            let took = now.elapsed.since(session.progress.began_at);
            let locked = locked_at.map_or(0, |at| now.elapsed.since(at));
            let (node, sent) = (&session.peer.voter, session.progress.summary());
            let line = format!("{node} has joined in view {}, after {took} ms: {sent}", view.number);
            out.log(format!("{line}; writes waited {locked} ms for it"));
            self.drop_session(out);
        } else if view.seat(&session.peer.voter).is_some() {
            self.abort_session("the view lists its id under another disk", Some(SyncRefusal::Listed), out);
        } else if !view.is_primary(&self.setup.me) {
            self.abort_session("this node is not the primary any more", Some(SyncRefusal::NotPrimary), out);
        } else if !session.is_open() {
            self.abort_session("the view has changed", None, out);
        }
    }

    pub fn on_serving(&mut self, now: Now, view: ViewNumber, out: &mut Effects) {
        let is_mine = |known: &Arc<View>| known.number == view && known.is_primary(&self.setup.me);
        if !self.view.as_ref().is_some_and(is_mine) {
            return;
        }
        self.serving = Some(view);
        if let Some(session) = &mut self.session {
            session.heard_at = now.elapsed; // The joiner got no answers meanwhile, so its timeout starts now.
            if self.pace_ms > 0 {
                out.notify(Note::Pace { delay_ms: self.pace_ms });
            }
        }
    }

    pub fn on_not_serving(&mut self, view: ViewNumber, out: &mut Effects) {
        if self.serving == Some(view) {
            self.serving = None;
            self.abort_session("this node has stopped serving", Some(SyncRefusal::NotPrimary), out);
        }
    }

    /// A crashed joiner need not be waited for with the store locked. The session stays: the joiner may only have lost
    /// a connection.
    pub fn on_unreachable(&mut self, now: Now, address: &Address, out: &mut Effects) {
        if self.session.as_ref().is_some_and(|session| session.peer.address == *address) {
            self.unlock(now, out);
        }
    }

    /// Releases the lock for now, unless the campaign relies on it.
    fn unlock(&mut self, now: Now, out: &mut Effects) {
        if self.adding.is_some() {
            return;
        }
        let Some(session) = &mut self.session else { return };
        if !session.is_unlocked() {
            session.lock = Lock::Free { retry_at: now.elapsed.plus(self.setup.timing.lock_timeout_ms) };
            out.notify(Note::Release { owner: session.owner() });
        }
    }

    /// Ends the session. The reason is logged only if `SyncOk` was sent.
    fn abort_session(&mut self, why: &str, refusal: Option<SyncRefusal>, out: &mut Effects) {
        let Some(session) = &self.session else { return };
        if let Some(reason) = refusal {
            out.send(&session.peer.address, PeerMessage::SyncRefused { session: Some(session.id), reason });
        }
        if session.is_open() {
            let (node, sent) = (&session.peer.voter, session.progress.summary());
            out.log(format!("{node} has not joined: {why} ({sent})"));
        }
        self.drop_session(out);
    }

    fn drop_session(&mut self, out: &mut Effects) {
        let Some(session) = self.session.take() else { return };
        if session.has_pin() {
            out.storage(StorageRequest::Unpin { session: session.id });
        }
        let is_kept = self.adding.as_ref().is_some_and(|adding| adding.owner == session.owner());
        if !session.is_unlocked() && !is_kept {
            out.notify(Note::Release { owner: session.owner() });
        }
        Self::end_pace(&mut self.pace_ms, out);
    }

    // Time.

    fn silent_at(&self) -> Option<Millis> {
        self.session.as_ref().map(|session| session.heard_at.plus(self.setup.timing.sync_timeout_ms))
    }

    fn unlock_at(&self) -> Option<Millis> {
        if self.adding.is_some() {
            return None;
        }
        match self.session.as_ref()?.lock {
            Lock::Free { .. } => None,
            Lock::Waiting { until } | Lock::Held { until, .. } => Some(until),
        }
    }

    pub fn deadline(&self) -> Option<Millis> {
        let nudge_at = self.adding.as_ref().map(|adding| adding.nudge_at);
        [self.silent_at(), self.unlock_at(), nudge_at].into_iter().flatten().min()
    }

    pub fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        let is_due = |at: Option<Millis>| at.is_some_and(|at| at <= now.elapsed);
        if is_due(self.silent_at()) {
            self.abort_session("it is silent", Some(SyncRefusal::NoSession), out);
        }
        if is_due(self.unlock_at()) {
            // Writes have waited long enough. Send an ordinary round, and retry the lock later.
            self.unlock(now, out);
            if self.serving.is_some()
                && let Some(session) = &mut self.session
            {
                session.ask(Fetch::Entries(session.after), self.setup.limits.chunk_bytes, out);
            }
        }
        if let Some(adding) = self.adding.as_mut().filter(|adding| adding.nudge_at <= now.elapsed) {
            adding.nudge_at = now.elapsed.plus(self.setup.timing.sync_timeout_ms);
            out.log(format!("writes wait for the end of the join of {}", adding.peer.voter));
            let reasons = vec![Reason::Unfinished { voter: self.setup.me.voter.clone() }];
            out.notify(Note::ChangeView { view: adding.view, reasons });
        }
    }
}
