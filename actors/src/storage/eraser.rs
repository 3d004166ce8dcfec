//! The thread that erases deleted data from a data directory: daily, and at once after an operator's request.
//!
//! The storage engine only appends, so a deleted text stays in the log, the journals, the tables and the search index.
//! A pass finishes only when the files that held the old data are gone. It takes these steps:
//!
//! 1. Sweep the folder `files`, and merge each segment of the search index that has a deleted message. If the merge
//!    fails, delete the index.
//! 2. Truncate the log before the entry that was last applied when the pass began. A join that still needs these
//!    entries is awaited.
//! 3. Compact the log once no older snapshot is open, and wait until the engine has deleted the former tables.
//! 4. Write up to 64 MB of padding until the engine begins a new journal, because it has no function for that.
//! 5. Flush all memtables until the engine has deleted the older journals, and compact the other keyspaces.
//!
//! The node then records the last request that it had applied before the first step. A crash only repeats the pass. A
//! failed pass shows in the metric `lockstep_erase_fails`, and is retried after 10 minutes. A node that was absent
//! during a pass copies the whole database when it returns, because the log was truncated, but it keeps its files.
//!
//! An upload that was never posted counts as deleted after 30 minutes if it is incomplete, and otherwise after a day.
//! The names of the reactions to a deleted message stay as long as their events, which is a day.

use super::StorageHandle;
use crate::engine::erasing::JOURNAL_BYTES;
use crate::engine::threads::Background;
use crate::engine::{Engine, Freezer, reserve};
use crate::files::sweep::sweep;
use crate::old_data;
use crate::wall_clock::now;
use lockstep_protocol::ids::{Incarnation, Index, Timestamp};
use lockstep_protocol::storage::Storage;
use lockstep_protocol::storage::kv::{Table, TableError};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// The file in a data directory with the time at which the last finished pass began, in microseconds since 1970.
const LAST_PASS_FILE: &str = "LAST_ERASE";
/// A pass begins this long after the last one, plus up to `SPREAD`. So the nodes take turns, and 24 hours are enough.
const PERIOD: Duration = Duration::from_secs(19 * 3_600);
const SPREAD: Duration = Duration::from_secs(3 * 3_600);
/// The log keeps the entries of this time, so that a node that lags or restarts needs no snapshot.
const DAILY_GRACE: Duration = Duration::from_secs(600);
const REQUESTED_GRACE: Duration = Duration::from_secs(1);
const WAIT_MAX: Duration = Duration::from_secs(1_800);
const RETRY: Duration = Duration::from_secs(600);
const POLL: Duration = Duration::from_millis(200);
/// Lets writes pass between two steps on the storage thread.
const STEP_PAUSE: Duration = Duration::from_millis(5);
/// The space that a pass leaves to the writes.
const MARGIN_BYTES: u64 = 32 << 20;
/// The reasons for which a pass may wait.
const READERS: &str = "the end of a backup or a join";
const TABLES: &str = "the engine to write its tables";

