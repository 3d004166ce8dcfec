//! Decides when the index is written, and replaces it after an error.

use crate::view::View;
use crate::writer::Writer;
use crate::{Error, FOLDER, Result};
use lockstep_chat::search::{SCANNED_MAX, documents};
use lockstep_chat::types::index::SearchIndex;
use lockstep_chat::{ReadKv, Timestamp};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

const INTERVAL: Duration = Duration::from_secs(1);
/// A step costs tens of milliseconds, however few messages it has. So an index that nobody searches takes fewer steps.
const UNUSED_INTERVAL: Duration = Duration::from_secs(10);
/// More messages a second are a burst. The index then leaves the processors to the writes, for `BURST_MAX` at most.
const BURST_RATE: u128 = 2_000;
const BURST_MAX: Duration = Duration::from_secs(120);
/// More than the largest merge needs. The index must not take the last free space from the log.
const RESERVE_MIB: u64 = 1_024;
/// One page of a search scans this many messages with time to spare.
const LAG_MESSAGES_MAX: usize = SCANNED_MAX / 5;
const SEARCH_WAITS: u32 = 50;
/// The pause after an error doubles up to this time.
const RETRY_MAX: Duration = Duration::from_secs(600);

/// The bytes of all dictionaries and columns, by their location.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct IndexSize {
    pub memory_bytes: u64,
    /// Beyond the budget, so that searches must read them.
    pub disk_bytes: u64,
}

/// The newest state of the index, for other threads.
#[derive(Default)]
pub struct Published {
    view: Mutex<Option<Arc<View>>>,
    is_current: AtomicBool,
    is_used: AtomicBool,
}

impl Published {
    fn view(&self) -> MutexGuard<'_, Option<Arc<View>>> {
        self.view.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Take it before the snapshot of the store, so that the index is never the newer one.
    pub fn for_search(&self) -> Option<Arc<dyn SearchIndex>> {
        self.is_used.store(true, Ordering::Relaxed);
        Some(self.view().clone()?)
    }

    pub fn size(&self) -> IndexSize {
        let view = self.view().clone();
        let mut size = IndexSize::default();
        for segment in view.iter().flat_map(|view| &view.segments) {
            let sum = if segment.in_memory().is_some() { &mut size.memory_bytes } else { &mut size.disk_bytes };
            *sum += segment.summary.bytes;
        }
        size
    }

    /// Whether the last step has reached the end of the store.
    pub fn is_current(&self) -> bool {
        self.is_current.load(Ordering::Relaxed)
    }
}

pub struct IndexUpdater {
    folder: PathBuf,
    owner: String,
    memory_bytes: u64,
    published: Arc<Published>,
    writer: Option<Writer>,
    /// The last look at the store, and its newest message then.
    seen: Option<(Instant, Timestamp)>,
    burst_since: Option<Instant>,
    retry: Duration,
    was_full: bool,
}

impl IndexUpdater {
    /// `owner` distinguishes this data directory from all others. `memory_bytes` is the budget of `memory.rs`.
    pub fn new(data_directory: &Path, owner: String, memory_bytes: u64, published: Arc<Published>) -> Self {
        let folder = data_directory.join(FOLDER);
        Self {
            folder,
            owner,
            memory_bytes,
            published,
            writer: None,
            seen: None,
            burst_since: None,
            retry: Duration::ZERO,
            was_full: false,
        }
    }

    /// Does some of the work that is due, and returns the pause until the next call. Without a store, it only waits.
    pub fn step(&mut self, store: Option<&dyn ReadKv>, now: Instant) -> Duration {
        let (is_current, pause) = match store.map(|store| self.work(store, now)) {
            Some(Ok(done)) => done,
            Some(Err(error)) => (false, self.discard(&error)),
            None => (false, INTERVAL),
        };
        self.publish();
        self.published.is_current.store(is_current, Ordering::Relaxed);
        pause
    }

    /// Whether the index lacks so many messages that a search would need several pages for them.
    pub fn lags(&self, store: &dyn ReadKv) -> bool {
        let through = self.writer.as_ref().map_or(Timestamp(0), |writer| writer.view.coverage.through);
        !documents::count_after(store, through, LAG_MESSAGES_MAX).is_ok_and(|(count, _)| count < LAG_MESSAGES_MAX)
    }

