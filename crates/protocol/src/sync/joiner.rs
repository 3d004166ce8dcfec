//! The joiner's side of a join: a data node outside the view catches up and becomes a replica.
//!
//! Safety:
//! - The joiner drops data only after a `SyncOk` for its latest `BeginSync`, from the primary of the view that it
//!   knows. Any other `SyncOk` may be late, and a next view may already rely on this node's data.
//! - After that, it writes only committed entries and a verified snapshot. It sends `Note::Synced` before `EndSync`,
//!   because a view may list it at any time from then on.
//! - If the cluster lacks entries that this node has committed, the storage salvages the data before it drops them.
//! - It sends no `EndSync` while it has a backlog, such as files that it lacks.
//! - A partly installed store is unusable, and needs a new snapshot (`needs_snapshot`). If a view lists the node in
//!   this state, the node stops.
//!
//! Liveness:
//! - Each request is repeated until it is answered. During a long write, a repeated `BeginSync` is the keep-alive.
//! - If the source is silent, the joiner asks other nodes for the view. It starts over after `sync_timeout_ms`.
//! - A node that is set offline soon after it joined waits longer each time. If the view has a record of its
//!   faults, the source decides instead.

use super::{SNAPSHOT_REQUEST_HASH, bytes_of, chunk_checksum};
use crate::ids::{Address, Hash, Index, Millis, Now, Peer, SessionId, Timestamp, ViewNumber, WriteId};
use crate::log::Entry;
use crate::machine::{Effects, Note, Setup, Timing};
use crate::member::{Members, RoundRobin};
use crate::message::{Pair, PeerMessage, SyncFrom, SyncRefusal};
use crate::status::{NodeStatus, Role, SyncPhase, SyncStatus};
use crate::storage::{Recovered, StorageRequest};
use crate::view::View;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A node is flapping if it is set offline within this time after it joined.
const FLAP_MS: u64 = 60_000;
/// The longest back-off of a flapping node.
const BACKOFF_MAX_MS: u64 = 30_000;
/// The joiner asks for no further chunk while this many chunks are not durable yet. This limits its memory use.
const CHUNKS_IN_FLIGHT_MAX: usize = 2;
/// Keep-alives per `sync_timeout_ms` while the joiner writes.
const KEEPALIVES_PER_TIMEOUT: u64 = 4;
/// The joiner asks other nodes for the view after the source was silent for this multiple of `seek_interval_ms`.
const SILENT_SEEKS: u64 = 2;

/// The status text of a drained node.
const DRAINED: &str = "the end of its drain, or a restart";

