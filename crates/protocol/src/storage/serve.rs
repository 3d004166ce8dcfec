//! Serves the requests of the state machines in order, with one flush for each group of requests.
//!
//! - `Durable` is sent only after the flush that covers the write.
//! - `replica` and `sync` do not see each other's pending requests, so a request can be stale. Examples are a slot
//!   beyond a gap, a slot that is applied already, or a log write during a snapshot installation. Such a write does
//!   nothing, and is never reported as durable.
//! - If `Apply` brings the next entry with a wrong `prev_hash`, the node shuts down (S5). A join gets `Mismatch`.

use crate::change::Change;
use crate::feed::{self, Feed, Position};
use crate::ids::{Hash, Index, SessionId, Timestamp, WriteId};
use crate::log::{Batch, Entry, LogRecord, seal};
use crate::machine::Limits;
use crate::storage::abort::Marks;
use crate::storage::backlog::Backlog;
use crate::storage::recover::{VOTE, write_meta};
use crate::storage::slots::{self, LogTable};
use crate::storage::{StorageEvent, StorageRequest, Writer};
use crate::store::{self, Hints, State};
use lockstep_chat::search::revisions;
use lockstep_chat::table::kv::{Assisted, Kv, TableError, WriteBatch};
use lockstep_chat::{OldRule, Outcome};
use std::sync::Arc;

/// The answer to a request. `Unpin`, `DropTail`, `Salvage`, `InstallBegin` and ignored stale requests have none.
pub(super) type Served = Result<Option<StorageEvent>, TableError>;

/// The vote, the log and the store of one node, on top of the engine `K`.
#[derive(Clone, Debug)]
pub struct Storage<K> {
    pub(super) kv: K,
    pub(super) limits: Limits,
    /// Equals the state in the table, except while a snapshot is being installed.
    pub(super) state: State,
    pub(super) slots: LogTable,
    pub(super) pinned: Option<Pinned>,
    pub(super) installing: bool,
    /// A cache that saves work in `store::apply` and `store::validate`. It never changes the result.
    pub(super) hints: Hints,
    pub(super) team_time: Option<Timestamp>,
    /// A flush is needed before the answers are returned.
    pub(super) is_dirty: bool,
    /// A change of the members or of the cluster version may still have to be reported.
    pub(super) must_report_metadata: bool,
    /// The cluster version that the machines know.
    pub(super) reported_version: u16,
    pub(super) backlog: Backlog,
    pub(super) marks: Marks,
}

/// The data that is kept for a join that began with a snapshot. Other joins pin nothing.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pinned {
    pub session: SessionId,
    /// The last entry of the snapshot. The log keeps all later entries.
    pub index: Index,
    /// Whether the store is still pinned. That costs engine memory, so it ends when the session asks for entries.
    pub has_store: bool,
}

impl<K: Kv> Storage<K> {
    /// Serves requests in order. Flushes if needed before it returns, so the caller may send all answers at once.
    ///
    /// # Errors
    /// After any error, the node must shut down without a retry.
    pub fn perform(&mut self, requests: Vec<StorageRequest>) -> Result<Vec<StorageEvent>, TableError> {
        self.perform_watched(requests, &mut |_, _| {})
    }

    /// Like [`Storage::perform`], but calls `watch` after each request, with the tables and the last applied index.
    /// `watch` is not called while a snapshot is being installed.
    pub fn perform_watched(
        &mut self,
        requests: Vec<StorageRequest>,
        watch: &mut dyn FnMut(&K, Index),
    ) -> Result<Vec<StorageEvent>, TableError> {
        let mut events = Vec::new();
        for request in requests {
            let may_flush = self.is_dirty || request.needs_flush();
            let applied = self.state.index;
            let event = self.serve(request)?;
            assert!(may_flush || !self.is_dirty, "only a request that needs a flush causes one");
            let says_durable = matches!(event, Some(StorageEvent::Durable { .. }));
            assert!(!says_durable || self.is_dirty, "a write is reported as durable only after a flush (section 1)");
            assert!(self.installing || self.state.index >= applied, "only a snapshot takes the store back (S5)");
            self.assert_invariants();
            if !self.installing {
                watch(&self.kv, self.state.index);
            }
            if std::mem::take(&mut self.must_report_metadata) {
                events.push(StorageEvent::Members { members: store::members(&self.kv)? });
                events.extend(store::served_in(&self.kv)?.map(|view| StorageEvent::ViewApplied { view }));
                let version = store::version(&self.kv)?;
                if std::mem::replace(&mut self.reported_version, version) != version {
                    events.push(StorageEvent::Version { version });
                }
            }
            events.extend(self.backlog_event());
            events.extend(event);
        }
        if self.is_dirty {
            self.kv.flush()?;
            self.is_dirty = false;
        }
        Ok(events)
    }

    /// Reads and hashes the whole store. The result is equal on replicas that applied the same entries (S5).
    pub fn digest(&self) -> Result<Hash, TableError> {
        store::digest(&self.kv)
    }