#[derive(Debug, thiserror::Error)]
enum PassError {
    #[error("the node stops")]
    Stopped,
    #[error("the disk has too little space to rewrite the data; free some disk space")]
    NoSpace,
    #[error("it has waited too long for {0}")]
    Waited(&'static str),
    #[error(transparent)]
    Engine(#[from] TableError),
    #[error(transparent)]
    Files(#[from] std::io::Error),
}

/// The last pass, if it has failed.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct EraseFailure {
    /// The last request of an operator at the time of the pass.
    pub request: Timestamp,
    pub reason: String,
}

/// Dropping this stops the thread after its current step.
pub struct Eraser {
    _thread: Background<()>,
    pub failure: Arc<Mutex<Option<EraseFailure>>>,
}

struct Pass<'a> {
    storage: &'a StorageHandle,
    engine: &'a Freezer,
    directory: &'a Path,
    stop: &'a Receiver<()>,
}

impl Eraser {
    pub fn start(storage: StorageHandle, directory: PathBuf, incarnation: Incarnation) -> Result<Self, TableError> {
        let failure = Arc::<Mutex<_>>::default();
        let reported = Arc::clone(&failure);
        let period = PERIOD + Duration::from_secs(incarnation.0 % SPREAD.as_secs());
        let thread = Background::start("eraser", move |stop| {
            if let Some(engine) = storage.update_blocking(|storage| Ok(storage.kv_mut().freezer())) {
                let _stopped = Pass { storage: &storage, engine: &engine, directory: &directory, stop: &stop }
                    .repeat(period, &reported);
            }
        })?;
        Ok(Self { _thread: thread, failure })
    }
}

/// The time until the daily pass. A pass in the future shows that the clock was set back, so it does not count.
fn time_until_pass(last: Timestamp, now: Timestamp, period: Duration) -> Duration {
    now.0.checked_sub(last.0).map_or(Duration::ZERO, |ago_us| period.saturating_sub(Duration::from_micros(ago_us)))
}

impl Pass<'_> {
    fn repeat(&self, period: Duration, failure: &Mutex<Option<EraseFailure>>) -> Result<(), PassError> {
        let mut due = Instant::now() + time_until_pass(self.last_pass(), now(), period);
        let mut tried = Timestamp(0);
        loop {
            let is_requested = || {
                let backlog = self.storage.backlog().borrow().clone();
                backlog.must_erase() && backlog.erase_request > tried
            };
            while Instant::now() < due && !is_requested() {
                self.pause(POLL)?;
            }
            let mut start = self.start()?;
            let grace_end = Instant::now() + DAILY_GRACE;
            while Instant::now() < grace_end && !start.is_requested {
                self.pause(POLL)?;
                start = if is_requested() { self.start()? } else { start };
            }
            tried = start.request;
            if let Err(error) = old_data::delete_expired(self.directory, start.at) {
                log::warn!("{}: an expired salvage cannot be deleted: {error}", self.directory.display());
            }
            let reason = match self.run(&start) {
                Ok(()) => None,
                Err(PassError::Stopped) => return Err(PassError::Stopped),
                Err(failure) => Some(failure.to_string()),
            };
            due = Instant::now() + if reason.is_some() { RETRY } else { time_until_pass(start.at, now(), period) };
            self.report(&start, reason, failure)?;
        }
    }

    /// A directory without the file counts from now.
    fn last_pass(&self) -> Timestamp {
        let text = std::fs::read_to_string(self.directory.join(LAST_PASS_FILE));
        text.ok().and_then(|text| text.trim().parse().ok()).map_or_else(|| self.record_pass(now()), Timestamp)
    }

    fn record_pass(&self, at: Timestamp) -> Timestamp {
        if let Err(error) = std::fs::write(self.directory.join(LAST_PASS_FILE), format!("{}\n", at.0)) {
            log::warn!("{}: {LAST_PASS_FILE} cannot be written: {error}", self.directory.display());
        }
        at
    }

    fn report(
        &self,
        start: &Start,
        reason: Option<String>,
        failure: &Mutex<Option<EraseFailure>>,
    ) -> Result<(), PassError> {
        let request = start.request;
        *crate::lock(failure) = reason.clone().map(|reason| EraseFailure { request, reason });
        if let Some(reason) = reason {
            log::warn!("deleted data is not erased: {reason}; retrying in {} s", RETRY.as_secs());
            return self.on_storage(move |storage| {
                storage.record_erase_failure(request);
                Ok(())
            });
        }
        log::info!("the data that was deleted up to entry {} is erased", start.applied);
        self.record_pass(start.at);
        self.on_storage(move |storage| storage.record_erased(request))
    }

    fn start(&self) -> Result<Start, PassError> {
        self.on_storage(|storage| {
            let backlog = storage.backlog();
            Ok(Start {
                at: now(),
                applied: storage.applied().0,
                request: backlog.erase_request,
                is_requested: backlog.must_erase(),
            })
        })
    }

    /// The steps that need little space come first, because they may free some.
    fn run(&self, start: &Start) -> Result<(), PassError> {
        self.pause(REQUESTED_GRACE)?;
        // One step's failure must not keep the data of the others.
        let files = self.wait_for(READERS, || Ok(sweep(self.storage.files(), &self.engine.freeze())?.is_complete));
        let index = self.storage.erase_in_index().ok_or(PassError::Stopped)?;
        // Cutting the log writes tables, whose space another program might take.
        if self.on_engine(|engine| Ok(engine.reserve.is_disk_full()))? {
            return Err(PassError::NoSpace);
        }
        self.cut_log(start.applied)?;
        if self.space_bytes() < JOURNAL_BYTES {
            return Err(PassError::NoSpace);
        }
        self.replace_journals()?;
        for table in [Table::Meta, Table::Store] {
            self.compact(table)?;
        }
        files.and(Ok(index?))
    }