#[derive(Clone, Debug)]
pub(super) struct Chunk {
    pub cursor: Option<Vec<u8>>,
    pub pairs: Vec<Pair>,
    pub checksum: Hash,
    pub last: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Entries {
    pub after: Index,
    pub entries: Vec<Arc<Entry>>,
    pub last: bool,
}

#[derive(Clone, Debug)]
enum Phase {
    /// receives the snapshot that ends at `target`. `cursor` is the last key received. `is_asking` is false while
    /// `CHUNKS_IN_FLIGHT_MAX` chunks are being written.
    Snapshot { target: (Index, Hash), cursor: Option<Vec<u8>>, is_asking: bool, in_flight: BTreeSet<WriteId> },
    /// All chunks have arrived. The storage checks that the snapshot ends at `target`, and makes it durable.
    Installing { write: WriteId, target: (Index, Hash) },
    /// the next entries were asked for.
    Asking,
    /// The entries are being made durable.
    Writing { write: WriteId, end: (Index, Hash), last: bool },
    /// `EndSync` was sent.
    Ending,
}

#[derive(Clone, Debug)]
struct Session {
    id: SessionId,
    source: Peer,
    /// The nonce of `BeginSync`, which is repeated as a keep-alive.
    nonce: u64,
    phase: Phase,
    began_at: Millis,
    heard_at: Millis,
    /// When the last request is repeated. During a write: when the next keep-alive is sent.
    repeat_at: Millis,
    /// When another node is asked for the view, if the source is silent till then.
    seek_at: Millis,
    bytes: u64,
    entries: u64,
}

#[derive(Clone, Debug)]
enum State {
    /// The node is listed by the view, knows no view, is drained, or is a witness.
    Idle,
    /// Asks for a session.
    Seeking { nonce: u64, ask_at: Millis, is_retry: bool },
    /// Receives a snapshot or entries.
    Receiving(Box<Session>),
}

#[derive(Clone, Debug)]
pub(super) struct Joiner {
    setup: Setup,
    rng: fastrand::Rng,
    view: Option<Arc<View>>,
    state: State,
    /// The last committed entry. In a session it advances only after a flush, and is 0 until a snapshot is installed.
    position: (Index, Hash),
    /// The highest timestamp from the disk at startup or from the last snapshot, and from the entries of joins since.
    last_timestamp: Timestamp,
    /// From `SyncOk` until a view lists the node, this machine advances `position`, and ignores `Note::LogPosition`.
    owns_position: bool,
    /// The local data is unusable: a diverged history, or a partial snapshot.
    needs_snapshot: bool,
    /// The store has committed entries that the cluster lacks.
    must_salvage: bool,
    has_backlog: bool,
    writes: u64,
    /// Rotates the requests for the view among the other nodes.
    asked: RoundRobin,
    joined_at: Option<Millis>,
    flaps: u32,
    /// The end of the back-off. A further view that leaves this node out does not change it.
    backoff_until: Millis,
    /// This node is drained, and stays out of the view.
    draining: bool,
    pub members: Members,
    /// The status text that says why this node waits. It also keeps the same line from being logged twice in a row.
    obstacle: String,
}

impl Session {
    fn is_writing(&self) -> bool {
        match &self.phase {
            Phase::Snapshot { is_asking, .. } => !is_asking,
            Phase::Installing { .. } | Phase::Writing { .. } => true,
            Phase::Asking | Phase::Ending => false,
        }
    }
}

impl Joiner {
    pub fn new(setup: &Setup, recovered: &Recovered, rng: fastrand::Rng) -> Self {
        Self {
            setup: setup.clone(),
            rng,
            view: None,
            state: State::Idle,
            position: recovered.committed,
            last_timestamp: recovered.last_timestamp,
            owns_position: false,
            needs_snapshot: false,
            must_salvage: false,
            has_backlog: recovered.has_backlog,
            writes: 0,
            asked: RoundRobin::default(),
            joined_at: None,
            backoff_until: Millis(0),
            flaps: 0,
            draining: false,
            members: Members::default(),
            obstacle: String::new(),
        }
    }

    pub fn check(&self) {
        if matches!(self.state, State::Idle) {
            return;
        }
        assert!(self.view.as_ref().is_some_and(|view| !view.lists(&self.setup.me)), "only an unlisted node joins");
        assert!(!self.draining, "a drained node does not join (R-26)");
        assert!(self.setup.me.voter.node().is_some(), "a witness copies no data (R-24)");
        let State::Receiving(session) = &self.state else { return };
        assert!(self.owns_position, "only the session advances a joiner's log");
        assert!(self.view.as_ref().is_some_and(|view| view.is_primary(&session.source)), "the source is the primary");
        let installs = matches!(session.phase, Phase::Snapshot { .. } | Phase::Installing { .. });
        assert_eq!(installs, self.needs_snapshot, "entries are applied only to a whole store (R-19)");
        assert!(!installs || self.position.0 == Index(0), "a partial snapshot counts as an empty log (R-19)");
        if let Phase::Snapshot { in_flight, .. } = &session.phase {
            assert!(in_flight.len() <= CHUNKS_IN_FLIGHT_MAX, "unwritten chunks are bounded");
        }
    }

    pub fn observe(&self, status: &mut NodeStatus) {
        if self.draining && status.role == Role::Syncing {
            status.role = Role::Drained;
            status.waiting_for = DRAINED.to_owned().into();
        }
        match &self.state {
            State::Idle => {}
            State::Seeking { .. } => status.waiting_for = self.obstacle.clone().into(),
            State::Receiving(session) => {
                let phase = match session.phase {
                    Phase::Snapshot { .. } | Phase::Installing { .. } => SyncPhase::Snapshot,
                    Phase::Asking | Phase::Writing { .. } => SyncPhase::Entries,
                    Phase::Ending => SyncPhase::Ending,
                };
                let Some(node) = self.setup.me.voter.node() else { return };
                let bytes = session.bytes;
                let index = self.position.0;
                status.sync = Some(SyncStatus { session: session.id, node, phase, bytes, bytes_total: 0, index });
            }
        }
    }