    /// The last view changes, oldest first. Empty while a snapshot is being installed.
    pub fn view_changes(&self, limit: usize) -> Result<Vec<Change>, TableError> {
        if self.installing { Ok(Vec::new()) } else { store::view_changes(&self.kv, limit) }
    }

    /// The events after a position ([`crate::feed::read`]).
    pub fn feed(&self, after: Option<Position>, bytes_max: usize) -> Result<Feed, TableError> {
        feed::read(&self.kv, after, bytes_max)
    }

    /// The last applied entry.
    pub fn applied(&self) -> (Index, Hash) {
        (self.state.index, self.state.hash)
    }

    /// The first and the last index of the log. In an empty log, the last is below the first.
    pub fn log_span(&self) -> (Index, Index) {
        (self.slots.first, self.slots.end)
    }

    pub fn log_record(&self, index: Index) -> Result<Option<LogRecord>, TableError> {
        self.slots.read(&self.kv, index)
    }

    /// The hash of an applied entry, if the log still knows it.
    pub fn chain_at(&self, index: Index) -> Result<Option<Hash>, TableError> {
        if self.installing || index > self.state.index { Ok(None) } else { self.hash_at(index) }
    }

    /// False while a snapshot is being installed.
    pub fn is_whole(&self) -> bool {
        !self.installing
    }

    /// Later validations and queries refuse the rights that have ended by `now`. Without a time, only timers end them.
    pub fn set_team_time(&mut self, now: Timestamp) {
        self.team_time = Some(now);
    }