    fn compact(&self, table: Table) -> Result<(), PassError> {
        for compaction in self.engine.compactions(table) {
            self.pause(STEP_PAUSE)?;
            if !compaction.fits(self.space_bytes())? {
                return Err(PassError::NoSpace);
            }
            let former = compaction.run()?;
            // The next keyspace may need the space of these tables.
            self.write_out_until(READERS, || compaction.has_removed(&former))?;
        }
        Ok(())
    }

    fn space_bytes(&self) -> u64 {
        reserve::free_bytes(self.directory).saturating_sub(MARGIN_BYTES)
    }

    /// Afterwards, no snapshot of the engine is older than the cut.
    fn cut_log(&self, before: Index) -> Result<(), PassError> {
        self.wait_for("the end of a join", || {
            Ok(self.on_storage(move |storage| Ok(storage.cut_log(before)))? >= before)
        })?;
        self.on_engine(move |engine| engine.begin_cut(before))?;
        let mut next = Some(Vec::new());
        while let Some(from) = next {
            self.pause(STEP_PAUSE)?;
            next = self.on_engine(move |engine| engine.delete_records(from, before))?;
        }
        let written = self.engine.sequence_number();
        self.wait_for(TABLES, || self.on_engine(Engine::write_out_all))?;
        self.wait_for(TABLES, || Ok(!self.engine.is_writing_log_out()))?;
        self.write_out_until(READERS, || self.engine.watermark() > written)?;
        self.compact(Table::Log)?;
        self.on_engine(|engine| {
            engine.end_cut();
            Ok(())
        })
    }

    fn replace_journals(&self) -> Result<(), PassError> {
        let former = self.engine.journals()?;
        let end = Instant::now() + WAIT_MAX;
        while self.engine.journals()?.last() == former.last() {
            if self.space_bytes() == 0 || Instant::now() > end {
                return Err(PassError::NoSpace);
            }
            self.pause(STEP_PAUSE)?;
            self.on_engine(Engine::pad_journal)?;
        }
        self.write_out_until("the engine to delete its journals", || !former.iter().any(|journal| journal.exists()))
    }

    /// Each write-out adds tables. So the pauses grow while a long backup holds the engine up.
    fn write_out_until(&self, what: &'static str, is_done: impl Fn() -> bool) -> Result<(), PassError> {
        self.wait_for(what, || {
            if !is_done() {
                self.on_engine(Engine::write_out_all)?;
            }
            Ok(is_done())
        })
    }

    fn wait_for(&self, what: &'static str, is_done: impl Fn() -> Result<bool, PassError>) -> Result<(), PassError> {
        let begun = Instant::now();
        while !is_done()? {
            if begun.elapsed() > WAIT_MAX {
                return Err(PassError::Waited(what));
            }
            self.pause((begun.elapsed() / 4).max(POLL / 4))?;
        }
        Ok(())
    }

    fn pause(&self, time: Duration) -> Result<(), PassError> {
        if self.stop.recv_timeout(time) == Err(RecvTimeoutError::Timeout) { Ok(()) } else { Err(PassError::Stopped) }
    }

    fn on_storage<T: Send + 'static>(
        &self,
        step: impl FnOnce(&mut Storage<Engine>) -> Result<T, TableError> + Send + 'static,
    ) -> Result<T, PassError> {
        self.storage.update_blocking(step).ok_or(PassError::Stopped)
    }

    fn on_engine<T: Send + 'static>(
        &self,
        step: impl FnOnce(&mut Engine) -> Result<T, TableError> + Send + 'static,
    ) -> Result<T, PassError> {
        self.on_storage(|storage| step(storage.kv_mut()))
    }
}

/// The state of the store when a pass begins. The pass erases all that was deleted until then.
struct Start {
    at: Timestamp,
    applied: Index,
    request: Timestamp,
    is_requested: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r35_the_daily_pass_comes_within_a_day_whatever_the_clock_does() {
        assert!(PERIOD + SPREAD + DAILY_GRACE + 2 * WAIT_MAX < Duration::from_secs(24 * 3_600));
        let hours = |count: u64| Timestamp(count * 3_600 * 1_000_000);
        let left = [100, 118, 500, 99].map(|now| time_until_pass(hours(100), hours(now), PERIOD).as_secs() / 3_600);
        assert_eq!(left, [19, 1, 0, 0]);
    }
}