    pub fn on_log_position(&mut self, committed: (Index, Hash)) {
        if !self.owns_position {
            self.position = committed;
        }
    }

    pub fn on_backlog(&mut self, now: Now, exists: bool) {
        self.has_backlog = exists;
        if let (State::Seeking { ask_at, .. }, false) = (&mut self.state, exists) {
            *ask_at = (*ask_at).min(now.elapsed.max(self.backoff_until));
        }
    }

    /// The join waits until a view leaves this node out. Until then, the node keeps its log and votes on views.
    pub fn on_diverged(&mut self, now: Now, out: &mut Effects) {
        if self.needs_snapshot && self.session().is_some() {
            return; // Already joining from scratch.
        }
        self.needs_snapshot = true;
        self.must_salvage = true;
        if !matches!(self.state, State::Idle) {
            self.restart_join(now, 0, "its history is not the primary's: it joins from scratch", out);
        }
    }

    // Views.

    pub fn on_view(&mut self, now: Now, view: &Arc<View>, out: &mut Effects) {
        let is_newer = self.view.as_ref().is_none_or(|known| known.number < view.number);
        if !is_newer || self.setup.me.voter.node().is_none() {
            return;
        }
        self.view = Some(view.clone());
        if view.lists_replica(&self.setup.me) {
            self.on_listed(now, view.number, out);
        } else if self.draining {
            self.stay_out(out);
        } else if !self.session().is_some_and(|session| view.is_primary(&session.source)) {
            // a session survives only a view change that keeps its source as primary.
            if let Some(joined_at) = self.joined_at.take()
                && view.record_of(&self.setup.me).is_none()
            {
                self.backoff_until = now.elapsed.plus(self.backoff_ms(now.elapsed.since(joined_at)));
            }
            let reason = format!("not listed in view {}", view.number);
            self.restart_join(now, self.backoff_until.since(now.elapsed), &reason, out);
        }
    }

    fn on_listed(&mut self, now: Now, view: ViewNumber, out: &mut Effects) {
        let state = std::mem::replace(&mut self.state, State::Idle);
        if self.owns_position && self.needs_snapshot {
            return out.halt(format!("view {view} lists this node, whose store is not whole"));
        }
        if !matches!(state, State::Idle) {
            self.joined_at = Some(now.elapsed);
            out.log(format!("joined in view {view}, at entry {}", self.position.0));
        }
        self.owns_position = false;
    }

    /// the back-off doubles each time that the node is set offline soon after it joined.
    fn backoff_ms(&mut self, listed_ms: u64) -> u64 {
        if listed_ms >= FLAP_MS {
            self.flaps = 0;
            return 0;
        }
        self.flaps = self.flaps.saturating_add(1);
        let factor = 1_u64.checked_shl(self.flaps).unwrap_or(u64::MAX);
        self.setup.timing.seek_interval_ms.saturating_mul(factor).min(BACKOFF_MAX_MS)
    }

    // the drain.

    pub fn on_draining(&mut self, now: Now, on: bool, out: &mut Effects) {
        let is_listed = self.view.as_ref().is_none_or(|view| view.lists_replica(&self.setup.me));
        if self.setup.me.voter.node().is_none() || std::mem::replace(&mut self.draining, on) == on || is_listed {
            return;
        }
        match on {
            true => self.stay_out(out),
            false => self.restart_join(now, 0, "the drain has ended", out),
        }
    }

    /// Abandons a running session. The source notices the silence.
    fn stay_out(&mut self, out: &mut Effects) {
        self.state = State::Idle;
        self.report_wait("drained: stays out of the view".to_owned(), out);
    }

    // asking for a session.

    /// Starts over with a new nonce, so answers to earlier requests no longer count.
    fn restart_join(&mut self, now: Now, delay_ms: u64, why: &str, out: &mut Effects) {
        self.state = State::Seeking { nonce: self.rng.u64(..), ask_at: now.elapsed.plus(delay_ms), is_retry: false };
        let wait = if delay_ms > 0 { format!(", in {delay_ms} ms") } else { String::new() };
        self.report_wait(format!("{why}: asks to join{wait}"), out);
        if delay_ms == 0 {
            self.ask_to_join(now, out);
        }
    }