    /// Deletes the index after a panic of `step`. Returns the pause until the next step.
    pub fn begin_anew(&mut self) -> Duration {
        let pause = self.discard(&Error::Interrupted);
        self.publish();
        self.published.is_current.store(false, Ordering::Relaxed);
        pause
    }

    /// Removes the words of deleted and edited messages from the disk. If a merge cannot do that, the whole index goes.
    pub fn erase(&mut self, store: Option<&dyn ReadKv>) -> std::io::Result<()> {
        if store.is_some_and(|store| self.has_space() && self.merge_removals(store).unwrap_or(false)) {
            return Ok(());
        }
        self.writer = None;
        self.publish();
        match std::fs::remove_dir_all(&self.folder) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
            removed => removed,
        }
    }

    /// Returns whether the former files are gone.
    fn merge_removals(&mut self, store: &dyn ReadKv) -> Result<bool> {
        let Some(writer) = &mut self.writer else { return Ok(false) };
        writer.merge_removals(store)?;
        self.publish();
        let Some(writer) = &self.writer else { return Ok(false) };
        // A running search may still read the former state.
        for _ in 0..SEARCH_WAITS {
            writer.collect_garbage()?;
            if !writer.has_former_files()? {
                return Ok(true);
            }
            std::thread::sleep(INTERVAL / 10);
        }
        Ok(false)
    }

    fn publish(&self) {
        let view = self.writer.as_ref().map(|writer| Arc::new(writer.view.clone()));
        // The storage thread needs the lock, so the old view is freed outside of it.
        let _old = std::mem::replace(&mut *self.published.view(), view);
    }

    fn work(&mut self, store: &dyn ReadKv, now: Instant) -> Result<(bool, Duration)> {
        let must_wait = self.is_burst(store, now)? && now < *self.burst_since.get_or_insert(now) + BURST_MAX;
        if !self.has_space() {
            return Ok((false, INTERVAL));
        }
        let writer = match &mut self.writer {
            Some(writer) => writer,
            closed @ None => closed.insert(Writer::open(&self.folder, &self.owner, self.memory_bytes, store)?),
        };
        writer.check()?;
        writer.collect_garbage()?;
        let is_current = writer.advance(store, !must_wait)?;
        while writer.merge()? {}
        if is_current {
            (self.burst_since, self.retry) = (None, Duration::ZERO);
            let is_used = self.published.is_used.swap(false, Ordering::Relaxed);
            return Ok((true, if is_used { 2 * INTERVAL } else { UNUSED_INTERVAL }));
        }
        Ok((false, if must_wait { INTERVAL } else { Duration::ZERO }))
    }

    fn has_space(&mut self) -> bool {
        let disk = self.folder.parent().and_then(|directory| nix::sys::statvfs::statvfs(directory).ok());
        let is_full =
            disk.is_some_and(|disk| disk.blocks_available().saturating_mul(disk.fragment_size()) < RESERVE_MIB << 20);
        if is_full && !self.was_full {
            log::warn!("{}: the search index waits until the disk has {RESERVE_MIB} MiB free", self.folder.display());
        }
        self.was_full = is_full;
        !is_full
    }

    fn is_burst(&mut self, store: &dyn ReadKv, now: Instant) -> Result<bool> {
        let (at, after) = self.seen.unwrap_or((now, Timestamp(0)));
        let allowed = (BURST_RATE * (now - at).clamp(INTERVAL / 10, 10 * INTERVAL).as_millis() / 1_000) as usize;
        let (count, newest) = documents::count_after(store, after, allowed)?;
        Ok(self.seen.replace((now, newest.unwrap_or(after))).is_some() && count >= allowed)
    }

    fn discard(&mut self, error: &Error) -> Duration {
        let level = if matches!(error, Error::Outdated) { log::Level::Info } else { log::Level::Warn };
        log::log!(
            level,
            "{}: building the search index anew; searches are slower until then: {error}",
            self.folder.display()
        );
        self.writer = None;
        // If both fail, so does the next step.
        let _ = std::fs::remove_dir_all(&self.folder).or_else(|_| std::fs::remove_file(&self.folder));
        let next = (2 * self.retry).clamp(INTERVAL, RETRY_MAX);
        std::mem::replace(&mut self.retry, next)
    }
}