    fn timed(&self) -> Assisted<'_> {
        Assisted { store: &self.kv, team_time: self.team_time, memo: self.kv.memo(), index: self.kv.search_index() }
    }

    pub fn kv_mut(&mut self) -> &mut K {
        &mut self.kv
    }

    pub(super) fn assert_invariants(&self) {
        let (applied, (first, end)) = (self.state.index, self.log_span());
        assert!(applied <= end, "the log reaches the last applied entry");
        assert!(first <= applied.next(), "there is no gap between the store and the log");
        if let Some(pinned) = self.pinned {
            assert!(pinned.index <= applied, "a pinned snapshot holds only applied entries");
            assert!(first <= pinned.index.next(), "the log after a pinned snapshot is kept");
        }
        if self.installing {
            assert!(end == Index(0), "the log is empty while a snapshot is being installed");
            assert!(self.pinned.is_none(), "a partly installed store is never pinned");
        }
    }

    fn serve(&mut self, request: StorageRequest) -> Served {
        match request {
            StorageRequest::WritePaxosState { write, vote } => {
                write_meta(&mut self.kv, VOTE, Some(seal(&vote)))?;
                Ok(Some(self.durable(write, Writer::Replica)))
            }
            StorageRequest::WriteLog { write, record } => self.write_log(write, &record),
            StorageRequest::Apply { entry } => self.apply(&entry),
            StorageRequest::Validate { round, operations } => {
                let mut verdicts = if self.installing {
                    Vec::new()
                } else {
                    store::validate(&self.timed(), &operations, &self.hints)?
                };
                self.marks.refuse_repeats(&operations, &mut verdicts);
                Ok(Some(StorageEvent::Validated { round, verdicts, keys_at: self.state.keys_at }))
            }
            StorageRequest::Query { request, query } => {
                let found =
                    if self.installing { store::query_empty(&query) } else { store::query(&self.timed(), &query)? };
                Ok(Some(StorageEvent::Queried { request, found, index: self.state.index }))
            }
            StorageRequest::Pin { session } => self.pin(session),
            StorageRequest::ReadChunk { session, cursor, bytes_max } => self.read_chunk(session, cursor, bytes_max),
            StorageRequest::Unpin { session } => {
                self.unpin(session);
                Ok(None)
            }
            StorageRequest::ReadLog { session, after, bytes_max } => self.read_log(session, after, bytes_max).map(Some),
            StorageRequest::DropTail => self.drop_tail().map(|()| None),
            StorageRequest::Salvage if self.installing => Ok(None),
            StorageRequest::Salvage => self.kv.salvage().map(|()| None),
            StorageRequest::InstallBegin => self.install_begin().map(|()| None),
            StorageRequest::InstallChunk { write, pairs } => self.install_chunk(write, pairs),
            StorageRequest::InstallEnd { write, index, hash } => self.install_end(write, index, hash),
            StorageRequest::WriteCommitted { write, entries } => self.write_committed(write, &entries),
        }
    }

    /// Also requests the flush that `perform` does before it returns this event.
    pub(super) fn durable(&mut self, write: WriteId, by: Writer) -> StorageEvent {
        self.is_dirty = true;
        StorageEvent::Durable { write, by }
    }

    fn write_log(&mut self, write: WriteId, record: &LogRecord) -> Served {
        let entry = &record.entry;
        let fits = !self.installing && entry.index > self.state.index && self.slots.may_hold(entry.index);
        if !fits || self.hash_at(entry.index.before())? != Some(entry.prev_hash) {
            return Ok(None);
        }
        let mut batch = WriteBatch::default();
        if self.log_record(entry.index)?.is_some_and(|known| known.entry.hash == entry.hash) {
            LogTable::restamp(&mut batch, record);
        } else {
            self.slots.put(&mut batch, record);
        }
        self.kv.write(batch)?;
        Ok(Some(self.durable(write, Writer::Replica)))
    }

    /// The hash of the last applied entry, or of an entry that the log knows.
    fn hash_at(&self, index: Index) -> Result<Option<Hash>, TableError> {
        if index == self.state.index { Ok(Some(self.state.hash)) } else { self.slots.hash_at(&self.kv, index) }
    }

    fn apply(&mut self, entry: &Arc<Entry>) -> Served {
        if self.installing || entry.index > self.state.index.next() {
            return Ok(None);
        }
        if entry.index <= self.state.index {
            // Sync has applied the entry meanwhile, and has not kept its outcomes for this answer.
            let known = self.slots.hash_at(&self.kv, entry.index)? == Some(entry.hash);
            return Ok(known.then(|| StorageEvent::Applied { index: entry.index, outcomes: Vec::new() }));
        }
        let mut batch = WriteBatch::default();
        if self.slots.end < entry.index {
            // Sync has dropped the tail meanwhile. A commit is final and the log must have no gaps, so log the entry
            // again.
            self.slots.put(&mut batch, &slots::committed(entry));
        }
        let outcomes = self.apply_entry(entry, batch)?;
        Ok(Some(StorageEvent::Applied { index: entry.index, outcomes }))
    }

    /// Applies the entry after the last one, and writes it together with `batch`.
    pub(super) fn apply_entry(&mut self, entry: &Entry, mut batch: WriteBatch) -> Result<Vec<Outcome>, TableError> {
        if entry.prev_hash != self.state.hash || entry.index != self.state.index.next() {
            return Err(TableError::Damaged {
                place: format!("entry {}", entry.index),
                reason: format!("the committed entry does not follow the last applied entry ({})", self.state.hash),
            });
        }
        assert!(!self.installing, "entries are applied only to a complete store");
        assert!(entry.index <= self.slots.end, "an entry is logged before it is applied");
        let applied = store::apply(&self.kv, &self.state, entry, self.marks.of(entry), &mut self.hints)?;
        batch.writes.extend(applied.changes.writes);
        if K::KEEPS_REVISIONS && !OldRule::NoSearchRevisions.holds_in(applied.version) {
            revisions::record(&self.kv, &mut batch, self.state.last_timestamp)?;
        }
        self.write_changes(batch)?;
        self.slots.retire(&mut self.kv, entry.index, self.pinned.map(|pinned| pinned.index), &self.limits);
        self.state = applied.state;
        assert!(self.applied() == (entry.index, entry.hash), "the store ends at the entry that it applied last");
        self.must_report_metadata |= matches!(entry.batch, Batch::View(_) | Batch::Remove(_) | Batch::Upgrade(_));
        Ok(applied.outcomes)
    }

    fn read_log(&mut self, session: SessionId, after: Index, bytes_max: usize) -> Result<StorageEvent, TableError> {
        if let Some(pinned) = self.pinned.as_mut().filter(|pinned| pinned.has_store && pinned.session == session) {
            pinned.has_store = false;
            self.kv.unpin();
        }
        let applied = self.state.index;
        let hash = if self.marks.any_between(after, applied) { None } else { self.chain_at(after)? };
        let entries = match hash {
            Some(_) => slots::entries(&self.kv, after, applied, bytes_max)?,
            None => Vec::new(),
        };
        assert!(
            entries.last().is_none_or(|entry| entry.index <= applied),
            "a joiner gets only committed entries (R-20)"
        );
        Ok(StorageEvent::LogRead { session, after, hash, entries, applied })
    }

    fn drop_tail(&mut self) -> Result<(), TableError> {
        let mut batch = WriteBatch::default();
        self.slots.cut(&mut batch, self.state.index);
        assert_eq!(self.slots.end, self.state.index, "only unapplied entries are dropped (R-18)");
        self.kv.write(batch)?;
        self.is_dirty = true;
        Ok(())
    }

    fn write_committed(&mut self, write: WriteId, entries: &[Arc<Entry>]) -> Served {
        if self.installing {
            return Ok(None);
        }
        let applied = self.state.index;
        for entry in entries.iter().skip_while(|entry| entry.index <= applied) {
            if entry.index != self.state.index.next() || entry.prev_hash != self.state.hash {
                return Ok(Some(StorageEvent::Mismatch { write }));
            }
            let mut batch = WriteBatch::default();
            self.slots.put(&mut batch, &slots::committed(entry));
            self.apply_entry(entry, batch)?;
        }
        Ok(Some(self.durable(write, Writer::Sync)))
    }
}