    /// Logs the reason for waiting, if it has changed.
    fn report_wait(&mut self, obstacle: String, out: &mut Effects) {
        if self.obstacle != obstacle {
            out.log(obstacle.clone());
            self.obstacle = obstacle;
        }
    }

    /// The position to continue from. Its hash is `SNAPSHOT_REQUEST_HASH` if the local data is unusable.
    fn base(&self) -> (Index, Hash) {
        if self.needs_snapshot { (Index(0), SNAPSHOT_REQUEST_HASH) } else { self.position }
    }

    /// Asks the primary of the known view, which alone can admit this node. Each retry also asks another node, in turn,
    /// for a later view.
    fn ask_to_join(&mut self, now: Now, out: &mut Effects) {
        let (commit_index, hash) = self.base();
        let State::Seeking { nonce, ask_at, is_retry } = &mut self.state else { return };
        *ask_at = now.elapsed.plus(self.setup.timing.seek_interval_ms);
        let primary = self.view.as_ref().and_then(|view| view.primary_peer()).map(|peer| peer.address);
        if let Some(primary) = primary.filter(|address| *address != self.setup.me.address) {
            out.send(&primary, PeerMessage::BeginSync { nonce: *nonce, commit_index, hash });
        }
        if std::mem::replace(is_retry, true) {
            self.ask_for_view(None, out);
        }
    }

    /// Asks the next node among the last view's replicas, the seeds, and all data members that were not removed.
    /// `except` has just refused a connection, and asking it again at once would loop.
    fn ask_for_view(&mut self, except: Option<&Address>, out: &mut Effects) {
        let replicas = self.view.iter().flat_map(|view| view.replica_peers()).map(|peer| peer.address);
        let members = self.members.data_addresses();
        let all = replicas.chain(self.setup.seeds.iter().cloned()).chain(members);
        let is_other = |address: &Address| *address != self.setup.me.address && Some(address) != except;
        if let Some(address) = self.asked.next(&all.filter(is_other).collect()) {
            out.send(&address, PeerMessage::AskView);
        }
    }

    pub fn on_refused(&mut self, now: Now, from: &Peer, id: Option<SessionId>, reason: SyncRefusal, out: &mut Effects) {
        let why = match reason {
            SyncRefusal::Busy => "another node is joining",
            SyncRefusal::Listed => "the view lists this id, under another data directory or not yet set offline",
            SyncRefusal::NotPrimary => "it does not serve as primary",
            SyncRefusal::NoSession => "the session has ended",
            SyncRefusal::Diverged(index) => {
                // A late copy is about data that this node has dropped.
                if matches!(self.state, State::Seeking { .. }) && !self.needs_snapshot && index == self.position.0 {
                    self.on_diverged(now, out);
                }
                return;
            }
        };
        let why = format!("{} says: {why}", from.voter);
        match &self.state {
            State::Idle => {}
            State::Seeking { .. } => self.report_wait(why, out), // The joiner asks again at `ask_at`.
            State::Receiving(session) if Some(session.id) == id && session.source == *from => {
                // Two joiners with a backlog would otherwise take the session from each other all the time.
                let gave_way = self.has_backlog && reason == SyncRefusal::Busy;
                let timing = &self.setup.timing;
                self.restart_join(
                    now,
                    if gave_way { timing.sync_timeout_ms } else { timing.seek_interval_ms },
                    &why,
                    out,
                );
            }
            State::Receiving(_) => {} // The refusal is not about this session.
        }
    }

    /// Whether a `SyncOk` answers the latest `BeginSync`, and comes from the primary of the known view.
    pub fn awaits(&self, from: &Peer, answered: u64, view: ViewNumber) -> bool {
        let is_primary = self.view.as_ref().is_some_and(|known| known.number == view && known.is_primary(from));
        is_primary && matches!(self.state, State::Seeking { nonce, .. } if nonce == answered)
    }

    /// Handles the awaited `SyncOk`. The joiner drops local data only here.
    pub fn begin(&mut self, now: Now, source: Peer, nonce: u64, id: SessionId, start: SyncFrom, out: &mut Effects) {
        assert!(matches!(self.state, State::Seeking { .. }), "a node drops data only after it asked to join (R-18)");
        if matches!(start, SyncFrom::Log(index) if self.needs_snapshot || index > self.position.0) {
            return self.restart_join(now, 0, "the offered entries no longer fit this log", out);
        }
        out.notify(Note::SyncBegan { from: start });
        self.owns_position = true;
        self.obstacle.clear();
        let phase = match start {
            SyncFrom::Log(_) => {
                out.log(format!("{} sends the entries after {}", source.voter, self.position.0));
                out.storage(StorageRequest::DropTail);
                Phase::Asking
            }
            SyncFrom::Snapshot { index, hash, last_timestamp } => {
                out.log(format!("{} sends a snapshot at entry {index}", source.voter));
                if std::mem::take(&mut self.must_salvage) {
                    out.storage(StorageRequest::Salvage);
                }
                out.storage(StorageRequest::InstallBegin);
                self.needs_snapshot = true;
                self.position = (Index(0), Hash::default());
                self.last_timestamp = last_timestamp;
                let target = (index, hash);
                Phase::Snapshot { target, cursor: None, is_asking: true, in_flight: BTreeSet::new() }
            }
        };
        self.state = State::Receiving(Box::new(Session {
            id,
            source,
            nonce,
            phase,
            began_at: now.elapsed,
            heard_at: now.elapsed,
            repeat_at: now.elapsed,
            seek_at: now.elapsed.plus(self.setup.timing.seek_interval_ms * SILENT_SEEKS),
            bytes: 0,
            entries: 0,
        }));
        self.send_request(now, out);
    }

    // In a session.

    fn session(&mut self) -> Option<&mut Session> {
        match &mut self.state {
            State::Receiving(session) => Some(session),
            State::Idle | State::Seeking { .. } => None,
        }
    }

    fn heard(&mut self, now: Now, from: &Peer, id: SessionId) -> Option<&mut Session> {
        let session = self.session().filter(|session| session.id == id && session.source == *from)?;
        session.heard_at = now.elapsed;
        Some(session)
    }

    /// Sends the request of the current phase, or a keep-alive during a write.
    fn send_request(&mut self, now: Now, out: &mut Effects) {
        let position = self.position;
        let base = self.base();
        let has_backlog = self.has_backlog;
        let resend_ms = self.setup.timing.resend_ms;
        let keepalive_ms = keepalive_interval_ms(&self.setup.timing);
        let Some(session) = self.session() else { return };
        let is_writing = session.is_writing();
        session.repeat_at = now.elapsed.plus(if is_writing { keepalive_ms } else { resend_ms });
        let id = session.id;
        let peer_message = match &session.phase {
            Phase::Snapshot { cursor, is_asking: true, .. } => {
                PeerMessage::GiveMeAllData { session: id, cursor: cursor.clone() }
            }
            Phase::Asking if has_backlog => PeerMessage::Follow { session: id, after: position.0 },
            Phase::Asking => PeerMessage::GiveEntries { session: id, after: position.0 },
            Phase::Ending => PeerMessage::EndSync { session: id, index: position.0, hash: position.1 },
            Phase::Snapshot { is_asking: false, .. } | Phase::Installing { .. } | Phase::Writing { .. } => {
                PeerMessage::BeginSync { nonce: session.nonce, commit_index: base.0, hash: base.1 }
            }
        };
        out.send(&session.source.address, peer_message);
    }

    /// Enters a phase and sends its request. A phase that writes only schedules the next keep-alive.
    fn enter(&mut self, now: Now, phase: Phase, out: &mut Effects) {
        let State::Receiving(session) = &mut self.state else { return };
        session.phase = phase;
        if !session.is_writing() {
            return self.send_request(now, out);
        }
        session.repeat_at = now.elapsed.plus(keepalive_interval_ms(&self.setup.timing));
    }

    fn next_write(&mut self) -> WriteId {
        self.writes += 1;
        WriteId(self.writes)
    }

    pub fn on_chunk(&mut self, now: Now, from: &Peer, id: SessionId, chunk: Chunk, out: &mut Effects) {
        let write = self.next_write();
        let keepalive_ms = keepalive_interval_ms(&self.setup.timing);
        let Some(session) = self.heard(now, from, id) else { return };
        let Phase::Snapshot { target, cursor, is_asking, in_flight } = &mut session.phase else { return };
        if !*is_asking || *cursor != chunk.cursor {
            return; // The chunk is repeated or reordered.
        }
        if !is_valid(&chunk) {
            return out.log(format!("a chunk from {} is broken: asks for it again", from.voter));
        }
        let target = *target;
        session.bytes += bytes_of(&chunk.pairs);
        if let Some((key, _)) = chunk.pairs.last() {
            *cursor = Some(key.clone());
        }
        in_flight.insert(write);
        *is_asking = !chunk.last && in_flight.len() < CHUNKS_IN_FLIGHT_MAX;
        let is_asking = *is_asking;
        session.repeat_at = now.elapsed.plus(keepalive_ms);
        out.storage(StorageRequest::InstallChunk { write, pairs: chunk.pairs });
        if chunk.last {
            let write = self.next_write();
            out.storage(StorageRequest::InstallEnd { write, index: target.0, hash: target.1 });
            self.enter(now, Phase::Installing { write, target }, out);
        } else if is_asking {
            self.send_request(now, out);
        }
    }

    pub fn on_durable(&mut self, now: Now, durable: WriteId, out: &mut Effects) {
        let Some(session) = self.session() else { return };
        match &mut session.phase {
            Phase::Snapshot { is_asking, in_flight, .. } => {
                in_flight.retain(|write| *write > durable);
                session.heard_at = now.elapsed;
                if !*is_asking && in_flight.len() < CHUNKS_IN_FLIGHT_MAX {
                    *is_asking = true;
                    self.send_request(now, out);
                }
            }
            Phase::Installing { write, target } if *write == durable => {
                session.heard_at = now.elapsed;
                self.position = *target;
                self.needs_snapshot = false;
                out.log(format!("the snapshot at entry {} is installed", self.position.0));
                self.enter(now, Phase::Asking, out);
            }
            Phase::Writing { write, end, last } if *write == durable => {
                let end = *end;
                let last = *last;
                session.heard_at = now.elapsed;
                self.position = end;
                if last { self.send_end_sync(now, out) } else { self.enter(now, Phase::Asking, out) }
            }
            // The write of a chunk, or of an earlier session.
            Phase::Installing { .. } | Phase::Asking | Phase::Writing { .. } | Phase::Ending => {}
        }
    }

    /// The storage rejected a write: the snapshot is wrong, or the entries do not follow the applied ones.
    pub fn on_mismatch(&mut self, now: Now, failed: WriteId, out: &mut Effects) {
        let delay_ms = self.setup.timing.seek_interval_ms;
        match self.session().map(|session| &session.phase) {
            Some(Phase::Installing { write, .. }) if *write == failed => {
                self.restart_join(now, delay_ms, "the snapshot did not end at the announced entry", out);
            }
            Some(Phase::Writing { write, .. }) if *write == failed => self.restart_from_snapshot(now, out),
            Some(_) | None => {} // The write belongs to an earlier session.
        }
    }

    fn restart_from_snapshot(&mut self, now: Now, out: &mut Effects) {
        self.needs_snapshot = true;
        let delay_ms = self.setup.timing.seek_interval_ms;
        self.restart_join(now, delay_ms, "the primary's entries do not follow this node's log", out);
    }

    /// Entries may also arrive in `Ending`: R-20 is repeated after the lock was released or the view has changed.
    pub fn on_entries(&mut self, now: Now, from: &Peer, id: SessionId, given: Entries, out: &mut Effects) {
        let position = self.position;
        let Some(session) = self.heard(now, from, id) else { return };
        let is_ending = matches!(session.phase, Phase::Ending);
        let is_expected = (is_ending || matches!(session.phase, Phase::Asking)) && given.after == position.0;
        if !is_expected || !given.entries.iter().all(|entry| entry.is_intact()) {
            return; // Repeated, reordered or corrupt. The retry fetches the missing entries.
        }
        let Some(end) = end_of_chain(position, &given.entries) else {
            return self.restart_from_snapshot(now, out);
        };
        if given.entries.is_empty() {
            match (given.last, is_ending) {
                (true, true) => self.send_request(now, out), // Repeats `EndSync`, perhaps for a new lock.
                (true, false) => self.send_end_sync(now, out),
                (false, _) => {}
            }
            return;
        }
        session.entries += given.entries.len() as u64;
        let latest = given.entries.iter().filter_map(|entry| entry.last_timestamp()).max();
        self.last_timestamp = self.last_timestamp.max(latest.unwrap_or_default());
        let write = self.next_write();
        out.storage(StorageRequest::WriteCommitted { write, entries: given.entries });
        self.enter(now, Phase::Writing { write, end, last: given.last }, out);
    }

    /// Notifies the replica machine first: once `EndSync` is out, a view may list this node and ask for its vote.
    fn send_end_sync(&mut self, now: Now, out: &mut Effects) {
        assert!(!self.needs_snapshot, "a join ends only with a whole store (R-21)");
        if self.has_backlog {
            return self.enter(now, Phase::Asking, out);
        }
        let (index, hash) = self.position;
        out.notify(Note::Synced { index, hash, last_timestamp: self.last_timestamp });
        if let Some(session) = self.session() {
            let took = now.elapsed.since(session.began_at);
            let (bytes, entries) = (session.bytes, session.entries);
            out.log(format!("all up to {index} is durable after {took} ms: {bytes} bytes, {entries} entries"));
        }
        self.enter(now, Phase::Ending, out);
    }

    // Time.

    /// A primary that refuses a connection may be dead, and another node may lead.
    pub fn on_unreachable(&mut self, address: &Address, out: &mut Effects) {
        let asked = match &self.state {
            State::Idle => None,
            State::Seeking { .. } => self.view.as_ref().and_then(|view| view.primary_peer()).map(|peer| peer.address),
            State::Receiving(session) => Some(session.source.address.clone()),
        };
        if asked.as_ref() == Some(address) {
            self.ask_for_view(Some(address), out);
        }
    }

    pub fn deadline(&self) -> Option<Millis> {
        match &self.state {
            State::Idle => None,
            State::Seeking { ask_at, .. } => Some(*ask_at),
            State::Receiving(session) => Some(self.silent_at(session).min(session.repeat_at).min(session.seek_at)),
        }
    }

    /// A source is not silent while this node has nothing to ask.
    fn silent_at(&self, session: &Session) -> Millis {
        if session.is_writing() { Millis(u64::MAX) } else { session.heard_at.plus(self.setup.timing.sync_timeout_ms) }
    }

    pub fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        match &self.state {
            State::Seeking { ask_at, .. } if *ask_at <= now.elapsed => self.ask_to_join(now, out),
            State::Idle | State::Seeking { .. } => {}
            State::Receiving(session) => {
                if self.silent_at(session) <= now.elapsed {
                    return self.restart_join(now, 0, &format!("{} is silent", session.source.voter), out);
                }
                if session.repeat_at <= now.elapsed {
                    self.send_request(now, out);
                }
                self.poll_view_if_silent(now, out);
            }
        }
    }

    fn poll_view_if_silent(&mut self, now: Now, out: &mut Effects) {
        let interval = self.setup.timing.seek_interval_ms;
        let Some(session) = self.session().filter(|session| session.seek_at <= now.elapsed) else { return };
        let heard_at = if session.is_writing() { now.elapsed } else { session.heard_at };
        let silent_at = heard_at.plus(interval * SILENT_SEEKS);
        if silent_at > now.elapsed {
            session.seek_at = silent_at;
        } else {
            session.seek_at = now.elapsed.plus(interval);
            self.ask_for_view(None, out);
        }
    }
}

fn keepalive_interval_ms(timing: &Timing) -> u64 {
    timing.sync_timeout_ms / KEEPALIVES_PER_TIMEOUT
}

/// Whether the checksum matches and the chunk makes progress: its keys ascend from the cursor.
fn is_valid(chunk: &Chunk) -> bool {
    let is_ascending = chunk.cursor.iter().chain(chunk.pairs.iter().map(|(key, _)| key)).is_sorted_by(|a, b| a < b);
    chunk.checksum == chunk_checksum(&chunk.pairs) && is_ascending && (chunk.last || !chunk.pairs.is_empty())
}

/// The position after these entries, or `None` if they do not follow `start`.
fn end_of_chain(start: (Index, Hash), entries: &[Arc<Entry>]) -> Option<(Index, Hash)> {
    entries.iter().try_fold(start, |(index, hash), entry| {
        (entry.index == index.next() && entry.prev_hash == hash).then_some((entry.index, entry.hash))
    })
}
